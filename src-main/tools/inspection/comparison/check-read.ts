// DingoDB answers a scan that meets a damaged block of an SST file as if the data ended there. The store's count of its
// replica ends at the same block, so the counts of the other replicas reveal the loss. Counting makes every replica read
// its whole region. So a list of rows asks for it only if the rows do not match the number that the store last reported.

import { Budget, MEBIBYTE } from '#base/budget'
import { compareBytes } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterSnapshot, RegionRead } from '#database/client/cluster-snapshot'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { foldersOf, PastClient } from '../cluster-source'
import { ignoreCallFailure } from '../coverage'
import { splitByRegion, type RegionPart } from '../regions/split-by-region'
import type { Catalogue } from '../tables/catalogue'
import {
  countReplicas,
  describeLacking,
  describeUncounted,
  SETTLE_TIMEOUT_MS,
  type ReplicaCounts,
} from './count-replicas'

/** The result of {@link checkRead} if no replicas differ. */
export interface ReadCheck {
  /**
   * The outcome is `incomplete` if a replica was not compared, or else `single` if a region has only one replica. It is
   * undefined if no comparison was needed or wanted.
   */
  readonly outcome: 'equal' | 'single' | 'incomplete' | undefined
  /** False if the rows may not be those of one moment. */
  readonly isSnapshot?: false
  /** The sentences that say what is not guaranteed, and what was not compared. */
  readonly notes: readonly Text[]
  /** The regions of a list that have returned fewer rows than reported, for an unknown reason. */
  readonly doubtfulRegionIds?: readonly number[]
  /** The gaps of a read of folders, as `--json` prints them. */
  readonly ofFolders?: {
    readonly code: 'FOLDER_MAY_BE_OLD' | 'FOLDER_ROWS_MISSING'
    /** The stores from which the rows come. */
    readonly storeIds: readonly string[]
    readonly missingRanges: ReadonlyArray<
      Readonly<Record<'startHex' | 'endHex' | 'reason', string> & { regionId: string | null }>
    >
    /** The number of locks whose transactions may or may not have committed. */
    readonly undecidedLocks: number
    /** False if other stores may have further partitions of the table. */
    readonly hasAllPartitions: boolean
  }
}

/** The options of {@link checkRead}. */
export interface ReadCheckOptions {
  /** Whether the user has turned the check off. */
  readonly skipsComparison?: boolean | undefined
  /** The ranges that must have regions. By default, all must. */
  readonly required?: readonly KeyRange[]
  /** The tables, which name the keys that folders lack. Only a read of folders needs them. */
  readonly names?: Catalogue | undefined
  readonly signal?: AbortSignal | undefined
}

const MAX_PARALLEL_REGIONS = 4
/** The share of the reported rows that a list may lack without a comparison. The report can be five minutes old. */
const TOLERATED_SHORTFALL = 0.01
const MAX_NOTES = 5

/**
 * Checks a finished read of DingoDB by comparing the replicas of all regions in the ranges. Every replica reads its whole
 * region, so call it only if the user has asked to count or save rows. For folders, it says what they lack.
 *
 * @returns undefined if there is nothing to say, as for our own stores, which report damage themselves
 * @throws SandboxError CLIENT_INCOMPLETE_READ if replicas differ; CANCELLED, CLIENT_CLOSED
 */
export async function checkRead(
  client: ClusterClient,
  snapshot: ClusterSnapshot | undefined,
  ranges: readonly KeyRange[],
  options: ReadCheckOptions,
): Promise<ReadCheck | undefined> {
  const { skipsComparison = false, names } = options
  const folders = foldersOf(client)
  if (folders !== undefined) {
    assert(names !== undefined, 'a read of folders has the names of their tables')
    return (await import('./check-folder-read')).checkFolderRead(folders, ranges, names)
  }
  if (client instanceof PastClient) return undefined
  const check = skipsComparison || ranges.length === 0 ? undefined : await compareReplicas(client, ranges, options)
  return withCaveats(snapshot, check)
}

/** The options of {@link checkListedRows}. */
export interface ListCheckOptions extends Pick<ReadCheckOptions, 'skipsComparison' | 'signal'> {
  /** For a page: the key at which the earlier pages began, and their number of rows in the page's first region, if known. */
  readonly earlier?: { readonly start: Uint8Array; readonly rows: number | undefined }
}

