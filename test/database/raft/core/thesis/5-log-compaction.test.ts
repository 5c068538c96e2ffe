import { describe, expect, it } from 'vitest'
import type { Message } from '#database/raft/core/model/message'
import {
  ack,
  aFollower,
  aLeader,
  aNewLeader,
  appendEntries,
  batchesTo,
  changeEntry,
  errorCodeOf,
  heartbeat,
  heartbeatReply,
  installSnapshot,
  logOf,
  rejection,
  snapshotAt,
  viewOfSecond,
  votersOf,
} from '../support/examples'
import { TestGroup } from '../support/test-group'
import { TestMember } from '../support/test-member'

/** Member 1 leads term 2. Its log is compacted up to entry 5, and it has just sent entry 6. */
const compactedLeader = () => aNewLeader({ snapshot: snapshotAt(5) })
const LACKS_ALL = rejection(5, { term: 2, retryIndex: 1 })
const SNAPSHOT = installSnapshot(snapshotAt(5), { from: 1, to: 2, term: 2 })

function answerHeartbeat(leader: TestMember): Message[] {
  const { round, term } = leader
    .tick()
    .run()
    .find((message) => message.type === 'Heartbeat')!
  return leader.handle(heartbeatReply(round, { term }))
}

describe('thesis 5: a leader with a compacted log', () => {
  it.each([
    [2, 0],
    [1, 1],
  ])('that has kept %i of 2 missed entries sends %i snapshots', (keep, snapshots) => {
    const group = new TestGroup(3).elect(1)
    group.partition(3)
    group.propose(1, 'a', 'b')
    group.at(1).compact(keep)
    group.reconnect()
    group.tick()
    group.propose(1, 'c')
    expect(group.at(3).commands).toEqual(['a', 'b', 'c'])
    expect(group.sent.filter(({ type }) => type === 'InstallSnapshot')).toHaveLength(snapshots)
  })

  it('sends only heartbeats during a snapshot, even if old replies arrive, and then the remaining entries', () => {
    const leader = compactedLeader()
    expect(leader.handle(LACKS_ALL)).toEqual([SNAPSHOT])
    leader.propose('a')
    expect([...leader.handle(LACKS_ALL, ack(2, { term: 2 })), ...answerHeartbeat(leader)]).toEqual([])
    expect(viewOfSecond(leader)).toMatchObject({ isReceivingSnapshot: true, matchIndex: 2, nextIndex: 3 })
    expect(batchesTo(2, leader.handle(ack(5, { term: 2 })))).toEqual([[6, 7]])
    expect(viewOfSecond(leader).isReceivingSnapshot).toBe(false)
    expect(leader.rareCases).toEqual(['consistency-check-failed', 'snapshot-needed', 'resumed-after-snapshot'])
  })

  it('repeats a lost snapshot, but only after a heartbeat and a failed consistency check', () => {
    const leader = compactedLeader()
    leader.handle(LACKS_ALL)
    leader.core.snapshotEnded(2)
    expect(leader.run()).toEqual([])
    expect(answerHeartbeat(leader)).toMatchObject([{ type: 'AppendEntries', prevLogIndex: 5 }])
    expect(leader.handle(LACKS_ALL)).toEqual([SNAPSHOT])
  })

  it('sends no second snapshot if only the reply was lost', () => {
    const leader = compactedLeader()
    const follower = new TestMember(2)
    follower.handle(...leader.handle(LACKS_ALL))
    leader.core.snapshotEnded(2)
    expect(follower.handle(...answerHeartbeat(leader))).toEqual([ack(5, { term: 2 })])
    expect(leader.handle(ack(5, { term: 2 }))).toMatchObject([{ type: 'AppendEntries', prevLogIndex: 5 }])
  })

  it('waits until the snapshot is ready, and until a silent follower answers again', () => {
    const leader = compactedLeader()
    leader.disk.isLoading = true
    expect(leader.handle(LACKS_ALL)).toEqual([])
    leader.tick(10).run()
    leader.disk.isLoading = false
    expect(leader.run()).toEqual([])
    expect(answerHeartbeat(leader)).toEqual([SNAPSHOT])
  })

  it('does not go back before a late acknowledgement of compacted entries', () => {
    const leader = aNewLeader()
    leader.propose('a', 'b')
    leader.handle(ack(1, { from: 3 }))
    leader.handle(ack(3, { from: 3 }))
    expect(answerHeartbeat(leader)).toMatchObject([{ prevLogIndex: 0 }])
    leader.compact()
    expect(leader.handle(ack(1))).toMatchObject([{ type: 'InstallSnapshot' }])
    expect(viewOfSecond(leader)).toMatchObject({ matchIndex: 1, nextIndex: 2 })
  })

  it('leaves the pipeline if the next entries are compacted meanwhile', () => {
    const leader = aLeader({ maxInflightMessages: 2, maxMessageBytes: 0 })
    leader.propose('a', 'b', 'c')
    leader.handle(ack(4, { from: 3 }))
    leader.compact()
    expect(leader.handle(ack(3))).toMatchObject([{ type: 'InstallSnapshot', to: 2 }])
    leader.propose('d')
    expect(batchesTo(2, leader.run())).toEqual([])
  })

  it("stops if the driver's snapshot does not reach the entry that the follower needs", () => {
    const leader = compactedLeader()
    leader.state = snapshotAt(4)
    expect(errorCodeOf(() => leader.handle(rejection(5, { term: 2 })))).toBe('INVARIANT_VIOLATED')
  })
})

