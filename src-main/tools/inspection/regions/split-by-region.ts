import { compareBytes } from '#base/bytes/bytes'
import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { intersectRanges, type KeyRange } from '#database/model/key-range'

/** The part of a key range that is in one region, or in none. */
export interface RegionPart {
  /** The id of the region, or undefined for keys that have no region. */
  readonly regionId?: number
  readonly leader?: string | undefined
  readonly range: KeyRange
}

/** Splits the ranges at region boundaries. A gap between regions becomes a part without a `regionId`. */
export async function splitByRegion(
  client: ClusterClient,
  ranges: readonly KeyRange[],
  options: OperationOptions,
): Promise<readonly RegionPart[]> {
  const parts: RegionPart[] = []
  for (const requestedRange of ranges) {
    const regions = await client.regions.scan(requestedRange, options)
    regions.sort((left, right) => compareBytes(left.range.start, right.range.start))
    let { start } = requestedRange
    for (const { id: regionId, leader, range: regionRange } of regions) {
      const range = intersectRanges({ start, end: requestedRange.end }, regionRange)
      if (range === undefined) continue
      if (compareBytes(start, range.start) < 0) parts.push({ range: { start, end: range.start } })
      parts.push({ regionId, leader, range })
      // Continue after this part, so that the rows of overlapping regions are not read twice.
      start = range.end
    }
    if (compareBytes(start, requestedRange.end) < 0) parts.push({ range: { start, end: requestedRange.end } })
  }
  return parts
}
