// The page gets its time and the program's answers only from the test, one turn at a time. So a run can be repeated, and a
// slow machine changes nothing.

import { SimulatedClock } from '#base/env/simulated/simulated-clock'
import type { Timer } from '#base/env/time/clock'

/** A request of the page. Without `url`, the page has aborted the request with this id. */
export interface PageRequest {
  readonly id: number
  readonly url?: string
  /** The parts that were open: the screen's name, and perhaps `remote`, `search`, `dialog` and `panel`. */
  readonly openParts?: readonly string[]
  readonly init?: { readonly method: string; readonly headers: Record<string, string>; readonly body?: string }
}

/** A response arrives as its head, any number of texts, and an end, which has neither. */
export interface ResponsePart {
  readonly id: number
  readonly head?: { readonly status: number; readonly headers: Record<string, string> }
  readonly text?: string
}

const FRAME_MS = 16

const clock = new SimulatedClock()
const requests: PageRequest[] = []
const receivers = new Map<number, (part: ResponsePart) => void>()
const timers = new Map<number, Timer>()
const loading = new Set<Promise<unknown>>()
const requestRealFrame = window.requestAnimationFrame.bind(window)
let lastId = 0

/** Resolves when the browser has laid out the page, and has reported changed sizes. */
export async function realFrame(): Promise<void> {
  await new Promise(requestRealFrame)
  await nextTask()
}

function nextTask(): Promise<unknown> {
  const { port1, port2 } = new MessageChannel()
  port2.postMessage(undefined)
  return new Promise((resolve) => (port1.onmessage = resolve)).finally(() => port1.close())
}

/** Stops the page's time until a file has loaded. */
export function whileLoading<Result>(load: Promise<Result>): Promise<Result> {
  loading.add(load)
  return load.finally(() => loading.delete(load))
}

async function settle(): Promise<void> {
  await nextTask()
  while (loading.size > 0) {
    await Promise.allSettled(loading)
    await nextTask()
  }
}

function openParts(): readonly string[] {
  const overlays = Object.entries({
    remote: '.side-bar.remote',
    search: '.pick-dialog',
    dialog: '.dialog:not(.pick-dialog)',
    panel: '.panel > main ~ :has([role=tablist])',
  })
  return [
    location.hash.split(/[/?]/)[1] ?? '',
    ...overlays.flatMap(([name, selector]) => (document.querySelector(selector) ? name : [])),
  ]
}

function fetchInTurns(address: string | URL, { method = 'GET', headers, body, signal }: RequestInit = {}) {
  const id = (lastId += 1)
  const init = { method, headers: Object.fromEntries(new Headers(headers)), ...(typeof body === 'string' && { body }) }
  requests.push({ id, url: new URL(address, location.href).href, init, openParts: openParts() })
  return new Promise<Response>((resolve, reject) => {
    const stream = new ReadableStream<Uint8Array>({
      start(controller) {
        receivers.set(id, ({ head, text }) => {
          if (head !== undefined) resolve(new Response(stream, head))
          else if (text !== undefined) controller.enqueue(new TextEncoder().encode(text))
          else if (receivers.delete(id)) controller.close()
        })
        signal?.addEventListener('abort', () => {
          if (!receivers.delete(id)) return
          requests.push({ id })
          controller.error(signal.reason)
          reject(signal.reason as Error)
        })
      },
    })
  })
}

function numbered(timer: Timer): number {
  timers.set(timers.size + 1, timer)
  return timers.size
}

/** Replaces the timers and `fetch`. Call it before the page's own scripts run. */
export function beginLockstep(): void {
  const cancel = (id: number) => timers.get(id)?.cancel()
  Object.assign(window, {
    fetch: fetchInTurns,
    setTimeout: (run: () => void, ms = 0) => numbered(clock.setTimer(Math.max(0, ms), run)),
    setInterval: (run: () => void, ms = 0) => numbered(clock.setRepeatingTimer(Math.max(1, ms), run)),
    requestAnimationFrame: (run: (ms: number) => void) =>
      numbered(clock.setTimer(FRAME_MS, () => run(clock.monotonicMs()))),
    clearTimeout: cancel,
    clearInterval: cancel,
    cancelAnimationFrame: cancel,
  })
  // Vue ignores an event that is not newer than its listener, so no two readings may be equal.
  let readings = 0
  Date.now = () => 1e9 + clock.monotonicMs() + (readings += 1) / 1e6
  // Locks are granted in real time. The page does without them.
  Reflect.deleteProperty(Navigator.prototype, 'locks')
  // A screen waits for its styles.
  new MutationObserver((changes) => {
    for (const link of changes.flatMap(({ addedNodes }) => [...addedNodes])) {
      if (!(link instanceof HTMLLinkElement) || link.rel !== 'stylesheet' || link.sheet !== null) continue
      void whileLoading(new Promise((resolve) => link.addEventListener('load', resolve)))
    }
  }).observe(document, { childList: true, subtree: true })
}

async function runTimers(untilMs: number): Promise<void> {
  await settle()
  while ((clock.nextEventMs ?? Infinity) <= untilMs) {
    try {
      clock.step()
    } catch (thrown) {
      reportError(thrown)
    }
    await settle()
  }
  clock.skipTo(untilMs)
}

/** Lets whole milliseconds pass, delivers the parts, and returns the page's new requests. */
export async function takeTurn(passedMs: number, parts: readonly ResponsePart[]): Promise<readonly PageRequest[]> {
  await runTimers(clock.monotonicMs() + passedMs)
  for (const part of parts) receivers.get(part.id)?.(part)
  // A response is read in a task of its own.
  await settle()
  await runTimers(clock.monotonicMs())
  return requests.splice(0)
}