/**
 * Checks the regions that a list of rows has read from their start to their end. It compares the replicas of a region that has
 * returned fewer rows than its store has reported, or for which DingoDB reports no number, as with transactions.
 *
 * @returns `incomplete` only if rows are short of the report, and the replicas could not explain it
 * @throws as {@link checkRead}
 */
export async function checkListedRows(
  client: ClusterClient,
  snapshot: ClusterSnapshot,
  { skipsComparison = false, signal, earlier }: ListCheckOptions,
): Promise<ReadCheck | undefined> {
  if (client instanceof PastClient) return undefined
  if (skipsComparison || client.readsStoresAlone) return withCaveats(snapshot, undefined)
  const differing: Array<{ region: number; counts: ReplicaCounts }> = []
  const notes: Text[] = []
  const doubtfulRegionIds: number[] = []
  let singleCount = 0
  const checkRegion = async ({ id: region, range, start, rows: newRows, hasEnded }: RegionRead, position: number) => {
    const before = (position === 0 || earlier?.rows === undefined ? earlier : undefined) ?? { start, rows: 0 }
    if (!hasEnded || compareBytes(before.start, range.start) > 0) return
    const rows = (before.rows ?? 0) + newRows
    const { entry, status } = await client.regions.get(region, { signal })
    const { keyCount = 0, sizeBytes = 0 } = status.size ?? {}
    const reported = before.rows === undefined ? 0 : keyCount
    const isShort = rows < reported * (1 - TOLERATED_SHORTFALL)
    // Browsing must stay cheap for the cluster, so a small region that fits on one page is not counted without a sign.
    const isGlance = earlier !== undefined && before.rows === 0 && sizeBytes <= MEBIBYTE
    if (!isShort && (reported > 0 || isGlance)) return
    const counts = entry.peers.length === 1 ? undefined : await countReplicas(client, entry, { signal, timeoutMs: 0 })
    const lacking = counts?.counts.filter(({ storeId }) => counts.lackingStoreIds.includes(storeId)) ?? []
    // A follower matters only if the rows are short, which suggests that it led during the read.
    if (counts !== undefined && lacking.some(({ isLeader }) => isLeader || isShort)) differing.push({ region, counts })
    const reason = counts === undefined ? [text('rowComparison.read.single', { count: 1 })] : describeUncounted(counts)
    if (reason.length === 0) return
    if (isShort) {
      doubtfulRegionIds.push(region)
      notes.unshift(text('rowComparison.read.short', { region, count: rows, reported, reason }))
    } else if (counts !== undefined) notes.push(text('rowComparison.read.unchecked', { count: 1, region, reason }))
    else singleCount += 1
  }
  const semaphore = new Semaphore(MAX_PARALLEL_REGIONS)
  const checks = snapshot.regionReads.map((read, position) =>
    semaphore
      .run(() => checkRegion(read, position))
      .catch((thrown: unknown) => {
        ignoreCallFailure(thrown)
        notes.push(text('rowComparison.read.failed', { reason: SandboxError.from(thrown).fullText }))
      }),
  )
  await Promise.allSettled(checks)
  await Promise.all(checks)
  if (differing.length > 0) throw differenceError(differing)
  if (singleCount > 0) notes.push(text('rowComparison.read.single', { count: singleCount }))
  const outcome = doubtfulRegionIds.length > 0 ? 'incomplete' : undefined
  return withCaveats(snapshot, { outcome, notes: notes.slice(0, MAX_NOTES), doubtfulRegionIds })
}

function withCaveats(snapshot: ClusterSnapshot | undefined, check: ReadCheck | undefined): ReadCheck | undefined {
  const caveats = snapshot?.caveats ?? []
  if (caveats.length === 0) return check
  return { ...check, outcome: check?.outcome, isSnapshot: false, notes: [...(check?.notes ?? []), ...caveats] }
}

