// The interface of the flat index and of HNSW. docs/guide/11-vectors.md explains both.
import type { HnswDefinition } from '../model/vector-index'
import type { IndexedValues } from './distance'
import type { HnswGraph } from './hnsw-graph'
import type { SlotOptions, VectorSlots } from './vector-slots'

/** How an index is built. A `VectorIndexDefinition` fits. */
export interface VectorIndexOptions extends SlotOptions {
  /** The parameters of the HNSW graph. Without them, the index is flat. */
  readonly hnsw?: Pick<HnswDefinition, 'nlinks' | 'efConstruction'> | undefined
  /** Decides, together with its id, which levels of HNSW a vector is on. Default: 0. */
  readonly seed?: number
}

/** The options of a search. */
export interface IndexSearch {
  /** The most results to return. May be `Infinity`. */
  readonly k: number
  /** How many results HNSW keeps while it searches, at least `k`. More finds more and takes longer. Default: 10. */
  readonly ef?: number | undefined
  /**
   * Makes it a range search: compares all vectors, and returns the first `k` with a distance below the radius. They come by
   * id, or in the order of insertion from a flat index without `exact`.
   */
  readonly radius?: number | undefined
  /** Compares all vectors, and orders equal distances by id, like DingoDB's `use_brute_force`. */
  readonly exact?: boolean | undefined
  /** Only ids that it accepts are returned. The search still returns `k` results if that many match. */
  readonly filter?: ((id: bigint) => boolean) | undefined
  /** Receives each step. Neither it nor the filter may use the index. */
  readonly observer?: ((step: IndexSearchStep) => void) | undefined
}

/** A result of a search. */
export interface FoundVector {
  readonly id: bigint
  readonly distance: number
}

/** A step of a search. A search that compares all vectors reports only `distance`, `skip` and `stop`. */
export type IndexSearchStep =
  /** The search of a level starts at this vector. */
  | { readonly kind: 'enter'; readonly level: number; readonly id: bigint; readonly distance: number }
  /** One hop: the search goes through the neighbours of this vector. */
  | { readonly kind: 'look'; readonly level: number; readonly id: bigint; readonly neighbours: readonly bigint[] }
  | { readonly kind: 'distance'; readonly id: bigint; readonly distance: number }
  /** The search follows a link. On level 0, `from` can be any vector that it has looked at before. */
  | { readonly kind: 'move'; readonly level: number; readonly from: bigint; readonly to: bigint }
  /** On level 0: the vector is worth a look, is among the `ef` nearest so far, or no longer is. */
  | { readonly kind: 'candidate' | 'result' | 'drop'; readonly id: bigint }
  | { readonly kind: 'skip'; readonly id: bigint; readonly reason: 'deleted' | 'filter' | 'visited' }
  /** The last step, with the totals. */
  | { readonly kind: 'stop'; readonly reason: SearchStopReason; readonly hops: number; readonly distances: number }

/** `no-nearer`: the nearest candidate is farther than all results. */
export type SearchStopReason = 'no-nearer' | 'no-candidates' | 'compared-all'

/** The vectors of an index, and for HNSW their links. */
export interface IndexContents {
  readonly slots: VectorSlots
  readonly graph?: HnswGraph
}

/** Finds the vectors that are nearest to a query. The same calls give the same results on every machine. */
export interface VectorIndex {
  readonly options: VectorIndexOptions
  /** Vectors that a search can return. */
  readonly count: number
  /** Deleted vectors that searches still pass through in HNSW; always 0 in a flat index. DingoDB's `current_count` includes them. */
  readonly deletedCount: number
  /** Bytes of all typed arrays. */
  readonly memoryBytes: number
  /** Details that a search does not report. Read-only, and valid until the index changes. */
  readonly contents: IndexContents
  /** Adds a copy of the vector, or overwrites the one with this id. @throws SandboxError INTERNAL for a wrong length */
  add(id: bigint, values: IndexedValues): void
  /** @returns whether the index had the vector */
  delete(id: bigint): boolean
  has(id: bigint): boolean
  /**
   * Returns the nearest first. Equal distances come by id; in a flat index in the order of insertion, which is reversed for
   * inner product and cosine, as in DingoDB. @throws SandboxError INTERNAL for a wrong length
   */
  search(query: IndexedValues, search: IndexSearch): FoundVector[]
}
