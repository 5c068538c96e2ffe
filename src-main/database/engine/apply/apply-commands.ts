// Applying: how committed log entries become the data of a region.
//
// Raft gives all replicas the same commands in the same order. They must also reach the same data, even if one applies
// an entry at once, another an hour later among hundreds, and a third for the second time, after a crash.
//
// So the effect of a command depends only on the command and on the state before it. The leader puts everything else
// into the entry: the timestamp, and the time by which TTLs are judged. But it does not decide a condition such as "if
// absent" when it proposes, because earlier entries that are still in flight may change the answer. Each replica
// decides when it applies, and the log's order takes the place of locks.
//
// A read and a write for each entry would be slow. So several entries are applied together, in three steps:
//
// - PREFETCH the current values of all keys that the commands will read. A plain put reads nothing.
// - DECIDE the commands in order, in memory. Each sees the changes of earlier ones, through `PendingChanges`, or
//   `KeyStates` for transactions.
// - WRITE all changes as one atomic batch. The caller does that, and adds the index of the last entry.
//
// EXAMPLE
//
// A region is empty, its epoch has version 2, and it has applied entry 6. Four entries are committed:
//
//   index   ts   version   command                           result                     added to the batch
//   7       10   2         put ada=red if absent             set                        (ada, 10) = red
//   8       20   2         put ada=green if absent           not set
//   9       30   1         put bob=green                     refused: EREGION_VERSION
//   10      40   2         set ada=blue if it is red         set                        (ada, 40) = blue
//                                                                                       applied index = 10
//
// The prefetch does not find ada. Entries 8 and 10 still see red, before the raw engine has it. Entry 9 passed the
// leader's checks before a split was applied, so bob may belong to another region by now. All replicas refuse it, and
// the client looks the key up again. A committed entry need not be a successful write.
//
// The batch needs no sync, because the log is durable. If the batch is lost in a power failure, so is the applied
// index. The replica is back at 6, and applies the four entries again, with the same results.
//
// INVARIANTS
//
// 1. Applying is deterministic: no clock or random number affects it. One replica cannot assert this; the simulation
//    and `ConsistencyChecker` compare several.
// 2. The results do not depend on which entries share a batch. So no key counts as absent just because it was not loaded,
//    and the region's range stays the same throughout.
//    Asserted in pending-changes.ts: "a command reads only keys that were prefetched".
//    Asserted in apply-commands.ts: "a split or merge is applied alone".
// 3. A refused command writes nothing, but it has a result like any other.
//    Asserted in apply-commands.ts: "a refused command has changed nothing".
//    Asserted in raft-loop.ts: "there is a result for every entry".
// 4. Data and applied index change together (`RegionStateMachine`), so each entry takes effect exactly once.
// 5. No entry is skipped. If `decodeCommand` cannot read one, the replica stops with RAFT_STATE_MACHINE_FAILED.
//
// SOURCES
//
// The Raft paper, §2 (replicated state machines). DingoDB applies in src/raft/store_state_machine.cc and
// src/handler/raft_apply_handler.cc. Our engines without Raft use the same function (region-writer.ts).

