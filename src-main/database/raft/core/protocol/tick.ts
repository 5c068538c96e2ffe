import { NO_NODE } from '../model/node-id'
import { startElection } from './election'
import { checkQuorum } from './leader'
import type { RaftState } from './raft-state'
import { isPromotable, abortLeaderTransfer } from './raft-state'
import type { SendHeartbeat } from './replication'
import { broadcastHeartbeat } from './replication'
import { isIdle, sleepIfAllDo } from './sleep'
import { leaveJointIfDue } from './storage-messages'

/** Advances time by one tick; see {@link RawNode.tick} for the parameters. */
export function tick(raft: RaftState, tickNumber: number | undefined, sendPlain: SendHeartbeat | undefined): void {
  raft.tickCount += 1
  if (raft.config.leaseMs === undefined) raft.leaseTime += 1
  raft.electionElapsed += 1
  if (raft.role === 'StateLeader') tickLeader(raft, tickNumber, sendPlain)
  else if (raft.electionElapsed >= raft.randomizedElectionTimeout && isPromotable(raft)) {
    raft.config.onEvent({ kind: 'election-timeout' })
    raft.electionElapsed = 0
    startElection(raft)
  }
}

function tickLeader(raft: RaftState, tickNumber: number | undefined, sendPlain: SendHeartbeat | undefined): void {
  raft.heartbeatElapsed += 1
  if (raft.electionElapsed >= raft.config.electionTicks) {
    raft.electionElapsed = 0
    if (raft.config.checkQuorum) checkQuorum(raft)
    // The transfer of leadership took too long.
    if (raft.leadTransferee !== NO_NODE) {
      raft.config.markCovered('a transfer of the leadership takes too long')
      abortLeaderTransfer(raft)
      leaveJointIfDue(raft)
    }
  }
  // The check may have made this node a follower.
  if (raft.role !== 'StateLeader') return
  const { heartbeatTicks } = raft.config
  if (tickNumber === undefined ? raft.heartbeatElapsed >= heartbeatTicks : tickNumber % heartbeatTicks === 0) {
    raft.heartbeatElapsed = 0
    raft.idleHeartbeats += 1
    const maySleep = sendPlain !== undefined && isIdle(raft)
    broadcastHeartbeat(raft, undefined, sendPlain, maySleep)
    // A single member needs no agreement.
    if (maySleep) sleepIfAllDo(raft)
  }
}