async function compareReplicas(
  client: ClusterClient,
  ranges: readonly KeyRange[],
  { required = ranges, signal }: ReadCheckOptions,
): Promise<ReadCheck | undefined> {
  const listParts = () => splitByRegion(client, ranges, { signal, budget: new Budget('regions') })
  const countsByRegion = new Map<number, ReplicaCounts | 'single'>()
  const doubts: Text[] = []
  try {
    if (await client.inspection.isSandbox({ signal })) return undefined
    const parts = await listParts()
    await countRegions(client, new Set(parts.flatMap(({ regionId }) => regionId ?? [])), countsByRegion, signal)
    const hasGap = parts.some(
      ({ regionId, range }) => regionId === undefined && required.some((other) => intersectRanges(other, range)),
    )
    // A split moves keys to a region that was not counted.
    if (hasGap || !areSameParts(parts, await listParts())) doubts.push(text('rowComparison.read.regionsChanged'))
  } catch (thrown) {
    ignoreCallFailure(thrown)
    doubts.push(text('rowComparison.read.failed', { reason: SandboxError.from(thrown).fullText }))
  }
  const counted = [...countsByRegion].flatMap(([region, counts]) => (counts === 'single' ? [] : { region, counts }))
  // A follower matters, too, because it may have been the leader during the read.
  const differing = counted.filter(({ counts }) => counts.lackingStoreIds.length > 0)
  if (differing.length > 0) throw differenceError(differing)
  const unchecked = counted.filter(({ counts }) => describeUncounted(counts).length > 0)
  if (unchecked[0] !== undefined) {
    const { region, counts } = unchecked[0]
    doubts.push(
      text('rowComparison.read.unchecked', { count: unchecked.length, region, reason: describeUncounted(counts) }),
    )
  }
  const singleCount = countsByRegion.size - counted.length
  const notes = singleCount > 0 ? [...doubts, text('rowComparison.read.single', { count: singleCount })] : doubts
  return { outcome: doubts.length > 0 ? 'incomplete' : singleCount > 0 ? 'single' : 'equal', notes }
}

/** Fills `countsByRegion`. It throws only after all workers have ended, so that a failure hides no difference. */
async function countRegions(
  client: ClusterClient,
  regionIds: ReadonlySet<number>,
  countsByRegion: Map<number, ReplicaCounts | 'single'>,
  signal: AbortSignal | undefined,
): Promise<void> {
  // The regions share the time to settle, so that a large, busy table is not read again and again.
  const deadlineMs = client.clock.monotonicMs() + SETTLE_TIMEOUT_MS
  const remainingIds = regionIds.values()
  const runWorker = async () => {
    for (const id of remainingIds) {
      const { entry } = await client.regions.get(id, { signal })
      const options = { signal, timeoutMs: deadlineMs - client.clock.monotonicMs() }
      countsByRegion.set(id, entry.peers.length === 1 ? 'single' : await countReplicas(client, entry, options))
    }
  }
  const workers = Array.from({ length: MAX_PARALLEL_REGIONS }, runWorker)
  await Promise.allSettled(workers)
  await Promise.all(workers)
}

const areSameParts = (before: readonly RegionPart[], after: readonly RegionPart[]): boolean =>
  before.length === after.length &&
  before.every(({ regionId, range }, index) => {
    const other = after[index]
    return other !== undefined && other.regionId === regionId && compareBytes(other.range.end, range.end) === 0
  })

/** Names every region that differs, because the advice ends with a read that is not checked. */
function differenceError(differing: ReadonlyArray<{ region: number; counts: ReplicaCounts }>): SandboxError {
  const findings = differing.flatMap(({ region, counts }) => [
    text('rowComparison.count.differ', { region }),
    ...describeLacking(counts),
  ])
  const transfers = differing.flatMap(({ region, counts: { counts, lackingStoreIds } }) => {
    const fullest = counts.filter(({ storeId }) => !lackingStoreIds.includes(storeId))
    if (fullest[0] === undefined || fullest.some(({ isLeader }) => isLeader)) return []
    return text('rowComparison.read.transfer', { region, store: fullest[0].storeId })
  })
  return new SandboxError('CLIENT_INCOMPLETE_READ', text('rowComparison.read.differs', { findings }), {
    advice: [...transfers, text('rowComparison.read.advice')],
    details: { reason: 'replicasDiffer', regionIds: differing.map(({ region }) => region) },
  })
}
