import { Worker } from 'node:worker_threads'
import type { MessageFromLab } from './lab-calls'
import type { StartLabThread } from './lab-thread'

/** @param entry absolute path of `lab-worker.cjs`, in the system's notation */
export function startNodeThread(
  entry: string,
  { received, failed }: Parameters<StartLabThread>[0],
): ReturnType<StartLabThread> {
  // Simulations produce much garbage, and little that stays.
  const worker = new Worker(entry, { resourceLimits: { maxYoungGenerationSizeMb: 64 } })
  worker.on('message', (message: MessageFromLab) => received(message))
  worker.on('error', failed)
  return {
    post: (message) => worker.postMessage(message),
    end: async () => void (await worker.terminate()),
  }
}
