import { z } from 'zod'
import { MAX_KEYS_PER_REGION } from '#tools/inspection/saved-cluster/file-limit'
import { clusterProcedure, router } from '../trpc'

const saveInput = z.strictObject({
  keysPerRegion: z.int().min(0).max(MAX_KEYS_PER_REGION),
  hideKeys: z.boolean(),
  skipsComparison: z.boolean().optional(),
})

/** The procedures that save the state of a cluster to a file. */
export const savedClustersRouter = router({
  /**
   * Saves the open cluster. Returns `fileName` and `bytes` for a download, and what is `missing` because nodes did not
   * answer.
   *
   * The file contains the region boundaries, which are keys, unless `hideKeys` replaces them by their order. It
   * contains other keys and values only with `keysPerRegion`.
   */
  save: clusterProcedure
    .meta({ isHarmless: true })
    .input(saveInput)
    .mutation(({ ctx, input, signal }) => ctx.savedClusters.save(ctx.cluster, { ...input, signal })),
})
