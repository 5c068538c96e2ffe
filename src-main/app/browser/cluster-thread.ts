// Runs the cluster and the API in a web worker when the program is opened as a website.

import { RealClock } from '#base/env'
import { createApi } from '../api/api'
import { openSandbox } from '../session/open-sandbox'
import { openAtStart } from '../session/start-options'
import type { RequestMessage, ResponseHead } from './messages'
import { openBrowserDisk, type BrowserStorage } from './open-browser-disk'
import { createTabMachine } from './tab-machine'

const HOME = '/home'

/** Opens the last cluster from the browser's storage, and returns a handler for the page's requests. */
export async function serveCluster(): Promise<(request: RequestMessage) => void> {
  const browserDisk = await openBrowserDisk(navigator.storage as unknown as BrowserStorage, new RealClock())
  const sandbox = await openSandbox(createTabMachine(browserDisk), { userDataDirectory: HOME })
  if (browserDisk.notKept !== undefined) sandbox.session.warn(browserDisk.notKept)
  const api = createApi({
    sandbox,
    // The website's own server delivers the page's files.
    assets: () => Promise.resolve(undefined),
    // eslint-disable-next-line no-console -- a tab has no other log
    report: (error, where) => console.error(`${where}:`, error),
  })
  const startContext = { environment: {}, workingDirectory: HOME, userDataDirectory: HOME }
  const startup =
    browserDisk.notKept === undefined
      ? openAtStart(sandbox, {}, startContext, new AbortController().signal)
      : sandbox.session.open({
          where: { kind: 'ephemeral' },
          topology: undefined,
          engine: undefined,
          exampleTable: true,
        })
  // The page shows a failed start itself.
  startup.catch(() => undefined)
  return (request) => void respond(api.handle, request)
}

async function respond(
  handle: (request: Request) => Promise<Response>,
  { url, method, headers, body, port }: RequestMessage,
): Promise<void> {
  const abortController = new AbortController()
  port.onmessage = () => abortController.abort()
  const request = new Request(url, {
    method,
    headers,
    signal: abortController.signal,
    ...(body !== undefined && { body }),
  })
  const response = await handle(request)
  const head: ResponseHead = { status: response.status, headers: Object.fromEntries(response.headers) }
  port.postMessage(head)
  const reader = response.body?.getReader()
  try {
    for (;;) {
      const { done, value } = (await reader?.read()) ?? { done: true }
      if (done) break
      port.postMessage(value)
    }
  } catch {
    // The page has cancelled it.
  }
  port.postMessage(null)
  port.close()
}
