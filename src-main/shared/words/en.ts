import { en as cluster } from './cluster/en'
import { en as storage } from './storage/en'
import { en as tracing } from './trace/en'
import { en as learn } from './learn/en'
import { en as lab } from './lab/en'
import { en as raftLog } from './raft-log/en'
import { en as vectorLessons } from './vector-lessons/en'
import { en as labRequests } from './lab-requests/en'
import { en as requestBars } from './request-bars/en'
import { en as story } from './story/en'
import { en as raftCourse } from './raft-course/en'
import { en as ownRaft } from './own-raft/en'
import { en as raftLab } from './raft-lab/en'
import { en as live } from './live/en'
import { en as conditions } from './conditions/en'
import { en as connect } from './connect/en'
import { en as overview } from './overview/en'
import { en as data } from './data/en'
import { en as newTable } from './new-table/en'
import { en as metrics } from './metrics/en'
import { en as regions } from './regions/en'
import { en as vectorRequests } from './vector-requests/en'
import { en as violations } from './violations/en'
import { en as watchSearch } from './watch-search/en'
import { en as raftBench } from './raft-bench/en'
import { en as workbench } from './workbench/en'
import { en as newCluster } from './new-cluster/en'
import { en as savedCluster } from './saved-cluster/en'
import { logEntryWords } from './log-entries'
import { en as causes } from './causes/en'
import { en as advice } from './advice/en'
import { en as clusterErrors } from './cluster-errors/en'
import { en as requestErrors } from './request-errors/en'
import { en as diskErrors } from './disk-errors/en'
import { en as regionErrors } from './region-errors/en'
import { en as sessionErrors } from './session-errors/en'
import { en as traceErrors } from './trace-errors/en'
import { en as labErrors } from './lab-errors/en'
import { en as dataErrors } from './data-errors/en'
import { en as storeErrors } from './store-errors/en'
import { en as tableErrors } from './table-errors/en'
import { en as vectorTables } from './vector-tables/en'
import { en as vectorData } from './vector-data/en'
import { en as engines } from './engines/en'
import { en as error } from './errors/en'
import { glossary } from './glossary/en'
import { en as indexState } from './index-state/en'
import { en as history } from './history/en'
import { en as shell } from './shell/en'

/** Other languages must have the same keys (messages.ts). */
export const en = {
  sentences: '{first} {second}',
  action: {
    copied: 'Copied',
    notCopied: 'The browser did not allow copying.',
    retry: 'Try again',
    close: 'Close',
    cancel: 'Cancel',
    copy: 'Copy',
    undo: 'Undo',
  },
  unsaved: {
    title: 'Discard your changes?',
    text: 'You have not saved them yet.',
    discard: 'Discard',
    keep: 'Keep editing',
  },
  ...shell,
  logEntry: logEntryWords.en,
  welcome: {
    noWorkspace: 'No cluster is open.',
    title: 'Ready on this machine',
    titleWithout: 'Some storage engines do not load on this machine',
    lead: 'Storage engines, the folder of the open cluster, and versions.',
    loading: 'Loading …',
    copyReport: 'Copy for a report',
    copyReportDescription: 'versions, engines and folder as text',
    engines: 'Storage engines',
    enginesLoaded: '{loaded} of {all} loaded',
    engine: 'Engine',
    enginePurpose: 'Purpose',
    enginePackage: 'Package',
    engineVersion: 'Version',
    engineState: 'State',
    loaded: 'Loaded',
    notAvailable: 'Not available',
    builtIn: 'built in',
    workspace: 'Folder of the cluster',
    workspaceFolder: 'Path',
    workspaceLead:
      'All data of the open cluster is in this folder. To use another folder, start the program with {option}.',
    copyPath: 'Copy path',
    program: 'Program',
    runtime: 'Runtime',
    version: 'Version',
    host: 'Shown in',
    hostWindow: 'its own window',
    hostBrowser: 'a browser',
    hostTab: 'this browser tab, where it also runs',
    operatingSystem: 'Operating system',
    browserPage: 'Browser',
  },
  rawEngine: {
    rocksdb: { name: 'RocksDB', purpose: 'The default: an LSM tree on disk, with column families' },
    level: { name: 'LevelDB', purpose: 'A smaller LSM tree, for comparison' },
    memory: { name: 'Memory', purpose: 'A sorted map in memory, for tests and quick trials' },
  },
  causes,
  advice,
  clusterErrors,
  diskErrors,
  regionErrors,
  requestErrors,
  sessionErrors,
  tableErrors,
  vectorTables,
  storeErrors,
  vectorRequests,
  dataErrors,
  labErrors,
  traceErrors,
  engines,
  error,
  learn,
  live,
  connect,
  overview,
  conditions,
  newCluster,
  cluster,
  savedCluster,
  data,
  newTable,
  vectorData,
  regions,
  indexState,
  history,
  glossary,
  storage,
  metrics,
  tracing,
  violations,
  watchSearch,
  workbench,
  raftBench,
  lab,
  raftLab,
  raftLog,
  requestBars,
  labRequests,
  vectorLessons,
  story,
  raftCourse,
  ownRaft,
}
