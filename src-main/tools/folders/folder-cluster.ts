// Joins the folders of some nodes to one cluster: it finds out which store each folder is, refuses folders of different
// clusters, and keeps a list of the damage that reads have met.

import { compareBytes, keyAfter } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { getOrInsert, groupBy, lowerBound } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import { addressOf } from '#database/client/regions/region-route'
import { decodeLock, decodeWrite, transactionFamilies } from '#database/engine/transactions/transaction-records'
import { intersectRanges, rangeContains, type KeyRange } from '#database/model/key-range'
import type { Region } from '#database/model/region'
import type { FileDamage } from '#database/raw-engines/native-files/stored-database'
import { lenient } from '#database/rpc/messages/lenient'
import { regionOf } from '#database/rpc/messages/region'
import type { Text } from '#locales/text'
import { english, text } from '#locales/tools/text'
import { RegionState, type RegionDefinition } from '#proto/dingodb/common_pb'
import type { RegionCmd } from '#proto/dingodb/coordinator_pb'
import { Op, type LockInfo } from '#proto/dingodb/store_pb'
import { EntryKind } from '#proto/sandbox/inspection_pb'
import { adviceForUnreadable } from '../inspection/comparison/check-folder-read'
import type { FolderDamage, FolderSource, FolderView, MissingRows } from '../inspection/folder-source'
import {
  addPart,
  appliedIndexOf,
  chooseReplicas,
  hasKeys,
  type FolderReplica,
  type KeyPart,
  type StoreFolder,
} from './choose-replicas'
import type { NodeFolder } from './node-folder'
import { readCoordinatorRecords, readStoreRecords, type CoordinatorRecords, type StoreRecords } from './stored-records'
import { affectsRows, missingRowsOf, storedPairs } from './stored-rows'

const MAX_MET_LOCKS = 20
const lenientRegionOf = lenient(regionOf)
const rowFamilies: readonly string[] = ['default', ...Object.values(transactionFamilies)]
const statesInUse: ReadonlySet<RegionState> = new Set([
  RegionState.REGION_NORMAL,
  RegionState.REGION_SPLITTING,
  RegionState.REGION_MERGING,
])

/** The folders of a cluster. */
export class FolderCluster implements FolderSource {
  readonly nodeFolders: readonly NodeFolder[]
  readonly stores: StoreFolder[] = []
  /** The metadata of the coordinator that has applied the most entries. */
  metadata: CoordinatorRecords | undefined
  /** The replicas in all folders, without those of tables that the coordinator has dropped. */
  readonly replicas: FolderReplica[] = []
  /** The source of each known key, in the order of keys. */
  parts: KeyPart[] = []
  isVerified = false
  readonly #change = new AbortController()
  readonly changed = this.#change.signal
  readonly pathsWithoutLogs = new Set<string>()
  readonly metLocks: LockInfo[] = []
  readonly #damage = new Map<string, Promise<FolderDamage>>()
  readonly #foundDamage: FolderDamage[] = []
  readonly #skipped = new Map<string, MissingRows>()
  readonly #torn = new Map<string, Text>()
  readonly #outcomes = new Map<bigint, Promise<'committed' | 'rolled-back' | undefined>>()

  private constructor(folders: readonly NodeFolder[]) {
    this.nodeFolders = folders
  }

