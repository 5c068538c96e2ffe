import { useI18n } from 'vue-i18n'
import { regionSquareStates } from '#database/model/region-choices'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { formatList } from '#renderer/ui/format'
import type { DifferenceKind } from '#tools/inspection/comparison/common/region-differences'
import type { RemoteOverview } from '#tools/inspection/overview/remote-overview'
import type { RegionKeys } from '#tools/inspection/regions/region-keys'
import type { RegionTile } from '#tools/inspection/regions/region-row'

/** A table with failing or unhealthy regions. */
export interface AffectedTable {
  readonly name: string
  /** The number of regions (squares, in large clusters) whose keys cannot be read or written. */
  readonly failing: number
  /** A description of the failing keys, which is empty if they are unknown. */
  readonly keys: string
}

interface SquaresOfTable {
  count: number
  isAffected: boolean
  /** The region of each square that fails. */
  readonly failingIds: number[]
}

/** The kinds of differences that make a region's requests fail even if it has a leader. */
const failingKinds: readonly DifferenceKind[] = [
  'region-on-no-store',
  'region-replaced',
  'index-failed',
  'index-not-ready',
  'index-incomplete',
]
const MAX_RANGES = 3

/** Returns a function that lists the tables with failing or under-replicated regions, worst first. */
export function useAffectedTables() {
  const { t, locale } = useI18n()
  const keysText = useRegionKeysText()

  /** Describes failing key ranges. `isComplete` says that no other keys fail. */
  function listKeys(failingKeys: ReadonlyArray<NonNullable<RegionKeys>>, isComplete: boolean): string {
    const hashPartitions = failingKeys.filter((keys) => 'hashPart' in keys)
    const ranges = failingKeys.filter((keys) => !('hashPart' in keys))
    const keyTexts = ranges.slice(0, MAX_RANGES).map((keys) => keysText(keys, 'sentence'))
    if (hashPartitions[0] !== undefined) {
      const parts = hashPartitions.map(({ hashPart }) => hashPart + 1).sort((left, right) => left - right)
      const part = formatList(parts.map(String), locale.value, 'disjunction')
      keyTexts.unshift(t('regionKeys.sentence.hash', { part, parts: hashPartitions[0].hashParts }))
    }
    if (keyTexts.length > 0 && (!isComplete || ranges.length > MAX_RANGES)) keyTexts.push(t('overview.affected.others'))
    return formatList(keyTexts, locale.value)
  }

  return (
    regions: RemoteOverview,
    tiles: readonly RegionTile[],
    differences: ReadonlyMap<number, ReadonlySet<DifferenceKind>>,
  ): readonly AffectedTable[] => {
    const keysById = new Map(tiles.map(({ regionId, keys }) => [regionId, keys]))
    // A square of several regions names only its worst one.
    const isExact = regions.regionsPerSquare === 1
    const tables = [...squaresByTable(regions, differences)].filter(([, { isAffected }]) => isAffected)
    return tables
      .map(([name, { count, failingIds }]) => {
        const failing = failingIds.length
        if (isExact && failing === count) return { name, failing, keys: t('regionKeys.sentence.all') }
        const knownKeys = failingIds.flatMap((regionId) => keysById.get(regionId) ?? [])
        return { name, failing, keys: listKeys(knownKeys, isExact && knownKeys.length === failing) }
      })
      .sort((left, right) => right.failing - left.failing)
  }
}

function squaresByTable(
  { tables, states, regionIds, otherNames }: RemoteOverview,
  differences: ReadonlyMap<number, ReadonlySet<DifferenceKind>>,
): ReadonlyMap<string, SquaresOfTable> {
  const byName = new Map<string, SquaresOfTable>()
  let squareIndex = 0
  for (const { tableName, squareCount, otherTables } of tables) {
    for (let indexInTable = 0; indexInTable < squareCount; indexInTable++, squareIndex++) {
      const name = otherTables > 0 ? otherNames[indexInTable] : tableName
      if (name === undefined || name === '') continue
      const table = byName.get(name) ?? { count: 0, isAffected: false, failingIds: [] }
      byName.set(name, table)
      const state = regionSquareStates[states[squareIndex] ?? 0]
      const regionId = regionIds[squareIndex] ?? 0
      const isFailing =
        state === 'no-leader' ||
        state === 'engine-failed' ||
        failingKinds.some((kind) => kind === state || differences.get(regionId)?.has(kind))
      table.count += 1
      table.isAffected ||= isFailing || state !== 'healthy'
      if (isFailing) table.failingIds.push(regionId)
    }
  }
  return byName
}
