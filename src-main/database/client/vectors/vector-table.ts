import { SandboxError } from '#base/errors/sandbox-error'
import type { KeyRange } from '#database/model/key-range'
import { vectorIdOf, vectorKeyIn } from '#database/model/keys/vector-key'
import { checkTable, invalidTable } from '#database/model/rows/table-description'
import type { ScalarColumn, VectorIndexDefinition, VectorMetric } from '#database/model/vector-index'
import { checkVectorRowId } from '#database/model/vector-row'
import { toNumber } from '#database/rpc/messages/int64'
import type { PlainFields } from '#database/rpc/messages/plain'
import { keyRangeOf, wireRangeOf } from '#database/rpc/messages/region'
import { indexParameterMessage, vectorIndexOf } from '#database/rpc/messages/vector-index'
import { text } from '#locales/database/text'
import {
  EntityType,
  type CreateIndexRequest,
  type IndexDefinitionWithId,
  type TableDefinition,
} from '#proto/dingodb/meta_pb'
import { schemaIdOf, type NamedSchema } from '../table-calls'
import { commonId, partitionRange } from '../table-description'

/** A vector table to create. */
export interface VectorTableDescription {
  readonly name: string
  /** The schema of the table, by default DINGO. */
  readonly schema?: string | undefined
  readonly dimension: number
  /** The distance metric, by default `l2`. With `hamming`, the vectors are bits. */
  readonly metric?: VectorMetric | undefined
  /** The type of the index, which only DingoDB builds. The default is `flat`, or `binary-flat` with `hamming`. */
  readonly type?: VectorIndexDefinition['type'] | undefined
  readonly scalarSchema?: readonly ScalarColumn[] | undefined
  /** The ascending ids at which each partition but the first begins. */
  readonly boundaries?: readonly bigint[] | undefined
  /** The number of replicas. The default is 3, but at most the number of stores, or of index nodes in DingoDB. */
  readonly replicas?: number | undefined
  /** The first byte of the keys: `r` for the Python SDK 0.1.0 and Java, `w` for later SDKs. Default `r`. */
  readonly namespace?: 'r' | 'w' | undefined
}

/** A table of vectors, which DingoDB calls a vector index. */
export interface VectorTable {
  readonly indexId: number
  readonly name: string
  readonly schemaId: number
  readonly schema: string
  /** The name of the tenant, or undefined for the default tenant. */
  readonly tenant?: string | undefined
  readonly replicas: number
  readonly index: VectorIndexDefinition
  /** The partitions, sorted by their first ids. */
  readonly partitions: readonly VectorPartition[]
  /** Whether all reads and searches leave out the scalar values; see `areScalarsSafe`. */
  readonly withoutScalars?: true
  /** Whether `get` and `scan` also read `table_data`; see `neverExpires`. */
  readonly withTableData?: true | undefined
}

export interface VectorPartition {
  readonly partitionId: number
  readonly range: KeyRange
}

/**
 * Converts an index definition to a vector table. Returns undefined for a full-text index, and for the empty message
 * that some coordinators send for an unknown name.
 */
export function vectorTableOf(schema: NamedSchema, found: IndexDefinitionWithId | undefined): VectorTable | undefined {
  const definition = found?.indexDefinition
  if (definition === undefined) return undefined
  return vectorTableOfDefinition({
    tableId: toNumber(found?.indexId?.entityId ?? 0n, 'The id of an index'),
    name: definition.name,
    schemaId: schema.id,
    schema: schema.name,
    tenant: schema.tenant,
    definition: { ...definition, tablePartition: definition.indexPartition },
  })
}

/** Converts a table definition, which the SQL layer also uses for vector indexes. Returns undefined if it has no vectors. */
export function vectorTableOfDefinition(
  table: Pick<VectorTable, 'name' | 'schemaId' | 'schema' | 'tenant'> & {
    readonly tableId: number
    readonly definition: Pick<TableDefinition, 'indexParameter' | 'tablePartition' | 'replica'>
  },
): VectorTable | undefined {
  const { tableId: indexId, name, schemaId, schema, tenant, definition } = table
  const index = vectorIndexOf(definition.indexParameter)
  if (index === undefined) return undefined
  const partitions = (definition.tablePartition?.partitions ?? []).map(({ id, range }) => ({
    partitionId: toNumber(id?.entityId ?? 0n, 'The id of a partition'),
    range: keyRangeOf(range),
  }))
  partitions.sort((left, right) => Number(firstIdOf(left) - firstIdOf(right)))
  return { indexId, name, schemaId, schema, tenant, replicas: definition.replica, index, partitions }
}

const firstIdOf = ({ range }: VectorPartition): bigint => vectorIdOf(range.start)

/**
 * Returns the store key of a vector, in the partition whose id range contains it.
 * @throws SandboxError INVALID_ARGUMENT for an invalid id, and for a table that is partitioned by hash
 */
export function keyOfVector({ name, partitions }: VectorTable, id: bigint): Uint8Array {
  checkVectorRowId(id)
  const index = partitions.findLastIndex((partition) => firstIdOf(partition) <= id)
  const before = partitions[index - 1]
  const own = partitions[index]
  if (own !== undefined && (before === undefined || firstIdOf(before) < firstIdOf(own))) return vectorKeyIn(own, id)
  const message = text('tableErrors.unknownPartitioning', { table: name, count: partitions.length })
  throw new SandboxError('INVALID_ARGUMENT', message)
}

/**
 * Validates the name, partition count and boundaries of a new vector table.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function checkVectorTable({ name, boundaries = [] }: VectorTableDescription): void {
  const problems = checkTable({ name, partitions: boundaries.length + 1 })
  if (problems.length > 0) throw invalidTable(name, problems)
  if (boundaries.every((id, index) => checkVectorRowId(id) > (boundaries[index - 1] ?? 0n))) return
  throw new SandboxError('INVALID_ARGUMENT', text('vectorTables.boundaries'))
}

/** Builds the request that creates an index, as DingoDB's SDK sends it. */
export function createIndexRequest(
  description: VectorTableDescription,
  ids: { readonly schemaId: number; readonly indexId: number; readonly partitionIds: readonly number[] },
  replica: number,
): PlainFields<CreateIndexRequest> {
  const { name, boundaries = [], namespace = 'r' } = description
  const partitions = ids.partitionIds.map((partitionId, index) => {
    const range = partitionRange(namespace, partitionId)
    const firstId = boundaries[index - 1]
    const start = firstId === undefined ? range.start : vectorKeyIn({ range, partitionId }, firstId)
    return { id: commonId(EntityType.PART, ids.indexId, partitionId), range: wireRangeOf({ ...range, start }) }
  })
  const indexParameter = indexParameterMessage(definitionOf(description))
  return {
    schemaId: schemaIdOf(ids.schemaId),
    indexId: commonId(EntityType.INDEX, ids.schemaId, ids.indexId),
    indexDefinition: { name, replica, indexPartition: { partitions }, indexParameter },
  }
}

function definitionOf(description: VectorTableDescription): VectorIndexDefinition {
  const { dimension, metric = 'l2', type = metric === 'hamming' ? 'binary-flat' : 'flat' } = description
  const hnsw = type === 'hnsw' ? { nlinks: 16, efConstruction: 100, maxElements: 0 } : undefined
  return { type, metric, dimension, hnsw, scalarSchema: description.scalarSchema ?? [] }
}
