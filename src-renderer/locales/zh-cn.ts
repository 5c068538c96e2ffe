import { zhCN as fileErrors } from '#locales/app/file-errors/zh-cn'
import { zhCN as indexState } from '#locales/app/index-state/zh-cn'
import { zhCN as programErrors } from '#locales/app/program-errors/zh-cn'
import { zhCN as addressErrors } from '#locales/base/address-errors/zh-cn'
import { zhCN as advice } from '#locales/base/advice/zh-cn'
import { zhCN as argumentErrors } from '#locales/base/argument-errors/zh-cn'
import { zhCN as diskErrors } from '#locales/base/disk-errors/zh-cn'
import { zhCN as inputErrors } from '#locales/base/input-errors/zh-cn'
import { zhCN as addedEngines } from '#locales/database/added-engines/zh-cn'
import { zhCN as causes } from '#locales/database/causes/zh-cn'
import { zhCN as clusterErrors } from '#locales/database/cluster-errors/zh-cn'
import { zhCN as conditions } from '#locales/database/conditions/zh-cn'
import { zhCN as coordinatorRequests } from '#locales/database/coordinator-requests/zh-cn'
import { zhCN as damageReasons } from '#locales/database/damage-reasons/zh-cn'
import { zhCN as dataErrors } from '#locales/database/data-errors/zh-cn'
import { zhCN as engineErrors } from '#locales/database/engine-errors/zh-cn'
import { zhCN as indexSummary } from '#locales/database/index-summary/zh-cn'
import { zhCN as nodeErrors } from '#locales/database/node-errors/zh-cn'
import { zhCN as regionErrors } from '#locales/database/region-errors/zh-cn'
import { zhCN as requestErrors } from '#locales/database/request-errors/zh-cn'
import { zhCN as rowComparison } from '#locales/database/row-comparison/zh-cn'
import { zhCN as storeErrors } from '#locales/database/store-errors/zh-cn'
import { zhCN as storeRequests } from '#locales/database/store-requests/zh-cn'
import { zhCN as syntaxErrors } from '#locales/database/syntax-errors/zh-cn'
import { zhCN as tableErrors } from '#locales/database/table-errors/zh-cn'
import { zhCN as traceErrors } from '#locales/database/trace-errors/zh-cn'
import { zhCN as vectorRequests } from '#locales/database/vector-requests/zh-cn'
import { zhCN as vectorTables } from '#locales/database/vector-tables/zh-cn'
import { zhCN as application } from '#locales/tools/application/zh-cn'
import { zhCN as bench } from '#locales/tools/bench/zh-cn'
import { zhCN as engines } from '#locales/tools/engines/zh-cn'
import { zhCN as filter } from '#locales/tools/filter/zh-cn'
import { zhCN as folders } from '#locales/tools/folders/zh-cn'
import { zhCN as labErrors } from '#locales/tools/lab-errors/zh-cn'
import { zhCN as labRequests } from '#locales/tools/lab-requests/zh-cn'
import { logEntryMessages } from '#locales/tools/log-entries'
import { zhCN as operations } from '#locales/tools/operations/zh-cn'
import { zhCN as problems } from '#locales/tools/problems/zh-cn'
import { zhCN as readPath } from '#locales/tools/read-path/zh-cn'
import { zhCN as regionMetadata } from '#locales/tools/region-metadata/zh-cn'
import { zhCN as rowFiles } from '#locales/tools/row-files/zh-cn'
import { zhCN as sessionErrors } from '#locales/tools/session-errors/zh-cn'
import { zhCN as storeView } from '#locales/tools/store-view/zh-cn'
import { zhCN as story } from '#locales/tools/story/zh-cn'
import { zhCN as timeline } from '#locales/tools/timeline/zh-cn'
import { zhCN as toolErrors } from '#locales/tools/tool-errors/zh-cn'
import { zhCN as upperTests } from '#locales/tools/upper-tests/zh-cn'
import { zhCN as violations } from '#locales/tools/violations/zh-cn'
import { zhCN as changePicture } from './change-picture/zh-cn'
import { zhCN as cluster } from './cluster/zh-cn'
import { zhCN as connect } from './connect/zh-cn'
import { zhCN as data } from './data/zh-cn'
import { zhCN as error } from './errors/zh-cn'
import { glossary } from './glossary/zh-cn'
import { zhCN as heatMap } from './heat-map/zh-cn'
import { zhCN as heatSummary } from './heat-summary/zh-cn'
import { zhCN as history } from './history/zh-cn'
import { zhCN as inside } from './inside/zh-cn'
import { zhCN as jobPicture } from './job-picture/zh-cn'
import { zhCN as lab } from './lab/zh-cn'
import { zhCN as learn } from './learn/zh-cn'
import { zhCN as live } from './live/zh-cn'
import type { Messages } from './messages'
import { zhCN as metrics } from './metrics/zh-cn'
import { zhCN as newCluster } from './new-cluster/zh-cn'
import { zhCN as newTable } from './new-table/zh-cn'
import { zhCN as openFolders } from './open-folders/zh-cn'
import { zhCN as overview } from './overview/zh-cn'
import { zhCN as regions } from './regions/zh-cn'
import { zhCN as requestBars } from './request-bars/zh-cn'
import { zhCN as savedCluster } from './saved-cluster/zh-cn'
import { zhCN as shell } from './shell/zh-cn'
import { zhCN as slowRequests } from './slow-requests/zh-cn'
import { zhCN as stageCode } from './stage-code/zh-cn'
import { zhCN as stageSentence } from './stage-sentences/zh-cn'
import { zhCN as storage } from './storage/zh-cn'
import { zhCN as stores } from './stores/zh-cn'
import { zhCN as tour } from './tour/zh-cn'
import { zhCN as tracing } from './trace/zh-cn'
import { zhCN as vectorData } from './vector-data/zh-cn'
import { zhCN as workbench } from './workbench/zh-cn'

