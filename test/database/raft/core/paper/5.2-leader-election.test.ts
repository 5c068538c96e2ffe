import { describe, expect, it } from 'vitest'
import {
  aCandidate,
  aFollower,
  aLeader,
  appendEntries,
  heartbeat,
  heartbeatReply,
  installSnapshot,
  logOf,
  oneTo,
  requestVote,
  snapshotAt,
  voteReply,
  votersOf,
} from '../support/examples'
import { TestMember } from '../support/test-member'

describe('§5.2: a follower', () => {
  it('starts without a leader and without work', () => {
    const { core } = aFollower()
    expect(core.status()).toMatchObject({ role: 'follower', term: 0, vote: 0, leader: 0 })
    expect(core.takeWork()).toBeUndefined()
  })

  it('campaigns after each election timeout, and draws a new timeout each time', () => {
    const draws: number[] = []
    const member = aFollower({ randomBelow: (limit) => draws.push(limit) % limit })
    for (const term of oneTo(12)) {
      const timeout = 10 + (draws.length % 10)
      expect(member.core.ticksUntilElection).toBe(timeout)
      expect(member.tick(timeout - 1).run()).toEqual([])
      expect(member.tick().run()).toEqual([2, 3].map((to) => requestVote({ from: 1, to, term })))
      expect(member.disk.hardState).toMatchObject({ term, vote: 1 })
    }
    expect(draws.length).toBeGreaterThan(12)
    expect(new Set(draws)).toEqual(new Set([10]))
  })

  it('reports only the tick of its timeout as one that brings work', () => {
    const { core } = aFollower()
    expect(oneTo(12).filter((number) => core.tick({ number, nowMs: 0, mayQuiesce: false }))).toEqual([10])
  })

  it.each([heartbeat(), appendEntries({ prevLogIndex: 5 }), installSnapshot(snapshotAt(5)), requestVote()])(
    'restarts its timer for $type',
    (message) => {
      const member = aFollower().tick(7)
      member.handle(message)
      expect(member.core.ticksUntilElection).toBe(10)
    },
  )

  it('does not restart its timer for a candidate that it refuses', () => {
    const member = aFollower({ entries: logOf([1]) }).tick(7)
    member.handle(requestVote({ term: 2 }))
    expect(member.core.ticksUntilElection).toBe(3)
  })

  it('stays with the first candidate of a term, even after a restart', () => {
    const member = aFollower({ hardState: { term: 1 } })
    expect(member.handle(requestVote({ from: 3 }))).toMatchObject([{ to: 3, voteGranted: true }])
    member.restart()
    expect(member.handle(requestVote())).toMatchObject([{ to: 2, voteGranted: false }])
    expect(member.handle(requestVote({ from: 3 }))).toMatchObject([{ to: 3, voteGranted: true }])
    expect(member.handle(requestVote({ term: 2 }))).toMatchObject([{ to: 2, voteGranted: true }])
  })
})

describe('§5.2: a candidate', () => {
  it.each(oneTo(7))('leads as soon as more than half of %i voters have voted for it', (size) => {
    const member = aCandidate({ membership: votersOf(oneTo(size)) })
    for (const from of oneTo(size)) {
      if (from > 1) member.handle(voteReply({ from }))
      expect(member.core.role).toBe(from > size / 2 ? 'leader' : 'candidate')
    }
  })

  it.each([2, 3, 4, 7])('gives up as soon as half of %i voters have refused', (size) => {
    const member = aCandidate({ membership: votersOf(oneTo(size)) })
    for (const refusals of oneTo(size - 1)) {
      member.handle(voteReply({ from: refusals + 1, voteGranted: false }))
      expect(member.core.role).toBe(refusals >= size / 2 ? 'follower' : 'candidate')
    }
  })

  it('counts a vote once, and keeps it if a refusal follows', () => {
    const member = aCandidate({ membership: votersOf(oneTo(5)) })
    member.handle(voteReply(), voteReply(), voteReply({ voteGranted: false }))
    expect(member.core.status().votes).toEqual([1, 2].map((voter) => ({ voter, isGranted: true })))
  })

  it('counts a vote that follows the refusal of its delayed earlier request', () => {
    const member = aFollower()
    const [delayed] = member.tick(10).run()
    const [current] = member.tick(10).run()
    const replies = new TestMember(2, { hardState: { term: 2 } }).handle(delayed!, current!)
    expect(replies).toMatchObject([
      { term: 2, voteGranted: false },
      { term: 2, voteGranted: true },
    ])
    member.handle(...replies)
    expect(member.core.role).toBe('leader')
  })

  it('gets a full timeout if it campaigns early', () => {
    const { core } = aFollower().tick(7)
    core.campaign()
    expect(core.ticksUntilElection).toBe(10)
  })

  it('follows the winner of its term, and keeps its own vote', () => {
    const member = aCandidate()
    member.handle(appendEntries({ from: 3 }))
    expect(member.core.status()).toMatchObject({ role: 'follower', term: 1, leader: 3, vote: 1 })
  })
})

describe('§5.2: a leader', () => {
  it('sends numbered heartbeats at the same ticks, whenever it was elected', () => {
    const leader = aLeader({ heartbeatTicks: 3 })
    const sent = [5, 6, 7, 8, 9].map((number) => {
      expect(leader.core.tick({ number, nowMs: 0, mayQuiesce: false })).toBe(true)
      return leader.run()
    })
    const beats = (round: number) => [2, 3].map((to) => heartbeat({ from: 1, to, round, leaderCommit: 1 }))
    expect(sent).toEqual([[], beats(1), [], [], beats(2)])
  })

  it('never campaigns', () => {
    const { core } = aLeader().tick(50)
    core.campaign()
    expect([core.role, core.term, core.ticksUntilElection]).toEqual(['leader', 1, Infinity])
    expect(core.status().waitedTicks).toBe(0)
  })

  it('waits for a full timeout after it steps down', () => {
    const member = aLeader().tick(50)
    member.handle(heartbeatReply(0, { term: 2 }))
    expect(member.core.ticksUntilElection).toBe(10)
  })
})
