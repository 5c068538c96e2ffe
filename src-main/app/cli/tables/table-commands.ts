import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import { engineNameOfTable, type DefinedTable } from '#database/client/cluster-client'
import { rowColumnsOf, typeText } from '#database/client/table-description'
import { breaksSqlLayer } from '#database/model/rows/row-columns'
import { describedRowFormat } from '#database/model/rows/table-rows'
import { keyRangeOf } from '#database/rpc/messages/region'
import { PartitionStrategy, type RangeDistribution } from '#proto/dingodb/meta_pb'
import type { Catalogue, CatalogueTable } from '#tools/inspection/tables/catalogue'
import { readRangesOfTable } from '#tools/inspection/tables/tables'
import { planDrop } from '#tools/operations/change-table'
import { findTable, findTableToDrop, findVectorTable, fullName, shortName } from '#tools/operations/find-table'
import { defineCommand, printResult } from '../command'
import { withClient } from '../connection'
import { clusterOptions, schemaOption, writingOptions } from '../options'
import { withoutOfflineLeaders, rangeJson, rangeTexts, textTable } from '../output/format'
import { deletionDetails, dropAndReport, noDeletionWaitOption } from './deletion-wait'
import { newTableOptions, readNewTable, createTable } from './new-table'
import {
  distributionCells,
  distributionJson,
  leaderHeading,
  noteMissingRegions,
  readTableRanges,
  storeNameAt,
} from './table-regions'
import { actualReplicasIn, readActualReplicas, replicasText } from './table-replicas'
import { textOrderNote } from './table-rows'
import { indexSummary, vectorTableJson, vectorTableText } from './vector-tables'

const nameDetails = 'NAME can also be SCHEMA.NAME. For a table of another tenant, it is TENANT/SCHEMA.NAME.'

const createCommand = defineCommand({
  details: `Without --column a table has the columns key and value. If you interrupt the wait, the cluster still
creates the table. DingoDB's Java client finds only tables whose names are in capitals.

Types: VARCHAR, CHAR, VARBINARY and BINARY, also with a length as in VARCHAR(40); BIGINT, INTEGER, BOOLEAN,
DOUBLE, FLOAT, DECIMAL(10,2), DATE, TIME and TIMESTAMP; lists such as "INTEGER ARRAY".

With --vector, each row has an id, a vector and any scalar values. --column then fixes the type of one of them: VARCHAR,
BIGINT, DOUBLE or BOOLEAN. --split-at takes ids.`,
  options: { ...newTableOptions, 'no-wait': { help: 'do not wait for the regions of the table' }, ...writingOptions },
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    const description = readNewTable(name, options, context.output)
    return withClient(context, options, 'writes', async (client, { cluster }) => {
      const table = await createTable(cluster, description, options, context)
      const regions = (await readRangesOfTable(client, table, { signal: context.signal })) ?? []
      const created = `${printableLine(fullName(table))} (${table.tableId}) with ${pluralize(regions.length, 'region')}`
      const { vectors } = table
      if (vectors !== undefined || 'dimension' in description) {
        assert(vectors !== undefined, 'A description with a dimension creates a vector table')
        const summary = `Created vector table ${created}: ${indexSummary(vectors.index)}.`
        return printResult(context, options, vectorTableJson(vectors, regions), () => summary)
      }
      const status = await printResult(context, options, tableJson(table, regions), () => `Created table ${created}.`)
      const unsupportedColumn = description.columns?.find(({ sqlType }) => breaksSqlLayer(sqlType))
      if (unsupportedColumn !== undefined) {
        context.output.note(
          `DingoDB's SQL layer cannot load its tables if one has a ${unsupportedColumn.sqlType} column. Drop this one, and create it with INTEGER for ${unsupportedColumn.name}.`,
        )
      }
      const orderNote = options.json ? undefined : textOrderNote(table, describedRowFormat(description))
      if (orderNote !== undefined) {
        context.output.note(
          `${orderNote} To sort them by number, create the table with the digits in the type, such as DECIMAL(10,2).`,
        )
      }
      return status
    })
  },
})

