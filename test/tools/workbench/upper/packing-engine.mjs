// A correct Engine that keeps long values apart from their rows, compressed and under their hash, so that equal ones are
// stored once. It never removes them before their region. planted-engines.ts has its mistakes.

import { createHash } from 'node:crypto'
import { deflateRawSync, inflateRawSync } from 'node:zlib'

const SHORT = 0
const PACKED = 1
const UNPACKED = 2
const marked = (mark, bytes) => Buffer.concat([Buffer.of(mark), bytes])
const hashOf = (value) => createHash('sha256').update(value).digest()
const prefixOf = (regionId) => `ENGINE_packing_${regionId}/`
const placeOf = (regionId, hash) => Buffer.concat([Buffer.from(prefixOf(regionId)), hash])
const isLong = (value) => value.length > 100
const referenceTo = (value) =>
  value.length === 0 ? value : isLong(value) ? marked(PACKED, hashOf(value)) : marked(SHORT, value)

function pack(value) {
  const packed = deflateRawSync(value)
  return packed.length < value.length ? marked(PACKED, packed) : marked(UNPACKED, value)
}

async function follow(reader, regionId, reference) {
  if (reference?.[0] !== PACKED) return reference?.subarray(1)
  const stored = await reader.get(placeOf(regionId, reference.subarray(1)), { columnFamily: 'meta' })
  return stored[0] === PACKED ? inflateRawSync(stored.subarray(1)) : stored.subarray(1)
}

export default {
  name: 'packing',
  createEngine({ mvcc, rawEngine }) {
    const regions = new Map()
    return {
      addRegion: async (replica) => void regions.set(replica.id, await mvcc.openRegion(replica)),
      removeRegion: async (regionId) => void regions.delete(regionId),
      async deleteData(replica) {
        await mvcc.deleteRegion(replica)
        const start = Buffer.from(prefixOf(replica.id))
        await rawEngine.write(
          mvcc.newBatch().deleteRange({ start, end: Buffer.concat([start, Buffer.alloc(40, 0xff)]) }, 'meta'),
        )
      },
      asyncWrite(context, datum) {
        const entries = datum.entries?.map(({ key, value }) => ({ key, value: referenceTo(value) }))
        const expectedValues = datum.expectedValues?.map(referenceTo)
        const stored = { ...datum, ...(entries && { entries }), ...(expectedValues && { expectedValues }) }
        return regions.get(context.regionId).write(context, stored, ({ batch }) => {
          for (const { value } of datum.entries ?? [])
            if (isLong(value)) batch.put(placeOf(context.regionId, hashOf(value)), pack(value), 'meta')
        })
      },
      async newReader(context) {
        const rows = mvcc.newReader(context)
        const load = (reference) => follow(rawEngine, context.regionId, reference)
        return {
          ...rows,
          kvGet: async (key, ts) => load(await rows.kvGet(key, ts)),
          kvBatchGet: async (keys, ts) => Promise.all((await rows.kvBatchGet(keys, ts)).map(load)),
          async versions(range, options) {
            const versions = await rows.versions(range, options)
            return Promise.all(versions.map(async (version) => ({ ...version, value: await load(version.value) })))
          },
          scan(options) {
            const scan = rows.scan(options)
            return {
              async next(maxCount, maxBytes) {
                const page = await scan.next(maxCount, maxBytes)
                return Promise.all(page.map(async (row) => ({ ...row, value: await load(row.value) })))
              },
              close: () => scan.close(),
            }
          },
        }
      },
      collector: (regionId) => regions.get(regionId).collector,
      close: async () => regions.clear(),
    }
  },
}
