import type { DecisionView } from '#database/model/decision-view'
import { useLiveStore } from '#renderer/services/live/live-store'
import type { MomentEvent } from '#renderer/services/live/moment'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { useRegionDecisions } from '../regions/use-region-decisions'

/** Why a store was elected. `leader` means that the previous leader handed over, and nothing else is known. */
export type ElectionReason =
  | { readonly kind: 'silence'; readonly silentMs: number }
  | { readonly kind: 'user' }
  | { readonly kind: 'scheduler'; readonly decision: DecisionView }
  | { readonly kind: 'leader'; readonly leaderId: number }

/** The longest time between the decision for a leader transfer and the election that it causes. */
const MAX_TRANSFER_MS = 30_000

/** Returns a function that explains why the leader of the shown region has changed. */
export function useElectionReasons(regionId: () => number | undefined) {
  const live = useLiveStore()
  const { runningMs } = useTracingStore()
  const raftEvents = () => live.moments.flatMap(({ trigger }) => (trigger?.kind === 'raft' ? trigger.replica : []))
  const lastElectionKey = () => String(raftEvents().findLast(({ event }) => event?.kind === 'elected')?.atMs)
  const decisions = useRegionDecisions(regionId, lastElectionKey)

  /** Returns the reason for an election, or undefined if it is not known, as for the first leader of a region. */
  return ({ replica, leaderlessSinceMs }: Extract<MomentEvent, { kind: 'raft' }>): ElectionReason | undefined => {
    if (replica.event?.kind !== 'elected') return undefined
    const earlierEvents = raftEvents().slice(0, raftEvents().indexOf(replica))
    const since = earlierEvents.slice(earlierEvents.findLastIndex(({ event }) => event?.kind === 'elected') + 1)
    const cause = since.findLast(
      ({ storeId, event }) =>
        storeId === replica.storeId && (event?.kind === 'election-timeout' || event?.kind === 'asked-to-lead'),
    )
    if (cause?.event?.kind === 'election-timeout') {
      const leaderlessMs = leaderlessSinceMs === undefined ? undefined : runningMs(leaderlessSinceMs, replica.atMs)
      // A store that knows no leader does not know when the last one was lost.
      const silentMs = leaderlessMs ?? (cause.leaderId === 0 ? undefined : cause.silentMs)
      return silentMs === undefined ? undefined : { kind: 'silence', silentMs }
    }
    if (cause?.event?.kind !== 'asked-to-lead') return undefined
    const isRecent = (atMs: number) => Math.abs(cause.atMs - atMs) < MAX_TRANSFER_MS
    const { requestedLeader } = live
    if (requestedLeader?.storeId === replica.storeId && isRecent(requestedLeader.atMs)) return { kind: 'user' }
    const decision = decisions.value.findLast(
      ({ change, toStoreId, atMs }) => change === 'transfer' && toStoreId === replica.storeId && isRecent(atMs),
    )
    return decision === undefined ? { kind: 'leader', leaderId: cause.event.leader } : { kind: 'scheduler', decision }
  }
}
