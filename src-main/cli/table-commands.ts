import { counted } from '../shared/counted'
import { SandboxError } from '../shared/sandbox-error'
import { breaksSqlLayer } from '../shared/rows/row-columns'
import type { TableDescription } from '../shared/table-description'
import { DEFAULT_SCHEMA } from '../shared/table-description'
import { describedRows, partitionBoundary } from '../shared/table-rows'
import { printableLine } from '../shared/visible-text'
import type { RangeDistribution } from '../rpc/generated/dingodb/meta_pb'
import { PartitionStrategy } from '../rpc/generated/dingodb/meta_pb'
import { keyRangeOf } from '../rpc/messages/region'
import type { DefinedTable, RegionProgress, VectorTableDescription } from '../client/cluster-client'
import { storageEngineName } from '../client/cluster-client'
import { bytesOf, hexOption } from './byte-arguments'
import type { TableNames } from '../inspection/key-view'
import type { Command, CommandWorld, Output } from './command'
import { printResult } from './command'
import { withClient } from './connection'
import {
  chooseReplicas,
  engineOption,
  readEngineOption,
  readName,
  readReplicas,
  replicasOption,
} from './creation-options'
import { deletionDetails, dropAndReport, noDeletionWaitOption } from './deletion-wait'
import { findOwnTable, findTable, findVectorTable, fullName, shortName } from './find-table'
import type { Option, ParsedOptions } from './options'
import { givenTimeoutMs, clusterOptions, refused, writingOptions } from './options'
import { withLivingTableLeaders, rangeJson, rangeTexts, textTable } from './shapes'
import { distributionCells, distributionJson, readTableRanges } from './table-regions'
import { textOrderNote } from './table-rows'
import { indexSummary, readVectorTable, vectorOptions, vectorTableJson, vectorTableText } from './vector-tables'

const schemaOption: Option = { name: 'schema', placeholder: 'NAME', help: 'the schema of the table (default: DINGO)' }
const nameDetails = 'NAME can also be SCHEMA.NAME.'

const createCommand: Command = {
  details: `Without --column a table has the columns key and value. If you interrupt the wait, the cluster still
creates the table.

Types: VARCHAR, CHAR, VARBINARY and BINARY, also with a length as in VARCHAR(40); BIGINT, INTEGER, BOOLEAN,
DOUBLE, FLOAT, DECIMAL(10,2), DATE, TIME and TIMESTAMP; lists such as "INTEGER ARRAY".

With --vector, each row has an id, a vector and any scalar values. --column then fixes the type of one of them: VARCHAR,
BIGINT, DOUBLE or BOOLEAN. --split-at takes ids.`,
  options: [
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
    { name: 'no-wait', help: 'do not wait for the regions of the table' },
    ...writingOptions,
  ],
  async run(options, world) {
    const [name = ''] = options.expectWords('NAME')
    const vectors = readVectorTable(name, readColumns(options), options)
    if (vectors !== undefined) return createVectorTable(vectors, options, world)
    const description = readDescription(name, options, world.output)
    return withClient(world, options, 'writes', async (client) => {
      const replicas = await chooseReplicas(client, description, world)
      expectFreeName(
        await client.vectors.list({ schema: description.schema ?? DEFAULT_SCHEMA, signal: world.signal }),
        name,
      )
      const table = await client.tables.create({ ...description, replicas }, waitingForTable(options, world))
      const regions = await client.tables.regions(table, { signal: world.signal })
      const status = await printResult(
        world,
        options,
        tableJson(table, regions),
        () =>
          `Created table ${printableLine(fullName(table))} (${String(table.tableId)}) with ${counted(regions.length, 'region')}.`,
      )
      if (!options.flag('json') && table.name !== table.name.toUpperCase()) {
        world.output.note(
          "DingoDB's Java client finds only tables whose names are in capitals, so it will not find this one.",
        )
      }
      const small = description.columns?.find(({ sqlType }) => breaksSqlLayer(sqlType))
      if (!options.flag('json') && small !== undefined) {
        world.output.note(
          `DingoDB's SQL layer cannot load its tables if one has a ${small.sqlType} column. Drop this one, and create it with INTEGER for ${small.name}.`,
        )
      }
      const order = options.flag('json') ? undefined : textOrderNote(table, describedRows(description))
      if (order !== undefined) {
        world.output.note(
          `${order} To sort them by number, create the table with the digits in the type, such as DECIMAL(10,2).`,
        )
      }
      return status
    })
  },
}

