import { assert } from '#base/errors/assert'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { stageOfRawWrite } from '#database/tracing/stage'
import { applyCommands } from '../apply/apply-commands'
import { deleteRegionData, encodeRaftRecord, META_FAMILY, raftRecordKey, readRaftRecord } from '../apply/raft-record'
import { decodeCommand, encodeCommand } from '../command/command-codec'
import { MvccReader } from '../mvcc/mvcc-reader'
import { MvccStore } from '../mvcc/mvcc-store'
import { RegionCollector } from '../mvcc/region-collector'
import { encodeRange } from '../mvcc/version-codec'
import { recordAfterBatch } from '../single-replica/region-writer'
import type { Mvcc } from './upper-engine-module'

/** Creates the steps of RocksEngine as separate functions, from which an added engine builds its own reads and writes. */
export function createMvcc(rawEngine: RawEngine, wallTimeMs: () => number): Mvcc {
  const store = new MvccStore(rawEngine)
  /** The lowest timestamp that can be read in each region. It rises before the write that removes older versions. */
  const safePoints = new Map<number, bigint>()
  return {
    async readRecord(regionId) {
      const record = await readRaftRecord(rawEngine, regionId)
      if (!safePoints.has(regionId)) safePoints.set(regionId, record.safePoint)
      return record
    },
    async prepare({ epoch }, region, record, datum, ts) {
      const command = decodeCommand(encodeCommand({ regionId: region.id, epoch, ts, datum }))
      const { batch, results, bounds } = await applyCommands([command], region, store, record)
      const [result] = results
      if (result?.kind === 'refused') throw result.error
      assert(result?.kind === 'applied', 'a write is applied or refused')
      safePoints.set(region.id, bounds.safePoint)
      return { batch, record: recordAfterBatch(record, bounds), result: { ts: result.ts, keyStates: result.keyStates } }
    },
    newBatch: () => new RawWriteBatch(),
    putRecord(batch, regionId, record) {
      batch.put(raftRecordKey(regionId), encodeRaftRecord(regionId, record), META_FAMILY)
    },
    write(context, batch, options) {
      const traces = context.trace === undefined ? [] : [context.trace]
      const shown = { batch, writes: [context] }
      return stageOfRawWrite(traces, 'rawEngine.write:rawWriteAlone', shown, (cause) =>
        store.write(batch, { ...options, ...cause }),
      )
    },
    newReader({ regionId, trace }) {
      const reader = new MvccReader(store, wallTimeMs, () => safePoints.get(regionId) ?? 0n, trace)
      return {
        kvGet: (key, ts) => reader.kvGet(key, ts),
        kvBatchGet: (keys, ts) => reader.kvBatchGet(keys, ts),
        scan: (options) => reader.scan(options),
        versions: (range, options) => reader.versions(range, options),
        measure: (range, options) => reader.measure(range, options),
        findSplitKey: (range, position) => reader.findSplitKey(range, position),
      }
    },
    newCollector: ({ range }, bounds, write) =>
      new RegionCollector({ rawEngine, range: () => encodeRange(range), bounds, write }),
    deleteRegion(region) {
      safePoints.delete(region.id)
      return deleteRegionData(store, region)
    },
  }
}
