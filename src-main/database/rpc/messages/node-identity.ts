import type { NodeLocation } from '#base/strings/host-port'
import type { DingoEnumName } from '#database/model/dingo-enum-name'
import { MAX_FAULT_REGIONS, nodeFaultKinds, type NodeFault } from '#database/model/node-fault'
import type { Store } from '#database/model/store'
import { ClusterRole } from '#proto/dingodb/common_pb'
import type { GetNodeInfoResponse } from '#proto/dingodb/node_pb'
import type { RowDifference } from '#proto/sandbox/consistency_pb'
import { name, version } from '../../../../package.json'
import { enumName } from './enums'
import { locationOf } from './location'

/** The version that this program's nodes report. Unlike DingoDB's, it begins with the program's name. */
export const VERSION_TAG = `${name}-v${version}`

/** The id, role and health that a node reports about itself. Nodes of different roles can have the same id. */
export interface NodeIdentity {
  readonly id: number
  readonly role: DingoEnumName<keyof typeof ClusterRole>
  /** The address that the node announces for requests. */
  readonly serverLocation: NodeLocation
  readonly raftLocation: NodeLocation
  /** The faults that the node reports, if any. DingoDB's nodes never report faults. */
  readonly faults?: readonly NodeFault[]
  /** The differences that consistency checks have found in the regions of a store. Missing if it reports none. */
  readonly rowDifferences?: readonly RowDifference[]
}

/** A fault's reason is untrusted text from another machine. */
const MAX_REASON_LENGTH = 1_000
/** The maximum number of differences that a store reports. The Overview screen asks for them every few seconds. */
const MAX_DIFFERENCES = 20

/** Reads a node's identity from a GetNodeInfo response. Returns undefined if the response describes no node. */
export function nodeIdentityOf(response: Pick<GetNodeInfoResponse, 'nodeInfo' | 'sandbox'>): NodeIdentity | undefined {
  const { nodeInfo, sandbox } = response
  if (nodeInfo === undefined) return undefined
  const identity = {
    id: Number(nodeInfo.id),
    role: enumName(ClusterRole, nodeInfo.role),
    serverLocation: locationOf(nodeInfo.serverLocation),
    raftLocation: locationOf(nodeInfo.raftLocation),
  }
  if (sandbox === undefined) return identity
  const faults = sandbox.faults.slice(0, nodeFaultKinds.length).map(({ kind, errmsg, regionIds }) => ({
    // An unknown kind, which a newer version may send, still counts as a fault.
    kind: nodeFaultKinds.find((knownKind) => knownKind === kind) ?? 'node-errors',
    reason: errmsg.slice(0, MAX_REASON_LENGTH),
    ...(regionIds.length > 0 && { regionIds: regionIds.slice(0, MAX_FAULT_REGIONS).map(Number) }),
  }))
  const rowDifferences = sandbox.rowDifferences.slice(0, MAX_DIFFERENCES)
  return { ...identity, faults, ...(rowDifferences.length > 0 && { rowDifferences }) }
}

/** Returns the part of GetNodeInfoResponse with the faults. A healthy node answers exactly as DingoDB does. */
export function nodeFaultsMessage(faults: readonly NodeFault[] = [], differences: readonly RowDifference[] = []) {
  if (faults.length === 0 && differences.length === 0) return {}
  const rowDifferences = differences.slice(0, MAX_DIFFERENCES)
  const messages = faults.map(({ kind, reason, regionIds = [] }) => ({
    kind,
    errmsg: reason,
    regionIds: regionIds.slice(0, MAX_FAULT_REGIONS).map(BigInt),
  }))
  return { sandbox: { faults: messages, rowDifferences } }
}

/** The role of each type of store. It is part of a node's identity, because nodes of different roles can have the same id. */
const roleByStoreType: Partial<Record<Store['type'], NodeIdentity['role']>> = {
  NODE_TYPE_STORE: 'STORE',
  NODE_TYPE_INDEX: 'INDEX',
  NODE_TYPE_DOCUMENT: 'DOCUMENT',
}

/** Whether a node that answers is the one that the coordinators describe. */
export const isSameStore = ({ id, type }: Store, identity: NodeIdentity | undefined): boolean =>
  identity?.id === id && identity.role === roleByStoreType[type]
