import type { ComputedRef, Ref } from 'vue'
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { useRoute } from 'vue-router'
import type { MessageAction } from '../../../src-main/database/tracing/breakpoint'
import type { InsideStops } from '../../../src-main/database/tracing/common/inside-stops'
import type { SerializedSandboxError } from '../../../src-main/base/errors/sandbox-error'
import { idInAddress } from '../../services/address-number'
import { toApiError, useApiClient } from '../../services/connection/api-client'
import { useLiveStore } from '../../services/live/live-store'
import { useOverviewStore } from '../../services/stores/overview-store'
import { requestMoment } from '../../services/live/request-moment'
import type { RequestMoment } from '../../services/live/request-moment'
import { useTracingStore } from '../../services/stores/tracing-store'

/** The controls of the request that Live shows. Their promises never reject; a failure appears in `error`. */
export interface LiveRequest {
  readonly error: Ref<SerializedSandboxError | undefined>
  /** Whether a call of these controls is in flight. */
  readonly isStepping: Ref<boolean>
  /** Whether there is a next step. */
  readonly isPaused: ComputedRef<boolean>
  /** Runs the request to its next step. */
  readonly advance: () => Promise<void>
  /** Resumes everything that is paused. */
  readonly finish: () => Promise<void>
  /** Resumes a paused message with the user's choice. */
  readonly act: (pauseId: string, action: MessageAction) => Promise<void>
  /** Keeps a message paused during the next steps, as long as something else is paused. */
  readonly keep: (pauseId: string) => void
}

/**
 * Reports the progress of a request to the live store, and takes it from step to step.
 *
 * @param inside returns undefined unless the view "Inside a store" is shown
 */
export function useLiveRequest(
  traceId: () => string | undefined,
  inside: () => InsideStops | undefined = () => undefined,
): LiveRequest {
  const { tracing: api } = useApiClient()
  const tracing = useTracingStore()
  const live = useLiveStore()
  const error = shallowRef<SerializedSandboxError>()
  const isStepping = ref(false)
  /** Messages that the user keeps waiting. */
  const keptIds = shallowRef<readonly string[]>([])
  const paused = computed(() =>
    tracing.pauses.filter((held) => held.traceId !== undefined && held.traceId === traceId()),
  )

  const route = useRoute()
  /** While a table is created or deleted, the steps are those of this region. */
  const followedRegionId = computed(() => (route.name === 'live' ? idInAddress(route.query['region']) : undefined))
  const overview = useOverviewStore()
  const region = computed(() => {
    const { regionId } = tracing.state?.traces.find((each) => each.traceId === traceId()) ?? {}
    return overview.overview?.tiles.find((tile) => tile.regionId === regionId)
  })

  let last: RequestMoment | undefined
  watch(
    () =>
      [
        tracing.traces.get(traceId() ?? ''),
        paused.value,
        keptIds.value,
        isStepping.value,
        followedRegionId.value,
        region.value,
        inside(),
      ] as const,
    ([trace, pauses, kept, isMoving, regionId]) => {
      const summary = tracing.state?.traces.find((each) => each.traceId === traceId()) ?? trace?.summary
      const isSame = last?.summary.traceId === traceId()
      if (!isMoving) {
        const followed = trace && { ...trace, replicas: { ...trace.replicas, followedRegionId: regionId } }
        const context = { region: region.value, inside: inside() }
        last =
          followed &&
          summary &&
          requestMoment({ ...followed, summary }, pauses, kept, isSame ? last : undefined, context)
      }
      live.receiveRequest(last, isMoving)
    },
    { immediate: true },
  )

  watch(
    traceId,
    (id, before) => {
      keptIds.value = []
      if (before !== undefined) tracing.closeTrace(before)
      error.value = undefined
      if (id === undefined) return
      tracing.openTrace(id).catch((thrown: unknown) => {
        const reason = toApiError(thrown)
        // The address may be of an earlier cluster.
        if (id === traceId() && reason.code !== 'TRACE_NOT_FOUND') error.value = reason
      })
    },
    { immediate: true },
  )
  onScopeDispose(() => {
    const id = traceId()
    if (id !== undefined) tracing.closeTrace(id)
  })

  let queue = Promise.resolve()
  let underWay = 0
  /** One after the other, so that no click is lost during a step. */
  function ask(work: () => Promise<unknown>): Promise<void> {
    underWay += 1
    isStepping.value = true
    queue = queue.then(async () => {
      try {
        await work()
        error.value = undefined
      } catch (thrown) {
        error.value = toApiError(thrown)
      }
      underWay -= 1
      isStepping.value = underWay > 0
    })
    return queue
  }

  /** Keys that are pressed during a step count, too. */
  let isAskedAgain = false
  async function advance(): Promise<void> {
    if (isStepping.value) {
      isAskedAgain = true
      return
    }
    isAskedAgain = false
    await ask(async () => {
      const id = traceId()
      // If nothing else is paused, the next step delivers the messages that were kept.
      const isOtherPaused = paused.value.some(({ pauseId }) => !keptIds.value.includes(pauseId))
      const kept = isOtherPaused ? [...keptIds.value] : []
      if (id !== undefined)
        await api.advance.mutate({ traceId: id, keptIds: kept, regionId: followedRegionId.value, inside: inside() })
    })
    if (isAskedAgain) await advance()
  }

  return {
    error,
    isStepping,
    isPaused: computed(() => paused.value.length > 0 || isStepping.value),
    advance,
    finish: () => ask(() => api.continueAll.mutate()),
    act: (pauseId: string, action: MessageAction) => ask(() => api.release.mutate({ pauseId, action })),
    keep: (pauseId: string) => void (keptIds.value = [...keptIds.value, pauseId]),
  }
}
