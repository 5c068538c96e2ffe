import { counted } from '../shared/counted'
import { SandboxError } from '../shared/sandbox-error'
import { breaksSqlLayer } from '../shared/rows/row-columns'
import type { TableDescription } from '../shared/table-description'
import { describedRows, partitionBoundary } from '../shared/table-rows'
import { printableLine } from '../shared/visible-text'
import type { RangeDistribution } from '../rpc/generated/dingodb/meta_pb'
import { PartitionStrategy } from '../rpc/generated/dingodb/meta_pb'
import { RegionState } from '../rpc/generated/dingodb/common_pb'
import { enumName } from '../rpc/messages/enums'
import { epochOf, keyRangeOf } from '../rpc/messages/region'
import { lenient } from '../rpc/messages/lenient'
import type { DefinedTable } from '../client/cluster-client'
import { addressOf, storageEngineName } from '../client/cluster-client'
import { bytesOf, hexOption } from './byte-arguments'
import type { TableNames } from '../inspection/key-view'
import type { Command, Output } from './command'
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
import { findOwnTable, findTable, fullName, shortName } from './find-table'
import type { Option, ParsedOptions } from './options'
import { givenTimeoutMs, clusterOptions, refused, writingOptions } from './options'
import { withLivingTableLeaders, epochJson, rangeJson, rangeTexts, stateName, textTable } from './shapes'
import { readTableRanges } from './table-regions'
import { textOrderNote } from './table-rows'

const schemaOption: Option = { name: 'schema', placeholder: 'NAME', help: 'the schema of the table (default: DINGO)' }
const nameDetails = 'NAME can also be SCHEMA.NAME.'

const createCommand: Command = {
  details: `Without --column a table has the columns key and value. If you interrupt the wait, the cluster still
creates the table.

Types: VARCHAR, CHAR, VARBINARY and BINARY, also with a length as in VARCHAR(40); BIGINT, INTEGER, BOOLEAN,
DOUBLE, FLOAT, DECIMAL(10,2), DATE, TIME and TIMESTAMP; lists such as "INTEGER ARRAY".`,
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
    { name: 'no-wait', help: 'do not wait for the regions of the table' },
    ...writingOptions,
  ],
  async run(options, world) {
    const [name = ''] = options.expectWords('NAME')
    const description = readDescription(name, options, world.output)
    return withClient(world, options, 'writes', async (client) => {
      const replicas = await chooseReplicas(client, description, world)
      const table = await client.tables.create(
        { ...description, replicas },
        {
          wait: !options.flag('no-wait'),
          signal: world.signal,
          timeoutMs: givenTimeoutMs(options) ?? 30_000,
          onProgress: ({ ready, total }) => {
            world.output.progress(`${String(ready)} of ${counted(total, 'region')} ready`)
          },
        },
      )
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
      const json = { tables: tables.map((table) => tableJson(table)) }
      return printResult(world, options, json, () =>
        textTable(['ID', 'SCHEMA', 'NAME', 'PARTITIONS', 'REPLICAS'], rows),
      )
    })
  },
}

const showCommand: Command = {
  details: nameDetails,
  options: [schemaOption, ...clusterOptions],
  async run(options, world) {
    const [name = ''] = options.expectWords('NAME')
    return withClient(world, options, 'reads', async (client, { reader }) => {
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
  details: nameDetails,
  options: [schemaOption, ...writingOptions],
  async run(options, world) {
    const [name = ''] = options.expectWords('NAME')
    return withClient(world, options, 'writes', async (client, { reader }) => {
      const table = await findOwnTable(reader, name, options.text('schema'), world.signal)
      await client.tables.drop(table, { signal: world.signal })
      const dropped = shortName(table)
      return printResult(
        world,
        options,
        { table: dropped, dropped: true },
        () => `Dropped table ${printableLine(dropped)}.`,
      )
    })
  },
}

export const tableCommands = { create: createCommand, list: listCommand, show: showCommand, drop: dropCommand }

function readDescription(name: string, options: ParsedOptions, output: Output) {
  const splitAt = options.texts('split-at')
  const count = options.wholeNumber('partitions', 1, 1_024)
  if (splitAt.length > 0 && count !== undefined) throw refused('--split-at cannot be combined with --partitions')
  const columns = options.texts('column').map((text) => {
    const [, column = '', sqlType = ''] = /^([^:]+):(.+)$/.exec(text) ?? []
    if (column === '') throw refused(`--column "${text}" has no type`, 'Give NAME:TYPE, such as id:BIGINT')
    return { name: column, sqlType }
  })
  const keyColumns = options.text('key')?.split(',')
  expectNoneTwice(
    '--column',
    columns.map((column) => column.name),
  )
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

const distributionJson = (region: RangeDistribution) => ({
  id: region.id?.entityId ?? 0n,
  partitionId: region.id?.parentEntityId ?? 0n,
  state: stateName(enumName(RegionState, region.status?.state ?? 0)),
  range: rangeJson(region.range && keyRangeOf(region.range)),
  epoch: epochJson(region.regionEpoch && lenient(epochOf)(region.regionEpoch)),
  leader: addressOf(region.leader) ?? null,
  voters: region.voters.map((voter) => addressOf(voter) ?? null),
})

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
    String(region.id?.entityId ?? 0n),
    String(region.id?.parentEntityId ?? 0n),
    stateName(enumName(RegionState, region.status?.state ?? 0)),
    addressOf(region.leader) ?? 'none',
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
