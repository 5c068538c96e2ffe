// The bytes of a command: what the leader puts into a log entry for a write, and what each replica reads from it.
//
// A command is a RaftCmdRequest of DingoDB's raft.proto. A put looks like this:
//
//   header     the region's id, and the epoch at which the leader has checked the request
//   request    the type PUT, the timestamp, and each key and value as the raw engine will store them
//
// Every replica decodes every write, so both directions are written by hand; a test compares them with the generated code.
// Splits, merges and transactions have codecs of their own, to which `decodeCommand` passes them.

import { fromBinary, toBinary } from '@bufbuild/protobuf'
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { noBytes, type KeyValue } from '#base/bytes/bytes'
import { bytesFieldSize, numberFieldSize, ProtobufWriter, tagSize, varint64Size } from '#base/bytes/protobuf-writer'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Epoch } from '#database/model/epoch'
import type { KeyRange } from '#database/model/key-range'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { messageOf } from '#database/rpc/messages/plain'
import { epochOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { CmdType, RaftCmdRequestSchema, type RequestHeader } from '#proto/dingodb/raft_pb'
import { RegionChangeCommandSchema } from '#proto/sandbox/region_change_pb'
import { encodeRange, storedValueLength, versionKeyLength, writeValue, writeVersionKey } from '../mvcc/version-codec'
import type { RegionChange } from '../region-change'
import type { DeleteVersionsDatum, WriteDatum } from '../write-data'
import { decodeRegionChange, regionChangeTypes } from './region-change-codec'
import { decodeTransaction, type LoggedTransaction } from './transaction-command'

/** The fields of RaftCmdRequest. */
const CommandField = {
  header: 1,
  requests: 2,
  /** This field marks a consistency check. It is not in raft.proto. */
  consistencyCheck: 9000,
  /** See {@link markExpiryBySafePoint}. It is not in raft.proto. */
  expiresBySafePoint: 9001,
} as const

/** The fields of RequestHeader. */
const HeaderField = { regionId: 1, epoch: 2 } as const

/** The fields of RegionEpoch. */
const EpochField = { confVersion: 1, version: 2 } as const

/** The fields of Request. Those from 1000 on are its possible bodies. */
const RequestField = {
  type: 1,
  ts: 2,
  ttl: 3,
  /** The wall time for expiry checks. It is not in raft.proto: DingoDB's stores ignore it and use their clocks. */
  decidedAt: 100,
  put: 1000,
  putIfAbsent: 1001,
  deleteRange: 1002,
  deleteBatch: 1003,
  compareAndSet: 1005,
  txn: 4000,
} as const

/** The fields of the bodies, such as PutRequest. All have the first two. */
const BodyField = {
  columnFamily: 1,
  /** The request's entries, ranges or keys. */
  content: 2,
  putIfAbsentIsAtomic: 3,
  compareAndSetExpected: 3,
  compareAndSetIsAtomic: 4,
} as const

/** The two nested fields that lead from a TxnRaftRequest to its deletes, which have the layout of a DeleteBatchRequest. */
const TxnField = { multiCfPutAndDelete: 4000, deletesWithCf: 2 } as const

// The fields of a KeyValue, which are also those of a Range.
const KEY_FIELD = 1
const VALUE_FIELD = 2

// Encoding

const COLUMN_FAMILY = new TextEncoder().encode('default')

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

/** Encodes the log entry at which all replicas take a snapshot for a consistency check. It has no effect at another epoch. */
export function encodeConsistencyCheck(regionId: number, epoch: Epoch): Uint8Array {
  const command = toBinary(RaftCmdRequestSchema, messageOf(RaftCmdRequestSchema, { header: { regionId, epoch } }))
  return new BinaryWriter().raw(command).tag(CommandField.consistencyCheck, WireType.Varint).bool(true).finish()
}

/**
 * Marks a conditional write of workspace format 7 or earlier, for which a value has also expired if the safe point has
 * passed its expiry. It returns any other command, and one that has the mark, as it is.
 * @throws SandboxError RAFT_STATE_MACHINE_FAILED for a damaged or unknown command
 */
export function markExpiryBySafePoint(bytes: Uint8Array): Uint8Array {
  const { requests, expiresBySafePoint } = decodeCommand(bytes)
  if (expiresBySafePoint || !requests.some(({ kind }) => kind === 'put-if-absent' || kind === 'compare-and-set'))
    return bytes
  return new BinaryWriter().raw(bytes).tag(CommandField.expiresBySafePoint, WireType.Varint).bool(true).finish()
}

// Decoding

const KIND_BY_TYPE = {
  [CmdType.PUT]: 'put',
  [CmdType.PUTIFABSENT]: 'put-if-absent',
  [CmdType.COMPAREANDSET]: 'compare-and-set',
  [CmdType.DELETEBATCH]: 'delete-batch',
  [CmdType.DELETERANGE]: 'delete-range',
  /** This kind applies if the request has only deletes; otherwise it is a {@link LoggedTransaction}. */
  [CmdType.TXN]: 'delete-versions',
} as const

const KEY_VALUE_BODIES: ReadonlySet<number> = new Set([
  RequestField.put,
  RequestField.putIfAbsent,
  RequestField.deleteRange,
  RequestField.deleteBatch,
  RequestField.compareAndSet,
])

/** The body of a Request in raft.proto, for the column family `default`. Fields that its kind lacks are empty. */
interface RequestBody {
  /** The key-value pairs. A put has them as stored, with timestamp and flag; other kinds have plain keys and values. */
  readonly entries: KeyValue[]
  /** The keys to delete: plain in a `delete-batch`, and as stored in `delete-versions`. */
  readonly keys: Uint8Array[]
  /** The ranges, with encoded bounds. */
  readonly ranges: KeyRange[]
  readonly expectedValues: Uint8Array[]
  isAtomic: boolean
}

/** One decoded write request in a Raft command. */
export interface CommandRequest extends Readonly<RequestBody> {
  readonly kind: (typeof KIND_BY_TYPE)[keyof typeof KIND_BY_TYPE]
  /** The timestamp of the new versions, or the safe point for `delete-versions`. */
  readonly ts: bigint
  readonly expiresAtMs: number | undefined
  /** The wall time against which this command checks expiry, so that all replicas decide alike. */
  readonly decidedAtMs: number
}

/** The decoded command of a log entry (RaftCmdRequest in raft.proto). It is applied completely or not at all. */
export interface RaftCommand {
  readonly regionId: number
  readonly epoch: Epoch
  readonly requests: readonly CommandRequest[]
  /** The split or merge step, if the command is one. It then has no requests. */
  readonly change?: RegionChange
  /** The transaction request, if the command is one. It then has no other requests. */
  readonly transaction?: LoggedTransaction
  /** Whether the command begins a consistency check. It then has no requests. */
  readonly isConsistencyCheck?: true
  /** See {@link markExpiryBySafePoint}. */
  readonly expiresBySafePoint?: true
}

/**
 * Decodes the command of a log entry; its keys and values are views of `bytes`.
 * @throws SandboxError RAFT_STATE_MACHINE_FAILED for a damaged or unknown command, which must not be skipped
 */
export function decodeCommand(bytes: Uint8Array): RaftCommand {
  try {
    const command = readCommand(new BinaryReader(bytes))
    if (command === 'transaction') return decodeTransactionCommand(bytes)
    return command === 'change' ? decodeChangeCommand(bytes) : command
  } catch (thrown) {
    if (SandboxError.is(thrown)) throw thrown
    const reason = thrown instanceof Error ? thrown.message : String(thrown)
    throw new SandboxError('RAFT_STATE_MACHINE_FAILED', text('dataErrors.entryDamaged', { reason }), { cause: thrown })
  }
}

/** Decodes a split or merge command. These are rare, so it uses the generated code. */
function decodeChangeCommand(bytes: Uint8Array): RaftCommand {
  const { header } = fromBinary(RegionChangeCommandSchema, bytes)
  const change = decodeRegionChange(bytes)
  return { ...targetOf(header), requests: [], change }
}

function decodeTransactionCommand(bytes: Uint8Array): RaftCommand {
  const { header, ...transaction } = decodeTransaction(bytes)
  return { ...targetOf(header), requests: [], transaction }
}

const targetOf = (header: RequestHeader | undefined): Pick<RaftCommand, 'regionId' | 'epoch'> => ({
  regionId: Number(header?.regionId ?? 0n),
  epoch: epochOf(header?.epoch),
})

type OtherCommand = 'change' | 'transaction'

/** Reads a key-value command. For a split, merge or transaction, it returns only which decoder to use. */
function readCommand(reader: BinaryReader): RaftCommand | OtherCommand {
  let regionId = 0
  let epoch: Epoch = { confVersion: 0, version: 0 }
  const requests: CommandRequest[] = []
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag()
    if (field === CommandField.header && wireType === WireType.LengthDelimited) {
      const end = messageEnd(reader)
      while (reader.pos < end) {
        const [headerField, headerType] = reader.tag()
        if (headerField === HeaderField.regionId) regionId = Number(reader.int64())
        else if (headerField === HeaderField.epoch) epoch = readEpoch(reader)
        else reader.skip(headerType, headerField)
      }
    } else if (field === CommandField.requests && wireType === WireType.LengthDelimited) {
      const request = readRequest(reader)
      if (typeof request === 'string') return request
      requests.push(request)
    } else if (field === CommandField.consistencyCheck)
      return { regionId, epoch, requests: [], isConsistencyCheck: true }
    else if (field === CommandField.expiresBySafePoint) return { regionId, epoch, requests, expiresBySafePoint: true }
    else reader.skip(wireType, field)
  }
  return { regionId, epoch, requests }
}

