import { markCovered } from '../../../base/coverage-points'
import type { SandboxError } from '../../../base/errors/sandbox-error'
import type { Env } from '../../../base/env'
import type { RaftConfig, ReadOnlyOption } from '../core/config'
import type { RaftLogger, Refusal } from '../core/errors'
import type { ConfState } from '../core/model/conf-state'
import type { RaftLogStore, LogUpdate } from '../log/raft-log-store'
import { memberIdOf } from '../../model/member-id'
import type { RaftTransport } from '../transport/raft-transport'
import type { Campaigns } from './campaigns'
import type { HeartbeatBatches } from './heartbeat-batches'
import type { Inbox } from './inbox'
import type { ReplicationTracer } from './replication-tracer'
import type { AppliedState, StateMachine } from './state-machine'
import type { TickSchedule } from './ticks'
import type { Entry, EntryId } from '../core/model/entry'
import type { RaftEvent } from '../core/model/event'
import type { NodeId } from '../core/model/node-id'
import type { SoftState } from '../core/ready'
import type { RaftStatus } from '../core/status'
import type { PeerMessage } from '../transport/peer-message'
import { RawNode } from '../core/raw-node'
import type { RaftStorage } from '../core/log/storage'

/** Settings of a group, which should be the same on all members. The defaults are below. */
export interface RaftSettings {
  /** Minimum election timeout; the actual one is random, below twice this value. */
  readonly electionTicks: number
  readonly heartbeatTicks: number
  /** See {@link RaftConfig.sleepAfterHeartbeats}. */
  readonly sleepAfterHeartbeats: number
  readonly readMode: ReadOnlyOption
  /** Length of a lease, see leaseLengthMs. */
  readonly leaseMs: number
  /** False only if all members start together: no lease promise from before a restart counts. */
  readonly mayOweLease: boolean
  /** See {@link RaftConfig.preVote}. */
  readonly preVote: boolean
  /** See {@link RaftConfig.checkQuorum}. */
  readonly checkQuorum: boolean
  readonly maxBatchEntries: number
  /** A single command may be larger. */
  readonly maxBatchBytes: number
  /** The most bytes of commands that may wait. Further commands are refused. */
  readonly maxWaitingBytes: number
  readonly maxMessageBytes: number
  /** Entries that the state machine is applying. */
  readonly maxApplyingBytes: number
  /** Further proposals are refused until some are applied. */
  readonly maxUncommittedBytes: number
  /** The most unanswered messages to one follower. */
  readonly maxInflightMessages: number
  /** The most unacknowledged bytes to one follower. */
  readonly maxInflightBytes: number
  /** Applied entries between two cuts of the log; Infinity for never. */
  readonly snapshotLogGap: number
  /** Large entries lead to an earlier cut, which keeps as many bytes at most. */
  readonly snapshotLogBytes: number
  /** Entries kept for slow followers when the log is cut. */
  readonly keepLogEntries: number
  /** The bytes of a snapshot that one message carries. */
  readonly snapshotChunkBytes: number
  /** Most bytes in flight to one member. */
  readonly snapshotWindowBytes: number
}

const DEFAULT_SETTINGS: RaftSettings = {
  electionTicks: 30,
  heartbeatTicks: 3,
  sleepAfterHeartbeats: 8,
  readMode: 'safe',
  leaseMs: 0,
  mayOweLease: true,
  preVote: true,
  checkQuorum: true,
  maxBatchEntries: 1024,
  maxBatchBytes: 1024 * 1024,
  maxWaitingBytes: 64 * 1024 * 1024,
  maxMessageBytes: 1024 * 1024,
  maxApplyingBytes: 16 * 1024 * 1024,
  maxUncommittedBytes: 256 * 1024 * 1024,
  maxInflightMessages: 256,
  maxInflightBytes: 64 * 1024 * 1024,
  snapshotLogGap: 10_000,
  snapshotLogBytes: 16 * 1024 * 1024,
  keepLogEntries: 1000,
  snapshotChunkBytes: 256 * 1024,
  snapshotWindowBytes: 1024 * 1024,
}

export function resolveSettings(settings: Partial<RaftSettings> = {}): RaftSettings {
  return { ...DEFAULT_SETTINGS, ...settings }
}

