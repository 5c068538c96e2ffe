import { pushAll } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import { Emitter } from '#base/emitter'
import type { Env } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { TraceProbe } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import type { NodeId } from '../core/model/node-id'
import type { StoredReplica, StoreLogOptions } from '../log/store-log'
import type { PeerMessage } from '../transport/peer-message'
import type { RaftTransport } from '../transport/raft-transport'
import { CampaignThrottle } from './campaign-throttle'
import { HeartbeatBatcher, unpackHeartbeats } from './heartbeat-batcher'
import { leaseLengthMs } from './lease-clock'
import { RaftFiles } from './raft-files'
import { RaftNode } from './raft-node'
import type { RaftNodeEvent } from './raft-node-event'
import type { RaftNodeOptions, RaftSettings } from './raft-node-options'
import { TickSchedule, Ticker } from './ticks'

export type { StoredReplica }

/** The timing of Raft groups. Each interval is rounded to whole ticks, and is at least one. */
export interface RaftTiming {
  /** The interval between ticks. A shorter one spreads election timeouts better but costs more. */
  readonly tickMs: number
  /** The minimum time without a leader before a follower campaigns. */
  readonly electionTimeoutMs: number
  readonly heartbeatMs: number
}

/** The default timing of a store's Raft groups. */
export const STORE_TIMING: RaftTiming = { tickMs: 500, electionTimeoutMs: 15_000, heartbeatMs: 1_500 }

/** Changes the parts of a group before it opens, so that a simulation can observe and disturb it. */
export type InstrumentGroup = <Result>(options: RaftNodeOptions<Result>) => RaftNodeOptions<Result>

export interface RaftNodeManagerOptions {
  readonly env: Pick<Env, 'clock' | 'random' | 'disk'>
  readonly transport: RaftTransport
  /** The directory that contains `raft` for the logs of all regions, and `snapshot/<region id>`. */
  readonly directory: string
  /** The timing of all groups. Default: {@link STORE_TIMING}. */
  readonly timing?: RaftTiming
  /** The default settings of the groups. Ticks and the lease length come from `timing` instead. */
  readonly settings?: Partial<RaftSettings>
  /** Whether all nodes of the cluster start together, so that no lease from before the start must be honoured. Default: false. */
  readonly startsWithAll?: boolean
  readonly probe?: TraceProbe
  readonly diverged?: RaftNodeOptions<unknown>['diverged']
  readonly instrument?: InstrumentGroup | undefined
  /** Overrides the sizes of the log. Simulations use small ones. */
  readonly log?: Pick<StoreLogOptions, 'segmentBytes' | 'cacheBytes' | 'allEntriesBytes'> | undefined
  /** A hook that is awaited before the log of a stopped node is deleted. It must not reject. */
  readonly beforeDeletion?: (() => Promise<void>) | undefined
  /** Called after each tick. Ticks stop while the process is paused, or too busy to read messages. */
  readonly onTick?: () => void
  /** Receives the error that has stopped a node. The node stays listed, in STATE_ERROR, until it is removed. */
  readonly onFailure: (regionId: number, error: SandboxError) => void
  /** Reports a problem that does not stop the node. */
  readonly onWarning: (regionId: number, error: SandboxError) => void
}

/** A step of opening or closing a Raft node, named like its trace stage. */
export type NodeStep = 'raft.initPeer' | 'raftManager.add' | 'raft.closePeer'
/** A hook that is awaited before each {@link NodeStep}. It may fail only for `raftManager.add`; the node is then closed again. */
export type OnNodeStep = (step: NodeStep) => Promise<void> | void

/** The options of one group for {@link RaftNodeManager.open}, which adds the shared ones. */
export type RaftGroupOptions<Result> = Pick<
  RaftNodeOptions<Result>,
  | 'regionId'
  | 'incarnation'
  | 'stateMachine'
  | 'nextTimestamp'
  | 'initialMembers'
  | 'lostBeforeTerm'
  | 'onEvent'
  | 'settings'
> & { readonly onStep?: OnNodeStep | undefined }

/** A Raft node as the manager lists it: without `propose`, whose result type only its owner knows. */
export type ManagedNode = Omit<RaftNode<unknown>, 'propose'>

/** An event of a region's Raft node. */
export interface GroupEvent {
  readonly regionId: number
  readonly event: RaftNodeEvent
}

