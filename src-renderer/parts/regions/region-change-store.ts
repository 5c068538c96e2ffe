import { useIntervalFn } from '@vueuse/core'
import { defineStore } from 'pinia'
import { nextTick, ref, watch } from 'vue'
import { useRouter } from 'vue-router'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { notice } from '#renderer/services/notice'
import { useEndedStore } from '#renderer/services/stores/ended-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import type { RegionJob } from '#tools/inspection/changes/region-change'

const POLL_INTERVAL_MS = 300

type SteppedChange = Parameters<ReturnType<typeof useApiClient>['regions']['step']['mutate']>[0]

interface ForceOption {
  readonly force?: true
}

/** The store that starts region changes, and follows the latest one until the user dismisses it. */
export const useRegionChangeStore = defineStore('regionChange', () => {
  const client = useApiClient()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const tracing = useTracingStore()
  const router = useRouter()
  const {
    data: change,
    error: pollError,
    refresh: poll,
  } = useCustomQuery(['regions.change'], readChange, { isManual: true, onData: receive })

  /** Whether a stepped change is being started. The user is about to leave the screen, so it need not reload. */
  const isOpeningLive = ref(false)
  /** The number of changes that have been accepted. Each makes the notices of earlier refusals out of date. */
  const successCount = ref(0)
  const polling = useIntervalFn(() => void poll(), POLL_INTERVAL_MS, { immediate: false })

  /** Requests a change. If it is refused, a notice with `failureTitle` says so, and offers to force it if possible. */
  async function attempt(
    failureTitle: string,
    send: (forceOption: ForceOption) => Promise<void>,
    forceOption: ForceOption = {},
  ): Promise<void> {
    const successesBefore = successCount.value
    try {
      await send(forceOption)
      successCount.value += 1
    } catch (thrown) {
      const error = toApiError(thrown)
      const force = () => void attempt(failureTitle, send, { force: true })
      notice.value = {
        kind: 'error',
        title: failureTitle,
        error,
        isOutdated: () => successCount.value > successesBefore,
        ...(error.details['needsForce'] === true && { force }),
      }
    }
  }

  /** Requests a change as {@link attempt} does, and then polls its job. */
  function begin(failureTitle: string, send: (forceOption: ForceOption) => Promise<RegionJob>): Promise<void> {
    return attempt(failureTitle, async (forceOption) => receive(await send(forceOption)))
  }

  /** Starts a change that pauses at each step, and opens it on the Live screen. */
  function step(failureTitle: string, request: SteppedChange): Promise<void> {
    return attempt(failureTitle, async (forceOption) => {
      isOpeningLive.value = true
      try {
        // While another request is paused, no time passes, so the change would never end.
        if (tracing.pauses.length > 0) await client.tracing.continueAll.mutate()
        const { traceId } = await client.regions.step.mutate({ ...request, ...forceOption })
        if (change.value?.isFinished === true) dismiss()
        await router.push({ name: 'live', query: { trace: traceId } })
        await nextTick()
      } finally {
        isOpeningLive.value = false
      }
    })
  }

  function receive(job: RegionJob): void {
    change.value = job
    if (!job.isFinished) polling.resume()
    else {
      polling.pause()
      void overview.load()
    }
  }

  function readChange(): Promise<RegionJob> {
    return client.regions.change.query({ jobId: change.value?.jobId ?? 0 })
  }

  function dismiss(): void {
    polling.pause()
    change.value = undefined
  }

  watch(() => session.generation, dismiss)
  // Other errors are temporary, for example while the coordinators elect a leader.
  watch(pollError, (error) => ['CLUSTER_NOT_RUNNING', 'CLIENT_NOT_FOUND'].includes(error?.code ?? '') && dismiss())
  // A finished change is out of date once one of its regions ends. Only a merge ends its own region.
  const ended = useEndedStore()
  watch(
    () => {
      const { isFinished = false, regionId, steps = [] } = change.value ?? {}
      const merge = steps.find(({ kind }) => kind === 'merge')
      const regionIds = merge ? [merge.otherRegionId] : [regionId, ...steps.map(({ otherRegionId }) => otherRegionId)]
      return (
        isFinished &&
        change.value?.hasFailed === false &&
        regionIds.some((id = 0) => ended.hasEnded({ kind: 'region', regionId: id }))
      )
    },
    (isOutOfDate) => isOutOfDate && dismiss(),
  )

  return { change, isOpeningLive, attempt, begin, step, receive, dismiss }
})
