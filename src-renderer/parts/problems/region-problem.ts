import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { createProblem, problemAt } from '#tools/inspection/diagnosis/common/problem'
import {
  adviceForRegions,
  type ProblemPlace,
  type RegionProblemKind,
} from '#tools/inspection/diagnosis/common/region-advice'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import { useComparisonStore } from './comparison-store'
import { useShowProblem } from './shown-problems'

/** The region, and perhaps the replica, that a screen shows. */
interface ShownPlace extends ProblemPlace {
  /** The region itself, which the overview of a large cluster may lack. */
  readonly region?: Pick<RegionTile, 'regionId' | 'state' | 'storeIds' | 'concerns'>
  /** Whether the last comparison has found the problem. Otherwise the screen has just read it. */
  readonly isFromComparison?: boolean
}

/** Returns a function that describes a problem of `count` regions, with the advice that `doctor` would give for one of them. */
export function useRegionProblem() {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const comparison = useComparisonStore()
  const show = useShowProblem()

  return (kind: RegionProblemKind, count: number, { region, isFromComparison, ...place }: ShownPlace) => {
    const { stores = [], faults = [], tiles = [], leaderless, takenAtMs = 0 } = overview.overview ?? {}
    const { differences = [], groups = [] } = comparison.comparison ?? {}
    const regionOf = (id: number | undefined) => tiles.find(({ regionId }) => regionId === id)
    // Only the voters of the first region without a leader were asked, and the way out is that of its whole table.
    const asked = kind === 'no-leader' && place.voters === undefined ? leaderless : undefined
    const isOfSameTable = regionOf(place.regionId)?.tableId === (regionOf(leaderless?.regionId)?.tableId ?? NaN)
    const advice = adviceForRegions(
      kind,
      [asked ?? { ...place, rescue: isOfSameTable ? leaderless?.rescue : undefined }],
      {
        ownNodes: session.capabilities.ownNodes,
        stores,
        faults,
        region: (id) => (id === region?.regionId ? region : regionOf(id)),
        regionsOn: (id) => tiles.filter(({ storeIds }) => storeIds.includes(id)),
        differences,
      },
    )
    const foundAtMs = isFromComparison === true ? groups.find((group) => group.kind === kind)?.foundAtMs : undefined
    const problem = createProblem(kind, foundAtMs ?? takenAtMs, { severity: 'error', parameters: { count }, ...advice })
    return show(problemAt(problem, overview.overview?.judgedAtMs ?? takenAtMs))
  }
}
