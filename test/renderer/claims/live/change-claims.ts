import { META_REGION_ID } from '#database/coordinator/meta/meta-table'
import type { LogEntrySummaryKind } from '#tools/inspection/regions/log-entry'
import type { Said } from '../claim'
import { valueAt, type TrueReplica } from '../true-run'
import { idOf } from '../truth'
import { duringRequest, holdersOf, isDisturbed, storesOf } from './job-truth'
import { areSame, ofLive, storesIn, type LiveClaim, type LiveTruth } from './live-truth'
import type { TrueRegion } from './true-program'

// These claims hold at the beginning of a step, or in the middle of it, and look at what follows.

const APPLYING = /^(?:stateMachine|rawEngine|region)\./

type RecordTest = (after: TrueRegion | undefined, before: TrueRegion | undefined) => boolean

/** Whether a store changes its record of some region like this between two moments. */
function changesRecord(from: LiveTruth, to: LiveTruth, store: unknown, test: RecordTest): boolean {
  const before = from.regions(store)
  const after = to.regions(store)
  return Object.keys({ ...before, ...after }).some((id) => test(after[Number(id)], before[Number(id)]))
}

const willRecord = (truth: LiveTruth, store: unknown, test: RecordTest) =>
  truth.will((then) => changesRecord(truth, then, store, test))
/** Also if it has done so earlier in the request, because the replicas take this step together. */
const allRecord =
  (test: RecordTest): LiveClaim =>
  (_said, truth) =>
    truth.stores.every((id) => truth.will((then) => changesRecord(truth.atRequest, then, id, test)))

const getsOtherKeys: RecordTest = (after, before) =>
  after !== undefined && before !== undefined && after.range !== before.range
const differs: RecordTest = (after, before) => JSON.stringify(after) !== JSON.stringify(before)

/** In some region. */
const replicaOf = (truth: LiveTruth, store: unknown, test: (replica: TrueReplica, there: LiveTruth) => boolean) =>
  truth.everywhere.some((there) => there.replicas.some((each) => each.storeId === idOf(store) && test(each, there)))

/** The entries that a node appends during the request, before now or after it. */
const appended = (
  truth: LiveTruth,
  when: 'before' | 'after',
  isOf: (append: { storeId: number; regionId: number }) => boolean,
) =>
  truth.run.appends
    .filter(
      ({ at, ...append }) => at >= truth.atRequest.event && at <= truth.event === (when === 'before') && isOf(append),
    )
    .flatMap(({ entries }) => entries)
const ofCoordinators = ({ regionId }: { regionId: number }) => regionId === META_REGION_ID
const coordinatorsWillSave: LiveClaim = (_said, truth) => appended(truth, 'after', ofCoordinators).length > 0

/** The nodes that are paused at such a stage. */
const pausedAt = ({ program, event }: LiveTruth, stages: RegExp) =>
  (valueAt(program.pauses, event) ?? []).flatMap(({ stage, nodeId }) => (stages.test(stage) ? nodeId : []))

/** A fault can prevent the effect of a step. Its node must then still be at one of these stages. */
const orPrevented =
  (stages: RegExp, claim: LiveClaim): LiveClaim =>
  (said, truth, sentence) => {
    const isActing = (id: number) =>
      !sentence.english.startsWith(`${String(said['node'])} `) || id === idOf(said['node'])
    return claim(said, truth, sentence) || (pausedAt(truth, stages).some(isActing) && isDisturbed(truth))
  }

/** Whether the store's log has such an entry after this index. */
function hasEntryAfter(
  truth: LiveTruth,
  store: unknown,
  after: number,
  kinds: readonly LogEntrySummaryKind[],
): boolean {
  for (let index = truth.replica(store)?.last ?? 0; index > after; index--) {
    if (kinds.includes(truth.entry(store, index)?.kind ?? 'put')) return true
  }
  return false
}

/** A leader that is about to append such an entry, or to save or send it. A late follower gets it after its commit. */
const replicates =
  (...kinds: readonly LogEntrySummaryKind[]): LiveClaim =>
  ({ node }, truth) =>
    replicaOf(truth, node, ({ role, committed }, there) => {
      const after = Math.min(committed, ...there.replicas.map(({ durable }) => durable))
      return role === 'leader' && there.will((then) => hasEntryAfter(then, node, after, kinds))
    })

/**
 * A store is paused while it applies entries, and such an entry is among those that it has not applied. A lone replica has
 * no commit to announce, so its step begins at that commit.
 */
