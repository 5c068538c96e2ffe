import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { vi } from 'vitest'
import { defineComponent, h, KeepAlive, ref } from 'vue'
import { SandboxError } from '#base/errors/sandbox-error'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { useKeyboard } from '#renderer/services/commands/keyboard'
import { apiClientKey, type ApiClient } from '#renderer/services/connection/api-client'
import { useConnectionStore } from '#renderer/services/connection/connection-store'
import { followCluster } from '#renderer/shell/follow-cluster'
import type { ProgramProcess } from '#test/renderer/claims/live/program-process'
import type { PageCall, ProgramAnswer } from '#test/renderer/claims/live/simulated-program'
import { apiError, FakeApi } from '#test/renderer/support/fake-api'
import { createTestPinia, disposeTestPinia } from '#test/renderer/support/test-pinia'
import { createTranslator } from '#test/support/translator'

const TICK_MS = 200
const MAX_WAIT_MS = 180_000

interface Subscriber {
  readonly onData: (data: unknown) => void
  readonly onConnectionStateChange?: (change: { state: 'pending'; error: null }) => void
}

/** Data with its stores and shortcuts, connected to a simulated program. Time passes only in the methods of this class. */
export class DataPage {
  readonly router = new FakeApi().router
  /** Calls the program as another client would. */
  readonly api = this.#client(() => 0)
  /** Returns how long the page's next call waits before the program gets it, in ms. */
  delayMs: (path: string) => number = () => 0
  /** Returns whether the page's next call times out before the program gets it. */
  timesOut: (path: string) => boolean = () => false
  readonly isDataShown = ref(true)
  readonly #program: ProgramProcess
  readonly #pinia = createTestPinia()
  readonly #listeners = new Map<number, (answer: ProgramAnswer) => void>()
  #calls: Array<{ readonly call: PageCall; readonly dueMs: number }> = []
  #callsInFlight = 0
  #nowMs = 0
  #screen: VueWrapper | undefined

  constructor(program: ProgramProcess) {
    this.#program = program
  }

  /** Starts a cluster with three stores. The page's timers are simulated until {@link close}. */
  async open(): Promise<void> {
    await this.#program.call('open', 3)
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] })
  }

  async show(address: string): Promise<void> {
    await this.router.push(address)
    const shell = defineComponent(() => {
      useKeyboard()
      followCluster()
      return () => h(KeepAlive, () => (this.isDataShown.value ? h(DataScreen) : h('p')))
    })
    const plugins = [this.#pinia, this.router, createTranslator('en')]
    const provide = {
      [apiClientKey as symbol]: this.#client(
        (path) => this.delayMs(path),
        (path) => this.timesOut(path),
      ),
    }
    this.#screen = mount(shell, { global: { plugins, provide }, attachTo: document.body })
    await this.run(useConnectionStore(this.#pinia).connect())
    await this.wait(1_000)
  }

  close(): void {
    this.#screen?.unmount()
    disposeTestPinia(this.#pinia)
    vi.useRealTimers()
  }

  /** Lets time pass until the work is done. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false
    const done = () => (isDone = true)
    work.then(done, done)
    await this.until(() => isDone)
    return work
  }

  async wait(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms
    while (this.#nowMs < endMs) await this.#tick(Math.min(TICK_MS, endMs - this.#nowMs))
  }

  /** Lets time pass until all calls have their answers. */
  async settle(): Promise<void> {
    await flushPromises()
    await this.until(() => this.#callsInFlight === 0)
  }

  /** @throws Error after three minutes of simulated time */
  async until(isSo: () => boolean): Promise<void> {
    const endMs = this.#nowMs + MAX_WAIT_MS
    while (!isSo()) {
      if (this.#nowMs > endMs) throw new Error(`Data did not get there. It says: ${document.body.textContent}`)
      await this.#tick(TICK_MS)
    }
  }

  async #tick(maxMs: number): Promise<void> {
    const due = this.#calls.filter(({ dueMs }) => dueMs <= this.#nowMs).map(({ call }) => call)
    this.#calls = this.#calls.filter(({ dueMs }) => dueMs > this.#nowMs)
    const { event, answers } = await this.#program.call('pass', due, maxMs)
    const nowMs = Math.ceil(event / 1000)
    vi.advanceTimersByTime(nowMs - this.#nowMs)
    this.#nowMs = nowMs
    for (const answer of answers) this.#listeners.get(answer.id)?.(answer)
    await flushPromises()
  }

  #client(delayMs: (path: string) => number, timesOut = (_path: string) => false): ApiClient {
    const send = (call: PageCall, afterMs = 0) => void this.#calls.push({ call, dueMs: this.#nowMs + afterMs })
    const listen = (listener: (answer: ProgramAnswer) => void) =>
      this.#listeners.set(this.#listeners.size + 1, listener).size
    const procedure = (path: string) => {
      const ask = (type: PageCall['type']) => (input: unknown) =>
        new Promise((resolve, reject) => {
          if (timesOut(path)) return reject(apiError(new SandboxError('CLIENT_TIMED_OUT', 'No leader.').serialize()))
          this.#callsInFlight += 1
          const id = listen(({ data, error }) => {
            this.#callsInFlight -= 1
            if (error === undefined) resolve(data)
            else reject(apiError(error))
          })
          send({ id, type, path, input }, delayMs(path))
        })
      const subscribe = (input: unknown, { onData, onConnectionStateChange }: Subscriber) => {
        const id = listen(({ data }) => data !== undefined && onData(data))
        send({ id, type: 'subscription', path, input })
        queueMicrotask(() => onConnectionStateChange?.({ state: 'pending', error: null }))
        return { unsubscribe: () => send({ id, type: 'end', path, input: undefined }) }
      }
      return { query: ask('query'), mutate: ask('mutation'), subscribe }
    }
    const routerOf = (router: string) => new Proxy({}, { get: (_none, name) => procedure(`${router}.${String(name)}`) })
    return new Proxy({}, { get: (_none, name) => routerOf(String(name)) }) as ApiClient
  }
}
