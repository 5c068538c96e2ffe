import { nodeNameOf } from '#database/model/node-number'
import type { Role } from '#database/raft/core/model/status'
import type { Claim, Claims, Said } from './claim'
import type { TrueReplica } from './true-run'
import { idOf, type Truth } from './truth'

/** About the replica of the card. A store that has restarted shows what it is about to read from its disk. */
const replica =
  (test: (state: TrueReplica, said: Said, truth: Truth) => boolean): Claim =>
  (said, truth) => {
    const state = shownBy(truth, said['card'])
    return state !== undefined && test(state, said, truth)
  }

function shownBy(truth: Truth, store: unknown): TrueReplica | undefined {
  const last = truth.replica(store)
  if (last === undefined || truth.isOpen(store)) return last
  return truth.reopened(store) ?? { ...last, role: 'follower' }
}

/** Returns the last index on a store's card. After a power loss that keeps nothing, the card shows the disk, and not the memory. */
export function shownLastIndex(truth: Truth, store: unknown): number | undefined {
  const shown = shownBy(truth, store)
  const { state, hasLostPower } = truth.node(store) ?? {}
  const ofStore = new RegExp(`^(power-loss|start) (${nodeNameOf(idOf(store))}|leader)\\b`)
  const keepsNone = truth.actions.findLast(({ text }) => ofStore.test(text))?.text.endsWith(' keeps none')
  return shown && state === 'killed' && hasLostPower && keepsNone ? Math.min(shown.last, shown.durable) : shown?.last
}

const role = (wanted: Role, isLearner = false) =>
  replica(
    (state, { card }, truth) =>
      truth.node(card)?.state === 'running' && state.role === wanted && state.isLearner === isLearner,
  )

/** The only voter wins within the event in which it becomes a candidate, so the truth has it only as the leader. */
const candidate =
  (wanted: Role): Claim =>
  (said, truth, sentence) => {
    const history = truth.run.replicas.get(truth.regionId)?.get(idOf(said['card'])) ?? []
    const winsAlone = history.some(
      ({ at, value }, place) =>
        at === truth.event &&
        value.role === 'leader' &&
        value.voters.length === 1 &&
        value.term !== history[place - 1]?.value.term,
    )
    return winsAlone || role(wanted)(said, truth, sentence)
  }

const state =
  (wanted: string): Claim =>
  ({ card }, truth) =>
    truth.node(card)?.state === wanted

/** The entries that a power cut has taken or may have taken, as the card lists them. */
function unsavedOf({ storeId, durable, last }: TrueReplica, truth: Truth): string {
  const indexes = Array.from({ length: last - durable }, (_, place) => durable + 1 + place)
  return new Intl.ListFormat('en').format(indexes.map((index) => truth.entry(storeId, index)?.key ?? `entry ${index}`))
}

/** Its answer leaves only after a sync, or never if the store stops. So this looks for the request. */
const wasAsked = (truth: Truth, { card, store }: Said, ...types: readonly string[]) =>
  truth.sent(store, card).some(({ raft, arrivedAt }) => types.includes(raft.type) && arrivedAt <= truth.event)

const tile =
  (kind: string): Claim =>
  ({ card, index, term, key, row }, truth) => {
    const entry = truth.entry(card, Number(index))
    if (entry === undefined || entry.kind !== kind || entry.term !== term) return false
    return (entry.key ?? '') === key && (kind !== 'put' || row === `${entry.key} = ${entry.value}`)
  }

