import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { RealDisk } from '#base/env/real'
import { TracedLookups } from '#database/cluster/node/inspection/traced-lookups'
import { MvccStore } from '#database/engine/mvcc/mvcc-store'
import { encodeVersionKey, versionRange } from '#database/engine/mvcc/version-codec'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { requireCapabilityOfAll } from '#test/support/capabilities'
import { bytes } from '#tools/workbench/conformance/conformance-context'
import { temporaryDirectory } from './support/fixtures'

let lastTs = 0n
function batchOf(keys: readonly string[]): RawWriteBatch {
  const batch = new RawWriteBatch()
  for (const key of keys) batch.put(encodeVersionKey(bytes(key), (lastTs += 1n)), bytes(`value of ${key};`.padEnd(100)))
  return batch
}

function tracing(engine: RawEngine) {
  const store = new MvccStore(engine)
  // A time before all flushes would make each path look changed.
  const lookups = new TracedLookups(engine, { wallTimeMs: () => nowMs.value })
  const nowMs = { value: Infinity }
  const get = (key: string, traceId: string) => store.getStored(bytes(key), undefined, { traceIds: [traceId] })
  return { store, lookups, get, nowMs }
}

describe('the path of a read in RocksDB', () => {
  let directory = ''
  let engine: RawRocksEngine
  requireCapabilityOfAll('rocksdb')
  beforeEach(async () => {
    lastTs = 0n
    directory = await temporaryDirectory()
    engine = await RawRocksEngine.open({ directory, disk: new RealDisk() })
  })
  afterEach(async () => {
    await engine.close()
    await rm(directory, { recursive: true })
  })

  async function addFile(...keys: string[]): Promise<void> {
    await engine.write(batchOf(keys))
    await engine.flush()
  }
  async function explain(key: string) {
    const path = await engine.explainRead(versionRange(bytes(key), undefined))
    return { ...path, outcomes: path?.places.map(({ pointRead, seek }) => `${pointRead} | ${seek}`) }
  }
  const manyKeys = (step: number) => Array.from({ length: 2_000 / step }, (_, at) => `k${1_000 + at * step}`)

  it('skips files by range and filter in a point read, while a seek reads a block of each', async () => {
    await addFile('ada', 'eve')
    await engine.compact()
    await addFile('abe', 'zoe')
    await addFile('x', 'y')
    await addFile('a', 'ab')
    expect(await explain('ada')).toMatchObject({
      outcomes: [
        'absent | absent',
        'out-of-range | out-of-range',
        'out-of-range | read',
        'filtered | read',
        'found | found',
      ],
      pointReadBlocks: 1,
      seekBlocks: 3,
    })
  })

  it('ends a point read in the memtable, but not a seek', async () => {
    await addFile('ada', 'eve')
    await engine.write(batchOf(['ada']))
    const outcomes = ['found | found', 'not-reached | read']
    expect(await explain('ada')).toMatchObject({ outcomes, pointReadBlocks: 0, seekBlocks: 1 })
  })

  it('has no point read for a missing key', async () => {
    await addFile('ada', 'eve')
    const outcomes = ['undefined | absent', 'undefined | read']
    expect(await explain('bob')).toMatchObject({ outcomes, pointReadBlocks: undefined, seekBlocks: 1 })
  })

  it('knows that RocksDB asks the filters of up to three files without a look at their ranges', async () => {
    await addFile('abe', 'zoe')
    await addFile('ada', 'eve')
    await addFile('x', 'y')
    const { outcomes, key = bytes('') } = await explain('ada')
    expect(outcomes).toEqual(['absent | absent', 'filtered | read', 'found | found', 'not-reached | read'])
    expect(await engine.findPlace(key)).toBe(0)
  })

  it('names the block that has the row, and tells a filter that was wrong', async () => {
    await addFile(...manyKeys(1))
    await engine.compact()
    await addFile(...manyKeys(2))
    const cases = [
      ['k1001', 'filtered', 1, 2],
      ['k1401', 'filtered', 1, 2],
      // The newer file's filter is wrong about this key.
      ['k1155', 'false-positive', 2, 2],
      // This key ends a block of one file, and falls between two blocks of the other.
      ['k1129', 'filtered', 1, 4],
    ] as const
    for (const [key, ...expected] of cases) {
      const { places = [], pointReadBlocks, seekBlocks } = await explain(key)
      const [, newer, { file, block, pointRead } = {}] = places
      const content = await readFile(join(directory, `${String(file).padStart(6, '0')}.sst`))
      const start = block?.offset ?? 0
      expect(content.subarray(start, start + (block?.bytes ?? 0)).includes(`value of ${key};`)).toBe(true)
      expect([pointRead, newer?.pointRead, pointReadBlocks, seekBlocks]).toEqual(['found', ...expected])
    }
  })

  it('records that the first get of a key seeks, and the second is a point read', async () => {
    await addFile('ada')
    const { lookups, get } = tracing(engine)
    await get('ada', 'first')
    await get('ada', 'second')
    expect(await lookups.explain('first')).toMatchObject({ way: 'seek', hasChanged: false })
    expect(await lookups.explain('second')).toMatchObject({ way: 'point-read', hasChanged: false })
    expect(await lookups.explain('other')).toEqual({ engine: 'RocksDB' })
  })

  it('says if the row or the files changed before it was asked, and keeps an earlier answer', async () => {
    const { store, lookups, get, nowMs } = tracing(engine)
    await store.write(batchOf(['ada', 'eve']))
    await get('ada', 'overwritten')
    nowMs.value = 1
    await get('eve', 'flushed')
    await get('eve', 'asked')
    const answer = await lookups.explain('asked')
    await store.write(batchOf(['ada']))
    await engine.flush()
    const later = await Promise.all(['overwritten', 'flushed', 'asked'].map((traceId) => lookups.explain(traceId)))
    expect(later).toMatchObject([{ hasChanged: true }, { hasChanged: true }, { ...answer, hasChanged: false }])
  })
})

it('knows only the way of a get in another raw engine', async () => {
  const { lookups, get } = tracing(RawMemEngine.withoutDisk([]))
  await get('ada', 'trace')
  expect(await lookups.explain('trace')).toEqual({ engine: 'memory', way: 'seek' })
})
