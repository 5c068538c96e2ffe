import type { ErrorCode } from '#base/errors/error-codes'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { DocumentPath } from './documents'

/** The documentation page for each error code. An error is listed only if its page says more than its own advice. */
const errorPages: Readonly<Partial<Record<ErrorCode, DocumentPath>>> = {
  DISK_FULL: 'docs/use/rescue-data.md#a-full-disk',
  DISK_OPEN_FILE_LIMIT: 'docs/use/rescue-data.md#open-files',
  ENGINE_CORRUPTION: 'docs/use/rescue-data.md#damaged-files',
  RAFT_LOG_DAMAGED: 'docs/use/rescue-data.md#a-damaged-raft-log',
  NODE_FOLDER_OUTDATED: 'docs/use/rescue-data.md#restoring-single-nodes',
  NODE_DATA_LOST: 'docs/use/rescue-data.md#a-replica-that-lost-its-data',
  NODE_FOLDER_MISMATCH: 'docs/use/rescue-data.md#backups',
  METADATA_OUTDATED: 'docs/use/rescue-data.md#restoring-single-nodes',
  REPLICAS_DIFFER: 'docs/use/inspect-a-cluster.md#compare-replicas',
  REPLICA_LOST: 'docs/use/rescue-data.md#a-replica-that-lost-its-data',
  WORKSPACE_VERSION: 'docs/use/start.md#where-the-data-is',
  WORKSPACE_MISMATCH: 'docs/use/start.md#where-the-data-is',
  WORKSPACE_GONE: 'docs/use/start.md#where-the-data-is',
  STORE_IN_USE: 'docs/use/start.md#add-and-remove-stores',
  BROWSER_DATA_IN_USE: 'docs/use/start.md#in-a-browser-tab',
  BROWSER_DATA_NOT_KEPT: 'docs/use/start.md#in-a-browser-tab',

  COORDINATOR_NOT_REACHED: 'docs/use/inspect-a-cluster.md',
  CLIENT_NEEDS_COORDINATORS: 'docs/use/inspect-a-cluster.md#if-the-coordinators-are-down',
  SSH_FAILED: 'docs/use/inspect-a-cluster.md#through-ssh',
  CLUSTER_NOT_THE_SAME: 'docs/use/inspect-a-cluster.md#if-another-cluster-answers',
  NODE_NOT_THE_SAME: 'docs/use/inspect-a-cluster.md#if-the-nodes-announce-other-addresses',
  CLIENT_READ_ONLY: 'docs/use/inspect-a-cluster.md#what-can-change-your-cluster',
  CLIENT_UNSAFE_MOVE: 'docs/reference/differences-from-dingodb.md#changing-regions-on-dingodb',
  RPC_UNAUTHENTICATED: 'docs/use/start.md#access-from-another-machine',
  NOT_SAVED: 'docs/use/inspect-a-cluster.md#save-a-cluster-for-later',
  FOLDER_UNKNOWN: 'docs/use/rescue-data.md#which-folders',
  FOLDER_ROWS_MISSING: 'docs/use/rescue-data.md#what-an-export-can-lack',

  CLIENT_OUTCOME_UNKNOWN: 'docs/guide/06-a-put-and-a-get.md#when-a-put-fails',
  CLIENT_TIMED_OUT: 'docs/reference/library.md#retries',
  CLIENT_CONFLICT: 'docs/guide/10-transactions.md#committing-in-two-phases',
}

/** The documentation pages for DINGODB_ERROR, by the name of the errno. */
const errnoPages: ReadonlyMap<unknown, DocumentPath> = new Map([
  ['ERAFT_NOTLEADER', 'docs/guide/06-a-put-and-a-get.md#when-a-put-fails'],
  ['EREGION_VERSION', 'docs/guide/07-regions.md#the-epoch-reveals-outdated-requests'],
  ['ESYSTEM_DISK_CAPACITY_FULL', 'docs/use/rescue-data.md#a-full-disk'],
])

/** Returns the page or section that helps with an error, if there is one. */
export const pageOfError = ({ code, details }: SerializedSandboxError): DocumentPath | undefined =>
  code === 'DINGODB_ERROR' ? errnoPages.get(details['name']) : errorPages[code]
