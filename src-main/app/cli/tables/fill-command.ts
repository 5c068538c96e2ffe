import { usageError } from '#app/options/parse-options'
import { pluralize } from '#base/strings/pluralize'
import { findWritableTable } from '#tools/operations/find-table'
import { putRow } from '#tools/operations/rows'
import { defineCommand, printResult } from '../command'
import { asLongJob, withClient } from '../connection'
import { schemaOption, writingOptions } from '../options'

const DEFAULT_ROWS = 3_000

/** The `table fill` command, which writes numbered rows to put the cluster under load. */
export const fillCommand = defineCommand({
  details: `The table must have plain keys and values, as after "table create NAME". The keys are fill-000000001, fill-000000002 and so on;
existing rows with these keys are replaced. Each row is a request of its own, so with one client, it is usually one write of each raw engine.`,
  options: {
    rows: { placeholder: 'N', range: [1, 999_999_999], help: `number of rows (default: ${DEFAULT_ROWS})` },
    clients: { placeholder: 'N', range: [1, 1_000], help: 'number of requests in flight (default: 1)' },
    ...schemaOption,
    ...writingOptions,
  },
  async run(options, context) {
    const [name = ''] = options.expectPositionals('NAME')
    const rows = options.rows ?? DEFAULT_ROWS
    const clientCount = options.clients ?? 1
    const { signal, output } = context
    return withClient(asLongJob(context), options, 'writes', async (_client, { cluster }) => {
      const table = await findWritableTable(cluster, name, options.schema)
      if (table.rows !== undefined || table.vectors !== undefined) {
        throw usageError(`The table ${name} has columns or vectors.`, 'Create one without them: "table create NAME".')
      }
      let startedRowCount = 0
      const writeRows = async () => {
        while (startedRowCount < rows) {
          const rowNumber = String(++startedRowCount)
          if (startedRowCount % 100 === 0) output.progress(`Writing row ${rowNumber} of ${rows}`)
          const keys = [Buffer.from(`fill-${rowNumber.padStart(9, '0')}`)]
          await putRow(cluster, { table, keys }, Buffer.from(`value ${rowNumber}`), { signal })
        }
      }
      // After a failure, the other clients stop, too.
      await Promise.all(Array.from({ length: clientCount }, writeRows)).finally(() => (startedRowCount = rows))
      return printResult(context, options, { table: name, rows }, () => `Wrote ${pluralize(rows, 'row')} to ${name}.`)
    })
  },
})
