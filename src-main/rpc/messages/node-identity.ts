import type { DingoName } from '../../shared/model/dingo-name'
import { ClusterRole } from '../generated/dingodb/common_pb'
import type { GetNodeInfoResponse } from '../generated/dingodb/node_pb'
import { enumName } from './enums'

/** Who a node says that it is. Nodes of different roles can have the same id. */
export interface NodeIdentity {
  readonly id: number
  readonly role: DingoName<keyof typeof ClusterRole>
}

/** Undefined if the answer describes no node. */
export const nodeIdentityOf = ({ nodeInfo }: Pick<GetNodeInfoResponse, 'nodeInfo'>): NodeIdentity | undefined =>
  nodeInfo && { id: Number(nodeInfo.id), role: enumName(ClusterRole, nodeInfo.role) }
