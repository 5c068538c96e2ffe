import type { Env, Timer } from '#base/env'
import type { CrashOptions, SimulatedNode } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { NO_MEMBERS, type Membership } from '#database/raft/core/model/membership'
import type { NodeId } from '#database/raft/core/model/node-id'
import { HeartbeatBatcher } from '#database/raft/node/heartbeat-batcher'
import { RaftNode } from '#database/raft/node/raft-node'
import type { StateMachine } from '#database/raft/node/state-machine'
import { TickSchedule } from '#database/raft/node/ticks'
import { SingleLog } from '#test/database/raft/log/support/single-log'
import type { InProcessNetwork } from '#test/database/raft/support/in-process-transport'
import type { GroupMonitor } from '#tools/simulation/group-monitor'
import type { FaultMix } from './fault-mix'
import { KeyValueStateMachine, type KeyValueResult } from './key-value-state-machine'
import { termOfLoss } from './lost-member'
import { MemberTransport } from './member-transport'
import type { Seams } from './seams'

export const REGION_ID = 1

export interface MemberParts {
  readonly network: InProcessNetwork
  readonly watch: GroupMonitor
  readonly mix: FaultMix
  readonly seams: Seams
  readonly founders: Membership
  readonly membersOf: (membership: Membership) => readonly SimulatedMember[]
  /** Its process has ended. */
  readonly onFailure: (member: SimulatedMember, error: SandboxError) => void
}

export interface PowerLoss {
  /** Counted from 1 since the machine was created. */
  readonly mutation: number
  /** `after`: the operation takes full effect, but its caller gets no answer. */
  readonly moment: 'before' | 'after'
  readonly options?: CrashOptions
}

export interface MemberRun {
  readonly env: Env
  readonly transport: MemberTransport
  stateMachine: KeyValueStateMachine
  node: RaftNode<KeyValueResult> | undefined
  ticks: Timer | undefined
  isOver: boolean
}

/** Its process can be started, killed and paused, and the machine can lose power. */
export class SimulatedMember {
  readonly id: NodeId
  readonly machine: SimulatedNode
  readonly #parts: MemberParts
  #run: MemberRun | undefined
  /** Number of active faults. */
  #diskFaults = 0
  #hasFaultyDisk = false
  #waitingForResume: Array<() => void> = []
  #hasLostDisk = false
  /** Undefined until the node was opened after the disk loss. */
  #lostBeforeTerm: number | undefined

  constructor(id: NodeId, machine: SimulatedNode, parts: MemberParts) {
    this.id = id
    this.machine = machine
    this.#parts = parts
    machine.kill()
  }

  /** Resolves when the paused process resumes. Undefined while it runs. */
  get awake(): Promise<void> | undefined {
    if (!this.isPaused) return undefined
    return new Promise((resolve) => {
      this.#waitingForResume.push(resolve)
    })
  }

  /** Includes processes that are paused or starting. */
  get isUp(): boolean {
    return this.#run !== undefined
  }

  get isPaused(): boolean {
    return this.#run !== undefined && this.machine.clock.paused
  }

  /** Undefined until the node is open. */
  get working(): (MemberRun & { readonly node: RaftNode<KeyValueResult> }) | undefined {
    const run = this.#run
    return run !== undefined && hasNode(run) ? run : undefined
  }

  /** In this run, so that the node may fail. */
  get hasFaultyDisk(): boolean {
    return this.#hasFaultyDisk
  }

  /** @returns a function that ends the fault */
  diskBreaks(): () => void {
    this.#diskFaults += 1
    this.#hasFaultyDisk = true
    return () => {
      this.#diskFaults -= 1
    }
  }

