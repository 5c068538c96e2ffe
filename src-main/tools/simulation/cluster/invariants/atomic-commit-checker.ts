import { bytesToHex } from '#base/bytes/hex'
import { decodeVersionKey, versionTimestamp } from '#database/engine/mvcc/version-codec'
import { isPessimistic } from '#database/engine/transactions/outcomes'
import { decodeLock, decodeWrite, transactionFamilies } from '#database/engine/transactions/transaction-records'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { Op } from '#proto/dingodb/store_pb'

interface Transaction {
  /** For each prewritten key, the primary key that must be committed first; undefined for an asynchronous commit. */
  readonly prewrittenKeys: Map<string, string | undefined>
  /** For each key, the timestamp of its commit, or 0 after a rollback. */
  readonly commitTsByKey: Map<string, bigint>
}

/** A prewritten lock that is neither committed nor rolled back. */
export interface OpenLock {
  readonly startTs: bigint
  /** The locked key in hex. */
  readonly key: string
}

const describeOutcome = (commitTs: bigint): Text =>
  commitTs === 0n ? text('violations.rolledBack') : text('violations.committedAt', { timestamp: String(commitTs) })

/**
 * Checks that two-phase commit is atomic across stores: a transaction's locks are either all rolled back, or all
 * committed at one timestamp, the primary key first.
 */
export class AtomicCommitChecker {
  /** The transactions, by start timestamp. */
  readonly #transactions = new Map<bigint, Transaction>()

  /** Checks the write batch that a replica applies, and describes the violation if there is one. */
  checkBatch(operations: readonly RawWriteOperation[]): Text | undefined {
    const committedKeys: Array<readonly [startTs: bigint, key: string]> = []
    for (const [index, operation] of operations.entries()) {
      if (operation.kind !== 'put') continue
      if (operation.columnFamily === transactionFamilies.lock) this.#recordLock(operation.value)
      if (operation.columnFamily !== transactionFamilies.write) continue
      const { startTs, op } = decodeWrite(operation.value)
      const key = bytesToHex(decodeVersionKey(operation.key))
      const commitTs = op === Op.Rollback ? 0n : versionTimestamp(operation.key)
      // A rollback that removes no prewritten lock only stops late requests. It may follow a commit whose records are removed.
      const { prewrittenKeys, commitTsByKey } = this.#transactionOf(startTs)
      // If the lock has ended before, the deletion is that of another transaction's lock, in the same batch.
      const isLockOpen = prewrittenKeys.has(key) && !commitTsByKey.has(key)
      if (commitTs === 0n && !(isLockOpen && isLockDeletion(operations[index - 1], key))) continue
      const violation = this.#recordOutcome(startTs, key, commitTs)
      if (violation !== undefined) return violation
      if (commitTs !== 0n) committedKeys.push([startTs, key])
    }
    // The keys of one batch are committed together.
    for (const [startTs, key] of committedKeys) {
      const { prewrittenKeys, commitTsByKey } = this.#transactionOf(startTs)
      const primary = prewrittenKeys.get(key)
      if (primary !== undefined && !commitTsByKey.has(primary))
        return text('violations.beforePrimary', { transaction: String(startTs), key, primary })
    }
    return undefined
  }

  /** Returns the prewritten locks that are neither committed nor rolled back. */
  openLocks(): readonly OpenLock[] {
    return [...this.#transactions].flatMap(([startTs, { prewrittenKeys, commitTsByKey }]) =>
      [...prewrittenKeys.keys()].filter((key) => !commitTsByKey.has(key)).map((key) => ({ startTs, key })),
    )
  }

  #recordLock(lockBytes: Uint8Array): void {
    const lock = decodeLock(lockBytes)
    if (isPessimistic(lock)) return
    const primary = lock.useAsyncCommit ? undefined : bytesToHex(lock.primaryLock)
    this.#transactionOf(lock.lockTs).prewrittenKeys.set(bytesToHex(lock.key), primary)
  }

  #recordOutcome(startTs: bigint, key: string, commitTs: bigint): Text | undefined {
    const { commitTsByKey } = this.#transactionOf(startTs)
    const [[other, otherTs] = [key, commitTs]] = commitTsByKey
    commitTsByKey.set(key, commitTs)
    if (otherTs === commitTs) return undefined
    const outcomes = { end: describeOutcome(commitTs), otherEnd: describeOutcome(otherTs) }
    return text('violations.twoOutcomes', { transaction: String(startTs), key, other, ...outcomes })
  }

  #transactionOf(startTs: bigint): Transaction {
    const transaction = this.#transactions.get(startTs) ?? { prewrittenKeys: new Map(), commitTsByKey: new Map() }
    this.#transactions.set(startTs, transaction)
    return transaction
  }
}

const isLockDeletion = (operation: RawWriteOperation | undefined, key: string): boolean =>
  operation?.kind === 'delete' &&
  operation.columnFamily === transactionFamilies.lock &&
  bytesToHex(decodeVersionKey(operation.key)) === key
