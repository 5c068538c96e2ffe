import { create } from '@bufbuild/protobuf'
import { Budget } from '#base/budget'
import { Semaphore } from '#base/queues'
import { addressOf, type ClusterClient, type VectorTable } from '#database/client/cluster-client'
import type { NodeNames } from '#database/model/node-names'
import type { Store } from '#database/model/store'
import { enumName } from '#database/rpc/messages/enums'
import { lenient } from '#database/rpc/messages/lenient'
import { epochOf, keyRangeOf } from '#database/rpc/messages/region'
import { RegionState } from '#proto/dingodb/common_pb'
import { RangeDistributionSchema, type RangeDistribution } from '#proto/dingodb/meta_pb'
import { foldersOf } from '#tools/inspection/cluster-source'
import { FIRST_SPARE_ID } from '#tools/inspection/folder-source'
import { hasKeysWithoutRegion, type CatalogueTable } from '#tools/inspection/tables/catalogue'
import type { CommandContext } from '../command'
import { epochJson, rangeJson, stateName } from '../output/format'

const MAX_PARALLEL_READS = 8

/** Reads the regions of a table. For a table of the SQL layer, the coordinators can find them only by key range. */
export async function readTableRanges(
  client: ClusterClient,
  table: CatalogueTable,
  signal: AbortSignal,
): Promise<readonly RangeDistribution[]> {
  if (table.source === 'coordinator') return client.tables.regions(table, { signal })
  const partitions = table.definition.tablePartition?.partitions ?? []
  const semaphore = new Semaphore(MAX_PARALLEL_READS)
  const budget = new Budget('regions')
  const regionsByPartition = partitions.map(async ({ id, range }) => {
    const scannedRegions =
      range && (await semaphore.run(() => client.inspection.scanRegions(keyRangeOf(range), { signal, budget })))
    const regions = (scannedRegions ?? []).filter(({ regionId }) => !foldersOf(client) || regionId < FIRST_SPARE_ID)
    return regions.map(({ regionId, leader, regionEpoch, status, voters, range: regionRange }) =>
      create(RangeDistributionSchema, {
        id: { entityId: regionId, parentEntityId: id?.entityId ?? 0n },
        status: { state: status?.state ?? 0 },
        voters,
        ...(leader && { leader }),
        ...(regionEpoch && { regionEpoch }),
        ...(regionRange && { range: regionRange }),
      }),
    )
  })
  return (await Promise.all(regionsByPartition)).flat()
}

/** Warns if some keys of the table have no region. Returns the field that says so in `--json`. */
export function noteMissingRegions(
  { output }: CommandContext,
  table: CatalogueTable | VectorTable,
  regions: readonly RangeDistribution[],
): { readonly lacksRegions?: true } {
  const ranges = regions.map(({ range }) => keyRangeOf(range))
  if (!hasKeysWithoutRegion(table, ranges)) return {}
  output.note('Some keys of this table have no region, so their reads and writes fail. If this lasts, run "doctor".')
  return { lacksRegions: true }
}

/** Returns a region of a table as `--json` prints it. */
export const distributionJson = (region: RangeDistribution) => ({
  id: region.id?.entityId ?? 0n,
  partitionId: region.id?.parentEntityId ?? 0n,
  state: stateName(enumName(RegionState, region.status?.state ?? 0)),
  range: rangeJson(region.range && keyRangeOf(region.range)),
  epoch: epochJson(region.regionEpoch && lenient(epochOf)(region.regionEpoch)),
  leader: addressOf(region.leader) ?? null,
  voters: region.voters.map((voter) => addressOf(voter) ?? null),
})

/** Returns a function that names the store at an address. Tables list their leaders by address. */
export const storeNameAt =
  (stores: readonly Store[], nodeNames: NodeNames) =>
  (address: string): string => {
    const store = stores.find(({ serverLocation }) => addressOf(serverLocation) === address)
    return store === undefined ? address : nodeNames.short(store.id)
  }

/** Returns a region's cells for the columns REGION, PARTITION, STATE and LEADER. */
export function distributionCells(region: RangeDistribution, storeNameOf: (address: string) => string): string[] {
  const { id, partitionId, state, leader } = distributionJson(region)
  return [String(id), String(partitionId), state, leader === null ? 'none' : storeNameOf(leader)]
}

/** Returns the heading for the leaders of regions. No stopped store leads, so folders have the source of the rows there. */
export const leaderHeading = ({ folders }: { readonly folders: object | undefined }): string =>
  folders ? 'ROWS FROM' : 'LEADER'
