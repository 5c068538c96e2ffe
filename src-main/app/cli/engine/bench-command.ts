import { formatCount } from '#base/strings/number-format'
import { rawEngineNames } from '#database/model/raw-engine-names'
import { english, text } from '#locales/tools/workbench-text'
import { SIZE_FACTOR, type BenchReport } from '#tools/workbench/bench/common/bench-report'
import { benchTables, formatCell, shownRuns } from '#tools/workbench/bench/common/bench-table'
import { DEFAULT_BENCH_MS, DEFAULT_BENCH_ROWS, runBench } from '#tools/workbench/bench/run-bench'
import { findingInEnglish } from '#tools/workbench/run-events'
import { execOption, readEngineArgument, refuseUnusedSettings } from '../cluster/engine-option'
import { exitStatus, jsonLine, programCommand, reportInterruption } from '../command'
import { allowOption, engineCommand, parseNamedEngine, setOption } from './engine-command'
import { formatFinding } from './findings'

const WORKLOAD_WIDTH = 14
const CELL_WIDTH = 10

/** The `engine bench` command, which measures what a raw engine costs. */
export const benchCommand = engineCommand({
  details:
    `ENGINE is a raw engine, which stores bytes: the path of your module, such as ./my-engine.ts, or one of ${rawEngineNames.join(', ')}. The command runs the workloads of RocksDB's db_bench at two sizes, ten times apart, and checks every answer. ` +
    'It counts bytes and syncs, names the costs that grow with the database, and shows RocksDB and your previous result beside them.',
  exitStatusHelp:
    '0 measured, 1 a wrong answer, an error or a crash, 2 wrong usage, 3 your code does not load or needs --allow, 130 interrupted.',
  options: {
    ...execOption,
    rows: {
      placeholder: 'N',
      range: [100, 10_000_000],
      help: `the rows of the large database (default: ${DEFAULT_BENCH_ROWS})`,
    },
    time: {
      placeholder: 'SECONDS',
      range: [1, 1_000_000],
      help: `the time that the workloads share, for each of the two raw engines (default: ${DEFAULT_BENCH_MS / 1000})`,
    },
    ...setOption,
    ...allowOption,
    json: { help: 'print all figures as JSON' },
  },
  async run(options, context) {
    const { output, env } = context
    const engine = parseNamedEngine(readEngineArgument(options), options)
    refuseUnusedSettings(options, [engine.spec])
    const measuring = runBench({
      runner: context,
      clock: env.clock,
      userData: context.userData(),
      engine: engine.spec,
      rows: options.rows,
      timeMs: options.time && 1000 * options.time,
      onProgress: (doing) => output.progress(english(doing)),
    })
    const report = await reportInterruption(measuring, () => 'The benchmark was interrupted.')
    const { failure } = report
    if (options.json) await output.write(jsonLine(reportJson(report)))
    else if (failure === undefined) await output.write(formatReport(report))
    else {
      const testCommand = programCommand(context, `engine test ${engine.words}`)
      await output.write(`FAILED\n${formatFinding(failure)}\nLook for a short example:\n${testCommand}\n`)
    }
    return failure === undefined ? exitStatus.ok : exitStatus.failed
  },
})

const reportJson = ({ rocksdb, previous, growth, notes, failure, ...report }: BenchReport) => ({
  ...report,
  rocksdb: rocksdb ?? null,
  previous: previous ?? null,
  growth: growth.map((each) => ({ ...each, sentence: english(each.sentence) })),
  notes: notes.map(english),
  failure: failure === undefined ? null : findingInEnglish(failure),
})

function formatReport(report: BenchReport): string {
  const runs = shownRuns(report)
  const line = (label: string, cells: readonly string[], width = CELL_WIDTH) =>
    label.padEnd(WORKLOAD_WIDTH) + cells.map((cell) => ` ${cell}`.padStart(width)).join('')
  const names = runs.map((run) => (run === 'previous' ? 'previous result' : (report[run]?.name ?? '')))
  const sizes = [report.rows / SIZE_FACTOR, report.rows].map((rows) => formatCount(rows, 'en'))
  const unknown = english(text('bench.unknown'))
  const tables = benchTables(report).flatMap(({ metric, rows }) => [
    '',
    `${english(text(`bench.metric.${metric}`))}: ${english(text(`bench.unit.${metric}`))}`,
    ...rows.map(({ workload, cells }) => {
      const values = cells.flat().map((cell) => formatCell(metric, cell, 'en', unknown))
      return line(`  ${workload}`, values)
    }),
  ])
  const sizeHeadings = runs.flatMap(() => sizes)
  const previousAt = report.previous && `The previous result is from ${english(text.time(report.previous.atMs))}.`
  return [
    line('', names, 2 * CELL_WIDTH),
    line('rows', sizeHeadings),
    ...tables,
    '',
    'No answer was wrong.',
    ...(previousAt === undefined ? [] : [previousAt]),
    ...report.notes.map(english),
    ...report.growth.map(({ sentence }) => `Note: ${english(sentence)}`),
    '',
  ].join('\n')
}
