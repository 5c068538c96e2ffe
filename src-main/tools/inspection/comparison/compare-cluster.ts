// Finds where the coordinators' map and the stores disagree. A running cluster cannot be read at one moment, and its
// stores report changes late, so a single pass also finds differences that are about to vanish.
// 1. First pass: check the map for holes, overlaps and missing leaders, and compare it with each store's replicas.
//    Leave out what the open jobs explain.
// 2. If something is suspect, wait until the stores have reported again, and make a second pass over those regions.
// 3. Keep the differences that both passes found, and the errors of vector indexes that the second found.
// 4. Find the regions that have no leader now. If one of them is new, wait briefly, because it may be in a transfer.
// A saved cluster never changes, so it gets only the first pass.

import { Budget, MEBIBYTE, MAX_REGIONS, tooManyEntries } from '#base/budget'
import { groupBy } from '#base/collections'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { needsCoordinatorsError } from '#database/client/common/coordinator-outage'
import type { NodeInspection } from '#database/client/inspection-client'
import { readExistingRegions } from '#database/client/regions/read-raft-statuses'
import { formatLocation } from '#database/client/regions/region-route'
import type { MappedRegion } from '#database/model/mapped-region'
import { storeIdsOf, usesRaft, type Region } from '#database/model/region'
import type { Store } from '#database/model/store'
import { enumName } from '#database/rpc/messages/enums'
import { text } from '#locales/tools/text'
import { StorageEngine, StoreRegionState, type BRaftStatus } from '#proto/dingodb/common_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import type { Region as ReplicaRecord } from '#proto/dingodb/store_internal_pb'
import { markIrremovable } from '../changes/wiped-store'
import type { ClusterMaps, ClusterReader } from '../cluster-reader'
import { failureCoverage, failureReason, ignoreCallFailure, worstCoverage, type Coverage } from '../coverage'
import { isStepOfChange } from '../diagnosis/common/changes'
import { findChangesInProgress } from '../diagnosis/open-jobs'
import { readStores, runningStoreIds } from '../nodes/read-stores'
import { contactStore } from '../nodes/store-identity'
import { runningSplits } from '../regions/orphan-regions'
import { runningLeader } from '../regions/region-facts'
import { isIncomplete, isPlanned } from '../regions/region-map'
import { isRemovedState, replicaInfoOf } from '../regions/replica-info'
import { storeIdLookup } from '../regions/replica-raft'
import { hasVectorIndex } from '../vectors/query-index-states'
import { differenceKinds, isOnNoStore, type RegionDifference } from './common/region-differences'
import { compareIndexes } from './compare-indexes'
import { compareRanges } from './compare-ranges'
import {
  compareReplica,
  createDifference,
  findMissingLeader,
  collapseToCauses,
  type ComparisonContext,
} from './compare-replicas'

/** The result of comparing the coordinators' map with the stores. */
export interface ClusterComparison {
  /** The wall time at which the compared map was read. */
  readonly takenAtMs: number
  readonly regionCount: number
  readonly storeCount: number
  /** The differences, the most serious first. */
  readonly differences: readonly RegionDifference[]
  /** Whether the stores were asked only who leads, so that nothing else is known about replicas. */
  readonly onlyMap: boolean
  /** Whether the list of tables is complete. Otherwise, some keys without a region may have been missed. */
  readonly hasAllTables: boolean
  /**
   * How many regions were left out, set only if the cluster is too large. Keys without a region, and replicas of
   * unknown regions, are then not reported.
   */
  readonly regionsLeftOut?: number
  /**
   * The number of vector regions whose index was not compared with their stored vectors: they were busy or too many, or
   * the user did not ask for it.
   */
  readonly uncountedIndexes?: number
  /** Stores that did not answer. Nothing is known about their replicas, so none of them counts as missing. */
  readonly unread: readonly UnreadStore[]
  /** Whether all replicas of the stores that were asked, and all regions that splits have prepared, were checked. */
  readonly replicaCoverage: Coverage
}

/** A store whose replicas could not be read. */
export interface UnreadStore {
  readonly storeId: number
  /** The `host:port` that the store announces. */
  readonly address: string
  readonly error: SerializedSandboxError
}

