import { PROGRESS_DELAY_MS, commandInterrupted, formatError, type CommandContext, type Output } from '../command'

export class ShellCommandOutput implements Output {
  isEmpty = true
  hasNotes = false
  readonly #context: CommandContext
  readonly #progressTimer: { cancel(): unknown }
  #showsProgress = false

  constructor(context: CommandContext) {
    this.#context = context
    this.#progressTimer = context.clock.setTimer(PROGRESS_DELAY_MS, () => (this.#showsProgress = true))
  }

  write(data: string | Uint8Array): Promise<void> {
    this.isEmpty &&= data.length === 0
    return this.#context.output.write(data)
  }

  note(line: string): void {
    this.hasNotes = true
    // An interruption needs no message: the user has just pressed Ctrl+C, or left the pager.
    if (!(this.#context.signal.aborted && line === formatError(commandInterrupted(), false)))
      this.#context.output.note(line)
  }

  progress(line: string | undefined): void {
    if (this.#showsProgress) this.#context.output.progress(line)
  }

  end(): void {
    this.#progressTimer.cancel()
    this.progress(undefined)
  }
}
