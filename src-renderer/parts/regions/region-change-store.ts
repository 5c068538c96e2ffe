import { useIntervalFn } from '@vueuse/core'
import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import { useRouter } from 'vue-router'
import type { RegionJob } from '../../../src-main/tools/inspection/changes/region-change'
import { toApiError, useApiClient } from '../../services/connection/api-client'
import { notice } from '../../services/notice'
import { useOverviewStore } from '../../services/stores/overview-store'
import { useSessionStore } from '../../services/stores/session-store'

const POLL_EVERY_MS = 300

type SteppedChange = Parameters<ReturnType<typeof useApiClient>['regions']['step']['mutate']>[0]

/** The last change of a region that the user has begun here, until it is dismissed. */
export const useRegionChangeStore = defineStore('regionChange', () => {
  const client = useApiClient()
  const overview = useOverviewStore()
  const session = useSessionStore()
  const router = useRouter()
  const change = shallowRef<RegionJob>()
  let isAsking = false

  const polling = useIntervalFn(() => void look(), POLL_EVERY_MS, { immediate: false })

  /** @param failure the title of the notice if the cluster refuses */
  async function begin(failure: string, ask: () => Promise<RegionJob>): Promise<void> {
    try {
      receive(await ask())
    } catch (thrown) {
      notice.value = { kind: 'error', title: failure, error: toApiError(thrown) }
    }
  }

  /** Makes the change on Live, where it pauses at each step. */
  async function step(failure: string, wanted: SteppedChange): Promise<void> {
    try {
      const { traceId } = await client.regions.step.mutate(wanted)
      await router.push({ name: 'live', query: { trace: traceId } })
    } catch (thrown) {
      notice.value = { kind: 'error', title: failure, error: toApiError(thrown) }
    }
  }

  function receive(next: RegionJob): void {
    change.value = next
    if (!next.isFinished) polling.resume()
    else {
      polling.pause()
      void overview.load()
    }
  }

  async function look(): Promise<void> {
    const jobId = change.value?.jobId
    if (isAsking || jobId === undefined) return
    isAsking = true
    try {
      const next = await client.regions.change.query({ jobId })
      if (change.value?.jobId === jobId) receive(next)
    } catch (thrown) {
      // Others pass, for example while the coordinators elect a leader.
      if (['CLUSTER_NOT_RUNNING', 'CLIENT_NOT_FOUND'].includes(toApiError(thrown).code)) dismiss()
    } finally {
      isAsking = false
    }
  }

  function dismiss(): void {
    polling.pause()
    change.value = undefined
  }

  // Another cluster has other regions.
  watch(() => session.view?.workspace?.directory ?? session.view?.remote?.connectionId, dismiss)

  return { change, begin, step, receive, dismiss }
})
