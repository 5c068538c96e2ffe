import type { MeasuredSize } from '#database/model/mapped-region'
import type { CodecVersion, RowColumn } from '#database/model/rows/row-columns'
import type { TableProblem } from '#database/model/rows/table-description'
import type { VectorIndexDefinition } from '#database/model/vector-index'
import type { KeyView, TableSource } from '../keys/key-view'
import type { RowTable } from '../keys/row-view'

/** A schema in the tree of tables. */
export interface SchemaNode {
  readonly schemaId: number
  readonly name: string
  /** The tenant's name, or undefined for the default tenant. */
  readonly tenant?: string | undefined
  /** The tables, sorted by name. */
  readonly tables: TableNode[]
}

/** A table in the tree of tables. */
export interface TableNode {
  readonly tableId: number
  readonly name: string
  /** The schema's name, as `TENANT/SCHEMA` if `tenant` is set. */
  readonly schema: string
  /** The tenant's name, or undefined for the default tenant. */
  readonly tenant?: string | undefined
  readonly source: TableSource
  /** The kind of rows. `key-value` rows have no columns, and `unknown` means that the definition cannot be read. */
  readonly rowFormat: 'columns' | 'key-value' | 'vectors' | 'documents' | 'unknown'
  /** The definition of the vector index, if `rowFormat` is `vectors`. */
  readonly vectorIndex?: VectorIndexDefinition | undefined
  /** The table's indexes, which can be read like tables. */
  readonly indexes: Array<{ readonly tableId: number; readonly name: string }>
  /** The number of partitions. A partition that was split has several regions. */
  readonly partitions: number
  /** The number of replicas per region that the definition asks for. */
  readonly replicas: number
  /** The name of the engine, or its number if this program does not know it. */
  readonly engine: string
  /** Whether this program has created the table for its example rows. */
  readonly isExample?: boolean
}

/** The size of a table, summed over its regions. */
export interface TableSizeView {
  /** The total size, or undefined until all regions have reported theirs. */
  readonly sizeBytes: number | undefined
  /** The total number of keys, or undefined until all regions have reported theirs. */
  readonly keyCount: number | undefined
  /** Whether the table holds keys of transactions, which DingoDB does not count. */
  readonly isTransactional: boolean
}

/** A table with its columns and regions. */
export interface TableDetail extends TableSizeView {
  /** The wall time at which the details were read. */
  readonly takenAtMs: number
  readonly table: TableNode
  readonly columns: readonly RowColumn[]
  readonly strategy: 'single' | 'range' | 'hash' | 'unknown'
  /** One entry for each region, and one for each partition that has no region yet. */
  readonly partitions: PartitionView[]
  /** The bytes that the store has before the keys from each `start` on. Undefined with transactions or hash partitions. */
  readonly rawPrefixes?: ReadonlyArray<{ readonly start: Uint8Array; readonly prefix: Uint8Array }> | undefined
  /** Undefined if this program does not know in which partition a key belongs. */
  readonly newRows?: NewRowLayout | undefined
  /** Whether some keys of the table have no region, so that its list and its count can lack rows. */
  readonly lacksRegions?: boolean
  /** The table's definition as protobuf JSON. */
  readonly json: string
}

/** All that is needed to encode the key of a table's new row. */
export interface NewRowLayout {
  readonly tableId: number
  /** The key prefix of each partition. */
  readonly prefixes: readonly Uint8Array[]
  /** The user keys at which the second and all later partitions start, or undefined if a hash chooses the partition. */
  readonly boundaries: readonly Uint8Array[] | undefined
  readonly codecVersion: CodecVersion
  /** Undefined for a key-value table. */
  readonly rowTable: RowTable | undefined
}

/** A region of a partition, or a partition that has no region yet. */
export interface PartitionView extends MeasuredSize {
  readonly partitionId: number
  readonly regionId: number | undefined
  /** The start of the range `[startKey, endKey)` of the region, or else of the partition. */
  readonly startKey: KeyView
  readonly endKey: KeyView
  /** The partition's boundaries as text, empty for an open end. Undefined unless the table is partitioned by range. */
  readonly userRange: { readonly from: string; readonly to: string } | undefined
  /** The leader's store, or undefined unless it and a majority of the voters are running. */
  readonly leaderStoreId: number | undefined
  /** The stores that have a replica. */
  readonly storeIds: number[]
  /** The coordinators' `RegionState`, such as `REGION_NORMAL`. */
  readonly state: string | undefined
  /** Whether the partition holds transactional keys, which DingoDB does not count. */
  readonly isTransactional: boolean
}

/** The request and the regions that a table description would lead to. */
export interface TablePreview {
  /** The problems that only the cluster can find; `checkTable` finds the others. */
  readonly problems: TableProblem[]
  /** The `CreateTablesRequest` as protobuf JSON; undefined if there are problems. */
  readonly requestJson: string | undefined
  /** The number of replicas per region: from the description, or else the cluster's default. */
  readonly replicas: number
  /** The planned regions, or none if the partitions have problems. */
  readonly regions: PlannedRegionView[]
}

/** A region of a table that does not exist yet. */
export interface PlannedRegionView {
  /** The start of the partition as text. Like `to`, it is empty for an open end. */
  readonly from: string
  readonly to: string
  /** The bucket of one of several hash partitions, which has the keys with `hash mod count = remainder`. */
  readonly hashOf: { readonly remainder: number; readonly count: number } | undefined
}

/** The data that dropping a table deletes. */
export interface DropPreview extends TableSizeView {
  readonly regionIds: number[]
}
