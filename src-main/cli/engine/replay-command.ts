import { counted } from '../../shared/counted'
import { exactTextOfFile } from '../../shared/file-kind'
import { fileTask, hasOperations, readFoundBy } from '../../workbench/finding-file'
import type { EngineTask } from '../../workbench/process/engine-job'
import type { ProcessEvent, ReplayStep, RunResult } from '../../workbench/run-events'
import type { Command, CommandWorld } from '../command'
import { exitStatus, jsonLine } from '../command'
import { refuseUnusedSettings } from '../engine-option'
import { refused } from '../options'
import { programCommand, shortenedLine } from '../own-code'
import { engineCommand, engineWords, namedEngine, setOption } from './engine-command'
import { findingText } from './findings'
import { english } from '../../shared/words/text'
import { quoted } from '../../shared/shell-words'
import { resultInEnglish } from '../../workbench/run-events'

export const replayCommand: Command = engineCommand({
  details:
    'FILE is a defect that "engine test" has saved, which is repeated as it was found, such as with a power loss. Or it is ' +
    `a recording of "cluster --record DIR", or written by hand: see docs/engine-operations.md. ${engineWords}`,
  options: [
    { name: 'engine', placeholder: 'ENGINE', help: 'the engine, which starts without data' },
    { name: 'step', help: 'stop after each operation, and show its answer and the files that it has changed' },
    setOption,
    { name: 'json', help: 'print JSON instead of text' },
  ],
  async run(options, world) {
    const [file = ''] = options.expectWords('FILE')
    const name = options.text('engine')
    if (name === undefined) throw refused('--engine is missing', 'Name the engine: --engine ./my-engine.mjs')
    const engine = namedEngine(name, options)
    refuseUnusedSettings(options, [engine.spec])
    options.refuseTogether('step', ['json'])
    const text = exactTextOfFile(await world.readFile(file))
    const json = options.flag('json')
    const stepping = options.flag('step')
    const found = readFoundBy(text)
    if (stepping && found !== undefined && !hasOperations(text))
      throw refused(`${file} has no operations`, 'Omit --step')
    const steps = stepping ? new Steps(world) : undefined
    const { output } = world
    try {
      const run: EngineTask = stepping ? { kind: 'replay', operations: text, stepping } : fileTask(text).run
      const result = await world.runEngine({
        engine: engine.spec,
        run,
        seed: found?.seed,
        // A fault is judged by what the engine can do.
        observed:
          run.kind === 'repeat'
            ? await world.observeEngine({ engine: engine.spec, onEvent: () => undefined })
            : undefined,
        onEvent: (event: ProcessEvent) => {
          if (event.kind === 'progress' && !stepping) {
            const length =
              event.total === undefined ? '' : `${String(event.done)} of ${counted(event.total, 'operation')}: `
            output.progress(`${length}${english(event.doing)}`)
          }
          if (event.kind === 'step') steps?.show(event.step)
        },
        onPause: steps && (() => steps.next()),
        onOutput: (printed) => {
          output.note(printed.trimEnd())
        },
        signal: steps?.signal,
      })
      const { findings, checks, skipped } = result
      if (run.kind === 'repeat' && (skipped !== undefined || (checks === 0 && findings.length === 0))) {
        throw refused(
          `${file} cannot be repeated: ${english(skipped ?? 'this version of the program has no such test')}`,
        )
      }
      if (json) await output.write(jsonLine(resultInEnglish(result)))
      else {
        const [finding] = findings
        const test = programCommand(world, `engine test ${engine.words}`)
        const repeat = programCommand(world, `engine replay ${quoted(file)} --engine ${engine.words}`)
        await output.write(
          finding === undefined
            ? [...result.notes.map(english), rightText(result, text, run, { test, repeat })].join('\n')
            : `${findingText(finding)}${found === undefined ? '' : stillThereText(run, repeat)}`,
        )
      }
      return findings.length === 0 ? exitStatus.ok : exitStatus.failed
    } catch (thrown) {
      if (steps?.signal.aborted === true) return exitStatus.ok
      throw thrown
    } finally {
      await steps?.close()
    }
  },
})

function stillThereText(run: EngineTask, repeat: string): string {
  if (run.kind === 'replay' && run.stepping) return ''
  const [doing, command] =
    run.kind === 'replay' ? ['See each step', `${repeat} --step`] : ['Repeat it after a change', repeat]
  return `\nThe defect is still there. ${doing}:\n${command}\n`
}

function rightText(
  { checks, tookMs }: Pick<RunResult, 'checks' | 'tookMs'>,
  text: string,
  run: EngineTask,
  { test, repeat }: { readonly test: string; readonly repeat: string },
): string {
  const found = readFoundBy(text)
  const isStepping = run.kind === 'replay' && run.stepping
  if (found !== undefined && (!isStepping || found.run === 'differential')) {
    return `The defect no longer shows: perhaps it is fixed. Run all tests:\n${test}\n`
  }
  const right = `All answers to ${counted(checks, 'operation')} were right, in ${(tookMs / 1000).toFixed(1)} s.\n`
  if (found !== undefined)
    return `${right}The defect needs more than these operations. Repeat it without --step:\n${repeat}\n`
  const comparison = /^# Repeat it: (.*)$/m.exec(text)?.[1]
  return comparison === undefined ? right : `${right}To compare the two engines again:\n${comparison}\n`
}

/** The user goes through the operations. */
class Steps {
  readonly #world: CommandWorld
  readonly #keys: AsyncIterator<string>
  readonly #quit = new AbortController()
  #isContinuing = false

  constructor(world: CommandWorld) {
    this.#world = world
    this.#keys = world.readKeys()[Symbol.asyncIterator]()
    world.output.note('Enter: next operation, c: continue to the end, q: quit\n')
  }

  /** Aborts when the user quits. */
  get signal(): AbortSignal {
    return this.#quit.signal
  }

  show(step: ReplayStep): void {
    const { operation, answer, expected, files } = step
    const lines = [
      operation,
      ...(answer === '' ? [] : [`    ${answer}`]),
      ...(expected === undefined ? [] : [`    WRONG, expected ${expected}`]),
      ...files.map((line) => `    ${line}`),
    ]
    this.#world.output.note(lines.map((line) => shortenedLine(line)).join('\n'))
  }

  async next(): Promise<void> {
    while (!this.#isContinuing) {
      const { done, value: key } = await this.#keys.next()
      if (done === true || key === 'q' || key === '\u0003' || key === '\u0004') {
        this.#quit.abort()
        return
      }
      if (key === 'c') {
        this.#isContinuing = true
        // Ctrl+C is a signal again.
        await this.close()
      }
      if (key === '\r' || key === '\n') return
    }
  }

  async close(): Promise<void> {
    await this.#keys.return?.()
  }
}
