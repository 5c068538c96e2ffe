import { RaftNodeState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { errnoOf } from './errors/dingo-error'
import { throwIfError } from './errors/response-error'
import { messageOf, plainOf } from './messages/plain'
import type { CallOptions, RpcChannel } from './rpc-channel'

/** The term, role and log position that a member of a Raft group reports. */
export interface RaftPosition {
  readonly term: number
  readonly isLeader: boolean
  readonly lastIndex: number
  readonly committedIndex: number
}

const NON_MEMBER_POSITION: RaftPosition = { term: 0, isLeader: false, lastIndex: 0, committedIndex: 0 }

/**
 * Asks a node for its position in a Raft group.
 * @param regionId undefined for the coordinators
 * @returns term 0 and no entries if the node has no such member; undefined if it does not respond, or if the member is
 * not running
 */
export async function fetchRaftPosition(
  channel: RpcChannel,
  regionId: number | undefined,
  options: CallOptions,
): Promise<RaftPosition | undefined> {
  try {
    const method = NodeService.method.getRaftStatus
    const request = messageOf(method.input, { regionIds: regionId === undefined ? [] : [regionId] })
    const response = await channel.unary(method, request, options)
    throwIfError(response)
    const status = response.entries[0]?.raftStatus
    if (status === undefined || status.raftState === RaftNodeState.STATE_ERROR) return undefined
    const { term, raftState, lastIndex, committedIndex } = plainOf(status)
    return { term, isLeader: raftState === RaftNodeState.STATE_LEADER, lastIndex, committedIndex }
  } catch (thrown) {
    if (errnoOf(thrown) === Errno.EREGION_NOT_FOUND) return NON_MEMBER_POSITION
    // One failed call is not an error: the caller decides whether enough other nodes have responded.
    return undefined
  }
}
