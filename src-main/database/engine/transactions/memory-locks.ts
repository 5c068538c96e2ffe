import { BytesMap } from '#base/bytes/bytes-map'
import { rangeContains, type KeyRange } from '#database/model/key-range'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { Op, type Mutation, type TxnPrewriteRequest } from '#proto/dingodb/store_pb'

/** The keys or the range of a snapshot read. */
export interface ReadScope {
  readonly keys?: readonly Uint8Array[] | undefined
  readonly range?: KeyRange | undefined
  /** The timestamp of the read, or undefined for a read of the latest data. */
  readonly startTs?: bigint | undefined
}

interface MemoryLock {
  readonly prewrite: TxnPrewriteRequest
  /** The mutations of the prewrite, by their keys. */
  readonly mutations: BytesMap<Mutation>
  minCommitTs: bigint
}

/**
 * The in-memory locks of one-phase and async commits, whose commit timestamp the leader chooses. A snapshot read at or
 * above that timestamp is refused until it can see their writes, as in DingoDB (concurrency_manager.cc). Reads below it
 * and other writes continue.
 */
export class MemoryLocks {
  readonly #locks = new Set<MemoryLock>()

  /**
   * Locks the keys of a prewrite. Call `raise` on the result once the commit timestamp is known, and `release` when the
   * writes are visible or have failed.
   */
  acquire(prewrite: TxnPrewriteRequest): { raise(commitTs: bigint): void; release(): void } {
    const mutations = new BytesMap<Mutation>()
    for (const mutation of prewrite.mutations) mutations.set(mutation.key, mutation)
    const lock = { prewrite, mutations, minCommitTs: prewrite.startTs + 1n }
    this.#locks.add(lock)
    return {
      raise: (commitTs) => {
        lock.minCommitTs = commitTs
      },
      release: () => {
        this.#locks.delete(lock)
      },
    }
  }

  /**
   * Refuses a read that could miss a commit in flight.
   * @throws SandboxError DINGODB_ERROR ETXN_MEMORY_LOCK_CONFLICT, with the lock
   */
  checkReadable(scope: ReadScope): void {
    for (const lock of this.#locks) {
      const mutation = blockingMutation(lock, scope)
      if (mutation !== undefined) throw lockConflictError(lock, mutation)
    }
  }
}

function blockingMutation(
  { prewrite, mutations, minCommitTs }: MemoryLock,
  { keys = [], range, startTs }: ReadScope,
): Mutation | undefined {
  if (startTs === undefined || startTs < minCommitTs) return undefined
  for (const key of keys) {
    const mutation = mutations.get(key)
    if (mutation !== undefined) return mutation
  }
  return range && prewrite.mutations.find(({ key }) => rangeContains(range, key))
}

function lockConflictError({ prewrite, minCommitTs }: MemoryLock, { key, op }: Mutation): Error {
  const { primaryLock, startTs: lockTs, lockTtl, txnSize } = prewrite
  const lockType = op === Op.Delete ? Op.Delete : Op.Put
  return dingoError(Errno.ETXN_MEMORY_LOCK_CONFLICT, text('storeErrors.commitInFlight'), {
    txnResult: { locked: { primaryLock, key, lockTs, lockTtl, txnSize, lockType, minCommitTs } },
  })
}
