import { createBirpc, type BirpcReturn } from 'birpc'
import { text } from '#locales/base/text'
import { SandboxError, type SerializedSandboxError } from './errors/sandbox-error'

/** Hands a message to the other side of a {@link RemoteCalls}. Only birpc reads it. */
export type PostMessage = (message: object) => void

type Functions<Calls> = Record<keyof Calls, (...args: never[]) => unknown>
type Dispatcher = Record<'call' | 'notify', (name: PropertyKey, args: unknown[]) => unknown>

/**
 * Calls the functions of another thread or process, and lets it call local ones. Functions start in the order in which
 * they were called, but a notification can overtake a reply of the same turn. SandboxErrors keep their code and text.
 * Calls have no timeout.
 *
 * Arguments are not validated, so the other side must be our own code.
 */
export class RemoteCalls<Remote extends Functions<Remote>> {
  readonly #rpc: BirpcReturn<Dispatcher, Dispatcher>
  #onMessage: ((message: object) => unknown) | undefined
  #closeError: SandboxError | undefined

  /** Offers the own properties of `local` to the other side, whose messages must be passed to {@link receive}. */
  constructor(local: object, post: PostMessage) {
    const functions = new Map<PropertyKey, (...args: unknown[]) => unknown>(Object.entries(local))
    const run = async (name: PropertyKey, args: unknown[]) => {
      if (this.isClosed) return undefined
      const called = functions.get(name)
      if (called === undefined)
        throw new SandboxError('INTERNAL', text('argumentErrors.noRemoteFunction', { name: String(name) }))
      return called(...args)
    }
    const dispatcher: Dispatcher = {
      call: (name, args) => withSerializedError(() => run(name, args)),
      // If birpc got this promise, it would swallow its error.
      notify: (name, args) => void run(name, args),
    }
    this.#rpc = createBirpc<Dispatcher, Dispatcher>(dispatcher, {
      post: (message: object) => withSerializedError(() => post(message)),
      on: (onMessage) => void (this.#onMessage = onMessage),
      timeout: -1,
      // A result that cannot be cloned fails only its call. Only that case has a function name.
      onGeneralError: (_error, functionName) => functionName !== undefined,
    })
  }

  get isClosed(): boolean {
    return this.#closeError !== undefined
  }

  /** Handles a message that the other side has posted. */
  readonly receive: PostMessage = (message) => void this.#onMessage?.(message)

  /**
   * Calls a remote function, and resolves with its result.
   * @throws SandboxError the function's error, or the one given to {@link close}
   */
  call<Name extends keyof Remote>(name: Name, ...args: Parameters<Remote[Name]>) {
    const result = this.#closeError === undefined ? this.#rpc.call(name, args) : Promise.reject(this.#closeError)
    return result.catch(throwDeserialized) as Promise<Awaited<ReturnType<Remote[Name]>>>
  }

  /** Calls a remote function without a reply. If it throws, the other side has an unhandled rejection. */
  notify<Name extends keyof Remote>(name: Name, ...args: Parameters<Remote[Name]>): void {
    if (!this.isClosed) void this.#rpc.notify.asEvent(name, args).catch(throwDeserialized)
  }

  /** Rejects all pending and later calls, and runs no more local functions. The first error stays. */
  close(error: SandboxError): void {
    this.#closeError ??= error
    void this.#rpc.$rejectPendingCalls(({ reject }) => reject(error))
  }
}

/** Throws the error of `work` as plain data, because a cloned Error loses its code. */
async function withSerializedError(work: () => unknown): Promise<unknown> {
  try {
    return await work()
  } catch (thrown) {
    throw SandboxError.from(thrown).serialize() as unknown
  }
}

function throwDeserialized(thrown: unknown): never {
  throw SandboxError.is(thrown) ? thrown : SandboxError.deserialize(thrown as SerializedSandboxError)
}
