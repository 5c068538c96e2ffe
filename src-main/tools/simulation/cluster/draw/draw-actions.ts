import type { Random } from '#base/env'
import { drawExponential } from '#base/env/simulated'
import { leaseLengthMs } from '#database/raft/node/lease-clock'
import { LEADER_OF } from '#tools/simulation/common/statements'
import { action, type Action } from '../actions'
import {
  clusterFaults,
  drawRollingFault,
  drawClockSkew,
  FAULTS_DURING_CHANGES,
  MEAN_FAULT_INTERVAL_MS,
  type ClusterFault,
} from '../fault-kinds'
import { messageKinds } from '../message-kind'
import type { RunSettings } from '../run-settings'
import { nodeSettingsOf } from '../setting-overrides'
import { drawAccident, MEAN_ACCIDENT_INTERVAL_MS } from './draw-accidents'
import { ClientPauseGenerator } from './draw-client-pauses'
import { ClockFaultGenerator } from './draw-clock-faults'
import type { RunWeights } from './draw-focus'
import { LoadGenerator, type DrawnAction } from './draw-load'
import { drawOutage, MAX_DELAYS_MS } from './draw-outage'
import { TransactionGenerator } from './draw-transactions'
import { VectorLoadGenerator } from './draw-vectors'

/** The time by which a fault that aims at a lease may outlast it. */
const LEASE_OVERRUN_MS = 150
/** The choices for the maximum number of writes before a power loss. A few hit a starting node; more hit it later. */
const MAX_WRITES = [5, 50] as const
/** The choices for the longest read: from memory, or from a busy disk. */
const MAX_READ_MS = [2, 50] as const
const MEAN_FAULT_MS_CHOICES = [500, 2_000, 5_000] as const
const MAX_TABLES = 4
/** The share of idle periods with an outage. The others guarantee that stores collect old versions. */
const OUTAGE_CHANCE = 0.6
/** The head start of faults after an idle period, so that a node may restart between a key's GC and its next use. */
const FAULTS_BEFORE_REQUESTS_MS = 2_000
/** The time for a store to create its replicas of a new table, and to lose them. */
const TABLE_CREATION_MS = 2_000
/** The time for which an old leader is paused: longer than an election, but not so long that clients give up. */
const OLD_LEADER_PAUSE_MS = 5_000

/** Generates the random load and faults of a run, as actions in time order. Each fault includes its later repair. */
export class ActionGenerator {
  readonly #random: Random
  readonly #nodes: readonly string[]
  readonly #stores: readonly string[]
  readonly #enabledFaults: readonly ClusterFault[]
  readonly #meanFaultDurationMs: number
  readonly #maxElectionMs: number
  readonly #maxLeaseFaultMs: number
  readonly #weights: RunWeights
  /** The planned actions, in the order of their times. */
  readonly #plannedActions: DrawnAction[] = []
  readonly #nextDueMs = new Map<
    ClusterFault | 'load' | 'transactions' | 'vectors' | 'clocks' | 'stops' | 'accidents',
    number
  >()
  readonly #load: LoadGenerator
  readonly #transactions: TransactionGenerator
  readonly #vectors: VectorLoadGenerator | undefined
  readonly #burstRandom: Random
  readonly #outageRandom: Random
  readonly #accidentRandom: Random
  readonly #clockFaults: ClockFaultGenerator
  readonly #clientPauses: ClientPauseGenerator
  readonly #tables: string[] = []
  #tableCount = 0
  #idleEndMs = 0

