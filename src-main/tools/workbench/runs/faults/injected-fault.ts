import {
  type EngineOperation,
  type OperationList,
  makesDurable,
  fullScans,
} from '#database/raw-engines/operations/operation'
import { formatOperationResult, formatOperation } from '#database/raw-engines/operations/operation-text'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/workbench-text'
import type { EngineOutput } from '#tools/workbench/common/engine-output'
import { readContent, type EngineContent } from '#tools/workbench/operations/content'
import { engineErrorReason } from '#tools/workbench/operations/engine-error'
import { withEngineTimeout, EngineTimeoutError } from '#tools/workbench/operations/engine-launcher'
import { EngineSession } from '#tools/workbench/operations/engine-session'
import type { Outcome } from '#tools/workbench/operations/outcome'
import type { WriteHistory } from '#tools/workbench/operations/write-history'
import {
  fileCallsIn,
  injectionOf,
  isSyncFault,
  optionsWithFault,
  optionsWithoutFault,
  showsFault,
  withoutInjections,
  type CallFault,
} from '#tools/workbench/recording/fault-injection'
import { differentFiles, readTree, writeTree, type FileTree } from '#tools/workbench/recording/file-tree'
import { recordedFiles } from '#tools/workbench/recording/recorded-run'
import type { TracedEngine, TracedRequest } from '#tools/workbench/recording/traced-engine'
import { withoutUnsyncedBytes } from '#tools/workbench/recording/unsynced-loss'
import type { Failure } from '#tools/workbench/run-events'
import type { RunContext } from '../run'
import { failUnlessEmpty } from './crash-point'
import { describeOutcome, lastWrite, MAX_FAILED_WRITES } from './disk-faults'

/** The time limit for an answer after a fault. An engine may wait for free space, or retry forever. */
const TIMEOUT_AFTER_FAULT_MS = 1_000

/** The part of an operation list that one engine process runs, with the files that the previous process has left. */
export interface ProcessSegment {
  readonly list: OperationList
  /** The index of the segment's first operation. The segment ends at the next `reopen` or `kill`. */
  readonly start: number
  /** A directory on the real disk. All tests of a list use the same one, because strace needs the file paths in advance. */
  readonly workDirectory: string
  readonly files: FileTree
  /** The writes that the files contain. */
  readonly history: WriteHistory
  /** Whether the engine has read the boot id, which stays the same in this run. */
  readonly readsBootId?: boolean
}

/**
 * Returns a path relative to the engine's directory, or undefined if it is outside. It matches only the end of the
 * directory, because strace may have resolved symlinks.
 */
export function relativeEnginePath(workDirectory: string, path: string): string | undefined {
  const directorySuffix = `/${workDirectory.split('/').slice(-2).join('/')}/${recordedFiles.engine}/`
  const start = path.indexOf(directorySuffix)
  return start === -1 ? undefined : path.slice(start + directorySuffix.length)
}

/** Runs one process of an engine under strace, with at most one fault, and then checks its files on a working disk. */
export class InjectedFaultTest {
  readonly #context: RunContext
  readonly #segment: ProcessSegment
  readonly #fault: CallFault | undefined
  readonly #directory: string
  readonly #traceFile: string
  /** The states that the engine may be in. Reads narrow them: a failed write that was read must not disappear. */
  readonly history: WriteHistory
  /** A second history that reads do not narrow, because a power loss may take a failed write that was read. */
  readonly #unnarrowedHistory: WriteHistory
  /** The number of writes that were acknowledged as durable. */
  #durableWrites: number
  #isKilled = false
  /** The file size limit that cuts a write short. It applies from the opening until a write has hit it. */
  #fileSizeLimit: number | undefined
  #currentOperation: TextValue = text('engines.itsStart')
  /** The operation during which the injected fault happened. */
  #failedDuring: TextValue | undefined
  /** The outcome of the first call that has ended after the fault. */
  #outcomeInFault: Outcome | undefined
  /** The index of the current operation. */
  operationIndex: number
  trace = ''
  /** The trace up to the end of the engine's opening. */
  traceOfOpening = ''
  /** The files that the process has left. */
  files: FileTree = new Map()

  constructor(context: RunContext, segment: ProcessSegment, fault: CallFault | undefined) {
    this.#context = context
    this.#segment = segment
    this.#fault = fault
    this.#directory = `${segment.workDirectory}/${recordedFiles.engine}`
    this.#traceFile = `${segment.workDirectory}/${recordedFiles.trace}`
    this.history = segment.history.prefix(segment.history.length)
    this.#unnarrowedHistory = segment.history.prefix(segment.history.length)
    this.#durableWrites = segment.history.length
    this.operationIndex = segment.start
  }

