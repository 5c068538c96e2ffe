import { bytesToHex } from '#base/bytes/hex'
import type { HotRegion, HeatTotals } from '#tools/inspection/heat-map/common/heat-map'

/** A key of the first partition of `people`, in hex. */
export const peopleKeyHex = (key: string): string => `72000000000000ea61${bytesToHex(new TextEncoder().encode(key))}`

/** The load of a region, and its other fields. */
export type GivenHeat = readonly [count: number, more?: Partial<HotRegion>]

/** Region 80001 has the keys before `b`, 80002 those before `c`, and so on. */
export function someHeatTotals(given: readonly GivenHeat[], more: Partial<HeatTotals> = {}): HeatTotals {
  const labelAt = (place: number) => (place === 0 || place === given.length ? '' : String.fromCharCode(97 + place))
  const regions = given
    .map(([count, own], place): HotRegion => {
      const startLabel = labelAt(place)
      const endLabel = labelAt(place + 1)
      return {
        regionId: 80_001 + place,
        tableId: 7,
        tableName: 'people',
        count,
        startLabel,
        endLabel,
        start: peopleKeyHex(startLabel),
        end: peopleKeyHex(endLabel || '~'),
        isAppending: false,
        ...own,
      }
    })
    .sort((one, other) => other.count - one.count)
  const sum = (some: readonly HotRegion[]) => some.reduce((total, { count }) => total + count, 0)
  return {
    count: sum(regions),
    regionCount: regions.length,
    activeRegionCount: regions.filter(({ count }) => count > 0).length,
    regionsWithHalf: 1 + regions.findIndex((_, at) => 2 * sum(regions.slice(0, at + 1)) >= sum(regions)),
    tablesWithHalf: [],
    leastCount: more.regionCount === undefined ? (regions.at(-1)?.count ?? 0) : 0,
    regions,
    keys: [],
    ...more,
  }
}
