// Plans and creates the table for `table import --create`.
import { usageError } from '#app/options/parse-options'
import { SandboxError } from '#base/errors/sandbox-error'
import { printableLine } from '#base/strings/visible-text'
import { english } from '#locales/app/text'
import { fullName } from '#tools/operations/find-table'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import type { DialectOverrides } from '#tools/row-files/common/dialect'
import type { PeekableFile } from '#tools/row-files/common/file-text'
import { inferColumns } from '#tools/row-files/common/infer-columns'
import {
  describeHeader,
  plannedColumns,
  planTable,
  dryRunPlan,
  type TablePlan,
} from '#tools/row-files/common/table-plan'
import { printResult, withHint, type CommandContext } from '../command'
import { textTable } from '../output/format'
import { readTableOptions, createTable } from '../tables/new-table'
import { detectedDialectArguments } from './dialect-options'
import type { ImportOptions } from './file-options'
import { nullAdvice, RefusedRowPrinter } from './refused-row-printer'

/**
 * Infers a table from a file, prints it, and tries every row with it. With `--check`, it also lists the refused rows.
 *
 * @throws SandboxError INVALID_ARGUMENT if the file cannot be read as rows, or most of them would be refused
 */
export async function planNewTable(
  name: string,
  { file, given }: { readonly file: PeekableFile; readonly given: DialectOverrides | 'npy' },
  options: ImportOptions,
  context: CommandContext,
) {
  if (given === 'npy')
    throw usageError('--create cannot create a vector table.', 'First run: table create NAME --vector N.')
  const { output } = context
  const isJson = options.json
  const tableOptions = readTableOptions(name, options, output)
  if (!isJson) output.progress('Reading the file')
  const plan = planTable(await inferColumns(file, given), tableOptions)
  await printPlan(plan, options, context)
  if (!isJson) output.progress('Checking the rows')
  // Without --check, the import itself lists each row as JSON.
  const lines = new RefusedRowPrinter(output, isJson && options.check)
  const dryRun = await dryRunPlan(file, plan, {
    name,
    replaces: options.replace,
    isTransactional: tableOptions.namespace === 'x',
    nowMs: context.env.clock.wallTimeMs(),
    onRefused: (row) => lines.add(row),
  })
  output.progress(undefined)
  for (const note of dryRun.notes) output.note(printableLine(english(note)))
  if (!isJson && plan.dialect.skippedLines > 0 && !options.has('skip'))
    output.note('To choose how many lines are skipped, add --skip LINES.')
  if (!isJson && (options.check || dryRun.objection !== undefined)) lines.flush(options.null)
  if (dryRun.objection !== undefined) throw dryRun.objection
  return { description: { ...tableOptions, ...plannedColumns(plan) }, dialect: plan.dialect, counts: dryRun }
}

async function printPlan(plan: TablePlan, options: ImportOptions, context: CommandContext): Promise<void> {
  const { dialect, headerLine, columns, keyColumns } = plan
  const header = describeHeader(plan)
  const otherwise = dialect.hasHeader
    ? 'If it is a row, add --no-header.'
    : 'The first line looks like data. If it names the columns, add --header.'
  const isChosen = options.header || options['no-header']
  const footer = header === undefined ? '' : `\n${english(header)}${isChosen ? '' : ` ${otherwise}`}`
  const columnViews = columns.map(({ name, sqlType, remark }) => ({
    name,
    type: sqlType,
    keyPosition: keyColumns.includes(name) ? keyColumns.indexOf(name) : null,
    remark: remark && english(remark),
  }))
  const rows = columnViews.map(({ name, type, keyPosition, remark = '' }) => [
    name,
    type,
    keyPosition === null ? '' : `key ${keyPosition + 1}`,
    remark,
  ])
  await printResult(
    context,
    options,
    { columns: columnViews, dialect: { ...dialect, dayFirstByColumn: undefined }, headerLine },
    (width) => `${textTable(['COLUMN', 'TYPE', 'KEY', ''], rows, width)}\n${footer}`,
  )
  if (options.json) return
  if (columns.some(({ remark }) => remark?.id === 'rowFiles.remark.localTime')) {
    context.output.note('To choose a type, add --column "NAME:TYPE".')
  }
  const nullWordColumn = columns.find(({ remark }) => remark?.id === 'rowFiles.remark.nullWord')
  if (nullWordColumn !== undefined)
    context.output.note(nullAdvice(english(nullWordColumn.remark?.parameters['word'] ?? ''), options.null))
}

/** Creates the table of {@link planNewTable}, and waits until it can be used. @throws the errors of `table create` */
export async function createPlannedTable(
  cluster: OperatedCluster,
  { description, dialect }: Awaited<ReturnType<typeof planNewTable>>,
  options: ImportOptions,
  context: CommandContext,
): Promise<void> {
  try {
    const table = await createTable(cluster, description, options, context)
    if (!options.json) await context.output.write(`Created table ${printableLine(fullName(table))}.\n`)
  } catch (thrown) {
    if (!SandboxError.is(thrown) || thrown.details['name'] !== 'ETABLE_EXISTS') throw thrown
    const needed = detectedDialectArguments(dialect, options).join(' ')
    throw withHint(thrown, `To add the rows to it, omit --create${needed === '' ? '' : `, and add ${needed}`}.`)
  }
}
