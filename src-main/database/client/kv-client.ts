import type { MessageInitShape } from '@bufbuild/protobuf'
import { Budget } from '#base/budget'
import { compareBytes, keyAfter, noBytes, smallerKey, type KeyValue } from '#base/bytes/bytes'
import { getOrInsert, groupBy } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { itemsOf, type Pages } from '#base/pages'
import { text } from '#locales/database/text'
import { DebugService, DumpRegionResponse_ValueFlag } from '#proto/dingodb/debug_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { StoreService, type ContextSchema } from '#proto/dingodb/store_pb'
import type { ExpiringPair } from '../model/expiring-pair'
import { rangeContains, type KeyRange } from '../model/key-range'
import { errnoOf } from '../rpc/errors/dingo-error'
import { takeBatch, isInvalidPairError, isResponseTooLarge, MAX_KEYS_PER_CALL } from './calls/call-sizes'
import { isUnanswered, type OperationOptions, type Deadline } from './calls/deadline'
import { checkClientRange, type ClientCore } from './client-core'
import { outcomeUnknown } from './regions/region-caller'
import type { RegionRoute } from './regions/region-route'
import { scanRegions, type ScanOptions } from './regions/region-scan'
import { countRows, type ScannedPair } from './scanned-pairs'

/** A version of a key as it is stored. */
export interface KeyVersion {
  readonly timestamp: bigint
  /** The value, or undefined for a deletion. */
  readonly value: Uint8Array | undefined
  /** The Unix time at which the version expires, or undefined if it never does. */
  readonly expiresAtMs: number | undefined
}

export interface KvReadOptions extends OperationOptions {
  /** The TSO timestamp to read at: newer versions are invisible. By default the newest version is read. */
  readonly timestamp?: bigint | undefined
}

export interface KvWriteOptions extends OperationOptions {
  /** The time to live of the value. By default it never expires. */
  readonly ttlMs?: number | undefined
  /** The wall time of expiry in whole ms, as an alternative to `ttlMs` that does not depend on how long the write takes. */
  readonly expiresAtMs?: number | undefined
}

/** A pair that {@link KvClient.batchPut} has not written. */
export interface UnwrittenPair<Pair> {
  readonly pair: Pair
  /** The reason why a store refused the pair, such as its length. It is undefined if the key already has a value. */
  readonly error?: SandboxError
}

/**
 * Reads and writes raw key-value pairs. Keys include the namespace byte. Operations on several keys are atomic only
 * within a region.
 *
 * Every method throws SandboxError CLIENT_NO_REGION, CLIENT_TIMED_OUT, CLIENT_CLOSED, CANCELLED, DINGODB_ERROR,
 * RPC_FAILED, RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED; writes also CLIENT_READ_ONLY, CLIENT_OUTCOME_UNKNOWN.
 */
export class KvClient {
  readonly #core: ClientCore

  constructor(core: ClientCore) {
    this.#core = core
  }

  /** Returns the value of a key, or undefined if it has none. */
  async get(key: Uint8Array, options: KvReadOptions = {}): Promise<Uint8Array | undefined> {
    const { caller } = this.#core
    const deadline = this.#core.deadline(options)
    const { response } = await caller.call(
      {
        method: StoreService.method.kvGet,
        key: checkKey(key),
        effect: 'read',
        request: (context) => ({ context, key, ts: options.timestamp ?? 0n }),
      },
      deadline,
    )
    if (response.value.length > 0) return response.value
    // KvGet returns the same for an empty and a missing value. KvBatchGet returns only existing ones.
    const [pair] = await this.batchGet([key], { ...options, timeoutMs: deadline.remainingMs })
    return pair?.value
  }

