import { noBytes } from '../shared/bytes'
import { counted } from '../shared/counted'
import type { FeedProgress, FeedResult } from '../shared/row-files/feed-batches'
import { feedBatches } from '../shared/row-files/feed-batches'
import { formatOfFile, rowFileFormats } from '../shared/row-files/file-table'
import { readRows } from '../shared/row-files/read-rows'
import { inBatches } from '../shared/row-files/row-batches'
import { fileRowKey } from '../shared/row-files/row-key'
import { rowWriter } from '../shared/row-files/write-rows'
import { isUnreadable } from '../shared/rows/cells'
import { SandboxError } from '../shared/sandbox-error'
import { printableLine } from '../shared/visible-text'
import { expectNoDocuments } from '../client/document-indexes'
import type { RefusedRow } from '../inspection/import-rows'
import { importRows } from '../inspection/import-rows'
import { importVectors } from '../inspection/import-vectors'
import { fileTableOf, rowOfPair } from '../inspection/row-files'
import type { Command } from './command'
import { exitStatus, jsonLine, printResult, WRITE_CHARACTERS } from './command'
import { withClient } from './connection'
import { findOwnTable, findTable, findVectorTable, shortName } from './find-table'
import type { Option } from './options'
import { clusterOptions, refused, writingOptions } from './options'
import { scalarsOption, vectorTableToRead } from './read-vector-table'
import { incomplete, readByRegion } from './pairs-by-region'
import { RefusedLines } from './refused-lines'
import { expectColumns } from './table-rows'
import { exportVectors, vectorBatches } from './vector-files'

const schemaOption: Option = { name: 'schema', placeholder: 'NAME', help: 'the schema of the table (default: DINGO)' }

const exportCommand: Command = {
  details: `Changes made during the export may be missing. In CSV, NULL is an empty field, and the empty text is "".
Vectors are exported as JSON lines.`,
  options: [
    schemaOption,
    { name: 'output', placeholder: 'FILE', help: 'write to this file (default: standard output)' },
    {
      name: 'format',
      placeholder: rowFileFormats.join('|'),
      help: 'default: by the name of the file, such as rows.jsonl, or else csv',
    },
    scalarsOption,
    ...clusterOptions,
  ],
  async run(options, world) {
    const [name = ''] = options.expectWords('NAME')
    const path = options.text('output')
    const printsJson = path === undefined && options.flag('json')
    const format = options.choice('format', rowFileFormats) ?? formatOfFile(path ?? '') ?? (printsJson ? 'json' : 'csv')
    if (printsJson && format !== 'json') {
      throw refused(`--format ${format} cannot be combined with --json`, 'Omit one of them, or add --output FILE')
    }
    return withClient(world, options, 'reads', async (client, { reader }) => {
      const vectors = await vectorTableToRead(reader, name, 'needed', options, world)
      if (vectors !== undefined) return exportVectors(client, vectors, options, world)
      const table = await findTable(reader, name, options.text('schema'), world.signal)
      expectNoDocuments(table)
      expectColumns(table, 'Try again later.')
      const file = path === undefined ? undefined : await world.openWriter(path)
      const write = async (text: string) => (file ?? world.output).write(new TextEncoder().encode(text))
      const writer = rowWriter(format, fileTableOf(table))
      let [rows, others, damaged] = [0, 0, 0]
      let text = writer.head
      try {
        const ranges = client.tables.keys(table).ranges(noBytes, undefined)
        const reading = { signal: world.signal, onRegion: () => undefined }
        const failures = await readByRegion(client, await reader.catalogue(), ranges, reading, async (pair) => {
          const cells = rowOfPair(table, pair)
          if (cells === undefined) {
            others += 1
            return
          }
          rows += 1
          if (cells.some(isUnreadable)) damaged += 1
          text += writer.row(cells)
          if (text.length < WRITE_CHARACTERS) return
          await write(text)
          text = ''
          world.output.progress(counted(rows, 'row'))
        })
        await write(text)
        if (failures.length > 0) throw incomplete(failures)
        await file?.finish()
      } catch (thrown) {
        const rest = await file?.abandon()
        if (rest !== undefined) world.output.note(`The rows so far are in ${rest}.`)
        throw thrown
      }
      // A column of texts would accept them as text when the file is imported.
      if (damaged > 0) {
        world.output.note(`Wrote the bytes of values that cannot be decoded in ${counted(damaged, 'row')}.`)
      }
      if (others > 0) world.output.note(`Skipped ${counted(others, 'pair')} without a valid row key.`)
      if (path === undefined) return exitStatus.ok
      const json = { table: shortName(table), rows, file: path }
      return printResult(world, options, json, () => `Saved ${counted(rows, 'row')} to ${printableLine(path)}.`)
    })
  },
}

