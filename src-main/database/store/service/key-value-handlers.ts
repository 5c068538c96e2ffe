import { noBytes, type KeyValue } from '#base/bytes/bytes'
import type { EngineReader } from '#database/engine/engine-reader'
import type { WriteResult } from '#database/engine/write-data'
import { intersectRanges } from '#database/model/key-range'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { Context } from '#proto/dingodb/store_pb'
import {
  noteChecksPassed,
  regionHandler,
  type RegionRequestContext,
  type StoreServiceContext,
  checkRegionUnchanged,
} from './region-handler'
import {
  checkAnswerBytes,
  checkEpoch,
  checkKey,
  checkKeyInRange,
  checkNotNegative,
  checkRange,
  checkRangeInRegion,
  checkState,
  checkValue,
  checkWritable,
  checkWriteBytes,
  expiresAtMs,
  plainRangeOf,
  readTimestampOf,
} from './request-checks'

interface SetRequest {
  readonly context?: Context | undefined
  readonly ttl: bigint
}

/** Creates the handlers of KvGet and KvBatchGet. As in DingoDB, clients cannot distinguish a missing key from an empty value. */
export function readHandlers(context: StoreServiceContext) {
  const { storage, server } = context

  function newReader(
    call: RegionRequestContext,
    request: { readonly context?: Context | undefined; readonly ts: bigint },
    keys: readonly Uint8Array[],
  ): Promise<EngineReader> {
    const { region } = call
    checkEpoch(region, request.context?.regionEpoch, server)
    for (const key of keys) checkKey(key)
    checkNotNegative(request.ts, 'ts')
    checkState(region)
    for (const key of keys) checkKeyInRange(region, key)
    call.serviceTrace?.endValidation(region)
    return storage.newReader(call)
  }

  return {
    kvGet: regionHandler('kvGet', context, {
      kind: 'read',
      async execute(request, call) {
        const reader = await newReader(call, request, [request.key])
        const value = await reader.kvGet(request.key, readTimestampOf(request.ts))
        checkRegionUnchanged(context, call, request)
        return value === undefined ? {} : { value }
      },
    }),

    kvBatchGet: regionHandler('kvBatchGet', context, {
      kind: 'read',
      isEmpty: (request) => request.keys.length === 0,
      async execute(request, call) {
        const reader = await newReader(call, request, request.keys)
        const values = await reader.kvBatchGet(request.keys, readTimestampOf(request.ts))
        checkRegionUnchanged(context, call, request)
        const kvs = request.keys.flatMap((key, i) => (values[i] === undefined ? [] : [{ key, value: values[i] }]))
        checkAnswerBytes(kvs)
        return { kvs }
      },
    }),
  }
}

