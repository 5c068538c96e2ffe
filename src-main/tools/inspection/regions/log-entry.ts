import { noBytes } from '#base/bytes/bytes'
import { MAX_LOGGED_VALUE_BYTES } from '#database/model/key-range'
import { EntryKind, type LogEntry } from '#proto/sandbox/inspection_pb'
import { NO_TABLES, userKeyText, type TableNames } from '../keys/key-view'
import { rowTextOf } from '../keys/row-text'

/** The entry kinds other than plain puts and deletes: further commands, and the requests of transactions. */
const effects = [
  'split',
  'freeze',
  'unfreeze',
  'merge',
  'consistency-check',
  'delete-versions',
  'delete-range',
  'deleteRange',
  'prewrite',
  'commit',
  'batchRollback',
  'pessimisticLock',
  'pessimisticRollback',
  'checkTxnStatus',
  'checkSecondaryLocks',
  'heartBeat',
  'resolveLock',
  'removeRecords',
] as const

/**
 * The kind of a log entry. `term-start` is a new leader's no-op entry, and `prewrite` the first phase of a two-phase
 * commit, which locks a row and stores its new value.
 */
export type LogEntrySummaryKind = 'put' | 'delete' | 'other' | 'term-start' | 'membership' | (typeof effects)[number]

/** A one-line summary of a log entry. */
export interface LogEntrySummary {
  readonly index: number
  readonly term: number
  readonly kind: LogEntrySummaryKind
  /** The entry's first key, such as `ada`. */
  readonly key: string | undefined
  /** The value written to `key`, at most {@link MAX_TEXT_BYTES}; undefined if it writes nothing. */
  readonly value: string | undefined
  /** The number of rows written, set only if it is at least {@link MIN_COUNTED_ROWS}. */
  readonly rowCount?: number
}

/** The smallest batch that shows a row count. A smaller one, such as a money transfer, shows its first row. */
const MIN_COUNTED_ROWS = 10

/** The length to which the text of a value is truncated. */
const MAX_TEXT_BYTES = 48

/** Summarizes a log entry. Without `tables`, a row with columns is shown in hex. */
export const summarizeLogEntry = (entry: LogEntry, tables = NO_TABLES): LogEntrySummary => ({
  index: entry.index,
  term: entry.term,
  kind: kindOf(entry),
  key: entry.key && userKeyText(entry.key, tables),
  value: entry.value && formatValue(entry.key ?? noBytes, entry.value, tables),
  ...(entry.rowCount !== undefined && entry.rowCount >= MIN_COUNTED_ROWS && { rowCount: entry.rowCount }),
})

function kindOf({ kind, key, isDeletion, effect }: LogEntry): LogEntrySummaryKind {
  if (kind === EntryKind.EMPTY) return 'term-start'
  if (kind === EntryKind.CONF_CHANGE) return 'membership'
  if (effect !== undefined || key === undefined) return effects.find((each) => each === effect) ?? 'other'
  return isDeletion ? 'delete' : 'put'
}

/** Returns the beginning of a row's value as text. */
export function formatValue(key: Uint8Array, value: Uint8Array, tables: TableNames): string {
  const text = rowTextOf({ key, value }, tables, value.length >= MAX_LOGGED_VALUE_BYTES).value
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(MAX_TEXT_BYTES))
  return read < text.length ? `${text.slice(0, read)}…` : text
}