async function createVectorTable(description: VectorTableDescription, options: ParsedOptions, world: CommandWorld) {
  const { signal } = world
  return withClient(world, options, 'writes', async (client) => {
    const replicas = await chooseReplicas(client, { replicas: description.replicas, engine: 'raft' }, world)
    expectFreeName(await client.tables.list({ schema: description.schema ?? DEFAULT_SCHEMA, signal }), description.name)
    const table = await client.vectors.create({ ...description, replicas }, waitingForTable(options, world))
    const regions = await client.vectors.regions(table, { signal })
    const created = `${printableLine(fullName(table))} (${String(table.indexId)}) with ${counted(regions.length, 'region')}`
    return printResult(
      world,
      options,
      vectorTableJson(table, regions),
      () => `Created vector table ${created}: ${indexSummary(table.index)}.`,
    )
  })
}

/** The coordinators allow a table and a vector table with the same name, but commands could not name the second. */
function expectFreeName(ofOtherKind: ReadonlyArray<Pick<DefinedTable, 'schema' | 'name'>>, name: string): void {
  const taken = ofOtherKind.find((table) => table.name === name)
  if (taken !== undefined) throw refused(`There is already a table ${shortName(taken)}`, 'Choose another name')
}

const waitingForTable = (options: ParsedOptions, world: CommandWorld) => ({
  wait: !options.flag('no-wait'),
  signal: world.signal,
  timeoutMs: givenTimeoutMs(options) ?? 30_000,
  onProgress: ({ ready, total }: RegionProgress) => {
    world.output.progress(`${String(ready)} of ${counted(total, 'region')} ready`)
  },
})

const listCommand: Command = {
  options: [{ ...schemaOption, help: 'only tables of this schema' }, ...clusterOptions],
  async run(options, world) {
    options.expectWords()
    return withClient(world, options, 'reads', async (_client, { reader }) => {
      const catalogue = await reader.catalogue()
      const schema = options.text('schema')
      if (schema !== undefined && !catalogue.schemas.some(({ name }) => name === schema)) {
        throw new SandboxError('CLIENT_NOT_FOUND', `The cluster has no schema ${schema}.`, { details: { schema } })
      }
      const tables = catalogue.tables.filter((table) => schema === undefined || table.schema === schema)
      const { sqlError, unreadableEntries } = catalogue
      if (sqlError !== undefined) {
        world.output.note(
          `The SQL layer's list of tables could not be read, so only the names of its tables are known: ${sqlError.message}`,
        )
      }
      if (unreadableEntries > 0) {
        const entries = counted(unreadableEntries, 'entry', 'entries')
        world.output.note(`${entries} in the SQL layer's list of tables could not be read.`)
      }
      const rows = tables.map((table) => [
        String(table.tableId),
        table.schema,
        table.name,
        String(table.definition.tablePartition?.partitions.length ?? 0),
        String(table.definition.replica),
      ])
      const vectorTables = catalogue.vectorTables.filter((table) => schema === undefined || table.schema === schema)
      for (const table of vectorTables) {
        const counts = [table.partitions.length, table.replicas].map(String)
        rows.push([String(table.indexId), table.schema, table.name, ...counts, indexSummary(table.index)])
      }
      const headings = [
        'ID',
        'SCHEMA',
        'NAME',
        'PARTITIONS',
        'REPLICAS',
        ...(vectorTables.length > 0 ? ['VECTORS'] : []),
      ]
      const json = {
        tables: [...tables.map((table) => tableJson(table)), ...vectorTables.map((table) => vectorTableJson(table))],
      }
      return printResult(world, options, json, () => textTable(headings, rows))
    })
  },
}

const showCommand: Command = {
  details: nameDetails,
  options: [schemaOption, ...clusterOptions],
  async run(options, world) {
    const [name = ''] = options.expectWords('NAME')
    return withClient(world, options, 'reads', async (client, { reader }) => {
      const vectors = await findVectorTable(reader, name, options.text('schema'), world.signal)
      if (vectors !== undefined) {
        const { signal } = world
        const [listed, stores] = await Promise.all([
          client.vectors.regions(vectors, { signal }),
          client.inspection.stores({ signal }),
        ])
        const regions = withLivingTableLeaders(listed, stores)
        const json = { ...vectorTableJson(vectors, regions), indexes: [] }
        return printResult(world, options, json, () => vectorTableText(vectors, regions))
      }
      const table = await findTable(reader, name, options.text('schema'), world.signal)
      const [listed, stores, names] = await Promise.all([
        readTableRanges(client, table, world.signal),
        client.inspection.stores({ signal: world.signal }),
        reader.catalogue(),
      ])
      const regions = withLivingTableLeaders(listed, stores)
      const indexes = table.indexes.map((index) => ({
        id: String(index.tableId),
        name: index.name,
        columns: index.definition.columns
          .filter(({ indexOfKey }) => indexOfKey >= 0)
          .sort((left, right) => left.indexOfKey - right.indexOfKey)
          .map((column) => column.name),
      }))
      const json = { ...tableJson(table, regions), indexes }
      return printResult(world, options, json, () => tableText(table, regions, names, indexes))
    })
  },
}

