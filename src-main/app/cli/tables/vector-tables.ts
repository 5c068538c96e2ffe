// The parts of the table commands for vector tables.

import { listOptions, type OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import type { VectorTable, VectorTableDescription } from '#database/client/cluster-client'
import { VECTOR_ID_END, vectorIdRangeOf } from '#database/model/keys/vector-key'
import type { ColumnDescription } from '#database/model/rows/table-description'
import {
  isBinaryIndex,
  MAX_VECTOR_DIMENSION,
  type ScalarColumn,
  type VectorIndexDefinition,
} from '#database/model/vector-index'
import { keyRangeOf } from '#database/rpc/messages/region'
import type { RangeDistribution } from '#proto/dingodb/meta_pb'
import { fullName } from '#tools/operations/find-table'
import { parseVectorId } from '#tools/row-files/common/parse-vectors'
import { rangeJson, textTable } from '../output/format'
import { refuseForVectors } from '../rows/vector-rows'
import { readName, readReplicas, type engineOption, type replicasOption } from './creation-options'
import { distributionCells, distributionJson } from './table-regions'
import { actualReplicasIn, replicasText } from './table-replicas'

const DISTANCE_METRICS = ['l2', 'inner-product', 'cosine', 'hamming'] as const

/** The options of `table create` for vector tables. All the others require `--vector`. */
export const vectorOptions = {
  vector: {
    placeholder: 'N',
    range: [1, MAX_VECTOR_DIMENSION],
    help: 'create a vector table, whose vectors have this many numbers',
  },
  distance: {
    placeholder: 'NAME',
    choices: DISTANCE_METRICS,
    help: 'l2, inner-product, cosine, or hamming for binary vectors (default: l2)',
  },
  index: { choices: ['hnsw', 'flat'], help: 'the index that DingoDB builds; this program builds none (default: flat)' },
} as const satisfies OptionTable

/** The other options of `table create` that matter for a vector table. */
interface TableShape {
  readonly schema: string | undefined
  readonly key: string | undefined
  readonly hex: boolean
  readonly partitions: number | undefined
  readonly 'split-at': readonly string[]
  readonly namespace: 'r' | 'w' | 'x' | undefined
}

const SCALAR_TYPES: ReadonlyMap<string, ScalarColumn['type']> = new Map([
  ['VARCHAR', 'STRING'],
  ['BIGINT', 'INT64'],
  ['DOUBLE', 'DOUBLE'],
  ['BOOLEAN', 'BOOL'],
] as const)

/**
 * Reads the description of a vector table, with `columns` as its scalar schema. Returns undefined without `--vector`.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function readVectorTable(
  name: string,
  columns: readonly ColumnDescription[],
  options: Options<typeof vectorOptions & typeof replicasOption & typeof engineOption> & TableShape,
): VectorTableDescription | undefined {
  const dimension = options.vector
  if (dimension === undefined) {
    const vectorOption = listOptions(vectorOptions).find((option) => options.has(option))
    if (vectorOption !== undefined) throw usageError(`--${vectorOption.name} needs --vector.`)
    return undefined
  }
  refuseForVectors(options, 'key', 'engine', 'hex')
  if (options.has('partitions')) throw usageError('A vector table is partitioned by its ids.', 'Use --split-at ID.')
  const metric = options.distance ?? 'l2'
  const type = options.index ?? 'flat'
  if (metric === 'hamming' && type === 'hnsw') throw usageError(`--distance hamming needs --index flat.`)
  const { namespace } = options
  if (namespace === 'x') throw usageError('--namespace is r or w, not "x".')
  return {
    name: readName(name),
    schema: options.schema,
    dimension,
    metric,
    type: metric === 'hamming' ? 'binary-flat' : type,
    scalarSchema: columns.map(scalarColumnOf),
    boundaries: options['split-at'].map(parseVectorId),
    replicas: readReplicas(options),
    namespace,
  }
}

function scalarColumnOf({ name, sqlType }: ColumnDescription): ScalarColumn {
  const type = SCALAR_TYPES.get(sqlType.toUpperCase())
  if (type !== undefined) return { key: name, type, isSpedUp: false }
  throw usageError(
    `A vector table has no columns of the type ${sqlType}.`,
    `Use ${[...SCALAR_TYPES.keys()].join(', ')}.`,
  )
}

/** Describes an index, as in `64 numbers, cosine, hnsw`. */
export const indexSummary = (index: VectorIndexDefinition): string =>
  `${pluralize(index.dimension, isBinaryIndex(index) ? 'bit' : 'number')}, ${index.metric}, ${index.type}`

/** Returns the same JSON as for other tables, with `vectors` in addition. */
export function vectorTableJson(table: VectorTable, regions?: readonly RangeDistribution[]) {
  const { dimension, metric, type, hnsw, scalarSchema } = table.index
  return {
    id: String(table.indexId),
    name: table.name,
    schema: table.schema,
    schemaId: String(table.schemaId),
    replicas: table.replicas,
    engine: 'raft',
    partitionStrategy: 'range',
    vectors: { dimension, distance: metric, index: type, ...hnsw },
    columns: scalarSchema.map((column) => ({
      name: column.key,
      type: column.type,
      nullable: !column.isSpedUp,
      keyPosition: null,
    })),
    partitions: table.partitions.map(({ partitionId, range }) => ({
      id: String(partitionId),
      name: '',
      range: rangeJson(range),
    })),
    ...(regions === undefined
      ? {}
      : { regions: regions.map(distributionJson), actualReplicas: actualReplicasIn(table.replicas, regions) }),
  }
}

/** Describes a vector table for `table show`. */
export function vectorTableText(
  table: VectorTable,
  regions: readonly RangeDistribution[],
  nameAt: (address: string) => string,
  storeHeading: string,
  width: number | undefined,
): string {
  const { hnsw, scalarSchema } = table.index
  const hnswDetails = hnsw && ` with ${hnsw.nlinks} links and efConstruction ${hnsw.efConstruction}`
  const columns = scalarSchema.map(({ key, type, isSpedUp }) => [key, type, isSpedUp ? '' : 'nullable'])
  const rows = regions.map((region) => {
    const { start, end } = vectorIdRangeOf(keyRangeOf(region.range))
    // Every partition's key range extends to the largest id, but its ids end where the next partition's begin.
    const next = table.partitions.map(({ range }) => vectorIdRangeOf(range).start).find((id) => id > start) ?? end
    const last = (next < end ? next : end) - 1n
    return [...distributionCells(region, nameAt), String(start || 1n), last === VECTOR_ID_END - 1n ? '' : String(last)]
  })
  return [
    `${printableLine(fullName(table))} (${table.indexId}), ${replicasText(table.replicas, actualReplicasIn(table.replicas, regions), 'replica')}, partitioned by range`,
    `Vectors: ${indexSummary(table.index)}${hnswDetails ?? ''}`,
    '',
    ...(columns.length === 0 ? [] : [textTable(['COLUMN', 'TYPE', ''], columns, width), '']),
    textTable(['REGION', 'PARTITION', 'STATE', storeHeading, 'FIRST ID', 'LAST ID'], rows, width),
  ].join('\n')
}
