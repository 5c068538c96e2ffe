import { toBinary } from '@bufbuild/protobuf'
import { Budget, tooManyEntries } from '#base/budget'
import { compareBytes } from '#base/bytes/bytes'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'
import type { IndexSummary } from '#database/model/index-summary'
import type { KeyRange } from '#database/model/key-range'
import type { Peer } from '#database/model/peer'
import type { Region } from '#database/model/region'
import { replicaStateTransitions } from '#database/model/replica'
import { decodeMessage } from '#database/rpc/messages/decode-message'
import { text } from '#locales/tools/text'
import { DebugType } from '#proto/dingodb/debug_pb'
import { RegionSchema, type Region as ReplicaRecord } from '#proto/dingodb/store_internal_pb'
import { neighboursOf, type RegionNeighbours } from '../changes/region-change'
import type { ClusterReader } from '../cluster-reader'
import { keyViewOf, type KeyView, type TableNames } from '../keys/key-view'
import { displayJson } from '../plain-message'
import type { Catalogue } from '../tables/catalogue'
import { queryIndexStates, mergeIndexSummaries } from '../vectors/query-index-states'
import type { ReplicaFields } from './common/region-metadata'
import { readRegionFacts, type RegionFacts } from './region-facts'
import { replicaChangeEventsOf, type ReplicaChangeEvent } from './region-jobs'
import type { RegionKeys } from './region-keys'
import { lacksKeys } from './region-map'
import { keysOfRegion, regionRow, type RegionRow } from './region-row'
import { earlierStatesOf, replicaInfoOf } from './replica-info'
import { replicaRaftOf, storeIdLookup, type ReplicaRaftStatus, type StoreIdOfPeer } from './replica-raft'

/** Everything that the API returns for one region: the coordinators' entry, and the answer of each replica. */
export interface RegionDetail {
  /** Wall time at which the region map was read. The replicas are asked later. */
  readonly takenAtMs: number
  readonly row: RegionRow
  readonly neighbours: RegionNeighbours
  /** The start of the region's range `[startKey, endKey)`. */
  readonly startKey: KeyView
  readonly endKey: KeyView
  /** The region as the coordinators know it or, with `isFromStores`, as its newest record describes it. */
  readonly coordinator: ReplicaFields
  /** Whether the region was read from the stores alone, so that the coordinators' view of it is unknown. */
  readonly isFromStores?: boolean
  /** Whether the region was read from the folders of stopped nodes. `replicas` then has only those with a folder. */
  readonly isFromFolders?: boolean
  /** The replica of each peer in the coordinators' entry, sorted by store id. There are at most 100. */
  readonly replicas: ReplicaView[]
  /** The fields on which the coordinators and the replicas disagree. */
  readonly differing: ReadonlyArray<keyof ReplicaFields>
  /** The events that all replicas have recorded, oldest first. */
  readonly changes: ReplicaChangeEvent[]
  /** The states that a replica can have in a store. */
  readonly peerStates: StateMachineView
}

/** A replica of a region, as its store describes it. */
export interface ReplicaView {
  readonly storeId: number
  readonly role: 'learner' | 'voter'
  /** The region as the store knows it, or undefined if the store lacks the replica or did not answer. */
  readonly fields: ReplicaFields | undefined
  /** The replica's range in terms of the table's own keys. */
  readonly keys?: RegionKeys
  /** Whether the replica's range exceeds that of the coordinators, as it does until it applies a split. */
  readonly hasMoreKeys?: boolean
  /** Whether the range is empty, as after a merge or before the first snapshot. `keys` is then undefined. */
  readonly hasNoKeys?: boolean
  /** The error of the call to the store, which has 2 seconds to answer. */
  readonly error: SerializedSandboxError | undefined
  /** The replica's Raft status, or undefined if the store reports no Raft node for the region. */
  readonly raft: ReplicaRaftStatus | undefined
  /** The state of the vector index, if the region has one and the store has reported it. */
  readonly index?: IndexSummary | undefined
  /** The store that the replica voted for in this term. Stores of DingoDB do not report it. */
  readonly votedFor: number | undefined
  /** The version of the store's record, which grows with each change of the replica's state. Stores of DingoDB have none. */
  readonly recordEpoch?: number | undefined
  /** The last 20 states that the replica had before, oldest first. */
  readonly earlierStates?: readonly string[] | undefined
  /** The store's record `META_REGION_<id>`, also as protobuf JSON; undefined if the store does not report it. */
  readonly record: { readonly key: string; readonly bytes: Uint8Array; readonly json: string } | undefined
}