const importCommand: Command = {
  details: `FILE is - for standard input. The first line of a CSV file names the columns; missing ones become NULL. An empty field is NULL,
and "" is the empty text. If some rows cannot be written, they are listed with their line numbers, the others are still written,
and the exit status is 1.

For a vector table, a CSV file has the columns id and vector, such as "[0.5, 1]", and any others as scalar values; or only
numbers. Columns named 0, 1, 2 and so on can replace vector. Each column gets one type: text, unless all its values have no
quotes and can be written back the same from another type. JSON lines are rows as for "put", or lists of numbers.
A .npy file has one vector in each row.`,
  options: [
    schemaOption,
    { name: 'format', placeholder: 'csv|json|npy', help: 'default: by the name of the file, or else csv' },
    { name: 'replace', help: 'replace existing rows with the same key (default: refuse the new ones)' },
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
    return withClient(world, options, isDry ? 'reads' : 'writes', async (client, { reader }) => {
      const search = [reader, name, options.text('schema'), world.signal] as const
      const table = (await findVectorTable(...search)) ?? (await findOwnTable(...search))
      if (options.flag('no-header') && (format !== 'csv' || !('indexId' in table))) {
        throw refused('--no-header needs a CSV file and a vector table')
      }
      const work = { replaces: options.flag('replace'), isDry }
      const lines = new RefusedLines(world.output)
      const codes = new Set<string>()
      const report = async ({ line, error }: RefusedRow) => {
        codes.add(error.code)
        const { code, message, details } = error.serialize()
        if (options.flag('json')) await world.output.write(jsonLine({ line, error: { code, message, details } }))
        else lines.add({ line, error })
      }
      const feed = {
        signal: world.signal,
        async onBatch({ accepted }: FeedProgress, found: readonly RefusedRow[]) {
          for (const row of found) await report(row)
          world.output.progress(counted(accepted, 'row'))
        },
      }
      let fed: FeedResult
      if ('indexId' in table) {
        fed = await feedBatches(vectorBatches(table, format, path, options, world), {
          ...feed,
          keyOf: ({ row }) => row?.id,
          write: (rows) => importVectors(client, table, rows, work),
        })
      } else {
        if (format === 'npy' || options.flag('first-id')) throw refused('.npy files and --first-id need a vector table')
        const fileTable = fileTableOf(table)
        fed = await feedBatches(inBatches(readRows(world.readParts(path), format, fileTable)), {
          ...feed,
          keyOf: (row) => fileRowKey(fileTable, row),
          write: (rows) => importRows(client, table, rows, work),
        })
      }
      lines.flush()
      const { accepted, refused: refusals } = fed
      if (fed.end !== 'finished') {
        const mayHaveMore = !isDry && fed.sentLine > fed.doneLine
        const least = mayHaveMore ? 'at least ' : ''
        if (accepted > 0 && !isDry) world.output.note(`Wrote ${least}${counted(accepted, 'row')} before this error.`)
        else if (mayHaveMore) world.output.note('Some rows may have been written before this error.')
        throw fed.end === 'failed' ? fed.error : new SandboxError('CANCELLED', 'The import was cancelled.')
      }
      if ('indexId' in table && codes.has('CLIENT_KEY_EXISTS') && !options.flag('json')) {
        world.output.note(
          'Use --replace to replace these vectors, or --first-id ID to give other ids to those without one.',
        )
      }
      const result = isDry ? { accepted } : { written: accepted }
      await printResult(world, options, { ...result, refused: refusals }, () => {
        const done = isDry ? `${counted(accepted, 'row')} can be written` : `Wrote ${counted(accepted, 'row')}`
        return `${done} to ${printableLine(shortName(table))}${refusals > 0 ? `, ${counted(refusals, 'row')} refused` : ''}.`
      })
      return refusals > 0 ? exitStatus.failed : exitStatus.ok
    })
  },
}

export const rowFileCommands = { export: exportCommand, import: importCommand }
