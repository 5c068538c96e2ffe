import { bytesToHex } from '#base/bytes/hex'
import type { MetaStateMachine } from '#database/coordinator/meta/meta-state-machine'
import { counterOf, regions, timestampBounds } from '#database/coordinator/meta/meta-table'
import { LOGICAL_BITS } from '#database/model/keys/timestamp'
import type { NodeId } from '#database/raft/core/model/node-id'
import { text } from '#locales/tools/lab-text'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import type { OpenLock } from './atomic-commit-checker'
import type { ReportInvariantViolation } from './internal-invariants'

/** Tracks the safe points and the TSO bound that the coordinators commit, and checks that they never fall. */
export class CoordinatorInvariants {
  /** The GC safe point, up to which stores may remove old versions. */
  safePoint = 0n
  /** The timestamp up to which all locks are resolved, so that stores may remove the records of transactions. */
  transactionSafePoint = 0n
  /** The TSO's reserved bound. All timestamps must be below it, because the next leader begins there. */
  #timestampBound = 0n
  #lastCheckedIndex = 0
  /**
   * The term and the open locks when {@link transactionSafePoint} last rose. The next search for old locks starts after that, unless
   * the leader changes. Newer locks may have been written after that search.
   */
  #locksAtLastAdvance: { readonly term: number; readonly locks: readonly OpenLock[] } | undefined
  readonly #report: ReportInvariantViolation
  readonly #openLocks: () => readonly OpenLock[]

  constructor(report: ReportInvariantViolation, openLocks: () => readonly OpenLock[]) {
    this.#openLocks = openLocks
    this.#report = report
  }

  /** Checks the new limits. Call it when a coordinator has applied entries, before it responds. */
  checkApplied(nodeId: NodeId, machine: MetaStateMachine): void {
    const { state, lastIncrementIndex } = machine
    if (lastIncrementIndex <= this.#lastCheckedIndex) return
    this.#lastCheckedIndex = lastIncrementIndex
    const checkMonotonic = (check: 'safe-points' | 'reserved-timestamps', oldLimit: bigint, now: bigint): bigint => {
      if (now < oldLimit) {
        const limit = text(check === 'safe-points' ? 'violations.safePoint' : 'violations.timestampBound')
        this.#report(check, text('violations.limitFell', { limit, before: String(oldLimit), now: String(now) }), nodeId)
      }
      return now
    }
    const resolvedUntil = counterOf(state, IdEpochType.ID_GC_RESOLVE_LOCK_SAFE_POINT)
    const bound = BigInt(state.get(timestampBounds, 0) ?? 0) << LOGICAL_BITS
    if (resolvedUntil > this.transactionSafePoint) this.#checkLocks(nodeId, machine, resolvedUntil)
    this.safePoint = checkMonotonic('safe-points', this.safePoint, counterOf(state, IdEpochType.ID_GC_SAFE_POINT))
    this.transactionSafePoint = checkMonotonic('safe-points', this.transactionSafePoint, resolvedUntil)
    this.#timestampBound = checkMonotonic('reserved-timestamps', this.#timestampBound, bound)
  }

  /** Checks that the new safe point passes no lock that was already open at its previous advance. */
  #checkLocks(nodeId: NodeId, { state, applied }: MetaStateMachine, resolvedUntil: bigint): void {
    const openLocks = this.#openLocks()
    const { term } = applied.last
    const passed = (this.#locksAtLastAdvance?.term === term ? this.#locksAtLastAdvance.locks : []).find(
      ({ startTs, key }) =>
        startTs <= resolvedUntil &&
        openLocks.some((lock) => lock.startTs === startTs && lock.key === key) &&
        // If no region contains the key, its table was dropped.
        state.list(regions).some(({ range }) => key >= bytesToHex(range.start) && key < bytesToHex(range.end)),
    )
    this.#locksAtLastAdvance = { term, locks: openLocks }
    if (passed === undefined) return
    const details = { timestamp: String(resolvedUntil), transaction: String(passed.startTs), key: passed.key }
    this.#report('safe-points', text('violations.lockPassed', details), nodeId)
  }

  /** Checks that the greatest timestamp of a TSO response is below the reserved bound. */
  readonly checkTimestamp = (address: string, timestamp: bigint): void => {
    if (timestamp < this.#timestampBound) return
    const details = text('violations.unreserved', {
      address,
      timestamp: String(timestamp),
      bound: String(this.#timestampBound),
    })
    this.#report('reserved-timestamps', details, 0)
  }
}
