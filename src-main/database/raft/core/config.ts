import { RaftError, silentLogger } from './errors'
import type { RaftStorage } from './log/storage'
import type { RaftLogger } from './errors'
import { NO_LIMIT } from './model/entry'
import type { RaftEvent } from './model/event'
import type { NodeId } from './model/node-id'
import { isMemberId } from './model/node-id'
import type { RarePlace } from './model/rare-place'

/**
 * How a leader proves that it may answer a read without writing to the log. `safe`: it confirms with a quorum that it
 * still leads. `lease`: it relies on the promise of a quorum not to elect another leader yet. That saves the round trip
 * but requires clocks that run at about the same speed. Without a valid lease it asks the quorum.
 */
export type ReadOnlyOption = 'safe' | 'lease'

/** Settings of a new node. Times are in ticks; the driver defines their length. */
export interface RaftConfig {
  /** This node's id, a positive safe integer. */
  readonly id: NodeId
  readonly storage: RaftStorage
  readonly random: RandomSource
  /** Silent if left out. */
  readonly logger?: RaftLogger
  /** Called right after the change. It may read {@link RawNode.status}, but must not throw or change the node. */
  readonly onEvent?: (event: RaftEvent) => void
  /** Called in each place that only rare races reach, so that simulations can count them. */
  readonly markCovered?: (place: RarePlace) => void
  /** Minimum election timeout, usually ten heartbeatTicks. The actual one is random, below twice this value. */
  readonly electionTicks: number
  /** Ticks between heartbeats of a leader, at least 1. */
  readonly heartbeatTicks: number
  /**
   * Heartbeats without a request after which a group may sleep, if its driver combines heartbeats and wakes it: see
   * `protocol/sleep.ts`. Default Infinity.
   */
  readonly sleepAfterHeartbeats?: number
  /** The last index that the state machine has already applied, for a restart. Default 0. */
  readonly appliedIndex?: number
  /** Whether storage threads write and apply, and acknowledge each order with a message. Default false. */
  readonly asyncStorageWrites?: boolean
  /** Bytes of entries in one append message; one entry is always sent. Default NO_LIMIT. */
  readonly maxMessageBytes?: number
  /** Most bytes of entries being applied; one entry is always allowed. Default maxMessageBytes. */
  readonly maxApplyingBytes?: number
  /** Most payload bytes waiting to be committed; beyond that, proposals are refused. Default NO_LIMIT. */
  readonly maxUncommittedBytes?: number
  /** Most append messages in flight to one follower, at least 1. Default 256. */
  readonly maxInflightMessages?: number
  /** Most payload bytes in flight to one follower, not less than maxMessageBytes. Default NO_LIMIT. */
  readonly maxInflightBytes?: number
  /** A leader without a quorum steps down; voters that hear a leader ignore candidates. Default true. */
  readonly checkQuorum?: boolean
  /** A candidate first checks if it could win, so that it does not disrupt a healthy leader. Default true. */
  readonly preVote?: boolean
  /** Default safe. Lease needs checkQuorum. */
  readonly readMode?: ReadOnlyOption
  /** Lease only, with ticks: how far two clocks may drift apart during one election timeout. Default 0. */
  readonly maxClockDriftTicks?: number
  /**
   * Lease only: length of a lease in ms of {@link RawNode.leaseTimeIs}, shorter than any voter's election timeout; 0
   * to hold and grant none. Default undefined: leases are counted in ticks, which is unsafe if a process can be
   * suspended.
   */
  readonly leaseMs?: number | undefined
  /**
   * Lease only: whether this node may have promised a lease before a restart, so that it ignores candidates for one
   * election timeout. Default true; false only if no leader from before can still run.
   */
  readonly mayOweLease?: boolean
  /** Whether a follower forwards proposals to the leader. Default false: it refuses them and names the leader. */
  readonly forwardProposals?: boolean
  /** Whether a leader that applies its own removal becomes a follower. Default true. */
  readonly stepDownOnRemoval?: boolean
  /** Checks proposed membership changes against the current configuration. Default true. */
  readonly validateConfChanges?: boolean
}

export type ResolvedConfig = Required<Omit<RaftConfig, 'leaseMs'>> & Pick<RaftConfig, 'leaseMs'>

