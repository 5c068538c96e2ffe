// Arrays belong to the caller of a raw engine: those that it passes to `write`, and those that it gets from a read. The
// tests overwrite them afterwards, to expose an engine that still uses them.

import type { KeyValue } from '#base/bytes/bytes'
import type { OperationResult } from '#database/raw-engines/operations/operation'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { english, text } from '#locales/tools/workbench-text'
import type { Finding } from '../run-events'

const POISON = 0xee
/** Matches a key or value that consists of the poison. */
const poisonPattern = /\b0x(?:ee)+\b/

/** Overwrites the arrays of an answer. */
export function poisonAnswer(answer: OperationResult): void {
  for (const item of answer ?? []) for (const array of arraysOf(item)) array.fill(POISON)
}

const arraysOf = (item: Uint8Array | KeyValue | undefined): readonly Uint8Array[] =>
  item === undefined ? [] : 'key' in item ? [item.key, item.value] : [item]

/** Overwrites the arrays of a change that was written. */
export function poisonChange(change: RawWriteOperation): void {
  const arrays = change.kind === 'delete-range' ? [change.range.start, change.range.end] : [change.key]
  for (const array of [...arrays, ...(change.kind === 'put' ? [change.value] : [])]) array?.fill(POISON)
}

/** Says where the poison in an answer or an error comes from, unless the operations have written those bytes themselves. */
export function explainPoison(finding: Finding): Finding {
  const { title, actual = title, operations, details = [] } = finding
  if (operations === undefined || poisonPattern.test(operations) || !poisonPattern.test(english(actual))) return finding
  return { ...finding, details: [text('engines.poisoned'), ...details] }
}
