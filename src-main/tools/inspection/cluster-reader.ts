import { Budget, MEBIBYTE } from '#base/budget'
import type { Clock } from '#base/env'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { CoordinatorOutage } from '#database/client/common/coordinator-outage'
import { SqlVariables } from '#database/client/sql-variables'
import type { MappedRegion } from '#database/model/mapped-region'
import { NodeNames } from '#database/model/node-names'
import type { RegionEntry } from '#database/model/region'
import type { Store } from '#database/model/store'
import type { ClusterSource } from './cluster-source'
import { capabilitiesOf, type Capabilities } from './common/cluster-kind'
import { incompleteRegionIds, type FolderSource } from './folder-source'
import type { TableNames } from './keys/key-view'
import { withLoadPause } from './load-pause'
import { ReportReducer, type StoreReport } from './metrics/report-reducer'
import { coordinatorListOf, type CoordinatorList } from './nodes/coordinator-list'
import { readStores } from './nodes/read-stores'
import { readFailedEngines, type FailedEngines } from './regions/failed-engines'
import { probeLeaders, haveSameProblems, withElectedLeaders, type LeaderProbeResult } from './regions/probe-leaders'
import { refreshFollowerStatus } from './regions/refresh-follower-status'
import { readRegionMap } from './regions/region-map'
import { storeIdLookup } from './regions/replica-raft'
import { withUnreadRegions } from './regions/unread-regions'
import {
  buildCatalogue,
  rangesOfTables,
  isSqlVectorRegion,
  listedSchemaOf,
  readListedIndexes,
  vectorIndexesOfRegions,
  type Catalogue,
  type CatalogueTable,
  type TableList,
  findTableById,
} from './tables/catalogue'
import { readSqlTables, readUnlistedTables, sqlRetryMs, type SqlTables } from './tables/read-sql-tables'
import { haveSameIndexProblems, refreshIndexes, type IndexSummaries } from './vectors/query-index-states'

/** The minimum time for which the maps are cached. The maps of a large cluster are kept longer; see {@link withLoadPause}. */
const MAPS_TTL_MS = 900
/** The time limit for calls to the coordinators. */
const TIMEOUT_MS = 3_000
/** The minimum cache time for the maps of a remote cluster, which can be large and far away. */
const REMOTE_MAPS_TTL_MS = 4_000
/** This allows for the largest responses over a slow link. */
const REMOTE_TIMEOUT_MS = 120_000
/** A remote cluster's coordinators may be busy with a large response. */
const REMOTE_TABLES_TIMEOUT_MS = 30_000
/** The time in which a store must confirm the regions that it leads. */
const LEADERS_TIMEOUT_MS = 1_000
const REMOTE_LEADERS_TIMEOUT_MS = 2_000
/** The cache time of the stores' reports, which arrive about as often. A new leader or epoch invalidates them. */
const REPORTS_TTL_MS = 3_000
/** The cache time of a large remote cluster's reports. Its stores measure their regions every five minutes. */
const LARGE_REPORTS_TTL_MS = 300_000
/** The delay before large reports are read, so that the first screens get the thread. */
const LARGE_REPORTS_DELAY_MS = 1_000
/** The cache time of the list of coordinators. They do not change, and each reports itself whether it leads. */
const COORDINATORS_TTL_MS = 15_000
/** The cache time of the catalogue. Changes by this program invalidate it at once. */
const TABLES_TTL_MS = 5_000
const TABLES_OF_MAPS_TTL_MS = 15_000
/** How old the catalogue may be when a table is unknown. Another program may have created that table. */
const UNKNOWN_TABLES_TTL_MS = 900
/** The limits for the reports of all stores together: 200,000 regions with three replicas need half of it. */
const REPORTS_LIMITS = { bytes: 512 * MEBIBYTE, entries: 30_000_000 }
const TIME_ZONE_TTL_MS = 60_000
/** The maximum number of regions whose reports fit into one response. */
export const MAX_REGIONS_PER_RESPONSE = 10_000

