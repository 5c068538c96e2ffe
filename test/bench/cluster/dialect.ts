import type { LoadOrder, LoadPlace } from './load'

/** One call of `fill` writes this many keys, from its number on. etcd allows 128. */
export const FILL_KEYS = 125

export interface LoadMethod {
  /** `/dingodb.pb.store.StoreService/KvPut`. */
  readonly path: string
  readonly encode: (keyNumber: number) => Buffer
  /** Returns an error message; undefined for success. */
  readonly decode: (response: Buffer) => string | undefined
}

export interface Dialect {
  method(order: LoadOrder & Pick<LoadPlace, 'target'>): LoadMethod
}

/** A prefix and 16 digits. */
export function keyOf(prefix: Uint8Array, keyNumber: number): Uint8Array {
  return Buffer.concat([prefix, Buffer.from(String(keyNumber).padStart(16, '0'))])
}
