import { fork, type ChildProcess } from 'node:child_process'
import { acceptRealTime } from '#test/support/real-time'
import type { ProgramFunctions } from './serve-program'

/** The process in which the program runs, as it does beside a real window. */
export class ProgramProcess {
  readonly #child: ChildProcess = fork('test/renderer/claims/live/program.mjs', {
    serialization: 'advanced',
    execArgv: [],
  })
  readonly #started = this.#nextMessage()

  constructor() {
    // It is simulated, and takes turns with the test.
    acceptRealTime('processes')
  }

  /** One call at a time. */
  async call<Name extends keyof ProgramFunctions>(name: Name, ...parameters: Parameters<ProgramFunctions[Name]>) {
    await this.#started
    if (!this.#child.connected) throw new Error('The simulated program has ended.')
    this.#child.send([name, ...parameters])
    return (await this.#nextMessage()) as Awaited<ReturnType<ProgramFunctions[Name]>>
  }

  async close(): Promise<void> {
    if (!this.#child.connected) return
    const ended = new Promise((resolve) => this.#child.once('exit', resolve))
    this.#child.disconnect()
    await ended
  }

  #nextMessage(): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const fail = () => reject(new Error('The simulated program has ended. Its error is printed above.'))
      this.#child.once('exit', fail).once('message', ([result]: unknown[]) => {
        this.#child.off('exit', fail)
        resolve(result)
      })
    })
  }
}
