import { dirname } from 'node:path'
import { Emitter } from '#base/emitter'
import type { FileSystem } from '#base/env/common/file-systems'
import type { Clock } from '#base/env/time/clock'
import { SandboxError } from '#base/errors/sandbox-error'
import { readInputFile } from '#base/input-limits'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { SerialQueue } from '#base/queues'
import { execLine } from '#base/strings/shell-words'
import type { RawEngineName } from '#database/cluster/engines/raw-engine-registry'
import {
  codeFilesOf,
  isSameRawEngine,
  rawEngineTitle,
  type RawEngineSpec,
  type UserEngine,
} from '#database/cluster/engines/user-engine'
import { toDiskPath } from '#database/cluster/workspace/disk-path'
import { english, text } from '#locales/tools/workbench-text'
import { attemptsToReproduce, isIntermittent } from '#tools/workbench/common/failure-rate'
import { isWrongAnswer } from '#tools/workbench/common/finding-steps'
import { unpackCrashImage } from '#tools/workbench/crash-image'
import { rerunOnChange, EngineTests, type TestEvent } from '#tools/workbench/engine-tests'
import type { EngineRunner } from '#tools/workbench/process/engine-runner'
import { writeTree } from '#tools/workbench/recording/file-tree'
import {
  neededByCluster,
  runNames,
  type Finding,
  type ReplayStep,
  type RunName,
  type RunResult,
} from '#tools/workbench/run-events'
import { readSavedFailures, type SavedFailure } from '#tools/workbench/saved-failures'
import { Benchmark } from './benchmark'
import { findSource, type EngineCode } from './engine-source'
import { ExampleCopy, type ExampleCopyParts } from './example-copy'
import { OperationsFile } from './operations-file'
import type { TrustedCode } from './trusted-code'
import type { EngineChoice, RunView, ShownStep, WorkbenchView } from './workbench-view'

const EXAMPLE_ENGINE_ID = 'example'
/** The time after which no further attempt to reproduce a finding begins, because the page is waiting for its steps. */
const MAX_REPRODUCTION_MS = 30_000

export interface WorkbenchParts extends ExampleCopyParts {
  readonly runner: EngineRunner
  readonly clock: Clock
  /** The number of processes that may test at the same time. Default: 1. */
  readonly processors?: number
  readonly builtInEngines: readonly RawEngineName[]
  readonly trustedEngines: TrustedCode
  /** Returns the seed at which the runs of the next test begin. */
  readonly firstSeed: () => number
  /** The folder for the files that survived the last power loss that showed a defect. */
  readonly remainsPath: string
  /** The user's data folder, which keeps the previous benchmark of each engine. */
  readonly userDataPath: string
  /** Calls back when one of the files or other code in their folders changes. Returns a function that stops watching. */
  watchCode(files: readonly string[], onChange: () => void): () => void
}

/** Tests a raw engine, and again whenever its code changes. Pages choose engines by their ids. */
export class Workbench {
  readonly #parts: WorkbenchParts
  readonly #example: ExampleCopy
  readonly #benchmark: Benchmark
  readonly #changes = new Emitter<WorkbenchView>()
  /** Fires with the new view after each change. */
  readonly onChange = this.#changes.event
  readonly #selectionQueue = new SerialQueue()
  #engineId: string | undefined
  #testLoop: { readonly stop: AbortController; readonly ended: Promise<void>; again: () => void } | undefined
  #interruptController: LinkedAbortController | undefined
  #operationsFile: OperationsFile | undefined
  /** The abort controllers of the replays of {@link replayFile}, by whether a replay reports each step. */
  readonly #replayControllers = new Map<boolean, AbortController>()
  /** The engine on which the opened file has run last. */
  #fileEngineId: string | undefined
  /** The paths that the user has allowed since the program started, by the id of the engine. */
  readonly #allowedPaths = new Map<string, readonly string[]>()
  #isClosed = false
  #isDeferred = false
  /** Whether the user wants all tests of this engine, even while a basic one fails. */
  #runsAll = false
  #fileSystem: FileSystem = 'ext4'
  #state: Pick<WorkbenchView, 'observed' | 'runs' | 'error' | 'firstSeed' | 'testing' | 'isStopped' | 'neverRan'> =
    untestedState

