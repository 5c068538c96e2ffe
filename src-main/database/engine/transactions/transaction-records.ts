import { fromBinary } from '@bufbuild/protobuf'
import { pooledBytes } from '#base/bytes/bytes'
import { shortHex } from '#base/bytes/hex'
import { bytesFieldSize, ProtobufWriter, varint64Size } from '#base/bytes/protobuf-writer'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { text } from '#locales/database/text'
import { LockInfoSchema, WriteInfoSchema, type LockInfo, type WriteInfo } from '#proto/dingodb/store_pb'
import { encodeVersionKey } from '../mvcc/version-codec'

/**
 * DingoDB's column families for transactions (mvcc/codec.cc, engine/txn_engine_helper.cc). Their keys end with a
 * timestamp, so that the versions of a key are adjacent, newest first.
 */
export const transactionFamilies = {
  /** Holds the values that are too long for `write`, by start_ts. */
  data: 'data',
  /** Holds at most one LockInfo for each key. */
  lock: 'lock',
  /** Holds a WriteInfo for each commit, by commit_ts, and for each rollback, by start_ts. */
  write: 'write',
} as const

/** Whether a region is transactional rather than raw: its keys begin with `t` (SQL layer) or `x` (other clients). */
export const isTransactional = (range: KeyRange): boolean => isTransactionalKey(range.start)

/** A timestamp greater than that of any transaction. */
export const MAX_TS = 2n ** 63n - 1n

/** Returns the stored key of a key's lock. */
export const lockKey = (key: Uint8Array): Uint8Array => encodeVersionKey(key, MAX_TS)

/**
 * Decodes a value of the column family `lock`.
 * @throws SandboxError ENGINE_CORRUPTION
 */
export const decodeLock = (stored: Uint8Array): LockInfo => decode(stored, () => fromBinary(LockInfoSchema, stored))

/** Encodes a lock to the same bytes as the generated protobuf code. */
export function encodeLock(lock: LockInfo): Uint8Array {
  const { primaryLock, key, lockTs, forUpdateTs, lockTtl, txnSize, lockType, shortValue, extraData, minCommitTs } = lock
  return encodeFields(
    [
      primaryLock,
      key,
      lockTs,
      forUpdateTs,
      lockTtl,
      txnSize,
      BigInt(lockType),
      shortValue,
      extraData,
      minCommitTs,
      BigInt(lock.useAsyncCommit),
    ],
    lock.secondaries,
  )
}

/**
 * Decodes a value of the column family `write`.
 * @throws SandboxError ENGINE_CORRUPTION
 */
export const decodeWrite = (stored: Uint8Array): WriteInfo => decode(stored, () => fromBinary(WriteInfoSchema, stored))

/** Encodes a commit or rollback record to the same bytes as the generated protobuf code. */
export const encodeWrite = ({ startTs, op, shortValue }: WriteInfo): Uint8Array =>
  encodeFields([startTs, BigInt(op), shortValue])

/**
 * Encodes a protobuf message by hand for speed, because every replica encodes a record for every key. A test compares
 * it with the generated code.
 * @param fields the values of the fields 1, 2, …; at most 15 including the list, so that each tag has one byte
 * @param list the repeated field after them
 */
function encodeFields(fields: ReadonlyArray<bigint | Uint8Array>, list: readonly Uint8Array[] = []): Uint8Array {
  let length = 0
  for (const value of fields) {
    if (typeof value !== 'bigint') length += value.length === 0 ? 0 : bytesFieldSize(value.length)
    else if (value !== 0n) length += 1 + varint64Size(BigInt.asUintN(64, value))
  }
  for (const item of list) length += bytesFieldSize(item.length)
  const writer = new ProtobufWriter(pooledBytes(length))
  let field = 1
  for (const value of fields) {
    if (typeof value === 'bigint') writer.bigint(field, BigInt.asUintN(64, value))
    else if (value.length > 0) writer.data(field, value)
    field += 1
  }
  for (const item of list) writer.data(field, item)
  return writer.bytes
}

/** Creates the error ENGINE_CORRUPTION for a commit whose long value is not in the column family `data`. */
export const missingValueError = (key: Uint8Array, startTs: bigint): SandboxError =>
  new SandboxError('ENGINE_CORRUPTION', text('dataErrors.dataDamaged', { what: shortHex(key) }), {
    details: { key: shortHex(key), startTs },
  })

function decode<Record>(storedBytes: Uint8Array, read: () => Record): Record {
  try {
    return read()
  } catch (thrown) {
    throw new SandboxError('ENGINE_CORRUPTION', text('dataErrors.dataDamaged', { what: shortHex(storedBytes) }), {
      cause: thrown,
    })
  }
}