const applies =
  (kind: LogEntrySummaryKind): LiveClaim =>
  (_said, truth) =>
    [...pausedAt(truth, APPLYING), ...(truth.voters.length === 1 ? pausedAt(truth, /^raftNode.commit/) : [])].some(
      (id) => replicaOf(truth, id, ({ applied }, there) => hasEntryAfter(there, id, applied, [kind])),
    )

const hasOtherRecords = (truth: LiveTruth) =>
  storesOf(truth).some((id) => changesRecord(truth.atRequest, truth, id, differs))

/** Whether the stores have changed a region or its members or leader since the request began. */
const hasEffect = (truth: LiveTruth) =>
  hasOtherRecords(truth) ||
  String([truth.leader?.term, truth.voters]) !== String([truth.atRequest.leader?.term, truth.atRequest.voters])

const nextLeader = (truth: LiveTruth, store: unknown) => truth.will((then) => then.leads(store))
const isFrozen: RecordTest = (after) => after?.state === 'MERGING'

/** No store changes rows at its next such change of a record, unless it applies writes with it or has restarted. */
const rowsStay =
  (test: RecordTest): LiveClaim =>
  (_said, truth) =>
    storesOf(truth).every((id) => {
      const { regions, rows } = truth.program
      const next = regions.get(id)?.find(({ at }) => at > truth.event && changesRecord(truth, truth.at(at), id, test))
      if (next === undefined || truth.at(next.at).node(id)?.life !== truth.node(id)?.life) return true
      const hasWrites = replicaOf(truth, id, ({ applied }, there) =>
        hasEntryAfter(there.at(next.at), id, applied, ['put', 'delete']),
      )
      return hasWrites || valueAt(rows.get(id), next.at) === valueAt(rows.get(id), truth.event)
    })
const thaws: RecordTest = (after, before) => isFrozen(before, after) && after?.state === 'NORMAL'
const fails: LiveClaim = (_said, truth) => truth.will((then) => then.request?.error !== undefined)

/** Unless a fault prevents it, the request leads to such voters. */
const leadsTo =
  (test: (voters: readonly number[], earlierVoters: readonly number[], said: Said) => boolean): LiveClaim =>
  (said, truth) =>
    truth.atRequest.will((then) => test(then.voters, truth.atRequest.voters, said)) || isDisturbed(truth)
const addsMember = leadsTo((voters, earlier) => voters.some((id) => !earlier.includes(id)))
const removesMember = leadsTo((voters, earlier) => earlier.some((id) => !voters.includes(id)))
const proposesMembers = orPrevented(/^(?:raft.send|log\.)/, replicates('membership'))

/** The claims about the two steps that name a round of a membership change. */
const roundClaims = (round: string, claim: LiveClaim): Record<string, LiveClaim> => ({
  [`live.variant.${round}.step.replicate-change`]: (...given) => proposesMembers(...given) && claim(...given),
  [`live.variant.${round}.step.members`]: (...given) => applies('membership')(...given) && claim(...given),
})

const operations = 'CreateTable DropTable SplitRegion MergeRegion AddPeer RemovePeer MigratePeer TransferLeaderRegion'

/** The ids of the names of operations. */
const operationIds = (operations.match(/\S+/g) ?? []).map((name) => `live.operation.${name}`)
const isOperation: LiveClaim = (_said, truth, { id }) => id === `live.operation.${truth.request?.operation ?? ''}`

