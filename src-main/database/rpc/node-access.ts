import type { DescMethod } from '@bufbuild/protobuf'
import type { NodeSecret } from '#base/env'
import type { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { ConsistencyService } from '#proto/sandbox/consistency_pb'
import { ContactService } from '#proto/sandbox/contact_pb'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import { ReadPointService } from '#proto/sandbox/read_point_pb'
import { SchedulingService, SplitKeyService } from '#proto/sandbox/scheduling_pb'
import { StepService } from '#proto/sandbox/step_pb'
import { callRefused } from './errors/grpc-status'
import { methodsByService } from './reading-methods'

/** The gRPC metadata key under which a caller sends the node's secret. */
export const SECRET_HEADER = 'x-dingo-sandbox-secret'

/** The name of the file with a node's secret, in the node's folder. */
export const SECRET_FILE = 'secret'

/** The permissions for other machines: `inspection` opens InspectionService's reads, `tracing` opens StepService. */
export const remotePermissions = ['inspection', 'tracing'] as const
export type RemotePermission = (typeof remotePermissions)[number]

/** The settings that decide who may call a node's protected services. */
export interface NodeAccess {
  /** The secret that callers must present. A node without one refuses all calls that need it. */
  readonly secret?: NodeSecret | undefined
  /** The protected services that other machines may call. Default: none. */
  readonly remoteAccess?: readonly RemotePermission[] | undefined
}

/** The facts about a caller that the access check needs. */
export interface Caller {
  /** The value of {@link SECRET_HEADER}. */
  readonly secret: unknown
  readonly isOnSameMachine: boolean
}

/**
 * The services of this program that need no secret: those that nodes call on each other, and those that report the
 * coordinators' scheduling decisions and the read points of regions.
 */
const servicesWithoutSecret: ReadonlySet<string> = new Set([
  'dingodb.sandbox.peer.PeerService',
  SplitKeyService.typeName,
  ConsistencyService.typeName,
  ContactService.typeName,
  SchedulingService.typeName,
  ReadPointService.typeName,
])

/** Whether callers of a method need the node's secret. The methods of DingoDB's own services never do. */
export function needsSecret({ parent: { typeName }, name }: DescMethod): boolean {
  // It returns only keys that are locked, which DingoDB's TxnScanLock gives to every caller.
  if (typeName === InspectionService.typeName && name === InspectionService.method.getLockWaits.name) return false
  return !typeName.startsWith('dingodb.pb.') && !servicesWithoutSecret.has(typeName)
}

/** Checks a call to a method that needs the node's secret. Returns the error if the call must be refused. */
export function findAccessError(
  method: DescMethod,
  { secret, remoteAccess = [] }: NodeAccess,
  caller: Caller,
): SandboxError | undefined {
  const { typeName } = method.parent
  if (secret?.matches(caller.secret) !== true) {
    const message = text('nodeErrors.needsSecret', { typeName, secretHeader: SECRET_HEADER, secretFile: SECRET_FILE })
    return callRefused('UNAUTHENTICATED', message)
  }
  const permission = requiredPermissionOf(method)
  if (caller.isOnSameMachine || (permission !== undefined && remoteAccess.includes(permission))) return undefined
  const remedy =
    permission === undefined ? text('nodeErrors.callLocally') : text('nodeErrors.allowRemote', { permission })
  const message = text('nodeErrors.onlyLocal', { typeName, method: method.name, remedy })
  return callRefused('PERMISSION_DENIED', message)
}

/** Returns the permission that opens a method to other machines, or undefined if they can never call it. */
function requiredPermissionOf({ parent: { typeName }, name }: DescMethod): RemotePermission | undefined {
  if (typeName === StepService.typeName) return 'tracing'
  const isInspection = typeName === InspectionService.typeName
  return isInspection && methodsByService.get(typeName)?.reads.includes(name) === true ? 'inspection' : undefined
}