  get #hasFaultStruck(): boolean {
    return this.#failedDuring !== undefined
  }

  /** Runs the segment and checks the files that it leaves. Returns the first failure, if any. */
  async run(): Promise<Failure | undefined> {
    const { disk } = this.#context.env
    const fault = this.#fault
    this.#context.beginAttempt?.()
    await writeTree(disk, this.#directory, this.#segment.files)
    await disk.replaceFile(this.#traceFile, new Uint8Array())
    const options = [...(fault === undefined ? optionsWithoutFault : optionsWithFault(fault)), '-o', this.#traceFile]
    const outputs: EngineOutput[] = []
    const engine = this.#context.trace(this.#directory, this.#segment.list, options, (printed) => {
      outputs.push({ printed, during: this.#currentOperation, at: this.operationIndex })
    })
    let failure: Failure | undefined
    try {
      failure = await this.#runSegment(engine)
    } finally {
      await engine.kill()
    }
    await this.#readTrace()
    this.files = await readTree(disk, this.#directory, this.#context.heartbeat)
    // If the fault never happened, the fault-free test has already checked the same files.
    if (fault === undefined || this.#hasFaultStruck)
      failure ??= (await this.#checkFiles()) ?? (await this.#checkPowerLoss())
    if (failure === undefined) return undefined
    // Report output only after a failure. Correct engines also log faults, which would hide the output that matters.
    for (const output of outputs) this.#context.reportOutput?.(output)
    return { ...failure, at: this.operationIndex, details: [...this.#describeFault(), ...(failure.details ?? [])] }
  }

  async #runSegment(engine: TracedEngine): Promise<Failure | undefined> {
    const openResult = await this.#send(engine, { kind: 'open' })
    if ('error' in openResult) return this.#hasFaultStruck ? undefined : { title: openResult.error }
    this.traceOfOpening = this.trace
    await this.#limitFileSize(engine)
    for (const operation of this.#segment.list.operations.slice(this.operationIndex)) {
      if (operation.kind === 'reopen' || operation.kind === 'kill') break
      const failure = await this.#runOperation(engine, operation)
      if (failure !== undefined) return failure
      if (this.#isKilled || this.history.failures === MAX_FAILED_WRITES) return undefined
      if (this.#isTimeToKill(operation)) return undefined
      await this.#freeSpaceAfterFault(engine)
      this.operationIndex += 1
    }
    const closeResult = await this.#send(engine, { kind: 'close' })
    if ('error' in closeResult) return this.#hasFaultStruck ? undefined : { title: closeResult.error }
    this.#durableWrites = this.history.length
    return undefined
  }

  async #limitFileSize(engine: TracedEngine): Promise<void> {
    const fault = this.#fault
    if (fault?.freeBytes === undefined) return
    const status = await this.#context.env.disk.status(fault.path)
    this.#fileSizeLimit = (status?.size ?? 0) + fault.freeBytes
    await engine.limitFiles?.(this.#fileSizeLimit)
  }

  /** Lifts the file size limit once it was hit. The partial write must not cause the later writes to be lost. */
  async #freeSpaceAfterFault(engine: TracedEngine): Promise<void> {
    if (this.#fileSizeLimit === undefined || !this.#hasFaultStruck) return
    this.#fileSizeLimit = undefined
    await engine.limitFiles?.('unlimited')
  }

  /**
   * Whether to kill the engine now, because it has acknowledged durability after a failed sync or a full disk. A later
   * sync or the close could hide that this was false. After other faults, the engine continues so that these are tested
   * too.
   */
  #isTimeToKill(operation: EngineOperation): boolean {
    if (this.#fault === undefined || !this.#hasFaultStruck) return false
    const isAcknowledged = makesDurable(operation) && this.#durableWrites === this.history.length
    return isAcknowledged && (isSyncFault(this.#fault) || this.#fault.error === 'ENOSPC')
  }

  async #runOperation(engine: TracedEngine, operation: EngineOperation): Promise<Failure | undefined> {
    const histories = [this.history, this.#unnarrowedHistory]
    if (operation.kind === 'write') for (const history of histories) history.write(operation.changes)
    const outcome = await this.#send(engine, operation)
    if ('error' in outcome) {
      if (!this.#hasFaultStruck) return { title: outcome.error }
      if (operation.kind !== 'write') return undefined
      for (const history of histories) history.markLastFailed()
      return this.#checkAllData(engine)
    }
    if (makesDurable(operation)) this.#durableWrites = this.history.length
    if (operation.kind !== 'get' && operation.kind !== 'scan') return undefined
    if (this.history.accepts(operation, outcome.answer)) return undefined
    return {
      title: text(this.#hasFaultStruck ? 'engines.diskErrorAnswer' : 'engines.wrongAnswer', {
        operation: formatOperation(operation),
      }),
      expected: formatOperationResult(this.history.answer(operation)),
      actual: formatOperationResult(outcome.answer),
    }
  }

  async #checkAllData(engine: TracedEngine): Promise<Failure | undefined> {
    for (const scan of fullScans(this.#segment.list)) {
      const failure = await this.#runOperation(engine, scan)
      if (failure !== undefined) return failure
    }
    return undefined
  }

  async #send(engine: TracedEngine, request: TracedRequest): Promise<Outcome> {
    const description = describeRequest(request)
    this.#currentOperation = description
    this.#context.doing(() => description)
    const response = engine.send(request)
    // Before the fault, keep waiting: the host's watchdog ends an engine that hangs then.
    for (;;) {
      const outcome = await withEngineTimeout(
        this.#context.env.clock,
        response,
        undefined,
        TIMEOUT_AFTER_FAULT_MS,
      ).catch((thrown: unknown) => {
        if (!(thrown instanceof EngineTimeoutError)) throw thrown
      })
      await this.#readTrace()
      if (outcome !== undefined && this.#hasFaultStruck) this.#outcomeInFault ??= outcome
      if (outcome !== undefined) return outcome
      if (!this.#hasFaultStruck) continue
      this.#context.note(text('engines.waitsAfterFault'))
      this.#isKilled = true
      await engine.kill()
    }
  }

  async #readTrace(): Promise<void> {
    this.trace = new TextDecoder().decode(await this.#context.env.disk.readFile(this.#traceFile))
    if (showsFault(this.trace)) this.#failedDuring ??= this.#currentOperation
  }

  /** Checks that the engine reopens with the right data, and then keeps a new write. */
  async #checkFiles(): Promise<Failure | undefined> {
    const minWrites =
      this.#context.engine.declared.survivesProcessDeath === true ? this.history.length : this.#durableWrites
    const firstOpening = await this.#openAndRead(lastWrite)
    if ('error' in firstOpening) {
      if (!this.#hasFaultStruck) return { title: firstOpening.error }
      const title = text('engines.diskErrorOpening', { reason: firstOpening.error })
      return failUnlessEmpty(this.#context, this.history.hadData(minWrites), { title })
    }
    const survivingWrites = this.history.matchingPrefixLength(firstOpening.content, minWrites)
    if (survivingWrites === undefined) return this.#explainWrongContent(this.history, firstOpening.content, minWrites)
    const later = this.history.prefix(survivingWrites)
    later.write(lastWrite.changes)
    const secondOpening = await this.#openAndRead()
    if ('error' in secondOpening) return { title: this.#describeAfterFault(secondOpening.error) }
    if (later.matchingPrefixLength(secondOpening.content, later.length) !== undefined) return undefined
    const failure = this.#explainWrongContent(later, secondOpening.content, later.length)
    const afterLastWrite = text('engines.afterLastWrite', { operation: formatOperation(lastWrite) })
    return { ...failure, details: [afterLastWrite, ...(failure.details ?? [])] }
  }

  #explainWrongContent(history: WriteHistory, content: EngineContent, minWrites: number): Failure {
    const failure = history.explain(content, minWrites)
    return { ...failure, title: this.#describeAfterFault(failure.title) }
  }

  #describeAfterFault(reason: TextValue): TextValue {
    return this.#hasFaultStruck ? text('engines.diskError', { reason }) : reason
  }

  /** Checks a failed sync by simulating a power loss, because until then the file looks complete. */
  async #checkPowerLoss(): Promise<Failure | undefined> {
    const fault = this.#fault
    if (fault === undefined || !isSyncFault(fault)) return undefined
    if (this.#segment.readsBootId === true) {
      this.#context.reportGap(text('engines.faultWithSameBootId'))
      return undefined
    }
    const nameOf = (path: string) => relativeEnginePath(this.#segment.workDirectory, path)
    const names = fault.paths.flatMap((path) => nameOf(path) ?? [])
    const recording = {
      before: this.#segment.files,
      after: this.files,
      names,
      nameOf,
      fileSystem: this.#context.fileSystem,
    }
    const files = await withoutUnsyncedBytes(recording, this.trace)
    const filesWithoutFault = await withoutUnsyncedBytes(recording, withoutInjections(this.trace))
    if (files === undefined || filesWithoutFault === undefined) {
      this.#context.reportGap(text('engines.faultWithoutPowerLoss'))
      return undefined
    }
    if (differentFiles(files, filesWithoutFault).length === 0) return undefined
    const failure = await this.#checkCrashImage(files)
    // Data that is lost although the sync succeeds belongs to the run `power-loss`.
    if (failure === undefined || (await this.#checkCrashImage(filesWithoutFault)) !== undefined) return undefined
    return {
      ...failure,
      details: [text('engines.lostUnsynced', { file: nameOf(fault.path) ?? fault.path }), ...(failure.details ?? [])],
    }
  }

  async #checkCrashImage(files: FileTree): Promise<Failure | undefined> {
    await writeTree(this.#context.env.disk, this.#directory, files)
    const openResult = await this.#openAndRead()
    if ('error' in openResult) {
      const title = text('engines.diskErrorAndPowerLoss', { reason: openResult.error })
      return failUnlessEmpty(this.#context, this.#unnarrowedHistory.hadData(this.#durableWrites), { title })
    }
    if (this.#unnarrowedHistory.matchingPrefixLength(openResult.content, this.#durableWrites) !== undefined)
      return undefined
    const failure = this.#unnarrowedHistory.explain(openResult.content, this.#durableWrites)
    return { ...failure, title: text('engines.alsoPowerLoss', { what: failure.title }) }
  }

  /** Opens the engine without strace, reads its content, runs `operation` if there is one, and closes the engine. */
  async #openAndRead(
    operation?: EngineOperation,
  ): Promise<{ readonly content: EngineContent } | { readonly error: TextValue }> {
    const { engine, doing } = this.#context
    const { columnFamilies } = this.#segment.list
    doing(() =>
      this.#hasFaultStruck ? [text('engines.openAfterFault'), ...this.#describeFault()] : text('engines.itsStart'),
    )
    try {
      const session = await EngineSession.start({
        open: () => engine.open({ directory: this.#directory, columnFamilies }),
      })
      try {
        const content = await readContent(session.engine)
        if (operation !== undefined) await session.run(operation)
        return { content }
      } finally {
        await session.close({ flush: false })
      }
    } catch (thrown) {
      return { error: engineErrorReason(thrown) }
    }
  }

  /**
   * Returns the position of the call that has really failed, if any. It differs from the plan if the engine has used
   * other threads this time.
   */
  failedPosition(): number | undefined {
    if (this.#fault?.error === 'EFBIG') return this.#hasFaultStruck ? this.#fault.position : undefined
    const calls = fileCallsIn(this.trace).filter(({ name }) => name === this.#fault?.name)
    const index = calls.findIndex(({ isInjected }) => isInjected)
    return index === -1 ? undefined : index + 1
  }

  #describeFault(): readonly TextValue[] {
    const fault = this.#fault
    const path = fileCallsIn(this.trace).find(({ isInjected }) => isInjected)?.paths[0]
    if (fault === undefined || path === undefined || this.#failedDuring === undefined) return []
    const nameOf = (filePath: string) => relativeEnginePath(this.#segment.workDirectory, filePath) ?? filePath
    const failedCall = { call: fault.name, file: nameOf(path), doing: this.#failedDuring }
    const outcome = this.#outcomeInFault && describeOutcome(this.#outcomeInFault)
    const outcomeNote = outcome === undefined ? [] : [text('engines.callInFault', { outcome })]
    if (fault.error === 'EFBIG') return [text('engines.failedAppend', failedCall), ...outcomeNote]
    const paths = fault.paths.map((filePath) => `-P DIR/${nameOf(filePath)}`).join(' ')
    return [
      text(fault.error === 'EIO' ? 'engines.failedCall' : 'engines.failedCalls', failedCall),
      ...outcomeNote,
      text('engines.sameFault', { command: `strace -f ${paths} -e ${injectionOf(fault)}` }),
    ]
  }
}

function describeRequest(request: TracedRequest): TextValue {
  if (request.kind === 'open') return text('engines.itsStart')
  if (request.kind === 'sync') return request.kind
  return request.kind === 'close' ? text('engines.itsClosing') : formatOperation(request)
}
