import type { NodeLocation } from '#base/strings/host-port'
import type { DingoEnumName } from './dingo-enum-name'
import type { RegionTypeName } from './region'

/** A node that keeps replicas, as the coordinators know it (`Store` in DingoDB's common.proto). */
export interface Store {
  readonly id: number
  /** The type of the node, which decides the type of regions that it holds. */
  readonly type: DingoEnumName<'NODE_TYPE_STORE' | 'NODE_TYPE_INDEX' | 'NODE_TYPE_DOCUMENT'>
  /** The store's liveness: new until its first heartbeat, and offline when its heartbeats have stopped. */
  readonly state: DingoEnumName<'STORE_NEW' | 'STORE_NORMAL' | 'STORE_OFFLINE'>
  /** Whether the store gets new replicas. An operator sets `STORE_OUT` to prevent that. */
  readonly inState: DingoEnumName<'STORE_IN' | 'STORE_OUT'>
  /** The address for clients. The host is empty and the port is 0 if it is unknown. */
  readonly serverLocation: NodeLocation
  /** The address for the replicas on other stores. */
  readonly raftLocation: NodeLocation
  /** The tag by which a new region can ask for certain stores; empty for none. */
  readonly resourceTag: string
  /** The secret with which the store authenticates. Never show or log it. */
  readonly keyring: string
  /** The store's share of the leaders, relative to the other stores. */
  readonly leaderWeight: number
  /** The number of times that the coordinators have changed this record. DingoDB calls it `epoch`. */
  readonly changeCount: number
  /** Set if the coordinators call the store OFFLINE, but `readStores` has found it running and changed its `state`. */
  readonly isUnheard?: boolean
  /** The wall time at which the record was created, or 0 if it is unknown. */
  readonly createdAtMs: number
  /** The wall time of the store's last heartbeat, or 0 before the first. */
  readonly lastSeenAtMs: number
  /** The limits of the store's raw engine, if they are lower than usual. */
  readonly limits?: { readonly maxKeyBytes: number; readonly maxValueBytes: number } | undefined
  /** The user's own Engines that the store has loaded, if there are any. */
  readonly addedEngines?: readonly OfferedEngine[] | undefined
}

/** An Engine that the user has added to a store, and that new tables can choose. */
export interface OfferedEngine {
  readonly name: string
  readonly hasTransactions: boolean
  /** Whether RaftKvEngine replicates its regions. Otherwise each has one replica. */
  readonly isReplicated: boolean
  /** Whether a restart of the store empties its tables. */
  readonly isInMemory: boolean
}

/** A store that a client remembers, to find it again without the coordinators. */
export interface KnownStore {
  readonly id: number
  /** The `host:port` that the store announces. */
  readonly address: string
}

/** DingoDB's three kinds of nodes with replicas. Each has its own service, and holds only its own type of region. */
export const storeRoles = ['store', 'index', 'document'] as const
export type StoreRole = (typeof storeRoles)[number]

/** The English name of a node of each role. */
export const storeRoleNouns: Readonly<Record<StoreRole, string>> = {
  store: 'store',
  index: 'index node',
  document: 'document node',
}

/** Returns the role of a node of this `StoreType`. A type that this program does not know counts as a store. */
export function roleOfStore({ type }: { readonly type?: string | undefined }): StoreRole {
  if (type === 'NODE_TYPE_INDEX') return 'index'
  return type === 'NODE_TYPE_DOCUMENT' ? 'document' : 'store'
}

/** Returns the role of the nodes that DingoDB puts a region of this type on. The stores of this program take all types. */
export function roleForRegion({ type }: { readonly type: RegionTypeName }): StoreRole {
  if (type === 'INDEX_REGION') return 'index'
  return type === 'DOCUMENT_REGION' ? 'document' : 'store'
}

/** Returns the role of the nodes that can have the region in a cluster with these nodes. */
export function roleOfReplicas(
  region: { readonly type: RegionTypeName },
  nodes: ReadonlyArray<{ readonly type?: string | undefined }>,
): StoreRole {
  const role = roleForRegion(region)
  return nodes.some((node) => roleOfStore(node) === role) ? role : 'store'
}
