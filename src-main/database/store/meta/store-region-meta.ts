import type { KeyValue } from '#base/bytes/bytes'
import { KeyedQueue } from '#base/queues'
import type { ReplicaChange, ReplicaRecords } from '#database/engine/replica-records'
import { PLACEHOLDER_RANGE, rangesOverlap, type KeyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import {
  removableStates,
  newReplica,
  replicaStateTransitions,
  type Replica,
  type ReplicaStateName,
} from '#database/model/replica'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { withReplicaChange, withState, type LocatePeer } from './changed-replica'
import { damagedRecord, decodeRecord, regionIdOf, storeMetaKey, type MetaStorage } from './meta-storage'
import { RegionRangeIndex } from './region-range-index'
import { decodeIncarnation, decodeReplica, encodeDeletion, encodeReplica } from './replica-record'

/** The replicas of one store. */
export interface StoreReplicas {
  find(regionId: number): Replica | undefined
  /** Returns the replicas sorted by id, without deleted ones. */
  list(): readonly Replica[]
}

type CreationFields = Partial<Pick<Replica, 'lastChangeJobId' | 'incarnation' | 'isJoining' | 'lostBeforeTerm'>>

/**
 * The persistent records of a store's replicas. Each change is written to `META_REGION_<id>` before it becomes visible.
 *
 * The ids of deleted regions are kept until {@link forgetDeleted}, so that a late command cannot create them again.
 * Only a later incarnation may return.
 */
export class StoreRegionMeta implements StoreReplicas, ReplicaRecords {
  readonly #storage: MetaStorage
  readonly #replicas = new Map<number, Replica>()
  /** The regions whose first record is being written. Their ids and ranges are already reserved. */
  readonly #creatingIds = new Set<number>()
  readonly #ranges = new RegionRangeIndex()
  /** The ranges that are reserved for snapshots that are about to be restored, by region id. */
  readonly #reservedRanges = new Map<number, KeyRange>()
  /** The last incarnation of each deleted replica. */
  readonly #deletedIncarnations = new Map<number, number>()
  readonly #locatePeer: LocatePeer
  readonly #writeQueue = new KeyedQueue<number>()
  /** The cached result of {@link list}, or undefined after a change has invalidated it. */
  #cachedList: readonly Replica[] | undefined

  /** Creates an empty instance. `locatePeer` supplies the addresses of other stores, for the records of peers. */
  constructor(storage: MetaStorage, locatePeer: LocatePeer = () => ({})) {
    this.#storage = storage
    this.#locatePeer = locatePeer
  }

  /**
   * Reads the replicas from disk. Call it before the other methods.
   *
   * @throws SandboxError STORE_RECORD_DAMAGED, naming the key; ENGINE_*
   */
  async load(): Promise<void> {
    const lostBeforeTerms = new Map<number, number>()
    for (const entry of await this.#storage.readAll('lost')) {
      const term = Number(new TextDecoder().decode(entry.value))
      if (!Number.isSafeInteger(term)) throw damagedRecord(entry.key, text('damageReasons.record.noTerm'))
      lostBeforeTerms.set(regionIdOf(entry.key, 'lost'), term)
    }
    for (const entry of await this.#storage.readAll('region')) {
      const regionId = regionIdOf(entry.key, 'region')
      const replica = decodeRecord(entry, (bytes) => decodeReplica(bytes, lostBeforeTerms.get(regionId)))
      if (regionId !== replica.id)
        throw damagedRecord(entry.key, text('damageReasons.record.otherRegion', { region: replica.id }))
      this.#replicas.set(regionId, replica)
      this.#ranges.add(regionId, replica.range)
    }
    for (const entry of await this.#storage.readAll('deleted')) {
      this.#deletedIncarnations.set(regionIdOf(entry.key, 'deleted'), decodeRecord(entry, decodeIncarnation))
    }
    this.#cachedList = undefined
  }

  find(regionId: number): Replica | undefined {
    return this.#replicas.get(regionId)
  }

  list(): readonly Replica[] {
    this.#cachedList ??= this.all().filter(({ state }) => state !== 'DELETED')
    return this.#cachedList
  }

  all(): readonly Replica[] {
    return [...this.#replicas.values()].sort((left, right) => left.id - right.id)
  }

  /** Whether this incarnation of a replica, or a later one, was deleted. */
  isDeleted(regionId: number, incarnation = 0): boolean {
    return (this.#deletedIncarnations.get(regionId) ?? -1) >= incarnation
  }

  get deletedIds(): readonly number[] {
    return [...this.#deletedIncarnations.keys()]
  }

  isUnknown(regionId: number): boolean {
    return !this.#deletedIncarnations.has(regionId) && !this.#replicas.has(regionId) && !this.#creatingIds.has(regionId)
  }

  regionsIn(range: KeyRange, exceptId: number): readonly Replica[] {
    const reservingIds = [...this.#reservedRanges]
      .filter(([, reservedRange]) => rangesOverlap(range, reservedRange))
      .map(([regionId]) => regionId)
    const regionIds = new Set([...this.#ranges.overlapping(range).map(({ regionId }) => regionId), ...reservingIds])
    return [...regionIds].flatMap((regionId) => (regionId === exceptId ? [] : (this.#replicas.get(regionId) ?? [])))
  }

  reserve(regionId: number, range: KeyRange): void {
    this.#reservedRanges.set(regionId, range)
  }

  release(regionId: number): void {
    this.#reservedRanges.delete(regionId)
  }

  /**
   * Checks that a replica can be created: it does not exist, was not deleted, and overlaps no other.
   * @throws SandboxError DINGODB_ERROR EREGION_DELETED, EREGION_EXIST, EREGION_RANGE_CONFLICT
   */
  checkAddable(regionId: number, range: KeyRange, incarnation = 0): void {
    if (this.isDeleted(regionId, incarnation)) {
      throw dingoError(Errno.EREGION_DELETED, text('storeRequests.wasDeleted', { regionId }), { details: { regionId } })
    }
    if (this.#replicas.has(regionId) || this.#creatingIds.has(regionId)) {
      throw dingoError(Errno.EREGION_EXIST, text('storeRequests.regionExists', { regionId }), { details: { regionId } })
    }
    const conflictsWith = this.#ranges.overlapping(range)[0]?.regionId ?? this.regionsIn(range, regionId)[0]?.id
    if (conflictsWith === undefined) return
    const message = text('storeRequests.overlaps', { regionId, conflictsWith })
    throw dingoError(Errno.EREGION_RANGE_CONFLICT, message, { details: { regionId, conflictsWith } })
  }

  /**
   * Creates and saves the record of a replica, in state NEW.
   * @throws SandboxError the errors of {@link checkAddable}, ENGINE_*
   */
  async add(region: Region, fields: CreationFields = {}): Promise<Replica> {
    const { id } = region
    // A restored replica gets everything from its group, whose snapshot may be older than what the coordinators know.
    const isRestored = (fields.lostBeforeTerm ?? 0) !== 0
    // Until its snapshot arrives, its keys can still belong to a region that was merged into it.
    this.checkAddable(id, isRestored ? PLACEHOLDER_RANGE : region.range, fields.incarnation)
    const isJoining = isRestored || fields.isJoining === true
    const range = isJoining ? PLACEHOLDER_RANGE : region.range
    const replica: Replica = { ...newReplica(region), ...fields, range, isJoining }
    this.#creatingIds.add(id)
    this.#ranges.add(id, range)
    try {
      await this.#writeQueue.run(id, () => this.#saveRecord(replica, fields.lostBeforeTerm))
      this.#replicas.set(id, replica)
      this.#deletedIncarnations.delete(id)
      this.#cachedList = undefined
      return replica
    } catch (thrown) {
      this.#ranges.delete(id, range)
      throw thrown
    } finally {
      this.#creatingIds.delete(id)
    }
  }

  /**
   * Moves a replica to another state.
   * @throws SandboxError DINGODB_ERROR EREGION_STATE if the transition is not allowed, EREGION_NOT_FOUND; ENGINE_*
   */
  updateState(regionId: number, nextState: ReplicaStateName): Promise<void> {
    return this.#modifyReplica(regionId, (replica) => {
      checkTransition(replica, nextState)
      return withState(replica, nextState)
    })
  }

  /**
   * Moves a NEW replica to NORMAL, unless its Raft group has already set its state.
   * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND; ENGINE_*
   */
  finishCreation(regionId: number): Promise<void> {
    return this.#modifyReplica(regionId, (replica) =>
      replica.state === 'NEW' ? withState(replica, 'NORMAL') : replica,
    )
  }

  /**
   * Changes several replicas atomically, after `write` has saved their records; see {@link ReplicaRecords}.
   * @throws the errors of `write`; nothing has changed then
   */
  async update(
    changes: readonly ReplicaChange[],
    write: (records: readonly KeyValue[]) => Promise<void>,
  ): Promise<void> {
    await this.#writeQueue.runAll(
      changes.map(({ id }) => id),
      async () => {
        const changedReplicas = changes.map((change) => {
          const baseReplica = this.#replicas.get(change.id) ?? this.#requireReplica(change.parentId ?? 0)
          return withReplicaChange(baseReplica, change, this.#locatePeer)
        })
        await write(changedReplicas.map(recordOf))
        // Publish all changes synchronously: no request may see one region changed without the other.
        for (const oldReplica of changedReplicas.flatMap(({ id }) => this.#replicas.get(id) ?? [])) {
          this.#ranges.delete(oldReplica.id, oldReplica.range)
        }
        for (const replica of changedReplicas) {
          this.#publish(replica)
          this.#reservedRanges.delete(replica.id)
          this.#ranges.add(replica.id, replica.range)
        }
        this.#cachedList = undefined
      },
    )
  }

  /**
   * Forbids or allows splits, merges and changes of peers.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND; ENGINE_*
   */
  updateDisableChange(regionId: number, isChangeDisabled: boolean): Promise<void> {
    return this.#modifyReplica(regionId, (replica) => ({ ...replica, isChangeDisabled }))
  }

  /** Sets the leader of a region, in memory only. 0 means unknown. */
  setLeader(regionId: number, leaderStoreId: number): void {
    const replica: { leaderStoreId: number } | undefined = this.#replicas.get(regionId)
    if (replica !== undefined) replica.leaderStoreId = leaderStoreId
  }

  /**
   * Removes the record of a replica, and remembers that it was deleted.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_STATE if the region may still be served, EREGION_NOT_FOUND; ENGINE_*
   */
  remove(regionId: number): Promise<void> {
    return this.#writeQueue.run(regionId, async () => {
      const replica = this.#requireReplica(regionId)
      const { state, incarnation } = replica
      if (!removableStates.has(state)) {
        throw dingoError(Errno.EREGION_STATE, text('storeRequests.cannotRemove', { regionId, state }), {
          details: { regionId, state },
        })
      }
      await this.#storage.write([
        ...recordKeysOf(regionId),
        { key: storeMetaKey('deleted', regionId), value: encodeReplica(replica) },
      ])
      this.#unlist(replica)
      this.#deletedIncarnations.set(regionId, incarnation)
    })
  }

  /**
   * Removes a closed replica as if its disk had been lost, so that it can be restored. No other region can take its keys
   * while `deleteData` runs.
   * @throws the errors of `deleteData`; SandboxError ENGINE_*
   */
  discard(regionId: number, deleteData: (replica: Replica) => Promise<void>): Promise<void> {
    return this.#writeQueue.run(regionId, async () => {
      const replica = this.#replicas.get(regionId)
      if (replica === undefined) return
      await deleteData(replica)
      await this.#storage.write(recordKeysOf(regionId))
      this.#unlist(replica)
    })
  }

  #unlist({ id, range }: Replica): void {
    this.#replicas.delete(id)
    this.#ranges.delete(id, range)
    this.#reservedRanges.delete(id)
    this.#cachedList = undefined
  }

  /** Remembers the deletion of a replica that this store does not have, as {@link remove} does. @throws SandboxError ENGINE_* */
  async recordDeletion(regionId: number, incarnation: number): Promise<void> {
    if (this.#deletedIncarnations.has(regionId) || this.#replicas.has(regionId)) return
    await this.#storage.write([
      { key: storeMetaKey('deleted', regionId), value: encodeDeletion(regionId, incarnation) },
    ])
    this.#deletedIncarnations.set(regionId, incarnation)
  }

  /**
   * Removes the deletion records of regions, which then count as unknown again.
   * @throws SandboxError ENGINE_*
   */
  async forgetDeleted(regionIds: readonly number[]): Promise<void> {
    await this.#storage.write(regionIds.map((regionId) => ({ key: storeMetaKey('deleted', regionId) })))
    for (const regionId of regionIds) this.#deletedIncarnations.delete(regionId)
  }

  idle(): Promise<void> {
    return this.#writeQueue.idle()
  }

  /** Saves and then publishes a changed copy. `change` must keep the range; returning its argument changes nothing. */
  #modifyReplica(regionId: number, change: (replica: Replica) => Replica): Promise<void> {
    return this.#writeQueue.run(regionId, async () => {
      const replica = this.#requireReplica(regionId)
      const changedReplica = change(replica)
      if (changedReplica === replica) return
      await this.#saveRecord(changedReplica)
      if (changedReplica.state !== replica.state) this.#cachedList = undefined
      this.#publish(changedReplica)
    })
  }

  /**
   * Updates the replica object in place, because its engine keeps a reference. It keeps the current leader, which may
   * have changed during the write.
   */
  #publish(changedReplica: Replica): void {
    const replica = this.#replicas.get(changedReplica.id)
    if (replica === undefined) this.#replicas.set(changedReplica.id, changedReplica)
    else Object.assign(replica, changedReplica, { leaderStoreId: replica.leaderStoreId })
  }

  #saveRecord(replica: Replica, lostBeforeTerm?: number): Promise<void> {
    const regionId = replica.id
    const changes: Array<{ readonly key: Uint8Array; readonly value?: Uint8Array }> = [recordOf(replica)]
    // A later incarnation of a deleted replica replaces the deletion record.
    if (this.#deletedIncarnations.has(regionId)) changes.push({ key: storeMetaKey('deleted', regionId) })
    if (lostBeforeTerm !== undefined) {
      const value = new TextEncoder().encode(String(lostBeforeTerm))
      changes.push({ key: storeMetaKey('lost', regionId), value })
    }
    return this.#storage.write(changes)
  }

  #requireReplica(regionId: number): Replica {
    const replica = this.#replicas.get(regionId)
    if (replica !== undefined) return replica
    throw dingoError(Errno.EREGION_NOT_FOUND, text('storeRequests.noRegion', { regionId }), { details: { regionId } })
  }
}

const recordOf = (replica: Replica): KeyValue => ({
  key: storeMetaKey('region', replica.id),
  value: encodeReplica(replica),
})

/**
 * Checks that a replica may move from its current state to another.
 * @throws SandboxError DINGODB_ERROR EREGION_STATE
 */
function checkTransition({ id: regionId, state: from }: Replica, to: ReplicaStateName): void {
  if (replicaStateTransitions[from].includes(to)) return
  const allowedStates = replicaStateTransitions[from].join(', ')
  const message = text('storeRequests.stateChange', {
    regionId,
    from,
    to,
    allowedStates: allowedStates === '' ? text('storeRequests.noOtherState') : allowedStates,
  })
  throw dingoError(Errno.EREGION_STATE, message, { details: { regionId, from, to } })
}

const recordKeysOf = (regionId: number) =>
  (['region', 'raft', 'lost'] as const).map((kind) => ({ key: storeMetaKey(kind, regionId) }))
