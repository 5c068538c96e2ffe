import type { DingoEnumName } from './dingo-enum-name'

/**
 * The distance function of an index. Smaller is always nearer: `l2` is squared, and `inner-product` and `cosine` are 1
 * minus the product.
 */
export type VectorMetric = 'l2' | 'inner-product' | 'cosine' | 'hamming'

/** The type of a vector index. This program's stores build none of them, but compare all vectors in every search. */
export type VectorIndexKind =
  | 'flat'
  | 'hnsw'
  | 'bruteforce'
  | 'binary-flat'
  | 'ivf-flat'
  | 'ivf-pq'
  | 'diskann'
  | 'binary-ivf-flat'

/** The parameters of an HNSW graph. */
interface HnswDefinition {
  /** The maximum number of a vector's neighbours on the upper levels (HNSW's M). Level 0 allows twice as many. */
  readonly nlinks: number
  /** The number of candidates that an insertion keeps while it looks for neighbours. */
  readonly efConstruction: number
  /** The maximum number of vectors in one region, including deleted ones. */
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

/** The type of a vector's scalar field (`ScalarFieldType` in DingoDB). */
export type ScalarTypeName = DingoEnumName<(typeof SCALAR_TYPE_NAMES)[number]>

/** Whether `name` names a scalar type. It also accepts a number, for types that a newer DingoDB may add. */
export const isScalarTypeName = (name: unknown): name is ScalarTypeName =>
  typeof name === 'string' && (/^\d{1,9}$/.test(name) || SCALAR_TYPE_NAMES.some((typeName) => typeName === name))

/** A scalar field that the vectors of an index carry as metadata. */
export interface ScalarColumn {
  readonly key: string
  readonly type: ScalarTypeName
  /** Whether the field is required. DingoDB also stores it on its own, for filters (`enable_speed_up`). */
  readonly isSpedUp: boolean
}

/** The definition of the index that all regions of a vector table share (`VectorIndexParameter` in DingoDB's common.proto). */
export interface VectorIndexDefinition {
  readonly type: VectorIndexKind
  readonly metric: VectorMetric
  /** The number of components of each vector, which are bits for binary vectors. */
  readonly dimension: number
  /** The parameters of the graph. Only the type `hnsw` has them. */
  readonly hnsw?: HnswDefinition | undefined
  /** The declared scalar fields. If there are none, any scalar values are allowed. */
  readonly scalarSchema: readonly ScalarColumn[]
}

/** The largest dimension that DingoDB accepts. */
export const MAX_VECTOR_DIMENSION = 32_768

/** Whether the vectors are bits, eight to a byte, instead of numbers. */
export const isBinaryIndex = ({ type }: Pick<VectorIndexDefinition, 'type'>): boolean => type.startsWith('binary')

/** Returns the type that an index's schema declares for a scalar field, or undefined if it does not name the field. */
export const declaredScalarType = ({ scalarSchema }: VectorIndexDefinition, key: string): ScalarTypeName | undefined =>
  scalarSchema.find((column) => column.key === key)?.type

/** Returns whether DingoDB's search in this index compares all vectors, and so misses none. */
export const isExactIndex = ({ type }: Pick<VectorIndexDefinition, 'type'>): boolean =>
  ['flat', 'bruteforce', 'binary-flat'].includes(type)
