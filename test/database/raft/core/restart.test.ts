import { describe, expect, it } from 'vitest'
import { aFollower, errorCodeOf, heartbeat, logOf, snapshotAt, votersOf } from './support/examples'
import { TestGroup } from './support/test-group'
import type { TestMember } from './support/test-member'

const LIKE_A_NODE = { preVote: true, checkQuorum: true }

describe('a restarted member', () => {
  it('follows with its stored state, saves nothing again, and applies the remaining committed entries', () => {
    const membership = votersOf([1, 4], { oldVoters: [1, 2], learners: [2] })
    const { core } = aFollower({
      snapshot: snapshotAt(4, 1, membership),
      entries: logOf([2, 2, 3], 5),
      hardState: { term: 7, vote: 2, commit: 6 },
    })
    expect(core.status()).toMatchObject({ role: 'follower', term: 7, vote: 2, leader: 0, membership })
    expect(core.status().log).toEqual({
      firstIndex: 5,
      lastIndex: 7,
      savedIndex: 7,
      committedIndex: 6,
      appliedIndex: 4,
    })
    expect(core.takeWork()).toEqual({ messages: [], apply: { entries: logOf([2, 2], 5), membership } })
    expect(core.takeWork()).toBeUndefined()
  })

  it('treats applied entries as committed if the stored commit index is older, and does not apply them again', () => {
    const member = aFollower({ entries: logOf([1, 1, 1]) })
    member.state = snapshotAt(2)
    member.restart()
    expect(member.core.commitIndex).toBe(2)
    member.handle(heartbeat({ leaderCommit: 3 }))
    expect(member.commands).toEqual(['3/1'])
  })

  it('reads all unapplied entries, even in pieces, and needs no disk to campaign', () => {
    const member = aFollower({ entries: logOf([1, 1, 2]) })
    member.disk.read = (first) => member.disk.entries.slice(first - 1, first)
    member.restart()
    member.disk.read = () => expect.unreachable()
    expect(member.tick(10).run()[0]).toMatchObject({ lastLogIndex: 3, lastLogTerm: 2 })
  })

  it('does not start if its commit index is beyond its log', () => {
    expect(errorCodeOf(() => aFollower({ entries: logOf([1]), hardState: { commit: 2 } }))).toBe('ENTRIES_LOST')
  })

  it.each<[string, (member: TestMember) => unknown]>([
    ['begins after the applied state', (member) => (member.state = snapshotAt(4))],
    ['ends before the applied state', (member) => (member.state = snapshotAt(7))],
    ['cannot be read', ({ disk }) => (disk.read = () => undefined)],
    ['has a gap', ({ disk }) => (disk.read = () => logOf([2], 7))],
    ['has falling terms', ({ disk }) => (disk.entries = logOf([2, 1], 6))],
  ])('does not start if its log %s', (_name, damage) => {
    const member = aFollower({ snapshot: snapshotAt(5), entries: logOf([2], 6) })
    damage(member)
    expect(errorCodeOf(() => member.restart())).toBe('INVARIANT_VIOLATED')
  })

  it('treats compacted entries as committed if the stored commit index is older', () => {
    const { core } = aFollower({ snapshot: snapshotAt(2), entries: logOf([1], 3), hardState: { commit: 1 } })
    expect(core.status().log).toMatchObject({ committedIndex: 2, appliedIndex: 2 })
  })

  it('catches up with the next heartbeat, and does not disturb its leader', () => {
    const group = new TestGroup(3, LIKE_A_NODE).elect(1)
    group.propose(1, 'a')
    group.partition(2)
    group.propose(1, 'b')
    group.at(2).restart({ mayOweLease: true })
    group.reconnect()
    group.tick()
    expect(group.at(2).commands).toEqual(['a', 'b'])
    expect(group.members.map(({ core }) => [core.term, core.leader])).toEqual([1, 2, 3].map(() => [1, 1]))
  })

  it('has one leader and all commands within two election timeouts if the whole group restarts', () => {
    const group = new TestGroup(3, LIKE_A_NODE).elect(1)
    for (const member of group.members) member.isApplyPaused = true
    group.propose(1, 'a', 'b', 'c')
    for (const member of group.members) {
      member.disk.hardState = { ...member.disk.hardState, commit: 0 }
      member.restart({ mayOweLease: true })
      member.isApplyPaused = false
    }
    group.tick(20)
    expect(group.leaders).toHaveLength(1)
    for (const member of group.members) expect(member.commands).toEqual(['a', 'b', 'c'])
  })

  it.each([[[3]], [[1]], [[1, 2, 3]]])('keeps an acknowledged command when the members %j restart', (ids) => {
    const group = new TestGroup(3).elect(1)
    for (const member of group.members) member.isApplyPaused = true
    group.propose(1, 'a')
    for (const id of ids) group.at(id).restart()
    for (const member of group.members) member.isApplyPaused = false
    group.tick(20)
    group.propose(group.leaders[0]!, 'b')
    for (const member of group.members) expect(member.commands).toEqual(['a', 'b'])
  })
})
