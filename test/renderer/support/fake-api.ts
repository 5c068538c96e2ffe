import { TRPCClientError } from '@trpc/client'
import type { Pinia } from 'pinia'
import { onTestFinished } from 'vitest'
import type { App } from 'vue'
import { createMemoryHistory, createRouter } from 'vue-router'
import type { EventBatch } from '#app/api/events/topics'
import type { Preferences } from '#app/session/preferences'
import type { SessionView } from '#app/session/session-view'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { apiClientKey, type ApiClient, type SystemInfo } from '#renderer/services/connection/api-client'
import type { Language } from '#renderer/services/i18n/i18n'
import { routes } from '#renderer/shell/screens'
import { closedSession } from '#test/support/closed-session'
import { createTranslator } from '#test/support/translator'
import { createTestPinia, disposeTestPinia } from './test-pinia'

export const someInfo: SystemInfo = {
  program: { title: 'DingoDB Store Sandbox', version: '0.1.0' },
  host: 'headless',
  runtime: {
    versions: { electron: null, chromium: null, node: '20.1.2', v8: '11.3' },
    operatingSystem: 'linux',
    architecture: 'x64',
  },
  workspaceDirectory: '/home/me/workspace',
  engines: [
    { name: 'rocksdb', package: 'rocksdb-native', version: '3.18.1', error: null },
    { name: 'memory', package: null, version: '0.1.0', error: null },
  ],
  preferences: { theme: 'system', language: 'system', finishedLessons: [] },
  openedItem: undefined,
}

export { closedSession }

const noScreen = { render: () => null }

export interface FakeStream {
  readonly input: {
    readonly topics: readonly string[]
    readonly liveRegionId?: number
    readonly callsNodeId?: number
    readonly lastEventId?: string | null | undefined
  }
  isClosed: boolean
  onData(data: { id: string; data: EventBatch }): void
  onError(error: Error): void
  onConnectionStateChange(state: { state: string; error: Error | null }): void
}

export interface FakeSubscription {
  readonly procedure: string
  readonly input: unknown
  isClosed: boolean
  onData(data: unknown): void
  onComplete(): void
}

/** A fake API server. */
export class FakeApi {
  info: SystemInfo = someInfo
  /** The error of all further calls; undefined to answer them. */
  failure: unknown = undefined
  readonly changes: Array<Partial<Preferences>> = []
  readonly streams: FakeStream[] = []
  queries = 0
  /** The id of the latest event. */
  cursor = 'life.0'
  session: SessionView = closedSession
  /** Answers by procedure, such as `inspection.engine`. Other procedures fail. */
  readonly answers = new Map<string, (input: never) => unknown>()
  /** Calls to these procedures. */
  readonly calls: Array<{ readonly procedure: string; readonly input: unknown }> = []
  /** To other procedures than `events.follow`, the last one open. */
  readonly subscriptions: FakeSubscription[] = []

  readonly client = withOthers((procedure, input) => this.#answer(procedure, input), this.subscriptions, {
    system: {
      info: {
        query: () => {
          this.queries += 1
          return this.failure === undefined ? Promise.resolve(this.info) : Promise.reject(this.failure)
        },
      },
    },
    session: {
      get: {
        query: () => (this.failure === undefined ? Promise.resolve(this.session) : Promise.reject(this.failure)),
      },
    },
    preferences: {
      change: {
        mutate: (choices: Partial<Preferences>) => {
          this.changes.push(choices)
          return this.failure === undefined ? Promise.resolve(this.info.preferences) : Promise.reject(this.failure)
        },
      },
    },
    events: {
      cursor: {
        query: () => (this.failure === undefined ? Promise.resolve(this.cursor) : Promise.reject(this.failure)),
      },
      follow: {
        subscribe: (input: FakeStream['input'], handlers: Omit<FakeStream, 'input' | 'isClosed'>) => {
          const stream: FakeStream = { ...handlers, input, isClosed: false }
          this.streams.push(stream)
          return { unsubscribe: () => (stream.isClosed = true) }
        },
      },
    },
  })

  async #answer(procedure: string, input: unknown): Promise<unknown> {
    this.calls.push({ procedure, input })
    const answer = this.answers.get(procedure)
    if (answer === undefined) throw new Error(`The test gives no answer to ${procedure}.`)
    return await answer(input as never)
  }

  /** Lets the next call of a procedure compute its response at once, but delivers it only when the result is called. */
  delayNextResponse(procedure: string): () => void {
    const answer = this.answers.get(procedure)
    if (answer === undefined) throw new Error(`The test gives no answer to ${procedure}.`)
    let deliver: (() => void) | undefined
    this.answers.set(procedure, (input) => {
      this.answers.set(procedure, answer)
      const response = answer(input)
      return new Promise((resolve) => (deliver = () => resolve(response)))
    })
    return () => {
      if (deliver === undefined) throw new Error(`The page has not called ${procedure}.`)
      deliver()
    }
  }

  get stream(): FakeStream {
    const open = this.streams.filter(({ isClosed }) => !isClosed)
    if (open.length !== 1 || open[0] === undefined) throw new Error(`There are ${open.length} open streams.`)
    return open[0]
  }

  /** All routes, but no screens. */
  readonly router = createRouter({
    history: createMemoryHistory(),
    routes: [
      ...routes.flatMap(({ path, name }) => (name === undefined ? [] : [{ path, name, component: noScreen }])),
      { path: '/:rest(.*)*', component: noScreen },
    ],
  })

  /** The stores of the last app that has used {@link plugin}. */
  pinia: Pinia | undefined

  /** Provides everything that screens need. */
  plugin(language: Language = 'en', translator = createTranslator(language)) {
    return {
      install: (app: App) => {
        const pinia = createTestPinia()
        this.pinia = pinia
        onTestFinished(() => disposeTestPinia(pinia))
        app.use(pinia)
        app.use(this.router)
        app.use(translator)
        app.provide(apiClientKey, this.client)
      },
    }
  }
}

/** A client that passes all other procedures to `answer`. */
function withOthers(
  answer: (procedure: string, input: unknown) => Promise<unknown>,
  subscriptions: FakeSubscription[],
  given: Readonly<Record<string, object>>,
): ApiClient {
  const routerOf = (router: string) =>
    new Proxy(given[router] ?? {}, {
      get: (known, name) => {
        if (name in known) return known[name as keyof typeof known]
        const ask = (input: unknown) => answer(`${router}.${String(name)}`, input)
        const subscribe = (input: unknown, handlers: Pick<FakeSubscription, 'onData' | 'onComplete'>) => {
          const subscription = { ...handlers, procedure: `${router}.${String(name)}`, input, isClosed: false }
          subscriptions.push(subscription)
          return { unsubscribe: () => (subscription.isClosed = true) }
        }
        return { query: ask, mutate: ask, subscribe }
      },
    })
  return new Proxy({}, { get: (_none, router) => routerOf(String(router)) }) as ApiClient
}

export function apiError(error: SerializedSandboxError): Error {
  return TRPCClientError.from({
    error: { code: -32603, message: error.message, data: { httpStatus: 500, error } },
  } as never)
}
