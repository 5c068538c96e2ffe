import { fromJsonString } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import type { KeyRange } from '#database/model/key-range'
import { RegionType } from '#proto/dingodb/common_pb'
import { CreateRegionRequestSchema } from '#proto/dingodb/coordinator_pb'
import type { FakeIndex } from './fake-indexes'
import { bytesOf, recordedDefinitions, recordedFile, recordedSchemas } from './recorded-data'

/** A region as the coordinators see it. */
export interface FakeRegion {
  readonly id: number
  name: string
  range: KeyRange
  confVersion: number
  version: number
  readonly type: RegionType
  readonly schemaId: number
  readonly tableId: number
  readonly indexId: number
  readonly partitionId: number
  /** Default 0. */
  tenantId?: number
  /** Whether its rows are in Berkeley DB, which has no compaction filter. */
  usesBdb?: boolean
  /** In the order of the peers. */
  storeIds: readonly number[]
  /** 0 without a leader. */
  leaderStoreId: number
  /** The leader that the coordinators name, while that is not `leaderStoreId`. They never forget the last one. */
  mappedLeaderStoreId?: number | undefined
  /** The leader in the last reports of running stores, while that is not `leaderStoreId`. */
  reportedLeaderStoreId?: number | undefined
  /** The new region of a split that has not happened. */
  isStandby?: boolean
  /** Only the stores have it. */
  isForgotten?: boolean
  /** Whether it has had a request in the last 6 s. */
  isBusy?: boolean
  /** The number of rows that its leader counted last, which can be five minutes ago. */
  reportedRows?: number
  /** The number of log entries that clients' writes have added. */
  writeCount?: number
  /** The timestamps of the last writes of raw rows, by key in hex. */
  writtenAt?: Map<string, bigint>
  /** Whether a transfer's target fails to take over. DingoDB's job succeeds nevertheless, because it has no check. */
  keepsLeader?: boolean
  /** Wall time from which the coordinators have a report of its newest replica. */
  reportedFromMs?: number
  /** Whether its replicas have compacted their Raft logs, which otherwise begin at index 1. */
  hasCompactedLog?: boolean
  /** Whether it has applied no command since a split created it. A new replica then ignores its snapshot. */
  isNeverWritten?: boolean
  /** The stores whose replica did not get the rows. Unlike real ones, they lack later writes, too. */
  emptyStoreIds?: readonly number[]
  /** Only of a region with vectors. */
  readonly index?: FakeIndex
}

/** The region with the leader that the coordinators name. */
export const asMapped = (region: FakeRegion): FakeRegion =>
  region.mappedLeaderStoreId === undefined ? region : { ...region, leaderStoreId: region.mappedLeaderStoreId }

export type RegionPlace = Pick<FakeRegion, 'storeIds' | 'leaderStoreId'>
type RegionOfTable = Pick<FakeRegion, 'id' | 'name' | 'range'> &
  Partial<Pick<FakeRegion, 'schemaId' | 'tableId' | 'indexId' | 'partitionId'>>

interface RecordedParts {
  readonly partitions: ReadonlyArray<Readonly<Record<'id' | 'startKey' | 'endKey' | 'regionId', string>>>
}

interface RecordedTables {
  readonly tables: ReadonlyArray<{
    readonly schema: string
    readonly name: string
    readonly tableId: string
    readonly partitioning: RecordedParts
    readonly indexes: ReadonlyArray<{
      readonly name: string
      readonly indexId: string
      readonly partitioning: RecordedParts
    }>
  }>
}

const newRegion = (region: RegionOfTable, place: RegionPlace): FakeRegion => ({
  confVersion: 1,
  version: 1,
  type: RegionType.STORE_REGION,
  schemaId: 0,
  tableId: 0,
  indexId: 0,
  partitionId: 0,
  ...region,
  name: `${region.name}[${region.id}]`,
  ...place,
})

