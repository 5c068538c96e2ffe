import type { MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes, endOfPrefix, noBytes, concatBytes } from '#base/bytes/bytes'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { StorageEngine } from '#proto/dingodb/common_pb'
import {
  DingoCommonIdSchema,
  EntityType,
  PartitionStrategy,
  ReservedSchemaIds,
  type CreateTablesRequestSchema,
  type DingoCommonId,
  type TableDefinition,
  type TableDefinitionSchema,
} from '#proto/dingodb/meta_pb'
import { isEmptyRange, prefixRange, rangesOverlap, type KeyRange } from '../model/key-range'
import { partitionByHash, partitionByRange } from '../model/keys/partition-of-key'
import { newTableCodec, parseSqlType, type CodecVersion, type RowColumn } from '../model/rows/row-columns'
import {
  columnsOf,
  ENGINE_PROPERTY,
  isBuiltInEngine,
  keyColumnsOf,
  storageEngineNames,
  STORE_PROPERTY,
  type StorageEngineName,
  type TableDescription,
} from '../model/rows/table-description'
import { describedRowFormat } from '../model/rows/table-rows'
import { messageOf } from '../rpc/messages/plain'
import { wireRangeOf } from '../rpc/messages/region'
import { HashRing } from './regions/hash-ring'

/** The table property with the start keys of the partitions. The protocol has no field for them. */
export const BOUNDARIES_PROPERTY = 'dingo-sandbox.partition-boundaries'

/** `ColumnDefinition.state` of a column that SQL does not show. */
const HIDDEN_COLUMN_STATE = 2

const storageEnginesByName: Readonly<Record<StorageEngineName, StorageEngine>> = {
  raft: StorageEngine.STORE_ENG_RAFT_STORE,
  rocks: StorageEngine.STORE_ENG_MONO_STORE,
  memory: StorageEngine.STORE_ENG_MEMORY,
}

/** Returns DingoDB's value for an engine. To its clients, an added one looks like RaftKvEngine or RocksEngine. */
export function storageEngineOf(name: string, isReplicated: boolean): StorageEngine {
  if (isBuiltInEngine(name)) return storageEnginesByName[name]
  return storageEnginesByName[isReplicated ? 'raft' : 'rocks']
}

export const storageEngineName = (engine: StorageEngine): StorageEngineName | undefined =>
  storageEngineNames.find((name) => storageEnginesByName[name] === engine)

/** Returns the name of a table's engine, which may be an added one. An unknown engine keeps its number. */
export const engineNameOfTable = ({ properties, storeEngine }: TableDefinition): string =>
  properties[ENGINE_PROPERTY] ?? storageEngineName(storeEngine) ?? String(storeEngine)

/** The number of replicas of a new table, and whether its engine uses Raft. */
export interface TableReplication {
  readonly replicas: number
  readonly isReplicated: boolean
}

function definitionOf(
  description: TableDescription,
  ids: { readonly tableId: number; readonly partitionIds: readonly number[] },
  { replicas, isReplicated }: TableReplication,
): MessageInitShape<typeof TableDefinitionSchema> {
  const { name, partitions = 1, namespace = 'r', engine = 'raft', comment = '' } = description
  const columns = columnsOf(description)
  const keyColumns = keyColumnsOf(description)
  const rowFormat = describedRowFormat(description)
  const isHashPartitioned = typeof partitions === 'number' && partitions > 1
  return {
    name,
    comment,
    version: 1,
    replica: replicas,
    storeEngine: storageEngineOf(engine, isReplicated),
    tablePartition: {
      columns: [...keyColumns],
      strategy: isHashPartitioned ? PartitionStrategy.PT_STRATEGY_HASH : PartitionStrategy.PT_STRATEGY_RANGE,
      partitions: ids.partitionIds.map((partitionId, index) => ({
        id: commonId(EntityType.PART, ids.tableId, partitionId),
        name: `p${index}`,
        range: wireRangeOf(partitionRange(namespace, partitionId)),
      })),
    },
    // Rows of a table without columns are key-value pairs, not rows of DingoDB.
    codecVersion: rowFormat === undefined ? 0 : newTableCodec(rowFormat),
    columns: columns.map((column) => {
      const { sqlType, elementType = '', precision = 0, scale = 0 } = parseSqlType(column.sqlType)
      return {
        name: column.name,
        sqlType,
        elementType,
        precision,
        scale,
        nullable: column.nullable ?? !keyColumns.includes(column.name),
        indexOfKey: keyColumns.indexOf(column.name),
      }
    }),
    properties: propertiesOf(description),
  }
}

