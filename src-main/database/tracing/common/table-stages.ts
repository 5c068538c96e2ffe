// The data in the traced stages of creating and deleting a table. Nodes write it, and `tableJobOf` reads it.
import type { Region, RegionStateName } from '#database/model/region'
import type { ReplicaStateName } from '#database/model/replica'

/** The keys of a table that belong to one region: a range, whose open ends are empty, or a part of all hashes. */
export type TableRegionKeys =
  | { readonly from: string; readonly to: string; readonly areIds?: true; readonly within?: HashPart }
  | HashPart

/** One partition of a table that is partitioned by hash, counted from 0. A split divides it into ranges `within` it. */
export interface HashPart {
  readonly hashPart: number
  readonly hashParts: number
}

/** The maximum number of a table's regions that a stage lists. */
export const MAX_SHOWN_REGIONS = 64

/** The table that the client asks to create or delete, as recorded in the stage `client.askCoordinator`. */
export interface RequestedTable {
  readonly name: string
  /** The keys of the table's regions, in the order of their ids. It is empty if the client does not know them. */
  readonly keys: readonly TableRegionKeys[]
  /** Whether the engine of a new table replicates with Raft. It is true by default. */
  readonly hasRaft?: boolean | undefined
}

/** An entry of the coordinators' region map, as recorded in their stages. */
export interface RegionInMap {
  readonly regionId: number
  readonly storeIds: readonly number[]
  readonly storeEngine: Region['storeEngine']
  readonly addedEngine?: string | undefined
  /** The region's state; undefined while the region is only planned. */
  readonly state?: RegionStateName | undefined
  /** The store that has reported that it leads the new region. */
  readonly leaderStoreId?: number | undefined
  /** The stores that have reported that their replica is deleted. */
  readonly deletedOn: readonly number[]
}

/** A store's saved record of a region, in the stages of that store. Without a record, it has only the engine. */
export interface SavedRecord {
  readonly storeEngine?: Region['storeEngine'] | undefined
  readonly addedEngine?: string | undefined
  readonly state?: ReplicaStateName | undefined
  readonly recordEpoch?: number | undefined
}

/** The type of each datum in the stages of a table job, by its name. */
export interface TableStageData {
  readonly table: RequestedTable
  readonly 'region map': readonly RegionInMap[]
  readonly record: SavedRecord
}

/** The fields of a stage's input or output that this module reads. */
export type StageData = ReadonlyArray<{ readonly name: string; readonly json: string | undefined }>

/** Reads one datum of a stage, before or after it. It returns undefined if the stage has no such datum. */
export function readTableDatum<Name extends keyof TableStageData>(
  data: StageData,
  name: Name,
): TableStageData[Name] | undefined {
  const json = data.find((datum) => datum.name === name)?.json
  return json === undefined ? undefined : (JSON.parse(json) as TableStageData[Name])
}
