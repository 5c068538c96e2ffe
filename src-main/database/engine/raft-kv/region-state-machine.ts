import { markCovered } from '#base/coverage-points'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import { membersOf } from '#database/model/peer'
import type { Replica, VersionBounds } from '#database/model/replica'
import type { Entry, EntryId } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import type { ApplyRequest } from '#database/raft/core/model/storage'
import type { AppliedState, StateMachine, StateMachineSnapshot } from '#database/raft/node/state-machine'
import type { CallCause } from '#database/raw-engines/raw-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { stage, stageOfRawWrite, type Tracer } from '#database/tracing/stage'
import { noProbe, type TraceProbe } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { applyCommands, regionRefusalOf, type ApplyTimings, type ApplyResult } from '../apply/apply-commands'
import { decideChange, onlyVersionBounds, decidePeerChange } from '../apply/decide-change'
import {
  discardIncompleteIngests,
  EMPTY_RAFT_RECORD,
  encodeRaftRecord,
  hasIncompleteIngest,
  META_FAMILY,
  readRaftRecord,
  raftRecordKey,
  type RaftRecord,
} from '../apply/raft-record'
import { decodeCommand, type RaftCommand } from '../command/command-codec'
import { dataFamilies } from '../data-families'
import type { EngineListener } from '../engine-listener'
import type { MvccStore } from '../mvcc/mvcc-store'
import { encodeRange } from '../mvcc/version-codec'
import type { ReplicaRecords, ReplicaChange } from '../replica-records'
import { decideRestore, reserveForSnapshot, type RestorePlan } from './decide-restore'
import { jobOfPeerChange, peersAfterChange, peersOf, samePeers } from './peers'
import { damagedSnapshotStream, encodeSnapshot, readExportedRange, readPreamble } from './snapshot-stream'

type ApplyListener = Pick<EngineListener, 'regionsChanged' | 'written' | 'checkReached'>

export interface StateMachineOptions {
  /** The replica's record. The store changes it in place, so it is read again whenever entries are applied. */
  readonly region: Replica
  readonly store: MvccStore
  readonly records: ReplicaRecords
  readonly listener?: ApplyListener | undefined
  readonly probe?: TraceProbe | undefined
  /** The clock that measures {@link ApplyTimings}. Without it, nothing is measured. */
  readonly clock?: Pick<Clock, 'monotonicMs'> | undefined
}

/**
 * The replicated data of a region (StoreStateMachine in dingo-store). Data, applied index and the records of all regions
 * that an entry changes are written in one batch, so they agree after a crash.
 */
export class RegionStateMachine implements StateMachine<ApplyResult> {
  readonly #region: Replica
  readonly #store: MvccStore
  readonly #records: ReplicaRecords
  readonly #listener: ApplyListener
  readonly #probe: TraceProbe
  readonly #clock: Pick<Clock, 'monotonicMs'> | undefined
  readonly #recordKey: Uint8Array
  /**
   * Flushes the raw engine and returns the last entry that is now durable. It is undefined for in-memory engines:
   * flushing one writes everything, so a snapshot of the region is cheaper.
   */
  readonly persist: (() => Promise<EntryId>) | undefined
  #record: RaftRecord
  /** The lowest timestamp that can be read. It is raised before the write that persists it. */
  #safePoint: bigint
  #isBeingReplaced = false
  /**
   * The log index at which the region may last have changed. Stores that hold a part of its former range refuse earlier
   * snapshots.
   */
  #lastChangeIndex: number

  private constructor(options: StateMachineOptions, record: RaftRecord) {
    const { region, store, records, listener = {}, probe = noProbe, clock } = options
    this.#region = region
    this.#store = store
    this.#records = records
    this.#listener = listener
    this.#probe = probe
    this.#clock = clock
    this.#recordKey = raftRecordKey(region.id)
    this.#record = record
    this.#safePoint = record.safePoint
    this.#lastChangeIndex = region.epoch.version > 1 ? record.applied.last.index : 0
    this.persist = store.rawEngine.supports.survivesProcessDeath ? () => this.#flush() : undefined
  }

