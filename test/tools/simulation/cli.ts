// Usage: npm run sim -- [options]
// Simulates a Raft group with faults for each seed, and checks the rules of Raft: see src-main/tools/simulation/README.md.
//
//   --cluster    simulate whole clusters instead of a single Raft group
//   --seeds N    number of seeds to run (default 20)
//   --seed S     first seed (default 1), or the only one without --seeds
//   --events E   clock events with faults per seed (default 20000)
//   --twice K    run the first K seeds a second time, and compare the courses
//   --nodes K    number of machines of a Raft group, 3 to 7 (default: drawn from the seed)
//   --trace      print one line per event
//   --json       print each report as a line of JSON
//
// An interrupted command continues where it stopped, as long as the code is the same.
import { createHash } from 'node:crypto'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { addCoverage, formatCoverage, noCoverage, type Coverage } from '#tools/simulation/cluster/coverage'
import { runSeed, runSeeds, type SeedReport, type SeedRequest } from './seed-runner'
import { EVENTS_FOR_USUAL_PLACES, usualPlaces } from './usual-places'

export interface CliOptions {
  readonly isCluster: boolean
  readonly firstSeed: number
  readonly seeds: number
  readonly events: number
  readonly twice: number
  readonly nodes: number | undefined
  readonly trace: boolean
  readonly json: boolean
}

/** Of all commands with the same options, until one reaches the end. */
export interface Results {
  /** The hash of this program. */
  readonly code: string
  /** Every earlier seed is done. */
  nextSeed: number
  /** Done, and not before {@link nextSeed}. */
  readonly doneAhead: number[]
  seeds: number
  events: number
  virtualMs: number
  elapsedMs: number
  readonly findings: string[]
  coverage: Coverage
  /** Trace hashes of the seeds that run twice. */
  readonly hashes: Record<number, string>
}

/**
 * `npm run sim`: simulates a Raft group or a cluster for each seed and prints the results.
 *
 * @returns 0 without violations, 1 with a violation or different courses, 2 for wrong arguments
 */
export async function main(args: readonly string[]): Promise<number> {
  const options = parseOptions(args)
  if (options === undefined) {
    console.error('An option has a wrong value. See --help.')
    return 2
  }
  if (options.trace) {
    const report = await runSeed(requestOf(options, options.firstSeed), console.log)
    console.log(findingOf(report, options) ?? `trace hash ${report.traceHash}`)
    return report.violation === undefined ? 0 : 1
  }
  const path = resultsPath(options)
  const code = createHash('sha256')
    .update(await readFile(fileURLToPath(import.meta.url)))
    .digest('hex')
  const results = (await readResults(path, code)) ?? noResults(code, options.firstSeed)
  let sinceMs = performance.now()
  for await (const report of runSeeds(requests(options, results))) {
    const finding = findingOf(report, options) ?? differenceOf(report, results, options)
    if (options.json) console.log(JSON.stringify(report))
    else if (finding !== undefined) console.log(finding)
    add(results, report, finding)
    results.elapsedMs += performance.now() - sinceMs
    sinceMs = performance.now()
    await writeResults(path, results)
  }
  for (const finding of missedPlacesOf(options, results)) {
    console.log(finding)
    results.findings.push(finding)
  }
  await rm(path, { force: true })
  if (!options.json) console.log(summaryOf(results))
  return results.findings.length > 0 ? 1 : 0
}

/** A command with more seeds continues where one with fewer has stopped. */
export function resultsPath({ isCluster, firstSeed, events, nodes, twice }: CliOptions): string {
  const group = isCluster ? 'cluster' : `group-of-${nodes ?? 'any'}`
  return join('test-results', `simulation-${group}-${[firstSeed, events, twice].join('-')}.json`)
}

function* requests(options: CliOptions, { nextSeed, doneAhead }: Results): Generator<SeedRequest> {
  const end = options.firstSeed + options.seeds
  const done = new Set(doneAhead)
  for (let seed = nextSeed; seed < end; seed += 1) if (!done.has(seed)) yield requestOf(options, seed)
  // At the end, when each thread has run other seeds before.
  for (let seed = options.firstSeed; seed < options.firstSeed + options.twice; seed += 1) yield requestOf(options, seed)
}

const requestOf = ({ isCluster, events, nodes }: CliOptions, seed: number): SeedRequest => ({
  isCluster,
  events,
  nodes,
  seed,
})