const listCommand = defineCommand({
  options: { schema: { ...schemaOption.schema, help: 'only tables of this schema' }, ...clusterOptions },
  async run(options, context) {
    options.expectPositionals()
    return withClient(context, options, 'reads', async (client, { reader }) => {
      const catalogue = await reader.catalogue()
      const schema = options.schema
      if (schema !== undefined && !catalogue.schemas.some(({ name }) => name === schema)) {
        throw new SandboxError('CLIENT_NOT_FOUND', `The cluster has no schema ${schema}.`, { details: { schema } })
      }
      const tables = catalogue.tables.filter((table) => schema === undefined || table.schema === schema)
      const { sqlError, unreadableEntries } = catalogue
      if (sqlError !== undefined) {
        context.output.note(
          `The SQL layer's list of tables could not be read, so only the names of its tables are known: ${sqlError.message}`,
        )
      }
      if (unreadableEntries > 0) {
        const entries = pluralize(unreadableEntries, 'entry', 'entries')
        context.output.note(`${entries} in the SQL layer's list of tables could not be read.`)
      }
      const actualOf = await readActualReplicas(client, context)
      const replicasCell = (tableId: number, wanted: number) => replicasText(wanted, actualOf(tableId, wanted))
      const rows = tables.map((table) => [
        String(table.tableId),
        table.schema,
        table.name,
        String(table.definition.tablePartition?.partitions.length ?? 0),
        replicasCell(table.tableId, table.definition.replica),
        ...(table.isDocumentIndex === true ? ['document index'] : []),
      ])
      const vectorTables = catalogue.vectorTables.filter((table) => schema === undefined || table.schema === schema)
      for (const table of vectorTables) {
        const counts = [String(table.partitions.length), replicasCell(table.indexId, table.replicas)]
        rows.push([String(table.indexId), table.schema, table.name, ...counts, indexSummary(table.index)])
      }
      const lastHeading = tables.some(({ isDocumentIndex }) => isDocumentIndex) ? 'INDEX' : 'VECTORS'
      const headings = [
        'ID',
        'SCHEMA',
        'NAME',
        'PARTITIONS',
        'REPLICAS',
        ...(vectorTables.length > 0 || lastHeading === 'INDEX' ? [lastHeading] : []),
      ]
      const json = {
        tables: [
          ...tables.map((table) => tableJson(table)),
          ...vectorTables.map((table) => vectorTableJson(table)),
        ].map((table) => ({ ...table, actualReplicas: actualOf(Number(table.id), table.replicas) })),
      }
      return printResult(context, options, json, (width) => textTable(headings, rows, width))
    })
  },
})

const showCommand = defineCommand({
  details: nameDetails,
  options: { ...schemaOption, ...clusterOptions },
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    return withClient(context, options, 'reads', async (client, { reader }) => {
      const vectorTable = await findVectorTable(reader, name, options.schema)
      if (vectorTable !== undefined) {
        const { signal } = context
        const [listedRegions, stores] = await Promise.all([
          client.vectors.regions(vectorTable, { signal }),
          client.inspection.stores({ signal }),
        ])
        const regions = withoutOfflineLeaders(listedRegions, stores)
        const json = {
          ...vectorTableJson(vectorTable, regions),
          indexes: [],
          ...noteMissingRegions(context, vectorTable, regions),
        }
        return printResult(context, options, json, (width) =>
          vectorTableText(vectorTable, regions, storeNameAt(stores, reader.nodeNames), leaderHeading(reader), width),
        )
      }
      const table = await findTable(reader, name, options.schema)
      const [listedRegions, stores, catalogue] = await Promise.all([
        readTableRanges(client, table, context.signal),
        client.inspection.stores({ signal: context.signal }),
        reader.catalogue(),
      ])
      const regions = withoutOfflineLeaders(listedRegions, stores)
      const indexes = table.indexes.map((index) => ({
        id: String(index.tableId),
        name: index.name,
        columns: index.definition.columns
          .filter(({ indexOfKey }) => indexOfKey >= 0)
          .sort((left, right) => left.indexOfKey - right.indexOfKey)
          .map((column) => column.name),
      }))
      const json = { ...tableJson(table, regions), indexes, ...noteMissingRegions(context, table, regions) }
      return printResult(context, options, json, (width) =>
        tableText(
          table,
          regions,
          catalogue,
          indexes,
          storeNameAt(stores, reader.nodeNames),
          leaderHeading(reader),
          width,
        ),
      )
    })
  },
})

