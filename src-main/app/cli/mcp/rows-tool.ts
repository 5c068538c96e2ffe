import { z } from 'zod'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import type { ExpiringPair } from '#database/model/expiring-pair'
import { english, text } from '#locales/app/text'
import { foldersOf } from '#tools/inspection/cluster-source'
import { checkListedRows, checkRead } from '#tools/inspection/comparison/check-read'
import { formatConditions, MAX_FILTER_LENGTH, parseConditions } from '#tools/inspection/filter/common/conditions'
import { stoppedFilterError } from '#tools/inspection/filter/row-filter'
import { TableFilter } from '#tools/inspection/filter/table-filter'
import { expectDefinition, rangesOfTables } from '#tools/inspection/tables/catalogue'
import { findTable } from '#tools/operations/find-table'
import { createRowWriter } from '#tools/row-files/common/write-rows'
import { fileTableOf, rowOfPair } from '#tools/row-files/row-files'
import { asLongJob, withClient } from '../connection'
import { incompleteResultError, readByRegion } from '../rows/pairs-by-region'
import { filterProgress, isRemote } from '../rows/where-option'
import { quoteUntrusted } from './format-tool-result'
import { defineTool, type McpSettings } from './mcp-tool'

const MAX_ROWS = 100
const MAX_ROW_LENGTH = 500

/** Creates the tool that finds rows by their values. The server has it only with `--rows`, because even a count reveals values. */
export const filterRowsTool = ({ options }: McpSettings) =>
  defineTool({
    name: 'filter_rows',
    title: 'Which rows have this value?',
    description:
      'Counts the rows of a table that meet conditions, and returns the first ones as JSON. It reads the whole table, unless a ' +
      'condition on the key narrows the range. A large table of a remote cluster needs one to end within the time limit.',
    input: {
      table: z.string().max(256).describe('NAME or SCHEMA.NAME, as overview lists it'),
      where: z
        .string()
        .max(MAX_FILTER_LENGTH)
        .describe(
          'Such as: city = "Ulm" and age >= 30. Operators: =, !=, <, <=, >, >=, contains, is null, is not null. ' +
            'A table without columns has key and value.',
        ),
      limit: z.int().min(0).max(MAX_ROWS).default(20).describe('How many of the matches to return'),
      readAll: z
        .boolean()
        .default(false)
        .describe('Read more than a million rows of a remote cluster. Ask the user before you set this.'),
    },
    source: 'cluster',
    run: ({ table: name, where, limit, readAll }, context) =>
      withClient(
        asLongJob(context, (reason) => context.output.progress(reason)),
        options,
        'reads',
        async (client, { reader }) => {
          const { signal, output } = context
          const table = await findTable(reader, name, undefined)
          expectDefinition(client, table)
          const conditions = parseConditions(where)
          const filter = new TableFilter(table, conditions)
          const pace = (await isRemote(client, options, signal)) ? 'gentle' : 'ahead'
          if (pace === 'gentle' && !readAll)
            filter.confirm = () =>
              Promise.reject(stoppedFilterError('To read them anyway, ask the user, and then set readAll.'))
          const ranges = filter.ranges(client)
          const required = rangesOfTables([table])
          const snapshot = client.open(ClusterSnapshot, 'copy', { ranges, required })
          const writer = createRowWriter('json', fileTableOf(table))
          const lineOf = (pair: ExpiringPair) =>
            quoteUntrusted(writer.row(rowOfPair(table, pair) ?? []).trimEnd(), MAX_ROW_LENGTH)
          const rows: string[] = []
          let matches = 0
          const readOptions = { snapshot, required, filter, pace, signal, onRegion: () => undefined } as const
          const failures = await readByRegion(client, await reader.catalogue(), ranges, readOptions, (page) => {
            for (const pair of page.slice(0, limit - rows.length)) rows.push(lineOf(pair))
            output.progress(filterProgress(filter, (matches += page.length)))
            return Promise.resolve()
          })
          if (failures.length > 0) throw incompleteResultError(failures)
          const check = foldersOf(client)
            ? await checkRead(client, snapshot, ranges, { names: await reader.catalogue(), signal })
            : await checkListedRows(client, snapshot, { signal })
          const { undecidedRows: count } = filter
          const notes = [...(check?.notes ?? []), ...(count > 0 ? [text('filter.undecided', { count })] : [])]
          const shown = rows.length < matches ? ` Only ${rows.length} shown.` : ''
          const asRead = matches === 0 ? [`The filter was read as: ${formatConditions(conditions)}`] : []
          return {
            lines: [
              ...notes.map((note) => english(note)),
              `${filterProgress(filter, matches)}.${shown}`,
              ...rows,
              ...asRead,
            ],
            next: [],
          }
        },
      ),
  })
