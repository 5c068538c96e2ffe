import { useIntervalFn } from '@vueuse/core'
import { defineStore } from 'pinia'
import { reactive, ref, watch } from 'vue'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useKeptSamples } from '#renderer/services/live/kept-samples'
import { useLiveStore } from '#renderer/services/live/live-store'
import { endOfMoment, isAfterRequest, type Moment } from '#renderer/services/live/moment'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import type { StoreContents } from '#tools/inspection/engines/store-contents'
import type { StorePart } from './store-parts'
import { storeVisitOf } from './store-visit'

/** The polling interval. Writes and heartbeats change a store without adding a moment to the Live screen. */
const POLL_INTERVAL_MS = 1_000

/** A store's contents, as sampled at one moment. */
interface ContentsSample {
  readonly momentId: number
  /** The store's contents, or undefined if it did not respond. */
  readonly contents: StoreContents | undefined
}

/** The contents of the stores at each moment of the Live screen, and the box that the user has selected. */
export const useInsideStore = defineStore('inside', () => {
  const { inspection } = useApiClient()
  const live = useLiveStore()
  const selectedPart = ref<StorePart>()
  /** Whether to request row counts. Counting reads the rows, so only the view inside a store asks for it. */
  const countsRows = ref(false)
  /** The recorded contents of each store, oldest first. */
  const recorded = useKeptSamples<ReadonlyMap<number, readonly ContentsSample[]>>('contents', new Map())
  /** The stores that have responded since the view was opened. Earlier samples can be minutes old. */
  const freshStoreIds = reactive(new Set<number>())
  /** The stores with a request in flight, each with whether to poll it again afterwards. */
  const pollsInFlight = new Map<number, boolean>()

  async function fetchContents(storeId: number, moment: Moment): Promise<StoreContents | undefined> {
    const request = isAfterRequest(moment) ? undefined : moment.request
    const regionId = storeVisitOf(request, storeId).regionId ?? live.regionId
    try {
      return await inspection.storeContents.query({
        storeId,
        regionId,
        traceId: request?.summary.traceId,
        countRows: countsRows.value,
      })
    } catch {
      // The view then shows that the store does not respond, and the next poll tries again.
      return undefined
    }
  }

  /**
   * Samples a store's contents for the latest moment.
   * @param isStepping Whether the request is between two moments, so that a sample would belong to neither.
   */
  async function record(storeId: number, isStepping: () => boolean): Promise<void> {
    const moment = live.moments.at(-1)
    if (moment === undefined || isStepping()) return
    const isInFlight = pollsInFlight.has(storeId)
    pollsInFlight.set(storeId, isInFlight)
    if (isInFlight) return
    const contents = await fetchContents(storeId, moment)
    if (moment.id === live.moments.at(-1)?.id && !isStepping()) addSample(storeId, { momentId: moment.id, contents })
    const needsAnotherPoll = pollsInFlight.get(storeId) === true
    pollsInFlight.delete(storeId)
    if (needsAnotherPoll) await record(storeId, isStepping)
  }

  function addSample(storeId: number, newSample: ContentsSample): void {
    // The newest sample can turn out to belong to the next moment, so keep the previous one too.
    const earlier = (recorded.value.get(storeId) ?? []).filter(
      ({ momentId }, index, samples) => momentId < newSample.momentId || index === samples.length - 1,
    )
    const firstNeededIndex = earlier.findLastIndex(({ momentId }) => momentId < (live.moments[0]?.id ?? 0))
    recorded.value = new Map(recorded.value).set(storeId, [...earlier.slice(Math.max(0, firstNeededIndex)), newSample])
    freshStoreIds.add(storeId)
  }

  /** Returns a store's last sample up to the shown moment, or undefined if there is none yet. */
  function shownSampleOf(storeId: number): ContentsSample | undefined {
    if (live.isNow && !freshStoreIds.has(storeId)) return undefined
    const shownMomentId = live.shown?.id ?? 0
    const endMs = endOfMoment(live.moments, shownMomentId)
    return recorded.value
      .get(storeId)
      ?.findLast(({ momentId, contents }) => momentId <= shownMomentId && (contents?.atMs ?? 0) < endMs)
  }

  return { selected: selectedPart, countsRows, record, shownSampleOf, markStale: () => freshStoreIds.clear() }
})

/**
 * Samples the running stores at each new moment. It runs in every view, so that "Back" works after a switch.
 * @param isShown Whether the view inside a store is on the screen.
 */
export function recordStoreContents(isStepping: () => boolean, isShown: () => boolean): void {
  const live = useLiveStore()
  const session = useSessionStore()
  const inside = useInsideStore()

  function recordAll(): void {
    inside.countsRows = isShown()
    for (const { nodeId, role, state } of session.view?.nodes ?? []) {
      if (role === 'store' && state === 'running') void inside.record(nodeId, isStepping)
    }
  }

  pauseWhenHidden(watch([() => live.moments.at(-1)?.id, isStepping, isShown], recordAll, { immediate: true }))
  const refreshTimer = useIntervalFn(recordAll, POLL_INTERVAL_MS, { immediate: false })
  watch(isShown, (isVisible) => (isVisible ? refreshTimer.resume() : refreshTimer.pause()), { immediate: true })
  watch(isShown, inside.markStale)
  // Deselect the box at each step, so that the right column explains the request again.
  watch([isStepping, isShown], () => (inside.selected = undefined))
}
