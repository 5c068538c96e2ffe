import type { KeyValue } from '#base/bytes/bytes'
import { bytesFieldSize, numberFieldSize, ProtobufWriter, tagSize, varint64Size } from '#base/bytes/protobuf-writer'
import type { Epoch } from '#database/model/epoch'
import { CmdType } from '#proto/dingodb/raft_pb'
import { encodeRange, storedValueLength, versionKeyLength, writeValue, writeVersionKey } from '../mvcc/version-codec'
import type { WriteDatum } from '../write-data'
import { BodyField, CommandField, EpochField, HeaderField, RequestField, TxnField } from './command-fields'

const COLUMN_FAMILY = new TextEncoder().encode('default')

// The fields of a KeyValue, which are also those of a Range.
const KEY_FIELD = 1
const VALUE_FIELD = 2

/**
 * The wire layout of each kind of write: its command type, the fields around its body (outermost first), and the number
 * of the body's `is_atomic` field.
 */
const BODY_LAYOUTS = {
  put: { type: CmdType.PUT, path: [RequestField.put], atomicField: 0 },
  'put-if-absent': {
    type: CmdType.PUTIFABSENT,
    path: [RequestField.putIfAbsent],
    atomicField: BodyField.putIfAbsentIsAtomic,
  },
  'delete-range': { type: CmdType.DELETERANGE, path: [RequestField.deleteRange], atomicField: 0 },
  'delete-batch': { type: CmdType.DELETEBATCH, path: [RequestField.deleteBatch], atomicField: 0 },
  'compare-and-set': {
    type: CmdType.COMPAREANDSET,
    path: [RequestField.compareAndSet],
    atomicField: BodyField.compareAndSetIsAtomic,
  },
  'delete-versions': {
    type: CmdType.TXN,
    path: [RequestField.txn, TxnField.multiCfPutAndDelete, TxnField.deletesWithCf],
    atomicField: 0,
  },
  'delete-version-ranges': { type: CmdType.DELETERANGE, path: [RequestField.deleteRange], atomicField: 0 },
} as const

export interface CommandSource {
  readonly regionId: number
  readonly epoch: Epoch
  readonly ts: bigint
  readonly datums: readonly WriteDatum[]
}

/**
 * Encodes a RaftCmdRequest of raft.proto directly into one buffer (GenRaftCmdRequest). Puts contain keys and values as
 * stored, all other commands plain ones.
 */
export function encodeCommand({ regionId, epoch, ts, datums }: CommandSource): Uint8Array {
  const epochLength =
    numberFieldSize(epoch.confVersion, EpochField.confVersion) + numberFieldSize(epoch.version, EpochField.version)
  const headerLength = numberFieldSize(regionId, HeaderField.regionId) + bytesFieldSize(epochLength, HeaderField.epoch)
  let length = bytesFieldSize(headerLength, CommandField.header)
  const requests = datums.map((datum) => {
    const pairs = plainPairsOf(datum)
    const lengths = lengthsOf(datum, pairs, ts)
    length += bytesFieldSize(lengths[0] as number, CommandField.requests)
    return { datum, pairs, lengths }
  })

  const writer = new ProtobufWriter(new Uint8Array(length))
  writer.begin(CommandField.header, headerLength)
  writer.number(HeaderField.regionId, regionId)
  writer.begin(HeaderField.epoch, epochLength)
  writer.number(EpochField.confVersion, epoch.confVersion)
  writer.number(EpochField.version, epoch.version)
  for (const { datum, pairs, lengths } of requests) {
    const { type, path, atomicField } = BODY_LAYOUTS[datum.kind]
    writer.begin(CommandField.requests, lengths[0] as number)
    writer.number(RequestField.type, type)
    writer.bigint(RequestField.ts, timestampOf(datum, ts))
    writer.number(RequestField.ttl, expiryOf(datum))
    writer.number(RequestField.decidedAt, decisionTimeOf(datum))
    for (const [depth, field] of path.entries()) writer.begin(field, lengths[depth + 1] as number)
    writer.data(BodyField.columnFamily, COLUMN_FAMILY)
    if (datum.kind === 'put') {
      for (const { key, value } of datum.entries) {
        const keyLength = versionKeyLength(key.length)
        const valueLength = storedValueLength(value.length, datum.expiresAtMs)
        writer.begin(BodyField.content, pairLength(keyLength, valueLength))
        writer.begin(KEY_FIELD, keyLength)
        writer.position = writeVersionKey(writer.bytes, writer.position, key, ts)
        writer.begin(VALUE_FIELD, valueLength)
        writer.position = writeValue(writer.bytes, writer.position, value, datum.expiresAtMs)
      }
    }
    for (const { key, value } of pairs) {
      writer.begin(BodyField.content, pairLength(key.length, value.length))
      writer.data(KEY_FIELD, key)
      writer.data(VALUE_FIELD, value)
    }
    if ('keys' in datum) for (const key of datum.keys) writer.data(BodyField.content, key)
    if ('expectedValues' in datum)
      for (const value of datum.expectedValues) writer.data(BodyField.compareAndSetExpected, value)
    if ('isAtomic' in datum) writer.boolean(atomicField, datum.isAtomic)
  }
  return writer.bytes
}

