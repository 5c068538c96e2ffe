import type { Job } from '#database/model/job'
import type { RegionEntry } from '#database/model/region'
import type { Store } from '#database/model/store'
import type { Schema } from '#database/model/table'
import type { TableEntry } from '#database/rpc/messages/table'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { ClusterFlagsSchema, type ClusterFlags } from '#proto/sandbox/coordinator_meta_pb'
import {
  counterCodec,
  decisionCodec,
  indexCodec,
  jobCodec,
  messageCodec,
  regionCodec,
  schemaCodec,
  storeCodec,
  tableCodec,
  timestampBoundCodec,
  type DecisionRecord,
  type DeletedRegion,
  type IndexEntry,
  type MetaCounter,
  type RowCodec,
} from './row-codecs'

/** The id of the coordinators' Raft group, which DingoDB calls 0-META. */
export const META_REGION_ID = 0

/** A table of the coordinators' metadata: records of one type by key. */
export interface MetaTable<Row> extends RowCodec<Row> {
  /** The prefix of the table's keys, as in DingoDB. It must never change: it is on disk and in the log. */
  readonly prefix: string
  /** The counter that grows with each change of the table. */
  readonly epoch: IdEpochType | undefined
  keyOf(row: Row): number
}

/** Read access to the coordinators' metadata. Rows are immutable: replace them to change them. */
export interface MetaView {
  get<Row>(table: MetaTable<Row>, key: number): Row | undefined
  /** Returns all rows of a table in key order. */
  list<Row>(table: MetaTable<Row>): readonly Row[]
}

function table<Row>(
  prefix: string,
  codec: RowCodec<Row>,
  keyOf: (row: Row) => number,
  epoch?: IdEpochType,
): MetaTable<Row> {
  return { ...codec, prefix, epoch, keyOf }
}

const byId = ({ id }: { readonly id: number }): number => id
const singleRow = (): number => 0

/** Counters of ids and epochs by their IdEpochType. */
export const idEpochs = table<MetaCounter>('IDEPOCH', counterCodec, byId)
export const stores = table<Store>('STORE__', storeCodec, byId, IdEpochType.EPOCH_STORE)
/** Schemas that users created. Built-in ones have no row. */
export const schemas = table<Schema>('SCHEMA_', schemaCodec, byId, IdEpochType.EPOCH_SCHEMA)
export const tables = table<TableEntry>('TABLE__', tableCodec, byId, IdEpochType.EPOCH_TABLE)
export const deletedTables = table<TableEntry>('DTABLE_', tableCodec, byId)
/** The table of vector tables, which DingoDB calls indexes. */
export const indexes = table<IndexEntry>('INDEX__', indexCodec, byId, IdEpochType.EPOCH_INDEX)
export const regions = table<RegionEntry>('REGION_', regionCodec, byId, IdEpochType.EPOCH_REGION)
/** Regions that a majority of their stores has deleted. A store that still reports one gets another deletion command. */
export const deletedRegions = table<DeletedRegion>('DREGION', regionCodec, byId)
/** Open jobs, with the commands for the stores in them. */
export const jobs = table<Job>('JOB', jobCodec, byId)
/** The newest jobs that have ended. */
export const archivedJobs = table<Job>('DJOB_', jobCodec, byId)
/** The next auto-increment value, by table id. DingoDB has a separate Raft group for these. */
export const autoIncrements = table<MetaCounter>('AUTOINC', counterCodec, byId)
/**
 * The TSO's bound: the physical time below which timestamps may have been allocated, in one row with the key 0. DingoDB
 * has a separate Raft group for it.
 */
export const timestampBounds = table<number>('TSOSAVE', timestampBoundCodec, singleRow)
/** The flags of the cluster, in a single row with the key 0. */
export const clusterFlags = table<ClusterFlags>('CLUSTER', messageCodec(ClusterFlagsSchema), singleRow)

/** The newest decisions for which schedulers have changed regions, by the id of the job. */
export const decisions = table<DecisionRecord>('SCHEDULE', decisionCodec, byId)

/** All tables, in the order in which inspectors show them. */
export const metaTables: ReadonlyArray<MetaTable<unknown>> = [
  idEpochs,
  stores,
  schemas,
  tables,
  deletedTables,
  indexes,
  regions,
  deletedRegions,
  jobs,
  archivedJobs,
  autoIncrements,
  timestampBounds,
  clusterFlags,
  decisions,
]

/** Returns the value of an epoch or a safe point, or 0 if it is not set. */
export function counterOf(view: MetaView, type: IdEpochType): bigint {
  return view.get(idEpochs, type)?.value ?? 0n
}

/** Returns the last id that a counter has allocated, or 0 before the first. */
export const lastIdOf = (view: MetaView, type: IdEpochType): number => Number(counterOf(view, type))

/** Returns the key of a row in the raw engine: the table's prefix, an underscore, and the row's key. */
export function metaKey(prefix: string, key: number): Uint8Array {
  return new TextEncoder().encode(`${prefix}_${key}`)
}

/** Splits a raw engine key into table and row key, or returns undefined if it belongs to no table. */
export function parseMetaKey(
  bytes: Uint8Array,
): { readonly table: MetaTable<unknown>; readonly key: number } | undefined {
  const text = new TextDecoder().decode(bytes)
  const table = metaTables.find(({ prefix }) => text.startsWith(`${prefix}_`))
  return table && { table, key: Number(text.slice(table.prefix.length + 1)) }
}
