import { maxInputBytes } from '#base/input-limits'

/** The size limit of a saved cluster, which readers keep in memory. */
export const MAX_FILE_BYTES = maxInputBytes.savedCluster

/** The maximum number of rows per region that can be saved with their values. */
export const MAX_KEYS_PER_REGION = 1_000
