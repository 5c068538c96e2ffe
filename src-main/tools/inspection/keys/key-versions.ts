import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyVersion } from '#database/client/kv-client'
import { isTransactionalKey, partitionIdOf } from '#database/model/keys/store-key'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { text } from '#locales/tools/text'
import { Op } from '#proto/dingodb/store_pb'
import type { ClusterReader } from '../cluster-reader'
import { findRegionOfKey } from '../regions/region-of-key'
import { lockedRow, type LockedRow } from '../transactions/locks'
import { keyViewOf, type KeyView } from './key-view'
import { resolveKeyInput, type KeyInput } from './keyspace'
import { mayHavePasswords } from './passwords'

/** One MVCC version of a key. Outside of transactions, both timestamps are that of the write. Times are wall times of the coordinators. */
export interface KeyVersionView {
  readonly operation: 'put' | 'delete' | 'rollback'
  /** The start timestamp, which identifies the transaction. */
  readonly startTs: bigint
  readonly startedAtMs: number
  /** The commit timestamp, or undefined for a rollback. */
  readonly commitTs: bigint | undefined
  readonly committedAtMs: number | undefined
  /** The value of a `put`. It is undefined for other operations, and if the store has removed it. */
  readonly value: Uint8Array | undefined
  /** The column family with the value: `default`, or in a transaction `data` for more than 256 bytes, otherwise `write`. */
  readonly storedIn: 'data' | 'write' | 'default'
  /** The wall time at which the value expires, if it has a time to live. */
  readonly expiresAtMs?: number | undefined
}

/** The lock and the MVCC versions of a key. */
export interface KeyVersionsView {
  readonly key: KeyView
  /** The lock of a transaction that has not ended, with the value that it writes. */
  readonly lock: (LockedRow & { readonly startTs: bigint; readonly startedAtMs: number }) | undefined
  /** The versions, newest first. Garbage collection removes old ones. */
  readonly versions: readonly KeyVersionView[]
}

/** The most versions that a store returns for a key outside of transactions. */
export const MAX_RAW_VERSIONS = 1_000

/** Reads the versions of a key that the user has typed. @throws as {@link readVersionsOf}; INVALID_ARGUMENT for a bad key */
export const readKeyVersions = async (reader: ClusterReader, input: KeyInput): Promise<KeyVersionsView> =>
  readVersionsOf(reader, await resolveKeyInput(input, reader))

/**
 * Reads the lock and all MVCC versions of a key. The store logs the result, so call this only at a user's request.
 * @throws SandboxError INVALID_ARGUMENT if the value may contain passwords, or a running DingoDB has the key outside of
 * transactions
 */
export async function readVersionsOf(reader: ClusterReader, key: Uint8Array): Promise<KeyVersionsView> {
  const client = reader.client
  const { regions, names } = (await reader.mapsOrLast()).maps
  const region = findRegionOfKey(regions, key)
  const table = names.tableOfPartition(partitionIdOf(key) ?? 0) ?? names.table(region?.tableId ?? 0)
  if (mayHavePasswords(key, table)) {
    const keyDescription = table === undefined ? 'this key' : `${table.schema}.${table.name}`
    throw new SandboxError('INVALID_ARGUMENT', text('tableErrors.secretVersions', { key: text.key(keyDescription) }))
  }
  if (!isTransactionalKey(key)) {
    if (!listsRawVersions(reader)) throw new SandboxError('INVALID_ARGUMENT', text('toolErrors.noRawVersions'))
    const versions = await client.kv.versions(key, MAX_RAW_VERSIONS)
    return { key: keyViewOf(key, names), lock: undefined, versions: versions.map(rawVersionView) }
  }
  const { lock, writes, values } = await client.transactionalReads.versions(key)
  const longValue = (startTs: bigint) => values.find((value) => value.startTs === startTs)?.value
  return {
    key: keyViewOf(key, names),
    lock: lock && {
      ...lockedRow(lock, region?.id ?? 0, '', names),
      ...(lock.lockType === Op.Put && lock.shortValue.length === 0 && { value: longValue(lock.lockTs) }),
      startTs: lock.lockTs,
      startedAtMs: timestampWallMs(lock.lockTs),
    },
    versions: writes.map(({ commitTs, info: { op, startTs, shortValue } }): KeyVersionView => {
      const isRollback = op === Op.Rollback
      const isLongValue = op === Op.Put && shortValue.length === 0
      return {
        operation: isRollback ? 'rollback' : op === Op.Delete ? 'delete' : 'put',
        startTs,
        startedAtMs: timestampWallMs(startTs),
        commitTs: isRollback ? undefined : commitTs,
        committedAtMs: isRollback ? undefined : timestampWallMs(commitTs),
        value: op !== Op.Put ? undefined : isLongValue ? longValue(startTs) : shortValue,
        storedIn: isLongValue ? 'data' : 'write',
      }
    }),
  }
}

/** Whether the stores can list the versions of a key outside of transactions. A running DingoDB ignores the key. */
export const listsRawVersions = ({ capabilities, folders }: ClusterReader): boolean =>
  capabilities.ownNodes || folders !== undefined

function rawVersionView({ timestamp, value, expiresAtMs }: KeyVersion): KeyVersionView {
  const atMs = timestampWallMs(timestamp)
  const times = { startTs: timestamp, startedAtMs: atMs, commitTs: timestamp, committedAtMs: atMs }
  return { operation: value === undefined ? 'delete' : 'put', ...times, value, storedIn: 'default', expiresAtMs }
}
