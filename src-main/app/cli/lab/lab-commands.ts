import { resolve } from 'node:path'
import { checkAddedEngines } from '#app/options/engine-layers'
import { MAX_INTEGER, type OptionTable } from '#app/options/option-table'
import { usageError, type Options, type ParsedOptions } from '#app/options/parse-options'
import { exactTextOfFile } from '#app/session/common/file-kind'
import { coveragePoints } from '#base/coverage-points'
import { pluralize } from '#base/strings/pluralize'
import { printableLine } from '#base/strings/visible-text'
import { ownNodeNames } from '#database/model/node-names'
import { isText, mapParameters, plainParameter, type TextValue } from '#locales/text'
import { isLabLink, parseLinkAddress, parseLabLink, runNotInLinkError } from '#tools/lab/common/links'
import { storyLines } from '#tools/lab/story-lines'
import { addCoverage, formatCoverage, noCoverage, type Coverage } from '#tools/simulation/cluster/coverage'
import { focuses } from '#tools/simulation/cluster/draw/draw-focus'
import { loadSimulatedEngines } from '#tools/simulation/cluster/load-simulated-engines'
import { plantedBugs, type PlantedBugName } from '#tools/simulation/cluster/planted-bugs'
import { EVENTS_WITHOUT_CONSENT, type ReplayOptions } from '#tools/simulation/cluster/replay'
import { formatRun, parseRun, type SimulationRun } from '#tools/simulation/cluster/run-file'
import { replayDeadlineMs } from '#tools/simulation/cluster/shrink-attempt'
import {
  programVersion,
  replayRun,
  type ClusterReport,
  type ReplayReport,
} from '#tools/simulation/cluster/simulate-cluster'
import { modulesOfRun, type EngineChoice } from '#tools/simulation/cluster/simulated-engines'
import { describeApplyResult } from '#tools/simulation/common/rules'
import { parseEngineSettings, parseRawEngine } from '../cluster/engine-option'
import {
  defineCommand,
  exitStatus,
  exitStatusOf,
  formatError,
  jsonLine,
  printResult,
  reportInterruption,
  type Command,
  type CommandContext,
} from '../command'
import { jsonOption } from '../options'
import { DEFAULT_EVENTS, searchSeeds } from './search-seeds'
import { shrinkInThreads } from './shrink-in-threads'

const bugNames = Object.keys(plantedBugs) as readonly PlantedBugName[]
const DEFAULT_SEEDS = 100
type RunResult = Omit<ClusterReport, 'run'>

const limitOption = {
  'max-events': {
    placeholder: 'N',
    range: [1, MAX_INTEGER],
    help: `give up if the run has more events (default: ${EVENTS_WITHOUT_CONSENT})`,
  },
} as const satisfies OptionTable

const engineOptions = {
  engine: {
    placeholder: 'MODULE',
    help: 'your own raw engine, which stores bytes, if the run names it; it runs with your permissions',
  },
  'add-engine': {
    placeholder: 'MODULE',
    repeatable: true,
    help: 'an Engine of your own, which serves regions, if the run names it; repeatable',
  },
} as const satisfies OptionTable

const runCommand = defineCommand({
  acceptsDash: true,
  details:
    'Prints the number of events, the simulated time and the trace hash, which are the same each time. The exit status is 1 ' +
    'only if a check fails, or if this version behaves differently from the one that wrote the file.',
  options: { trace: { help: 'print a line per event' }, ...limitOption, ...engineOptions, ...jsonOption },
  async run(options, context) {
    const run = await readRun(options, context)
    const engines = await loadSimulatedEngines(engineChoiceOf(options))
    const lines: string[] = []
    const report = await replayRun(run, {
      engines,
      ...limitsOf(options, context),
      ...(options.trace && { print: (line) => lines.push(line) }),
    })
    if (lines.length > 0 && !options.json) await context.output.write(`${lines.join('\n')}\n`)
    const { violation, differsBetween, ignored } = report
    for (const line of ignored) context.output.note(line)
    if (violation === undefined && !run.actions.some(({ action }) => action.form === 'finish')) {
      context.output.note('The final checks were skipped, because the run has no action "finish".')
    }
    if (!options.json)
      for (const line of await storyLines(report.run, context.signal, undefined, engines)) context.output.note(line)
    await printResult(
      context,
      options,
      {
        ...resultJson(report),
        differsBetween: differsBetween ?? null,
        trace: options.trace ? lines : undefined,
      },
      () =>
        [formatSummary(report), ...divergenceLines(run, report), ...violationText(report)].join('\n') +
        (violation === undefined && differsBetween === undefined ? '\nNo check failed.' : ''),
    )
    return violation === undefined && differsBetween === undefined ? exitStatus.ok : exitStatus.failed
  },
})