/** The steps of splits, merges, moves and handovers. */
export const changeClaims = ofLive({
  ...Object.fromEntries(operationIds.map((id) => [id, isOperation])),
  'live.step.plan-change': orPrevented(/^coordinator\./, (_said, truth) => !truth.isOver && !hasOtherRecords(truth)),
  'live.step.send-command': (_said, truth) => !truth.isOver && appended(truth, 'before', ofCoordinators).length > 0,
  'live.step.check-command': ({ node }, truth) => truth.isRunning(node) && Object.keys(truth.regions(node)).length > 0,
  'live.step.replicate-change': orPrevented(
    /^(?:raftNode.propose|raft.send|log\.)/,
    replicates('split', 'freeze', 'unfreeze', 'merge', 'membership', 'term-start'),
  ),
  'live.step.leave-joint': orPrevented(/^raft.leaveJoint$/, replicates('membership')),
  'live.step.save-change': orPrevented(/^(?:raft.receive|raft.ack|log\.)/, (_said, truth) =>
    truth.everywhere.some(
      (there) =>
        there.leader !== undefined &&
        there.replicas.some(
          ({ storeId, committed }) => committed < there.newest || there.isPausedAt('raft.ack', storeId),
        ),
    ),
  ),
  'live.step.catch-up': orPrevented(/^(?:raft.catchUp|raft.receive|snapshot\.)/, (_said, truth) =>
    truth.will((then) =>
      then.replicas.some(({ storeId, last }) => !truth.atRequest.replica(storeId) && last >= truth.newest),
    ),
  ),
  'live.step.send-snapshot': orPrevented(
    /^raft.send$/,
    ({ node }, truth) =>
      truth.isPausedAt('raft.send', node) &&
      truth.will((then) => then.sent(node).some(({ raft }) => raft.type === 'InstallSnapshot')),
  ),
  'live.step.hand-over': orPrevented(
    /^raft.(?:handOver|send)$/,
    ({ node }, truth) => truth.leads(node) && truth.will((then) => then.leader !== undefined && !then.leads(node)),
  ),
  'live.step.take-over': orPrevented(
    /^raft.receive$/,
    ({ node }, truth) => !truth.leads(node) && nextLeader(truth, node),
  ),
  'live.step.split': ({ node }, truth) => willRecord(truth, node, getsOtherKeys),
  'live.step.freeze': (...given) => applies('freeze')(...given) && orPrevented(APPLYING, allRecord(isFrozen))(...given),
  'live.step.unfreeze': applies('unfreeze'),
  'live.step.merge': ({ node }, truth) => willRecord(truth, node, getsOtherKeys),
  ...roundClaims('addLearner', addsMember),
  ...roundClaims(
    'changeVoters',
    leadsTo((voters, _earlier, said) => areSame(voters, storesIn(said['voters']))),
  ),
  ...roundClaims(
    'leaveJoint',
    leadsTo((voters, earlier) => !areSame(voters, earlier)),
  ),
  ...roundClaims('removeMember', removesMember),
  ...roundClaims('confirmMembers', removesMember),
  'live.step.lead': applies('term-start'),
  'live.step.create-replica': ({ node }, truth) =>
    truth.will((then) => replicaOf(then, node, (_replica, there) => there.atRequest.replica(node) === undefined)),
  'live.step.campaign': orPrevented(/^raft.campaign$/, ({ node }, truth) =>
    truth.everywhere.some(
      (there) => there.atRequest.replicas.length === 0 && !there.leads(node) && nextLeader(there, node),
    ),
  ),
  'live.step.remove-replica': ({ node, region }, truth) =>
    Number(region) in truth.atRequest.regions(node) && truth.will((then) => !(Number(region) in then.regions(node))),
  'live.step.report-change': (_said, truth) => hasEffect(truth),
  'live.step.decide-merge': (_said, truth) =>
    holdersOf(truth).every((id) => changesRecord(truth.atRequest, truth, id, isFrozen)),
  'live.step.update-map': (said, truth, sentence) => hasEffect(truth) && coordinatorsWillSave(said, truth, sentence),
  'live.step.finish-change': (_said, truth) => hasEffect(truth) && truth.will((then) => then.isDone),
  'live.step.give-up-change': fails,

  'live.why.give-up-change.text': fails,
  'live.why.catch-up.text': (_said, truth) => truth.voters.every((id) => truth.atRequest.voters.includes(id)),
  'live.why.send-snapshot.text': (_said, truth) => (truth.leader?.first ?? 0) > 1,
  'live.why.take-over.text': (_said, truth) =>
    pausedAt(truth, /^raft.receive$/).some((id) => !truth.leads(id) && truth.replica(id)?.last === truth.newest),
  'live.why.split.text': rowsStay(getsOtherKeys),
  'live.why.merge.text': rowsStay(getsOtherKeys),
  'live.why.unfreeze.text': rowsStay(thaws),
  'live.why.campaign.text': (_said, truth) =>
    pausedAt(truth, /^raft.campaign$/).some((id) => duringRequest(truth, (then) => then.leads(id))),
  'live.why.remove-replica.text': (_said, truth) =>
    truth.everywhere.some((there) => there.hasMajority((id) => there.hasSaved(id, there.atRequest.newest))),
  'live.why.decide-merge.text': (_said, truth) => truth.stores.some((id) => willRecord(truth, id, getsOtherKeys)),
  'live.why.finish-change.text': (_said, truth) => hasEffect(truth),
})
