import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useLiveMessages } from '#renderer/parts/diagram/live-messages'
import { votePhaseOf } from '#renderer/parts/diagram/vote-phases'
import { useLiveStore } from '#renderer/services/live/live-store'
import { isRunningIn, type VoteRound } from '#renderer/services/live/scene'
import type { ReplicaEvent } from '#tools/inspection/regions/live-region'
import type { LiveRegion } from './use-live-region'

/** The election at the moment that the Live screen shows. */
export interface LiveVote {
  readonly round: ComputedRef<VoteRound | undefined>
  readonly ballots: ComputedRef<BallotLine[]>
  readonly title: ComputedRef<string | undefined>
  /** The explanation of the shown moment. */
  readonly explanation: ComputedRef<{ readonly title: string; readonly text: string }>
}

interface BallotLine {
  readonly storeId: number
  readonly name: string
  readonly isRunning: boolean
  /** Whether the store granted its vote, or undefined if it has not voted. */
  readonly isGranted: boolean | undefined
  /** The reason for the vote, in the user's language. */
  readonly reason: string
  /** Whether the shown moment is about this store. */
  readonly isNewest: boolean
}

/** Returns a special explanation for an event that its phase's explanation does not fit. */
function specialExplanationOf(event: ReplicaEvent | undefined) {
  if (event?.kind === 'vote-refused') return event.reason === 'log-behind' ? 'newerLog' : 'refused'
  if (event?.kind === 'asked-to-lead') return 'handOver'
  if (event?.kind === 'stepped-down') return 'steppedDown'
  if (event?.kind === 'entries-replaced') return 'replaced'
  if (event?.kind === 'snapshot-installed') return 'snapshot'
  return event?.kind === 'election-lost' ? 'lost' : undefined
}

/** Provides the election at the shown moment: how each store voted, and why. */
export function useVote(region: Pick<LiveRegion, 'storeIds'>): LiveVote {
  const { t } = useI18n()
  const live = useLiveStore()
  const { nameOf } = useLiveMessages()
  const round = computed(() => {
    const { trigger, vote } = live.shown ?? {}
    return trigger?.kind === 'raft' && votePhaseOf(trigger.replica) !== undefined ? vote : undefined
  })

  const ballots = computed(() => {
    const { trigger } = live.shown ?? {}
    return region.storeIds.value.map((storeId) => {
      const ballot = round.value?.ballots.get(storeId)
      const isRunning = live.shown === undefined || isRunningIn(live.shown, storeId)
      return {
        storeId,
        name: nameOf(storeId),
        isRunning,
        isGranted: ballot?.isGranted,
        reason: t(`live.ballot.${ballot?.reason ?? (isRunning ? 'open' : 'down')}`),
        isNewest: trigger?.kind === 'raft' && trigger.replica.storeId === storeId,
      }
    })
  })

  const title = computed(() => {
    if (round.value === undefined) return undefined
    const { isPreVote, term, candidate } = round.value
    return t(isPreVote ? 'live.preVotesIn' : 'live.votesIn', { term, store: nameOf(candidate.storeId) })
  })

  const explanation = computed(() => {
    const replica = live.shown?.trigger?.kind === 'raft' ? live.shown.trigger.replica : undefined
    const { event, storeId = 0 } = replica ?? {}
    const phase = replica && votePhaseOf(replica)
    const kind =
      phase && region.storeIds.value.length === 1 ? 'alone' : (specialExplanationOf(event) ?? phase ?? 'noLeader')
    const names = { store: nameOf(storeId) }
    return { title: t(`live.whyVote.${kind}.title`, names), text: t(`live.whyVote.${kind}.text`, names) }
  })

  return { round, ballots, title, explanation }
}