export interface ComparisonOptions {
  /** The one region to compare. Default: all regions. */
  readonly regionId?: number | undefined
  /** Whether to check only leaders, holes and overlaps, which costs little. */
  readonly onlyMap?: boolean | undefined
  /** Whether vector regions' leaders also count their stored vectors. Set it only for a comparison the user asked for. */
  readonly withCounts?: boolean | undefined
  readonly signal?: AbortSignal | undefined
  /** Called with the number of differences, before they are checked a second time. */
  readonly onRepeat?: ((count: number) => void) | undefined
  /** Called with the share of the files in folders that has been checked, from 0 to 1. */
  readonly onVerified?: ((share: number) => void) | undefined
}

const MAX_CONCURRENT_STORES = 8
/** The maximum number of suspect regions that are read one by one. For more, the whole map is read again. */
const MAX_SINGLE_READS = 50
const REGIONS_PER_CALL = 500
const PAGE_LIMITS = { bytes: 32 * MEBIBYTE, entries: 200_000 }
const FIRST_CALL_TIMEOUT_MS = 5_000
const CALL_TIMEOUT_MS = 30_000
/** The maximum interval at which stores report changes to the coordinators. */
const REPORT_INTERVAL_MS = 10_000
/** The time for which a region may lack a leader while its leadership is transferred. */
const TRANSFER_GRACE_MS = 2_000

/**
 * Compares the coordinators' map with each store's replicas. After elections and splits, they differ until the store's
 * next report, so it makes a second pass and returns only the lasting differences.
 *
 * A single region gets a second pass only if the leaders differ or it seems to be an orphan. A region counts as
 * leaderless if it has no leader at the end.
 * @throws the errors of the client; SandboxError CLIENT_NOT_FOUND for an unknown region
 */
export async function compareCluster(
  reader: ClusterReader,
  { regionId, onlyMap = false, withCounts = false, signal, onRepeat }: ComparisonOptions = {},
): Promise<ClusterComparison> {
  const { clock } = reader
  const client = reader.client
  const maps = await reader.withCurrentLeaders(await reader.maps())
  if (maps.outage !== undefined) throw needsCoordinatorsError()
  const wantedRegionIds = regionId === undefined ? undefined : new Set([regionId])
  const { folders } = reader
  const storesToAsk = onlyMap ? [] : maps.stores.filter(({ state }) => !folders || state === 'STORE_NORMAL')
  const pass = { maps, wantedRegionIds, storesToAsk, checksRanges: !folders, withCounts, signal }
  const found = await runPass(client, clock, pass)
  // A job that ends before this call leaves nothing for the second pass, and one that begins later was not in the first.
  const asksForJobs = found.differences.length > 0 && !folders
  const jobs = asksForJobs ? await client.inspection.jobs({ signal }).catch(ignoreCallFailure) : undefined
  const changes = findChangesInProgress(jobs ?? [], maps)
  const differences = found.differences.filter((difference) => !isStepOfChange(changes, difference))
  const firstPass = { ...found, onlyMap, differences }
  if (regionId !== undefined && firstPass.regionCount === 0 && firstPass.differences.length === 0) {
    throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noRegion', { region: regionId }), {
      details: { regionId },
    })
  }
  // No stopped replica leads.
  if (folders) return { ...firstPass, differences: firstPass.differences.filter(({ kind }) => kind !== 'no-leader') }
  if (!reader.capabilities.live)
    return { ...firstPass, differences: differences.filter((difference) => !followsElected(difference, maps)) }
  const wait = async (durationMs: number) => {
    await clock.sleep(durationMs, signal)
    if (client.outage !== undefined) throw needsCoordinatorsError()
  }
  if (!needsSecondPass(firstPass, maps, regionId))
    return withCurrentLeaderless(reader, firstPass, maps, wantedRegionIds, wait)
  onRepeat?.(firstPass.differences.length)
  await wait(REPORT_INTERVAL_MS)
  const { fullMaps, ...suspects } = await readSuspects(reader, maps, firstPass, signal)
  const second = await runPass(client, clock, { ...suspects, ...(onlyMap && { storesToAsk: [] }), withCounts, signal })
  const firstPassIdentities = new Set(firstPass.differences.map(identityOf))
  const lasting = second.differences.filter((each) => firstPassIdentities.has(identityOf(each)) || isIndexError(each))
  const unreadStores = new Map([...firstPass.unread, ...second.unread].map((store) => [store.storeId, store]))
  const uncountedIndexes = Math.max(firstPass.uncountedIndexes ?? 0, second.uncountedIndexes ?? 0)
  const both = {
    ...firstPass,
    takenAtMs: second.takenAtMs,
    differences: lasting,
    unread: [...unreadStores.values()],
    // A difference that the second pass could not check again is not known to have vanished.
    replicaCoverage: worstCoverage([firstPass.replicaCoverage, second.replicaCoverage]),
    ...(uncountedIndexes > 0 && { uncountedIndexes }),
  }
  return withCurrentLeaderless(reader, both, fullMaps, wantedRegionIds, wait)
}