const dropCommand: Command = {
  details: `${nameDetails}

${deletionDetails}`,
  options: [schemaOption, noDeletionWaitOption, ...writingOptions],
  async run(options, world) {
    const [name = ''] = options.expectWords('NAME')
    return withClient(world, options, 'writes', async (client, { reader }) => {
      const search = [reader, name, options.text('schema'), world.signal] as const
      const table = (await findVectorTable(...search)) ?? (await findOwnTable(...search))
      const dropped = { name: `table ${printableLine(shortName(table))}`, json: { table: shortName(table) } }
      return dropAndReport(client, options, world, dropped, (waiting) =>
        'indexId' in table ? client.vectors.drop(table, waiting) : client.tables.drop(table, waiting),
      )
    })
  },
}

export const tableCommands = { create: createCommand, list: listCommand, show: showCommand, drop: dropCommand }

function readDescription(name: string, options: ParsedOptions, output: Output) {
  const splitAt = options.texts('split-at')
  const count = options.wholeNumber('partitions', 1, 1_024)
  if (splitAt.length > 0 && count !== undefined) throw refused('--split-at cannot be combined with --partitions')
  if (splitAt.length === 0 && options.flag('hex')) throw refused('--hex needs --split-at')
  const columns = readColumns(options)
  const keyColumns = options.text('key')?.split(',')
  expectNoneTwice('--key', keyColumns ?? [])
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
  if (splitAt.length === 0) return table
  const isEncoded = columns.length === 0 || options.flag('hex')
  const boundaries = splitAt.map((key) =>
    isEncoded ? bytesOf('--split-at', key, options, output) : partitionBoundary(table, key),
  )
  return { ...table, partitions: { boundaries } }
}

function readColumns(options: ParsedOptions) {
  const columns = options.texts('column').map((text) => {
    const [, column = '', sqlType = ''] = /^([^:]+):(.+)$/.exec(text) ?? []
    if (column === '') throw refused(`--column "${text}" has no type`, 'Give NAME:TYPE, such as id:BIGINT')
    return { name: column, sqlType }
  })
  expectNoneTwice(
    '--column',
    columns.map((column) => column.name),
  )
  return columns
}

function expectNoneTwice(option: string, names: readonly string[]): void {
  const twice = names.find((name, index) => names.indexOf(name) !== index)
  if (twice !== undefined) throw refused(`${option} names the column "${twice}" twice`)
}

function tableJson(table: DefinedTable, regions?: readonly RangeDistribution[]) {
  const { definition } = table
  return {
    id: String(table.tableId),
    name: table.name,
    schema: table.schema,
    schemaId: String(table.schemaId),
    replicas: definition.replica,
    engine: storageEngineName(definition.storeEngine) ?? String(definition.storeEngine),
    partitionStrategy: strategyName(definition.tablePartition?.strategy),
    columns: definition.columns.map((column) => ({
      name: column.name,
      type: column.sqlType,
      nullable: column.nullable,
      keyPosition: column.indexOfKey < 0 ? null : column.indexOfKey,
    })),
    partitions: (definition.tablePartition?.partitions ?? []).map((partition) => ({
      id: partition.id?.entityId ?? 0n,
      name: partition.name,
      range: rangeJson(partition.range && keyRangeOf(partition.range)),
    })),
    ...(regions === undefined ? {} : { regions: regions.map(distributionJson) }),
  }
}

interface ShownIndex {
  readonly id: string
  readonly name: string
  /** Of its key: those of the table's key come last. */
  readonly columns: readonly string[]
}

function tableText(
  table: DefinedTable,
  regions: readonly RangeDistribution[],
  names: TableNames,
  indexes: readonly ShownIndex[],
): string {
  const { definition } = table
  const columns = definition.columns.map((column) => [
    column.name,
    column.sqlType,
    column.indexOfKey < 0 ? '' : `key ${String(column.indexOfKey + 1)}`,
    column.nullable ? 'nullable' : '',
  ])
  const rows = regions.map((region) => [
    ...distributionCells(region),
    ...rangeTexts(region.range && keyRangeOf(region.range), names),
  ])
  return [
    `${printableLine(fullName(table))} (${String(table.tableId)}), ${counted(definition.replica, 'replica')}, partitioned by ${strategyName(definition.tablePartition?.strategy)}`,
    '',
    textTable(['COLUMN', 'TYPE', 'KEY', ''], columns),
    '',
    ...(indexes.length === 0 ? [] : [indexesText(indexes), '']),
    textTable(['REGION', 'PARTITION', 'STATE', 'LEADER', 'START', 'END'], rows),
  ].join('\n')
}

const indexesText = (indexes: readonly ShownIndex[]): string =>
  textTable(
    ['INDEX', 'ID', 'KEY'],
    indexes.map(({ id, name, columns }) => [name, id, columns.join(', ')]),
  )

const strategyName = (strategy: PartitionStrategy | undefined): string =>
  strategy === PartitionStrategy.PT_STRATEGY_HASH ? 'hash' : 'range'