  constructor(parts: WorkbenchParts) {
    this.#parts = parts
    this.#example = new ExampleCopy(parts)
    const userData = { disk: parts.disk, path: parts.userDataPath }
    this.#benchmark = new Benchmark({ ...parts, userData }, () => {
      this.#updateState({})
    })
    parts.trustedEngines.onAdd(() => {
      this.#updateState({})
    })
  }

  get view(): WorkbenchView {
    const engines = this.#choices()
    const engine = engines.find(({ engineId }) => engineId === this.#engineId)
    return {
      engines,
      engine,
      isDeferred: this.#isDeferred,
      fileSystem: this.#fileSystem,
      needed: neededByCluster,
      file: this.#operationsFile?.view,
      benchmark: this.#benchmark.view,
      ...this.#state,
    }
  }

  /**
   * Selects an engine and starts testing it.
   * @throws SandboxError INVALID_ARGUMENT, DISK_*, or CANCELLED once the workbench is closed.
   */
  choose(engineId: string): Promise<void> {
    return this.#selectionQueue.run(async () => {
      const engine = this.#testedSpecOf(engineId)
      if (engineId === EXAMPLE_ENGINE_ID) await this.#example.ensureExists()
      await this.#stopTestLoop()
      this.#checkOpen()
      this.#benchmark.stop(engineId === this.#engineId ? {} : { report: undefined })
      this.#runsAll &&= engineId === this.#engineId
      this.#engineId = engineId
      this.#isDeferred = false
      this.#state = untestedState
      this.#startTestLoop(engine)
    })
  }

  /** Interrupts the tests until the code changes or the user runs them again. The finished runs keep their results. */
  stopTesting(): void {
    if (this.#state.testing === undefined) return
    this.#interruptController?.abort()
    // An earlier pass of an interrupted run would look as if this one had passed.
    const runs = this.#state.runs.map((run) =>
      run.state === 'running' && run.result?.findings.length === 0 ? { ...run, result: undefined } : run,
    )
    this.#updateState({ runs, isStopped: true })
    this.#resetInterruptedRuns()
  }

  /**
   * Sets the simulated file system for all further tests, and restarts those of the chosen engine.
   * @throws SandboxError as {@link choose} does
   */
  async chooseFileSystem(fileSystem: FileSystem): Promise<void> {
    this.#fileSystem = fileSystem
    if (this.#engineId === undefined) this.#updateState({})
    else await this.choose(this.#engineId)
  }

  /** Selects a user's engine, after asking for permission if it is new. `engine` must never come from a page. */
  async chooseOwn(engine: UserEngine): Promise<void> {
    if (await this.#parts.trustedEngines.allow(engine)) await this.choose(this.#idOf(engine))
  }

  /** Selects a trusted engine at the program's start. Its tests take all processors, so they wait until a page chooses it. */
  preselect(engine: UserEngine): void {
    this.#engineId = this.#idOf(engine)
    this.#isDeferred = true
  }

  /**
   * In a browser tab, selects the example if an earlier visit has left its code. A reload ends this program there, but
   * should not hide the user's work. As with {@link preselect}, the tests wait for a page.
   * @throws SandboxError DISK_*
   */
  async restore(): Promise<void> {
    if (!this.#parts.isInTab || !(await this.#example.exists())) return
    this.#engineId = EXAMPLE_ENGINE_ID
    this.#isDeferred = true
  }

  /**
   * Whether a cluster may run a user's engine. It asks the user if the engine is new.
   * @throws SandboxError DISK_*
   */
  async allows(engine: UserEngine): Promise<boolean> {
    const { trustedEngines, exampleCopy } = this.#parts
    return isSameRawEngine(engine, { module: exampleCopy }) || trustedEngines.allow(engine)
  }

  /**
   * Allows the access that has stopped the tests or the opened file, and starts them again. It does nothing if no access
   * was denied.
   * @param scope whether to allow only the denied path, or to end the engine's confinement
   * @throws SandboxError as {@link choose} does
   */
  async allowAccess(stopped: 'tests' | 'file', scope: 'path' | 'all'): Promise<void> {
    const engineId = stopped === 'file' ? this.#fileEngineId : this.#engineId
    const error = stopped === 'file' ? this.#operationsFile?.view.replay?.error : this.#state.error
    const path = scope === 'all' ? scope : error?.details['path']
    if (engineId === undefined || error?.code !== 'ENGINE_ACCESS_DENIED' || typeof path !== 'string') return
    this.#allowedPaths.set(engineId, [...(this.#allowedPaths.get(engineId) ?? []), path])
    await (stopped === 'file' ? this.runFile(engineId) : this.choose(engineId))
  }

  /**
   * Measures the costs of the chosen engine. It stops the tests, which would take its processors.
   * @throws SandboxError INVALID_ARGUMENT if no engine is chosen; CANCELLED once the workbench is closed
   */
  startBench(): void {
    this.#checkOpen()
    const engine = this.#testedSpecOf(this.#engineId ?? '')
    this.stopTesting()
    void this.#benchmark.run(engine)
  }

  stopBench(): void {
    this.#benchmark.stop()
  }

  /** Interrupts the tests, and runs them again. */
  testAgain(): void {
    this.#testLoop?.again()
  }

  /** Restarts the tests, and runs all of them even if a basic one fails. This lasts until another engine is chosen. */
  testAll(): void {
    this.#runsAll = true
    this.testAgain()
  }

  /**
   * Returns the path of an engine's module in the system's notation, or undefined if the engine is not a module.
   * @throws SandboxError INVALID_ARGUMENT for an unknown id
   */
  codeFileOf(engineId = this.#engineId): string | undefined {
    const engine = engineId === undefined ? undefined : this.specOf(engineId)
    return typeof engine === 'object' && 'module' in engine ? engine.module : undefined
  }

  /** Replays a finding of a run, and returns the engine's result, rows, files and code for each step. */
  async replay(run: string, findingIndex: number): Promise<readonly ShownStep[]> {
    const finding = this.#state.runs.find((each) => each.run === run)?.result?.findings[findingIndex]
    // The test has recorded the steps of a finding without operations. Only their code is missing.
    const recordedSteps = (finding?.steps ?? []).map(({ operation }, index, allSteps): ReplayStep => {
      const answer = index === allSteps.length - 1 ? (finding?.actual ?? '') : ''
      return { operation: english(operation), answer, expected: undefined, files: [], contents: [], rows: undefined }
    })
    const steps = finding?.operations === undefined ? recordedSteps : await this.#stepsOf(finding, finding.operations)
    const code = await this.#readCode()
    return steps.map((step) => ({
      ...step,
      source: code && findSource(code, step.operation, english(step.answer), step.stageLine),
    }))
  }

  /** Returns the steps of the first replay that fails. The rows of a passing one would point to the wrong step. */
  async #stepsOf(finding: Finding, operations: string): Promise<readonly ReplayStep[]> {
    let attemptsLeft = isIntermittent(finding.rate) && isWrongAnswer(finding) ? attemptsToReproduce(finding.rate) : 1
    for (let spentMs = 0; ;) {
      const steps: ReplayStep[] = []
      const { findings, tookMs } = await this.replayFile(operations, (step) => steps.push(step))
      attemptsLeft -= 1
      spentMs += tookMs
      if (findings.length > 0 || attemptsLeft === 0 || spentMs > MAX_REPRODUCTION_MS) return steps
    }
  }

  async #readCode(): Promise<EngineCode | undefined> {
    const file = this.codeFileOf()
    if (file === undefined) return undefined
    const bytes = await readInputFile(this.#parts.disk, toDiskPath(file), 'code').catch(() => undefined)
    return bytes && { name: rawEngineTitle({ module: file }), text: new TextDecoder().decode(bytes) }
  }

  /** Returns the code in the user's copy of the example engine. @throws SandboxError DISK_* */
  readExample(): Promise<string> {
    return this.#example.read()
  }

  /**
   * Replaces the example's code, or without `code` restores the original, and runs the tests again.
   * @throws SandboxError INVALID_ARGUMENT outside of a browser tab; DISK_*
   */
  async changeExample(code: string | undefined): Promise<void> {
    await this.#example.replaceCode(code)
    this.#markOutdated()
    this.testAgain()
  }

  /**
   * Runs the operations of a file on the chosen engine, which starts without data. It cancels an earlier call of the
   * same kind.
   * @param onStep receives the result and the files after each operation. Without it, the first wrong result ends the
   * run.
   * @throws SandboxError INVALID_ARGUMENT if no engine is chosen; the error of an engine that does not load; CANCELLED
   */
  async replayFile(operations: string, onStep?: (step: ReplayStep) => void): Promise<RunResult> {
    this.#checkOpen()
    const stepping = onStep !== undefined
    const stopController = new AbortController()
    this.#replayControllers.get(stepping)?.abort()
    this.#replayControllers.set(stepping, stopController)
    const engineId = this.#engineId ?? ''
    return this.#parts.runner
      .runEngine({
        engine: this.#testedSpecOf(engineId),
        run: { kind: 'replay', operations, stepping },
        signal: stopController.signal,
        observed: this.#state.observed,
        onEvent: (event) => {
          if (event.kind === 'step') onStep?.(event.step)
        },
        onPause: () => Promise.resolve(),
      })
      .catch((thrown: unknown) => {
        // Show it like a denial in the tests, where the user can allow it.
        if (SandboxError.is(thrown, 'ENGINE_ACCESS_DENIED') && engineId === this.#engineId)
          this.#updateState({ error: thrown.serialize() })
        throw thrown
      })
  }

  /** Shows a list of operations. They run only with {@link runFile}. */
  openFile(name: string, operations: string): void {
    this.stopFile()
    this.#operationsFile = new OperationsFile(name, operations, () => {
      this.#updateState({})
    })
    this.#updateState({})
  }

  /** Runs the opened operations on an engine that the user has chosen for them. @throws SandboxError INVALID_ARGUMENT, DISK_* */
  async runFile(engineId: string): Promise<void> {
    const engine = this.#testedSpecOf(engineId)
    const file = this.#operationsFile
    if (engineId === EXAMPLE_ENGINE_ID) await this.#example.ensureExists()
    this.#checkOpen()
    // If another file was opened meanwhile, do not run it: the user chose the engine for the previous file.
    if (file !== this.#operationsFile) return
    this.#fileEngineId = engineId
    void file?.run(this.#parts.runner, engine)
  }

  /** Ends {@link runFile}: a short file can describe hours of work. */
  stopFile(): void {
    this.#operationsFile?.stop()
  }

  /**
   * Returns the engine with this id.
   * @throws SandboxError INVALID_ARGUMENT if there is none.
   */
  specOf(engineId: string): RawEngineSpec {
    const { trustedEngines, builtInEngines, exampleCopy } = this.#parts
    if (engineId === EXAMPLE_ENGINE_ID) return { module: exampleCopy }
    const spec =
      builtInEngines.find((name) => name === engineId) ??
      trustedEngines.list.find((engine) => this.#idOf(engine) === engineId)
    if (spec !== undefined) return spec
    throw new SandboxError('INVALID_ARGUMENT', text('engines.unknownEngine', { engine: engineId }))
  }

  /** Stops all tests and replays. It may be called twice. */
  close(): Promise<void> {
    this.#isClosed = true
    this.stopBench()
    this.stopFile()
    for (const replay of this.#replayControllers.values()) replay.abort()
    return this.#selectionQueue.run(() => this.#stopTestLoop())
  }

  #testedSpecOf(engineId: string): RawEngineSpec {
    const engine = this.specOf(engineId)
    const allowed = this.#allowedPaths.get(engineId)
    return typeof engine === 'string' || allowed === undefined ? engine : { ...engine, allowed }
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new SandboxError('CANCELLED', text('engines.interrupted'))
  }

  #choices(): readonly EngineChoice[] {
    const { trustedEngines, builtInEngines, exampleCopy, isInTab } = this.#parts
    const exampleTitle = rawEngineTitle({ module: exampleCopy })
    return [
      ...trustedEngines.list.map((engine): EngineChoice => ({
        engineId: this.#idOf(engine),
        title: rawEngineTitle(engine),
        kind: 'own',
        location: 'module' in engine ? engine.module : execLine(engine.command),
        isModule: 'module' in engine,
      })),
      {
        engineId: EXAMPLE_ENGINE_ID,
        title: exampleTitle,
        kind: 'example',
        location: isInTab ? exampleTitle : exampleCopy,
        isModule: true,
      },
      ...builtInEngines.map((name): EngineChoice => ({
        engineId: name,
        title: name,
        kind: 'built-in',
        location: undefined,
        isModule: false,
      })),
    ]
  }

  /** Returns the id of a user's engine from its position, which is stable because engines are never removed from the list. */
  #idOf(engine: UserEngine): string {
    return `own-${this.#parts.trustedEngines.indexOf(engine)}`
  }

  async #stopTestLoop(): Promise<void> {
    const testLoop = this.#testLoop
    this.#testLoop = undefined
    testLoop?.stop.abort()
    await testLoop?.ended
  }

  /** Starts the loop that tests an engine, and that restarts when the code changes or the user asks for it. */
  #startTestLoop(engine: RawEngineSpec): void {
    const stop = new AbortController()
    const tests = new EngineTests<Finding>(this.#parts.runner, {
      engine,
      runs: runNames,
      fileSystem: this.#fileSystem,
      firstSeed: this.#parts.firstSeed,
      processors: this.#parts.processors,
      readSavedFailures: () => this.#readSavedFailures(engine),
      keep: (_run, finding) => this.#withSavedRemains(finding),
      onEvent: (event) => {
        if (!stop.signal.aborted && this.#state.isStopped !== true) this.#onTestEvent(event)
      },
    })
    let restart = (): void => undefined
    const watch = (onChange: () => void) => {
      restart = onChange
      if (typeof engine === 'string') return () => undefined
      return this.#parts.watchCode(codeFilesOf(engine), () => {
        this.#markOutdated()
        restart()
      })
    }
    const ended = rerunOnChange(watch, stop.signal, async (changeSignal) => {
      this.stopBench()
      const interruptController = new LinkedAbortController(changeSignal, stop.signal)
      this.#interruptController = interruptController
      const testing = { startedAtMs: this.#parts.clock.wallTimeMs(), endedRuns: 0 }
      this.#updateState({ error: undefined, testing, isStopped: false, neverRan: undefined })
      try {
        await tests.run(interruptController.signal, this.#runsAll)
        await tests.shrink(interruptController.signal, true)
      } catch (thrown) {
        if (!interruptController.signal.aborted) this.#updateState({ error: SandboxError.from(thrown).serialize() })
      }
      if (!stop.signal.aborted) this.#resetInterruptedRuns()
    })
    this.#testLoop = { stop, ended, again: () => restart() }
  }

  /**
   * Saves the files that survived a power loss, and returns the finding without their contents, which pages do not get.
   * @throws SandboxError DISK_*
   */
  async #withSavedRemains(finding: Finding): Promise<Finding> {
    if (finding.remains === undefined) return finding
    const { disk, remainsPath, isInTab } = this.#parts
    const remains = { ...finding.remains, contents: undefined }
    // In a browser tab, the user could not open the folder.
    if (isInTab) return { ...finding, remains }
    await writeTree(disk, remainsPath, await unpackCrashImage(finding.remains))
    return { ...finding, remains: { ...remains, savedIn: remainsPath } }
  }

  /** Reads the failures that `engine test` has saved in the folder of a module. */
  async #readSavedFailures(engine: RawEngineSpec): Promise<readonly SavedFailure[]> {
    if (typeof engine === 'string' || 'command' in engine) return []
    const { disk } = this.#parts
    const folder = toDiskPath(dirname(engine.module))
    return readSavedFailures({
      listFolder: async (path) => (await disk.list(`${folder}/${path}`).catch(() => [])).map(({ name }) => name),
      readFile: (path, kind) => readInputFile(disk, `${folder}/${path}`, kind),
    })
  }

  #onTestEvent(event: TestEvent<Finding>): void {
    switch (event.kind) {
      case 'observed':
        this.#updateState({ observed: event.engine })
        return
      case 'begun':
        if (event.run !== 'capabilities') this.#updateRun(event.run, { state: 'running', progress: undefined })
        return
      case 'progress': {
        const { done, total } = event.progress
        const progress = total === undefined || total === 0 ? undefined : Math.floor((100 * done) / total) / 100
        const run = this.#state.runs.find((each) => each.run === event.run)
        // Publish only whole percents, which is all that pages show.
        if (run !== undefined && run.progress !== progress) this.#updateRun(run.run, { progress })
        return
      }
      case 'seeded':
        this.#updateState({ firstSeed: event.firstSeed })
        return
      case 'no-defect':
        this.#updateState({ neverRan: { places: event.neverRan } })
        return
      case 'not-replayed':
      case 'replayed':
      case 'fixed':
        return
      case 'ended':
      case 'shortened': {
        const { testing } = this.#state
        if (testing !== undefined && event.kind === 'ended')
          this.#state = { ...this.#state, testing: { ...testing, endedRuns: testing.endedRuns + 1 } }
        this.#updateRun(event.run, { state: 'ended', progress: undefined, result: event.result, isOutdated: false })
      }
    }
  }

  /** Resets all runs after a change of the code. Only results with bugs stay visible, until their run has ended again. */
  #markOutdated(): void {
    this.#benchmark.stop({ isOutdated: true })
    const runs = this.#state.runs.map(({ run, result }): RunView => {
      const isOutdated = result !== undefined && result.findings.length > 0
      return { run, state: 'waiting', progress: undefined, result: isOutdated ? result : undefined, isOutdated }
    })
    this.#updateState({ runs })
  }

  /** Takes the interrupted runs out of the state `running`. After a change of the code, they begin again. */
  #resetInterruptedRuns(): void {
    const runs = this.#state.runs.map((run) =>
      run.state === 'running'
        ? { ...run, state: run.result === undefined || run.isOutdated ? ('waiting' as const) : ('ended' as const) }
        : run,
    )
    this.#updateState({ runs, testing: undefined })
  }

  #updateRun(run: RunName, changes: Partial<RunView>): void {
    this.#updateState({ runs: this.#state.runs.map((each) => (each.run === run ? { ...each, ...changes } : each)) })
  }

  #updateState(changes: Partial<Workbench['view']>): void {
    this.#state = { ...this.#state, ...changes }
    this.#changes.fire(this.view)
  }
}

const untestedState: Pick<WorkbenchView, 'observed' | 'runs' | 'error'> = {
  observed: undefined,
  runs: runNames.map((run) => ({ run, state: 'waiting', progress: undefined, result: undefined, isOutdated: false })),
  error: undefined,
}