function propertiesOf({ partitions, storeId, engine = 'raft' }: TableDescription): Record<string, string> {
  const properties: Record<string, string> = {}
  if (typeof partitions === 'object') properties[BOUNDARIES_PROPERTY] = partitions.boundaries.map(bytesToHex).join(',')
  if (storeId !== undefined) properties[STORE_PROPERTY] = String(storeId)
  if (!isBuiltInEngine(engine)) properties[ENGINE_PROPERTY] = engine
  return properties
}

/**
 * Builds a request for `CreateTables`, because DingoDB cannot drop tables that `CreateTable` has created.
 * @param ids one partition id for each partition of `partitionCountOf`
 */
export function createTablesRequest(
  description: TableDescription,
  ids: { readonly schemaId: number; readonly tableId: number; readonly partitionIds: readonly number[] },
  replication: TableReplication,
): MessageInitShape<typeof CreateTablesRequestSchema> & { readonly tableDefinitionWithIds: object[] } {
  return {
    schemaId: commonId(EntityType.SCHEMA, ReservedSchemaIds.ROOT_SCHEMA, ids.schemaId),
    tableDefinitionWithIds: [
      {
        tableId: commonId(EntityType.TABLE, ids.schemaId, ids.tableId),
        tableDefinition: definitionOf(description, ids, replication),
      },
    ],
  }
}

/** Whether the table was created without columns. Its definition then has two default columns, because DingoDB requires some. */
export function isKeyValueTable({ codecVersion, columns }: TableDefinition): boolean {
  const usual = columnsOf({ name: '' })
  return (
    codecVersion === 0 &&
    columns.length === usual.length &&
    columns.every(({ name, sqlType }, index) => name === usual[index]?.name && sqlType === usual[index].sqlType)
  )
}

/** Returns the codec version for a table's new rows. A table can have rows of both versions. */
export const codecForNewRows = ({ codecVersion }: TableDefinition): CodecVersion => (codecVersion === 2 ? 2 : 1)

/** Converts the columns of a table definition to the form that the row codec uses. */
export function rowColumnsOf({ columns }: TableDefinition): readonly RowColumn[] {
  return columns.map((column) => {
    const type = parseSqlType(column.sqlType)
    return {
      name: column.name,
      sqlType: type.sqlType,
      elementType: column.elementType === '' ? type.elementType : column.elementType,
      // An unspecified precision or scale is 0 or negative.
      precision: column.precision > 0 ? column.precision : type.precision,
      scale: column.precision > 0 && column.scale >= 0 ? column.scale : type.scale,
      nullable: column.nullable,
      keyPosition: column.indexOfKey < 0 ? undefined : column.indexOfKey,
      isHidden: column.state === HIDDEN_COLUMN_STATE,
      defaultValue: column.defaultVal === '' ? undefined : column.defaultVal,
    }
  })
}

/** Derives from a table definition how keys are assigned to partitions. */
export function layoutOf(definition: TableDefinition): PartitionLayout {
  const rule = definition.tablePartition
  if ((rule?.partitions.length ?? 0) <= 1) return { strategy: 'single' }
  if (rule?.strategy === PartitionStrategy.PT_STRATEGY_HASH) {
    // Only the SQL layer sets the type.
    const isSqlLayerTable = definition.tableType !== ''
    const partitionIds = rule.partitions.map(({ id }) => Number(id?.entityId))
    return { strategy: 'hash', ring: isSqlLayerTable ? new HashRing(partitionIds) : undefined }
  }
  const starts = (rule?.partitions ?? []).slice(1).map(({ range }) => range?.startKey.subarray(PARTITION_PREFIX_LENGTH))
  // The SQL layer adds the boundaries to the start keys.
  if (starts.every((start) => start !== undefined && start.length > 0)) {
    return { strategy: 'range', boundaries: starts as Uint8Array[] }
  }
  const boundariesProperty = definition.properties[BOUNDARIES_PROPERTY]
  const boundaries =
    boundariesProperty
      ?.split(',')
      .map(hexToBytes)
      .filter((boundary) => boundary !== undefined) ?? []
  if (boundaries.length !== (rule?.partitions.length ?? 0) - 1) return { strategy: 'unknown' }
  return { strategy: 'range', boundaries }
}

/** Creates the id by which DingoDB's protocol names a schema, table, index or partition. */
export const commonId = (entityType: EntityType, parentEntityId: number, entityId: number): DingoCommonId =>
  messageOf(DingoCommonIdSchema, { entityType, parentEntityId, entityId })

/** The first byte of a key: `r` for the SQL layer, `w` for direct clients, and `x` for their transactions. */
export type KeyNamespace = 'r' | 'w' | 'x'

/** The rule that assigns a table's keys to its partitions. */
export type PartitionLayout =
  | { readonly strategy: 'single' }
  /** Ascending keys at which the second and all later partitions start. */
  | { readonly strategy: 'range'; readonly boundaries: readonly Uint8Array[] }
  /** Without a ring, a key's partition is its MurmurHash3 (32 bits, seed 0) modulo the number of partitions. */
  | { readonly strategy: 'hash'; readonly ring: HashRing | undefined }
  /** Tables of other programs may not define it. */
  | { readonly strategy: 'unknown' }

