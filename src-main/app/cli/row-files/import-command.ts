import { listOptions, MAX_INTEGER } from '#app/options/option-table'
import { parseWholeNumber, usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import type { VectorTable } from '#database/client/cluster-client'
import { english } from '#locales/app/text'
import type { Text } from '#locales/text'
import type { CatalogueTable } from '#tools/inspection/tables/catalogue'
import { findWritableTable, findVectorTable, shortName } from '#tools/operations/find-table'
import { ImportRecovery } from '#tools/operations/import-recovery'
import { importRows, type RefusedRow } from '#tools/operations/import-rows'
import { importVectors } from '#tools/operations/import-vectors'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { rowNumberColumn } from '#tools/row-files/common/column-names'
import { completeDialect } from '#tools/row-files/common/csv-records'
import { detectDialect } from '#tools/row-files/common/detect-dialect'
import type { Dialect, DialectOverrides } from '#tools/row-files/common/dialect'
import { DuplicateKeyDetector } from '#tools/row-files/common/duplicate-key-detector'
import type { PeekableFile } from '#tools/row-files/common/file-text'
import { importBatches, type BatchImportProgress, type BatchImportResult } from '#tools/row-files/common/import-batches'
import { ImportCounter } from '#tools/row-files/common/import-counter'
import { readRows, type FileRow } from '#tools/row-files/common/read-rows'
import { inBatches } from '#tools/row-files/common/row-batches'
import { rowKeyChecksum } from '#tools/row-files/common/row-key'
import { fileTableOf } from '#tools/row-files/row-files'
import { defineCommand, exitStatus, markPartlyDone, printResult, withHint, type CommandContext } from '../command'
import { asLongJob, withClient } from '../connection'
import { writingOptions } from '../options'
import { detectedDialectArguments, readDialectOptions, withOptionHint } from './dialect-options'
import { creationOptions, importOptions, rowOptions, type ImportOptions } from './file-options'
import { openPeekableFile } from './peekable-file'
import { showProgressBar } from './progress-bar'
import { RefusedRowPrinter } from './refused-row-printer'
import { createPlannedTable, planNewTable } from './table-from-file'
import { unfinishedImportError } from './unfinished-import'
import { vectorBatches } from './vector-files'

/** The `table import` command, which loads a CSV, JSON or .npy file into a table. */
export const importCommand = defineCommand({
  details: `FILE is CSV with commas, tabs, semicolons or bars; a JSON array; or JSON lines. It may be packed with gzip. Use - for standard input. The first line
of CSV, below any titles and comments, names the columns; missing ones become NULL. An empty field is NULL, and "" is the empty text.
If lines can be read in two ways, such as a title that could be a row, nothing is written, and the error names the options that decide.

--create reads the whole file, prints the columns and the key of the new table, and then creates it. Values that a type would
change, such as 007, stay text. If no column can be the key, it adds the row number _row. Add --check to see only this plan.

If some rows cannot be written, each reason is listed once with its lines, the other rows are still written, and the exit status is 1.
After Ctrl+C or a failure, the message says up to which line everything is written, and how to continue.

For a vector table, a CSV file has the columns id and vector, such as "[0.5, 1]", and any others as scalar values; or only
numbers. Columns named 0, 1, 2 and so on can replace vector. Each column gets one type: text, unless all its values have no
quotes and can be written back the same from another type. JSON lines are rows as for "put", or lists of numbers.
A .npy file has one vector in each row.`,
  options: importOptions,
  acceptsDash: true,
  async run(options, context) {
    const [name = '', path = ''] = options.expectPositionals('NAME', 'FILE')
    const overrides = readDialectOptions(path, options)
    options.refuseTogether('create', ['from-line', 'first-id'])
    const misplacedOption = listOptions(creationOptions).find((option) => options.has(option) && !options.create)
    if (misplacedOption !== undefined) throw usageError(`--${misplacedOption.name} needs --create.`)
    if (options['replace-with-short-rows'] && !options.replace)
      throw usageError(`--replace-with-short-rows needs --replace.`)
    const fromLine = options['from-line']
    const source = {
      file: await openPeekableFile(context, path),
      size: await context.regularFileSize(path),
      given: overrides,
      fromLine,
    }
    try {
      return await runImport(name, source, options, context)
    } catch (thrown) {
      throw withOptionHint(SandboxError.from(thrown))
    }
  },
})

interface ImportedFile {
  readonly file: PeekableFile
  /** The size in bytes, or undefined for a pipe. */
  readonly size: number | undefined
  readonly given: DialectOverrides | 'npy'
  readonly fromLine: number | undefined
}

/** Imports the file, creating the table first with `--create`. If it stops midway, its error says how to continue. */
async function runImport(
  name: string,
  source: ImportedFile,
  options: ImportOptions,
  context: CommandContext,
): Promise<number> {
  const isDry = options.check
  const plan = options.create ? await planNewTable(name, source, options, context) : undefined
  if (plan !== undefined && isDry) return printImportResult(name, plan.counts, options, context)
  let partialResult: BatchImportResult | undefined
  try {
    return await withClient(
      asLongJob(context),
      options,
      isDry ? 'reads' : 'writes',
      async (_client, { reader, cluster }) => {
        if (plan !== undefined) {
          await createPlannedTable(cluster, plan, options, context)
          partialResult = { end: 'failed', error: undefined, accepted: 0, refused: 0, doneLine: 0, sentLine: 0 }
        }
        const table = await findTableToFill(cluster, name, options.schema)
        const dialect = plan?.dialect ?? (await dialectFor(table, source))
        const fed = await importFile(reader, table, source, dialect, options, context)
        if (fed.end === 'finished') {
          partialResult = undefined
          return printImportResult(shortName(table), fed, options, context)
        }
        // An error before the first batch is about the file or the options.
        const hasBegun = fed.end === 'stopped' || fed.sentLine >= (source.fromLine ?? 1)
        if (hasBegun && !isDry) partialResult = fed
        const error = fed.end === 'failed' ? fed.error : new SandboxError('CANCELLED', 'The import was interrupted.')
        throw hasBegun && isDry ? markPartlyDone(error) : error
      },
    )
  } catch (thrown) {
    // The hint on how to continue is added only here, so that it follows the advice that `withClient` appends.
    if (partialResult === undefined) throw thrown
    const retryArguments = [
      ...options.argumentsFor(listOptions({ ...rowOptions, ...writingOptions })),
      ...detectedDialectArguments(plan?.dialect, options),
    ]
    throw unfinishedImportError(
      withOptionHint(SandboxError.from(thrown)),
      partialResult,
      retryArguments,
      options,
      context,
    )
  }
}

async function findTableToFill(...args: Parameters<typeof findWritableTable>): Promise<CatalogueTable | VectorTable> {
  try {
    return (await findVectorTable(...args)) ?? (await findWritableTable(...args))
  } catch (thrown) {
    if (!SandboxError.is(thrown, 'CLIENT_NOT_FOUND')) throw thrown
    throw withHint(thrown, 'To create it from the file, add --create.')
  }
}

async function dialectFor(
  table: CatalogueTable | VectorTable,
  { file, size, given }: ImportedFile,
): Promise<Dialect | 'npy'> {
  if (given === 'npy') return given
  const dialect = await detectDialect(
    file,
    given,
    'indexId' in table ? ['id', 'vector'] : fileTableOf(table).rows.columns.map(({ name }) => name),
  )
  // A pipe may not fit into memory. Its import stops when it reaches such lines.
  return size === undefined ? dialect : completeDialect(file.peek(), dialect)
}

/** Writes the rows of a file, lists those that are refused, and shows the progress. */
async function importFile(
  reader: OperatedCluster,
  table: CatalogueTable | VectorTable,
  { file, size, fromLine }: ImportedFile,
  dialect: Dialect | 'npy',
  options: ImportOptions,
  context: CommandContext,
): Promise<BatchImportResult> {
  const client = reader.client
  const onNote = (note: Text) => {
    // With --create, the plan has already printed these notes.
    if (!options.create) context.output.note(printableLine(english(note)))
  }
  const writeOptions = {
    replaces: options.replace,
    replacesWithShortRows: options['replace-with-short-rows'],
    isDry: options.check,
    checkedKeys: options.check ? new DuplicateKeyDetector(onNote) : undefined,
    recovery: new ImportRecovery(context.signal),
  }
  const counter = new ImportCounter(size, fromLine)
  const read = () => counter.countBytes(file.read())
  const refusedRowPrinter = new RefusedRowPrinter(context.output, options.json)
  let hasExistingKey = false
  const batchOptions = {
    signal: context.signal,
    fromLine,
    async onBatch(progress: BatchImportProgress, refusedRows: readonly RefusedRow[]) {
      counter.update(progress)
      for (const { line, error } of refusedRows) {
        hasExistingKey ||= error.code === 'CLIENT_KEY_EXISTS'
        await refusedRowPrinter.add({ line, error })
      }
    },
  }
  const removeBar = showProgressBar(context, options, () => counter.counts)
  try {
    if ('indexId' in table) {
      return await importBatches(vectorBatches(table, dialect, { peek: () => file.peek(), read }, options, context), {
        ...batchOptions,
        keyOf: ({ row }) => row?.id,
        write: (rows) => importVectors(client, table, rows, writeOptions),
      })
    }
    if (dialect === 'npy') throw usageError('A .npy file needs a vector table.')
    const fileTable = fileTableOf(table)
    // The id of a vector can have 63 bits, so the declaration has no range.
    const given = options['first-id']
    const firstId = given === undefined ? undefined : parseWholeNumber('first-id', given, [0, MAX_INTEGER])
    if (firstId !== undefined && rowNumberColumn(fileTable.rows) < 0)
      throw usageError('--first-id needs a vector table, or the key _row.')
    const readOptions = { firstId: BigInt(firstId ?? 1) }
    if (rowNumberColumn(fileTable.rows) >= 0 && !writeOptions.replaces && fromLine === undefined) {
      await expectFreeRowNumber(reader, table, readRows(file.peek(), dialect, fileTable, readOptions))
    }
    return await importBatches(inBatches(readRows(read(), dialect, fileTable, { ...readOptions, onNote })), {
      ...batchOptions,
      keyOf: (row) => rowKeyChecksum(fileTable, row),
      async write(rows) {
        const refusedRows = await importRows(client, table, rows, writeOptions)
        refusedRowPrinter.lookForNullWord(rows, refusedRows)
        return refusedRows
      },
    })
  } finally {
    removeBar()
    refusedRowPrinter.flush(options.null)
    const needsHint = hasExistingKey && !options.json
    if (needsHint && writeOptions.replaces) {
      context.output.note(
        'If the file is complete, add --replace-with-short-rows. Any missing fields then become NULL.',
      )
    } else if (needsHint && 'indexId' in table) {
      context.output.note(
        'Use --replace to replace these vectors, or --first-id ID to give other ids to those without one.',
      )
    }
  }
}

/**
 * Checks that the first generated row number is unused. Otherwise only the end of a second, longer file would be
 * written.
 * @throws SandboxError INVALID_ARGUMENT
 */
async function expectFreeRowNumber(
  reader: OperatedCluster,
  table: CatalogueTable,
  rows: AsyncIterable<FileRow>,
): Promise<void> {
  for await (const firstRow of rows) {
    const rowNumber = firstRow.cells?.[rowNumberColumn(fileTableOf(table).rows)]
    // Only generated numbers are bigints: a number from the file is still text.
    if (typeof rowNumber !== 'bigint') return
    const dryRunOptions = { replaces: false, isDry: true, checkedKeys: new DuplicateKeyDetector(() => undefined) }
    const [refusedRow] = await importRows(reader.client, table, [firstRow], dryRunOptions)
    if (refusedRow?.error.code !== 'CLIENT_KEY_EXISTS') return
    throw usageError(
      `The key of ${shortName(table)} is the row number, and row ${rowNumber} exists already.`,
      'To add the rows, use --first-id with a number above the last one. To overwrite the existing rows, use --replace.',
    )
  }
}

async function printImportResult(
  table: string,
  { accepted, refused: refusals }: Pick<BatchImportProgress, 'accepted' | 'refused'>,
  options: ImportOptions,
  context: CommandContext,
): Promise<number> {
  const isDry = options.check
  const result = isDry ? { accepted } : { written: accepted }
  await printResult(context, options, { ...result, refused: refusals }, () => {
    const summary = isDry ? `${pluralize(accepted, 'row')} can be written` : `Wrote ${pluralize(accepted, 'row')}`
    return `${summary} to ${printableLine(table)}${refusals > 0 ? `, ${pluralize(refusals, 'row')} refused` : ''}.`
  })
  return refusals > 0 ? exitStatus.failed : exitStatus.ok
}
