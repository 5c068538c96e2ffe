import type { LogEntry } from '../../../database/rpc/generated/sandbox/inspection_pb'
import { EntryKind } from '../../../database/rpc/generated/sandbox/inspection_pb'
import { beginningOf, textOfBytes } from '../../../base/strings/visible-text'
import { userKeyText } from '../keys/key-view'

/** The names of commands that change no row at once, and of requests of transactions. */
const effects = [
  'split',
  'freeze',
  'unfreeze',
  'merge',
  'consistency-check',
  'delete-versions',
  'delete-range',
  'deleteRange',
  'vector-add',
  'vector-delete',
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

/** `term-start`: the first entry of a new leader. `prewrite`: a transaction locks a row, and keeps its new value. */
export type ShortEntryKind = 'put' | 'delete' | 'other' | 'term-start' | 'membership' | (typeof effects)[number]

/** A log entry in one line. */
export interface ShortEntry {
  readonly index: number
  readonly term: number
  readonly kind: ShortEntryKind
  /** The entry's first key, such as `ada`. */
  readonly key: string | undefined
  /** The value written to `key`, at most {@link MOST_VALUE_BYTES}; undefined if it writes nothing. Binary values are hex. */
  readonly value: string | undefined
  /** Set only for `vector-add` and `vector-delete`. */
  readonly vectorCount?: number
}

/** Values are cut to this many bytes. That is fewer than the protocol's limit, so that a cut value has its mark. */
const MOST_VALUE_BYTES = 48

export const shortEntry = (entry: LogEntry): ShortEntry => ({
  index: entry.index,
  term: entry.term,
  kind: kindOf(entry),
  key: entry.key && userKeyText(entry.key),
  value: entry.value && valueText(entry.value),
  ...(entry.vectorCount !== undefined && { vectorCount: entry.vectorCount }),
})

function kindOf({ kind, key, isDeletion, effect }: LogEntry): ShortEntryKind {
  if (kind === EntryKind.EMPTY) return 'term-start'
  if (kind === EntryKind.CONF_CHANGE) return 'membership'
  if (effect !== undefined || key === undefined) return effects.find((each) => each === effect) ?? 'other'
  return isDeletion ? 'delete' : 'put'
}

function valueText(value: Uint8Array): string {
  const text = textOfBytes(beginningOf(value, MOST_VALUE_BYTES))
  return value.length > MOST_VALUE_BYTES ? `${text}…` : text
}
