import { getOrInsert } from '#base/collections'
import type { Clock } from '#base/env'
import { forEachInSlices } from '#base/env/time/in-slices'
import { regionConcerns, regionSquareStates, type RegionConcern } from '#database/model/region-choices'
import type { ClusterMaps } from '../cluster-reader'
import { runningStoreIds } from '../nodes/read-stores'
import { factsInKeyOrder, type ClusterFacts, type RegionFacts } from '../regions/region-facts'
import { listedTableIdOf, ownTableIdOf } from '../regions/region-map'

/** The health of a large cluster at a glance. */
export interface RemoteOverview extends RegionHealth, RegionSquares {
  /** The wall time at which the region map was read. */
  readonly takenAtMs: number
  readonly regionCount: number
  /** How many regions have each concern. */
  readonly concerns: Readonly<Record<RegionConcern, number>>
}

interface RegionHealth {
  /** The number of replicas of each region; undefined if regions differ. */
  readonly replicas: number | undefined
  /** The regions that have a leader, but also replicas that do not answer. */
  readonly degraded: {
    readonly count: number
    /** The number of replicas that each degraded region still has, or undefined if they differ. */
    readonly replicasLeft: number | undefined
    /** The store that has all missing replicas; undefined if there are several. */
    readonly storeId: number | undefined
  }
}

/** The regions of a cluster as a grid of at most about 8,000 squares. */
interface RegionSquares {
  /** At most 12 tables, in the order of the squares. */
  readonly tables: TableSquares[]
  /** How many regions one square represents, at least 1. */
  readonly regionsPerSquare: number
  /** The table name for each square in the group of small tables. It is empty if a square has several regions. */
  readonly otherNames: string[]
  /** The worst state among each square's regions, as an index into `regionSquareStates`. */
  readonly states: Uint8Array<ArrayBuffer>
  /** The id of the region with the worst state in each square. */
  readonly regionIds: Float64Array<ArrayBuffer>
  /** A bitmap for each square of the stores that have a replica. The first store has the lowest bit of the first byte. */
  readonly storeBits: Uint8Array<ArrayBuffer>
  /** The stores, in the order of the bits. */
  readonly storeIds: number[]
}

/** The squares of a table or an index, or of all smaller ones together. */
export interface TableSquares {
  /** The id of the table, or of an index's table. It is undefined for joined tables and for regions without a table. */
  readonly tableId: number | undefined
  readonly tableName: string | undefined
  /** The number of joined tables; 0 for a single table. */
  readonly otherTables: number
  readonly regionCount: number
  readonly squareCount: number
}

/** More squares would be too small to see. */
const MAX_SQUARES = 8_000
/** The number of squares to process between two yields. It is small, because they can represent thousands of regions. */
const SQUARES_PER_SLICE = 200
const MAX_TABLES = 12
/** The share of all regions below which a table is grouped with the other small ones. */
const MIN_TABLE_SHARE = 0.01

/**
 * Summarizes the health of all regions, and lays them out as squares by table or index, then by key. In a large
 * cluster, a square represents several regions.
 */
