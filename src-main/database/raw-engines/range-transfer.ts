import type { KeyBounds } from '../model/key-range'

// Export and ingest copy the data of a region between nodes, also between different engines.
//
// An export is a stream of frames with checksums (range-stream/format.ts).
//
// An ingest replaces the exported range in the exported column families:
// 1. It first reads and checks the whole stream. If it is damaged, nothing changes.
// 2. Up to `atomicIngestBytes`, one batch replaces the range.
// 3. Above that, the first batch deletes the range and records the ingest, several batches write the data, and the last one
//    deletes the record. If this is interrupted, `incompleteIngests` returns the record. Either repeat the ingest, or delete
//    its data with `discardIncompleteIngest`.
//
// The caller must prevent reads of the range during an ingest.

/** The data that an export includes. */
export interface RangeSelection {
  /** The keys to export. Default: all. */
  readonly range?: KeyBounds | undefined
  /** The column families to export. Default: all. */
  readonly columnFamilies?: readonly string[] | undefined
}

/** Opens the stream of an exported range. An ingest calls it twice: to check the stream, and to apply it. */
export type RangeSource = () => AsyncIterable<Uint8Array>

export interface IngestOptions {
  /** The keys that the ingest may replace. A stream that reaches beyond them is refused with INVALID_ARGUMENT. */
  readonly within?: KeyBounds | undefined
}

export interface IngestResult {
  readonly range: KeyBounds
  readonly columnFamilies: readonly string[]
  readonly entries: number
  /** The total length of the keys and values. */
  readonly bytes: number
  /** Whether everything was written in one batch. */
  readonly atomic: boolean
}

/** An ingest that has not finished, so its range has only part of the data. */
export interface IncompleteIngest {
  readonly id: string
  readonly range: KeyBounds
  readonly columnFamilies: readonly string[]
}

/** The size up to which an ingest is written in one batch. A larger one takes several. */
export const atomicIngestBytes = 4 * 1024 * 1024
