import { splitWords } from '#tools/simulation/common/statements'
import type { Claim, Claims, Said } from './claim'
import type { TrueAction, TrueReplica } from './true-run'
import { idOf, type Truth } from './truth'

// A headline stays until the next one. So it claims that something has happened, not that it still holds.

const happened =
  (test: (state: TrueReplica, said: Said, before: TrueReplica | undefined) => boolean): Claim =>
  (said, truth) =>
    truth.ever(said['node'] ?? said['store'], (state, before) => test(state, said, before))

/** Requests for a vote that have reached the store. */
const requests = ({ store, candidate }: Said, truth: Truth) =>
  truth
    .sent(candidate, store)
    .filter(({ raft, arrivedAt }) => ['RequestVote', 'PreVote'].includes(raft.type) && arrivedAt <= truth.event)
    .map(({ raft }) => raft)

const isUp = (state: string | undefined) => state === 'running' || state === 'paused'

const answered =
  (test: (output: unknown, said: Said, verb: string) => boolean): Claim =>
  (said, truth) =>
    truth.actions.some(({ text, end }) => {
      const [verb = '', key = ''] = splitWords(text)
      const isNamed = String(said['action']).includes(key.replace(/^.*?\//, ''))
      return isNamed && end?.storeId === idOf(said['node']) && test(end.output, said, verb)
    })

/** About the last request, on the card "You". */
const request =
  (test: (end: TrueAction['end'], said: Said) => boolean): Claim =>
  (said, truth) => {
    const last = truth.actions.findLast(({ text }) =>
      /^(put|get|delete|insert|scan|batch|append|read|search)[ -]/.test(text),
    )
    return last !== undefined && test(last.end, said)
  }

const isAnswer = (end: TrueAction['end']) => end !== undefined && end.error === undefined

/** Headlines about replicas, stores and clients, and the state of the user's request. */
export const headlineClaims: Claims = {
  'lab.applied': happened(({ applied }, { index }) => applied === index),
  'lab.committedAndApplied': happened(
    ({ role, committed, applied }, { index }) => role === 'leader' && committed === index && applied === index,
  ),
  'lab.added': happened(({ last }, { index }, before) => last === index && last > (before?.last ?? 0)),
  'live.passed.saved': ({ node, index }, truth) => {
    const isSaved = (state: TrueReplica | undefined) => (state?.durable ?? 0) >= Number(index)
    return truth.ever(node, isSaved) || (!truth.isOpen(node) && isSaved(truth.reopened(node)))
  },
  'live.passed.committed': happened(({ role, committed }, { index }) => role === 'leader' && committed === index),
  'lab.lostEntries': ({ node, index }, truth) => {
    const isLost = (state: TrueReplica | undefined, before: TrueReplica | undefined) =>
      state !== undefined &&
      before !== undefined &&
      state.life > before.life &&
      state.last < Number(index) &&
      before.last >= Number(index)
    return truth.ever(node, isLost) || (!truth.isOpen(node) && isLost(truth.reopened(node), truth.replica(node)))
  },
  'lab.deleted': ({ node }, truth) => truth.isDeleted(node) || truth.ever(node, ({ isDeleted }) => isDeleted),
  'lab.ended': ({ node }, truth) => !isUp(truth.node(node)?.state),
  'lab.restarted': ({ node }, truth) => isUp(truth.node(node)?.state) && (truth.node(node)?.life ?? 0) > 1,

  'live.event.preVoteRequested': happened(
    ({ role, term }, said) => role === 'pre-candidate' && term + 1 === said['term'],
  ),
  'live.event.votesRequested': happened(
    ({ term, votedFor, storeId }, said) => term === said['term'] && votedFor === storeId,
  ),
  'live.event.preVoteGranted': (said, truth) => requests(said, truth).some(({ type }) => type === 'PreVote'),
  'live.event.voteGranted': happened(({ votedFor }, { candidate }) => votedFor === idOf(candidate)),
  'live.event.refused.already-voted': happened(
    ({ term, votedFor }, said) => term === said['term'] && ![0, idOf(said['candidate'])].includes(votedFor),
  ),
  'live.event.refused.log-behind': (said, truth) =>
    requests(said, truth).some(({ index, lastLogTerm }) =>
      truth.ever(said['store'], ({ last, storeId }) => {
        const lastTerm = truth.entry(storeId, last)?.term ?? lastLogTerm
        return lastTerm > lastLogTerm || (lastTerm === lastLogTerm && last > index)
      }),
    ),
  'live.event.elected': happened(({ role, term }, said) => role === 'leader' && term === said['term']),
  'live.event.steppedDown': happened(({ role }, _said, before) => before?.role === 'leader' && role !== 'leader'),
  'live.event.askedToLead': ({ leader, store }, truth) =>
    truth.sent(leader, store).some(({ raft }) => raft.type === 'TimeoutNow'),
  'live.event.entriesReplaced': happened((_state, { range }, before) => {
    const [from = 0, to = from] = String(range).split('–').map(Number)
    return before !== undefined && before.last === to && before.committed < from
  }),
  'live.event.snapshotInstalled': happened(({ first }, { index }) => first - 1 === index),

  'lab.answered.done': answered((output, _said, verb) => verb !== 'get' && output !== false),
  'lab.answered.refused': answered((output) => output === false),
  'lab.answered.value': answered((output, { value }) => output === value),
  'lab.answered.nothing': answered((output, _said, verb) => verb === 'get' && typeof output !== 'string'),
  'lab.answer.waiting': request((end) => end === undefined),
  'lab.answer.written': request((end) => isAnswer(end) && end?.output !== false),
  'lab.answer.refused': request((end) => end?.output === false),
  'lab.answer.read': request((end, { value }) => end?.output === value),
  'lab.answer.nothing': request((end) => isAnswer(end) && typeof end?.output !== 'string'),
  'lab.answer.failed': request((end) => end?.error !== undefined && end.error !== 'CLIENT_OUTCOME_UNKNOWN'),
  'live.requestState.unknown': request((end) => end?.error === 'CLIENT_OUTCOME_UNKNOWN'),
}
