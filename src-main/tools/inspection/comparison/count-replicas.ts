// DingoDB cannot compare the rows of replicas, but a store can count the stored versions of its replica and their bytes. Without
// transactions, only log entries change these numbers, since that garbage collection goes through the log, too. So replicas that
// have applied the same entry must have the same numbers, and we repeat until all were counted at one entry. With transactions,
// equal numbers still mean equal rows, but different ones mean nothing, and samples of the rows decide (sample-rows.ts).

import { compareBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { replicaReplacement } from '#database/client/common/advice-steps'
import { MAX_TS } from '#database/engine/transactions/transaction-records'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { timestampAt } from '#database/model/keys/timestamp'
import { storeIdsOf, type Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { errnoOf, isUnknownMethod } from '#database/rpc/errors/dingo-error'
import type { KeyParameter, Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { ignoreCallFailure } from '../coverage'
import { readStores, runningStoreIds } from '../nodes/read-stores'
import { takeSample, type Replica, type ReplicaCount, type Sample, type StoredKey } from './replica-sample'
import { RowSampler, type LackedRow } from './sample-rows'

/** The result of {@link countReplicas}. The running replicas agree if `lackingStoreIds` and `notChecked` are empty. */
export interface ReplicaCounts {
  /** The numbers of the replicas that were compared; empty if none could be. */
  readonly counts: readonly ReplicaCount[]
  /** The log entry at which the numbers were compared; undefined if they did not settle, or did not decide. */
  readonly logIndex: number | undefined
  /** The stores whose replica has less than another one. */
  readonly lackingStoreIds: readonly number[]
  /** For each of them, a row that it lacks. It is undefined if the numbers are the evidence. */
  readonly lackedRows?: readonly LackedRow[]
  /** One sentence for each reason why running replicas were not compared. */
  readonly notChecked: readonly Text[]
  /** The running stores that have no replica of the region, as after a lost disk. `notChecked` names them, too. */
  readonly missingStoreIds: readonly number[]
  /** The stores that were not asked, because they are down. */
  readonly downStoreIds: readonly number[]
}

/** The options of {@link countReplicas}. `timeoutMs` limits the wait for the numbers to settle, and is 10,000 by default. */
export interface CountOptions extends OperationOptions {
  /**
   * Set after a read, which one count of each replica should confirm even during writes. The replicas then agree unless one
   * begins late, ends early, or is smaller than the writes explain.
   */
  readonly afterRead?: ReadEnd | undefined
  /** The count of a follower that the caller has just taken, which serves for the first round. */
  readonly witness?: Sample | undefined
}

/** Where a read of a region has ended. Both fields are undefined if that is not known. */
export interface ReadEnd {
  /** The key after its last row. */
  readonly key?: Uint8Array | undefined
  /** Returns whether the leader's scan from there gets to a row at or after the key. */
  readonly reaches?: ((key: Uint8Array) => Promise<boolean>) | undefined
}

type Verdict = Pick<ReplicaCounts, 'counts' | 'logIndex' | 'lackingStoreIds' | 'lackedRows'>

/** Each round reads the whole region, so a large region gets only the rounds that {@link findLackingDuringWrites} needs. */
const MIN_ROUNDS = 3
const ROUND_PAUSE_MS = 250
const SETTLE_TIMEOUT_MS = 10_000
/** The most keys that one request writes (max_batch_count and max_prewrite_count in store_service.cc). */
const MAX_KEYS_PER_ENTRY = 4_096
/** What most requests write, at most. A greater difference is worth further rounds. */
const USUAL_KEYS_PER_ENTRY = 16
/** While rows are appended, replicas that are counted together end at different keys, which are all younger than this. */
const RECENT_WRITE_MS = 60_000

/**
 * Compares the replicas of a region in DingoDB by counting. Each store reads the whole region, so call it only for a
 * read, comparison or change that the user has requested.
 *
 * @throws the errors of the coordinators; SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function countReplicas(
  client: ClusterClient,
  region: Region,
  { signal, timeoutMs = SETTLE_TIMEOUT_MS, afterRead, witness }: CountOptions = {},
): Promise<ReplicaCounts> {
  const { clock } = client
  const stores = await readStores(client, clock.wallTimeMs(), { signal })
  const runningIds = runningStoreIds(stores)
  const downStoreIds = storeIdsOf(region).filter((id) => !runningIds.has(id))
  const runningPeers = stores.filter(({ id }) => runningIds.has(id) && storeIdsOf(region).includes(id))
  const samplesByStore = new Map(runningPeers.map((store): [Store, Sample[]] => [store, []]))
  const notChecked: Text[] = []
  const missingStoreIds: number[] = []
  // After a restart, a replica has more entries than its status says, until a leader has reached it.
  let leader: Replica | undefined
  const addSample = async ([store, samples]: [Store, Sample[]]) => {
    try {
      const isCounted = samples.length === 0 && witness?.storeId === store.id
      const sample = isCounted
        ? witness
        : await takeSample(client, store, region, signal, (replica) => (leader = replica))
      if (sample !== undefined) samples.push(sample)
    } catch (thrown) {
      ignoreCallFailure(thrown)
      samplesByStore.delete(store)
      if (errnoOf(thrown) === Errno.EREGION_NOT_FOUND) missingStoreIds.push(store.id)
      notChecked.push(
        text('rowComparison.count.failed', { store: text.node(store.id), reason: SandboxError.from(thrown).fullText }),
      )
    }
  }
  const deadlineMs = clock.monotonicMs() + timeoutMs
  const judge = new Judge(client, region, { signal, afterRead }, deadlineMs)
  for (let round = 1; ; round++) {
    await Promise.all(Array.from(samplesByStore, addSample))
    const histories = [...samplesByStore.values()]
    if (histories.length === 0 && notChecked.length > 0) break
    const hasLeader = leader !== undefined
    const verdict = leader && (await judge.decide(histories, leader))
    if (verdict !== undefined && 'counts' in verdict) return { ...verdict, notChecked, missingStoreIds, downStoreIds }
    if (verdict !== undefined || (round >= MIN_ROUNDS && (!hasLeader || clock.monotonicMs() >= deadlineMs))) {
      notChecked.push(
        verdict?.doubt ?? text(hasLeader ? 'rowComparison.count.unsettled' : 'rowComparison.count.noLeader'),
      )
      break
    }
    await clock.sleep(ROUND_PAUSE_MS, signal)
  }
  return { counts: [], logIndex: undefined, lackingStoreIds: [], notChecked, missingStoreIds, downStoreIds }
}

/** Returns one sentence for each replica that lacks rows: with such a row, or with its numbers and those of the fullest replica. */
export function describeLacking(
  { counts, lackingStoreIds, lackedRows }: ReplicaCounts,
  nameKey = (key: Uint8Array): KeyParameter => text.key(key),
): readonly Text[] {
  if (lackedRows !== undefined) {
    return lackedRows.map(({ storeId, otherId, key }) =>
      text('rowComparison.count.lacksRow', {
        store: text.node(storeId),
        other: text.node(otherId),
        key: nameKey(key),
      }),
    )
  }
  const fullest = counts.toSorted(bySize).at(-1)
  if (fullest === undefined) return []
  const sizeOf = ({ versions, bytes }: ReplicaCount) => text('rowComparison.count.size', { count: versions, bytes })
  const other = { other: text.node(fullest.storeId), otherSize: sizeOf(fullest) }
  return counts
    .filter(({ storeId }) => lackingStoreIds.includes(storeId))
    .map((count) =>
      text('rowComparison.count.lacks', { store: text.node(count.storeId), size: sizeOf(count), ...other }),
    )
}

/** Whether some replica was not found to lack rows. Otherwise each can have the only copy of some, and none may be removed. */
export const hasWholeReplica = ({ counts, lackingStoreIds }: ReplicaCounts): boolean =>
  counts.some(({ storeId }) => !lackingStoreIds.includes(storeId))

/** Returns the sentence that says how to replace a replica that lacks rows. */
export const describeRepair = (regionId: number, storeId: number, result: ReplicaCounts): Text =>
  hasWholeReplica(result)
    ? text('rowComparison.repair', replicaReplacement(regionId, storeId).commands)
    : text('rowComparison.count.noneWhole')

/** Returns all reasons why replicas were not compared, including stores that are down. */
export const describeUncounted = ({ downStoreIds, notChecked }: ReplicaCounts): readonly Text[] => [
  ...downStoreIds.map((store) => text('rowComparison.count.down', { store: text.node(store) })),
  ...notChecked,
]

/** Decides what the counts of a region mean. */
class Judge {
  readonly #client: ClusterClient
  readonly #region: Region
  readonly #options: CountOptions
  readonly #deadlineMs: number
  /** Whether different numbers show that rows are lacking. */
  #trustsNumbers: boolean
  #hasEqualRows = false

  constructor(client: ClusterClient, region: Region, options: CountOptions, deadlineMs: number) {
    this.#client = client
    this.#region = region
    this.#options = options
    this.#deadlineMs = deadlineMs
    this.#trustsNumbers = !isTransactionalKey(region.range.start) || region.rawEngine === 'RAW_ENG_BDB'
  }

  /** Returns the verdict, a reason why there can be none, or undefined if another round may bring one. */
  async decide(histories: Histories, leader: Replica): Promise<Verdict | { readonly doubt: Text } | undefined> {
    const exact = compareAtSameEntry(histories)
    if (exact !== undefined && (this.#trustsNumbers || exact.lackingStoreIds.length === 0)) return exact
    const samples = histories.flatMap((each) => each.slice(-1))
    if (samples.length < histories.length) return undefined
    const agreement = { counts: samples, logIndex: undefined, lackingStoreIds: [] }
    try {
      if (this.#trustsNumbers) {
        const isLastRound = histories.every(({ length }) => length >= MIN_ROUNDS)
        const hasLongValues = isTransactionalKey(this.#region.range.start)
        const isConfirmed = async () =>
          !differInSize(samples, isLastRound ? MAX_KEYS_PER_ENTRY : USUAL_KEYS_PER_ENTRY) &&
          this.#confirmsRead(samples, hasLongValues)
        return findLackingDuringWrites(histories) ?? ((await isConfirmed()) ? agreement : undefined)
      }
      if (!this.#hasEqualRows) {
        const lackedRows = await this.#compareRows(samples, leader)
        if (lackedRows === undefined) return exact && { doubt: text('rowComparison.count.noEvidence') }
        if (lackedRows.length > 0)
          return { ...agreement, lackedRows, lackingStoreIds: lackedRows.map(({ storeId }) => storeId) }
        this.#hasEqualRows = true
      }
      if (exact === undefined && this.#options.afterRead !== undefined) return agreement
      const { signal } = this.#options
      if (await this.#client.transactionalReads.refusesOldReads(this.#region.range.start, { signal })) return agreement
      // Older builds must have equal numbers, but so answers a new one that has just started.
      return exact && { doubt: text('rowComparison.count.noEvidence') }
    } catch (thrown) {
      ignoreCallFailure(thrown)
      if (
        SandboxError.from(thrown).details['isPassing'] === true &&
        histories.every(({ length }) => length < MIN_ROUNDS)
      )
        return undefined
      if (this.#trustsNumbers || !isUnknownMethod(thrown))
        return { doubt: text('rowComparison.failed', { reason: SandboxError.from(thrown).fullText }) }
      // A store without DumpRegion is far older than the compaction filter.
      this.#trustsNumbers = true
      return this.decide(histories, leader)
    }
  }

  /** Returns whether these counts, which were taken during writes, give no reason to doubt the end of a read. */
  async #confirmsRead(samples: readonly Sample[], hasLongValues: boolean): Promise<boolean> {
    const { afterRead, signal } = this.#options
    if (afterRead === undefined || this.#differAtEnds(samples)) return false
    const greatest = samples
      .flatMap(({ last }) => last ?? [])
      .sort(byKey)
      .at(-1)
    const last = samples.find(({ isLeader }) => isLeader)?.last
    if (greatest === undefined || last === undefined) return true
    // A long value or a lock is found even if a damaged block hides the versions before it.
    const isVersion = !hasLongValues && last.ts !== MAX_TS
    const isAfterRead = this.#isRecent(last) && compareBytes(last.key, afterRead.key ?? last.key) >= 0
    if (isVersion && (byKey(last, greatest) === 0 || isAfterRead)) return true
    if (afterRead.reaches === undefined) return isVersion
    for (let attempt = 1; !(await afterRead.reaches(greatest.key)); attempt++) {
      // A row that is being inserted appears in a moment.
      if (attempt === MIN_ROUNDS || !this.#isRecent(greatest)) return false
      await this.#client.clock.sleep(ROUND_PAUSE_MS, signal)
    }
    return true
  }

  /** Whether a replica begins later or ends earlier than another one, at a key that no recent write explains. */
  #differAtEnds(samples: readonly Sample[]): boolean {
    const isShorter = ({ first, last, role }: Sample, other: Sample) => {
      if (first === undefined || last === undefined) return other.versions > 0
      // With transactions, the first key can be that of a lock or a long value. Stores show their first rows instead.
      const isFirstRow = this.#trustsNumbers || role !== 'store'
      const beginsLate = isFirstRow && !this.#isRecent(first) && byKey(first, other.first ?? first) > 0
      return beginsLate || (!this.#isRecent(last) && byKey(last, other.last ?? last) < 0)
    }
    return samples.some((sample) => samples.some((other) => isShorter(sample, other)))
  }

  #isRecent({ ts }: StoredKey): boolean {
    return ts >= timestampAt(this.#client.clock.wallTimeMs() - RECENT_WRITE_MS)
  }

  /** Returns a row for each replica that lacks one, or undefined if the rows could not be compared. */
  async #compareRows(samples: readonly Sample[], leader: Replica): Promise<readonly LackedRow[] | undefined> {
    // DumpRegion can crash other nodes than stores.
    if (samples.some(({ role }) => role !== 'store')) return this.#differAtEnds(samples) ? undefined : []
    return new RowSampler(this.#client, this.#region, leader, samples, {
      needsEnds: async (hasLongValues) => !(await this.#confirmsRead(samples, hasLongValues)),
      isAfterRead: this.#options.afterRead !== undefined,
      deadlineMs: this.#deadlineMs,
      signal: this.#options.signal,
    }).findLackedRows()
  }
}

/** Whether a replica has fewer versions than another one, beyond what the entries between their counts can have written. */
const differInSize = (samples: readonly Sample[], keysPerEntry: number): boolean =>
  samples.some((sample) =>
    samples.some((other) => {
      const entriesApart = Math.max(other.maxIndex - sample.minIndex, sample.maxIndex - other.minIndex)
      return other.versions - sample.versions > entriesApart * keysPerEntry
    }),
  )

const byKey = (left: StoredKey, right: StoredKey): number => compareBytes(left.key, right.key)

const bySize = (left: ReplicaCount, right: ReplicaCount): number =>
  left.versions - right.versions || left.bytes - right.bytes

/** The samples of each replica, the oldest first. */
type Histories = ReadonlyArray<readonly Sample[]>

/** Compares the counts at an entry that all replicas share. They can be of different rounds, because followers apply later. */
function compareAtSameEntry(histories: Histories) {
  for (const { minIndex: logIndex } of histories[0] ?? []) {
    const isAtEntry = ({ minIndex, maxIndex }: Sample) => minIndex === logIndex && maxIndex === logIndex
    const counts = histories.flatMap((samples) => samples.find(isAtEntry) ?? [])
    if (counts.length < histories.length) continue
    const lacking = counts.filter((count) => counts.some((other) => bySize(count, other) < 0))
    return { counts, logIndex, lackingStoreIds: lacking.map(({ storeId }) => storeId) }
  }
  return undefined
}

/**
 * Finds replicas that lack more than writes in flight explain: their last three counts are all below those of another
 * replica, although the middle one includes more entries than its first, and fewer than its last.
 */
function findLackingDuringWrites(histories: Histories) {
  const recent = histories.map((samples) => samples.slice(-MIN_ROUNDS))
  const isBelow = (samples: readonly Sample[], others: readonly Sample[]) => {
    const [, middle] = samples
    const [first, , last] = others
    if (middle === undefined || first === undefined || last === undefined) return false
    const isBetween = first.maxIndex <= middle.minIndex && middle.maxIndex <= last.minIndex
    return isBetween && samples.every(({ versions }) => others.every((other) => versions < other.versions))
  }
  const lacking = recent.filter((samples) => recent.some((others) => isBelow(samples, others)))
  if (lacking.length === 0) return undefined
  const newestOf = (selected: Histories) => selected.flatMap((samples) => samples.slice(-1))
  return {
    counts: newestOf(recent),
    logIndex: undefined,
    lackingStoreIds: newestOf(lacking).map(({ storeId }) => storeId),
  }
}
