import type { SessionView } from '#app/session/session-view'
import { groupBy } from '#base/collections'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { outageOf, type CoordinatorOutage } from '#database/client/common/coordinator-outage'
import type { ClusterNodeInfo, ClusterNodeState } from '#database/cluster/cluster-events'
import type { NodeFaultKind } from '#database/model/node-fault'
import { ownNodeNames } from '#database/model/node-names'
import { storeNumber } from '#database/model/node-number'
import type { Verdict } from '#tools/inspection/diagnosis/verdict'
import type { CoordinatorStatus, ClusterOverview, StoreStatus } from '#tools/inspection/overview/overview'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { sortTilesByKey } from '../regions/use-region-names'

/** The state of a node as it is shown. A `silent` node is run by another program and does not respond. */
export type NodeCondition = ClusterNodeState | 'silent'

/** The state that a node's badge shows. A node that runs can still be of no use, or out of sight. */
export type NodeHealth = NodeCondition | 'unknown' | NodeTrouble

type NodeTrouble =
  | 'damaged'
  | 'failed'
  | 'diskHangs'
  | 'cutOff'
  | 'engineFailed'
  | 'diskFull'
  | 'diskSlow'
  | 'linksSlow'
  | 'troubled'

/** The state that each fault gives to a running node, or undefined if the fault does not affect its requests. */
const troubleByFault: Readonly<Record<NodeFaultKind, NodeTrouble | undefined>> = {
  'node-diverged': 'troubled',
  'node-damaged': 'damaged',
  'node-failed': 'failed',
  'node-disk-hangs': 'diskHangs',
  'node-cut-off': 'cutOff',
  'node-outdated': 'troubled',
  'node-lost-writes': 'troubled',
  'node-engine-failed': 'engineFailed',
  'node-refuses-version': 'troubled',
  'node-refuses-cluster': undefined,
  'node-disk-slow': 'diskSlow',
  'node-links-slow': 'linksSlow',
  'node-errors': 'troubled',
  'node-internal-error': 'troubled',
  'node-restored': undefined,
  'node-was-outdated': undefined,
  'node-recovered': undefined,
  'node-unchecked': undefined,
}

interface PictureNodeBase {
  readonly nodeId: number
  /** The node's number in the order of ids, from 1. It determines position and colour. */
  readonly ordinal: number
  /** The node's short name: `C1`, `S1`, or the id of a DingoDB store. */
  readonly mark: string
  readonly condition: NodeCondition
  /** Whether the node's data may be outdated, because it is down or did not respond. */
  readonly isStale: boolean
  readonly serverAddress: string
  readonly raftAddress: string
}

/** A coordinator in a {@link ClusterPicture}. */
export interface PictureCoordinator extends PictureNodeBase {
  readonly role: 'coordinator'
  /** The coordinator's entry in the overview, or undefined before the first overview. */
  readonly view: CoordinatorStatus | undefined
  readonly isLeader: boolean
}

/** A store in a {@link ClusterPicture}. */
export interface PictureStore extends PictureNodeBase {
  readonly role: 'store'
  readonly view: StoreStatus | undefined
  /** The wall time of the last heartbeat, in ms. */
  readonly lastHeardMs: number | undefined
}

export type PictureNode = PictureCoordinator | PictureStore

export type PictureRole = 'leader' | 'follower' | 'learner'

/** A region with the roles of its replicas, by store id. */
export interface PictureRegion {
  readonly tile: RegionTile
  readonly roles: ReadonlyMap<number, PictureRole>
}

/** The view model of a cluster: its nodes and regions as the screens show them. */
export interface ClusterPicture {
  readonly coordinators: readonly PictureCoordinator[]
  readonly stores: readonly PictureStore[]
  /** The regions, grouped by table and in key order within each. */
  readonly regions: readonly PictureRegion[]
  readonly faults: ClusterOverview['faults']
  /** The ids of the nodes whose disks the user has slowed. A node itself reports only waits of seconds. */
  readonly slowDiskIds: readonly number[]
  /** The ids of the stores whose disks the verdict calls full. */
  readonly fullDiskIds: readonly number[]
  /** The roles of the nodes whose present state is unknown, because a remote cluster is disconnected. */
  readonly unknownRoles: ReadonlyArray<PictureNode['role']>
}

/**
 * Combines the session's nodes with the overview, which is slightly older. Either may be missing.
 *
 * @param connectionError why a remote cluster is disconnected. Its overview is then no longer updated.
 */
export function buildClusterPicture(
  session: Pick<SessionView, 'nodes'> & Partial<Pick<SessionView, 'slowDisks'>>,
  overview: (ClusterOverview & { readonly verdict?: Verdict }) | undefined,
  connectionError?: SerializedSandboxError,
): ClusterPicture {
  const outage = connectionError && outageOf(connectionError)
  const coordinatorViews = new Map(
    overview?.coordinators.map((view) => [view.nodeId, outage ? applyOutage(outage, view) : view]),
  )
  const storeViews = new Map(overview?.stores.map((view) => [view.storeId, view]))
  return {
    coordinators: nodesWithRole(session.nodes, 'coordinator', coordinatorViews).map(([nodeId, info], index) =>
      coordinatorOf(nodeId, info, coordinatorViews.get(nodeId), index + 1),
    ),
    stores: nodesWithRole(session.nodes, 'store', storeViews).map(([nodeId, info], index) =>
      storeOf(nodeId, info, storeViews.get(nodeId), info ? storeNumber(nodeId) : index + 1, overview?.takenAtMs),
    ),
    regions: [...groupBy(overview?.tiles ?? [], ({ tableId }) => tableId).values()]
      .flatMap(sortTilesByKey)
      .map((tile) => ({ tile, roles: rolesOf(tile) })),
    faults: overview?.faults ?? [],
    slowDiskIds: (session.slowDisks ?? []).map(({ nodeId }) => nodeId),
    fullDiskIds: (overview?.verdict?.problems ?? []).flatMap(({ kind, storeIds, steps }) =>
      (kind === 'disk-full' || kind === 'read-only') && steps.some(({ action }) => action === 'repair-disk')
        ? storeIds
        : [],
    ),
    unknownRoles: connectionError === undefined ? [] : outage ? ['store'] : ['store', 'coordinator'],
  }
}