/** The allowed transitions of a state diagram, by DingoDB's names. */
interface StateMachineView {
  readonly moves: Array<{ readonly from: string; readonly to: string }>
}

export type { ReplicaFields }

const REPLICA_TIMEOUT_MS = 2_000

/** Inspecting a replica takes up to six concurrent calls. */
const MAX_REPLICAS = 100

/**
 * Reads a region from the coordinators and from each of its replicas.
 * @throws SandboxError CLIENT_NOT_FOUND, CLIENT_TOO_LARGE
 */
export async function readRegionDetail(reader: ClusterReader, regionId: number): Promise<RegionDetail> {
  const client = reader.client
  const { facts, maps } = await readRegionFacts(reader)
  const known = facts.find((each) => each.entry.id === regionId)
  if (known === undefined) {
    throw new SandboxError('CLIENT_NOT_FOUND', text('regionErrors.noRegion', { region: regionId }), {
      details: { regionId },
    })
  }
  const { names, stores } = maps
  const { entry, status } = known
  const { peers, range } = entry
  if (peers.length > MAX_REPLICAS) throw tooManyEntries('replicas', MAX_REPLICAS)
  const budget = new Budget('replicas', { entries: 500_000 })
  const storeIdOf = storeIdLookup(stores)
  const addresses = new Map(stores.map(({ id, serverLocation }) => [id, formatLocation(serverLocation)]))
  const addressOf = ({ storeId, serverLocation }: Peer) => addresses.get(storeId) ?? formatLocation(serverLocation)
  const folders = reader.folders?.folders
  const replicas = await Promise.all(
    peers
      .filter(({ storeId }) => folders?.some(({ role, nodeId }) => role === 'store' && nodeId === storeId) ?? true)
      .toSorted((one, other) => one.storeId - other.storeId)
      .map((peer) => inspectReplica(client, known, peer, addressOf(peer), names, storeIdOf, budget)),
  )
  const coordinator = fieldsOf(entry, entry.state, status.lastLeaderId, names)
  const leaderIndex = replicas.find(({ view }) => view.storeId === known.leaderStoreId)?.view.index
  const index = leaderIndex?.state === 'absent' ? known.index : mergeIndexSummaries(leaderIndex, known.index)
  return {
    takenAtMs: maps.takenAtMs,
    row: regionRow({ ...known, index }, names),
    neighbours: neighboursOf(entry, maps.regions),
    startKey: keyViewOf(range.start, names),
    endKey: keyViewOf(range.end, names),
    coordinator,
    ...((maps.outage ?? folders?.every(({ role }) => role === 'store')) && { isFromStores: true }),
    ...(folders && { isFromFolders: true }),
    replicas: replicas.map(({ view }) => (leaderIndex && view.index === leaderIndex ? { ...view, index } : view)),
    differing: differingFields(
      coordinator,
      replicas.flatMap(({ view }) => view.fields ?? []),
    ),
    changes: replicas
      .flatMap(({ changes }) => changes)
      .sort((left, right) => (left.atMs ?? 0) - (right.atMs ?? 0) || left.storeId - right.storeId),
    peerStates,
  }
}

