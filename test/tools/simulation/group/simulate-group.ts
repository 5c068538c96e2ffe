import { SeededRandom } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { NodeId } from '#database/raft/core/model/node-id'
import { english } from '#locales/tools/text'
import { ClientHistory } from '#tools/simulation/client-history'
import type { CheckName } from '#tools/simulation/common/rules'
import type { Violation } from '#tools/simulation/violation'
import { FaultInjector } from './fault-injector'
import { drawFaultMix, type FaultKind, type FaultMix } from './fault-mix'
import { KeyChoice, KeyValueClient } from './key-value-client'
import { findDifferentStates } from './same-state'
import type { Seams } from './seams'
import { RESTART_DELAY_MS, SimulatedGroup } from './simulated-group'
import type { PowerLoss } from './simulated-member'

export interface SimulationRequest {
  /** The same seed, options and code give the same run. */
  readonly seed: number
  /** Clock events with faults. */
  readonly events: number
  /** Default: 3 to 7, drawn from the seed. */
  readonly nodes?: number
  readonly seams?: Seams
  /** The machine restarts shortly after. */
  readonly powerLoss?: PowerLoss & { readonly nodeId: NodeId }
  /** Called with one line per event. */
  readonly print?: (line: string) => void
}

export interface FoundViolation extends Violation {
  /** Clock events before it. */
  readonly event: number
  /** Simulated time. */
  readonly atMs: number
}

export interface SimulationReport {
  readonly seed: number
  readonly mix: FaultMix
  readonly violation: FoundViolation | undefined
  /** Ticks, messages, disk operations, steps of clients and faults. */
  readonly events: number
  readonly virtualMs: number
  /** Whether the requested power loss happened. */
  readonly powerLost: boolean
  readonly traceHash: string
  readonly committedEntries: number
  readonly terms: number
  readonly faults: ReadonlyMap<FaultKind, number>
}

/** For a healed group to work again. */
const CONVERGENCE_LIMIT_MS = 60_000
/** For a healed group without requests to fall asleep. */
const SLEEP_LIMIT_MS = 10_000
const LAST_READ_ATTEMPTS = 100

/**
 * Clients work during faults; all faults are repaired and the group must converge; all machines lose power and restart;
 * every key is read. Stops at the first violation.
 */
export async function simulateGroup(request: SimulationRequest): Promise<SimulationReport> {
  return new GroupSimulation(request).run()
}

class GroupSimulation {
  readonly #request: SimulationRequest
  readonly #mix: FaultMix
  readonly #group: SimulatedGroup
  readonly #injector: FaultInjector
  readonly #clients: readonly KeyValueClient[]
  readonly #keys: KeyChoice
  readonly #faults = new Map<FaultKind, number>()
  readonly #history = new ClientHistory()
  #events = 0
  #powerLost = false

