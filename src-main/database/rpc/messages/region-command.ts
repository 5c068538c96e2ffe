import { create, type MessageInitShape } from '@bufbuild/protobuf'
import type {
  CommandAction,
  CommandError,
  CommandType,
  MergeSource,
  RegionCommand,
} from '#database/model/region-command'
import { text } from '#locales/database/text'
import { PeerSchema } from '#proto/dingodb/common_pb'
import {
  MergeRequestSchema,
  RegionCmdSchema,
  RegionCmdStatus,
  RegionCmdType,
  SplitRequestSchema,
  type RegionCmd,
} from '#proto/dingodb/coordinator_pb'
import { Errno, ErrorSchema, type Error as ErrorMessage } from '#proto/dingodb/error_pb'
import { MergePhase, type Merge } from '#proto/sandbox/region_command_pb'
import { dingoError, toErrorMessage } from '../errors/dingo-error'
import { enumName, enumValue } from './enums'
import { freezeMessage, freezeOf } from './freeze'
import { toNumber } from './int64'
import { locationMessage, locationOf } from './location'
import {
  definitionMessage,
  epochMessage,
  epochOf,
  keyRangeOf,
  NO_DEFINITION,
  peerMessage,
  peerOf,
  regionOf,
  wireRangeOf,
} from './region'

/**
 * Converts a message to a command. If the message lacks the request that belongs to its type, the arguments are zero or
 * empty. Call {@link requireArguments} before executing a command.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS for an id above 2^53
 */
export function regionCommandOf(message: RegionCmd): RegionCommand {
  return {
    id: toNumber(message.id, 'The id of a region command'),
    jobId: toNumber(message.jobId, 'The job id of a region command'),
    regionId: toNumber(message.regionId, 'The region id of a region command'),
    storeId: toNumber(message.storeId, 'The store id of a region command'),
    createdAtMs: Number(message.createTimestamp),
    status: enumName(RegionCmdStatus, message.status),
    error: message.error && commandErrorOf(message.error),
    isRetry: message.retry,
    ...actionOf(message),
  }
}

function actionOf({ regionCmdType, Request: { case: requestCase, value }, sandbox }: RegionCmd): CommandAction {
  const type = enumName(RegionCmdType, regionCmdType)
  const epoch = sandbox?.regionEpoch && epochOf(sandbox.regionEpoch)
  switch (type) {
    case 'CMD_CREATE': {
      const definition = requestCase === 'createRequest' ? value.regionDefinition : undefined
      return { type, region: definition ? regionOf(definition) : NO_DEFINITION, isJoining: sandbox?.isJoining === true }
    }
    case 'CMD_DELETE':
      return { type, incarnation: sandbox?.incarnation }
    case 'CMD_SPLIT': {
      const { splitToRegionId, splitWatershedKey: key } =
        requestCase === 'splitRequest' ? value : create(SplitRequestSchema)
      return { type, epoch, childId: toNumber(splitToRegionId, 'The id of the new region'), key }
    }
    case 'CMD_MERGE': {
      const request = requestCase === 'mergeRequest' ? value : create(MergeRequestSchema)
      return {
        type,
        epoch,
        sourceId: toNumber(request.sourceRegionId, 'The id of the source region'),
        targetId: toNumber(request.targetRegionId, 'The id of the target region'),
        phase: enumName(MergePhase, sandbox?.merge?.phase ?? MergePhase.FREEZE),
        source: sandbox?.merge && mergeSourceOf(sandbox.merge),
      }
    }
    case 'CMD_CHANGE_PEER': {
      const definition = requestCase === 'changePeerRequest' ? value.regionDefinition : undefined
      return { type, epoch, region: definition ? regionOf(definition) : NO_DEFINITION }
    }
    case 'CMD_TRANSFER_LEADER': {
      const request = requestCase === 'transferLeaderRequest' ? value : undefined
      return { type, peer: peerOf(request?.peer ?? create(PeerSchema)), isForced: request?.isForce === true }
    }
    case 'CMD_SWITCH_SPLIT':
      return { type, isSplitDisabled: requestCase === 'switchSplitRequest' && value.disableSplit }
    default:
      return { type }
  }
}

function mergeSourceOf({ sourceEpoch, sourceRange, source }: Merge): MergeSource | undefined {
  if (source === undefined) return undefined
  return { epoch: epochOf(sourceEpoch), range: keyRangeOf(sourceRange), frozen: freezeOf(source) }
}

const REQUEST_OF_TYPE: Readonly<Partial<Record<CommandType, RegionCmd['Request']['case']>>> = {
  CMD_CREATE: 'createRequest',
  CMD_SPLIT: 'splitRequest',
  CMD_MERGE: 'mergeRequest',
  CMD_CHANGE_PEER: 'changePeerRequest',
  CMD_TRANSFER_LEADER: 'transferLeaderRequest',
  CMD_SWITCH_SPLIT: 'switchSplitRequest',
}

