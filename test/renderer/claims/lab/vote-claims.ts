import type { Said } from '../claim'
import type { RaftMessage, TrueReplica } from '../true-run'
import { idOf } from '../truth'
import { isRequestForVote } from './happenings'
import { inLab, type LabClaim, type LabTruth } from './lab-truth'

/** Shorter than an election timeout, even with a clock that is too fast. */
const SILENCE_MS = 600
/** Longer than an election timeout. */
const FORGOTTEN_MS = 3_000

type Reason = (request: RaftMessage, voter: TrueReplica, then: LabTruth, said: Said) => boolean

/** Since the last message of a leader that it has accepted. */
function silentMs(store: unknown, truth: LabTruth): number {
  const last = truth.branch.heard.findLast(({ at, regionId, storeId, term }) => {
    if (at > truth.event || regionId !== truth.regionId || storeId !== idOf(store)) return false
    const then = truth.at(at)
    return then.node(store)?.state === 'running' && then.isOpen(store) && then.replica(store)?.term === term
  })
  return last === undefined ? Infinity : truth.atMs - truth.at(last.at).atMs
}

const reasons = {
  'has-leader': (_request, { role, storeId }, then) => {
    // It counts ticks, which stop in a pause.
    const wasPaused = then.run.nodes.get(storeId)?.some(({ at, value }) => at <= then.event && value.state === 'paused')
    return role === 'leader' || wasPaused === true || silentMs(storeId, then) < FORGOTTEN_MS
  },
  'awaits-leader': (_request, { storeId, life, term }, then) => {
    // The wait begins with a new term, or with a start.
    const entered = then.run.replicas
      .get(then.regionId)
      ?.get(storeId)
      ?.find(({ value }) => value.term === term)
    const started = then.run.nodes.get(storeId)?.find(({ value }) => value.life === life && value.state === 'running')
    const opened = then.run.replicas
      .get(then.regionId)
      ?.get(storeId)
      ?.findLast(
        ({ at, value }, place, all) =>
          at <= then.event && !value.isDeleted && all[place - 1]?.value.isDeleted !== false,
      )
    return (
      then.atMs -
        then.at(Math.min(then.event, Math.max(started?.at ?? Infinity, opened?.at ?? 0, entered?.at ?? 0))).atMs <
      2 * FORGOTTEN_MS
    )
  },
  'old-term': ({ senderTerm }, voter) => senderTerm < voter.term,
  'already-voted': ({ term }, voter, _then, { candidate }) =>
    voter.term === term && ![0, idOf(candidate)].includes(voter.votedFor),
  'log-behind': ({ index, lastLogTerm }, { storeId, last }, then) => {
    const lastTerm = then.entry(storeId, last)?.term ?? lastLogTerm
    return lastTerm > lastLogTerm || (lastTerm === lastLogTerm && last > index)
  },
} satisfies Readonly<Record<string, Reason>>

/** A request of the candidate has arrived while the reason held. */
const refused = (reason: Reason, said: Said, truth: LabTruth) =>
  truth.sent(said['candidate'], said['voter']).some((message) => {
    if (!isRequestForVote(message) || message.arrivedAt > truth.event) return false
    const then = truth.at(message.arrivedAt)
    const voter = then.replica(said['voter'])
    return voter !== undefined && reason(message.raft, voter, then, said)
  })

const headline =
  (reason: Reason): LabClaim =>
  (said, truth) =>
    refused(reason, { ...said, voter: said['store'] }, truth)
/** It is a part of "Refuses S2: …" on the card of the voter. */
const onCard =
  (reason: Reason): LabClaim =>
  (said, truth) =>
    refused(reason, { voter: said['card'], candidate: said['store'] }, truth)

/** On the card of a candidate, about the term that it wants to lead. */
function ballotOf({ card, voter }: Said, truth: LabTruth) {
  const { role, term: now = 0 } = truth.replica(card) ?? {}
  const [type, term] = role === 'pre-candidate' ? ['PreVote', now + 1] : ['RequestVote', now]
  const isAsked = truth
    .sent(card, voter)
    .some(({ raft, arrivedAt }) => raft.type === type && raft.term === term && arrivedAt <= truth.event)
  const grants = truth
    .sent(voter, card)
    .filter(({ raft }) => raft.type === `${type}Reply` && raft.term === term && !raft.isRefusal)
  const hasVoted = truth.ever(voter, (then) => then.term === term && then.votedFor === idOf(card))
  return { isPreVote: type === 'PreVote', isAsked, grants, hasVoted }
}

/** Elections, and what else the stage of the Lab shares with Live. */
export const voteClaims = inLab({
  'lab.noLeader': ({ node }, truth) => {
    const asked = truth.sent(node).findLast(({ raft }) => raft.type === 'PreVote')
    return silentMs(node, truth.at(asked?.sentAt ?? truth.event)) > SILENCE_MS || silentMs(node, truth) > SILENCE_MS
  },
  'live.event.refused.has-leader': headline(reasons['has-leader']),
  'live.event.refused.awaits-leader': headline(reasons['awaits-leader']),
  'live.event.refused.old-term': headline(reasons['old-term']),
  'live.event.electionLost': ({ store }, truth) =>
    truth.ever(store, (now, before) => before?.role === 'candidate' && now.role === 'follower'),
  ...Object.fromEntries(Object.entries(reasons).map(([name, reason]) => [`live.ballot.${name}`, onCard(reason)])),

  'voteChip.yes': (said, truth) => {
    const { isPreVote, isAsked, hasVoted, grants } = ballotOf(said, truth)
    // The answer can wait for the disk, or never leave.
    const isGranted = grants.length > 0 || isAboutToGrant(said, truth)
    return isPreVote ? said['voter'] === said['card'] || (isAsked && isGranted) : hasVoted
  },
  'voteChip.no': (said, truth) => {
    const { isAsked, hasVoted } = ballotOf(said, truth)
    return isAsked && !hasVoted
  },
  // Pre-votes are repeated in the same term, so only a real vote is certainly of this round.
  'voteChip.open': (said, truth) => {
    const { isPreVote, grants } = ballotOf(said, truth)
    return isPreVote || grants.every(({ arrivedAt }) => arrivedAt > truth.event)
  },

  'live.state.failed': ({ card }, truth) => truth.node(card)?.state === 'failed',
  'live.snapshot.short': ({ card, index }, truth) =>
    [truth.replica(card), truth.reopened(card)].some((state) => state?.first === Number(index) + 1),
  'live.entryState.missing': ({ card, index }, truth) => {
    const { last = 0, durable = 0 } =
      (truth.isOpen(card) ? undefined : truth.reopened(card)) ?? truth.replica(card) ?? {}
    return Number(index) > (truth.node(card)?.hasLostPower === true ? durable : last)
  },
  'live.actionsOf': ({ card, store }) => idOf(store) === card,
  'live.linkAction.slow': ({ delay, delaysMs }) => `${String(delay)},${String(delay)}` === String(delaysMs),
  'live.linkAction.tooSlow': ({ delay, delaysMs }) =>
    (delaysMs as number[]).every((ms) => ms.toLocaleString('en') === delay && 2 * ms >= FORGOTTEN_MS),
})

/** Its log is not newer than that of the candidate. */
function isAboutToGrant({ card, voter }: Said, truth: LabTruth): boolean {
  const asked = truth.sent(card, voter).findLast((each) => isRequestForVote(each) && each.arrivedAt <= truth.event)
  const then = truth.at(asked?.arrivedAt ?? 0)
  const state = then.replica(voter)
  return asked !== undefined && state !== undefined && !reasons['log-behind'](asked.raft, state, then)
}
