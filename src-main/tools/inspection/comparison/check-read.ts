// Decides whether a finished read of DingoDB is whole, and words the result. region-checker.ts gathers the evidence.

import { Budget, MEBIBYTE } from '#base/budget'
import { compareBytes } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterSnapshot, RegionRead, ScanGap } from '#database/client/cluster-snapshot'
import { intersectRanges, rangeCovers, type KeyRange } from '#database/model/key-range'
import type { MappedRegion } from '#database/model/mapped-region'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { foldersOf, PastClient } from '../cluster-source'
import { ignoreCallFailure } from '../coverage'
import { splitByRegion, type RegionPart } from '../regions/split-by-region'
import type { Catalogue } from '../tables/catalogue'
import { describeLacking, describeUncounted } from './count-replicas'
import { RegionChecker, type RegionFinding } from './region-checker'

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
  /** The tables, which name the keys that folders lack. Only a read of folders needs them. */
  readonly names?: Catalogue | undefined
  /** The gaps of the read. By default, they are those of its snapshot. */
  readonly gaps?: readonly ScanGap[] | undefined
  readonly signal?: AbortSignal | undefined
}

const MAX_PARALLEL_REGIONS = 4
/** The share of the reported rows that a list may lack without a comparison. The report can be five minutes old. */
const TOLERATED_SHORTFALL = 0.01
const MAX_NOTES = 5

/**
 * Checks a finished read of DingoDB by comparing the replicas of all regions in the ranges. Every replica reads its whole
 * region once, so call it only if the user has asked to count or save rows. For folders, it says what they lack.
 *
 * @returns undefined if there is nothing to say, as for our own stores, which report damage themselves
 * @throws SandboxError CLIENT_INCOMPLETE_READ if replicas differ, or a scan has missed rows; CANCELLED, CLIENT_CLOSED
 */
export async function checkRead(
  client: ClusterClient,
  snapshot: ClusterSnapshot | undefined,
  ranges: readonly KeyRange[],
  options: ReadCheckOptions,
): Promise<ReadCheck | undefined> {
  const { skipsComparison = false, names, gaps = snapshot?.state.gaps } = options
  const folders = foldersOf(client)
  if (folders !== undefined) {
    assert(names !== undefined, 'a read of folders has the names of their tables')
    return (await import('./check-folder-read')).checkFolderRead(folders, ranges, names)
  }
  if (client instanceof PastClient) return undefined
  const check =
    skipsComparison || ranges.length === 0
      ? undefined
      : await compareReplicas(client, ranges, { ...options, gaps }, snapshot?.required)
  return withCaveats(snapshot, check)
}

/** The options of {@link checkListedRows}. */
export interface ListCheckOptions extends Pick<ReadCheckOptions, 'skipsComparison' | 'signal'> {
  /** For a page: the key at which the earlier pages began, and their number of rows in the page's first region, if known. */
  readonly earlier?: { readonly start: Uint8Array; readonly rows: number | undefined }
}

/**
 * Checks the places at which a list of rows has found no further row. It compares all replicas of a region that it has read
 * whole, if that has returned fewer rows than its store has reported, or if DingoDB reports no number, as with transactions.
 *
 * @returns `incomplete` only if rows are short of the report, or a new leader has more, and the replicas could not explain it
 * @throws as {@link checkRead}
 */
