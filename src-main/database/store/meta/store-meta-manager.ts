import { fromBinary } from '@bufbuild/protobuf'
import type { NodeLocation } from '#base/strings/host-port'
import { limitsOfStores } from '#database/engine/cluster-limits'
import { peerOn } from '#database/model/region'
import type { Replica } from '#database/model/replica'
import type { Store } from '#database/model/store'
import { minLimits, rawEngineLimits, type RawEngineLimits } from '#database/raw-engines/limits'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { toNumber } from '#database/rpc/messages/int64'
import { storeOf } from '#database/rpc/messages/store'
import type { StoreMap } from '#proto/dingodb/common_pb'
import type { ClusterState } from '#proto/dingodb/coordinator_pb'
import { RaftMetaSchema, type RaftMeta } from '#proto/dingodb/store_internal_pb'
import { decodeRecord, storeMetaKey, MetaStorage } from './meta-storage'
import { RegionChangeRecorder } from './region-change-recorder'
import { StoreRegionMeta, type StoreReplicas } from './store-region-meta'

/** Keeps the metadata about the store itself, its regions and the other stores. */
export class StoreMetaManager implements StoreReplicas {
  /** The underlying storage, which other components use for their own records. */
  readonly storage: MetaStorage
  readonly server: StoreServerMeta
  readonly regions: StoreRegionMeta
  readonly changes: RegionChangeRecorder

  constructor(identity: StoreIdentity, rawEngine: RawEngine) {
    this.storage = new MetaStorage(rawEngine)
    this.server = new StoreServerMeta(identity, rawEngine.supports.limits, (storeId) =>
      this.list().some((region) => peerOn(region, storeId) !== undefined),
    )
    this.regions = new StoreRegionMeta(this.storage, (storeId) => ({
      server: this.server.serverLocationOf(storeId),
      raft: this.server.raftLocationOf(storeId),
    }))
    this.changes = new RegionChangeRecorder(this.storage)
  }

  /**
   * Reads the metadata from disk. Call it before the other methods.
   *
   * @throws SandboxError STORE_RECORD_DAMAGED, naming the key; ENGINE_*
   */
  async load(): Promise<void> {
    await Promise.all([this.regions.load(), this.changes.load()])
  }

  find(regionId: number): Replica | undefined {
    return this.regions.find(regionId)
  }

  list(): readonly Replica[] {
    return this.regions.list()
  }
}

/**
 * Reads `META_RAFT_<id>`, which the region's engine writes to its raw engine in the same batch as the data.
 *
 * @throws SandboxError STORE_RECORD_DAMAGED, ENGINE_*
 */
export async function readRaftMeta(rawEngine: RawEngine, regionId: number): Promise<RaftMeta | undefined> {
  const key = storeMetaKey('raft', regionId)
  const value = await new MetaStorage(rawEngine).read(key)
  return value && decodeRecord({ key, value }, (bytes) => fromBinary(RaftMetaSchema, bytes))
}

export interface StoreIdentity {
  /** The id of the store, which is also its node id in Raft groups. */
  readonly storeId: number
  readonly serverLocation: NodeLocation
  readonly raftLocation: NodeLocation
}

/** The identity of this store, and the coordinators' latest store map and cluster state. It is not persisted. */
export class StoreServerMeta {
  readonly identity: StoreIdentity
  #epoch = 0
  #stores: ReadonlyMap<number, Store> = new Map()
  #clusterState: ClusterState | undefined
  readonly #ownLimits: RawEngineLimits
  readonly #sharesRegions: ((storeId: number) => boolean) | undefined
  #limits: RawEngineLimits

  constructor(
    identity: StoreIdentity,
    ownLimits: RawEngineLimits = rawEngineLimits,
    sharesRegions?: (storeId: number) => boolean,
  ) {
    this.#sharesRegions = sharesRegions
    this.identity = identity
    this.#ownLimits = ownLimits
    this.#limits = ownLimits
  }

  /** The lowest limits among the raw engines of this store and those in the store map. */
  get limits(): RawEngineLimits {
    return this.#limits
  }

  get storeId(): number {
    return this.identity.storeId
  }

  /** The epoch of the store map, or 0 before the first one arrives. */
  get epoch(): number {
    return this.#epoch
  }

  /** The stores by id, including this one once the coordinators know it. */
  get stores(): ReadonlyMap<number, Store> {
    return this.#stores
  }

  get isClusterReadOnly(): boolean {
    return this.#clusterState?.clusterIsReadOnly === true || this.#clusterState?.clusterIsForceReadOnly === true
  }

  /** The reason why the cluster is read-only, or an empty string if writes are allowed. */
  get readOnlyReason(): string {
    const state = this.#clusterState
    if (state?.clusterIsForceReadOnly === true) return state.clusterForceReadOnlyReason
    return state?.clusterIsReadOnly === true ? state.clusterReadOnlyReason : ''
  }

  /** Applies the store map and cluster state from the coordinators. A map with an older epoch is ignored. */
  update(storeMap: StoreMap | undefined, clusterState: ClusterState | undefined): void {
    if (clusterState !== undefined) this.#clusterState = clusterState
    if (storeMap === undefined || storeMap.stores.length === 0) return
    const epoch = toNumber(storeMap.epoch, 'The epoch of the store map')
    if (epoch < this.#epoch) return
    this.#stores = new Map(storeMap.stores.map(storeOf).map((store) => [store.id, store]))
    this.#limits = minLimits(this.#ownLimits, limitsOfStores([...this.#stores.values()], this.#sharesRegions))
    this.#epoch = epoch
  }

  /** Returns the address at which a store serves requests, or undefined if it is unknown. */
  serverLocationOf(storeId: number): NodeLocation | undefined {
    if (storeId === this.storeId) return this.identity.serverLocation
    return validLocation(this.#stores.get(storeId)?.serverLocation)
  }

  /** Returns the address at which a store receives Raft messages, or undefined if it is unknown. */
  raftLocationOf(storeId: number): NodeLocation | undefined {
    if (storeId === this.storeId) return this.identity.raftLocation
    return validLocation(this.#stores.get(storeId)?.raftLocation)
  }
}

/** Returns the location only if it has a host and a port. */
export const validLocation = (location: NodeLocation | undefined): NodeLocation | undefined =>
  location !== undefined && location.host !== '' && location.port > 0 ? location : undefined
