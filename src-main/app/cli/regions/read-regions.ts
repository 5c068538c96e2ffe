import { pluralize } from '#base/strings/pluralize'
import type { DifferingRow } from '#database/client/common/differing-rows'
import { formatLocation } from '#database/client/regions/region-route'
import { problemTexts } from '#locales/tools/problem-text'
import type { ClusterMaps, ClusterReader } from '#tools/inspection/cluster-reader'
import { newestDifferingRows } from '#tools/inspection/comparison/differing-row'
import { clusterFactsOf, type RegionFacts } from '#tools/inspection/regions/region-facts'
import { lacksKeys } from '#tools/inspection/regions/region-map'
import type { Output } from '../command'

const STORE_TIMEOUT_MS = 800

/** Prints a note that `count` regions are missing from the result, unless `count` is 0. */
export function noteOmittedRegions(output: Pick<Output, 'note'>, count = 0): void {
  if (count === 0) return
  output.note(`${problemTexts.problem['regions-left-out'].effect} Not read: ${pluralize(count, 'region')}.`)
}

/** Reads all regions as the screens show them. It leaves out merged ones, which keep an empty range for a while. */
export async function readRegions(
  reader: ClusterReader,
  output: Pick<Output, 'note'>,
): Promise<{ readonly maps: ClusterMaps; readonly regions: readonly RegionFacts[] }> {
  const maps = await reader.maps()
  noteOmittedRegions(output, maps.regionsLeftOut)
  if (maps.reports.tooLarge !== undefined) output.note(maps.reports.tooLarge.message)
  const { facts } = await clusterFactsOf(maps, reader.clock)
  const regions = facts.filter(({ entry }) => !lacksKeys(entry))
  return { maps, regions }
}

/** Returns the differences between replicas that the answering stores have found, by region id. DingoDB has no such check. */
export async function readDifferingRows(
  reader: ClusterReader,
  { stores, names }: ClusterMaps,
): Promise<ReadonlyMap<number, DifferingRow>> {
  if (!reader.capabilities.ownNodes) return new Map()
  const requests = stores.map(async ({ serverLocation }) => {
    const node = reader.client.inspection.node(formatLocation(serverLocation))
    return (await node.nodeInfo({ timeoutMs: STORE_TIMEOUT_MS }).catch(() => undefined))?.rowDifferences ?? []
  })
  const rows = newestDifferingRows((await Promise.all(requests)).flat(), names)
  return new Map(rows.map((row) => [row.regionId, row]))
}
