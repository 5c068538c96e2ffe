import { compareBytes } from '#base/bytes/bytes'
import { lowerBound } from '#base/collections'
import type { TableFileView } from '#tools/inspection/engines/engine'
import type { KeySegment } from '#tools/inspection/keys/key-line'

type FileRange = Pick<TableFileView, 'smallestKey' | 'largestKey'>

/** An axis that maps stored keys to positions from 0 (left) to 1. */
export interface KeyAxis {
  position(key: Uint8Array): number
  /** Returns a file's span, which contains the positions of exactly the keys in its range. */
  rangeOf(file: FileRange): { readonly left: number; readonly width: number }
}

/** The point on the key axis at which a table begins. */
export interface TableStart {
  readonly name: string
  /** A key that sorts before all stored keys of the table. */
  readonly start: Uint8Array
}

/** The relative widths of the parts of the axis. Where no file has keys, little room is needed. */
const FILE_BOUNDARY_WIDTH = 0.15
const COVERED_GAP_WIDTH = 1
const EMPTY_TABLE_WIDTH = 0.5
const EMPTY_GAP_WIDTH = 0.1

/**
 * Builds an ordinal key axis. It shows the order of keys rather than their distance, so that files visibly overlap even
 * if their keys are close. The first and last key of each file get their own slots.
 */
export function keyAxis(files: readonly FileRange[], tables: readonly TableStart[]): KeyAxis {
  const all = [...files.flatMap((file) => [file.smallestKey, file.largestKey]), ...tables.map(({ start }) => start)]
  const known = all.sort(compareBytes).filter((key, at) => at === 0 || compareBytes(key, all[at - 1] ?? key) !== 0)
  const rank = (key: Uint8Array): number => lowerBound(known, (boundaryKey) => compareBytes(boundaryKey, key) < 0)
  const isBoundaryKey = (key: Uint8Array, at: number) => at < known.length && compareBytes(known[at] ?? key, key) === 0

  /** The change in the number of covering files at each boundary key. */
  const changes = new Array<number>(known.length).fill(0)
  const addDelta = (key: Uint8Array, delta: number) => (changes[rank(key)] = (changes[rank(key)] ?? 0) + delta)
  for (const { smallestKey, largestKey } of files) {
    addDelta(smallestKey, 1)
    addDelta(largestKey, -1)
  }
  const tableStartRanks = new Set(tables.map(({ start }) => rank(start)))
  const fileBoundaryRanks = new Set(files.flatMap((file) => [rank(file.smallestKey), rank(file.largestKey)]))
  /** The left and the right edge of each boundary key, in turn. */
  const edges: number[] = []
  let totalWidth = EMPTY_GAP_WIDTH
  let coveringFileCount = 0
  for (const [index, delta] of changes.entries()) {
    edges.push(totalWidth, (totalWidth += fileBoundaryRanks.has(index) ? FILE_BOUNDARY_WIDTH : 0))
    coveringFileCount += delta
    const isEmptyTable = tableStartRanks.has(index) && (tableStartRanks.has(index + 1) || index === known.length - 1)
    totalWidth += coveringFileCount > 0 ? COVERED_GAP_WIDTH : isEmptyTable ? EMPTY_TABLE_WIDTH : EMPTY_GAP_WIDTH
  }
  const left = (index: number) => (edges[2 * index] ?? totalWidth) / totalWidth
  const right = (index: number) => (index < 0 ? 0 : (edges[2 * index + 1] ?? totalWidth) / totalWidth)

  return {
    position: (key) => {
      const at = rank(key)
      // Keep the position away from the ends of the blocks, where their labels are.
      if (isBoundaryKey(key, at)) return left(at) + (right(at) - left(at)) * (0.5 + 0.4 * Math.sign(changes[at] ?? 0))
      const from = right(at - 1)
      const to = left(at)
      return from + (to - from) * interpolateKey(known[at - 1], known[at], key)
    },
    rangeOf: ({ smallestKey, largestKey }) => {
      const from = left(rank(smallestKey))
      return { left: from, width: right(rank(largestKey)) - from }
    },
  }
}

/** Interpolates a key between two others by their first differing bytes. Returns 0.05 to 0.95. */
function interpolateKey(low: Uint8Array | undefined, high: Uint8Array | undefined, key: Uint8Array): number {
  if (low === undefined || high === undefined) return 0.5
  let prefixLength = 0
  while (low[prefixLength] === high[prefixLength] && prefixLength < low.length) prefixLength += 1
  const [from, to, value] = [low, high, key].map((bytes) =>
    [0, 1, 2, 3].reduce((sum, step) => sum * 256 + (bytes[prefixLength + step] ?? 0), 0),
  ) as [number, number, number]
  return to === from ? 0.5 : Math.min(0.95, Math.max(0.05, (value - from) / (to - from)))
}

/** The length of the namespace and the partition id, with which all keys of a partition begin. */
const PARTITION_BYTES = 9
/** The marker byte that follows each full group of eight bytes in a stored key. */
const MARKER = 0xff

/** Returns the tables that have a replica on a store, in key order. */
export function tableStarts(segments: readonly KeySegment[], storeId: number): readonly TableStart[] {
  const tables: TableStart[] = []
  for (const { name, tableName = name, startKey, storeIds } of segments) {
    if (!storeIds.includes(storeId) || tables.at(-1)?.name === tableName) continue
    const partition = startKey.bytes.subarray(0, PARTITION_BYTES)
    tables.push({
      name: tableName,
      start: Uint8Array.from([...partition.subarray(0, 8), MARKER, ...partition.subarray(8)]),
    })
  }
  return tables
}
