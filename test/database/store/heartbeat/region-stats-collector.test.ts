import { afterEach, describe, expect, it, vi } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { MemoryDriver } from '#database/raw-engines/memory/memory-driver'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { RegionStatsCollector } from '#database/store/heartbeat/region-stats-collector'
import type { StoreMetaManager } from '#database/store/meta/store-meta-manager'
import { Storage } from '#database/store/storage'
import type { StoreContext } from '#database/store/store-node-options'
import { TestTimestamps } from '#test/database/engine/support/test-timestamps'
import { watchPages } from '#test/database/raw-engines/support/watch-pages'
import { testRegion, TestRegions, type TestRegion } from '../service/support/test-region'

const STORE_ID = 20_001
const bytes = (text: string) => new TextEncoder().encode(text)
const text = (value: Uint8Array | undefined) => value && new TextDecoder().decode(value)

let rawEngine: RawMemEngine | undefined
afterEach(() => rawEngine?.close())

/** A collector over an in-memory engine that counts the bytes read. */
async function setUp() {
  rawEngine = await RawMemEngine.open({ columnFamilies: ['meta'] })
  const counted = { bytes: 0 }
  watchPages(rawEngine, (page) => {
    for (const { key, value } of page) counted.bytes += key.length + value.length
  })
  const clock = new SimulatedClock()
  const timestamps = new TestTimestamps(() => clock.wallTimeMs())
  const engine = new RocksEngine({ env: { clock }, rawEngine, storeId: STORE_ID, timestamps })
  const regions = new TestRegions()
  const meta = {
    list: () => regions.list(),
    find: (regionId: number) => regions.find(regionId),
    regions: {
      find: (regionId: number) => regions.find(regionId),
    },
  } as unknown as StoreMetaManager
  const warnings: unknown[] = []
  const reported: number[] = []
  const storage = new Storage([engine])
  const figures = new RegionStatsCollector({
    env: { clock },
    meta,
    storage,
    report: (regionId: number) => reported.push(regionId),
    rawEngine,
    onWarning: (warning: unknown) => warnings.push(warning),
  } as unknown as StoreContext)
  return {
    counted,
    figures,
    warnings,
    reported,
    storage,
    async addRegion(id: number, start: string, end: string): Promise<TestRegion> {
      const region = regions.add({ ...testRegion(id, start, end), storeEngine: 'STORE_ENG_MONO_STORE' })
      await engine.addRegion(region, { voters: [STORE_ID], learners: [] })
      return region
    },
    async deleteKey({ id, epoch }: TestRegion, key: string) {
      const datum = { kind: 'delete-batch', keys: [bytes(key)] } as const
      await engine.asyncWrite({ regionId: id, epoch, readMode: 'local' }, datum)
    },
    async put({ id, epoch }: TestRegion, prefix: string, count: number, valueBytes: number) {
      const entries = Array.from({ length: count }, (_, at) => ({
        key: bytes(`${prefix}${String(at).padStart(8, '0')}`),
        value: new Uint8Array(valueBytes),
      }))
      await engine.asyncWrite({ regionId: id, epoch, readMode: 'local' }, { kind: 'put', entries })
    },
  }
}

