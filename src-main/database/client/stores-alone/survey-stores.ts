// Rebuilds the maps of stores and regions from the stores' own records.
// 1. Ask the first stores who they are, and read their replicas. Each record names the peers of its region.
// 2. Ask these peers in the same way, until no new store appears.
// 3. For each region, take the newest record, and the leader of the newest term.
// A store that shares no region with those that were found stays unknown, and so do its regions.

import { Budget } from '#base/budget'
import { compareBytes } from '#base/bytes/bytes'
import { getOrInsert, pushAll } from '#base/collections'
import type { Clock } from '#base/env'
import { forEachInSlices, sortInSlices } from '#base/env/time/in-slices'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { isEmptyRange, rangeCovers, type KeyRange } from '#database/model/key-range'
import type { StoreRole } from '#database/model/store'
import type { NodeIdentity } from '#database/rpc/messages/node-identity'
import { addressOfPeer } from '#database/rpc/messages/peer-name'
import { keyRangeOf } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import {
  RaftNodeState,
  StorageEngine,
  StoreRegionState,
  type BRaftStatus,
  type Peer,
  type RegionMetrics,
  type StoreOwnMetrics,
} from '#proto/dingodb/common_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import type { RaftStatusEntry } from '#proto/dingodb/node_pb'
import type { Region as ReplicaRecord } from '#proto/dingodb/store_internal_pb'
import type { OperationOptions } from '../calls/deadline'
import type { NodeInspection } from '../inspection-client'
import { readRaftStatuses } from '../regions/read-raft-statuses'
import { formatLocation } from '../regions/region-route'

/** An address at which to look for a store. */
export interface StoreAddress {
  /** The store's `host:port`. */
  readonly address: string
  /** The id that the store must have. An address that the user has entered has none. */
  readonly id?: number
}

/** A store that has answered. */
export interface SurveyedStore {
  readonly identity: NodeIdentity
  readonly role: StoreRole
  readonly versionTag: string
  readonly ownMetrics: StoreOwnMetrics | undefined
  /** The replicas that the store has not deleted. */
  readonly replicas: readonly SurveyedReplica[]
}

/** A store's report on one of its replicas. */
export interface SurveyedReplica {
  readonly storeId: number
  readonly record: ReplicaRecord
  readonly raft: BRaftStatus | undefined
  readonly metrics: RegionMetrics | undefined
}

/** A region according to its newest record. */
export interface SurveyedRegion extends SurveyedReplica {
  readonly range: KeyRange
  /** The peer that leads in the newest term that a replica knows. Its store may not have answered. */
  readonly leader: Peer | undefined
}

/** The stores that have answered, and their regions in the order of start keys. */
export interface Survey {
  readonly stores: readonly SurveyedStore[]
  readonly regions: readonly SurveyedRegion[]
  /** The store that answered at each `host:port`, which can differ from the address that it announces. */
  readonly identities: ReadonlyMap<string, NodeIdentity>
  /** The error of each `host:port` that could not be read. */
  readonly failures: ReadonlyMap<string, SandboxError>
}

const IDENTITY_TIMEOUT_MS = 3_000
const MIN_READ_TIMEOUT_MS = 10_000
const MAX_CONCURRENT_STORES = 16
/** Records can name any number of peers, and each costs a connection. */
const MAX_STORES = 1_000
const REGIONS_PER_CALL = 500

const rolesByName: Partial<Record<NodeIdentity['role'], StoreRole>> = {
  STORE: 'store',
  INDEX: 'index',
  DOCUMENT: 'document',
}

/**
 * Reads the given stores, and all that their records lead to. The result leaves out stores that do not answer.
 * @param timeoutMs the time in which a store must say who it is. Its records get at least 10 s.
 * @throws SandboxError CLIENT_TOO_LARGE, CLIENT_CLOSED
 */
