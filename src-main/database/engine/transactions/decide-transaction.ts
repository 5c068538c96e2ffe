// Transactions on a store: Percolator's two-phase commit, which gives snapshot isolation.
//
// A transaction writes keys in several regions, and readers must see all of its writes or none. But each region has its
// own Raft log, so only a change within one region is atomic. And the client that directs the transaction may die
// between any two requests.
//
// Percolator lets one key decide for all. A transaction takes a start_ts from the timestamp oracle (TSO), reads the
// versions that were committed by then, and keeps its writes in the client. It commits in two phases:
//
// - PREWRITE locks each written key, and stores its new value out of sight. It fails if another transaction has locked
//   the key, or has committed it since start_ts. All locks name the same key as the PRIMARY KEY.
// - COMMIT replaces each lock with a commit record at a second timestamp, commit_ts. The primary key goes first. Once
//   it has its record, the whole transaction is committed, and any client can finish the other keys.
//
// Locks are in the column family `lock`, and records in `write`. They contain the value, unless it has more than 256
// bytes: then it is in `data`. Stores never ask each other about a transaction.
//
// EXAMPLE
//
// ada has 100 and zoe has 50, in different regions, both committed at 11. A transaction with start_ts 20 moves 30 from
// ada to zoe. Its primary key is ada. "70@30" is a record of the value 70 with commit_ts 30.
//
//                            lock of ada   records of ada    lock of zoe   records of zoe
//   a. prewrite ada          70, by 20     100@11                          50@11
//   b. prewrite zoe          70, by 20     100@11            80, by 20     50@11
//   c. commit ada at 30                    70@30, 100@11     80, by 20     50@11
//   d. commit zoe at 30                    70@30, 100@11                   80@30, 50@11
//
// - After b, a reader at 25 meets the lock of zoe. It cannot simply read 50, because the writer may already have fetched
//   commit_ts 24. It checks the primary key, ada (`decideStatus`), which raises that lock's `minCommitTs` to 25. Now a
//   commit at 24 is refused, and the writer must fetch a newer timestamp. So the reader can take 50 without waiting.
// - If the client dies after b, the lock of ada expires. The next client that asks replaces it with a rollback record,
//   and then rolls zoe back (`decideResolve`). The sum is 100 + 50.
// - If the client dies after c, a reader at 40 meets the lock of zoe, finds the record of ada, and does step d itself.
//   The sum is 70 + 80.
// - After d, a transaction with start_ts 22 prewrites zoe. It gets a write conflict, because it has not seen 80@30.
//
// Only writes conflict. Two transactions that each read both keys, and write different ones, both commit (write skew).
// A pessimistic transaction can prevent that by locking keys when it reads them (decide-pessimistic.ts).
// two-phase-committer.ts explains the client's side, and two faster ways to commit.
//
// INVARIANTS
//
// 1. At most one transaction has a lock on a key.
//    Asserted in key-states.ts: "a lock never replaces that of another transaction".
// 2. A commit publishes what a prewrite has checked and stored. A pessimistic lock has no value yet.
//    Asserted in key-states.ts: "only a prewritten lock is committed".
//
// Any request can come late, twice, or from a faulty client. So a store does not assert the other invariants, but
// refuses requests that would break them:
//
// 3. Of two optimistic transactions that overlap in time and write the same key, at most one commits
//    (`writeConflictOf`).
// 4. A transaction ends only once on a key. Its record stays, so a repeated commit succeeds, and a prewrite or commit
//    after a rollback fails (key-progress.ts).
// 5. A snapshot read never skips a lock that could still commit below it (`isBlockedBy`, `findCommitConflict`).
// 6. A transaction that began at or below the safe point gets no more locks, because garbage collection may have
//    removed the records that 3 and 4 need (`applyTransaction`).
//
// SOURCES
//
// Peng and Dabek, "Large-scale Incremental Processing Using Distributed Transactions and Notifications" (OSDI 2010),
// §2.2. DingoDB follows TiKV's extensions of it, in src/engine/txn_engine_helper.cc. Its leader latches the keys,
// decides, and logs the outcome. We log the request, and each replica decides when it applies it. The log puts the
// requests in order, so we need no latches.

import { decideCommit, decideResolve, decideRollback } from './decide-commit'
import { decidePessimisticLock, decidePessimisticRollback } from './decide-pessimistic'
import { decidePrewrite } from './decide-prewrite'
import { decideHeartBeat, decideSecondaryLocks, decideStatus } from './decide-status'
import type { KeyStates, KeyToLoad } from './key-states'
import type { TransactionResponses, TransactionKind, TransactionRequest } from './transaction-request'

export type TransactionResponse = TransactionResponses[TransactionKind]

/** Returns the keys whose state must be loaded before a request can be decided. */
export function keysToLoad({ case: kind, value: request }: TransactionRequest): readonly KeyToLoad[] {
  switch (kind) {
    case 'prewrite':
      return request.mutations.map(({ key }) => ({ key, startTs: request.startTs }))
    case 'commit':
      return request.keys.map((key) => ({ key, startTs: request.startTs, ownLockDecides: true }))
    case 'pessimisticLock':
      return request.mutations.map(({ key }) => ({ key, startTs: request.startTs, withValue: request.returnValues }))
    case 'checkTxnStatus':
      return [{ key: request.primaryKey, startTs: request.lockTs }]
    case 'heartBeat':
      return [{ key: request.primaryLock, startTs: request.startTs }]
    case 'deleteRange':
    case 'removeRecords':
      return []
    default:
      return request.keys.map((key) => ({ key, startTs: request.startTs }))
  }
}

/**
 * Decides the outcome of a request when it is applied. The outcome depends only on the request and the state of its
 * keys, so it is the same on all replicas. The rules are DingoDB's (txn_engine_helper.cc), except where a comment says
 * what harm they would do. If you change what a request writes, add a step to cluster/workspace/formats.ts.
 * @param leaderTs see {@link decidePrewrite}
 */
export function decideTransaction(request: TransactionRequest, keys: KeyStates, leaderTs: bigint): TransactionResponse {
  switch (request.case) {
    case 'prewrite':
      return decidePrewrite(request.value, keys, leaderTs)
    case 'commit':
      return decideCommit(request.value, keys)
    case 'batchRollback':
      return decideRollback(request.value, keys)
    case 'resolveLock':
      return decideResolve(request.value, keys)
    case 'checkTxnStatus':
      return decideStatus(request.value, keys)
    case 'heartBeat':
      return decideHeartBeat(request.value, keys)
    case 'checkSecondaryLocks':
      return decideSecondaryLocks(request.value, keys)
    case 'pessimisticLock':
      return decidePessimisticLock(request.value, keys)
    case 'pessimisticRollback':
      return decidePessimisticRollback(request.value, keys)
    case 'deleteRange':
      keys.deleteRange({ start: request.value.startKey, end: request.value.endKey })
      return {}
    case 'removeRecords':
      for (const record of request.value.records) keys.removeRecord(record)
      return {}
  }
}
