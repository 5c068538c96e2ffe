import { expect } from 'vitest'
import type { Clock, Env, Timer } from '#base/env'
import {
  simulatedEnv,
  type CrashOptions,
  type DiskLatency,
  type SimulatedNode,
  type Simulation,
} from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import { NO_MEMBERS, type Membership } from '#database/raft/core/model/membership'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { RaftLogStore } from '#database/raft/log/raft-log-store'
import type { ProposalResult } from '#database/raft/node/outcome'
import { RaftNode } from '#database/raft/node/raft-node'
import type { RaftNodeEvent } from '#database/raft/node/raft-node-event'
import type { RaftSettings } from '#database/raft/node/raft-node-options'
import type { StateMachine } from '#database/raft/node/state-machine'
import { TickSchedule } from '#database/raft/node/ticks'
import { SingleLog, type SingleLogOptions } from '#test/database/raft/log/support/single-log'
import { InProcessNetwork } from '#test/database/raft/support/in-process-transport'
import {
  encodeCommand,
  KeyValueStateMachine,
  type KeyValueResult,
} from '#test/tools/simulation/group/key-value-state-machine'
import type { KeyValueInput } from '#tools/simulation/linearizability/models/key-value'

export const TICK_MS = 100
export const REGION_ID = 7
export const LOG_DIRECTORY = '/node/raft/7'
export const STATE_PATH = '/node/data/state'
export const SNAPSHOT_DIRECTORY = '/node/snapshot/7'
/** Longer than any election or retransmission. */
const SETTLE_MS = 20_000

export interface TestGroupOptions {
  /** Founding members that start without knowing the group. */
  readonly strangers?: readonly NodeId[]
  readonly seed?: number
  readonly settings?: Partial<RaftSettings>
  readonly log?: Partial<SingleLogOptions>
  readonly diskLatency?: DiskLatency
  readonly flushEveryEntries?: number
  /** Whether nodes may call `persist()` of their state machines. */
  readonly flushOnRequest?: boolean
  readonly onEvent?: (event: RaftNodeEvent, id: NodeId) => void
  /** Wraps a dependency before the node gets it. */
  readonly wrapClock?: (clock: Clock, id: NodeId) => Clock
  readonly wrapLog?: (log: RaftLogStore, id: NodeId) => RaftLogStore
  readonly wrapStateMachine?: (machine: StateMachine<KeyValueResult>, id: NodeId) => StateMachine<KeyValueResult>
}

/** One run of a member. */
export interface TestMember {
  readonly id: NodeId
  readonly machine: SimulatedNode
  readonly env: Env
  readonly node: RaftNode<KeyValueResult>
  readonly state: KeyValueStateMachine
  readonly failures: SandboxError[]
  readonly warnings: SandboxError[]
  readonly ticker: Timer
}

export function members(...voters: readonly NodeId[]): Membership {
  return { ...NO_MEMBERS, voters }
}

/** A group of simulated machines on one virtual clock. */
export class TestGroup {
  readonly simulation: Simulation
  readonly network: InProcessNetwork
  readonly #options: TestGroupOptions
  readonly #founders: readonly NodeId[]
  readonly #members = new Map<NodeId, TestMember>()

  private constructor(founders: readonly NodeId[], options: TestGroupOptions) {
    const { seed = 1, diskLatency } = options
    this.simulation = simulatedEnv({ seed, ...(diskLatency !== undefined && { diskLatency }) })
    this.network = new InProcessNetwork(this.simulation.clock, this.simulation.random.fork('network'))
    this.network.setAllLinks({ minDelayMs: 1, maxDelayMs: 3 })
    this.#options = options
    this.#founders = founders
  }

  /** Starts a group with its founding members. */
  static async start(founders: readonly NodeId[], options: TestGroupOptions = {}): Promise<TestGroup> {
    const group = new TestGroup(founders, options)
    for (const id of founders) {
      group.simulation.addNode(String(id))
      await group.open(id)
    }
    return group
  }

  get clock() {
    return this.simulation.clock
  }

