import { rm } from 'node:fs/promises'
import { create } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { endOfPrefix, keyAfter, type KeyValue } from '#base/bytes/bytes'
import { RealDisk } from '#base/env/real'
import { realFolderAccess } from '#base/env/real/real-folder-access'
import { openRawEngine } from '#database/cluster/engines/open-raw-engine'
import { encodeVersionKey, TIMESTAMP_BYTES } from '#database/engine/mvcc/version-codec'
import { encodeLock, encodeWrite, lockKey } from '#database/engine/transactions/transaction-records'
import { COLUMN_FAMILIES } from '#database/raw-engines/column-family'
import { TableFile } from '#database/raw-engines/native-files/table-file'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { LockInfoSchema, Op, WriteInfoSchema } from '#proto/dingodb/store_pb'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { upTo } from '#test/support/turns'
import { openNodeFolders, type NodeFolder } from '#tools/folders/node-folder'
import { readRows, storedPairs } from '#tools/folders/stored-rows'

const ROWS = 4_000
const keys = upTo(ROWS).map((row) => new TextEncoder().encode(`x${String(row).padStart(40, '0')}`))
const shortValue = Uint8Array.of(1)
const commit = encodeWrite(create(WriteInfoSchema, { startTs: 1n, op: Op.Put, shortValue }))
const lockOf = (key: Uint8Array) => encodeLock(create(LockInfoSchema, { key, lockType: Op.Put, shortValue }))

type KeyWriter = (batch: RawWriteBatch, key: Uint8Array, row: number) => void

/**
 * Returns the folder of a store that has flushed a batch with some operations for each key.
 * @param later a second batch, which goes to files of its own or stays in the write-ahead log
 */
async function folderWith(
  write: KeyWriter,
  count = ROWS,
  later?: { write: KeyWriter; flush: boolean },
): Promise<NodeFolder> {
  const path = await temporaryDirectory()
  onTestFinished(() => rm(path, { recursive: true }))
  const options = { disk: new RealDisk(), directory: `${path}/data`, columnFamilies: COLUMN_FAMILIES.store }
  for (const step of [{ write, flush: true }, ...(later ? [later] : [])]) {
    const engine = await openRawEngine('rocksdb', options)
    const batch = new RawWriteBatch()
    for (const [row, key] of keys.slice(0, count).entries()) step.write(batch, key, row)
    await engine.write(batch)
    await engine.close({ flush: step.flush })
  }
  return (await openNodeFolders(realFolderAccess, path, () => undefined))[0]!
}

/** Reads all rows in pages, and returns the number of blocks that were decoded. */
async function blocksToRead(folder: NodeFolder, limit: number): Promise<number> {
  const readEntries = vi.spyOn(TableFile.prototype, 'readEntries')
  onTestFinished(() => readEntries.mockRestore())
  readEntries.mockClear()
  const hasCommitted = () => Promise.resolve(true)
  const options = {
    limit,
    keysOnly: false,
    nowMs: 0,
    hasCommitted,
    onDamage: () => Promise.reject(new Error('damage')),
  }
  const rows: KeyValue[] = []
  for (let start: Uint8Array = keys[0]!, hasMore = true; hasMore; start = keyAfter(rows.at(-1)!.key)) {
    const page = await readRows(folder, { start, end: keyAfter(keys.at(-1)!) }, options)
    rows.push(...page.rows)
    hasMore = page.hasMore
  }
  expect(rows.map(({ key }) => key).join()).toBe(keys.join())
  return readEntries.mock.calls.length
}

describe('reading a transactional table from a folder in pages', () => {
  it('does not pass the deleted locks of later rows for each page', async () => {
    const folder = await folderWith((batch, key) =>
      batch.put(encodeVersionKey(key, 2n), commit, 'write').delete(lockKey(key), 'lock'),
    )
    expect(await blocksToRead(folder, 100)).toBeLessThan(1.5 * (await blocksToRead(folder, ROWS)))
  })

  it('does not pass the collected commits of later rows for each page of locked rows', async () => {
    const folder = await folderWith((batch, key) =>
      batch.delete(encodeVersionKey(key, 2n), 'write').put(lockKey(key), lockOf(key), 'lock'),
    )
    expect(await blocksToRead(folder, 100)).toBeLessThan(1.5 * (await blocksToRead(folder, ROWS)))
  })
})

