import { spawn, type ChildProcess } from 'node:child_process'
import { on } from 'node:events'
import { describeExit, killOnParentExit, killChildGroup } from '#base/env/real/processes/process-group'
import type { StatementCoverage } from '#base/user-source'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { EngineLauncher } from '../operations/engine-launcher'
import type { Outcome } from '../operations/outcome'
import type { TracedEngine, TracedRequest } from '../recording/traced-engine'
import { TracedSession } from '../recording/traced-session'
import type { EngineJob } from './engine-job'
import { postToHost } from './serve-host'

/** Runs an engine module in a copy of this process, under strace. */
export class TracedProcess implements TracedEngine {
  readonly #child: ChildProcess
  readonly #exitOutcome: Promise<Outcome>

  /** Starts the process and sends it the job. `straceOptions` are passed to strace. */
  constructor(job: EngineJob, straceOptions: readonly string[], onOutput: (printed: string) => void) {
    // With -DD, strace leaves the process group, and ends only when all processes of the engine have ended.
    const command = ['-DD', ...straceOptions, process.execPath, ...process.execArgv, process.argv[1] ?? '']
    const child = spawn('strace', command, {
      // Strace does not see what libuv does with io_uring, and counts the calls of each thread separately.
      env: { ...process.env, UV_USE_IO_URING: '0', UV_THREADPOOL_SIZE: '1' },
      stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
      serialization: 'advanced',
      detached: true,
    })
    this.#child = child
    killOnParentExit(child)
    // The child has no pipe to the host, which must end the job if Node denies something to the engine.
    child.on('message', ({ event }: { readonly event?: object }) => event && postToHost(event))
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', onOutput)
    // Ignore a broken pipe: the exit of the process is reported instead, and explains more.
    child.stdin?.on('error', () => undefined)
    child.stdin?.write(`${JSON.stringify(job)}\n`)
    this.#exitOutcome = new Promise((resolve) => {
      const resolveWithError = (error: TextValue) => {
        resolve({ error })
      }
      child.on('error', ({ message }) => {
        resolveWithError(text('engines.noProcess', { reason: message }))
      })
      child.once('exit', () => {
        this.#killProcessGroup()
      })
      child.once('close', () => {
        resolveWithError(text('engines.tracedEnded', { end: describeExit(child) }))
      })
    })
  }

  send(request: TracedRequest): Promise<Outcome> {
    const response = new Promise<Outcome>((resolve) => this.#child.once('message', resolve))
    // Sending fails only if the process ends, which is the outcome then.
    this.#child.send(request, () => undefined)
    return Promise.race([response, this.#exitOutcome])
  }

  async kill(): Promise<void> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) this.#killProcessGroup()
    await this.#exitOutcome
  }

  #killProcessGroup(): void {
    killChildGroup(this.#child)
  }
}

/** Answers the requests of a {@link TracedProcess} until this process is killed. */
export async function answerTracedRequests(launcher: EngineLauncher, coverage?: StatementCoverage): Promise<void> {
  const session = new TracedSession(launcher)
  let lastCount: number | undefined
  for await (const [request] of on(process, 'message') as AsyncIterable<readonly [TracedRequest]>) {
    const outcome = await session.execute(request)
    // This process has no orderly end, and only here does the engine's code for failed system calls run.
    const unreached = coverage?.neverRan()
    const count = unreached && Object.values(unreached).flat().length
    process.send?.(count === lastCount ? outcome : { ...outcome, event: { kind: 'coverage', unreached } })
    lastCount = count
  }
}
