// `engine test` for a replicated Engine: the search and the shrinker of the `lab` commands, on tables of that Engine.

import { crc32c } from '#base/bytes/crc32c'
import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { pluralize } from '#base/strings/pluralize'
import { shellQuote } from '#base/strings/shell-words'
import type { ExplainedRun } from '#tools/lab/lab-calls'
import { LabThread } from '#tools/lab/lab-thread'
import { parseRun } from '#tools/simulation/cluster/run-file'
import type { EngineChoice } from '#tools/simulation/cluster/simulated-engines'
import { SilenceWatchdog } from '#tools/workbench/process/silence-watchdog'
import { ENGINE_FAILURES_FOLDER } from '#tools/workbench/saved-failures'
import { exitStatus, jsonLine, programCommand, type CommandContext } from '../command'
import { searchSeeds } from '../lab/search-seeds'
import { shrinkInThreads } from '../lab/shrink-in-threads'
import { verdictLabels } from './findings'

const DEFAULT_SEEDS = 20
/** The events of a seed before its final checks. About half of them go to changes of leaders and regions. */
const EVENTS_PER_SEED = 12_000
/** The time after which a run that is still shrinking is saved as it is. */
const SHRINK_LIMIT_MS = 45_000
/**
 * The time without a message from any thread after which the Engine counts as stuck. Waits for a processor do not count.
 * It exceeds the limit of shrinking, which can be silent.
 */
const SILENCE_LIMIT_MS = 60_000

export interface ClusterTestOptions {
  /** The `name` of the Engine. */
  readonly name: string
  /** The path of its module, as the user can type it. */
  readonly path: string
  readonly settings: EngineChoice['settings']
  /** The arguments that name the Engine and its settings for `engine test` and `cluster`. */
  readonly words: string
  readonly firstSeed: number
  /** Whether to try only `firstSeed`, and no saved failure. */
  readonly isSingleSeed: boolean
  /** The time after which no further seed begins. By default, a fixed number of seeds runs. */
  readonly timeMs: number | undefined
  readonly json: boolean
}

/**
 * Replays the saved failures of a replicated Engine, searches for a new one, prints the result, and returns the exit status.
 * @throws SandboxError CANCELLED; ENGINE_NOT_SUPPORTED if the Engine cannot be simulated
 */
export async function testInClusters(
  outerContext: CommandContext,
  options: ClusterTestOptions,
  changeSignal?: AbortSignal,
): Promise<number> {
  const stop = new LinkedAbortController(outerContext.signal, changeSignal)
  let isStuck = false
  const watchdog = new SilenceWatchdog(outerContext.clock, outerContext.createProcessorWaitMeter(), () => {
    isStuck = true
    stop.abort()
  })
  const restartWatchdog = () => watchdog.begin(SILENCE_LIMIT_MS)
  restartWatchdog()
  const engines = { addedEngines: [options.path], settings: options.settings }
  const startLabThread: CommandContext['startLabThread'] = ({ received, failed }) => {
    restartWatchdog()
    const receiveAndWatch = (message: object) => {
      restartWatchdog()
      received(message)
    }
    return outerContext.startLabThread({ received: receiveAndWatch, failed }, engines)
  }
  const test = new ClusterTest({ ...outerContext, startLabThread, signal: stop.signal }, options)
  try {
    return await test.run()
  } catch (thrown) {
    if (!isStuck) throw thrown
    return await test.reportStuck()
  } finally {
    watchdog.end()
    stop.unlink()
    outerContext.output.progress(undefined)
  }
}

class ClusterTest {
  readonly #context: CommandContext
  readonly #options: ClusterTestOptions

  constructor(context: CommandContext, options: ClusterTestOptions) {
    this.#context = context
    this.#options = options
  }

