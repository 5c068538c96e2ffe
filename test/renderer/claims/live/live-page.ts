import { flushPromises } from '@vue/test-utils'
import { vi } from 'vitest'
import { h, watch } from 'vue'
import { english } from '#locales/text'
import type { DiagramMessageView } from '#renderer/parts/diagram/diagram-view'
import LiveDiagram from '#renderer/parts/diagram/LiveDiagram.vue'
import LiveScreen from '#renderer/screens/live/LiveScreen.vue'
import { apiClientKey, type ApiClient } from '#renderer/services/connection/api-client'
import { useConnectionStore } from '#renderer/services/connection/connection-store'
import { useLiveStore } from '#renderer/services/live/live-store'
import { notice } from '#renderer/services/notice'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { apiError, FakeApi } from '#test/renderer/support/fake-api'
import { createTestPinia, disposeTestPinia } from '#test/renderer/support/test-pinia'
import { createTranslator } from '#test/support/translator'
import type { LessonProgress } from '#tools/lessons/lesson'
import { Sentences } from '../sentences'
import { LightLive } from './light-live'
import type { ProgramProcess } from './program-process'
import { isReported, readScreen, shownSpan, stepTakenAtMs, type LivePlace, type ShownSentence } from './read-screen'
import type { PageCall, ProgramAnswer } from './simulated-program'

/** The contents of the screen over a period of time. Times are events of the truth. */
export interface Screen {
  readonly since: number
  until: number
  /** Wall times in ms between which the shown moment was; undefined if it is the present. */
  readonly past: readonly [number, number] | undefined
  readonly regionId: number
  /** The shown request, if it may not be the last one. */
  readonly traceId?: string | undefined
  /** Whether the shown step is being taken, so that Next step is disabled. */
  readonly isStepping?: boolean
  /** The wall time at which the shown step began to run. */
  readonly takenAtMs?: number | undefined
  readonly sentences: readonly ShownSentence[]
}

/** The page's timers fire at most so late, in ms: right after news, and otherwise. */
const TICK_MS = { busy: 60, quiet: 200 }
const WAIT_MS = 60_000