const dropCommand = defineCommand({
  details: `${nameDetails}

${deletionDetails}
If half of the stores of a region were removed, the drop needs --force. "doctor" says how to save the rows first.`,
  options: {
    ...schemaOption,
    force: { help: 'do not wait for stores that are down or were removed' },
    ...noDeletionWaitOption,
    ...writingOptions,
  },
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    // The lost stores are skipped during the wait.
    options.refuseTogether('force', ['no-wait'])
    return withClient(context, options, 'writes', async (client, { cluster }) => {
      const table = await findTableToDrop(cluster, name, options.schema)
      const plan = planDrop(cluster, table)
      const dropTarget = { name: `table ${printableLine(shortName(table))}`, json: { table: shortName(table) } }
      return dropAndReport(client, options, context, dropTarget, (waitOptions) =>
        plan.run({ ...waitOptions, force: options.force }),
      )
    })
  },
})

export const tableCommands = { create: createCommand, list: listCommand, show: showCommand, drop: dropCommand }

function tableJson(table: DefinedTable, regions?: readonly RangeDistribution[]) {
  const { definition } = table
  return {
    id: String(table.tableId),
    name: table.name,
    schema: table.schema,
    schemaId: String(table.schemaId),
    ...(table.tenant !== undefined && { tenant: table.tenant }),
    ...(table.isDocumentIndex === true && { documentIndex: true }),
    replicas: definition.replica,
    engine: engineNameOfTable(definition),
    partitionStrategy: strategyName(table),
    columns: definition.columns.map((column) => ({
      name: column.name,
      type: column.sqlType,
      ...(column.elementType !== '' && { elementType: column.elementType }),
      ...(column.precision > 0 && { precision: column.precision, scale: Math.max(0, column.scale) }),
      nullable: column.nullable,
      keyPosition: column.indexOfKey < 0 ? null : column.indexOfKey,
    })),
    partitions: (definition.tablePartition?.partitions ?? []).map((partition) => ({
      id: partition.id?.entityId ?? 0n,
      name: partition.name,
      range: rangeJson(partition.range && keyRangeOf(partition.range)),
    })),
    ...(regions === undefined
      ? {}
      : { regions: regions.map(distributionJson), actualReplicas: actualReplicasIn(definition.replica, regions) }),
  }
}

interface IndexInfo {
  readonly id: string
  readonly name: string
  /** The columns of the index's key. Those of the table's key come last. */
  readonly columns: readonly string[]
}

function tableText(
  table: DefinedTable,
  regions: readonly RangeDistribution[],
  catalogue: Catalogue,
  indexes: readonly IndexInfo[],
  storeNameOf: (address: string) => string,
  storeHeading: string,
  width: number | undefined,
): string {
  const { definition } = table
  const columnRows = rowColumnsOf(definition).map((column) => [
    column.name,
    typeText(column),
    column.keyPosition === undefined ? '' : `key ${column.keyPosition + 1}`,
    column.nullable ? 'nullable' : '',
  ])
  const columnsText =
    columnRows.length === 0 ? 'Its columns are unknown.' : textTable(['COLUMN', 'TYPE', 'KEY', ''], columnRows, width)
  const regionRows = regions.map((region) => [
    ...distributionCells(region, storeNameOf),
    ...rangeTexts(region.range && keyRangeOf(region.range), catalogue),
  ])
  return [
    `${printableLine(fullName(table))} (${table.tableId}), ${replicasText(definition.replica, actualReplicasIn(definition.replica, regions), 'replica')}, partitioned by ${strategyName(table) ?? 'an unknown rule'}`,
    '',
    table.isDocumentIndex === true ? 'This is a document index.' : columnsText,
    '',
    ...(indexes.length === 0 ? [] : [indexesText(indexes, width), '']),
    textTable(['REGION', 'PARTITION', 'STATE', storeHeading, 'START', 'END'], regionRows, width),
  ].join('\n')
}

const indexesText = (indexes: readonly IndexInfo[], width: number | undefined): string =>
  textTable(
    ['INDEX', 'ID', 'KEY'],
    indexes.map(({ id, name, columns }) => [name, id, columns.join(', ')]),
    width,
  )

/** Returns how a table is partitioned, or null if only its regions are known. */
function strategyName({ definition, source }: DefinedTable & Partial<Pick<CatalogueTable, 'source'>>): string | null {
  if (source === 'regions') return null
  return definition.tablePartition?.strategy === PartitionStrategy.PT_STRATEGY_HASH ? 'hash' : 'range'
}
