import { rm } from 'node:fs/promises'
import { create } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { keyAfter, type KeyValue } from '#base/bytes/bytes'
import { RealDisk } from '#base/env/real'
import { realFolderAccess } from '#base/env/real/real-folder-access'
import { openRawEngine } from '#database/cluster/engines/open-raw-engine'
import { encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { encodeLock, encodeWrite, lockKey } from '#database/engine/transactions/transaction-records'
import { COLUMN_FAMILIES } from '#database/raw-engines/column-family'
import { TableFile } from '#database/raw-engines/native-files/table-file'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { LockInfoSchema, Op, WriteInfoSchema } from '#proto/dingodb/store_pb'
import { temporaryDirectory } from '#test/database/raw-engines/support/fixtures'
import { upTo } from '#test/support/turns'
import { openNodeFolders, type NodeFolder } from '#tools/folders/node-folder'
import { readRows } from '#tools/folders/stored-rows'

const ROWS = 4_000
const keys = upTo(ROWS).map((row) => new TextEncoder().encode(`x${String(row).padStart(40, '0')}`))
const shortValue = Uint8Array.of(1)
const commit = encodeWrite(create(WriteInfoSchema, { startTs: 1n, op: Op.Put, shortValue }))
const lockOf = (key: Uint8Array) => encodeLock(create(LockInfoSchema, { key, lockType: Op.Put, shortValue }))

/** Returns the folder of a store that has flushed a batch with some operations for each key. */
async function folderWith(write: (batch: RawWriteBatch, key: Uint8Array) => void): Promise<NodeFolder> {
  const path = await temporaryDirectory()
  onTestFinished(() => rm(path, { recursive: true }))
  const options = { disk: new RealDisk(), directory: `${path}/data`, columnFamilies: COLUMN_FAMILIES.store }
  const engine = await openRawEngine('rocksdb', options)
  const batch = new RawWriteBatch()
  for (const key of keys) write(batch, key)
  await engine.write(batch)
  await engine.close({ flush: true })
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
