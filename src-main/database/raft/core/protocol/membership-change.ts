import { describeConfiguration, describeId } from '../describe'
import { changeMembership, restoreMembership } from '../membership'
import type { ConfChange } from '../model/conf-change'
import type { ConfState } from '../model/conf-state'
import { NO_NODE } from '../model/node-id'
import { isVoter, confStateOf } from '../tracker/progress-tracker'
import type { Membership } from '../tracker/progress-tracker'
import type { RaftState } from './raft-state'
import { broadcastAppend, broadcastMissingEntries, maybeCommit } from './replication'
import { abortLeaderTransfer, becomeFollower } from './raft-state'

/**
 * Applies a committed membership change. It takes effect when applied, not when logged. Skips a change that the
 * current membership already includes, because a snapshot can be installed while older entries wait to be applied.
 *
 * @param index of the change in the log
 * @returns the new membership, or undefined if the change was skipped
 * @throws RaftError CONF_CHANGE_REFUSED, without any change, if it is not allowed in the current configuration
 */
export function applyConfChange(raft: RaftState, change: ConfChange, index: number): ConfState | undefined {
  if (index <= raft.configurationIndex) return undefined
  const membership = changeMembership(raft.tracker, change, raft.log.lastIndex(), raft.config)
  raft.configurationIndex = index
  return switchMembership(raft, membership)
}

/** @param index the last entry included. @throws RaftError INVALID_CONF_STATE, without any change */
export function restoreConfState(raft: RaftState, confState: ConfState, index: number): void {
  const membership = restoreMembership(confState, raft.log.lastIndex(), raft.config)
  raft.configurationIndex = index
  switchMembership(raft, membership)
}

function switchMembership(raft: RaftState, membership: Membership): ConfState {
  const { tracker } = raft
  tracker.replace(membership)
  const { configuration } = tracker
  raft.logger.info(`${describeId(raft.id)} switched to configuration ${describeConfiguration(configuration)}`)
  const confState = confStateOf(configuration)

  const own = tracker.get(raft.id)
  raft.isLearner = own?.isLearner ?? false
  if (raft.role !== 'StateLeader') return confState
  if (own === undefined || own.isLearner) {
    if (raft.config.stepDownOnRemoval) becomeFollower(raft, raft.term, NO_NODE)
    return confState
  }
  // With fewer voters, more entries may be committed. New members should not have to wait for a heartbeat.
  if (maybeCommit(raft)) broadcastAppend(raft)
  else broadcastMissingEntries(raft)
  if (raft.leadTransferee !== NO_NODE && !isVoter(configuration, raft.leadTransferee)) abortLeaderTransfer(raft)
  return confState
}
