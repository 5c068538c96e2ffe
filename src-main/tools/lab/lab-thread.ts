import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { RemoteCalls } from '#base/remote-calls'
import { text } from '#locales/tools/text'
import type { EngineChoice } from '../simulation/cluster/simulated-engines'
import type { LabCalls, LabHostCalls } from './lab-calls'

type CallResult<Name extends keyof LabCalls> = Awaited<ReturnType<LabCalls[Name]>>

/** Starts a thread that runs `serveLab`. It loads `engines`, which must never come from a page or a run. */
export type StartLabThread = (
  listener: {
    received(message: object): void
    /** Called when the thread has ended with an error. */
    failed(thrown: unknown): void
  },
  engines?: EngineChoice,
) => RunningThread

interface RunningThread {
  post(message: object): void
  end(): Promise<void>
}

/** The callbacks for notifications from the Lab's thread. */
export interface LabThreadListener extends Partial<Omit<LabHostCalls, 'attempt'>> {
  /** Called when the thread has ended with an error. The next call starts a new thread. */
  failed(error: SandboxError): void
}

/** Creates the error for calls that are pending or made after the Lab was closed. */
export const labClosedError = () => new SandboxError('CANCELLED', text('toolErrors.labClosed'))

/** Calls functions in a thread of the Lab, which starts with the first call. */
export class LabThread {
  readonly #startThread: StartLabThread
  readonly #listener: LabThreadListener
  #remote: RemoteCalls<LabCalls> | undefined
  #thread: RunningThread | undefined
  #whenClosed: Promise<void> | undefined
  #helpers: readonly LabThread[] = []

  constructor(startThread: StartLabThread, listener: LabThreadListener) {
    this.#startThread = startThread
    this.#listener = listener
  }

  /**
   * Calls a function in the thread, starting the thread if necessary.
   * @throws SandboxError the errors of {@link LabCalls}; CANCELLED once the thread is closed
   */
  call<Name extends keyof LabCalls>(name: Name, ...parameters: Parameters<LabCalls[Name]>): Promise<CallResult<Name>> {
    if (this.#whenClosed !== undefined) return Promise.reject(labClosedError())
    this.#remote ??= this.#start()
    return this.#remote.call(name, ...parameters)
  }

  /**
   * Shrinks a run that breaks a rule. The listener receives each `shorter` run.
   * @param helpers other threads, which try candidates in parallel
   * @throws SandboxError INVALID_ARGUMENT if no rule is broken, CANCELLED once one of the threads is closed
   */
  shrink(text: string, helpers: readonly LabThread[]): Promise<void> {
    this.#helpers = helpers
    return this.call('shrink', text, helpers.length)
  }

  /** Ends the thread, and prevents a new one. It may be called twice; both calls wait until the thread has ended. */
  close(): Promise<void> {
    this.#remote?.close(labClosedError())
    return (this.#whenClosed ??= this.#thread?.end() ?? Promise.resolve())
  }

  #start(): RemoteCalls<LabCalls> {
    const calls: LabHostCalls = {
      changed: (view, text) => this.#listener.changed?.(view, text),
      progress: (events) => this.#listener.progress?.(events),
      attempted: () => this.#listener.attempted?.(),
      shorter: (text, actions) => this.#listener.shorter?.(text, actions),
      attempt: (index, run) => {
        const helper = this.#helpers[index]
        assert(helper !== undefined, 'the Lab asks only the helpers that it was given')
        return helper.call('attempt', run)
      },
    }
    const remote = new RemoteCalls<LabCalls>(calls, (message) => thread.post(message))
    const thread = this.#startThread({
      received: remote.receive,
      failed: (thrown) => {
        if (remote.isClosed) return
        const error = SandboxError.from(thrown)
        remote.close(error)
        this.#remote = this.#thread = undefined
        this.#listener.failed(error)
      },
    })
    this.#thread = thread
    return remote
  }
}
