import { clone, create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { encodeRange } from '../../engine/mvcc/version-codec'
import { PLACEHOLDER } from '../../engine/region-change'
import type { RegionRecords, RegionUpdate } from '../../engine/region-update'
import { dingoError } from '../../rpc/dingo-error'
import type { RegionDefinition } from '../../rpc/generated/dingodb/common_pb'
import { RangeSchema, RegionDefinitionSchema, StoreRegionState } from '../../rpc/generated/dingodb/common_pb'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import type { Region } from '../../rpc/generated/dingodb/store_internal_pb'
import { RegionSchema } from '../../rpc/generated/dingodb/store_internal_pb'
import { toNumber } from '../../rpc/int64'
import { peerStateMoves } from '../../rpc/region-moves'
import { wireRangeOf, keyRangeOf } from '../../rpc/messages/region'
import type { KeyValue } from '../../shared/bytes'
import { noBytes } from '../../shared/bytes'
import { rangesOverlap } from '../../shared/model/key-range'
import type { KeyRange } from '../../shared/model/key-range'
import { KeyedQueue } from '../../shared/queues'
import type { StoreRegion, StoreRegions } from '../region/store-region'
import { isPlaceholder, propertiesOf, removableStates, storeRegionStateName } from '../region/store-region'
import type { MetaStorage } from './meta-storage'
import { damagedRecord, decodeRecord, storeMetaKey, regionIdOf } from './meta-storage'
import type { LocatePeer } from './apply-region-update'
import { applyRegionUpdate } from './apply-region-update'
import { TakenRanges } from './taken-ranges'

interface AddRegionOptions {
  /** The job that creates the region. */
  readonly jobId?: number | undefined
  /** Of this replica, see `memberIdOf`. */
  readonly incarnation?: number | undefined
  /** The replica gets keys and members from its group. */
  readonly isJoining?: boolean | undefined
  /** See `EngineRegion`. */
  readonly lostBeforeTerm?: number | undefined
}

/** Replaced in place, because the engine keeps a reference. */
type RegionEntry = { -readonly [Name in keyof StoreRegion]: StoreRegion[Name] } & { encodedRange: KeyRange }

/**
 * Each change is written to `META_REGION_<id>` before it is visible. Keeps the ids of deleted regions until {@link
 * forgetDeleted}, so that a late command cannot create them again. Only a later incarnation may return.
 */
export class StoreRegionMeta implements StoreRegions, RegionRecords {
  readonly #storage: MetaStorage
  readonly #entries = new Map<number, RegionEntry>()
  /** Their first record is being written; ids and ranges are already reserved. */
  readonly #arriving = new Set<number>()
  readonly #taken = new TakenRanges()
  /** For snapshots that are about to be restored. */
  readonly #reserved = new Map<number, KeyRange>()
  /** With the last incarnation that was here. */
  readonly #deleted = new Map<number, number>()
  readonly #locate: LocatePeer
  readonly #writes = new KeyedQueue<number>()
  /** Undefined after a region was added or removed. */
  #listed: readonly StoreRegion[] | undefined

  /** @param locate addresses of other stores, for the records of peers */
  constructor(storage: MetaStorage, locate: LocatePeer = () => ({})) {
    this.#storage = storage
    this.#locate = locate
  }

  /**
   * Reads the replicas from disk. Call it before the other methods.
   *
   * @throws SandboxError STORE_RECORD_DAMAGED, naming the key; ENGINE_*
   */
  async load(): Promise<void> {
    const lostBeforeTerms = new Map<number, number>()
    for (const raw of await this.#storage.readAll('lost')) {
      const term = Number(new TextDecoder().decode(raw.value))
      if (!Number.isSafeInteger(term)) throw damagedRecord(raw.key, 'it has no term')
      lostBeforeTerms.set(regionIdOf(raw.key, 'lost'), term)
    }
    for (const raw of await this.#storage.readAll('region')) {
      const regionId = regionIdOf(raw.key, 'region')
      const entry = decodeRecord(raw, (bytes) =>
        newEntry(fromBinary(RegionSchema, bytes), lostBeforeTerms.get(regionId)),
      )
      if (regionId !== entry.id) throw damagedRecord(raw.key, `it is the record of region ${String(entry.id)}`)
      this.#entries.set(entry.id, entry)
      this.#taken.add(entry.id, entry.range)
    }
    for (const raw of await this.#storage.readAll('deleted')) {
      const { sandbox } = decodeRecord(raw, (bytes) => fromBinary(RegionSchema, bytes))
      this.#deleted.set(regionIdOf(raw.key, 'deleted'), sandbox?.incarnation ?? 0)
    }
    this.#listed = undefined
  }

  find(regionId: number): StoreRegion | undefined {
    return this.#entries.get(regionId)
  }

  list(): readonly StoreRegion[] {
    this.#listed ??= this.all().filter(({ peerState }) => peerState !== StoreRegionState.DELETED)
    return this.#listed
  }

  all(): readonly StoreRegion[] {
    return [...this.#entries.values()].sort((left, right) => left.id - right.id)
  }

  isDeleted(regionId: number): boolean {
    return this.#deleted.has(regionId)
  }

  get deletedIds(): readonly number[] {
    return [...this.#deleted.keys()]
  }

  isUnknown(regionId: number): boolean {
    return !this.#deleted.has(regionId) && !this.#entries.has(regionId) && !this.#arriving.has(regionId)
  }

  regionsIn(range: KeyRange, exceptId: number): readonly StoreRegion[] {
    const reserved = [...this.#reserved]
      .filter(([, taken]) => rangesOverlap(range, taken))
      .map(([regionId]) => regionId)
    const regionIds = new Set([...this.#taken.within(range).map(({ regionId }) => regionId), ...reserved])
    return [...regionIds].flatMap((regionId) => (regionId === exceptId ? [] : (this.#entries.get(regionId) ?? [])))
  }

  reserve(regionId: number, range: KeyRange): void {
    this.#reserved.set(regionId, range)
  }

  release(regionId: number): void {
    this.#reserved.delete(regionId)
  }

  /**
   * Returns the region's range with its keys encoded as they are in the raw engine.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND
   */
  encodedRange(regionId: number): KeyRange {
    return this.#entry(regionId).encodedRange
  }

  /** @throws SandboxError DINGODB_ERROR EREGION_DELETED, EREGION_EXIST, EREGION_RANGE_CONFLICT */
  checkAddable(regionId: number, range: KeyRange, incarnation = 0): void {
    if ((this.#deleted.get(regionId) ?? -1) >= incarnation) {
      const message = `Region ${String(regionId)} was deleted on this store and cannot be created again: use another id.`
      throw dingoError(Errno.EREGION_DELETED, message, { details: { regionId } })
    }
    if (this.#entries.has(regionId) || this.#arriving.has(regionId)) {
      const message = `Region ${String(regionId)} already exists on this store.`
      throw dingoError(Errno.EREGION_EXIST, message, { details: { regionId } })
    }
    const conflictsWith = this.#taken.within(range)[0]?.regionId ?? this.regionsIn(range, regionId)[0]?.id
    if (conflictsWith === undefined) return
    const message = `The range of region ${String(regionId)} overlaps with region ${String(conflictsWith)} on this store: delete that region first, or choose another range.`
    throw dingoError(Errno.EREGION_RANGE_CONFLICT, message, { details: { regionId, conflictsWith } })
  }

  /**
   * The region starts in state NEW.
   *
   * @throws SandboxError the errors of {@link checkAddable}, ENGINE_*
   */
  async add(definition: RegionDefinition, options: AddRegionOptions = {}): Promise<StoreRegion> {
    const { jobId = 0, incarnation = 0, isJoining = false, lostBeforeTerm } = options
    const wanted = keyRangeOf(definition.range ?? { startKey: noBytes, endKey: noBytes })
    // A restored replica gets everything from its group, whose snapshot may be older than what the coordinators know.
    const isRestored = (lostBeforeTerm ?? 0) !== 0
    // Its keys can still belong to a region that was merged into this one: the snapshot ends that.
    this.checkAddable(Number(definition.id), isRestored ? PLACEHOLDER : wanted, incarnation)
    const range = isJoining || isRestored ? PLACEHOLDER : wanted
    const record = create(RegionSchema, {
      id: definition.id,
      definition: { ...clone(RegionDefinitionSchema, definition), range: create(RangeSchema, wireRangeOf(range)) },
      encodeRange: wireRangeOf(isPlaceholder(range) ? range : encodeRange(range)),
      state: StoreRegionState.NEW,
      lastChangeJobId: BigInt(jobId),
      sandbox: { isJoining: isJoining || isRestored, incarnation },
    })
    const entry = newEntry(record, lostBeforeTerm)
    const { id } = entry
    this.#arriving.add(id)
    this.#taken.add(id, range)
    try {
      await this.#writes.run(id, () => this.#write(record, lostBeforeTerm))
      this.#entries.set(id, entry)
      this.#deleted.delete(id)
      this.#listed = undefined
      return entry
    } catch (thrown) {
      this.#taken.delete(id, range)
      throw thrown
    } finally {
      this.#arriving.delete(id)
    }
  }

  /** @throws SandboxError DINGODB_ERROR EREGION_STATE if the change is not allowed, EREGION_NOT_FOUND; ENGINE_* */
  updateState(regionId: number, next: StoreRegionState): Promise<void> {
    return this.#change(regionId, (record) => {
      checkMove(regionId, record.state, next)
      // Their number is the epoch of the state (common.Region.epoch), for which this message has no field.
      record.historyStates.push(record.state)
      record.state = next
    })
  }

  /**
   * Sets NORMAL, unless the group of the replica has set its state already.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND; ENGINE_*
   */
  finishCreation(regionId: number): Promise<void> {
    return this.#change(regionId, (record) => {
      if (record.state !== StoreRegionState.NEW) return false
      record.historyStates.push(record.state)
      record.state = StoreRegionState.NORMAL
      return true
    })
  }

  /**
   * Keeps range, epoch and peers, which change only through Raft, and the engines, which store the data.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND; ENGINE_*
   */
  updateDefinition(regionId: number, definition: RegionDefinition): Promise<void> {
    return this.#change(regionId, (record) => {
      const { id, epoch, range, peers, storeEngine, rawEngine } = record.definition ?? create(RegionDefinitionSchema)
      const kept = { id, peers, storeEngine, rawEngine, ...(epoch && { epoch }), ...(range && { range }) }
      record.definition = Object.assign(clone(RegionDefinitionSchema, definition), kept)
    })
  }

  /**
   * See {@link RegionRecords}.
   *
   * @throws the errors of `write`; nothing has changed then
   */
  async update(
    updates: readonly RegionUpdate[],
    write: (records: readonly KeyValue[]) => Promise<void>,
  ): Promise<void> {
    await this.#writes.runAll(
      updates.map(({ regionId }) => regionId),
      async () => {
        const changed = updates.map((update) => {
          const before = this.#entries.get(update.regionId)
          const record = applyRegionUpdate((before ?? this.#entry(update.parentId ?? 0)).record, update, this.#locate)
          return { before, record }
        })
        await write(changed.map(({ record }) => recordOf(record)))
        // All at once: no request may see one region without the other.
        for (const { before } of changed) if (before !== undefined) this.#taken.delete(before.id, before.range)
        for (const { before, record } of changed) {
          const entry = before ?? newEntry(record, undefined)
          Object.assign(entry, propertiesOf(record))
          this.#entries.set(entry.id, entry)
          this.#reserved.delete(entry.id)
          this.#taken.add(entry.id, entry.range)
        }
        this.#listed = undefined
      },
    )
  }

  /**
   * For splits, merges and changes of peers.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND; ENGINE_*
   */
  updateDisableChange(regionId: number, isDisabled: boolean): Promise<void> {
    return this.#change(regionId, (record) => {
      record.disableChange = isDisabled
    })
  }

  /**
   * Notes the leader of a region, in memory only.
   *
   * @param leaderStoreId 0 if unknown
   */
  setLeader(regionId: number, leaderStoreId: number): void {
    const entry = this.#entries.get(regionId)
    if (entry !== undefined) entry.leaderStoreId = leaderStoreId
  }

  /**
   * Removes the record of a replica, and remembers that it was deleted.
   *
   * @throws SandboxError DINGODB_ERROR EREGION_STATE if the region may still be served, EREGION_NOT_FOUND; ENGINE_*
   */
  remove(regionId: number): Promise<void> {
    return this.#writes.run(regionId, async () => {
      const { record, range } = this.#entry(regionId)
      if (!removableStates.has(record.state)) {
        const message = `Region ${String(regionId)} is ${storeRegionStateName(record.state)}: delete it before removing it.`
        throw dingoError(Errno.EREGION_STATE, message, {
          details: { regionId, state: storeRegionStateName(record.state) },
        })
      }
      await this.#storage.write([
        ...(['region', 'raft', 'lost'] as const).map((kind) => ({ key: storeMetaKey(kind, regionId) })),
        { key: storeMetaKey('deleted', regionId), value: toBinary(RegionSchema, record) },
      ])
      this.#entries.delete(regionId)
      this.#taken.delete(regionId, range)
      this.#reserved.delete(regionId)
      this.#deleted.set(regionId, record.sandbox?.incarnation ?? 0)
      this.#listed = undefined
    })
  }

  /** Remembers the deletion of a replica that this store does not have, as {@link remove} does. @throws SandboxError ENGINE_* */
  async noteDeletion(regionId: number, incarnation: number): Promise<void> {
    if (this.#deleted.has(regionId) || this.#entries.has(regionId)) return
    const record = create(RegionSchema, { id: BigInt(regionId), sandbox: { incarnation } })
    await this.#storage.write([{ key: storeMetaKey('deleted', regionId), value: toBinary(RegionSchema, record) }])
    this.#deleted.set(regionId, incarnation)
  }

  /** @throws SandboxError ENGINE_* */
  async forgetDeleted(regionIds: readonly number[]): Promise<void> {
    await this.#storage.write(regionIds.map((regionId) => ({ key: storeMetaKey('deleted', regionId) })))
    for (const regionId of regionIds) this.#deleted.delete(regionId)
  }

  idle(): Promise<void> {
    return this.#writes.idle()
  }

  /** Writes a changed copy of the record before using it. Does nothing if `change` returns false. */
  #change(regionId: number, change: (record: Region) => unknown): Promise<void> {
    return this.#writes.run(regionId, async () => {
      const entry = this.#entry(regionId)
      const record = clone(RegionSchema, entry.record)
      if (change(record) === false) return
      record.leaderId = BigInt(entry.leaderStoreId)
      await this.#write(record)
      if (record.state !== entry.peerState) this.#listed = undefined
      this.#taken.delete(regionId, entry.range)
      Object.assign(entry, propertiesOf(record))
      this.#taken.add(regionId, entry.range)
    })
  }

  #write(record: Region, lostBeforeTerm?: number): Promise<void> {
    const regionId = Number(record.id)
    const changes: Array<{ readonly key: Uint8Array; readonly value?: Uint8Array }> = [recordOf(record)]
    // A later incarnation has returned.
    if (this.#deleted.has(regionId)) changes.push({ key: storeMetaKey('deleted', regionId) })
    if (lostBeforeTerm !== undefined) {
      const value = new TextEncoder().encode(String(lostBeforeTerm))
      changes.push({ key: storeMetaKey('lost', regionId), value })
    }
    return this.#storage.write(changes)
  }

  #entry(regionId: number): RegionEntry {
    const entry = this.#entries.get(regionId)
    if (entry !== undefined) return entry
    const message = `This store has no region ${String(regionId)}.`
    throw dingoError(Errno.EREGION_NOT_FOUND, message, { details: { regionId } })
  }
}

const recordOf = (record: Region): KeyValue => ({
  key: storeMetaKey('region', Number(record.id)),
  value: toBinary(RegionSchema, record),
})

const newEntry = (record: Region, lostBeforeTerm: number | undefined): RegionEntry => ({
  id: toNumber(record.id, 'The region id'),
  leaderStoreId: 0,
  lostBeforeTerm,
  ...propertiesOf(record),
})

/** @throws SandboxError DINGODB_ERROR EREGION_STATE if the change is not allowed */
function checkMove(regionId: number, from: StoreRegionState, to: StoreRegionState): void {
  if (peerStateMoves[from].includes(to)) return
  const next = peerStateMoves[from].map(storeRegionStateName).join(', ')
  const message = `Region ${String(regionId)} cannot change from ${storeRegionStateName(from)} to ${storeRegionStateName(to)}, only to ${next === '' ? 'no other state' : next}.`
  throw dingoError(Errno.EREGION_STATE, message, {
    details: { regionId, from: storeRegionStateName(from), to: storeRegionStateName(to) },
  })
}
