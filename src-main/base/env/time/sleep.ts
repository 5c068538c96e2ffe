import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/base/text'
import type { Clock } from './clock'

/** Implements {@link Clock.sleep}. */
export function sleepOn(clock: Pick<Clock, 'setTimer'>, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal === undefined) {
      clock.setTimer(delayMs, resolve)
      return
    }
    const cancelledError = (): SandboxError =>
      new SandboxError('CANCELLED', text('argumentErrors.waitCancelled'), { cause: signal.reason })
    if (signal.aborted) {
      reject(cancelledError())
      return
    }
    const onAbort = (): void => {
      timer.cancel()
      reject(cancelledError())
    }
    const timer = clock.setTimer(delayMs, () => {
      signal.removeEventListener('abort', onAbort)
      resolve()
    })
    signal.addEventListener('abort', onAbort, { once: true })
  })
}
