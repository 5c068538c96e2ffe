import type { Random } from '#base/env'
import { simulatedEnv, type SimulatedClock, type Simulation, type SimulationEvent } from '#base/env/simulated'
import type { SandboxError } from '#base/errors/sandbox-error'
import { NO_MEMBERS, type Membership } from '#database/raft/core/model/membership'
import { unpackHeartbeats } from '#database/raft/node/heartbeat-batcher'
import { GROUP_START } from '#database/raft/node/node-recovery'
import { InProcessNetwork } from '#test/database/raft/support/in-process-transport'
import { isFailedAssertion } from '#tools/simulation/failed-assertion'
import { GroupMonitor } from '#tools/simulation/group-monitor'
import { RunTrace } from '#tools/simulation/run-trace'
import type { FaultMix } from './fault-mix'
import type { Seams } from './seams'
import { SimulatedMember } from './simulated-member'

export interface SimulatedGroupOptions {
  readonly seed: number
  readonly mix: FaultMix
  readonly seams: Seams
  readonly print: ((line: string) => void) | undefined
  /** The member's disk has no fault. */
  readonly onFailure: (member: SimulatedMember, error: SandboxError) => void
}

/** After a failure or a requested power loss. */
export const RESTART_DELAY_MS = 100

/** Observed by all checkers. */
export class SimulatedGroup {
  readonly trace: RunTrace
  readonly watch: GroupMonitor
  readonly network: InProcessNetwork
  readonly members: readonly SimulatedMember[]
  readonly random: Random
  readonly #simulation: Simulation

  constructor({ seed, mix, seams, print, onFailure }: SimulatedGroupOptions) {
    const ids = Array.from({ length: mix.nodes }, (_, position) => position + 1)
    const simulation = simulatedEnv({
      seed,
      diskLatency: mix.diskLatency,
      trace: (event) => {
        this.#traceDisk(event)
      },
    })
    this.#simulation = simulation
    this.random = simulation.random
    this.trace = new RunTrace(simulation.clock, print)
    this.watch = new GroupMonitor({ start: GROUP_START, describeResult: JSON.stringify, trace: this.trace })
    this.network = new InProcessNetwork(simulation.clock, simulation.random.fork('network'))
    this.network.setAllLinks(mix.link)
    this.network.trace = (event) => {
      this.trace.message(event)
      const { kind, from, to, message } = event
      if (kind !== 'sent') return
      if (message.kind === 'raft') this.watch.messageSent(from, to, message.message)
      else if (message.kind === 'heartbeats') {
        for (const each of unpackHeartbeats(from, to, message)) this.watch.messageSent(from, to, each.message)
      }
    }
    const founders: Membership = { ...NO_MEMBERS, voters: ids.slice(0, mix.founders) }
    const parts = {
      network: this.network,
      watch: this.watch,
      mix,
      seams,
      founders,
      membersOf: this.membersOf.bind(this),
    }
    this.members = ids.map((id) => {
      const drift = 1 + (2 * this.random.fraction() - 1) * mix.clockDrift
      const machine = simulation.addNode(String(id), { rate: drift })
      return new SimulatedMember(id, machine, {
        ...parts,
        onFailure: (member, error) => {
          this.#memberFailed(member, error, onFailure)
        },
      })
    })
  }

  get clock(): SimulatedClock {
    return this.#simulation.clock
  }

  startAll(): void {
    for (const member of this.members) member.start()
  }

  get currentMembers(): readonly SimulatedMember[] {
    const leader = this.members.find(({ working }) => working?.node.isLeader === true)?.working?.node
    return leader === undefined ? [] : this.membersOf(leader.membership)
  }

  /** One member leads, all others follow it, and all have applied the whole log. */
  hasConverged(): boolean {
    const leader = this.members.find(({ working }) => working?.node.isLeader === true)?.working?.node
    if (leader === undefined || leader.membership.oldVoters.length > 0) return false
    const { applied, term, membership } = leader
    if (this.watch.group.node(leader.id).log?.lastIndex !== applied.index || applied.term !== term) return false
    return this.membersOf(membership).every(({ working }) => {
      if (working === undefined) return false
      const { node } = working
      return node.leader === leader.id && node.applied.index === applied.index
    })
  }

  /** Includes learners. */
  membersOf({ voters, learners }: Membership): readonly SimulatedMember[] {
    return this.members.filter(({ id }) => voters.includes(id) || learners.includes(id))
  }

  /** As a supervisor would. The failure is a violation unless the disk had a fault. */
  #memberFailed(
    member: SimulatedMember,
    error: SandboxError,
    onFailure: (member: SimulatedMember, error: SandboxError) => void,
  ): void {
    this.trace.event('failed', member.id, 0)
    // A faulty disk explains a failure, but not a failed assertion.
    if (isFailedAssertion(error.serialize()) || !member.hasFaultyDisk) onFailure(member, error)
    this.clock.setTimer(RESTART_DELAY_MS, () => {
      member.start()
    })
  }

  #traceDisk({ node, event }: SimulationEvent): void {
    this.trace.disk(node, event)
  }
}
