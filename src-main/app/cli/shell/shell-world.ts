import type { CommandWorld } from '../command'

/** The environment of a shell. */
export interface ShellWorld extends CommandWorld {
  /** The same world for one command, which has its own signal. */
  withSignal(signal: AbortSignal): CommandWorld
}

export interface Pager {
  /** @returns false if the user has quit */
  write(text: string): Promise<boolean>
  /** Resolves when the user has quit. */
  end(): Promise<void>
}

/** @returns the texts that can replace the end of the line, and that end */
export type LineCompleter = (line: string) => Promise<[candidates: string[], replaced: string]>

/** The terminal of a shell. */
export interface ShellTerminal {
  /** Undefined after Ctrl+D, or if the signal aborts. Ctrl+C discards the line, unless `onInterrupt` is set. */
  readLine(prompt: string, signal: AbortSignal, completer?: LineCompleter): Promise<string | undefined>
  /** Reads one key press. Returns undefined if the signal aborts. */
  readKey(signal: AbortSignal): Promise<string | undefined>
  /** Set while a command is running. Called for Ctrl+C. */
  onInterrupt: (() => void) | undefined
  /** Discards input that was typed or pasted ahead. @returns whether that was more than blanks */
  discardInput(): boolean
  /** Saves a line for later sessions. */
  remember(line: string): Promise<void>
  size(): { readonly rows: number; readonly columns: number }
  /** Prints without escaping control characters, so never pass it text from a cluster as it is. */
  draw(text: string): void
  openPager(): Pager
  close(): void
}
