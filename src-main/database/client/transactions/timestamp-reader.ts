import { smallerKey, type KeyValue } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { pushAll } from '#base/collections'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { wireRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { StoreService, type LockInfo } from '#proto/dingodb/store_pb'
import { PollBackOff } from '../calls/back-off'
import { MAX_KEYS_PER_CALL } from '../calls/call-sizes'
import type { Deadline } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import { forEachRegion, type BatchSender } from '../kv-client'
import { ScanProgress } from '../scan-progress'
import { closeStream, unreadKeys } from '../transactional-reads'
import type { LockResolver } from './lock-resolver'
import { isPessimisticLock } from './remove-locks'
import { callRegionWithRoute, callRegion, withSnapshotIsolation, newTimestamp, physicalMs } from './transaction-calls'
import { rowLockedError } from './transaction-errors'

const PAGE_ROWS = 1_000

/** Reads the rows that were committed at one timestamp. Every method throws the errors of `KvClient`. */
export class TimestampReader {
  readonly #core: ClientCore
  readonly #resolver: LockResolver
  readonly #readTs: bigint
  readonly #startDeadline: () => Deadline
  /** The transactions, by start timestamp, that can only commit after the read timestamp. Stores ignore their locks. */
  readonly #bypassedTransactions = new Set<bigint>()

  /** Creates a reader at `readTs`. It calls `startDeadline` to start the time limit of each row or page. */
  constructor(core: ClientCore, resolver: LockResolver, readTs: bigint, startDeadline: () => Deadline) {
    this.#core = core
    this.#resolver = resolver
    this.#readTs = readTs
    this.#startDeadline = startDeadline
  }

  /** Returns the value of a row, or undefined if there is no such row. */
  async get(key: Uint8Array, deadline = this.#startDeadline()): Promise<Uint8Array | undefined> {
    const { txnGet } = StoreService.method
    const backOff = new PollBackOff(deadline, text('requestErrors.reading', { key: text.key(key) }))
    const bypassedForRow: bigint[] = []
    for (;;) {
      const bypassedTransactions = new Set([...this.#bypassedTransactions, ...bypassedForRow])
      const { value, txnResult } = await callRegion(
        this.#core,
        txnGet,
        key,
        (context) => ({ context: withSnapshotIsolation(context, bypassedTransactions), key, startTs: this.#readTs }), // @stage client.txnGet
        deadline,
      )
      const lock = txnResult?.locked
      if (lock === undefined) return value.length === 0 ? undefined : value
      if (isPessimisticLock(lock)) {
        // The row is not prewritten yet, so it can only commit after this read. The transaction's other rows may be
        // prewritten, so its lock is bypassed only for this row.
        bypassedForRow.push(lock.lockTs)
        if (lock.lockTtl < physicalMs(this.#readTs)) await this.#resolver.resolve([lock], lock.lockTs, deadline)
      } else if (!(await this.#resolveOrBypass(lock, deadline))) await backOff.pause(rowLockedError())
    }
  }

  /** Returns the requested rows that exist, in any order. */
  async batchGet(keys: readonly Uint8Array[]): Promise<KeyValue[]> {
    const { txnBatchGet } = StoreService.method
    const foundRows: KeyValue[] = []
    for (let pendingKeys = keys; pendingKeys.length > 0;) {
      const unansweredKeys: Uint8Array[] = []
      const sendBatch: BatchSender<Uint8Array> = async (takeKeys, firstKey, deadline) => {
        let sentKeys: Uint8Array[] = []
        const { kvs, txnResult } = await callRegion(
          this.#core,
          txnBatchGet,
          firstKey,
          (context, route) => {
            sentKeys = takeKeys(route)
            return {
              context: withSnapshotIsolation(context, this.#bypassedTransactions),
              keys: sentKeys,
              startTs: this.#readTs,
            }
          },
          deadline,
        )
        const lock = txnResult?.locked
        const rows = lock === undefined ? kvs : [...kvs, { key: lock.key, value: await this.get(lock.key, deadline) }]
        for (const { key, value } of rows) if (value !== undefined && value.length > 0) foundRows.push({ key, value })
        pushAll(unansweredKeys, lock === undefined ? unreadKeys(sentKeys, kvs) : keysWithout(sentKeys, rows))
      }
      await forEachRegion(
        this.#core,
        pendingKeys,
        (key) => key,
        this.#startDeadline().callOptions(),
        sendBatch,
        MAX_KEYS_PER_CALL,
      )
      pendingKeys = unansweredKeys
    }
    return foundRows
  }

  /** Yields the rows of a range in key order. */
  async *scan(range: KeyRange, requiredRanges?: readonly KeyRange[]): AsyncGenerator<KeyValue, void, undefined> {
    const { txnScan } = StoreService.method
    const progress = new ScanProgress()
    for (let { start } = range; rangeContains(range, start);) {
      const deadline = this.#startDeadline()
      const firstKey = await this.#core.firstCoveredKey({ start, end: range.end }, deadline, {
        required: progress.requiredRanges(requiredRanges),
      })
      if (firstKey === undefined) return
      let { end } = range
      const { response: page, ...store } = await callRegionWithRoute(
        this.#core,
        txnScan,
        firstKey,
        (context, route) => {
          end = smallerKey(range.end, route.range.end)
          const subrange = { range: wireRangeOf({ start: firstKey, end }), withStart: true, withEnd: false }
          return {
            context: withSnapshotIsolation(context, this.#bypassedTransactions),
            range: subrange,
            startTs: this.#readTs,
            limit: PAGE_ROWS,
            ...closeStream,
          }
        },
        deadline,
      )
      const lock = page.txnResult?.locked
      // A lock comes after the rows of this page.
      const pageContents =
        lock === undefined
          ? { items: page.kvs, hasMore: page.hasMore, lastKey: page.endKey }
          : { items: [...page.kvs, lock], hasMore: true }
      start = progress.advance({ ...store, range: { start: firstKey, end }, ...pageContents })
      yield* page.kvs
      if (lock === undefined) continue
      const { key } = lock
      const value = await this.get(key)
      if (value !== undefined) yield { key, value }
    }
  }

  /** Removes the lock of a prewritten row, or moves its commit after this read. Returns false if the read must wait. */
  async #resolveOrBypass(lock: LockInfo, deadline: Deadline): Promise<boolean> {
    let outcome = await this.#resolver.resolve([lock], this.#readTs, deadline)
    // DingoDB only confirms that it has moved the commit if no later reader has done so before.
    if (outcome === 'alive')
      outcome = await this.#resolver.resolve([lock], await newTimestamp(this.#core, deadline), deadline)
    if (outcome === 'passed') this.#bypassedTransactions.add(lock.lockTs)
    return outcome !== 'alive'
  }
}

function keysWithout(keys: readonly Uint8Array[], rows: ReadonlyArray<Pick<KeyValue, 'key'>>): readonly Uint8Array[] {
  const answeredKeys = new Set(rows.map(({ key }) => bytesToHex(key)))
  return keys.filter((key) => !answeredKeys.has(bytesToHex(key)))
}
