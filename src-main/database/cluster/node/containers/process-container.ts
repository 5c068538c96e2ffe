import { fork, type ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { childEnvironment, closeSoonAfterExit } from '#base/env/real'
import { text } from '#locales/database/text'
import type { TextValue } from '#locales/text'
import type { NodeContainerListener, NodeContainer } from './node-container'

/** The number of trailing characters of standard error that are kept, to be quoted if the process fails. */
const MAX_STDERR_CHARACTERS = 2_000
/** The length at which a line that a user's code prints is cut. */
const MAX_LINE_CHARACTERS = 2_000

/** Runs a node in a child process, which exits by itself when its parent is gone. */
export class ProcessContainer implements NodeContainer {
  readonly kind = 'process'
  readonly pauseRefusal = process.platform === 'win32' ? text('clusterErrors.noSignals') : undefined
  readonly #entryPath: string
  #child: ChildProcess | undefined

  /** Prepares a process that runs the bundled program at `entryPath`, an absolute system path. */
  constructor(entryPath: string) {
    this.#entryPath = entryPath
  }

  launch({ onMessage, onEnd, userCode }: NodeContainerListener): Promise<void> | undefined {
    const { onLine, waitForDebugger } = userCode ?? {}
    const child = fork(this.#entryPath, [String(process.pid)], {
      env: childEnvironment(),
      execArgv: waitForDebugger === undefined ? [] : ['--inspect=127.0.0.1:0'],
      serialization: 'advanced',
      stdio: ['ignore', onLine === undefined ? 'ignore' : 'pipe', 'pipe', 'ipc'],
    })
    closeSoonAfterExit(child)
    let stderrText = ''
    let hasEnded = false
    const reportEnd = (reason: TextValue) => {
      if (hasEnded) return
      hasEnded = true
      const output = stderrText.trim()
      if (reason === '') onEnd(output)
      else onEnd(output === '' ? reason : text('clusterErrors.reasonWithOutput', { reason, output }))
    }
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      stderrText = (stderrText + text).slice(-MAX_STDERR_CHARACTERS)
    })
    child.on('message', onMessage)
    // Only a failed spawn is handled here. For other errors, 'close' reports a better reason.
    child.on('error', (error) => {
      if (child.pid === undefined) reportEnd(error.message)
    })
    child.on('close', (code, signal) => {
      if (signal !== null) reportEnd(text('clusterErrors.endedBySignal', { signal }))
      else reportEnd(code === 0 ? '' : text('clusterErrors.processEndedWithCode', { code: String(code) }))
    })
    this.#child = child
    let onInspector: (address: string) => void = () => undefined
    for (const input of onLine === undefined ? [] : [child.stdout, child.stderr].filter((stream) => stream !== null)) {
      createInterface({ input }).on('line', (line) => {
        const address = /^Debugger listening on ws:\/\/([\d.:]+)\//.exec(line)?.[1]
        if (address !== undefined) onInspector(address)
        else if (!line.startsWith('For help, see: ')) onLine?.(line.slice(0, MAX_LINE_CHARACTERS))
      })
    }
    return waitForDebugger && new Promise<string>((resolve) => (onInspector = resolve)).then(waitForDebugger)
  }

  post(message: object): void {
    if (this.#child?.connected === true) this.#child.send(message)
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal)
  }

  end(): void {
    this.signal('SIGKILL')
  }
}
