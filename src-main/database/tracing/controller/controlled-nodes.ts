import type { Clock } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { AgentCommand, AgentConnection, PausedStage } from '../agent-messages'
import type { MessageAction } from '../breakpoint'
import { CUSTOM_STAGE, stageTitle } from '../common/stages'
import { stageId } from '../common/trace-order'
import type { FrozenTime, PausedOperation } from '../tracing-views'

/** The maximum number of remembered periods in which the clocks were paused. It covers the steps of several requests. */
const MAX_FROZEN_TIMES = 100

/** The nodes that are attached to the debugger, each with its connection and its paused stages. */
export class ControlledNodes {
  readonly #clock: Pick<Clock, 'wallTimeMs'>
  readonly #connections = new Map<number, AgentConnection>()
  /** The paused stages as of the last event in the log, by their pause ids. */
  readonly #pauses = new Map<string, PausedStage>()
  /** The nodes that have paused stages now, which the log may not show yet. */
  readonly #pausedNodeIds = new Set<number>()
  #frozenTimes: readonly FrozenTime[] = []

  constructor(clock: Pick<Clock, 'wallTimeMs'>) {
    this.#clock = clock
  }

  get isFrozen(): boolean {
    const lastPeriod = this.#frozenTimes.at(-1)
    return lastPeriod !== undefined && lastPeriod.toMs === undefined
  }

  get frozenTimes(): readonly FrozenTime[] {
    return this.#frozenTimes
  }

  get hasPauses(): boolean {
    return this.#pausedNodeIds.size > 0
  }

  pauses(): Iterable<PausedStage> {
    return this.#pauses.values()
  }

  /** The paused operations of all nodes, the longest paused first. */
  get pausedOperations(): readonly PausedOperation[] {
    return [...this.pauses()].map(toPausedOperation).sort((left, right) => left.sinceMs - right.sinceMs)
  }

  /**
   * Returns the paused stage with this id.
   * @throws SandboxError PAUSED_REQUEST_NOT_FOUND
   */
  requirePause(pauseId: string): PausedStage {
    const pausedStage = this.#pauses.get(pauseId)
    if (pausedStage !== undefined) return pausedStage
    throw new SandboxError('PAUSED_REQUEST_NOT_FOUND', text('traceErrors.notPaused'), { details: { pauseId } })
  }

  isAttached(nodeId: number): boolean {
    return this.#connections.has(nodeId)
  }

  nameOf(nodeId: number): string {
    return this.#connections.get(nodeId)?.name ?? `node ${nodeId}`
  }

  /** Registers a node and sends it the configuration. */
  attach(connection: AgentConnection, configuration: AgentCommand): void {
    this.#connections.set(connection.nodeId, connection)
    void connection.send(configuration)
    if (this.isFrozen) void connection.send({ kind: 'freeze', isFrozen: true })
  }

  detach(nodeId: number): void {
    this.#connections.delete(nodeId)
    this.#pausedNodeIds.delete(nodeId)
  }

  setHasPauses(nodeId: number, hasPauses: boolean): void {
    if (hasPauses && this.#connections.has(nodeId)) this.#pausedNodeIds.add(nodeId)
    else this.#pausedNodeIds.delete(nodeId)
  }

  addPause(pausedStage: PausedStage): void {
    this.#pauses.set(pausedStage.pauseId, pausedStage)
  }

  removePause(pauseId: string): void {
    this.#pauses.delete(pauseId)
  }

  async broadcast(command: AgentCommand): Promise<void> {
    await Promise.all([...this.#connections.values()].map((connection) => connection.send(command)))
  }

  /** Resumes a paused stage on its node. */
  async release({ pauseId, event }: PausedStage, action: MessageAction): Promise<void> {
    await this.#connections.get(event.nodeId)?.send({ kind: 'release', pauseId, action })
  }

  /** Pauses or resumes the clocks of all nodes, and records the period. */
  setFrozen(isFrozen: boolean): void {
    if (this.isFrozen === isFrozen) return
    const nowMs = this.#clock.wallTimeMs()
    const periods = this.#frozenTimes
    this.#frozenTimes = isFrozen
      ? [...periods.slice(1 - MAX_FROZEN_TIMES), { fromMs: nowMs, toMs: undefined }]
      : [...periods.slice(0, -1), { fromMs: periods.at(-1)?.fromMs ?? nowMs, toMs: nowMs }]
    // Sending to a node never rejects.
    void this.broadcast({ kind: 'freeze', isFrozen })
  }
}

function toPausedOperation({ pauseId, breakpointId, isMessage, event }: PausedStage): PausedOperation {
  return {
    pauseId,
    traceId: event.traceId,
    stageId: stageId(event),
    stage: event.stage,
    ...(event.stage === CUSTOM_STAGE && { customName: stageTitle(event) }),
    nodeId: event.nodeId,
    regionId: event.regionId,
    sinceMs: event.endedAtMs,
    breakpointId,
    isMessage,
  }
}
