import type { KeyValue } from '#base/bytes/bytes'
import type { KeyBounds } from '#database/model/key-range'
import type { RawWriteOperation } from '../raw-write-batch'
import type { DeleteMany, PutMany } from './bulk-operations'

/** The state that a read sees: the current one, or a snapshot by its number. */
export type ReadPoint = 'now' | number

/** One step of an engine test or a recording. */
export type EngineOperation =
  | { readonly kind: 'write'; readonly changes: readonly RawWriteOperation[]; readonly sync: boolean }
  | PutMany
  | DeleteMany
  | {
      readonly kind: 'get'
      readonly at: ReadPoint
      readonly columnFamily: string
      readonly keys: readonly Uint8Array[]
    }
  | {
      readonly kind: 'scan'
      readonly at: ReadPoint
      readonly columnFamily: string
      readonly range: KeyBounds
      readonly reverse: boolean
      readonly limit: number
      /** Whether to start a compaction, and repeat the scan until it has ended. */
      readonly compacting?: boolean
    }
  | { readonly kind: 'snapshot' | 'release'; readonly snapshot: number }
  /** A normal close and an opening. `adding` names a column family that the earlier openings did not have. */
  | { readonly kind: 'reopen'; readonly adding?: string }
  /** `kill` opens the engine without closing it first, so that only what was written to the disk remains. */
  | { readonly kind: 'flush' | 'compact' | 'kill' }

export type ReadOperation = Extract<EngineOperation, { readonly kind: 'get' | 'scan' }>

/** The result of a read; undefined for other operations. */
export type OperationResult = ReadonlyArray<Uint8Array | undefined> | readonly KeyValue[] | undefined

/** A sequence of operations to run on an empty engine. */
export interface OperationList {
  /** The column families in addition to `default`, including those that a `reopen` adds. */
  readonly columnFamilies: readonly string[]
  readonly operations: readonly EngineOperation[]
  /** The results that the file expects, by the index of the operation, as `formatOperationResult` writes them. */
  readonly expected?: ReadonlyMap<number, string> | undefined
}

/** Whether the operation makes all earlier writes durable: a flush or a synced write. */
export const makesDurable = (operation: EngineOperation): boolean =>
  operation.kind === 'flush' || ('sync' in operation && operation.sync === true)

/** Returns a scan of all current keys of a column family. */
export function fullScanOf(columnFamily: string, reverse = false): EngineOperation {
  return { kind: 'scan', at: 'now', columnFamily, range: {}, reverse, limit: Infinity }
}

/** Returns scans of all column families, which reveal differences that no earlier operation has shown. */
export const fullScans = ({ columnFamilies }: Pick<OperationList, 'columnFamilies'>): readonly EngineOperation[] =>
  [...new Set(['default', ...columnFamilies])].map((columnFamily) => fullScanOf(columnFamily))