export async function surveyStores(
  nodeAt: (address: string) => NodeInspection,
  firstStores: readonly StoreAddress[],
  clock: Clock,
  timeoutMs = IDENTITY_TIMEOUT_MS,
): Promise<Survey> {
  const budget = new Budget('replicas')
  const storeBudget = new Budget('stores', { entries: MAX_STORES })
  const semaphore = new Semaphore(MAX_CONCURRENT_STORES)
  const askedAddresses = new Set<string>()
  const foundIds = new Set<number>()
  const failures = new Map<string, SandboxError>()
  const identities = new Map<string, NodeIdentity>()
  const stores: SurveyedStore[] = []

  async function identifyAndRead({ address, id }: StoreAddress): Promise<SurveyedStore | undefined> {
    storeBudget.check()
    const node = nodeAt(address)
    const identity = await node.nodeInfo({ timeoutMs })
    const role = identity && rolesByName[identity.role]
    if (identity === undefined || role === undefined || identity.id !== (id ?? identity.id)) return undefined
    identities.set(address, identity)
    if (foundIds.has(identity.id)) return undefined
    foundIds.add(identity.id)
    return readStore(node, identity, role, { timeoutMs: Math.max(timeoutMs, MIN_READ_TIMEOUT_MS), budget })
  }

  async function visit(target: StoreAddress): Promise<void> {
    if (askedAddresses.has(target.address) || (target.id !== undefined && foundIds.has(target.id))) return
    askedAddresses.add(target.address)
    storeBudget.take(0)
    const store = await semaphore
      .run(() => identifyAndRead(target))
      .catch((thrown: unknown): undefined => {
        ignoreFailedCall(thrown)
        failures.set(target.address, SandboxError.from(thrown))
      })
    if (store === undefined) return
    stores.push(store)
    await Promise.all(peerAddressesOf(store).map(visit))
  }

  await Promise.all(firstStores.map(visit))
  stores.sort((left, right) => left.identity.id - right.identity.id)
  return { stores, identities, failures, regions: await mergeReplicas(stores, clock) }
}

/** Drops the error of one store, so that the others can be read. Its records stay unknown. */
function ignoreFailedCall(thrown: unknown): undefined {
  if (['CLIENT_TOO_LARGE', 'CLIENT_CLOSED', 'INTERNAL'].includes(SandboxError.from(thrown).code)) throw thrown
}

/** Returns the peers that a replica's record names, including its own store. */
export const peersOf = ({ record }: SurveyedReplica): readonly Peer[] => record.definition?.peers ?? []

function peerAddressesOf({ replicas }: SurveyedStore): readonly StoreAddress[] {
  const peers = new Map(replicas.flatMap(peersOf).map((peer) => [formatLocation(peer.serverLocation), peer]))
  return Array.from(peers, ([address, { storeId }]) => ({ address, id: Number(storeId) }))
}

const deletedStates: ReadonlySet<StoreRegionState> = new Set([
  StoreRegionState.DELETING,
  StoreRegionState.DELETED,
  StoreRegionState.ORPHAN,
])
const isTombstone = ({ state }: ReplicaRecord): boolean => state === StoreRegionState.TOMBSTONE
const usesRaft = ({ definition }: ReplicaRecord): boolean =>
  definition?.storeEngine === StorageEngine.STORE_ENG_RAFT_STORE

async function readStore(
  node: NodeInspection,
  identity: NodeIdentity,
  role: StoreRole,
  options: OperationOptions,
): Promise<SurveyedStore> {
  const [{ regionMetaDetails, responseInfo }, versionTag = '', ofStore, ofRegions] = await Promise.all([
    node.debug(DebugType.STORE_REGION_META_DETAILS, [], options),
    node.versionTag(role, options).catch(ignoreFailedCall),
    node.debug(DebugType.STORE_METRICS, [], options).catch(ignoreFailedCall),
    node.debug(DebugType.STORE_REGION_METRICS, [], options).catch(ignoreFailedCall),
  ])
  // An answer of 0 bytes means an internal error, not a store without regions.
  if (regionMetaDetails === undefined && responseInfo === undefined)
    throw new SandboxError('RPC_FAILED', text('requestErrors.emptyAnswer', { address: node.address }))
  const records = (regionMetaDetails?.regions ?? []).filter(({ state }) => !deletedStates.has(state))
  const statuses: RaftStatusEntry[] = []
  for (let start = 0; start < records.length; start += REGIONS_PER_CALL)
    pushAll(statuses, await readRaftStatuses(node, records.slice(start, start + REGIONS_PER_CALL), options))
  const raftById = new Map(statuses.map(({ regionId, raftStatus }) => [regionId, raftStatus]))
  const metricsById = new Map(ofRegions?.regionMetrics?.regionMetricses.map((metrics) => [metrics.id, metrics]))
  const replicas = records.map((record) => ({
    storeId: identity.id,
    record,
    raft: raftById.get(record.id),
    metrics: metricsById.get(record.id),
  }))
  const ownMetrics = ofStore?.storeMetrics?.metrics?.storeOwnMetrics
  return { identity, role, versionTag, ownMetrics, replicas }
}

