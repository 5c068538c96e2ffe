import { formatHostPort } from '#base/strings/host-port'
import type { KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { Peer } from '#database/model/peer'
import { isAddedEngineName } from '#database/model/rows/table-description'
import type { Store } from '#database/model/store'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { Plain } from '#database/rpc/messages/plain'
import type { ReplicaReport } from '#database/rpc/messages/replica-report'
import { text } from '#locales/database/text'
import { StorageEngine, type RaftPeerStatus } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { ControlContext } from '../coordinator-node-options'
import { regions, stores, type MetaView } from '../meta/meta-table'

/**
 * Returns the store with this id.
 * @throws SandboxError DINGODB_ERROR ESTORE_NOT_FOUND
 */
export function requireStore(view: MetaView, storeId: number): Store {
  const store = view.get(stores, storeId)
  if (store !== undefined) return store
  throw dingoError(Errno.ESTORE_NOT_FOUND, text('regionErrors.noStore', { store: text.node(storeId) }))
}

/** The constraints for placing the replicas of a new region. */
export interface PlacementConstraints {
  readonly count: number
  readonly storeType: Store['type']
  /** The resource tag that the stores must have. By default any store qualifies. */
  readonly resourceTag?: string
  /** The exact stores to use. If it is absent or empty, any store qualifies. */
  readonly storeIds?: readonly number[]
  /** The added Engine that the stores must have. */
  readonly addedEngine?: string | undefined
}

/**
 * Chooses the stores of a region by load: fewest replicas first, then fewest leaders, then the smallest id. Only stores that
 * are NORMAL and IN are chosen.
 *
 * @throws SandboxError DINGODB_ERROR EREGION_UNAVAILABLE if there are not enough, EILLEGAL_PARAMTETERS unless `storeIds` are
 * exactly `count` such stores
 */
export function selectStores(
  view: MetaView,
  context: ControlContext,
  { count, storeType, resourceTag = '', storeIds = [], addedEngine }: PlacementConstraints,
): readonly Peer[] {
  const replicaCounts = new Map<number, number>()
  for (const { storeId } of view.list(regions).flatMap(({ peers }) => peers)) {
    replicaCounts.set(storeId, (replicaCounts.get(storeId) ?? 0) + 1)
  }
  const candidates = view
    .list(stores)
    .filter((store) => store.state === 'STORE_NORMAL' && store.inState === 'STORE_IN')
    .filter((store) => store.type === storeType)
    .filter((store) => resourceTag === '' || store.resourceTag === resourceTag)
    .filter(({ id }) => storeIds.length === 0 || storeIds.includes(id))
    .filter((store) => offersEngine(store, addedEngine))
    .map((store) => ({
      store,
      load: [replicaCounts.get(store.id) ?? 0, context.reports.leaderCount(store.id)] as const,
    }))
    .sort(
      ({ load: [replicasLeft, leadersLeft], store: left }, { load: [replicasRight, leadersRight], store: right }) =>
        replicasLeft - replicasRight || leadersLeft - leadersRight || left.id - right.id,
    )
  if (storeIds.length > 0 && storeIds.length !== count) {
    throw dingoError(
      Errno.EILLEGAL_PARAMTETERS,
      text('coordinatorRequests.storeCount', { stores: storeIds.length, count }),
    )
  }
  if (candidates.length < count) {
    const neededStores = text('regionErrors.stores', { count })
    const message = text('regionErrors.tooFewStores', { stores: neededStores, candidates: candidates.length })
    const errno = storeIds.length > 0 ? Errno.EILLEGAL_PARAMTETERS : Errno.EREGION_UNAVAILABLE
    throw dingoError(errno, message, { advice: text('advice.startStoresOrFewerReplicas') })
  }
  return candidates.slice(0, count).map(({ store }) => voterOn(store, 0))
}

/** Whether a store has an added Engine. Without a name, the region has a built-in one, which all stores have. */
export const offersEngine = ({ addedEngines = [] }: Store, addedEngine: string | undefined): boolean =>
  addedEngine === undefined || addedEngines.some(({ name }) => name === addedEngine)

/**
 * Refuses new regions on an added Engine that no store has, or that lacks a part which they need.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS, EENGINE_NOT_FOUND, ENOT_SUPPORT
 */
export function requireAddedEngine(
  view: MetaView,
  name: string,
  storeEngine: StorageEngine,
  ranges: readonly KeyRange[],
): void {
  if (!isAddedEngineName(name)) throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('addedEngines.invalidName'))
  const offers = view.list(stores).flatMap(({ addedEngines = [] }) => addedEngines.filter((each) => each.name === name))
  if (offers.length === 0) throw dingoError(Errno.EENGINE_NOT_FOUND, text('addedEngines.onNoStore', { name }))
  for (const { isReplicated } of offers) {
    if (storeEngine === (isReplicated ? StorageEngine.STORE_ENG_RAFT_STORE : StorageEngine.STORE_ENG_MONO_STORE))
      continue
    const id = isReplicated ? 'addedEngines.needsReplication' : 'addedEngines.noReplication'
    throw dingoError(Errno.ENOT_SUPPORT, text(id, { name }))
  }
  if (ranges.some(({ start }) => isTransactionalKey(start)) && offers.some(({ hasTransactions }) => !hasTransactions)) {
    throw dingoError(Errno.ENOT_SUPPORT, text('addedEngines.noTransactions', { name }))
  }
}

