import { fetchRequestHandler } from '@trpc/server/adapters/fetch'
import { LinkedAbortController } from '#base/linked-abort-controller'
import type { Sandbox } from '../session/open-sandbox'
import { withPreferences, type Assets } from './assets'
import { CLUSTER_HEADER } from './common/cluster-key'
import { isInternalError, isExpectedError } from './error-shape'
import { EventHub } from './events/event-hub'
import { publishSandbox } from './events/publish-sandbox'
import { apiRouter } from './router'
import { securityHeaders } from './security-headers'
import type { ChooseDirectory, ChooseEngine, OpenCode } from './trpc'

const API_PATH = '/api'

/** Whether a path belongs to a procedure, not to a public file. */
export function isProcedurePath(pathname: string): boolean {
  return pathname === API_PATH || pathname.startsWith(`${API_PATH}/`)
}

export interface ApiOptions {
  readonly sandbox: Sandbox
  readonly assets: Assets
  /** Receives unexpected errors, whose details are not sent to pages. */
  readonly report: (error: unknown, where: string) => void
  /** Shows the system's folder dialog. It is missing if the page runs in a browser. */
  readonly chooseDirectory?: ChooseDirectory
  readonly chooseEngine?: ChooseEngine
  readonly openCode?: OpenCode
  /** The folder of the repository, if the program runs from there. */
  readonly checkout?: string | undefined
  /** The policy that replaces the usual one when a development server serves the page. */
  readonly contentSecurityPolicy?: string
}

/** The API of the page. Electron and the HTTP server forward requests to it. */
export interface Api {
  /** Answers a request of the page. Never rejects: an unexpected error becomes the status 500. */
  readonly handle: (request: Request) => Promise<Response>
  /** Resolves when a page has loaded its state and subscribed to events. */
  readonly whenSubscribed: () => Promise<void>
  /** Notifies the pages that the program is stopping, and returns whether any page is listening. */
  readonly announceStop: () => boolean
  /** Ends all event streams, and publishes no more events. */
  readonly close: () => void
}

/** Creates the request handler that serves the tRPC procedures, the event stream and the page's files. */
export function createApi(options: ApiOptions): Api {
  const { sandbox, assets, report } = options
  const hub = new EventHub(sandbox.env)
  const headers = securityHeaders(options.contentSecurityPolicy)
  // The requests are kept because, in Node 20, the signal of a request that was collected as garbage never aborts.
  const streams = new Map<AbortController, readonly Request[]>()
  const stopPublishing = publishSandbox(sandbox, hub)

  async function route(request: Request): Promise<Response> {
    const { pathname, search } = new URL(request.url)
    if (isProcedurePath(pathname)) return callProcedure(request)
    if (request.method !== 'GET' && request.method !== 'HEAD') {
      return plainTextResponse(405, 'This path supports only GET and HEAD.', { allow: 'GET, HEAD' })
    }
    return serveAsset(pathname, search)
  }

  async function callProcedure(request: Request): Promise<Response> {
    const isStreaming = request.headers.get('accept')?.includes('text/event-stream') ?? false
    const stream = isStreaming ? startStream(request) : undefined
    const response = await fetchRequestHandler({
      endpoint: API_PATH,
      req: stream?.request ?? request,
      router: apiRouter,
      // Long inputs do not fit into a URL.
      allowMethodOverride: true,
      createContext: () => ({
        ...sandbox,
        hub,
        shownCluster: request.headers.get(CLUSTER_HEADER) ?? undefined,
        chooseDirectory: options.chooseDirectory,
        chooseEngine: options.chooseEngine,
        openCode: options.openCode,
        checkout: options.checkout,
      }),
      // Browsers log every failed status as an error, but an expected error is an ordinary response that the page shows.
      responseMeta: ({ errors }) => (errors.every(isExpectedError) ? { status: 200 } : {}),
      onError: ({ error, path }) => {
        if (isInternalError(error)) report(error.cause ?? error, `procedure ${path ?? '?'}`)
      },
    })
    if (stream === undefined) return response
    if (response.body === null) {
      // A response to HEAD has no body, so nothing else would end the stream.
      stream.ended()
      return response
    }
    return new Response(eventStreamBody(response.body, stream.ended), response)
  }

  /** Registers a streaming request, so that {@link Api.close} can abort it. */
  function startStream(request: Request): { readonly request: Request; readonly ended: () => void } {
    const abortController = new LinkedAbortController(request.signal)
    const linkedRequest = new Request(request, { signal: abortController.signal })
    streams.set(abortController, [request, linkedRequest])
    return {
      request: linkedRequest,
      ended: () => {
        streams.delete(abortController)
        abortController.abort()
      },
    }
  }

  async function serveAsset(pathname: string, query: string): Promise<Response> {
    const path = pathname === '/' ? '/index.html' : pathname
    const asset = await assets(path, query)
    if (asset === undefined) return plainTextResponse(404, `Not found: ${pathname}`)
    if (path !== '/index.html') return asset
    const page = withPreferences(await asset.text(), sandbox.preferences.current)
    return new Response(page, { headers: { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-cache' } })
  }

  return {
    async handle(request: Request): Promise<Response> {
      let response: Response
      try {
        response = await route(request)
      } catch (error) {
        report(error, `${request.method} ${new URL(request.url).pathname}`)
        // The page's files need no token, and the error may name a path.
        response = plainTextResponse(500, 'The program failed unexpectedly. See its log for details.')
      }
      for (const [name, value] of Object.entries(headers)) response.headers.set(name, value)
      return response
    },
    whenSubscribed: () =>
      new Promise<void>((resolve) => {
        if (hub.hasSubscribers('session')) {
          resolve()
          return
        }
        const unsubscribe = hub.onSubscriptionChange(() => {
          unsubscribe()
          resolve()
        })
      }),
    announceStop: () => {
      hub.publish({ topic: 'host', data: { state: 'stopping' } })
      return hub.hasSubscribers('host')
    },
    close(): void {
      stopPublishing()
      for (const stream of streams.keys()) stream.abort()
      streams.clear()
    },
  }
}

function plainTextResponse(status: number, message: string, headers: Record<string, string> = {}): Response {
  return new Response(`${message}\n`, { status, headers: { 'content-type': 'text/plain; charset=utf-8', ...headers } })
}

/** How long a page waits before it reconnects. Browsers wait 3 s by default. */
const RECONNECT_DELAY_MS = 500

/** Prepends the reconnection delay to an event stream. Calls `onEnd` once, when either side ends the stream. */
function eventStreamBody(body: ReadableStream<Uint8Array>, onEnd: () => void): ReadableStream<Uint8Array> {
  const reader = body.getReader()
  return new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(new TextEncoder().encode(`retry: ${RECONNECT_DELAY_MS}\n\n`))
    },
    async pull(controller) {
      try {
        const { done, value } = await reader.read()
        if (!done) {
          controller.enqueue(value)
          return
        }
        onEnd()
        controller.close()
      } catch (error) {
        onEnd()
        controller.error(error)
      }
    },
    async cancel(reason) {
      onEnd()
      await reader.cancel(reason)
    },
  })
}
