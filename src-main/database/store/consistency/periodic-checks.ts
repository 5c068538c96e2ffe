import type { Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { isEmptyRange, rangesOverlap, subtractRange, type KeyRange } from '#database/model/key-range'
import type { Peer } from '#database/model/peer'
import { peerOn } from '#database/model/region'
import type { Replica } from '#database/model/replica'
import { keyRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { ConsistencyService } from '#proto/sandbox/consistency_pb'
import type { StoreContext } from '../store-node-options'
import { callPeer } from './call-peer'
import { mayHaveOnlyCopy } from './compare-snapshots'
import type { KnownDifferences } from './known-differences'

/** The first time limit of a check. It is short, so that a lost call does not hold up the other regions for long. */
const MIN_TIMEOUT_MS = 120_000
const MAX_TIMEOUT_MS = 30 * 60_000
/** The pause after a check as a multiple of its duration, which leaves most of the time to requests. */
const PAUSE_FACTOR = 9
const MAX_PAUSE_MS = 30_000
const RECHECK_INTERVAL_MS = 5_000

/**
 * Asks the leaders to check the regions that have changed on this store, one at a time. It leaves out regions with a known
 * difference, so that the reported key stays the same while the user looks for its cause.
 */
export class PeriodicChecks {
  readonly #context: StoreContext
  readonly #differences: KnownDifferences
  readonly #stopController = new AbortController()
  /** The regions without a change since their last check. It begins empty, because an engine can lose rows in a restart. */
  readonly #unchangedRegionIds = new Set<number>()
  /** The regions that get a check of all their replicas, even if periodic checks are off. */
  readonly #recheckRegionIds = new Set<number>()
  /** The keys that are still to be compared since the start, even if periodic checks are off. Region ids would miss a split. */
  #uncheckedRanges: readonly KeyRange[] = []
  /** The time limit of a check. It doubles whenever it was too short, because a large region can take many minutes. */
  #timeoutMs = MIN_TIMEOUT_MS
  #periodicTimer: Timer | undefined
  #recheckTimer: Timer | undefined
  #isRoundRunning = false
  #isPeriodicRoundDue = false

  constructor(context: StoreContext, differences: KnownDifferences) {
    this.#context = context
    this.#differences = differences
  }

  /** Starts a round every `intervalMs`, unless the last one is still running. With 0, there are no rounds. */
  start(intervalMs = 0): void {
    if (intervalMs > 0) this.#periodicTimer ??= this.#startRounds(intervalMs, true)
  }

  /**
   * Compares each replica of this store with its group once, like etcd's initial corruption check. After a restore that went
   * unnoticed, two histories can have the same indexes and terms, so only their rows show the loss.
   */
  checkAllOnce(): void {
    const replicas = this.#context.meta.list()
    this.#uncheckedRanges = replicas.map(({ range }) => range).filter((range) => !isEmptyRange(range))
    if (this.#uncheckedRanges.length > 0) this.#recheckTimer ??= this.#startRounds(RECHECK_INTERVAL_MS, false)
  }

  /** Checks a region whose differing replica was removed. As a leader, that replica may have copied its rows to a new one. */
  recheck(regionId: number): void {
    this.#recheckRegionIds.add(regionId)
    this.#recheckTimer ??= this.#startRounds(RECHECK_INTERVAL_MS, false)
  }

  #startRounds(intervalMs: number, isPeriodic: boolean): Timer | undefined {
    if (this.#stopController.signal.aborted) return undefined
    return this.#context.env.clock.setRepeatingTimer(intervalMs, () => {
      this.#isPeriodicRoundDue ||= isPeriodic
      if (this.#isRoundRunning) return
      this.#isRoundRunning = true
      void this.#runRound().finally(() => (this.#isRoundRunning = false))
    })
  }

  /** Includes a region in the next round. */
  markChanged(regionId: number): void {
    this.#unchangedRegionIds.delete(regionId)
  }

  /** Cancels the running check, and starts no more. */
  stop(): void {
    this.#periodicTimer?.cancel()
    this.#recheckTimer?.cancel()
    this.#stopController.abort()
  }

  /** Runs one round: checks each region that is due, with a pause after each. Never rejects. */
  async #runRound(): Promise<void> {
    const { env, meta, diverged } = this.#context
    const { signal } = this.#stopController
    const isPeriodic = this.#isPeriodicRoundDue
    this.#isPeriodicRoundDue = false
    const differingRegionIds = new Set(this.#differences.list().map(({ regionId }) => Number(regionId)))
    for (const region of meta.list()) {
      const leader = peerOn(region, region.leaderStoreId)
      if (leader === undefined || region.peers.length < 2 || signal.aborted) continue
      const isDue = this.#recheckRegionIds.has(region.id) || (isPeriodic && !this.#unchangedRegionIds.has(region.id))
      const isUnchecked = this.#uncheckedRanges.some((range) => rangesOverlap(range, region.range))
      const isWanted = isUnchecked || (isDue && !differingRegionIds.has(region.id))
      if (!isWanted || diverged?.has(region.id) === true) continue
      // Mark the region before the check, so that a write during the check causes another one.
      this.#unchangedRegionIds.add(region.id)
      const startedAtMs = env.clock.monotonicMs()
      try {
        await this.#requestCheck(region, leader)
        await env.clock.sleep(Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * (env.clock.monotonicMs() - startedAtMs)), signal)
      } catch (thrown) {
        if (SandboxError.is(thrown, 'RPC_DEADLINE_EXCEEDED'))
          this.#timeoutMs = Math.min(2 * this.#timeoutMs, MAX_TIMEOUT_MS)
        // The region has changed or has lost its leader, or the store is stopping. The next round tries again.
        this.markChanged(region.id)
      }
    }
  }

  async #requestCheck({ id: regionId, range }: Replica, leader: Peer): Promise<void> {
    const { storeId, onWarning } = this.#context
    const { checkConsistency } = ConsistencyService.method
    const options = { timeoutMs: this.#timeoutMs, signal: this.#stopController.signal }
    const { result } = await callPeer(this.#context, leader, checkConsistency, { regionId, key: range.start }, options)
    const { comparedStoreIds = [], skipped, difference } = result ?? {}
    if (skipped?.length === 0) this.#recheckRegionIds.delete(regionId)
    const isCompared = comparedStoreIds.length >= 2 && comparedStoreIds.includes(BigInt(storeId))
    if (!isCompared) this.markChanged(regionId)
    // Such a replica is checked until it has equal rows or is marked as diverged.
    const isInDoubt = difference !== undefined && (difference.isUnconfirmed || mayHaveOnlyCopy(storeId, difference))
    if (isCompared && !isInDoubt) {
      const checkedRange = keyRangeOf(result?.range)
      this.#uncheckedRanges = this.#uncheckedRanges.flatMap((each) => subtractRange(each, checkedRange))
    }
    if (difference !== undefined) {
      const errorText = text('rowComparison.warning', { region: String(regionId) })
      onWarning(new SandboxError('REPLICAS_DIFFER', errorText, { details: { regionId } }))
    }
  }
}
