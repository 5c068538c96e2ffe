import { bytesToHex } from '#base/bytes/hex'
import type { RegionRows } from '#renderer/parts/tables/rows-store'
import type { PairView } from '#tools/inspection/keys/pair-page'

/** A line of the list. `rest` shows that a region has rows that are not read yet. */
export type ListLine =
  | { readonly kind: 'region'; readonly id: string; readonly region: RegionRows }
  | { readonly kind: 'row'; readonly id: string; readonly region: RegionRows; readonly row: PairView }
  | { readonly kind: 'rest'; readonly id: string; readonly region: RegionRows; readonly place: number }

/** Flattens regions and their rows into the lines of the list. A region without rows is left out if it `canBeHidden`. */
export function toListLines(regions: readonly RegionRows[], canBeHidden: (region: RegionRows) => boolean): ListLine[] {
  const lines: ListLine[] = []
  for (const [place, region] of regions.entries()) {
    const isRead = region.next === undefined
    if (region.rows.length === 0 && canBeHidden(region)) continue
    const id = `${region.regionId}-${place}`
    lines.push({ kind: 'region', id, region })
    for (const row of region.rows) lines.push({ kind: 'row', id: bytesToHex(row.key.bytes), region, row })
    if (!isRead) lines.push({ kind: 'rest', id: `${id}-rest`, region, place })
  }
  return lines
}

/** An exact or estimated number of rows. */
export interface RowCount {
  readonly count: number
  /** Whether the count includes none of the stores' estimates. */
  readonly isExact: boolean
}

/**
 * Adds up the rows of regions, with the stores' estimates where no exact count is known.
 * @param estimateOf returns a region's estimate, or undefined before the stores have measured it
 * @returns undefined if the count of any region is unknown
 */
export function countRows(
  regions: readonly RegionRows[],
  estimateOf: (regionId: number) => number | undefined,
  exactCounts?: ReadonlyMap<number, number>,
): RowCount | undefined {
  let count = 0
  let isExact = true
  for (const { regionId, rows, next, check } of regions) {
    const isWhole = next === undefined && check?.doubtfulRegionIds?.includes(regionId) !== true
    const exactCount = isWhole ? rows.length : exactCounts?.get(regionId)
    const estimate = exactCount ?? estimateOf(regionId)
    if (estimate === undefined) return undefined
    count += Math.max(estimate, rows.length)
    isExact &&= exactCount !== undefined
  }
  return { count, isExact }
}
