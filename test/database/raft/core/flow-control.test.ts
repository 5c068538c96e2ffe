import { describe, expect, it } from 'vitest'
import {
  aCandidate,
  ack,
  aFollower,
  aLeader,
  aNewLeader,
  batchesTo,
  changeOf,
  heartbeat,
  heartbeatReply,
  logOf,
  oneTo,
  rejection,
  viewOfSecond,
  votersOf,
} from './support/examples'
import type { TestMember, TestMemberOptions } from './support/test-member'

/** Proposes one command after the other, and returns the batches that member 2 is sent. */
function proposeEach(leader: TestMember, ...commands: string[]): number[][] {
  return commands.flatMap((command) => {
    leader.propose(command)
    return batchesTo(2, leader.run())
  })
}

/** With five voters, the replies of member 2 commit nothing. */
const leaderOfFive = (options: TestMemberOptions = {}) => aLeader({ membership: votersOf(oneTo(5)), ...options })

describe('the pipeline to a follower', () => {
  it('holds a limited number of requests, and sends the waiting entries together when one is answered', () => {
    const leader = leaderOfFive({ maxInflightMessages: 2 })
    expect(proposeEach(leader, 'a', 'b', 'c', 'd')).toEqual([[2], [3]])
    expect(batchesTo(2, leader.handle(ack(2)))).toEqual([[4, 5]])
    expect(proposeEach(leader, 'e')).toEqual([])
  })

  it('takes no more requests once it holds the most bytes', () => {
    const leader = leaderOfFive({ maxInflightBytes: 5 })
    expect(proposeEach(leader, 'abc', 'de', 'too long')).toEqual([[2], [3]])
    expect(batchesTo(2, leader.handle(ack(2)))).toEqual([[4]])
    expect(viewOfSecond(leader).inflightBytes).toBe(10)
    leader.handle(ack(4))
    expect(viewOfSecond(leader).inflightBytes).toBe(0)
  })

  it.each([
    [0, [[2], [3], [4]]],
    [65, [[2], [3], [4]]],
    [66, [[2, 3], [4]]],
  ])('splits entries of 33 bytes at a limit of %i into %j', (maxMessageBytes, batches) => {
    const leader = aLeader({ maxMessageBytes })
    leader.propose('a', 'b', 'c')
    expect(batchesTo(2, leader.run())).toEqual(batches)
  })

  it('is not disturbed by repeated, overtaken or impossible replies', () => {
    const leader = leaderOfFive()
    proposeEach(leader, 'a', 'b', 'c')
    expect(leader.handle(ack(3), ack(3), ack(2), rejection(3), rejection(5))).toEqual([])
    expect(viewOfSecond(leader)).toMatchObject({ matchIndex: 3, nextIndex: 5, isPipelined: true, inflightBytes: 1 })
  })

  it('is sent again once after a loss, without the acknowledged entries', () => {
    const leader = leaderOfFive()
    proposeEach(leader, 'a', 'b', 'c')
    expect(batchesTo(2, leader.handle(rejection(2, { retryIndex: 1 })))).toEqual([[2, 3, 4]])
    expect(leader.handle(rejection(3, { retryIndex: 1 }))).toEqual([])
  })

  it('is checked once with an empty request if a heartbeat is answered without progress', () => {
    const leader = leaderOfFive({ maxInflightMessages: 1 })
    proposeEach(leader, 'a', 'b')
    leader.tick().run()
    expect(leader.handle(ack(1), heartbeatReply(1))).toMatchObject([{ prevLogIndex: 2, entries: [] }])
    expect(leader.handle(heartbeatReply(1))).toEqual([])
    expect(batchesTo(2, leader.handle(rejection(2)))).toEqual([[2, 3]])
  })

  it('is not checked if it has made progress, or was empty at the heartbeat', () => {
    const leader = leaderOfFive().tick()
    proposeEach(leader, 'a', 'b')
    expect(leader.handle(heartbeatReply(1))).toEqual([])
    leader.tick().run()
    expect(leader.handle(ack(2), heartbeatReply(2))).toEqual([])
  })

  it('brings a new commit index with the waiting entries, and not separately', () => {
    const leader = aLeader({ maxInflightMessages: 1 })
    proposeEach(leader, 'a', 'b')
    expect(batchesTo(2, leader.handle(ack(2, { from: 3 })))).toEqual([])
    expect(leader.handle(ack(2))).toMatchObject([{ to: 2, leaderCommit: 2 }])
  })
})

