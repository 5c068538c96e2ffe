// The work inside a raw engine, as nodes report it and screens show it.

/** A flush or compaction that has ended. A `move` is a compaction that gives files another level without rewriting them. */
export interface EngineJob {
  readonly kind: 'flush' | 'compaction' | 'move'
  readonly columnFamily: string
  /** Whether a call of `flush` or `compact` is known to have begun it. */
  readonly isManual: boolean
  /** The wall time at which it ended. */
  readonly endedAtMs: number
  /** The numbers of the table files that it read. A flush reads only memtables. */
  readonly inputFiles: readonly number[]
  readonly outputFiles: readonly number[]
  readonly outputLevel: number
  /** The bytes that it wrote. These and the entries are 0 for a move. */
  readonly outputBytes: number
  readonly inputEntries: number
  readonly outputEntries: number
}

/** The two ways to read a row: with its exact stored key, or with an iterator that finds the first key of a range. */
export type ReadWay = 'point-read' | 'seek'

/** What a read does in one place. `absent` is for the memtable, and `read` for a block without the wanted version. */
export type ReadOutcome =
  | 'found'
  | 'absent'
  | 'read'
  | 'out-of-range'
  | 'filtered'
  | 'false-positive'
  | 'filtered-or-read'
  | 'not-reached'
  | 'unknown'

/** A data block of a table file. */
export interface TableBlock {
  /** Its position among the file's `count` blocks, from 1. */
  readonly number: number
  readonly count: number
  readonly offset: number
  readonly bytes: number
}

/** The memtables or a table file, with the work of both ways in it. */
export interface ReadPlace {
  /** The number of the file; missing for the memtables. */
  readonly file?: number
  readonly level: number
  /** Missing if the range has no key, so that there is nothing to ask for. */
  readonly pointRead?: ReadOutcome
  readonly seek: ReadOutcome
  /** The block at which the seek arrives. */
  readonly block?: TableBlock
}

/** The work of a seek for the first key of a range, and of a point read of that key. */
export interface ReadPath {
  readonly key: Uint8Array | undefined
  /** The memtables, each file of level 0, and the nearest file of each deeper level. */
  readonly places: readonly ReadPlace[]
  /** The data blocks that the engine has counted; undefined if other reads disturbed the count. */
  readonly pointReadBlocks: number | undefined
  readonly seekBlocks: number | undefined
}