describe('statistics of a region', () => {
  it('collects exact statistics of a small region', async () => {
    const { addRegion, put, figures } = await setUp()
    const region = await addRegion(1, 'wa', 'wz')
    await put(region, 'wk', 500, 100)
    await put(region, 'wk', 300, 100)
    await figures.refresh()
    const { keyCount, minKey, maxKey } = figures.find(1) ?? {}
    expect([keyCount, text(minKey), text(maxKey)]).toEqual([500, 'wk00000000', 'wk00000499'])
  })

  it('distinguishes current data from old versions', async () => {
    const { addRegion, put, figures } = await setUp()
    const region = await addRegion(1, 'wa', 'wz')
    for (let round = 0; round < 500; round += 1) await put(region, 'wk', 5, 400)
    await figures.refresh()
    const { currentBytes = 0, sizeBytes = 0 } = figures.find(1) ?? {}
    expect(sizeBytes).toBeGreaterThan(1_000_000)
    expect(currentBytes).toBeGreaterThan(2_000)
    expect(currentBytes).toBeLessThan(4_000)
    const large = await addRegion(2, 'xa', 'xz')
    await put(large, 'xk', 3, 1024 * 1024)
    await figures.refresh()
    expect(figures.find(2)?.currentBytes).toBe(figures.find(2)?.sizeBytes)
  })

  it('collects statistics without reading large values and their old versions', async () => {
    const { addRegion, put, deleteKey, figures, counted } = await setUp()
    const region = await addRegion(1, 'wa', 'wz')
    for (let round = 0; round < 4; round += 1) await put(region, 'wk', 3, 1024 * 1024)
    await deleteKey(region, 'wk00000001')
    counted.bytes = 0
    await figures.refresh()
    expect(figures.find(1)?.keyCount).toBe(2)
    expect(counted.bytes).toBeLessThan(1024)
  })

  it('estimates the statistics of a large region from a small part', async () => {
    const { addRegion, put, figures, counted } = await setUp()
    const region = await addRegion(1, 'wa', 'wz')
    await put(region, 'wk', 20_000, 400)
    counted.bytes = 0
    await figures.refresh()
    const { keyCount = 0, minKey, maxKey, sizeBytes = 0 } = figures.find(1) ?? {}
    expect(Math.abs(keyCount - 20_000)).toBeLessThan(1_000)
    expect([text(minKey), text(maxKey)]).toEqual(['wk00000000', 'wk00019999'])
    expect(counted.bytes).toBeLessThan(sizeBytes / 5)
  })

  it('does not read a region again until something was applied', async () => {
    const { addRegion, put, figures, counted } = await setUp()
    const region = await addRegion(1, 'wa', 'wz')
    await put(region, 'wk', 100, 100)
    await figures.refresh()
    counted.bytes = 0
    await figures.refresh()
    expect(counted.bytes).toBe(0)
    await put(region, 'wl', 1, 100)
    await figures.refresh()
    expect(figures.find(1)?.keyCount).toBe(101)
  })

  it('uses the counted bytes if the raw engine estimates 0, as RocksDB does for a few keys', async () => {
    const { addRegion, put, figures } = await setUp()
    await put(await addRegion(1, 'wa', 'wz'), 'wk', 3, 100)
    vi.spyOn(rawEngine!, 'approximateSize').mockResolvedValue(0)
    await figures.refresh()
    const { currentBytes, sizeBytes } = figures.find(1) ?? {}
    expect(currentBytes).toBeGreaterThan(300)
    expect(sizeBytes).toBe(currentBytes)
  })

  it.each([0, NaN, Infinity, -1, 0.25, 2 ** 64])(
    'gives a large value a size if the estimate is %d',
    async (estimate) => {
      const { addRegion, put, figures } = await setUp()
      await put(await addRegion(1, 'wa', 'wz'), 'wk', 1, 40_000)
      const spy = vi.spyOn(MemoryDriver.prototype, 'approximateSize').mockResolvedValue(estimate)
      await figures.refresh()
      spy.mockRestore()
      const { currentBytes, sizeBytes } = figures.find(1) ?? {}
      expect(currentBytes).toBeGreaterThan(30_000)
      expect(currentBytes).toBeLessThan(41_000)
      expect(sizeBytes).toBe(currentBytes)
    },
  )

  it('reports a region between two rounds after a split, but not after a small write', async () => {
    const { addRegion, put, figures, storage, reported } = await setUp()
    const region = await addRegion(1, 'wa', 'wz')
    const refreshChanged = () => {
      storage.noteChange(1)
      figures.refreshGrown()
      return figures.idle()
    }
    await put(region, 'wk', 100, 100)
    await figures.refresh()
    await put(region, 'wb', 5, 100)
    await refreshChanged()
    expect(reported).toEqual([])
    region.range = { start: bytes('wa'), end: bytes('wk') }
    region.epoch = { confVersion: 1, version: 2 }
    await refreshChanged()
    expect(reported).toEqual([1])
    expect(figures.find(1)?.keyCount).toBe(5)
  })

  it('collects statistics of many large regions in several rounds', async () => {
    const { addRegion, put, figures, warnings } = await setUp()
    for (let id = 1; id <= 130; id++) {
      const prefix = `w${String(id).padStart(3, '0')}`
      await put(await addRegion(id, prefix, `${prefix}~`), prefix, 3, 220_000)
    }
    await figures.refresh()
    const collected = () => Array.from({ length: 130 }, (_, at) => figures.find(at + 1)).filter((each) => each).length
    expect(collected()).toBe(128)
    await figures.refresh()
    expect(collected()).toBe(130)
    expect(warnings).toEqual([])
  })
})
