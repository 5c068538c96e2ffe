import { bytesToHex } from '#base/bytes/hex'
import type { Clock } from '#base/env'
import type { StorageEngineName } from '#database/model/rows/table-description'
import type { Breakpoint } from '#database/tracing/breakpoint'
import { isClientCall, stagesOfOperation, type OperationName, type StageName } from '#database/tracing/common/stages'
import type { TraceController } from '#database/tracing/controller/trace-controller'
import { traceTableRequest } from '#database/tracing/table-request'
import type { RequestTrace } from '#database/tracing/trace-probe'
import type { PausedOperation, TracingControl } from '#database/tracing/tracing-views'
import { interpolate, placeholdersIn } from '#locales/text'
import { valuesOf } from '../simulation/common/statements'
import { runComposed } from '../stepping/composed-operation'
import { transfer as runTransfer, tracedTransfer, type Transfer } from '../stepping/transfers'
import { lessonParts, type LessonMessage, type LessonScene, type LessonSearch, type LessonText } from './lesson'
import { LessonCluster, MAX_REPLICAS, type LessonClusterParts, type LessonRows } from './lesson-cluster'
import type { LessonEnvironment } from './lesson-environment'
import { lessonFailed, type LessonFailure } from './lesson-failure'
import type { ClusterStatement, Lesson, Placeholder, LessonStoreRole } from './lesson-file'

export interface LessonRunParts extends LessonClusterParts {
  readonly clock: Clock
  readonly tracing: Pick<
    TracingControl,
    'state' | 'trace' | 'run' | 'release' | 'addBreakpoint' | 'removeBreakpoint' | 'continueAll'
  > &
    Pick<TraceController, 'runWork'>
}

/** The time to wait for a request. It exceeds the client's own timeout. */
const REQUEST_TIMEOUT_MS = 20_000
/** The time to wait for a stage, which nodes report with a delay. */
const STAGE_TIMEOUT_MS = 5_000

/** Performs the statements of a lesson on a cluster. */
export class LessonRun implements LessonEnvironment {
  readonly position = undefined
  readonly #parts: LessonRunParts
  readonly #cluster: LessonCluster
  readonly #rowKeys: readonly string[]
  readonly #tableKind: LessonRows
  readonly #comparesEngines: boolean
  /** Whether the user watches the creation of the lesson's table. */
  readonly #showsCreation: boolean
  readonly #onTrace: () => void
  #breakpointIds: readonly string[] = []
  #traceId: string | undefined
  /** The store whose messages are paused. */
  #receiverId = 0
  #scene: LessonScene = {}
  #pausedMessage: LessonMessage | undefined
  #valueByRow: Readonly<Record<string, string>> = {}
  /** The result of the last `find` statement. */
  #foundRow: { readonly row: string; readonly file: string | undefined; readonly level: number } | undefined

  /** Creates a lesson's run. `signal` cancels every wait, and `onTrace` is called when {@link traceId} changes. */
  constructor(lesson: Lesson, parts: LessonRunParts, signal: AbortSignal, onTrace: () => void) {
    this.#onTrace = onTrace
    this.#parts = parts
    this.#cluster = new LessonCluster(parts, signal)
    const steps = lessonParts.flatMap((part) => lesson.parts[part].steps)
    const rowKeys = steps.flatMap((step) => (step.kind === 'statement' ? valuesOf(step.statement, 'KEY') : []))
    this.#rowKeys = [...new Set(rowKeys)]
    const has = (forms: RegExp) => steps.some((step) => step.kind === 'statement' && forms.test(step.statement.form))
    this.#tableKind = has(/ transfer /) ? 'transactions' : 'pairs'
    this.#comparesEngines = has(/^use engine /)
    this.#showsCreation = has(/^trace create$/)
    for (const step of steps) {
      if (step.kind !== 'statement' || step.statement.form !== 'transfer AMOUNT from KEY to KEY') continue
      const [amount, from = '', to = ''] = step.statement.values
      this.#scene = { transfer: { amount: Number(amount), from, to } }
    }
  }

  get regionId(): number | undefined {
    return this.#cluster.regionId
  }

  get message(): LessonMessage | undefined {
    return this.#pausedMessage
  }