const searchCommand = defineCommand({
  details: (program) =>
    'Each seed draws a cluster, its load and its faults. The search uses all processors. It stops at the first violation, prints ' +
    'that run, and ends with status 1. If no check fails, it prints no run. To see a violation, plant a bug: ' +
    `"${program} lab search --bug double-writes > run.lab". Then "lab shrink" shortens the run, and "lab open" shows it.`,
  options: {
    seeds: { placeholder: 'N', range: [1, MAX_INTEGER], help: `how many seeds to try (default: ${DEFAULT_SEEDS})` },
    seed: { placeholder: 'S', range: [0, MAX_INTEGER], help: 'the first seed (default: 1)' },
    events: {
      placeholder: 'E',
      range: [1, MAX_INTEGER],
      help: `events with faults per seed (default: ${DEFAULT_EVENTS})`,
    },
    focus: { choices: focuses, help: 'what the runs mainly test (default: each in turn)' },
    bug: {
      placeholder: 'NAME',
      choices: bugNames,
      help: `give the stores a bug, to see one found: ${bugNames.join(', ')}`,
    },
    engine: {
      ...engineOptions.engine,
      help: 'your own raw engine, which stores the bytes of all nodes; it must use the Disk that it gets',
    },
    'add-engine': {
      ...engineOptions['add-engine'],
      help: 'an Engine of your own, which serves the regions of all tables; repeat it to let each seed choose one',
    },
    set: { placeholder: 'NAME=VALUE', repeatable: true, help: 'a setting for your own raw engine or Engine' },
    details: { help: 'list how often the runs reached each rare place in the code' },
    ...jsonOption,
  },
  async run(options, context) {
    options.refuseTogether('details', ['json'])
    options.refuseTogether('bug', ['engine', 'add-engine'])
    options.expectPositionals()
    const choice = { ...engineChoiceOf(options), settings: parseEngineSettings(options.set) }
    if (options.has('set') && !options.has('engine') && !options.has('add-engine'))
      throw usageError('--set needs an engine of your own.', 'Omit it, or name one with --engine or --add-engine.')
    const focus = options.focus
    const bug = options.bug
    const seeds = options.seeds ?? DEFAULT_SEEDS
    const first = options.seed ?? 1
    const events = options.events ?? DEFAULT_EVENTS
    const startedAtMs = performance.now()
    const tried = new Map<number, boolean>()
    let total = 0
    let coverage = noCoverage
    let progressLine = ''
    const search = searchSeeds(withEngines(context, choice), { first, seeds, events, focus, bug }, (result, seed) => {
      tried.set(seed, result.found !== undefined)
      total += result.events
      coverage = addCoverage(coverage, result.coverage)
      const perSecond = Math.round((total / (performance.now() - startedAtMs)) * 1000)
      progressLine = `${pluralize(tried.size, 'seed', 'seeds')} of ${seeds}, ${total} events, ${perSecond} a second`
      context.output.progress(progressLine)
    })
    const failingRun = await reportInterruption(search, () => describeInterruption(tried, first, seeds))
    context.output.progress(undefined)
    if (failingRun !== undefined) {
      const { seed, result, run } = failingRun
      for (const line of [`Seed ${seed}: ${formatSummary(result)}`, ...violationText(result)]) context.output.note(line)
      if (options.details) for (const line of formatCoverage(coverage)) context.output.note(line)
      await context.output.write(options.json ? jsonLine({ seed, ...resultJson(result), run }) : run)
      return exitStatus.failed
    }
    context.output.note(`${progressLine}. No check failed.`)
    if (options.json) await context.output.write(jsonLine({ seeds, events: total, violation: null, coverage }))
    else if (options.details) for (const line of formatCoverage(coverage)) context.output.note(line)
    else context.output.note(describeCoverage(coverage))
    return exitStatus.ok
  },
})

