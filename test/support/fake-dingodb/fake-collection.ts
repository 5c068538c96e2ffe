// DingoDB's garbage collection of transactions. The functions that are named here are in engine/txn_engine_helper.cc, unless
// another file is named.

import { bytesToHex } from '#base/bytes/hex'
import { isSameUserKey, versionKeyAt, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { decodeWrite, transactionFamilies as families } from '#database/engine/transactions/transaction-records'
import { timestampAt } from '#database/model/keys/timestamp'
import type { RawReader } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { Errno } from '#proto/dingodb/error_pb'
import { Op, type WriteInfo } from '#proto/dingodb/store_pb'
import type { FakeDingoDB } from './fake-dingodb'
import type { FakeStore } from './fake-store'
import type { FakeRegion } from './regions'
import { isBefore } from './releases'

/** The SQL layer keeps the safe point this far behind. */
const SAFE_POINT_AGE_MS = 600_000
/** Stores ask for the safe points this often (RegularUpdateSafePointTsHandler). */
const SAFE_POINT_STEP_MS = 60_000

interface Version {
  readonly key: Uint8Array
  readonly ts: bigint
  readonly info: WriteInfo
}

export class FakeCollection {
  isStopped = false
  /** Of the default tenant. Default: ten minutes ago, advancing once a minute. */
  safePoint: bigint | undefined
  /** Those of other tenants, by id. */
  readonly tenantSafePoints = new Map<number, bigint>()
  readonly #cluster: FakeDingoDB

  constructor(cluster: FakeDingoDB) {
    this.#cluster = cluster
  }

  safePointOf(tenantId = 0): bigint {
    if (tenantId !== 0) return this.tenantSafePoints.get(tenantId) ?? 0n
    const nowMs = this.#cluster.nowMs()
    return this.safePoint ?? timestampAt(nowMs - (nowMs % SAFE_POINT_STEP_MS) - SAFE_POINT_AGE_MS)
  }

  /** The lowest `start_ts` that the stores accept for the default tenant. */
  get lowestStartTs(): bigint {
    return this.#cluster.stores.some(({ release }) => isBefore(release, 'main-2026-09')) ? 1n : this.safePointOf() + 1n
  }

  /** Refuses a read or prewrite at or below the safe point of the region's tenant, even while stopped (CheckSafePointForRead). */
  check(store: FakeStore, { id, tenantId = 0 }: FakeRegion, startTs: bigint, operation: string): void {
    const safePoint = this.safePointOf(tenantId)
    if (isBefore(store.release, 'main-2026-09') || safePoint === 0n || startTs > safePoint) return
    throw dingoError(
      Errno.ETXN_LT_GC_SAFE_POINT,
      `[txn][region(${id})] ${operation} rejected, start_ts ${startTs} is not newer than gc safe point ${safePoint} of tenant ${tenantId}`,
    )
  }

  /**
   * Makes the pass that leaders make once a minute, whose deletions go through the log (DoGcCoreTxn). It removes deleted rows.
   * Older builds also remove all other old versions, and even the newest below the safe point if its row has a later one.
   */
  async collect(): Promise<void> {
    const { data, stores } = this.#cluster
    const removesPuts = stores.some(({ release }) => isBefore(release, 'main-2026-09'))
    const batch = new RawWriteBatch()
    for (const { newer, older } of await versionsByRow(data, this.safePointOf())) {
      const isDeleted = older[0]?.info.op === Op.Delete
      const removed = isDeleted || (removesPuts && newer.length > 0) ? older : removesPuts ? older.slice(1) : []
      for (const { key, info } of removed)
        batch.delete(key, families.write).delete(versionKeyAt(key, info.startTs), families.data)
    }
    await data.write(batch)
  }

  /**
   * Compacts the files of one store, which drops the versions below the newest put at the safe point, and nothing on other
   * stores (TxnGcCompactionFilter::DoFilterV2 in engine/txn_gc_compaction_filter.cc).
   * @param keepsValues whether their long values stay, as they do until the cleaner of orphans has run
   */
  async compact(store: FakeStore, keepsValues = false): Promise<void> {
    if (isBefore(store.release, 'main-2026-09')) return
    for (const { older } of await versionsByRow(this.#cluster.data, this.safePointOf())) {
      for (const { key, info } of older[0]?.info.op === Op.Put ? older.slice(1) : []) {
        store.lostKeys.add(families.write + bytesToHex(key))
        if (!keepsValues) store.lostKeys.add(families.data + bytesToHex(versionKeyAt(key, info.startTs)))
      }
    }
  }
}

/** Returns the puts and deletions of each row above the safe point, and the others; both newest first. */
async function versionsByRow(data: RawReader, safePoint: bigint) {
  const rows: Array<{ key: Uint8Array; newer: Version[]; older: Version[] }> = []
  for await (const { key, value } of data.iterate({ columnFamily: families.write })) {
    const version = { key, ts: versionTimestamp(key), info: decodeWrite(value) }
    if (version.info.op === Op.Rollback) continue
    let row = rows.at(-1)
    if (row === undefined || !isSameUserKey(row.key, key)) rows.push((row = { key, newer: [], older: [] }))
    row[version.ts > safePoint ? 'newer' : 'older'].push(version)
  }
  return rows
}
