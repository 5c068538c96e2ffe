import {
  allowAlways,
  requireNodeWithRegions,
  requirePastTimestamp,
  requireArchiveLimit,
  restrictTsoRequest,
  restrictRegionDump,
  requireSingleKey,
  onlyQueriesSwitches,
  restrictTxnScan,
  restrictLockScan,
  requireLimit,
  refuseCoprocessor,
  restrictDebugType,
  refuseEfSearch,
  refuseIndexLoading,
  refuseMemoryInfo,
  refuseScalarFilter,
  type ConditionalRequest,
  type ReadCondition,
} from './read-conditions'

/**
 * The methods of a service, classified by how safe they are to call (DingoDB as of September 2026). Unlisted methods may
 * change something.
 */
export interface MethodPolicy {
  /** The methods that only read, and are cheap with any arguments. */
  readonly reads: readonly string[]
  /** The methods that are cheap and free of side effects if the request meets the condition. */
  readonly readsIf?: Readonly<Record<string, ReadCondition>>
  /** Methods that can make changes, but count as reads if the request passes the test. */
  readonly queries?: Readonly<Record<string, (request: ConditionalRequest) => boolean>>
  /** The expensive reads, which are sent only if the user asks for them and the request meets the condition. */
  readonly onRequest?: Readonly<Record<string, ReadCondition>>
  /** The methods that are never sent, each with the reason. */
  readonly refused?: Readonly<Record<string, string>>
  /**
   * The methods that may be sent once the user has allowed changes. Default: all. It is set for services that several
   * kinds of nodes have, because some calls crash the wrong kind.
   */
  readonly changes?: readonly string[]
  /** The methods that may be sent once the user has allowed changes, but only if the request meets the condition. */
  readonly changesIf?: Readonly<Record<string, ReadCondition>>
}

const splitNames = (text: string): readonly string[] => text.trim().split(/\s+/)

const transactionReads = {
  TxnGet: requirePastTimestamp,
  TxnBatchGet: requirePastTimestamp,
  TxnScan: restrictTxnScan,
  TxnScanLock: restrictLockScan,
}

const switchQueries = { ControlConfig: onlyQueriesSwitches }

const leavesWatchReason = 'The cluster would keep a watch for this client. Read the data again instead.'
const logsEverything = 'The coordinator would write the whole result to its log. Use the methods that list tables.'
const readsEverythingReason = 'It reads a whole index. Use the methods that read pages or metrics.'
const statusPagePolicy = { reads: ['default_method'] }

