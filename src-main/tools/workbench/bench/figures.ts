import type { Measurement } from '../run-events'

/** @param sorted at least one number */
export function quantile(sorted: ArrayLike<number>, part: number): number {
  const position = part * (sorted.length - 1)
  const below = sorted[Math.floor(position)] ?? 0
  return below + ((sorted[Math.ceil(position)] ?? 0) - below) * (position % 1)
}

/** A median, and how far half of the numbers are from it at most. */
export interface Middle {
  readonly median: number
  /** The distance as a share of the median: 0.1 means 10 %. */
  readonly spread: number
}

/** Summarizes repeated measurements. Needs at least one number. */
export function middleOf(numbers: readonly number[]): Middle {
  const sorted = [...numbers].sort((left, right) => left - right)
  const median = quantile(sorted, 0.5)
  return { median, spread: (quantile(sorted, 0.75) - quantile(sorted, 0.25)) / 2 / median }
}

/** How fast an engine is in a workload. */
export interface SpeedFigure extends Omit<Measurement, 'workload' | 'operationsPerSecond'> {
  /** Undefined if it cannot do this workload. */
  readonly operationsPerSecond: number | undefined
  /**
   * The speed relative to the last engine: 2 means twice as fast. It compares rounds that followed each other, and is
   * undefined for the last engine itself.
   */
  readonly ratio: Middle | undefined
}

/** @param measurements of one workload, undefined until measured; the others are compared with the last one */
export function speedFigures<Given extends Measurement | undefined>(
  measurements: readonly Given[],
): ReadonlyArray<SpeedFigure | Extract<Given, undefined>> {
  const reference = measurements.at(-1)
  return measurements.map((measurement) => {
    if (measurement === undefined) return measurement as Extract<Given, undefined>
    const {
      operationsPerSecond: rounds,
      latencyUs,
      processorUs,
      waitedShare,
      storedPerByte,
      writtenPerByte,
    } = measurement
    const ratios = rounds.flatMap((speed, round) => {
      const other = reference?.operationsPerSecond[round]
      return other === undefined ? [] : [speed / other]
    })
    return {
      latencyUs,
      processorUs,
      waitedShare,
      storedPerByte,
      writtenPerByte,
      operationsPerSecond: rounds.length === 0 ? undefined : middleOf(rounds).median,
      ratio: measurement === reference || ratios.length === 0 ? undefined : middleOf(ratios),
    }
  })
}
