import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { isVectorId, VECTOR_ID_END } from './keys/vector-key'
import { isBinaryIndex, type ScalarTypeName, type VectorIndexDefinition } from './vector-index'

/** The value of a vector's scalar field. Integers are `bigint`, and other numbers are `number`. */
export type ScalarItem = boolean | bigint | number | string | Uint8Array

/** The scalar fields of a vector, by name. DingoDB's protocol also allows lists. */
export type ScalarCells = Readonly<Record<string, ScalarItem | readonly ScalarItem[]>>

/** A vector of a table, as clients write and read it. */
export interface VectorRow {
  readonly id: bigint
  /** The vector's components, as bytes for a binary vector; empty if they were not requested. */
  readonly values: Float32Array | Uint8Array
  readonly scalars?: ScalarCells | undefined
  /** The types that the scalar values do not reveal, such as INT32. The index's schema takes precedence. */
  readonly scalarTypes?: Readonly<Record<string, ScalarTypeName>> | undefined
  /**
   * Whether the stored field `dimension` is missing or wrong. DingoDB stores such a vector, and then builds an index
   * that lacks other vectors, too.
   */
  readonly hasBadDimension?: true | undefined
  /** The wall time at which the vector expires, in whole ms, or undefined for never. DingoDB's own nodes do not return it. */
  readonly expiresAtMs?: number | undefined
  /** DingoDB's `table_data`, if it was requested and is not empty. */
  readonly tableData?: { readonly tableKey: Uint8Array; readonly tableValue: Uint8Array } | undefined
}

/** A vector that a similarity search has found. */
export interface VectorMatch extends VectorRow {
  /** The distance from the query. Smaller is nearer; see `VectorMetric`. */
  readonly distance: number
}

/** DingoDB's limit for the vectors of one write, in bytes. */
export const MAX_VECTOR_WRITE_BYTES = 32 * 1024 * 1024

/** The maximum number of results of a similarity search in the UI. */
export const MAX_SIMILAR_RESULTS = 100

/**
 * Returns the scalar field that names a row: `name`, `title` or `label` in any case, or else the first text field in
 * sorted order.
 */
export function nameKeyOf(scalars: ScalarCells = {}): string | undefined {
  const keys = Object.keys(scalars).filter((key) => typeof scalars[key] === 'string')
  const preferredKeys = ['name', 'title', 'label'].flatMap((word) => keys.filter((key) => key.toLowerCase() === word))
  return preferredKeys[0] ?? keys.sort()[0]
}

/** Returns an upper bound of the row's size in a request, which is much faster than encoding the row. */
export function maxVectorRowBytes({ values, scalars = {}, tableData }: VectorRow): number {
  const items: ScalarItem[] = Object.entries(scalars).flat(2)
  if (tableData !== undefined) items.push(tableData.tableKey, tableData.tableValue)
  return items.reduce((sum: number, item) => sum + maxItemBytes(item), 64 + 5 * values.length)
}

/** Returns an upper bound of an item's size: 3 bytes for each character, and 24 for a number or for the tags and lengths. */
function maxItemBytes(item: ScalarItem): number {
  if (typeof item === 'string') return 24 + 3 * item.length
  return 24 + (item instanceof Uint8Array ? item.length : 0)
}

const invalidArgument = (message: Text) => new SandboxError('INVALID_ARGUMENT', message)

/** Returns the error INVALID_ARGUMENT for an input that is not a vector id. */
export const invalidVectorId = (id: string): SandboxError =>
  invalidArgument(text('vectorTables.id', { most: String(VECTOR_ID_END - 1n), id }))

/**
 * Returns the id if it is a valid vector id.
 * @throws SandboxError INVALID_ARGUMENT otherwise
 */
export function checkVectorRowId(id: bigint): bigint {
  if (isVectorId(id)) return id
  throw invalidVectorId(String(id))
}

/**
 * Checks that a vector has the table's dimension and only finite values.
 * @throws SandboxError INVALID_ARGUMENT otherwise
 */
export function checkVectorRowValues(
  { name: table, index }: { readonly name: string; readonly index: VectorIndexDefinition },
  values: VectorRow['values'],
): void {
  const given = values.length
  if (isBinaryIndex(index)) {
    const expected = index.dimension / 8
    if (given !== expected) throw invalidArgument(text('vectorTables.bytes', { table, count: expected, given }))
  } else if (given !== index.dimension) {
    throw invalidArgument(text('vectorTables.values', { table, count: index.dimension, given }))
  }
  if (!values.every(Number.isFinite)) throw invalidArgument(text('vectorTables.notFinite'))
}

/** The number of components that a list shows of each vector. */
export const PREVIEW_DIMENSIONS = 8
