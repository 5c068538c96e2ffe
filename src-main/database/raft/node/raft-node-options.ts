import type { Env } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { Membership } from '../core/model/membership'
import type { CoreOptions, CoreSettings } from '../core/options'
import type { RaftCore } from '../core/raft-core'
import type { RaftLogStore } from '../log/raft-log-store'
import type { RaftTransport } from '../transport/raft-transport'
import type { CampaignThrottle } from './campaign-throttle'
import type { HeartbeatBatcher } from './heartbeat-batcher'
import type { ReplicaProbe, ReplicaProbeOptions } from './replica-probe'
import type { AppliedState, StateMachine } from './state-machine'
import type { TickSchedule } from './ticks'

/** The settings of a Raft group, which should be the same on all members. `DEFAULT_SETTINGS` has the defaults. */
export interface RaftSettings extends CoreSettings {
  /** How reads are confirmed. With `read-index`, each read asks a majority, and `leaseMs` is ignored. */
  readonly readMode: 'read-index' | 'lease'
  /** How long a write waits for a new leader to apply the entries of its predecessors. */
  readonly leaderWaitMs: number
  readonly maxBatchEntries: number
  /** The maximum size of one batch of proposals. A single command may be larger. */
  readonly maxBatchBytes: number
  /** The maximum size of the commands that wait to be proposed. Further commands are refused. */
  readonly maxWaitingBytes: number
  /** The size of the {@link Backlog} above which a group takes no commands or entries while it works on earlier ones. */
  readonly maxBacklogBytes: number
  /** The number of applied entries between two compactions of the log; Infinity for never. */
  readonly snapshotLogGap: number
  /** The size of applied entries that triggers an earlier compaction. It also limits the bytes that a compaction keeps. */
  readonly snapshotLogBytes: number
  /** The number of entries that a compaction keeps for slow followers. */
  readonly keepLogEntries: number
  /** The bytes of a snapshot that one message carries. */
  readonly snapshotChunkBytes: number
  /** The maximum number of snapshot bytes in flight to one member. */
  readonly snapshotWindowBytes: number
}

const DEFAULT_SETTINGS: RaftSettings = {
  electionTicks: 30,
  heartbeatTicks: 3,
  quiesceAfterHeartbeats: 8,
  readMode: 'read-index',
  leaseMs: 0,
  mayOweLease: true,
  preVote: true,
  checkQuorum: true,
  leaderWaitMs: 3000,
  maxBatchEntries: 1024,
  maxBatchBytes: 1024 * 1024,
  maxWaitingBytes: 64 * 1024 * 1024,
  maxBacklogBytes: 512 * 1024 * 1024,
  maxMessageBytes: 1024 * 1024,
  maxApplyingBytes: 16 * 1024 * 1024,
  maxUnappliedBytes: 256 * 1024 * 1024,
  maxInflightMessages: 256,
  maxInflightBytes: 64 * 1024 * 1024,
  snapshotLogGap: 10_000,
  snapshotLogBytes: 16 * 1024 * 1024,
  keepLogEntries: 1000,
  snapshotChunkBytes: 256 * 1024,
  snapshotWindowBytes: 1024 * 1024,
}

/** Fills in the defaults for missing settings. */
export function resolveSettings(settings: Partial<RaftSettings> = {}): RaftSettings {
  return { ...DEFAULT_SETTINGS, ...settings }
}

/** The waiting commands and unapplied entries of all groups of a store, which are in memory. */
export interface Backlog {
  bytes: number
}

export interface RaftNodeOptions<Result> extends ReplicaProbeOptions {
  /** The incarnation of the replica on this node; see {@link memberIdOf}. Default: 0. */
  readonly incarnation?: number | undefined
  readonly env: Pick<Env, 'clock' | 'random' | 'disk'>
  /** Sends the node's messages. The transport's owner passes incoming ones to {@link RaftNode.receive}. */
  readonly transport: RaftTransport
  /** The group's log, opened with the state machine's applied index. The node closes it. */
  readonly log: RaftLogStore
  /** The replicated state. The owner closes it after the node. */
  readonly stateMachine: StateMachine<Result>
  /** Returns a timestamp above `after`, and above all that the state machine has applied. Only `RaftLoop.stamp` needs it. */
  readonly nextTimestamp?: (after: bigint) => bigint | Promise<bigint>
  readonly snapshotDirectory: string
  /** The founding members, which a founder needs at every start. Later nodes omit them and get them from a snapshot. */
  readonly initialMembers?: Membership
  /**
   * The minimum term of a voter that lost its disk: no leader was elected in this or a later term before the loss. It
   * must be the same at every later start. See {@link DataLossGuard}.
   */
  readonly lostBeforeTerm?: number | undefined
  /** The regions whose members on this node have diverged; see `RaftNode.markDiverged`. The owner keeps them across restarts. */
  readonly diverged?: { has(regionId: number): boolean; add(regionId: number): void } | undefined
  readonly settings?: Partial<RaftSettings>
  /** The batcher that coalesces the heartbeats of all groups. Without it, each heartbeat is a separate message. */
  readonly heartbeats?: Pick<HeartbeatBatcher, 'tryAdd' | 'silentTicks' | 'wake'>
  /** The backlog that the node shares with other groups. By default, it has its own. */
  readonly backlog?: Backlog
  /** The limit on concurrent campaigns. Without it, the node campaigns whenever its election timeout has passed. */
  readonly campaigns?: CampaignThrottle
  /** The schedule that ticks the node. The owner must add the node to it. */
  readonly ticks: TickSchedule
  /** Processes overdue ticks before a message that a breakpoint delayed. */
  readonly catchUpTicks?: () => void
  /** Lets tests insert a faulty core. */
  readonly createCore?: (options: CoreOptions) => RaftCore
  /** Receives the error that stopped the node, which is in STATE_ERROR, has answered all requests and needs reopening. */
  readonly onFailure: (error: SandboxError) => void
  /** Receives an error after which the node continues, such as a failure to save a snapshot. */
  readonly onWarning: (error: SandboxError) => void
}

/** The options and services that the parts of an open node share. */
export interface NodeContext<Result> extends Omit<RaftNodeOptions<Result>, 'onEvent' | 'traceProbe' | 'readRecord'> {
  readonly settings: RaftSettings
  readonly backlog: Backlog
  readonly probe: ReplicaProbe
  readonly loop: NodeLoop
}

/** The members of `RaftLoop` that the other parts of a node use. */
export interface NodeLoop {
  readonly isRunning: boolean
  readonly membership: Membership
  runSoon(): void
  tickSoon(): void
  fail(thrown: unknown): void
  callStateMachine<Value>(call: () => Promise<Value>): Promise<Value | undefined>
  continueAfterSnapshot(restored: AppliedState): void
}
