import type { openRawEngine } from '../../cluster/open-raw-engine'
import type { RawEngineSpec, UserEngine } from '../../cluster/user-engine'
import type { EngineModule } from '../../raw-engines/module/storage-engine'
import { formatOperations, parseOperations } from '../../raw-engines/operations/operation-text'
import { SandboxError } from '../../shared/sandbox-error'
import { text } from '../../shared/words/text'
import type { Text, TextValue } from '../../shared/words/text'
import { explainMissingMethods } from '../missing-methods'
import { observeCapabilities, writeBeforeKill } from '../observe-capabilities'
import type { OpenObserved } from '../observe-engine'
import { observeEngine } from '../observe-engine'
import { runRecorded } from '../recording/recorded-run'
import type { CrashExcuse, Finding, ProcessEvent } from '../run-events'
import type { Runs, TestedEngine } from '../runs/run'
import type { EngineJob } from './engine-job'
import type { TaskContext } from '../task'
import { prepareTask } from './prepare-task'

const REPORT_EVERY_MS = 100
/** For random operations, if the user sets no limit. */
const RANDOM_MS = 10_000
/** Each list of `volume` takes seconds, and the first four all differ in kind. */
const VOLUME_MS = 15_000
/** A comparison uses two at the same time. */
const KEPT_DIRECTORIES = 2

/** Where the engine's code runs: a process of its own, or a worker of a browser. */
export interface JobSurroundings {
  readonly env: TaskContext['env']
  readonly stopwatch: TaskContext['stopwatch']
  readonly runs: Runs
  readonly openRawEngine: typeof openRawEngine
  loadUserEngine(engine: UserEngine): Promise<EngineModule>
  /** Does the job in a process that strace observes. */
  recordEngine(job: EngineJob): Promise<void>
  post(event: ProcessEvent): void
  readonly usage?: TaskContext['usage']
  /** Resolves when the host ends a pause. */
  untilProceed(): Promise<unknown>
}

/** Never rejects. The engine can still run afterwards: end its process. */
export async function doJob(job: EngineJob, surroundings: JobSurroundings): Promise<void> {
  try {
    await run(job, surroundings)
  } catch (thrown) {
    surroundings.post({ kind: 'refused', error: SandboxError.from(thrown).serialize() })
  }
}

async function run(job: EngineJob, surroundings: JobSurroundings): Promise<void> {
  const { env, stopwatch, runs, openRawEngine, loadUserEngine, recordEngine, post, usage, untilProceed } = surroundings
  const { clock, disk } = env
  let directories = 0
  const directory = async () => {
    directories += 1
    const pathOf = (number: number) => `${job.directory}/${String(number)}`
    // A run can need thousands.
    if (directories > KEPT_DIRECTORIES) await disk.remove(pathOf(directories - KEPT_DIRECTORIES)).catch(() => undefined)
    await disk.makeDirectory(pathOf(directories))
    return pathOf(directories)
  }
  const openOf =
    (spec: RawEngineSpec): OpenObserved =>
    ({ disk: place = disk, columnFamilies = [], ...options }) =>
      openRawEngine(spec, {
        ...{ disk: place, columnFamilies, observed: job.observed?.observed, ...options },
        // A rule of `conformance` can need thousands of calls.
        onAnswer: () => {
          reportProgress(false)
        },
      })
  const load = async (spec: RawEngineSpec): Promise<TestedEngine> => {
    const open = openOf(spec)
    if (spec === job.engine && job.observed !== undefined) return { ...job.observed, open }
    const place = await directory()
    await disk.makeDirectory(`${place}/data`)
    return observeEngine(open, place)
  }
  let reportedMs = -Infinity
  let length = { done: 0, total: undefined as number | undefined }
  let current: () => TextValue = () => text('engines.itsStart')
  let excuse: CrashExcuse | undefined
  const reportProgress = (isAlways: boolean) => {
    const nowMs = stopwatch.monotonicMs()
    if (!isAlways && nowMs - reportedMs < REPORT_EVERY_MS) return
    reportedMs = nowMs
    const now = current()
    post({ kind: 'progress', ...length, doing: typeof now === 'string' ? now.slice(0, 200) : now, excuse })
  }
  const doing = (operation: () => TextValue, itsExcuse?: CrashExcuse) => {
    // The host must never excuse the wrong operation.
    const isAlways = job.everyOperation || excuse !== undefined || itsExcuse !== undefined
    current = operation
    excuse = itsExcuse
    reportProgress(isAlways)
  }
  reportProgress(true)
  if (job.recorded !== undefined) {
    await runRecorded(parseOperations(job.recorded), job.directory, { open: openOf(job.engine), disk, doing })
    return
  }
  if (job.run === 'write-and-die' || job.run === 'observe') {
    const observation = {
      ...{ engine: job.engine, env, open: openOf(job.engine), loadUserEngine, directory: job.directory },
      doing: (experiment: Text) => {
        doing(() => experiment)
      },
    }
    if (job.run === 'observe') {
      for await (const view of observeCapabilities(observation)) post({ kind: 'opened', engine: view })
    } else {
      await writeBeforeKill(observation)
      post({ kind: 'ended', checks: 0 })
    }
    return
  }
  const engine = await load(job.engine)
  const task = await prepareTask(job.run, runs, load)
  if (task === undefined) {
    post({ kind: 'skipped', reason: text('engines.noRun') })
    return
  }
  const startedMs = clock.monotonicMs()
  let timeMs = job.timeMs ?? (job.run === 'volume' ? VOLUME_MS : RANDOM_MS)
  const remainingMs = () => (job.seed === undefined ? startedMs + timeMs - clock.monotonicMs() : Infinity)
  const seeds = function* () {
    if (job.seed !== undefined) yield job.seed
    else for (let seed = 1; remainingMs() > 0; seed += 1) yield seed
  }
  const report = (finding: Finding) => {
    post({ kind: 'finding', finding: explainMissingMethods(finding, engine) })
  }
  const noted = new Set<string>()
  const outcome = await task({
    engine,
    isExecutable: typeof job.engine === 'object' && 'command' in job.engine,
    env,
    fileSystem: job.fileSystem ?? 'ext4',
    stopwatch,
    seeds,
    remainingMs,
    limitMs: job.timeMs,
    keepGoing: job.keepGoing && { ...job.keepGoing, addTime: (ms) => void (timeMs += ms) },
    directory,
    record: (list, place) => recordEngine({ ...job, directory: place, recorded: formatOperations(list) }),
    doing,
    progress: (done, total) => {
      length = { done, total }
    },
    report,
    note: (note) => {
      if (!noted.has(note.id)) post({ kind: 'note', note })
      noted.add(note.id)
    },
    post,
    usage,
    pause: async () => {
      post({ kind: 'paused' })
      await untilProceed()
    },
  }).catch((thrown: unknown) => {
    if (!SandboxError.is(thrown) || !thrown.code.startsWith('ENGINE_')) throw thrown
    // The engine loads: the other runs can explain more.
    report({ title: thrown.words })
    return { checks: 0 }
  })
  post('skipped' in outcome ? { kind: 'skipped', reason: outcome.skipped } : { kind: 'ended', ...outcome })
}