/** The cluster as the coordinators see it or, with `outage`, as the records of the stores describe it. */
export interface ClusterMaps {
  /** The wall time at which the maps were read. */
  readonly takenAtMs: number
  /** The list of coordinators, which can be up to 15 s older than the other fields. */
  readonly coordinators: CoordinatorList
  /** The stores, sorted by id. */
  readonly stores: readonly Store[]
  /** The regions, sorted by id. */
  readonly regions: readonly MappedRegion[]
  /**
   * The stores' reports by store id, up to 3 s older than the other fields. For a large remote cluster, see
   * {@link ClusterReader.mapsOrLast}.
   */
  readonly reports: Reports
  /** The leaders according to the stores themselves. Undefined for a local cluster while {@link isMapCurrent}. */
  readonly leaders?: LeaderProbeResult | undefined
  /** The index states that the leaders of some vector regions last returned. */
  readonly askedIndexes?: IndexSummaries
  /** The regions whose added Engines have failed, according to their stores. */
  readonly failedEngines?: FailedEngines | undefined
  readonly names: Catalogue
  /** Whether the nodes are those of this program, and not DingoDB's. Default false. */
  readonly ownNodes?: boolean
  /** The number of regions after the first 200,000, which are not read. Default 0. */
  readonly regionsLeftOut?: number
  /** The regions that a user creates, deletes or changes step by step. */
  readonly steppedRegionIds?: ReadonlySet<number> | undefined
  /** The state of the coordinators, set only if these maps come from the stores alone. */
  readonly outage?: CoordinatorOutage | undefined
  /**
   * Set only if these maps come from the folders of stopped nodes. The last leader of a region is then the store from
   * which its rows come, and the set has the regions that are known to lack rows.
   */
  readonly incompleteInFolders?: ReadonlySet<number> | undefined
}

/** The last reports of the stores, by id. If `tooLarge` is set, the remaining reports were not read; with `isPending`, none yet. */
type Reports = ReadonlyMap<number, StoreReport> & { readonly tooLarge?: SandboxError; readonly isPending?: boolean }
const PENDING_REPORTS: Reports = Object.assign(new Map<number, StoreReport>(), { isPending: true })

interface Cached<Value> {
  /** When the request began, by the monotonic clock. */
  readonly atMs: number
  readonly value: Value
}

/** Reads the metadata of one cluster, with caches that all screens share. Every method throws the errors of the client. */
export class ClusterReader {
  readonly source: ClusterSource
  readonly client: ClusterClient
  readonly clock: Clock
  #catalogueCache: Cached<Promise<Catalogue>> | undefined
  #lastCatalogue: Catalogue | undefined
  readonly #namedPartitions = new Map<number, CatalogueTable>()
  #sqlTablesCache: Cached<SqlTables> | undefined
  #timeZoneCache: Cached<string | undefined> | undefined
  /** Tables of regions that the catalogue lacks, with the time at which they were first missed. They are new or dropped. */
  #unlistedSinceMs: ReadonlyMap<number, number> = new Map()
  /** The SQL layer's vector regions in the last map. They name their indexes if the cluster lists no SQL tables. */
  #sqlVectorRegions: readonly RegionEntry[] = []
  #mapsCache: { readonly atMs: number; value: Promise<ClusterMaps>; ttlMs: number } | undefined
  #lastMaps: Cached<ClusterMaps> | undefined
  #coordinatorsCache: Cached<CoordinatorList> | undefined
  /** The cached reports of the stores, with a hash of the regions' leaders and epochs at that time. */
  #reportsCache: (Cached<Reports> & { readonly leadersHash: number }) | undefined
  #isReadingReports = false
  /** Whether the caches were filled from the stores alone. */
  #isFromStores = false
  /** The tables that the coordinators listed last. They keep their columns during an outage. */
  #coordinatorTables: TableList = { schemas: [], tables: [] }
  /** The regions that were read last. During an outage, only these have the regions of stores that are down. */
  #knownRegions: readonly MappedRegion[] = []
  /** The time at which the stores last confirmed each set of leaders, on the monotonic clock. */
  readonly #confirmedAtMs = new WeakMap<LeaderProbeResult, number>()

  constructor(source: ClusterSource, clock: Clock = source.client.clock) {
    this.source = source
    this.client = source.client
    this.clock = clock
  }

  get capabilities(): Capabilities {
    return capabilitiesOf(this.source)
  }