import { pushAll } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import { assert } from '#base/errors/assert'
import type { SandboxError } from '#base/errors/sandbox-error'
import { formatEpoch, type Epoch } from '#database/model/epoch'
import { timestampWallMs } from '#database/model/keys/timestamp'
import { appliesCommands, type Replica, type VersionBounds } from '#database/model/replica'
import type { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { CommandRequest, RaftCommand } from '../command/command-codec'
import type { LoggedTransaction } from '../command/transaction-command'
import { commitForgotten, transactionTooOld } from '../engine-errors'
import type { MvccStore } from '../mvcc/mvcc-store'
import { mayHaveLostCommitRecord } from '../transactions/decide-commit'
import { findForgottenTransaction } from '../transactions/decide-status'
import { decideTransaction, keysToLoad, type TransactionResponse } from '../transactions/decide-transaction'
import { KeyStates } from '../transactions/key-states'
import { applyRequest, keysRead } from './apply-request'
import { PendingChanges } from './pending-changes'

/** The timings of applying one batch, on the monotonic clock. All its results share one object, filled in step by step. */
export interface ApplyTimings {
  readonly applyBeganMs: number
  storeWriteMs: number
  appliedMs: number
}

/** The outcome of applying one log entry. */
export type ApplyResult =
  | {
      readonly kind: 'applied'
      readonly ts: bigint
      /** The outcome for each key, which becomes `WriteResult.keyStates`. */
      readonly keyStates: readonly boolean[]
      /** The timings of the batch, or undefined if they are not measured. */
      readonly timings?: Readonly<ApplyTimings> | undefined
    }
  | { readonly kind: 'answered'; readonly answer: TransactionResponse; readonly timings?: Readonly<ApplyTimings> }
  /** Every replica has refused the command, and changed nothing. */
  | { readonly kind: 'refused'; readonly error: SandboxError }
  /** The entry writes no data: it is a leader's first entry, a membership change, or a consistency check. */
  | { readonly kind: 'nothing' }

export interface AppliedCommands {
  /** The changes of all commands. The caller adds the applied index and writes the batch. */
  readonly batch: RawWriteBatch
  /** The result of each command, in order. */
  readonly results: readonly ApplyResult[]
  /** The bounds after all commands are applied. */
  readonly bounds: VersionBounds
}

/**
 * Turns the commands of several log entries into one batch, which the caller writes (SmApplyEventListener in dingo-store).
 * It refuses commands that the region's state or epoch no longer allows. A plain put reads nothing: it only adds its keys
 * and values to the batch.
 * @param commands the command of each entry, or undefined for an entry without one
 * @param bounds the version bounds before the first command
 * @param timings the timings to include in the results
 * @param terms the term of each entry, or undefined without a log
 */
export async function applyCommands(
  commands: ReadonlyArray<RaftCommand | undefined>,
  region: Replica,
  store: MvccStore,
  bounds: VersionBounds,
  timings?: ApplyTimings,
  terms?: readonly number[],
): Promise<AppliedCommands> {
  const changesRegion = commands.some((command) => command?.change !== undefined)
  assert(!changesRegion, 'a split or merge is applied alone')
  const changes = await PendingChanges.open(store, region.range, keysReadBy(commands), bounds)
  if (commands.some((command) => command?.requests.some(({ kind }) => kind === 'delete-versions')))
    await changes.prepareRemovals(store)
  const hasTransactions = commands.some((command) => command?.transaction !== undefined)
  const keyStates = hasTransactions ? await loadKeyStates(commands, region, store, changes) : undefined
  let { maxAppliedTs } = bounds
  const results = commands.map((command, position): ApplyResult => {
    if (command === undefined) return { kind: 'nothing' }
    const error = regionRefusalOf(command.epoch, region)
    if (error !== undefined) {
      markCovered('a region has changed before a write reaches it')
      return { kind: 'refused', error }
    }
    if (command.transaction !== undefined) {
      assert(keyStates !== undefined, 'the keys of a transaction were prefetched')
      const outcome = applyTransaction(command.transaction, keyStates, changes, region, terms?.[position])
      return outcome.kind === 'answered' && timings !== undefined ? { ...outcome, timings } : outcome
    }
    const result = applyCommand(command, changes, timings)
    if (result.kind !== 'applied' || result.ts <= maxAppliedTs) return result
    // Without a log, these keys may have had rows before: MemEngine loses them in a restart.
    if (maxAppliedTs === 0n && terms === undefined) changes.historyStartTs = result.ts
    maxAppliedTs = result.ts
    return result
  })
  const { batch, maxEndingTs, safePoint, historyStartTs } = changes
  return { batch, results, bounds: { maxAppliedTs, maxEndingTs, safePoint, historyStartTs } }
}

/** Prefetches the locks and commit records that the commands of transactions will read. */
function loadKeyStates(
  commands: ReadonlyArray<RaftCommand | undefined>,
  { range }: Replica,
  store: MvccStore,
  { batch }: PendingChanges,
): Promise<KeyStates> {
  const keys = commands.flatMap((command) => (command?.transaction ? keysToLoad(command.transaction.request) : []))
  return KeyStates.open(store.rawEngine, keys, batch, store.newKeyPredicate(range, keys.length))
}

function applyTransaction(
  { request, leaderTs, leaderTerm }: LoggedTransaction,
  keyStates: KeyStates,
  changes: PendingChanges,
  { id: regionId }: Replica,
  term: number | undefined,
): ApplyResult {
  // Between the two terms, another leader may have answered reads above the timestamp.
  if (leaderTerm !== 0 && term !== undefined && term !== leaderTerm) {
    markCovered('the leader changes before a transaction is in its log')
    return {
      kind: 'refused',
      error: dingoError(Errno.ERAFT_NOTLEADER, text('storeErrors.leaderChanged', { region: regionId }), {
        advice: text('advice.again'),
        details: { regionId },
      }),
    }
  }
  if (request.case === 'deleteRange') changes.historyStartTs = (changes.historyStartTs ?? 0n) + 1n
  if (request.case === 'removeRecords') changes.raiseSafePoint(request.value.safePoint)
  // Refuse locks up to the safe point: GC may have removed the commits and rollbacks that they would conflict with.
  const takesLocks = request.case === 'prewrite' || request.case === 'pessimisticLock'
  if (takesLocks && request.value.startTs <= changes.safePoint) {
    return { kind: 'refused', error: transactionTooOld(request.value.startTs, changes.safePoint) }
  }
  if (request.case === 'commit' && mayHaveLostCommitRecord(request.value, keyStates, changes.safePoint)) {
    return { kind: 'refused', error: commitForgotten(request.value.startTs, changes.safePoint) }
  }
  const forgottenTs = findForgottenTransaction(request, keyStates, changes.safePoint)
  if (forgottenTs !== undefined) return { kind: 'refused', error: commitForgotten(forgottenTs, changes.safePoint) }
  return { kind: 'answered', answer: decideTransaction(request, keyStates, leaderTs) }
}

function applyCommand(
  { requests, expiresBySafePoint }: RaftCommand,
  changes: PendingChanges,
  timings: ApplyTimings | undefined,
): ApplyResult {
  const lengthBefore = changes.batch.length
  let ts = 0n
  let keyStates: readonly boolean[] = []
  for (const request of requests) {
    const result = applyRequest(expiresBySafePoint ? atSafePoint(request, changes) : request, changes)
    if ('refusedWith' in result) {
      assert(changes.batch.length === lengthBefore, 'a refused command has changed nothing')
      return { kind: 'refused', error: result.refusedWith }
    }
    if (request.ts > ts) ts = request.ts
    keyStates = keyStates.length === 0 ? result : [...keyStates, ...result]
  }
  return { kind: 'applied', ts, keyStates, timings }
}

/** Gives a request of workspace format 7 or earlier the time that it had there, which is at least the safe point's. */
const atSafePoint = (request: CommandRequest, { safePoint }: PendingChanges): CommandRequest => ({
  ...request,
  decidedAtMs: Math.max(request.decidedAtMs, safePoint === 0n ? 0 : timestampWallMs(safePoint)),
})

function keysReadBy(commands: ReadonlyArray<RaftCommand | undefined>): readonly Uint8Array[] {
  const keys: Uint8Array[] = []
  for (const command of commands) for (const request of command?.requests ?? []) pushAll(keys, keysRead(request))
  return keys
}

/** Returns the error, if any, that refuses a command because the region froze, split or merged after it was checked. */
export function regionRefusalOf(epoch: Epoch, region: Replica): SandboxError | undefined {
  // Some stores have already merged the frozen region, but all must return the same error.
  if (region.frozen !== undefined || region.state === 'TOMBSTONE') {
    return dingoError(Errno.EREGION_MERGEING, text('storeErrors.merging', { region: region.id }), {
      advice: text('advice.soon'),
      details: { regionId: region.id },
    })
  }
  if (!appliesCommands(region)) {
    return dingoError(
      Errno.EREGION_UNAVAILABLE,
      text('storeErrors.state', { region: region.id, state: region.state }),
      { advice: text('advice.lookUp'), details: { regionId: region.id } },
    )
  }
  return epoch.version === region.epoch.version ? undefined : epochMismatchError(epoch, region)
}

/** Creates the EREGION_VERSION error for a request whose epoch is not the region's. */
export function epochMismatchError(epoch: Epoch, { id, epoch: { confVersion, version } }: Replica): SandboxError {
  const given = formatEpoch(epoch)
  const currentEpoch = formatEpoch({ confVersion, version })
  return dingoError(Errno.EREGION_VERSION, text('storeErrors.otherEpoch', { region: id, epoch: currentEpoch, given }), {
    advice: text('advice.lookUp'),
    details: { regionId: id },
  })
}
