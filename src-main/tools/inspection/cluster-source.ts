import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { ClusterClient, type ClusterClientOptions } from '#database/client/cluster-client'
import type { FolderSource } from './folder-source'

/**
 * A cluster that has been reached, as a `ClusterReader` takes it. The window, the commands, MCP and the library all open a
 * cluster by making one of these.
 */
export type ClusterSource = LocalSource | RemoteSource | PastSource

interface SourceBase {
  readonly client: ClusterClient
  /** The cluster's version, such as `DingoDB 4.0.0`; undefined if it is unknown. */
  readonly version?: string | undefined
  /** The time zone of TIMESTAMP columns, as an IANA name. Default: that of the SQL layer, or UTC. */
  readonly timeZone?: string | undefined
  /** The user's time limit for each read. It replaces the reader's own, which allow for large and distant clusters. */
  readonly readTimeoutMs?: number | undefined
}

/** A cluster whose nodes this process runs. */
export interface LocalSource extends SourceBase {
  readonly kind: 'local'
  /** Returns the ids of the regions that the user is changing step by step. */
  readonly steppedRegionIds?: () => ReadonlySet<number>
}

/** A running cluster that another program has started. */
export interface RemoteSource extends SourceBase {
  readonly kind: 'remote'
  /** Why the connection is lost, while it is. */
  readonly connectionError?: SerializedSandboxError | undefined
}

/** One past moment of a cluster. It is read once, and never changes. */
export interface PastSource extends SourceBase {
  readonly kind: 'saved' | 'folders' | 'lab'
  readonly client: PastClient
  /** The wall time of that moment. For folders, it is the time of their last change. */
  readonly savedAtMs: number
}

/** A read-only client whose calls are answered from a file, from folders or by the Lab. */
export class PastClient extends ClusterClient {
  /** The folders of stopped nodes that it reads, if any. */
  readonly folders: FolderSource | undefined

  constructor(options: Omit<ClusterClientOptions, 'readOnly'>, folders?: FolderSource) {
    super({ ...options, readOnly: true })
    this.folders = folders
  }
}

/** Returns the folders that a client reads, or undefined for any other cluster. */
export const foldersOf = (client: ClusterClient): FolderSource | undefined =>
  client instanceof PastClient ? client.folders : undefined
