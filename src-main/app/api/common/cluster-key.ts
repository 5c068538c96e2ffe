/** The header with which a page names the cluster that it shows, by its {@link clusterKeyOf}. */
export const CLUSTER_HEADER = 'x-shown-cluster'

/** The part of the session's view that identifies a cluster. */
interface ClusterView {
  readonly phase: string
  readonly clusterId?: number | undefined
  readonly readyMs?: number | undefined
  readonly remote?: { readonly connectionId?: string | undefined; readonly savedAtMs?: number | undefined } | undefined
}

/** Returns a text that differs for each cluster, and for each start of a local one. It is undefined unless one is running. */
export const clusterKeyOf = (view: ClusterView | undefined): string | undefined =>
  view?.phase === 'running'
    ? encodeURIComponent([view.clusterId, view.readyMs, view.remote?.connectionId, view.remote?.savedAtMs].join())
    : undefined