const servicePolicies: Readonly<Record<string, MethodPolicy>> = {
  'dingodb.pb.store.StoreService': {
    reads: splitNames(`
      Hello GetMemoryInfo KvGet KvBatchGet
      KvScanContinue KvScanRelease KvScanContinueV2 KvScanReleaseV2`),
    readsIf: { KvScanBegin: refuseCoprocessor, KvScanBeginV2: refuseCoprocessor, ...transactionReads },
    queries: switchQueries,
    onRequest: { TxnDump: requireSingleKey },
  },
  'dingodb.pb.coordinator.CoordinatorService': {
    reads: splitNames(`
      GetCoordinatorMap GetExecutorMap GetMDSList GetGCSafePoint
      GetStoreMap GetStoreMetrics GetStoreOwnMetrics GetStoreOperation
      GetRegionMap GetRangeRegionMap GetDeletedRegionMap GetOrphanRegion GetRegionCount GetRegionMetrics GetRegionCmd
      QueryRegion ScanRegions
      RegisterBackupStatus RegisterRestoreStatus`),
    readsIf: { Hello: refuseMemoryInfo, GetJobList: requireArchiveLimit },
    queries: switchQueries,
    onRequest: { GetMemoryInfo: allowAlways },
    refused: { GetExecutorUserMap: 'It returns secrets of the executors. Use GetExecutorMap.' },
  },
  'dingodb.pb.meta.MetaService': {
    reads: splitNames(`
      Hello GetMemoryInfo GetTsoInfo GetTenants ListWatch
      GetSchemas GetSchema GetSchemaByName
      GetTables GetTablesBySchema GetTablesCount GetTable GetTableByName GetTableRange GetTableMetrics GetDeletedTable
      GetIndexes GetIndexesCount GetIndex GetIndexByName GetIndexRange GetIndexMetrics GetDeletedIndex
      GetAutoIncrements GetAutoIncrement`),
    readsIf: { TsoService: restrictTsoRequest },
    refused: { Watch: leavesWatchReason, ExportMeta: logsEverything, SaveIdEpochType: logsEverything },
  },
  'dingodb.pb.version.VersionService': {
    reads: splitNames('GetCurrVersion LeaseQuery ListLeases GetRawKvIndex GetRawKvRev'),
    readsIf: { Hello: refuseMemoryInfo, KvRange: requireLimit },
    onRequest: { GetMemoryInfo: allowAlways },
    refused: {
      Watch: leavesWatchReason,
      GetNewVersion: 'It waits up to 60 s for a new version. Use GetCurrVersion.',
    },
  },
  'dingodb.pb.node.NodeService': {
    reads: splitNames('GetNodeInfo GetRaftStatus GetLogLevel GetFailPoints GetMemoryStats DingoMetrics'),
    readsIf: { GetRegionInfo: requireNodeWithRegions, CheckVectorIndex: refuseIndexLoading },
    refused: { GetVectorIndexSnapshot: 'The node would keep a file open for this client. Use CheckVectorIndex.' },
    changes: [],
  },
  'dingodb.pb.debug.DebugService': {
    reads: splitNames('GetMemoryStats TraceWorkQueue DumpRegionMemoryLock'),
    readsIf: { Debug: restrictDebugType, DumpRegion: restrictRegionDump },
    refused: { ShowAffinity: 'It ends the process of a store.' },
    changes: ['TransferLeader'],
    changesIf: { Snapshot: requireNodeWithRegions, TriggerRebuildVectorIndex: requireNodeWithRegions },
  },
  'dingodb.pb.index.IndexService': {
    reads: splitNames(`
      Hello GetMemoryInfo
      VectorBatchQuery VectorGetBorderId VectorGetRegionMetrics VectorStatus VectorCountMemory`),
    readsIf: { VectorScanQuery: refuseScalarFilter, ...transactionReads },
    queries: switchQueries,
    onRequest: { VectorSearch: refuseEfSearch, VectorCount: allowAlways, TxnDump: requireSingleKey },
    refused: {
      VectorSearchDebug: 'It is as expensive as a search. Use VectorSearch.',
      VectorDump: readsEverythingReason,
      VectorDisplayDocumentDetails: readsEverythingReason,
    },
  },
  'dingodb.pb.document.DocumentService': {
    reads: splitNames(`
      Hello GetMemoryInfo
      DocumentBatchQuery DocumentGetBorderId DocumentScanQuery DocumentGetRegionMetrics`),
    readsIf: transactionReads,
    onRequest: { DocumentSearch: allowAlways, DocumentCount: allowAlways, TxnDump: requireSingleKey },
    refused: { DocumentSearchAll: readsEverythingReason },
  },
  'dingodb.pb.diskann.DiskAnnService': {
    reads: splitNames('VectorStatus VectorCount'),
    refused: {
      VectorSearch: 'Only index nodes call it. Use VectorSearch of an index node.',
      VectorDump: readsEverythingReason,
      VectorDumpAll: readsEverythingReason,
    },
  },
  'dingodb.pb.util.UtilService': { reads: ['VectorCalcDistance'] },
  'dingodb.pb.fileservice.FileService': {
    reads: [],
    refused: { GetFile: 'It copies files of other nodes. Read the region with a scan.' },
  },
  'dingodb.pb.cluster.dingo': statusPagePolicy,
  'dingodb.pb.cluster.table': statusPagePolicy,
  'dingodb.pb.cluster.region': statusPagePolicy,
  'dingodb.pb.cluster.store_metrics': statusPagePolicy,
  'dingodb.pb.cluster.job': statusPagePolicy,
  'dingodb.pb.cluster.store_operation': statusPagePolicy,
  'dingodb.pb.cluster.archive_job': statusPagePolicy,
  'dingodb.sandbox.scheduling.SchedulingService': { reads: ['GetScheduling'] },
  'dingodb.sandbox.read_point.ReadPointService': { reads: ['GetReadPoint'] },
  'dingodb.sandbox.inspection.v2.InspectionService': {
    reads: splitNames(`
      GetRaftState ReadRaftLog ReadRaftLogEntry WatchEngineCalls ListCallFiles ReadCallFile
      GetRegionRecord GetStoreContents GetHeldRanges CountRows GetEngine LocateKey GetLockWaits GetMetrics
      GetSlowRequests`),
  },
}

/** Whether a method, such as `dingodb.pb.node.NodeService.GetRegionInfo`, is harmless only for some kinds of nodes. */
export const needsNodeRole = (method: string): boolean => roleDependentMethods.includes(method)

const roleDependentMethods: readonly string[] = [
  'dingodb.pb.node.NodeService.GetRegionInfo',
  'dingodb.pb.node.NodeService.CheckVectorIndex',
  'dingodb.pb.debug.DebugService.DumpRegion',
  'dingodb.pb.debug.DebugService.Snapshot',
  'dingodb.pb.debug.DebugService.TriggerRebuildVectorIndex',
]

/** The classification of each service's methods, by the full name of the service. */
export const methodsByService: ReadonlyMap<string, MethodPolicy> = new Map(Object.entries(servicePolicies))

/** Returns whether a method, such as `dingodb.pb.store.StoreService/KvGet`, is known to only read. */
export function isReadOnlyMethod(method: string): boolean {
  const [service = '', name = ''] = method.split('/')
  const { reads = [], readsIf = {}, onRequest = {} } = methodsByService.get(service) ?? {}
  return reads.includes(name) || name in readsIf || name in onRequest
}