  /** Returns the pairs of the keys that exist, in any order. */
  async batchGet(keys: readonly Uint8Array[], options: KvReadOptions = {}): Promise<KeyValue[]> {
    const pairs: KeyValue[] = []
    const callOptions = { budget: new Budget('rows'), ...options }
    const getInRegion: BatchSender<Uint8Array> = async (take, key, deadline) => {
      let sentKeys: Uint8Array[] = []
      const request = (context: MessageInitShape<typeof ContextSchema>, route: RegionRoute) => {
        sentKeys = take(route)
        return { context, keys: sentKeys, ts: options.timestamp ?? 0n }
      }
      try {
        const call = { method: StoreService.method.kvBatchGet, key, effect: 'read', request } as const
        const { response } = await this.#core.caller.call(call, deadline)
        for (const { key: foundKey, value } of response.kvs) pairs.push({ key: foundKey, value })
      } catch (thrown) {
        // Our stores refuse an answer that would not fit into a message as an illegal parameter.
        const mayBeTooLarge = isResponseTooLarge(thrown) || errnoOf(thrown) === Errno.EILLEGAL_PARAMTETERS
        if (sentKeys.length <= 1 || !mayBeTooLarge) throw thrown
        await getAll(sentKeys.slice(0, sentKeys.length >> 1))
        await getAll(sentKeys.slice(sentKeys.length >> 1))
      }
    }
    const getAll = (batch: readonly Uint8Array[]) =>
      forEachRegion(this.#core, batch, (key) => key, callOptions, getInRegion)
    await getAll(keys.map(checkKey))
    return pairs
  }

  /**
   * Returns up to `limit` MVCC versions of a key, newest first, including deletions and expired versions. Any replica
   * may respond, so the latest writes can be missing.
   */
  async versions(key: Uint8Array, limit: number, options: OperationOptions = {}): Promise<KeyVersion[]> {
    const { response } = await this.#core.caller.call(
      {
        method: DebugService.method.dumpRegion,
        key: checkKey(key),
        effect: 'read',
        request: ({ regionId = 0n }) => ({
          regionId,
          range: { startKey: key, endKey: keyAfter(key) },
          limit: BigInt(limit),
        }),
      },
      this.#core.deadline(options),
    )
    // DingoDB ignores the range, and returns the first keys of the region.
    const keyVersions = (response.data?.kvs ?? []).filter((version) => compareBytes(version.key, key) === 0)
    return keyVersions.map(({ ts, flag, ttl, value }) => ({
      timestamp: ts,
      value: flag === DumpRegionResponse_ValueFlag.DELETE ? undefined : value,
      expiresAtMs: flag === DumpRegionResponse_ValueFlag.PUT_WITH_TTL ? Number(ttl) : undefined,
    }))
  }

