import { errnoOf } from '#database/rpc/errors/dingo-error'
import { StorageEngine, StoreRegionState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { RaftStatusEntry } from '#proto/dingodb/node_pb'
import type { Region as ReplicaRecord } from '#proto/dingodb/store_internal_pb'
import type { OperationOptions } from '../calls/deadline'
import type { NodeInspection } from '../inspection-client'

/**
 * Reads about regions from a store, and leaves out those that it does not have. DingoDB fails the whole call at the
 * first such region, so this halves the list until it has found it.
 */
export async function readExistingRegions<Item>(
  ids: readonly number[],
  read: (ids: readonly number[]) => Promise<Item[]>,
): Promise<Item[]> {
  if (ids.length === 0) return []
  try {
    return await read(ids)
  } catch (thrown) {
    const errno = errnoOf(thrown)
    if (errno !== Errno.EREGION_NOT_FOUND && errno !== Errno.ERAFT_NOT_FOUND) throw thrown
    if (ids.length === 1) return []
    const middle = Math.ceil(ids.length / 2)
    const firstHalf = await readExistingRegions(ids.slice(0, middle), read)
    return [...firstHalf, ...(await readExistingRegions(ids.slice(middle), read))]
  }
}

/** Reads the Raft statuses of those records that have a Raft node. */
export function readRaftStatuses(
  node: NodeInspection,
  records: readonly ReplicaRecord[],
  options: OperationOptions,
): Promise<RaftStatusEntry[]> {
  const regionIds = records.filter(mayHaveStatus).map(({ id }) => Number(id))
  return readExistingRegions(regionIds, (ids) => node.raftStatus(ids, options))
}

/** A store can have thousands of the other records, and each would cost a call. Only ours have a status without Raft. */
const mayHaveStatus = ({ state, definition, sandbox }: ReplicaRecord): boolean =>
  state !== StoreRegionState.DELETING &&
  state !== StoreRegionState.DELETED &&
  (sandbox !== undefined || definition?.storeEngine === StorageEngine.STORE_ENG_RAFT_STORE)
