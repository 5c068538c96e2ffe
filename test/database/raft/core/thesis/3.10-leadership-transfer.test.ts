import { describe, expect, it } from 'vitest'
import { ack, aFollower, aLeader, aNewLeader, changeOf, timeoutNow, votersOf } from '../support/examples'
import { TestGroup } from '../support/test-group'

describe('thesis 3.10: a leadership transfer', () => {
  it('needs no tick and no pre-vote, and overrides the promises of the voters', () => {
    const group = new TestGroup(3, { preVote: true, checkQuorum: true, leaseMs: 800 }).elect(1)
    group.tick()
    group.at(1).core.transferLeadership(3)
    group.settle()
    expect(group.leaders).toEqual([3])
    expect(group.sent.filter(({ type, from }) => type === 'PreVote' && from === 3)).toEqual([])
  })

  it('asks the target once, when it has the whole log', () => {
    const leader = aNewLeader()
    leader.core.transferLeadership(2)
    expect(leader.run()).toEqual([])
    expect(leader.handle(ack(1))).toContainEqual(timeoutNow({ from: 1, to: 2 }))
    expect(leader.handle(ack(1))).toEqual([])
  })

  it('asks again with each heartbeat, because a target that was just promoted cannot campaign yet', () => {
    const group = new TestGroup(3, { membership: votersOf([1, 2], { learners: [3] }) }).elect(1)
    group.at(3).isApplyPaused = true
    group.at(1).core.proposeMembershipChange(changeOf({ 3: 'voter' }))
    group.settle()
    group.at(1).core.transferLeadership(3)
    group.settle()
    expect(group.leaders).toEqual([1])
    group.at(3).resume()
    group.tick()
    expect(group.leaders).toEqual([3])
  })

  it('blocks proposals for one election timeout, even if it is requested again', () => {
    const leader = aLeader()
    leader.core.transferLeadership(2)
    leader.tick(9).core.transferLeadership(2)
    expect(leader.propose('a')).toBe('TRANSFER_IN_PROGRESS')
    expect(leader.core.proposeMembershipChange(changeOf({ 4: 'learner' }))).toBe('TRANSFER_IN_PROGRESS')
    expect(leader.tick().propose('a')).toEqual({ index: 2, term: 1 })
    expect(leader.rareCases).toEqual(['transfer-timed-out'])
  })

  it('ends after an election timeout if the target was asked to campaign but does not', () => {
    const group = new TestGroup(3).elect(1)
    group.loses = ({ type }) => type === 'TimeoutNow'
    group.at(1).core.transferLeadership(2)
    group.tick(10)
    expect(group.at(1).propose('a')).toEqual({ index: 2, term: 1 })
  })

  it('replaces a transfer to another target', () => {
    const leader = aLeader()
    leader.core.transferLeadership(2)
    leader.core.transferLeadership(3)
    expect(leader.run()).toEqual([timeoutNow({ from: 1, to: 3 })])
  })

  it.each([
    ['the leader', 1],
    ['a learner', 3],
    ['a stranger', 4],
    ['an impossible id', NaN],
  ])('to %s has no effect', (_name, target) => {
    const leader = aLeader({ membership: votersOf([1, 2], { learners: [3] }) })
    leader.core.transferLeadership(target)
    expect([leader.run(), leader.core.status().transferTarget]).toEqual([[], 0])
  })

  it.each(['removed', 'learner'] as const)('ends when its target becomes %s', (becomes) => {
    const leader = aLeader()
    leader.core.proposeMembershipChange(changeOf({ 3: becomes }))
    leader.core.transferLeadership(3)
    expect(leader.core.status().transferTarget).toBe(3)
    leader.handle(ack(2))
    expect(leader.core.status().transferTarget).toBe(0)
  })

  it('cannot be started by a follower', () => {
    const member = aFollower()
    member.core.transferLeadership(2)
    expect(member.run()).toEqual([])
  })

  it('is ignored by a target that may not campaign', () => {
    const learner = aFollower({ membership: votersOf([2, 3], { learners: [1] }) })
    expect(learner.handle(timeoutNow())).toEqual([])
  })
})
