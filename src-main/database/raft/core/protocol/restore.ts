import type { ResolvedConfig } from '../config'
import { describeId } from '../describe'
import { violated } from '../errors'
import { isEmptyHardState } from '../log/storage'
import { NO_NODE } from '../model/node-id'
import { voterIds } from '../tracker/progress-tracker'
import { promiseLease } from './lease'
import { restoreConfState } from './membership-change'
import type { RaftState } from './raft-state'
import { newRaftState, becomeFollower, send } from './raft-state'
import type { Message } from '../model/message'
import { draftMessage } from '../model/message'
import type { Snapshot } from '../model/snapshot'
import { EMPTY_SNAPSHOT } from '../model/snapshot'

/** @throws RaftError INVALID_CONF_STATE, or RaftInvariantError if hard state or applied index do not fit the log */
export function startRaft(config: ResolvedConfig): RaftState {
  const { hardState, confState } = config.storage.initialState()
  const raft = newRaftState(config)
  const { log, logger } = raft
  const self = describeId(raft.id)
  const last = log.lastEntryId()
  restoreConfState(raft, confState, Math.max(config.appliedIndex, log.appliedIndex))
  if (!isEmptyHardState(hardState)) {
    raft.term = hardState.term
    raft.vote = hardState.vote
    // It may have promised a lease before the restart, so assume that it has.
    if (config.readMode === 'lease' && config.mayOweLease) promiseLease(raft)
  }
  restoreCommitted(raft, hardState.commit)
  if (config.appliedIndex > 0) log.appliedTo(config.appliedIndex, 0)
  becomeFollower(raft, raft.term, NO_NODE)
  const peers = voterIds(raft.tracker.configuration).map(describeId).join(',')
  logger.info(
    `newRaft ${self} [peers: [${peers}], term: ${raft.term}, commit: ${log.committedIndex}, applied: ${log.appliedIndex}, ` +
      `lastindex: ${last.index}, lastterm: ${last.term}]`,
  )
  return raft
}

/** Removed and applied entries are committed. A commit index after the end means that entries were lost. */
function restoreCommitted(raft: RaftState, stored: number): void {
  const { log, config } = raft
  const last = log.lastIndex()
  const committed = Math.max(stored, log.committedIndex, config.appliedIndex)
  if (committed > last) {
    violated(
      raft.logger,
      `${describeId(raft.id)} state.commit ${committed} is out of range [${log.committedIndex}, ${last}]`,
    )
  }
  log.commitTo(committed)
}

export function handleSnapshot(raft: RaftState, message: Message): void {
  const snapshot = message.snapshot ?? EMPTY_SNAPSHOT
  const restored = restore(raft, snapshot)
  raft.logger.info(
    `${describeId(raft.id)} [commit: ${raft.log.committedIndex}] ${restored ? 'restored' : 'ignored'} ` +
      `snapshot [index: ${snapshot.index}, term: ${snapshot.term}]`,
  )
  const response = draftMessage('MsgAppResp', message.from)
  response.index = restored ? raft.log.lastIndex() : raft.log.committedIndex
  send(raft, response)
}

/** Replaces log and membership with the snapshot. @returns false if this node does not need it */
function restore(raft: RaftState, snapshot: Snapshot): boolean {
  const { log, logger } = raft
  const self = describeId(raft.id)
  const { confState, index, term } = snapshot
  if (index <= log.committedIndex) return false
  if (raft.role !== 'StateFollower') {
    // Should never happen. If it does, moving to another term limits the damage.
    logger.warning(`${self} attempted to restore snapshot as leader; should never happen`)
    becomeFollower(raft, raft.term + 1, NO_NODE)
    return false
  }
  const members = [confState.voters, confState.learners, confState.votersOutgoing]
  if (!members.some((ids) => ids.includes(raft.id))) {
    logger.warning(
      `${self} attempted to restore snapshot but it is not in the ConfState ${protobufText(confState)}; ` +
        'should never happen',
    )
    return false
  }
  const describeEnd = () => {
    const last = log.lastEntryId()
    return `${self} [commit: ${log.committedIndex}, lastindex: ${last.index}, lastterm: ${last.term}]`
  }
  if (log.matchTerm({ index, term })) {
    // The log already has these entries; the only news is that they are committed.
    logger.info(`${describeEnd()} fast-forwarded commit to snapshot [index: ${index}, term: ${term}]`)
    log.commitTo(index)
    return false
  }
  log.restore(snapshot)
  restoreConfState(raft, confState, index)
  logger.info(`${describeEnd()} restored snapshot [index: ${index}, term: ${term}]`)
  return true
}

function protobufText({ voters, learners, votersOutgoing, learnersNext, autoLeave }: Snapshot['confState']): string {
  const fields = { voters, learners, voters_outgoing: votersOutgoing, learners_next: learnersNext }
  const ids = Object.entries(fields).flatMap(([name, list]) => list.map((id) => `${name}:${id}`))
  return [...ids, `auto_leave:${autoLeave}`].join(' ')
}
