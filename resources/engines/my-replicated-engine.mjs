// An Engine to start from: RaftKvEngine replicates its regions, and each leader caches what was read. Change it, then try it:
//   dingo-sandbox engine test ./my-replicated-engine.mjs
//   dingo-sandbox cluster --add-engine ./my-replicated-engine.mjs

// A key can leave the region in a split, change elsewhere, and return in a merge. Both raise the region's version.
const textOf = ({ epoch }, key) => `${epoch.version}:${key.join()}`

class RegionCache {
  values = new Map()
  isLeader = false
  writesInFlight = 0
  /** Grows whenever a value that is being read may become outdated. */
  changes = 0

  constructor(host) {
    this.host = host
  }

  clear() {
    this.changes += 1
    this.values.clear()
  }

  evict(context, datum) {
    this.changes += 1
    if ('entries' in datum) for (const { key } of datum.entries) this.values.delete(textOf(context, key))
    if (datum.kind === 'delete-batch') for (const key of datum.keys) this.values.delete(textOf(context, key))
    if (datum.kind === 'delete-range') this.values.clear()
  }

  async write(context, raft, datum) {
    this.writesInFlight += 1
    try {
      await this.host.stage(context, 'cache.evict', { cachedKeys: this.values.size }, () => this.evict(context, datum))
      return await raft.asyncWrite(context, datum)
    } finally {
      this.writesInFlight -= 1
    }
  }

  async get(context, rows, key) {
    const { stage, settings } = this.host
    const cached = await stage(context, 'cache.lookup', { key }, () => this.values.get(textOf(context, key)))
    if (cached !== undefined) return cached
    const { changes, writesInFlight } = this
    const value = await stage(context, 'cache.miss', { key }, () => rows.kvGet(key))
    const [newest] = await rows.versions({ start: key, end: new Uint8Array([...key, 0]) }, { limit: 1 })
    if (value === undefined || newest?.expiresAtMs !== undefined) return value
    // A write that overlaps the read would leave an old value in the cache.
    if (writesInFlight > 0 || changes !== this.changes) return value
    if (this.values.size >= Number(settings['cachedKeys'] ?? 1000)) this.values.clear()
    this.values.set(textOf(context, key), value)
    return value
  }
}

export default {
  name: 'my-replicated-engine',
  replicated: true,

  createEngine(host) {
    const caches = new Map()
    const raft = host.createRaftKvEngine({
      onLeadershipChange(regionId, isLeader) {
        const cache = caches.get(regionId)
        cache.isLeader = isLeader
        // The writes of other leaders do not pass through this store's Engine.
        cache.clear()
      },
    })
    return {
      ...raft,
      async addRegion(replica) {
        caches.set(replica.id, new RegionCache(host))
      },
      async removeRegion(regionId) {
        caches.delete(regionId)
      },
      asyncWrite: (context, datum) => caches.get(context.regionId).write(context, raft, datum),
      async newReader(context) {
        const cache = caches.get(context.regionId)
        // This proves that the store still leads the region. Even a read from the cache needs that.
        const rows = await host.stage(context, 'leader.prove', {}, () => raft.newReader(context))
        // In the read mode `local`, followers answer, too. Nothing would evict their values.
        if (!cache.isLeader) return rows
        // The cache has only the newest values, so it cannot answer a read at an earlier timestamp.
        const isCached = (keys, ts) => keys.length === 1 && ts === undefined
        return {
          ...rows,
          kvGet: (key, ts) => (isCached([key], ts) ? cache.get(context, rows, key) : rows.kvGet(key, ts)),
          // Several keys must come from one moment, so they are read together.
          kvBatchGet: async (keys, ts) =>
            isCached(keys, ts) ? [await cache.get(context, rows, keys[0])] : rows.kvBatchGet(keys, ts),
        }
      },
    }
  },
}