/** Engines and Raft terms keep the names that engineers use. */
export const zhCN: Messages = {
  sentences: '{first}{second}',
  value: '{value}',
  action: {
    copyCommand: '复制命令',
    copied: '已复制',
    notCopied: '浏览器不允许复制。',
    retry: '重试',
    close: '关闭',
    cancel: '取消',
    copy: '复制',
    undo: '撤销',
    force: '强制更改',
  },
  unsaved: {
    title: '放弃修改？',
    text: '你的修改尚未保存。',
    inTables: '“数据”页面中的 {tables} 有未保存的修改。',
    discard: '放弃',
    keep: '继续编辑',
  },
  ...shell,
  logEntry: logEntryMessages.zhCN,
  welcome: {
    noWorkspace: '没有打开的集群。',
    temporaryWorkspace: '这是临时集群，关闭时会删除它的数据。',
    remoteWorkspace: '当前集群不由本程序运行，因此在本机没有文件夹。',
    title: '本机已就绪',
    titleWithout: '部分底层引擎无法在本机加载',
    lead: '底层引擎、当前集群的文件夹和版本信息。',
    loading: '正在加载……',
    copyReport: '复制环境信息',
    copyReportDescription: '以文本形式复制版本、底层引擎和文件夹',
    engines: '底层引擎',
    enginesLoaded: '已加载 {loaded} / {all}',
    engine: '底层引擎',
    enginePurpose: '用途',
    enginePackage: '软件包',
    engineVersion: '版本',
    engineState: '状态',
    loaded: '已加载',
    notAvailable: '不可用',
    builtIn: '内置',
    workspace: '集群文件夹',
    workspaceFolder: '路径',
    workspaceLead: '当前集群的全部数据都在此文件夹中。如需使用其他文件夹，请在启动程序时加上 {option}。',
    copyPath: '复制路径',
    program: '程序',
    runtime: '运行环境',
    version: '版本',
    host: '显示在',
    hostWindow: '独立窗口',
    hostBrowser: '浏览器',
    hostTab: '此浏览器标签页，程序也在其中运行',
    operatingSystem: '操作系统',
    browserPage: '浏览器',
  },
  rawEngine: {
    rocksdb: { name: 'RocksDB', purpose: '默认的底层引擎：磁盘上的 LSM 树，支持列族' },
    level: { name: 'LevelDB', purpose: '更小巧的 LSM 树，用于对比' },
    memory: { name: 'Memory', purpose: '内存中的有序映射，用于测试和快速试验' },
  },
  causes,
  advice,
  clusterErrors,
  diskErrors,
  indexSummary,
  syntaxErrors,
  engineErrors,
  inputErrors,
  addressErrors,
  regionErrors,
  requestErrors,
  sessionErrors,
  tableErrors,
  vectorTables,
  storeErrors,
  vectorRequests,
  dataErrors,
  damageReasons,
  rowFiles,
  filter,
  labErrors,
  traceErrors,
  addedEngines,
  upperTests,
  bench,
  timeline,
  readPath,
  toolErrors,
  operations,
  storeRequests,
  coordinatorRequests,
  nodeErrors,
  argumentErrors,
  fileErrors,
  programErrors,
  engines,
  error,
  learn,
  tour,
  live,
  connect,
  overview,
  conditions,
  newCluster,
  cluster,
  savedCluster,
  openFolders,
  stageCode,
  stageSentence,
  data,
  newTable,
  vectorData,
  regions,
  indexState,
  regionMetadata,
  ...problems,
  storeView,
  folders,
  history,
  inside,
  glossary,
  storage,
  stores,
  metrics,
  heatMap,
  slowRequests,
  tracing,
  violations,
  workbench,
  lab,
  requestBars,
  rowComparison,
  labRequests,
  application,
  heatSummary,
  changePicture,
  jobPicture,
  story,
}
