// The words and the files with which `simulate` reports its outcome.

import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { SandboxError } from '#base/errors/sandbox-error'
import { pluralize } from '#base/strings/pluralize'
import { english } from '#locales/tools/text'
import { describeAction } from '#tools/lab/story/action-sentences'
import type { SimulationSummary } from '#tools/library-api/simulate-types'
import { MessageFault, type ApplicationCall } from '#tools/simulation/application/call-records'
import type { SeedResult } from '#tools/simulation/application/run-seed'
import type { SearchOutcome } from '#tools/simulation/application/search-seeds'
import { formatRun, parseRun } from '#tools/simulation/cluster/run-file'
import { formatCall } from '#tools/simulation/common/application-calls'

/** The folder of the saved failures, in the working directory. */
const FOLDER = 'simulation-failures'
const MAX_LISTED_LINES = 10

type Failed = Extract<SearchOutcome, { kind: 'failed' }>

/** The paths of the user's engines, which the Lab needs again. */
interface EnginePaths {
  readonly engine: string | undefined
  readonly addedEngines: readonly string[]
}

/** Returns the start of the names of a test file's failures. It needs no quotation marks in a shell. */
const prefixOf = (site: string): string => `${site.replace(/:\d+$/, '').replace(/[^\p{L}\p{N}._-]/gu, '_')}-seed-`

/** Returns the seeds with which a test of this file has failed. @throws SandboxError DISK_IO */
export async function readSavedSeeds(site: string): Promise<readonly number[]> {
  const prefix = prefixOf(site)
  const names = await readdir(FOLDER).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT') return []
    const message = `The saved failures in ${FOLDER} cannot be read: ${cause.message}. Repair or remove that folder.`
    throw new SandboxError('DISK_IO', message, { cause })
  })
  const seeds = names.flatMap(
    (name) => (name.startsWith(prefix) && /^(\d{1,10})-\w+\.lab$/.exec(name.slice(prefix.length))?.[1]) || [],
  )
  return [...new Set(seeds.map(Number))].toSorted((one, other) => one - other)
}

/**
 * Returns the summary of a search that has passed, and saves the run of one that has failed.
 * @throws SandboxError SIMULATION_FAILED, SIMULATION_STUCK, SIMULATION_NOT_REPEATABLE
 */
export async function reportOutcome(
  outcome: SearchOutcome,
  site: string,
  engines: EnginePaths,
): Promise<SimulationSummary> {
  if (outcome.kind === 'passed') {
    const { seeds, calls, faults, unknownOutcomes } = outcome.totals
    const counts = `${pluralize(calls, 'call')} and ${pluralize(faults, 'fault')}`
    const unknown = `${pluralize(unknownOutcomes, 'call')} had an unknown outcome`
    return {
      ...outcome.totals,
      message: `${site}: ${pluralize(seeds, 'seed')} passed, with ${counts}; ${unknown}.`,
    }
  }
  const { seed } = outcome
  if (outcome.kind === 'differs') {
    const advice = 'Keep no state between runs, and take randomness from Math.random or crypto.randomUUID.'
    const message = `The function depends on the outside world: seed ${seed} ran twice, and ${describeDifference(...outcome.results)}. ${advice}`
    throw new SandboxError('SIMULATION_NOT_REPEATABLE', message, { details: { seed } })
  }
  const { failure, faults } = outcome.result
  const { file, sentence } = await saveRun(outcome, site, engines)
  const reason = `${failure?.kind === 'cluster' ? 'A check of the cluster has found: ' : ''}${failure?.message ?? ''}`
  const lines = [
    `Seed ${seed} fails: ${reason}${/[.!?…]$/.test(reason) ? '' : '.'} ${describeNeed(outcome)}`.trimEnd(),
    ...describeFaults(outcome.result).map((line) => `  ${line}`),
    `Repeat it with firstSeed: ${seed}. ${sentence}`,
  ]
  const isStuck = failure?.kind === 'stuck' || failure?.kind === 'endless'
  throw new SandboxError(isStuck ? 'SIMULATION_STUCK' : 'SIMULATION_FAILED', lines.join('\n'), {
    details: { seed, faults: outcome.faultCount, neededFaults: faults.length, ...(file !== undefined && { file }) },
  })
}

