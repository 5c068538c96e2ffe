import { Budget } from '#base/budget'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { CoordinatorOutage } from '#database/client/common/coordinator-outage'
import type { DifferingRow } from '#database/client/common/differing-rows'
import { formatLocation } from '#database/client/regions/region-route'
import { nodeFaultKinds, type NodeFault } from '#database/model/node-fault'
import { NodeNames } from '#database/model/node-names'
import { storeNumber } from '#database/model/node-number'
import type { RegionConcern } from '#database/model/region-choices'
import type { OfferedEngine } from '#database/model/store'
import { lenient } from '#database/rpc/messages/lenient'
import { isSameStore } from '#database/rpc/messages/node-identity'
import { addressOfPeer } from '#database/rpc/messages/peer-name'
import { plainOf, type Plain } from '#database/rpc/messages/plain'
import { RaftNodeState, type BRaftStatus } from '#proto/dingodb/common_pb'
import type { RowDifference } from '#proto/sandbox/consistency_pb'
import type { ClusterMaps } from '../cluster-reader'
import { newestDifferingRows } from '../comparison/differing-row'
import type { FolderView } from '../folder-source'
import {
  areAllDown,
  failingFollowers,
  unreachableReasonOf,
  fanOutTimeoutMs,
  type UnreachableReason,
} from '../nodes/node-reachability'
import { heartbeatAgeMs } from '../nodes/read-stores'
import type { ClusterFacts } from '../regions/region-facts'
import { regionTile, type RegionTile } from '../regions/region-row'
import type { LastResponse, EarlierAnswers, OverviewHistory } from './overview-history'
import { COORDINATOR_GROUP_ID, showsLostData, type LeaderlessRegion } from './read-voters'

/** The nodes and regions of a cluster at one moment. */
export interface ClusterOverview {
  /** The wall time at which the overview was taken. */
  readonly takenAtMs: number
  readonly coordinators: CoordinatorStatus[]
  /** The `host:port` of a coordinator that claims to lead, but reaches no majority. In DingoDB, that lasts about a minute. */
  readonly leaderWithoutMajority?: string | undefined
  /** The state of the coordinators, set only if the overview comes from the stores alone. */
  readonly outage?: CoordinatorOutage | undefined
  /** The folders of stopped nodes, set only if the overview comes from them. A store `answers` if its folder is one. */
  readonly folders?: readonly FolderView[] | undefined
  readonly stores: StoreStatus[]
  /** Whether this program runs the nodes. It is set, to false, only for DingoDB's nodes, which users know by their ids. */
  readonly hasOwnNodes?: boolean
  readonly regionCount: number
  readonly tableCount: number
  /** The 400 regions with the smallest ids. */
  readonly tiles: readonly RegionTile[]
  /** How many regions have each concern. */
  readonly concerns: Readonly<Record<RegionConcern, number>>
  /** The faults that nodes report about themselves, the most serious first. */
  readonly faults: readonly ReportedFault[]
  /** The newest difference that the stores' consistency checks have found in each region. */
  readonly differingRows: readonly DifferingRow[]
  /** Set if a node has answered its probe with an error. That node is running, but its faults are unknown. */
  readonly probeError?: SerializedSandboxError | undefined
  /** The first region without a leader. */
  readonly leaderless: LeaderlessRegion | undefined
  /** The error if the coordinators did not respond. Their data is then older than `takenAtMs`. */
  readonly error: SerializedSandboxError | undefined
  /** The number of regions that were not read, because the cluster is too large. No other count includes them. */
  readonly regionsLeftOut?: number | undefined
}

/** A fault of a node that still answers. */
export interface ReportedFault extends NodeFault {
  /** The id of the store, or undefined for a coordinator. */
  readonly storeId: number | undefined
  /** The node's address, as `host:port`. */
  readonly address: string
}