function readEpoch(reader: BinaryReader): Epoch {
  let confVersion = 0
  let version = 0
  const end = messageEnd(reader)
  while (reader.pos < end) {
    const [field, wireType] = reader.tag()
    if (field === EpochField.confVersion) confVersion = Number(reader.int64())
    else if (field === EpochField.version) version = Number(reader.int64())
    else reader.skip(wireType, field)
  }
  return { confVersion, version }
}

function readRequest(reader: BinaryReader): CommandRequest | OtherCommand {
  let type = 0
  let ts = 0n
  let expiresAtMs = 0
  let decidedAtMs: number | undefined
  let body: RequestBody | undefined
  const end = messageEnd(reader)
  while (reader.pos < end) {
    const [field, wireType] = reader.tag()
    if (field === RequestField.type) type = reader.int32()
    else if (field === RequestField.ts) ts = BigInt(reader.int64())
    else if (field === RequestField.ttl) expiresAtMs = Number(reader.int64())
    else if (field === RequestField.decidedAt) decidedAtMs = Number(reader.int64())
    else if (field === RequestField.txn) body = readDeletes(reader)
    else if (KEY_VALUE_BODIES.has(field)) body = readBody(reader, field)
    else reader.skip(wireType, field)
  }
  if (regionChangeTypes.has(type)) return 'change'
  if (type === CmdType.TXN && body === undefined) return 'transaction'
  const kind = KIND_BY_TYPE[type as keyof typeof KIND_BY_TYPE] as CommandRequest['kind'] | undefined
  if (kind === undefined || body === undefined) throw unknownCommand(type)
  return {
    kind,
    ts,
    expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
    decidedAtMs: decidedAtMs ?? timestampWallMs(ts),
    ...body,
  }
}

