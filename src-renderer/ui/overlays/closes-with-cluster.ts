import { inject, watch, type InjectionKey } from 'vue'

/** The key under which the shell provides the session's count of cluster starts. */
export const clusterGenerationKey: InjectionKey<() => number> = Symbol('generation of the cluster')

/**
 * Calls `close` when another cluster replaces the shown one. Clusters have the same ids for different things, so an
 * overlay that stayed open would act on the wrong store, table or region.
 */
export function closesWithCluster(close: () => void): void {
  watch(
    inject(clusterGenerationKey, () => 0),
    (_generation, previousGeneration) => previousGeneration > 0 && close(),
    // Closing may change the URL, which must not cancel the shell's navigation for the new cluster.
    { flush: 'sync' },
  )
}
