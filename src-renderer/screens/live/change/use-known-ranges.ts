import { useIntervalFn } from '@vueuse/core'
import { computed, watch } from 'vue'
import { changesRanges } from '#database/tracing/common/change-steps'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useKeptSamples } from '#renderer/services/live/kept-samples'
import { useLiveStore } from '#renderer/services/live/live-store'
import { endOfMoment, type Moment } from '#renderer/services/live/moment'
import type { KnownRanges, NodeRanges } from '#tools/inspection/changes/known-ranges'

/** The polling interval. A store that catches up changes its region records without a new moment. */
const REFRESH_MS = 250
/** The number of samples kept per moment. The last ones can turn out to belong to the next moment. */
const MAX_SAMPLES_PER_MOMENT = 3

interface Sample {
  readonly momentId: number
  readonly traceId: string
  /** Wall time at which all nodes had answered. */
  readonly atMs: number
  readonly ranges: KnownRanges
}

const changeIdOf = (moment: Moment | undefined) =>
  changesRanges(moment?.request?.summary.operation) ? moment?.request?.summary.traceId : undefined

/**
 * Returns the ranges that each node knew at the shown moment of a split, merge or move, or undefined for other
 * requests. It polls the nodes and keeps their responses, so that "Back" works.
 * @param isStepping Whether the request is between two moments, so that a response would belong to neither.
 */
export function useKnownRanges(isStepping: () => boolean, isInFront: () => boolean) {
  const { regions: api } = useApiClient()
  const live = useLiveStore()
  /** The samples of all moments, oldest first. */
  const samples = useKeptSamples<readonly Sample[]>('ranges', [])
  const newest = computed(() => live.moments.at(-1))
  const shouldPoll = computed(() => isInFront() && !isStepping() && changeIdOf(newest.value) !== undefined)
  let isReading = false

  async function read(): Promise<void> {
    const moment = newest.value
    const traceId = changeIdOf(moment)
    if (isReading || !shouldPoll.value || moment === undefined || traceId === undefined) return
    isReading = true
    const response = await api.knownRanges.query({ traceId }).catch(() => undefined)
    isReading = false
    if (moment.id !== newest.value?.id) return read()
    // The page may not know yet that the request has left its step.
    const hasLeftStep = response && moment.request?.pausedIds.some((id) => !response.pausedIds.includes(id))
    const lastRanges = samples.value.findLast((sample) => sample.traceId === traceId)?.ranges
    const ranges = response?.ranges ?? (lastRanges && confirmedBy(undefined, lastRanges))
    if (ranges === undefined || isStepping() || hasLeftStep === true) return
    const firstId = live.moments[0]?.id ?? 0
    const allSamples = [...samples.value, { momentId: moment.id, traceId, atMs: response?.atMs ?? moment.atMs, ranges }]
    samples.value = allSamples.filter(
      ({ momentId }, index) => momentId >= firstId && allSamples[index + MAX_SAMPLES_PER_MOMENT]?.momentId !== momentId,
    )
  }

  watch([() => newest.value?.id, () => newest.value?.request?.stages.length, shouldPoll], read, { immediate: true })
  const pollTimer = useIntervalFn(() => void read(), REFRESH_MS, { immediate: false })
  watch(shouldPoll, (isPolling) => (isPolling ? pollTimer.resume() : pollTimer.pause()), { immediate: true })

  return computed(() => {
    const shownId = live.shown?.id ?? 0
    const changeSamples = samples.value.filter(({ traceId }) => traceId === changeIdOf(live.shown))
    const endMs = endOfMoment(live.moments, shownId)
    const index = changeSamples.findLastIndex(({ momentId, atMs }) => momentId <= shownId && atMs < endMs)
    const lastSample = changeSamples[index]
    const next = changeSamples[index + 1]
    if (lastSample === undefined || lastSample.momentId === shownId || next === undefined) return lastSample?.ranges
    // This moment passed too quickly to be sampled, as happens during an election.
    return confirmedBy(next.ranges, lastSample.ranges)
  })
}

/** Keeps only what a later sample confirms. A node whose regions have changed by then is marked as stale. */
function confirmedBy(laterRanges: KnownRanges | undefined, ranges: KnownRanges): KnownRanges {
  const nodes = ranges.nodes.map((node, index) => {
    const laterNode = laterRanges?.nodes[index]
    if (isSame(node, laterNode)) return node
    const records = withoutRaft(node)
    return isSame(records, laterNode && withoutRaft(laterNode)) ? records : { ...node, isCurrent: false }
  })
  return { ...ranges, nodes }
}

const isSame = (left: NodeRanges, right: NodeRanges | undefined) => JSON.stringify(left) === JSON.stringify(right)

const withoutRaft = (node: NodeRanges): NodeRanges => ({
  ...node,
  regions: node.regions?.map((region) => ({ ...region, isLeader: false, pending: undefined })),
})
