import type { OptionTable } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { pluralize } from '#base/strings/pluralize'
import type { VectorTableDescription } from '#database/client/cluster-client'
import type { TableDescription } from '#database/model/rows/table-description'
import { partitionBoundary } from '#database/model/rows/table-rows'
import { type CreatedTable, planCreation } from '#tools/operations/change-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import type { CommandContext, Output } from '../command'
import { schemaOption, type jsonOption, type writingOptions } from '../options'
import { parseBytesArgument, hexOption } from '../rows/byte-arguments'
import {
  engineOption,
  readEngineOption,
  readName,
  readReplicas,
  replicasOption,
  replicaOptionsOf,
} from './creation-options'
import { readVectorTable, vectorOptions } from './vector-tables'

/** The options that describe a new table. */
export const newTableOptions = {
  ...schemaOption,
  column: {
    placeholder: 'NAME:TYPE',
    repeatable: true,
    help: 'a column, for instance id:BIGINT; the first one is the key unless you set --key',
  },
  key: { placeholder: 'NAME,...', help: 'the columns of the key' },
  partitions: {
    placeholder: 'N',
    range: [1, 1_024],
    help: 'number of partitions; the hash of a key selects one (default: 1)',
  },
  'split-at': {
    placeholder: 'KEY',
    repeatable: true,
    help: 'start a partition at this key, or at this value of the first key column; replaces --partitions',
  },
  ...hexOption,
  ...replicasOption,
  ...engineOption,
  namespace: { choices: ['r', 'w', 'x'], help: 'the first byte of the keys (default: r); x is for transactions' },
  ...vectorOptions,
} as const satisfies OptionTable

/** `table import --create` has neither vectors nor boundaries. */
type TableOptions = Options<
  Omit<typeof newTableOptions, CreateOnly> & typeof jsonOption,
  Pick<typeof newTableOptions, CreateOnly>
>
type CreateOnly = 'split-at' | 'hex' | keyof typeof vectorOptions

/** Reads {@link newTableOptions}. @throws SandboxError INVALID_ARGUMENT */
export const readNewTable = (
  name: string,
  options: Options<typeof newTableOptions & typeof jsonOption>,
  output: Output,
) => readVectorTable(name, readColumnOptions(options), options) ?? readTableOptions(name, options, output)

/** Reads the options for a table without vectors. @throws SandboxError INVALID_ARGUMENT */
export function readTableOptions(name: string, options: TableOptions, output: Output) {
  const splitKeys = options['split-at'] ?? []
  const count = options.partitions
  if (splitKeys.length > 0 && count !== undefined) throw usageError(`--split-at cannot be combined with --partitions.`)
  if (splitKeys.length === 0 && options.hex) throw usageError(`--hex needs --split-at.`)
  const columns = readColumnOptions(options)
  const keyColumns = options.key?.split(',')
  expectNoDuplicates('--key', keyColumns ?? [])
  const table = {
    name: readName(name),
    schema: options.schema,
    ...(columns.length > 0 ? { columns } : {}),
    keyColumns,
    partitions: count,
    replicas: readReplicas(options),
    engine: readEngineOption(options),
    namespace: options.namespace,
  } satisfies TableDescription
  if (splitKeys.length === 0) return table
  const isEncoded = columns.length === 0 || options.hex
  const boundaries = splitKeys.map((key) =>
    isEncoded ? parseBytesArgument('--split-at', key, options, output) : partitionBoundary(table, key),
  )
  return { ...table, partitions: { boundaries } }
}

/** Reads `--column`. @throws SandboxError INVALID_ARGUMENT */
export function readColumnOptions(options: TableOptions) {
  const columns = options.column.map((given) => {
    const [, column = '', sqlType = ''] = /^([^:]+):(.+)$/.exec(given) ?? []
    if (column === '') throw usageError(`--column "${given}" has no type.`, 'Give NAME:TYPE, such as id:BIGINT.')
    return { name: column, sqlType }
  })
  expectNoDuplicates(
    '--column',
    columns.map((column) => column.name),
  )
  return columns
}

function expectNoDuplicates(option: string, names: readonly string[]): void {
  const duplicate = names.find((name, index) => names.indexOf(name) !== index)
  if (duplicate !== undefined) throw usageError(`${option} names the column "${duplicate}" twice.`)
}

/** Creates a table, and shows the progress of its regions unless the command has `--no-wait`. */
export async function createTable(
  cluster: OperatedCluster,
  description: TableDescription | VectorTableDescription,
  options: Options<typeof writingOptions, { 'no-wait': unknown }>,
  context: CommandContext,
): Promise<CreatedTable> {
  const plan = await planCreation(cluster, description, replicaOptionsOf(context))
  return plan.run({
    wait: !options['no-wait'],
    signal: context.signal,
    timeoutMs: options.timeout ?? 30_000,
    onProgress: ({ ready, total }) => context.output.progress(`${ready} of ${pluralize(total, 'region')} ready`),
  })
}
