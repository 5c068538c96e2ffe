// An endless loop also stops the timers that would notice it. So a second thread watches a counter that this one raises.
// When the counter stays the same, that thread uses V8's inspector, which can interrupt running code, to call a function
// on top of the loop's stack.

import { isMainThread, Worker } from 'node:worker_threads'

const TICK_MS = 250
const CALLBACK_NAME = 'dingoSandboxOnBlocked'

// The thread counts its own ticks, so a pause of the whole process does not count.
const WATCHER_CODE = `
  const { counter, limitTicks } = require('node:worker_threads').workerData
  let last, ticks = 0
  setInterval(() => {
    const current = Atomics.load(counter, 0)
    ticks = current === last ? ticks + 1 : 0
    last = current
    if (ticks < limitTicks) return
    const session = new (require('node:inspector').Session)()
    session.connectToMainThread()
    session.post('Runtime.evaluate', { expression: '${CALLBACK_NAME}()' }, () => session.disconnect())
  }, ${TICK_MS})`

/**
 * Calls back, again and again, while code has kept the main thread of a child process busy for more than `limitMs`.
 * Elsewhere it does nothing, because only a parent can end the loop. Returns a function that stops watching.
 * @param onBlocked gets an error with the stack of the running code. It must do all its work synchronously.
 */
export function watchBlocking(limitMs: number, onBlocked: (stack: Error) => void): () => void {
  if (!isMainThread || process.send === undefined) return () => undefined
  const counter = new Int32Array(new SharedArrayBuffer(4))
  const timer = setInterval(() => Atomics.add(counter, 0, 1), TICK_MS).unref()
  Reflect.set(globalThis, CALLBACK_NAME, () => {
    // With an open inspector, the code may only be at the user's breakpoint.
    if (process.getBuiltinModule('node:inspector').url() === undefined) onBlocked(new Error())
  })
  const watcher = new Worker(WATCHER_CODE, { eval: true, workerData: { counter, limitTicks: limitMs / TICK_MS } })
  // A runtime without an inspector cannot find the loop. The coordinators then report the store as offline.
  watcher.on('error', () => undefined).unref()
  return () => {
    clearInterval(timer)
    void watcher.terminate()
  }
}