/** Fills in the defaults of a configuration. @throws RaftError INVALID_CONFIG */
export function resolveConfig(config: RaftConfig): ResolvedConfig {
  const maxMessageBytes = config.maxMessageBytes ?? NO_LIMIT
  const resolved: ResolvedConfig = {
    id: config.id,
    storage: config.storage,
    random: config.random,
    logger: config.logger ?? silentLogger,
    onEvent: config.onEvent ?? (() => undefined),
    markCovered: config.markCovered ?? (() => undefined),
    electionTicks: config.electionTicks,
    heartbeatTicks: config.heartbeatTicks,
    sleepAfterHeartbeats: config.sleepAfterHeartbeats ?? Infinity,
    appliedIndex: config.appliedIndex ?? 0,
    asyncStorageWrites: config.asyncStorageWrites ?? false,
    maxMessageBytes,
    maxApplyingBytes: config.maxApplyingBytes ?? Math.max(1, maxMessageBytes),
    maxUncommittedBytes: config.maxUncommittedBytes ?? NO_LIMIT,
    maxInflightMessages: config.maxInflightMessages ?? 256,
    maxInflightBytes: config.maxInflightBytes ?? NO_LIMIT,
    checkQuorum: config.checkQuorum ?? true,
    preVote: config.preVote ?? true,
    readMode: config.readMode ?? 'safe',
    maxClockDriftTicks: config.maxClockDriftTicks ?? 0,
    leaseMs: config.leaseMs,
    mayOweLease: config.mayOweLease ?? true,
    forwardProposals: config.forwardProposals ?? false,
    stepDownOnRemoval: config.stepDownOnRemoval ?? true,
    validateConfChanges: config.validateConfChanges ?? true,
  }
  check(resolved)
  return resolved
}

function check(config: ResolvedConfig): void {
  demand(isMemberId(config.id), `id must be a positive safe integer, not ${config.id}`)
  demandWhole('heartbeatTicks', config.heartbeatTicks, 1)
  demandWhole('electionTicks', config.electionTicks, 1)
  demand(config.electionTicks > config.heartbeatTicks, 'electionTicks must be greater than heartbeatTicks')
  demandWhole('appliedIndex', config.appliedIndex, 0)
  demandBytes('maxMessageBytes', config.maxMessageBytes, 0)
  demandBytes('maxApplyingBytes', config.maxApplyingBytes, 1)
  demandBytes('maxUncommittedBytes', config.maxUncommittedBytes, 1)
  demandWhole('maxInflightMessages', config.maxInflightMessages, 1)
  demandBytes('maxInflightBytes', config.maxInflightBytes, 1)
  demand(
    config.maxInflightBytes >= config.maxMessageBytes || config.maxMessageBytes === NO_LIMIT,
    'maxInflightBytes must not be less than maxMessageBytes',
  )
  demandWhole('maxClockDriftTicks', config.maxClockDriftTicks, 0)
  if (config.readMode !== 'lease') return
  demand(config.checkQuorum, 'readMode lease needs checkQuorum: without it voters would not wait for the lease to end')
  demand(
    config.electionTicks - config.maxClockDriftTicks >= 2,
    'maxClockDriftTicks must be less than electionTicks by 2 or more, or no lease would ever hold',
  )
  const { leaseMs = 0 } = config
  demand(leaseMs >= 0 && leaseMs < Infinity, `leaseMs must be a time of at least 0, not ${leaseMs}`)
}

function demand(condition: boolean, sentence: string): void {
  if (!condition) throw new RaftError('INVALID_CONFIG', `The configuration cannot work: ${sentence}.`)
}

function demandWhole(name: string, value: number, low: number): void {
  demand(Number.isSafeInteger(value) && value >= low, `${name} must be a whole number of at least ${low}, not ${value}`)
}

function demandBytes(name: string, value: number, low: number): void {
  demand(
    value === NO_LIMIT || (Number.isSafeInteger(value) && value >= low),
    `${name} must be NO_LIMIT or a whole number of at least ${low}, not ${value}`,
  )
}

/** The core's only source of randomness, for election timeouts. With the same seed, a run is repeatable. */
export interface RandomSource {
  /** A whole number from `low` to `high`, both included. */
  integer(low: number, high: number): number
}