  constructor(
    { coordinators, stores, overrides, bug }: RunSettings,
    random: Random,
    startMs: number,
    weights: RunWeights,
  ) {
    this.#random = random
    this.#weights = weights
    const { raft, keepVersionsMs } = nodeSettingsOf(overrides)
    const { electionTimeoutMs, tickMs } = raft
    this.#maxElectionMs = 2 * electionTimeoutMs
    this.#maxLeaseFaultMs = leaseLengthMs(electionTimeoutMs / tickMs, tickMs) + LEASE_OVERRUN_MS
    const names = (role: string, count: number) => Array.from({ length: count }, (_, index) => `${role}-${index + 1}`)
    this.#stores = names('store', stores)
    this.#nodes = [...names('coordinator', coordinators), ...this.#stores]
    this.#enabledFaults = clusterFaults.filter((fault) => random.chance(weights.chanceOf(fault)))
    this.#meanFaultDurationMs = random.pick(MEAN_FAULT_MS_CHOICES)
    if (random.chance(0.5)) this.#planAll(drawClockSkew(random, this.#nodes, startMs))
    // Fork the generator, so that this choice does not affect the other actions of a seed.
    if (random.fork('schedulers').chance(0.5)) this.#plan(startMs, action('schedulers'))
    if (random.fork('eager client').chance(0.8)) this.#plan(startMs, action('eager-client'))
    // The load has its own random generators, so that the faults of a seed do not depend on it.
    this.#load = new LoadGenerator(random.fork('load'), this.#tables)
    this.#transactions = new TransactionGenerator(random.fork('transactions'), this.#stores, this.#enabledFaults)
    if (random.fork('transactional').chance(0.9)) {
      this.#plan(startMs, this.#transactions.createTableAction)
      this.#nextDueMs.set('transactions', startMs)
    }
    if (weights.hasVectors) {
      this.#vectors = new VectorLoadGenerator(random.fork('vectors'))
      this.#plan(startMs, this.#vectors.createTableAction)
      this.#nextDueMs.set('vectors', startMs)
    }
    this.#burstRandom = random.fork('bursts')
    this.#outageRandom = random.fork('outages')
    this.#clockFaults = new ClockFaultGenerator(random.fork('clocks'), this.#nodes)
    if (random.fork('clock faults').chance(weights.chanceOf('clocks'))) {
      this.#nextDueMs.set('clocks', this.#clockFaults.nextMs(startMs))
    }
    this.#accidentRandom = random.fork('accidents')
    if (bug === undefined && this.#accidentRandom.chance(0.5)) this.#scheduleNextAccident(startMs)
    this.#planTableCreation(startMs)
    this.#nextDueMs.set('load', this.#load.nextMs(startMs))
    const transactions = this.#nextDueMs.has('transactions') ? this.#transactions : undefined
    this.#clientPauses = new ClientPauseGenerator(random.fork('stops'), {
      load: this.#load,
      transactions,
      stores: this.#stores,
      keepVersionsMs,
    })
    this.#planAll(this.#clientPauses.drawPreparatorySplit(startMs + TABLE_CREATION_MS))
    this.#nextDueMs.set('stops', this.#clientPauses.nextPauseMs(startMs + TABLE_CREATION_MS))
    for (const kind of this.#enabledFaults) this.#scheduleNextFault(kind, startMs)
  }

  /** Returns whether the clients are in an idle period at this time. */
  isIdle(atMs: number): boolean {
    return atMs < this.#idleEndMs
  }

