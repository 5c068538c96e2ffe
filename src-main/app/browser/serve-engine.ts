import { RealClock, SeededRandom } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { addCounters } from '#base/statement-counters/add-counters'
import { StatementCounters } from '#base/statement-counters/statement-counters'
import { openMemoryEngine } from '#database/cluster/engines/open-memory-engine'
import { rawEngineTitle, type UserEngine } from '#database/cluster/engines/user-engine'
import { importEngineModule, requireRawModule } from '#database/raw-engines/module/import-engine-module'
import { openModuleEngine } from '#database/raw-engines/module/open-module-engine'
import type { EngineModule } from '#database/raw-engines/module/storage-engine'
import { text } from '#locales/app/text'
import { executeJob, type JobEnvironment } from '#tools/workbench/process/execute-job'
import { resourcesRun } from '#tools/workbench/runs/resources'
import type { Runs } from '#tools/workbench/runs/run'
import { simulatedRuns } from '#tools/workbench/runs/simulated-runs'
import { lineOfImportError } from './import-error-line'
import { memoryOfTab } from './memory-of-tab'
import type { EngineWorkMessage, MessageFromEngine } from './messages'

const runs: Runs = { ...simulatedRuns, resources: resourcesRun(undefined) }

/**
 * Runs one job on an engine whose files are in this thread's memory.
 * @param createScriptUrl returns a new URL for the code on each call, so that the module is loaded again
 */
export async function serveEngine(port: MessagePort, createScriptUrl: (code: string) => string): Promise<void> {
  const post = (message: MessageFromEngine) => port.postMessage(message)
  let proceed: () => void = () => undefined
  const { job, code } = await new Promise<EngineWorkMessage>((resolve) => {
    port.onmessage = ({ data }: MessageEvent<EngineWorkMessage | null>) => {
      if (data === null) proceed()
      else resolve(data)
    }
  })
  const clock = new RealClock()
  const disk = new SimulatedDisk({ random: new SeededRandom(1) })

  /** Runs the job as if in a new process: with a freshly loaded module and its own mount of the disk. */
  async function actAsProcess(run: typeof job.run): Promise<void> {
    let modulePromise: Promise<EngineModule> | undefined
    let isCounted = false
    const loadUserEngine = (engine: UserEngine) => {
      if (code === undefined || !('module' in engine))
        throw new SandboxError('INTERNAL', text('programErrors.notInBrowser'))
      const script = isCounted ? addCounters(code, engine.module, 'module') : code
      // The sourceURL comment makes errors name the line in the user's file.
      const scriptUrl = createScriptUrl(`${script}\n//# sourceURL=file://${engine.module}`)
      const name = rawEngineTitle(engine)
      const load = () => import(/* @vite-ignore */ scriptUrl) as Promise<object>
      return (modulePromise ??= importEngineModule(name, scriptUrl, load, async (thrown) => {
        const line = await lineOfImportError(thrown, code, [scriptUrl, name])
        return line > 0 ? `${name}:${line}` : undefined
      }).then((exported) => requireRawModule(name, exported)))
    }
    const mount = disk.mount()
    const environment: JobEnvironment = {
      env: { clock, disk: mount, memory: memoryOfTab },
      stopwatch: clock,
      runs,
      loadUserEngine,
      countStatements: (onLongLoops) => {
        isCounted = true
        return new StatementCounters(clock, (path) => ({ path, lines: code?.split('\n') ?? [] }), onLongLoops)
      },
      openRawEngine: async (engine, options) =>
        typeof engine === 'string'
          ? openMemoryEngine(engine, options)
          : openModuleEngine(await loadUserEngine(engine), { ...options, settings: engine.settings }),
      recordEngine: () => Promise.reject(new SandboxError('INTERNAL', text('programErrors.notInBrowser'))),
      traceEngine: () => {
        throw new SandboxError('INTERNAL', text('programErrors.notInBrowser'))
      },
      answerTracedRequests: () => Promise.reject(new SandboxError('INTERNAL', text('programErrors.notInBrowser'))),
      post: (event) => post({ kind: 'event', event }),
      untilProceed: () => new Promise<void>((resolve) => (proceed = resolve)),
    }
    await executeJob({ ...job, run }, environment)
    disk.unmount(mount)
  }

  if (job.run === 'observe' && code !== undefined) await actAsProcess('write-and-die')
  await actAsProcess(job.run)
  post({ kind: 'ended', status: 'status 0' })
}
