/** The size of a region's vector index. */
export interface IndexCounts {
  /** The vectors that a search can find. */
  readonly count: number
  /** Deleted vectors that stay in the graph until the next build. DingoDB's `current_count` includes them. */
  readonly deletedCount: number
  readonly memoryBytes: number
}

/** The vector index of a region, as its leader has it. Other replicas have none. */
export interface RegionIndexState {
  /** Whether the index is ready. If not, searches and writes are refused. */
  readonly isReady: boolean
  /** Undefined while the index is not ready, and until a store of DingoDB has measured it. */
  readonly counts: IndexCounts | undefined
  /** The version of the region's epoch that the index fits; lower after a split, until the next build has ended. */
  readonly builtForVersion: number | undefined
  /** The progress of a running build, in vectors. `total` is undefined until they are counted. */
  readonly build: { readonly done: number; readonly total: number | undefined } | undefined
  /** Why the last build failed; empty from a store of DingoDB, which does not say. The store tries again. */
  readonly failure: string | undefined
}

/** A build of an index has counted the stored vectors and begins to add them, or has ended. */
export type IndexEvent =
  | { readonly kind: 'building'; readonly count: number }
  | { readonly kind: 'built'; readonly count: number; readonly durationMs: number }
  | { readonly kind: 'failed' }
