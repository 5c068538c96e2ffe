import type { RaftCore } from '../core/raft-core'
import { ApplyQueue } from './apply-queue'
import { createCore } from './create-core'
import { GroupRequests } from './group-requests'
import { GroupSnapshots } from './group-snapshots'
import { CatchUpReader, LogStorage } from './log-storage'
import { LogWriter } from './log-writer'
import { MemberTicker } from './member-ticker'
import { DataLossGuard } from './node-recovery'
import { Outbox } from './outbox'
import type { NodeContext } from './raft-node-options'
import { RecentCommits } from './recent-commits'
import type { SnapshotStore } from './snapshot/snapshot-store'
import type { AppliedState } from './state-machine'

/** The parts of a node, to which the loop hands work. None of them knows the loop. */
export interface NodeParts<Result> {
  readonly core: RaftCore
  readonly requests: GroupRequests<Result>
  readonly outbox: Outbox
  readonly logWriter: LogWriter
  readonly applyQueue: ApplyQueue<Result>
  readonly snapshots: GroupSnapshots
  readonly catchUpReader: CatchUpReader
  readonly dataLoss: DataLossGuard
  readonly ticker: MemberTicker<Result>
  readonly commits: RecentCommits
}

/**
 * Creates the parts of a node. Each uses only those created before it, except that the core asks `snapshots` for the newest one.
 *
 * @throws RaftError for an inconsistent log
 */
export function createNodeParts<Result>(
  context: NodeContext<Result>,
  snapshotStore: SnapshotStore,
  appliedState: AppliedState,
): NodeParts<Result> {
  const catchUpReader = new CatchUpReader(context.log, () => context.inbox.runSoon(), context.fail)
  const storage = new LogStorage(context.log, catchUpReader, () => snapshots.newestForMembers())
  const core = createCore(context, storage, appliedState)
  const requests = new GroupRequests<Result>(context.settings)
  const outbox = new Outbox(context)
  const applyQueue = new ApplyQueue(context, core, requests, appliedState)
  const snapshots: GroupSnapshots = new GroupSnapshots(context, { core, applyQueue, outbox }, snapshotStore)
  const logWriter = new LogWriter(context, (snapshot) => snapshots.install(snapshot))
  const dataLoss = new DataLossGuard(context.log, context.lostBeforeTerm)
  const ticker = new MemberTicker(context, { core, requests, outbox, applyQueue, snapshots, dataLoss })
  const commits = new RecentCommits(context.env.clock)
  return { commits, core, requests, outbox, logWriter, applyQueue, snapshots, catchUpReader, dataLoss, ticker }
}