  /**
   * Reads the records of some folders, and none of their rows.
   * @param unreadable why other nodes of a workspace are left out
   * @throws SandboxError FOLDERS_DIFFER, and the errors of `NodeFolder`
   */
  static async open(folders: readonly NodeFolder[], unreadable: readonly Text[]): Promise<FolderCluster> {
    const cluster = new FolderCluster(folders)
    const damage = folders.flatMap((folder) => folder.damage.map((each) => ({ folder, each })))
    const facts = new SharedFacts()
    for (const folder of folders) {
      const onDamage = (each: FileDamage) => damage.push({ folder, each })
      facts.add(folder, 'program', folder.own === undefined ? 'DingoDB' : 'own')
      if (folder.own?.clusterId !== undefined) facts.add(folder, 'cluster', folder.own.clusterId)
      if (folder.role === 'store') cluster.#addStore(folder, await readStoreRecords(folder, onDamage), facts)
      else cluster.#addCoordinator(folder, await readCoordinatorRecords(folder, onDamage), facts)
    }
    const { metadata } = cluster
    for (const store of cluster.stores) cluster.#expectKnownPeer(store)
    for (const store of cluster.stores)
      for (const record of store.records.regions) {
        const { definition } = record
        if (definition === undefined || metadata?.droppedTableIds.has(definition.tableId) === true) continue
        const region = lenientRegionOf(definition)
        const canTie = cluster.stores.length > 1 && store.folder.own === undefined
        const log = canTie ? await store.folder.logs.logOf(region) : undefined
        cluster.replicas.push({ store, record, region, lastIndex: log?.lastIndex })
      }
    cluster.parts = chooseReplicas(cluster.replicas, cluster.listedRegions)
    for (const { folder, each } of damage) await cluster.#record(folder, each)
    for (const reason of unreadable)
      cluster.#foundDamage.push({ reason, loses: 'nothing', regionIds: [], missingRows: [] })
    return cluster
  }

  /** The coordinator's regions that have keys. */
  get listedRegions(): readonly Region[] {
    return (this.metadata?.regions ?? []).flatMap(({ definition, state }) =>
      definition !== undefined && statesInUse.has(state) ? lenientRegionOf(definition) : [],
    )
  }

  get folders(): readonly FolderView[] {
    return this.nodeFolders.map((folder) => {
      const nodeId = this.stores.find((store) => store.folder === folder)?.id ?? folder.own?.nodeId
      return { path: folder.path, role: folder.role, nodeId }
    })
  }

  get hasCoordinator(): boolean {
    return this.metadata !== undefined
  }

  get damage(): readonly FolderDamage[] {
    return this.#foundDamage
  }

  get absentRows(): readonly MissingRows[] {
    return this.parts.flatMap((part) => (part.replica === undefined ? absentRowsOf(part, part.reason) : []))
  }

