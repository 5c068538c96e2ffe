import { getOrInsert, groupBy } from '#base/collections'
import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import type { CommandError, RegionCommand } from '#database/model/region-command'
import type { Store } from '#database/model/store'
import { throwIfError } from '#database/rpc/errors/response-error'
import { commandErrorOf, regionCommandMessage } from '#database/rpc/messages/region-command'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { tableOperations } from '#database/tracing/common/stages'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { PushService } from '#proto/dingodb/push_pb'
import type { ControlContext, CoordinatorSettings } from '../coordinator-node-options'
import { jobs, stores } from '../meta/meta-table'
import { applyCommandResults, commandOutcome, NO_ERROR, type CommandResult } from '../model/apply-command-results'
import { advanceJobs } from '../model/job-progress'
import { activeOperations, isChecking, hasExhaustedRetries, isPending } from '../model/jobs'
import { isForLeader } from '../model/region-checks'
import type { Leadership } from './leadership'
import type { MetaControl } from './meta-control'
import type { MetaTracer } from './meta-tracer'
import { stageOfPush } from './traced-jobs'

/** The time after which a push without a response is sent again. */
const PUSH_TIMEOUT_MS = 30_000
/** The time after which an accepted command is sent again if no store has reported its effect. */
const CONFIRM_TIMEOUT_MS = 5_000
/** The minimum delay before a waiting command is sent again. A commit wakes the runner earlier. */
const WAITING_PAUSE_MS = 100
/**
 * A large table needs a thousand commands. In one push, they would block a store's thread until other regions lose
 * their leaders.
 */
const MAX_PUSHED_COMMANDS = 64
/** The pause after a full push, as a multiple of its duration, so that the store can serve requests. */
const FULL_PUSH_PAUSE_FACTOR = 4
const MAX_FULL_PUSH_PAUSE_MS = 2_000
/** The number of consecutive failed pushes that causes a warning. At one per `jobIntervalMs`, they outlast a store's start. */
const FAILED_PUSHES_BEFORE_WARNING = 5

export interface JobRunnerOptions {
  readonly clock: Clock
  readonly settings: CoordinatorSettings
  readonly leadership: Leadership
  readonly control: MetaControl
  readonly tracer: MetaTracer
  readonly channels: RpcChannels
  readonly context: ControlContext
  readonly onWarning: (error: SandboxError) => void
}

/**
 * Runs the open jobs on the leader: sends the commands of their current steps to the stores and records the answers. Each store gets one
 * push at a time, CMD_CREATE first and CMD_DELETE last. Runs when woken, and every `jobIntervalMs` while jobs are open. The times of
 * pushes are in memory only: a new leader sends everything again, and stores recognize repeated commands by their ids.
 */
export class JobRunner {
  readonly #options: JobRunnerOptions
  /** The ids of the stores with a push in flight. */
  readonly #busyStoreIds = new Set<number>()
  /** The earliest time to send each command again, on the monotonic clock. */
  readonly #resendAtMs = new Map<number, number>()
  /** The number of consecutive failed pushes, by store id. */
  readonly #failedPushCounts = new Map<number, number>()
  #timer: Timer | undefined
  #isRunning = false

  constructor(options: JobRunnerOptions) {
    this.#options = options
  }

  /** Starts running jobs. Call it when this coordinator becomes the leader. */
  start(): void {
    this.#isRunning = true
    this.#resendAtMs.clear()
    this.wake()
  }

  /** Stops running jobs when this coordinator loses the leadership. Responses in flight are not recorded. */
  stop(): void {
    this.#isRunning = false
    this.#options.context.jobWaits.clear()
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /** Advances the open jobs now, and pushes the commands that are due. */
  wake(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    if (!this.#isRunning || !this.#options.leadership.isLeader) return
    const { clock, settings, control, context } = this.#options
    if (control.state.list(jobs).length === 0) {
      this.#resendAtMs.clear()
      context.jobWaits.clear()
      return
    }
    void this.#advance()
    for (const [storeId, commands] of this.#dueCommandsByStore()) void this.#pushAndRecord(storeId, commands)
    this.#timer = clock.setTimer(settings.jobIntervalMs, () => {
      this.wake()
    })
  }

  /** Advances the jobs, which ends the waits whose deadline has passed. */
  async #advance(): Promise<void> {
    const { tracer, context } = this.#options
    try {
      await tracer.jobs.advance((draft) => {
        advanceJobs(draft, context)
      })
    } catch (thrown) {
      this.#warn(SandboxError.from(thrown))
    }
  }

