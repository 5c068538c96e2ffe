import { pluralize } from '#base/strings/pluralize'
import {
  formatTimeLeft,
  MEASURE_EVERY_MS,
  RowMeter,
  type RowCounts,
  type RowProgress,
} from '#tools/row-files/common/row-meter'
import type { CommandContext } from '../command'
import type { JsonOptions } from '../options'

const BAR_COLUMNS = 20
/** The terminal width that the longest line needs if it includes the bar. */
const LINE_COLUMNS = 80

/**
 * Shows a progress bar with rows, rate and time left on a terminal, unless the command has `--json`. It calls `counts`
 * four times a second, and returns a function that removes the bar.
 */
export function showProgressBar(context: CommandContext, options: JsonOptions, counts: () => RowCounts): () => void {
  if (options.json) return () => undefined
  const meter = new RowMeter()
  const draw = () => {
    timer = context.clock.setTimer(MEASURE_EVERY_MS, draw)
    if (context.signal.aborted) return context.output.progress('Stopping')
    const rowCounts = counts()
    const progress = meter.measure(context.env.clock.monotonicMs(), rowCounts)
    context.output.progress(barLine(rowCounts.rows, progress, context.terminalColumns() ?? LINE_COLUMNS))
  }
  let timer = context.clock.setTimer(MEASURE_EVERY_MS, draw)
  return () => {
    timer.cancel()
    context.output.progress(undefined)
  }
}

/** Formats the progress line. A narrow terminal gets only the numbers, without the bar. */
function barLine(rows: number, { share, rowsPerSecond, secondsLeft }: RowProgress, columns: number): string {
  const stats = [pluralize(rows, 'row')]
  if (rowsPerSecond !== undefined) stats.push(`${pluralize(rowsPerSecond, 'row')}/s`)
  if (secondsLeft !== undefined) stats.push(`${formatTimeLeft(secondsLeft)} left`)
  if (share === undefined) return stats.join(', ')
  const label = `${String(Math.floor(100 * share)).padStart(2)}% ${stats.join(', ')}`
  if (columns < LINE_COLUMNS) return label
  return `[${'#'.repeat(Math.floor(BAR_COLUMNS * share)).padEnd(BAR_COLUMNS, '-')}] ${label}`
}