function parseOptions(args: readonly string[]): CliOptions | undefined {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        cluster: { type: 'boolean', default: false },
        seeds: { type: 'string' },
        seed: { type: 'string' },
        events: { type: 'string', default: '20000' },
        twice: { type: 'string', default: '0' },
        nodes: { type: 'string' },
        trace: { type: 'boolean', default: false },
        json: { type: 'boolean', default: false },
      },
    })
    const options: CliOptions = {
      isCluster: values.cluster,
      firstSeed: Number(values.seed ?? 1),
      seeds: Number(values.seeds ?? (values.seed === undefined ? 20 : 1)),
      events: Number(values.events),
      twice: Number(values.twice),
      nodes: values.nodes === undefined ? undefined : Number(values.nodes),
      trace: values.trace,
      json: values.json,
    }
    const counts = [options.seeds, options.events, options.nodes ?? 3, options.twice + 1]
    const areCounts = counts.every((count) => Number.isSafeInteger(count) && count > 0)
    return areCounts && options.twice <= options.seeds && Number.isSafeInteger(options.firstSeed) ? options : undefined
  } catch (error) {
    console.error(error instanceof Error ? error.message : String(error))
    return undefined
  }
}

function findingOf({ seed, violation }: SeedReport, { isCluster, events, nodes }: CliOptions): string | undefined {
  if (violation === undefined) return undefined
  const more = `${isCluster ? ' --cluster' : ''}${nodes === undefined ? '' : ` --nodes ${nodes}`}`
  return [
    `seed ${seed} violates ${violation.check} at event ${violation.event}:`,
    `  ${violation.message}`,
    `  replay: npm run sim --${more} --seed ${seed} --events ${events} --trace`,
  ].join('\n')
}

/** Of a search that is long enough to reach them. */
export function missedPlacesOf(
  { isCluster, seeds, events }: Pick<CliOptions, 'isCluster' | 'seeds' | 'events'>,
  { coverage }: Pick<Results, 'coverage'>,
): readonly string[] {
  if (!isCluster || seeds * events < EVENTS_FOR_USUAL_PLACES) return []
  const missed = usualPlaces.filter((place) => coverage.places[place] === undefined)
  return missed.map((place) => `no seed has reached a usual place: ${place} (test/tools/simulation/usual-places.ts)`)
}

/** Compares the second run of a seed with the first. */
export function differenceOf(
  { seed, traceHash }: Pick<SeedReport, 'seed' | 'traceHash'>,
  { hashes }: Results,
  { firstSeed, twice }: Pick<CliOptions, 'firstSeed' | 'twice'>,
): string | undefined {
  if (seed >= firstSeed + twice) return undefined
  const first = hashes[seed]
  hashes[seed] = traceHash
  return first === undefined || first === traceHash
    ? undefined
    : `seed ${seed} took two courses: ${first} and ${traceHash}`
}

export const noResults = (code: string, firstSeed: number): Results => ({
  code,
  nextSeed: firstSeed,
  doneAhead: [],
  seeds: 0,
  events: 0,
  virtualMs: 0,
  elapsedMs: 0,
  findings: [],
  coverage: noCoverage,
  hashes: {},
})

function add(
  results: Results,
  { seed, events, virtualMs, coverage = noCoverage }: SeedReport,
  finding: string | undefined,
): void {
  results.seeds += 1
  results.events += events
  results.virtualMs += virtualMs
  results.coverage = addCoverage(results.coverage, coverage)
  if (finding !== undefined) results.findings.push(finding)
  if (seed >= results.nextSeed) results.doneAhead.push(seed)
  for (
    let at = results.doneAhead.indexOf(results.nextSeed);
    at >= 0;
    at = results.doneAhead.indexOf(results.nextSeed)
  ) {
    results.doneAhead.splice(at, 1)
    results.nextSeed += 1
  }
}

async function readResults(path: string, code: string): Promise<Results | undefined> {
  try {
    const results = JSON.parse(await readFile(path, 'utf8')) as Results
    if (results.code !== code) return undefined
    console.error(`Continues after ${results.seeds} runs.`)
    return results
  } catch {
    // Nothing was interrupted.
    return undefined
  }
}

async function writeResults(path: string, results: Results): Promise<void> {
  await mkdir(dirname(path), { recursive: true })
  await writeFile(path, JSON.stringify(results))
}

function summaryOf({ seeds, events, virtualMs, elapsedMs, findings, coverage }: Results): string {
  return [
    // Only clusters report what they reach.
    ...(Object.keys(coverage.places).length === 0 ? [] : formatCoverage(coverage)),
    `${seeds} runs, ${events} events, ${(virtualMs / 3_600_000).toFixed(2)} virtual hours, ${findings.length} findings`,
    `${(elapsedMs / 1000).toFixed(1)} s, ${Math.round((events / elapsedMs) * 1000).toLocaleString('en')} events a second`,
  ].join('\n')
}
