import { createInterface } from 'node:readline'
import { isMainThread, Worker, workerData } from 'node:worker_threads'
import { writeLineTo } from '#base/env/real/processes/inherited-pipe'
import { killProcessGroup } from '#base/env/real/processes/process-group'
import { RealClock } from '#base/env/time/real-clock'
import type { EngineJob } from './engine-job'

// This file runs in the process that has the user's code. The host's side is start-process.ts.

/** The file descriptor of the event pipe. It is separate because the user's code may print to stdout and stderr. */
export const EVENT_FD = 3
const HOST_POLL_INTERVAL_MS = 1_000

/** The fields that the host adds to each request, for {@link exitWithHost}. */
export interface HostRequest {
  readonly hostProcessId: number
}

/**
 * Runs the host's request, and then kills this process and all that it has started. The first line of stdin is the
 * request, and each further line resolves one call of `waitForProceed`.
 */
export function serveHost(
  work: (request: EngineJob & HostRequest, waitForProceed: () => Promise<unknown>) => Promise<void>,
): void {
  if (!isMainThread) return pollHost()
  // A terminal sends Ctrl+C to this process too. Ignore it, because the host ends the process.
  process.on('SIGINT', () => undefined)
  const inputLines = createInterface({ input: process.stdin })[Symbol.asyncIterator]()
  void inputLines
    .next()
    .then(({ value }) => work(JSON.parse(value ?? '') as EngineJob & HostRequest, () => inputLines.next()))
    .finally(() => {
      killProcessGroup(process.pid)
      process.exit()
    })
}

/** The events that this process has sent, which a benchmark must not count as writes of the engine. */
export const postedToHost = { events: 0, bytes: 0 }

/** Sends an event that reaches the host even if this process blocks or crashes right afterwards. */
export function postToHost(event: object): void {
  const line = JSON.stringify(event)
  writeLineTo(EVENT_FD, line)
  postedToHost.events += 1
  postedToHost.bytes += Buffer.byteLength(line) + 1
}

/**
 * Kills this process group when the host is gone. A worker thread polls for that, because the user's code may block the
 * main thread.
 * @param program the path of the script that calls {@link serveHost}
 */
export function exitWithHost(program: string, { hostProcessId }: HostRequest): void {
  new Worker(program, { workerData: hostProcessId }).unref()
}

function pollHost(): void {
  new RealClock().setRepeatingTimer(HOST_POLL_INTERVAL_MS, () => {
    if (process.ppid !== workerData) killProcessGroup(process.pid)
  })
}
