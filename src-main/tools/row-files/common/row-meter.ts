/** The interval at which a progress bar calls {@link RowMeter.measure}. */
export const MEASURE_EVERY_MS = 250

/** The state of an import or export at one moment. */
export interface RowCounts {
  readonly rows: number
  /** The part of `total` that is done, in bytes or rows. */
  readonly done: number
  /** The total work, in the unit of `done`. It may be an estimate, and counts as unknown once `done` exceeds it. */
  readonly total: number | undefined
}

/** The progress of an import or export. */
export interface RowProgress {
  /** The share that is done, from 0 to 1. It is undefined if the total is unknown, as for a pipe. */
  readonly share: number | undefined
  /** The recent rate, or undefined during the first second. */
  readonly rowsPerSecond: number | undefined
  /** The time left, rounded up. It is undefined without a share or a rate, and while nothing advances. */
  readonly secondsLeft: number | undefined
}

interface Sample {
  readonly atMs: number
  readonly rows: number
  readonly done: number
}

/** The shortest window that gives a rate. Over a shorter one, the rate would jump with each batch. */
const MIN_WINDOW_MS = 1_000
/** The length of the sliding window. Older samples would hide that the cluster has become slower. */
const MAX_WINDOW_MS = 10_000

/** Computes the rate and the time left from the last ten seconds. Call it at regular intervals, so that a stall shows. */
export class RowMeter {
  #samples: readonly Sample[] = []

  /** Adds a sample at the monotonic time `atMs`, and returns the progress at that moment. */
  measure(atMs: number, { rows, done, total }: RowCounts): RowProgress {
    const newestSample = { atMs, rows, done }
    this.#samples = [...this.#samples.filter((sample) => atMs - sample.atMs <= MAX_WINDOW_MS), newestSample]
    const oldestSample = this.#samples[0] ?? newestSample
    const isTotalKnown = total !== undefined && total > 0 && done <= total
    const share = isTotalKnown ? done / total : undefined
    if (atMs - oldestSample.atMs < MIN_WINDOW_MS) return { share, rowsPerSecond: undefined, secondsLeft: undefined }
    const seconds = (atMs - oldestSample.atMs) / 1000
    const advance = done - oldestSample.done
    const secondsLeft = isTotalKnown && advance > 0 ? Math.ceil(((total - done) * seconds) / advance) : undefined
    return { share, rowsPerSecond: Math.round((rows - oldestSample.rows) / seconds), secondsLeft }
  }
}

/** Formats whole seconds as `45 s`, `3 min 5 s` or `2 h 10 min`. */
export function formatTimeLeft(seconds: number): string {
  if (seconds < 60) return `${seconds} s`
  const minutes = Math.floor(seconds / 60)
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`
}
