import { bytesToHex } from '#base/bytes/hex'
import { textOfBytes } from '#base/strings/visible-text'
import type { StageDatum, StageEvent } from '#database/tracing/stage-event'
import type { useTracedRows } from '#renderer/parts/diagram/use-traced-rows'
import { decodeHexPrefix, decodeOperation } from './raw-batch'

type RowFormatter = ReturnType<typeof useTracedRows>

/** A key and its value, in hex or in the notation of traces. */
interface Pair {
  readonly key?: string | undefined
  readonly value?: string | undefined
  readonly columnFamily?: string | undefined
}

/**
 * Returns a datum as JSON in which keys and values are text or rows. It returns undefined for bytes that are no key or
 * value of a row.
 * @param requestKey the key of a value that comes without one, as in the response to a read
 */
export function readableJsonOf(
  datum: StageDatum,
  stage: StageEvent,
  requestKey: string | undefined,
  rows: RowFormatter,
): string | undefined {
  if (datum.json === undefined) {
    const text = readableBytesOf(datum, stage, rows)
    return text === undefined ? undefined : JSON.stringify(text)
  }
  if (!/"(?:key|value)":/.test(datum.json)) return datum.json
  const readable: unknown = JSON.parse(datum.json, (_name, field: unknown) => {
    if (!isPair(field)) return field
    const { key, value } = decodePair(field, datum.type)
    return {
      ...field,
      key: key && rows.keyOf(key),
      value: value === undefined ? field.value : rows.textOf(key ?? requestKey, value),
    }
  })
  return JSON.stringify(readable)
}

function isPair(field: unknown): field is Pair {
  const { key, value } = (field ?? {}) as Readonly<Record<string, unknown>>
  const parts = [key, value].filter((part) => part !== undefined)
  return parts.length > 0 && parts.every((part) => typeof part === 'string')
}

/** Returns a pair as the user wrote it, in the notation of traces. */
function decodePair({ key, value, columnFamily }: Pair, datumType: string): Pair {
  if (datumType === 'write-batch') return decodeStoredPair({ key, value, columnFamily })
  if (datumType === 'storage-request' || datumType === 'write-data') {
    return { key: key && textOfHex(key), value: value && textOfHex(value) }
  }
  if (!datumType.endsWith('.RaftCmdRequest') || key?.startsWith('\\x') !== true) return { key, value }
  // Only some commands have their pairs in the stored form.
  const stored = decodeStoredPair({ key: key.slice(2), value: value?.startsWith('\\x') ? value.slice(2) : undefined })
  return stored.key === key ? { key, value } : stored
}

const textOfHex = (hex: string): string => textOfBytes(decodeHexPrefix(hex)) + (hex.includes('…') ? '…' : '')

/** Decodes a pair of a raw engine. Tombstones, locks and other records have no value of the user. */
function decodeStoredPair({ key = '', value, columnFamily = 'default' }: Pair): Pair {
  const operation = decodeOperation({ kind: 'put', columnFamily, key, value: value ?? '' })
  if (columnFamily === 'data') return { key: operation.key, value: value && textOfHex(value) }
  return { key: operation.key, value: operation.kind === 'version' ? value && operation.value : undefined }
}

/** Formats a key or value that a raw engine reads or writes. */
function readableBytesOf(datum: StageDatum, { before, after, cause }: StageEvent, rows: RowFormatter) {
  const hexOf = ({ bytes, length }: StageDatum) => bytesToHex(bytes) + (bytes.length < length ? '…' : '')
  const family = cause.parameters['family']
  const columnFamily = typeof family === 'string' ? family : undefined
  if (datum.type === 'key') return rows.keyOf(decodeStoredPair({ key: hexOf(datum), columnFamily }).key ?? '')
  // A read returns its values in the order of its keys. In a write, each value follows its key.
  const isRead = after.includes(datum)
  const keyDatum = before[isRead ? after.indexOf(datum) : before.indexOf(datum) - 1]
  if (keyDatum?.type !== 'key') return undefined
  const stored = decodeStoredPair({ key: hexOf(keyDatum), value: hexOf(datum), columnFamily })
  const value = isRead ? textOfHex(hexOf(datum)) : stored.value
  return value && rows.textOf(stored.key, value)
}
