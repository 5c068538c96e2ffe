import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { SandboxError } from '#base/errors/sandbox-error'
import type { LibraryRoot, ScanBatches } from './library-worker'
import { ObjectLink, Opaque, withStack } from './object-link'

/** The worker thread that all open clusters and clients share. It ends with the last of them. */
export class LibraryThread {
  static #current: LibraryThread | undefined
  // The options of the test's process can load its runner's code, or forbid a worker's file.
  readonly #worker = new Worker(join(__dirname, 'library-worker.cjs'), { execArgv: [] })
  readonly #link = new ObjectLink({
    post: (message) => this.#worker.postMessage(message),
    // The result of a transaction's work comes back as the same value.
    prepareResult: (result) => new Opaque(result),
    wrapMethod: (name, call) => (name.startsWith('scan') ? (...args) => scanOf(call, args, new Error()) : undefined),
    onBusy: (isBusy) => {
      this.#isBusy = isBusy
      this.#updateReference()
    },
  })
  readonly #exited: Promise<void>
  readonly #users = new Set<{ readonly keepsAlive: boolean }>()
  #isBusy = false

  private constructor() {
    this.#worker.on('message', this.#link.receive)
    this.#worker.on('error', (error: Error) => this.#link.close(threadError(error)))
    this.#exited = new Promise((resolve) => {
      this.#worker.on('exit', () => {
        if (LibraryThread.#current === this) LibraryThread.#current = undefined
        this.#link.close(
          new SandboxError('CLIENT_CLOSED', 'The cluster or the client was closed. Use it only before close().'),
        )
        resolve()
      })
    })
  }

  /**
   * Calls a method of the thread, which runs until `release` is called or the method fails.
   * @param keepsAlive whether the process continues until `release`, even while no call is pending
   */
  static async open(name: 'startCluster' | 'connect' | 'testEngine', args: unknown[], keepsAlive: boolean) {
    const site = new Error()
    let thread: LibraryThread
    try {
      thread = LibraryThread.#current ??= new LibraryThread()
    } catch (thrown) {
      throw threadError(thrown as Error)
    }
    const user = { keepsAlive }
    thread.#users.add(user)
    const release = () => thread.#release(user)
    try {
      const [, result] = await Promise.all([
        thread.#call('setEnvironment', [{ ...process.env }], site),
        thread.#call(name, args, site),
      ])
      return { result, release }
    } catch (thrown) {
      await release()
      throw thrown
    }
  }

  #call(name: keyof LibraryRoot, args: unknown[], site: Error): Promise<unknown> {
    return this.#link.callRoot(name, args, site)
  }

  async #release(user: { readonly keepsAlive: boolean }): Promise<void> {
    this.#users.delete(user)
    this.#updateReference()
    if (this.#users.size > 0) return
    if (LibraryThread.#current === this) LibraryThread.#current = undefined
    // The thread may have failed already.
    await Promise.allSettled([this.#call('end', [], new Error()), this.#exited])
  }

  #updateReference(): void {
    const isEnding = this.#users.size === 0
    if (this.#isBusy || isEnding || [...this.#users].some(({ keepsAlive }) => keepsAlive)) this.#worker.ref()
    else this.#worker.unref()
  }
}

const threadError = (cause: Error): SandboxError =>
  new SandboxError('INTERNAL', `The worker thread of the library has failed: ${cause.message}`, { cause })

function scanOf(open: (args: unknown[], site: Error) => Promise<unknown>, args: unknown[], site: Error) {
  const notes: string[] = []
  const fail = (thrown: unknown): never => {
    throw withStack(SandboxError.from(thrown), site)
  }
  async function* rows() {
    const batches = (await open(args, site)) as ScanBatches
    try {
      for (let batch; (batch = await batches.next()).length > 0;) yield* batch
    } finally {
      // This also throws the error of `next` again.
      for (const note of await batches.finish().catch(fail)) notes.push(note)
    }
  }
  return Object.assign(rows(), { notes })
}
