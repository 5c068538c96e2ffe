import { pluralize } from '#base/strings/pluralize'
import type {
  ClusterClient,
  DefinedTable,
  RegionProgress,
  VectorTableDescription,
} from '#database/client/cluster-client'
import type { CreateTableOptions } from '#database/client/table-client'
import { DEFAULT_SCHEMA, type TableDescription } from '#database/model/rows/table-description'
import { partitionBoundary } from '#database/model/rows/table-rows'
import { text } from '#locales/app/text'
import type { CommandContext, Output } from '../command'
import { schemaOption, readTimeoutMs, usageError, type Option, type ParsedOptions } from '../options'
import { parseBytesArgument, hexOption } from '../rows/byte-arguments'
import {
  chooseReplicas,
  engineOption,
  readEngineOption,
  readName,
  readReplicas,
  replicasOption,
} from './creation-options'
import { shortName } from './find-table'
import { readVectorTable, vectorOptions } from './vector-tables'

/** The options that describe a new table. */
export const newTableOptions: readonly Option[] = [
  schemaOption,
  {
    name: 'column',
    placeholder: 'NAME:TYPE',
    repeatable: true,
    help: 'a column, for instance id:BIGINT; the first one is the key unless you set --key',
  },
  { name: 'key', placeholder: 'NAME,...', help: 'the columns of the key' },
  { name: 'partitions', placeholder: 'N', help: 'number of partitions; the hash of a key selects one (default: 1)' },
  {
    name: 'split-at',
    placeholder: 'KEY',
    repeatable: true,
    help: 'start a partition at this key, or at this value of the first key column; replaces --partitions',
  },
  hexOption,
  replicasOption,
  engineOption,
  { name: 'namespace', placeholder: 'r|w|x', help: 'the first byte of the keys (default: r); x is for transactions' },
  ...vectorOptions,
]

/** Creates a table with a client that is not the command's own. */
type TableCreator = (client: ClusterClient, options: CreateTableOptions) => Promise<unknown>

/**
 * Reads {@link newTableOptions} for `trace create`.
 *
 * @returns a function that checks the table against the cluster, as `table create` does
 */
export function readNewTable(
  name: string,
  options: ParsedOptions,
  context: CommandContext,
): (client: ClusterClient) => Promise<TableCreator> {
  const vectorTable = readVectorTable(name, readColumnOptions(options), options)
  if (vectorTable !== undefined) {
    return async (client) => {
      const preparedTable = await prepareVectorTable(client, vectorTable, context)
      return (creatingClient, createOptions) => creatingClient.vectors.create(preparedTable, createOptions)
    }
  }
  const description = readTableOptions(name, options, context.output)
  return async (client) => {
    const preparedTable = await prepareTable(client, description, context)
    return (creatingClient, createOptions) => creatingClient.tables.create(preparedTable, createOptions)
  }
}

/** Completes a table's description with its number of replicas, and rejects a name that a vector table has. */
export async function prepareTable(
  client: ClusterClient,
  description: ReturnType<typeof readTableOptions>,
  context: CommandContext,
) {
  const replicas = await chooseReplicas(client, description, context)
  const schema = description.schema ?? DEFAULT_SCHEMA
  expectFreeName(await client.vectors.list({ schema, signal: context.signal }), description.name)
  return { ...description, replicas }
}

/** Completes a vector table's description with its number of replicas, and rejects a name that an ordinary table has. */
export async function prepareVectorTable(
  client: ClusterClient,
  description: VectorTableDescription,
  context: CommandContext,
) {
  const replicas = await chooseReplicas(
    client,
    { replicas: description.replicas, engine: 'raft', hasVectors: true },
    context,
  )
  const schema = description.schema ?? DEFAULT_SCHEMA
  expectFreeName(await client.tables.list({ schema, signal: context.signal }), description.name)
  return { ...description, replicas }
}

/** Rejects a name that a table of the other kind has. Coordinators allow it, but commands could not name both tables. */
function expectFreeName(otherTables: ReadonlyArray<Pick<DefinedTable, 'schema' | 'name'>>, name: string): void {
  const taken = otherTables.find((table) => table.name === name)
  if (taken !== undefined)
    throw usageError(text('commandErrors.tableExists', { table: shortName(taken) }), text('commandErrors.otherName'))
}

/** Reads the options for a table without vectors. @throws SandboxError INVALID_ARGUMENT */
export function readTableOptions(name: string, options: ParsedOptions, output: Output) {
  const splitKeys = options.texts('split-at')
  const count = options.wholeNumber('partitions', 1, 1_024)
  if (splitKeys.length > 0 && count !== undefined)
    throw usageError(text('commandErrors.notCombined', { option: 'split-at', other: 'partitions' }))
  if (splitKeys.length === 0 && options.flag('hex'))
    throw usageError(text('commandErrors.needsOption', { option: 'hex', other: 'split-at' }))
  const columns = readColumnOptions(options)
  const keyColumns = options.text('key')?.split(',')
  expectNoDuplicates('--key', keyColumns ?? [])
  const table = {
    name: readName(name),
    schema: options.text('schema'),
    ...(columns.length > 0 ? { columns } : {}),
    keyColumns,
    partitions: count,
    replicas: readReplicas(options),
    engine: readEngineOption(options),
    namespace: options.choice('namespace', ['r', 'w', 'x'] as const),
  } satisfies TableDescription
  if (splitKeys.length === 0) return table
  const isEncoded = columns.length === 0 || options.flag('hex')
  const boundaries = splitKeys.map((key) =>
    isEncoded ? parseBytesArgument('--split-at', key, options, output) : partitionBoundary(table, key),
  )
  return { ...table, partitions: { boundaries } }
}

/** Reads `--column`. @throws SandboxError INVALID_ARGUMENT */
export function readColumnOptions(options: ParsedOptions) {
  const columns = options.texts('column').map((given) => {
    const [, column = '', sqlType = ''] = /^([^:]+):(.+)$/.exec(given) ?? []
    if (column === '')
      throw usageError(
        text('commandErrors.columnWithoutType', { given }),
        text('commandErrors.columnWithoutTypeAdvice'),
      )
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
  if (duplicate !== undefined) throw usageError(text('commandErrors.repeatedColumn', { option, duplicate }))
}

/** Returns the options with which a command waits for the regions of a new table, and shows their progress. */
export const tableWaitOptions = (options: ParsedOptions, context: CommandContext) => ({
  wait: !options.flag('no-wait'),
  signal: context.signal,
  timeoutMs: readTimeoutMs(options) ?? 30_000,
  onProgress: ({ ready, total }: RegionProgress) => {
    context.output.progress(`${ready} of ${pluralize(total, 'region')} ready`)
  },
})
