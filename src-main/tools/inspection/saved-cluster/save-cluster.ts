import { create, toBinary } from '@bufbuild/protobuf'
import { Budget, MEBIBYTE } from '#base/budget'
import { compareBytes, keyAfter, type KeyValue } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { ClusterSnapshot, type SnapshotState } from '#database/client/cluster-snapshot'
import { needsCoordinatorsError } from '#database/client/common/coordinator-outage'
import { isSandboxVersion } from '#database/client/inspection-client'
import { readRaftStatuses } from '#database/client/regions/read-raft-statuses'
import { formatLocation } from '#database/client/regions/region-route'
import { SqlVariables } from '#database/client/sql-variables'
import { isEmptyRange, type KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { MappedRegion } from '#database/model/mapped-region'
import { NodeNames } from '#database/model/node-names'
import type { Region } from '#database/model/region'
import { roleOfReplicas, roleOfStore, type Store } from '#database/model/store'
import { decodeMessage } from '#database/rpc/messages/decode-message'
import { text } from '#locales/tools/text'
import { RegionMapSchema, RegionState, type Region as RegionMessage } from '#proto/dingodb/common_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import { TableDefinitionWithIdSchema } from '#proto/dingodb/meta_pb'
import {
  SavedClusterSchema,
  SavedPairsSchema,
  SavedRangeSchema,
  type SavedRange,
} from '#proto/sandbox/saved_cluster_pb'
import { ClusterReader, MAX_REGIONS_PER_RESPONSE } from '../cluster-reader'
import { checkRead, type ReadCheck } from '../comparison/check-read'
import { mayHavePasswords } from '../keys/passwords'
import { scanPairs } from '../keys/scan-pairs'
import { coordinatorListOf } from '../nodes/coordinator-list'
import { readBackupState, SwitchReader } from '../nodes/read-switches'
import { COORDINATOR_GROUP_ID } from '../overview/read-voters'
import { readRegionMap, RegionMapConverter } from '../regions/region-map'
import { readRecordIds } from '../stores/store-source'
import { readListedIndexes, type Catalogue } from '../tables/catalogue'
import { readCataloguePairs } from '../tables/sql-catalogue'
import { DEFINITIONS_RANGE, decodeCatalogueKey, SCHEMA_VERSIONS_RANGE } from '../tables/sql-catalogue-keys'
import type { LastHour } from '../timeline/common/last-hour'
import { hasVectorIndex } from '../vectors/query-index-states'
import { compressMessage } from './compressed-messages'
import { MAX_FILE_BYTES } from './file-limit'
import { KeyAnonymizer } from './key-anonymizer'
import { redactMessageSync } from './redact-message'
import { ResponseRecorder } from './response-recorder'
import { saveIndexes } from './save-indexes'
import { encodeSavedCluster } from './saved-file'
import { toSavedHour } from './saved-hour'

export interface SaveOptions {
  /** The name that is shown when the cluster is opened. */
  readonly name: string
  /** The number of rows to save from each region, with their values: 0 to `MAX_KEYS_PER_REGION`. */
  readonly keysPerRegion: number
  /** Whether to replace the boundaries of regions by numbers that keep only their order. */
  readonly hideKeys: boolean
  /** Whether to save the rows of DingoDB without comparing its replicas. */
  readonly skipsComparison?: boolean | undefined
  /** The last hour of the cluster, which only the window records. */
  readonly lastHour?: LastHour | undefined
  readonly signal?: AbortSignal | undefined
  /** Receives the name of each part as saving reaches it, such as `store 20001`. */
  readonly onProgress?: ((part: string) => void) | undefined
}

/** The bytes of a saved cluster's file, and the parts that could not be saved. */
export interface SavedFile {
  readonly bytes: Uint8Array
  readonly missing: MissingParts
  /** The comparison of DingoDB's replicas, for the regions whose rows were read to the end. */
  readonly check?: ReadCheck | undefined
}

/** The parts that are missing from the file, because nodes did not answer. */
export interface MissingParts {
  /** The stores that did not report their replicas. */
  readonly storeIds: readonly number[]
  /** The regions whose rows were wanted, but could not be read. */
  readonly regionIds: readonly number[]
  /** Whether the tables of the SQL layer are missing. */
  readonly sqlTables: boolean
}

const MAX_SAMPLE_BYTES = 1024 * 1024
const CONCURRENCY = 8
/** The time limit for all regions of a store. */
const STORE_TIMEOUT_MS = 30_000
/** The time limit for the first call to a node. */
const FIRST_CALL_TIMEOUT_MS = 5_000
/** The time limit for reading the SQL catalogue, whose stores may not answer. */
const CATALOGUE_TIMEOUT_MS = 3_000
/** Reading is retried because a region can disappear between listing and reading it. */
const MAX_STORE_ATTEMPTS = 3
/** The time in which a region gets its new leader, and the number of times that the nodes are read while leaders change. */
const HANDOVER_MS = 2_000
const MAX_ROUNDS = 3
/** The reports that the Stores screen reads besides the records of regions. */
const STORE_REPORTS = [
  DebugType.STORE_METRICS,
  DebugType.STORE_REGION_CHANGE_RECORD,
  DebugType.STORE_REGION_CONTROL_COMMAND,
  DebugType.STORE_RAFT_META,
  DebugType.RAFT_LOG_META,
]
/** Matches the name of the schema that holds the SQL layer's accounts. */
const ACCOUNTS_SCHEMA = /(^|\/)MYSQL$/i

/**
 * Reads the state of a cluster into a file, without keys, values and secrets. Continues if nodes do not answer.
 *
 * @throws SandboxError INVALID_ARGUMENT, CANCELLED; CLIENT_TOO_LARGE if the file could not be opened again; the errors of the client if the coordinators do not answer,
 * and of {@link checkRead}
 */
export async function saveCluster(sourceClient: ClusterClient, clock: Clock, options: SaveOptions): Promise<SavedFile> {
  const { name, keysPerRegion, hideKeys, signal, onProgress = () => undefined } = options
  if (hideKeys && keysPerRegion > 0) {
    throw new SandboxError('INVALID_ARGUMENT', text('sessionErrors.savedOrHidden'))
  }
  const savedAtMs = clock.wallTimeMs()
  if (sourceClient.outage !== undefined) throw needsCoordinatorsError()
  onProgress('regions')
  const needsBoundaries = hideKeys || keysPerRegion > 0
  const known = needsBoundaries ? await readRegionMap(sourceClient, { signal }) : []
  const anonymizer = hideKeys ? await KeyAnonymizer.fromRegions(known, clock) : undefined
  // Reserve 64 MiB of the file for the requests and the boundaries of ranges.
  const budget = new Budget('savedCluster', { bytes: MAX_FILE_BYTES - 64 * MEBIBYTE, entries: 1_000_000 })
  const recorder = new ResponseRecorder(clock, anonymizer, budget)
  const recordingClient = sourceClient.observed((channels) => recorder.wrap(channels))
  // Without the coordinators, the calls below would each wait for their time limits.
  await sourceClient.inspection.coordinatorMap({ signal })
  // Read the version without recording: the rest of that response contains people's names.
  const versionTag = await sourceClient.inspection.versionTag({ signal }).catch(() => '')
  const sqlTimeZone = await sourceClient
    .open(SqlVariables)
    .timeZone({ signal })
    .catch(() => undefined)
  const recordNodes = async () => {
    const { stores, regions, withVectors } = await recordCoordinators(recordingClient, { signal })
    const nodeNames = new NodeNames(isSandboxVersion(versionTag), stores)
    const ledIdsByStore = new Map<number, ReadonlySet<number>>()
    await inParallel(stores, async (store) => {
      onProgress(nodeNames.phrase(store.id))
      const ledRegions = withVectors.filter(({ status }) => status.lastLeaderId === store.id).map(({ entry }) => entry)
      const ledIds = await recordStore(recordingClient, recorder, store, ledRegions, signal)
      if (ledIds !== undefined) ledIdsByStore.set(store.id, new Set(ledIds))
      budget.check()
    })
    const silentStoreIds = stores.map(({ id }) => id).filter((id) => !ledIdsByStore.has(id))
    return { stores, silentStoreIds, unsettledIds: findUnsettledRegions(regions, ledIdsByStore) }
  }
  // The nodes are read one after the other, so a region that changes its leader meanwhile seems to have none.
  let nodes = await recordNodes()
  let lastingIds: ReadonlySet<bigint> = new Set()
  for (let round = 1; round < MAX_ROUNDS && nodes.unsettledIds.some((id) => !lastingIds.has(id)); round++) {
    lastingIds = new Set(nodes.unsettledIds)
    await clock.sleep(HANDOVER_MS, signal)
    nodes = await recordNodes()
  }
  const { stores, silentStoreIds } = nodes
  throwIfCancelled(signal)
  const catalogueRanges = await readCatalogue(sourceClient, anonymizer, clock)
  const ranges = catalogueRanges ?? []
  for (const { pairs } of ranges) budget.take(pairs.length)
  const unreadRanges = catalogueRanges === undefined ? [SCHEMA_VERSIONS_RANGE, DEFINITIONS_RANGE].map(unreadRange) : []
  const unreadRegionIds: number[] = []
  const wholeSamples: Sample[] = []
  let gaps: SnapshotState['gaps']
  if (keysPerRegion > 0) {
    const { names } = await new ClusterReader({ kind: 'local', client: sourceClient }, clock).maps()
    const wanted = known.filter(({ entry }) => roleOfReplicas(entry, stores) === 'store' && maySample(entry, names))
    // Waiting for silent stores again would take long.
    const isSilent = ({ status }: MappedRegion) => silentStoreIds.includes(status.lastLeaderId ?? 0)
    const answering = wanted.filter((region) => !isSilent(region))
    const snapshot = sourceClient.open(ClusterSnapshot, 'list', { ranges: answering.map(({ entry }) => entry.range) })
    await inParallel(wanted, async (region) => {
      const { id, range } = region.entry
      throwIfCancelled(signal)
      onProgress(`keys of region ${id}`)
      const sample = isSilent(region)
        ? undefined
        : await readSample(sourceClient, snapshot, names, range, keysPerRegion, clock).catch(() => undefined)
      budget.take(sample?.saved.pairs.length ?? 0)
      if (sample === undefined) {
        unreadRanges.push(unreadRange(range))
        unreadRegionIds.push(id)
      } else {
        ranges.push(sample.saved)
        if (compareBytes(sample.saved.endKey, range.end) === 0) wholeSamples.push(sample)
      }
    })
    await snapshot.verify({ signal })
    gaps = snapshot.state.gaps
  }
  const wholeRanges = wholeSamples.map(({ saved }) => ({ start: saved.startKey, end: saved.endKey }))
  const check = await checkRead(sourceClient, undefined, wholeRanges, { ...options, gaps })
  // Without the comparison, the file must not claim that no rows follow those that were read.
  for (const { saved, afterLastKey } of check?.outcome === 'incomplete' ? wholeSamples : []) {
    unreadRanges.push(unreadRange({ start: afterLastKey, end: saved.endKey }))
    saved.endKey = afterLastKey
  }
  const bytes = encodeSavedCluster(
    create(SavedClusterSchema, {
      savedAtMs: BigInt(Math.floor(savedAtMs)),
      name,
      versionTag,
      hidesKeys: hideKeys,
      sqlTimeZone: sqlTimeZone ?? '',
      answers: recorder.responses,
      ranges,
      unreadRanges,
      ...(options.lastHour && { lastHour: toSavedHour(options.lastHour) }),
    }),
  )
  const missingIds = { storeIds: silentStoreIds.sort(byNumber), regionIds: unreadRegionIds.sort(byNumber) }
  return { bytes, check, missing: { ...missingIds, sqlTables: catalogueRanges === undefined } }
}

const byNumber = (left: number, right: number) => left - right
const unreadRange = ({ start, end }: KeyRange) => create(SavedRangeSchema, { startKey: start, endKey: end })

function throwIfCancelled(signal: AbortSignal | undefined): void {
  if (signal?.aborted === true) throw new SandboxError('CANCELLED', text('toolErrors.saveCancelled'))
}

/** Makes every coordinator call that screens and commands make, so that its response is recorded. */
async function recordCoordinators(client: ClusterClient, options: { readonly signal: AbortSignal | undefined }) {
  const { inspection, tables } = client
  const coordinatorResponse = await inspection.coordinatorMap(options)
  const stores = await inspection.stores(options)
  const regions = (await inspection.regionMap(options))?.regions ?? []
  await inspection.regionCount(options)
  // Old releases lack these calls, so their errors are ignored.
  const shortCallOptions = { ...options, timeoutMs: FIRST_CALL_TIMEOUT_MS }
  await Promise.allSettled([inspection.clusterState(shortCallOptions), inspection.safePoint(shortCallOptions)])
  const nodes = { coordinators: coordinatorListOf(coordinatorResponse), stores, takenAtMs: 0 }
  await Promise.all([
    new SwitchReader().read(client, nodes, options.signal),
    readBackupState(client, nodes, options.signal),
  ])
  const storeIds = regions.length <= MAX_REGIONS_PER_RESPONSE ? [undefined] : stores.map(({ id }) => id)
  for (const storeId of storeIds) await inspection.storeMetrics(storeId, options)
  await inspection.jobs({ ...options, finished: true })
  await inspection.jobs(options)
  for (const table of await tables.list(options)) await tables.regions(table, options)
  const { vectorTables, documentIndexes } = await readListedIndexes(client, options)
  for (const index of documentIndexes) await tables.regions(index, options)
  for (const table of vectorTables) await client.vectors.regions(table, options)
  await inParallel(coordinatorResponse.coordinatorMap?.coordinators ?? [], async ({ location }) => {
    const node = inspection.node(formatLocation(location))
    const first = { ...options, timeoutMs: FIRST_CALL_TIMEOUT_MS }
    await Promise.allSettled([node.nodeInfo(first), node.raftStatus([COORDINATOR_GROUP_ID], first)])
  })
  const indexRegions = regions.filter(({ definition }) => definition?.indexParameter !== undefined)
  const withVectors = new RegionMapConverter()
    .convert(create(RegionMapSchema, { regions: indexRegions }))
    .filter(({ entry }) => hasVectorIndex(entry, stores) && entry.state === 'REGION_NORMAL')
  return { stores, regions, withVectors }
}

/** Returns the ids of the regions whose stores have all answered, but whose leader in the map is not the only one that claims to lead. */
function findUnsettledRegions(
  regions: readonly RegionMessage[],
  ledIdsByStore: ReadonlyMap<number, ReadonlySet<number>>,
): bigint[] {
  return regions
    .filter(
      ({ state, definition }) =>
        state === RegionState.REGION_NORMAL &&
        definition?.peers.every(({ storeId }) => ledIdsByStore.has(Number(storeId))),
    )
    .filter(({ id, leaderStoreId, definition }) => {
      const claimants = definition?.peers.filter(({ storeId }) => ledIdsByStore.get(Number(storeId))?.has(Number(id)))
      return claimants?.length !== 1 || claimants[0]?.storeId !== leaderStoreId
    })
    .map(({ id }) => id)
}

/** Records a store's responses, including its errors, and returns the ids of the regions that it leads, or undefined if it did not answer. */
async function recordStore(
  client: ClusterClient,
  recorder: ResponseRecorder,
  store: Store,
  ledVectorRegions: readonly Region[],
  signal: AbortSignal | undefined,
): Promise<readonly number[] | undefined> {
  const address = formatLocation(store.serverLocation)
  const node = client.inspection.node(address)
  const options = { signal, timeoutMs: STORE_TIMEOUT_MS }
  try {
    await node.nodeInfo({ signal, timeoutMs: FIRST_CALL_TIMEOUT_MS })
    await saveIndexes(client, recorder, address, ledVectorRegions, options)
    await node.versionTag(roleOfStore(store), options).catch(() => undefined)
    for (const type of STORE_REPORTS) await node.debug(type, [], options).catch(() => undefined)
    for (let attempt = 1; ; attempt += 1) {
      const { ids, leaderIds } = await readRecordIds(node, options)
      try {
        const records = await node.regionInfo(ids, options)
        await node.debug(DebugType.STORE_REGION_META_DETAILS, [], options).catch(() => undefined)
        const statuses = await readRaftStatuses(node, records, options)
        // Only the last answer is kept, so it must have all statuses.
        if (statuses.length < records.length)
          await node.raftStatus(
            statuses.map(({ regionId }) => Number(regionId)),
            options,
          )
        return leaderIds
      } catch (thrown) {
        if (attempt === MAX_STORE_ATTEMPTS) throw thrown
      }
    }
  } catch {
    throwIfCancelled(signal)
    return undefined
  }
}

/** Reads the SQL layer's catalogue. Returns undefined on failure; region names still give the table names. */
async function readCatalogue(
  sourceClient: ClusterClient,
  anonymizer: KeyAnonymizer | undefined,
  clock: Clock,
): Promise<SavedRange[] | undefined> {
  const ranges: SavedRange[] = []
  try {
    for (const range of [SCHEMA_VERSIONS_RANGE, DEFINITIONS_RANGE]) {
      const storedPairs = await readCataloguePairs(sourceClient.transactionalReads, range, CATALOGUE_TIMEOUT_MS)
      const pairs = storedPairs.map(({ key, value }) => ({
        key,
        value: anonymizer === undefined ? value : anonymizeBoundaries(key, value, anonymizer),
      }))
      ranges.push(await packRange(range, pairs, clock))
    }
    return ranges
  } catch {
    return undefined
  }
}

function anonymizeBoundaries(key: Uint8Array, value: Uint8Array, anonymizer: KeyAnonymizer): Uint8Array {
  const field = new TextDecoder().decode(decodeCatalogueKey(key)?.field)
  if (!/^(Table|Index):/.test(field)) return value
  const definition = decodeMessage(TableDefinitionWithIdSchema, value)
  redactMessageSync(TableDefinitionWithIdSchema, definition, anonymizer)
  return toBinary(TableDefinitionWithIdSchema, definition)
}

/**
 * Whether a region's keys may be sampled. The SQL layer's accounts may not, nor may its own data, which can quote
 * statements with passwords.
 */
function maySample({ range, tableId }: Region, catalogue: Catalogue): boolean {
  if (isEmptyRange(range)) return false
  const table = catalogue.table(tableId)
  if (mayHavePasswords(range.start, table)) return false
  return table === undefined ? !isTransactionalKey(range.start) : !ACCOUNTS_SCHEMA.test(table.schema)
}

interface Sample {
  readonly saved: SavedRange
  /** The key after the last pair, or the start of the range if there is none. */
  readonly afterLastKey: Uint8Array
}

/** Reads the first `limit` pairs of a range. If it has more, the saved range ends after the last pair read. */
async function readSample(
  sourceClient: ClusterClient,
  snapshot: ClusterSnapshot,
  catalogue: Catalogue,
  range: KeyRange,
  limit: number,
  clock: Clock,
): Promise<Sample> {
  const pairs: KeyValue[] = []
  let afterLastKey = range.start
  let bytes = 0
  for await (const pair of scanPairs(sourceClient, catalogue, range, {
    snapshot,
    required: [range],
    limit: limit + 1,
    pageSize: limit + 1,
    budget: new Budget('rows'),
  })) {
    if (pairs.length === limit || bytes > MAX_SAMPLE_BYTES) {
      return { saved: await packRange({ start: range.start, end: afterLastKey }, pairs, clock), afterLastKey }
    }
    pairs.push(pair)
    afterLastKey = keyAfter(pair.key)
    bytes += pair.key.length + pair.value.length
  }
  return { saved: await packRange(range, pairs, clock), afterLastKey }
}

async function packRange({ start, end }: KeyRange, pairs: readonly KeyValue[], clock: Clock): Promise<SavedRange> {
  const packedPairs = await compressMessage(SavedPairsSchema, create(SavedPairsSchema, { pairs: [...pairs] }), clock)
  return create(SavedRangeSchema, { startKey: start, endKey: end, pairs: packedPairs })
}

async function inParallel<Item>(items: readonly Item[], processItem: (item: Item) => Promise<void>): Promise<void> {
  const remainingItems = items.values()
  const runWorker = async (): Promise<void> => {
    for (const item of remainingItems) await processItem(item)
  }
  await Promise.all(Array.from({ length: CONCURRENCY }, runWorker))
}