function applyOutage({ answering, silent, claimant }: CoordinatorOutage, view: CoordinatorStatus): CoordinatorStatus {
  const { serverAddress: address } = view
  // The outage may list a coordinator under an alias that the user typed, so an unlisted one may still respond.
  const answers = answering.includes(address) || (view.answers && answering.length > 0 && !silent.includes(address))
  return { ...view, answers, isLeader: address === claimant }
}

function nodesWithRole(
  nodes: readonly ClusterNodeInfo[],
  role: ClusterNodeInfo['role'],
  views: ReadonlyMap<number, unknown>,
): ReadonlyArray<readonly [nodeId: number, info: ClusterNodeInfo | undefined]> {
  const infoById = new Map(nodes.flatMap((node) => (node.role === role ? [[node.nodeId, node]] : [])))
  const ids = new Set([...infoById.keys(), ...views.keys()])
  return [...ids].sort((left, right) => left - right).map((nodeId) => [nodeId, infoById.get(nodeId)])
}

function conditionOf(info: ClusterNodeInfo | undefined, answers: boolean | undefined): NodeCondition {
  return info?.state ?? (answers === false ? 'silent' : 'running')
}

function coordinatorOf(
  nodeId: number,
  info: ClusterNodeInfo | undefined,
  view: CoordinatorStatus | undefined,
  ordinal: number,
): PictureCoordinator {
  const condition = conditionOf(info, view?.answers)
  const isStale = condition !== 'running' || view?.answers === false
  return {
    role: 'coordinator',
    nodeId,
    ordinal,
    mark: `C${ordinal}`,
    condition,
    isStale,
    serverAddress: info?.serverAddress ?? view?.serverAddress ?? '',
    raftAddress: info?.raftAddress ?? view?.raftAddress ?? '',
    view,
    // The session notices a stopped leader before the overview does.
    isLeader: view?.isLeader === true && !isStale,
  }
}

function storeOf(
  nodeId: number,
  info: ClusterNodeInfo | undefined,
  view: StoreStatus | undefined,
  ordinal: number,
  takenAtMs: number | undefined,
): PictureStore {
  const condition = conditionOf(info, view?.answers)
  const heartbeatAgeMs = view?.heartbeatAgeMs
  return {
    role: 'store',
    nodeId,
    ordinal: view?.ordinal ?? ordinal,
    mark: view?.name ?? ownNodeNames.short(nodeId),
    condition,
    isStale: condition !== 'running' || view?.answers === false,
    serverAddress: info?.serverAddress ?? view?.serverAddress ?? '',
    raftAddress: info?.raftAddress ?? view?.raftAddress ?? '',
    view,
    lastHeardMs: heartbeatAgeMs === undefined || takenAtMs === undefined ? undefined : takenAtMs - heartbeatAgeMs,
  }
}

function rolesOf(tile: RegionTile): ReadonlyMap<number, PictureRole> {
  const roles = new Map<number, PictureRole>()
  for (const storeId of tile.storeIds) roles.set(storeId, 'follower')
  for (const storeId of tile.learnerStoreIds) roles.set(storeId, 'learner')
  if (tile.leaderStoreId !== undefined) roles.set(tile.leaderStoreId, 'leader')
  return roles
}

/** Returns the state to show for a node. It is `running` only if the node answers and nothing is known to affect its requests. */
export function healthOf(
  { nodeId, role, condition, isStale, serverAddress }: PictureNode,
  { faults, slowDiskIds, fullDiskIds, unknownRoles }: ClusterPicture,
): NodeHealth {
  if (unknownRoles.includes(role)) return 'unknown'
  if (condition !== 'running') return condition
  if (isStale) return 'silent'
  const troubles = faults.flatMap(({ kind, address }) => (address === serverAddress && troubleByFault[kind]) || [])
  if (role === 'store' && fullDiskIds.includes(nodeId)) troubles.push('diskFull')
  if (slowDiskIds.includes(nodeId)) troubles.push('diskSlow')
  return troubles.find((trouble) => trouble !== 'troubled') ?? troubles[0] ?? condition
}

/** Returns the stores that report a damaged file. A raw engine cannot say which of their regions it affects. */
export const damagedStoreIds = (picture: ClusterPicture): readonly number[] =>
  picture.stores.filter((store) => healthOf(store, picture) === 'damaged').map(({ nodeId }) => nodeId)

/** Returns the coordinators and then the stores, each sorted by id. */
export function allNodes({ coordinators, stores }: ClusterPicture): readonly PictureNode[] {
  return [...coordinators, ...stores]
}