export async function readRemoteOverview(
  clusterFacts: ClusterFacts,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<RemoteOverview> {
  const { maps, facts, concerns } = clusterFacts
  const health = new HealthSummary(maps)
  const regionsByTable = new Map<number, RegionFacts[]>()
  await forEachInSlices(await factsInKeyOrder(clusterFacts, clock), clock, (region) => {
    health.add(region)
    const tableId = ownTableIdOf(region.entry)
    getOrInsert(regionsByTable, tableId, () => []).push(region)
  })
  return {
    takenAtMs: maps.takenAtMs,
    regionCount: facts.length,
    concerns,
    ...health.summary(),
    ...(await squaresOfTables(regionsByTable, maps, Math.max(1, Math.ceil(facts.length / MAX_SQUARES)), clock)),
  }
}

/** Builds the squares table by table, the largest table first. */
async function squaresOfTables(
  regionsByTable: ReadonlyMap<number, readonly RegionFacts[]>,
  { stores }: ClusterMaps,
  regionsPerSquare: number,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<RegionSquares> {
  const bySize = [...regionsByTable].sort(([, left], [, right]) => right.length - left.length)
  const totalRegionCount = bySize.reduce((sum, [, regions]) => sum + regions.length, 0)
  const large = bySize.filter(([, regions]) => regions.length >= MIN_TABLE_SHARE * totalRegionCount)
  const own = large.length === bySize.length && large.length <= MAX_TABLES ? large : large.slice(0, MAX_TABLES - 1)
  const others = bySize.slice(own.length)
  const groups = [
    ...own.map(([, regions]) => ({
      tableId: (regions[0] && listedTableIdOf(regions[0].entry)) || undefined,
      otherTables: 0,
      regions,
    })),
    ...(others.length === 0
      ? []
      : [{ tableId: undefined, otherTables: others.length, regions: others.flatMap(([, regions]) => regions) }]),
  ]
  const storeIds = stores.map(({ id }) => id)
  const bitIndexByStore = new Map(storeIds.map((storeId, bitIndex) => [storeId, bitIndex]))
  const bytesPerSquare = Math.ceil(storeIds.length / 8)
  const squares = groups.flatMap(({ regions }) =>
    Array.from({ length: Math.ceil(regions.length / regionsPerSquare) }, (_, index) =>
      regions.slice(index * regionsPerSquare, (index + 1) * regionsPerSquare),
    ),
  )
  const states = new Uint8Array(squares.length)
  const storeBits = new Uint8Array(squares.length * bytesPerSquare)
  // A plain array would take much longer to send to the page.
  const regionIds = new Float64Array(squares.length)
  let squareIndex = 0
  const fillSquare = (regions: readonly RegionFacts[]) => {
    for (const region of regions) {
      const state = stateOf(region)
      if (regionIds[squareIndex] === 0 || rankOf(state) < rankOf(states[squareIndex] ?? 0)) {
        states[squareIndex] = state
        regionIds[squareIndex] = region.entry.id
      }
      for (const storeId of region.storeIds) {
        const bitIndex = bitIndexByStore.get(storeId)
        if (bitIndex === undefined) continue
        const byteIndex = squareIndex * bytesPerSquare + (bitIndex >> 3)
        storeBits[byteIndex] = (storeBits[byteIndex] ?? 0) | (1 << (bitIndex & 7))
      }
    }
    squareIndex += 1
  }
  await forEachInSlices(squares, clock, fillSquare, SQUARES_PER_SLICE)
  return {
    tables: groups.map(({ tableId, otherTables, regions }) => ({
      tableId,
      tableName: otherTables === 0 ? regions[0]?.ownTableName : undefined,
      otherTables,
      regionCount: regions.length,
      squareCount: Math.ceil(regions.length / regionsPerSquare),
    })),
    regionsPerSquare,
    otherNames:
      regionsPerSquare === 1 ? (groups.find(({ otherTables }) => otherTables > 0)?.regions ?? []).map(tableNameOf) : [],
    states,
    regionIds,
    storeBits,
    storeIds,
  }
}

const tableNameOf = ({ ownTableName }: RegionFacts): string => ownTableName ?? ''

/** The states as indexes of `regionSquareStates`, the most serious first. */
const statesBySeverity = [...regionConcerns, 'healthy']
  .map((name) => regionSquareStates.findIndex((state) => state === name))
  .filter((state) => state >= 0)
const rankOf = (state: number): number => statesBySeverity.indexOf(state)

const stateOf = ({ concerns }: RegionFacts): number =>
  concerns.length === 0
    ? 0
    : (statesBySeverity.find((state) => concerns.some((concern) => concern === regionSquareStates[state])) ?? 0)

class HealthSummary {
  readonly #runningStoreIds: ReadonlySet<number>
  readonly #replicaCounts = new Set<number>()
  readonly #remainingReplicaCounts = new Set<number | undefined>()
  readonly #silentStoreIds = new Set<number>()
  #degradedCount = 0

  constructor({ stores }: ClusterMaps) {
    this.#runningStoreIds = runningStoreIds(stores)
  }

  add(region: RegionFacts): void {
    const { concerns, storeIds } = region
    this.#replicaCounts.add(storeIds.length)
    if (concerns.includes('degraded')) {
      const silentStoreIds = storeIds.filter((storeId) => !this.#runningStoreIds.has(storeId))
      for (const storeId of silentStoreIds) this.#silentStoreIds.add(storeId)
      // If all stores are running, only the leader cannot reach a replica, and the number that remain is unknown.
      this.#remainingReplicaCounts.add(
        silentStoreIds.length === 0 ? undefined : storeIds.length - silentStoreIds.length,
      )
      this.#degradedCount += 1
    }
  }

  summary(): RegionHealth {
    return {
      replicas: soleValue(this.#replicaCounts),
      degraded: {
        count: this.#degradedCount,
        replicasLeft: soleValue(this.#remainingReplicaCounts),
        storeId: soleValue(this.#silentStoreIds),
      },
    }
  }
}

function soleValue<Value>(values: ReadonlySet<Value>): Value | undefined {
  const [first] = values
  return values.size === 1 ? first : undefined
}
