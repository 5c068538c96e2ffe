import { noBytes } from '#base/bytes/bytes'
import { bytesOfEscapedText } from '#base/strings/visible-text'
import { partitionIdOf, USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { timestampWallMs } from '#database/model/keys/timestamp'
import type { ColumnFamily, GetEngineResponse, KeyPlace as Place, TableFile } from '#proto/sandbox/inspection_pb'
import type { ClusterReader } from '../cluster-reader'
import { decodeStoredKey, keyViewOf, plainFormOf, type KeyView, type TableNames } from '../keys/key-view'
import { type KeyInput, possibleKeysOf } from '../keys/keyspace'
import { storeKeysOf, typedRowKeys } from '../keys/typed-key'
import { inspectNode } from '../nodes/inspect-node'
import { findRegionOfKey } from '../regions/region-of-key'

/** The state of a node's raw engine. Values that the engine does not report are undefined. */
export interface EngineView {
  readonly nodeId: number
  /** The wall time at which the state was read. */
  readonly takenAtMs: number
  /** The engine's name, such as `RocksDB`, `LevelDB` or `memory`. */
  readonly engine: string
  readonly directory: string | undefined
  readonly diskBytes: number | undefined
  readonly openSnapshots: number
  readonly openIterators: number
  readonly columnFamilies: ColumnFamilyView[]
  readonly writeAheadLog:
    | { readonly bytes: number; readonly files: Array<{ readonly name: string; readonly bytes: number }> }
    | undefined
  readonly runningCompactions: number | undefined
  readonly runningFlushes: number | undefined
  /** The totals of garbage collection, or undefined for a coordinator. */
  readonly oldVersions: RemovedVersionsView | undefined
  /** The storage library's own properties, under their native names. */
  readonly native: Record<string, string>
  /** The optional methods of a user's engine, and why its `describeFiles` has failed. */
  readonly userEngine?:
    | { readonly describeFiles: boolean; readonly compact: boolean; readonly filesError: string | undefined }
    | undefined
}

/** The old versions that a store has removed since it started, in the regions that it leads. */
interface RemovedVersionsView {
  /** The safe point as wall time; undefined before the first removal was due. */
  readonly safePointMs: number | undefined
  readonly removedVersions: number
  readonly removedBytes: number
}

/** A column family of a raw engine. Values that the engine does not report are undefined. */
export interface ColumnFamilyView {
  readonly name: string
  readonly estimatedEntries: number | undefined
  readonly liveBytes: number | undefined
  readonly storedBytes: number | undefined
  readonly memtable: {
    readonly activeBytes: number | undefined
    readonly activeEntries: number | undefined
    /** The number of memtables that take no more writes and wait for their flush. */
    readonly immutableCount: number | undefined
    readonly unflushedBytes: number | undefined
    /** The size at which a memtable is flushed. */
    readonly capacityBytes: number | undefined
  }
  /** The files by level, the oldest first in level 0. */
  readonly files: TableFileView[]
  /** The number of files in level 0, and of deeper levels that have files. `files` may be cut short. */
  readonly sortedRuns: { readonly firstLevelFiles: number; readonly levels: number }
  /** The size of the files that flushes and compactions have written since the node started. */
  readonly flushedBytes: number | undefined
  readonly compactedBytes: number | undefined
  readonly pendingCompactionBytes: number | undefined
  readonly blockCache: { readonly usedBytes: number | undefined; readonly capacityBytes: number | undefined }
}

/** A sorted table file (SSTable) of an LSM tree. */
export interface TableFileView {
  /** The file's name, such as `000012.sst`. */
  readonly name: string
  /** The file's level. Level 0 has the newest files. */
  readonly level: number
  readonly bytes: number
  /** The start of the file's key range `[smallestKey, largestKey]`, encoded as the engine stores it. */
  readonly smallestKey: Uint8Array
  readonly largestKey: Uint8Array
  /** The readable form of `smallestKey`, as `largestText` is of `largestKey`. */
  readonly smallestText: string
  readonly largestText: string
  /** The names of both ends, such as `people/ada`. An end is undefined if it is in a partition of no known table. */
  readonly endNames: readonly [first: string | undefined, last: string | undefined]
  /** The file's lowest sequence number. Sequence numbers are decimal strings, because they can exceed 2^53. */
  readonly smallestSequence: string | undefined
  readonly largestSequence: string | undefined
  /** The other column families in which a shared file begins and ends. The key of such an end is only a bound. */
  readonly otherFamilies?: readonly [first: string | undefined, last: string | undefined]
}

/** One stored form of a key in a column family, and the path that a lookup takes to it. */
export interface KeyPlace {
  readonly columnFamily: string
  /** The key as it is stored. In the family `default`, it has the MVCC encoding. */
  readonly storedKey: KeyView
  /** The first bytes of the value; undefined if there is none. */
  readonly value: Uint8Array | undefined
  /** The length of the whole value. */
  readonly valueBytes: number | undefined
  /** The wall time that `timestamp` encodes. */
  readonly versionAtMs: number | undefined
  /** The version as a decimal text; undefined in families without versions. */
  readonly timestamp: string | undefined
  readonly isDeletion: boolean
  /** The places that may have the key, in the order of a lookup; `file` is undefined for memory. */
  readonly path: Array<{ readonly file: string | undefined; readonly level: number; readonly hasKey: boolean }>
}

/** The places in which one node stores a key. */
export interface KeyLocation {
  readonly key: KeyView
  /** The stores with a replica of the region that contains the key; empty if there is no such region. */
  readonly storeIds: readonly number[]
  /** Whether the key's region uses MemEngine. Then the places are not in the raw engine that {@link readEngine} describes. */
  readonly isInMemEngine: boolean
  readonly places: readonly KeyPlace[]
}

/** A compaction can take minutes. */
const COMPACT_TIMEOUT_MS = 10 * 60_000

/** Reads the state of a node's raw engine. @throws SandboxError CLIENT_NOT_FOUND; the errors of the client */
export async function readEngine(reader: ClusterReader, nodeId: number): Promise<EngineView> {
  const { node, maps } = await inspectNode(reader, nodeId)
  return engineView(nodeId, reader.clock.wallTimeMs(), await node.engine(), maps.names)
}

/** Writes a node's memtables to files. @throws as {@link readEngine} */
export async function flushEngine(reader: ClusterReader, nodeId: number): Promise<void> {
  const { node } = await inspectNode(reader, nodeId)
  await node.flush()
}

/** Compacts one column family of a node, or all. @throws as {@link readEngine} */
export async function compactEngine(
  reader: ClusterReader,
  nodeId: number,
  columnFamily: string | undefined,
): Promise<void> {
  const { node } = await inspectNode(reader, nodeId)
  await node.compact(columnFamily, { timeoutMs: COMPACT_TIMEOUT_MS })
}

/** Finds where a node stores a key, by family. @throws SandboxError INVALID_ARGUMENT for a key that cannot be read */
export async function readKeyLocation(reader: ClusterReader, nodeId: number, input: KeyInput): Promise<KeyLocation> {
  const keys = [...storeKeysOf(reader.client, await possibleKeysOf(input, reader))]
  const { node, maps } = await inspectNode(reader, nodeId)
  const table = input.kind === 'table' ? maps.names.table(input.tableId) : undefined
  const typed = input.kind === 'table' && typeof input.text === 'string' ? input.text : ''
  const shownBytes = bytesOfEscapedText(typed)
  if (table && shownBytes) keys.push(reader.client.tables.keys(table).encode(shownBytes))
  // The node decides which key is meant, because the row may be deleted, or its region may have no leader.
  const found = await Promise.all(keys.map(async (key) => ({ key, places: (await node.locateKey(key)).places })))
  const stored = found.find(({ places }) => places.some(({ value, isDeletion }) => value !== undefined || isDeletion))
  // This throws for a key that does not fit the columns, which says more than "not found".
  if (stored === undefined && table?.rows !== undefined && typed !== '') typedRowKeys(table, typed)
  const { key = noBytes, places = [] } = stored ?? found[0] ?? {}
  const region = findRegionOfKey(maps.regions, key)
  return {
    key: keyViewOf(key, maps.names),
    storeIds: (region?.peers ?? []).map(({ storeId }) => storeId),
    isInMemEngine: region?.storeEngine === 'STORE_ENG_MEMORY',
    places: places.map((place) => placeView(place, maps.names)),
  }
}

function engineView(nodeId: number, takenAtMs: number, response: GetEngineResponse, names: TableNames): EngineView {
  const { writeAheadLog, oldVersions, userEngine } = response
  return {
    nodeId,
    takenAtMs,
    engine: response.engine,
    directory: response.directory,
    diskBytes: response.diskBytes,
    openSnapshots: response.openSnapshots,
    openIterators: response.openIterators,
    columnFamilies: response.columnFamilies.map((family) => familyView(family, names)),
    writeAheadLog: writeAheadLog && {
      bytes: writeAheadLog.bytes,
      files: writeAheadLog.files.map(({ name, bytes }) => ({ name, bytes })),
    },
    runningCompactions: response.runningCompactions,
    runningFlushes: response.runningFlushes,
    oldVersions: oldVersions && {
      safePointMs: oldVersions.safePoint === 0n ? undefined : timestampWallMs(oldVersions.safePoint),
      removedVersions: oldVersions.removedVersions,
      removedBytes: oldVersions.removedBytes,
    },
    native: response.native,
    userEngine: userEngine && {
      describeFiles: userEngine.describeFiles,
      compact: userEngine.compact,
      filesError: userEngine.filesError,
    },
  }
}

function familyView(family: ColumnFamily, names: TableNames): ColumnFamilyView {
  const { memtable } = family
  return {
    name: family.name,
    estimatedEntries: family.estimatedEntries,
    liveBytes: family.liveBytes,
    storedBytes: family.storedBytes,
    memtable: {
      activeBytes: memtable?.activeBytes,
      activeEntries: memtable?.activeEntries,
      immutableCount: memtable?.immutableCount,
      unflushedBytes: memtable?.unflushedBytes,
      capacityBytes: memtable?.capacityBytes,
    },
    files: family.files.map((file) => fileView(file, names)),
    sortedRuns: {
      firstLevelFiles: family.levels.find(({ level }) => level === 0)?.files ?? 0,
      levels: family.levels.filter(({ level, files }) => level > 0 && files > 0).length,
    },
    flushedBytes: family.flushedBytes,
    compactedBytes: family.compactedBytes,
    pendingCompactionBytes: family.pendingCompactionBytes,
    blockCache: {
      usedBytes: family.blockCacheUsedBytes,
      capacityBytes: family.blockCacheCapacityBytes,
    },
  }
}

function fileView({ name, level, smallestKey, largestKey, ...file }: TableFile, names: TableNames): TableFileView {
  const { firstFamily, lastFamily } = file
  const [first, last] = [firstFamily, lastFamily].map((family) => family && `[${family}]`)
  return {
    name,
    level,
    bytes: file.bytes,
    smallestKey,
    largestKey,
    smallestText: first ?? decodeStoredKey(smallestKey, names).text,
    largestText: last ?? decodeStoredKey(largestKey, names).text,
    endNames: [first ?? nameOfEnd(smallestKey, 0, names), last ?? nameOfEnd(largestKey, -1, names)],
    smallestSequence: file.smallestSequence?.toString(),
    largestSequence: file.largestSequence?.toString(),
    otherFamilies: [firstFamily, lastFamily],
  }
}

/**
 * Names an end of a file, without its timestamp. A deleted range can end at a bare partition id, which gets the name of its table.
 * @param offset -1 for the last key, because the id that ends a range is that of the next partition
 */
function nameOfEnd(storedKey: Uint8Array, offset: 0 | -1, names: TableNames): string | undefined {
  const key = plainFormOf(storedKey)
  const partitionId = partitionIdOf(key)
  if (partitionId === undefined) return keyViewOf(key, names).text
  const isBare = key.length === USER_KEY_OFFSET
  const id = partitionId + (isBare ? offset : 0)
  const table = names.tableOfPartition(id) ?? names.vectorTableOfPartition?.(id)
  return table && (isBare ? table.name : keyViewOf(key, names).text)
}

function placeView(place: Place, names: TableNames): KeyPlace {
  const { columnFamily, storedKey, value, valueBytes, timestamp, isDeletion } = place
  return {
    columnFamily,
    storedKey: columnFamily !== 'meta' ? decodeStoredKey(storedKey, names) : keyViewOf(storedKey, names),
    value,
    valueBytes: value === undefined ? undefined : valueBytes,
    versionAtMs: timestamp === undefined ? undefined : timestampWallMs(timestamp),
    timestamp: timestamp === undefined ? undefined : String(timestamp),
    isDeletion,
    path: place.path.map(({ file, level, hasKey }) => ({ file, level, hasKey })),
  }
}
