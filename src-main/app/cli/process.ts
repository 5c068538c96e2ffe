import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { addAbortSignal, type Readable } from 'node:stream'
import type { ReadStream } from 'node:tty'
import type { Clock } from '#base/env'
import { CLEAR_LINE } from '#base/env/real'
import { SandboxError } from '#base/errors/sandbox-error'
import { checkInputSize, type InputKind } from '#base/input-limits'
import { InputDecoder } from '#base/strings/input-text'
import { printableLine } from '#base/strings/visible-text'
import { PROGRESS_DELAY_MS, exitStatus, type Output } from './command'
import { KeySplitter } from './key-splitter'
import { checkLineLength } from './line-limit'
import { outputError } from './output/guarded-output'

/** The {@link Output} on the standard streams of this process. Progress is one line that overwrites itself. */
export class ProcessOutput implements Output {
  readonly #startedAtMs = Date.now()
  readonly #isTerminal = process.stderr.isTTY
  #isProgressShown = false
  #firstWriteError: SandboxError | undefined

  constructor() {
    // `write` reports the errors of standard output.
    process.stdout.on('error', () => undefined)
    // There is nowhere left to report errors.
    process.stderr.on('error', () => undefined)
  }

  /**
   * Writes to standard output, and waits until the stream has taken the data.
   * @throws SandboxError DISK_FULL, DISK_IO
   */
  async write(data: string | Uint8Array): Promise<void> {
    this.#clearProgress()
    const error = await new Promise<NodeJS.ErrnoException | null | undefined>((resolve) => {
      process.stdout.write(data, resolve)
    })
    if (!error) return
    // Keep the first error: later ones may only say that the stream is destroyed.
    this.#firstWriteError ??= outputError(error)
    throw this.#firstWriteError
  }

  note(line: string): void {
    this.#clearProgress()
    process.stderr.write(`${line}\n`)
  }

  progress(line: string | undefined): void {
    if (!this.#isTerminal || Date.now() - this.#startedAtMs < PROGRESS_DELAY_MS) return
    this.#clearProgress()
    if (line === undefined) return
    process.stderr.write(printableLine(line).slice(0, (process.stderr.columns || 80) - 1))
    this.#isProgressShown = true
  }

  #clearProgress(): void {
    if (this.#isProgressShown) process.stderr.write(CLEAR_LINE)
    this.#isProgressShown = false
  }
}

const PARENT_POLL_INTERVAL_MS = 250
/** The id of the init process, which adopts orphaned processes. */
const INIT_PID = 1
/** Matches an npm script that runs only this program, so that npm's shell waits for it. */
const FOREGROUND_NPM_SCRIPT = /^['"]?dingo-sandbox['"]?(?: [^&;|]*)?$/

interface ProcessContext {
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly clock: Pick<Clock, 'setTimer'>
  /** Returns the id of the current parent process. */
  parentId(): number
}

/**
 * Calls back when the npm that started this program has ended, and returns a function that stops watching.
 *
 * npm passes a signal only to its shell, so nothing would stop a cluster that was started with `npx . cluster &`. Other
 * parents end only an ephemeral cluster (cluster/watch-parent.ts): a shell may start a service and exit.
 */
export function watchNpm(context: ProcessContext, onNpmExit: () => void): () => void {
  if (!FOREGROUND_NPM_SCRIPT.test(context.environment['npm_lifecycle_script'] ?? '')) return () => undefined
  const parentId = context.parentId()
  // In a container, npm may be the first process, which never ends before this one.
  if (parentId === INIT_PID) return () => undefined
  return pollParent(context.clock, () => context.parentId() !== parentId, onNpmExit)
}

/** Calls back once `hasEnded` says so, and returns a function that stops asking. Node has no event for a parent's end. */
export function pollParent(clock: Pick<Clock, 'setTimer'>, hasEnded: () => boolean, onEnd: () => void): () => void {
  const check = () => {
    if (hasEnded()) onEnd()
    else timer = clock.setTimer(PARENT_POLL_INTERVAL_MS, check)
  }
  let timer = clock.setTimer(PARENT_POLL_INTERVAL_MS, check)
  return () => timer.cancel()
}

/**
 * Reads a stream to its end.
 * @param name the name of the file, or undefined for standard input
 * @throws SandboxError CANCELLED; the errors of {@link checkInputSize} and of the stream
 */
export async function readToEnd(
  input: Readable,
  signal: AbortSignal,
  kind: InputKind,
  name?: string,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  let totalBytes = 0
  for await (const chunk of chunksOf(input, signal)) {
    chunks.push(chunk)
    totalBytes += chunk.length
    checkInputSize(kind, totalBytes, name)
  }
  if (signal.aborted) throw new SandboxError('CANCELLED', 'Reading the input was cancelled.')
  return Buffer.concat(chunks)
}

/** Yields each line as soon as it is complete. Invalid bytes are marked as in {@link InputDecoder}. */
export async function* readLines(input: Readable, signal: AbortSignal): AsyncGenerator<string, void, undefined> {
  const decoder = new InputDecoder()
  let unfinishedLine = ''
  for await (const chunk of chunksOf(input, signal)) {
    // Only the new text is searched, or a long line would take quadratic time.
    const lines = decoder.decode(chunk).split('\n')
    lines[0] = unfinishedLine + (lines[0] ?? '')
    checkLineLength(lines[0])
    unfinishedLine = lines.pop() ?? ''
    for (const line of lines) yield line.endsWith('\r') ? line.slice(0, -1) : line
  }
  unfinishedLine += decoder.end()
  if (unfinishedLine !== '') yield unfinishedLine
}

export type TerminalInput = Readable & Pick<ReadStream, 'isTTY' | 'setRawMode'>

/** Yields each key press as its whole escape sequence. A terminal is in raw mode meanwhile, so it does not echo. */
export async function* terminalKeys(
  input: TerminalInput,
  signal: AbortSignal,
): AsyncGenerator<string, void, undefined> {
  if (signal.aborted) return
  const isTerminal = input.isTTY
  if (isTerminal) input.setRawMode(true)
  try {
    const splitter = new KeySplitter()
    for await (const chunk of chunksOf(input, signal)) yield* splitter.split(chunk).map(({ sequence }) => sequence)
  } finally {
    if (isTerminal) input.setRawMode(false)
  }
}

/** Yields the chunks of a stream until the signal aborts. That also closes the stream, which would keep the process alive. */
async function* chunksOf(input: Readable, signal: AbortSignal): AsyncGenerator<Buffer, void, undefined> {
  try {
    for await (const chunk of addAbortSignal(signal, input)) yield Buffer.from(chunk as Uint8Array)
  } catch (thrown) {
    if (!signal.aborted) throw thrown
  }
}

/** Starts the program with its screens, as `npm start` does, and resolves with its exit status. The signal terminates it. */
export function startProgram(args: readonly string[], signal: AbortSignal): Promise<number> {
  const launcherPath = join(__dirname, '..', '..', 'src-main', 'app', 'launcher', 'start.mjs')
  const child = spawn(process.execPath, [launcherPath, ...args], { stdio: 'inherit' })
  signal.addEventListener('abort', () => child.kill('SIGTERM'))
  return new Promise((resolveStatus, reject) => {
    child.once('error', reject)
    child.once('close', (code) => {
      resolveStatus(code ?? exitStatus.interrupted)
    })
  })
}
