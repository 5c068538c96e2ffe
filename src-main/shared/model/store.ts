import type { NodeLocation } from '../host-port'
import type { DingoName } from './dingo-name'

/** A node that keeps replicas, as the coordinators know it (`Store` in DingoDB's common.proto). */
export interface Store {
  readonly id: number
  /** Decides which type of region it takes. */
  readonly type: DingoName<'NODE_TYPE_STORE' | 'NODE_TYPE_INDEX' | 'NODE_TYPE_DOCUMENT'>
  /** New until its first heartbeat, offline when its heartbeats have stopped. */
  readonly state: DingoName<'STORE_NEW' | 'STORE_NORMAL' | 'STORE_OFFLINE'>
  /** An operator sets `STORE_OUT` so that the store gets no new replicas. */
  readonly inState: DingoName<'STORE_IN' | 'STORE_OUT'>
  /** The address for clients. The host is empty and the port is 0 if it is unknown. */
  readonly serverLocation: NodeLocation
  /** The address for the replicas on other stores. */
  readonly raftLocation: NodeLocation
  /** A new region can ask for stores with a certain tag. Empty for none. */
  readonly resourceTag: string
  /** The secret with which the store proves who it is. Never show or log it. */
  readonly keyring: string
  /** Its share of the leaders, relative to the other stores. */
  readonly leaderWeight: number
  /** How often the coordinators have changed this record. DingoDB calls it `epoch`. */
  readonly changeCount: number
  /** Wall time; 0 if it is unknown. */
  readonly createdAtMs: number
  /** Wall time of its last heartbeat; 0 before the first. */
  readonly lastSeenAtMs: number
}
