import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useEngineNodes } from '#renderer/parts/nodes/engine-nodes'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { isScreenAvailable, screens, type Screen } from '../screens'
import type { NavigationItem } from './navigation-items'

/** The glossary terms that the search explains, each with the screen and view that shows it. */
const routeByTerm = {
  design: 'learn?view=design',
  put: 'live?view=inside&own=write',
  get: 'live?view=inside&own=read',
  deleteKey: 'data',
  scan: 'data',
  conditionalWrite: 'data',
  table: 'data',
  createTable: 'live?own=create',
  dropTable: 'live?own=drop',
  region: 'regions',
  partition: 'data',
  peer: 'regions',
  regionState: 'regions',
  coordinator: 'live',
  store: 'stores',
  regionMap: 'regions',
  job: 'regions',
  scheduling: 'regions',
  leader: 'live',
  raftGroup: 'live',
  storeService: 'live?view=inside',
  storage: 'live?view=inside',
  engine: 'live?view=inside',
  raftKvEngine: 'live?view=inside',
  rocksEngine: 'live?view=inside',
  memEngine: 'live?view=inside',
  rawEngine: 'live?view=inside',
  raftNodeManager: 'live?view=inside',
  stateMachine: 'live?view=inside',
  storeMetaManager: 'live?view=inside',
  regionRecord: 'live?view=inside',
  recordEpoch: 'live?view=inside',
  snapshot: 'regions?view=log',
  log: 'regions?view=log',
  term: 'live',
  election: 'live',
  heartbeat: 'live',
  majority: 'live',
  commit: 'live',
  replica: 'regions',
  learner: 'regions',
  epoch: 'regions',
  split: 'regions',
  merge: 'regions',
  move: 'regions',
  transaction: 'data',
  lock: 'data',
  timestamp: 'data',
  safePoint: 'stores?view=files',
  vector: 'data',
  vectorIndex: 'data',
  columnFamily: 'stores?view=files',
  memtable: 'stores?view=files',
  sst: 'stores?view=files',
  wal: 'stores?view=files',
  compaction: 'stores?view=files',
  tombstone: 'stores?view=files',
  latency: 'metrics',
} as const satisfies Record<string, Screen['name'] | `${Screen['name']}?${string}`>

/** Further keywords for each term: calls, fields and errors of DingoDB's protocol, and terms of its design document. */
const keywordsByTerm: Readonly<Partial<Record<keyof typeof routeByTerm, string>>> = {
  design: 'design document tour architecture 设计文档 导览 架构',
  put: 'KvBatchPut KeyValue write',
  get: 'KvBatchGet reader read',
  deleteKey: 'KvBatchDelete KvDeleteRange TxnDeleteRange',
  scan: 'KvScanBeginV2 KvScanContinueV2 KvScanReleaseV2 TxnScan',
  conditionalWrite: 'KvBatchPutIfAbsent KvBatchCompareAndSet CAS',
  table:
    'TableDefinition MetaService GetTables GetTableByName GetTableRange GetSchemas CreateSchema GetTenants tenant table_id',
  createTable: 'CreateTables CreateTableId CreateRegionId CMD_CREATE',
  dropTable: 'DropTables DropRegionPermanently CMD_DELETE CMD_PURGE',
  region:
    'RegionDefinition region_id Range start_key end_key EKEY_OUT_OF_RANGE EREGION_NOT_FOUND GetRegionInfo RegionMetrics',
  partition: 'PartitionRule PartitionStrategy part_id',
  peer: 'PeerRole VOTER raft_location server_location',
  regionState:
    'REGION_NEW REGION_NORMAL REGION_DELETED NEW NORMAL STANDBY SPLITTING MERGING DELETING DELETED ORPHAN EREGION_UNAVAILABLE',
  coordinator: 'CoordinatorService GetCoordinatorMap Hello',
  store: 'GetStoreMap GetStoreMetrics GetNodeInfo StoreState STORE_NORMAL STORE_OFFLINE store_id node',
  regionMap: 'QueryRegion GetRangeRegionMap RegionMap routing',
  job: 'GetJobList StoreOperation RegionCmd task',
  scheduling: 'BalanceLeader BalanceRegion SwitchAutoSplit scheduler',
  leader: 'ERAFT_NOTLEADER leader_store_id CMD_TRANSFER_LEADER follower',
  raftGroup: 'RaftNode GetRaftStatus RaftControl BRaftStatus braft',
  engine: 'StorageEngine store_engine',
  rocksEngine: 'MonoStoreEngine',
  rawEngine: 'RocksDB LevelDB RAW_ENG_ROCKSDB raw_engine',
  stateMachine: 'RegionStateMachine StateMachine apply applied_index',
  regionRecord: 'META_REGION_{region_id} pb::common::Region common.Region store_internal.Region RegionDetails',
  snapshot: 'InstallSnapshot CMD_SNAPSHOT',
  log: 'AppendEntries last_index',
  election: 'RequestVote PreVote candidate',
  heartbeat: 'StoreHeartbeat',
  commit: 'committed_index',
  epoch: 'RegionEpoch region_epoch conf_version version EREGION_VERSION',
  split: 'SplitRegion CMD_SPLIT',
  merge: 'MergeRegion PrepareMerge CommitMerge CMD_MERGE',
  move: 'CMD_CHANGE_PEER',
  transaction: 'TxnGet TxnBatchGet TxnPrewrite TxnCommit TxnBatchRollback TxnHeartBeat',
  lock: 'TxnPessimisticLock TxnPessimisticRollback TxnScanLock TxnResolveLock TxnCheckTxnStatus LockInfo',
  timestamp: 'TsoService start_ts commit_ts MVCC',
  safePoint: 'GetGCSafePoint UpdateGCSafePoint TxnGc',
  vector: 'VectorAdd VectorDelete VectorBatchQuery VectorScanQuery VectorCount VectorWithId',
  vectorIndex: 'VectorSearch IndexService CreateIndex DropIndex',
}

/** Returns the glossary's search items. Each explains a term briefly, and opens the screen that shows it. */
export function useHelpItems() {
  const { t } = useI18n()
  const session = useSessionStore()
  const { hasFiles } = useEngineNodes()
  return computed<readonly NavigationItem[]>(() =>
    Object.entries(routeByTerm).flatMap(([term, route]) => {
      const [screenName = ''] = route.split('?')
      if (!screens.some((screen) => screen.name === screenName && isScreenAvailable(screen, session.view))) return []
      if (route === 'stores?view=files' && !hasFiles.value) return []
      const explanation = t(`glossary.${term}.text`)
      return {
        id: `help-${term}`,
        label: t(`glossary.${term}.name`),
        detail: t('search.explained', { explanation, screen: t(`screen.${screenName}`) }),
        keywords: keywordsByTerm[term as keyof typeof routeByTerm],
        isExplanation: true,
        address: `/${route}`,
      }
    }),
  )
}