/** A coordinator in the overview. Its term and indexes are undefined unless it reports its Raft group. */
export interface CoordinatorStatus {
  readonly nodeId: number
  /** The `host:port` at which the coordinator serves requests. It is empty if DingoDB's leader has never reached it. */
  readonly serverAddress: string
  /** The `host:port` for Raft messages, or an empty string unless the coordinator reports its Raft group. */
  readonly raftAddress: string
  readonly isLeader: boolean
  /** Whether the coordinator responded to this program within 800 ms. Remote nodes get longer. */
  readonly answers: boolean
  /** Whether the coordinator responds neither to this program nor to its leader. */
  readonly isDown: boolean
  /** Set if the coordinator responds to this program, but not to its leader. */
  readonly isCutOff?: boolean
  /** Whether the coordinator was the leader when it stopped responding to this program. */
  readonly wasLeader: boolean
  readonly term: number | undefined
  readonly committedIndex: number | undefined
  readonly appliedIndex: number | undefined
}

/** A store, as the coordinators know it and as this program reaches it. */
export interface StoreStatus {
  readonly storeId: number
  /** The store's position in the order of ids, from 1. It determines the store's column and colour. */
  readonly ordinal: number
  /** The store's short name, such as `S1`. A store of DingoDB is named by its id, by which its operators know it. */
  readonly name: string
  /** The `host:port` at which the store serves requests. */
  readonly serverAddress: string
  /** The `host:port` at which the store receives Raft messages. */
  readonly raftAddress: string
  /** The coordinators' `StoreState`, such as `STORE_NORMAL`, `STORE_OFFLINE` or `STORE_NEW`. */
  readonly state: string
  /** The `StoreType` of an index or document node of DingoDB. A region's replicas are all on nodes of one type. */
  readonly type?: string
  /** Whether the store responded to this program within 800 ms. Remote nodes get longer. */
  readonly answers: boolean
  /** Whether the coordinators call the store OFFLINE, although it is running. */
  readonly isUnheard?: boolean
  /** Whether another node responds at the store's address. */
  readonly isOtherNode?: boolean
  /** Whether the coordinators name the store as a leader, but it has not confirmed which regions it leads. */
  readonly hasUnconfirmedLeaders?: boolean
  /** The way in which the store is unreachable, if that is known. */
  readonly silence: UnreachableReason | undefined
  /** The store's state at its last response. It is set only if the store has stopped responding. */
  readonly lastAnswer: LastResponse | undefined
  /** The user's own Engines that the store has loaded, if there are any. */
  readonly addedEngines?: readonly OfferedEngine[]
  /** Whether the store's replicas are being moved to other stores. */
  readonly isLeaving: boolean
  /** The time since the store's last heartbeat, or undefined before the first one. */
  readonly heartbeatAgeMs: number | undefined
  /** The number of replicas on the store. */
  readonly regionCount: number
  readonly leaderCount: number
  /** The capacity of the store's file system, or undefined if it was not measured. */
  readonly totalBytes: number | undefined
  /** The free space of the store's file system, or undefined if it was not measured. 0 means that the disk is full. */
  readonly freeBytes: number | undefined
  /** The peak memory use of the store's process. */
  readonly peakMemoryBytes: number | undefined
}

const MAX_TILES = 400
/** The time within which a local node must respond to count as reachable. */
const CHECK_TIMEOUT_MS = 800
const REMOTE_CHECK_TIMEOUT_MS = 2_000

/** The result of probing all nodes of a cluster. */
interface NodeChecks extends Pick<ClusterOverview, 'faults' | 'differingRows' | 'probeError'> {
  /** The coordinators that answer, by `host:port`. */
  readonly coordinators: ReadonlyMap<string, CheckedCoordinator>
  readonly stores: ReadonlySet<number>
  /** The way in which each unresponsive store is unreachable, by its id. */
  readonly unreachableStores: ReadonlyMap<number, UnreachableReason | undefined>
  /** The ids of the stores at whose address another node answers. */
  readonly otherNodes?: ReadonlySet<number>
}

interface CheckedCoordinator {
  readonly nodeId: number
  /** The coordinator's Raft status, or undefined if it reports none. */
  readonly raft: Plain<BRaftStatus> | undefined
  /** Whether the coordinator has lost its data, and has not rejoined its group. */
  readonly lacksData?: boolean
}

