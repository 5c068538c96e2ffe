import { counted } from '../../../base/strings/counted'
import type { FeedProgress, FeedResult } from '../../../tools/inspection/row-files/common/feed-batches'
import { feedBatches } from '../../../tools/inspection/row-files/common/feed-batches'
import { formatOfFile } from '../../../tools/inspection/row-files/common/file-table'
import { ImportCounter } from '../../../tools/inspection/row-files/common/import-counter'
import { readRows } from '../../../tools/inspection/row-files/common/read-rows'
import type { VectorFileFormat } from '../../../tools/inspection/row-files/common/read-vectors'
import { inBatches } from '../../../tools/inspection/row-files/common/row-batches'
import { fileRowKey } from '../../../tools/inspection/row-files/common/row-key'
import { SandboxError } from '../../../base/errors/sandbox-error'
import { printableLine } from '../../../base/strings/visible-text'
import type { VectorTable } from '../../../database/client/cluster-client'
import type { CatalogueTable } from '../../../tools/inspection/tables/catalogue'
import type { RefusedRow } from '../../../tools/inspection/row-files/import-rows'
import { importRows } from '../../../tools/inspection/row-files/import-rows'
import { ImportRecovery } from '../../../tools/inspection/row-files/import-recovery'
import { importVectors } from '../../../tools/inspection/row-files/import-vectors'
import { fileTableOf } from '../../../tools/inspection/row-files/row-files'
import type { Command, CommandWorld } from '../command'
import { exitStatus, jsonLine, printResult } from '../command'
import { withClient } from '../connection'
import type { TableReader } from '../tables/find-table'
import { findOwnTable, findVectorTable, shortName } from '../tables/find-table'
import type { ParsedOptions } from '../options'
import { refused, tableSchemaOption, writingOptions } from '../options'
import { peekableFile } from './peekable-file'
import { RefusedLines } from './refused-lines'
import { showRowBar } from './row-bar'
import { unfinishedImport } from './unfinished-import'
import { vectorBatches } from './vector-files'

export const importCommand: Command = {
  details: `FILE is - for standard input. The first line of a CSV file names the columns; missing ones become NULL. An empty field is NULL,
and "" is the empty text. If some rows cannot be written, they are listed with their line numbers, the others are still written,
and the exit status is 1. After Ctrl+C or a failure, the message says up to which line everything is written, and how to continue.

For a vector table, a CSV file has the columns id and vector, such as "[0.5, 1]", and any others as scalar values; or only
numbers. Columns named 0, 1, 2 and so on can replace vector. Each column gets one type: text, unless all its values have no
quotes and can be written back the same from another type. JSON lines are rows as for "put", or lists of numbers.
A .npy file has one vector in each row.`,
  options: [
    tableSchemaOption,
    { name: 'format', placeholder: 'csv|json|npy', help: 'default: by the name of the file, or else csv' },
    { name: 'replace', help: 'replace existing rows with the same key (default: refuse the new ones)' },
    {
      name: 'from-line',
      placeholder: 'LINE',
      help: 'skip the rows that begin before this line, to continue an import',
    },
    { name: 'first-id', placeholder: 'ID', help: 'number the vectors that have no id from here (default: 1)' },
    { name: 'no-header', help: 'the first line of a CSV file is a vector, even if it is 0,1,2' },
    { name: 'check', help: 'check the file without writing anything' },
    ...writingOptions,
  ],
  async run(options, world) {
    const [name = '', path = ''] = options.expectWords('NAME', 'FILE')
    const format =
      options.choice('format', ['csv', 'json', 'npy'] as const) ??
      (/\.np[yz]$/i.test(path) ? 'npy' : formatOfFile(path)) ??
      'csv'
    if (format === 'sql') throw refused('INSERT statements cannot be imported', 'Export the rows as CSV or JSON')
    const isDry = options.flag('check')
    const fromLine = options.wholeNumber('from-line', 1, Number.MAX_SAFE_INTEGER)
    let unfinished: FeedResult | undefined
    try {
      return await withClient(world, options, isDry ? 'reads' : 'writes', async (_client, { reader }) => {
        const search = [reader, name, options.text('schema'), world.signal] as const
        const table = (await findVectorTable(...search)) ?? (await findOwnTable(...search))
        const fed = await importFile(reader, table, { path, format, fromLine }, options, world)
        if (fed.end === 'finished') return printImported(shortName(table), fed, options, world)
        // An error before the first batch is about the file or the options.
        if (!isDry && (fed.end === 'stopped' || fed.sentLine >= (fromLine ?? 1))) unfinished = fed
        throw fed.end === 'failed' ? fed.error : new SandboxError('CANCELLED', 'The import was interrupted.')
      })
    } catch (thrown) {
      // Only now, because `withClient` adds its own advice to the end of the message.
      if (unfinished === undefined) throw thrown
      throw unfinishedImport(SandboxError.from(thrown), unfinished, importCommand.options, options, world)
    }
  },
}

