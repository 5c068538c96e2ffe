import { dingoError } from '../../rpc/dingo-error'
import type { RegionCmd } from '../../rpc/generated/dingodb/coordinator_pb'
import { RegionCmdType } from '../../rpc/generated/dingodb/coordinator_pb'
import { Errno } from '../../rpc/generated/dingodb/error_pb'
import { toNumber } from '../../rpc/int64'
import type { StageName } from '../../shared/stages'
import type { RequestTrace } from '../../tracing/trace-probe'
import type { FirstElection } from '../region/first-election'
import type { Replica } from '../../shared/model/replica'
import type { RequestsInFlight } from '../service/requests-in-flight'
import type { ScanSessions } from '../service/scan-sessions'
import type { StoreContext } from '../store-node-options'

export interface RegionCommand {
  readonly id: number
  readonly jobId: number
  readonly regionId: number
  readonly type: RegionCmdType
  readonly message: RegionCmd
}

/** Engines without Raft skip the `raft` steps. */
export type RegionStage = Extract<StageName, `region.${string}` | `raft${string}`>

export interface RegionCommandContext extends StoreContext {
  readonly requests: RequestsInFlight
  readonly scans: ScanSessions
  readonly elections: FirstElection
  /** Drops everything kept in memory about a deleted region. */
  readonly forget: (regionId: number) => void
  /** Whether this store may have had a replica on a lost disk. `LostReplicas` then restores or creates it. */
  readonly isLost: (regionId: number, incarnation: number) => Promise<boolean>
  /** Whether a command of one of these types is unfinished for a region. */
  readonly isPending: (regionId: number, ...types: readonly RegionCmdType[]) => boolean
  /** Whether no later command waits for the same region, and the store is not stopping. */
  readonly isLast: (command: RegionCommand) => boolean
  /**
   * Waits while the command is paused. The stage lasts until the next one.
   *
   * @throws SandboxError CANCELLED if the store stops first
   */
  readonly stage: (command: RegionCommand, stage: RegionStage) => Promise<void>
  /** Ends the current stage, so that the engine can continue with its own. Undefined if the command is not traced. */
  readonly traceOf: (command: RegionCommand) => RequestTrace | undefined
}

/** Must be able to repeat any part of an interrupted run. */
export interface RegionCommandHandler {
  /**
   * Decides whether to accept the command (DingoDB's PreValidate).
   *
   * @throws SandboxError DINGODB_ERROR
   */
  validate(command: RegionCommand, context: RegionCommandContext): void
  /** @throws SandboxError the error of STATUS_FAIL */
  run(command: RegionCommand, context: RegionCommandContext): Promise<void>
}

/** @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for ids that are not positive or exceed 53 bits */
export function readRegionCommand(message: RegionCmd): RegionCommand {
  const id = toNumber(message.id, 'The id of a region command')
  const regionId = toNumber(message.regionId, 'The region id of a region command')
  if (id <= 0 || regionId <= 0) {
    const text = `A region command needs an id and a region id above 0, not ${String(id)} and ${String(regionId)}.`
    throw dingoError(Errno.EILLEGAL_PARAMTETERS, text, { details: { commandId: id, regionId } })
  }
  const jobId = toNumber(message.jobId, 'The job id of a region command')
  return { id, jobId, regionId, type: message.regionCmdType, message }
}

/** The name that a command has in the protocol. */
export const commandName = (type: RegionCmdType): string =>
  (RegionCmdType as Readonly<Record<number, string | undefined>>)[type] ?? `region command ${String(type)}`

type RequestCase = NonNullable<RegionCmd['Request']['case']>
type RequestOf<Case extends RequestCase> = Extract<RegionCmd['Request'], { readonly case: Case }>['value']

/** @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if the command has another request or none */
export function requestOf<Case extends RequestCase>(command: RegionCommand, requestCase: Case): RequestOf<Case> {
  const request = command.message.Request
  if (request.case === requestCase) return request.value as RequestOf<Case>
  const message = `${commandName(command.type)} ${String(command.id)} for region ${String(command.regionId)} has ${request.case ?? 'no request'} instead of ${requestCase}.`
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message, { details: { commandId: command.id } })
}

/** @throws SandboxError DINGODB_ERROR EREGION_NOT_FOUND */
export function requireReplica(command: RegionCommand, context: RegionCommandContext): Replica {
  const region = context.meta.find(command.regionId)
  if (region !== undefined) return region
  const message = `Store ${String(context.storeId)} has no region ${String(command.regionId)} for ${commandName(command.type)} ${String(command.id)}.`
  throw dingoError(Errno.EREGION_NOT_FOUND, message, { details: { regionId: command.regionId } })
}