  constructor(request: SimulationRequest) {
    const { seed, nodes, seams = {} } = request
    this.#request = request
    const drawn = drawFaultMix(new SeededRandom(seed).fork('mix'), nodes)
    this.#mix = seams.mix?.(drawn) ?? drawn
    const mix = this.#mix
    const group = new SimulatedGroup({
      seed,
      mix,
      seams,
      print: request.print,
      onFailure: (member, error) => {
        this.#report('node-failed', member.id, `Node ${member.id} failed: ${error.code}: ${error.message}`)
      },
    })
    this.#group = group
    const { clock, random, members, network, watch } = group
    const parts = { clock, random: random.fork('faults'), mix, members, network, group: watch.group }
    this.#injector = new FaultInjector(parts, (kind) => {
      this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1)
      group.trace.event(kind, 0, 0)
    })
    this.#keys = new KeyChoice(mix.clients)
    const clientParts = {
      clock,
      members,
      mix: mix.clients,
      history: this.#history,
      keys: this.#keys,
      answered: watch.answered.bind(watch),
    }
    this.#clients = Array.from({ length: mix.clients.count }, (_, position) => {
      const name = `client ${position + 1}`
      return new KeyValueClient(name, clientParts, random.fork(name))
    })
  }

  async run(): Promise<SimulationReport> {
    const phases = [this.#work, this.#heal, this.#restart, this.#replaceLeader, this.#readAll, this.#judge]
    for (const phase of phases) {
      if (this.#violation !== undefined) break
      try {
        await phase()
      } catch (error) {
        this.#threw(error)
      }
    }
    return this.#reportOf()
  }

  get #violation(): Violation | undefined {
    return this.#group.watch.violation
  }

  readonly #work = async (): Promise<void> => {
    this.#preparePowerLoss()
    this.#group.startAll()
    this.#injector.start()
    for (const client of this.#clients) client.run().catch(this.#threw)
    await this.#runUntil(() => this.#events >= this.#request.events)
  }

  readonly #heal = async (): Promise<void> => {
    const group = this.#group
    for (const member of group.members) member.machine.disk.crashAt(undefined)
    for (const client of this.#clients) client.stop()
    this.#injector.heal()
    group.network.setAllLinks({ ...this.#mix.link, lossProbability: 0, isCut: false })
    for (const member of group.members) {
      member.machine.disk.faults.clear()
      member.resume()
      member.start()
    }
    await this.#converge('after all faults were repaired')
  }

  readonly #restart = async (): Promise<void> => {
    const group = this.#group
    for (const member of group.members) member.losePower({ writes: 'none', names: 'none' })
    group.startAll()
    await this.#converge('after all machines restarted')
    const difference = findDifferentStates(group.currentMembers)
    if (difference !== undefined) this.#report('same-state', 0, difference)
  }

  /** An idle group sleeps, but must notice that its leader is silent. The old leader must notice that it was replaced. */
  readonly #replaceLeader = async (): Promise<void> => {
    const group = this.#group
    const leader = group.members.find(({ working }) => working?.node.isLeader === true)
    if (leader?.working === undefined || leader.working.node.membership.voters.length < 3) return
    await this.#runUntil(() => leader.working?.node.isQuiescent === true, SLEEP_LIMIT_MS)
    leader.pause()
    const isReplaced = () => group.members.some((member) => member !== leader && member.working?.node.isLeader === true)
    if (!(await this.#runUntil(isReplaced, CONVERGENCE_LIMIT_MS))) {
      this.#report('liveness', leader.id, 'The group had no leader for a minute after its leader was paused.')
    }
    const [client] = this.#clients
    const [key] = this.#keys.used
    if (client === undefined || key === undefined) return
    await this.#finish(() => client.putUntilAnswered(key, LAST_READ_ATTEMPTS))
    await this.#finish(() => {
      const read = client.readFrom(leader.id, key)
      leader.resume()
      return read
    })
  }

  readonly #readAll = async (): Promise<void> => {
    const [reader] = this.#clients
    await this.#finish(async () => {
      for (const key of this.#keys.used) {
        if ((await reader?.readUntilAnswered(key, LAST_READ_ATTEMPTS)) === true) continue
        this.#report('liveness', 0, `No node answers a read of ${key}, although there are no faults.`)
        return
      }
    })
  }

  readonly #judge = async (): Promise<void> => {
    const fault = this.#history.findViolation()
    if (fault !== undefined) this.#report('linearizability', 0, english(fault.text))
    return Promise.resolve()
  }

  #preparePowerLoss(): void {
    const { powerLoss } = this.#request
    const { members, clock } = this.#group
    const member = members.find(({ id }) => id === powerLoss?.nodeId)
    if (powerLoss === undefined || member === undefined) return
    member.losePowerAt(powerLoss, () => {
      this.#powerLost = true
      clock.setTimer(RESTART_DELAY_MS, () => {
        member.start()
      })
    })
  }

  async #converge(when: string): Promise<void> {
    const group = this.#group
    const converged = await this.#runUntil(() => group.hasConverged(), CONVERGENCE_LIMIT_MS)
    if (converged) return
    const states = group.members.map(
      ({ id, working }) => `${id}: ${JSON.stringify(working?.node.status().raftState ?? 'down')}`,
    )
    this.#report(
      'liveness',
      0,
      `The group did not converge within ${CONVERGENCE_LIMIT_MS} ms ${when}: ${states.join(', ')}.`,
    )
  }

  /** Lets time pass until the work is done. */
  async #finish(work: () => Promise<unknown>): Promise<void> {
    let isDone = false
    work()
      .then(() => {
        isDone = true
      })
      .catch(this.#threw)
    await this.#runUntil(() => isDone)
  }

  /** @returns whether the condition pauses or a violation was found */
  async #runUntil(condition: () => boolean, timeMs?: number): Promise<boolean> {
    let pauses = false
    const isOver = (): boolean => {
      if (this.#violation !== undefined) return true
      pauses = condition()
      if (!pauses) this.#events += 1
      return pauses
    }
    await this.#group.clock.runUntil(isOver, timeMs === undefined ? {} : { timeMs })
    return pauses || this.#violation !== undefined
  }

  /** An unexpected error is a violation, too. */
  readonly #threw = (error: unknown): void => {
    this.#report('no-exception', 0, SandboxError.from(error).message)
  }

  #report(check: CheckName, nodeId: number, message: string): void {
    this.#group.watch.group.report(check, nodeId, message)
  }

  #reportOf(): SimulationReport {
    const { clock, trace, watch, members } = this.#group
    const violation = this.#violation
    const atMs = clock.monotonicMs()
    for (const member of members) member.kill()
    return {
      seed: this.#request.seed,
      mix: this.#mix,
      violation: violation === undefined ? undefined : { ...violation, event: this.#events, atMs },
      events: this.#events,
      virtualMs: atMs,
      powerLost: this.#powerLost,
      traceHash: trace.digest,
      committedEntries: watch.group.history.lastIndex,
      terms: Math.max(...[...watch.group.nodes].map(({ term }) => term)),
      faults: this.#faults,
    }
  }
}
