import { Console } from 'node:console'
import { Writable } from 'node:stream'
import { inputReaderOf, ProcessClock, realEnv, WorkClock, writeLineTo } from '#base/env/real'
import { countStatements } from '#base/env/real/user-modules/count-statements'
import { ModuleSource } from '#base/env/real/user-modules/module-source'
import type { SandboxError } from '#base/errors/sandbox-error'
import { messageOfThrown, userLinesOf } from '#base/user-source'
import { loadUserEngine } from '#database/cluster/engines/load-user-engine'
import { openRawEngine } from '#database/cluster/engines/open-raw-engine'
import type { EngineWatcher } from '#database/raw-engines/module/engine-watcher'
import { isUpperExport } from '#database/raw-engines/module/import-engine-module'
import { loadDefaultExport } from '#database/raw-engines/module/load-engine-module'
import { benchTask } from '../bench/bench-task'
import type { TracedEngine } from '../recording/traced-engine'
import { runs } from '../runs/all-runs'
import { adaptSqlite } from './adapt-sqlite'
import { isConfined, watchConfinement, whileOpening, whyUnconfined } from './confinement'
import { isBenchJob, type EngineJob } from './engine-job'
import { executeJob } from './execute-job'
import { recordEngine } from './record-engine'
import { replaceSyncs } from './replace-syncs'
import { exitWithHost, postToHost, serveHost } from './serve-host'
import { TracedExecutable } from './traced-executable'
import { answerTracedRequests, TracedProcess } from './traced-process'

// This is the script of the process that runs a user's engine.

serveHost(async (job, untilProceed) => {
  process.on('uncaughtException', exitOnUncaughtError)
  const isUnderStrace = job.recorded !== undefined || job.traced !== undefined
  const stop = (error: SandboxError) => {
    const event = { kind: 'refused', error: error.serialize() }
    if (job.traced === undefined) postToHost(event)
    else process.send?.({ event })
  }
  if (isConfined()) {
    await replaceSyncs(isUnderStrace || isBenchJob(job))
    watchConfinement(stop)
    adaptSqlite(stop)
  }
  // A child under strace needs no watch on the host: it ends with its parent, or with the parent's process group.
  if (!isUnderStrace) exitWithHost(__filename, job)
  const modulePath = typeof job.engine === 'object' && 'module' in job.engine ? job.engine.module : undefined
  const source = modulePath === undefined ? undefined : new ModuleSource(modulePath)
  await executeJob(job, {
    countStatements: (onLongLoops) => countStatements(realEnv().clock, onLongLoops),
    lineOfMethod: (method) => source?.lineOfMethod(method),
    // The other clocks read /proc, which a benchmark would count as reads of the engine.
    env: isBenchJob(job) ? realEnv() : { ...realEnv(), clock: new WorkClock() },
    runs,
    benchTask,
    openRawEngine: (...args) => whileOpening(() => openRawEngine(...args), stop),
    loadUserEngine: (engine) => whileOpening(() => loadUserEngine(engine), stop),
    loadIfUpper: async (path, clock, settings) => {
      if (!isUpperExport(await whileOpening(() => loadDefaultExport(path), stop))) return undefined
      // The test of a raw engine starts many processes, which need not load the code of the store.
      const { observeUpperEngine } = await import('../upper/upper-tasks')
      return observeUpperEngine(path, clock, settings)
    },
    recordEngine,
    traceEngine,
    answerTracedRequests,
    stopwatch: isBenchJob(job) ? realEnv().clock : new ProcessClock(),
    post: (event) => {
      // A traced child posts no events, because its parent does that for it.
      if (job.traced !== undefined) return
      postToHost(
        event.kind === 'opened'
          ? { ...event, engine: { ...event.engine, unconfined: whyUnconfined(job.engine) } }
          : event,
      )
    },
    untilProceed,
    findProcess: async (command) =>
      command === undefined ? { pid: process.pid, name: undefined } : inputReaderOf(command),
    captureConsole: job.traced === undefined ? captureConsole : undefined,
  })
})

/**
 * Captures what the engine prints through `console`. Through standard output, the host could not match a line to the
 * operation that printed it.
 */
function captureConsole(listener: (output: string) => void): void {
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      listener(chunk.toString())
      done()
    },
  })
  globalThis.console = new Console(stream)
}

function traceEngine(job: EngineJob, straceOptions: readonly string[], watcher: EngineWatcher): TracedEngine {
  const { engine, directory, traced, observed } = job
  if (typeof engine === 'string' || 'module' in engine) return new TracedProcess(job, straceOptions, watcher.onOutput)
  const openOptions = {
    disk: realEnv().disk,
    directory,
    columnFamilies: traced?.columnFamilies ?? [],
    settings: engine.settings,
    observed: observed?.observed,
  }
  return new TracedExecutable(engine.command, openOptions, straceOptions, watcher)
}

/**
 * Prints an uncaught error of the engine and exits. Node's default handler would print this program's code.
 * @param origin the second argument of Node's `uncaughtException` event
 */
function exitOnUncaughtError(thrown: unknown, origin: string): void {
  const message = thrown instanceof Error ? `${thrown.name}: ${messageOfThrown(thrown)}` : messageOfThrown(thrown)
  const userPaths = userLinesOf(thrown).map(({ path }) => path)
  const userFrames = (thrown instanceof Error ? (thrown.stack ?? '') : '')
    .split('\n')
    .filter((line) => userPaths.some((path) => line.includes(path)))
  const hint = origin === 'unhandledRejection' ? ['No "await" or "catch" received this error.'] : []
  writeLineTo(process.stderr.fd, [message, ...userFrames, ...hint].join('\n'))
  process.exit(1)
}