  /** Returns the ids of the regions that the user is changing step by step. */
  steppedRegionIds(): ClusterMaps['steppedRegionIds'] {
    return this.source.kind === 'local' ? this.source.steppedRegionIds?.() : undefined
  }

  /** The names of the nodes for users. It recognises index and document nodes once the maps have been read. */
  get nodeNames(): NodeNames {
    return new NodeNames(this.capabilities.ownNodes, this.#lastMaps?.value.stores)
  }

  /**
   * The tables of the last catalogue, for naming keys without asking the cluster. A table that has named a key stays
   * known after it is dropped, because logs and events still have its keys.
   */
  readonly lastNames: TableNames = {
    tableOfPartition: (partitionId) => this.#lastTableOf(partitionId),
    vectorTableOfPartition: (partitionId) => this.#lastTableOf(partitionId)?.vectors,
  }

  #lastTableOf(partitionId: number): CatalogueTable | undefined {
    const table = this.#lastCatalogue?.tableOfPartition(partitionId)
    if (table !== undefined) this.#namedPartitions.set(partitionId, table)
    return this.#namedPartitions.get(partitionId)
  }

  /** The regions of the last maps, for callers that must not wait for the cluster. */
  get lastRegions(): ClusterMaps['regions'] {
    return this.#lastMaps?.value.regions ?? []
  }

  /** Why the connection to a remote cluster is lost, if it is. Cached maps can still be returned. */
  get connectionError(): SerializedSandboxError | undefined {
    return this.source.kind === 'remote' ? this.source.connectionError : undefined
  }

  get isDisconnected(): boolean {
    return this.connectionError !== undefined
  }

  /** The folders of stopped nodes that are read in place of a cluster, if any. */
  get folders(): FolderSource | undefined {
    return this.source.kind === 'folders' ? this.source.client.folders : undefined
  }

  /** Checks all files of the folders, if there are any. @throws the errors of {@link FolderSource.verify} */
  async verifyFolders(signal?: AbortSignal, onProgress?: (share: number) => void): Promise<void> {
    if (this.folders === undefined) return
    await this.folders.verify(signal, onProgress)
    this.invalidateTables()
  }

  /** The current wall time, or for a saved cluster the time at which it was saved. */
  get nowMs(): number {
    return 'savedAtMs' in this.source ? this.source.savedAtMs : this.clock.wallTimeMs()
  }

