import type { LoadedEngine } from '#database/engine/added/guarded-engine'

/** The value at whose put {@link stagedEngine} throws. */
export const FATAL_VALUE = 'fatal'

/** An added Engine named `cached`, which marks stages around a RocksEngine. A second get of a key reads no raw engine. */
export const stagedEngine: LoadedEngine = {
  source: {
    lineOf: () => ({ path: '/home/me/cached.ts', line: 7 }),
    countLinesIn: () => 0,
    lineOfMethod: () => undefined,
    excerpt: (line) => ({ ...line, firstLine: 6, code: '// above\n  await stage()' }),
  },
  module: {
    name: 'cached',
    createEngine({ createRocksEngine, stage }) {
      const rocks = createRocksEngine()
      const cache = new Map<string, Uint8Array | undefined>()
      return {
        addRegion: (replica, peers) => rocks.addRegion(replica, peers),
        removeRegion: (regionId) => rocks.removeRegion(regionId),
        deleteData: (replica) => rocks.deleteData(replica),
        close: () => rocks.close(),
        async asyncWrite(context, datum) {
          const result = await rocks.asyncWrite(context, datum)
          const values = 'entries' in datum ? datum.entries.map(({ value }) => new TextDecoder().decode(value)) : []
          if (values.includes(FATAL_VALUE)) throw new Error('planted')
          await stage(context, 'cache.count', {}, () => cache.size)
          await stage(context, 'cache.clear', {}, () => cache.clear())
          return result
        },
        async newReader(context) {
          const rows = await rocks.newReader(context)
          return {
            kvBatchGet: rows.kvBatchGet.bind(rows),
            scan: rows.scan.bind(rows),
            versions: rows.versions.bind(rows),
            measure: rows.measure.bind(rows),
            findSplitKey: rows.findSplitKey.bind(rows),
            async kvGet(key) {
              const isCached = await stage(context, 'cache.lookup', { key }, () => cache.has(key.join()))
              if (!isCached) cache.set(key.join(), await rows.kvGet(key))
              return cache.get(key.join())
            },
          }
        },
      }
    },
  },
}