const shrinkCommand = defineCommand({
  acceptsDash: true,
  details: (program) =>
    'Uses all processors. There is no time limit, and its attempts have no event limit. Interrupt it to get the shortest run so far: ' +
    `"${program} lab shrink run.lab > short.lab".`,
  options: {
    'max-events': {
      ...limitOption['max-events'],
      help: `give up if the given run has more events (default: ${EVENTS_WITHOUT_CONSENT})`,
    },
    ...engineOptions,
  },
  async run(options, context) {
    const originalRun = await readRun(options, context)
    const choice = engineChoiceOf(options)
    const engines = await loadSimulatedEngines(choice)
    context.output.progress(`${pluralize(originalRun.actions.length, 'action', 'actions')} left`)
    const originalReport = await replayRun(originalRun, { ...limitsOf(options, context), engines })
    for (const line of divergenceLines(originalRun, originalReport)) context.output.note(line)
    const shortestRun = parseRun(
      await shrinkInThreads(
        withEngines(context, choice),
        formatRun({ ...originalReport.run, branches: [] }),
        (actionCount) => {
          context.output.progress(`${pluralize(actionCount, 'action', 'actions')} left`)
        },
      ),
    )
    const isInterrupted = context.signal.aborted
    if (isInterrupted) context.output.note('Interrupted. This is the shortest run so far.')
    const report = await replayRun(shortestRun, { untilMs: replayDeadlineMs(shortestRun), engines })
    context.output.progress(undefined)
    context.output.note(`${originalReport.run.actions.length} actions became ${shortestRun.actions.length}.`)
    const story = await storyLines(report.run, undefined, undefined, engines)
    for (const line of [...story, ...violationText(report)]) context.output.note(line)
    await context.output.write(formatRun(report.run))
    return isInterrupted ? exitStatus.interrupted : exitStatus.ok
  },
})

const openCommand = defineCommand({
  details: 'Instead of a file, it also takes a link that the Lab has copied, in quotation marks.',
  options: { headless: { help: 'always use a browser' }, ...engineOptions },
  async run(options, context) {
    const [file = ''] = options.expectPositionals('FILE')
    // Parse the run first, so that an invalid one is reported before the program starts.
    const { settings } = await readRun(options, context)
    modulesOfRun(settings, await loadSimulatedEngines(engineChoiceOf(options)))
    const status = await context.startProgram([
      ...(options.headless ? ['--headless'] : []),
      ...(settings.rawEngine === undefined ? [] : ['--engine', resolve(options.engine ?? '')]),
      ...options['add-engine'].flatMap((path) => ['--add-engine', resolve(path)]),
      // Electron refuses addresses of other sites.
      isLabLink(file) ? `#${parseLinkAddress(file)}` : resolve(file),
    ])
    return status === exitStatus.failed ? exitStatus.usage : status
  },
})

/** Wraps a command so that its errors exit with status 2 instead of 1. */
function withLabExitStatus(command: Command): Command {
  return {
    ...command,
    async run(options, context) {
      try {
        return await command.run(options, context)
      } catch (thrown) {
        const status = exitStatusOf(thrown)
        if (status !== exitStatus.failed) throw thrown
        // Scripts take status 1 for a failed check, so other errors must not return it.
        context.output.note(formatError(thrown, 'json' in options && options.json === true, context.program))
        return exitStatus.usage
      }
    },
  }
}

/** The `lab` commands, which search, replay, shrink and open runs of a simulated cluster. */
export const labCommands = {
  open: withLabExitStatus(openCommand),
  run: withLabExitStatus(runCommand),
  search: withLabExitStatus(searchCommand),
  shrink: withLabExitStatus(shrinkCommand),
}

function describeInterruption(hasFailedBySeed: ReadonlyMap<number, boolean>, firstSeed: number, seeds: number): string {
  const progressText = `The search was interrupted after ${hasFailedBySeed.size} of ${pluralize(seeds, 'seed')}.`
  if (hasFailedBySeed.size === 0) return progressText
  const [failedSeed] = [...hasFailedBySeed].find(([, hasFailed]) => hasFailed) ?? []
  if (failedSeed !== undefined) return `${progressText} A check failed: to get that run, use --seed ${failedSeed}.`
  // Threads finish their seeds in any order.
  let nextSeed = firstSeed
  while (hasFailedBySeed.has(nextSeed)) nextSeed += 1
  return `${progressText} No check failed in them. To continue, use --seed ${nextSeed}.`
}