interface ImportedFile {
  readonly path: string
  readonly format: VectorFileFormat
  readonly fromLine: number | undefined
}

/** Writes the rows of a file, lists those that are refused, and shows the progress. */
async function importFile(
  reader: TableReader,
  table: CatalogueTable | VectorTable,
  { path, format, fromLine }: ImportedFile,
  options: ParsedOptions,
  world: CommandWorld,
): Promise<FeedResult> {
  if (options.flag('no-header') && (format !== 'csv' || !('indexId' in table))) {
    throw refused('--no-header needs a CSV file and a vector table')
  }
  const client = reader.client()
  const work = {
    replaces: options.flag('replace'),
    isDry: options.flag('check'),
    recovery: new ImportRecovery(world.signal),
  }
  const file = await peekableFile(world, path)
  const counter = new ImportCounter(await world.regularFileSize(path), fromLine)
  const read = () => counter.counting(file.read())
  const lines = new RefusedLines(world.output)
  let hasExisting = false
  const feed = {
    signal: world.signal,
    fromLine,
    async onBatch(progress: FeedProgress, found: readonly RefusedRow[]) {
      counter.add(progress)
      for (const { line, error } of found) {
        hasExisting ||= error.code === 'CLIENT_KEY_EXISTS'
        const { code, message, details } = error.serialize()
        if (options.flag('json')) await world.output.write(jsonLine({ line, error: { code, message, details } }))
        else lines.add({ line, error })
      }
    },
  }
  const removeBar = showRowBar(world, options, () => counter.counts)
  try {
    if ('indexId' in table) {
      return await feedBatches(vectorBatches(table, format, { peek: () => file.peek(), read }, options, world), {
        ...feed,
        keyOf: ({ row }) => row?.id,
        write: (rows) => importVectors(client, table, rows, work),
      })
    }
    if (format === 'npy' || options.flag('first-id')) throw refused('.npy files and --first-id need a vector table')
    const fileTable = fileTableOf(table)
    return await feedBatches(inBatches(readRows(read(), format, fileTable)), {
      ...feed,
      keyOf: (row) => fileRowKey(fileTable, row),
      write: (rows) => importRows(client, table, rows, work),
    })
  } finally {
    removeBar()
    lines.flush()
    if ('indexId' in table && hasExisting && !options.flag('json')) {
      world.output.note(
        'Use --replace to replace these vectors, or --first-id ID to give other ids to those without one.',
      )
    }
  }
}

async function printImported(
  table: string,
  { accepted, refused: refusals }: FeedProgress,
  options: ParsedOptions,
  world: CommandWorld,
): Promise<number> {
  const isDry = options.flag('check')
  const result = isDry ? { accepted } : { written: accepted }
  await printResult(world, options, { ...result, refused: refusals }, () => {
    const done = isDry ? `${counted(accepted, 'row')} can be written` : `Wrote ${counted(accepted, 'row')}`
    return `${done} to ${printableLine(table)}${refusals > 0 ? `, ${counted(refusals, 'row')} refused` : ''}.`
  })
  return refusals > 0 ? exitStatus.failed : exitStatus.ok
}
