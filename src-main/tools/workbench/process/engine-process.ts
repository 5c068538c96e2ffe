import { Console } from 'node:console'
import { createInterface } from 'node:readline'
import { Writable } from 'node:stream'
import { isMainThread } from 'node:worker_threads'
import { loadUserEngine } from '../../../database/cluster/engines/load-user-engine'
import { openRawEngine } from '../../../database/cluster/engines/open-raw-engine'
import { inputReaderOf, ProcessClock, processUsage, realEnv, WorkClock, writeLineTo } from '../../../base/env/real'
import { endWithHost, killProcessGroup, lookForHost } from '../../../base/env/real/processes/process-group'
import type { EngineWatcher } from '../../../database/raw-engines/module/engine-watcher'
import type { TracedEngine } from '../recording/traced-engine'
import { runs } from '../runs/all-runs'
import { doJob } from './do-job'
import type { EngineJob, ProcessJob } from './engine-job'
import { EVENT_HANDLE } from './engine-job'
import { ignoreSyncs } from './ignore-syncs'
import { recordEngine } from './record-engine'
import { TracedExecutable } from './traced-executable'
import { answerTracedRequests, TracedProcess } from './traced-process'

// Runs the user's code. The first line of its input is the job, the others end pauses.

async function main(): Promise<void> {
  const input = createInterface({ input: process.stdin })[Symbol.asyncIterator]()
  const job = JSON.parse((await input.next()).value ?? '') as ProcessJob
  await ignoreSyncs(__filename)
  // A recorded process ends with the group of the one that records it, and a traced one with its parent.
  if (job.recorded === undefined && job.traced === undefined) endWithHost(__filename, job.hostProcessId)
  await doJob(job, {
    env: { ...realEnv(), clock: new WorkClock() },
    runs,
    openRawEngine,
    loadUserEngine,
    recordEngine,
    traceEngine,
    answerTracedRequests,
    stopwatch: new ProcessClock(),
    usage: processUsage,
    post: (event) => {
      // The parent of a traced process reports for it.
      if (job.traced === undefined) writeLineTo(EVENT_HANDLE, JSON.stringify(event))
    },
    untilProceed: () => input.next(),
    findProcess: async (command) =>
      command === undefined ? { pid: process.pid, name: undefined } : inputReaderOf(command),
    captureConsole: job.traced === undefined ? captureConsole : undefined,
  })
}

/**
 * Captures what the engine prints through `console`. Through standard output, the host could not match a line to the
 * operation that printed it.
 */
function captureConsole(listener: (printed: string) => void): void {
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      listener(chunk.toString())
      done()
    },
  })
  globalThis.console = new Console(stream)
}

function traceEngine(job: EngineJob, options: readonly string[], watcher: EngineWatcher): TracedEngine {
  const { engine, directory, traced, observed } = job
  if (typeof engine === 'string' || 'module' in engine) return new TracedProcess(job, options, watcher.onOutput)
  const opening = {
    disk: realEnv().disk,
    directory,
    columnFamilies: traced?.columnFamilies ?? [],
    settings: engine.settings,
    observed: observed?.observed,
  }
  return new TracedExecutable(engine.command, opening, options, watcher)
}

/**
 * Prints an error of the engine that no call has received. Node would print this program's code.
 *
 * @param origin of Node's event `uncaughtException`
 */
function endAfterError(thrown: unknown, origin: string): void {
  const message = thrown instanceof Error ? `${thrown.name}: ${thrown.message}` : String(thrown)
  // Modules of users have such addresses, the files of this program do not.
  const places = (thrown instanceof Error ? (thrown.stack ?? '') : '')
    .split('\n')
    .filter((line) => /file:\/\//.test(line))
  const why = origin === 'unhandledRejection' ? ['No "await" or "catch" received this error.'] : []
  writeLineTo(process.stderr.fd, [message, ...places, ...why].join('\n'))
  process.exit(1)
}

if (isMainThread) {
  // A terminal also sends Ctrl+C to this process; the host ends it.
  process.on('SIGINT', () => undefined)
  process.on('uncaughtException', endAfterError)
  void main().finally(() => {
    killProcessGroup(process.pid)
    process.exit()
  })
} else lookForHost()
