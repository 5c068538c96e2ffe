import type { Clock } from '#base/env'
import type { RaftEvent } from '#database/raft/core/model/event'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'

/** A leadership event of a region on this node. `region-removed` means that the node's replica was deleted. */
export interface LeaderChange {
  readonly kind: 'election-started' | 'elected' | 'stepped-down' | 'region-removed'
  /** The id of the region, or 0 for the coordinators' Raft group. */
  readonly regionId: number
  /** The Raft term, or 0 for a removed region. */
  readonly term: number
}

/** The changes per turn of the event loop that are reported at once. When a store is lost, thousands of regions can elect. */
const MAX_SINGLE_CHANGES = 8

/** Reports leader changes before the messages that follow from them, or in one batch per turn if there are many. */
export function reportLeaderChanges(
  raftManager: Pick<RaftNodeManager, 'onEvent'>,
  clock: Pick<Clock, 'atEndOfTurn'>,
  report: (changes: readonly LeaderChange[]) => void,
): void {
  let pendingChanges: LeaderChange[] = []
  const enqueue = (change: LeaderChange) => {
    pendingChanges.push(change)
    if (pendingChanges.length <= MAX_SINGLE_CHANGES) report([change])
    if (pendingChanges.length > 1) return
    clock.atEndOfTurn(() => {
      const changes = pendingChanges.slice(MAX_SINGLE_CHANGES)
      pendingChanges = []
      if (changes.length > 0) report(changes)
    })
  }
  raftManager.onEvent(({ regionId, event }) => {
    if (event.kind === 'removed') enqueue({ kind: 'region-removed', regionId, term: 0 })
    if (event.kind !== 'raft') return
    const kind = changeOf(event.event)
    if (kind !== undefined) enqueue({ kind, regionId, term: event.status.term })
  })
}

/** Maps a Raft event to a leader change, if it is one. Pre-votes are not: a store without a majority repeats them forever. */
function changeOf(event: RaftEvent): LeaderChange['kind'] | undefined {
  if (event.kind === 'votes-requested') return event.isPreVote ? undefined : 'election-started'
  return event.kind === 'elected' || event.kind === 'stepped-down' ? event.kind : undefined
}