  /** Does nothing if the process is running. */
  start(): void {
    if (this.#run !== undefined) return
    const env = this.machine.start()
    const inner = this.#parts.network.join(this.id)
    const run: MemberRun = {
      env,
      transport: new MemberTransport(inner, () => !run.isOver && this.machine.clock.paused),
      stateMachine: new KeyValueStateMachine(),
      node: undefined,
      ticks: undefined,
      isOver: false,
    }
    this.#run = run
    this.#hasFaultyDisk = this.#diskFaults > 0
    this.#open(run).catch((error: unknown) => {
      this.#failed(run, SandboxError.from(error))
    })
  }

  /** Written data remains. */
  kill(): void {
    this.machine.kill()
    this.#endRun()
  }

  losePower(options: CrashOptions): void {
    this.machine.crash(options)
    this.#endRun()
  }

  /** The member loses its log, term and vote. */
  loseDisk(): void {
    this.machine.replaceDisk()
    this.#endRun()
    this.#hasLostDisk = true
    this.#lostBeforeTerm = undefined
    this.#parts.watch.diskLost(this.id)
  }

  /** False from the loss of its disk until it has caught up. */
  get remembers(): boolean {
    if (!this.#hasLostDisk) return true
    if (this.#lostBeforeTerm === undefined) return false
    return this.#parts.watch.group.node(this.id).durableLastTerm >= this.#lostBeforeTerm
  }

  pause(): void {
    if (this.#run !== undefined) this.machine.clock.pause()
  }

  resume(): void {
    const run = this.#run
    if (run === undefined || !this.machine.clock.paused) return
    this.machine.clock.resume()
    // Requests come before messages of other members: the worst order for a deposed leader.
    this.machine.clock.setTimer(0, () => {
      run.transport.resume()
    })
    const waiting = this.#waitingForResume
    this.#waitingForResume = []
    for (const resume of waiting) resume()
  }

  /** Loses power at a later disk operation. */
  losePowerAt(point: PowerLoss, crashed: () => void): void {
    const { mutation, moment, options = {} } = point
    this.machine.disk.crashAt({
      mutation,
      moment,
      options,
      onCrash: () => {
        this.kill()
        crashed()
      },
    })
  }

  async #open(run: MemberRun): Promise<void> {
    const { watch, mix, seams, founders } = this.#parts
    const disk = seams.disk?.(run.env.disk) ?? run.env.disk
    const env = { ...run.env, disk }
    const lostBeforeTerm = this.#hasLostDisk ? await this.#termOfLoss(env) : undefined
    const { flushEveryEntries, flushesOnRequest: onRequest } = mix
    if (flushEveryEntries !== undefined) {
      const persistence = { disk, path: '/state/pairs', flushEveryEntries, onRequest }
      run.stateMachine = await KeyValueStateMachine.open(persistence)
    }
    // Every run should use up preallocated space.
    const preallocateBytes = mix.segmentBytes / 8
    const files = { disk, directory: '/raft', segmentBytes: mix.segmentBytes, preallocateBytes }
    // As in `RaftNodeManager`, a failed write stops the node even if it was not the node's own.
    const onFailure = (error: SandboxError) => run.node?.fail(error)
    const options = { ...files, regionId: REGION_ID, hasNeighbour: true, onFailure }
    const stored = await SingleLog.open({ ...options, appliedIndex: run.stateMachine.applied.last.index })
    if (run.isOver) return
    this.#lostBeforeTerm = lostBeforeTerm
    const observed = watch.watchLog(this.id, stored)
    const log = seams.log?.(observed, this.id) ?? observed
    const stateMachine: StateMachine<KeyValueResult> = seams.stateMachine?.(run.stateMachine) ?? run.stateMachine
    const isFounder = founders.voters.includes(this.id) && lostBeforeTerm === undefined
    const transport = seams.transport?.(run.transport) ?? run.transport
    const ticks = new TickSchedule(mix.settings.heartbeatTicks ?? 1)
    const heartbeats = new HeartbeatBatcher({
      transport,
      run: Math.floor(env.clock.wallTimeMs()),
      electionTicks: mix.settings.electionTicks ?? 10,
      ticks,
      findReceiver: () => run.node,
      allReceivers: () => (run.node === undefined ? [] : [run.node]),
    })
    const node = await RaftNode.open<KeyValueResult>({
      regionId: REGION_ID,
      env,
      transport,
      heartbeats,
      ticks,
      log,
      stateMachine,
      snapshotDirectory: '/snapshot',
      ...(isFounder && { initialMembers: founders }),
      lostBeforeTerm,
      ...(seams.core !== undefined && { createCore: seams.core }),
      settings: mix.settings,
      onEvent: (event) => {
        if (!run.isOver) watch.nodeReported(this.id, event)
      },
      onFailure: (error) => {
        this.#failed(run, error)
      },
      onWarning: () => {
        // If the node survives this error, the checkers show whether it acts correctly.
      },
    })
    if (run.isOver) return
    run.node = node
    if (stored.store.failure !== undefined) return node.fail(stored.store.failure)
    run.transport.listen((from, message) => {
      if (message.kind === 'heartbeats') heartbeats.receive(from, message)
      else node.receive(from, message)
    })
    ticks.add(node)
    run.ticks = run.env.clock.setRepeatingTimer(mix.tickMs, () => {
      heartbeats.collect(() => ticks.tick(ticks.tickNumber + 1))
    })
  }

  #termOfLoss({ clock, random, disk }: Env): Promise<number> {
    const { network, watch, membersOf, seams } = this.#parts
    return (seams.termOfLoss ?? termOfLoss)({
      id: this.id,
      clock,
      random,
      disk,
      network,
      voters: membersOf({ ...NO_MEMBERS, voters: watch.group.membership.voters }),
    })
  }

  #failed(run: MemberRun, error: SandboxError): void {
    if (run.isOver) return
    this.kill()
    this.#parts.onFailure(this, error)
  }

  #endRun(): void {
    const run = this.#run
    if (run === undefined) return
    run.isOver = true
    this.#run = undefined
    this.#waitingForResume = []
    void run.transport.close()
    this.#parts.watch.nodeEnded(this.id)
  }
}

function hasNode(run: MemberRun): run is MemberRun & { readonly node: RaftNode<KeyValueResult> } {
  return run.node !== undefined
}
