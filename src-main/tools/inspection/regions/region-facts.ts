import { compareBytes } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { sortInSlices, forEachInSlices } from '#base/env/time/in-slices'
import { isSameEpoch } from '#database/model/epoch'
import { indexProblemOf, type IndexSummary } from '#database/model/index-summary'
import type { MappedRegion } from '#database/model/mapped-region'
import type { Peer } from '#database/model/peer'
import { usesRaft, type Region } from '#database/model/region'
import { emptyConcernCounts, type RegionConcern } from '#database/model/region-choices'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import type { LeaderStats } from '../metrics/report-reducer'
import { runningStoreIds } from '../nodes/read-stores'
import { labelOfTable } from '../tables/catalogue'
import { hasVectorIndex, mergeIndexSummaries, reportedIndex } from '../vectors/query-index-states'
import { LAG_THRESHOLD_ENTRIES } from './common/region-metadata'
import { type LeaderProbeResult, hasQuorum } from './probe-leaders'
import { isIncomplete, isPlanned, listedTableIdOf, ownTableIdOf } from './region-map'
import { lagOf, type ReplicaRaftStatus } from './replica-raft'
import { wantedReplicasOf } from './wanted-replicas'

/** The age below which a region raises no concerns: it normally still lacks a leader and some replicas. */
export const NEW_REGION_GRACE_MS = 10_000

/** A region of the map, with facts derived from stores, reports and tables. They are cheap to compute. */
export interface RegionFacts extends MappedRegion, PeerStores {
  /** The table's name. For a region of an index, it is that of the indexed table. */
  readonly tableName: string | undefined
  /** The name of the index if the region belongs to one, otherwise `tableName`. */
  readonly ownTableName: string | undefined
  /** The store that leads the region now and reaches a majority of the voters, if any does. Of folders, the one that gives its rows. */
  readonly leaderStoreId: number | undefined
  /** The stats from the last report of the store that the coordinators name as the leader. */
  readonly stats: LeaderStats | undefined
  /** The state of the leader's index, only for a region with vectors in DingoDB. */
  readonly index?: IndexSummary | undefined
  /** The region's health problems. A region younger than 10 seconds can only be under-replicated, or have a failed Engine. */
  readonly concerns: readonly RegionConcern[]
  /** Whether a user is changing the region step by step. */
  readonly isStepped?: boolean
}

interface PeerStores {
  /** The stores that have a replica, voters first. */
  readonly storeIds: number[]
  readonly learnerStoreIds: number[]
}

/** The facts of all regions and their totals, derived from one reading of the cluster's maps. */
export interface ClusterFacts {
  readonly maps: ClusterMaps
  /** The facts of each region, sorted by id. */
  readonly facts: readonly RegionFacts[]
  readonly concerns: Readonly<Record<RegionConcern, number>>
  /** The numbers of replicas and leaders, by store id. */
  readonly shares: ReadonlyMap<number, StoreShare>
}

interface StoreShare {
  copies: number
  leaders: number
  /** The first five regions that the store leads. */
  readonly firstLed: RegionFacts[]
}

const MAX_LISTED_LED_REGIONS = 5

const factsCache = new WeakMap<ClusterMaps, Promise<ClusterFacts>>()
const sortedFactsCache = new WeakMap<ClusterFacts, Promise<readonly RegionFacts[]>>()

/** Computes the facts of all regions, once for each reading of the maps. */
export function clusterFactsOf(maps: ClusterMaps, clock: Pick<Clock, 'atEndOfTurn'>): Promise<ClusterFacts> {
  const facts = factsCache.get(maps) ?? computeFacts(maps, clock)
  factsCache.set(maps, facts)
  return facts
}

