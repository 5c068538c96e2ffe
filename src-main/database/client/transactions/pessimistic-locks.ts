// DingoDB trusts a client about its pessimistic locks. It accepts a prewrite although the lock is gone, and it lets a
// late request with a greater `for_update_ts` replace a prewritten row. Two rules make that safe:
//
// - All locks that the transaction holds name one primary key. Other clients roll that key back before they remove any
//   of the locks, and then the commit fails.
// - A lock that it holds has the greatest `for_update_ts` that it has ever sent for that key.

import { bytesToHex } from '#base/bytes/hex'
import { SerialQueue } from '#base/queues'
import { text } from '#locales/database/text'
import { Op, StoreService, WriteConflict_Reason } from '#proto/dingodb/store_pb'
import { PollBackOff } from '../calls/back-off'
import type { Deadline } from '../calls/deadline'
import type { ClientCore } from '../client-core'
import type { LockResolver } from './lock-resolver'
import type { PessimisticLock } from './remove-locks'
import { callRegion, withSnapshotIsolation, newTimestamp } from './transaction-calls'
import { conflictFromResult, lateRequestConflict, rowLockedError } from './transaction-errors'

interface LockOwner {
  readonly startTs: bigint
  readonly lockTtl: bigint
}

/** Acquires and tracks the pessimistic locks of one transaction. */
export class PessimisticLocks {
  readonly #core: ClientCore
  readonly #resolver: LockResolver
  readonly #owner: LockOwner
  readonly #heldLocks = new Map<string, PessimisticLock>()
  readonly #requestedLocks = new Map<string, PessimisticLock>()
  readonly #queue = new SerialQueue()

  constructor(core: ClientCore, resolver: LockResolver, owner: LockOwner) {
    this.#core = core
    this.#resolver = resolver
    this.#owner = owner
  }

  /** The locks that stores have granted, by key in hex. */
  get held(): ReadonlyMap<string, PessimisticLock> {
    return this.#heldLocks
  }

  /** The last request for each key. A request that has failed may have locked its row all the same. */
  get requested(): readonly PessimisticLock[] {
    return [...this.#requestedLocks.values()]
  }

  /** The first lock that was granted. */
  get primary(): PessimisticLock | undefined {
    return this.#heldLocks.values().next().value
  }

  /**
   * Locks a row, waiting while another transaction holds it. Calls run one at a time.
   * @param mustBeUnchanged whether to fail if the row has changed since the transaction began
   * @param startDeadline starts the time limit when this call leaves the queue
   * @throws SandboxError CLIENT_CONFLICT, and the errors of `KvClient`
   */
  acquire(key: Uint8Array, mustBeUnchanged: boolean, startDeadline: () => Deadline): Promise<PessimisticLock> {
    return this.#queue.run(async () => {
      const deadline = startDeadline()
      const { startTs } = this.#owner
      const keyHex = bytesToHex(key)
      const unchangedSinceTs = this.#heldLocks.get(keyHex)?.forUpdateTs ?? (mustBeUnchanged ? startTs : undefined)
      const backOff = new PollBackOff(deadline, text('requestErrors.locking', { key: text.key(key) }))
      for (;;) {
        const lock = { key, forUpdateTs: unchangedSinceTs ?? (await newTimestamp(this.#core, deadline)) }
        if (lock.forUpdateTs < (this.#requestedLocks.get(keyHex)?.forUpdateTs ?? 0n)) throw lateRequestConflict(key)
        this.#requestedLocks.set(keyHex, lock)
        const [conflict] = (await this.#sendLockRequest(lock, deadline)).txnResult
        if (conflict === undefined) {
          this.#heldLocks.set(keyHex, lock)
          return lock
        }
        if (conflict.locked === undefined) {
          const hasChanged = conflict.writeConflict?.reason === WriteConflict_Reason.PessimisticRetry
          if (!hasChanged || unchangedSinceTs !== undefined) throw conflictFromResult(conflict)
        } else if ((await this.#resolver.resolve([conflict.locked], startTs, deadline)) !== 'gone') {
          await backOff.pause(rowLockedError())
        }
      }
    })
  }

  #sendLockRequest({ key, forUpdateTs }: PessimisticLock, deadline: Deadline) {
    const { startTs, lockTtl } = this.#owner
    const primaryLock = this.primary?.key ?? key
    const request = { mutations: [{ op: Op.Lock, key }], primaryLock, startTs, lockTtl, forUpdateTs }
    return callRegion(
      this.#core,
      StoreService.method.txnPessimisticLock,
      key,
      (context) => ({ context: withSnapshotIsolation(context), ...request }), // @stage client.lockKeys
      deadline,
    )
  }
}
