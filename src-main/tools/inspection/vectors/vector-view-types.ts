import type { VectorMatch, VectorRow } from '#database/model/vector-row'
import type { ReadCheck } from '#tools/inspection/comparison/check-read'

/** The query of a search: a row of the table, by id or name, or a vector. */
export type SearchSubject = { readonly id: bigint } | { readonly name: string } | { readonly values: readonly number[] }

/** A page of rows in id order, each with only the first components of its vector. */
export interface VectorPage {
  readonly rows: readonly VectorRow[]
  /** The id with which the next page begins; undefined after the last row. */
  readonly next: bigint | undefined
  /** Whether scalar values were left out, because reading them could crash a DingoDB node. */
  readonly lacksScalars: boolean
  /** What DingoDB does not guarantee for these rows. */
  readonly check?: ReadCheck | undefined
}

/** A row that was read or deleted. */
export interface VectorRowView {
  /** The row, or undefined if the table had none with this id. */
  readonly row: VectorRow | undefined
  /** Whether the row may have a `ttl` and `table_data` that were not read: DingoDB never returns `ttl`, and reading `table_data` can crash it. */
  readonly isPartial: boolean
}

/** The result of a search. */
export interface SimilarVectors {
  readonly waitsFor?: undefined
  /** The whole vector that was searched for. */
  readonly values: VectorRow['values']
  /** The row that was searched for, if any. It is not among `rows`. */
  readonly like: VectorRow | undefined
  /** The rows found, nearest first, each with only the first components of its vector. */
  readonly rows: readonly VectorMatch[]
  /** Whether scalar values were left out, because reading them could crash a DingoDB node. */
  readonly lacksScalars: boolean
}

/** The result of a search that a region cannot serve yet. A later call may succeed. */
export interface WaitingForRegion {
  readonly waitsFor: 'index' | 'leader'
}
