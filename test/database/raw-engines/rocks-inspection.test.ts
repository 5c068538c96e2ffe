import { rm } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { RealDisk } from '#base/env/real'
import type { RocksColumnFamilyInspection, RocksInspection } from '#database/raw-engines/raw-engine-properties'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { parseCounters, parseLevelStats, parseSstFiles } from '#database/raw-engines/rocks/rocks-inspection'
import { hasCapability, requireCapabilityOfAll } from '#test/support/capabilities'
import { bytes, fillEngine, numberKey, putAll } from '#tools/workbench/conformance/conformance-context'
import { temporaryDirectory } from './support/fixtures'

describe('inspection of RocksDB', () => {
  let directory = ''
  let engine: RawRocksEngine
  requireCapabilityOfAll('rocksdb')
  beforeAll(async () => {
    if (!(await hasCapability('rocksdb'))) return
    directory = await temporaryDirectory()
    engine = await RawRocksEngine.open({ directory, disk: new RealDisk(), columnFamilies: ['alpha'] })
    await fillEngine(engine, 1000, 100)
    await engine.write(new RawWriteBatch().delete(numberKey(0)).deleteRange({ start: bytes('x'), end: bytes('y') }))
    await engine.flush()
    await fillEngine(engine, 500, 100)
    await engine.flush()
    await putAll(engine, { a: '1', b: '2' }, 'alpha')
    await engine.write(new RawWriteBatch().delete(bytes('c'), 'alpha'))
    await engine.get(numberKey(7))
  })
  afterAll(async () => {
    if (!(await hasCapability('rocksdb'))) return
    await engine.close()
    await rm(directory, { recursive: true })
  })

  const familyOf = (inspection: RocksInspection, name: string): RocksColumnFamilyInspection => {
    const found = inspection.columnFamilies.find((family) => family.name === name)
    if (found === undefined) throw new Error(`No family ${name}.`)
    return found
  }

  it("returns every column family, the engine's own last", async () => {
    const { columnFamilies } = await engine.inspect()
    expect(columnFamilies.map(({ name }) => name)).toEqual(['default', 'alpha', '__engine'])
  })

  it('returns table files with their level, size, keys and sequence numbers', async () => {
    const { files, levels } = familyOf(await engine.inspect(), 'default')
    expect(files).toHaveLength(2)
    // The first put is missing, because the same file has its delete.
    const first = files.find(({ smallestSequence }) => smallestSequence === 2n)
    expect(first).toMatchObject({ level: 0, smallestKey: numberKey(0), largestSequence: 1002n })
    expect(first?.largestKey).toEqual(bytes('y'))
    expect(levels).toHaveLength(7)
    expect(levels[0]).toMatchObject({ level: 0, files: 2, bytes: files.reduce((sum, file) => sum + file.bytes, 0) })
    expect(levels[6]).toEqual({ level: 6, files: 0, bytes: 0 })
  })

  it('returns details of memtables, cache and compaction', async () => {
    const inspection = await engine.inspect()
    const alpha = familyOf(inspection, 'alpha')
    expect(alpha.memtables).toMatchObject({
      activeEntries: 3,
      immutableCount: 0,
      flushPending: false,
    })
    expect(alpha.memtables.activeBytes).toBeGreaterThan(0)
    expect(alpha.files).toEqual([])
    const { blockCache, compaction, estimatedEntries } = familyOf(inspection, 'default')
    expect(blockCache.capacityBytes).toBeGreaterThan(1024 * 1024)
    expect(blockCache.usedBytes).toBeGreaterThan(0)
    expect(compaction).toMatchObject({ running: 0, runningFlushes: 0 })
    expect(estimatedEntries).toBeGreaterThan(900)
  })

  it('returns the write-ahead log', async () => {
    const { writeAheadLog } = await engine.inspect()
    expect(writeAheadLog.files.length).toBeGreaterThan(0)
    expect(writeAheadLog.bytes).toBeGreaterThan(0)
  })

  it('finds the file or the memtable that has a key', async () => {
    const place = await temporaryDirectory()
    const store = await RawRocksEngine.open({ directory: place, disk: new RealDisk() })
    const ends = { a: '', z: '' }
    await putAll(store, { ...ends, deepest: '1' })
    await store.flush()
    await store.compact()
    for (const key of ['older', 'newer']) {
      await putAll(store, { ...ends, [key]: '1' })
      await store.flush()
    }
    await putAll(store, { fresh: '1' })
    const found = ['fresh', 'newer', 'older', 'deepest', 'none'].map((key) => store.findPlace(bytes(key)))
    expect(await Promise.all(found)).toEqual(['memtable', 0, 1, 2, undefined])
    await store.close()
    await rm(place, { recursive: true })
  })

  it('compacts only the files of the given range, whose bounds need not be text', async () => {
    const place = await temporaryDirectory()
    const store = await RawRocksEngine.open({ directory: place, disk: new RealDisk() })
    for (const key of [0x81, 0x91, 0xa1].map((byte) => Uint8Array.of(byte))) {
      await store.write(new RawWriteBatch().put(key, key))
      await store.flush()
    }
    await store.compact({ range: { start: Uint8Array.of(0x90), end: Uint8Array.of(0xa0) } })
    const { levels } = familyOf(await store.inspect(), 'default')
    expect(levels.map(({ files }) => files).filter((count) => count > 0)).toEqual([2, 1])
    await store.close()
    await rm(place, { recursive: true })
  })
})

describe('parsers for RocksDB’s texts', () => {
  it('parses table files of several levels with unusual keys', () => {
    const text = [
      '--- level 0 --- version# 3 ---',
      " 7:1200[5 .. 9]['00FF' seq:5, type:1 .. 'FF' seq:9, type:15](0)",
      '--- level 6 --- version# 3 ---',
      " 3:99[1 .. 4]['61' seq:1, type:1 .. '' seq:4, type:0](0)",
      'something new',
    ].join('\n')
    expect(parseSstFiles(text)).toEqual([
      {
        number: 7,
        level: 0,
        bytes: 1200,
        smallestSequence: 5n,
        largestSequence: 9n,
        smallestKey: Uint8Array.from([0, 255]),
        largestKey: Uint8Array.from([255]),
      },
      {
        number: 3,
        level: 6,
        bytes: 99,
        smallestSequence: 1n,
        largestSequence: 4n,
        smallestKey: bytes('a'),
        largestKey: new Uint8Array(0),
      },
    ])
  })

  it('returns nothing for unknown texts', () => {
    for (const text of ['', 'nonsense', '--- level x ---\n 1:2[3 .. 4]']) {
      expect(parseSstFiles(text)).toEqual([])
      expect(parseLevelStats(text)).toEqual([])
      expect(parseCounters(text)).toEqual({})
    }
  })

  it('parses counters and skips histograms', () => {
    const text = 'rocksdb.block.cache.miss COUNT : 141\nrocksdb.db.get.micros P50 : 0.5 P95 : 1.0 COUNT : 3 SUM : 4\n'
    expect(parseCounters(text)).toEqual({ 'rocksdb.block.cache.miss': 141 })
  })
})
