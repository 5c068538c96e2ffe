import { en as changePicture } from './change-picture/en'
import { en as cluster } from './cluster/en'
import { en as connect } from './connect/en'
import { glossary } from './glossary/en'
import { en as heatMap } from './heat-map/en'
import { en as heatSummary } from './heat-summary/en'
import { en as history } from './history/en'
import { en as inside } from './inside/en'
import { en as jobPicture } from './job-picture/en'
import { en as learn } from './learn/en'
import { en as metrics } from './metrics/en'
import { en as newCluster } from './new-cluster/en'
import { en as openFolders } from './open-folders/en'
import { en as regions } from './regions/en'
import { en as savedCluster } from './saved-cluster/en'
import { en as shell } from './shell/en'
import { en as slowRequests } from './slow-requests/en'
import { en as stageCode } from './stage-code/en'
import { en as stageSentence } from './stage-sentences/en'
import { en as storage } from './storage/en'
import { en as stores } from './stores/en'
import { pageTexts } from './text'
import { en as vectorData } from './vector-data/en'
import { en as workbench } from './workbench/en'

/** All texts, for the page. Other languages must have the same keys (messages.ts). */
export const en = {
  ...pageTexts,
  action: {
    copyCommand: 'Copy command',
    copied: 'Copied',
    notCopied: 'The browser did not allow copying.',
    retry: 'Try again',
    close: 'Close',
    cancel: 'Cancel',
    copy: 'Copy',
    undo: 'Undo',
    force: 'Force the change',
  },
  unsaved: {
    title: 'Discard your changes?',
    text: 'You have not saved them yet.',
    inTables: 'Data has unsaved changes in {tables}.',
    discard: 'Discard',
    keep: 'Keep editing',
  },
  ...shell,
  welcome: {
    noWorkspace: 'No cluster is open.',
    temporaryWorkspace: 'This cluster is temporary. Its data is deleted when you close it.',
    remoteWorkspace: 'This program does not run the open cluster, so it has no folder here.',
    title: 'Ready on this machine',
    titleWithout: 'Some raw engines do not load on this machine',
    lead: 'Raw engines, the folder of the open cluster, and versions.',
    loading: 'Loading …',
    copyReport: 'Copy for a report',
    copyReportDescription: 'versions, raw engines and folder as text',
    engines: 'Raw engines',
    enginesLoaded: '{loaded} of {all} loaded',
    engine: 'Raw engine',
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
  learn,
  connect,
  newCluster,
  cluster,
  savedCluster,
  openFolders,
  stageCode,
  stageSentence,
  vectorData,
  regions,
  history,
  inside,
  glossary,
  storage,
  stores,
  metrics,
  heatMap,
  slowRequests,
  workbench,
  heatSummary,
  changePicture,
  jobPicture,
}
