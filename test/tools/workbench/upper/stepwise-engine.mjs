// The template of an Engine, but with the single steps of `mvcc` instead of `openRegion`, so that each can get a mistake.

const MAX_CACHED_KEYS = 1000
const textOf = (key) => key.join()

class CachedRegion {
  cache = new Map()
  queue = Promise.resolve()

  constructor(host, replica, record) {
    this.host = host
    this.replica = replica
    this.record = record
    this.collector = host.mvcc.newCollector(replica, () => this.record, this.write.bind(this))
  }

  /** Runs one piece of work after another. This order takes the place of the Raft log. */
  inOrder(work) {
    const result = this.queue.then(work)
    this.queue = result.catch(() => undefined) // The caller gets the error.
    return result
  }

  write(context, datum) {
    const { mvcc, rawEngine, stage, timestamps } = this.host
    return this.inOrder(async () => {
      // A later write needs a greater timestamp, or an older version would hide it.
      const ts = await timestamps.next(this.record.maxAppliedTs)
      const { batch, record, result } = await mvcc.prepare(context, this.replica, this.record, datum, ts)
      await stage(context, 'cache.evict', { cachedKeys: this.cache.size }, () => this.evict(datum))
      // The rows and the record go into one write, so that they agree after a power loss.
      mvcc.putRecord(batch, this.replica.id, record)
      await mvcc.write(context, batch, { sync: rawEngine.supports.syncWrites })
      this.record = record
      return result
    })
  }

  evict(datum) {
    if ('entries' in datum) for (const { key } of datum.entries) this.cache.delete(textOf(key))
    if (datum.kind === 'delete-batch') for (const key of datum.keys) this.cache.delete(textOf(key))
    if (datum.kind === 'delete-range') this.cache.clear()
  }

  async get(context, rows, key) {
    const { stage } = this.host
    const cached = await stage(context, 'cache.lookup', { key }, () => this.cache.get(textOf(key)))
    if (cached !== undefined) return cached
    // A write between the read and the filling would leave an old value in the cache.
    return this.inOrder(async () => {
      const value = await rows.kvGet(key)
      const [newest] = await rows.versions({ start: key, end: new Uint8Array([...key, 0]) }, { limit: 1 })
      if (value === undefined || newest?.expiresAtMs !== undefined) return value
      await stage(context, 'cache.fill', { key, value })
      if (this.cache.size >= MAX_CACHED_KEYS) this.cache.clear()
      this.cache.set(textOf(key), value)
      return value
    })
  }
}

export default {
  name: 'my-upper-engine',

  createEngine(host) {
    const regions = new Map()
    return {
      async addRegion(replica) {
        regions.set(replica.id, new CachedRegion(host, replica, await host.mvcc.readRecord(replica.id)))
      },
      async removeRegion(regionId) {
        regions.delete(regionId)
      },
      deleteData: (replica) => host.mvcc.deleteRegion(replica),
      asyncWrite: (context, datum) => regions.get(context.regionId).write(context, datum),
      async newReader(context) {
        const region = regions.get(context.regionId)
        const rows = host.mvcc.newReader(context)
        // The cache has only the newest values, so it cannot answer a read at an earlier timestamp.
        return {
          ...rows,
          kvGet: (key, ts) => (ts === undefined ? region.get(context, rows, key) : rows.kvGet(key, ts)),
        }
      },
      // This part is optional. Without it, old versions stay.
      collector: (regionId) => regions.get(regionId).collector,
      async close() {
        regions.clear()
      },
    }
  },
}
