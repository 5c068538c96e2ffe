import { describe, expect, it } from 'vitest'
import { aCandidate, aFollower, requestVote, voteReply, votersOf } from '../support/examples'
import { TestGroup } from '../support/test-group'

const IN_TERM_FOUR = { preVote: true, hardState: { term: 4, vote: 3 } }

describe('thesis 9.6: a pre-vote', () => {
  it('keeps a member that returns from a partition from deposing the leader', () => {
    const group = new TestGroup(3, { preVote: true, checkQuorum: true }).elect(1)
    group.partition(3)
    group.tick(50)
    expect(group.at(3).core.role).toBe('pre-candidate')
    group.reconnect()
    group.at(3).core.campaign()
    group.tick(20)
    for (const { core } of group.members) expect([core.term, core.leader]).toEqual([1, 1])
  })

  it('raises the term only when it is won', () => {
    const member = aFollower(IN_TERM_FOUR)
    expect(member.tick(10).run()).toMatchObject([2, 3].map((to) => ({ type: 'PreVote', to, term: 4 })))
    expect(member.disk.hardState).toMatchObject(IN_TERM_FOUR.hardState)
    expect(member.handle(voteReply({ type: 'PreVoteReply', term: 4 }))).toEqual(
      [2, 3].map((to) => requestVote({ from: 1, to, term: 5 })),
    )
  })

  it("changes neither the voter's vote nor its timer, and can be granted to several members", () => {
    const member = aFollower(IN_TERM_FOUR).tick(5)
    const before = member.core.status()
    for (const from of [2, 3]) {
      expect(member.handle(requestVote({ type: 'PreVote', from, term: 4 }))).toEqual([
        voteReply({ type: 'PreVoteReply', from: 1, to: from, term: 4 }),
      ])
    }
    expect(member.core.status()).toEqual(before)
  })

  it('of an earlier term is refused in the current one', () => {
    expect(aFollower(IN_TERM_FOUR).handle(requestVote({ type: 'PreVote', term: 3 }))).toMatchObject([
      { term: 4, voteGranted: false },
    ])
  })

  it('does not count as a vote, nor a vote as a pre-vote', () => {
    const candidate = aCandidate()
    const preCandidate = aCandidate(IN_TERM_FOUR)
    candidate.handle(voteReply({ type: 'PreVoteReply' }))
    preCandidate.handle(voteReply({ term: 4 }))
    expect([candidate.core.role, preCandidate.core.role]).toEqual(['candidate', 'pre-candidate'])
  })

  it('is won at once by the only voter', () => {
    expect(aCandidate({ preVote: true, membership: votersOf([1]) }).core.role).toBe('leader')
  })
})