function describeCoverage(coverage: Coverage): string {
  const coverageText = `${Object.keys(coverage.places).length} of ${coveragePoints.length} rare places in the code`
  return `The runs reached ${coverageText}; --details lists them. More seeds reach more.`
}

/** Returns replay options that enforce `--max-events`, because a few lines from a stranger can describe hours of work. */
function limitsOf(options: Options<typeof limitOption>, { signal }: CommandContext): ReplayOptions {
  const maxEvents = options['max-events'] ?? EVENTS_WITHOUT_CONSENT
  const onTurn = (event: number) => {
    if (event < maxEvents) return
    throw usageError(
      `The run has not ended after ${event} events.`,
      `To simulate more, repeat the command with --max-events ${10 * maxEvents}.`,
    )
  }
  return { signal, onTurn }
}

/** Reads the engines that the user names. @throws SandboxError INVALID_ARGUMENT for a misspelt name */
function engineChoiceOf({ engine, 'add-engine': addedEngines }: Options<typeof engineOptions>): EngineChoice {
  if (engine !== undefined) parseRawEngine(engine, [])
  checkAddedEngines(addedEngines)
  return { engine: engine === undefined ? undefined : { name: engine }, addedEngines }
}

/** Returns a context whose threads load these engines. */
const withEngines = (context: CommandContext, engines: EngineChoice): CommandContext => ({
  ...context,
  startLabThread: (listener) => context.startLabThread(listener, engines),
})

async function readRun(options: ParsedOptions, context: CommandContext): Promise<SimulationRun> {
  const [path = ''] = options.expectPositionals('FILE')
  const link = await parseLabLink(path)
  if (link !== undefined && link.text === undefined) throw runNotInLinkError()
  return parseRun(
    link?.text ??
      exactTextOfFile(await (path === '-' ? context.readStandardInput('run') : context.readFile(path, 'run'))),
  )
}

function formatSummary({ events, virtualMs, traceHash }: RunResult): string {
  return `${events} events, ${(virtualMs / 1000).toFixed(3)} s simulated, trace hash ${traceHash}`
}

/** Compares a replay with the hashes and the violation that its file has recorded. */
function divergenceLines(recorded: SimulationRun, { differsBetween, violation }: ReplayReport): readonly string[] {
  const lines: string[] = []
  if (differsBetween !== undefined) {
    const { program = programVersion, rawEngine, addedEngines = [] } = recorded.settings
    const hasOwnEngine = rawEngine !== undefined || addedEngines.length > 0
    lines.push(
      hasOwnEngine && program === programVersion
        ? 'This run differs from its recording. That is expected if you have changed your engine, or edited the run.'
        : 'Warning: this run was recorded by another version, or edited later. It may no longer show the same result.',
      `The run begins to behave differently between events ${differsBetween.join(' and ')}.`,
    )
    if (program !== programVersion)
      lines.push(`The file names version ${printableLine(program)}, and this is ${programVersion}.`)
  }
  if (recorded.violation !== undefined && recorded.violation.check !== violation?.check)
    lines.push(`The check ${printableLine(recorded.violation.check)} failed in the recorded run, but not in this one.`)
  return lines
}

function violationText({ violation, events }: RunResult): readonly string[] {
  if (violation === undefined) return []
  const place = violation.regionId === undefined ? '' : ` in region ${violation.regionId}`
  return [
    `The check ${violation.check} failed${place} at event ${events}: ${ownNodeNames.english(withResultsInWords(violation.text))}`,
  ]
}

/** Replaces the JSON of two different results of a log entry with words, unless only the JSON shows the difference. */
function withResultsInWords(description: TextValue): TextValue {
  if (!isText(description) || description.id !== 'violations.otherResult') return description
  const { parameters } = description
  const [result = '', peerResult = ''] = [parameters['result'], parameters['peerResult']].map((json) =>
    typeof json === 'string' ? `"${ownNodeNames.english(describeApplyResult(json))}"` : '',
  )
  return result === peerResult ? description : { ...description, parameters: { ...parameters, result, peerResult } }
}

function resultJson({ events, virtualMs, traceHash, violation }: RunResult) {
  const plainViolation = violation && { ...violation, text: mapParameters(violation.text, plainParameter) }
  return { events, virtualMs, traceHash, violation: plainViolation ?? null }
}