  get values(): Readonly<Record<string, string>> {
    return this.#valueByRow
  }

  get scene(): LessonScene {
    return this.#scene
  }

  get search(): LessonSearch | undefined {
    const { engineStoreId: storeId } = this.#cluster
    if (storeId === 0) return undefined
    const row = this.#foundRow?.row
    const key = row === undefined ? undefined : bytesToHex(this.#cluster.keyOf(row))
    return { storeId, key }
  }

  /** The trace id of the last traced request. */
  get traceId(): string | undefined {
    return this.#traceId
  }

  /** Creates the tables that the lesson needs. */
  async prepare(): Promise<void> {
    if (this.#showsCreation) return
    await this.#cluster.create(this.#tableKind)
    if (this.#comparesEngines) await this.#cluster.addOtherEngines()
    // Send a warm-up read: the lessons assume that the user's client knows the region and its leader.
    const [row = ''] = this.#rowKeys
    const key = toBase64(this.#cluster.keyOf(row))
    const traceId = await this.#startRequestTrace(this.#tableKind === 'transactions' ? 'TxnGet' : 'KvGet', { key })
    await this.#waitForTraceEnd(traceId)
  }

  /** Resumes everything that the lesson has paused. */
  async resume(): Promise<void> {
    this.#pausedMessage = undefined
    await this.#removeBreakpoints(this.#breakpointIds)
    await this.#parts.tracing.continueAll()
  }

  /** Removes breakpoints, which also resumes what they have paused. */
  async #removeBreakpoints(breakpointIds: readonly string[]): Promise<void> {
    const { tracing } = this.#parts
    this.#breakpointIds = this.#breakpointIds.filter((id) => !breakpointIds.includes(id))
    for (const breakpointId of breakpointIds) {
      // The user may have removed it.
      if (tracing.state.breakpoints.some((breakpoint) => breakpoint.breakpointId === breakpointId)) {
        await tracing.removeBreakpoint(breakpointId)
      }
    }
  }

  close(): Promise<void> {
    return this.#cluster.stopProgram()
  }

  /** Replaces placeholders such as `{leader}`. */
  fillPlaceholders(text: LessonText): LessonText {
    const names = [text.en, text.zh].flatMap(placeholdersIn)
    const values = Object.fromEntries(names.map((name) => [name, this.#placeholderValue(name as Placeholder)]))
    return { en: interpolate(text.en, values), zh: interpolate(text.zh, values) }
  }

  /** Executes one statement. @throws SandboxError LESSON_FAILED, CANCELLED, and the errors of the cluster */
  perform({ form, values }: ClusterStatement): Promise<void> {
    const [first = '', second = '', third = ''] = values
    const cluster = this.#cluster
    switch (form) {
      case 'use engine raft|rocks|memory':
        cluster.useEngine(first as StorageEngineName)
        // Forget the last trace, because it belongs to the region of the previous engine's table.
        this.#traceId = undefined
        this.#valueByRow = {}
        this.#onTrace()
        return Promise.resolve()
      case 'put KEY VALUE':
        this.#valueByRow = { ...this.#valueByRow, [first]: second }
        return cluster.put(first, second)
      case 'trace put KEY VALUE':
        return this.#traceRequest('KvPut', { kv: this.#pairOf(first, second) })
      case 'trace get KEY':
        return this.#traceRequest('KvGet', { key: toBase64(cluster.keyOf(first)) })
      case 'transfer AMOUNT from KEY to KEY':
        return runTransfer(this.#parts.client, cluster.transfer(first, second, third))
      case 'trace transfer AMOUNT from KEY to KEY':
        return this.#traceTransfer(cluster.transfer(first, second, third), `${cluster.tableName}/${second}`)
      case 'stop program':
        return this.#stopProgram()
      case 'split at KEY':
        return this.#split(first)
      case 'trace split at KEY':
        return this.#traceRegionChange('SplitRegion', (traceId) => cluster.split(first, traceId))
      case 'trace move STORE':
        return this.#traceRegionChange('MigratePeer', (traceId) => cluster.move(first as LessonStoreRole, traceId))
      case 'trace create':
        return this.#traceTableCreation()
      case 'trace drop':
        return this.#traceTableDrop()
      case 'wait deleted on STORE':
        return this.#waitForDeletionReport(cluster.nodeOf(first as LessonStoreRole))
      case 'pause at STAGE':
        return this.#pauseAt(first as StageName)
      case 'pause STORE at STAGE':
        return this.#pauseAt(second as StageName, cluster.nodeOf(first as LessonStoreRole))
      case 'run to STORE at STAGE':
        return this.#runTo(second as StageName, cluster.nodeOf(first as LessonStoreRole))
      case 'pause messages to STORE':
        return this.#pauseMessagesTo(first as LessonStoreRole)
      case 'wait message':
        return this.#waitForMessage()
      case 'lose message':
        return this.#loseMessage()
      case 'resume':
        return this.resume()
      case 'kill STORE':
        return cluster.shutDown(first as LessonStoreRole, 'kill')
      case 'stop STORE':
        return cluster.shutDown(first as LessonStoreRole, 'stop')
      case 'start STORE':
        return cluster.start(first as LessonStoreRole)
      case 'disconnect STORE':
        return cluster.disconnect(first as LessonStoreRole)
      case 'reconnect':
        return cluster.reconnect()
      case 'wait leader':
        return cluster.waitForLeader()
      case 'wait copies':
        return cluster.waitForReplicas()
      case 'flush':
        return cluster.flush()
      case 'compact':
        return cluster.compact()
      case 'find KEY in memory|file':
        return this.#expectRowIn(first, second)
      case 'expect outcome done|unknown':
        return this.#expectOutcome(first)
      case 'expect refusal by STORE':
        return this.#expectRefusal(cluster.nodeOf(first as LessonStoreRole))
      case 'expect value KEY VALUE':
        this.#valueByRow = { ...this.#valueByRow, [first]: second }
        return expectEqual('unexpectedValue', cluster.get(first), second)
      case 'expect no value KEY':
        return expectEqual('unexpectedValue', cluster.get(first), undefined)
      case 'expect copy STORE KEY VALUE':
        return expectEqual('unexpectedValue', cluster.readFromReplica(first as LessonStoreRole, second), third)
      case 'ask STORE for KEY expecting VALUE':
        return expectEqual('unexpectedValue', this.#ask(first as LessonStoreRole, second), third)
      case 'expect no copy STORE KEY':
        return expectEqual('unexpectedValue', cluster.readFromReplica(first as LessonStoreRole, second), undefined)
      case 'expect KEY apart from KEY':
        return expectEqual('other', cluster.areInDifferentRegions(first, second), true)
    }
  }

  /** Splits the region with the lesson's own client, so that the user's client keeps the old epoch. */
  async #split(row: string): Promise<void> {
    const readEpoch = async () => (await this.#parts.client.regions.get(this.regionId ?? 0)).entry.epoch
    const knownEpoch = await readEpoch()
    await this.#cluster.split(row)
    this.#scene = { ...this.#scene, knownEpoch, epoch: await readEpoch() }
  }

  async #ask(role: LessonStoreRole, row: string): Promise<string | undefined> {
    // This read is not traced, so the screen must not show the previous trace in its place.
    this.#traceId = undefined
    this.#onTrace()
    const value = await this.#cluster.readFromReplica(role, row)
    this.#scene = { ...this.#scene, read: { storeId: this.#cluster.nodeOf(role), row, value } }
    return value
  }

  #placeholderValue(name: Placeholder): string {
    // The picture calls 000014.sst "File 14".
    if (name === 'file') return /[1-9]\d*/.exec(this.#foundRow?.file ?? '')?.[0] ?? ''
    if (name === 'level') return String(this.#foundRow?.level ?? 0)
    return this.#cluster.screenNameOf(name)
  }

  #pairOf(row: string, value: string) {
    return { key: toBase64(this.#cluster.keyOf(row)), value: toBase64(new TextEncoder().encode(value)) }
  }

  /** Sends a traced request, and waits until it is paused or has ended. */
  async #traceRequest(operation: OperationName, request: object): Promise<void> {
    await this.#showTraceAndWait(await this.#startRequestTrace(operation, request))
  }

  async #traceRegionChange(operation: OperationName, change: (traceId: string) => Promise<void>): Promise<void> {
    const work = (trace: { readonly traceId: string }) => change(trace.traceId)
    const { traceId } = await this.#parts.tracing.runWork(operation, this.regionId ?? 0, work, { step: false })
    await this.#showTraceAndWait(traceId)
  }

  async #traceTableCreation(): Promise<void> {
    await this.#showTraceAndWait(
      await this.#startTableTrace('CreateTable', (traceId) => this.#cluster.create(this.#tableKind, traceId)),
    )
    // Wait until all stores are paused, or none: they work concurrently, and the lesson's next text is about all.
    const countPausedStores = () =>
      this.#parts.tracing.state.pauses.filter(({ stage }) => stage.startsWith('region.')).length
    await this.#cluster.waitUntil('notPaused', STAGE_TIMEOUT_MS, () => [0, MAX_REPLICAS].includes(countPausedStores()))
  }

  /** Starts the deletion without waiting, because stores may be down. */
  async #traceTableDrop(): Promise<void> {
    this.#showTrace(await this.#startTableTrace('DropTable', (traceId) => this.#cluster.drop(traceId)))
  }

  /** Starts a traced creation or drop of the lesson's table, and returns the trace id. */
  async #startTableTrace(operation: OperationName, change: (traceId: string) => Promise<void>): Promise<string> {
    const table = { name: this.#cluster.tableName, keys: [{ from: '', to: '' }] }
    const work = (trace: RequestTrace) => traceTableRequest(trace, table, () => change(trace.traceId))
    return (await this.#parts.tracing.runWork(operation, undefined, work, { step: false, key: table.name })).traceId
  }

  #waitForDeletionReport(storeId: number): Promise<void> {
    const isReportApplied = () =>
      this.#traceView(this.#traceId)?.stages.some(
        ({ stage, peerId }) => stage === 'coordinator.applyReport' && peerId === storeId,
      ) === true
    return this.#cluster.waitUntil('notCaughtUp', REQUEST_TIMEOUT_MS, isReportApplied)
  }

  async #traceTransfer(transfer: Transfer, key: string): Promise<void> {
    const work = (trace: RequestTrace) =>
      runComposed(this.#cluster.program, tracedTransfer(transfer), trace, () => undefined)
    const { traceId } = await this.#parts.tracing.runWork('Transaction', this.regionId ?? 0, work, { step: false, key })
    await this.#showTraceAndWait(traceId)
  }

  /** Stops the transfer program while its request is paused, so that it sends nothing more. */
  async #stopProgram(): Promise<void> {
    await this.#cluster.stopProgram()
    this.#scene = { ...this.#scene, isProgramStopped: true }
    await this.resume()
    await this.#waitForTraceEnd(this.#traceId)
  }

  #showTrace(traceId: string): void {
    this.#traceId = traceId
    this.#scene = { transfer: this.#scene.transfer }
    this.#onTrace()
  }

  async #showTraceAndWait(traceId: string): Promise<void> {
    this.#showTrace(traceId)
    if (this.#breakpointIds.length > 0) await this.#waitForPause(REQUEST_TIMEOUT_MS)
    else await this.#waitForTraceEnd(this.#traceId)
  }

  /** Sends a traced request, and returns the trace id. */
  async #startRequestTrace(operation: OperationName, request: object): Promise<string> {
    const json = JSON.stringify(request)
    return (await this.#parts.tracing.run({ operation, json }, { step: false })).traceId
  }

  /** Adds a breakpoint that pauses only requests for the lesson's rows, and changes of its region. */
  #pauseAt(stage: StageName, nodeId?: number): Promise<void> {
    if (isClientCall(stage)) return this.#addBreakpoint({ stage })
    if (!stagesOfOperation.KvPut.has(stage)) return this.#addBreakpoint({ stage, nodeId, regionId: this.regionId })
    const prefixes = this.#rowKeys.map((row) => this.#cluster.keyOf(row))
    return this.#addBreakpoint({ stage, nodeId, operation: 'KvPut', keys: { prefixes, table: undefined } })
  }