/**
 * Probes all nodes in parallel, and returns which ones respond and what faults they report. Never rejects.
 */
export async function checkNodes(
  client: ClusterClient,
  maps: ClusterMaps,
  isRemote: boolean,
  history: Pick<OverviewHistory, 'returnedStores' | 'cutOffStores'>,
  signal?: AbortSignal,
): Promise<NodeChecks> {
  const { inspection } = client
  const returnedStoreIds = history.returnedStores(maps.stores)
  const cutOffStoreIds = history.cutOffStores(maps)
  const options = {
    timeoutMs: isRemote ? fanOutTimeoutMs(REMOTE_CHECK_TIMEOUT_MS, maps.stores.length) : CHECK_TIMEOUT_MS,
    budget: new Budget('node'),
    signal,
  }
  const coordinators = new Map<string, CheckedCoordinator>()
  const stores = new Set<number>()
  const unreachableStores = new Map<number, UnreachableReason | undefined>()
  const otherNodes = new Set<number>()
  const reported: ReportedFault[] = []
  const addFaults = (storeId: number | undefined, address: string, faults: readonly NodeFault[] = []) => {
    // One of each kind is enough, however many another machine sends.
    for (const kind of nodeFaultKinds) {
      const fault = faults.find((each) => each.kind === kind)
      if (fault !== undefined) reported.push({ ...fault, storeId, address })
    }
  }
  const differences: Array<readonly RowDifference[]> = []
  let probeError: SerializedSandboxError | undefined
  const noteRefusal = (thrown: unknown): undefined => {
    if (!SandboxError.is(thrown, 'DINGODB_ERROR')) throw thrown
    probeError = thrown.serialize()
  }
  // A failed call is a result, too: that node does not respond.
  await Promise.allSettled([
    ...maps.coordinators.nodes.map(async ({ id, address }) => {
      const node = inspection.node(address)
      // Ask the node for its id, which DingoDB's map lacks, and its faults.
      const identity = await node.nodeInfo(options).catch(noteRefusal)
      const nodeId = id || (identity?.id ?? 0)
      addFaults(undefined, address, identity?.faults)
      coordinators.set(address, { nodeId, raft: undefined })
      let lacksData = false
      const statuses = await node.raftStatus([COORDINATOR_GROUP_ID], options).catch((thrown: unknown) => {
        lacksData = showsLostData(thrown)
        // With these errors, the coordinator is running but does not support this call.
        if (SandboxError.is(thrown, 'RPC_FAILED') || SandboxError.is(thrown, 'DINGODB_ERROR')) return []
        coordinators.delete(address)
        throw thrown
      })
      const status = statuses[0]?.raftStatus
      coordinators.set(address, { nodeId, lacksData, raft: status && lenient(plainOf<BRaftStatus>)(status) })
    }),
    ...maps.stores.map(async (store) => {
      const { id, serverLocation } = store
      const address = formatLocation(serverLocation)
      const response = inspection.node(address).nodeInfo({ ...options, isNodeBack: returnedStoreIds.has(id) })
      await response.then(
        (identity) => {
          stores.add(id)
          if (isRemote && !isSameStore(store, identity)) otherNodes.add(id)
          // DingoDB's stores report no faults.
          const inferred = cutOffStoreIds.has(id) ? [{ kind: 'node-cut-off', reason: '' } as const] : undefined
          addFaults(id, address, identity?.faults ?? inferred)
          differences.push(identity?.rowDifferences ?? [])
        },
        (thrown: unknown) => {
          if (SandboxError.is(thrown, 'DINGODB_ERROR')) {
            noteRefusal(thrown)
            stores.add(id)
          } else unreachableStores.set(id, unreachableReasonOf(thrown))
        },
      )
    }),
  ])
  const { leaderAddress } = maps.coordinators
  const leaderFaults = reported.filter(({ address }) => address === leaderAddress)
  const canLeaderServe = maps.outage === undefined && coordinators.has(leaderAddress) && !leaderFaults.some(isDiskFault)
  // Otherwise no store gets timestamps, and their network is not to blame.
  // After their outage, a store keeps its report for a moment. So the leader must have lost it, or have waited for it in vain.
  const lostStores = maps.stores.filter(({ isUnheard, lastSeenAtMs }) => isUnheard === true && lastSeenAtMs > 0)
  const missedIds = new Set<number | undefined>([...cutOffStoreIds, ...lostStores.map(({ id }) => id)])
  const faults = reported
    .filter(({ kind, storeId }) => kind !== 'node-cut-off' || (canLeaderServe && missedIds.has(storeId)))
    .sort(
      (left, right) =>
        nodeFaultKinds.indexOf(left.kind) - nodeFaultKinds.indexOf(right.kind) ||
        left.address.localeCompare(right.address),
    )
  const differingRows = newestDifferingRows(differences.flat(), maps.names)
  return { coordinators, stores, unreachableStores, otherNodes, faults, differingRows, probeError }
}