  /** Reports an error, except a protocol error such as lost leadership: the new leader continues the jobs. */
  #warn(error: SandboxError): void {
    if (error.code !== 'DINGODB_ERROR') this.#options.onWarning(error)
  }

  /** Returns the commands that are due, by store. New commands come first, so that retries cannot block them. */
  #dueCommandsByStore(): ReadonlyMap<number, readonly RegionCommand[]> {
    const { clock, control } = this.#options
    const nowMs = clock.monotonicMs()
    const resendAtMsOf = ({ id }: RegionCommand): number => this.#resendAtMs.get(id) ?? 0
    const batchesByStore = new Map<number, { readonly commands: RegionCommand[]; newCount: number }>()
    // Stop early once every store is busy or has a full batch, which usually happens after a few jobs.
    let storesWithRoom = control.state.list(stores).filter(({ id }) => !this.#busyStoreIds.has(id)).length
    for (const job of control.state.list(jobs)) {
      if (storesWithRoom <= 0) break
      // Until the effect of accepted commands is seen, they are sent again.
      const isRepeating = isChecking(job)
      for (const operation of activeOperations(job)) {
        if ((operation.isDone && !isRepeating) || hasExhaustedRetries(operation)) continue
        for (const command of operation.commands) {
          const storeId = this.#targetStoreOf(command)
          const confirmMs = isPending(command) ? 0 : CONFIRM_TIMEOUT_MS
          if (this.#busyStoreIds.has(storeId) || resendAtMsOf(command) + confirmMs > nowMs) continue
          if (!isPending(command) && !isRepeating) continue
          const batch = getOrInsert(batchesByStore, storeId, () => ({ commands: [], newCount: 0 }))
          batch.commands.push({ ...command, storeId })
          if (resendAtMsOf(command) > 0) continue
          batch.newCount += 1
          if (batch.newCount === MAX_PUSHED_COMMANDS) storesWithRoom -= 1
        }
      }
    }
    return new Map(
      [...batchesByStore].map(([storeId, { commands }]) => {
        const sortedCommands = commands.sort((left, right) => resendAtMsOf(left) - resendAtMsOf(right))
        return [storeId, sortedCommands.slice(0, MAX_PUSHED_COMMANDS)]
      }),
    )
  }

  /** Returns the store that should receive a command. A command for a region's leader goes to the current leader. */
  #targetStoreOf({ type, regionId, storeId }: RegionCommand): number {
    const leaderId = isForLeader(type) ? this.#options.context.reports.leaderOf(regionId) : 0
    return leaderId === 0 ? storeId : leaderId
  }

  async #pushAndRecord(storeId: number, commands: readonly RegionCommand[]): Promise<void> {
    const store = this.#options.control.state.get(stores, storeId)
    // Commands wait while their store is offline.
    if (store?.state !== 'STORE_NORMAL') return
    this.#busyStoreIds.add(storeId)
    const { clock } = this.#options
    const startedAtMs = clock.monotonicMs()
    try {
      for (const group of this.#groupInPushOrder(commands)) {
        const results = await this.#callStore(store, group)
        if (!this.#isRunning || results.length === 0) return
        await this.#options.control.run((draft) => {
          applyCommandResults(draft, this.#options.context, results)
        })
      }
      const pauseMs = Math.min(MAX_FULL_PUSH_PAUSE_MS, FULL_PUSH_PAUSE_FACTOR * (clock.monotonicMs() - startedAtMs))
      if (commands.length >= MAX_PUSHED_COMMANDS) await clock.sleep(pauseMs)
    } catch (thrown) {
      this.#warn(SandboxError.from(thrown))
    } finally {
      this.#busyStoreIds.delete(storeId)
    }
    // Send the commands that arrived during the push. Failed ones wait until they are due.
    if (this.#dueCommandsByStore().has(storeId)) this.wake()
  }

  /** Pushes commands to a store in one call. Returns the result of each, or none if the call failed. */
  async #callStore(store: Store, commands: readonly RegionCommand[]): Promise<readonly CommandResult[]> {
    const { channels, tracer, clock, settings, context } = this.#options
    const outgoingCommands = commands.map((command) => ({ ...command, isRetry: this.#needsRetryFlag(command) }))
    const postpone = (id: number, pauseMs: number) => this.#resendAtMs.set(id, clock.monotonicMs() + pauseMs)
    const trace = commands[0] && tracer.jobs.traceOf(commands[0].jobId)
    // Trace only the first push of a table's command: retries to a store that is down would flood the trace.
    const isOfTable = trace !== undefined && tableOperations.has(trace.operation)
    const tracedCommands = isOfTable ? outgoingCommands.filter(({ id }) => !this.#resendAtMs.has(id)) : outgoingCommands
    for (const { id } of commands) postpone(id, settings.jobIntervalMs)
    // All commands go out in one call, so their stages are recorded, and can pause, before that call.
    for (const command of tracedCommands) await stageOfPush(trace, command, store.id)
    let response
    try {
      response = await channels.to(formatHostPort(store.serverLocation)).unary(
        PushService.method.pushStoreOperation,
        { storeOperation: { storeId: BigInt(store.id), regionCmds: outgoingCommands.map(regionCommandMessage) } }, // @stage coordinator.pushRegionCmd
        { timeoutMs: PUSH_TIMEOUT_MS, traceId: trace?.traceId },
      )
      // The store refused the whole push, for instance because it is still starting.
      if (response.regionCmdResults.length === 0) throwIfError(response)
    } catch (thrown) {
      this.#recordFailedPush(store, commands.length, SandboxError.from(thrown))
      for (const { id } of commands) postpone(id, settings.jobIntervalMs)
      return []
    }
    this.#failedPushCounts.delete(store.id)
    const storeResults = new Map(response.regionCmdResults.map((answer) => [Number(answer.regionCmdId), answer]))
    return commands.map((command) => {
      const storeResult = storeResults.get(command.id)
      const error = storeResult?.error === undefined ? NO_ERROR : commandErrorOf(storeResult.error)
      const result = { command, error: storeResult === undefined ? missingResultError(store, command) : error }
      const outcome = commandOutcome(context, result)
      if (outcome === 'delivered') postpone(command.id, CONFIRM_TIMEOUT_MS)
      else postpone(command.id, outcome === 'waiting' ? WAITING_PAUSE_MS : settings.jobIntervalMs)
      return result
    })
  }

  /** Counts a failed push, and warns once if they continue. A restarting store refuses only for a moment. */
  #recordFailedPush(store: Store, count: number, cause: SandboxError): void {
    const failureCount = (this.#failedPushCounts.get(store.id) ?? 0) + 1
    this.#failedPushCounts.set(store.id, failureCount)
    if (failureCount !== FAILED_PUSHES_BEFORE_WARNING) return
    const message = text('regionErrors.refuses', { store: text.node(store.id), count })
    const lastError = text('requestErrors.lastError', { reason: cause.fullText })
    this.#options.onWarning(new SandboxError(cause.code, [message, lastError], { cause }))
  }

  /**
   * Groups commands into pushes, CMD_CREATE first and CMD_DELETE last. Creations get their own push, and so does each
   * trace, because a push carries one trace id.
   */
  #groupInPushOrder(commands: readonly RegionCommand[]): ReadonlyArray<readonly RegionCommand[]> {
    const rank = ({ type }: RegionCommand) => (type === 'CMD_CREATE' ? 0 : type === 'CMD_DELETE' ? 2 : 1)
    const sortedCommands = commands.toSorted((left, right) => rank(left) - rank(right))
    const traceIdOf = ({ jobId }: RegionCommand) => this.#options.tracer.jobs.traceOf(jobId)?.traceId ?? ''
    return [...groupBy(sortedCommands, (command) => `${rank(command) === 0} ${traceIdOf(command)}`).values()]
  }

  /** Whether to mark a command as `retry`, without which a store does not execute a known command id again. */
  #needsRetryFlag({ id, type, status }: RegionCommand): boolean {
    if (status === 'STATUS_FAIL') return true
    return type === 'CMD_DELETE' && this.#resendAtMs.has(id)
  }
}

function missingResultError({ id }: Store, command: RegionCommand): CommandError {
  const message = `Store ${id} answered without a result for command ${command.id}.`
  return { ...NO_ERROR, errno: Errno.EINTERNAL, message }
}