  /** Resumes the traced request, and pauses it again at a stage of a node. */
  async #runTo(stage: StageName, nodeId: number): Promise<void> {
    const hasArrived = () =>
      this.#traceView(this.#traceId)?.stages.some((event) => event.stage === stage && event.nodeId === nodeId) === true
    // The user may have got there with "Next step".
    if (hasArrived()) return
    const oldBreakpointIds = this.#breakpointIds
    await this.#pauseAt(stage, nodeId)
    await this.#parts.tracing.continueAll()
    await this.#removeBreakpoints(oldBreakpointIds)
    await this.#cluster.waitUntil('notPaused', REQUEST_TIMEOUT_MS, hasArrived)
  }

  #pauseMessagesTo(role: LessonStoreRole): Promise<void> {
    this.#receiverId = this.#cluster.nodeOf(role)
    const peer = this.#parts.host.nodes().find(({ nodeId }) => nodeId === this.#receiverId)
    const condition = `peer == '${peer?.name ?? ''}'`
    return this.#addBreakpoint({ stage: 'raft.send', messageType: 'AppendEntries', regionId: this.regionId, condition })
  }

  async #addBreakpoint(breakpoint: Partial<Breakpoint>): Promise<void> {
    const matchAll = {
      nodeId: undefined,
      regionId: undefined,
      operation: undefined,
      keys: undefined,
      messageType: undefined,
    }
    const { breakpointId } = await this.#parts.tracing.addBreakpoint({
      stage: undefined,
      ...matchAll,
      condition: '',
      hitCount: 1,
      ...breakpoint,
      isEnabled: true,
    })
    this.#breakpointIds = [...this.#breakpointIds, breakpointId]
  }

  async #waitForMessage(): Promise<void> {
    const { nodeId } = await this.#waitForPause()
    this.#pausedMessage = { from: nodeId, to: this.#receiverId }
  }

  async #loseMessage(): Promise<void> {
    const { pauseId } = await this.#waitForPause()
    await this.#parts.tracing.release(pauseId, { kind: 'drop' })
  }

  async #waitForPause(timeoutMs = STAGE_TIMEOUT_MS): Promise<PausedOperation> {
    const findOwnPause = () =>
      this.#parts.tracing.state.pauses.find(({ breakpointId = '' }) => this.#breakpointIds.includes(breakpointId))
    await this.#cluster.waitUntil('notPaused', timeoutMs, () => findOwnPause() !== undefined)
    const pause = findOwnPause()
    if (pause === undefined) throw lessonFailed('notPaused')
    return pause
  }

  async #expectRowIn(row: string, expectedLocation: string): Promise<void> {
    this.#foundRow = { row, ...(await this.#cluster.findFileOfRow(row)) }
    if ((this.#foundRow.file === undefined ? 'memory' : 'file') !== expectedLocation) throw lessonFailed('other')
  }

  async #expectOutcome(outcome: string): Promise<void> {
    await this.#waitForTraceEnd(this.#traceId)
    await expectEqual('unexpectedOutcome', this.#traceView(this.#traceId)?.summary.state, outcome)
  }

  #expectRefusal(storeId: number): Promise<void> {
    const isRefused = () =>
      this.#traceView(this.#traceId)?.stages.some(({ nodeId, error }) => nodeId === storeId && error !== undefined) ===
      true
    return this.#cluster.waitUntil('unexpectedOutcome', STAGE_TIMEOUT_MS, isRefused)
  }

  #waitForTraceEnd(traceId: string | undefined): Promise<void> {
    const hasTraceEnded = () => !['running', 'held'].includes(this.#traceView(traceId)?.summary.state ?? '')
    return this.#cluster.waitUntil('notAnswered', REQUEST_TIMEOUT_MS, hasTraceEnded)
  }

  #traceView(traceId: string | undefined) {
    return traceId === undefined ? undefined : this.#parts.tracing.trace(traceId)
  }
}

async function expectEqual(
  failure: LessonFailure,
  actual: unknown,
  expected: string | boolean | undefined,
): Promise<void> {
  if ((await actual) !== expected) throw lessonFailed(failure)
}

const toBase64 = (bytes: Uint8Array) => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64')