/** Creates a voting peer on a store. */
export function voterOn({ id, serverLocation, raftLocation }: Store, incarnation: number): Peer {
  return { storeId: id, role: 'voter', serverLocation, raftLocation, incarnation }
}

/** Returns the address at which a store serves requests, or undefined if it is unknown or has sent no heartbeat yet. */
export function serverAddressOf(view: MetaView, storeId: number): string | undefined {
  const store = view.get(stores, storeId)
  return store === undefined || store.state === 'STORE_NEW' ? undefined : formatHostPort(store.serverLocation)
}

/** Returns the peers with the current addresses of their stores, which may have changed in a restart. */
export function withCurrentLocations(view: MetaView, peers: readonly Peer[]): Peer[] {
  return peers.map((peer) => {
    const store = view.get(stores, peer.storeId)
    if (store === undefined || store.state === 'STORE_NEW') return peer
    return { ...peer, serverLocation: store.serverLocation, raftLocation: store.raftLocation }
  })
}

/** Returns a follower's status from the leader's last report, or undefined if the report does not list it. */
export function followerStatus(leaderReport: ReplicaReport | undefined, peer: Peer): Plain<RaftPeerStatus> | undefined {
  const { host, port } = peer.raftLocation
  const peerName = `${host}:${port}:${peer.incarnation}`
  const { stableFollowers = {}, unstableFollowers = {} } = leaderReport?.raft ?? {}
  return unstableFollowers[peerName] ?? stableFollowers[peerName]
}

/**
 * Spreads leaders over the stores of a table. The first peer of a new region campaigns at once, so the next region starts with
 * the store that is first in the fewest regions. Counts planned regions, not current leaders: a table's regions are planned
 * before any of them has a leader.
 */
export class LeaderOrder {
  readonly #peers: readonly Peer[]
  readonly #plannedLeaderCounts = new Map<number, number>()

  constructor(view: MetaView, peers: readonly Peer[]) {
    this.#peers = peers
    for (const region of view.list(regions)) this.#recordLeader(region.peers[0])
  }

  /** Returns the peers for the next region, with its intended leader first. */
  next(): Peer[] {
    const [leader] = [...this.#peers].sort(
      (left, right) => this.#leaderCountOf(left) - this.#leaderCountOf(right) || left.storeId - right.storeId,
    )
    this.#recordLeader(leader)
    return leader === undefined ? [] : [leader, ...this.#peers.filter((peer) => peer !== leader)]
  }

  #leaderCountOf({ storeId }: Peer): number {
    return this.#plannedLeaderCounts.get(storeId) ?? 0
  }

  #recordLeader(leader: Peer | undefined): void {
    if (leader !== undefined) this.#plannedLeaderCounts.set(leader.storeId, this.#leaderCountOf(leader) + 1)
  }
}