function needsSecondPass({ differences }: ClusterComparison, maps: ClusterMaps, regionId: number | undefined): boolean {
  // A store that has just died looks like one that is out of reach, until its heartbeat is late.
  if (regionId === undefined) return differences.length > 0 || hasUnconfirmed(maps)
  // An election or a split may have ended after the map was read.
  return differences.some(({ kind }) => kind === 'other-leader' || kind === 'orphan-region')
}

/**
 * Whether a replica follows the leader that the stores have elected. A file's map is older than the stores' answers, and no
 * second pass can show whether it catches up.
 */
const followsElected = ({ kind, regionId = 0, store }: RegionDifference, { leaders }: ClusterMaps): boolean =>
  kind === 'other-leader' && leaders?.elected.get(regionId) === Number(store)

const hasUnconfirmed = ({ leaders }: ClusterMaps): boolean => (leaders?.unconfirmed.size ?? 0) > 0

/** Whether a difference is an error of a vector index. The leader itself returns those, so a late report cannot be the cause. */
const isIndexError = ({ kind, severity }: RegionDifference): boolean =>
  kind.startsWith('index-') && severity === 'error'

/** Replaces the leaderless regions of a comparison with the current ones, whether an earlier pass has seen them or not. */
async function withCurrentLeaderless(
  reader: ClusterReader,
  comparison: ClusterComparison,
  lastMaps: ClusterMaps,
  wantedRegionIds: ReadonlySet<number> | undefined,
  wait: (durationMs: number) => Promise<void>,
): Promise<ClusterComparison> {
  const idsOf = (wantedKind: RegionDifference['kind']) =>
    new Set(comparison.differences.filter(({ kind }) => kind === wantedKind).map(({ regionId }) => regionId))
  const idsOnNoStore = new Set(comparison.differences.filter(isOnNoStore).map(({ regionId }) => regionId))
  const findLeaderless = async (maps: ClusterMaps) => {
    const context = contextOf(maps)
    const missingLeaders: RegionDifference[] = []
    await forEachInSlices(maps.regions, reader.clock, (region) => {
      if (wantedRegionIds?.has(region.entry.id) === false || idsOnNoStore.has(region.entry.id)) return
      const missingLeader = findMissingLeader(region, context)
      if (missingLeader !== undefined) missingLeaders.push(missingLeader)
    })
    return missingLeaders
  }
  const knownLeaderlessIds = idsOf('no-leader')
  const maps = await reader.withCurrentLeaders(lastMaps)
  let leaderlessRegions = await findLeaderless(maps)
  if (leaderlessRegions.some(({ regionId }) => !knownLeaderlessIds.has(regionId))) {
    await wait(TRANSFER_GRACE_MS)
    leaderlessRegions = await findLeaderless(await reader.withCurrentLeaders(maps))
  }
  const differences = reader.capabilities.ownNodes
    ? comparison.differences
    : markIrremovable(comparison.differences, maps)
  const otherDifferences = differences.filter(({ kind }) => kind !== 'no-leader')
  return { ...comparison, differences: [...leaderlessRegions, ...otherDifferences].sort(bySeverity) }
}

const contextOf = ({ stores, names, leaders }: ComparisonPass['maps']): ComparisonContext => ({
  stores: new Map(stores.map((store) => [store.id, store])),
  running: runningStoreIds(stores),
  names,
  leaders,
})