describe('thesis 5: a follower', () => {
  it('replaces a conflicting log and its membership with a snapshot', () => {
    const member = aFollower({ entries: logOf([1, 1, 1, 1]) })
    const snapshot = snapshotAt(3, 2, votersOf([2, 4], { oldVoters: [1, 2], learners: [1] }))
    member.core.receive(installSnapshot(snapshot, { term: 2 }))
    expect(member.core.status().log).toEqual({
      firstIndex: 4,
      lastIndex: 3,
      savedIndex: 0,
      committedIndex: 3,
      appliedIndex: 0,
    })
    expect(member.run()).toMatchObject([{ matchIndex: 3 }])
    expect([member.state, member.savedTerms, member.core.membership]).toEqual([snapshot, [], snapshot.membership])
  })

  it('keeps its log if that has the last entry of the snapshot', () => {
    const member = aFollower({ entries: logOf([1, 1, 1]) })
    expect(member.handle(installSnapshot(snapshotAt(2)))).toMatchObject([{ matchIndex: 2 }])
    expect([member.commands, member.savedTerms]).toEqual([
      ['1/1', '2/1'],
      [1, 1, 1],
    ])
  })

  it('answers an outdated snapshot with its commit index', () => {
    const member = aFollower({ snapshot: snapshotAt(8) })
    expect(member.handle(installSnapshot(snapshotAt(3)))).toMatchObject([{ matchIndex: 8 }])
  })

  it('accepts a request that begins among its compacted entries', () => {
    const member = aFollower({ snapshot: snapshotAt(3) })
    expect(member.handle(appendEntries({ entries: logOf([1, 1, 1, 1]) }))).toMatchObject([{ matchIndex: 4 }])
    expect(member.disk.entries).toEqual(logOf([1], 4))
  })

  it('still checks the term of its last compacted entry', () => {
    const request = appendEntries({ term: 2, prevLogIndex: 3, prevLogTerm: 2 })
    expect(aFollower({ snapshot: snapshotAt(3) }).core.receive(request)).toBe('LOGS_DIVERGED')
  })

  it('saves a snapshot together with all entries that arrive right after it', () => {
    const member = aFollower()
    const entries = logOf([1, 1, 1], 3)
    member.handle(installSnapshot(snapshotAt(2)), appendEntries({ prevLogIndex: 2, prevLogTerm: 1, entries }))
    expect(member.disk.entries).toEqual(entries)
  })

  it('does not acknowledge, apply or campaign until the snapshot is saved', () => {
    const member = aFollower({ hardState: { term: 1 } })
    member.isDiskPaused = true
    expect(member.handle(installSnapshot(snapshotAt(5)))).toEqual([])
    member.handle(appendEntries({ prevLogIndex: 5, prevLogTerm: 1, entries: logOf([1], 6), leaderCommit: 6 }))
    expect([member.tick(30).core.role, member.commands]).toEqual(['follower', []])
    expect(member.resume()).toMatchObject([{ matchIndex: 5 }, { matchIndex: 6 }])
    expect(member.commands).toEqual(['6/1'])
  })

  it('ignores a membership change that a snapshot has overtaken', () => {
    const member = aFollower({ entries: [changeEntry(1, 1, { 3: 'removed' })], hardState: { commit: 1 } })
    member.collectWork()
    member.handle(installSnapshot(snapshotAt(5)))
    expect([member.core.lastApplied, member.core.membership]).toEqual([5, votersOf([1, 2, 3])])
  })

  it('installs the later of two snapshots in flight, even if its term has ended', () => {
    const member = aFollower()
    member.isDiskPaused = true
    for (const message of [installSnapshot(snapshotAt(5)), installSnapshot(snapshotAt(9)), heartbeat({ term: 2 })])
      member.handle(message)
    member.resume()
    expect(member.core.status().log).toMatchObject({ firstIndex: 10, savedIndex: 9, appliedIndex: 9 })
  })
})
