import { bytesToHex } from '#base/bytes/hex'
import { countBefore, isRead, type KeySpan, type RegionRows } from '#renderer/parts/tables/region-rows'
import type { PairView } from '#tools/inspection/keys/pair-page'

/** A line of the list. `rest` represents keys that are not read yet, in the region with the index `place`. */
export type ListLine =
  | { readonly kind: 'region'; readonly id: string; readonly region: RegionRows }
  | { readonly kind: 'row'; readonly id: string; readonly region: RegionRows; readonly row: PairView }
  | {
      readonly kind: 'rest'
      readonly id: string
      readonly region: RegionRows
      readonly place: number
      readonly gap: KeySpan
    }

/** Flattens regions and their rows into the lines of the list. A region without rows is left out if it `canBeHidden`. */
export function toListLines(regions: readonly RegionRows[], canBeHidden: (region: RegionRows) => boolean): ListLine[] {
  const lines: ListLine[] = []
  for (const [place, region] of regions.entries()) {
    if (region.rows.length === 0 && canBeHidden(region)) continue
    const id = `${region.regionId}-${place}`
    lines.push({ kind: 'region', id, region })
    let shownRows = 0
    const showRowsBefore = (key: Uint8Array | undefined) => {
      const rows = region.rows.slice(shownRows, countBefore(region.rows, key))
      for (const row of rows) lines.push({ kind: 'row', id: bytesToHex(row.key.bytes), region, row })
      shownRows += rows.length
    }
    for (const [number, gap] of region.gaps.entries()) {
      showRowsBefore(gap.start)
      lines.push({ kind: 'rest', id: `${id}-rest-${number}`, region, place, gap })
    }
    showRowsBefore(undefined)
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
  for (const region of regions) {
    const { regionId, rows, check } = region
    const isWhole = isRead(region) && check?.doubtfulRegionIds?.includes(regionId) !== true
    const exactCount = isWhole ? rows.length : exactCounts?.get(regionId)
    const estimate = exactCount ?? estimateOf(regionId)
    if (estimate === undefined) return undefined
    count += Math.max(estimate, rows.length)
    isExact &&= exactCount !== undefined
  }
  return { count, isExact }
}
