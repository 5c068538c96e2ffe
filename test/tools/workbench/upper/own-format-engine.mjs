// A correct Engine with a format of its own: it has all versions in memory, and saves them as one value at each write.

import { deserialize, serialize } from 'node:v8'

const placeOf = (regionId) => Buffer.from(`ENGINE_own_${regionId}`)
const isSame = (left, right) => Buffer.compare(left, right) === 0
const isIn = ({ start, end }, key) => Buffer.compare(start, key) <= 0 && Buffer.compare(key, end) < 0
const NOTHING = new Uint8Array(0)

export default {
  name: 'own-format',
  createEngine({ mvcc, rawEngine, refuse, wallTimeMs }) {
    const regions = new Map()
    const liveRows = (versions, ts, atMs = wallTimeMs()) =>
      versions
        .filter((version) => ts === undefined || version.ts <= ts)
        .filter(({ key }, at, visible) => at === 0 || !isSame(key, visible[at - 1].key))
        .filter(({ kind, expiresAtMs = Infinity }) => kind !== 'delete' && expiresAtMs > atMs)
    const valueIn = (rows, key) => rows.find((row) => isSame(row.key, key))?.value

    function decide(rows, datum) {
      if (datum.kind === 'delete-batch') return datum.keys.map((key) => valueIn(rows, key) !== undefined)
      if (!('isAtomic' in datum)) return []
      const values = datum.entries.map(({ key }) => valueIn(rows, key))
      const isMet = values.map((value, at) =>
        datum.expectedValues ? isSame(value ?? NOTHING, datum.expectedValues[at]) : !value,
      )
      if (!datum.isAtomic || !isMet.includes(false)) return isMet
      if (values[isMet.indexOf(false)] === undefined) refuse('EKEY_NOT_FOUND')
      return isMet.map(() => false)
    }

    return {
      async addRegion(replica) {
        const saved = await rawEngine.get(placeOf(replica.id), { columnFamily: 'meta' })
        regions.set(replica.id, { writes: await mvcc.openRegion(replica), versions: saved ? deserialize(saved) : [] })
      },
      removeRegion: async (regionId) => void regions.delete(regionId),
      async deleteData(replica) {
        await rawEngine.write(mvcc.newBatch().delete(placeOf(replica.id), 'meta'))
        await mvcc.deleteRegion(replica)
      },
      asyncWrite(context, datum) {
        const region = regions.get(context.regionId)
        return region.writes.writeOwn(context, async (ts, save) => {
          const keyStates = decide(liveRows(region.versions), datum)
          const { expiresAtMs } = datum
          const entries =
            datum.entries?.filter((_, at) => keyStates[at] !== false) ??
            datum.keys?.map((key) => ({ key, value: NOTHING }))
          const added = (entries ?? []).toReversed().map(({ key, value }) => {
            const deletes = datum.kind === 'delete-batch' || (datum.kind === 'compare-and-set' && value.length === 0)
            return { key, value, ts, expiresAtMs, kind: deletes ? 'delete' : expiresAtMs ? 'put-with-ttl' : 'put' }
          })
          const versions = [...added, ...region.versions]
            .filter(({ key }) => !datum.ranges?.some((range) => isIn(range, key)))
            .sort((left, right) => Buffer.compare(left.key, right.key))
            .filter(
              (version, at, all) => at === 0 || version.ts !== all[at - 1].ts || !isSame(version.key, all[at - 1].key),
            )
          await save(mvcc.newBatch().put(placeOf(context.regionId), serialize(versions), 'meta'))
          region.versions = versions
          return keyStates
        })
      },
      async newReader({ regionId }) {
        const region = regions.get(regionId)
        const rowsIn = (range, ts, atMs) => liveRows(region.versions, ts, atMs).filter(({ key }) => isIn(range, key))
        return {
          kvGet: async (key, ts) => valueIn(liveRows(region.versions, ts), key),
          kvBatchGet: async (keys, ts) => keys.map((key) => valueIn(liveRows(region.versions, ts), key)),
          scan({ range, ts, atMs, keysOnly }) {
            const rows = rowsIn(range, ts, atMs).map((row) => (keysOnly ? { ...row, value: NOTHING } : row))
            return { next: async (maxCount) => rows.splice(0, maxCount), close: async () => undefined }
          },
          versions: async (range, { offset, limit } = {}) =>
            region.versions
              .filter(({ key }) => isIn(range, key))
              .slice(offset)
              .slice(0, limit),
          async measure(range) {
            const rows = rowsIn(range)
            return { keyCount: rows.length, currentBytes: rows.length, minKey: rows[0]?.key, maxKey: rows.at(-1)?.key }
          },
          findSplitKey: async () => undefined,
        }
      },
      close: async () => regions.clear(),
    }
  },
}