  /** Returns the schemas and tables, from the cache if it is not older than `maxAgeMs`. */
  catalogue(maxAgeMs = TABLES_TTL_MS): Promise<Catalogue> {
    this.#followOutage()
    if (this.#isFresh(this.#catalogueCache, maxAgeMs)) return this.#catalogueCache.value
    const cacheEntry = { atMs: this.clock.monotonicMs(), value: this.#readCatalogue() }
    this.#catalogueCache = cacheEntry
    cacheEntry.value.then(
      (value) => {
        this.#lastCatalogue = value
      },
      () => {
        // A failure is not cached, so the next call tries again.
        if (this.#catalogueCache === cacheEntry) this.#catalogueCache = undefined
      },
    )
    return cacheEntry.value
  }

  /** Reads a table from the cluster, bypassing the cache. @throws SandboxError CLIENT_NOT_FOUND */
  freshTable(tableId: number): Promise<CatalogueTable> {
    return findTableById(this, tableId, 0)
  }

  /** Invalidates the cached tables and maps. Call it when this program has created or dropped a table. */
  invalidateTables(): void {
    this.#catalogueCache = undefined
    this.#mapsCache = undefined
  }

  /** Lets the next call read the SQL layer's tables if their last read has failed. Call it when the cause may be gone. */
  retrySqlTables(): void {
    if (this.#sqlTablesCache?.value.error === undefined) return
    this.#sqlTablesCache = { ...this.#sqlTablesCache, atMs: -Infinity }
    this.invalidateTables()
  }

  /** Invalidates all caches except {@link lastNames}, so that the next calls read everything again. */
  invalidateAll(): void {
    this.invalidateTables()
    this.#sqlTablesCache = undefined
    this.#timeZoneCache = undefined
    this.#unlistedSinceMs = new Map()
    this.#sqlVectorRegions = []
    this.#lastMaps = undefined
    this.#coordinatorsCache = undefined
    this.#reportsCache = undefined
  }

  /**
   * Returns maps that are at most about a second old and have all changes by this program. The object stays the same
   * until there is a newer one.
   */
  maps(): Promise<ClusterMaps> {
    this.#followOutage()
    if (this.#isFresh(this.#mapsCache, this.#mapsCache?.ttlMs ?? 0)) return this.#mapsCache.value
    const startedMs = this.clock.monotonicMs()
    const reading = withLoadPause(this.client, () => this.#readMaps())
    const cacheEntry = { atMs: startedMs, value: reading.then(({ result }) => result), ttlMs: Infinity }
    this.#mapsCache = cacheEntry
    reading.then(
      ({ result: value, pauseMs }) => {
        const elapsedMs = this.clock.monotonicMs() - startedMs
        const minTtlMs = !this.capabilities.hosted ? REMOTE_MAPS_TTL_MS : MAPS_TTL_MS
        cacheEntry.ttlMs = elapsedMs + Math.max(minTtlMs, pauseMs)
        if (this.#mapsCache === cacheEntry) this.#lastMaps = { atMs: startedMs, value }
      },
      () => {
        if (this.#mapsCache === cacheEntry) this.#mapsCache = undefined
      },
    )
    return cacheEntry.value
  }

  /**
   * Reads the maps for the screens. If the coordinators do not answer, returns the last maps and the error. Also reads
   * the reports of a large remote cluster, in the background: they are missing at first, and up to five minutes old.
   *
   *
   * @param options.forVerdict also checks that the leaders are still the same, see {@link withCurrentLeaders}
   * @throws if there are no maps
   */
  async mapsOrLast({ forVerdict = false } = {}): Promise<{
    readonly maps: ClusterMaps
    readonly error: SandboxError | undefined
  }> {
    try {
      const cachedMaps = await this.maps()
      const maps = forVerdict ? await this.withCurrentLeaders(cachedMaps) : cachedMaps
      if (this.#isLarge(maps.regions)) this.#refreshLargeReports(maps)
      return { maps, error: undefined }
    } catch (thrown) {
      if (this.#lastMaps === undefined) throw thrown
      return { maps: this.#lastMaps.value, error: SandboxError.from(thrown) }
    }
  }

  /** Reads the reports of a large remote cluster, which {@link maps} lacks until then. */
  async readPendingReports(): Promise<void> {
    const { stores, regions, reports } = await this.maps()
    if (reports.isPending === true) await this.#addReportsToMaps(await this.#readReports(stores, regions))
  }

  /**
   * Asks the stores again who leads and whether their indexes work, which costs much less than reading the maps. Call
   * it before judging health, because the maps of a large cluster can be a minute old. It reads new maps only if other
   * regions have problems now.
   */
  async withCurrentLeaders(maps: ClusterMaps): Promise<ClusterMaps> {
    const { leaders } = maps
    if (leaders === undefined || !this.capabilities.live) return maps
    if (this.clock.monotonicMs() - (this.#confirmedAtMs.get(leaders) ?? -Infinity) < MAPS_TTL_MS) return maps
    const [currentLeaders, currentIndexes] = await Promise.all([
      this.askLeaders(maps.stores, maps.regions),
      refreshIndexes(this.client, maps),
    ])
    if (haveSameProblems(leaders, currentLeaders) && haveSameIndexProblems(maps.askedIndexes, currentIndexes)) {
      this.#confirmedAtMs.set(leaders, this.clock.monotonicMs())
      return maps
    }
    // In the old map, a region that was merged or dropped meanwhile seems to have no leader.
    this.#mapsCache = undefined
    return this.maps()
  }

  /** Asks the stores which of these regions they lead. Never rejects. */
  async askLeaders(stores: readonly Store[], regions: readonly MappedRegion[]) {
    const timeoutMs = !this.capabilities.hosted ? REMOTE_LEADERS_TIMEOUT_MS : LEADERS_TIMEOUT_MS
    // A large saved cluster skips the followers, because it would decode the Raft states of all replicas.
    const withFollowers = this.capabilities.live || !this.#isLarge(regions)
    const leaders = await probeLeaders(this.client, this.clock, { stores, regions, withFollowers, timeoutMs })
    this.#confirmedAtMs.set(leaders, this.clock.monotonicMs())
    return leaders
  }

  /** Invalidates the caches if the client has changed between the coordinators and the stores. */
  #followOutage(): void {
    const isFromStores = this.client.outage !== undefined
    if (isFromStores !== this.#isFromStores) {
      this.#isFromStores = isFromStores
      this.invalidateTables()
      this.retrySqlTables()
      this.#coordinatorsCache = undefined
      this.#reportsCache = undefined
    }
  }

  get #timeoutMs(): number {
    return this.#timeoutOr(!this.capabilities.hosted ? REMOTE_TIMEOUT_MS : TIMEOUT_MS)
  }

  #timeoutOr(defaultMs: number): number {
    return this.source.readTimeoutMs ?? defaultMs
  }

  #isFresh<Value>(cached: Cached<Value> | undefined, ttlMs: number): cached is Cached<Value> {
    if (cached === undefined) return false
    return !this.capabilities.live || this.clock.monotonicMs() - cached.atMs < ttlMs
  }

  async #readMaps(): Promise<ClusterMaps> {
    const options = { timeoutMs: this.#timeoutMs }
    const outageAtStart = this.client.outage
    let regionsLeftOut = 0
    const onLeftOut = (count: number) => (regionsLeftOut = count)
    const [coordinators, stores, names] = await Promise.all([
      this.#readCoordinators(),
      readStores(this.client, this.nowMs, options),
      this.catalogue(TABLES_OF_MAPS_TTL_MS),
    ])
    // Read the region map last: on a slow link, the other calls would wait for its large response and time out.
    const found = await readRegionMap(this.client, { ...options, onLeftOut })
    const outage = this.client.outage ?? outageAtStart
    const mapped = outage === undefined ? found : withUnreadRegions(found, this.#knownRegions, stores, outage)
    this.#knownRegions = mapped
    const { folders } = this
    const needsNoProbe = folders !== undefined || (this.capabilities.hosted && isMapCurrent(stores, mapped))
    const leaders = needsNoProbe ? undefined : await this.askLeaders(stores, mapped)
    const regions = leaders === undefined ? mapped : withElectedLeaders(mapped, leaders)
    const cacheEntry = this.#reportsCache?.value ?? PENDING_REPORTS
    const coordinatorReports = this.#isLarge(regions) ? cacheEntry : await this.#readReports(stores, regions)
    const reports = !this.capabilities.hosted
      ? coordinatorReports
      : await refreshFollowerStatus(this.client, stores, coordinatorReports, { timeoutMs: LEADERS_TIMEOUT_MS })
    const askedIndexes = await refreshIndexes(this.client, { stores, regions, reports })
    const failedEngines = folders
      ? undefined
      : await readFailedEngines(this.client, stores, regions, LEADERS_TIMEOUT_MS)
    const previousVectorRegionCount = this.#sqlVectorRegions.length
    this.#sqlVectorRegions = regions.map(({ entry }) => entry).filter(isSqlVectorRegion)
    let current = previousVectorRegionCount === this.#sqlVectorRegions.length ? names : await this.catalogue(0)
    const nowMs = this.clock.monotonicMs()
    const missing = [...missingTables(current, regions)]
    this.#unlistedSinceMs = new Map(missing.map((tableId) => [tableId, this.#unlistedSinceMs.get(tableId) ?? nowMs]))
    // A missing table may be new. Reread the catalogue until it is clearly newer than the first miss.
    const mayBeNew = (sinceMs: number) => (this.#catalogueCache?.atMs ?? -Infinity) < sinceMs + UNKNOWN_TABLES_TTL_MS
    if ([...this.#unlistedSinceMs.values()].some(mayBeNew)) current = await this.catalogue(UNKNOWN_TABLES_TTL_MS)
    return {
      takenAtMs: this.nowMs,
      coordinators,
      stores,
      regions,
      reports,
      leaders,
      askedIndexes,
      failedEngines,
      names: current,
      ownNodes: this.capabilities.ownNodes,
      regionsLeftOut,
      steppedRegionIds: this.steppedRegionIds(),
      outage: this.client.outage ?? outage,
      incompleteInFolders: folders && incompleteRegionIds(folders),
    }
  }

  async #readCoordinators(): Promise<CoordinatorList> {
    if (this.#isFresh(this.#coordinatorsCache, COORDINATORS_TTL_MS)) return this.#coordinatorsCache.value
    const atMs = this.clock.monotonicMs()
    const value = coordinatorListOf(await this.client.inspection.coordinatorMap({ timeoutMs: this.#timeoutMs }))
    this.#coordinatorsCache = { atMs, value }
    return value
  }

  async #readCatalogue(): Promise<Catalogue> {
    const isFromStores = (this.client.outage ?? this.folders) !== undefined
    // In this order, an outage of the coordinators is not remembered as a failure of the SQL layer's stores.
    const coordinatorTables = await this.#readCoordinatorTables()
    const sql = await this.#readSqlTables(coordinatorTables)
    const hasSqlTables = sql.list.tables.length > 0
    const timeZone = this.source.timeZone ?? (hasSqlTables ? await this.#readTimeZone() : undefined) ?? 'UTC'
    // If there is a list of SQL tables, ignore the regions: they outlive dropped tables, and would bring those back.
    const regions = hasSqlTables ? [] : this.#sqlVectorRegions
    const unlistedTables = isFromStores
      ? await readUnlistedTables(this.client, [coordinatorTables, sql.list], this.#timeoutMs)
      : vectorIndexesOfRegions(regions, coordinatorTables)
    const catalogue = buildCatalogue([coordinatorTables, sql.list, unlistedTables], timeZone, {
      unreadableEntries: sql.versionedCatalogue?.catalogue.unreadableEntries ?? 0,
      sqlError: sql.error,
      indexError: coordinatorTables.indexError,
    })
    this.folders?.addTableRanges(rangesOfTables(catalogue.tables.filter(({ source }) => source !== 'regions')))
    return catalogue
  }

  /** Lists the coordinators' tables. From the stores alone, it returns those that were listed last, if any. */
  async #readCoordinatorTables(): Promise<TableList> {
    if (this.client.outage !== undefined) return this.#coordinatorTables
    const options = !this.capabilities.hosted ? { timeoutMs: this.#timeoutOr(REMOTE_TABLES_TIMEOUT_MS) } : {}
    const [tables, schemas] = await Promise.all([this.client.tables.list(options), this.client.tables.schemas(options)])
    const indexes = schemas.some(({ hasIndexes }) => hasIndexes)
      ? await readListedIndexes(this.client, options)
      : undefined
    const listedTables = [...tables, ...(indexes?.documentIndexes ?? [])]
    const list: TableList = {
      schemas: schemas.map(listedSchemaOf),
      tables: listedTables.map((table) => ({ ...table, source: 'coordinator', indexes: [] })),
      vectorTables: indexes?.vectorTables ?? [],
      indexError: indexes?.error,
    }
    this.#coordinatorTables = list
    return list
  }

  async #readSqlTables(coordinatorTables: TableList): Promise<SqlTables> {
    const last = this.#sqlTablesCache
    if (last !== undefined && this.clock.monotonicMs() - last.atMs < sqlRetryMs(last.value)) return last.value
    const timeouts = { tablesMs: this.#timeoutOr(TIMEOUT_MS), regionsMs: this.#timeoutMs }
    const value = await readSqlTables(this.client, coordinatorTables, last?.value.versionedCatalogue, timeouts)
    this.#sqlTablesCache = { atMs: this.clock.monotonicMs(), value }
    return value
  }

  /** Returns the time zone of the SQL layer, or undefined if it is unknown. */
  async #readTimeZone(): Promise<string | undefined> {
    const cacheEntry = this.#timeZoneCache
    const cachedTimeZone = cacheEntry?.value
    if (this.#isFresh(cacheEntry, TIME_ZONE_TTL_MS)) return cachedTimeZone
    const atMs = this.clock.monotonicMs()
    const timeoutMs = this.#timeoutOr(TIMEOUT_MS)
    const value = await this.client
      .open(SqlVariables)
      .timeZone({ timeoutMs })
      .catch(() => cachedTimeZone)
    this.#timeZoneCache = { atMs, value }
    return value
  }

  /** Whether this is a remote cluster so large that reading its reports takes longer than everything else. */
  #isLarge(regions: readonly MappedRegion[]): boolean {
    return !this.capabilities.hosted && regions.length > MAX_REGIONS_PER_RESPONSE
  }

  #refreshLargeReports({ stores, regions }: ClusterMaps): void {
    if (this.#isReadingReports || this.#isFresh(this.#reportsCache, LARGE_REPORTS_TTL_MS)) return
    this.#isReadingReports = true
    this.clock
      .sleep(LARGE_REPORTS_DELAY_MS)
      .then(() => this.#readReports(stores, regions))
      .then((reports) => this.#addReportsToMaps(reports))
      // The next maps try again.
      .catch(() => undefined)
      .finally(() => (this.#isReadingReports = false))
  }

  async #addReportsToMaps(reports: Reports): Promise<void> {
    const cacheEntry = this.#mapsCache
    if (cacheEntry === undefined) return
    const maps = { ...(await cacheEntry.value), reports }
    cacheEntry.value = Promise.resolve(maps)
    if (this.#mapsCache === cacheEntry) this.#lastMaps = { atMs: cacheEntry.atMs, value: maps }
  }

  /** Returns the stores' reports, from the cache if possible. In large clusters, it reads one store at a time to save memory. */
  async #readReports(stores: readonly Store[], regions: readonly MappedRegion[]): Promise<Reports> {
    let leadersHash = 0
    const leaderIdsByRegion = new Map<number, number | undefined>()
    for (const { entry, status } of regions) {
      leaderIdsByRegion.set(entry.id, status.lastLeaderId)
      leadersHash = (Math.imul(leadersHash, 31) + entry.id) | 0
      leadersHash = (Math.imul(leadersHash, 31) + (status.lastLeaderId ?? 0)) | 0
      // Hash the epochs, too, or cached reports could have other epochs than the new map.
      leadersHash = (Math.imul(leadersHash, 31) + entry.epoch.confVersion + entry.epoch.version) | 0
    }
    const cacheEntry = this.#reportsCache
    if (cacheEntry?.leadersHash === leadersHash && this.#isFresh(cacheEntry, REPORTS_TTL_MS)) return cacheEntry.value
    const atMs = this.clock.monotonicMs()
    const value: Map<number, StoreReport> & { tooLarge?: SandboxError } = new Map()
    const reducer = new ReportReducer(leaderIdsByRegion, storeIdLookup(stores))
    const options = {
      timeoutMs: this.#timeoutMs,
      onSlice: reducer.onSlice,
      budget: new Budget('reports', REPORTS_LIMITS),
    }
    const knownStoreIds = new Set(stores.map(({ id }) => id))
    const storeIds = regions.length <= MAX_REGIONS_PER_RESPONSE ? [undefined] : [...knownStoreIds]
    try {
      for (const storeId of storeIds) {
        for (const metrics of await this.client.inspection.storeMetrics(storeId, options)) {
          const report = reducer.reduce(metrics)
          // Ignore unknown stores, because each response could name thousands of them.
          if (storeId === undefined || knownStoreIds.has(report.storeId)) value.set(report.storeId, report)
        }
      }
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'CLIENT_TOO_LARGE')) throw thrown
      value.tooLarge = thrown
    }
    this.#reportsCache = { atMs, value, leadersHash }
    return value
  }
}

/**
 * Whether the map of a local cluster has the real leaders. Its stores report each change at once, but only while the
 * coordinators hear them: a store that is cut off stays in the map as the leader.
 */
const isMapCurrent = (stores: readonly Store[], regions: readonly MappedRegion[]): boolean =>
  stores.every(({ state, isUnheard }) => state === 'STORE_NORMAL' && isUnheard !== true) &&
  regions.every(({ entry, status }) => status.lastLeaderId !== undefined || entry.state !== 'REGION_NORMAL')

/** Returns the ids of the tables that regions belong to, but that the catalogue lacks. */
function missingTables(catalogue: Catalogue, regions: readonly MappedRegion[]): ReadonlySet<number> {
  const tableIds = new Set(regions.map(({ entry }) => entry.tableId || entry.indexId))
  return new Set([...tableIds].filter((tableId) => tableId > 0 && catalogue.table(tableId) === undefined))
}
