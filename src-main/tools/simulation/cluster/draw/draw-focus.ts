import type { Random } from '#base/env'

/** The part of the program that a run mainly tests. */
interface RunFocus {
  /** The faults that the run usually has. */
  readonly faults: readonly string[]
  /** The multiplier for the time between requests for single pairs and ranges. */
  readonly loadInterval: number
  readonly transactionInterval: number
  /** Whether nodes always have an engine that keeps data when they die. */
  readonly isDurable: boolean
  /** The choices from which the number of stores is drawn. */
  readonly stores: readonly number[]
}

/** The default choices for the number of stores. With one store, each Raft group has a single member. */
const DEFAULT_STORE_COUNTS = [1, 3, 3, 4, 4, 5, 6]

const FOCUS_PROFILES = {
  transactions: {
    faults: ['kill', 'pause', 'partition', 'transfer', 'split', 'slow-apply', 'slow-reads', 'clocks'],
    loadInterval: 3,
    transactionInterval: 0.4,
    isDurable: false,
    stores: DEFAULT_STORE_COUNTS,
  },
  moves: {
    faults: ['split', 'merge', 'move', 'table', 'lose-disk', 'snapshot', 'transfer'],
    loadInterval: 1.5,
    transactionInterval: 1.5,
    isDurable: false,
    stores: [4, 5, 6],
  },
  reads: {
    faults: ['pause', 'one-way-cut', 'slow-link', 'partition', 'transfer', 'slow-apply', 'slow-reads', 'clocks'],
    loadInterval: 0.6,
    transactionInterval: 3,
    isDurable: false,
    stores: DEFAULT_STORE_COUNTS,
  },
  disk: {
    faults: ['kill', 'power-loss', 'blackout', 'slow-disk', 'failing-disk', 'snapshot'],
    loadInterval: 1,
    transactionInterval: 1,
    isDurable: true,
    stores: DEFAULT_STORE_COUNTS,
  },
  vectors: {
    faults: ['split', 'merge', 'move', 'kill', 'power-loss', 'pause', 'snapshot', 'transfer', 'slow-reads'],
    loadInterval: 6,
    transactionInterval: 6,
    isDurable: false,
    stores: DEFAULT_STORE_COUNTS,
  },
  scans: {
    faults: ['split', 'merge', 'transfer', 'slow-reads'],
    loadInterval: 0.6,
    transactionInterval: 6,
    isDurable: false,
    stores: [3, 4],
  },
} as const satisfies Readonly<Record<string, RunFocus>>

/** The name of the area that a run mainly tests. */
export type Focus = keyof typeof FOCUS_PROFILES
export const focuses = Object.keys(FOCUS_PROFILES) as readonly Focus[]
/** The focuses that seeds choose from. The others came later and must be requested, so that each seed keeps its run. */
const rotatingFocuses = focuses.filter((focus) => focus !== 'vectors' && focus !== 'scans')

const FOCUS_FAULT_CHANCE = 0.9
const OTHER_FAULT_CHANCE = 0.3
/** The multiplier for the interval of the faults that belong to the focus. */
const FOCUS_INTERVAL_FACTOR = 0.5

/** The probabilities and frequencies of a run's faults and load. */
export class RunWeights {
  readonly loadIntervalFactor: number
  readonly transactionIntervalFactor: number
  readonly isDurable: boolean
  readonly hasVectors: boolean
  readonly storeCountChoices: readonly number[]
  readonly #focusFaults: readonly string[] | undefined

  /** Creates the weights of a focus. By default, the seed picks one of the rotating focuses, or none. */
  constructor(random: Random, focus: Focus | undefined = random.fork('focus').pick([undefined, ...rotatingFocuses])) {
    const profile: RunFocus | undefined = focus && FOCUS_PROFILES[focus]
    this.loadIntervalFactor = profile?.loadInterval ?? 1
    this.transactionIntervalFactor = profile?.transactionInterval ?? 1
    this.isDurable = profile?.isDurable ?? false
    this.hasVectors = focus === 'vectors'
    this.storeCountChoices = profile?.stores ?? DEFAULT_STORE_COUNTS
    this.#focusFaults = profile?.faults
  }

  /** Returns the probability that a run has faults of this kind at all. */
  chanceOf(fault: string): number {
    if (this.#focusFaults === undefined) return 0.5
    return this.#focusFaults.includes(fault) ? FOCUS_FAULT_CHANCE : OTHER_FAULT_CHANCE
  }

  /** Returns the multiplier for the time between two faults of this kind. */
  intervalFactorOf(fault: string): number {
    return this.#focusFaults?.includes(fault) === true ? FOCUS_INTERVAL_FACTOR : 1
  }
}