  get skippedRows(): readonly MissingRows[] {
    return [...this.#skipped.values()].sort((left, right) => compareBytes(left.range.start, right.range.start))
  }

  get tornFiles(): readonly Text[] {
    return [...this.#torn.values()]
  }

  addTableRanges(ranges: readonly KeyRange[]): void {
    for (const range of ranges) addPart(this.parts, { range, region: undefined, reason: text('folders.why.absent') })
  }

  /** Returns the parts that overlap a range. */
  partsIn(range: KeyRange): readonly KeyPart[] {
    const first = lowerBound(this.parts, (part) => compareBytes(part.range.end, range.start) <= 0)
    return this.parts.slice(
      first,
      lowerBound(this.parts, (part) => compareBytes(part.range.start, range.end) < 0, first),
    )
  }

  storesOf(ranges: readonly KeyRange[]): readonly number[] {
    const ids = ranges.flatMap((range) => this.partsIn(range)).flatMap(({ replica }) => replica?.store.id ?? [])
    return [...new Set(ids)].sort((left, right) => left - right)
  }

  async regionsBehindLog(ranges: readonly KeyRange[]): Promise<readonly number[]> {
    const ids: number[] = []
    for (const replica of new Set(
      ranges.flatMap((range) => this.partsIn(range)).flatMap((part) => part.replica ?? []),
    )) {
      const {
        store: { folder },
        region,
      } = replica
      // DingoDB saves its applied index too rarely for this.
      const log = folder.own && (await folder.logs.logOf(region))
      for await (const { kind } of log?.entries(Math.max(log.firstIndex, appliedIndexOf(replica) + 1)) ?? []) {
        if (kind !== EntryKind.NORMAL) continue
        ids.push(region.id)
        break
      }
    }
    return ids
  }

  /**
   * Returns the replica for the keys from `range.start` on, and what a read must do at damage: a read of one key fails,
   * and any other is recorded in {@link skippedRows}. It returns undefined if the keys are in no folder.
   * @throws SandboxError FOLDER_ROWS_MISSING
   */
  sourceOf(range: KeyRange) {
    const isOneKey = compareBytes(range.end, keyAfter(range.start)) === 0
    const skip = (missing: MissingRows) => {
      if (isOneKey) throw rowMissingError(missing.reason)
      this.#skipped.set(`${bytesToHex(missing.range.start)} ${bytesToHex(missing.range.end)}`, missing)
    }
    const [part] = this.partsIn(range)
    if (part === undefined) return undefined
    if (part.replica === undefined) return void skip(absentRowsOf(part, part.reason))
    const { store, region } = part.replica
    const onDamage = async (damage: FileDamage) => {
      const { missingRows } = await this.#record(store.folder, damage)
      // A damaged lock does not change which of the commits is the newest.
      if (isOneKey && damage.lost?.family !== transactionFamilies.lock) throw rowMissingError(damage.reason)
      for (const missing of missingRows.filter(({ regionId }) => regionId === region.id))
        this.#skipped.set(`${bytesToHex(missing.range.start)} ${bytesToHex(missing.range.end)}`, missing)
    }
    return { folder: store.folder, region, range: intersectRanges(range, part.range) ?? range, onDamage }
  }

  /** Returns the outcome of a lock's transaction from the records of its primary key, or undefined if they have none. */
  outcomeOf({ lockTs, primaryLock }: LockInfo): Promise<'committed' | 'rolled-back' | undefined> {
    const read = async () => {
      const range = { start: primaryLock, end: keyAfter(primaryLock) }
      // Any replica that has applied the commit proves it.
      const replicas = this.replicas.filter((replica) => rangeContains(replica.region.range, primaryLock))
      for (const { folder } of replicas.map(({ store }) => store)) {
        const onDamage = async (damage: FileDamage) => void (await this.#record(folder, damage))
        for await (const { value } of storedPairs(folder, transactionFamilies.write, range, onDamage)) {
          const { startTs, op } = decodeWrite(value)
          if (startTs === lockTs) return op === Op.Rollback ? 'rolled-back' : 'committed'
        }
      }
      return undefined
    }
    return getOrInsert(this.#outcomes, lockTs, read)
  }

  /** Whether the transaction of a lock that a read has met is known to have committed. */
  async hasCommitted(lock: LockInfo): Promise<boolean> {
    const outcome = await this.outcomeOf(lock)
    const isNew = () => !this.metLocks.some(({ key }) => compareBytes(key, lock.key) === 0)
    if (outcome === undefined && this.metLocks.length < MAX_MET_LOCKS && isNew()) this.metLocks.push(lock)
    return outcome === 'committed'
  }

  async *undecidedLocks(range: KeyRange): AsyncGenerator<LockInfo> {
    for (const part of this.partsIn(range)) {
      const source = part.replica && this.sourceOf(intersectRanges(range, part.range) ?? range)
      if (source === undefined) continue
      for await (const { value } of storedPairs(
        source.folder,
        transactionFamilies.lock,
        source.range,
        source.onDamage,
      )) {
        const lock = decodeLock(value)
        if ((await this.outcomeOf(lock)) === undefined) yield lock
      }
    }
  }

  /** Throws the error of a read again. If it says that a file has changed, it first aborts {@link changed}. */
  readonly noteFailure = (thrown: unknown): never => {
    if (SandboxError.is(thrown, 'FOLDER_CHANGED')) this.#change.abort(thrown)
    throw thrown
  }

  verify(signal?: AbortSignal, onProgress?: (share: number) => void): Promise<void> {
    return this.#verify(signal, onProgress).catch(this.noteFailure)
  }

  async #verify(signal?: AbortSignal, onProgress?: (share: number) => void): Promise<void> {
    const totalBytes = this.nodeFolders.reduce((sum, { database }) => sum + database.tableBytes, 1)
    let readBytes = 0
    const onRead = (bytes: number) => {
      if (signal?.aborted === true) throw new SandboxError('CANCELLED', text('folders.cancelled'))
      onProgress?.(Math.min(1, (readBytes += bytes) / totalBytes))
    }
    for (const folder of this.isVerified ? [] : this.nodeFolders) {
      for (const damage of await folder.database.verify(onRead))
        for (const each of folder.inFamilies(damage)) await this.#record(folder, each)
      if (!(await folder.logs.arePresent())) this.pathsWithoutLogs.add(folder.path)
      const ids = this.#replicasIn(folder).map(({ region }) => region.id)
      for (const { kind, reason, affects } of await folder.logs.verify(() => onRead(0))) {
        if (kind === 'torn') this.#torn.set(english(reason), reason)
        else
          await this.#add(english(reason), () => ({
            reason,
            loses: 'raft',
            regionIds: affects ? ids.filter(affects) : [],
            missingRows: [],
          }))
      }
    }
    await this.expectUnchanged()
    this.isVerified = true
  }

