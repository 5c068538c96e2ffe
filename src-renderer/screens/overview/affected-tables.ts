import type { RegionTile } from '../../../src-main/inspection/region-row'
import type { RemoteOverview } from '../../../src-main/inspection/remote-overview'
import { squareStates } from '../../../src-main/shared/region-choices'

export interface AffectedTable {
  readonly name: string
  /** Regions, or squares in large clusters, without a leader. Their keys cannot be read or written. */
  readonly failing: number
  /** Of the first region that fails, if it is known. */
  readonly keys: RegionTile['keys'] | undefined
}

/** Tables with regions that fail, or that have fewer replicas than they should. The worst first. */
export function affectedTables(
  { tables, states, regionIds, otherNames }: RemoteOverview,
  tiles: readonly RegionTile[],
): readonly AffectedTable[] {
  const affected = new Map<string, { name: string; failing: number; keys: RegionTile['keys'] | undefined }>()
  let square = 0
  for (const { tableName, squareCount, otherTables } of tables) {
    for (let at = 0; at < squareCount; at++, square++) {
      const state = squareStates[states[square] ?? 0]
      const name = otherTables > 0 ? otherNames[at] : tableName
      if (state === 'healthy' || name === undefined || name === '') continue
      const table = affected.get(name) ?? { name, failing: 0, keys: undefined }
      affected.set(name, table)
      if (state !== 'no-leader') continue
      const regionId = regionIds[square]
      table.failing += 1
      table.keys ??= tiles.find((tile) => tile.regionId === regionId)?.keys
    }
  }
  return [...affected.values()].sort((one, other) => other.failing - one.failing)
}
