import { create } from '@bufbuild/protobuf'
import type { ClusterClient } from '../client/cluster-client'
import type { CatalogueTable } from '../inspection/catalogue'
import type { RangeDistribution } from '../rpc/generated/dingodb/meta_pb'
import { RangeDistributionSchema } from '../rpc/generated/dingodb/meta_pb'
import { keyRangeOf } from '../rpc/messages/region'
import { Budget } from '../shared/budget'
import { Slots } from '../shared/queues'

const PARALLEL_READS = 8

/** The regions of a table. The coordinators find those of the SQL layer's tables only by their keys. */
export async function readTableRanges(
  client: ClusterClient,
  table: CatalogueTable,
  signal: AbortSignal,
): Promise<readonly RangeDistribution[]> {
  if (table.source === 'coordinator') return client.tables.regions(table, { signal })
  const partitions = table.definition.tablePartition?.partitions ?? []
  const slots = new Slots(PARALLEL_READS)
  const budget = new Budget('regions')
  const regions = partitions.map(async ({ id, range }) => {
    const found = range && (await slots.run(() => client.inspection.scanRegions(keyRangeOf(range), { signal, budget })))
    return (found ?? []).map(({ regionId, leader, regionEpoch, status, voters, range: own }) =>
      create(RangeDistributionSchema, {
        id: { entityId: regionId, parentEntityId: id?.entityId ?? 0n },
        status: { state: status?.state ?? 0 },
        voters,
        ...(leader && { leader }),
        ...(regionEpoch && { regionEpoch }),
        ...(own && { range: own }),
      }),
    )
  })
  return (await Promise.all(regions)).flat()
}
