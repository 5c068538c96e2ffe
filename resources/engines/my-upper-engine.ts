// An Engine to start from: it keeps one replica of each region, and caches what was read. Change it, then try it:
//   dingo-sandbox engine test ./my-upper-engine.ts
//   dingo-sandbox cluster --add-engine ./my-upper-engine.ts

import type * as dingo from './upper-engine-types.d.ts'

const textOf = (key: Uint8Array) => key.join()

class CachedRegion {
  host: dingo.EngineHost
  /** Gives each write its turn and its timestamp, and saves the region's record with it. */
  region: dingo.MvccRegion
  cache = new Map<string, Uint8Array>()

  constructor(host: dingo.EngineHost, region: dingo.MvccRegion) {
    this.host = host
    this.region = region
  }

  write(context: dingo.EngineContext, datum: dingo.WriteDatum): Promise<dingo.WriteResult> {
    const { stage } = this.host
    const evict = () => stage(context, 'cache.evict', { cachedKeys: this.cache.size }, () => this.evict(datum))
    return this.region.write(context, datum, evict)
  }

  evict(datum: dingo.WriteDatum) {
    if ('entries' in datum) for (const { key } of datum.entries) this.cache.delete(textOf(key))
    if (datum.kind === 'delete-batch') for (const key of datum.keys) this.cache.delete(textOf(key))
    if (datum.kind === 'delete-range') this.cache.clear()
  }

  async get(context: dingo.EngineContext, rows: dingo.EngineReader, key: Uint8Array) {
    const { stage, settings } = this.host
    const cached = await stage(context, 'cache.lookup', { key }, () => this.cache.get(textOf(key)))
    if (cached !== undefined) return cached
    // A write between the read and the filling would leave an old value in the cache.
    return this.region.inOrder(async () => {
      const value = await rows.kvGet(key)
      const [newest] = await rows.versions({ start: key, end: new Uint8Array([...key, 0]) }, { limit: 1 })
      if (value === undefined || newest?.expiresAtMs !== undefined) return value
      await stage(context, 'cache.fill', { key, value })
      if (this.cache.size >= Number(settings['cachedKeys'] ?? 1000)) this.cache.clear()
      this.cache.set(textOf(key), value)
      return value
    })
  }
}

export default {
  name: 'my-upper-engine',
  // The tests try each of these settings. A small cache is full sooner.
  vary: { cachedKeys: [2, 1000] },

  createEngine(host): dingo.Engine {
    const regions = new Map<number, CachedRegion>()
    return {
      async addRegion(replica) {
        regions.set(replica.id, new CachedRegion(host, await host.mvcc.openRegion(replica)))
      },
      async removeRegion(regionId) {
        regions.delete(regionId)
      },
      deleteData: (replica) => host.mvcc.deleteRegion(replica),
      asyncWrite: (context, datum) => regions.get(context.regionId)!.write(context, datum),
      async newReader(context) {
        const region = regions.get(context.regionId)!
        const rows = host.mvcc.newReader(context)
        // The cache has only the newest values, so it cannot answer a read at an earlier timestamp.
        return {
          ...rows,
          kvGet: (key, ts) => (ts === undefined ? region.get(context, rows, key) : rows.kvGet(key, ts)),
        }
      },
      // This part is optional. Without it, old versions stay.
      collector: (regionId) => regions.get(regionId)!.region.collector,
      async close() {
        regions.clear()
      },
    }
  },
} satisfies dingo.UpperEngineModule