/** The length of a store key's prefix: the namespace byte and the partition id. */
export const PARTITION_PREFIX_LENGTH = 9

/** Returns the key range of a partition. A key is the namespace byte, the partition id (8 bytes, big-endian) and the user key. */
export function partitionRange(namespace: KeyNamespace, partitionId: number): KeyRange {
  return { start: partitionPrefix(namespace, partitionId), end: partitionPrefix(namespace, partitionId + 1) }
}

export function partitionPrefix(namespace: KeyNamespace, partitionId: number): Uint8Array {
  const prefix = new Uint8Array(PARTITION_PREFIX_LENGTH)
  prefix[0] = namespace.charCodeAt(0)
  new DataView(prefix.buffer).setBigUint64(1, BigInt(partitionId))
  return prefix
}

/** Converts between a table's user keys and store keys, which begin with the prefix of a partition. */
export class TableKeys {
  readonly tableName: string
  readonly layout: PartitionLayout
  /** The key prefix of each partition. */
  readonly prefixes: readonly Uint8Array[]

  /** Creates a converter from the key prefixes of one or more partitions, in the order of the table's definition. */
  constructor(tableName: string, prefixes: readonly Uint8Array[], layout: PartitionLayout) {
    this.tableName = tableName
    this.layout = layout
    this.prefixes = prefixes
  }

  get partitionCount(): number {
    return this.prefixes.length
  }

  /**
   * Returns the store key for a user key.
   * @throws SandboxError INVALID_ARGUMENT if the layout is unknown.
   */
  encode(userKey: Uint8Array): Uint8Array {
    const prefix = this.prefixes[this.partitionOf(userKey)] ?? noBytes
    return concatBytes(prefix, userKey)
  }

  /** Returns a store key prefix for each partition that can contain user keys with this prefix. */
  encodePrefix(userPrefix: Uint8Array): Uint8Array[] {
    const { layout } = this
    const canContainPrefix = (partition: number): boolean => {
      if (layout.strategy !== 'range') return true
      const start = layout.boundaries[partition - 1]
      const end = layout.boundaries[partition]
      return rangesOverlap({ start, end }, prefixRange(userPrefix))
    }
    return this.prefixes
      .filter((_, partition) => canContainPrefix(partition))
      .map((prefix) => concatBytes(prefix, userPrefix))
  }

  /** Returns the user key in a store key, or undefined for a key of another table. */
  decode(key: Uint8Array): Uint8Array | undefined {
    const prefix = this.prefixes.find((candidate) => compareBytes(candidate, key.subarray(0, candidate.length)) === 0)
    return prefix === undefined ? undefined : key.subarray(prefix.length)
  }

  /**
   * Returns the index of the partition that contains a user key.
   * @throws SandboxError INVALID_ARGUMENT if the layout is unknown.
   */
  partitionOf(userKey: Uint8Array): number {
    switch (this.layout.strategy) {
      case 'single':
        return 0
      case 'range':
        return partitionByRange(userKey, this.layout.boundaries)
      case 'hash':
        return this.layout.ring?.partitionOf(userKey) ?? partitionByHash(userKey, this.partitionCount)
      case 'unknown':
        throw new SandboxError(
          'INVALID_ARGUMENT',
          text('tableErrors.unknownPartitioning', { table: this.tableName, count: this.partitionCount }),
          { advice: text('advice.completeKey') },
        )
    }
  }

  /** Returns each partition's store key range for the user keys `[start, end)`. Without `end`, they reach the table's end. */
  ranges(start: Uint8Array, end: Uint8Array | undefined): KeyRange[] {
    return this.prefixes.flatMap((prefix) => {
      const endKey = end === undefined ? endOfPrefix(prefix) : concatBytes(prefix, end)
      const range = { start: concatBytes(prefix, start), end: endKey ?? prefix }
      return isEmptyRange(range) ? [] : [range]
    })
  }
}

/** Formats a type as `--column` takes it, such as `DECIMAL(10,2)` or `INTEGER ARRAY`. */
export function typeText({ sqlType, elementType, precision, scale = 0 }: RowColumn): string {
  const isList = elementType !== undefined && /^(?:ARRAY|MULTISET)$/.test(sqlType)
  const name = isList ? elementType : sqlType
  const hasSize = precision !== undefined && /DECIMAL|CHAR|BINARY/.test(name)
  const size = name === 'DECIMAL' ? `(${precision},${scale})` : `(${precision})`
  return `${name}${hasSize ? size : ''}${isList ? ` ${sqlType}` : ''}`
}
