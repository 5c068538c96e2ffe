// Usage: npm run bench -- features [options]
// Times each feature through each of its interfaces, on a small and a large input, and checks every answer. It prints a
// Markdown table, and ends with status 1 if a job has failed. It needs Linux and about 15 minutes. Some jobs are compared
// with `etcd` and `etcdctl` on the PATH, and the screens need Chromium.
//
//   --only PATTERN  only the jobs whose "NAME: INTERFACE" matches this regular expression, as in 'export|count.*: command'
//   --list          print these names, and time nothing
//   --rows N        the rows of the large input; the small one has 1,000 (default: 200000)
//   --seed N        the seed from which the rows are drawn (default: 1)
//   --program DIR   time the program that is built in this folder (default: this one)
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { availableParallelism, loadavg, tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { findChromium } from '#test/support/find-chromium'
import { interfaces, type Attempt, type Input, type Job, type Peer, type Sample } from './job'
import { allJobs } from './jobs/all-jobs'
import { formatResult, formatTable, type Line, type Result } from './report'
import { Site } from './site'

const SMALL_ROWS = 1_000
const HUGE_FACTOR = 5
/** A job that is shorter than this is repeated for about as long. */
const REPEAT_MS = 1_000
const MAX_ROUNDS = 25

const inputsOf = (job: Job): readonly Input[] => job.inputs ?? ['small', 'large']
const nameOf = (line: Line) => `${line.job.name}: ${line.interface}`

export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      only: { type: 'string', default: '' },
      list: { type: 'boolean', default: false },
      rows: { type: 'string', default: '200000' },
      seed: { type: 'string', default: '1' },
      program: { type: 'string', default: '.' },
    },
  })
  const rows = Number(values.rows)
  const seed = Number(values.seed)
  const program = resolve(values.program)
  if (!Number.isInteger(rows) || rows < SMALL_ROWS) return refuse(`--rows needs a whole number from ${SMALL_ROWS}.`)
  if (!Number.isInteger(seed) || seed < 0) return refuse('--seed needs a whole number from 0.')
  if (!existsSync(join(program, 'out/renderer/index.html'))) return refuse(`Run "npm run build" in ${program} first.`)
  const etcdVersion = findEtcdVersion()
  const hasChromium = findChromium('full') !== undefined
  let pattern: RegExp
  try {
    pattern = new RegExp(values.only, 'i')
  } catch {
    return refuse('--only needs a regular expression.')
  }
  const lines = allJobs
    .flatMap((job) => linesOf(job, etcdVersion !== undefined))
    .filter((line) => pattern.test(nameOf(line)) && (hasChromium || line.interface !== 'screen'))
  if (lines.length === 0) return refuse('No job matches --only. --list prints their names.')
  if (values.list) {
    console.log(lines.map(nameOf).join('\n'))
    return 0
  }

  const setting = [
    `Node ${process.versions.node}, ${availableParallelism()} cores, load ${loadavg()[0]?.toFixed(1)} before the run, seed ${seed}.`,
    `The small input has ${SMALL_ROWS.toLocaleString('en')} rows, and the large one ${rows.toLocaleString('en')}.`,
    etcdVersion === undefined ? 'etcd is left out: etcd or etcdctl is not on the PATH.' : `etcd is ${etcdVersion}.`,
    ...(hasChromium ? [] : ['The screens are left out: there is no Chromium, and CHROMIUM_PATH names none.']),
  ].join(' ')
  console.error(setting)
  const startedMs = performance.now()
  const directory = enterTemporaryDirectory()
  const rowCounts = { small: SMALL_ROWS, large: rows, huge: HUGE_FACTOR * rows }
  for (const input of ['small', 'large', 'huge'] as const) {
    const due = lines.filter(({ job }) => inputsOf(job).includes(input))
    if (due.length > 0) await runInput(new Site(program, join(directory, input), seed, rowCounts[input]), input, due)
  }
  const minutes = ((performance.now() - startedMs) / 60_000).toFixed(1)
  console.log(`${setting} The run took ${minutes} minutes.\n\n${formatTable(lines)}`)
  const results = lines.flatMap((line) => [...line.results.values(), ...line.peers.map(({ result }) => result)])
  return results.includes('failed') ? 1 : 0
}

function refuse(reason: string): number {
  console.error(reason)
  return 2
}

function findEtcdVersion(): string | undefined {
  if (spawnSync('etcdctl', ['version']).status !== 0) return undefined
  return /etcd Version: (\S+)/.exec(String(spawnSync('etcd', ['--version']).stdout))?.[1]
}

function linesOf(job: Job, hasEtcd: boolean): Line[] {
  return interfaces
    .filter((each) => job[each] !== undefined)
    .map((each) => ({
      job,
      interface: each,
      results: new Map(),
      peers: (job.peers ?? [])
        .filter(({ peer, of }) => of.includes(each) && (hasEtcd || peer.needsEtcd !== true))
        .map(({ peer, aim }) => ({ peer, aim })),
    }))
}

/** Keeps the program away from the user's files and settings. The folder is removed at the end, also after Ctrl+C. */
function enterTemporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'bench-features-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }))
  process.once('SIGINT', () => process.exit(130))
  process.chdir(directory)
  process.env['XDG_CONFIG_HOME'] = join(directory, 'config')
  process.env['DINGO_SANDBOX_FIRST_SEED'] = '1'
  delete process.env['DINGO_SANDBOX_COORDINATORS']
  // With that variable, Node reads its certificates before it starts any program.
  delete process.env['NODE_EXTRA_CA_CERTS']
  return directory
}

async function runInput(site: Site, input: Input, lines: readonly Line[]): Promise<void> {
  const peerResults = new Map<Peer, Result>()
  try {
    for (const line of lines) {
      const isLast = inputsOf(line.job).at(-1) === input
      const rounds = isLast ? (line.job.rounds ?? 1) : 1
      line.results.set(input, await measure(site, `${input}: ${nameOf(line)}`, line.job[line.interface]!, rounds))
      for (const compared of isLast ? line.peers : []) {
        const { peer } = compared
        compared.result = peerResults.get(peer) ?? (await measure(site, `${input}: ${peer.name}`, peer.attempt, rounds))
        peerResults.set(peer, compared.result)
      }
    }
  } finally {
    await site.close()
  }
}

/** Returns the median of an odd number of attempts, and reports it on standard error. */
async function measure(site: Site, name: string, attempt: Attempt, minRounds: number): Promise<Result> {
  try {
    // The first attempt also prepares the site, so only its own time counts.
    const first = await attempt(site)
    const samples: Sample[] = [first]
    const endMs = performance.now() + REPEAT_MS - first.ms
    while (samples.length < minRounds || (performance.now() < endMs && samples.length < MAX_ROUNDS)) {
      samples.push(await attempt(site), await attempt(site))
    }
    const median = samples.toSorted((one, other) => one.ms - other.ms)[samples.length >> 1] ?? first
    console.error(`${name}: ${formatResult(median)}, median of ${new Set(samples).size}`)
    return median
  } catch (thrown) {
    console.error(`${name}: FAILED. ${thrown instanceof Error ? thrown.message : String(thrown)}`)
    return 'failed'
  }
}
