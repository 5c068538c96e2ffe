import { usageError } from '#app/options/parse-options'
import { noBytes } from '#base/bytes/bytes'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { expectNoDocuments } from '#database/client/document-indexes'
import { TableFilter } from '#tools/inspection/filter/table-filter'
import { expectDefinition, rangesOfTables } from '#tools/inspection/tables/catalogue'
import { findTable } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { formatOfFile, type RowFileFormat } from '#tools/row-files/common/file-table'
import { defineCommand, type CommandContext } from '../command'
import { asLongJob, withClient } from '../connection'
import { readByRegion } from '../rows/pairs-by-region'
import { conditionsOf, paceOf, reportFilter, WHERE_HELP } from '../rows/where-option'
import { findVectorTableToRead } from '../tables/read-vector-table'
import { refuseSqlFile } from './dialect-options'
import { exportPath, exportFile } from './export-file'
import { exportOptions, type ExportOptions } from './file-options'
import { createTableSource, type TableScan } from './table-source'

/** The `table export` command, which writes all rows of a table as CSV or JSON lines. */
export const exportCommand = defineCommand({
  details: `The export has the rows of one moment, and only whole transactions. In DingoDB, tables without transactions and
vectors may include some of the changes made during the export. If rows cannot be read, the export fails, and FILE stays as it was.
In CSV, NULL is an empty field, and the empty text is "". A text that a spreadsheet would run or change, such as =1+1, +49 or 007,
gets an apostrophe in front, which "table import" removes.
If rows expire, or a table without columns has binary data, the file gets the column _dingo_expires_at or _dingo_hex.
Vectors are exported as JSON lines.
${WHERE_HELP}
In DingoDB, the export fails if a replica lacks rows. If the replicas cannot be compared, as when a store is down,
FILE is saved, and the exit status is 6.
From --folder, it saves the rows that can be read, and always exits with 6: FOLDER_MAY_BE_OLD, or FOLDER_ROWS_MISSING with the
missing keys. Without the folder of a coordinator, the columns are unknown, and the file has keys and values.`,
  options: exportOptions,
  endsWithOutput: (options) => exportPath(options) === undefined,
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    const path = exportPath(options)
    refuseSqlFile(path ?? '', options)
    const printsJson = path === undefined && options.json
    const format = options.format ?? formatOfFile(path ?? '') ?? (printsJson ? 'json' : 'csv')
    if (printsJson && format !== 'json') {
      throw usageError(`--format ${format} cannot be combined with --json.`, 'Omit one of them, or add --output FILE.')
    }
    const form = { format, isExact: options.exact }
    let exportPromise: Promise<number> | undefined
    try {
      return await withClient(asLongJob(context), options, 'reads', (_client, { reader }) => {
        exportPromise = exportTable(reader, name, form, options, context)
        return exportPromise
      })
    } catch (thrown) {
      // After Ctrl+C, `withClient` rejects at once, so wait here until the file is closed.
      if (path !== undefined) await exportPromise?.catch(() => undefined)
      throw thrown
    }
  },
})

async function exportTable(
  reader: OperatedCluster,
  name: string,
  form: { readonly format: RowFileFormat; readonly isExact: boolean },
  options: ExportOptions,
  context: CommandContext,
): Promise<number> {
  const conditions = conditionsOf(options)
  const vectorTable = await findVectorTableToRead(reader, name, 'needed', options, context)
  if (vectorTable !== undefined)
    return (await import('./vector-files')).exportVectors(reader, vectorTable, options, context)
  const table = await findTable(reader, name, options.schema)
  expectNoDocuments(table)
  const client = reader.client
  const names = await reader.catalogue()
  const filter = conditions && new TableFilter(table, conditions)
  const ranges = filter?.ranges(client) ?? client.tables.keys(table).ranges(noBytes, undefined)
  const required = rangesOfTables([table])
  const snapshot = client.open(ClusterSnapshot, 'copy', { ranges, required })
  expectDefinition(client, table)
  const pace = await paceOf(filter, client, options, context)
  const readOptions = { snapshot, required, filter, pace, signal: context.signal, onRegion: () => undefined }
  const scan: TableScan = { filter, read: (onPage) => readByRegion(client, names, ranges, readOptions, onPage) }
  const source = await createTableSource(client, table, form, scan, context.signal)
  const status = await exportFile(reader, { ...source, ranges, snapshot }, options, context)
  for (const loss of source.losses()) context.output.note(loss)
  if (!options.has('format') && !options.json) noteFormat(exportPath(options) ?? '', context)
  return reportFilter(filter, status, context.output)
}

/** Says which format a file has if its name suggests another. */
function noteFormat(path: string, { output }: CommandContext): void {
  if (/\.json$/i.test(path)) output.note('The file has one JSON object per line, not an array.')
  else if (/\.\w+$/.test(path) && formatOfFile(path) === undefined)
    output.note('The file is CSV. For another format, use --format.')
}