/** Live with all its stores, connected to a simulated program. It notes everything that it shows. */
export class LivePage {
  readonly screens: Screen[] = []
  /** All reports of the lesson. */
  readonly told: LessonProgress[] = []
  /** Added to the place of each text. */
  context: LivePlace = {}
  readonly router = new FakeApi().router
  readonly client = new Proxy({}, { get: (_none, name) => this.#procedures(String(name)) }) as ApiClient
  readonly #program: ProgramProcess
  readonly #pinia = createTestPinia()
  readonly #translator = createTranslator('en')
  readonly #sentences = new Sentences(this.#translator)
  readonly #calls: PageCall[] = []
  readonly #listeners = new Map<number, (answer: ProgramAnswer) => void>()
  readonly #screen = new LightLive(() => [h(LiveScreen), notice.value?.kind === 'reason' && english(notice.value.text)])
  #isBusy = true
  #event = 0

  constructor(program: ProgramProcess) {
    this.#program = program
  }

  /** Timers of the page are simulated until {@link close}. */
  async open(stores: number, hasAddedEngine = false): Promise<void> {
    await this.#program.call('open', stores, hasAddedEngine)
    // Live loads them on first use, and simulated time would not wait for that.
    await import('#renderer/screens/live/inside/InsideStore.vue')
    await import('#renderer/screens/live/inside/PartAside.vue')
    await this.router.push('/live')
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] })
    const { app, root } = this.#screen.light
    app.use(this.#pinia).use(this.router).use(this.#translator).provide(apiClientKey, this.client).mount(root)
    watch(
      () => this.lesson,
      (progress) => progress && this.told.push(progress),
      { flush: 'sync' },
    )
    await this.run(useConnectionStore(this.#pinia).connect())
  }

  close(): void {
    this.#screen.light.close()
    disposeTestPinia(this.#pinia)
    vi.useRealTimers()
  }

  /** Of the truth. */
  get event(): number {
    return this.#event
  }

  get live() {
    return useLiveStore(this.#pinia)
  }

  get lesson(): LessonProgress | undefined {
    return useLessonStore(this.#pinia).progress
  }

  /** Lets time pass until the work is done. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false
    const done = () => (isDone = true)
    work.then(done, done)
    await this.until(() => isDone)
    return work
  }

  /** @throws after a minute of simulated time */
  async until(isSo: () => boolean): Promise<void> {
    const end = this.#event + WAIT_MS * 1000
    while (!isSo()) {
      if (this.#event > end) throw new Error(`Live did not get there. It says: ${this.headline}`)
      await this.#tick()
    }
  }

  async wait(ms: number): Promise<void> {
    const end = this.#event + ms * 1000
    await this.until(() => this.#event >= end)
  }

  get headline(): string {
    return this.#sentences.in(this.#screen.light.root.querySelector('.headline')?.textContent ?? '')[0]?.english ?? ''
  }

  /** The English texts of all elements that match. */
  texts(selector: string): readonly string[] {
    const elements = [...this.#screen.light.root.querySelectorAll(selector)]
    return elements.map(({ textContent }) => this.#sentences.english(textContent).replaceAll(/\s+/g, ' ').trim())
  }

  /** The messages that are drawn on the links. */
  get messages(): readonly DiagramMessageView[] {
    return ((this.#screen.propsOf(LiveDiagram) ?? {}) as StageProps).messages ?? []
  }

  /** Clicks the first element that matches. */
  async clickOn(selector: string): Promise<void> {
    const element = this.#screen.light.root.querySelector<HTMLElement>(selector)
    if (element === null) throw new Error(`Live has no ${selector}. It says: ${this.headline}`)
    element.click()
    await this.#look()
  }

  /** @param label its text, or the id of that @returns whether there is such a button that can be clicked */
  click(label: string): boolean {
    const button = this.#enabledButton(label)
    button?.click()
    return button !== undefined
  }

  #enabledButton(label: string): HTMLButtonElement | undefined {
    const buttons = this.#screen.light.root.querySelectorAll('button')
    const button = [...buttons].find(
      ({ textContent: text }) => (this.#sentences.in(text)[0]?.id ?? text.trim()) === label,
    )
    return button?.matches('[disabled], [aria-disabled=true]') === true ? undefined : button
  }

  /** Shows each moment again at which the stores or the user did something, from a moment on. */
  async lookBack(afterId = 0): Promise<void> {
    const { live } = this
    for (const { id, trigger } of live.moments) {
      if (id <= afterId || !isReported(trigger)) continue
      live.show(id)
      await this.#look()
    }
    live.show(undefined)
    await this.#look()
    await this.#tick()
  }

  async #tick(): Promise<void> {
    const maxMs = this.#isBusy ? TICK_MS.busy : TICK_MS.quiet
    const { event, answers } = await this.#program.call('pass', this.#calls.splice(0), maxMs)
    this.#isBusy = answers.length > 0
    vi.advanceTimersByTime(Math.floor(event / 1000) - Math.floor(this.#event / 1000))
    this.#event = event
    for (const answer of answers) this.#listeners.get(answer.id)?.(answer)
    await this.#look()
  }

  async #look(): Promise<void> {
    await flushPromises()
    const last = this.screens.at(-1)
    if (last !== undefined) last.until = this.#event
    const { regionId = 0 } = this.live
    if (!this.#screen.takeChange()) return
    const { messages = [], ownIndex } = (this.#screen.propsOf(LiveDiagram) ?? {}) as StageProps
    this.screens.push({
      since: this.#event,
      until: this.#event,
      regionId,
      past: shownSpan(this.live),
      takenAtMs: stepTakenAtMs(this.live),
      isStepping: this.live.shown?.request?.summary.state === 'held' && this.#enabledButton('live.next') === undefined,
      sentences: readScreen(this.#screen.light.root, this.#sentences, messages, { ...this.context, ownIndex }),
    })
  }

  #procedures(router: string): object {
    const procedure = (path: string) => {
      const send = (type: PageCall['type'], input: unknown, listener: (answer: ProgramAnswer) => void) => {
        const id = this.#listeners.size + 1
        this.#listeners.set(id, listener)
        this.#calls.push({ id, type, path, input })
        return id
      }
      const ask = (type: PageCall['type']) => (input: unknown) =>
        new Promise((resolve, reject) => {
          send(type, input, ({ data, error }) => (error === undefined ? resolve(data) : reject(apiError(error))))
        })
      const subscribe = (input: unknown, { onData, onConnectionStateChange }: Subscriber) => {
        const id = send('subscription', input, ({ data }) => data !== undefined && onData(data))
        queueMicrotask(() => onConnectionStateChange?.({ state: 'pending', error: null }))
        return { unsubscribe: () => this.#calls.push({ id, type: 'end', path, input: undefined }) }
      }
      return { query: ask('query'), mutate: ask('mutation'), subscribe }
    }
    return new Proxy({}, { get: (_none, name) => procedure(`${router}.${String(name)}`) })
  }
}

interface StageProps {
  readonly messages?: readonly DiagramMessageView[]
  readonly ownIndex?: number
}

interface Subscriber {
  readonly onData: (data: unknown) => void
  readonly onConnectionStateChange?: (change: { state: 'pending'; error: null }) => void
}
