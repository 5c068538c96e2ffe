import { pluralize } from '#base/strings/pluralize'
import { english } from '#locales/app/text'
import type { EngineOutput } from '#tools/workbench/common/engine-output'
import type { FindingStep } from '#tools/workbench/common/finding-steps'
import type { EngineWork } from '#tools/workbench/process/engine-runner'
import { reproduce, type ReproductionAttempt } from '#tools/workbench/reproduce'
import type { RunPosition, ProcessEvent, RunResult } from '#tools/workbench/run-events'
import type { CommandContext } from '../command'
import { locateFailure } from './debugger'
import { formatFinding } from './findings'
import { LiveOutput } from './printed-output'
import { ReplayStepper } from './replay-stepper'

const DID_NOT_WAIT_NOTE =
  'The replay did not wait: the engine failed elsewhere, or while it ran under strace. Try again, or add --step.'
const UNCONFINED_NOTE =
  'With --wait, the engine can access all your files, because no debugger can attach to a confined process.'

/** Replays a file on an engine in one of several ways, and shows the progress and the engine's output. */
export class Replayer {
  readonly #context: CommandContext
  readonly #work: EngineWork & ReproductionAttempt
  readonly #live: LiveOutput
  #stepper: ReplayStepper | undefined
  #attempts = 0
  #hasFailed = false

  constructor(context: CommandContext, work: Pick<EngineWork, 'engine' | 'observed'> & ReproductionAttempt) {
    this.#context = context
    this.#work = { ...work, onEvent: (event) => this.#showProgress(event) }
    this.#live = new LiveOutput(context.output)
  }

  /** Whether the user has quit. A replay that was running then rejects. */
  get hasQuit(): boolean {
    return this.#stepper?.signal.aborted === true
  }

  /** Replays until the defect shows or has become unlikely, and measures its failure rate. */
  async repeat(): Promise<RunResult> {
    const result = await reproduce({ ...this.#work, measures: true }, (attempt) => this.#attempt(attempt))
    this.#live.flush()
    return result
  }

  /**
   * Replays once, one operation per key press.
   * @param waits whether each new process of the engine waits for a debugger
   */
  step(waits: boolean): Promise<RunResult> {
    return this.#runInteractively(this.#work, { stepping: true, stop: waits ? 'each-process' : undefined })
  }

  /**
   * Finds the failing operation, then replays again and waits for a debugger before it.
   * @returns undefined if the defect showed only in the first replay
   */
  async debug(): Promise<RunResult | undefined> {
    let work = this.#work
    let place: RunPosition | undefined
    const first = await reproduce(work, async (attempt) => {
      work = { ...work, ...attempt }
      const located = await locateFailure(this.#context, work)
      place = located.place
      return located.result
    })
    const [finding] = first.findings
    if (finding === undefined) return first
    this.#context.output.note(formatFinding(finding))
    const second = await this.#runInteractively(work, { stepping: false, stop: place ?? 'each-process' })
    return second.findings.length > 0 ? second : undefined
  }

  /** Shows steps that have already happened, one per key press. */
  async showRecordedSteps(steps: readonly FindingStep[]): Promise<void> {
    await this.#stepper?.close()
    await this.#openStepper(true).showRecordedSteps(steps)
  }

  /** Prints the rest of the engine's output, and stops reading keys. */
  async close(): Promise<void> {
    this.#live.flush()
    await this.#stepper?.close()
  }

  async #attempt(attempt: ReproductionAttempt): Promise<RunResult> {
    this.#attempts += 1
    // Among the later attempts, only the output of the first failure matters.
    const buffered: EngineOutput[] = []
    const result = await this.#context.runEngine({
      ...this.#work,
      ...attempt,
      onOutput: (printed) => {
        if (this.#attempts === 1) this.#live.add(printed)
        else if (!this.#hasFailed) buffered.push(printed)
      },
    })
    this.#hasFailed ||= result.findings.length > 0
    if (this.#hasFailed && buffered.length > 0) {
      this.#live.flush()
      this.#context.output.note(`Attempt ${this.#attempts} failed. Its output:`)
      for (const printed of buffered) this.#live.add(printed)
    }
    return result
  }

  async #runInteractively(
    work: EngineWork,
    { stepping, stop }: { readonly stepping: boolean; readonly stop: RunPosition | 'each-process' | undefined },
  ): Promise<RunResult> {
    if (stop !== undefined && typeof work.engine === 'object' && 'module' in work.engine)
      this.#context.output.note(UNCONFINED_NOTE)
    const stepper = this.#openStepper(stepping)
    const result = await this.#context.runEngine({
      ...work,
      debugging: { isUnlimited: true, stop },
      onEvent: (event) => stepper.onEvent(event),
      onPause: () => stepper.next(),
      onOutput: (printed) => this.#live.add(printed),
      signal: stepper.signal,
    })
    this.#live.flush()
    if (stop !== undefined && !stepper.hasWaited) this.#context.output.note(DID_NOT_WAIT_NOTE)
    return result
  }

  #openStepper(stepping: boolean): ReplayStepper {
    this.#stepper = new ReplayStepper(this.#context, this.#work.engine, this.#live, stepping)
    return this.#stepper
  }

  #showProgress(event: ProcessEvent): void {
    if (event.kind !== 'progress') return
    const attempt = this.#attempts > 1 ? `attempt ${this.#attempts}: ` : ''
    const length = event.total === undefined ? '' : `${event.done} of ${pluralize(event.total, 'operation')}: `
    this.#context.output.progress(`${attempt}${length}${english(event.doing)}`)
  }
}
