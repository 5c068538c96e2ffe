import { noBytes } from '#base/bytes/bytes'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { OperationName } from '#database/tracing/common/stages'

/** The inputs from which a request for one row is built. */
export interface RequestParts {
  readonly key: Uint8Array
  readonly value: Uint8Array
  /** The value that compare-and-set expects; empty for a missing key or an empty value. */
  readonly expected?: Uint8Array | undefined
  /** The time after which the value expires. By default, it never does. */
  readonly timeToLiveMs?: number | undefined
}

/** Encodes bytes as Base64, as Protocol Buffers JSON requires. */
export function toBase64(bytes: Uint8Array): string {
  let binary = ''
  for (const byte of bytes) binary += String.fromCharCode(byte)
  return btoa(binary)
}

/** Builds the request that writes one row, as a transaction if the row's table needs one. */
export function putRequest(parts: Omit<RequestParts, 'expected'>) {
  const operation = isTransactionalKey(parts.key) ? 'Transaction' : 'KvPut'
  return { operation, json: requestJson(operation, parts) } as const
}

/**
 * Builds the request that writes a row only if its value is still `expected`, or only if it is absent when `expected`
 * is undefined.
 */
export function replaceRequest(parts: RequestParts): {
  readonly operation: OperationName
  readonly json: string
  readonly expected?: Uint8Array
} {
  const { key, value, expected } = parts
  if (isTransactionalKey(key) && expected === undefined) {
    const mutations = [{ op: 'PutIfAbsent', key: toBase64(key), value: toBase64(value) }]
    return { operation: 'Transaction', json: JSON.stringify({ mutations }) }
  }
  if (expected === undefined) return { operation: 'KvPutIfAbsent', json: requestJson('KvPutIfAbsent', parts) }
  // In DingoDB's protocol, compare-and-set with an empty value deletes the row.
  if (isTransactionalKey(key) || value.length === 0) return { ...putRequest(parts), expected }
  return { operation: 'KvCompareAndSet', json: requestJson('KvCompareAndSet', parts) }
}

/** Builds the request that reads one row. */
export function getRequest(key: Uint8Array) {
  const operation = isTransactionalKey(key) ? 'TxnGet' : 'KvGet'
  return { operation, json: requestJson(operation, { key, value: noBytes }) } as const
}

/** Builds the request that deletes one row, as a transaction if the row's table needs one. */
export function deleteRequest(key: Uint8Array) {
  return isTransactionalKey(key)
    ? ({
        operation: 'Transaction',
        json: JSON.stringify({ mutations: [{ op: 'Delete', key: toBase64(key) }] }),
      } as const)
    : ({ operation: 'KvBatchDelete', json: JSON.stringify({ keys: [toBase64(key)] }) } as const)
}

/** Returns a request as Protocol Buffers JSON, without the context, which the server adds. */
export function requestJson(operation: OperationName, parts: RequestParts): string {
  return JSON.stringify(requestOf(operation, parts), undefined, 2)
}

function requestOf(operation: OperationName, { key, value, expected, timeToLiveMs }: RequestParts): object {
  const kv = { key: toBase64(key), value: toBase64(value) }
  const expectedValue = toBase64(expected ?? noBytes)
  const ttl = timeToLiveMs === undefined ? {} : { ttl: String(timeToLiveMs) }
  switch (operation) {
    case 'KvPut':
    case 'KvPutIfAbsent':
      return { kv, ...ttl }
    case 'KvCompareAndSet':
      return { kv, expectValue: expectedValue, ...ttl }
    case 'Transaction':
      return { mutations: [{ op: 'Put', ...kv }] }
    default:
      return { key: kv.key }
  }
}
