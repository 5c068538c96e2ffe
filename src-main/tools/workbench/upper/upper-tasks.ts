// Connects the test of an Engine to the workbench: the same runs, searches, files and replays as for a raw engine.

import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { shellQuote } from '#base/strings/shell-words'
import { loadUpperEngine } from '#database/cluster/engines/load-upper-engine'
import { ANSWER_TIMEOUT_MS, GuardedEngine, type LoadedEngine } from '#database/engine/added/guarded-engine'
import { RocksEngine } from '#database/engine/single-replica/single-replica-engine'
import { checkChoices } from '#database/raw-engines/module/open-module-engine'
import { noProbe } from '#database/tracing/trace-probe'
import { text } from '#locales/tools/workbench-text'
import { readFailureRate } from '../common/failure-rate'
import { readOriginalList } from '../original-list'
import type { EngineTask } from '../process/engine-job'
import type { RunName, TestedEngineView } from '../run-events'
import { skipUpperRun } from '../runs/applicable-runs'
import { searchLists, type ListLanguage } from '../runs/search'
import type { Task, TaskContext } from '../task'
import { checkList, hasVariants, ListCheck, type CheckOptions } from './check-list'
import { generateUpperList, seedsPerRoundOf, type UpperRunName } from './generate-list'
import { shrinkUpperList } from './shrink-list'
import { testedRawSupport, TestStore, type UpperSubject } from './test-store'
import { formatUpperList, parseUpperList, type UpperList } from './upper-operation'

/** The time limit for an answer once the engine has hung. Shrinking needs many attempts that hang again. */
const TIMEOUT_AFTER_HANG_MS = 300

/** An Engine that a job tests. */
export interface TestedUpperEngine {
  readonly view: TestedEngineView
  /** Turns a run or a task into one for this engine. @throws SandboxError RUN_FILE_INVALID */
  prepareTask(task: RunName | EngineTask): Task
}

const upperLanguage: ListLanguage<UpperList> = {
  format: (list, comments, failure) => formatUpperList(list, comments, failure?.at),
  shrink: shrinkUpperList,
}

type Settings = Readonly<Record<string, string>>

interface ModuleSubject extends UpperSubject {
  /** Gives the engine its full time again. Returns whether it had less. */
  restoreTimeLimit(): boolean
}

/** Returns a user's module as the subject of a test. It runs behind the same guard as in a store. */
export function subjectOf(loaded: LoadedEngine, settings: () => Settings = () => ({})): ModuleSubject {
  const { name, persistent = true, replicated } = loaded.module
  let timeoutMs = ANSWER_TIMEOUT_MS
  return {
    isPersistent: persistent,
    source: loaded.source,
    restoreTimeLimit() {
      const wasShort = timeoutMs < ANSWER_TIMEOUT_MS
      timeoutMs = ANSWER_TIMEOUT_MS
      return wasShort
    },
    create(parts) {
      const onFailure = (error: SandboxError) => {
        if (error.details['isSilent'] === true) timeoutMs = TIMEOUT_AFTER_HANG_MS
        parts.onFailure(error)
      }
      // A replicated Engine is only created here, to learn its parts, so any engine can stand in for Raft.
      const raft = replicated === true ? new RocksEngine({ ...parts, env: parts }) : undefined
      return new GuardedEngine({
        ...parts,
        raft,
        name,
        loaded,
        settings: settings(),
        probe: noProbe,
        timeoutMs,
        onFailure,
      })
    },
  }
}

/**
 * Loads a user's Engine and creates it once, to learn which parts it has.
 * @param settings returns the settings for the next start of the engine
 * @throws SandboxError ENGINE_OPEN_FAILED if `createEngine` throws, or does not return an Engine
 */
