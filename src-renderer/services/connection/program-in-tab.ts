import type { RequestMessage, ResponseHead } from '#app/browser/messages'
import workerUrl from '../../../src-main/app/browser/worker?worker&url'
import type { FetchFromProgram } from './api-client'
import { trustedScript } from './trusted-script'

/** Starts the program in a worker of this page, and returns a `fetch` that calls its API. */
export function startInTab(): FetchFromProgram {
  // Request persistent storage only in Chromium: Firefox would prompt the user on the first visit.
  if ('userAgentData' in navigator) void navigator.storage?.persist()
  return fetchFrom(new Worker(trustedScript(workerUrl), { type: 'module', name: 'cluster' }))
}

/** Returns a `fetch` that sends each request to the worker, and streams its response through a `MessageChannel`. */
function fetchFrom(worker: Worker): FetchFromProgram {
  // A page in the back/forward cache would keep its worker, which would lock the next visit out of the cluster.
  window.addEventListener('pagehide', ({ persisted }) => persisted && worker.terminate())
  window.addEventListener('pageshow', ({ persisted }) => persisted && window.location.reload())
  let workerError: Error | undefined
  /** The reject functions of pending requests. Racing them against one failure promise would leak every response. */
  const pendingRejects = new Set<(workerError: Error) => void>()
  worker.addEventListener('error', ({ message }) => {
    workerError = new Error(message)
    for (const reject of pendingRejects) reject(workerError)
  })
  // The worker asks the page to open the frame for engines, because workers cannot create frames.
  worker.onmessage = ({ data }: MessageEvent<MessagePort>) => {
    void import('./engine-frame').then(({ openEngineFrame }) => openEngineFrame(data))
  }
  return async (address, init) => {
    const request = new Request(address, init)
    const { port1: port, port2 } = new MessageChannel()
    const body = request.method === 'POST' ? await request.text() : undefined
    const requestMessage: RequestMessage = {
      url: request.url,
      method: request.method,
      headers: Object.fromEntries(request.headers),
      body,
      port: port2,
    }
    if (workerError !== undefined) throw workerError
    request.signal.addEventListener('abort', () => port.postMessage('cancel'))
    worker.postMessage(requestMessage, [port2])
    return new Promise((resolve, reject) => {
      pendingRejects.add(reject)
      port.onmessage = ({ data: { status, headers } }: MessageEvent<ResponseHead>) => {
        pendingRejects.delete(reject)
        resolve(new Response(bodyFrom(port), { status, headers }))
      }
    })
  }
}

function bodyFrom(port: MessagePort): ReadableStream<Uint8Array> {
  return new ReadableStream({
    start(controller) {
      port.onmessage = ({ data }: MessageEvent<Uint8Array | null>) => {
        if (data !== null) {
          controller.enqueue(data)
          return
        }
        controller.close()
        port.close()
      }
    },
    cancel: () => port.postMessage('cancel'),
  })
}
