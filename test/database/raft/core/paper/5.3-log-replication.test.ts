import { describe, expect, it } from 'vitest'
import {
  ack,
  aFollower,
  aLeader,
  aNewLeader,
  appendEntries,
  heartbeat,
  logOf,
  oneTo,
  votersOf,
} from '../support/examples'
import { TestGroup } from '../support/test-group'

describe('§5.3: a leader', () => {
  it('sends new commands together, with the index and term of the entry before them', () => {
    const leader = aLeader()
    expect([leader.propose('2/1', '3/1'), leader.propose('4/1')]).toEqual([
      { index: 2, term: 1 },
      { index: 4, term: 1 },
    ])
    const request = { from: 1, prevLogIndex: 1, prevLogTerm: 1, entries: logOf([1, 1, 1], 2), leaderCommit: 1 }
    expect(leader.run()).toEqual([2, 3].map((to) => appendEntries({ ...request, to })))
  })

  it.each(oneTo(6))('applies a command as soon as more than half of %i voters have it', (size) => {
    const leader = aLeader({ membership: votersOf(oneTo(size)) })
    leader.propose('a')
    leader.run()
    for (const from of oneTo(size)) {
      if (from > 1) leader.handle(ack(2, { from }))
      expect(leader.commands).toEqual(from > size / 2 ? ['a'] : [])
    }
  })

  it('passes on a new commit index without waiting for a heartbeat', () => {
    const group = new TestGroup(3).elect(1)
    group.propose(1, 'a', 'b')
    for (const member of group.members) expect(member.commands).toEqual(['a', 'b'])
  })

  it('commits with a heartbeat only those entries that the follower has acknowledged', () => {
    const leader = aNewLeader()
    leader.handle(ack(1))
    expect(leader.tick().run()).toMatchObject([
      { to: 2, leaderCommit: 1 },
      { to: 3, leaderCommit: 0 },
    ])
  })

  it.each([
    ['a', [1, 1, 1, 4, 4, 5, 5, 6, 6], 1],
    ['b', [1, 1, 1, 4], 1],
    ['c', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6], 0],
    ['d', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7], 0],
    ['e', [1, 1, 1, 4, 4, 4, 4], 2],
    ['f', [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3], 2],
  ])('repairs log (%s) of figure 7, and skips a whole term with each failed check', (_name, terms, failures) => {
    const leaderTerms = [1, 1, 1, 4, 4, 5, 5, 6, 6, 6]
    const group = new TestGroup(3, { entries: logOf(leaderTerms), hardState: { term: 7 } })
    const follower = group.add(2, { membership: votersOf([1, 2, 3]), entries: logOf(terms) })
    group.elect(1)
    expect(follower.savedTerms).toEqual([...leaderTerms, 8])
    expect(follower.commands).toEqual(group.at(1).commands)
    expect(group.at(1).rareCases).toEqual(oneTo(failures).map(() => 'consistency-check-failed'))
  })
})

describe('§5.3: a follower', () => {
  const TERMS = [2, 2, 5, 5, 5]
  const follower = (commit = 0) => aFollower({ entries: logOf(TERMS), hardState: { commit } })
  const after = (prevLogIndex: number, prevLogTerm: number, terms: number[] = [], leaderCommit = 0) =>
    appendEntries({ term: 9, prevLogIndex, prevLogTerm, entries: logOf(terms, prevLogIndex + 1), leaderCommit })

  it.each([
    { where: 'after its last entry', prevLogIndex: 8, commit: 0, retryIndex: 6 },
    { where: 'at the start of the conflicting term', prevLogIndex: 5, commit: 0, retryIndex: 3 },
    { where: 'after its committed entries', prevLogIndex: 5, commit: 3, retryIndex: 4 },
  ])('fails the consistency check, and asks the leader to retry $where', ({ prevLogIndex, commit, retryIndex }) => {
    const member = follower(commit)
    expect(member.handle(after(prevLogIndex, 7, [9], 5))).toMatchObject([
      { to: 2, success: false, prevLogIndex, retryIndex },
    ])
    expect([member.savedTerms, member.core.commitIndex]).toEqual([TERMS, commit])
  })

  it.each([
    ['appends only the entries that it lacks', after(3, 5, [5, 5, 9]), [...TERMS, 9], 6],
    ['keeps later entries after a delayed request, but does not acknowledge them', after(1, 2, [2, 5]), TERMS, 3],
    ['deletes a conflicting entry and all after it', after(1, 2, [2, 4]), [2, 2, 4], 3],
    ['replaces its last entry', after(4, 5, [8]), [2, 2, 5, 5, 8], 5],
    ['replaces its whole log', after(0, 0, [9]), [9], 1],
  ])('%s', (_name, request, terms, matchIndex) => {
    const member = follower()
    expect(member.handle(request)).toEqual([ack(matchIndex, { from: 1, to: 2, term: 9 })])
    expect(member.savedTerms).toEqual(terms)
  })

  it('applies in order the entries that are both committed and compared', () => {
    const member = follower()
    member.handle(after(2, 2, [], 1))
    expect(member.commands).toEqual(['1/2'])
    member.handle(after(2, 2, [5], 20))
    expect(member.commands).toEqual(['1/2', '2/2', '3/5'])
  })

  it('raises its commit index with a heartbeat, and never lowers it', () => {
    const member = follower()
    member.handle(heartbeat({ term: 9, leaderCommit: 4 }), heartbeat({ term: 9, leaderCommit: 2 }), after(5, 5, [], 1))
    expect(member.core.commitIndex).toBe(4)
  })

  it('acknowledges its committed entries without a comparison', () => {
    expect(follower(4).handle(after(1, 2))).toMatchObject([{ matchIndex: 4 }])
  })
})
