import { setMaxListeners } from 'node:events'
import type { Clock } from '#base/env'
import { endOfTurn } from '#base/env/time/end-of-turn'
import { LinkedAbortController } from '#base/linked-abort-controller'
import type { Pages } from '#base/pages'

/**
 * Yields the pages of a read, and requests each while the caller works on the one before. An error waits for its turn.
 * @param read starts the read. Its signal also aborts if the caller leaves early
 */
export async function* readAhead<Item>(
  clock: Pick<Clock, 'atEndOfTurn'>,
  signal: AbortSignal | undefined,
  read: (signal: AbortSignal) => Pages<Item>,
): Pages<Item> {
  const controller = new LinkedAbortController(signal)
  // A snapshot asks many regions at once, and each call listens.
  setMaxListeners(0, controller.signal)
  const pages = read(controller.signal)
  try {
    for (let step = await pages.next(); step.done !== true;) {
      const next = pages.next()
      // It is awaited below, unless the caller needs no further page.
      next.catch(() => undefined)
      // The request leaves the process only when this turn of the event loop ends.
      await endOfTurn(clock)
      yield step.value
      step = await next
    }
  } finally {
    controller.abort()
    await pages.return()
  }
}
