import type { RawEngineSpec } from '#database/cluster/engines/user-engine'
import { english } from '#locales/app/text'
import { withoutLastMessages } from '#tools/workbench/common/engine-output'
import type { FindingStep } from '#tools/workbench/common/finding-steps'
import { withRowKeys } from '#tools/workbench/row-keys'
import type { ProcessEvent, ReplayStep } from '#tools/workbench/run-events'
import { quitKeys, type CommandContext } from '../command'
import { attachCommands } from './debugger'
import { truncateLine } from './engine-command'
import { findingStepLine } from './findings'
import type { LiveOutput } from './printed-output'

/** Lets the user step through the operations, or attach a debugger. */
export class ReplayStepper {
  readonly #context: CommandContext
  readonly #keys: AsyncIterator<string>
  readonly #quit = new AbortController()
  readonly #engine: RawEngineSpec
  readonly #live: LiveOutput
  readonly #isStepping: boolean
  #isContinuing = false
  #shownPid: number | undefined
  #currentOperation = 'its start'
  #hasWaited = false

  constructor(context: CommandContext, engine: RawEngineSpec, live: LiveOutput, stepping: boolean) {
    this.#context = context
    this.#engine = engine
    this.#live = live
    this.#isStepping = stepping
    this.#keys = context.readKeys()[Symbol.asyncIterator]()
    if (stepping) context.output.note('Enter: next operation, c: continue to the end, q: quit\n')
  }

  /** A signal that aborts when the user quits. */
  get signal(): AbortSignal {
    return this.#quit.signal
  }

  /** Whether the replay has waited for a debugger. */
  get hasWaited(): boolean {
    return this.#hasWaited
  }

  /** Shows a step, or how to attach a debugger. */
  onEvent(event: ProcessEvent): void {
    if (event.kind === 'step') this.#show(event.step)
    if (event.kind === 'reached') this.#currentOperation = event.place.doing
    if (event.kind === 'process' && this.#isStepping) this.#showProcess(event.pid)
    if (event.kind === 'waiting' && !this.#isContinuing) this.#showWait(event.pid)
  }

  /** Shows steps that have already happened, one per key press. */
  async showRecordedSteps(recorded: readonly FindingStep[]): Promise<void> {
    for (const step of recorded) {
      if (this.signal.aborted) return
      this.#note([findingStepLine(step)])
      await this.next()
    }
  }

  #showProcess(pid: number): void {
    if (pid === this.#shownPid || typeof this.#engine === 'string') return
    this.#shownPid = pid
    this.#note([`The engine has pid ${pid}. To debug it: ${attachCommands(this.#engine, pid).join(', or: ')}`])
  }

  #showWait(pid: number): void {
    const isNew = this.#hasWaited && pid !== this.#shownPid
    const isExecutable = typeof this.#engine === 'object' && 'command' in this.#engine
    this.#hasWaited = true
    this.#shownPid = pid
    this.#note([
      isNew
        ? `The engine has a new process, with pid ${pid}, and waits before it opens its files.`
        : `The engine has pid ${pid}, and waits before: ${this.#currentOperation}`,
      'Attach a debugger in another terminal (with sudo if needed):',
      ...attachCommands(this.#engine, pid).map((command) => `  ${command}`),
      ...(isExecutable && !isNew
        ? ["To see all variables, build without optimization. In Go: -gcflags='all=-N -l'"]
        : []),
      'Set breakpoints, and let the debugger continue. There is no time limit.',
      'Enter: continue, c: continue and do not wait again, q: quit',
    ])
  }

  #show(step: ReplayStep): void {
    const { operation, answer, expected, files } = step
    this.#note([
      ...(this.#live.isShowing(operation) ? [] : [operation]),
      ...(answer === '' ? [] : [`    ${english(withoutLastMessages(answer))}`]),
      ...(expected === undefined ? [] : [`    WRONG, expected ${english(expected)}`]),
      ...files.map((line) => `    ${line}`),
    ])
  }

  #note(lines: readonly string[]): void {
    this.#live.flush()
    if (lines.length > 0)
      this.#context.output.note(
        withRowKeys(lines)
          .map((line) => truncateLine(line))
          .join('\n'),
      )
  }

  /** Waits until the user asks for the next step, continues or quits. */
  async next(): Promise<void> {
    while (!this.#isContinuing) {
      const { done, value: key } = await this.#keys.next()
      if (done === true || quitKeys.has(key)) {
        this.#quit.abort()
        return
      }
      if (key === 'c') {
        this.#isContinuing = true
        // Stop reading keys, so that Ctrl+C raises a signal again.
        await this.close()
      }
      if (key === '\r' || key === '\n') return
    }
  }

  /** Stops reading keys. */
  async close(): Promise<void> {
    await this.#keys.return?.()
  }
}