describe("the search for a follower's last matching entry", () => {
  const term = 2
  const searching = (options: TestMemberOptions = {}) => aNewLeader({ entries: logOf([1, 1, 1, 1]), ...options })

  it('has one request in flight, and repeats only its consistency check when a heartbeat is answered', () => {
    const leader = searching()
    expect(proposeEach(leader, 'a')).toEqual([])
    expect(viewOfSecond(leader)).toMatchObject({ nextIndex: 5, matchIndex: 0, isPipelined: false })
    expect(batchesTo(2, leader.tick().run())).toEqual([])
    expect(leader.handle(heartbeatReply(1, { term }))).toMatchObject([{ prevLogIndex: 4, entries: [] }])
    expect(batchesTo(2, leader.handle(ack(4, { term })))).toEqual([[5, 6]])
  })

  it('goes back at least one entry, and ignores replies that bring nothing new', () => {
    const leader = searching().tick()
    expect(batchesTo(2, leader.handle(rejection(4, { term, retryIndex: 50 })))).toEqual([[4, 5]])
    expect(leader.handle(rejection(4, { term }), ack(0, { term }), heartbeatReply(1, { term }))).toEqual([])
  })

  it('goes back even if the reply to a heartbeat always arrives just before the failure', () => {
    const leader = searching()
    leader.tick().run()
    expect(batchesTo(2, leader.handle(heartbeatReply(1, { term }), rejection(4, { term })))).toEqual([[4, 5]])
  })

  it('ends when its request succeeds, and not with an older acknowledgement', () => {
    const leader = searching({ maxMessageBytes: 0 })
    expect(batchesTo(2, leader.handle(rejection(4, { term, retryIndex: 2 })))).toEqual([[2]])
    expect(leader.handle(ack(1, { term }))).toEqual([])
    expect(batchesTo(2, leader.handle(ack(2, { term })))).toEqual([[3], [4], [5]])
  })

  it('passes on the commit index if the follower turns out to have more than it was sent', () => {
    const leader = searching({ maxMessageBytes: 0 })
    leader.handle(ack(5, { from: 3, term }), rejection(4, { term }))
    expect(leader.handle(ack(5, { term }))).toMatchObject([{ to: 2, prevLogIndex: 5, leaderCommit: 5 }])
  })

  it('waits for applied entries to be loaded, and limits their size, too', () => {
    const leader = searching({ hardState: { commit: 4 }, maxMessageBytes: 70 })
    leader.disk.isLoading = true
    expect(leader.handle(rejection(4, { term, retryIndex: 1 }))).toEqual([])
    leader.disk.isLoading = false
    expect(batchesTo(2, leader.run())).toEqual([[1, 2]])
  })
})

describe('a request to apply', () => {
  it.each([
    [70, 2],
    [0, 1],
    [Infinity, 4096],
  ])('is alone in flight, and at a limit of %d bytes has %i entries', (maxApplyingBytes, count) => {
    const { core } = aFollower({ entries: logOf(oneTo(5000).fill(1)), hardState: { commit: 5000 }, maxApplyingBytes })
    const request = core.takeWork()!.apply!
    expect([request.entries.length, core.takeWork()]).toEqual([count, undefined])
    core.applied(request)
    expect(core.takeWork()?.apply?.entries[0]?.index).toBe(count + 1)
  })
})

describe('a proposal', () => {
  it('is refused by all but the leader', () => {
    const follower = aFollower()
    follower.handle(heartbeat())
    for (const member of [follower, aFollower(), aCandidate(), aCandidate({ preVote: true })]) {
      expect(member.propose('a')).toBe('NOT_LEADER')
      expect(member.core.proposeMembershipChange(changeOf({ 4: 'voter' }))).toBe('NOT_LEADER')
      expect(member.run()).toEqual([])
    }
  })

  it('is refused as a whole if too many bytes would wait to be applied, unless it is the only one', () => {
    const leader = aLeader({ maxUnappliedBytes: 4 })
    leader.propose('ab')
    expect(leader.propose('c', 'de')).toBe('UNCOMMITTED_LIMIT')
    expect(leader.propose('c', 'd')).toEqual({ index: 3, term: 1 })
    leader.handle(ack(4))
    expect(leader.propose('too long')).toEqual({ index: 5, term: 1 })
    expect(leader.propose('e')).toBe('UNCOMMITTED_LIMIT')
    expect(leader.core.proposeMembershipChange(changeOf({ 3: 'removed' }))).toEqual({ index: 6, term: 1 })
  })
})
