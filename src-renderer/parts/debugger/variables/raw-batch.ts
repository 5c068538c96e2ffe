import { hexToBytes } from '#base/bytes/hex'
import { textOfBytes } from '#base/strings/visible-text'
import { decodeMemcomparable, encodedLengthAt } from '#database/model/keys/memcomparable'
import type { StageEvent } from '#database/tracing/stage-event'
import { decodeWireFormat } from '#renderer/parts/tables/protobuf-wire'

/** One operation of a raw write batch, decoded into what it means for a row or a record. */
export interface BatchOperation {
  readonly family: string
  readonly kind:
    | 'version'
    | 'tombstone'
    | 'lock'
    | 'unlock'
    | 'outcome'
    | 'appliedIndex'
    | 'saved'
    | 'removed'
    | 'rangeRemoved'
  /** The whole key of a row as traces show it, or the name of a record such as `META_RAFT_80001`. */
  readonly key: string
  /** The new value of a row, or the applied index. */
  readonly value?: string | undefined
}

/** An operation of a RawWriteBatch in a trace, with bytes in hex. */
interface TracedOperation {
  readonly kind: string
  readonly columnFamily: string
  readonly key?: string
  readonly value?: string
}

/** The flag of a version that expires. The flag is a value's last byte (database/engine/mvcc/version-codec.ts). */
const EXPIRY_FLAG = 1
const TOMBSTONE_FLAG = 2
const EXPIRY_BYTES = 8
/** The protobuf field number of the applied index in store_internal.RaftMeta. */
const APPLIED_INDEX_FIELD = 3

/** Decodes the batch of a `rawEngine.write` stage. A trace keeps the first 64 operations; `count` is the total. */
export function batchOfStage({ before }: StageEvent): { operations: readonly BatchOperation[]; count: number } {
  const tracedItems = JSON.parse(before[0]?.json ?? '[]') as ReadonlyArray<TracedOperation | string>
  const operations = tracedItems.filter((item) => typeof item !== 'string').map(decodeOperation)
  const omittedCount = tracedItems.find((item) => typeof item === 'string')?.replaceAll(/\D/g, '')
  return { operations, count: operations.length + Number(omittedCount ?? 0) }
}

/** Decodes the leading hex digits, ignoring the note that a trace appends to truncated bytes. */
export const decodeHexPrefix = (hex = '') => hexToBytes(/^[0-9a-f]*/.exec(hex)?.[0] ?? '') ?? new Uint8Array()

/** Decodes one operation of a traced batch. */
export function decodeOperation({ kind, columnFamily: family, ...hexFields }: TracedOperation): BatchOperation {
  if (kind !== 'put' && kind !== 'delete') return { family, kind: 'rangeRemoved', key: '' }
  const storedKey = decodeHexPrefix(hexFields.key)
  const value = decodeHexPrefix(hexFields.value)
  if (family === 'meta') {
    const key = textOfBytes(storedKey)
    if (kind === 'delete') return { family, kind: 'removed', key }
    if (!key.startsWith('META_RAFT_')) return { family, kind: 'saved', key }
    const indexField = decodeWireFormat(value).fields.find(({ number }) => number === APPLIED_INDEX_FIELD)
    return { family, kind: 'appliedIndex', key, value: indexField?.readings[0] ?? '0' }
  }
  // A truncated key cannot be decoded, so only drop the memcomparable marker that is every ninth byte.
  const key =
    hexFields.key?.includes('…') === true
      ? `${textOfBytes(storedKey.filter((_byte, offset) => offset % 9 !== 8))}…`
      : textOfBytes(decodeMemcomparable(storedKey.subarray(0, encodedLengthAt(storedKey, 0))) ?? storedKey)
  if (family === 'lock') return { family, kind: kind === 'put' ? 'lock' : 'unlock', key }
  if (kind === 'delete') return { family, kind: 'removed', key }
  if (family !== 'default') return { family, kind: family === 'write' ? 'outcome' : 'saved', key }
  if (hexFields.value?.includes('…') === true) return { family, kind: 'version', key, value: `${textOfBytes(value)}…` }
  const flag = value.at(-1)
  if (flag === TOMBSTONE_FLAG) return { family, kind: 'tombstone', key }
  const row = value.subarray(0, flag === EXPIRY_FLAG ? -1 - EXPIRY_BYTES : -1)
  return { family, kind: 'version', key, value: textOfBytes(row) }
}