/**
 * Returns the key that identifies a difference across passes. It includes the table, the only distinction between holes
 * of tables without regions.
 */
const identityOf = ({ kind, regionId, storeId, tableName = '' }: RegionDifference): string =>
  `${kind} ${regionId} ${storeId} ${tableName}`

interface ComparisonPass {
  readonly maps: Pick<
    ClusterMaps,
    'takenAtMs' | 'stores' | 'regions' | 'names' | 'reports' | 'leaders' | 'regionsLeftOut'
  >
  /** The ids of the regions to compare, or undefined for all. */
  readonly wantedRegionIds: ReadonlySet<number> | undefined
  readonly storesToAsk: readonly Store[]
  /** Whether to look for holes and overlaps, which needs all regions. */
  readonly checksRanges: boolean
  readonly withCounts: boolean
  readonly signal: AbortSignal | undefined
}

/**
 * Prepares the second pass. If few regions have differences, it reads only those again, because the map of a large
 * cluster takes many seconds. `fullMaps` has the newest maps of all regions.
 */
async function readSuspects(
  reader: ClusterReader,
  maps: ClusterMaps,
  { differences, unread }: ClusterComparison,
  signal: AbortSignal | undefined,
): Promise<Omit<ComparisonPass, 'signal' | 'withCounts'> & { readonly fullMaps: ClusterMaps }> {
  const wantedRegionIds = new Set(differences.flatMap(({ regionId }) => regionId ?? []))
  const checksRanges = differences.some(({ kind }) => kind === 'hole' || kind === 'overlap')
  const mayHaveElected = hasUnconfirmed(maps) || differences.some(({ kind }) => kind === 'no-leader')
  if (checksRanges || mayHaveElected || wantedRegionIds.size > MAX_SINGLE_READS) {
    reader.invalidateTables()
    const newMaps = await reader.maps()
    return { fullMaps: newMaps, maps: newMaps, wantedRegionIds, storesToAsk: newMaps.stores, checksRanges }
  }
  const client = reader.client
  const stores = await readStores(client, reader.nowMs, { signal })
  const regions: MappedRegion[] = []
  for (const regionId of wantedRegionIds) {
    try {
      regions.push(await client.regions.get(regionId, { signal }))
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'CLIENT_NOT_FOUND')) throw thrown
    }
  }
  // Ask all peers, because only leaders report how far the others lag.
  const peerStoreIds = regions.flatMap(({ entry }) => storeIdsOf(entry))
  const concernedStoreIds = new Set([...peerStoreIds, ...differences.flatMap(({ storeId }) => storeId ?? [])])
  for (const { storeId } of unread) concernedStoreIds.delete(storeId)
  return {
    fullMaps: maps,
    maps: { ...maps, takenAtMs: reader.nowMs, regions, stores },
    wantedRegionIds,
    storesToAsk: stores.filter(({ id }) => concernedStoreIds.has(id)),
    checksRanges,
  }
}

