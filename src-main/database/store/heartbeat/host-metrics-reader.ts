import { SandboxError } from '#base/errors/sandbox-error'
import { isInSafeRange } from '#database/rpc/messages/int64'
import type { HostMetrics, StoreNodeOptions } from '../store-node-options'

const MAX_WAIT_MS = 500

/**
 * Returns a function that reads the machine's metrics for a heartbeat. A store without heartbeats counts as dead, so
 * the function never rejects: it omits metrics that fail or are invalid, and repeats the last ones if new ones are late.
 */
export function createHostMetricsReader({
  env,
  hostMetrics,
  onWarning,
}: Pick<StoreNodeOptions, 'env' | 'hostMetrics' | 'onWarning'>): () => Promise<HostMetrics> {
  let latest: HostMetrics = {}
  let isMeasuring = false
  let hasFailed = false

  async function measure(): Promise<void> {
    isMeasuring = true
    try {
      const entries = Object.entries((await hostMetrics?.()) ?? {})
      // Some network file systems report 2^63 bytes or more to say that they have no limit.
      latest = Object.fromEntries(entries.filter(([, value]) => typeof value !== 'number' || isInSafeRange(value)))
      hasFailed = false
    } catch (thrown) {
      latest = {}
      if (!hasFailed) onWarning(SandboxError.from(thrown))
      hasFailed = true
    }
    isMeasuring = false
  }

  return async () => {
    if (isMeasuring) return latest
    await new Promise<void>((resolve) => {
      const timer = env.clock.setTimer(MAX_WAIT_MS, resolve)
      void measure().finally(() => {
        timer.cancel()
        resolve()
      })
    })
    return latest
  }
}
