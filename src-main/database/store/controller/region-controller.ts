import { toBinary } from '@bufbuild/protobuf'
import { backOffMs } from '#base/back-off'
import { markCovered } from '#base/coverage-points'
import { untilAborted } from '#base/env/until-aborted'
import { assert } from '#base/errors/assert'
import { SandboxError } from '#base/errors/sandbox-error'
import { KeyedQueue, Semaphore } from '#base/queues'
import { shortageOf } from '#database/engine/engine-errors'
import { membersOf } from '#database/model/peer'
import { peerOn } from '#database/model/region'
import type { RegionCommand, CommandType } from '#database/model/region-command'
import { dingoError, errnoOf, fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { checkNonNegativeInteger } from '#database/rpc/messages/int64'
import {
  commandErrorMessage,
  regionCommandMessage,
  regionCommandOf,
  requireArguments,
} from '#database/rpc/messages/region-command'
import { peerOperation, type OperationName } from '#database/tracing/common/stages'
import type { Tracer } from '#database/tracing/stage'
import { bytesDatum } from '#database/tracing/stage-data'
import type { StageDatum } from '#database/tracing/stage-event'
import { tableDatum } from '#database/tracing/table-request'
import { RESUMED_TRACE_ID, type OpenStage, type RequestTrace, type TraceProbe } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { RegionCmdSchema, type RegionCmd } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { RegionChangeEvent } from '../meta/region-change-recorder'
import { CommandFailureReporter } from './command-failure-reporter'
import type { RegionCommandContext, RegionStage } from './command-handler'
import { CommandJournal } from './command-journal'
import { handlerOf } from './replica-commands'

/** Each region runs at most one of these commands. */
const MAX_RUNNING_COMMANDS = 16
/** Region creations slow down requests. Waiting ones do not block other commands. */
const MAX_CONCURRENT_CREATIONS = 2

/** The traced operation for each type of command. Apart from CMD_CHANGE_PEER, other types cannot be traced. */
const tracedOperations: Readonly<Partial<Record<CommandType, OperationName>>> = {
  CMD_CREATE: 'CreateRegion',
  CMD_DELETE: 'DropRegion',
  CMD_PURGE: 'DropRegion',
  CMD_SPLIT: 'SplitRegion',
  CMD_MERGE: 'MergeRegion',
  CMD_TRANSFER_LEADER: 'TransferLeaderRegion',
}

const REMOVAL_COMMANDS: readonly CommandType[] = ['CMD_DELETE', 'CMD_PURGE', 'CMD_STOP']
/** The initial back-off of a removal that lacks disk space. It doubles with each failure. */
const FIRST_RETRY_MS = 1_000
const MAX_RETRY_MS = 30_000

type RunOutcome = 'ended' | 'needs-space'

/** A command that was accepted, but has not finished. */
interface PendingCommand {
  readonly command: RegionCommand
  /** Resolves when the command is durable, or with the error if saving it failed. */
  readonly saved: Promise<SandboxError | undefined>
  /** The events of the command that have not been written to its record yet. */
  readonly events: RegionChangeEvent[]
  /** The command's trace, or undefined if it is not traced. */
  readonly trace: RequestTrace | undefined
  /** The current stage of the trace, which lasts until the next one begins. */
  tracedStage?: OpenStage | undefined
}

/** The store's decision to accept or refuse one command. */
export interface RegionCommandResponse {
  readonly message: RegionCmd
  /** The reason for refusing the command, or undefined if it was accepted. */
  readonly refusal: SandboxError | undefined
}

/**
 * Runs the coordinators' commands: one at a time per region, in parallel for different regions. Records each command
 * durably before accepting it, and repeats it after a restart if it was not finished.
 */
export class RegionController {
  readonly failures: CommandFailureReporter
  readonly #context: RegionCommandContext
  readonly #probe: TraceProbe
  readonly #journal: CommandJournal
  /** The pending commands by id, in order of arrival. */
  readonly #pendingCommands = new Map<number, PendingCommand>()
  readonly #regionQueues = new KeyedQueue<number>()
  readonly #semaphore = new Semaphore(MAX_RUNNING_COMMANDS)
  readonly #creationSemaphore = new Semaphore(MAX_CONCURRENT_CREATIONS)
  readonly #stopController = new AbortController()
  readonly #whenStopped = untilAborted(this.#stopController.signal)

  constructor(context: Omit<RegionCommandContext, 'isPending' | 'isLast' | 'stage' | 'traceOf'>, probe: TraceProbe) {
    this.#context = {
      ...context,
      isPending: (regionId, ...types) => this.#isPending(regionId, types),
      isLast: (command) => !this.#stopController.signal.aborted && this.#isLast(command),
      stage: (command, stage) => this.#enterStage(command, stage),
      traceOf: ({ id }) => {
        const pendingCommand = this.#pendingCommands.get(id)
        pendingCommand?.tracedStage?.leave()
        return pendingCommand?.trace
      },
    }
    this.#probe = probe
    this.#journal = new CommandJournal(context.meta.storage)
    this.failures = new CommandFailureReporter(context, this.#journal.finished)
  }

  /**
   * Loads the journal, whose unfinished commands count as accepted from now on. Call it before the other methods.
   * @throws SandboxError STORE_RECORD_DAMAGED, naming the key; ENGINE_*
   */
  async load(): Promise<void> {
    const saveResult = Promise.resolve(undefined)
    for (const command of await this.#journal.load()) {
      markCovered('a restart continues a command of the coordinators')
      const isCreateOrDelete = command.type === 'CMD_CREATE' || command.type === 'CMD_DELETE'
      const trace = isCreateOrDelete ? this.#beginTrace(command, RESUMED_TRACE_ID) : undefined
      this.#pendingCommands.set(command.id, { command, saved: saveResult, events: [], trace })
    }
  }

  /** Runs the unfinished commands found by {@link load}. */
  resume(): void {
    for (const pendingCommand of this.#pendingCommands.values()) this.#enqueue(pendingCommand)
  }

  /** The pending commands in order of arrival. */
  get pending(): readonly RegionCommand[] {
    return [...this.#pendingCommands.values()].map(({ command }) => command)
  }

  /** The latest finished commands, and then the pending ones. */
  get commands(): readonly RegionCommand[] {
    return [...this.#journal.finished.values(), ...this.pending]
  }

  /**
   * Validates and queues commands from the coordinators. Resolves when the accepted ones are durable, but not yet
   * executed.
   *
   * Refusals are errors of DingoDB's protocol: EREGION_REPEAT_COMMAND for a known id, the original error for a failed
   * command (unless it is marked as `retry`), and the errors of each type's handler.
   */
  async submit(messages: readonly RegionCmd[], traceId?: string): Promise<readonly RegionCommandResponse[]> {
    const acceptedCommands: RegionCommand[] = []
    // The save is deferred, so that it begins after all commands below are checked.
    const saveResult = Promise.resolve().then(() => this.#saveToJournal(acceptedCommands))
    const responses = messages.map(async (message): Promise<RegionCommandResponse> => {
      const command = parseCommand(message)
      if (SandboxError.is(command)) return { message, refusal: command }
      let refusal: SandboxError | undefined
      try {
        this.#validate(command)
        const pendingCommand = { command, saved: saveResult, events: [], trace: this.#beginTrace(command, traceId) }
        // Add it now, so that later commands see it.
        this.#pendingCommands.set(command.id, pendingCommand)
        this.#enqueue(pendingCommand)
        acceptedCommands.push(command)
      } catch (thrown) {
        refusal = SandboxError.from(thrown)
        if (errnoOf(refusal) !== Errno.EREGION_REPEAT_COMMAND) return { message, refusal }
      }
      // A repeated command must also wait until the first one is durable.
      const failure = await this.#pendingCommands.get(command.id)?.saved
      return { message, refusal: failure ?? refusal }
    })
    return Promise.all(responses)
  }

  /**
   * Runs work in a region's command queue, so that it overlaps with no command. Skips it if the store is stopping.
   * @throws the errors of the work
   */
  runBetweenCommands(regionId: number, work: () => Promise<void>): Promise<void> {
    return this.#regionQueues.run(regionId, async () => {
      if (!this.#stopController.signal.aborted) await work()
    })
  }

  /** Wraps a tracer for the store's own background work, so that breakpoints cannot keep the store from stopping. */
  tracerOf(trace: Tracer | undefined): Tracer | undefined {
    const deliveryOnStop = this.#whenStopped.then(() => ({ kind: 'deliver' }) as const)
    return (
      trace && {
        enter: (stage, describe) => {
          const openStage = trace.enter(stage, describe)
          return { ...openStage, resumed: openStage.resumed && Promise.race([openStage.resumed, deliveryOnStop]) }
        },
      }
    )
  }

  /** Whether the region's replica is being created. After a crash, it may already have a log. */
  isCreating(regionId: number): boolean {
    return this.#isPending(regionId, ['CMD_CREATE'])
  }

  /** Whether a command will remove the region's replica. */
  isBeingRemoved(regionId: number): boolean {
    return this.#isPending(regionId, REMOVAL_COMMANDS)
  }

  /** Stops the controller. Running commands end at their next stage, and continue after a restart. */
  stop(): void {
    this.#stopController.abort()
    this.failures.stop()
  }

  /** Resolves when no command or failure report is in progress. */
  async idle(): Promise<void> {
    await Promise.all([this.#regionQueues.idle(), this.failures.idle()])
  }

  #isPending(regionId: number, types: readonly CommandType[]): boolean {
    for (const { command } of this.#pendingCommands.values()) {
      if (command.regionId === regionId && types.includes(command.type)) return true
    }
    return false
  }

  #isLast({ id, regionId }: RegionCommand): boolean {
    const later = [...this.#pendingCommands.values()].reverse().find(({ command }) => command.regionId === regionId)
    return later?.command.id === id
  }

  /** Writes commands to the journal. If that fails, drops them and returns the error. */
  async #saveToJournal(commands: readonly RegionCommand[]): Promise<SandboxError | undefined> {
    try {
      if (commands.length > 0) await this.#journal.begin(commands)
      return undefined
    } catch (thrown) {
      for (const { id } of commands) this.#pendingCommands.delete(id)
      return SandboxError.from(thrown)
    }
  }

  /**
   * Checks that a command is for this store, is not a duplicate, and passes its handler's validation.
   * @throws SandboxError DINGODB_ERROR
   */
  #validate(command: RegionCommand): void {
    const { storeId, report } = this.#context
    const { id, regionId } = command
    if (command.storeId !== 0 && command.storeId !== storeId) {
      const reason = text('storeRequests.commandForOtherStore', {
        id,
        targetStoreId: text.node(command.storeId),
        storeId: text.node(storeId),
      })
      throw dingoError(Errno.EILLEGAL_PARAMTETERS, reason, { details: { commandId: id } })
    }
    const finishedCommand = this.#journal.finished.get(id)
    const hasFailed = finishedCommand?.status === 'STATUS_FAIL'
    if (hasFailed && !command.isRetry) {
      const { error } = finishedCommand
      const message = error === undefined ? '' : fromErrorMessage(commandErrorMessage(error)).fullText
      throw dingoError(
        error?.errno ?? Errno.EINTERNAL,
        text('storeRequests.commandFailed', { id, regionId, message }),
        {
          details: { commandId: id, regionId },
        },
      )
    }
    const isFinished = finishedCommand !== undefined && !hasFailed && !this.#mustCreateAgain(command)
    // A repeated command means that its sender missed the result, for example in a crash, so report it again.
    if (isFinished) report(regionId)
    if (this.#pendingCommands.has(id) || isFinished) {
      markCovered('a command of the coordinators arrives twice')
      throw dingoError(Errno.EREGION_REPEAT_COMMAND, text('storeRequests.commandRepeated', { id, regionId }), {
        details: { commandId: id, regionId },
      })
    }
    handlerOf(command).validate(command, this.#context)
  }

  /** A store with a restored folder skips or undoes some creations, so its journal does not show whether the replica exists. */
  #mustCreateAgain(command: RegionCommand): boolean {
    const { outdated, meta, storeId } = this.#context
    const { regionId } = command
    if (command.type !== 'CMD_CREATE' || outdated?.waits(regionId) !== false) return false
    const incarnation = peerOn(command.region, storeId)?.incarnation
    return meta.regions.find(regionId) === undefined && !meta.regions.isDeleted(regionId, incarnation)
  }

  #enqueue(pendingCommand: PendingCommand): void {
    const { regionId, type } = pendingCommand.command
    const run = async (): Promise<void> => {
      if ((await pendingCommand.saved) !== undefined) return
      const runWithPermit = () => this.#semaphore.run(() => this.#execute(pendingCommand))
      if (type === 'CMD_CREATE') await this.#creationSemaphore.run(runWithPermit)
      else await this.#retryUntilDiskHasSpace(runWithPermit)
    }
    this.#regionQueues.run(regionId, run).catch((thrown: unknown) => {
      this.#context.onWarning(SandboxError.from(thrown))
    })
  }

  /** Retries a command until the disk has space. It waits outside the semaphore, so that other commands can run. */
  async #retryUntilDiskHasSpace(work: () => Promise<RunOutcome>): Promise<void> {
    const { signal } = this.#stopController
    for (let attempt = 1; (await work()) === 'needs-space'; attempt += 1) {
      markCovered('a replica is removed once the disk has space again')
      const pauseMs = backOffMs(attempt, FIRST_RETRY_MS, MAX_RETRY_MS)
      await this.#context.env.clock.sleep(pauseMs, signal).catch(() => undefined)
    }
  }

  async #execute(pendingCommand: PendingCommand): Promise<RunOutcome> {
    const { command } = pendingCommand
    const { signal } = this.#stopController
    if (signal.aborted) return 'ended'
    assert(this.#pendingCommands.get(command.id) === pendingCommand, 'a command must not run twice at the same time')
    const name = command.type
    await this.#writeEvents(pendingCommand, `${name} begun`)
    let failure: SandboxError | undefined
    try {
      await handlerOf(command).run(command, this.#context)
    } catch (thrown) {
      failure = SandboxError.from(thrown)
    }
    this.#leaveStage(pendingCommand, failure)
    // Report without waiting for a timer: while a user steps through a deletion, the other stores keep time paused.
    if (command.type === 'CMD_DELETE' && this.#probe.isStepping) this.#context.sendDueReport()
    // The store is stopping. The command stays unfinished, and runs again after the next start.
    if (signal.aborted) return 'ended'
    // If the command ended here, the store would forget the replica, but still have it in its log.
    if (shortageOf(failure) !== undefined && REMOVAL_COMMANDS.includes(command.type)) return 'needs-space'
    // If this fails, the command also runs again after a restart. Until then, it must not block others.
    const finishedCommand = await this.#journal
      .finish(command, failure)
      .finally(() => this.#pendingCommands.delete(command.id))
    await this.#writeEvents(
      pendingCommand,
      failure === undefined ? `${name} done` : `${name} failed: ${failure.message}`,
    )
    if (failure !== undefined) this.failures.add(finishedCommand)
    return 'ended'
  }

  #beginTrace(command: RegionCommand, traceId: string | undefined): RequestTrace | undefined {
    if (!this.#probe.isOn && traceId === undefined) return undefined
    const operation = this.#operationOf(command)
    if (operation === undefined) return undefined
    const { regionId } = command
    const mark = traceId === undefined ? undefined : { traceId }
    return this.#probe.begin({ operation, regionId, key: undefined, mark })
  }

  #operationOf(command: RegionCommand): OperationName | undefined {
    if (command.type !== 'CMD_CHANGE_PEER') return tracedOperations[command.type]
    // Another leader may have added the new member as a learner already.
    const { voters } = membersOf({ peers: this.#context.meta.find(command.regionId)?.peers ?? [] })
    return peerOperation(voters.length, command.region.peers.length)
  }

  /** Enters a stage of a command, and waits at its breakpoint. Throws CANCELLED if the store stops. */
  async #enterStage(command: RegionCommand, stage: RegionStage): Promise<void> {
    const { signal } = this.#stopController
    const pendingCommand = this.#pendingCommands.get(command.id)
    if (pendingCommand !== undefined && !signal.aborted) {
      this.#bufferEvent(pendingCommand, stage)
      this.#leaveStage(pendingCommand)
      pendingCommand.tracedStage = pendingCommand.trace?.enter(stage, () => ({
        before: [
          bytesDatum('command', RegionCmdSchema.typeName, toBinary(RegionCmdSchema, regionCommandMessage(command))),
          ...this.#replicaRecordData(command),
        ],
        cause:
          command.type === 'CMD_MERGE' && command.phase === 'ROLLBACK'
            ? text('causes.region.cancelMerge', { regionId: command.regionId })
            : text('causes.region.step', { command: command.type, regionId: command.regionId }),
      }))
      const resumePromise = pendingCommand.tracedStage?.resumed
      if (resumePromise !== undefined) await Promise.race([resumePromise, this.#whenStopped])
    }
    if (!signal.aborted) return
    throw new SandboxError('CANCELLED', text('storeRequests.stopping'))
  }

  #leaveStage({ command, tracedStage }: PendingCommand, error?: SandboxError): void {
    tracedStage?.leave(() => ({ after: this.#replicaRecordData(command), error }))
  }

  /**
   * Returns the current record of a replica that is being created or removed, for the trace. Other commands change the
   * record through the log.
   */
  #replicaRecordData(command: RegionCommand): StageDatum[] {
    if (command.type !== 'CMD_CREATE' && !REMOVAL_COMMANDS.includes(command.type)) return []
    const replica = this.#context.meta.find(command.regionId)
    const region = command.type === 'CMD_CREATE' ? command.region : replica
    const record = {
      storeEngine: region?.storeEngine,
      addedEngine: region?.addedEngine,
      state: replica?.state,
      recordEpoch: replica?.recordEpoch,
    }
    return [tableDatum('record', record)]
  }

  #bufferEvent({ events }: PendingCommand, event: string): void {
    events.push({ atMs: this.#context.env.clock.wallTimeMs(), event })
  }

  /** Writes an event and the buffered ones to the region's change history. A failure only causes a warning. */
  async #writeEvents(pendingCommand: PendingCommand, event: string): Promise<void> {
    this.#bufferEvent(pendingCommand, event)
    const { regionId, jobId, type } = pendingCommand.command
    const change = { regionId, jobId, jobType: type, content: `${type} of region ${regionId}` }
    try {
      await this.#context.meta.changes.record(change, pendingCommand.events.splice(0))
    } catch (thrown) {
      this.#context.onWarning(SandboxError.from(thrown))
    }
  }
}

/** Parses a command. Returns the error EILLEGAL_PARAMTETERS, instead of throwing it, if the message is invalid. */
function parseCommand(message: RegionCmd): RegionCommand | SandboxError {
  try {
    const command = regionCommandOf(message)
    const { id, regionId } = command
    if (id <= 0 || regionId <= 0) {
      return dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.commandIds', { id, regionId }), {
        details: { commandId: id, regionId },
      })
    }
    // The job id becomes part of a record's key, which must be readable at the next start.
    checkNonNegativeInteger(command.jobId, 'The job id of a region command')
    requireArguments(message)
    return { ...command, status: 'STATUS_NONE' }
  } catch (thrown) {
    return SandboxError.from(thrown)
  }
}