async function mergeReplicas(stores: readonly SurveyedStore[], clock: Clock): Promise<readonly SurveyedRegion[]> {
  const replicasByRegion = new Map<bigint, SurveyedReplica[]>()
  for (const { replicas } of stores)
    await forEachInSlices(replicas, clock, (each) => getOrInsert(replicasByRegion, each.record.id, () => []).push(each))
  const regions: SurveyedRegion[] = []
  await forEachInSlices([...replicasByRegion.values()], clock, (replicas) => {
    const newest = replicas.reduce((best, replica) => (isNewer(replica, best) ? replica : best))
    const range = keyRangeOf(newest.record.definition?.range)
    // A merge has emptied such a region, or a split has not filled it yet.
    if (isTombstone(newest.record) || isEmptyRange(range)) return
    regions.push({ ...newest, range, leader: leaderOf(peersOf(newest), replicas) })
  })
  const byStartThenSize = ({ range: left }: SurveyedRegion, { range: right }: SurveyedRegion) =>
    compareBytes(left.start, right.start) || compareBytes(right.end, left.end)
  return withoutMergedRegions(await sortInSlices(regions, clock, byStartThenSize))
}

const versionOf = ({ record }: SurveyedReplica): bigint => record.definition?.epoch?.version ?? 0n
const confVersionOf = ({ record }: SurveyedReplica): bigint => record.definition?.epoch?.confVersion ?? 0n
const leads = ({ record, raft }: SurveyedReplica): boolean =>
  !usesRaft(record) || raft?.raftState === RaftNodeState.STATE_LEADER

/** Compares two records of a region. The epoch is not enough, because DingoDB changes peers without raising it. */
function isNewer(replica: SurveyedReplica, other: SurveyedReplica): boolean {
  const difference =
    versionOf(replica) - versionOf(other) ||
    confVersionOf(replica) - confVersionOf(other) ||
    (replica.raft?.term ?? 0n) - (other.raft?.term ?? 0n) ||
    BigInt(leads(replica)) - BigInt(leads(other)) ||
    (replica.raft?.knownAppliedIndex ?? 0n) - (other.raft?.knownAppliedIndex ?? 0n)
  return difference > 0n
}

/** Returns the peer that a Raft status calls by this name. */
export const findPeer = (peers: readonly Peer[], name: string | undefined): Peer | undefined =>
  peers.find(({ raftLocation }) => `${raftLocation?.host}:${raftLocation?.port}` === addressOfPeer(name ?? ''))

/** Finds the leader of the newest term. A follower's word counts only for a store that could not be asked itself. */
function leaderOf(peers: readonly Peer[], replicas: readonly SurveyedReplica[]): Peer | undefined {
  const byTerm = replicas.toSorted((left, right) => Number((right.raft?.term ?? 0n) - (left.raft?.term ?? 0n)))
  for (const replica of byTerm) {
    if (leads(replica)) return peers.find(({ storeId }) => Number(storeId) === replica.storeId)
    const named = findPeer(peers, replica.raft?.leaderPeerId)
    if (named !== undefined && !replicas.some(({ storeId }) => storeId === Number(named.storeId))) return named
  }
  return undefined
}

/** Leaves out the records of stores that have missed a merge: a region with a higher version has their keys now. */
function withoutMergedRegions(sortedRegions: readonly SurveyedRegion[]): readonly SurveyedRegion[] {
  const regions: SurveyedRegion[] = []
  for (const region of sortedRegions) {
    const previous = regions.at(-1)
    const isCovered = previous && rangeCovers(previous.range, region.range) && versionOf(previous) > versionOf(region)
    if (isCovered !== true || region.leader !== undefined) regions.push(region)
  }
  return regions
}
