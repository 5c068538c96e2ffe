import { computed, type ComputedRef } from 'vue'
import { groupBy, minOf } from '#base/collections'
import { useLabStore } from '#renderer/services/stores/lab-store'
import type { BranchRecording, LabBranch } from '#tools/lab/lab-view'
import {
  notableEventsOf,
  upperBound,
  RegionTimeline,
  trackOf,
  type NotableEvent,
  type TrackPart,
} from './region-timeline'
import { useLabDiagram } from './use-lab-diagram'
import { useLabMessages } from './use-lab-messages'

/** An event that happens in only one of two branches. */
export interface BranchDifference {
  /** The nearest event in the current branch. */
  readonly event: number
  readonly atMs: number
  readonly branch: string
  readonly text: string
}

/** A possible difference. `action` holds an action's full text, because labels omit values. */
type Candidate = BranchDifference & { readonly action: string | undefined }

interface ShownBranch {
  readonly branch: LabBranch | undefined
  readonly notableEvents: readonly NotableEvent[]
  readonly event: number
  readonly atMs: number
}

/** The kinds of events that explain a difference. Their consequences differ too, but say less. */
const SIGNIFICANT_KINDS: ReadonlySet<NotableEvent['kind']> = new Set<NotableEvent['kind']>([
  ...(['violation', 'action', 'ended', 'restarted', 'answer', 'lost'] as const),
])

/** Provides the compared branch's state at the cursor's time, and its differences from the current branch. */
export function useComparison(shown: () => ShownBranch) {
  const lab = useLabStore()
  const { describeLabEvent } = useLabMessages()
  const comparedData = computed(() => lab.comparedBranch)
  const comparedBranch = computed(() => lab.branches.find(({ name }) => name === comparedData.value?.name))
  const timeline = computed(
    () => comparedData.value && new RegionTimeline(comparedData.value.region, comparedData.value.recording.clusters),
  )
  const timeOf = (recording: BranchRecording | undefined, event: number) =>
    recording?.timesMs[event - recording.firstEvent] ?? 0
  const eventAt = (recording: BranchRecording | undefined, atMs: number) =>
    recording === undefined ? 0 : recording.firstEvent + upperBound(recording.timesMs, atMs, (ms) => ms) - 1
  /** The current branch, computed separately so that moving the cursor does not invalidate its dependents. */
  const currentBranch = computed(() => shown().branch)
  const currentEvents = computed(() => shown().notableEvents)
  /** Returns a branch followed by its ancestors. */
  const ancestryOf = (last: LabBranch | undefined): readonly LabBranch[] =>
    last === undefined ? [] : [last, ...ancestryOf(lab.branches.find(({ name }) => name === last.parent))]
  /** The first event that can differ. */
  const forkedAt = computed(() => {
    if (currentBranch.value === undefined || comparedBranch.value === undefined) return 0
    const bothAncestries = [...ancestryOf(currentBranch.value), ...ancestryOf(comparedBranch.value)]
    const apart = bothAncestries.filter((each) => bothAncestries.filter(({ name }) => name === each.name).length === 1)
    return minOf(
      apart.map(({ fromEvent }) => fromEvent),
      currentBranch.value.lastEvent,
    )
  })

  const diagram = useLabDiagram(() => ({
    branch: comparedData.value?.name ?? '',
    timeline: timeline.value,
    clusters: comparedData.value?.recording.clusters ?? [],
    actions: comparedBranch.value?.actions ?? [],
    // Several events can have the same time.
    event: shown().event < forkedAt.value ? shown().event : eventAt(comparedData.value?.recording, shown().atMs),
  }))
  const hasEnded = computed(() => shown().atMs > (comparedData.value?.recording.timesMs.at(-1) ?? Infinity))

  /** The other branch's track of each store, on the scale of the branch that is shown. */
  const tracks: ComputedRef<ReadonlyMap<number, readonly TrackPart[]>> = computed(() => {
    const { recording } = comparedData.value ?? {}
    const toCurrentEvent = (event: number) =>
      event <= forkedAt.value ? event : eventAt(lab.recording, timeOf(recording, event))
    return new Map(
      [...(timeline.value?.byStore ?? [])].map(([storeId, moments]) => [
        storeId,
        trackOf(storeId, moments, recording?.clusters ?? [], comparedBranch.value?.lastEvent ?? 0).map((part) => ({
          ...part,
          from: toCurrentEvent(part.from),
          to: toCurrentEvent(part.to),
        })),
      ]),
    )
  })

  const differences = computed<readonly BranchDifference[]>(() => {
    const otherBranch = comparedBranch.value
    if (otherBranch === undefined || timeline.value === undefined || comparedData.value === undefined) return []
    const { recording, region } = comparedData.value
    const textsOf = (of: LabBranch | undefined, events: readonly NotableEvent[], from: BranchRecording | undefined) =>
      events.flatMap((each) => {
        const text = describeLabEvent(each, of?.violation)
        const isElected = each.kind === 'raft' && each.replica?.event?.kind === 'elected'
        if (text === undefined || each.event < forkedAt.value || !(isElected || SIGNIFICANT_KINDS.has(each.kind)))
          return []
        const action = each.kind === 'action' ? each.text : undefined
        const atMs = each.atMs ?? timeOf(from, each.event)
        return [
          { event: Math.max(forkedAt.value, eventAt(lab.recording, atMs)), atMs, branch: of?.name ?? '', text, action },
        ]
      })
    const currentCandidates = textsOf(currentBranch.value, currentEvents.value, lab.recording)
    const comparedCandidates = textsOf(
      otherBranch,
      notableEventsOf(otherBranch, timeline.value, region.messages, recording.clusters),
      recording,
    )
    return unpaired(currentCandidates, comparedCandidates).sort((one, another) => one.atMs - another.atMs)
  })

  /** Whether the compared branch is the older one, and is therefore drawn on top. */
  const isFirst = computed(() => {
    const indexOfBranch = (name: string | undefined) => lab.branches.findIndex((each) => each.name === name)
    return indexOfBranch(comparedData.value?.name) < indexOfBranch(shown().branch?.name)
  })

  return {
    name: computed(() => comparedData.value?.name),
    isFirst,
    stores: diagram.stores,
    hasEnded,
    forkedAt,
    tracks,
    differences,
  }
}

/**
 * Returns the events that have no counterpart in the other branch. Equal events match even at different times. Actions
 * match only at the same time, because branches repeat actions at the same times.
 */
function unpaired(currentCandidates: readonly Candidate[], comparedCandidates: readonly Candidate[]): Candidate[] {
  const left = new Set([...currentCandidates, ...comparedCandidates])
  const comparedByText = groupBy(comparedCandidates, ({ text }) => text)
  // Match simultaneous events first, so that the added event is the one left over.
  for (const isSameTime of [true, false]) {
    for (const one of currentCandidates) {
      if (!left.has(one) || (!isSameTime && one.action !== undefined)) continue
      const isCounterpart = (other: Candidate) =>
        left.has(other) && other.action === one.action && (!isSameTime || Math.abs(other.atMs - one.atMs) < 1e-6)
      const counterpart = comparedByText.get(one.text)?.find(isCounterpart)
      if (counterpart !== undefined) for (const each of [one, counterpart]) left.delete(each)
    }
  }
  return [...left]
}
