import type { DescMethodUnary, Message, MessageInitShape } from '@bufbuild/protobuf'
import type { GenMessage } from '@bufbuild/protobuf/codegenv2'
import { Budget } from '#base/budget'
import { compareBytes, keyAfter, smallerKey, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import { itemsOf, type Pages } from '#base/pages'
import { text } from '#locales/database/text'
import { DocumentService } from '#proto/dingodb/document_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import { MetaService, TsoOpType } from '#proto/dingodb/meta_pb'
import {
  IsolationLevel,
  StoreService,
  type ContextSchema,
  type LockInfo,
  type TxnScanLockResponse,
  type TxnScanResponse,
  type WriteInfo,
} from '#proto/dingodb/store_pb'
import { rangeContains, type KeyRange } from '../model/key-range'
import { dingoError, errnoOf } from '../rpc/errors/dingo-error'
import { wireRangeOf } from '../rpc/messages/region'
import { AdaptivePageSize } from './calls/call-sizes'
import type { OperationOptions } from './calls/deadline'
import { checkClientRange, type ClientCore, type CoverageOptions } from './client-core'
import { forEachRegion, type BatchSender } from './kv-client'
import type { RegionRoute } from './regions/region-route'
import { ScanProgress, type ScannedPage } from './scan-progress'
import { asksToCount, pairsOf, type PairOptions, type ScannedPair } from './scanned-pairs'

/** Options for a scan of transactional data. `timeoutMs` applies to each page. */
export interface TransactionalScanOptions extends OperationOptions, CoverageOptions, PairOptions {
  /**
   * The number of rows per call, from 1 to 2,048. By default it is 200 at first, and then up to 1,000 if the rows are
   * small. It shrinks if a response would be too large.
   */
  readonly pageSize?: number | undefined
}

/** The entries of a key in the three column families of a transactional region. */
export interface StoredTransactions {
  readonly lock: LockInfo | undefined
  /** Commits and rollbacks, newest first. */
  readonly writes: ReadonlyArray<{ readonly commitTs: bigint; readonly info: WriteInfo }>
  /** Values that are too long for `writes`, newest first. */
  readonly values: ReadonlyArray<{ readonly startTs: bigint; readonly value: Uint8Array }>
}

const MAX_TS = 2n ** 63n - 1n
/** The default number of rows in the first page of a scan. Stores end a page only at 60 MiB, however large its rows are. */
const FIRST_PAGE_ROWS = 200
/** The number of rows up to which pages grow by default. */
export const MAX_PAGE_ROWS = 1_000
/** The size up to which pages grow. */
const TARGET_PAGE_BYTES = 1024 * 1024
/** The maximum number of keys in one batch get, which is the limit of DingoDB 0.8. */
const MAX_KEYS_PER_GET = 1_024
/** The number of times in a row that a scan tolerates a region disappearing between the lookup and the call. */
const MAX_LOST_REGIONS = 5

/** The request fields that make a store return one page without keeping a snapshot open for the next. */
export const closeStream = { streamMeta: { close: true } }

type RequestContext = MessageInitShape<typeof ContextSchema>
/** Returns the fields of a request that select the versions to read. */
type VersionFields = (context: RequestContext, route: RegionRoute) => { context: RequestContext; startTs: bigint }
/** Sends one call, and may repeat it with other fields. */
type VersionReader = <Result extends { readonly response: Pick<TxnScanResponse, 'txnResult'> }>(
  call: (fieldsOf: VersionFields) => Promise<Result>,
) => Promise<Result>

/**
 * Reads data that was written by transactions, without any effect on the cluster.
 *
 * Every method throws SandboxError CLIENT_NO_REGION, CLIENT_TIMED_OUT, CLIENT_CLOSED, CANCELLED, DINGODB_ERROR,
 * RPC_FAILED, RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED.
 */
export class TransactionalReads {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /**
   * Yields the newest committed rows in key order, ignoring locks. Each page is read at a different moment; use
   * `ClusterSnapshot` for a consistent view.
   */
  scan(range: KeyRange, options: TransactionalScanOptions = {}): AsyncGenerator<KeyValue, void, undefined> {
    return itemsOf(this.scanPages(range, options))
  }

  /** Works like {@link scan}, but yields pages. */
  scanPages(range: KeyRange, options: TransactionalScanOptions = {}): Pages<ScannedPair> {
    return this.#scanRows(range, options, this.#newestVersions(), pairsOf)
  }

  /**
   * Yields pages of the rows that are visible at a timestamp, in key order. If a lock hides a row, the lock ends its page.
   * @param ignoredLocks the start timestamps of transactions whose locks the stores ignore
   */
  scanAt(
    range: KeyRange,
    timestamp: bigint,
    ignoredLocks: ReadonlySet<bigint>,
    options: TransactionalScanOptions,
  ): Pages<ScannedPair | LockInfo> {
    const fieldsOf: VersionFields = (context) => ({
      context: { ...context, isolationLevel: IsolationLevel.SnapshotIsolation, resolvedLocks: [...ignoredLocks] },
      startTs: timestamp,
    })
    const itemsIn = (response: TxnScanResponse) => {
      const lock = response.txnResult?.locked
      return lock === undefined ? pairsOf(response) : [...pairsOf(response), lock]
    }
    return this.#scanRows(range, options, (call) => call(fieldsOf), itemsIn)
  }

  /**
   * Returns whether the stores refuse reads at or below their safe point. These builds of DingoDB also drop old versions on each
   * replica by itself, and keep all that a later read needs (both came with dingo-store c5147a10). The answer is false while the
   * leader of the key has no safe point, unless another store has refused a read.
   */
  async refusesOldReads(key: Uint8Array, { signal, timeoutMs }: OperationOptions = {}): Promise<boolean> {
    const { safePoints } = this.#core
    if (safePoints.size === 0)
      await this.scan({ start: key, end: keyAfter(key) }, { signal, timeoutMs, keysOnly: true }).next()
    return safePoints.size > 0
  }

  /** Returns the newest committed rows of the keys that exist, in any order. */
  async get(keys: readonly Uint8Array[], options: OperationOptions = {}): Promise<KeyValue[]> {
    const foundRows: KeyValue[] = []
    const budgetedOptions = { budget: new Budget('rows'), ...options }
    const adaptivePageSize = new AdaptivePageSize(MAX_KEYS_PER_GET)
    const readVersions = this.#newestVersions()
    for (let pendingKeys = keys; pendingKeys.length > 0;) {
      const batch = pendingKeys.slice(0, MAX_KEYS_PER_GET)
      const unansweredKeys: Uint8Array[] = []
      const sendBatch: BatchSender<Uint8Array> = async (takeKeys, key, deadline) => {
        let sentKeys: Uint8Array[] = []
        const getBatch = (fieldsOf: VersionFields, rowCount: number) =>
          this.#core.throttledCaller.call(
            {
              method: StoreService.method.txnBatchGet,
              methodIn: (route) => serviceOf(route).txnBatchGet,
              key,
              effect: 'read',
              request: (context, route) => ({
                ...fieldsOf(context, route),
                keys: (sentKeys = takeKeys(route, rowCount)),
              }),
            },
            deadline,
          )
        const { response } = await adaptivePageSize.read(batch.length, (rowCount) =>
          readVersions((fieldsOf) => getBatch(fieldsOf, rowCount)),
        )
        // A missing row has an entry without a value. No row has an empty value.
        for (const row of response.kvs) if (row.value.length > 0) foundRows.push({ key: row.key, value: row.value })
        for (const unreadKey of unreadKeys(sentKeys, response.kvs)) unansweredKeys.push(unreadKey)
      }
      await forEachRegion(this.#core, batch, (key) => key, budgetedOptions, sendBatch)
      pendingKeys = unansweredKeys.concat(pendingKeys.slice(MAX_KEYS_PER_GET))
    }
    return foundRows
  }

  /** Yields the locks in a range, in key order. */
  locks(
    range: KeyRange,
    options: Omit<TransactionalScanOptions, 'keysOnly'> = {},
  ): AsyncGenerator<LockInfo, void, undefined> {
    const pages = this.#readPages<TxnScanLockResponse, LockInfo>(range, options, {
      read: (call) =>
        call(
          (service) => service.txnScanLock,
          (context, _route, { start, end }, limit) => {
            return { context, maxTs: MAX_TS, startKey: start, endKey: end, limit, ...closeStream }
          },
        ),
      itemsIn: ({ locks }) => locks,
    })
    return itemsOf(pages)
  }

  /** Returns the lock of a key, or undefined if it has none. */
  async lockOf(key: Uint8Array, options: OperationOptions = {}): Promise<LockInfo | undefined> {
    const firstLock = await this.locks({ start: key, end: keyAfter(key) }, options).next()
    return firstLock.done === true ? undefined : firstLock.value
  }

  /**
   * Returns the lock and all versions of one key. Call it only at the user's request: the store logs the content, and
   * does not limit the size of the response.
   */
  async versions(key: Uint8Array, options: OperationOptions = {}): Promise<StoredTransactions> {
    const { response } = await this.#core.throttledCaller.call(
      {
        method: StoreService.method.txnDump,
        methodIn: (route) => serviceOf(route).txnDump,
        key,
        effect: 'read',
        request: (context) => ({ context, startKey: key, endKey: keyAfter(key), startTs: MAX_TS, endTs: MAX_TS }),
      },
      this.#core.deadline({ ...options, isRequested: true }),
    )
    return {
      lock: response.lockValues[0]?.lockInfo,
      writes: response.writeKeys.flatMap(({ commitTs }, index) => {
        const info = response.writeValues[index]?.writeInfo
        return info === undefined ? [] : [{ commitTs, info }]
      }),
      values: response.dataKeys.flatMap(({ startTs }, index) => {
        const value = response.dataValues[index]?.value
        return value === undefined ? [] : [{ startTs, value }]
      }),
    }
  }

  /** Returns the TSO's time for comparing with `lockTtl`, in ms since TIMESTAMP_EPOCH_MS. It allocates no timestamp. */
  async currentTimeMs(options: OperationOptions = {}): Promise<number> {
    const { tsoService } = MetaService.method
    const request = { opType: TsoOpType.OP_QUERY_TSO_INFO }
    const { startTimestamp, systemTime } = await this.#core.callCoordinator(
      tsoService,
      request,
      this.#core.deadline(options),
    )
    // The last timestamp can be old in an idle cluster.
    return Math.max(Number(startTimestamp?.physical ?? 0n), Number(systemTime))
  }

  /**
   * Reads the newest committed versions without side effects. "Read committed" returns them for any `start_ts`, but stores push
   * later commits above the greatest `start_ts` of any read. So it is the lowest that the region accepts: 1, or one above the safe
   * point that its store has named in a refusal. No transaction of that tenant can begin lower, so none is delayed.
   */
  #newestVersions(): VersionReader {
    const { safePoints } = this.#core
    // The prewrite of a pessimistic transaction stops a read with a greater `start_ts`, unless the read names it.
    const ignoredLocks = new Set<bigint>()
    return async (call) => {
      for (;;) {
        const sent = { regionId: 0, startTs: 0n }
        try {
          const result = await call((context, { id }) => {
            Object.assign(sent, { regionId: id, startTs: (safePoints.get(id) ?? 0n) + 1n })
            const isolationLevel = IsolationLevel.ReadCommitted
            return { context: { ...context, isolationLevel, resolvedLocks: [...ignoredLocks] }, startTs: sent.startTs }
          })
          const lock = result.response.txnResult?.locked
          if (lock === undefined) return result
          if (ignoredLocks.has(lock.lockTs))
            throw dingoError(Errno.ETXN_LOCK_CONFLICT, text('requestErrors.keyLocked', { key: text.key(lock.key) }))
          ignoredLocks.add(lock.lockTs)
        } catch (thrown) {
          const safePoint = refusedSafePoint(thrown)
          if (safePoint === undefined || safePoint < sent.startTs || safePoint >= MAX_TS) throw thrown
          safePoints.set(sent.regionId, safePoint)
        }
      }
    }
  }

  #scanRows<Item extends ScannedPair | LockInfo>(
    range: KeyRange,
    options: TransactionalScanOptions,
    readVersions: VersionReader,
    itemsIn: (response: TxnScanResponse) => readonly Item[],
  ): Pages<Item> {
    const read: PagedMethod<TxnScanResponse, Item>['read'] = (call) =>
      readVersions((fieldsOf) =>
        call(
          (service) => service.txnScan,
          (context, route, subrange, limit) => ({
            ...fieldsOf(context, route),
            range: { range: wireRangeOf(subrange), withStart: true, withEnd: false, sandbox: asksToCount(options) },
            limit,
            keyOnly: options.keysOnly ?? false,
            ...closeStream,
          }),
        ),
      )
    return this.#readPages(range, options, { read, itemsIn })
  }

  /** Reads a range region by region, and each region in pages. It yields no empty page. */
  async *#readPages<Response extends PageResponse, Item extends KeyValue | LockInfo>(
    range: KeyRange,
    { limit = Infinity, pageSize, ...options }: TransactionalScanOptions,
    { read, itemsIn }: PagedMethod<Response, Item>,
  ): Pages<Item> {
    checkClientRange(range)
    let { start } = range
    let remainingItems = limit
    let lostRegions = 0
    const progress = new ScanProgress()
    const adaptivePageSize = new AdaptivePageSize(pageSize ?? MAX_PAGE_ROWS)
    let wantedRows = pageSize ?? FIRST_PAGE_ROWS
    while (remainingItems > 0 && rangeContains(range, start)) {
      const deadline = this.#core.deadline(options)
      const required = progress.requiredRanges(options.required)
      const firstKey = await this.#core.firstCoveredKey({ start, end: range.end }, deadline, { ...options, required })
      if (firstKey === undefined) return
      start = firstKey
      let { end } = range
      try {
        const { response, ...store } = await adaptivePageSize.read(Math.min(wantedRows, remainingItems), (rowCount) =>
          read((methodOf, request) =>
            this.#core.throttledCaller.call(
              {
                method: methodOf(StoreService.method),
                methodIn: (route) => methodOf(serviceOf(route)),
                key: firstKey,
                effect: 'read',
                request: (context, route) => {
                  end = smallerKey(range.end, route.range.end)
                  return request(context, route, { start: firstKey, end }, rowCount)
                },
              },
              deadline,
            ),
          ),
        )
        const items = itemsIn(response)
        // A lock ends the page, but not the region.
        const lock = response.txnResult?.locked
        const hasMore = lock !== undefined || response.hasMore || response.streamMeta?.hasMore === true
        start = progress.advance({
          ...store,
          range: { start, end },
          items,
          hasMore,
          lastKey: lock?.key ?? response.endKey,
        })
        // A store can ignore the limit.
        if (items.length > 0) yield items.length > remainingItems ? items.slice(0, remainingItems) : items
        wantedRows = pageSize ?? nextPageRows(items)
        remainingItems -= items.length
        lostRegions = 0
      } catch (thrown) {
        lostRegions++
        if (!SandboxError.is(thrown, 'CLIENT_NO_REGION') || lostRegions > MAX_LOST_REGIONS) throw thrown
      }
    }
  }
}

