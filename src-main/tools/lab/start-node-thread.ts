import { Worker } from 'node:worker_threads'
import type { StartLabThread } from './lab-thread'

/** Starts the Lab in a Node.js worker thread. `entry` is the absolute, native path of `lab-worker.cjs`. */
export function startNodeThread(
  entry: string,
  { received, failed }: Parameters<StartLabThread>[0],
  engines: Parameters<StartLabThread>[1] = {},
): ReturnType<StartLabThread> {
  // Simulations produce much short-lived garbage, so the young generation is large.
  const worker = new Worker(entry, { workerData: engines, resourceLimits: { maxYoungGenerationSizeMb: 64 } })
  worker.on('message', received)
  worker.on('error', failed)
  return {
    post: (message) => worker.postMessage(message),
    end: async () => void (await worker.terminate()),
  }
}