/** Returns the timestamp of a request. Removing old versions writes no new one, so that uses the safe point. */
function timestampOf(datum: WriteDatum, ts: bigint): bigint {
  return 'safePoint' in datum ? datum.safePoint : ts
}

/** Returns the wall time in ms at which the written values expire, or 0 for never. */
function expiryOf(datum: WriteDatum): number {
  return 'expiresAtMs' in datum ? (datum.expiresAtMs ?? 0) : 0
}

/** Returns the wall time in ms for expiry checks, or 0 to use the time of the timestamp. */
function decisionTimeOf(datum: WriteDatum): number {
  return 'decidedAtMs' in datum ? (datum.decidedAtMs ?? 0) : 0
}

/** Returns the pairs that are written without conversion: the entries of a conditional write, or the bounds of ranges. */
function plainPairsOf(datum: WriteDatum): readonly KeyValue[] {
  if (datum.kind === 'put-if-absent' || datum.kind === 'compare-and-set') return datum.entries
  if (!('ranges' in datum)) return []
  const ranges = datum.kind === 'delete-range' ? datum.ranges.map(encodeRange) : datum.ranges
  return ranges.map(({ start, end }) => ({ key: start, value: end }))
}

/** Returns the encoded lengths of the request and of each nested message, outermost first. A true flag takes 2 bytes. */
function lengthsOf(datum: WriteDatum, pairs: readonly KeyValue[], ts: bigint): readonly number[] {
  const { type, path } = BODY_LAYOUTS[datum.kind]
  let length = bytesFieldSize(COLUMN_FAMILY.length, BodyField.columnFamily)
  if (datum.kind === 'put') {
    for (const { key, value } of datum.entries) {
      const valueLength = storedValueLength(value.length, datum.expiresAtMs)
      length += bytesFieldSize(pairLength(versionKeyLength(key.length), valueLength), BodyField.content)
    }
  }
  for (const { key, value } of pairs) length += bytesFieldSize(pairLength(key.length, value.length), BodyField.content)
  if ('keys' in datum) for (const key of datum.keys) length += bytesFieldSize(key.length, BodyField.content)
  if ('expectedValues' in datum) {
    for (const value of datum.expectedValues) length += bytesFieldSize(value.length, BodyField.compareAndSetExpected)
  }
  if ('isAtomic' in datum && datum.isAtomic) length += 2
  const lengths = [length]
  for (const field of path.toReversed()) lengths.unshift((length = bytesFieldSize(length, field)))
  const requestTs = timestampOf(datum, ts)
  lengths[0] =
    length +
    numberFieldSize(type, RequestField.type) +
    (requestTs === 0n ? 0 : tagSize(RequestField.ts) + varint64Size(requestTs)) +
    numberFieldSize(expiryOf(datum), RequestField.ttl) +
    numberFieldSize(decisionTimeOf(datum), RequestField.decidedAt)
  return lengths
}

function pairLength(keyLength: number, valueLength: number): number {
  return bytesFieldSize(keyLength, KEY_FIELD) + bytesFieldSize(valueLength, VALUE_FIELD)
}
