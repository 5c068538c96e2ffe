import type { ErrorCode } from '#base/errors/error-codes'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { DocumentPath } from './documents'

/** The documentation page for each error code. An error is listed only if its page says more than its own advice. */
const errorPages: Readonly<Partial<Record<ErrorCode, DocumentPath>>> = {
  DISK_FULL: 'docs/reference/regions.md#a-full-disk',
  DISK_OPEN_FILE_LIMIT: 'docs/reference/regions.md#open-files',
  ENGINE_CORRUPTION: 'docs/reference/cluster-host.md#damaged-files',
  RAFT_LOG_DAMAGED: 'docs/reference/raft-log-files.md#a-damaged-log',
  NODE_FOLDER_OUTDATED: 'docs/reference/cluster-host.md#backups',
  NODE_DATA_LOST: 'docs/reference/cluster-host.md#the-workspace-folder',
  NODE_FOLDER_MISMATCH: 'docs/reference/cluster-host.md#backups',
  METADATA_OUTDATED: 'docs/reference/cluster-host.md#backups',
  REPLICAS_DIFFER: 'docs/reference/consistency-check.md',
  REPLICA_LOST: 'docs/reference/raft-node.md#a-member-that-lost-its-disk',
  WORKSPACE_VERSION: 'docs/reference/cluster-host.md#the-workspace-folder',
  WORKSPACE_MISMATCH: 'docs/reference/cluster-host.md#the-workspace-folder',
  WORKSPACE_GONE: 'docs/reference/session.md#problems-with-the-folder-of-a-cluster',
  STORE_IN_USE: 'docs/reference/cluster-host.md#adding-and-removing-stores',
  BROWSER_DATA_IN_USE: 'docs/reference/website.md#your-data',
  BROWSER_DATA_NOT_KEPT: 'docs/reference/website.md#your-data',

  COORDINATOR_NOT_REACHED: 'docs/use/inspect-a-cluster.md',
  CLIENT_NEEDS_COORDINATORS: 'docs/reference/inspection.md#without-coordinators',
  SSH_FAILED: 'docs/reference/session.md#remote-clusters',
  CLUSTER_NOT_THE_SAME: 'docs/reference/session.md#remote-clusters',
  NODE_NOT_THE_SAME: 'docs/use/inspect-a-cluster.md#addresses-and-ssh',
  CLIENT_READ_ONLY: 'docs/use/inspect-a-cluster.md#what-can-change-your-cluster',
  CLIENT_UNSAFE_MOVE: 'docs/reference/differences-from-dingodb.md#changing-regions-on-dingodb',
  RPC_UNAUTHENTICATED: 'docs/reference/several-machines.md#access-from-another-machine',
  NOT_SAVED: 'docs/reference/saved-clusters.md#what-it-contains',
  FOLDER_UNKNOWN: 'docs/reference/folders.md#which-folders',
  FOLDER_ROWS_MISSING: 'docs/reference/folders.md#damage',

  CLIENT_OUTCOME_UNKNOWN: 'docs/guide/06-a-put-and-a-get.md#when-a-put-fails',
  CLIENT_TIMED_OUT: 'docs/reference/library.md#retries',
  CLIENT_CONFLICT: 'docs/guide/10-transactions.md#committing-in-two-phases',
}

/** The documentation pages for DINGODB_ERROR, by the name of the errno. */
const errnoPages: ReadonlyMap<unknown, DocumentPath> = new Map([
  ['ERAFT_NOTLEADER', 'docs/guide/06-a-put-and-a-get.md#when-a-put-fails'],
  ['EREGION_VERSION', 'docs/guide/07-regions.md#the-epoch-reveals-outdated-requests'],
  ['ESYSTEM_DISK_CAPACITY_FULL', 'docs/reference/regions.md#a-full-disk'],
])

/** Returns the page or section that helps with an error, if there is one. */
export const pageOfError = ({ code, details }: SerializedSandboxError): DocumentPath | undefined =>
  code === 'DINGODB_ERROR' ? errnoPages.get(details['name']) : errorPages[code]
