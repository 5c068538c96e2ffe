import { markCovered } from '#base/coverage-points'
import { memberIdOf } from '#database/model/member-id'
import type { RareCaseEvent } from '../core/model/event'
import type { StoredLog } from '../core/model/storage'
import type { CoreOptions } from '../core/options'
import { RaftCore } from '../core/raft-core'
import { LeadershipTransfer, ReadBarriers } from './group-requests'
import { GroupSnapshots } from './group-snapshots'
import { CatchUpReader, LogStorage } from './log-storage'
import { MemberTicker } from './member-ticker'
import { DataLossGuard } from './node-recovery'
import { Outbox } from './outbox'
import { resolveSettings, type NodeContext, type NodeLoop, type RaftNodeOptions } from './raft-node-options'
import { ReplicaProbe } from './replica-probe'
import type { SnapshotStore } from './snapshot/snapshot-store'
import type { AppliedState } from './state-machine'

/** The options of a node, and the parts to which its loop hands work. */
export type NodeParts<Result> = Readonly<ReturnType<typeof createNodeParts<Result>>>

/**
 * Creates the parts of a node. Each uses only those created before it, except that the core asks `snapshots` for the newest one.
 *
 * @throws RaftError if the settings are invalid, or the stored state is inconsistent
 */
export function createNodeParts<Result>(
  options: RaftNodeOptions<Result>,
  loop: NodeLoop,
  snapshotStore: SnapshotStore,
  applied: AppliedState,
) {
  const { transport, env, log } = options
  const probe = new ReplicaProbe(transport.nodeId, env.clock, options)
  const { backlog = { bytes: 0 } } = options
  const context: NodeContext<Result> = { ...options, settings: resolveSettings(options.settings), backlog, probe, loop }
  probe.report({ kind: 'started', applied })
  const catchUpReader = new CatchUpReader(log, loop.runSoon.bind(loop), loop.fail.bind(loop))
  const core = createCore(context, new LogStorage(log, catchUpReader, () => snapshots.newestForMembers()), applied)
  const reads = new ReadBarriers()
  const transfer = new LeadershipTransfer()
  const outbox = new Outbox(context)
  const snapshots: GroupSnapshots = new GroupSnapshots(context, { core, outbox }, snapshotStore)
  const dataLoss = new DataLossGuard(log, options.lostBeforeTerm)
  dataLoss.hasDiverged = options.diverged?.has(options.regionId) ?? false
  const ticker = new MemberTicker(context, { core, transfer, outbox, snapshots, dataLoss })
  return { ...context, core, reads, transfer, outbox, snapshots, catchUpReader, dataLoss, ticker }
}

/** The coverage point for each rare case. They are marked here because the core imports nothing. */
const markRareCase: Readonly<Record<RareCaseEvent['name'], () => void>> = {
  'campaign-postponed': () => markCovered('a candidate waits for a change of members in its log'),
  'commit-learned-in-election': () => markCovered('a member learns in an election that an entry is committed'),
  'consistency-check-failed': () => markCovered('a leader searches for the last entry that a follower shares'),
  'joint-consensus-ending': () => markCovered('a group leaves the joint configuration of two changes'),
  'promise-kept': () => markCovered('a voter keeps its promise to the leader, and ignores a candidate'),
  'resumed-after-snapshot': () => markCovered('a member gets entries again after a snapshot'),
  'saved-in-later-term': () => markCovered('a write to the log ends in a later term'),
  'snapshot-needed': () => markCovered('a leader has cut the entries that a member needs'),
  'transfer-timed-out': () => markCovered('a transfer of the leadership takes too long'),
}

function createCore<Result>(context: NodeContext<Result>, storedLog: StoredLog, applied: AppliedState): RaftCore {
  const { regionId, transport, env, settings } = context
  const random = env.random.fork(`raft node ${transport.nodeId} of region ${regionId}`)
  const options: CoreOptions = {
    id: memberIdOf(transport.nodeId, context.incarnation ?? 0),
    settings: { ...settings, leaseMs: settings.readMode === 'lease' ? settings.leaseMs : 0 },
    storedLog,
    appliedIndex: applied.last.index,
    membership: applied.membership,
    randomBelow: (limit) => random.integer(0, limit - 1),
    onEvent: (event) => {
      if (event.kind === 'stepped-down' && event.reason === 'no-quorum') {
        markCovered('a leader steps down because no majority answers')
      }
      if (event.kind === 'rare-case') markRareCase[event.name]()
      else context.probe.report({ kind: 'raft', event, status: core.status() })
    },
  }
  const core = context.createCore?.(options) ?? new RaftCore(options)
  return core
}
