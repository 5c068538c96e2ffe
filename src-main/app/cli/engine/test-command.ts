import { MAX_INTEGER } from '#app/options/option-table'
import { usageError, type Options } from '#app/options/parse-options'
import { fileSystems, type FileSystem } from '#base/env/common/file-systems'
import { pluralize } from '#base/strings/pluralize'
import { shellQuote } from '#base/strings/shell-words'
import { codeFilesOf } from '#database/cluster/engines/user-engine'
import { describeLackingSteps, stepsThatClusterLacks } from '#database/raw-engines/common/capability-names'
import { english } from '#locales/app/text'
import { failsUnderStrace } from '#tools/workbench/common/fails-under-strace'
import { describeNeverRan, type CodePlace } from '#tools/workbench/common/never-ran'
import { runVerdict } from '#tools/workbench/common/run-verdict'
import { describeSteps } from '#tools/workbench/common/tested-steps'
import { EngineTests, type TestEvent, type TestResult } from '#tools/workbench/engine-tests'
import { chooseFirstSeed, FIRST_SEED_VARIABLE, MAX_FIRST_SEED } from '#tools/workbench/first-seed'
import { effortToRead } from '#tools/workbench/rank-findings'
import {
  resultInEnglish,
  runNames,
  type Finding,
  type RunName,
  type RunResult,
  type TestedEngineView,
} from '#tools/workbench/run-events'
import { readSavedFailures } from '#tools/workbench/saved-failures'
import { readEngineArgument, execOption, refuseUnusedSettings } from '../cluster/engine-option'
import { exitStatus, jsonLine, reportInterruption, programCommand, type CommandContext } from '../command'
import { splitList } from '../options'
import { describeUncalledMethods, formatCapabilities } from './capabilities'
import { DEBUG_HINT } from './debugger'
import {
  allowOption,
  engineCommand,
  ENGINE_ARGUMENT_HELP,
  parseNamedEngine,
  setOption,
  readTimeLimitMs,
  timeOption,
  type NamedEngine,
} from './engine-command'
import { formatFinding, formatRunResult, placeLines, saveFinding, verdictLabels, type SavedFinding } from './findings'
import { watchAndTest } from './watch-and-test'

const runSummaries: Readonly<Record<RunName, string>> = {
  conformance: 'the rules of each method',
  differential: 'random operations, compared with a correct engine',
  volume: 'many keys and long values',
  'power-loss': 'power losses at every step',
  'disk-faults': 'a full or failing disk',
  corruption: 'damaged files',
  concurrency: 'many calls at the same time',
  resources: 'leaks of files, space and memory',
}

/** The number of operations in a finding above which the summary suggests `engine shrink`. */
const SHRINK_HINT_THRESHOLD = 10
/** The number of places that never ran up to which all are printed. JSON has all. */
const MAX_SHOWN_PLACES = 40

/** The `engine test` command, which searches a raw engine for defects. */
export const testCommand = engineCommand({
  details:
    `${ENGINE_ARGUMENT_HELP} It runs in a process of its own, and a module is confined to its project. Each defect is saved in engine-failures/, and the ` +
    'last line is a command that repeats it. The next "engine test" replays these files first. A replicated Engine runs in simulated clusters instead, with all your permissions.',
  options: {
    ...execOption,
    watch: { help: 'test again whenever code in the folder of ENGINE changes, failed tests first' },
    only: { placeholder: 'TEST,...', suggestions: runNames, help: `only some of the tests: ${runNames.join(', ')}` },
    skip: {
      placeholder: 'TEST,...',
      suggestions: runNames,
      help: 'leave out these tests, such as those that are incomplete on this machine',
    },
    seed: {
      placeholder: 'N',
      range: [0, MAX_INTEGER],
      help: 'only the one sequence of random operations that this seed generates',
    },
    'first-seed': {
      placeholder: 'N',
      range: [0, MAX_FIRST_SEED],
      help: `the seed of each test's first sequence of random operations; also: ${FIRST_SEED_VARIABLE} (default: a random one)`,
    },
    ...timeOption,
    'file-system': {
      placeholder: 'KIND',
      choices: fileSystems,
      help: 'ext4 (default), or strict, where a power loss can lose any file name whose directory was not synced',
    },
    ...setOption,
    ...allowOption,
    declarations: { help: 'first print what ENGINE declares, what was observed, and what a cluster needs' },
    json: { help: 'print a line of JSON for each test' },
    'keep-going': { help: 'start the other tests even if differential or conformance has failed' },
  },
  async run(options, context) {
    const runs = readSelectedRuns(options)
    const engine = parseNamedEngine(readEngineArgument(options), options)
    refuseUnusedSettings(options, [engine.spec])
    const seed = options.seed
    options.refuseTogether('seed', ['first-seed'])
    const timeMs = readTimeLimitMs(options)
    if (seed !== undefined && timeMs !== undefined) {
      throw usageError('--time has no effect on a single seed.', 'Omit --time or --seed.')
    }
    const fileSystem = options['file-system']
    const runner = new ConsoleTestRunner(context, {
      runsAll: options['keep-going'] || options.only !== undefined,
      engine,
      runs,
      seed,
      firstSeed: options['first-seed'],
      timeMs,
      fileSystem,
      json: options.json,
      printsDeclarations: options.declarations,
    })
    const test = (signal?: AbortSignal) => runner.run(signal)
    if (!options.watch) return test()
    if (typeof engine.spec === 'string') throw usageError(`--watch needs an engine of your own, not ${engine.spec}.`)
    await watchAndTest(context, { files: codeFilesOf(engine.spec), json: options.json }, test)
    return exitStatus.ok
  },
})