  /** Writes a value, and returns the timestamp of the new version. */
  async put(key: Uint8Array, value: Uint8Array, options: KvWriteOptions = {}): Promise<bigint> {
    const kv = { key: checkKey(key), value }
    const { response } = await this.#core.caller.call(
      {
        method: StoreService.method.kvPut,
        key,
        effect: 'write',
        expiresAtMs: options.expiresAtMs,
        request: (context) => ({ context, kv, ttl: requestTtl(this.#core.clock, options) }),
      },
      this.#core.deadline(options),
    )
    return response.ts
  }

  /** Writes a value unless the key already has one, and returns whether it wrote. */
  async putIfAbsent(key: Uint8Array, value: Uint8Array, options: KvWriteOptions = {}): Promise<boolean> {
    const kv = { key: checkKey(key), value }
    const { response } = await this.#core.caller.call(
      {
        method: StoreService.method.kvPutIfAbsent,
        key,
        effect: 'conditional',
        expiresAtMs: options.expiresAtMs,
        request: (context) => ({ context, kv, ttl: requestTtl(this.#core.clock, options) }),
      },
      this.#core.deadline(options),
    )
    return response.keyState
  }

  /**
   * Writes pairs with different keys, in one call for each region and expiry. With `ifAbsent`, it skips keys that have a value.
   *
   * @returns the pairs that it has not written, in any order
   * @throws after all calls have ended; any of the pairs may have been written
   */
  async batchPut<Pair extends ExpiringPair>(
    pairs: readonly Pair[],
    { ifAbsent = false, ...options }: OperationOptions & { readonly ifAbsent?: boolean } = {},
  ): Promise<Array<UnwrittenPair<Pair>>> {
    const { kvBatchPut, kvBatchPutIfAbsent } = StoreService.method
    const { caller } = this.#core
    const unwrittenPairs: Array<UnwrittenPair<Pair>> = []
    let writtenKey: Uint8Array | undefined
    const putInRegion =
      (expiresAtMs: number | undefined): BatchSender<Pair> =>
      async (take, key, deadline) => {
        let sentPairs: Pair[] = []
        const request = (context: MessageInitShape<typeof ContextSchema>, route: RegionRoute) => {
          sentPairs = take(route)
          const ttl = requestTtl(this.#core.clock, { expiresAtMs })
          return { context, ttl, kvs: sentPairs.map((pair) => ({ key: pair.key, value: pair.value })) }
        }
        try {
          if (!ifAbsent) {
            await caller.call({ method: kvBatchPut, key, effect: 'write', expiresAtMs, request }, deadline)
            writtenKey = key
            return
          }
          const call = { method: kvBatchPutIfAbsent, key, effect: 'conditional', expiresAtMs, request } as const
          const { keyStates } = (await caller.call(call, deadline)).response
          writtenKey = key
          if (keyStates.length !== sentPairs.length) throw outcomeUnknown(kvBatchPutIfAbsent.name, key, undefined)
          for (const [index, pair] of sentPairs.entries()) if (keyStates[index] === false) unwrittenPairs.push({ pair })
        } catch (thrown) {
          const [firstPair] = sentPairs
          if (firstPair === undefined || !isInvalidPairError(thrown)) throw thrown
          if (sentPairs.length === 1) {
            unwrittenPairs.push({ pair: firstPair, error: thrown })
            return
          }
          // The store does not say which pair it has refused, so bisect the batch.
          await putAll(sentPairs.slice(0, sentPairs.length >> 1))
          await putAll(sentPairs.slice(sentPairs.length >> 1))
        }
      }
    const bytesOf = ({ key, value }: Pair) => key.length + value.length
    const putAll = (batch: readonly Pair[]) =>
      forEachRegion(
        this.#core,
        batch,
        ({ key }) => key,
        options,
        putInRegion(batch[0]?.expiresAtMs),
        MAX_KEYS_PER_CALL,
        bytesOf,
      )
    for (const { key } of pairs) checkKey(key)
    await forEachExpiry(pairs, putAll).catch((thrown: unknown) => {
      // A timeout would say that nothing was written.
      throw writtenKey !== undefined && isUnanswered(thrown)
        ? outcomeUnknown(kvBatchPut.name, writtenKey, thrown)
        : thrown
    })
    return unwrittenPairs
  }

  /**
   * Writes `value` if the key currently has the value `expected`, and returns whether it wrote.
   * @param expected undefined matches a missing key or an empty value; {@link putIfAbsent} keeps an empty value
   * @param value undefined deletes the key
   * @throws SandboxError INVALID_ARGUMENT for an empty value, which the protocol treats as a missing one.
   */
  async compareAndSet(
    key: Uint8Array,
    expected: Uint8Array | undefined,
    value: Uint8Array | undefined,
    options: KvWriteOptions = {},
  ): Promise<boolean> {
    if (expected?.length === 0 || value?.length === 0) {
      throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.emptyCompared'), {
        details: { field: expected?.length === 0 ? 'expected' : 'value' },
      })
    }
    const kv = { key: checkKey(key), value: value ?? noBytes }
    try {
      const { response } = await this.#core.caller.call(
        {
          method: StoreService.method.kvCompareAndSet,
          key,
          effect: 'conditional',
          expiresAtMs: options.expiresAtMs,
          request: (context) => ({
            context,
            kv,
            expectValue: expected ?? noBytes,
            ttl: requestTtl(this.#core.clock, options),
          }),
        },
        this.#core.deadline(options),
      )
      return response.keyState
    } catch (thrown) {
      // DingoDB returns this error if the key has no value, but none if it has an unexpected one.
      if (errnoOf(thrown) === Errno.EKEY_NOT_FOUND) return false
      throw thrown
    }
  }

  /**
   * Deletes a key. The returned `timestamp` is the deletion's version, or 0 on DingoDB. `existed` can be wrong after a
   * retry with `retryUnknown`.
   */
  async delete(
    key: Uint8Array,
    options: OperationOptions = {},
  ): Promise<{ readonly existed: boolean; readonly timestamp: bigint }> {
    const { response } = await this.#core.caller.call(
      {
        method: StoreService.method.kvBatchDelete,
        key: checkKey(key),
        effect: 'write',
        request: (context) => ({ context, keys: [key] }),
      },
      this.#core.deadline(options),
    )
    return { existed: response.keyStates[0] ?? false, timestamp: response.responseInfo?.sandbox ?? 0n }
  }

  /**
   * Deletes all keys in a range, one region after another.
   * @throws SandboxError CLIENT_INCOMPLETE_READ at the first key that no region has
   */
  async deleteRange(range: KeyRange, options: OperationOptions = {}): Promise<void> {
    checkClientRange(range)
    const deadline = this.#core.deadline(options)
    for (let start = range.start; ;) {
      const key = await this.#core.firstCoveredKey({ start, end: range.end }, deadline, { required: [range] })
      if (key === undefined) return
      let endKey = range.end
      await this.#core.caller.call(
        {
          method: StoreService.method.kvDeleteRange,
          key,
          effect: 'write',
          request: (context, route) => {
            endKey = smallerKey(range.end, route.range.end)
            return { context, range: { range: { startKey: key, endKey }, withStart: true, withEnd: false } }
          },
        },
        deadline,
      )
      if (!rangeContains({ start, end: range.end }, endKey)) return
      start = endKey
    }
  }

  /** Yields the pairs of a range in key order. Continues when regions move or split. */
  scan(range: KeyRange, options: ScanOptions = {}): AsyncGenerator<ExpiringPair, void, undefined> {
    return itemsOf(this.scanPages(range, options))
  }

  /** Works like {@link scan}, but yields pages. */
  scanPages(range: KeyRange, options: ScanOptions = {}): Pages<ScannedPair> {
    checkClientRange(range)
    return scanRegions(this.#core, range, options)
  }

  /** Counts the keys of a range. The stores read them all. */
  async count(range: KeyRange, options: KvReadOptions = {}): Promise<number> {
    let count = 0
    for await (const page of this.scanPages(range, { ...options, keysOnly: true, onlyCounts: true }))
      count += countRows(page)
    return count
  }
}

/** Returns the `ttl` field for one attempt of a write, in ms. 0 means no expiry. */
export function requestTtl(clock: ClientCore['clock'], { ttlMs = 0, expiresAtMs }: KvWriteOptions): bigint {
  return BigInt(Math.round(expiresAtMs === undefined ? ttlMs : Math.max(1, expiresAtMs - clock.wallTimeMs())))
}

function checkKey(key: Uint8Array): Uint8Array {
  if (key.length > 0) return key
  throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.emptyKey'), { advice: text('advice.oneByte') })
}

/** Sends one batch to a region. It calls `take` for each attempt's items, because the region may have split. */
export type BatchSender<Item> = (
  take: (route: RegionRoute, limit?: number) => Item[],
  key: Uint8Array,
  deadline: Deadline,
) => Promise<void>

/**
 * Calls all regions of the items concurrently. Items that a split has moved, or that exceed the limits of a request,
 * follow in another call.
 * @param maxItems the maximum number of items in one call
 * @param bytesOf returns the size of an item in a request, by default that of its key
 * @throws after all calls have ended: CLIENT_OUTCOME_UNKNOWN if any call threw it, and otherwise the first error
 */
export async function forEachRegion<Item>(
  core: ClientCore,
  items: readonly Item[],
  keyOf: (item: Item) => Uint8Array,
  options: OperationOptions,
  sendBatch: BatchSender<Item>,
  maxItems = Infinity,
  bytesOf = (item: Item) => keyOf(item).length,
): Promise<void> {
  const deadline = core.deadline(options)
  const groups = await groupByRegion(core, items, keyOf, deadline)
  await awaitAllCalls(
    groups.map(async (group) => {
      // A call looks at no more items than it can take, or a large group would take quadratic time.
      let pendingItems = group.slice(0, maxItems)
      for (let nextIndex = pendingItems.length; pendingItems[0] !== undefined;) {
        let remainingItems = pendingItems
        const candidates = pendingItems
        const take = (route: RegionRoute, limit = maxItems): Item[] => {
          const inRegion = candidates.filter((item) => rangeContains(route.range, keyOf(item)))
          const batch = takeBatch(inRegion, Math.min(maxItems, limit), bytesOf)
          const batchItems = new Set(batch)
          remainingItems = candidates.filter((item) => !batchItems.has(item))
          return batch
        }
        await sendBatch(take, keyOf(pendingItems[0]), deadline)
        const addedItems = group.slice(nextIndex, nextIndex + maxItems - remainingItems.length)
        nextIndex += addedItems.length
        pendingItems = remainingItems.concat(addedItems)
      }
    }),
  )
}

const MAX_CONCURRENT_EXPIRIES = 32

/** Writes the items in groups with the same expiry, because a request has only one `ttl`. @throws as {@link forEachRegion} */
async function forEachExpiry<Item extends ExpiringPair>(
  items: readonly Item[],
  write: (group: readonly Item[]) => Promise<void>,
): Promise<void> {
  const groups = [...groupBy(items, ({ expiresAtMs }) => expiresAtMs).values()]
  while (groups.length > 0) await awaitAllCalls(groups.splice(0, MAX_CONCURRENT_EXPIRIES).map(write))
}

async function awaitAllCalls(calls: ReadonlyArray<Promise<void>>): Promise<void> {
  const outcomes = await Promise.allSettled(calls)
  const errors = outcomes.flatMap((outcome): unknown[] => (outcome.status === 'rejected' ? [outcome.reason] : []))
  if (errors.length > 0) throw errors.find((error) => SandboxError.is(error, 'CLIENT_OUTCOME_UNKNOWN')) ?? errors[0]
}

async function groupByRegion<Item>(
  core: ClientCore,
  items: readonly Item[],
  keyOf: (item: Item) => Uint8Array,
  deadline: Deadline,
): Promise<Item[][]> {
  const groups = new Map<number, Item[]>()
  let route: RegionRoute | undefined
  for (const item of items) {
    const key = keyOf(item)
    if (route === undefined || !rangeContains(route.range, key)) route = await core.routeOf(key, deadline)
    getOrInsert(groups, route.id, () => []).push(item)
  }
  return [...groups.values()]
}