  async expectUnchanged(): Promise<void> {
    for (const { directory } of this.nodeFolders) await directory.expectUnchanged().catch(this.noteFailure)
  }

  #replicasIn(folder: NodeFolder): readonly FolderReplica[] {
    return this.replicas.filter((replica) => replica.store.folder === folder && hasKeys(replica))
  }

  #add(key: string, describe: () => FolderDamage | Promise<FolderDamage>): Promise<FolderDamage> {
    return getOrInsert(this.#damage, key, async () => {
      const described = await describe()
      this.#foundDamage.push(described)
      return described
    })
  }

  /** Adds a damage to the list, once, with the rows that it costs. */
  async #record(folder: NodeFolder, damage: FileDamage): Promise<Pick<FolderDamage, 'missingRows'>> {
    const { kind, reason, lost } = damage
    if (kind === 'torn') {
      this.#torn.set(english(reason), reason)
      return { missingRows: [] }
    }
    const key = [english(reason), lost?.family, lost && bytesToHex(lost.range.start)].join(' ')
    return this.#add(key, async () => {
      if (lost === undefined || !rowFamilies.includes(lost.family))
        return { reason, loses: kind === 'unused' ? 'nothing' : 'writes', regionIds: [], missingRows: [] }
      const regions = this.#replicasIn(folder).flatMap(({ region }) =>
        affectsRows(damage, region.range) ? region : [],
      )
      const missingRows: MissingRows[] = []
      for (const region of regions) missingRows.push(await missingRowsOf(folder, { ...damage, lost }, region))
      return {
        reason,
        loses: regions.length > 0 ? 'rows' : 'nothing',
        regionIds: regions.map(({ id }) => id),
        missingRows,
      }
    })
  }

  #addStore(folder: NodeFolder, records: StoreRecords, facts: SharedFacts): void {
    facts.addRegions(folder, records.regions)
    facts.addCommands(folder, records.commands)
    const id = folder.own?.nodeId ?? storeIdOf(records) ?? this.stores.length + 1
    const twin = this.stores.find((store) => store.id === id)?.folder
    if (twin !== undefined) {
      const errorText = text('folders.sameStore', { one: twin.path, other: folder.path, store: text.node(id) })
      throw new SandboxError('FOLDERS_DIFFER', errorText, { advice: text('folders.openOne') })
    }
    this.stores.push({ id, folder, records })
  }

  /** A coordinator lists all stores of its cluster. It can lack a new one, but not all peers of a store's regions. */
  #expectKnownPeer({ folder, records }: StoreFolder): void {
    const coordinator = this.nodeFolders.find(({ role }) => role === 'coordinator')
    const { stores = [] } = this.metadata ?? {}
    const peers = records.regions.flatMap(({ definition }) => definition?.peers ?? [])
    if (coordinator === undefined || folder.own !== undefined || stores.length === 0 || peers.length === 0) return
    const known = new Set(stores.map(({ id, raftLocation }) => `${id} ${addressOf(raftLocation)}`))
    if (!peers.some(({ storeId, raftLocation }) => known.has(`${storeId} ${addressOf(raftLocation)}`)))
      throw otherClusterError(folder, coordinator, 'stores')
  }

  #addCoordinator(folder: NodeFolder, records: CoordinatorRecords, facts: SharedFacts): void {
    facts.addRegions(folder, records.regions)
    // A command gets the id of its job only when it is sent.
    for (const { id: jobId, tasks } of [...records.jobs, ...records.archivedJobs]) {
      const commands = tasks.flatMap(({ storeOperations }) => storeOperations).flatMap(({ regionCmds }) => regionCmds)
      facts.addCommands(
        folder,
        commands.map((command) => ({ ...command, jobId })),
      )
    }
    if (records.appliedIndex >= (this.metadata?.appliedIndex ?? 0n)) this.metadata = records
  }
}

