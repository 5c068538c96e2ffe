// The coordinators' answers that follow from a survey of the stores. They have the form of the real ones, so the
// rest of the client, the screens and the commands need no second way to read a cluster.

import { create, type DescMethod } from '@bufbuild/protobuf'
import { keyAfter } from '#base/bytes/bytes'
import { getOrInsert } from '#base/collections'
import { parseHostPort } from '#base/strings/host-port'
import { rangesOverlap } from '#database/model/key-range'
import type { KnownStore } from '#database/model/store'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import {
  IndexType,
  PeerRole,
  RegionMetricsSchema,
  RegionState,
  RegionType,
  StoreRegionState,
  StoreSchema,
  StoreState,
  StoreType,
  type Store,
} from '#proto/dingodb/common_pb'
import {
  CoordinatorService,
  type GetStoreMetricsRequest,
  type HelloRequest,
  type QueryRegionRequest,
  type ScanRegionsRequest,
} from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { MetaService, type GetIndexRangeRequest, type GetTableRangeRequest } from '#proto/dingodb/meta_pb'
import { notOnFoundStoresError } from '../client-core'
import { needsCoordinatorsError, type CoordinatorOutage } from '../common/coordinator-outage'
import { findPeer, peersOf, type Survey, type SurveyedRegion, type SurveyedStore } from './survey-stores'

/** All that is known about a cluster without its coordinators. */
export interface DerivedCluster extends Survey {
  /** The result of {@link deriveStoreMap}. */
  readonly storeMap: readonly Store[]
  readonly outage: CoordinatorOutage
}

type Answer = (cluster: DerivedCluster, request: never) => object

const { method: coordinator } = CoordinatorService

/** The functions that answer the coordinators' methods. Other methods need the coordinators themselves. */
export const derivedAnswers: ReadonlyMap<DescMethod, Answer> = new Map<DescMethod, Answer>([
  [coordinator.hello, hello],
  [coordinator.getCoordinatorMap, getCoordinatorMap],
  [coordinator.getStoreMap, ({ storeMap }) => ({ storemap: { stores: [...storeMap] } })],
  [coordinator.getStoreMetrics, getStoreMetrics],
  [coordinator.getRegionMap, ({ regions }) => ({ regionmap: { regions: regions.map(regionMessage) } })],
  [coordinator.getRegionCount, ({ regions }) => ({ regionCount: BigInt(regions.length) })],
  [coordinator.queryRegion, queryRegion],
  [coordinator.scanRegions, scanRegions],
  [
    MetaService.method.getTableRange,
    (cluster, { tableId }: GetTableRangeRequest) => ({ tableRange: rangesOf(cluster, tableId?.entityId) }),
  ],
  [
    MetaService.method.getIndexRange,
    (cluster, { indexId }: GetIndexRangeRequest) => ({ indexRange: rangesOf(cluster, indexId?.entityId) }),
  ],
])

function hello({ stores }: DerivedCluster, { isJustVersionInfo }: HelloRequest) {
  if (!isJustVersionInfo) throw needsCoordinatorsError()
  return { versionInfo: { gitTagName: stores[0]?.versionTag } }
}

function getCoordinatorMap({ outage: { answering, silent } }: DerivedCluster) {
  const locations = [...answering, ...silent].sort().map(parseHostPort)
  return {
    coordinatorLocations: locations,
    coordinatorMap: { coordinators: locations.map((location) => ({ location })) },
  }
}

const storeTypes = {
  store: StoreType.NODE_TYPE_STORE,
  index: StoreType.NODE_TYPE_INDEX,
  document: StoreType.NODE_TYPE_DOCUMENT,
} as const

/**
 * Lists the stores that have answered, their peers, and those that were known before. A silent store may only be out
 * of this machine's reach, so it is OFFLINE only if the Raft states of its peers do not suggest that it runs.
 */
export function deriveStoreMap({ stores, regions }: Survey, knownStores: readonly KnownStore[]): readonly Store[] {
  const storeMap = new Map<bigint, Store>()
  for (const { identity, role } of stores) {
    const { id, serverLocation, raftLocation } = identity
    const fields = { id: BigInt(id), serverLocation, raftLocation, storeType: storeTypes[role] }
    storeMap.set(fields.id, create(StoreSchema, { ...fields, state: StoreState.STORE_NORMAL }))
  }
  const missedIds = findMissedStores(regions)
  for (const region of regions) {
    // All replicas of a region are on nodes of one type.
    const storeType = storeMap.get(BigInt(region.storeId))?.storeType ?? StoreType.NODE_TYPE_STORE
    for (const { storeId: id, serverLocation, raftLocation } of peersOf(region)) {
      const state = missedIds.has(id) ? StoreState.STORE_OFFLINE : StoreState.STORE_NORMAL
      const store = getOrInsert(storeMap, id, () => create(StoreSchema, { id, serverLocation, storeType, state }))
      // A store itself reports where it listens, such as 0.0.0.0. Raft knows it by the address in the records.
      store.raftLocation = raftLocation
    }
  }
  for (const { id, address } of knownStores) {
    const fields = { id: BigInt(id), serverLocation: parseHostPort(address), state: StoreState.STORE_OFFLINE }
    if (!storeMap.has(fields.id)) storeMap.set(fields.id, create(StoreSchema, fields))
  }
  return [...storeMap.values()]
}

