import { create, toBinary, type DescMessage, type DescMethodUnary, type MessageInitShape } from '@bufbuild/protobuf'
import { bytesToHex } from '#base/bytes/hex'
import { methodName } from '#database/rpc/errors/call-errors'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { MetaService } from '#proto/dingodb/meta_pb'

/** The request fields that select elements of a list. The list is saved whole, and filtered on replay. */
const SELECTOR_FIELDS = ['regionIds', 'jobId'] as const

/** The methods to which each coordinator gives its own response. */
const PER_COORDINATOR_METHODS = ['ControlConfig', 'RegisterBackupStatus', 'RegisterRestoreStatus']

/** A request in the normalized form under which its response is saved. */
export interface SavedRequest {
  /** The node's address, or empty for a call to the leading coordinator. */
  readonly node: string
  /** The method's full name, such as `dingodb.pb.node.NodeService/GetRegionInfo`. */
  readonly method: string
  /** The encoded request, without the field that selects regions or jobs. */
  readonly request: Uint8Array
  /** The ids of the selected regions or jobs, or none to select all. */
  readonly ids: readonly bigint[]
}

/** Normalizes a call, so that recording and replay find the same response. */
export function toSavedRequest<Input extends DescMessage>(
  address: string,
  method: DescMethodUnary<Input>,
  request: MessageInitShape<Input>,
): SavedRequest {
  const isForCoordinatorLeader =
    (method.parent === CoordinatorService || method.parent === MetaService) &&
    !PER_COORDINATOR_METHODS.includes(method.name)
  const fields = request as Readonly<Record<string, unknown>>
  const ids = SELECTOR_FIELDS.flatMap((name) => (fields[name] as bigint | readonly bigint[] | undefined) ?? [])
  // Drop `$typeName`, because protobuf fills in missing fields only for plain objects.
  const unfilteredRequest: unknown = { ...fields, $typeName: undefined, regionIds: [], jobId: 0n }
  return {
    node: isForCoordinatorLeader ? '' : address,
    method: methodName(method),
    request: toBinary(method.input, create(method.input, unfilteredRequest as MessageInitShape<Input>)),
    ids: ids.filter((id) => id !== 0n),
  }
}

/** Returns the map key of a request's saved response. */
export const savedRequestKey = ({ node, method, request }: Omit<SavedRequest, 'ids'>): string =>
  `${node} ${method} ${bytesToHex(request)}`