/** Makes one pass: checks the map for missing leaders, orphans and holes, then compares each store's replicas. */
async function runPass(
  client: ClusterClient,
  clock: Clock,
  { maps, wantedRegionIds, storesToAsk, checksRanges, withCounts, signal }: ComparisonPass,
): Promise<Omit<ClusterComparison, 'onlyMap'>> {
  const { stores, names, regionsLeftOut = 0 } = maps
  const isWanted = (id: number | undefined) =>
    wantedRegionIds === undefined || id === undefined || wantedRegionIds.has(id)
  const regions = new Map<number, MappedRegion>()
  const expectedIdsByStore = new Map<number, number[]>(stores.map(({ id }) => [id, []]))
  const context = contextOf(maps)
  let regionCount = 0
  const prepared: Region[] = []
  const vectorRegions: MappedRegion[] = []
  const differences: RegionDifference[] = []
  await forEachInSlices(maps.regions, clock, (region) => {
    const { entry } = region
    const { id } = entry
    regions.set(id, region)
    if (!isWanted(id)) return
    if (isPlanned(entry)) {
      // A planned region that is still NEW has no replicas, and costs nothing.
      if (entry.state === 'REGION_STANDBY') prepared.push(entry)
      return
    }
    regionCount += 1
    for (const { storeId } of entry.peers) expectedIdsByStore.get(storeId)?.push(id)
    const missingLeader = findMissingLeader(region, context)
    if (missingLeader !== undefined) differences.push(missingLeader)
    else if (hasVectorIndex(entry, maps.stores) && entry.state === 'REGION_NORMAL') vectorRegions.push(region)
  })
  const gaps: Coverage[] = []
  const splits =
    prepared.length === 0
      ? undefined
      : await runningSplits(client, { signal }).catch((thrown: unknown) => void gaps.push(failureCoverage(thrown)))
  for (const entry of prepared) {
    if (splits?.has(entry.id) === false) differences.push(createDifference('orphan-region', entry, names, {}))
  }
  if (checksRanges) {
    const rangeDifferences = await compareRanges(maps.regions, names, clock)
    // This is a loop, because spreading hundreds of thousands of arguments into `push` would overflow the stack.
    for (const each of rangeDifferences)
      if (isWanted(each.regionId) && (each.kind !== 'hole' || regionsLeftOut === 0)) differences.push(each)
  }
  const unreadStores: UnreadStore[] = []
  const semaphore = new Semaphore(MAX_CONCURRENT_STORES)
  const storeIdOf = storeIdLookup(stores)
  const isCompared = (id: number) => isWanted(id) && (regionsLeftOut === 0 || regions.has(id))
  const resultBudget = new Budget('differences', { entries: 5 * MAX_REGIONS })
  const ledBy = groupBy(vectorRegions, (region) => runningLeader(region, context.running, context.leaders))
  const unknownRegions: Region[] = []
  let uncountedIndexes = 0
  await Promise.all(
    storesToAsk.map((store) =>
      semaphore.run(async () => {
        const storeId = store.id
        const storeDifferences: RegionDifference[] = []
        const unseenIds = new Set(expectedIdsByStore.get(storeId))
        const compare = (id: number, messages: ReplicaMessages | undefined) => {
          const replica = messages && replicaInfoOf(messages.region, messages.raft, storeIdOf)
          if (
            replica === undefined ||
            replica.raft !== undefined ||
            !usesRaft(replica.region) ||
            isRemovedState(replica.state)
          )
            unseenIds.delete(id)
          for (const each of compareReplica(regions.get(id), storeId, replica, names)) {
            resultBudget.take(each.store.length + each.coordinators.length + (each.tableName?.length ?? 0))
            storeDifferences.push(each)
            if (each.kind === 'unknown-region' && replica !== undefined) unknownRegions.push(replica.region)
          }
        }
        try {
          await readReplicas(client, store, expectedIdsByStore.get(storeId) ?? [], isCompared, compare, signal)
          const unseen = [...unseenIds]
            .flatMap((id) => regions.get(id)?.entry ?? [])
            .find((entry) => !isIncomplete(entry))
          if (unseen !== undefined)
            gaps.push(text('overview.checks.noReplicaState', { store: text.node(storeId), region: String(unseen.id) }))
          const node = client.inspection.node(formatLocation(store.serverLocation))
          const options = { withCounts, timeoutMs: CALL_TIMEOUT_MS, signal }
          const indexes = await compareIndexes(node, ledBy.get(storeId) ?? [], maps, options)
          uncountedIndexes += indexes.uncounted
          for (const difference of [...storeDifferences, ...indexes.differences]) differences.push(difference)
        } catch (thrown) {
          const error = SandboxError.from(thrown)
          if (error.code === 'CANCELLED' || error.code === 'CLIENT_CLOSED') throw error
          gaps.push(failureReason(error))
          uncountedIndexes += ledBy.get(storeId)?.length ?? 0
          unreadStores.push({ storeId, address: formatLocation(store.serverLocation), error: error.serialize() })
        }
      }),
    ),
  )
  return {
    takenAtMs: maps.takenAtMs,
    regionCount,
    storeCount: stores.length,
    hasAllTables: names.sqlError === undefined && names.unreadableEntries === 0,
    ...(regionsLeftOut > 0 && { regionsLeftOut }),
    ...(uncountedIndexes > 0 && { uncountedIndexes }),
    replicaCoverage: worstCoverage(gaps),
    differences: collapseToCauses(differences, regions, names, unknownRegions).sort(bySeverity),
    unread: unreadStores.sort((left, right) => left.storeId - right.storeId),
  }
}