export async function observeUpperEngine(
  path: string,
  clock: Clock,
  settings: () => Settings,
): Promise<TestedUpperEngine> {
  const loaded = await loadUpperEngine(path)
  const { vary } = loaded.module
  checkChoices(vary)
  const subject = subjectOf(loaded, settings)
  const engine = new TestStore(subject, clock, false).engine as GuardedEngine
  const [failure] = engine.failures
  if (failure !== undefined) throw new SandboxError('ENGINE_OPEN_FAILED', failure.text ?? failure.message)
  const { transactions, hasCollector, isReplicated } = engine
  const upper = { hasTransactions: transactions !== undefined, hasCollector, ...(isReplicated && { isReplicated }) }
  // The runs report an error of closing.
  await engine.close().catch(() => undefined)
  const declared = { persistent: subject.isPersistent, ...(vary && { vary }) }
  const view = {
    name: engine.name,
    declared,
    observed: {},
    supports: testedRawSupport,
    usesDisk: true,
    missingMethods: [],
    unusedMethods: ['findSplitKey'],
    upper,
  }
  const skip: Task = async () => ({ skipped: text('upperTests.needsClusters', { engine: shellQuote(path) }) })
  return { view, prepareTask: (task) => (isReplicated ? skip : prepareTask(task, subject, upper.hasTransactions)) }
}

function prepareTask(task: RunName | EngineTask, subject: ModuleSubject, hasTransactions: boolean): Task {
  if (typeof task === 'string') return search(task, subject, hasTransactions)
  if (task.kind === 'bench') return async () => ({ skipped: text('bench.onlyRaw') })
  const list = task.operations === undefined ? undefined : parseUpperList(task.operations)
  if (!hasTransactions && list?.operations.some((each) => 'region' in each && each.region === 'txn-region') === true) {
    return async () => ({ skipped: text('upperTests.needsTransactions') })
  }
  if (task.kind === 'replay') return replay(list as UpperList, subject, task.stepping)
  const { run, operations, isShortening, isThorough } = task
  const saved = { savedRate: readFailureRate(operations), originalList: readOriginalList(operations) }
  return (context) => search(run, subject, hasTransactions, list)({ ...context, ...saved, isShortening, isThorough })
}

const checkOptions = (context: TaskContext, subject: UpperSubject): CheckOptions => ({
  subject,
  clock: context.env.clock,
  doing: context.doing,
  heartbeat: context.heartbeat,
  beginAttempt: context.beginAttempt,
  debuggerHooks: context.debuggerHooks,
})

const search =
  (run: RunName, subject: ModuleSubject, hasTransactions: boolean, replayedList?: UpperList): Task =>
  async (context) => {
    const skipOutcome = skipUpperRun(run, subject.isPersistent)
    if (skipOutcome !== undefined) return skipOutcome
    const name = run as UpperRunName
    if (hasTransactions && name === 'concurrency') context.note(text('upperTests.singleTransactions'))
    return searchLists(context, upperLanguage, replayedList, {
      name,
      seedsPerRound: seedsPerRoundOf(name),
      generate: (random, seed) => generateUpperList(name, random, seed, hasTransactions),
      restoreTimeLimit: () => subject.restoreTimeLimit(),
      attempt: (list) => checkList(list, checkOptions(context, subject)),
    })
  }

/** Returns a task that runs a list. With `isStepping`, it pauses after each operation, in the variant that fails. */
const replay =
  (list: UpperList, subject: UpperSubject, isStepping: boolean): Task =>
  async (context) => {
    const options = checkOptions(context, subject)
    const checked = isStepping && !list.operations.some(hasVariants) ? undefined : await checkList(list, options)
    let failure = checked?.failure
    if (isStepping) {
      context.beginAttempt?.()
      const stepped = await new ListCheck(list, checked?.variant ?? 0, options).run(async (step, readRows) => {
        // Reading the rows would hit the user's breakpoints.
        const rows = context.debuggerHooks ? undefined : await readRows()
        context.post({ kind: 'step', step: { ...step, rows, files: [], contents: [] } })
        await context.pause()
      })
      failure = stepped ?? failure
    }
    if (failure !== undefined) {
      const { title, expected, actual, details, at } = failure
      context.report({ title, expected, actual, details, operations: formatUpperList(list, [], at) })
    }
    return { checks: list.operations.length }
  }
