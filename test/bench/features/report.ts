import type { Input, Interface, Job, Peer, Sample } from './job'

export type Result = Sample | 'failed'

/** A job through one interface. */
export interface Line {
  readonly job: Job
  readonly interface: Interface
  readonly results: Map<Input, Result>
  readonly peers: ReadonlyArray<{ readonly peer: Peer; readonly aim: number | undefined; result?: Result }>
}

const HEADINGS = ['job', 'interface', 'small', 'large', 'peak MiB', 'peer', 'ratio', 'aim']

const twoDigits = (value: number) => (value < 10 ? value.toPrecision(2) : value.toFixed(0))

export function formatResult(result: Result | undefined): string {
  if (result === undefined) return ''
  if (result === 'failed') return '**failed**'
  return result.ms < 999.5 ? `${twoDigits(result.ms)} ms` : `${(result.ms / 1_000).toFixed(1)} s`
}

/** A line with a second peer gets a second row. */
function rowsOf({ job, interface: through, results, peers }: Line): string[][] {
  const last = [...results.values()].at(-1)
  const sample = last === 'failed' ? undefined : last
  const [first = ['', '', ''], ...others] = peers.map(({ peer, aim, result }) => [
    `${peer.name}: ${formatResult(result)}`,
    sample !== undefined && typeof result === 'object' ? twoDigits(sample.ms / result.ms) : '',
    String(aim ?? ''),
  ])
  const times = [results.get('small'), results.get('large') ?? results.get('huge')].map(formatResult)
  return [
    [job.name, through, ...times, String(sample?.peakMiB ?? ''), ...first],
    ...others.map((cells) => ['', '', '', '', '', ...cells]),
  ]
}

/** Returns a Markdown table. It names a job only in its first row. */
export function formatTable(lines: readonly Line[]): string {
  const body = lines.flatMap((line, index) =>
    rowsOf(line).map(([name = '', ...cells]) => [lines[index - 1]?.job === line.job ? '' : name, ...cells]),
  )
  const widths = HEADINGS.map((heading, at) => Math.max(heading.length, ...body.map((row) => row[at]?.length ?? 0)))
  return [HEADINGS, widths.map((width) => '-'.repeat(width)), ...body]
    .map((row) => `| ${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' | ')} |`)
    .join('\n')
}