const absentRowsOf = ({ region, range }: KeyPart, reason: Text): MissingRows => ({
  regionId: region?.id,
  range,
  reason,
})

const otherClusterError = (one: NodeFolder, other: NodeFolder, fact: string): SandboxError =>
  new SandboxError('FOLDERS_DIFFER', text('folders.otherCluster', { one: one.path, other: other.path }), {
    advice: text('folders.openOne'),
    details: { fact },
  })

const rowMissingError = (reason: Text): SandboxError =>
  new SandboxError('FOLDER_ROWS_MISSING', text('folders.rowMissing', { reason }), {
    advice: adviceForUnreadable(reason) ?? text('folders.otherStore'),
  })

/** No record of DingoDB is about the store itself. But its commands are addressed to it, and it is a peer of all its regions. */
function storeIdOf({ commands, regions }: StoreRecords): number | undefined {
  const peerIds = regions.flatMap(({ definition }) => definition?.peers.map(({ storeId }) => storeId) ?? [])
  const everywhere = [...groupBy(peerIds, Number)].filter(([, { length }]) => length === regions.length)
  const addressedId = commands.find(({ storeId }) => storeId > 0n)?.storeId
  return addressedId === undefined ? (everywhere.length === 1 ? everywhere[0]?.[0] : undefined) : Number(addressedId)
}

/** Facts on which all folders of one cluster agree. DingoDB has no id for a cluster, and all begin with the same ids. */
class SharedFacts {
  readonly #known = new Map<string, { readonly folder: NodeFolder; readonly value: string }>()

  /** @throws SandboxError FOLDERS_DIFFER if another folder has given this fact another value */
  add(folder: NodeFolder, name: string, ...values: ReadonlyArray<string | number | bigint>): void {
    const value = values.join(' ')
    const first = getOrInsert(this.#known, name, () => ({ folder, value }))
    if (first.value !== value && first.folder !== folder) throw otherClusterError(first.folder, folder, name)
  }

  addRegions(folder: NodeFolder, regions: ReadonlyArray<{ readonly definition?: RegionDefinition | undefined }>): void {
    for (const { id, tableId, indexId, partId } of regions.flatMap(({ definition }) => definition ?? []))
      this.add(folder, `region ${id}`, tableId, indexId, partId)
  }

  /** All stores get the command that creates a region in the same millisecond or so, and with the same job. */
  addCommands(folder: NodeFolder, commands: readonly RegionCmd[]): void {
    for (const { jobId, regionId, createTimestamp, Request: request, id } of commands) {
      if (jobId === 0n || folder.own !== undefined) continue
      this.add(folder, `command ${id}`, jobId, regionId, createTimestamp)
      if (request.case === 'createRequest') this.#addTime(folder, `job ${jobId}`, createTimestamp)
    }
  }

  #addTime(folder: NodeFolder, name: string, timeMs: bigint): void {
    const knownMs = BigInt(this.#known.get(name)?.value ?? timeMs)
    const isNear = knownMs - timeMs < MAX_JOB_SPREAD_MS && timeMs - knownMs < MAX_JOB_SPREAD_MS
    this.add(folder, name, isNear ? knownMs : timeMs)
  }
}

/** The time within which a coordinator creates all commands of one job. */
const MAX_JOB_SPREAD_MS = 10_000n
