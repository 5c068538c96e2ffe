// The batch loop of every import, shared by the command line and the window.
import { SandboxError } from '#base/errors/sandbox-error'

export const MAX_BATCHES_IN_FLIGHT = 4

interface NumberedRow {
  /** The line of the file on which the row begins, from 1. */
  readonly line: number
}

/** The progress of an import. */
export interface BatchImportProgress {
  /** The line up to which every row is written, refused or skipped. To resume, pass the next line as `fromLine`. */
  readonly doneLine: number
  /** The number of rows up to `doneLine` that are written. */
  readonly accepted: number
  /** The number of rows up to `doneLine` that are refused. */
  readonly refused: number
}

/** The outcome of an import, once no writes are in flight. */
export interface BatchImportResult extends BatchImportProgress {
  /** `stopped` means that the signal aborted the import before the end of the file. */
  readonly end: 'finished' | 'stopped' | 'failed'
  /** The first error of a failed import. After CLIENT_ROWS_LOST, no line counts as done. */
  readonly error: unknown
  /** The line up to which rows may have been written. It exceeds `doneLine` only after a failed write. */
  readonly sentLine: number
}

/** The callbacks and settings of {@link importBatches}. */
export interface BatchImportOptions<Row, RefusedRow> {
  /** Writes a batch and returns its refused rows. It should ignore `signal`, or the outcome would be unknown. */
  write(rows: readonly Row[]): Promise<readonly RefusedRow[]>
  /** Returns a value that is equal for rows that may share a key, or undefined if the row cannot be written. */
  keyOf(row: Row): string | number | bigint | undefined
  /** Receives the result of each written batch, in the order of the file. */
  onBatch(progress: BatchImportProgress, refusedRows: readonly RefusedRow[]): void | Promise<void>
  /** The signal that stops the import. Batches in flight are still awaited. */
  readonly signal: AbortSignal
  /** The first line to import. Rows that begin before it are skipped. Default 1. */
  readonly fromLine?: number | undefined
}

/**
 * Writes the batches of a file, a few at a time. A batch waits for earlier ones that have one of its keys, so rows with the same
 * key are written in the order of the file. Never rejects: errors of the file, of `write` and of `onBatch` are in the result.
 */
export async function importBatches<Row extends NumberedRow, Refused>(
  batches: AsyncIterable<readonly Row[]>,
  options: BatchImportOptions<Row, Refused>,
): Promise<BatchImportResult> {
  const { signal, fromLine = 1 } = options
  let progress: BatchImportProgress = { doneLine: fromLine - 1, accepted: 0, refused: 0 }
  let sentLine = progress.doneLine
  const errors: unknown[] = []
  let isStopped = false
  /** The batches in flight, oldest first. `reported` resolves to false if this batch or an earlier one has failed. */
  const inFlight: Array<{ readonly keys: ReadonlySet<unknown>; readonly reported: Promise<boolean> }> = []
  let lastReport = Promise.resolve(true)

  /** Writes a batch at once, but reports it after the previous one. Returns whether all batches so far succeeded. */
  async function writeAndReport(rows: readonly Row[], doneLine: number, before: Promise<boolean>): Promise<boolean> {
    try {
      const refusedRows = await options.write(rows)
      if (!(await before)) return false
      const acceptedCount = progress.accepted + rows.length - refusedRows.length
      progress = { doneLine, accepted: acceptedCount, refused: progress.refused + refusedRows.length }
      await options.onBatch(progress, refusedRows)
      return true
    } catch (thrown) {
      errors.push(thrown)
      await before
      return false
    }
  }

  try {
    for await (const batch of batches) {
      const rows = batch.filter(({ line }) => line >= fromLine)
      const keys = rows.map((row) => options.keyOf(row)).filter((key) => key !== undefined)
      const lastConflictIndex = inFlight.findLastIndex((earlierBatch) => keys.some((key) => earlierBatch.keys.has(key)))
      const batchCountToAwait = Math.max(lastConflictIndex + 1, inFlight.length + 1 - MAX_BATCHES_IN_FLIGHT)
      await inFlight.splice(0, batchCountToAwait).at(-1)?.reported
      isStopped = signal.aborted
      if (isStopped || errors.length > 0) break
      const lastRow = rows.at(-1)
      if (lastRow === undefined) continue
      sentLine = lastRow.line
      lastReport = writeAndReport(rows, lastRow.line, lastReport)
      inFlight.push({ keys: new Set(keys), reported: lastReport })
    }
  } catch (thrown) {
    // The signal also ends the reading of the file.
    isStopped = signal.aborted
    if (!isStopped) errors.push(thrown)
  }
  await lastReport
  const loss = errors.find((error) => SandboxError.is(error, 'CLIENT_ROWS_LOST'))
  if (loss !== undefined) return { doneLine: 0, accepted: 0, refused: 0, end: 'failed', error: loss, sentLine }
  const end = errors.length > 0 ? 'failed' : isStopped ? 'stopped' : 'finished'
  return { ...progress, end, error: errors[0], sentLine }
}
