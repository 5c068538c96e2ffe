import { errnoOf } from '#database/rpc/errors/dingo-error'
import { StorageEngine, StoreRegionState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { RaftStatusEntry } from '#proto/dingodb/node_pb'
import type { Region as ReplicaRecord } from '#proto/dingodb/store_internal_pb'
import type { OperationOptions } from '../calls/deadline'
import type { NodeInspection } from '../inspection-client'

/**
 * Reads the Raft statuses of those records that have a Raft node. DingoDB fails the whole call at the first region
 * without one, so this halves the list until it can leave that region out.
 */
export function readRaftStatuses(
  node: NodeInspection,
  records: readonly ReplicaRecord[],
  options: OperationOptions,
): Promise<RaftStatusEntry[]> {
  async function read(ids: readonly number[]): Promise<RaftStatusEntry[]> {
    if (ids.length === 0) return []
    try {
      return await node.raftStatus(ids, options)
    } catch (thrown) {
      const errno = errnoOf(thrown)
      if (errno !== Errno.EREGION_NOT_FOUND && errno !== Errno.ERAFT_NOT_FOUND) throw thrown
      if (ids.length === 1) return []
      const middle = Math.ceil(ids.length / 2)
      return [...(await read(ids.slice(0, middle))), ...(await read(ids.slice(middle)))]
    }
  }
  return read(records.filter(mayHaveStatus).map(({ id }) => Number(id)))
}

/** A store can have thousands of the other records, and each would cost a call. Only ours have a status without Raft. */
const mayHaveStatus = ({ state, definition, sandbox }: ReplicaRecord): boolean =>
  state !== StoreRegionState.DELETING &&
  state !== StoreRegionState.DELETED &&
  (sandbox !== undefined || definition?.storeEngine === StorageEngine.STORE_ENG_RAFT_STORE)
