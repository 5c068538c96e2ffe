import { rangeContains, type KeyRange } from '#database/model/key-range'
import type { KeyValueOperation } from '#tools/simulation/client-history'
import type { WorkloadTable } from '../clients/workload-table'

/** A scan, or the deletion of a range. */
export interface RangeOperation {
  readonly client: string
  readonly table: WorkloadTable
  /** The ranges that the operation has read, or should delete. */
  readonly ranges: readonly KeyRange[]
  /** The result of a scan, by key; undefined for a deletion. */
  readonly rows: ReadonlyMap<string, string> | undefined
  readonly calledAt: number
  /** The position in the history at which the operation returned, or undefined if a deletion's outcome is unknown. */
  readonly returnedAt: number | undefined
}

/**
 * Expands a range operation into one operation for each key that clients used during the whole run. The linearizability
 * check then also proves that a scan missed no key.
 */
export function operationsByKey(operation: RangeOperation): readonly KeyValueOperation[] {
  const { client, table, ranges, rows, calledAt, returnedAt } = operation
  return keysIn(table, ranges).map((name): KeyValueOperation => {
    const key = table.historyKey(name)
    const call = { client, calledAt }
    if (returnedAt === undefined) return { ...call, outcome: 'unknown', input: { kind: 'delete', key } }
    const completedCall = { ...call, outcome: 'known', returnedAt } as const
    if (rows === undefined) return { ...completedCall, input: { kind: 'delete', key }, output: true }
    return { ...completedCall, input: { kind: 'get', key, isScanned: true }, output: rows.get(name) ?? null }
  })
}

/** Returns the names of the keys in the ranges that clients have used during the run. */
export const keysIn = (table: WorkloadTable, ranges: readonly KeyRange[]): readonly string[] =>
  [...table.used].flatMap(([name, key]) => (ranges.some((range) => rangeContains(range, key)) ? name : []))