/** Returns the stores that a leader fails to reach, or whose region has no leader, unless another leader reaches them. */
function findMissedStores(regions: readonly SurveyedRegion[]): ReadonlySet<bigint> {
  const missedIds = new Set<bigint>()
  const reachedIds = new Set<bigint>()
  for (const region of regions) {
    const peers = peersOf(region)
    if (region.leader === undefined) for (const { storeId } of peers) missedIds.add(storeId)
    const followers = Object.entries({ ...region.raft?.stableFollowers, ...region.raft?.unstableFollowers })
    for (const [name, { valid, consecutiveErrorTimes }] of followers) {
      const ids = valid && consecutiveErrorTimes <= 0 ? reachedIds : missedIds
      ids.add(findPeer(peers, name)?.storeId ?? 0n)
    }
  }
  for (const id of reachedIds) missedIds.delete(id)
  return missedIds
}

function getStoreMetrics({ stores }: DerivedCluster, { storeId }: GetStoreMetricsRequest) {
  const isRequested = ({ identity }: SurveyedStore) => storeId === 0n || identity.id === Number(storeId)
  return { storeMetrics: stores.filter(isRequested).map(reportOf) }
}

/** Builds the report that a store would send with its next heartbeat. */
function reportOf({ identity, ownMetrics, replicas }: SurveyedStore) {
  const reports = replicas.map(({ record: { id, state, definition }, raft, metrics = create(RegionMetricsSchema) }) => {
    return [
      String(id),
      { ...metrics, id, storeRegionState: state, regionDefinition: definition, braftStatus: raft },
    ] as const
  })
  return { id: BigInt(identity.id), storeOwnMetrics: ownMetrics, regionMetricsMap: Object.fromEntries(reports) }
}

const regionStates: Partial<Record<StoreRegionState, RegionState>> = {
  [StoreRegionState.NEW]: RegionState.REGION_NEW,
  [StoreRegionState.NORMAL]: RegionState.REGION_NORMAL,
  [StoreRegionState.STANDBY]: RegionState.REGION_STANDBY,
  [StoreRegionState.SPLITTING]: RegionState.REGION_SPLITTING,
  [StoreRegionState.MERGING]: RegionState.REGION_MERGING,
}

/** Returns a region's type. The records of this program's stores have only the parameters of the index. */
const typeOf = ({ record: { definition, regionType } }: SurveyedRegion): RegionType =>
  definition?.indexParameter?.indexType === IndexType.VECTOR ? RegionType.INDEX_REGION : regionType

function regionMessage(region: SurveyedRegion) {
  const { id, definition, state } = region.record
  return {
    id,
    definition,
    regionType: typeOf(region),
    state: regionStates[state],
    leaderStoreId: region.leader?.storeId,
  }
}

function queryRegion({ regions }: DerivedCluster, { regionId }: QueryRegionRequest) {
  const region = regions.find(({ record }) => record.id === regionId)
  if (region !== undefined) return { region: { ...regionMessage(region), metrics: region.metrics } }
  throw dingoError(Errno.EREGION_NOT_FOUND, text('regionErrors.noRegion', { region: String(regionId) }))
}

function routeMessage(region: SurveyedRegion) {
  const { range, epoch } = region.record.definition ?? {}
  const voters = peersOf(region).flatMap(
    ({ role, serverLocation }) => (role === PeerRole.VOTER && serverLocation) || [],
  )
  const status = { regionType: typeOf(region), state: regionStates[region.record.state] }
  return { range, regionEpoch: epoch, leader: region.leader?.serverLocation, voters, status }
}

function scanRegions({ regions }: DerivedCluster, { key, rangeEnd, limit }: ScanRegionsRequest) {
  const isSingleKey = rangeEnd.length === 0
  const range = { start: key, end: isSingleKey ? keyAfter(key) : rangeEnd }
  const found = regions.filter((region) => rangesOverlap(region.range, range)).slice(0, Number(limit) || undefined)
  // An empty answer would mean that the key has no region, but it can be on a store that was not found.
  if (isSingleKey && found.length === 0) throw notOnFoundStoresError(key)
  return { regions: found.map((region) => ({ regionId: region.record.id, ...routeMessage(region) })) }
}

/** Lists the regions of a table or an index. */
function rangesOf({ regions }: DerivedCluster, ownerId: bigint | undefined) {
  const rangeDistribution = regions.flatMap((region) => {
    const { indexId = 0n, tableId, partId } = region.record.definition ?? {}
    if ((indexId || tableId) !== ownerId) return []
    return { id: { entityId: region.record.id, parentEntityId: partId }, ...routeMessage(region) }
  })
  return { rangeDistribution }
}