/** Runs all Raft nodes of one store (multi-Raft). They share a log, a timer and their heartbeat messages. */
export class RaftNodeManager {
  readonly #options: RaftNodeManagerOptions
  readonly #settings: Partial<RaftSettings> & Pick<RaftSettings, 'electionTicks'>
  readonly #nodes = new Map<number, ManagedNode>()
  readonly #changingRegionIds = new Set<number>()
  /** The regions that were opened since the manager was created. If reopened, they may still have to honour a lease. */
  readonly #openedRegionIds = new Set<number>()
  /** The regions whose node has failed, each with the node that has sent it a leader's message since, if any. */
  readonly #successors = new Map<number, NodeId | undefined>()
  /** The monotonic time of the last message from each node. */
  readonly #heardAtMs = new Map<NodeId, number>()
  readonly #files: RaftFiles
  readonly #ticker: Ticker
  readonly #tickSchedule: TickSchedule
  readonly #heartbeats: HeartbeatBatcher
  readonly #backlog = { bytes: 0 }
  readonly #campaigns = new CampaignThrottle()
  readonly #events = new Emitter<GroupEvent>((thrown, { regionId }) => {
    this.#options.onWarning(regionId, SandboxError.from(thrown))
  })
  /** Fires with the events of all groups, several for each write. Listeners must not change nodes, and their errors become warnings. */
  readonly onEvent = this.#events.event
  #closePromise: Promise<void> | undefined

  /** Starts to listen on the transport. */
  constructor(options: RaftNodeManagerOptions) {
    this.#options = options
    this.#files = new RaftFiles(options.directory, {
      ...options.log,
      disk: options.env.disk,
      onFailure: (error) => {
        markCovered('a failed write stops all replicas of a store')
        for (const node of [...this.#nodes.values()]) node.fail(error)
      },
      onOldEntries: (regionId, lastIndex) => {
        this.#nodes.get(regionId)?.compactLogUpTo(lastIndex)
      },
      onWarning: (error) => {
        options.onWarning(0, error)
      },
    })
    const { tickMs, electionTimeoutMs, heartbeatMs } = options.timing ?? STORE_TIMING
    const toTicks = (ms: number) => Math.max(1, Math.round(ms / tickMs))
    const heartbeatTicks = toTicks(heartbeatMs)
    const electionTicks = Math.max(toTicks(electionTimeoutMs), heartbeatTicks + 1)
    // A member that wakes may have heard nothing for one heartbeat and a tick, and then waits for another heartbeat.
    const hasTimeToWake = electionTicks > 2 * heartbeatTicks + 1
    this.#settings = {
      ...options.settings,
      ...(!hasTimeToWake && { quiesceAfterHeartbeats: Infinity }),
      electionTicks,
      heartbeatTicks,
      leaseMs: leaseLengthMs(electionTicks, tickMs),
    }
    this.#tickSchedule = new TickSchedule(heartbeatTicks)
    this.#heartbeats = new HeartbeatBatcher({
      transport: options.transport,
      run: Math.floor(options.env.clock.wallTimeMs()),
      electionTicks,
      ticks: this.#tickSchedule,
      findReceiver: (regionId) => this.#nodes.get(regionId),
      allReceivers: () => this.#nodes.values(),
    })
    this.#ticker = new Ticker(options.env.clock, tickMs, heartbeatTicks, {
      // Heartbeats share messages: a message costs far more than its content.
      tick: (tickNumber) => {
        // Keep all groups awake while a debugger shows their heartbeats.
        if (options.probe?.isOn === true) for (const node of this.#nodes.values()) node.wake()
        this.#heartbeats.collect(() => this.#tickSchedule.tick(tickNumber))
        const hasOpenedAll = this.#nodes.size > 0 && this.#changingRegionIds.size === 0
        const areAllQuiescent = hasOpenedAll && this.#tickSchedule.ticksUntilDue === Infinity
        if (areAllQuiescent) void this.#files.shrinkLog()
        options.onTick?.()
      },
      drop: (count) => {
        this.#tickSchedule.drop(count)
      },
      ticksUntilUrgent: () => Math.min(this.#tickSchedule.ticksUntilDue, this.#heartbeats.ticksUntilDue),
    })
    options.transport.listen((from, message) => {
      this.#ticker.catchUp()
      this.#heardAtMs.set(from, options.env.clock.monotonicMs())
      if (this.#successors.size > 0) this.#noteSuccessor(from, message)
      if (message.kind === 'heartbeats') {
        this.#heartbeats.receive(from, message)
        return
      }
      // The sender repeats messages for a region that is not open yet.
      this.#nodes.get(message.regionId)?.receive(from, message)
    })
  }

  get nodeId(): NodeId {
    return this.#options.transport.nodeId
  }

  /** Returns the open Raft node of a region, or undefined if there is none. */
  find(regionId: number): ManagedNode | undefined {
    return this.#nodes.get(regionId)
  }

  /** Returns the node that leads a region whose node has failed here, or undefined if none is known. */
  successorOf(regionId: number): NodeId | undefined {
    return this.#successors.get(regionId)
  }

  /** Returns the monotonic time of the last message of any group from another node, or -Infinity if there was none. */
  heardAtMs(nodeId: NodeId): number {
    return this.#heardAtMs.get(nodeId) ?? -Infinity
  }

  #noteSuccessor(from: NodeId, received: PeerMessage): void {
    for (const each of received.kind === 'heartbeats' ? unpackHeartbeats(from, this.nodeId, received) : [received]) {
      const isFromLeader = each.kind === 'raft' && ['Heartbeat', 'AppendEntries'].includes(each.message.type)
      if (isFromLeader && this.#successors.has(each.regionId)) this.#successors.set(each.regionId, from)
    }
  }

  get nodes(): Iterable<ManagedNode> {
    return this.#nodes.values()
  }

  /**
   * Starts a stored node, or creates its group if it is new and has `initialMembers`.
   *
   * @throws SandboxError RAFT_NODE_EXISTS, RAFT_NODE_STOPPED if the manager is closed, and errors of {@link
   * RaftNode.open}
   */
  async open<Result>({ onStep, ...group }: RaftGroupOptions<Result>): Promise<RaftNode<Result>> {
    const { regionId, stateMachine } = group
    if (this.#nodes.has(regionId)) throw nodeExistsError(regionId)
    return this.#runExclusively(regionId, async () => {
      const { env, transport, probe, instrument, diverged, onFailure, onWarning } = this.#options
      const appliedIndex = stateMachine.applied.last.index
      const storeLog = await this.#files.openLog()
      const log = await storeLog.openRegion(regionId, appliedIndex)
      await onStep?.('raft.initPeer')
      const mayOweLease = this.#openedRegionIds.has(regionId) || this.#mayOweLeases()
      this.#openedRegionIds.add(regionId)
      const options: RaftNodeOptions<Result> = {
        ...group,
        env,
        transport,
        log,
        snapshotDirectory: this.#files.snapshotDirectory(regionId),
        diverged,
        traceProbe: probe,
        readRecord: this.#files.readRecord,
        settings: { ...this.#settings, mayOweLease, ...group.settings },
        heartbeats: this.#heartbeats,
        campaigns: this.#campaigns,
        backlog: this.#backlog,
        ticks: this.#tickSchedule,
        catchUpTicks: () => {
          this.#ticker.catchUp()
        },
        onFailure: (error) => {
          this.#successors.set(regionId, undefined)
          onFailure(regionId, error)
        },
        onWarning: (error) => {
          onWarning(regionId, error)
        },
        onEvent: (event) => {
          group.onEvent?.(event)
          this.#events.fire({ regionId, event })
        },
      }
      const node = await RaftNode.open(instrument === undefined ? options : instrument(options)) // @stage raft.initPeer
      try {
        await onStep?.('raftManager.add')
        if (this.#closePromise !== undefined) throw managerClosedError()
      } catch (thrown) {
        await node.stop()
        throw thrown
      }
      // Earlier ticks must not shorten the node's lease promise.
      this.#ticker.catchUp()
      node.startTicking()
      this.#successors.delete(regionId)
      this.#nodes.set(regionId, node) // @stage raftManager.add
      this.#tickSchedule.add(node)
      // The owner could not find the node while it was opening.
      if (diverged?.has(regionId) === true) node.markDiverged()
      if (storeLog.failure !== undefined) node.fail(storeLog.failure)
      this.#events.fire({ regionId, event: { kind: 'opened' } })
      return node
    })
  }

  /**
   * Stops a region's node and removes it. `deleteFiles` also deletes its log and snapshots, but not the state machine's
   * data.
   * @throws SandboxError RAFT_NODE_NOT_FOUND, RAFT_NODE_EXISTS while it is being opened or removed, DISK_*
   */
  async remove(
    regionId: number,
    options: { readonly deleteFiles: boolean; readonly onStep?: OnNodeStep | undefined },
  ): Promise<void> {
    await this.#runExclusively(regionId, async () => {
      const node = this.#nodes.get(regionId)
      if (node === undefined) {
        throw new SandboxError('RAFT_NODE_NOT_FOUND', text('dataErrors.noReplica', { region: regionId }), {
          details: { regionId },
        })
      }
      await options.onStep?.('raft.closePeer')
      // A log that cannot be closed must not block deletion or a new node.
      await node.stop().finally(() => {
        this.#nodes.delete(regionId)
        this.#tickSchedule.remove(node) // @stage raft.closePeer
        this.#events.fire({ regionId, event: { kind: 'closed' } })
      })
      if (!options.deleteFiles) return
      this.#successors.delete(regionId)
      if (this.#options.beforeDeletion !== undefined) await this.#options.beforeDeletion()
      await this.#files.remove(regionId)
      this.#events.fire({ regionId, event: { kind: 'removed' } })
    })
  }

  /**
   * Deletes the log and snapshots of a region without a node, such as the leftovers of an interrupted removal.
   * @throws SandboxError RAFT_NODE_EXISTS, DISK_*
   */
  async removeFiles(regionId: number): Promise<void> {
    if (this.#nodes.has(regionId)) throw nodeExistsError(regionId)
    this.#successors.delete(regionId)
    const { beforeDeletion } = this.#options
    const remove = () => this.#files.remove(regionId)
    await this.#runExclusively(regionId, beforeDeletion === undefined ? remove : () => beforeDeletion().then(remove))
  }

  /**
   * Deletes the files of regions that are not in `regionIds`, unless the member has voted or has entries. Call it
   * before {@link open}.
   * @throws SandboxError RAFT_LOG_DAMAGED, DISK_*
   */
  async removeUnused(regionIds: ReadonlySet<number>): Promise<void> {
    const unusedRegionIds = await this.#files.unusedRegions()
    for (const regionId of unusedRegionIds) if (!regionIds.has(regionId)) await this.removeFiles(regionId)
  }

  /**
   * Returns the replicas in the log, including those of regions without a node.
   * @throws SandboxError RAFT_LOG_DAMAGED, DISK_*
   */
  async storedReplicas(): Promise<readonly StoredReplica[]> {
    return [...(await this.#files.openLog()).replicas]
  }

  /** The directory of the log that all regions share. */
  get logDirectory(): string {
    return this.#files.logDirectory
  }

  /**
   * Stops all nodes, and closes the log.
   * @throws SandboxError the error of the first log that could not be closed
   */
  close(): Promise<void> {
    this.#closePromise ??= this.#stopNodesAndLog()
    return this.#closePromise
  }

  async #stopNodesAndLog(): Promise<void> {
    this.#ticker.stop()
    const outcomes = await Promise.allSettled([...this.#nodes.values()].map((node) => node.stop({ shortensLog: true })))
    pushAll(outcomes, await Promise.allSettled([this.#files.close()]))
    const rejection = outcomes.find((outcome) => outcome.status === 'rejected')
    if (rejection !== undefined) throw SandboxError.from(rejection.reason)
  }

  /** Whether a lease from before this process started may still run, which it can until the first election timeout. */
  #mayOweLeases(): boolean {
    this.#ticker.catchUp()
    return this.#options.startsWithAll !== true && this.#tickSchedule.countedTicks < this.#settings.electionTicks
  }

  async #runExclusively<T>(regionId: number, work: () => Promise<T>): Promise<T> {
    if (this.#closePromise !== undefined) throw managerClosedError()
    if (this.#changingRegionIds.has(regionId)) throw nodeExistsError(regionId)
    this.#changingRegionIds.add(regionId)
    try {
      return await work()
    } finally {
      this.#changingRegionIds.delete(regionId)
    }
  }
}

function nodeExistsError(regionId: number): SandboxError {
  return new SandboxError('RAFT_NODE_EXISTS', text('storeErrors.exists', { region: regionId }), {
    details: { regionId },
  })
}

function managerClosedError(): SandboxError {
  return new SandboxError('RAFT_NODE_STOPPED', text('dataErrors.stopped'))
}
