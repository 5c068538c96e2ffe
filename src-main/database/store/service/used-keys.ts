import type { KeyRange } from '#database/model/key-range'
import { SCREEN_READ_ID } from '#database/rpc/screen-reads'
import type { KeyLoad } from '../inspection/key-load'

interface HasKey {
  readonly key?: Uint8Array | undefined
}

/** The fields in which requests and responses name keys. */
interface KeyFields extends HasKey {
  readonly requestInfo?: { readonly requestId: bigint } | undefined
  readonly keys?: readonly Uint8Array[]
  readonly kv?: HasKey | undefined
  readonly kvs?: readonly HasKey[]
  readonly mutations?: readonly HasKey[]
}

/** The fields in which a response without an error says that it has refused keys. */
interface ResponseFields extends KeyFields {
  /** The conflicts of a transaction. For a prewrite whose keys already exist, it is set but empty. */
  readonly txnResult?: unknown
  readonly keyState?: boolean
  readonly keyStates?: readonly boolean[]
}

type KeyCounter = (load: KeyLoad, range: KeyRange, request: KeyFields, response: ResponseFields) => void

function countKeysIn(load: KeyLoad, range: KeyRange, message: KeyFields): void {
  const key = message.key ?? message.kv?.key
  if (key !== undefined) return load.add(range, key)
  for (const entry of message.keys ?? []) load.add(range, entry)
  for (const entry of message.kvs ?? message.mutations ?? []) load.add(range, entry.key)
}

const countResponseKeys: KeyCounter = (load, range, _request, response) => countKeysIn(load, range, response)
/** Counts a request's keys, unless it met a conflict. The client then retries, which would count them repeatedly. */
const countRequestKeys: KeyCounter = (load, range, request, { txnResult }) => {
  if (txnResult === undefined) countKeysIn(load, range, request)
}
const countConditionalWrite: KeyCounter = (load, range, { kv, kvs = [] }, { keyState, keyStates = [] }) => {
  if (keyState === true) load.add(range, kv?.key)
  for (const [index, { key }] of kvs.entries()) if (keyStates[index] === true) load.add(range, key)
}
const countWithoutKey: KeyCounter = (load, range) => load.add(range, undefined)

/**
 * The counter for each pattern of method names. A transaction's keys count only at its prewrite, not again for locks,
 * commits and clean-ups.
 */
const countersByMethodPattern: ReadonlyArray<readonly [RegExp, KeyCounter]> = [
  [/DeleteRange$/, countWithoutKey],
  [/^(?:kvScan(?:Begin|Continue)|txnScan$)/, countResponseKeys],
  [/PutIfAbsent$|CompareAndSet$/, countConditionalWrite],
  [/Get$|Put$|Delete$|^txnPrewrite$/, countRequestKeys],
]

/**
 * Returns the function that counts the keys of a method's successful calls, for the heat map. It finds them in the
 * messages, unless it is given `keys`.
 */
export function usedKeysCounter(
  method: string,
  load: KeyLoad,
): (range: KeyRange, request: object, response: object, keys?: ReadonlyArray<Uint8Array | undefined>) => void {
  const countKeys = countersByMethodPattern.find(([methodPattern]) => methodPattern.test(method))?.[1]
  return (range, request: KeyFields, response, keys) => {
    if (request.requestInfo?.requestId === SCREEN_READ_ID) return
    if (keys === undefined) countKeys?.(load, range, request, response)
    else for (const key of keys) load.add(range, key)
  }
}
