import { create } from '@bufbuild/protobuf'
import { Op } from '../../rpc/generated/dingodb/store_pb'
import type { RecordKey } from '../../rpc/generated/sandbox/transaction_pb'
import { RecordKeySchema, RemoveRecordsRequestSchema } from '../../rpc/generated/sandbox/transaction_pb'
import type { KeyRange } from '../../model/key-range'
import type { EngineContext } from '../engine-context'
import { decodeVersionKey, isSameKey, versionTimestamp } from '../mvcc/version-codec'
import type { Collector, RemovedVersions } from '../mvcc/region-collector'
import type { RawEngine, RawReader } from '../../raw-engines/raw-engine'
import type { CommitRecord } from './read-commits'
import { decidesValue } from './read-rule'
import type { RegionTransactions } from './region-transactions'
import { decodeWrite, transactionFamilies } from './transaction-records'

const RECORDS_PER_REQUEST = 1_000

export interface CollectedTransactions {
  readonly rawEngine: RawEngine
  /** The region's range, with its keys in the MVCC encoding. */
  readonly range: () => KeyRange
  readonly appliedIndex: () => number
  readonly transactions: Pick<RegionTransactions, 'run'>
}

/** Removes the records of transactions that no read at or after the safe point needs. */
export class TransactionCollector implements Collector {
  readonly #replica: CollectedTransactions
  #last: { readonly removableAt: bigint | undefined; readonly appliedIndex: number } | undefined

  constructor(replica: CollectedTransactions) {
    this.#replica = replica
  }

  get removableAt(): bigint | undefined {
    const last = this.#last
    return last === undefined || last.appliedIndex < this.#replica.appliedIndex() ? 0n : last.removableAt
  }

  async collect(
    context: EngineContext,
    safePoint: bigint,
    pause: (removed: RemovedVersions) => Promise<void>,
  ): Promise<void> {
    const { rawEngine, range, transactions } = this.#replica
    const appliedIndex = this.#replica.appliedIndex()
    const garbage = findGarbage(rawEngine, range(), safePoint, RECORDS_PER_REQUEST)
    let removals = 0
    let found = await garbage.next()
    for (; found.done !== true; found = await garbage.next()) {
      const records = found.value
      const value = create(RemoveRecordsRequestSchema, { safePoint, records })
      await transactions.run(context, { case: 'removeRecords', value })
      removals += 1
      await pause({ versions: records.length, bytes: records.reduce((sum, { key }) => sum + key.length, 0) })
    }
    this.#last = { removableAt: found.value, appliedIndex: appliedIndex + removals }
  }
}

/**
 * Records that can be removed, in an order in which removal can stop at any time.
 *
 * @param range with encoded bounds
 * @param atOnce most records of a result
 * @returns the lowest safe point that allows another removal; undefined if there is none until the next write
 */
export async function* findGarbage(
  reader: RawReader,
  range: KeyRange,
  safePoint: bigint,
  atOnce: number,
): AsyncGenerator<RecordKey[], bigint | undefined> {
  let garbage: RecordKey[] = []
  let oldestAbove: bigint | undefined
  for await (const { key, records } of recordsByKey(reader, range)) {
    const above = records.findLast(({ commitTs }) => commitTs > safePoint)?.commitTs
    if (above !== undefined && (oldestAbove === undefined || above < oldestAbove)) oldestAbove = above
    for (const { commitTs, info } of removable(records, safePoint)) {
      const hasValue = info.op === Op.Put && info.shortValue.length === 0
      garbage.push(create(RecordKeySchema, { key, commitTs, valueStartTs: hasValue ? info.startTs : 0n }))
      if (garbage.length < atOnce) continue
      yield garbage
      garbage = []
    }
  }
  if (garbage.length > 0) yield garbage
  return oldestAbove
}

/** Oldest first. A deletion goes after everything that it hides, or a deleted key could reappear. */
function removable(records: readonly CommitRecord[], safePoint: bigint): readonly CommitRecord[] {
  const old = records.filter(({ commitTs }) => commitTs <= safePoint)
  const newest = old.find(({ info }) => decidesValue(info))
  const others = old.filter((record) => record !== newest).reverse()
  return newest?.info.op === Op.Delete ? [...others, newest] : others
}

/** The records of each key, newest first. */
async function* recordsByKey(
  reader: RawReader,
  range: KeyRange,
): AsyncGenerator<{ readonly key: Uint8Array; readonly records: readonly CommitRecord[] }, void> {
  let first: Uint8Array | undefined
  let records: CommitRecord[] = []
  for await (const { key, value } of reader.iterate({ columnFamily: transactionFamilies.write, range })) {
    if (first !== undefined && !isSameKey(first, key)) {
      yield { key: decodeVersionKey(first), records }
      records = []
      first = undefined
    }
    first ??= key
    records.push({ commitTs: versionTimestamp(key), info: decodeWrite(value) })
  }
  if (first !== undefined) yield { key: decodeVersionKey(first), records }
}