function describeNeed({ faultCount, result, isMinimal }: Failed): string {
  const needed = result.faults.length
  if (faultCount === 0) return ''
  const all = `Of its ${pluralize(faultCount, 'fault')}`
  if (needed === 0) return `${all}, none is needed.`
  if (!isMinimal) return `${all}, these are enough:`
  if (needed === faultCount) return needed === 1 ? 'It needs its one fault:' : `It needs all of its ${needed} faults:`
  return `${all}, ${needed === 1 ? 'one is' : `${needed} are`} needed:`
}

/** Lists the faults with the calls that they have met, and then any other calls whose outcome is unknown. */
function describeFaults({ run, faults, responses, calls }: SeedResult): readonly string[] {
  const noLeaders = { named: new Map<string, number>(), only: 0 }
  const unnamed = new Set(calls.filter((call) => call.isOutcomeUnknown))
  const describe = ({ statement }: ApplicationCall) => `${formatCall(statement)} (${statement.site})`
  const lines = faults.map(({ action }) => {
    const response = responses.get(action)
    const sentence = english(describeAction(action, noLeaders, response))
    const event = run.actions.find((each) => each.action === action)?.event ?? 0
    const inFlight = calls.filter(({ askedAt, endedAt = Infinity }) => askedAt <= event && event < endedAt)
    const known = response instanceof MessageFault ? response.call : undefined
    const call = known ?? inFlight.find((each) => each.isOutcomeUnknown) ?? inFlight[0]
    if (call === undefined) return sentence
    const isUnknown = unnamed.delete(call)
    if (known !== undefined) return sentence
    const others = isUnknown || inFlight.length === 1 ? '' : `, with ${pluralize(inFlight.length - 1, 'other call')}`
    return `${sentence} ${describe(call)} is in flight${isUnknown ? ', and its outcome is unknown' : others}.`
  })
  for (const call of unnamed) lines.push(`The outcome of ${describe(call)} is unknown.`)
  for (const call of calls) {
    const { target, method, args } = call.statement
    if (target === 'cluster') lines.push(`The test itself calls ${describe(call)}.`)
    const [, engine] = (method === 'createTable' && /"engine":"(rocks|memory)"/i.exec(args)) || []
    if (engine !== undefined && faults.some(({ action }) => /^(kill|power-loss) /.test(action.form)))
      lines.push(`${describe(call)} makes a table without replicas, which can lose rows in such a fault.`)
  }
  const more = lines.length > MAX_LISTED_LINES ? [`… and ${lines.length - MAX_LISTED_LINES} more.`] : []
  return [...lines.slice(0, MAX_LISTED_LINES), ...more]
}

function describeDifference(one: SeedResult, other: SeedResult): string {
  const describe = ({ calls, failure }: SeedResult, index: number) => {
    const { statement } = calls[index] ?? {}
    if (statement !== undefined) return `called ${formatCall(statement)} at ${statement.site}`
    return failure === undefined ? 'passed' : `failed with "${failure.message}"`
  }
  const statementAt = ({ calls }: SeedResult, index: number) => JSON.stringify(calls[index]?.statement)
  const differing = one.calls.findIndex((_, index) => statementAt(one, index) !== statementAt(other, index))
  const [first, second] = [one, other].map((result) => describe(result, differing < 0 ? one.calls.length : differing))
  return first === second
    ? 'its calls had other times or long values'
    : `it ${first} the first time, but ${second} the second time`
}

/** Saves a run for the Lab. A failure is reported even if that is not possible. */
async function saveRun({ seed, result }: Failed, site: string, { engine, addedEngines }: EnginePaths) {
  const { run } = result
  const file = `${FOLDER}/${prefixOf(site)}${seed}-${run.end?.traceHash.slice(0, 4) ?? ''}.lab`
  let text = formatRun(run)
  const quote = (path: string) => (/^[\w./:-]+$/.test(path) ? path : `"${path}"`)
  const options = [
    ...(run.settings.rawEngine === undefined || engine === undefined ? [] : [` --engine ${quote(engine)}`]),
    ...addedEngines.map((path) => ` --add-engine ${quote(path)}`),
  ]
  let sentence = `Watch it: npx dingo-sandbox lab open ${file}${options.join('')}`
  try {
    parseRun(text)
  } catch {
    // The next simulation still begins with this seed.
    text = formatRun({ settings: run.settings, actions: [], notes: [], branches: [] })
    sentence = 'The Lab cannot open so long a run.'
  }
  try {
    await mkdir(FOLDER, { recursive: true })
    await writeFile(file, text)
    return { file, sentence }
  } catch (thrown) {
    return { file: undefined, sentence: `It could not be saved: ${SandboxError.from(thrown).message}` }
  }
}