/** Reads all that a store knows about its replica. Never rejects: errors are part of the result. */
async function inspectReplica(
  { inspection }: ClusterClient,
  { entry: region, index }: RegionFacts,
  { storeId, role }: Peer,
  address: string,
  names: Catalogue,
  storeIdOf: StoreIdOfPeer,
  budget: Budget,
): Promise<{ readonly view: ReplicaView; readonly changes: ReplicaChangeEvent[] }> {
  const options = { timeoutMs: REPLICA_TIMEOUT_MS, budget }
  const node = inspection.node(address)
  const regionId = region.id
  const [infoResult, statusResult, stateResult, recordResult, changesResult, indexResult] = await Promise.allSettled([
    node.regionInfo([regionId], options),
    node.raftStatus([regionId], options),
    node.raftState(regionId, options),
    node.regionRecord(regionId, options),
    node.debug(DebugType.STORE_REGION_CHANGE_RECORD, [regionId], options),
    index && queryIndexStates(node, [region], options),
  ])
  const info = fulfilledValue(infoResult)?.[0]
  const status = fulfilledValue(statusResult)?.[0]?.raftStatus
  const raft = status && replicaRaftOf(status, storeIdOf)
  const replica = info && replicaInfoOf(info, undefined, storeIdOf)
  // Prefer the leader that Raft reports, because the saved record can be stale.
  const leaderStoreId = raft?.leaderStoreId ?? replica?.recordedLeaderId
  const votedFor = fulfilledValue(stateResult)?.votedFor ?? 0
  const { key, record: bytes } = fulfilledValue(recordResult) ?? dingoDbRecordOf(info) ?? {}
  return {
    view: {
      storeId,
      role,
      fields: replica && fieldsOf(replica.region, replica.state, leaderStoreId, names),
      ...(replica && (lacksKeys(replica.region) ? { hasNoKeys: true } : { keys: keysOfRegion(replica.region, names) })),
      hasMoreKeys: replica !== undefined && reachesBeyond(replica.region.range, region.range),
      error: infoResult.status === 'rejected' ? SandboxError.from(infoResult.reason).serialize() : undefined,
      raft,
      ...(index && { index: fulfilledValue(indexResult)?.get(regionId) }),
      votedFor: votedFor > 0 ? votedFor : undefined,
      recordEpoch: info?.sandbox?.recordEpoch,
      earlierStates: info && earlierStatesOf(info),
      record: key === undefined || bytes === undefined ? undefined : { key, bytes, json: recordJson(bytes, names) },
    },
    changes: replicaChangeEventsOf(storeId, fulfilledValue(changesResult)?.regionChangeRecord?.records ?? []),
  }
}

/**
 * Rebuilds the region record of a DingoDB store, which answers GetRegionInfo with the very message that it saves
 * (node_service.cc, store_meta_manager.cc).
 */
function dingoDbRecordOf(info: ReplicaRecord | undefined) {
  if (info === undefined || info.sandbox !== undefined) return undefined
  return { key: `META_REGION_${info.id}`, record: toBinary(RegionSchema, info) }
}

const reachesBeyond = (range: KeyRange, outerRange: KeyRange): boolean =>
  compareBytes(range.start, outerRange.start) < 0 || compareBytes(range.end, outerRange.end) > 0

const fulfilledValue = <Value>(settled: PromiseSettledResult<Value>): Value | undefined =>
  settled.status === 'fulfilled' ? settled.value : undefined

/** Formats a region record as JSON. If it is damaged or of another version, the JSON gives the error. */
function recordJson(record: Uint8Array, names: TableNames): string {
  try {
    return displayJson(RegionSchema, decodeMessage(RegionSchema, record), (key) => keyViewOf(key, names).text)
  } catch (thrown) {
    return JSON.stringify({ unreadable: SandboxError.from(thrown).message })
  }
}

function fieldsOf(region: Region, state: string, leaderStoreId: number | undefined, names: TableNames): ReplicaFields {
  const { name, epoch, range, storeEngine, addedEngine, rawEngine, tableId, partitionId } = region
  const peers = region.peers.map(({ storeId, role }) => `${storeId}${role === 'learner' ? ' (learner)' : ''}`)
  return {
    state,
    leaderStoreId,
    name,
    ...epoch,
    startKey: keyViewOf(range.start, names).text,
    endKey: keyViewOf(range.end, names).text,
    peers: peers.sort().join(', '),
    storeEngine,
    ...(addedEngine !== undefined && { addedEngine }),
    rawEngine,
    tableId,
    partitionId,
  }
}

/** The fields that are not compared with the coordinators, which use a different set of states. */
const COMPARED_BETWEEN_STORES: ReadonlySet<keyof ReplicaFields> = new Set(['state'])

function differingFields(
  coordinator: ReplicaFields,
  replicas: readonly ReplicaFields[],
): ReadonlyArray<keyof ReplicaFields> {
  return (Object.keys(coordinator) as Array<keyof ReplicaFields>).filter((field) => {
    const comparedReports = COMPARED_BETWEEN_STORES.has(field) ? replicas : [coordinator, ...replicas]
    return new Set(comparedReports.map((fields) => fields[field])).size > 1
  })
}

const peerStates: StateMachineView = {
  moves: Object.entries(replicaStateTransitions).flatMap(([from, next]) => next.map((to) => ({ from, to }))),
}
