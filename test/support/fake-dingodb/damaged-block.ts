import { compareBytes } from '#base/bytes/bytes'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import { rangeContains } from '#database/model/key-range'
import type { RawEngine, RawReader } from '#database/raw-engines/raw-engine'

/** The part of an engine from which a store answers. */
export type StoreData = RawReader & Pick<RawEngine, 'snapshot'>

/** Reads as DingoDB does if the SST block of a key is damaged: iterators end there, and a get finds nothing. Neither fails. */
export function withDamagedBlock(data: StoreData, damagedKey: Uint8Array): StoreData {
  const encodedKey = encodeRange({ start: damagedKey, end: damagedKey }).start
  const wrap = (reader: RawReader): RawReader => {
    const get: RawReader['get'] = async (key, options) =>
      compareBytes(key, damagedKey) === 0 ? undefined : reader.get(key, options)
    return {
      get,
      getMany: (keys, options) => Promise.all(keys.map((key) => get(key, options))),
      iterate(options = {}) {
        const stop = options.columnFamily === undefined ? damagedKey : encodedKey
        const { start, end } = options.range ?? {}
        const meetsBlock = start !== undefined && end !== undefined && rangeContains({ start, end }, stop)
        return reader.iterate(meetsBlock ? { ...options, range: { start, end: stop } } : options)
      },
    }
  }
  return {
    ...wrap(data),
    snapshot() {
      const snapshot = data.snapshot()
      return { ...wrap(snapshot), close: () => snapshot.close() }
    },
  }
}
