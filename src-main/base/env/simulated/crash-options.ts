import type { Random } from '../random'

/** The unit that a device writes atomically. */
export const SECTOR_BYTES = 512

/** Which unsynced changes survive a crash. `prefix`: the earliest ones. `random`: one of the other four. */
export type Survival = 'none' | 'all' | 'prefix' | 'subset' | 'random'

/** Decides how much of the unsynced data survives a crash. */
export interface CrashOptions {
  /** Drawn per file. Default `random`. */
  readonly writes?: Survival
  /** Creations, renames and removals, drawn for the whole disk. Default `random`. */
  readonly names?: Survival
  /** Probability that a surviving write loses some of its sectors. Default 0.5. */
  readonly tearProbability?: number
  /** Probability that a surviving write has one bit flipped. Default 0. */
  readonly corruptProbability?: number
}

export type CrashPolicy = Required<CrashOptions>

export function crashPolicy(options: CrashOptions): CrashPolicy {
  return {
    writes: options.writes ?? 'random',
    names: options.names ?? 'random',
    tearProbability: options.tearProbability ?? 0.5,
    corruptProbability: options.corruptProbability ?? 0,
  }
}

const drawn = ['none', 'all', 'prefix', 'subset'] as const

export type DrawnSurvival = (typeof drawn)[number]

export function drawSurvival(survival: Survival, random: Random): DrawnSurvival {
  return survival === 'random' ? random.pick(drawn) : survival
}

export function drawSurvivors(survival: DrawnSurvival, count: number, random: Random): boolean[] {
  switch (survival) {
    case 'none':
      return new Array<boolean>(count).fill(false)
    case 'all':
      return new Array<boolean>(count).fill(true)
    case 'prefix': {
      const kept = random.integer(0, count)
      return Array.from({ length: count }, (_, index) => index < kept)
    }
    case 'subset':
      return Array.from({ length: count }, () => random.chance(0.5))
  }
}