/** Reads the deletes of a TxnRaftRequest. This program only writes deletes in one column family. */
function readDeletes(reader: BinaryReader): RequestBody {
  const end = messageEnd(reader)
  if (reader.tag()[0] !== TxnField.multiCfPutAndDelete) throw unknownCommand(CmdType.TXN)
  messageEnd(reader)
  if (reader.tag()[0] !== TxnField.deletesWithCf) throw unknownCommand(CmdType.TXN)
  const body = readBody(reader, RequestField.deleteBatch)
  if (reader.pos !== end) throw unknownCommand(CmdType.TXN)
  return body
}

/** Reads the body of a key-value request. `bodyField`, its field number in the request, determines the layout. */
function readBody(reader: BinaryReader, bodyField: number): RequestBody {
  const body = emptyBody()
  const isCompareAndSet = bodyField === RequestField.compareAndSet
  const atomicField = isCompareAndSet ? BodyField.compareAndSetIsAtomic : BodyField.putIfAbsentIsAtomic
  const end = messageEnd(reader)
  while (reader.pos < end) {
    const [field, wireType] = reader.tag()
    if (field === BodyField.content && bodyField === RequestField.deleteBatch) body.keys.push(reader.bytes())
    else if (field === BodyField.content) {
      const pair = readBytesPair(reader)
      if (bodyField === RequestField.deleteRange) body.ranges.push({ start: pair.key, end: pair.value })
      else body.entries.push(pair)
    } else if (isCompareAndSet && field === BodyField.compareAndSetExpected) body.expectedValues.push(reader.bytes())
    else if (field === atomicField && wireType === WireType.Varint) body.isAtomic = reader.bool()
    else reader.skip(wireType, field)
  }
  return body
}

const emptyBody = (): RequestBody => ({ entries: [], keys: [], ranges: [], expectedValues: [], isAtomic: false })

function unknownCommand(type: number): SandboxError {
  const name = CmdType[type] ?? 'unknown'
  return new SandboxError('RAFT_STATE_MACHINE_FAILED', text('dataErrors.entryNewer', { what: `${type} (${name})` }), {
    advice: text('advice.sameProgram'),
    details: { command: type, name },
  })
}

/** Reads the length of a message, and returns the position after it. */
function messageEnd(reader: BinaryReader): number {
  const length = reader.uint32()
  return reader.pos + length
}

/** Reads a KeyValue, a Range or a map entry, all of which have bytes in their first two fields. */
function readBytesPair(reader: BinaryReader): KeyValue {
  let key: Uint8Array = noBytes
  let value: Uint8Array = noBytes
  const end = messageEnd(reader)
  while (reader.pos < end) {
    const [field, wireType] = reader.tag()
    if (field === KEY_FIELD) key = reader.bytes()
    else if (field === VALUE_FIELD) value = reader.bytes()
    else reader.skip(wireType, field)
  }
  return { key, value }
}