const isDiskFault = ({ kind }: NodeFault): boolean => kind === 'node-disk-hangs' || kind === 'node-disk-slow'

export interface OverviewSources {
  readonly known: ClusterFacts
  readonly checks: NodeChecks
  readonly hasOwnNodes: boolean
  /** The facts from earlier overviews. */
  readonly remembered: EarlierAnswers
  readonly leaderless: LeaderlessRegion | undefined
  /** The current wall time. */
  readonly nowMs: number
  /** The error that kept the maps from being refreshed, if any. */
  readonly error: SerializedSandboxError | undefined
}

/** Builds the overview of a cluster from data that was already read. */
export function buildOverview(sources: OverviewSources): ClusterOverview {
  const { facts, maps, concerns } = sources.known
  const { regionsLeftOut = 0 } = maps
  const tiles: readonly RegionTile[] = facts.slice(0, MAX_TILES).map((region) => regionTile(region, maps.names))
  const coordinators = coordinatorStatuses(sources)
  const leaderWithoutMajority = findLeaderWithoutMajority(coordinators, sources)
  return {
    takenAtMs: sources.nowMs,
    coordinators,
    ...(leaderWithoutMajority !== undefined && { leaderWithoutMajority }),
    ...(maps.outage && { outage: maps.outage }),
    stores: storeStatuses(sources),
    ...(!sources.hasOwnNodes && { hasOwnNodes: false }),
    regionCount: facts.length,
    tableCount: maps.names.tables.length + maps.names.vectorTables.length,
    tiles,
    concerns,
    faults: sources.checks.faults,
    differingRows: sources.checks.differingRows,
    ...(sources.checks.probeError && { probeError: sources.checks.probeError }),
    leaderless: sources.leaderless,
    error: sources.error,
    ...(regionsLeftOut > 0 && { regionsLeftOut }),
  }
}

function coordinatorStatuses({ known, checks, remembered }: OverviewSources): CoordinatorStatus[] {
  const { nodes, leaderAddress } = known.maps.coordinators
  const leaderId = leadingCoordinatorId(checks)
  const statuses = [...checks.coordinators.values()].map(({ raft }) => raft)
  const areSilentNodesDown = areAllDown(statuses, nodes.length - statuses.length)
  const leaderStatus = [...checks.coordinators.values()].find(({ nodeId }) => nodeId === leaderId)?.raft
  const unreached = leaderStatus === undefined ? [] : failingFollowers(leaderStatus)
  return nodes.map(({ id, address: serverAddress }, position) => {
    const checkedCoordinator = checks.coordinators.get(serverAddress)
    const { nodeId = id || position + 1, raft, lacksData = false } = checkedCoordinator ?? {}
    const answers = checkedCoordinator !== undefined
    return {
      nodeId,
      serverAddress,
      raftAddress: raft === undefined ? '' : addressOfPeer(raft.peerId),
      isLeader: leaderId === undefined ? answers && serverAddress === leaderAddress : leaderId === nodeId,
      answers,
      isDown: !answers && areSilentNodesDown,
      ...((raft === undefined ? lacksData : unreached.includes(addressOfPeer(raft.peerId))) && { isCutOff: true }),
      wasLeader: serverAddress === remembered.lostLeader,
      term: raft?.term,
      committedIndex: raft?.committedIndex,
      appliedIndex: raft?.knownAppliedIndex,
    }
  })
}

