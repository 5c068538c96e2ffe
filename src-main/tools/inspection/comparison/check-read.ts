// DingoDB answers a scan that meets a damaged block of an SST file as if the data ended there. The store's count of its
// replica ends at the same block, so the counts of the other replicas reveal the loss. The number of rows that were read
// cannot be compared with these counts, which include old versions and deletions.

import { Budget } from '#base/budget'
import { compareBytes } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { intersectRanges, type KeyRange } from '#database/model/key-range'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import { foldersOf } from '../folder-source'
import { ignoreCallFailure } from '../health/failure-coverage'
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
  /** The outcome is `incomplete` if a replica was not compared, or else `single` if a region has only one replica. */
  readonly outcome: 'equal' | 'single' | 'incomplete'
  /** The sentences that say what was not compared. */
  readonly notes: readonly Text[]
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

/**
 * Checks a finished read of DingoDB by comparing the replicas of all regions in the ranges. Every replica reads its whole
 * region, so call it only if the user has asked to count or save rows. For folders, it says what they lack.
 *
 * @returns undefined if the check is turned off, and for our own stores, which report damage themselves
 * @throws SandboxError CLIENT_INCOMPLETE_READ if replicas differ; CANCELLED, CLIENT_CLOSED
 */
export async function checkRead(
  client: ClusterClient,
  ranges: readonly KeyRange[],
  { skipsComparison = false, required = ranges, names, signal }: ReadCheckOptions,
): Promise<ReadCheck | undefined> {
  const folders = foldersOf(client)
  if (folders !== undefined) {
    assert(names !== undefined, 'a read of folders has the names of their tables')
    return (await import('../folder-findings')).checkFolderRead(folders, ranges, names)
  }
  if (skipsComparison || ranges.length === 0) return undefined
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