export async function checkListedRows(
  client: ClusterClient,
  snapshot: ClusterSnapshot,
  { skipsComparison = false, signal, earlier }: ListCheckOptions,
): Promise<ReadCheck | undefined> {
  if (client instanceof PastClient) return undefined
  if (skipsComparison) return withCaveats(snapshot, undefined)
  const checker = new RegionChecker(client, snapshot.state.gaps, signal)
  const failures: RegionFinding[] = []
  const notes: Text[] = []
  const doubtfulRegionIds: number[] = []
  let singleCount = 0
  const checkRegion = async (mapped: MappedRegion, read?: { rows: number; isReported: boolean; isPage: boolean }) => {
    const { keyCount = 0, sizeBytes = 0 } = mapped.status.size ?? {}
    const { id: region, type } = mapped.entry
    const { rows = 0, isReported = false, isPage = false } = read ?? {}
    const reported = isReported ? keyCount : 0
    const isShort = rows < reported * (1 - TOLERATED_SHORTFALL)
    // Browsing must stay cheap for the cluster, so the replicas of a small region that fits on one page are not all counted.
    const isGlance = isPage && sizeBytes <= MEBIBYTE
    const countsAll = isShort || (read !== undefined && !isGlance && (reported === 0 || type !== 'STORE_REGION'))
    const finding = await checker.check(mapped, countsAll)
    const { counts, hiddenRow, hasOtherRows } = finding
    const lacking = counts?.counts.filter(({ storeId }) => counts.lackingStoreIds.includes(storeId)) ?? []
    // A follower matters only if rows are missing, which suggests that it led during the read.
    if (hiddenRow !== undefined || lacking.some(({ isLeader }) => isLeader || isShort || hasOtherRows))
      failures.push(finding)
    const isSingle = mapped.entry.peers.length === 1
    const reason = isSingle
      ? [text('rowComparison.read.single', { count: 1 })]
      : counts
        ? describeUncounted(counts)
        : []
    if (reason.length === 0) return
    if (isShort) {
      doubtfulRegionIds.push(region)
      notes.unshift(text('rowComparison.read.short', { region, count: rows, reported, reason }))
    } else if (!isSingle) {
      if (hasOtherRows) doubtfulRegionIds.push(region)
      notes.push(text('rowComparison.read.unchecked', { count: 1, region, reason }))
    } else if (countsAll) singleCount += 1
  }
  const checkRegionRead = async ({ id, range, start, rows, hasEnded }: RegionRead, position: number) => {
    const before = (position === 0 || earlier?.rows === undefined ? earlier : undefined) ?? { start, rows: 0 }
    const isWhole = hasEnded && compareBytes(before.start, range.start) <= 0
    if (!isWhole && checker.gapsIn(range).length === 0) return
    const mapped = await client.regions.get(id, { signal })
    const isPage = earlier !== undefined && before.rows === 0
    const whole = { rows: (before.rows ?? 0) + rows, isReported: before.rows !== undefined, isPage }
    await checkRegion(mapped, isWhole ? whole : undefined)
    if (rangeCovers(mapped.entry.range, range)) return
    for (const { regionId = id } of await splitByRegion(client, [range], { signal }))
      if (regionId !== id) await checkRegion(await client.regions.get(regionId, { signal }))
  }
  const semaphore = new Semaphore(MAX_PARALLEL_REGIONS)
  const checks = snapshot.regionReads.map((read, position) =>
    semaphore
      .run(() => checkRegionRead(read, position))
      .catch((thrown: unknown) => {
        ignoreCallFailure(thrown)
        notes.push(text('rowComparison.read.failed', { reason: SandboxError.from(thrown).fullText }))
      }),
  )
  await Promise.allSettled(checks)
  await Promise.all(checks)
  if (failures.length > 0) throw missingRowsError(failures)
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
  { gaps, signal }: ReadCheckOptions,
  required = ranges,
): Promise<ReadCheck | undefined> {
  const listParts = () => splitByRegion(client, ranges, { signal, budget: new Budget('regions') })
  const findings: RegionFinding[] = []
  const doubts: Text[] = []
  try {
    if (await client.inspection.isSandbox({ signal })) return undefined
    const parts = await listParts()
    const checker = new RegionChecker(client, gaps, signal)
    const remainingIds = new Set(parts.flatMap(({ regionId }) => regionId ?? [])).values()
    const workers = Array.from({ length: MAX_PARALLEL_REGIONS }, async () => {
      for (const id of remainingIds) findings.push(await checker.check(await client.regions.get(id, { signal }), true))
    })
    // All workers end first, so that a failure hides no difference.
    await Promise.allSettled(workers)
    await Promise.all(workers)
    const hasGap = parts.some(
      ({ regionId, range }) => regionId === undefined && required.some((other) => intersectRanges(other, range)),
    )
    // A split moves keys to a region that was not counted.
    if (hasGap || !areSameParts(parts, await listParts())) doubts.push(text('rowComparison.read.regionsChanged'))
  } catch (thrown) {
    ignoreCallFailure(thrown)
    doubts.push(text('rowComparison.read.failed', { reason: SandboxError.from(thrown).fullText }))
  }
  // A follower matters, too, because it may have been the leader during the read.
  const failures = findings.filter(({ counts, hiddenRow }) => hiddenRow !== undefined || counts?.lackingStoreIds.length)
  if (failures.length > 0) throw missingRowsError(failures)
  const counted = findings.flatMap(({ region, counts }) => (counts === undefined ? [] : { region, counts }))
  const unchecked = counted.filter(({ counts }) => describeUncounted(counts).length > 0)
  if (unchecked[0] !== undefined) {
    const { region, counts } = unchecked[0]
    doubts.push(
      text('rowComparison.read.unchecked', { count: unchecked.length, region, reason: describeUncounted(counts) }),
    )
  }
  const singleCount = findings.length - counted.length
  const notes = singleCount > 0 ? [...doubts, text('rowComparison.read.single', { count: singleCount })] : doubts
  return { outcome: doubts.length > 0 ? 'incomplete' : singleCount > 0 ? 'single' : 'equal', notes }
}

const areSameParts = (before: readonly RegionPart[], after: readonly RegionPart[]): boolean =>
  before.length === after.length &&
  before.every(({ regionId, range }, index) => {
    const other = after[index]
    return other !== undefined && other.regionId === regionId && compareBytes(other.range.end, range.end) === 0
  })

/** Names every region that lacks rows, because the advice ends with a read that is not checked. */
function missingRowsError(failures: readonly RegionFinding[]): SandboxError {
  const findings = failures.flatMap(({ region, counts, hiddenRow }) =>
    hiddenRow !== undefined
      ? text('rowComparison.read.hiddenRow', { region, key: text.key(hiddenRow) })
      : [text('rowComparison.count.differ', { region }), ...(counts === undefined ? [] : describeLacking(counts))],
  )
  const transfers = failures.flatMap(({ region, counts: { counts = [], lackingStoreIds = [] } = {} }) => {
    const fullest = counts.filter(({ storeId }) => !lackingStoreIds.includes(storeId))
    if (fullest[0] === undefined || fullest.some(({ isLeader }) => isLeader)) return []
    return text('rowComparison.read.transfer', { region, store: fullest[0].storeId })
  })
  const replicasDiffer = failures.some(({ hiddenRow }) => hiddenRow === undefined)
  return new SandboxError('CLIENT_INCOMPLETE_READ', text('rowComparison.read.differs', { findings }), {
    advice: [
      ...transfers,
      text(replicasDiffer ? 'rowComparison.read.advice' : 'rowComparison.read.hiddenAdvice', {
        accept: text('rowComparison.read.accept'),
      }),
    ],
    details: {
      reason: replicasDiffer ? 'replicasDiffer' : 'rowsHidden',
      regionIds: failures.map(({ region }) => region),
    },
  })
}