/** Creates the gRPC handlers of KvPut and the other non-transactional writes: put-if-absent, compare-and-set and delete. */
export function writeHandlers(context: StoreServiceContext) {
  const { storage, server, settings, clock } = context

  /** Validates a request that writes pairs, in the same order as DingoDB. Returns the time at which they expire, if any. */
  function checkPutRequest(
    { region, rpc }: RegionRequestContext,
    request: SetRequest,
    entries: readonly KeyValue[],
    expectedValues?: readonly Uint8Array[],
  ): number | undefined {
    checkEpoch(region, request.context?.regionEpoch, server)
    let bytes = 0
    for (const { key, value } of entries) {
      checkKey(key, server.limits)
      checkValue(value, server.limits)
      bytes += key.length + value.length
    }
    if (expectedValues !== undefined && expectedValues.length !== entries.length) {
      const message = text('storeRequests.expectedValues', {
        keys: text('storeRequests.keyCount', { count: entries.length }),
        values: text('storeRequests.expectedValueCount', { count: expectedValues.length }),
      })
      throw dingoError(Errno.EKEY_EMPTY, message)
    }
    for (const value of expectedValues ?? []) bytes += value.length
    checkWriteBytes(bytes, settings.maxWriteBytes)
    checkNotNegative(request.ttl, 'ttl')
    const expiry = (request.ttl > 0n ? rpc.expiresAtMs : undefined) ?? expiresAtMs(clock, request.ttl)
    checkState(region)
    for (const { key } of entries) checkKeyInRange(region, key)
    return expiry
  }

  function putIfAbsent(
    call: RegionRequestContext,
    request: SetRequest,
    entries: readonly KeyValue[],
    isAtomic: boolean,
  ): Promise<WriteResult> {
    const expiresAtMs = checkPutRequest(call, request, entries)
    checkWritable(server)
    const decidedAtMs = clock.wallTimeMs()
    noteChecksPassed(context, call)
    return storage.write(call, { kind: 'put-if-absent', entries, isAtomic, expiresAtMs, decidedAtMs })
  }

  /**
   * Writes the pairs whose current values are as expected. As in DingoDB, it fails with EKEY_NOT_FOUND if a value is
   * expected but the key is missing.
   */
  function compareAndSet(
    call: RegionRequestContext,
    request: SetRequest,
    entries: readonly KeyValue[],
    expectedValues: readonly Uint8Array[],
    isAtomic: boolean,
  ): Promise<WriteResult> {
    const expiresAtMs = checkPutRequest(call, request, entries, expectedValues)
    const decidedAtMs = clock.wallTimeMs()
    noteChecksPassed(context, call)
    return storage.write(call, {
      kind: 'compare-and-set',
      entries,
      expectedValues,
      isAtomic,
      expiresAtMs,
      decidedAtMs,
    })
  }

  return {
    kvPut: regionHandler('kvPut', context, {
      kind: 'write',
      async execute(request, call) {
        const entries = [request.kv ?? absentKeyValue]
        const expiresAtMs = checkPutRequest(call, request, entries)
        checkWritable(server)
        noteChecksPassed(context, call)
        const { ts } = await storage.write(call, { kind: 'put', entries, expiresAtMs })
        return { ts }
      },
    }),

    kvBatchPut: regionHandler('kvBatchPut', context, {
      kind: 'write',
      isEmpty: (request) => request.kvs.length === 0,
      async execute(request, call) {
        const expiresAtMs = checkPutRequest(call, request, request.kvs)
        checkWritable(server)
        noteChecksPassed(context, call)
        const { ts } = await storage.write(call, { kind: 'put', entries: request.kvs, expiresAtMs })
        return { ts }
      },
    }),

    kvPutIfAbsent: regionHandler('kvPutIfAbsent', context, {
      kind: 'write',
      async execute(request, call) {
        const { ts, keyStates } = conditionalResult(
          await putIfAbsent(call, request, [request.kv ?? absentKeyValue], true),
        )
        return { ts, keyState: keyStates[0] ?? false }
      },
    }),

    kvBatchPutIfAbsent: regionHandler('kvBatchPutIfAbsent', context, {
      kind: 'write',
      isEmpty: (request) => request.kvs.length === 0,
      async execute(request, call) {
        const { ts, keyStates } = conditionalResult(await putIfAbsent(call, request, request.kvs, request.isAtomic))
        return { ts, keyStates: [...keyStates] }
      },
    }),

    kvCompareAndSet: regionHandler('kvCompareAndSet', context, {
      kind: 'write',
      async execute(request, call) {
        const entries = [request.kv ?? absentKeyValue]
        const { ts, keyStates } = conditionalResult(
          await compareAndSet(call, request, entries, [request.expectValue], true),
        )
        return { ts, keyState: keyStates[0] ?? false }
      },
    }),

    kvBatchCompareAndSet: regionHandler('kvBatchCompareAndSet', context, {
      kind: 'write',
      isEmpty: (request) => request.kvs.length === 0,
      async execute(request, call) {
        const { kvs, expectValues, isAtomic } = request
        // DingoDB does not check the ttl of this call.
        const lenient = request.ttl < 0n ? { ...request, ttl: 0n } : request
        const { ts, keyStates } = conditionalResult(await compareAndSet(call, lenient, kvs, expectValues, isAtomic))
        return { ts, keyStates: [...keyStates] }
      },
    }),

    kvBatchDelete: regionHandler('kvBatchDelete', context, {
      kind: 'write',
      isEmpty: (request) => request.keys.length === 0,
      async execute(request, call) {
        const { region } = call
        const { keys } = request
        checkEpoch(region, request.context?.regionEpoch, server)
        for (const key of keys) checkKey(key, server.limits)
        checkWriteBytes(
          keys.reduce((bytes, key) => bytes + key.length, 0),
          settings.maxWriteBytes,
        )
        checkState(region)
        for (const key of keys) checkKeyInRange(region, key)
        noteChecksPassed(context, call)
        const { ts, keyStates } = await storage.write(call, {
          kind: 'delete-batch',
          keys,
          decidedAtMs: clock.wallTimeMs(),
        })
        return { keyStates: [...keyStates], responseInfo: { sandbox: ts } }
      },
    }),

    kvDeleteRange: regionHandler('kvDeleteRange', context, {
      kind: 'write',
      async execute(request, call) {
        const { region } = call
        const requestedRange = plainRangeOf(request.range)
        checkEpoch(region, request.context?.regionEpoch, server)
        if (!checkRange(requestedRange, server.limits)) return {}
        checkRangeInRegion(region, requestedRange)
        checkState(region)
        const range = intersectRanges(requestedRange, region.range)
        if (range === undefined) return {}
        noteChecksPassed(context, call)
        await storage.write(call, { kind: 'delete-range', ranges: [range] })
        // Like DingoDB, return no number: ranges are deleted without reading them.
        return {}
      },
    }),
  }
}

/** Returns the result of a conditional write. As in DingoDB, it has a timestamp only if a key was set. */
const conditionalResult = ({ ts, keyStates }: WriteResult) => ({ ts: keyStates.includes(true) ? ts : 0n, keyStates })

/** The empty pair that stands in for a missing one, as in proto3. Its empty key is refused after the epoch check. */
const absentKeyValue: KeyValue = { key: noBytes, value: noBytes }
