import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import { RealClock } from '#base/env'
import { childEnvironment, closeSoonAfterExit } from '#base/env/real'
import { killWithDescendants } from '#base/env/real/processes/descendants'
import { killOnParentExit, hasExited } from '#base/env/real/processes/process-group'
import { atNextTurn } from '#base/env/time/turns'
import { SandboxError } from '#base/errors/sandbox-error'
import { outputExcerpt } from '#base/strings/output-excerpt'
import { truncateUtf8, textOfBytes } from '#base/strings/visible-text'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import type { EngineWatcher, WatchedProcess } from '../module/engine-watcher'
import { engineMalfunction } from '../native-errors'
import { FrameSplitter, FrameWriter, type FrameReader } from './frames'

const methodCodes = {
  open: 1,
  get: 2,
  write: 3,
  scan: 4,
  snapshot: 5,
  release: 6,
  flush: 7,
  close: 8,
  properties: 9,
  compact: 10,
  threads: 11,
  overlaps: 12,
  describeFiles: 13,
} as const

const STATUS_OK = 0
const STATUS_CORRUPTION = 2

/** The amount of standard error that is kept. It is large, because a long backtrace follows the message of a panic. */
const RETAINED_STDERR_CHARACTERS = 1_000_000
const EXIT_GRACE_MS = 2_000

interface PendingCall {
  resolve(response: FrameReader): void
  reject(error: Error): void
}

/** Calls an executable over its standard input and output. Any number of calls can be in flight. */
export class EngineProcess implements WatchedProcess {
  readonly traffic = { requests: 0, sentBytes: 0, receivedBytes: 0 }
  readonly #name: string
  readonly #child: ChildProcessWithoutNullStreams
  readonly #pendingCalls = new Map<number, PendingCall>()
  readonly #responseSplitter = new FrameSplitter(
    (id, status) => this.#pendingCalls.has(id) && status <= STATUS_CORRUPTION,
  )
  readonly #whenExited: Promise<void>
  readonly #watcher: EngineWatcher | undefined
  #lastCallId = 0
  /** The error with which all calls fail once the process has ended. */
  #failure: Error | undefined
  #errorOutput = ''

  /** Starts the process. `command` is the executable and its arguments, which no shell interprets. */
  constructor(name: string, command: readonly string[], watcher?: EngineWatcher) {
    this.#watcher = watcher
    this.#name = name
    const [executable = '', ...args] = command
    const child = spawn(executable, args, { env: childEnvironment(), stdio: 'pipe', windowsHide: true })
    this.#child = child
    killOnParentExit(child)
    closeSoonAfterExit(child)
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      if (this.#errorOutput.length > 2 * RETAINED_STDERR_CHARACTERS)
        this.#errorOutput = this.#errorOutput.slice(-RETAINED_STDERR_CHARACTERS)
      this.#errorOutput += text
      this.traffic.receivedBytes += Buffer.byteLength(text)
      watcher?.onOutput(text)
    })
    child.stdout.on('data', (chunk: Buffer) => {
      this.traffic.receivedBytes += chunk.length
      if (watcher === undefined) this.#receive(chunk)
      // Output that was printed before an answer must arrive before the next operation begins.
      else atNextTurn(() => this.#receive(chunk))
    })
    // A broken pipe is ignored, because the exit of the process reports the cause.
    child.stdin.on('error', () => undefined)
    this.#whenExited = new Promise((resolve) => {
      child.on('error', (cause) => {
        if (child.pid !== undefined) return
        const errorText = text('engineErrors.notStarted', { path: executable, reason: cause.message })
        this.#failAllCalls(new SandboxError('ENGINE_NOT_AVAILABLE', errorText, { cause }))
        resolve()
      })
      child.on('close', (status, signal) => {
        const exitReason = signal ?? text('engineErrors.exitStatus', { status: String(status) })
        this.#failAllCalls(this.#errorWithStderr(text('engineErrors.endedWith', { name, end: exitReason })))
        resolve()
      })
    })
    watcher?.onProcess?.(this)
  }

  /** The id of the process, or undefined if it did not start. */
  get pid(): number | undefined {
    return this.#child.pid
  }

  /**
   * Sends a request to the process, and resolves with its response.
   * @throws SandboxError ENGINE_IO, ENGINE_NOT_AVAILABLE; the error with which the engine responds
   */
  call(method: keyof typeof methodCodes, fields = new FrameWriter()): Promise<FrameReader> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    this.#lastCallId = (this.#lastCallId % 0xffff_ffff) + 1
    const id = this.#lastCallId
    return new Promise((resolve, reject) => {
      this.#pendingCalls.set(id, { resolve, reject })
      const frame = fields.finish(id, methodCodes[method])
      this.traffic.requests += 1
      this.traffic.sentBytes += frame.length
      this.#child.stdin.write(frame)
    })
  }

  async ping(): Promise<void> {
    await this.call('get', new FrameWriter().number(0).text('default').number(0))
  }

  /** Closes standard input and waits for the process to exit. It is killed after a grace period, unless it is being debugged. */
  async end(): Promise<void> {
    this.#child.stdin.end()
    const timer = new RealClock().setTimer(EXIT_GRACE_MS, () => {
      if (this.#watcher?.debuggerHooks?.isUnlimited !== true) this.kill()
    })
    await this.#whenExited
    timer.cancel()
  }

  /**
   * Kills the engine as a crash would, even if a wrapper script started it, and waits for its exit.
   * @throws SandboxError ENGINE_IO if it had already ended by itself
   */
  async crash(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure
    try {
      if (this.#child.pid !== undefined && !hasExited(this.#child)) await killWithDescendants(this.#child.pid)
    } finally {
      this.kill()
      await this.#whenExited
    }
  }

  kill(): void {
    this.#child.kill('SIGKILL')
  }

  #receive(chunk: Buffer): void {
    if (this.#failure !== undefined) return
    const frames = this.#responseSplitter.push(chunk)
    if (frames === undefined) {
      this.#failOnStrayOutput()
      return
    }
    for (const frame of frames) {
      const call = this.#pendingCalls.get(frame.id)
      this.#pendingCalls.delete(frame.id)
      if (frame.status === STATUS_OK) call?.resolve(frame)
      else {
        const code = frame.status === STATUS_CORRUPTION ? { code: 'ENGINE_CORRUPTION' } : {}
        call?.reject(Object.assign(new Error(frame.text()), code))
      }
    }
    // Stray output can be shorter than a header, and no response may follow that would reveal it.
    if (this.#pendingCalls.size === 0 && this.#responseSplitter.hasPendingBytes) this.#failOnStrayOutput()
  }

  #failOnStrayOutput(): void {
    const printed = textOfBytes(truncateUtf8(this.#responseSplitter.strayBytes(), 200))
    const error = this.#errorWithStderr(text('engineErrors.printed', { name: this.#name, printed }))
    this.#watcher?.onBrokenProtocol(error)
    this.#failAllCalls(error)
    this.kill()
  }

  #errorWithStderr(what: Text): SandboxError {
    const output = outputExcerpt(this.#errorOutput)
    return engineMalfunction(output === '' ? what : text('engineErrors.lastMessages', { what, output }))
  }

  #failAllCalls(error: Error): void {
    this.#failure ??= error
    for (const { reject } of this.#pendingCalls.values()) reject(this.#failure)
    this.#pendingCalls.clear()
  }
}
