import { fromBinary } from '@bufbuild/protobuf'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import { noBytes, type KeyValue } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Epoch } from '#database/model/epoch'
import type { KeyRange } from '#database/model/key-range'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { epochOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { CmdType, type RequestHeader } from '#proto/dingodb/raft_pb'
import { RegionChangeCommandSchema } from '#proto/sandbox/region_change_pb'
import type { RegionChange } from '../region-change'
import { BodyField, CommandField, EpochField, HeaderField, RequestField, TxnField } from './command-fields'
import { CONSISTENCY_CHECK_FIELD } from './consistency-check-command'
import { decodeRegionChange, regionChangeTypes } from './region-change-codec'
import { decodeTransaction, type LoggedTransaction } from './transaction-command'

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
}

/**
 * Decodes the command of a log entry; its keys and values are views of `bytes`. The decoder is handwritten for speed,
 * because every replica decodes every write; a test compares it with the generated code.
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
    } else if (field === CONSISTENCY_CHECK_FIELD) return { regionId, epoch, requests: [], isConsistencyCheck: true }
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
    if (field === 1) key = reader.bytes()
    else if (field === 2) value = reader.bytes()
    else reader.skip(wireType, field)
  }
  return { key, value }
}