  get running(): readonly TestMember[] {
    return [...this.#members.values()]
  }

  member(id: NodeId): TestMember {
    const member = this.#members.get(id)
    if (member === undefined) throw new Error(`Member ${id} does not run.`)
    return member
  }

  /** Adds a machine that does not know the group yet. */
  async join(id: NodeId): Promise<TestMember> {
    this.simulation.addNode(String(id))
    return this.open(id)
  }

  /** Opens a member on its machine, whose process must be running. */
  async open(id: NodeId, lostBeforeTerm?: number): Promise<TestMember> {
    const opening = this.#open(id, lostBeforeTerm)
    let isOver = false
    const over = () => {
      isOver = true
    }
    opening.then(over, over)
    await this.clock.runUntil(() => isOver, { timeMs: SETTLE_MS })
    return opening
  }

  async #open(id: NodeId, lostBeforeTerm: number | undefined): Promise<TestMember> {
    const {
      flushEveryEntries = 1,
      flushOnRequest = false,
      settings,
      onEvent,
      wrapClock,
      wrapLog,
      wrapStateMachine,
    } = this.#options
    const machine = this.simulation.node(String(id))
    const { env } = machine
    const { disk } = env
    const persistence = { disk, path: STATE_PATH, flushEveryEntries, onRequest: flushOnRequest }
    const state = await KeyValueStateMachine.open(persistence)
    const stored = await SingleLog.open({
      disk,
      directory: LOG_DIRECTORY,
      regionId: REGION_ID,
      appliedIndex: state.applied.last.index,
      ...this.#options.log,
    })
    const failures: SandboxError[] = []
    const warnings: SandboxError[] = []
    const transport = this.network.join(id)
    const ticks = new TickSchedule(settings?.heartbeatTicks ?? 1)
    const node = await RaftNode.open<KeyValueResult>({
      regionId: REGION_ID,
      env: wrapClock === undefined ? env : { ...env, clock: wrapClock(env.clock, id) },
      transport,
      ticks,
      log: wrapLog?.(stored, id) ?? stored,
      stateMachine: wrapStateMachine?.(state, id) ?? state,
      snapshotDirectory: SNAPSHOT_DIRECTORY,
      ...(this.#founders.includes(id) &&
        this.#options.strangers?.includes(id) !== true &&
        lostBeforeTerm === undefined && { initialMembers: members(...this.#founders) }),
      lostBeforeTerm,
      settings: { electionTicks: 10, heartbeatTicks: 1, ...settings },
      onEvent: (event) => onEvent?.(event, id),
      onFailure: (error) => failures.push(error),
      onWarning: (error) => warnings.push(error),
    })
    transport.listen((from, message) => {
      node.receive(from, message)
    })
    node.startTicking()
    ticks.add(node)
    const ticker = env.clock.setRepeatingTimer(TICK_MS, () => {
      ticks.tick(ticks.tickNumber + 1)
    })
    const member: TestMember = { id, machine, env, node, state, failures, warnings, ticker }
    this.#members.set(id, member)
    return member
  }

  /** Stops a member; its machine continues to run. */
  async stop(id: NodeId): Promise<void> {
    const { node, ticker } = this.member(id)
    ticker.cancel()
    this.#members.delete(id)
    await this.wait(node.stop())
  }

  /** Kills a member's process. */
  kill(id: NodeId): void {
    this.member(id).machine.kill()
    this.#members.delete(id)
  }

  /** Cuts the power of a member's machine. */
  crash(id: NodeId, options: CrashOptions): void {
    this.member(id).machine.crash(options)
    this.#members.delete(id)
  }

  /** Restarts a machine that was killed or crashed, and its member. */
  async restart(id: NodeId): Promise<TestMember> {
    this.simulation.node(String(id)).start()
    return this.open(id)
  }

  /** Restarts a machine with an empty disk, and its member with `lostBeforeTerm`. */
  async restartBlank(id: NodeId, lostBeforeTerm: number): Promise<TestMember> {
    const machine = this.simulation.node(String(id))
    machine.start()
    await this.wait(machine.env.disk.remove('/node'))
    return this.open(id, lostBeforeTerm)
  }

  /** Advances virtual time until a promise is settled. */
  async wait<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false
    const settled = () => {
      isSettled = true
    }
    promise.then(settled, settled)
    await this.clock.runUntil(() => isSettled, { timeMs: SETTLE_MS })
    if (!isSettled) throw new Error('It does not come to an end.')
    return promise
  }

  /** Advances virtual time until a condition is true. */
  async until(condition: () => boolean, what: string, timeMs = SETTLE_MS): Promise<void> {
    if (!(await this.clock.runUntil(condition, { timeMs }))) throw new Error(`It does not happen: ${what}.`)
  }

  /** Waits for a leader that all running members agree on. */
  async leader(): Promise<TestMember> {
    const leaders = () => this.running.filter(({ node }) => node.isLeader)
    const agrees = () => {
      const [leader, ...others] = leaders()
      return (
        leader !== undefined &&
        others.length === 0 &&
        this.running.every(
          ({ node }) =>
            node.membership.voters.length === 0 || (node.leader === leader.id && node.term === leader.node.term),
        )
      )
    }
    await this.until(agrees, 'there is one leader')
    return leaders()[0]!
  }

  /** The running members that do not lead. */
  async followers(): Promise<readonly TestMember[]> {
    const leader = await this.leader()
    return this.running.filter((member) => member !== leader)
  }

  execute(member: TestMember, command: KeyValueInput): Promise<ProposalResult<KeyValueResult>> {
    return this.wait(member.node.propose(encodeCommand(command)))
  }

  /** Puts through the leader and expects it to be applied. */
  async put(key: string, value: string): Promise<void> {
    expect(await this.execute(await this.leader(), { kind: 'put', key, value })).toMatchObject({
      kind: 'applied',
      result: true,
    })
  }

  /** Waits until all running members have applied the same entries, and returns their common state. */
  async converge(): Promise<ReadonlyMap<string, string>> {
    const leader = await this.leader()
    const isLevel = () => this.running.every(({ node }) => node.applied.index >= leader.node.coreStatus().log.lastIndex)
    await this.until(isLevel, 'all have applied everything')
    for (const { state, failures } of this.running) {
      expect(failures).toEqual([])
      expect(Object.fromEntries(state.pairs)).toEqual(Object.fromEntries(leader.state.pairs))
    }
    return leader.state.pairs
  }
}

export { encodeCommand }