  async run(): Promise<number> {
    const { firstSeed, isSingleSeed, timeMs, words } = this.#options
    const { output, clock } = this.#context
    let hasUnreadFile = false
    for (const file of isSingleSeed ? [] : await this.#savedFiles()) {
      const replayed = await this.#replaySaved(file)
      hasUnreadFile ||= replayed === 'unreadable'
      if (typeof replayed === 'object' && replayed.violation !== undefined) return this.#reportFailure(file, replayed)
    }
    if (!isSingleSeed)
      await this.#print(
        undefined,
        `To repeat this test with the same requests and faults, add --first-seed ${firstSeed}\n`,
      )
    const tried = { seeds: 0, events: 0 }
    let isTimeUp = false
    const timer = timeMs === undefined ? undefined : clock.setTimer(timeMs, () => (isTimeUp = true))
    const seeds = isSingleSeed ? 1 : timeMs === undefined ? DEFAULT_SEEDS : Infinity
    const search = { first: firstSeed, seeds, events: EVENTS_PER_SEED, isOver: () => isTimeUp }
    const failing = await searchSeeds(this.#context, search, ({ events }) => {
      tried.seeds += 1
      tried.events += events
      output.progress(`simulated clusters: ${pluralize(tried.seeds, 'seed')}`)
    }).finally(() => timer?.cancel())
    if (failing !== undefined) {
      const explained = await this.#explain(await this.#shrink(failing.run))
      return this.#reportFailure(await this.#save(explained.text), explained, failing.seed)
    }
    await this.#print(
      { verdict: hasUnreadFile ? 'incomplete' : 'passed', firstSeed, ...tried },
      `No defect was found in ${pluralize(tried.seeds, 'simulated cluster')} with ${pluralize(tried.events, 'event')}.`,
      'Not tried: values that expire, large regions, hours of use. A longer --time tries more seeds.',
      hasUnreadFile
        ? 'The test is incomplete, because a saved failure could not be read.'
        : `Run a cluster on this engine:\n${programCommand(this.#context, `cluster --ephemeral --add-engine ${words}`)}`,
    )
    return hasUnreadFile ? exitStatus.incomplete : exitStatus.ok
  }

  async reportStuck(): Promise<number> {
    const message = `No simulation has advanced for ${SILENCE_LIMIT_MS / 1000} seconds. Look for an endless loop in ${this.#options.path}.`
    await this.#print({ verdict: 'failed', message }, message)
    return exitStatus.failed
  }

  async #savedFiles(): Promise<readonly string[]> {
    const names = await this.#context.listFolder(ENGINE_FAILURES_FOLDER)
    return names.flatMap((name) => (name.endsWith('.lab') ? `${ENGINE_FAILURES_FOLDER}/${name}` : [])).toSorted()
  }

  async #replaySaved(file: string): Promise<ExplainedRun | 'unreadable' | 'other engine'> {
    const { output } = this.#context
    const runText = new TextDecoder().decode(await this.#context.readFile(file, 'run'))
    try {
      const { addedEngines, rawEngine } = parseRun(runText).settings
      if (String(addedEngines) !== this.#options.name || rawEngine !== undefined) {
        output.note(`${file} is not replayed: it was saved for another engine name.`)
        return 'other engine'
      }
    } catch (thrown) {
      if (!SandboxError.is(thrown, 'RUN_FILE_INVALID')) throw thrown
      output.note(`${file} is not replayed: ${thrown.message}`)
      return 'unreadable'
    }
    const explained = await this.#explain(runText)
    const label = verdictLabels[explained.violation === undefined ? 'passed' : 'failed']
    await this.#print(undefined, `${label.padEnd(10)} saved         ${file}`)
    return explained
  }

  async #shrink(runText: string): Promise<string> {
    const { output, clock, signal } = this.#context
    const limit = new LinkedAbortController(signal)
    const timer = clock.setTimer(SHRINK_LIMIT_MS, () => limit.abort())
    const onShorter = (count: number) =>
      output.progress(`A check has failed. Shrinking: ${pluralize(count, 'action')} left`)
    return shrinkInThreads({ ...this.#context, signal: limit.signal }, runText, onShorter).finally(() => {
      timer.cancel()
      limit.unlink()
    })
  }

  /** Replays a run in a new thread, which loads the present code of the Engine. */
  async #explain(runText: string): Promise<ExplainedRun> {
    const { startLabThread, signal } = this.#context
    // A thread's failure needs no handler, because its pending call rejects as well.
    const thread = new LabThread(startLabThread, { failed: () => undefined })
    const close = () => void thread.close()
    signal.addEventListener('abort', close, { once: true })
    if (signal.aborted) close()
    try {
      return await thread.call('explain', runText)
    } finally {
      signal.removeEventListener('abort', close)
      await thread.close()
    }
  }

  async #save(runText: string): Promise<string> {
    const bytes = new TextEncoder().encode(runText)
    const file = `${ENGINE_FAILURES_FOLDER}/${crc32c(bytes).toString(16).padStart(8, '0')}.lab`
    await this.#context.createFile(file, bytes).catch((thrown: unknown) => {
      if (!SandboxError.is(thrown, 'DISK_ALREADY_EXISTS')) throw thrown
    })
    return file
  }

  async #reportFailure(file: string, { violation, story }: ExplainedRun, seed?: string): Promise<number> {
    const watch = programCommand(
      this.#context,
      `lab open ${shellQuote(file)} --add-engine ${shellQuote(this.#options.path)}`,
    )
    const { check = '', message = '' } = violation ?? {}
    await this.#print(
      { verdict: 'failed', seed: seed && Number(seed), check, message, story, file, watch },
      `${seed === undefined ? file : `Seed ${seed}`} fails the check ${check}: ${message}\n`,
      ...story,
      `\nOne defect was found. The next test replays it first. Watch it in the Lab:\n${watch}`,
    )
    return exitStatus.failed
  }

  /** Prints the lines, or with `--json` the result, if there is one. */
  async #print(result: object | undefined, ...lines: readonly string[]): Promise<void> {
    const { output } = this.#context
    output.progress(undefined)
    if (!this.#options.json) await output.write(`${lines.join('\n')}\n`)
    else if (result !== undefined) await output.write(jsonLine({ run: 'clusters', ...result }))
  }
}