/** The texts on the card of a store: its role, its line, and the tiles of its log. */
export const cardClaims: Claims = {
  'live.line.stepped-down': ({ card }, truth) =>
    truth.ever(card, ({ role }, before) => before?.role === 'leader' && role !== 'leader'),
  'live.role.leader': role('leader'),
  'live.role.candidate': candidate('candidate'),
  'live.role.pre-candidate': candidate('pre-candidate'),
  'live.role.follower': role('follower'),
  'live.role.learner': role('follower', true),
  'live.state.starting': state('starting'),
  'live.state.killed': state('killed'),
  'live.state.paused': state('paused'),
  'live.state.stopping': state('stopping'),
  'live.state.stopped': state('stopped'),
  'lab.oldLeader': replica(
    (own, { card }, truth) =>
      truth.node(card)?.state === 'running' && own.role === 'leader' && own.term < (truth.leader?.term ?? 0),
  ),
  'lab.noRole': state('running'),
  'lab.powerCut': ({ card }, truth) => truth.node(card)?.hasLostPower === true,
  'live.slowDisk': ({ card, delay }, truth) => truth.node(card)?.diskDelayMs.toLocaleString('en') === delay,
  'live.brokenDisk.hang': ({ card }, truth) => truth.node(card)?.diskFault === 'hang',
  'live.brokenDisk.fail': ({ card }, truth) => truth.node(card)?.diskFault === 'fail',
  'live.term': replica(({ term }, said) => term === said['term']),
  'live.ledTerm': ({ card, term }, truth) => truth.ever(card, (then) => then.role === 'leader' && then.term === term),
  'live.needsVotes': replica(({ voters }, { count }) => count === Math.floor(voters.length / 2) + 1),

  'live.line.notRunning': ({ card }, truth) => truth.node(card)?.state !== 'running',
  'lab.noReplica': ({ card }, truth) => truth.isDeleted(card),
  'live.line.saved': replica(({ durable, last }, { index }) => index === last && durable >= last),
  'live.line.saving': replica(({ durable, last }, { index }) => index === last && durable < last),
  'lab.onlyInMemory': replica(({ durable, last }, { index }) => Number(index) > durable && Number(index) <= last),
  'live.line.committed': replica(
    ({ durable, committed, last }, { index }) => index === last && Math.min(durable, committed) >= last,
  ),
  'live.engine.applied': replica(({ applied }, { index }) => index === applied),
  'live.termOfEntries': ({ card, index, term }, truth) => truth.entry(card, Number(index))?.term === term,
  'live.line.ends': replica(({ last }, { index }) => index === last),
  'live.line.behind': replica(({ last }, { count }, truth) => {
    const lasts = truth.replicas.map(({ storeId }) => shownLastIndex(truth, storeId) ?? 0)
    return count === (truth.leader?.last ?? Math.max(...lasts)) - last
  }),
  'live.line.votes': replica(({ votedFor }, { store }) => votedFor === idOf(store)),
  'live.line.wouldVote': (said, truth) => wasAsked(truth, said, 'PreVote'),
  'live.line.refuses': (said, truth) => wasAsked(truth, said, 'PreVote', 'RequestVote'),
  'live.line.noEntry': replica(({ last }, { index }, truth) =>
    truth.replicas.some((other) => other.last === Number(index) - 1 && other.last < last),
  ),
  'lab.allOnDisk': replica(
    ({ durable, last }, { card }, truth) => durable >= last && (truth.reopened(card)?.last ?? last) >= last,
  ),
  'lab.notOnDisk': ({ card, entries }, truth) => {
    const before = truth.replica(card)
    if (before === undefined || entries !== unsavedOf(before, truth)) return false
    return (truth.reopened(card)?.last ?? 0) <= before.durable
  },
  'lab.perhapsOnDisk': ({ card, entries }, truth) => {
    const before = truth.replica(card)
    return before !== undefined && entries === unsavedOf(before, truth)
  },

  'live.entryState.committed': replica(
    ({ durable, committed }, { index }) => Number(index) <= Math.min(durable, committed),
  ),
  'live.entryState.saved': replica(
    ({ durable, committed }, { index }) => Number(index) <= durable && Number(index) > committed,
  ),
  'live.entryState.saving': replica(({ durable }, { index }) => Number(index) > durable),
  'live.snapshot.rows': replica(({ first }, { index }) => index === first - 1),
  'logEntry.about.put': tile('put'),
  'logEntry.about.term-start': tile('term-start'),
}