function readSelectedRuns(options: Options<Record<'only' | 'skip', { placeholder: string }>>): readonly RunName[] {
  const [only, skip] = [options.only, options.skip].map((optionValue) => {
    const names = optionValue === undefined ? undefined : splitList(optionValue)
    const unknown = names?.find((name) => !runNames.some((run) => run === name))
    if (unknown !== undefined)
      throw usageError(`There is no test "${unknown}".`, `Use some of: ${runNames.join(', ')}.`)
    return names
  })
  const runs = runNames.filter((run) => only?.includes(run) !== false && skip?.includes(run) !== true)
  if (runs.length === 0) throw usageError('No test is left.', 'Change --only or --skip.')
  return runs
}

interface TestOptions {
  readonly engine: NamedEngine
  readonly runs: readonly RunName[]
  readonly seed: number | undefined
  readonly firstSeed: number | undefined
  readonly timeMs: number | undefined
  readonly fileSystem: FileSystem | undefined
  readonly json: boolean
  readonly printsDeclarations: boolean
  /** Whether to start the other tests even if differential or conformance has failed. */
  readonly runsAll: boolean
}

class ConsoleTestRunner {
  readonly #context: CommandContext
  readonly #options: TestOptions
  readonly #tests: EngineTests<SavedFinding>
  readonly #endedRuns = new Set<RunName>()
  #firstSeed: number | undefined
  #observedEngine: TestedEngineView | undefined
  #neverRan: readonly CodePlace[] | undefined

