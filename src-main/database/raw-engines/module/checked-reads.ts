import { endOfPrefix, type KeyValue } from '#base/bytes/bytes'
import type { SandboxError } from '#base/errors/sandbox-error'
import { rangeContains } from '#database/model/key-range'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { plainBytes } from '../core/raw-driver'
import { engineMalfunction } from '../native-errors'
import { bytesLiteral } from '../operations/operation-text'
import type { EngineSnapshot, ScanRequest } from './storage-engine'

/** The read methods that a user's engine and its snapshots share. */
export type EngineReads = Pick<EngineSnapshot, 'get' | 'getMany' | 'scan'>

const MAX_SHOWN_KEY_BYTES = 32
const formatKey = (key: Uint8Array): string => bytesLiteral(key.subarray(0, MAX_SHOWN_KEY_BYTES))

/**
 * Wraps the reads of a user's engine or snapshot, so that they throw SandboxError ENGINE_IO for a result of the wrong
 * type or keys outside the range.
 * @param name the engine's name, for error messages
 * @param maxKeyBytes the length to which bounds are shortened: the bound after the longest key would need one more byte
 * @param onCall runs before each call of the reader
 */
export function checkedReads(name: string, reader: EngineReads, maxKeyBytes: number, onCall: () => void): EngineReads {
  const wrongResultError = (method: string, expected: Text, result: unknown): SandboxError => {
    const isArray = Array.isArray(result)
    const given = isArray
      ? text('engineErrors.arrayOf', { what: result.length })
      : result === null
        ? 'null'
        : typeof result
    return engineMalfunction(text('engineErrors.wrongType', { method, name, given, expected }))
  }
  const validateValue = (method: string, value: unknown): Uint8Array | undefined => {
    if (value === undefined || value === null) return undefined
    if (!(value instanceof Uint8Array)) throw wrongResultError(method, text('engineErrors.bytesOrUndefined'), value)
    return Buffer.isBuffer(value) ? plainBytes(value) : value
  }
  const validatePage = ({ start, end }: ScanRequest, page: readonly KeyValue[]): readonly KeyValue[] => {
    if (!Array.isArray(page))
      throw wrongResultError('scan', text('engineErrors.arrayOf', { what: '{ key, value }' }), page)
    for (const entry of page as ReadonlyArray<Partial<KeyValue> | undefined>) {
      const { key, value } = entry ?? {}
      if (!(key instanceof Uint8Array && value instanceof Uint8Array)) {
        throw wrongResultError('scan', text('engineErrors.entriesOf', { what: '{ key, value }' }), entry)
      }
      if (Buffer.isBuffer(key)) plainBytes(key)
      if (Buffer.isBuffer(value)) plainBytes(value)
    }
    // With keys outside the range, an iteration might never end.
    const entryOutsideRange = [page[0], page.at(-1)].find((entry) => entry && !rangeContains({ start, end }, entry.key))
    if (entryOutsideRange !== undefined) {
      const isBeforeStart = start !== undefined && Buffer.compare(entryOutsideRange.key, start) < 0
      const bound = isBeforeStart
        ? text('engineErrors.startAt', { key: formatKey(start) })
        : text('engineErrors.endBefore', { key: formatKey(end ?? entryOutsideRange.key) })
      throw engineMalfunction(text('engineErrors.outsideRange', { name, key: formatKey(entryOutsideRange.key), bound }))
    }
    return page
  }
  /** Returns an equivalent bound that is not too long, or undefined if it is after the last possible key. */
  const clampBound = (bound: Uint8Array | undefined): Uint8Array | undefined =>
    bound === undefined || bound.length <= maxKeyBytes ? bound : endOfPrefix(bound.subarray(0, maxKeyBytes))
  return {
    async get(columnFamily, key) {
      onCall()
      return validateValue('get', await reader.get(columnFamily, key))
    },
    ...(reader.getMany !== undefined && {
      async getMany(columnFamily, keys) {
        onCall()
        const values: unknown = await reader.getMany?.(columnFamily, keys)
        if (!Array.isArray(values) || values.length !== keys.length) {
          throw wrongResultError('getMany', text('engineErrors.arrayOfValues', { count: keys.length }), values)
        }
        return values.map((value: unknown) => validateValue('getMany', value))
      },
    }),
    async scan(original) {
      const request = { ...original, start: clampBound(original.start), end: clampBound(original.end) }
      if (original.start !== undefined && request.start === undefined) return []
      onCall()
      return validatePage(request, await reader.scan(request))
    },
  }
}
