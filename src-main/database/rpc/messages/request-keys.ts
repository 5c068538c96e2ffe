import type { RangeWithOptions } from '#proto/dingodb/common_pb'

interface HasKey {
  readonly key: Uint8Array
}

/** The fields in which the requests of StoreService name keys. */
export interface RequestKeys {
  readonly kv?: HasKey | undefined
  readonly kvs?: readonly HasKey[]
  readonly key?: Uint8Array
  readonly keys?: readonly Uint8Array[]
  /** The mutations. Like `primaryKey`, they exist only in the requests of transactions. */
  readonly mutations?: readonly HasKey[]
  readonly primaryKey?: Uint8Array
  readonly range?: RangeWithOptions | undefined
  /** The rows of IndexService's requests. Their keys depend on the region. */
  readonly vectors?: ReadonlyArray<{ readonly id: bigint }>
  readonly ids?: readonly bigint[]
  readonly vectorIds?: readonly bigint[]
}

/** Returns the first `limit` keys of a request. */
export function keysOfRequest({ kv, kvs, key, keys, mutations, primaryKey }: RequestKeys, limit: number): Uint8Array[] {
  const singleKey = kv?.key ?? key ?? primaryKey
  if (singleKey !== undefined) return [singleKey]
  return keys?.slice(0, limit) ?? (kvs ?? mutations ?? []).slice(0, limit).map((entry) => entry.key)
}

/** Returns the first key of a request, or the start of its range. */
export const firstKeyOf = (request: RequestKeys): Uint8Array | undefined =>
  keysOfRequest(request, 1)[0] ?? request.range?.range?.startKey

/** Returns the number of keys that a request names. A range has none. */
export function keyCountOf(request: RequestKeys): number {
  const { keys, kvs, mutations, vectors, ids, vectorIds } = request
  return (keys ?? kvs ?? mutations ?? vectors ?? ids ?? vectorIds ?? keysOfRequest(request, 1)).length
}
