// Adapts the simplest form of a user's engine, which needs only `put`, `get` and `delete`. It has one set of keys, so
// missing-steps.ts adds the column families.

import { compareBytes, noBytes, type KeyValue } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { rangeContains } from '#database/model/key-range'
import { text } from '#locales/database/text'
import { engineMalfunction } from '../native-errors'
import type { CallEngine } from './engine-calls'
import type { BasicEngine, EnginePart, ScanRequest, StorageEngine, TablePart } from './storage-engine'

type Stored = Uint8Array | string

/** Adapts a {@link BasicEngine} to a `StorageEngine` that ignores the names of column families. */
export function engineFromBasic(name: string, engine: BasicEngine<Stored>, call: CallEngine): StorageEngine {
  const { capabilities = {}, storesText = false } = engine
  // A class may have a field with such a name, as in `keys = new Map()`.
  const methodOf = <Name extends keyof typeof engine>(method: Name) =>
    typeof engine[method] === 'function' ? engine[method] : undefined
  const keys = methodOf('keys')
  const scan = methodOf('scan')
  const batch = methodOf('batch')
  const flush = methodOf('flush')
  const compact = methodOf('compact')
  const describeFiles = methodOf('describeFiles')
  // The engine may keep what it gets, and return what it keeps.
  const storedKey = (key: Uint8Array): Stored => (storesText ? toLetters(key) : Buffer.from(key))
  const storedValue = (value: Uint8Array): Stored => (storesText ? VALUE_MARK + toLetters(value) : Buffer.from(value))
  const toBytes = (method: string, stored: unknown, mark = ''): Uint8Array => {
    if (!storesText && stored instanceof Uint8Array) return new Uint8Array(stored)
    if (storesText && typeof stored === 'string' && stored.startsWith(mark)) return fromLetters(stored, mark.length)
    const given = typeof stored === 'string' ? JSON.stringify(stored.slice(0, 40)) : typeof stored
    const expected = text(storesText ? 'engineErrors.storedText' : 'engineErrors.storedBytes')
    throw engineMalfunction(text('engineErrors.wrongType', { method, name, given, expected }))
  }
  const get = async (key: Uint8Array) => {
    const value = await call('get', () => engine.get(storedKey(key)))
    return value === undefined || value === null ? undefined : toBytes('get', value, VALUE_MARK)
  }

  /** Counts the beginnings and ends of writes. */
  let changeCount = 0
  let runningWrites = 0
  /** The sorted answer of `keys`, which serves all pages of a scan until the next write. */
  let listing: { readonly changeCount: number; readonly keys: readonly Uint8Array[] } | undefined
  const listKeys = async () => {
    const listed = { changeCount, keys: [] as Uint8Array[] }
    for await (const key of (await keys?.call(engine)) ?? []) listed.keys.push(toBytes('keys', key))
    listed.keys.sort(compareBytes)
    return (listing = listed)
  }
  const scanByKeys = async (request: ScanRequest): Promise<readonly KeyValue[]> => {
    const listed = listing?.changeCount === changeCount ? listing : await call('keys', listKeys)
    const inRange = listed.keys.filter((key) => rangeContains(request, key))
    const page: KeyValue[] = []
    for (const key of request.reverse ? inRange.reverse() : inRange) {
      const value = await get(key)
      if (value !== undefined && page.push({ key: key.slice(), value }) === request.limit) break
      if (value === undefined && listed.changeCount === changeCount && runningWrites === 0)
        throw engineMalfunction(text('engineErrors.listedWithoutValue', { name, key: String(storedKey(key)) }))
    }
    return page
  }
  const scanInOrder = async ({ start = noBytes, end, reverse, limit }: ScanRequest): Promise<readonly KeyValue[]> => {
    assert(end !== undefined, 'the prefix of a column family bounds each scan')
    const page: KeyValue[] = []
    for await (const [key, value] of (await scan?.call(engine, storedKey(start), storedKey(end))) ?? []) {
      page.push({ key: toBytes('scan', key), value: toBytes('scan', value, VALUE_MARK) })
      if (!reverse && page.length === limit) break
    }
    return reverse ? page.slice(-limit).reverse() : page
  }
  const apply: StorageEngine['write'] = async (operations, { sync }) => {
    const changes = operations.map((operation) => {
      assert(operation.kind !== 'delete-range', 'a range was resolved into its keys')
      return {
        key: storedKey(operation.key),
        value: operation.kind === 'put' ? storedValue(operation.value) : undefined,
      }
    })
    if (batch !== undefined && changes.length > 1) await call('batch', () => batch.call(engine, changes))
    else {
      for (const { key, value } of changes)
        await (value === undefined
          ? call('delete', () => engine.delete(key))
          : call('put', () => engine.put(key, value)))
    }
    if (sync && flush !== undefined) await call('flush', () => flush.call(engine))
  }
  const isDurable = flush !== undefined || capabilities.syncWrites === true
  return {
    get: (_columnFamily, key) => get(key),
    async scan(request) {
      const page = await (scan === undefined ? scanByKeys(request) : call('scan', () => scanInOrder(request)))
      return request.keysOnly ? page.map(({ key }) => ({ key, value: noBytes })) : page
    },
    async write(operations, options) {
      changeCount += 1
      runningWrites += 1
      await apply(operations, options).finally(() => {
        changeCount += 1
        runningWrites -= 1
      })
    },
    ...(compact !== undefined && { compact: async () => void (await call('compact', () => compact.call(engine))) }),
    ...(describeFiles !== undefined && {
      async describeFiles() {
        const parts: unknown = await call('describeFiles', () => describeFiles.call(engine))
        return (storesText && Array.isArray(parts) ? parts.map(withKeysAsBytes) : parts) as readonly EnginePart[]
      },
    }),
    close: async () => void (await call('close', () => engine.close?.())),
    capabilities: {
      parallelCalls: false,
      scans: scan !== undefined || keys !== undefined,
      atomicBatches: batch !== undefined,
      durable: isDurable,
      ...capabilities,
      syncWrites: isDurable,
      columnFamilies: false,
      nativeDeleteRange: false,
    },
    basic: { storesText },
  }
}