/**
 * Returns the address of the coordinators' leader if it has lost its majority. Only the leader's own view counts: the
 * others may just be out of this machine's reach.
 */
function findLeaderWithoutMajority(
  views: readonly CoordinatorStatus[],
  { known, checks }: OverviewSources,
): string | undefined {
  const { leaderAddress, offline = [] } = known.maps.coordinators
  const address = views.find(({ isLeader }) => isLeader)?.serverAddress ?? leaderAddress
  const raft = checks.coordinators.get(address)?.raft
  // The list of offline coordinators can be 15 s old, so ignore those that respond again.
  const offlineCount = offline.filter((offlineAddress) => !checks.coordinators.has(offlineAddress)).length
  const unreachableCount = Math.max(offlineCount, raft === undefined ? 0 : failingFollowers(raft).length)
  return unreachableCount > 0 && 2 * unreachableCount >= views.length ? address : undefined
}

/** Returns the id of the coordinator that claims to lead in the newest term. */
function leadingCoordinatorId({ coordinators }: NodeChecks): number | undefined {
  let leader: { readonly nodeId: number; readonly term: number } | undefined
  for (const { nodeId, raft } of coordinators.values()) {
    if (raft?.raftState !== RaftNodeState.STATE_LEADER) continue
    if (leader === undefined || raft.term > leader.term) leader = { nodeId, term: raft.term }
  }
  return leader?.nodeId
}

function storeStatuses({ known, checks, hasOwnNodes, nowMs, remembered }: OverviewSources): StoreStatus[] {
  const names = new NodeNames(hasOwnNodes)
  const { maps, shares } = known
  const unconfirmedLeaderIds = new Set(maps.leaders?.unconfirmed.values())
  return maps.stores.map((store, position) => {
    const storeId = store.id
    const storeMetrics = maps.reports.get(storeId)?.own
    const totalBytes = undefinedIfZero(storeMetrics?.systemTotalCapacity)
    const name = names.short(storeId)
    const ordinal = name === String(storeId) ? position + 1 : storeNumber(storeId)
    return {
      storeId,
      ordinal,
      name,
      serverAddress: formatLocation(store.serverLocation),
      raftAddress: formatLocation(store.raftLocation),
      state: store.state,
      ...(store.type !== 'NODE_TYPE_STORE' && { type: store.type }),
      answers: checks.stores.has(storeId),
      ...(store.isUnheard === true && { isUnheard: true }),
      ...(checks.otherNodes?.has(storeId) === true && { isOtherNode: true }),
      ...(unconfirmedLeaderIds.has(storeId) && { hasUnconfirmedLeaders: true }),
      silence: checks.unreachableStores.get(storeId),
      lastAnswer: remembered.lastAnswers.get(storeId),
      ...(store.addedEngines && { addedEngines: store.addedEngines }),
      isLeaving: store.inState === 'STORE_OUT',
      heartbeatAgeMs: heartbeatAgeMs({ lastSeenAtMs: remembered.heartbeatsMs.get(storeId) ?? 0 }, nowMs),
      regionCount: shares.get(storeId)?.copies ?? 0,
      leaderCount: shares.get(storeId)?.leaders ?? 0,
      totalBytes,
      freeBytes: totalBytes === undefined ? undefined : storeMetrics?.systemFreeCapacity,
      // Stores report KiB.
      peakMemoryBytes: undefinedIfZero(storeMetrics && storeMetrics.processUsedMemory * 1024),
    }
  })
}

/** Converts 0 to undefined, because stores report 0 for a metric that they have not measured. */
const undefinedIfZero = (value: number | undefined): number | undefined => (value === 0 ? undefined : value)