  /**
   * Loads the applied state of a region from the raw engine.
   * @throws SandboxError the errors of the raw engine
   */
  static async open(options: StateMachineOptions): Promise<RegionStateMachine> {
    const { region, store } = options
    const { rawEngine } = store
    const record = await readRaftRecord(rawEngine, region.id)
    if (!(await hasIncompleteIngest(rawEngine, region))) return new RegionStateMachine(options, record)
    markCovered('a crash has interrupted the restore of a snapshot')
    // Discard a partly restored snapshot. The Raft node restores it again or starts empty.
    await store.replace(() => discardIncompleteIngests(rawEngine, region))
    const machine = new RegionStateMachine(options, EMPTY_RAFT_RECORD)
    machine.#isBeingReplaced = true
    return machine
  }

  get applied(): AppliedState {
    return this.#record.applied
  }

  /** Whether there is no data to read because a snapshot is replacing it. */
  get isBeingReplaced(): boolean {
    return this.#isBeingReplaced
  }

  get snapshotsFrom(): number {
    return this.#lastChangeIndex
  }

  get maxAppliedTs(): bigint {
    return this.#record.maxAppliedTs
  }

  get safePoint(): bigint {
    return this.#safePoint
  }

  get bounds(): VersionBounds {
    return { ...this.#record, safePoint: this.#safePoint }
  }

  /**
   * Writes the effects of committed entries to the raw engine. `RaftLoop` calls it on every replica, in the order of the log.
   * On the leader, each result then answers the write that proposed its entry.
   */
  async onApply({ entries, membership, changeContext }: ApplyRequest): Promise<readonly ApplyResult[]> {
    const commands = entries.map(({ type, data }) =>
      type === 'command' && data.length > 0 ? decodeCommand(data) : undefined,
    )
    const barrierIndex = commands.findIndex((command) => command?.change !== undefined || command?.isConsistencyCheck)
    if (barrierIndex < 0) return this.#applyAndWrite(entries, commands, membership, changeContext)
    // A change of regions is applied alone: earlier commands see the old epoch, later ones the new one.
    // So is a consistency check, whose snapshot must have all earlier commands, and no later one.
    const batchEnd = Math.max(barrierIndex, 1)
    const results = await (barrierIndex === 0
      ? this.#applyAlone(entries[0] as Entry, commands[0] as RaftCommand, membership)
      : this.#applyAndWrite(entries.slice(0, batchEnd), commands.slice(0, batchEnd), membership))
    if (batchEnd === entries.length) return results
    return [...results, ...(await this.onApply({ entries: entries.slice(batchEnd), membership }))]
  }

  async #applyAndWrite(
    entries: readonly Entry[],
    commands: ReadonlyArray<RaftCommand | undefined>,
    membership: Membership,
    changeContext?: Uint8Array,
  ): Promise<readonly ApplyResult[]> {
    const lastEntry = entries.at(-1)
    if (lastEntry === undefined) return []
    const timings = this.#startTimings()
    const terms = entries.map(({ term }) => term)
    const { batch, results, bounds } = await applyCommands(
      commands,
      this.#region,
      this.#store,
      this.#record,
      timings,
      terms,
    )
    const record = { applied: { last: { index: lastEntry.index, term: lastEntry.term }, membership }, ...bounds }
    // A membership change is alone in its batch. One with a job is recorded even if the members stay the same, because
    // it supersedes earlier jobs.
    const jobId = jobOfPeerChange(changeContext)
    const changesPeers =
      lastEntry.type !== 'command' && (jobId > 0 || !samePeers(membersOf(this.#region), peersOf(membership)))
    if (changesPeers) await this.#applyPeerChange(lastEntry, jobId, batch, record)
    else await this.#writeAppliedEntries(entries, batch, record, timings)
    this.#listener.written?.(this.#region.id)
    return results
  }

  async #applyPeerChange(entry: Entry, jobId: number, batch: RawWriteBatch, record: RaftRecord): Promise<void> {
    const before = this.#record.applied.membership
    const after = record.applied.membership
    const [trace] = this.#tracesOf([entry])
    const decide = () => decidePeerChange(this.#region, peersAfterChange(before, after), jobId)
    const change = await stage(trace, 'region.peersChanged', { before, after }, decide)
    await this.#writeReplicaChanges([change], batch, record, [entry])
    this.#listener.regionsChanged?.({ kind: 'changed', regionId: change.id }, trace)
  }

  #applyAlone(entry: Entry, command: RaftCommand, membership: Membership): Promise<readonly ApplyResult[]> {
    if (command.isConsistencyCheck) return this.#applyConsistencyCheck(entry, command, membership)
    return this.#applyRegionChange(entry, command, membership)
  }

  async #applyConsistencyCheck(
    entry: Entry,
    { epoch }: RaftCommand,
    membership: Membership,
  ): Promise<readonly ApplyResult[]> {
    const { index, term } = entry
    const applied = { last: { index, term }, membership }
    await this.#writeAppliedEntries([entry], new RawWriteBatch(), { ...this.#record, applied }, undefined)
    // After a freeze, another region may already write to these keys, on some stores earlier than on others.
    const error = regionRefusalOf(epoch, this.#region)
    if (error !== undefined) return [{ kind: 'refused', error }]
    this.#listener.checkReached?.(this.#region.id, index)
    return [{ kind: 'nothing' }]
  }

  async #applyRegionChange(
    entry: Entry,
    command: RaftCommand,
    membership: Membership,
  ): Promise<readonly ApplyResult[]> {
    const { index, term } = entry
    const region = this.#region
    const applied = { last: { index, term }, membership }
    const context = { region, records: this.#records, bounds: this.#record, members: peersOf(membership), index }
    const { change, epoch } = command
    const [trace] = this.#tracesOf([entry])
    const decision =
      change &&
      (await stage(trace, `region.${change.kind}`, { region, change }, () => decideChange(change, epoch, context)))
    const batch = new RawWriteBatch()
    if (decision === undefined || SandboxError.is(decision)) {
      await this.#writeAppliedEntries([entry], batch, { ...this.#record, applied }, undefined)
      markCovered('a region has changed before a split or merge reaches it')
      return [decision === undefined ? { kind: 'nothing' } : { kind: 'refused', error: decision }]
    }
    const { changes, bounds, childId, deletedRange, event } = decision
    if (childId !== undefined) {
      const childRecord = { ...this.#record, applied: EMPTY_RAFT_RECORD.applied }
      batch.put(raftRecordKey(childId), encodeRaftRecord(childId, childRecord), META_FAMILY)
    }
    if (deletedRange !== undefined) this.#deleteData(batch, deletedRange)
    await this.#writeReplicaChanges(changes, batch, { ...bounds, applied }, [entry])
    this.#safePoint = bounds.safePoint
    this.#lastChangeIndex = index
    this.#listener.regionsChanged?.(event, this.#tracesOf([entry])[0])
    return [{ kind: 'applied', ts: 0n, keyStates: [] }]
  }

  createSnapshot(): Promise<StateMachineSnapshot> {
    const { applied, ...bounds } = this.#record
    const { rawEngine } = this.#store
    const { id: regionId, range, epoch, lastChangeJobId, frozen } = this.#region
    const members = membersOf(this.#region)
    const snapshot = rawEngine.snapshot()
    const columnFamilies = dataFamilies(rawEngine)
    const preamble = { ...bounds, regionId, range, epoch, members, lastChangeJobId, frozen }
    return Promise.resolve({
      applied,
      read: () =>
        encodeSnapshot(preamble, rawEngine.exportRange({ range: encodeRange(range), columnFamilies, snapshot })),
      close: () => snapshot.close(),
    })
  }

  async acceptSnapshot(bytes: AsyncIterable<Uint8Array>): Promise<boolean> {
    const [preamble] = await readPreamble(bytes)
    return reserveForSnapshot(preamble, this.#region, this.#records)
  }

  declineSnapshot(): void {
    this.#records.release(this.#region.id)
  }

  async restoreSnapshot(applied: AppliedState, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const { index } = applied.last
    const [trace] = this.#tracesWithin(index, index)
    await stage(trace, 'snapshot.install', { region: this.#region }, () => this.#restore(applied, bytes))
  }

  async #restore(applied: AppliedState, bytes: AsyncIterable<Uint8Array>): Promise<void> {
    const [preamble, dataOffset] = await readPreamble(bytes)
    const { regionId, safePoint, frozen } = preamble
    const record = { applied, ...onlyVersionBounds(preamble) }
    if (regionId !== this.#region.id) {
      throw damagedSnapshotStream(text('damageReasons.snapshot.otherRegion', { regionId, expected: this.#region.id }))
    }
    // Nothing has changed since the freeze, and another region may have taken the data by now.
    if (frozen !== undefined && this.applied.last.index >= frozen.logIndex) {
      markCovered('a frozen replica already has the data of a snapshot')
      await this.#writeRegionState(new RawWriteBatch(), record)
      return
    }
    // After a crash from here on, the empty record causes another restore.
    this.#isBeingReplaced = true
    this.#safePoint = safePoint
    const restorePlan = decideRestore(preamble, this.#region, this.#records)
    await this.#adoptSnapshotRange(restorePlan)
    const within = encodeRange(this.#region.range)
    await this.#store.replace((rawEngine) =>
      rawEngine.ingestRange(() => readExportedRange(bytes, dataOffset), { within }),
    ) // @stage snapshot.install
    await this.#writeReplicaChanges([restorePlan.afterData], new RawWriteBatch(), record)
    this.#isBeingReplaced = false
    this.#lastChangeIndex = applied.last.index
    this.#listener.regionsChanged?.(restorePlan.event)
  }

  async #adoptSnapshotRange(restorePlan: RestorePlan): Promise<void> {
    const deletions = new RawWriteBatch()
    for (const range of restorePlan.deletedRanges) this.#deleteData(deletions, range)
    await this.#writeReplicaChanges(restorePlan.beforeData, deletions, EMPTY_RAFT_RECORD)
    // The log already begins with this snapshot. If a power loss undid the new range, another replica could claim its keys first.
    await this.#store.rawEngine.sync()
  }

  async #flush(): Promise<EntryId> {
    const { last } = this.#record.applied
    await this.#store.rawEngine.flush()
    return last
  }

  #startTimings(): ApplyTimings | undefined {
    const applyBeganAtMs = this.#clock?.monotonicMs()
    return applyBeganAtMs === undefined ? undefined : { applyBeganMs: applyBeganAtMs, storeWriteMs: 0, appliedMs: 0 }
  }

  #tracesOf(entries: readonly Entry[]): readonly Tracer[] {
    const firstIndex = entries[0]?.index
    return firstIndex === undefined ? [] : this.#tracesWithin(firstIndex, firstIndex + entries.length - 1)
  }

  #tracesWithin(firstIndex: number, lastIndex: number): readonly Tracer[] {
    if (!this.#probe.isOn) return []
    return this.#probe.entries(this.#region.id, firstIndex, lastIndex).map((entry) => ({
      traceId: entry.traceId,
      enter: (name, describe) => this.#probe.enterEntry(entry, name, describe),
    }))
  }

  #deleteData(batch: RawWriteBatch, range: KeyRange): void {
    for (const family of dataFamilies(this.#store.rawEngine)) batch.deleteRange(encodeRange(range), family)
  }

  /** Writes the data of applied entries together with the Raft record, raises the safe point, and measures the write. */
  async #writeAppliedEntries(
    entries: readonly Entry[],
    batch: RawWriteBatch,
    record: RaftRecord,
    timings: ApplyTimings | undefined,
  ): Promise<void> {
    batch.put(this.#recordKey, encodeRaftRecord(this.#region.id, record), META_FAMILY)
    this.#safePoint = record.safePoint
    if (timings !== undefined) timings.storeWriteMs = this.#clock?.monotonicMs() ?? 0
    // `MvccStore` and `ManagedRawEngine` only update caches and check the batch. It next waits in the driver's `write`.
    const write = (cause: CallCause) => this.#store.write(batch, cause) // @stage rawEngine.write
    await stageOfRawWrite(this.#tracesOf(entries), 'rawEngine.write', { batch, entries }, write)
    this.#record = record
    if (timings !== undefined) timings.appliedMs = this.#clock?.monotonicMs() ?? 0
  }

  /** Writes changed replica records in one batch with the applied state. `entries` are for tracing; a snapshot has none. */
  #writeReplicaChanges(
    changes: readonly ReplicaChange[],
    batch: RawWriteBatch,
    record: RaftRecord,
    entries: readonly Entry[] = [],
  ): Promise<void> {
    return this.#records.update(changes, async (records) => {
      for (const { key, value } of records) batch.put(key, value, META_FAMILY)
      await this.#writeRegionState(batch, record, entries)
      // Another region takes over as soon as all stores have reported the freeze, so it must survive a power loss.
      if (changes.some(({ state }) => state === 'MERGING')) await this.#store.rawEngine.sync()
    })
  }

  async #writeRegionState(batch: RawWriteBatch, record: RaftRecord, entries: readonly Entry[] = []): Promise<void> {
    batch.put(this.#recordKey, encodeRaftRecord(this.#region.id, record), META_FAMILY)
    const write = () => this.#store.write(batch) // @stage rawEngine.write:rawWriteRegions
    await stageOfRawWrite(this.#tracesOf(entries), 'rawEngine.write:rawWriteRegions', { batch }, write)
    this.#record = record
  }
}
