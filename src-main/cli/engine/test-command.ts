import { codeFilesOf } from '../../cluster/user-engine'
import { counted } from '../../shared/counted'
import { effortToRead } from '../../workbench/clearest-findings'
import { EngineTests } from '../../workbench/engine-tests'
import type { TestEvent, TestResult } from '../../workbench/engine-tests'
import type { Finding, RunName } from '../../workbench/run-events'
import { resultInEnglish, runNames } from '../../workbench/run-events'
import type { Command, CommandWorld } from '../command'
import { exitStatus, jsonLine } from '../command'
import { engineTextFrom, execOption } from '../engine-option'
import type { JunitCase } from '../junit'
import { junitOption, reportAsJunit } from '../junit'
import { refused } from '../options'
import { programCommand, testAtEachChange } from '../own-code'
import { capabilitiesText } from './capabilities'
import type { NamedEngine } from './engine-command'
import { engineCommand, engineWords, namedEngine, setOption, timeLimit, timeOption } from './engine-command'
import type { SavedFinding } from './findings'
import { findingText, resultText, saveFinding } from './findings'
import { english } from '../../shared/words/text'

const summaries: Readonly<Record<RunName, string>> = {
  conformance: 'the rules of each method',
  differential: 'random operations, compared with a correct engine',
  volume: 'many keys and long values',
  'power-loss': 'power losses at every step',
  'disk-faults': 'a full or failing disk',
  corruption: 'damaged files',
  concurrency: 'many calls at the same time',
  resources: 'leaks and slow reads',
}

export const testCommand: Command = engineCommand({
  details:
    `${engineWords} It runs in a process of its own, with your rights. Each defect is saved in engine-failures/, and the ` +
    'last line is a command that repeats it.',
  options: [
    execOption,
    { name: 'watch', help: 'test again whenever code in the folder of the engine changes, failed tests first' },
    { name: 'only', placeholder: 'RUN,...', choices: runNames, help: `only some of: ${runNames.join(', ')}` },
    { name: 'seed', placeholder: 'N', help: 'only the random operations with this number' },
    timeOption,
    setOption,
    { name: 'json', help: 'print a line of JSON for each run' },
    junitOption,
  ],
  async run(options, world) {
    const text = engineTextFrom(options)
    const only = options.text('only')?.split(',')
    const unknown = only?.find((name) => !runNames.some((run) => run === name))
    if (unknown !== undefined) throw refused(`There is no run "${unknown}"`, `Use some of: ${runNames.join(', ')}`)
    const engine = namedEngine(text, options)
    const seed = options.wholeNumber('seed', 0, Number.MAX_SAFE_INTEGER)
    const timeMs = timeLimit(options)
    if (seed !== undefined && timeMs !== undefined) {
      throw refused('--time has no effect on a single seed', 'Omit --time or --seed')
    }
    const tests = new PrintedTests(world, {
      engine,
      runs: runNames.filter((run) => only?.includes(run) !== false),
      ...{ seed, timeMs },
      json: options.flag('json'),
    })
    const report = { file: options.text(junitOption.name), suite: `engine ${text}` }
    const test = (signal?: AbortSignal) => reportAsJunit(world, report, tests.run(signal))
    if (!options.flag('watch')) return (await test()) ? exitStatus.ok : exitStatus.failed
    if (typeof engine.spec === 'string') throw refused(`--watch needs an engine of your own, not ${engine.spec}`)
    await testAtEachChange(world, { files: codeFilesOf(engine.spec), json: options.flag('json') }, test)
    return exitStatus.ok
  },
})

interface TestOptions {
  readonly engine: NamedEngine
  readonly runs: readonly RunName[]
  readonly seed: number | undefined
  readonly timeMs: number | undefined
  readonly json: boolean
}

/** Prints results, and saves defects. */
class PrintedTests {
  readonly #world: CommandWorld
  readonly #options: TestOptions
  readonly #tests: EngineTests<SavedFinding>

  constructor(world: CommandWorld, options: TestOptions) {
    this.#world = world
    this.#options = options
    this.#tests = new EngineTests(world, {
      ...options,
      engine: options.engine.spec,
      keep: (run, finding) => this.#save(run, finding),
      onEvent: (event) => this.#print(event),
    })
  }

  async run(signal?: AbortSignal): Promise<readonly JunitCase[]> {
    const first = await this.#tests.run(signal)
    // With JSON, each run has one line.
    const results = this.#options.json ? first : await this.#tests.shorten(signal)
    if (!this.#options.json) await this.#world.output.write(this.#conclusion(results))
    return [...results].map(([run, result]) => ({ name: run, tookMs: result.tookMs, outcome: outcomeOf(run, result) }))
  }

  #save(run: RunName, finding: Finding): Promise<SavedFinding> {
    const { words } = this.#options.engine
    return saveFinding(this.#world, run, finding, (file) =>
      programCommand(this.#world, `engine replay ${file} --engine ${words}`),
    )
  }

  async #print(event: TestEvent<SavedFinding>): Promise<void> {
    const { output } = this.#world
    const { json } = this.#options
    switch (event.kind) {
      case 'observed':
        await output.write(json ? jsonLine({ engine: event.engine }) : `${capabilitiesText(event.engine)}\n\n`)
        return
      case 'begun':
        if (event.run !== 'capabilities') output.progress(`${event.run}: ${summaries[event.run]}`)
        return
      case 'progress':
        output.progress(`${event.run}: ${english(event.progress.doing)}`)
        return
      case 'fixed':
        if (!json) await output.write(`fixed    ${event.finding.file}\n`)
        return
      case 'shortened':
        await output.write(`${event.run} also fails with fewer operations:\n${findingText(event.finding)}\n`)
        return
      case 'ended': {
        const { run, result } = event
        await output.write(
          json ? jsonLine({ run, ...resultInEnglish(result) }) : resultText(run, summaries[run], result),
        )
      }
    }
  }

  #conclusion(results: ReadonlyMap<RunName, TestResult<SavedFinding>>): string {
    const own = [...results]
      .flatMap(([run, { findings }]) => findings.map((finding) => ({ ...finding, effort: effortToRead(run, finding) })))
      .filter(({ sameAs }) => sameAs === undefined)
    const [clearest] = own.toSorted((left, right) => left.effort - right.effort)
    if (clearest !== undefined) {
      const words =
        own.length === 1
          ? 'One defect was found. Repeat it:'
          : `${String(own.length)} defects were found. One mistake can cause several: begin with this one:`
      return `${words}\n${clearest.repeat}\n`
    }
    const { words } = this.#options.engine
    const next = programCommand(this.#world, `cluster --ephemeral --engine ${words}`)
    const checks = [...results.values()].reduce((sum, result) => sum + result.checks, 0)
    const tried = results.get('volume')?.notes.map(english) ?? []
    const isMissing = (run: RunName) => results.get(run)?.skipped !== undefined || !results.has(run)
    const missing = [...runNames.filter(isMissing), 'more data', 'hours of use'].join(', ')
    return [
      [`No defect was found in ${counted(checks, 'check')}.`, ...tried].join(' '),
      `Not tried: ${missing}. A longer --time tries more.`,
      `Run a cluster on this engine:\n${next}\n`,
    ].join('\n')
  }
}

function outcomeOf(run: RunName, result: TestResult<SavedFinding>): JunitCase['outcome'] {
  const [first] = result.findings
  if (first === undefined) {
    return result.skipped === undefined ? undefined : { kind: 'skipped', message: english(result.skipped) }
  }
  return {
    kind: 'failure',
    message: english(first.title),
    details: resultText(run, summaries[run], result) + first.repeat,
  }
}
