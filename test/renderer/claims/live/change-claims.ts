import { META_REGION_ID } from '../../../../src-main/database/coordinator/meta/meta-table'
import type { ShortEntryKind } from '../../../../src-main/tools/inspection/regions/log-entry'
import type { TrueReplica } from '../true-run'
import { idOf } from '../truth'
import type { LiveClaim, LiveTruth } from './live-truth'
import { ofLive } from './live-truth'
import type { TrueRegion } from './true-program'

// A step is shown while time is paused before it, or in the middle of it. These claims look at what follows.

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

/** A leader that is about to append such an entry, or to save or send it. */
const replicates =
  (...kinds: readonly ShortEntryKind[]): LiveClaim =>
  ({ node }, truth) =>
    replicaOf(
      truth,
      node,
      ({ role, committed }, there) =>
        role === 'leader' && there.will((then) => kinds.includes(then.entry(node, committed + 1)?.kind ?? 'put')),
    )

/** Whether the stores have changed a region or its members or leader since the request began. */
const hasEffect = (truth: LiveTruth) =>
  [...truth.program.regions.keys()].some((id) => changesRecord(truth.atRequest, truth, id, differs)) ||
  String([truth.leader?.storeId, truth.voters]) !== String([truth.atRequest.leader?.storeId, truth.atRequest.voters])

const nextLeader = (truth: LiveTruth, store: unknown) => truth.will((then) => then.leads(store))
const isFrozen: RecordTest = (after) => after?.state === 'MERGING'
/** A store that restarts writes its rows again, because its engine is in memory. */
const rowsStay: LiveClaim = (_said, truth) =>
  [...truth.program.rows].every(([id, history]) =>
    history.every(
      ({ at }) =>
        at < truth.atRequest.event || history.length === 1 || truth.at(at).node(id)?.life !== truth.node(id)?.life,
    ),
  )

const operations = `
  TxnPrewrite TxnCommit TxnBatchRollback TxnPessimisticLock TxnPessimisticRollback TxnCheckTxnStatus TxnResolveLock
  CreateTable DropTable CreateRegion DropRegion SplitRegion MergeRegion AddPeer RemovePeer MigratePeer
  TransferLeaderRegion VectorAdd VectorDelete`

/** The ids of the names of operations. */
const operationIds = (operations.match(/\S+/g) ?? []).map((name) => `live.operation.${name}`)
const isOperation: LiveClaim = (_said, truth, { id }) => id === `live.operation.${truth.request?.operation ?? ''}`

/** The steps of splits, merges, moves and handovers. */
export const changeClaims = ofLive({
  ...Object.fromEntries(operationIds.map((id) => [id, isOperation])),
  'live.step.plan-change': (_said, truth) => !truth.isOver && !hasEffect(truth),
  'live.step.send-command': (_said, truth) => !truth.isOver && appended(truth, 'before', ofCoordinators).length > 0,
  'live.step.check-command': ({ node }, truth) => truth.isRunning(node) && Object.keys(truth.regions(node)).length > 0,
  'live.step.replicate-change': replicates('split', 'freeze', 'unfreeze', 'merge', 'membership', 'term-start'),
  'live.step.leave-joint': replicates('membership'),
  'live.step.save-change': (_said, truth) =>
    truth.everywhere.some(
      (there) =>
        there.leader !== undefined &&
        there.replicas.some(
          ({ storeId, committed }) => committed < there.newest || there.isPausedAt('raft.ack', storeId),
        ),
    ),
  'live.step.catch-up': (_said, truth) =>
    truth.will((then) =>
      then.replicas.some(({ storeId, last }) => !truth.atRequest.replica(storeId) && last >= truth.newest),
    ),
  'live.step.send-snapshot': ({ node }, truth) =>
    truth.isPausedAt('raft.send', node) &&
    truth.will((then) => then.sent(node).some(({ raft }) => raft.type === 'InstallSnapshot')),
  'live.step.hand-over': ({ node }, truth) =>
    truth.leads(node) && truth.will((then) => then.leader !== undefined && !then.leads(node)),
  'live.step.take-over': ({ node }, truth) => !truth.leads(node) && nextLeader(truth, node),
  'live.step.split': ({ node }, truth) => willRecord(truth, node, getsOtherKeys),
  'live.step.freeze': allRecord(isFrozen),
  'live.step.unfreeze': (_said, truth) =>
    truth.stores.some((id) =>
      willRecord(truth, id, (after, before) => isFrozen(before, after) && after?.state === 'NORMAL'),
    ),
  'live.step.merge': ({ node }, truth) => willRecord(truth, node, getsOtherKeys),
  'live.step.members': (_said, truth) =>
    truth.replicas.some(
      ({ storeId, applied }) =>
        truth.leader !== undefined && truth.will((then) => then.entry(storeId, applied + 1)?.kind === 'membership'),
    ),
  'live.step.lead': (_said, truth) =>
    truth.replicas.some(({ storeId, applied }) => truth.entry(storeId, applied + 1)?.kind === 'term-start'),
  'live.step.create-replica': ({ node }, truth) =>
    truth.will((then) => replicaOf(then, node, (_replica, there) => there.atRequest.replica(node) === undefined)),
  'live.step.campaign': ({ node }, truth) =>
    truth.everywhere.some(
      (there) => there.atRequest.replicas.length === 0 && !there.leads(node) && nextLeader(there, node),
    ),
  'live.step.remove-replica': ({ node }, truth) =>
    truth.will((then) =>
      changesRecord(truth.atRequest, then, node, (after, before) => after === undefined && before !== undefined),
    ),
  'live.step.report-change': (_said, truth) => hasEffect(truth),
  'live.step.decide-merge': (_said, truth) =>
    truth.stores.every((id) => changesRecord(truth.atRequest, truth, id, isFrozen)),
  'live.step.update-map': (said, truth, sentence) => hasEffect(truth) && coordinatorsWillSave(said, truth, sentence),
  'live.step.finish-change': (_said, truth) => hasEffect(truth) && truth.will((then) => then.isDone),

  'live.why.catch-up.text': (_said, truth) => truth.voters.every((id) => truth.atRequest.voters.includes(id)),
  'live.why.send-snapshot.text': (_said, truth) => (truth.leader?.first ?? 0) > 1,
  'live.why.take-over.text': (_said, truth) =>
    truth.replicas.some(
      ({ storeId, last }) => !truth.leads(storeId) && nextLeader(truth, storeId) && last === truth.newest,
    ),
  'live.why.split.text': rowsStay,
  'live.why.merge.text': rowsStay,
  'live.why.unfreeze.text': rowsStay,
  'live.why.campaign.text': (_said, truth) =>
    truth.everywhere.some((there) => there.atRequest.replicas.length === 0 && nextLeader(there, truth.leader?.storeId)),
  'live.why.remove-replica.text': (_said, truth) =>
    truth.everywhere.some((there) => there.hasMajority((id) => there.hasSaved(id, there.atRequest.newest))),
  'live.why.decide-merge.text': (_said, truth) => truth.will((then) => then.isDone),
  'live.why.finish-change.text': (_said, truth) => hasEffect(truth),
})
