/** The identity of a member of a Raft group: a positive safe integer. */
export type NodeId = number

/** No node: no vote, no leader or no sender. Never the id of a member. */
export const NO_NODE: NodeId = 0

/** The storage thread that writes log and hard state, addressed like a peer. */
export const APPEND_THREAD: NodeId = -1

/** The storage thread that applies committed entries, addressed like a peer. */
export const APPLY_THREAD: NodeId = -2

export function isStorageThread(id: NodeId): boolean {
  return id === APPEND_THREAD || id === APPLY_THREAD
}

export function isMemberId(id: NodeId): boolean {
  return Number.isSafeInteger(id) && id > 0
}

/** Whether a list of ids contains one. Linear search, because the lists are short. */
export function hasId(ids: readonly NodeId[], id: NodeId): boolean {
  return ids.includes(id)
}

export function sortedIds(ids: Iterable<NodeId>): readonly NodeId[] {
  return [...new Set(ids)].sort((left, right) => left - right)
}
