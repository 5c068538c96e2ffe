import type { Random } from '../random'

/** The unit that a device writes atomically. */
export const SECTOR_BYTES = 512

/**
 * The rule for which unsynced changes survive a crash. `prefix` keeps the earliest ones, and `random` picks one of the
 * other four rules.
 */
export type Survival = 'none' | 'all' | 'prefix' | 'subset' | 'random'

/** Options that decide how much of the unsynced data survives a crash. */
export interface CrashOptions {
  /** The survival rule for writes, drawn for each file. The default is `random`. */
  readonly writes?: Survival
  /** The survival rule for creations, renames and removals, drawn once for the disk. The default is `random`. */
  readonly names?: Survival
  /** The probability that a surviving write loses some of its sectors. The default is 0.5. */
  readonly tearProbability?: number
  /**
   * Whether the last unsynced write of each file loses its last sector, and no other. A random tear hardly ever leaves
   * most of a long write. The default is false.
   */
  readonly losesLastSector?: boolean
  /** Whether the last unsynced change of each file survives, regardless of `writes`. The default is false. */
  readonly keepsLastChange?: boolean
  /** The probability that a surviving write has one bit flipped. The default is 0. */
  readonly corruptProbability?: number
}

export type CrashPolicy = Required<CrashOptions>

/** Fills in the defaults of crash options. */
export function crashPolicy(options: CrashOptions): CrashPolicy {
  return {
    writes: options.writes ?? 'random',
    names: options.names ?? 'random',
    tearProbability: options.tearProbability ?? 0.5,
    losesLastSector: options.losesLastSector ?? false,
    keepsLastChange: options.keepsLastChange ?? false,
    corruptProbability: options.corruptProbability ?? 0,
  }
}

const SURVIVAL_CHOICES = ['none', 'all', 'prefix', 'subset'] as const

export type DrawnSurvival = (typeof SURVIVAL_CHOICES)[number]

/** Resolves `random` to one of the other survival rules. */
export function drawSurvival(survival: Survival, random: Random): DrawnSurvival {
  return survival === 'random' ? random.pick(SURVIVAL_CHOICES) : survival
}

/** Returns for each of `count` unsynced changes, in order, whether it survives. */
export function drawSurvivors(survival: DrawnSurvival, count: number, random: Random): boolean[] {
  switch (survival) {
    case 'none':
      return new Array<boolean>(count).fill(false)
    case 'all':
      return new Array<boolean>(count).fill(true)
    case 'prefix': {
      const survivorCount = random.integer(0, count)
      return Array.from({ length: count }, (_, index) => index < survivorCount)
    }
    case 'subset':
      return Array.from({ length: count }, () => random.chance(0.5))
  }
}