// TxnGcCompactionFilter and TxnEngineHelper::DoGcCoreTxn of dingo-store 246ef45d leave these states.
describe("a folder after DingoDB's garbage collection of September 2026", () => {
  const COUNT = 600
  /** Adds a commit whose value, the one byte `startTs`, is in the family `data`. */
  const putLong = (batch: RawWriteBatch, key: Uint8Array, startTs: bigint) =>
    putValue(batch, key, startTs).put(
      encodeVersionKey(key, startTs + 1n),
      encodeWrite(create(WriteInfoSchema, { startTs, op: Op.Put })),
      'write',
    )
  const putValue = (batch: RawWriteBatch, key: Uint8Array, startTs: bigint) =>
    batch.put(encodeVersionKey(key, startTs), Uint8Array.of(Number(startTs)), 'data')
  const putDeleteMark = (batch: RawWriteBatch, key: Uint8Array) =>
    batch.put(
      encodeVersionKey(key, 21n),
      encodeWrite(create(WriteInfoSchema, { startTs: 20n, op: Op.Delete })),
      'write',
    )

  /** Returns each row as its number and its value. Any damage fails the read. */
  async function rowsIn(folder: NodeFolder): Promise<string[]> {
    const { rows } = await readRows(
      folder,
      { start: keys[0]!, end: keyAfter(keys.at(-1)!) },
      {
        limit: ROWS,
        keysOnly: false,
        nowMs: 0,
        hasCommitted: () => Promise.resolve(false),
        onDamage: () => Promise.reject(new Error('damage')),
      },
    )
    return rows.map(({ key, value }) => `${Number(new TextDecoder().decode(key.subarray(1)))}=${value.join()}`)
  }

  it('has the same rows whichever old versions a replica has dropped, and whichever values it has left', async () => {
    const folder = await folderWith((batch, key, row) => {
      putLong(batch, key, 30n)
      if (row % 4 === 1) putLong(batch, key, 10n)
      if (row % 4 === 2) putValue(batch, key, 10n)
      if (row % 4 === 3) putLong(putValue(batch, key, 10n), key, 4n)
    }, COUNT)
    expect(await rowsIn(folder)).toEqual(upTo(COUNT).map((row) => `${row}=30`))
  })

  it('has no row for a value without a version, and no damage for a deleted row whose value has gone first', async () => {
    const folder = await folderWith((batch, key, row) => {
      if (row % 2 === 0) putValue(batch, key, 10n)
      else putDeleteMark(putLong(batch, key, 10n), key).delete(encodeVersionKey(key, 10n), 'data')
    }, COUNT)
    expect(await rowsIn(folder)).toEqual([])
  })

  it.each([true, false])('hides the versions under the range tombstone of each key (flushed: %s)', async (flush) => {
    // Of three rows, the first lives, the second is deleted, and the third is deleted and written again.
    const write: KeyWriter = (batch, key, row) => {
      putLong(batch, key, 10n)
      if (row % 3 > 0) putDeleteMark(batch, key)
      if (row % 3 === 2) putLong(batch, key, 30n)
    }
    const collect: KeyWriter = (batch, key, row) => {
      const start = encodeVersionKey(key, 21n)
      if (row % 3 > 0) batch.deleteRange({ start, end: endOfPrefix(start.subarray(0, -TIMESTAMP_BYTES)) }, 'write')
    }
    const folder = await folderWith(write, COUNT, { write: collect, flush })
    const expected = upTo(COUNT).flatMap((row) => (row % 3 === 1 ? [] : `${row}=${row % 3 === 0 ? 10 : 30}`))
    expect(await rowsIn(folder)).toEqual(expected)
    const versions: KeyValue[] = []
    const range = { start: keys[0]!, end: keyAfter(keys.at(-1)!) }
    for await (const pair of storedPairs(folder, 'write', range, () => Promise.resolve())) versions.push(pair)
    expect(versions).toHaveLength(expected.length)
  })
})