/** Returns the number of rows to ask for after a page with these items. */
function nextPageRows(items: ReadonlyArray<KeyValue | LockInfo>): number {
  const bytes = items.reduce((sum, item) => sum + ('value' in item ? item.key.length + item.value.length : Infinity), 1)
  return Math.max(FIRST_PAGE_ROWS, Math.floor((items.length * TARGET_PAGE_BYTES) / bytes))
}

/** Returns the keys that a batch get left unread. A store reads the keys in order, and silently stops at 60 MiB. */
export function unreadKeys(sentKeys: readonly Uint8Array[], returnedRows: readonly KeyValue[]): readonly Uint8Array[] {
  const lastRow = returnedRows.at(-1)
  const lastSentKey = sentKeys[returnedRows.length - 1]
  if (lastRow === undefined || lastSentKey === undefined || compareBytes(lastRow.key, lastSentKey) !== 0) return []
  return sentKeys.slice(returnedRows.length)
}

type PageResponse = Message & Pick<TxnScanResponse, 'hasMore' | 'endKey' | 'streamMeta' | 'txnResult'>

/** The response of a store to the request for one page. */
type Page<Response> = Pick<ScannedPage, 'address' | 'route'> & { readonly response: Response }

/** Requests one page from the region that is due. */
type PageCall<Response extends PageResponse> = <Request extends Message>(
  methodOf: (service: ReturnType<typeof serviceOf>) => DescMethodUnary<GenMessage<Request>, GenMessage<Response>>,
  request: (
    context: RequestContext,
    route: RegionRoute,
    subrange: KeyRange,
    limit: number,
  ) => MessageInitShape<GenMessage<Request>>,
) => Promise<Page<Response>>

/** A method that reads a part of a region. */
interface PagedMethod<Response extends PageResponse, Item> {
  readonly read: (call: PageCall<Response>) => Promise<Page<Response>>
  readonly itemsIn: (response: Response) => readonly Item[]
}

/** Returns the methods of the service that a region's nodes offer. Index and document nodes have their own services. */
export function serviceOf({ type }: RegionRoute) {
  if (type === 'INDEX_REGION') return IndexService.method
  return type === 'DOCUMENT_REGION' ? DocumentService.method : StoreService.method
}

/** Returns the safe point that a refusal names. Only its text has it (CheckSafePointForRead in txn_engine_helper.cc). */
function refusedSafePoint(thrown: unknown): bigint | undefined {
  if (errnoOf(thrown) !== Errno.ETXN_LT_GC_SAFE_POINT) return undefined
  const digits = /safe point (\d{1,19})\b/.exec(SandboxError.from(thrown).message)?.[1]
  return digits === undefined ? undefined : BigInt(digits)
}