/**
 * Checks that a command carries the request that its type needs.
 * @throws SandboxError DINGODB_ERROR EILLEGAL_PARAMTETERS if it has another request, or none
 */
export function requireArguments({ id, regionId, regionCmdType, Request }: RegionCmd): void {
  const type = enumName(RegionCmdType, regionCmdType)
  const requiredCase = REQUEST_OF_TYPE[type]
  if (requiredCase === undefined || Request.case === requiredCase) return
  const message = text('nodeErrors.otherCommandRequest', {
    type,
    id: String(id),
    regionId: String(regionId),
    request: Request.case ?? text('nodeErrors.noRequest'),
    requiredCase,
  })
  throw dingoError(Errno.EILLEGAL_PARAMTETERS, message, { details: { commandId: Number(id) } })
}

/** Converts a command to its protobuf message. Every command asks the store to report its result (`is_notify`). */
export function regionCommandMessage(command: RegionCommand): RegionCmd {
  const regionId = BigInt(command.regionId)
  return create(RegionCmdSchema, {
    id: BigInt(command.id),
    jobId: BigInt(command.jobId),
    regionId,
    storeId: BigInt(command.storeId),
    regionCmdType: enumValue(RegionCmdType, command.type),
    createTimestamp: BigInt(command.createdAtMs),
    isNotify: true,
    status: enumValue(RegionCmdStatus, command.status),
    ...(command.error && { error: commandErrorMessage(command.error) }),
    retry: command.isRetry,
    ...actionFields(command, regionId),
  })
}

type ActionFields = Pick<MessageInitShape<typeof RegionCmdSchema> & { $typeName?: never }, 'Request' | 'sandbox'>

function actionFields(action: CommandAction, regionId: bigint): ActionFields {
  const epochFields = 'epoch' in action && action.epoch !== undefined ? { regionEpoch: epochMessage(action.epoch) } : {}
  switch (action.type) {
    case 'CMD_CREATE':
      return {
        Request: { case: 'createRequest', value: { regionDefinition: definitionMessage(action.region) } },
        ...(action.isJoining && { sandbox: { isJoining: true } }),
      }
    case 'CMD_DELETE':
      return {
        Request: { case: 'deleteRequest', value: { regionId } },
        ...(action.incarnation !== undefined && { sandbox: { incarnation: action.incarnation } }),
      }
    case 'CMD_SPLIT': {
      const ids = { splitFromRegionId: regionId, splitToRegionId: BigInt(action.childId) }
      const value = { ...ids, splitWatershedKey: action.key, storeCreateRegion: true }
      return { Request: { case: 'splitRequest', value }, sandbox: epochFields }
    }
    case 'CMD_MERGE': {
      const value = { sourceRegionId: BigInt(action.sourceId), targetRegionId: BigInt(action.targetId) }
      const merge = { phase: enumValue(MergePhase, action.phase), ...(action.source && sourceFields(action.source)) }
      return { Request: { case: 'mergeRequest', value }, sandbox: { ...epochFields, merge } }
    }
    case 'CMD_CHANGE_PEER': {
      const value = { regionDefinition: definitionMessage(action.region) }
      return { Request: { case: 'changePeerRequest', value }, sandbox: epochFields }
    }
    case 'CMD_TRANSFER_LEADER': {
      const value = { peer: peerMessage(action.peer), isForce: action.isForced }
      return { Request: { case: 'transferLeaderRequest', value } }
    }
    case 'CMD_SWITCH_SPLIT':
      return { Request: { case: 'switchSplitRequest', value: { regionId, disableSplit: action.isSplitDisabled } } }
    case 'CMD_PURGE':
      return { Request: { case: 'purgeRequest', value: { regionId } } }
    case 'CMD_STOP':
      return { Request: { case: 'stopRequest', value: { regionId } } }
    default:
      return {}
  }
}

const sourceFields = ({ epoch, range, frozen }: MergeSource) => ({
  sourceEpoch: epochMessage(epoch),
  sourceRange: wireRangeOf(range),
  source: freezeMessage(frozen),
})

/** Converts a protobuf error to a command's error, without `store_region_info`, which stores add only for clients. */
export const commandErrorOf = (message: ErrorMessage): CommandError => ({
  errno: message.errcode,
  message: message.errmsg,
  words: message.sandbox,
  leaderStoreId: Number(message.storeId),
  leaderLocation: locationOf(message.leaderLocation),
})

/** Converts a thrown value to a command's error. The errno is EINTERNAL unless it is an error of the protocol. */
export const toCommandError = (thrown: unknown): CommandError =>
  commandErrorOf(create(ErrorSchema, toErrorMessage(thrown)))

/** Converts a command's error to its protobuf message. */
export const commandErrorMessage = (error: CommandError): ErrorMessage => ({
  $typeName: 'dingodb.pb.error.Error',
  errcode: error.errno as Errno,
  errmsg: error.message,
  sandbox: error.words,
  storeId: BigInt(error.leaderStoreId),
  leaderLocation: locationMessage(error.leaderLocation),
})
