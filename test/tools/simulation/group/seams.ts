import type { Disk } from '../../../../src-main/base/env'
import type { CoreOptions } from '../../../../src-main/database/raft/core/options'
import type { NodeId } from '../../../../src-main/database/raft/core/model/node-id'
import type { RaftCore } from '../../../../src-main/database/raft/core/raft-core'
import type { RaftLogStore } from '../../../../src-main/database/raft/log/raft-log-store'
import type { StateMachine } from '../../../../src-main/database/raft/node/state-machine'
import type { RaftTransport } from '../../../../src-main/database/raft/transport/raft-transport'
import type { FaultMix } from './fault-mix'
import type { termOfLoss } from './lost-member'

/** Replaces parts of a run by defective ones, to prove that the checkers notice. */
export interface Seams {
  readonly mix?: (mix: FaultMix) => FaultMix
  readonly disk?: (disk: Disk) => Disk
  readonly log?: (log: RaftLogStore, nodeId: NodeId) => RaftLogStore
  readonly transport?: (transport: RaftTransport) => RaftTransport
  readonly stateMachine?: <Result>(stateMachine: StateMachine<Result>) => StateMachine<Result>
  readonly core?: (config: CoreOptions) => RaftCore
  readonly termOfLoss?: typeof termOfLoss
}
