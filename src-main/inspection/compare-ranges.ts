import { compareBytes } from '../shared/bytes'
import { lowerBound } from '../shared/collections'
import type { KeyRange } from '../shared/model/key-range'
import { isEmptyRange } from '../shared/model/key-range'
import type { RegionDifference } from '../shared/region-differences'
import type { Clock } from '../env'
import { inSlices } from '../env/in-slices'
import type { Region, RegionDefinition } from '../rpc/generated/dingodb/common_pb'
import { keyRangeOf } from '../rpc/messages/region'
import type { Catalogue } from './catalogue'
import { difference, isIncomplete, keysText } from './compare-replicas'
import { sortInSlices } from './sort-in-slices'

interface PlacedRegion extends KeyRange {
  readonly definition: RegionDefinition
}

interface Partition extends KeyRange {
  /** Undefined if no list has it. */
  readonly tableName: string | undefined
}

/** Finds keys of tables without a region, and keys with two. The key space between partitions is empty on purpose. */
export async function compareRanges(
  regions: readonly Region[],
  names: Catalogue,
  clock: Pick<Clock, 'atEndOfTurn'>,
): Promise<readonly RegionDifference[]> {
  const placed: PlacedRegion[] = []
  await inSlices(regions, clock, (region) => {
    const { definition } = region
    if (definition?.range === undefined || isIncomplete(region)) return
    const range = keyRangeOf(definition.range)
    // Regions that are being created by a split have no keys yet.
    if (!isEmptyRange(range)) placed.push({ definition, ...range })
  })
  const ordered = await sortInSlices(placed, clock, (left, right) => compareBytes(left.start, right.start))
  const found: RegionDifference[] = []
  const partitions = partitionsOf(names)
  let last: PlacedRegion | undefined
  await inSlices(ordered, clock, (region) => {
    if (last !== undefined && compareBytes(region.start, last.end) < 0) found.push(overlapOf(last, region, names))
    if (last === undefined || compareBytes(last.end, region.end) < 0) last = region
    addUnlisted(partitions, region, names)
  })
  await inSlices([...partitions.values()], clock, (partition) => {
    found.push(...holesIn(partition, ordered, names))
  })
  return found
}

function overlapOf(left: PlacedRegion, right: PlacedRegion, names: Catalogue): RegionDifference {
  const end = compareBytes(left.end, right.end) < 0 ? left.end : right.end
  const coordinators = `${String(left.definition.id)}: ${keysText(right.start, end, names)}`
  return difference('overlap', right.definition, names, { coordinators })
}

/** The partitions of all tables, by id. */
function partitionsOf(names: Catalogue): Map<bigint, Partition> {
  const partitions = new Map<bigint, Partition>()
  for (const table of names.tables.flatMap((each) => [each, ...each.indexes])) {
    // Partitions of unreadable tables are only known from their regions. Views have no rows.
    if (table.source === 'regions' || table.definition.tableType.endsWith('VIEW')) continue
    for (const { id, range } of table.definition.tablePartition?.partitions ?? []) {
      if (id === undefined || range === undefined) continue
      partitions.set(id.entityId, { ...keyRangeOf(range), tableName: `${table.schema}.${table.name}` })
    }
  }
  return partitions
}

/** A partition of a table that no list has reaches from its first region to its last. */
function addUnlisted(partitions: Map<bigint, Partition>, { definition, start, end }: PlacedRegion, names: Catalogue) {
  const { partId } = definition
  if (partId === 0n || (names.tableOfPartition(Number(partId))?.source ?? 'regions') !== 'regions') return
  partitions.set(partId, { start: partitions.get(partId)?.start ?? start, end, tableName: undefined })
}

/** @param ordered by key */
function holesIn(partition: Partition, ordered: readonly PlacedRegion[], names: Catalogue): RegionDifference[] {
  const holes: RegionDifference[] = []
  let at = partition.start
  let place = lowerBound(ordered, ({ end }) => compareBytes(end, partition.start) <= 0)
  const addHole = (end: Uint8Array, neighbour: PlacedRegion | undefined) => {
    if (compareBytes(at, end) >= 0) return
    const coordinators = keysText(at, end, names)
    const { tableName } = partition
    holes.push(difference('hole', neighbour?.definition, names, { coordinators, ...(tableName && { tableName }) }))
  }
  let before: PlacedRegion | undefined
  for (; place < ordered.length; place++) {
    const region = ordered[place] as PlacedRegion
    if (compareBytes(region.start, partition.end) >= 0) break
    addHole(region.start, region)
    if (compareBytes(at, region.end) < 0) at = region.end
    before = region
  }
  addHole(partition.end, before)
  return holes
}
