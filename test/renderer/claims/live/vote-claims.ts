import type { Said } from '../claim'
import { idOf } from '../truth'
import { isAbout, ofLive, type LiveClaim, type LiveTruth } from './live-truth'

const REQUESTS = ['RequestVote', 'PreVote']
/** A store sends a vote, or a request for one, once it is on disk. */
const SAVING_MS = 20
/** Silence begins with the last heartbeat, which is not in the truth. */
const HEARTBEAT_MS = 1_200

/** The last request for a vote that has reached the store of this line, card or envelope, and its answer. */
function ballotOf(said: Said, truth: LiveTruth) {
  const voter = said['voter'] ?? said['card'] ?? said['sender'] ?? said['store']
  const candidate = said['candidate'] ?? said['receiver']
  const request = truth
    .received(voter, ...REQUESTS)
    .findLast(({ from }) => candidate === undefined || from === idOf(candidate))
  if (request === undefined) return undefined
  const answer = truth.run.messages.find(
    ({ from, to, regionId, sentAt, raft }) =>
      [from === request.to, to === request.from, regionId === request.regionId].every(Boolean) &&
      sentAt >= request.arrivedAt &&
      // A store that may have a leader does not answer at all.
      truth.at(sentAt).runningMsSince(request.arrivedAt) < 1_000 &&
      raft.type === `${request.raft.type}Reply`,
  )
  const before = truth.at(request.arrivedAt - 1)
  const state = before.replica(voter)
  if (state === undefined) return undefined
  const { index, lastLogTerm, term } = request.raft
  const lastTerm = before.entry(voter, state.last)?.term ?? lastLogTerm
  return {
    isGranted: answer?.raft.isRefusal === false,
    /** Of the voter's log: above 0 if it is newer than the candidate's. */
    order: lastTerm - lastLogTerm || state.last - index,
    hasVoted: state.term === term && ![0, request.from].includes(state.votedFor),
    // For an election timeout after the last message of a leader, and after its own start.
    hasLeader:
      state.role === 'leader' || before.msWithout((then) => hears(then, voter) || !then.isRunning(voter)) < 4_000,
    isLater: state.term > request.raft.senderTerm,
  }
}

type Ballot = NonNullable<ReturnType<typeof ballotOf>>

const ballot =
  (test: (found: Ballot) => boolean): LiveClaim =>
  (said, truth) => {
    // Cards and explanations do not name the candidate, and there can be several at once.
    const rivals =
      (said['card'] ?? said['store']) === undefined ? [] : truth.stores.filter((id) => isCandidate(truth, id))
    const found = [said, ...rivals.map((candidate) => ({ candidate, ...said }))].map((each) => ballotOf(each, truth))
    return found.some((each) => each !== undefined && test(each))
  }

const hears = (truth: LiveTruth, store: unknown) =>
  truth.leader !== undefined && (truth.leads(store) || !truth.isCut(store, truth.leader.storeId))
const asked = (truth: LiveTruth, store: unknown) => truth.sent(store).filter(({ raft }) => REQUESTS.includes(raft.type))
const asks: LiveClaim = ({ store }, truth) => truth.will((then) => asked(then, store).length > 0, SAVING_MS)
const isCandidate = (truth: LiveTruth, store: unknown) => /candidate/.test(truth.replica(store)?.role ?? '')
const wasHandedOver = (truth: LiveTruth, store: unknown) =>
  truth.received(store, 'TimeoutNow').findLast(({ raft }) => raft.term + 1 >= (truth.replica(store)?.term ?? 0))

/** Since the last leader has lost its majority, or since it has noticed that. */
const isLeaderlessFor = (time: unknown, truth: LiveTruth) =>
  [truth.msWithout(({ canWrite }) => canWrite), truth.msWithout(({ leader }) => leader !== undefined)].some((ms) =>
    isAbout(time, ms, HEARTBEAT_MS),
  )

const hasLost: LiveClaim = ({ store }, truth) =>
  truth.ever(store, ({ role }, before) => before?.role === 'candidate' && role === 'follower')
const takesOver: LiveClaim = ({ store }, truth) => wasHandedOver(truth, store) !== undefined

const elected = (truth: LiveTruth, { store, term }: Said, test: (then: LiveTruth) => boolean) =>
  truth.once((then) => then.replica(store)?.term === term && then.replica(store)?.role === 'leader' && test(then))

const hasWon: LiveClaim = ({ store }, truth) =>
  truth.once(
    (then) =>
      then.replica(store)?.role === 'leader' &&
      then.hasMajority(
        (id) => then.replica(id)?.votedFor === idOf(store) && then.replica(id)?.term === then.replica(store)?.term,
      ),
  )