/** The regions of the recorded tables, and those of the SQL layer itself. */
export function recordedRegions(placeOf: (index: number) => RegionPlace): FakeRegion[] {
  const found = new Map<number, RegionOfTable>()
  for (const line of recordedFile('calls.jsonl').trimEnd().split('\n')) {
    const { method, request, answer } = JSON.parse(line) as Record<'method' | 'request', string> & {
      readonly answer: { readonly region_id: string }
    }
    if (method !== 'CreateRegion') continue
    const created = fromJsonString(CreateRegionRequestSchema, JSON.stringify(request))
    const { startKey: start = noBytes, endKey: end = noBytes } = created.range ?? {}
    const id = Number(answer.region_id)
    found.set(id, {
      id,
      name: created.regionName,
      range: { start, end },
      schemaId: Number(created.schemaId),
      tableId: Number(created.tableId),
      partitionId: Number(created.partId),
    })
  }
  const schemaIds = new Map(recordedSchemas().map(({ id, name }) => [name, id]))
  for (const table of (JSON.parse(recordedFile('tables.json')) as RecordedTables).tables) {
    const schemaId = schemaIds.get(table.schema) ?? 0
    const tableId = Number(table.tableId)
    const add = ({ partitions }: RecordedParts, kind: string, name: string, indexId: number): void => {
      for (const { id, startKey, endKey, regionId } of partitions) {
        found.set(Number(regionId), {
          id: Number(regionId),
          name: `${kind}_${schemaId}_${name}_part_${id}`,
          range: { start: bytesOf(startKey), end: bytesOf(endKey) },
          schemaId,
          tableId,
          indexId,
          partitionId: Number(id),
        })
      }
    }
    add(table.partitioning, 'T', table.name, 0)
    for (const index of table.indexes) {
      add(index.partitioning, 'I', `${table.name}.${index.name}`, Number(index.indexId))
    }
  }
  addSystemRegions(found)
  return [...found.values()]
    .sort((left, right) => left.id - right.id)
    .map((region, index) => newRegion(region, placeOf(index)))
}

/** The recording leaves out the creation of some regions of system tables. */
function addSystemRegions(found: Map<number, RegionOfTable>): void {
  const known = new Set([...found.values()].map(({ partitionId }) => partitionId))
  let id = 1_001
  for (const { tableId, tableDefinition } of recordedDefinitions()) {
    for (const partition of tableDefinition?.tablePartition?.partitions ?? []) {
      const partitionId = Number(partition.id?.entityId)
      if (known.has(partitionId)) continue
      while (found.has(id)) id += 1
      const schemaId = Number(tableId?.parentEntityId)
      const { startKey: start = noBytes, endKey: end = noBytes } = partition.range ?? {}
      found.set(id, {
        id,
        name: `T_${schemaId}_${tableDefinition?.name ?? ''}_part_${partitionId}`,
        range: { start, end },
        schemaId,
        tableId: Number(tableId?.entityId),
        partitionId,
      })
    }
  }
}

const FIRST_GENERATED_ID = 100_000
const PARTITIONS_PER_TABLE = 100

/** Empty regions of large tables, which follow the recorded ones. */
export function generatedRegions(count: number, placeOf: (index: number) => RegionPlace): FakeRegion[] {
  return Array.from({ length: count }, (_, index) => {
    const table = Math.floor(index / PARTITIONS_PER_TABLE)
    const partitionId = FIRST_GENERATED_ID + index
    const name = `T_1006_LARGE_${table}_part_${partitionId}`
    const range = { start: partitionKey(partitionId), end: partitionKey(partitionId + 1) }
    const tableId = 10 * FIRST_GENERATED_ID + table
    return newRegion({ id: partitionId, name, range, schemaId: 1006, tableId, partitionId }, placeOf(index))
  })
}

function partitionKey(partitionId: number): Uint8Array {
  const key = new Uint8Array(9)
  key[0] = 't'.charCodeAt(0)
  new DataView(key.buffer).setBigUint64(1, BigInt(partitionId))
  return key
}
