import type { CommandOf, CommandType, RegionCommand } from '#database/model/region-command'
import type { Replica } from '#database/model/replica'
import { dingoError } from '#database/rpc/errors/dingo-error'
import type { StageName } from '#database/tracing/common/stages'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { FirstElection } from '../region/first-election'
import type { RequestsInFlight } from '../service/requests-in-flight'
import type { ScanSessions } from '../service/scan-sessions'
import type { StoreContext } from '../store-node-options'

/** A traced stage of a region command. Engines without Raft skip the `raft` stages. */
export type RegionStage = Extract<StageName, `region.${string}` | `raft${string}`>

/** The parts of a store that the handlers of region commands use. */
export interface RegionCommandContext extends StoreContext {
  readonly requests: RequestsInFlight
  readonly scans: ScanSessions
  readonly elections: FirstElection
  /** Drops everything kept in memory about a deleted region. */
  readonly forget: (regionId: number) => void
  /** Sends a report that is due, even while a debugger has paused the clock. */
  readonly sendDueReport: () => void
  /** Whether this store may have had a replica on a lost disk. `LostReplicas` then restores or creates it. */
  readonly isLost: (regionId: number, incarnation: number) => Promise<boolean>
  /** Whether a command of one of these types is unfinished for a region. */
  readonly isPending: (regionId: number, ...types: readonly CommandType[]) => boolean
  /** Whether no later command waits for the same region, and the store is not stopping. */
  readonly isLast: (command: RegionCommand) => boolean
  /**
   * Enters a stage, which lasts until the next one, and waits while a breakpoint pauses it.
   * @throws SandboxError CANCELLED if the store stops first
   */
  readonly stage: (command: RegionCommand, stage: RegionStage) => Promise<void>
  /** Ends the current stage and returns the command's trace, if any, so that the engine can add its own stages. */
  readonly traceOf: (command: RegionCommand) => RequestTrace | undefined
}

/** The implementation of one type of region command. It must be idempotent, because an interrupted run is repeated. */
export interface RegionCommandHandler<Type extends CommandType = CommandType> {
  /**
   * Decides whether to accept the command (DingoDB's PreValidate).
   *
   * @throws SandboxError DINGODB_ERROR
   */
  validate(command: CommandOf<Type>, context: RegionCommandContext): void
  /**
   * Executes the command.
   * @throws SandboxError which is recorded with the status STATUS_FAIL
   */
  run(command: CommandOf<Type>, context: RegionCommandContext): Promise<void>
}

/**
 * Returns this store's replica of the command's region.
 * @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND
 */
export function requireReplica(command: RegionCommand, context: RegionCommandContext): Replica {
  const region = context.meta.find(command.regionId)
  if (region !== undefined) return region
  const message = text('storeRequests.noRegionForCommand', {
    storeId: text.node(context.storeId),
    regionId: command.regionId,
    type: command.type,
    commandId: command.id,
  })
  throw dingoError(Errno.EREGION_NOT_FOUND, message, { details: { regionId: command.regionId } })
}