  constructor(context: CommandContext, options: TestOptions) {
    this.#context = context
    this.#options = options
    this.#tests = new EngineTests(context, {
      ...options,
      engine: options.engine.spec,
      firstSeed: () => options.firstSeed ?? chooseFirstSeed(context.environment, context.env.random),
      readSavedFailures: options.seed === undefined ? () => readSavedFailures(context) : undefined,
      processors: context.processors,
      keepsAllOutput: true,
      keep: (run, finding) => this.#save(run, finding),
      onEvent: (event) => this.#printEvent(event),
    })
  }

  /** Tests the engine, prints the results, and returns the exit status. */
  async run(signal?: AbortSignal): Promise<number> {
    const { json, runsAll } = this.#options
    // Other engines are probed only after their last defect was tried again.
    if (this.#observedEngine === undefined || this.#observedEngine.upper?.isReplicated === true) {
      const { name, upper } = await reportInterruption(this.#tests.observe(signal), () => this.#interruptedText())
      if (upper?.isReplicated === true) return this.#testInClusters(name, signal)
    }
    let results = await reportInterruption(this.#tests.run(signal, runsAll), () => this.#interruptedText())
    // With JSON, each run has one line, so a shorter list of operations could not be reported.
    if (!json) {
      results = await this.#tests.shrink(signal)
      await this.#context.output.write(this.#conclusionText(results))
    }
    if ([...results.values()].some((result) => runVerdict(result) === 'failed')) return exitStatus.failed
    return incompleteRuns(results).length > 0 ? exitStatus.incomplete : exitStatus.ok
  }

  async #testInClusters(name: string, signal: AbortSignal | undefined): Promise<number> {
    const { engine, runs, fileSystem, seed, firstSeed, timeMs, json } = this.#options
    if (runs.length < runNames.length || fileSystem !== undefined) {
      throw usageError(
        'A replicated Engine has one test, in simulated clusters.',
        'Omit --only, --skip and --file-system.',
      )
    }
    const { environment, env } = this.#context
    const { testInClusters } = await import('./test-in-clusters')
    const options = {
      name,
      path: engine.path,
      settings: typeof engine.spec === 'string' ? undefined : engine.spec.settings,
      words: engine.clusterWords,
      firstSeed: seed ?? firstSeed ?? chooseFirstSeed(environment, env.random),
      isSingleSeed: seed !== undefined,
      timeMs,
      json,
    }
    return reportInterruption(testInClusters(this.#context, options, signal), () => 'The test was interrupted.')
  }

  #interruptedText(): string {
    const { runs } = this.#options
    const unfinishedRuns = runs.filter((run) => !this.#endedRuns.has(run))
    const done = `${runs.length - unfinishedRuns.length} of ${pluralize(runs.length, 'test')}`
    return `Interrupted after ${done}. Not finished: ${unfinishedRuns.join(', ')}.`
  }

  #save(run: RunName, finding: Finding): Promise<SavedFinding> {
    const { words } = this.#options.engine
    return saveFinding(
      this.#context,
      run,
      finding,
      (file) => programCommand(this.#context, `engine replay ${shellQuote(file)} --engine ${words}`),
      this.#observedEngine?.name,
    )
  }

  async #printEvent(event: TestEvent<SavedFinding>): Promise<void> {
    const { output } = this.#context
    const { json, printsDeclarations } = this.#options
    switch (event.kind) {
      case 'observed': {
        this.#observedEngine = event.engine
        const preamble = formatCapabilities(event.engine, this.#context.terminalColumns(), printsDeclarations)
        if (json) await output.write(jsonLine({ engine: event.engine }))
        else if (preamble !== '') await output.write(`${preamble}\n\n`)
        return
      }
      case 'seeded':
        this.#firstSeed = event.firstSeed
        if (!json)
          await output.write(`To repeat this test with the same operations, add --first-seed ${event.firstSeed}\n\n`)
        return
      case 'no-defect':
        this.#neverRan = event.neverRan
        if (json && event.neverRan !== undefined) await output.write(jsonLine({ neverRan: event.neverRan }))
        return
      case 'not-replayed':
        output.note(`${event.file} is not replayed: it was saved for another engine name or file system.`)
        return
      case 'replayed':
        if (!json)
          await output.write(`${verdictLabels[runVerdict(event.result)].padEnd(10)} saved         ${event.file}\n`)
        return
      case 'begun':
        if (event.run !== 'capabilities') output.progress(`${event.run}: ${runSummaries[event.run]}`)
        return
      case 'progress':
        output.progress(`${event.run}: ${english(event.progress.doing)}`)
        return
      case 'fixed':
        if (!json) await output.write(`fixed      ${[event.finding.file, ...event.notes.map(english)].join('  ')}\n`)
        return
      case 'shortened':
        await output.write(`${event.run} also fails with fewer operations:\n${formatFinding(event.finding)}\n`)
        return
      case 'ended': {
        const { run, result } = event
        this.#endedRuns.add(run)
        if (json) await output.write(jsonLine({ run, ...resultInEnglish(result), firstSeed: this.#firstSeed }))
        // The conclusion names all waiting runs in one line.
        else if (result.waitsFor === undefined) await output.write(formatRunResult(run, runSummaries[run], result))
      }
    }
  }

  /** Returns the closing lines: how to repeat the clearest defect, or else what was and was not tested. */
  #conclusionText(results: ReadonlyMap<RunName, TestResult<SavedFinding>>): string {
    const distinctFindings = [...results]
      .flatMap(([run, { findings }]) =>
        findings.map((finding) => ({ ...finding, run, effort: effortToRead(run, finding) })),
      )
      .filter(({ sameAs }) => sameAs === undefined)
    const [clearestFinding] = distinctFindings.toSorted((left, right) => left.effort - right.effort)
    if (clearestFinding !== undefined) {
      const headline =
        distinctFindings.length === 1
          ? 'One defect was found. Repeat it:'
          : `There are ${distinctFindings.length} failures, and one mistake can cause them all. Begin with this one:`
      const shrinkCommand = programCommand(
        this.#context,
        `engine shrink ${clearestFinding.file} --engine ${this.#options.engine.words}`,
      )
      const isLong = (clearestFinding.shortened?.left ?? 0) > SHRINK_HINT_THRESHOLD
      const canWait =
        typeof this.#options.engine.spec !== 'string' && !failsUnderStrace(clearestFinding.run, this.#observedEngine)
      const debugHint = canWait ? `${DEBUG_HINT}\n` : ''
      return `${waitingText(results)}${isLong ? `To shorten it further, without a time limit:\n${shrinkCommand}\n` : ''}${debugHint}${headline}\n${clearestFinding.repeat}\n`
    }
    const uncalledLines = this.#describeReach(results)
    if (incompleteRuns(results).length > 0) return [...uncalledLines, incompleteText(results)].join('\n')
    const { clusterWords } = this.#options.engine
    const option = this.#observedEngine?.upper === undefined ? '--engine' : '--add-engine'
    const clusterCommand = programCommand(this.#context, `cluster --ephemeral ${option} ${clusterWords}`)
    const checks = [...results.values()].reduce((sum, result) => sum + result.checks, 0)
    const lackingSteps = stepsThatClusterLacks(this.#observedEngine?.missingSteps)
    const volumeNotes = results.get('volume')?.notes.map(english) ?? []
    const isMissing = (run: RunName) => results.get(run)?.skipped !== undefined || !results.has(run)
    const moreAdvice = runNames.every((run) => results.has(run))
      ? 'A longer --time tries more.'
      : 'To run all tests, leave out --only and --skip.'
    const untestedList = [...runNames.filter(isMissing), 'more data', 'hours of use'].join(', ')
    return [
      [`No defect was found in ${pluralize(checks, 'check')}.`, ...volumeNotes].join(' '),
      `Not tried: ${untestedList}. ${moreAdvice}`,
      ...uncalledLines,
      lackingSteps.length === 0
        ? `Run a cluster on this engine:\n${clusterCommand}\n`
        : `${english(describeLackingSteps(this.#observedEngine?.name ?? '', lackingSteps))}\n`,
    ].join('\n')
  }

  /** Returns the lines of a verdict that say which steps, methods and lines of the engine the runs have reached. */
  #describeReach(results: ReadonlyMap<RunName, RunResult>): readonly string[] {
    const engine = this.#observedEngine
    if (engine === undefined || typeof this.#options.engine.spec === 'string') return describeUncalledMethods(engine)
    const places = this.#neverRan ?? []
    const omitted = places.length - MAX_SHOWN_PLACES
    return [
      ...describeSteps(
        engine,
        [...results].map(([run, result]) => ({ ...result, run })),
      ).map(english),
      ...describeUncalledMethods(engine),
      english(describeNeverRan(this.#neverRan)),
      ...placeLines(places.slice(0, MAX_SHOWN_PLACES)),
      ...(omitted > 0 ? [`  … and ${pluralize(omitted, 'more place')}. --json lists all.`] : []),
    ]
  }
}

function waitingText(results: ReadonlyMap<RunName, RunResult>): string {
  const waitingRuns = [...results].flatMap(([run, { waitsFor }]) => (waitsFor === undefined ? [] : run))
  if (waitingRuns.length === 0) return ''
  return `waiting    ${waitingRuns.join(', ')}\nThe same mistake could fail them all, so fix it first. To run them now, add --keep-going.\n\n`
}

/** Returns the runs that could not test everything. If no run applies, nothing was tested, so all of them count. */
function incompleteRuns(results: ReadonlyMap<RunName, RunResult>): readonly RunName[] {
  const isEmpty = [...results.values()].every((result) => runVerdict(result) === 'inapplicable')
  return [...results].flatMap(([run, result]) => (isEmpty || runVerdict(result) === 'incomplete' ? run : []))
}

function incompleteText(results: ReadonlyMap<RunName, RunResult>): string {
  const runs = incompleteRuns(results)
  const countText = `${runs.length} of ${pluralize(results.size, 'test')}`
  const risk = runs.includes('power-loss') ? ' The engine may still lose data in a power loss.' : ''
  const skipList = runNames.filter((run) => runs.includes(run) || !results.has(run)).join(',')
  const skipHint = `The other tests found no defect. To run only those, use --skip ${shellQuote(skipList)}\n`
  const hasPassedRuns = [...results.values()].some((result) => runVerdict(result) === 'passed')
  return `The result is incomplete: ${countText} could not check everything (${runs.join(', ')}).${risk}\n${hasPassedRuns ? skipHint : ''}`
}