  /** Returns the next action, given the position that the run has reached. */
  next(now: { readonly event: number; readonly atMs: number }): DrawnAction {
    if (now.event >= this.#clientPauses.nextIdleEvent && !this.isIdle(now.atMs)) this.#planIdlePeriod(now.atMs)
    for (;;) {
      const [kind, atMs] = [...this.#nextDueMs].reduce((earliest, entry) => (entry[1] < earliest[1] ? entry : earliest))
      const [nextPlannedAction] = this.#plannedActions
      if (nextPlannedAction !== undefined && nextPlannedAction.atMs <= atMs) {
        this.#plannedActions.shift()
        return nextPlannedAction
      }
      if (kind === 'clocks') {
        this.#planAll(this.#clockFaults.next(atMs))
        this.#nextDueMs.set(kind, this.#clockFaults.nextMs(atMs))
      } else if (kind === 'accidents') {
        this.#planAll(drawAccident(this.#accidentRandom, this.#nodes, atMs))
        this.#scheduleNextAccident(atMs)
      } else if (kind === 'stops') {
        this.#planAll(this.#clientPauses.drawPause(atMs))
        this.#nextDueMs.set(kind, this.#clientPauses.nextPauseMs(atMs))
      } else if (kind === 'transactions') {
        // Transactions that start together meet each other's locks.
        const random = this.#burstRandom
        for (let count = random.pick([1, 1, 2, 4]); count > 0; count -= 1) {
          this.#plan(atMs + random.fraction() * 5, ...this.#transactions.next())
        }
        const pauseMs = this.#transactions.nextMs(atMs) - atMs
        this.#nextDueMs.set(kind, atMs + pauseMs * this.#weights.transactionIntervalFactor)
      } else if (kind === 'vectors') {
        this.#planAll(this.#vectors?.burst(atMs) ?? [])
        this.#nextDueMs.set(kind, this.#vectors?.nextMs(atMs) ?? Infinity)
      } else if (kind === 'load') {
        this.#planAll(this.#load.burst(atMs))
        const pauseMs = this.#load.nextMs(atMs) - atMs
        this.#nextDueMs.set(kind, atMs + pauseMs * this.#weights.loadIntervalFactor)
      } else {
        this.#planFault(kind, atMs)
        this.#scheduleNextFault(kind, atMs)
      }
    }
  }

  /**
   * Begins the run with a leader that is cut off and paused until another one has been elected, while a client asks both.
   * The random load and faults follow: they would use up the events of a run before the election.
   */
  beginWithOldLeader(startMs: number): void {
    const key = this.#drawKey()
    const leader = LEADER_OF + key
    const atMs = startMs + TABLE_CREATION_MS
    const endMs = atMs + OLD_LEADER_PAUSE_MS
    this.#plan(startMs, action('eager-client'))
    this.#plan(atMs - 500, action('put KEY VALUE', key, this.#load.value(key)))
    this.#plan(atMs, action('disconnect NODE', leader))
    this.#plan(atMs, action('pause NODE', leader))
    this.#plan(endMs, ...this.#stores.map((store) => action('resume NODE', store)))
    this.#plan(endMs + 100, action('reconnect'))
    for (const [kind, nextMs] of this.#nextDueMs) this.#nextDueMs.set(kind, nextMs + endMs + 100 - startMs)
  }

  /** Plans an idle period. Other requests and faults wait, so that the seconds until GC runs cost few events. */
  #planIdlePeriod(atMs: number): void {
    // Without leaders, no client would reach its planned pause, so the active faults end first.
    const recoveryAtMs = Math.max(atMs, this.#plannedActions.at(-1)?.atMs ?? 0)
    this.#planRecovery(recoveryAtMs)
    this.#planAll(this.#clientPauses.drawPreparatorySplit(recoveryAtMs + this.#maxElectionMs / 2))
    const { actions, quietMs, endMs } = this.#clientPauses.drawIdlePeriod(
      recoveryAtMs + this.#maxElectionMs + TABLE_CREATION_MS / 2,
    )
    this.#planAll(actions)
    if (this.#outageRandom.chance(OUTAGE_CHANCE)) {
      const coordinators = this.#nodes.filter((node) => !this.#stores.includes(node))
      const outageOptions = { stores: this.#stores, coordinators, maxElectionMs: this.#maxElectionMs }
      this.#planAll(drawOutage(this.#outageRandom, { ...outageOptions, key: this.#drawKey() }, quietMs))
    }
    this.#idleEndMs = endMs
    for (const [kind, nextMs] of this.#nextDueMs) {
      const isFault = kind in MEAN_FAULT_INTERVAL_MS
      this.#nextDueMs.set(kind, nextMs + endMs - atMs - (isFault ? FAULTS_BEFORE_REQUESTS_MS : 0))
    }
  }

  #scheduleNextAccident(afterMs: number): void {
    this.#nextDueMs.set('accidents', afterMs + drawExponential(MEAN_ACCIDENT_INTERVAL_MS, this.#accidentRandom))
  }

  #scheduleNextFault(kind: ClusterFault, afterMs: number): void {
    const meanMs = MEAN_FAULT_INTERVAL_MS[kind] * this.#weights.intervalFactorOf(kind)
    this.#nextDueMs.set(kind, afterMs + drawExponential(meanMs, this.#random))
  }

  #plan(atMs: number, ...actions: readonly Action[]): void {
    for (const newAction of actions) {
      const index = this.#plannedActions.findIndex((other) => other.atMs > atMs)
      this.#plannedActions.splice(index < 0 ? this.#plannedActions.length : index, 0, {
        atMs,
        action: this.#vectors?.adapt(newAction) ?? newAction,
      })
    }
  }

  #planAll(drawnActions: readonly DrawnAction[]): void {
    for (const drawnAction of drawnActions) this.#plan(drawnAction.atMs, drawnAction.action)
  }

  #drawKey(): string {
    return this.#vectors?.key() ?? this.#load.key()
  }

  #planTableCreation(atMs: number): void {
    this.#tableCount += 1
    const name = this.#tableCount === 1 ? 'people' : `people${this.#tableCount}`
    this.#tables.push(name)
    if (this.#enabledFaults.includes('lose-disk') && this.#random.chance(0.3)) this.#planEarlyDiskLoss(atMs)
    this.#plan(atMs, action('table NAME REGIONS?', name, String(this.#random.integer(1, 5))))
  }

  /** Plans a store's disk loss while a network partition keeps a new table's regions from electing leaders. */
  #planEarlyDiskLoss(atMs: number): void {
    const store = this.#random.pick(this.#stores)
    const otherStores = this.#stores.filter((name) => name !== store)
    const lossAtMs = atMs + this.#random.fraction() * TABLE_CREATION_MS
    this.#plan(atMs, ...otherStores.map((name) => action('disconnect NODE', name)))
    this.#plan(lossAtMs, action('lose-disk NODE', store))
    this.#plan(lossAtMs + this.#random.fraction() * TABLE_CREATION_MS, action('start NODE', store))
    this.#plan(lossAtMs + 2 * TABLE_CREATION_MS, action('reconnect'))
  }

  /** Draws a node, often a leader, because its failure has the largest effect. */
  #drawNode(): string {
    return this.#random.chance(0.3) ? LEADER_OF + this.#drawKey() : this.#random.pick(this.#nodes)
  }

  /** Plans a fault of one kind at `atMs` and, if it needs one, its repair at `endMs`. */
  #planFault(
    kind: ClusterFault,
    atMs: number,
    node = this.#drawNode(),
    endMs = atMs + drawExponential(this.#meanFaultDurationMs, this.#random),
  ): void {
    const random = this.#random
    const otherNode = random.pick(this.#nodes)
    const drawSurvival = () => random.pick(['none', 'random', 'random'])
    switch (kind) {
      case 'kill':
        this.#plan(atMs, action(random.chance(0.25) ? 'stop NODE' : 'kill NODE', node))
        return this.#planRecovery(endMs)
      case 'power-loss':
        this.#plan(
          atMs,
          random.chance(0.5)
            ? action('power-loss NODE in COUNT writes', node, String(random.integer(1, random.pick(MAX_WRITES))))
            : action('power-loss NODE keeps SURVIVAL', node, drawSurvival()),
        )
        return this.#planRecovery(endMs)
      case 'blackout':
        this.#plan(atMs, ...this.#nodes.map((name) => action('power-loss NODE keeps SURVIVAL', name, drawSurvival())))
        return this.#planRecovery(endMs)
      case 'lose-disk':
        this.#plan(
          atMs,
          random.chance(0.3) ? action('damage-log NODE', random.pick(this.#stores)) : action('lose-disk NODE', node),
        )
        return this.#planRecovery(endMs)
      case 'pause':
        if (random.chance(0.3)) {
          const forMs = String(Math.round(endMs - atMs))
          return this.#plan(atMs, action('pause NODE after MESSAGE for MS', node, random.pick(messageKinds), forMs))
        }
        this.#plan(atMs, action('pause NODE', node))
        if (node.startsWith(LEADER_OF)) this.#planLateReads(node.slice(LEADER_OF.length), endMs)
        return this.#plan(endMs, ...this.#nodes.map((name) => action('resume NODE', name)))
      case 'partition': {
        const side = this.#nodes.filter(() => random.chance(0.4))
        const otherSide = this.#nodes.filter((name) => !side.includes(name))
        const disconnects = side.flatMap((from) => otherSide.map((to) => action('disconnect NODE from NODE', from, to)))
        this.#plan(atMs, ...(random.chance(0.5) ? disconnects : [action('disconnect NODE', node)]))
        return this.#plan(endMs, action('reconnect'))
      }
      case 'one-way-cut':
        this.#plan(atMs, action('disconnect NODE to NODE', node, otherNode))
        return this.#plan(endMs, action('reconnect'))
      case 'slow-link':
        this.#plan(atMs, action('delay NODE to NODE MS', node, otherNode, String(random.integer(10, 3_000))))
        return this.#plan(endMs, action('reconnect'))
      case 'storm': {
        const settings = [
          `loss=${random.pick(['0.1', '0.3'])}`,
          `duplicate=${random.pick(['0', '0.3'])}`,
          'reorder=0.5',
        ]
        this.#plan(atMs, action('network SETTING SETTING? SETTING? SETTING?', ...settings))
        return this.#plan(endMs, action('network SETTING SETTING? SETTING? SETTING?', 'loss=0'))
      }
      case 'slow-disk':
        this.#plan(
          atMs,
          random.chance(0.8)
            ? action('disk NODE slow MS', node, String(random.integer(5, 500)))
            : action('disk NODE hang', node),
        )
        return this.#planRecovery(endMs)
      case 'failing-disk':
        this.#plan(atMs, action('disk NODE fail COUNT', node, String(random.integer(1, 3))))
        return this.#planRecovery(endMs)
      case 'slow-apply':
        this.#plan(atMs, action('slow-apply NODE MS', node, String(random.integer(10, 3_000))))
        return this.#plan(endMs, ...this.#nodes.map((name) => action('slow-apply NODE MS', name, '0')))
      case 'slow-reads':
        this.#plan(atMs, action('slow-reads NODE MS', node, String(random.integer(1, random.pick(MAX_READ_MS)))))
        return this.#plan(endMs, ...this.#nodes.map((name) => action('slow-reads NODE MS', name, '0')))
      case 'rolling':
        return this.#planAll(drawRollingFault(random, this.#nodes, this.#maxElectionMs, atMs))
      case 'snapshot':
        return this.#plan(atMs, action('snapshot NODE', node))
      case 'transfer':
        return this.#planTransfer(atMs, this.#drawKey())
      case 'split':
        return this.#planSplit(atMs, this.#drawKey())
      case 'merge':
        return this.#planRegionChange(atMs, this.#drawKey(), action('merge'))
      case 'move': {
        const key = this.#drawKey()
        return this.#planRegionChange(atMs, key, action('move KEY to NODE', key, random.pick(this.#stores)))
      }
      case 'table':
        if (this.#tables.length >= MAX_TABLES || (this.#tables.length > 1 && random.chance(0.5))) {
          const [name = ''] = this.#tables.splice(random.integer(0, this.#tables.length - 1), 1)
          return this.#plan(atMs, action('drop NAME', name))
        }
        return this.#planTableCreation(atMs)
    }
  }

  /** Plans a split, and often a merge of its parts: other regions rarely have a neighbour in their partition. */
  #planSplit(atMs: number, key: string): void {
    this.#planRegionChange(atMs, key, action('split KEY', key))
    if (this.#random.chance(0.3)) return
    this.#planRegionChange(
      atMs + drawExponential(MEAN_FAULT_INTERVAL_MS.merge, this.#random),
      key,
      action('merge KEY', key),
    )
  }

  /**
   * Plans a transfer of leadership, often to a store that has to catch up first, and while the old leader does not
   * learn of its successor.
   */
  #planTransfer(atMs: number, key: string): void {
    const random = this.#random
    if (random.chance(0.3)) {
      return this.#plan(atMs, action('transfer KEY to NODE', key, random.pick(this.#stores)))
    }
    const leader = LEADER_OF + key
    const delayMs = random.integer(1, random.pick(MAX_DELAYS_MS))
    const disconnectAtMs = atMs + delayMs * (1 + random.fraction())
    if (random.chance(0.5)) {
      const delays = this.#stores.map((store) => action('delay NODE to NODE MS', leader, store, String(delayMs)))
      this.#plan(atMs, ...delays)
    }
    this.#plan(atMs, action('put KEY VALUE', key, this.#load.value(key)))
    this.#plan(atMs + random.fraction() * 3, action('transfer KEY', key))
    if (random.chance(0.5)) {
      const durationMs = String(random.integer(10, this.#maxLeaseFaultMs))
      this.#plan(atMs, action('pause NODE after MESSAGE for MS', leader, 'lead', durationMs))
    } else this.#plan(disconnectAtMs, action('disconnect NODE', leader))
    this.#plan(disconnectAtMs + random.fraction() * this.#maxLeaseFaultMs, action('reconnect'))
  }

  /** Plans a change of a region, often with a fault aimed at it. Random times would rarely hit a change. */
  #planRegionChange(atMs: number, key: string, change: Action): void {
    const random = this.#random
    this.#plan(atMs, change)
    const faultAtMs = atMs + random.fraction() * random.pick(MAX_DELAYS_MS)
    const leaderOrOther = () => (random.chance(0.5) ? LEADER_OF + key : this.#drawNode())
    // A slow apply makes the stores disagree about their regions for a while.
    if (random.chance(0.3)) this.#planFault('slow-apply', atMs, leaderOrOther())
    const choice = random.integer(1, 10)
    if (choice === 1) this.#plan(faultAtMs, action('cancel-changes'))
    else if (choice <= 5) this.#planFault(random.pick(FAULTS_DURING_CHANGES), faultAtMs, leaderOrOther())
  }

  /** Plans reads of clients that may still ask the old leader when it resumes. */
  #planLateReads(key: string, endMs: number): void {
    this.#plan(endMs - 20, action('put KEY VALUE', key, this.#load.value(key)))
    this.#plan(endMs - 5, ...Array.from({ length: 3 }, () => action('get KEY', key)))
  }

  /** Plans to repair all disks, and to start the nodes that are down or have failed. */
  #planRecovery(atMs: number): void {
    this.#plan(atMs, ...this.#nodes.flatMap((node) => [action('disk NODE sound', node), action('start NODE', node)]))
  }
}