/** Elections: headlines, the table of votes, envelopes, chips and explanations. */
export const voteClaims = ofLive({
  'live.line.election-timeout': ({ card }, truth) => truth.once((then) => isCandidate(then, card)),
  'live.event.stillNoLeader': ({ store }, truth) =>
    truth.once((then) => isCandidate(then, store) && !hears(then, store)),
  'live.event.electionTimeout': ({ store, time }, truth) =>
    truth.once(
      (then) =>
        isCandidate(then, store) &&
        isAbout(
          time,
          then.msWithout((each) => hears(each, store)),
          HEARTBEAT_MS,
        ),
    ),
  'live.event.electionLost': hasLost,
  'live.event.refused.has-leader': ballot(({ isGranted, hasLeader }) => !isGranted && hasLeader),
  'live.event.refused.old-term': ballot(({ isGranted, isLater }) => !isGranted && isLater),
  'live.event.electedAfterSilence': (said, truth) =>
    elected(truth, said, (then) => isLeaderlessFor(said['time'], then.at(then.event - 1))),
  'live.event.electedByLeader': (said, truth) =>
    elected(truth, said, (then) => wasHandedOver(then, said['store'])?.from === idOf(said['leader'])),
  'live.event.electedByUser': (said, truth) =>
    elected(truth, said, (then) => then.command('regions.transfer')?.input['storeId'] === idOf(said['store'])),
  'live.aboutLeaderless': ({ time }, truth) => !truth.canWrite && isLeaderlessFor(time, truth),

  'live.votesIn': ({ store, term }, truth) =>
    truth.ever(store, (then) => then.term === term && then.votedFor === idOf(store)),
  'live.preVotesIn': ({ store }, truth) => truth.ever(store, ({ role }) => role === 'pre-candidate'),
  'live.voteForMe': ({ sender, receiver, term }, truth) =>
    truth.will((then) => asked(then, sender).some(({ to, raft }) => to === receiver && raft.term === term), SAVING_MS),
  'live.yes': (said, truth) =>
    (said['voter'] !== undefined && said['voter'] === said['candidate']) || ballotOf(said, truth)?.isGranted === true,
  'live.no': ballot(({ isGranted }) => !isGranted),
  'live.needsVotes': ({ card, count, ticked, crossed }, truth) => {
    const isGranted = (voter: number) => voter === card || ballotOf({ voter, candidate: card }, truth)?.isGranted
    const all = truth.replica(card)?.voters.length ?? 0
    return (
      count === Math.floor(all / 2) + 1 &&
      (ticked as number[]).every(isGranted) &&
      (crossed as number[]).every((id) => isGranted(id) === false)
    )
  },
  'live.ballot.own': ({ voter }, truth) =>
    truth.ever(voter, ({ role, votedFor }) => /candidate/.test(role) || votedFor === voter),
  'live.ballot.equal': ballot(({ order }) => order === 0),
  'live.ballot.older': ballot(({ order }) => order < 0),
  'live.ballot.log-behind': ballot(({ order }) => order > 0),
  'live.ballot.already-voted': ballot(({ hasVoted }) => hasVoted),
  'live.ballot.has-leader': ballot(({ hasLeader }) => hasLeader),
  'live.ballot.awaits-leader': ballot(({ hasLeader }) => hasLeader),
  'live.event.refused.awaits-leader': ballot(({ isGranted, hasLeader }) => !isGranted && hasLeader),
  'live.ballot.old-term': ballot(({ isLater }) => isLater),
  'live.ballot.open': ({ voter, candidate }, truth) =>
    (asked(truth, candidate).findLast(({ to }) => to === voter)?.arrivedAt ?? Infinity) > truth.event ||
    (isCandidate(truth, candidate) && truth.replica(voter)?.term !== truth.replica(candidate)?.term),
  'live.ballot.down': ({ voter }, truth) => !truth.isRunning(voter),

  'live.whyVote.silence.title': asks,
  'live.whyVote.handOver.title': takesOver,
  'live.whyVote.handOver.text': takesOver,
  'live.whyVote.lost.title': hasLost,
  'live.whyVote.lost.text': hasLost,
  'live.whyVote.silence.text': ({ store }, truth) =>
    truth.once((then) => !hears(then, store)) && wasHandedOver(truth, store) === undefined,
  'live.whyVote.ask.title': asks,
  'live.whyVote.vote.title': ballot(({ isGranted }) => isGranted),
  'live.whyVote.vote.text': ballot(({ hasVoted, order }) => !hasVoted && order <= 0),
  'live.whyVote.newerLog.title': ballot(({ isGranted }) => !isGranted),
  'live.whyVote.newerLog.text': ballot(({ order }) => order > 0),
  'live.whyVote.refused.title': ballot(({ isGranted }) => !isGranted),
  'live.whyVote.refused.text': ballot(({ hasVoted, hasLeader, isLater }) => hasVoted || hasLeader || isLater),
  'live.whyVote.lead.title': hasWon,
  'live.whyVote.lead.text': hasWon,
  'live.linkAction.tooSlow': ({ delay }, truth) => {
    const tries = truth.program.messages.filter(
      ({ raft, regionId }) => raft.type === 'PreVote' && regionId === truth.regionId,
    )
    // A candidate that gets no answer tries again. Time that was paused does not count.
    return tries.every((first) => {
      const next = tries.find(
        ({ from, to, raft, sentAt }) =>
          from === first.from && to === first.to && raft.term === first.raft.term && sentAt > first.sentAt,
      )
      return (
        next === undefined ||
        truth.at(next.sentAt).runningMsSince(first.sentAt) <= 2 * Number(String(delay).replace(',', ''))
      )
    })
  },
})
