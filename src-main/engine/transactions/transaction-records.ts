import { fromBinary, toBinary } from '@bufbuild/protobuf'
import { encodeVersionKey } from '../mvcc/version-codec'
import type { LockInfo, WriteInfo } from '../../rpc/generated/dingodb/store_pb'
import { LockInfoSchema, WriteInfoSchema } from '../../rpc/generated/dingodb/store_pb'
import { shortHex } from '../../shared/hex'
import type { KeyRange } from '../../shared/model/key-range'
import { SandboxError } from '../../shared/sandbox-error'
import { text } from '../../shared/words/text'
import { isTransactionalKey } from '../../shared/store-key'

/**
 * DingoDB's column families for transactions (mvcc/codec.cc, engine/txn_engine_helper.cc). Their keys end with a
 * timestamp, so that the versions of a key are adjacent, newest first.
 */
export const transactionFamilies = {
  /** Values that are too long for `write`, by start_ts. */
  data: 'data',
  /** At most one LockInfo for each key. */
  lock: 'lock',
  /** WriteInfo by commit_ts; rollbacks by start_ts. */
  write: 'write',
} as const

/** Regions whose keys begin with `t` (SQL layer) or `x` (other clients) have transactions; the others have raw pairs. */
export const isTransactional = (range: KeyRange): boolean => isTransactionalKey(range.start)

/** Greater than any timestamp of a transaction. */
export const MAX_TS = 2n ** 63n - 1n

/** The stored key of a lock. */
export const lockKey = (key: Uint8Array): Uint8Array => encodeVersionKey(key, MAX_TS)

/** @throws SandboxError ENGINE_CORRUPTION */
export const decodeLock = (stored: Uint8Array): LockInfo => decode(stored, () => fromBinary(LockInfoSchema, stored))
export const encodeLock = (lock: LockInfo): Uint8Array => toBinary(LockInfoSchema, lock)

/** @throws SandboxError ENGINE_CORRUPTION */
export const decodeWrite = (stored: Uint8Array): WriteInfo => decode(stored, () => fromBinary(WriteInfoSchema, stored))
export const encodeWrite = (write: WriteInfo): Uint8Array => toBinary(WriteInfoSchema, write)

function decode<Record>(stored: Uint8Array, read: () => Record): Record {
  try {
    return read()
  } catch (thrown) {
    throw new SandboxError('ENGINE_CORRUPTION', text('dataErrors.dataDamaged', { what: shortHex(stored) }), {
      cause: thrown,
    })
  }
}
