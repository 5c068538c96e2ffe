import type { DingoName } from './dingo-name'

/** A smaller distance is always nearer: `l2` is squared, `inner-product` and `cosine` are 1 minus the product. */
export type VectorMetric = 'l2' | 'inner-product' | 'cosine' | 'hamming'

/** The kinds of indexes that our stores build. `bruteforce` searches like `flat`; `binary-flat` has vectors of bits. */
export const BUILT_INDEX_TYPES = ['flat', 'hnsw', 'bruteforce', 'binary-flat'] as const

/** The others occur only in clusters of DingoDB itself. */
export type VectorIndexKind = (typeof BUILT_INDEX_TYPES)[number] | 'ivf-flat' | 'ivf-pq' | 'diskann' | 'binary-ivf-flat'

export interface HnswDefinition {
  /** The most neighbours of a vector on the upper levels; twice as many on level 0. */
  readonly nlinks: number
  /** How many candidates an insertion keeps while it looks for neighbours. */
  readonly efConstruction: number
  /** The most vectors in one region, deleted ones included. */
  readonly maxElements: number
}

const SCALAR_TYPE_NAMES = [
  'NONE',
  'BOOL',
  'INT8',
  'INT16',
  'INT32',
  'INT64',
  'FLOAT32',
  'DOUBLE',
  'STRING',
  'BYTES',
  'DATETIME',
  'DECIMAL',
] as const

/** DingoDB's `ScalarFieldType`. */
export type ScalarTypeName = DingoName<(typeof SCALAR_TYPE_NAMES)[number]>

/** Whether `name` names a scalar type. It also accepts a number, for types that a newer DingoDB may add. */
export const isScalarTypeName = (name: unknown): name is ScalarTypeName =>
  typeof name === 'string' && (/^\d{1,9}$/.test(name) || SCALAR_TYPE_NAMES.some((each) => each === name))

/** A value that the vectors of an index have beside their numbers. */
export interface ScalarColumn {
  readonly key: string
  readonly type: ScalarTypeName
  /** Whether each vector must have it, and it is also stored on its own for filters (`enable_speed_up`). */
  readonly isSpedUp: boolean
}

/** The same for all regions of a vector table (`VectorIndexParameter` in DingoDB's common.proto). */
export interface VectorIndexDefinition {
  readonly type: VectorIndexKind
  readonly metric: VectorMetric
  /** Numbers per vector; for binary vectors, bits. */
  readonly dimension: number
  /** The parameters of the graph. Only the type `hnsw` has them. */
  readonly hnsw?: HnswDefinition | undefined
  /** Empty if any scalar values are allowed. */
  readonly scalarSchema: readonly ScalarColumn[]
}

/** The largest dimension that DingoDB accepts. */
export const MAX_VECTOR_DIMENSION = 32_768

/** Whether the vectors are bits, eight to a byte, instead of numbers. */
export const isBinaryIndex = ({ type }: Pick<VectorIndexDefinition, 'type'>): boolean => type.startsWith('binary')

/** The type that the schema of an index gives a scalar value. It is undefined if the schema does not name the value. */
export const declaredType = ({ scalarSchema }: VectorIndexDefinition, key: string): ScalarTypeName | undefined =>
  scalarSchema.find((column) => column.key === key)?.type

/** Returns whether a search in this index compares all vectors, and so misses none. */
export const isExactIndex = ({ type }: Pick<VectorIndexDefinition, 'type'>): boolean =>
  ['flat', 'bruteforce', 'binary-flat'].includes(type)