/** Converts the keys of a table that an engine has described in text. The whole answer is checked later. */
function withKeysAsBytes(part: Partial<TablePart<unknown>> | undefined): unknown {
  const asBytes = (key: unknown) => (typeof key === 'string' ? fromLetters(key, 0) : key)
  return { ...part, smallestKey: asBytes(part?.smallestKey), largestKey: asBytes(part?.largestKey) }
}

/** The first character of each value in text. Some engines take an empty text for a missing one, or digits for a number. */
const VALUE_MARK = 'v'
const LETTER_A = 0x61
const LETTER_Z = 0x7a
const hexDigits = Buffer.from('0123456789abcdef')

/**
 * Writes bytes as letters and digits that sort like them. The letters `a` to `y` stay, lower bytes become two hex digits,
 * and higher ones `z` and two hex digits.
 */
function toLetters(bytes: Uint8Array): string {
  const letters = Buffer.allocUnsafe(3 * bytes.length)
  let length = 0
  for (const byte of bytes) {
    if (byte >= LETTER_A) letters[length++] = Math.min(byte, LETTER_Z)
    if (byte >= LETTER_A && byte < LETTER_Z) continue
    letters[length++] = hexDigits[byte >> 4] as number
    letters[length++] = hexDigits[byte & 0xf] as number
  }
  return letters.toString('latin1', 0, length)
}

function fromLetters(letters: string, from: number): Uint8Array {
  const bytes = new Uint8Array(letters.length)
  const digitAt = (at: number) => (letters.charCodeAt(at) & 0xf) + (letters.charCodeAt(at) >= LETTER_A ? 9 : 0)
  let length = 0
  for (let at = from; at < letters.length; at += 1) {
    const code = letters.charCodeAt(at)
    if (code === LETTER_Z) at += 1
    bytes[length++] = code >= LETTER_A && code !== LETTER_Z ? code : 16 * digitAt(at) + digitAt(++at)
  }
  return bytes.slice(0, length)
}
