import { regions } from '#database/coordinator/meta/meta-table'
import { NO_TABLES, type TableNames } from '../inspection/keys/key-view'
import type { Replay } from '../simulation/cluster/replay'

/** Returns the lookup that decodes the rows of a simulated cluster. Only vectors need it, because all other rows are text. */
export const tableNamesOf = (replay: Replay): TableNames => ({
  ...NO_TABLES,
  vectorTableOfPartition(partitionId) {
    const region = replay.metadata?.list(regions).find((each) => each.partitionId === partitionId)
    return region?.vectorIndex && { name: region.name, index: region.vectorIndex }
  },
})
