import { describe, expect, it } from 'vitest'
import {
  ack,
  aFollower,
  aLeader,
  changeOf,
  heartbeat,
  heartbeatReply,
  requestVote,
  votersOf,
} from '../support/examples'

const checkQuorum = true

describe('thesis 6.2: with the check of the quorum', () => {
  it('a leader steps down when no majority has answered for its own election timeout', () => {
    const leader = aLeader({ checkQuorum, randomBelow: () => 4, membership: votersOf([1, 3], { learners: [2] }) })
    leader.tick(13).handle(heartbeatReply(13))
    expect(leader.core.role).toBe('leader')
    expect(leader.tick().core.status()).toMatchObject({ role: 'follower', term: 1, leader: 0 })
    expect(leader.events.at(-1)).toEqual({ kind: 'stepped-down', reason: 'no-quorum' })
  })

  it.each([heartbeatReply(1), ack(1)])('a leader stays while a majority sends $type', (reply) => {
    const leader = aLeader({ checkQuorum })
    for (let count = 0; count < 5; count++) leader.tick(9).handle(reply)
    expect(leader.core.role).toBe('leader')
  })

  it('a new voter gets a full timeout for its first reply', () => {
    const leader = aLeader({ checkQuorum, membership: votersOf([1]) }).tick(9)
    leader.core.proposeMembershipChange(changeOf({ 2: 'voter' }))
    leader.run()
    expect([leader.tick(9).core.role, leader.tick().core.role]).toEqual(['leader', 'follower'])
  })

  it.each(['RequestVote', 'PreVote'] as const)('a follower ignores %s for the shortest election timeout', (type) => {
    const member = aFollower({ checkQuorum, randomBelow: () => 5 })
    const request = requestVote({ type, from: 3, term: 2 })
    member.handle(heartbeat())
    expect([member.tick(9).handle(request), member.core.term]).toEqual([[], 1])
    expect(member.events).toMatchObject([{ kind: 'vote-refused', reason: 'has-leader' }])
    expect(member.tick().handle(request)).toMatchObject([{ voteGranted: true }])
  })

  it('a leader ignores candidates, unlike one without the check', () => {
    expect(aLeader({ checkQuorum }).handle(requestVote({ term: 2 }))).toEqual([])
    expect(aLeader().handle(requestVote({ term: 2 }))).toMatchObject([{ term: 2 }])
  })

  it('a follower still shows its term to an outdated candidate', () => {
    const member = aFollower({ checkQuorum })
    member.handle(heartbeat({ term: 4 }))
    expect(member.handle(requestVote({ from: 3 }))).toMatchObject([{ term: 4, voteGranted: false }])
  })
})