export interface RaftNodeOptions<Result> {
  readonly regionId: number
  /** See {@link memberIdOf}. Default 0. */
  readonly incarnation?: number | undefined
  readonly env: Pick<Env, 'clock' | 'random' | 'disk'>
  /** Sends the node's messages. The transport's owner passes incoming ones to {@link RaftNode.receive}. */
  readonly transport: RaftTransport
  /** Opened with the state machine's applied index. The node closes it. */
  readonly log: RaftLogStore
  /** The owner closes it after the node. */
  readonly stateMachine: StateMachine<Result>
  readonly snapshotDirectory: string
  /** The founding members, at every start. Omit for a node that joins later: it learns them from a snapshot. */
  readonly initialMembers?: ConfState
  /**
   * This is set for a voter that lost its disk: no leader was elected in this or a later term before the loss. It must
   * be the same at every later start. See {@link DataLossGuard}.
   */
  readonly lostBeforeTerm?: number | undefined
  readonly settings?: Partial<RaftSettings>
  readonly observer?: RaftNodeObserver<Result>
  /** Default: no tracing. */
  readonly tracer?: ReplicationTracer
  readonly logger?: RaftLogger
  /** Default: each heartbeat is a separate message. */
  readonly heartbeats?: Pick<HeartbeatBatches, 'add' | 'silentTicks' | 'wake'>
  /** Default: the node campaigns whenever its election timeout has passed. */
  readonly campaigns?: Campaigns
  /** The owner adds the node to it. */
  readonly ticks: TickSchedule
  /** Processes overdue ticks before a message that a breakpoint delayed. */
  readonly catchUpTicks?: () => void
  /** Lets tests insert a faulty core. */
  readonly createCore?: (config: RaftConfig) => RawNode
  /** The node is in STATE_ERROR, has answered all requests, and must be opened again. */
  readonly onFailure: (error: SandboxError) => void
  /** The node continues, for instance without a snapshot. */
  readonly onWarning: (error: SandboxError) => void
  /** Called for each event, with the state right after it. The rules for an observer's callbacks apply. */
  readonly onEvent?: (event: RaftEvent, status: RaftStatus) => void
  /** Called whenever the state may have changed, so it must be cheap. As an observer's callbacks. */
  readonly onChange?: () => void
}

/** Shared by the parts of an open node. */
export interface NodeContext<Result> extends RaftNodeOptions<Result> {
  readonly settings: RaftSettings
  readonly tracer: ReplicationTracer
  readonly inbox: Inbox
  /** Asks the schedule for the next tick, because something may have become due. */
  readonly tickSoon: () => void
  /** Stops the node and closes its inbox. Does nothing if it has stopped already. */
  readonly fail: (thrown: unknown) => void
}

/**
 * Synchronous callbacks for the owner of a node, which must not call the node. Owners track the leadership here, so an
 * error stops the node: to only watch it, use the events of RaftNodeManager. See docs/guide/04-raft.md for the steps.
 */
export interface RaftNodeObserver<Result = unknown> {
  /** Called when the node has started, with the state that its disk had. */
  readonly started?: (applied: AppliedState) => void
  readonly proposed?: (first: EntryId, count: number) => void
  /** A crash may still lose the update. */
  readonly appended?: (update: LogUpdate) => void
  /** The log up to this index survives the end of the process. */
  readonly written?: (lastIndex: number) => void
  /** The log up to this index survives a power loss. */
  readonly durable?: (lastIndex: number) => void
  readonly sent?: (to: NodeId, message: PeerMessage) => void
  readonly received?: (from: NodeId, message: PeerMessage) => void
  readonly refused?: (from: NodeId, message: PeerMessage, refusal: Refusal) => void
  /** This node has learned that the log is committed up to this index. */
  readonly committed?: (index: number, term: number) => void
  readonly applied?: (entries: readonly Entry[], results: readonly Result[]) => void
  readonly roleChanged?: (state: SoftState, term: number) => void
  /**
   * Called when an entry that is about to be applied, or a snapshot that is about to be installed, changes the members.
   */
  readonly membershipChanged?: (confState: ConfState) => void
  readonly snapshotSaved?: (last: EntryId) => void
  /** Durable, but not installed yet. */
  readonly snapshotReceived?: (last: EntryId) => void
  readonly snapshotInstalled?: (last: EntryId) => void
  readonly failed?: (error: SandboxError) => void
}

/** @throws RaftError if the stored state is inconsistent */
export function createCore<Result>(options: NodeContext<Result>, storage: RaftStorage, appliedIndex: number): RawNode {
  const { regionId, transport, env, logger, settings } = options
  const { readMode, leaseMs, mayOweLease, preVote, checkQuorum, electionTicks, heartbeatTicks } = settings
  const { sleepAfterHeartbeats } = settings
  const { maxMessageBytes, maxApplyingBytes, maxUncommittedBytes, maxInflightMessages, maxInflightBytes } = settings
  const config: RaftConfig = {
    id: memberIdOf(transport.nodeId, options.incarnation ?? 0),
    storage,
    random: env.random.fork(`raft node ${String(transport.nodeId)} of region ${String(regionId)}`),
    ...(logger !== undefined && { logger }),
    onEvent: (event) => options.onEvent?.(event, core.status()),
    markCovered,
    appliedIndex,
    asyncStorageWrites: true,
    readMode,
    leaseMs,
    mayOweLease,
    preVote,
    checkQuorum,
    electionTicks,
    heartbeatTicks,
    sleepAfterHeartbeats,
    maxMessageBytes,
    maxApplyingBytes,
    maxUncommittedBytes,
    maxInflightMessages,
    maxInflightBytes,
  }
  const core = options.createCore?.(config) ?? new RawNode(config)
  return core
}