const rankOf = ({ severity, kind }: RegionDifference): number =>
  (severity === 'error' ? 0 : differenceKinds.length) + differenceKinds.indexOf(kind)

const bySeverity = (left: RegionDifference, right: RegionDifference): number =>
  rankOf(left) - rankOf(right) ||
  (left.regionId ?? 0) - (right.regionId ?? 0) ||
  (left.storeId ?? 0) - (right.storeId ?? 0)

interface ReplicaMessages {
  readonly region: ReplicaRecord
  readonly raft: BRaftStatus | undefined
}

/**
 * Reads a store's replicas one page at a time, to keep the load low.
 * @param expectedRegionIds the regions of which the store should have a replica
 * @param compare called with each replica, and with undefined for each missing one
 */
async function readReplicas(
  client: ClusterClient,
  store: Store,
  expectedRegionIds: readonly number[],
  isWanted: (regionId: number) => boolean,
  compare: (regionId: number, messages: ReplicaMessages | undefined) => void,
  signal: AbortSignal | undefined,
): Promise<void> {
  const node = await contactStore(client, store, { timeoutMs: FIRST_CALL_TIMEOUT_MS, signal })
  const options = { timeoutMs: CALL_TIMEOUT_MS, signal }
  const budget = new Budget('regions', { bytes: 8 * MEBIBYTE })
  const { regionMetaStat } = await node.debug(DebugType.STORE_REGION_META_STAT, [], { ...options, budget })
  if (regionMetaStat === undefined) {
    throw new SandboxError('RPC_FAILED', text('requestErrors.emptyAnswer', { address: node.address }))
  }
  const { leaderRegoinIds, followerRegoinIds } = regionMetaStat
  const presentIds = [...leaderRegoinIds, ...followerRegoinIds].map(Number).filter(isWanted)
  if (presentIds.length > MAX_REGIONS) throw tooManyEntries('regions', MAX_REGIONS)
  const presentIdSet = new Set(presentIds)
  for (const id of expectedRegionIds) if (!presentIdSet.has(id)) compare(id, undefined)
  for (let pageStart = 0; pageStart < presentIds.length; pageStart += REGIONS_PER_CALL) {
    const replicas = await readPage(node, presentIds.slice(pageStart, pageStart + REGIONS_PER_CALL), {
      ...options,
      budget: new Budget('replicas', PAGE_LIMITS),
    })
    for (const replica of replicas) compare(Number(replica.region.id), replica)
  }
}

/** Reads one page of replicas, without those that the store has removed meanwhile. */
const readPage = (node: NodeInspection, regionIds: readonly number[], options: OperationOptions) =>
  readExistingRegions(regionIds, async (ids): Promise<ReplicaMessages[]> => {
    const { regions, statuses } = await readRegionsOfStore(node, ids, options)
    const statusesByRegion = new Map(statuses.map(({ regionId, raftStatus }) => [regionId, raftStatus]))
    return regions.map((region) => ({ region, raft: statusesByRegion.get(region.id) }))
  })

/**
 * Reads the records and Raft statuses of some replicas from a store.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND or ERAFT_NOT_FOUND if the store removes one of them meanwhile
 */
async function readRegionsOfStore(node: NodeInspection, regionIds: readonly number[], options: OperationOptions) {
  const regions = await node.regionInfo(regionIds, options)
  // DingoDB remembers removed replicas for a while, without their Raft nodes. One of them would fail the whole call,
  // as would a region without Raft.
  const runningIds = regions
    .filter(({ state }) => !isRemovedState(enumName(StoreRegionState, state)))
    .filter(({ definition }) => definition?.storeEngine !== StorageEngine.STORE_ENG_MONO_STORE)
    .map(({ id }) => Number(id))
  return { regions, statuses: runningIds.length === 0 ? [] : await node.raftStatus(runningIds, options) }
}
