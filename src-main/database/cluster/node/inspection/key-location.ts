import type { MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { decodeValue, encodeKey, versionRange, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { decodeWrite, transactionFamilies } from '#database/engine/transactions/transaction-records'
import { defaultColumnFamily } from '#database/raw-engines/column-family'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { KeyPosition, RocksColumnFamilyInspection } from '#database/raw-engines/raw-engine-properties'
import { Op } from '#proto/dingodb/store_pb'
import type { KeyPlaceSchema, LookupStepSchema } from '#proto/sandbox/inspection_pb'
import { inspectFiles, sstFileName } from './engine-inspection'

const MAX_VALUE_BYTES = 4096

type PlaceMessage = MessageInitShape<typeof KeyPlaceSchema>
type StepMessage = MessageInitShape<typeof LookupStepSchema>

/**
 * Finds a key in each column family. In `default`, which uses the MVCC encoding, it finds the
 * newest version.
 * @throws SandboxError ENGINE_*
 */
export async function locateKey(rawEngine: RawEngine, key: Uint8Array, clock: Clock): Promise<PlaceMessage[]> {
  const { inspection } = await inspectFiles(rawEngine, clock)
  const pathIn = async (columnFamily: string, storedKey: Uint8Array) => {
    const family = inspection?.columnFamilies.find(({ name }) => name === columnFamily)
    if (family === undefined) return []
    const position = rawEngine.supports.inspection ? await rawEngine.findPlace(storedKey, { columnFamily }) : undefined
    return lookupPath(family, storedKey, position)
  }
  const places: PlaceMessage[] = []
  for (const columnFamily of rawEngine.columnFamilies) {
    const place =
      columnFamily === defaultColumnFamily
        ? ((await readNewestVersion(rawEngine, key)) ?? { storedKey: encodeKey(key) })
        : columnFamily === transactionFamilies.write
          ? await readNewestCommit(rawEngine, key)
          : await readPlainValue(rawEngine, columnFamily, key)
    if (place !== undefined) places.push({ ...place, columnFamily, path: await pathIn(columnFamily, place.storedKey) })
  }
  return places
}

interface FoundValue {
  readonly storedKey: Uint8Array
  readonly value?: Uint8Array
  readonly valueBytes?: number
  readonly timestamp?: bigint
  readonly isDeletion?: boolean
}

async function readNewestVersion(rawEngine: RawEngine, key: Uint8Array): Promise<FoundValue | undefined> {
  const iterator = rawEngine.iterate({ range: versionRange(key, undefined), limit: 1 })
  try {
    const entry = await iterator.next()
    if (entry === undefined) return undefined
    const { kind, value } = decodeValue(entry.value)
    const timestamp = versionTimestamp(entry.key)
    if (kind === 'delete') return { storedKey: entry.key, timestamp, isDeletion: true }
    return { storedKey: entry.key, timestamp, ...truncatedValue(value) }
  } finally {
    await iterator.close()
  }
}

/** Finds the record of the last transaction that has changed the key. Its value is that record, not the row. */
async function readNewestCommit(rawEngine: RawEngine, key: Uint8Array): Promise<FoundValue | undefined> {
  const iterator = rawEngine.iterate({ range: versionRange(key, undefined), columnFamily: transactionFamilies.write })
  try {
    for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next()) {
      const { op } = decodeWrite(entry.value)
      const version = { storedKey: entry.key, timestamp: versionTimestamp(entry.key) }
      if (op === Op.Delete) return { ...version, isDeletion: true }
      if (op === Op.Put) return { ...version, ...truncatedValue(entry.value) }
    }
    return undefined
  } finally {
    await iterator.close()
  }
}

async function readPlainValue(
  rawEngine: RawEngine,
  columnFamily: string,
  key: Uint8Array,
): Promise<FoundValue | undefined> {
  const value = await rawEngine.get(key, { columnFamily })
  return value === undefined ? undefined : { storedKey: key, ...truncatedValue(value) }
}

const truncatedValue = (value: Uint8Array) => ({
  value: value.subarray(0, MAX_VALUE_BYTES),
  valueBytes: value.length,
})

/** Returns where RocksDB looks for a key: the memtables, level 0's files newest first, then one file per level. */
function lookupPath(
  { memtables, files }: RocksColumnFamilyInspection,
  storedKey: Uint8Array,
  position: KeyPosition | undefined,
): StepMessage[] {
  // A memtable whose entries were not counted may have the key.
  const mayBeInMemory = memtables.activeEntries !== 0 || (memtables.immutableCount ?? 0) > 0
  const coveringFiles = files
    .filter(
      ({ smallestKey, largestKey }) =>
        compareBytes(smallestKey, storedKey) <= 0 && compareBytes(storedKey, largestKey) <= 0,
    )
    .sort((left, right) => left.level - right.level || right.number - left.number)
  return [
    ...(mayBeInMemory ? [{ hasKey: position === 'memtable' }] : []),
    ...coveringFiles.map((file, at) => ({ file: sstFileName(file), level: file.level, hasKey: position === at })),
  ]
}
