import type { KeyValue } from '#base/bytes/bytes'
import { bytesFieldSize, numberFieldSize, ProtobufWriter, tagSize, varint64Size } from '#base/bytes/protobuf-writer'
import type { Epoch } from '#database/model/epoch'
import { CmdType } from '#proto/dingodb/raft_pb'
import { encodeRange, storedValueLength, versionKeyLength, writeValue, writeVersionKey } from '../mvcc/version-codec'
import type { DeleteVersionsDatum, WriteDatum } from '../write-data'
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

/** One request of a command. In raft.proto, a request cannot delete both keys and ranges. */
type Request =
  | Exclude<WriteDatum, DeleteVersionsDatum>
  | Omit<DeleteVersionsDatum, 'ranges'>
  | (Pick<DeleteVersionsDatum, 'safePoint' | 'ranges'> & { readonly kind: 'delete-version-ranges' })

export interface CommandSource {
  readonly regionId: number
  readonly epoch: Epoch
  readonly ts: bigint
  readonly datum: WriteDatum
}

/**
 * Encodes a RaftCmdRequest of raft.proto directly into one buffer (GenRaftCmdRequest). Puts contain keys and values as
 * stored, all other commands plain ones.
 */
export function encodeCommand({ regionId, epoch, ts, datum }: CommandSource): Uint8Array {
  const epochLength =
    numberFieldSize(epoch.confVersion, EpochField.confVersion) + numberFieldSize(epoch.version, EpochField.version)
  const headerLength = numberFieldSize(regionId, HeaderField.regionId) + bytesFieldSize(epochLength, HeaderField.epoch)
  let length = bytesFieldSize(headerLength, CommandField.header)
  const requests = requestsOf(datum).map((request) => {
    const pairs = plainPairsOf(request)
    const lengths = lengthsOf(request, pairs, ts)
    length += bytesFieldSize(lengths[0] as number, CommandField.requests)
    return { request, pairs, lengths }
  })

  const writer = new ProtobufWriter(new Uint8Array(length))
  writer.begin(CommandField.header, headerLength)
  writer.number(HeaderField.regionId, regionId)
  writer.begin(HeaderField.epoch, epochLength)
  writer.number(EpochField.confVersion, epoch.confVersion)
  writer.number(EpochField.version, epoch.version)
  for (const { request, pairs, lengths } of requests) {
    const { type, path, atomicField } = BODY_LAYOUTS[request.kind]
    writer.begin(CommandField.requests, lengths[0] as number)
    writer.number(RequestField.type, type)
    writer.bigint(RequestField.ts, timestampOf(request, ts))
    writer.number(RequestField.ttl, expiryOf(request))
    writer.number(RequestField.decidedAt, decisionTimeOf(request))
    for (const [depth, field] of path.entries()) writer.begin(field, lengths[depth + 1] as number)
    writer.data(BodyField.columnFamily, COLUMN_FAMILY)
    if (request.kind === 'put') {
      for (const { key, value } of request.entries) {
        const keyLength = versionKeyLength(key.length)
        const valueLength = storedValueLength(value.length, request.expiresAtMs)
        writer.begin(BodyField.content, pairLength(keyLength, valueLength))
        writer.begin(KEY_FIELD, keyLength)
        writer.position = writeVersionKey(writer.bytes, writer.position, key, ts)
        writer.begin(VALUE_FIELD, valueLength)
        writer.position = writeValue(writer.bytes, writer.position, value, request.expiresAtMs)
      }
    }
    for (const { key, value } of pairs) {
      writer.begin(BodyField.content, pairLength(key.length, value.length))
      writer.data(KEY_FIELD, key)
      writer.data(VALUE_FIELD, value)
    }
    if ('keys' in request) for (const key of request.keys) writer.data(BodyField.content, key)
    if ('expectedValues' in request)
      for (const value of request.expectedValues) writer.data(BodyField.compareAndSetExpected, value)
    if ('isAtomic' in request) writer.boolean(atomicField, request.isAtomic)
  }
  return writer.bytes
}

function requestsOf(datum: WriteDatum): readonly Request[] {
  if (datum.kind !== 'delete-versions') return [datum]
  const { ranges, ...keyRequest } = datum
  if (ranges.length === 0) return [keyRequest]
  return [keyRequest, { kind: 'delete-version-ranges', safePoint: datum.safePoint, ranges }]
}

/** Returns the timestamp of a request. Removing old versions writes no new one, so that uses the safe point. */
function timestampOf(request: Request, ts: bigint): bigint {
  return 'safePoint' in request ? request.safePoint : ts
}

/** Returns the wall time in ms at which the written values expire, or 0 for never. */
function expiryOf(request: Request): number {
  return 'expiresAtMs' in request ? (request.expiresAtMs ?? 0) : 0
}

/** Returns the wall time in ms for expiry checks, or 0 to use the time of the timestamp. */
function decisionTimeOf(request: Request): number {
  return 'decidedAtMs' in request ? (request.decidedAtMs ?? 0) : 0
}

/** Returns the pairs that are written without conversion: the entries of a conditional write, or the bounds of ranges. */
function plainPairsOf(request: Request): readonly KeyValue[] {
  if (request.kind === 'put-if-absent' || request.kind === 'compare-and-set') return request.entries
  if (!('ranges' in request)) return []
  const ranges = request.kind === 'delete-range' ? request.ranges.map(encodeRange) : request.ranges
  return ranges.map(({ start, end }) => ({ key: start, value: end }))
}

/** Returns the encoded lengths of the request and of each nested message, outermost first. A true flag takes 2 bytes. */
function lengthsOf(request: Request, pairs: readonly KeyValue[], ts: bigint): readonly number[] {
  const { type, path } = BODY_LAYOUTS[request.kind]
  let length = bytesFieldSize(COLUMN_FAMILY.length, BodyField.columnFamily)
  if (request.kind === 'put') {
    for (const { key, value } of request.entries) {
      const valueLength = storedValueLength(value.length, request.expiresAtMs)
      length += bytesFieldSize(pairLength(versionKeyLength(key.length), valueLength), BodyField.content)
    }
  }
  for (const { key, value } of pairs) length += bytesFieldSize(pairLength(key.length, value.length), BodyField.content)
  if ('keys' in request) for (const key of request.keys) length += bytesFieldSize(key.length, BodyField.content)
  if ('expectedValues' in request) {
    for (const value of request.expectedValues) length += bytesFieldSize(value.length, BodyField.compareAndSetExpected)
  }
  if ('isAtomic' in request && request.isAtomic) length += 2
  const lengths = [length]
  for (const field of path.toReversed()) lengths.unshift((length = bytesFieldSize(length, field)))
  const requestTs = timestampOf(request, ts)
  lengths[0] =
    length +
    numberFieldSize(type, RequestField.type) +
    (requestTs === 0n ? 0 : tagSize(RequestField.ts) + varint64Size(requestTs)) +
    numberFieldSize(expiryOf(request), RequestField.ttl) +
    numberFieldSize(decisionTimeOf(request), RequestField.decidedAt)
  return lengths
}

function pairLength(keyLength: number, valueLength: number): number {
  return bytesFieldSize(keyLength, KEY_FIELD) + bytesFieldSize(valueLength, VALUE_FIELD)
}
