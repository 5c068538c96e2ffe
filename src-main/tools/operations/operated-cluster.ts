import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/text'
import type { ClusterReader } from '../inspection/cluster-reader'

/** The cluster on which an operation works. It must stay the same cluster meanwhile: see {@link pinCluster}. */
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

/**
 * Returns the cluster that a reader shows now. The window can turn to another cluster with the same ids at any `await`.
 * The result then keeps its clients, and fails to look up tables.
 *
 * @throws SandboxError CLUSTER_NOT_RUNNING, as do the lookups of the result
 */
export function pinCluster(reader: ClusterReader, writer?: ClusterClient): OperatedCluster {
  const client = reader.client
  return {
    client,
    writer,
    catalogue: async (maxAgeMs) => {
      if (reader.client !== client) throw new SandboxError('CLUSTER_NOT_RUNNING', text('operations.otherCluster'))
      return reader.catalogue(maxAgeMs)
    },
    invalidateTables: () => reader.invalidateTables(),
  }
}