/** Sorts the regions by start key, once for each set of facts. */
export function factsInKeyOrder(
  known: ClusterFacts,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<readonly RegionFacts[]> {
  const sortedFacts =
    sortedFactsCache.get(known) ??
    sortInSlices(known.facts, clock, (left, right) => compareBytes(left.entry.range.start, right.entry.range.start))
  sortedFactsCache.set(known, sortedFacts)
  return sortedFacts
}

async function computeFacts(maps: ClusterMaps, clock: Pick<Clock, 'atEndOfTurn'>): Promise<ClusterFacts> {
  const runningIds = runningStoreIds(maps.stores)
  const facts: RegionFacts[] = []
  const concerns = emptyConcernCounts()
  const shares = new Map<number, StoreShare>(maps.stores.map(({ id }) => [id, { copies: 0, leaders: 0, firstLed: [] }]))
  await forEachInSlices(maps.regions, clock, (region) => {
    if (isPlanned(region.entry)) return
    const regionFacts = factsOf(region, maps, runningIds)
    facts.push(regionFacts)
    for (const concern of regionFacts.concerns) concerns[concern] += 1
    for (const storeId of regionFacts.storeIds) {
      const share = shares.get(storeId)
      if (share !== undefined) share.copies += 1
    }
    const leaderShare = shares.get(regionFacts.leaderStoreId ?? 0)
    if (leaderShare === undefined) return
    leaderShare.leaders += 1
    if (leaderShare.leaders <= MAX_LISTED_LED_REGIONS) leaderShare.firstLed.push(regionFacts)
  })
  return { maps, facts, concerns, shares }
}

function factsOf(region: MappedRegion, maps: ClusterMaps, runningIds: ReadonlySet<number>): RegionFacts {
  const { entry, status } = region
  const { storeIds, learnerStoreIds } = storesOf(entry.peers)
  const stats = maps.reports.get(status.lastLeaderId ?? 0)?.regions.get(entry.id)?.leaderStats
  const { incompleteInFolders } = maps
  const leaderStoreId = incompleteInFolders ? status.lastLeaderId : runningLeader(region, runningIds, maps.leaders)
  const index =
    !incompleteInFolders && hasVectorIndex(entry, maps.stores)
      ? vectorIndexSummaryOf(region, leaderStoreId !== undefined, maps)
      : undefined
  // A reported "not ready" may be stale, so it counts only if the leader was asked directly.
  const isIndexKnown = index?.state === 'failed' || maps.askedIndexes?.has(entry.id) === true
  const indexProblem = index && isIndexKnown ? indexProblemOf(index) : undefined
  const isStepped = maps.steppedRegionIds?.has(entry.id) === true
  const isLagging = (lagOf(stats?.raft) ?? 0) >= LAG_THRESHOLD_ENTRIES
  const concerns = isStepped ? concernsDuringSteps(region, runningIds) : []
  // The steps of a change add only a few entries, so they cannot explain such a lag.
  if (isStepped && isLagging) concerns.push('replication-lag')
  // The store stays the leader of such a region, so that clients get the engine's error.
  // A region without Raft also shows the failure in its report, which a saved cluster of any version has.
  const reportsFailure = !usesRaft(entry) && stats?.raft?.state === 'STATE_ERROR'
  if (
    entry.addedEngine !== undefined &&
    leaderStoreId !== undefined &&
    (reportsFailure || maps.failedEngines?.get(leaderStoreId)?.has(entry.id) === true)
  )
    concerns.push('engine-failed')
  // A dropped region loses its leader and its replicas on purpose.
  const isInUse = !isStepped && !isIncomplete(entry) && !incompleteInFolders
  if (incompleteInFolders?.has(entry.id) === true) concerns.push('rows-missing')
  // If the coordinators' clock is ahead, a region must not count as new until this machine's has caught up.
  if (isInUse && Math.abs(maps.takenAtMs - entry.createdAtMs) >= NEW_REGION_GRACE_MS) {
    if (indexProblem !== undefined) concerns.push(indexProblem)
    const reportedRaft = maps.leaders?.sampled?.has(entry.id) === true ? undefined : stats?.raft
    if (leaderStoreId === undefined) concerns.push('no-leader')
    else if (maps.leaders?.degraded.has(entry.id) === true || isDegraded(storeIds, runningIds, reportedRaft)) {
      concerns.push('degraded')
    }
    if (isLagging) concerns.push('replication-lag')
    if (differsInEpoch(entry, maps)) concerns.push('other-epoch')
  }
  if (isInUse && voterCountOf(entry) < wantedReplicasOf(entry, maps)) concerns.push('under-replicated')
  return {
    entry,
    status,
    tableName: labelOfTable(maps.names, listedTableIdOf(entry)) ?? tableNameFromRegionName(entry.name),
    ownTableName: labelOfTable(maps.names, ownTableIdOf(entry)) ?? tableNameFromRegionName(entry.name),
    leaderStoreId,
    storeIds,
    learnerStoreIds,
    stats,
    index,
    concerns: concerns.length === 0 ? NO_CONCERNS : concerns,
    ...(isStepped && { isStepped }),
  }
}

/** Counts a region's voting replicas. */
export function voterCountOf({ peers }: Region): number {
  return peers.length - storesOf(peers).learnerStoreIds.length
}

/**
 * Returns the concerns of a region that is being changed step by step. Stores that are down count, but halfway
 * through, it is normal that epochs differ and replicas or a leader are missing.
 */
function concernsDuringSteps({ entry, status }: MappedRegion, runningIds: ReadonlySet<number>): RegionConcern[] {
  const downPeers = entry.peers.filter(({ storeId }) => !runningIds.has(storeId))
  if (downPeers.length === 0) return []
  const isLeaderDown = downPeers.some(({ storeId }) => storeId === status.lastLeaderId)
  return [isLeaderDown || !hasQuorum(entry, runningIds) ? 'no-leader' : 'degraded']
}

function vectorIndexSummaryOf(
  region: MappedRegion,
  hasLeader: boolean,
  { reports, askedIndexes }: ClusterMaps,
): IndexSummary {
  if (!hasLeader) return { state: 'leaderless' }
  const index = mergeIndexSummaries(askedIndexes?.get(region.entry.id), reportedIndex(region, reports))
  // A store without the index has not become the leader yet, or no longer leads.
  return index === undefined || index.state === 'absent' ? { state: 'unreported' } : index
}

/**
 * Returns the store that leads a region, or undefined if that store or half of the voters are down. The coordinators
 * then still name the last leader.
 * @param runningIds the ids of the running stores
 * @param probeResult the result of probing the stores, which takes precedence over the coordinators' map
 */
export function runningLeader(
  { entry, status }: MappedRegion,
  runningIds: ReadonlySet<number>,
  probeResult?: LeaderProbeResult,
): number | undefined {
  if (probeResult?.leaderless.has(entry.id) === true) return undefined
  const leaderId = probeResult?.elected.get(entry.id) ?? status.lastLeaderId
  return hasQuorum(entry, runningIds) && runningIds.has(leaderId ?? 0) ? leaderId : undefined
}

const NO_CONCERNS: readonly RegionConcern[] = []

/** The cached store ids of each array of peers, which many regions of a large cluster share. */
const peerStoresCache = new WeakMap<readonly Peer[], PeerStores>()

function storesOf(peers: readonly Peer[]): PeerStores {
  const cachedStores = peerStoresCache.get(peers)
  if (cachedStores !== undefined) return cachedStores
  const idsOf = (wanted: Peer['role']) => peers.filter(({ role }) => role === wanted).map(({ storeId }) => storeId)
  const learnerStoreIds = idsOf('learner')
  const stores = { storeIds: [...idsOf('voter'), ...learnerStoreIds], learnerStoreIds }
  peerStoresCache.set(peers, stores)
  return stores
}

/** Whether a store with a replica is down, or the leader cannot reach it. */
function isDegraded(
  storeIds: readonly number[],
  runningIds: ReadonlySet<number>,
  leaderStatus: ReplicaRaftStatus | undefined,
): boolean {
  if (storeIds.some((storeId) => !runningIds.has(storeId))) return true
  return leaderStatus?.followers.some(({ isStable, isReached }) => !isStable && !isReached) === true
}

const differsInEpoch = ({ id, epoch, peers }: Region, { reports }: ClusterMaps): boolean =>
  peers.some(({ storeId }) => !isSameEpoch(reports.get(storeId)?.regions.get(id)?.epoch ?? epoch, epoch))

/**
 * Extracts the table name from the name of a DingoDB region: `T_50001_USERS_part_60003[80001]`, or
 * `I_50001_USERS.BY_NAME_part_60004[80002]` for an index. Returns undefined for other names.
 */
export function tableNameFromRegionName(regionName: string): string | undefined {
  const [, kind, name] = /^([TI])_\d+_(.+)_part_\d+(?:\[|$)/.exec(regionName) ?? []
  return kind === 'I' ? name?.split('.')[0] : name
}

/** Reads the facts of all regions for a screen. @throws the errors of {@link ClusterReader.mapsOrLast} */
export async function readRegionFacts(reader: ClusterReader): Promise<ClusterFacts> {
  const { maps } = await reader.mapsOrLast()
  return clusterFactsOf(maps, reader.clock)
}
