import type { ClusterClient } from '#database/client/cluster-client'
import type { Text } from '#locales/text'
import type { ClusterReader } from '../inspection/cluster-reader'

/** The cluster on which an operation works. */
export interface OperatedCluster
  extends Pick<ClusterReader, 'client' | 'catalogue'>, Partial<Pick<ClusterReader, 'maps' | 'invalidateTables'>> {
  /** The client that sends changes, if that is not the one that reads. Its clock stops while a request is paused. */
  readonly writer?: ClusterClient | undefined
}

/** Returns the client that sends an operation's changes. */
export const writerOf = (cluster: OperatedCluster): ClusterClient => cluster.writer ?? cluster.client

/** Returns the same cluster with another client for changes. */
export const withWriter = (cluster: OperatedCluster, writer: ClusterClient): OperatedCluster => ({
  client: cluster.client,
  writer,
  catalogue: (maxAgeMs) => cluster.catalogue(maxAgeMs),
  invalidateTables: () => cluster.invalidateTables?.(),
})

/** The options that all operations take. */
export interface CallerOptions {
  readonly signal?: AbortSignal | undefined
  /** Receives what the user should know although the operation continues, such as rows that were not checked. */
  readonly onWarning?: ((warning: readonly Text[]) => void) | undefined
}
