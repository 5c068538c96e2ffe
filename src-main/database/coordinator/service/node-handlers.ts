import { formatHostPort } from '#base/strings/host-port'
import { raftStatusMessage } from '#database/engine/raft-status-message'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { fatalRequestError } from '#database/rpc/fatal-requests'
import { nodeFaultsMessage } from '#database/rpc/messages/node-identity'
import { text } from '#locales/database/text'
import { ClusterRole } from '#proto/dingodb/common_pb'
import { RaftControlOp, type CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { NodeService } from '#proto/dingodb/node_pb'
import type { CoordinatorNodeOptions } from '../coordinator-node-options'
import { META_REGION_ID } from '../meta/meta-table'
import type { GetServiceContext } from './service-context'

/** Creates the NodeService handlers. They describe this coordinator, so it responds even if it does not lead. */
export function nodeHandlers(
  node: CoordinatorNodeOptions,
  service: GetServiceContext,
  lacksData: () => boolean,
): ServiceHandlers<typeof NodeService> {
  return {
    getNodeInfo: async () => ({
      ...nodeFaultsMessage(await node.faults?.()),
      nodeInfo: {
        id: BigInt(node.coordinatorId),
        role: ClusterRole.COORDINATOR,
        serverLocation: node.serverLocation,
        raftLocation: node.raftLocation,
      },
    }),

    getRegionInfo() {
      throw fatalRequestError('GetRegionInfo', text('requestErrors.fatal.atCoordinator'))
    },

    getRaftStatus(request) {
      // With a status, another coordinator that has lost its data would count this one as a surviving voter.
      if (lacksData()) {
        const nodes = formatHostPort(node.serverLocation)
        throw dingoError(Errno.ERAFT_NOT_FOUND, text('conditions.outage.empty', { nodes, count: 1 }))
      }
      const raftLocationOf = (memberId: number) => node.coordinators.find(({ id }) => id === memberId)?.raftLocation
      const status = service().leadership.node?.status()
      const isRequested = request.regionIds.length === 0 || request.regionIds.includes(BigInt(META_REGION_ID))
      if (status === undefined || !isRequested) return { entries: [] }
      return {
        entries: [{ regionId: BigInt(META_REGION_ID), raftStatus: raftStatusMessage(status, raftLocationOf) }],
      }
    },
  }
}

/**
 * Creates the RaftControl handler, which reports and transfers the leadership of the coordinators' group, but changes
 * no membership. Peers are named as in braft: `host:raft port`, optionally followed by an index.
 */
export function raftControlHandler(
  service: GetServiceContext,
): Pick<ServiceHandlers<typeof CoordinatorService>, 'raftControl'> {
  return {
    async raftControl({ opType, newLeader }) {
      const { leadership, node } = service()
      const leaderName = () => {
        const { leader } = leadership
        return leader === undefined ? '' : formatHostPort(leader.raftLocation)
      }
      if (opType === RaftControlOp.GetLeader) return { leader: leaderName() }
      if (opType !== RaftControlOp.TransferLeader) {
        const message = text('coordinatorRequests.raftControl', { opType: RaftControlOp[opType] ?? String(opType) })
        throw dingoError(Errno.ENOT_SUPPORT, message)
      }
      const raftNode = leadership.node
      if (raftNode === undefined || !leadership.isLeader) throw leadership.notLeaderError()
      const target = node.coordinators.find(({ raftLocation }) => {
        const address = formatHostPort(raftLocation)
        return newLeader === address || newLeader === `${address}:0`
      })
      if (target === undefined) {
        const known = node.coordinators.map(({ raftLocation }) => formatHostPort(raftLocation)).join(', ')
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('coordinatorRequests.noRaftAddress', { newLeader, known }))
      }
      const result = await raftNode.transferLeadership(target.id)
      if (result.kind === 'refused') {
        throw dingoError(
          Errno.ERAFT_TRANSFER_LEADER,
          text('regionErrors.coordinatorNotTransferred', { address: newLeader }),
        )
      }
      return { leader: leaderName() }
    },
  }
}
