// Usage: npm run bench -- window [options]
// Measures the start of the window and its idle cost. Needs a display.
//
//   --rounds N        repetitions
//   --idle-seconds N  how long to watch the idle program
//   --json            print JSON instead of text
//
// Instead, one of these, in Chromium:
//   --grid            frame times while scrolling 100,000 regions
//   --wide            the time of one scroll on Data, with 8 and with 501 columns
//   --interactions    the time from key or click to paint
//   --changes         the time from a change of the cluster to its picture
//   --lab             frames while the cursor is dragged through a run
//   --regions N       frames of the screens of a distant cluster; its steps are written for 100000 regions
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { chromiumArgs } from '#test/window/support/chromium'
import { temporaryDirectory } from '#test/window/support/temporary-directory'
import { measureChanges } from './changes'
import { makeClusterOfRegions } from './cluster-of-regions'
import { measureGridScroll } from './grid-scroll'
import { measureInteractions } from './interactions'
import { measureLargeCluster } from './large-cluster'
import { measureScrubbing } from './scrub'
import { measureWideTable } from './wide-table'

/** Benchmarks run in the project's folder, and this file is bundled. */
const hookPath = join(process.cwd(), 'test/bench/window/report-interactive.cjs')
const REGIONS = 30
const INTERACTION_ROUNDS = 60
const CHANGE_ROUNDS = 20

/** In ms since the process started. */
interface Start {
  readonly interactiveMs: number
  /** Undefined without a cluster. */
  readonly clusterMs: number | undefined
  /** Percent of one core and resident memory by process; empty unless requested. */
  readonly idle: ReadonlyArray<{ readonly process: string; readonly percent: number; readonly megabytes: number }>
}

/**
 * Measures the time from process start to the first complete screen, without a cluster and with one of 30 regions, and
 * the idle cost. Needs a built program and a display.
 *
 * @returns the exit status
 */
export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string' },
      'idle-seconds': { type: 'string' },
      json: { type: 'boolean' },
      wide: { type: 'boolean' },
      grid: { type: 'boolean' },
      interactions: { type: 'boolean' },
      changes: { type: 'boolean' },
      lab: { type: 'boolean' },
      regions: { type: 'string' },
    },
  })
  const rounds = Number(values.rounds ?? 7)
  const idleMs = Number(values['idle-seconds'] ?? 10) * 1000
  const regions = Number(values.regions ?? 0)
  if (!Number.isInteger(rounds) || rounds < 1 || !(idleMs > 0) || !Number.isInteger(regions) || regions < 0) {
    console.error('An option has a wrong value. See --help.')
    return 2
  }
  const measureInChromium = [
    values.grid && measureGridScroll,
    values.wide && measureWideTable,
    values.interactions && (() => measureInteractions(INTERACTION_ROUNDS)),
    values.changes && (() => measureChanges(CHANGE_ROUNDS)),
    values.lab && measureScrubbing,
    regions > 0 && (() => measureLargeCluster(regions)),
  ].find(Boolean)
  if (measureInChromium) {
    const report = await measureInChromium()
    if (values.json) console.log(JSON.stringify(report))
    else console.table(report)
    return 0
  }
  const npmStart = [process.execPath, join(process.cwd(), 'src-main/app/launcher/start.mjs')]
  const path = electronOf(npmStart)
  if (path === null) {
    console.error('There is no Electron that can be started; see why with: npm start -- --print-runtime')
    return 1
  }
  process.env['ELECTRON_EXEC_PATH'] = path
  const electron = [path, ...chromiumArgs(), process.cwd()]
  const fresh = temporaryDirectory()
  const withRegions = temporaryDirectory()
  try {
    await makeClusterOfRegions(withRegions.path, REGIONS)
    const report = {
      'electron without a cluster': await measure([...electron, '--no-cluster'], fresh.path, rounds, {}),
      'npm start without a cluster': await measure([...npmStart, '--no-cluster'], fresh.path, rounds, {}),
      [`electron with ${REGIONS} regions`]: await measure(electron, withRegions.path, rounds, {
        BENCH_AWAITS_CLUSTER: '1',
      }),
    }
    const settings = { BENCH_AWAITS_CLUSTER: '1', BENCH_IDLE_MS: String(idleMs) }
    const { idle } = await timeStart(electron, withRegions.path, settings)
    if (values.json) console.log(JSON.stringify({ starts: report, idle }))
    else print(report, idle)
  } finally {
    fresh.remove()
    withRegions.remove()
  }
  return 0
}

/** Null if the command starts no Electron. */
function electronOf([command = '', ...args]: readonly string[]): string | null {
  const { stdout } = spawnSync(command, [...args, '--print-runtime'], { encoding: 'utf8' })
  return stdout === '' ? null : (JSON.parse(stdout) as { path: string | null }).path
}

interface Measured {
  readonly interactiveMs: readonly number[]
  readonly clusterMs: readonly number[]
}

async function measure(
  command: readonly string[],
  userData: string,
  rounds: number,
  settings: Readonly<Record<string, string>>,
): Promise<Measured> {
  // The first start fills the operating system's caches.
  await timeStart(command, userData, settings)
  const starts: Start[] = []
  for (let round = 0; round < rounds; round++) starts.push(await timeStart(command, userData, settings))
  return {
    interactiveMs: starts.map(({ interactiveMs }) => interactiveMs),
    clusterMs: starts.flatMap(({ clusterMs }) => clusterMs ?? []),
  }
}

function print(report: Readonly<Record<string, Measured>>, idle: Start['idle']): void {
  for (const [name, { interactiveMs, clusterMs }] of Object.entries(report)) {
    console.log(`${name}: interactive after ${spread(interactiveMs)}`)
    if (clusterMs.length > 0) console.log(`${name}: the cluster serves after ${spread(clusterMs)}`)
  }
  const total = idle.reduce((sum, { percent }) => sum + percent, 0)
  console.log(`idle: ${total.toFixed(1)} % of a core in all`)
  for (const { process, percent, megabytes } of idle) {
    console.log(`  ${process}: ${percent.toFixed(1)} % of a core, ${megabytes} MB resident`)
  }
}

const spread = (runsMs: readonly number[]) => `${median(runsMs)} ms (median of ${runsMs.join(', ')})`

async function timeStart(
  [command = '', ...args]: readonly string[],
  userData: string,
  settings: Readonly<Record<string, string>>,
): Promise<Start> {
  const startedAtMs = Date.now()
  const child = spawn(command, [...args, `--user-data-dir=${userData}`], {
    env: { ...process.env, ...settings, NODE_OPTIONS: `--require ${hookPath}` },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()))
  await once(child, 'close')
  const since = (pattern: RegExp) => {
    const atMs = pattern.exec(output)?.[1]
    return atMs === undefined ? undefined : Math.round(Number(atMs) - startedAtMs)
  }
  const interactiveMs = since(/interactive at ([\d.]+)/)
  if (interactiveMs === undefined) throw new Error(`The program ended before it was interactive:\n${output}`)
  return {
    interactiveMs,
    clusterMs: since(/cluster at ([\d.]+)/),
    idle: [...output.matchAll(/^idle (\S+) ([\d.e-]+) (\d+)$/gm)].map(([, process = '', percent, megabytes]) => ({
      process,
      percent: Number(percent),
      megabytes: Number(megabytes),
    })),
  }
}

function median(numbers: readonly number[]): number {
  const sorted = [...numbers].sort((a, b) => a - b)
  return sorted[Math.floor(sorted.length / 2)] ?? NaN
}
