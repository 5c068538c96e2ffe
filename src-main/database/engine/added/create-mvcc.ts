import { assert } from '#base/errors/assert'
import { SerialQueue } from '#base/queues'
import type { Replica } from '#database/model/replica'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { stageOfRawWrite } from '#database/tracing/stage'
import { applyCommands } from '../apply/apply-commands'
import {
  deleteRegionData,
  encodeRaftRecord,
  META_FAMILY,
  raftRecordKey,
  readRaftRecord,
  type RaftRecord,
} from '../apply/raft-record'
import { decodeCommand, encodeCommand } from '../command/command-codec'
import type { TimestampProvider } from '../engine'
import type { EngineContext } from '../engine-context'
import { plainReader } from '../engine-reader'
import { MvccReader } from '../mvcc/mvcc-reader'
import { MvccStore } from '../mvcc/mvcc-store'
import { RegionCollector } from '../mvcc/region-collector'
import { encodeRange } from '../mvcc/version-codec'
import { recordAfterBatch, syncUnlessWritesDo } from '../single-replica/region-writer'
import type { Mvcc, MvccRegion } from './upper-engine-module'

export interface MvccParts {
  readonly rawEngine: RawEngine
  readonly timestamps: TimestampProvider
  readonly wallTimeMs: () => number
  /** Returns a context whose stages show the author's line that is running now. */
  readonly atCaller: (context: EngineContext) => EngineContext
}

/** Creates the steps of RocksEngine as separate functions, from which an added engine builds its own reads and writes. */
export function createMvcc(parts: MvccParts): Mvcc {
  const { rawEngine, wallTimeMs, atCaller } = parts
  const store = new MvccStore(rawEngine)
  /** The lowest timestamp that can be read in each region. It rises before the write that removes older versions. */
  const safePoints = new Map<number, bigint>()
  const mvcc: Mvcc = {
    openRegion: (region) => openRegion(region, mvcc, parts),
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
    newReader: ({ regionId, trace }) =>
      plainReader(new MvccReader(store, wallTimeMs, () => safePoints.get(regionId) ?? 0n, trace)),
    newCollector: ({ range }, bounds, write) =>
      new RegionCollector({ rawEngine, range: () => encodeRange(range), bounds, wallTimeMs, write }),
    deleteRegion(region) {
      safePoints.delete(region.id)
      return deleteRegionData(store, region)
    },
  }
  return { ...mvcc, write: (context, batch, options) => mvcc.write(atCaller(context), batch, options) }
}

async function openRegion(
  region: Replica,
  mvcc: Mvcc,
  { rawEngine, timestamps, atCaller }: MvccParts,
): Promise<MvccRegion> {
  const queue = new SerialQueue()
  let record = await mvcc.readRecord(region.id)
  // A later write needs a greater timestamp, or an older version would hide it.
  const inTurn = <Result>(work: (ts: bigint) => Promise<Result>) =>
    queue.run(async () => work(await timestamps.next(record.maxAppliedTs)))
  const save = async (context: EngineContext, batch: RawWriteBatch, nextRecord: RaftRecord) => {
    // The rows and the record go into one write, so that they agree after a power loss.
    mvcc.putRecord(batch, region.id, nextRecord)
    await mvcc.write(context, batch, { sync: rawEngine.supports.syncWrites })
    await syncUnlessWritesDo(rawEngine)
    record = nextRecord
  }
  const write: MvccRegion['write'] = (context, datum, beforeSave) => {
    const shown = atCaller(context)
    return inTurn(async (ts) => {
      const prepared = await mvcc.prepare(context, region, record, datum, ts)
      await beforeSave?.(prepared)
      await save(shown, prepared.batch, prepared.record)
      return prepared.result
    })
  }
  return {
    collector: mvcc.newCollector(region, () => record, write),
    inOrder: (work) => queue.run(work),
    write,
    writeOwn(context, work) {
      const shown = atCaller(context)
      return inTurn(async (ts) => {
        const nextRecord = recordAfterBatch(record, { ...record, maxAppliedTs: ts })
        return { ts, keyStates: await work(ts, (batch) => save(shown, batch, nextRecord)) }
      })
    },
  }
}
