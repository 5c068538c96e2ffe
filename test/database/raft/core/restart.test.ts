import { describe, expect, it } from 'vitest'
import { MemoryStorage } from './support/memory-storage'
import { NO_BYTES } from '../../../../src-main/database/raft/core/model/entry'
import { RawNode } from '../../../../src-main/database/raft/core/raw-node'
import { Cluster, entriesOfTerms } from './support/cluster'

const confState = { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }

function start(storage: MemoryStorage, appliedIndex = 0): RawNode {
  return new RawNode({
    id: 1,
    storage,
    electionTicks: 10,
    heartbeatTicks: 1,
    random: { integer: (low) => low },
    appliedIndex,
  })
}

describe('a restarted node', () => {
  it('a restarted node restores term, vote, commit index, membership and log, and applies committed entries again', () => {
    const storage = new MemoryStorage()
    storage.applySnapshot({ index: 1, term: 1, confState, data: NO_BYTES })
    storage.append(entriesOfTerms([1, 2, 2]))
    storage.setHardState({ term: 3, vote: 2, commit: 3 })
    const node = start(storage)
    expect(node.status()).toMatchObject({
      role: 'StateFollower',
      term: 3,
      vote: 2,
      leader: 0,
      log: { firstIndex: 2, lastIndex: 4, savedIndex: 4, committedIndex: 3, appliedIndex: 1 },
    })
    const ready = node.ready()
    expect(ready).toMatchObject({ hardState: undefined, softState: undefined, entries: [], mustSync: false })
    expect(ready.committedEntries.map(({ index }) => index)).toEqual([2, 3])
    node.advance()
    expect(node.hasReady()).toBe(false)
  })

  it('a restarted node applies only entries after its configured applied index', () => {
    const storage = new MemoryStorage()
    storage.applySnapshot({ index: 1, term: 1, confState, data: NO_BYTES })
    storage.append(entriesOfTerms([1, 1]))
    storage.setHardState({ term: 1, vote: 0, commit: 3 })
    expect(
      start(storage, 2)
        .ready()
        .committedEntries.map(({ index }) => index),
    ).toEqual([3])
  })

  it('a node refuses to start if its hard state is beyond the log, because entries were lost', () => {
    const storage = new MemoryStorage()
    storage.applySnapshot({ index: 1, term: 1, confState, data: NO_BYTES })
    storage.setHardState({ term: 1, vote: 0, commit: 7 })
    expect(() => start(storage)).toThrowError('1 state.commit 7 is out of range [1, 1]')
  })

  it('a restarted node treats removed and applied entries as committed, because the stored commit index may be older', () => {
    const storage = new MemoryStorage()
    storage.applySnapshot({ index: 1, term: 1, confState, data: NO_BYTES })
    storage.append(entriesOfTerms([1, 1, 1]))
    storage.setHardState({ term: 1, vote: 0, commit: 1 })
    expect(start(storage, 3).status().log).toMatchObject({ committedIndex: 3, appliedIndex: 3 })
    storage.compact(2)
    expect(start(storage).status().log).toMatchObject({ committedIndex: 2, appliedIndex: 2 })
  })

  it('a node refuses to start with an applied index beyond the log or before its first entry', () => {
    const storage = new MemoryStorage()
    storage.applySnapshot({ index: 5, term: 1, confState, data: NO_BYTES })
    expect(() => start(storage, 6)).toThrowError('1 state.commit 6 is out of range [5, 5]')
    expect(() => start(storage, 4)).toThrowError('applied(4) is out of range [prevApplied(5), committed(5)]')
  })

  it('a restarted node rejoins its group without losing entries', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.campaign(1)
    cluster.propose(1, 'a')
    cluster.member(2).restart()
    cluster.propose(1, 'b')
    cluster.tick(1, 2)
    expect(cluster.member(2).commands).toEqual(['a', 'b'])
  })

  it('a whole group restarts with all acknowledged entries', () => {
    const cluster = new Cluster([1, 2, 3])
    cluster.campaign(1)
    for (const command of ['a', 'b', 'c']) cluster.propose(1, command)
    for (const member of cluster.members.values()) member.restart()
    cluster.tickAll(40)
    expect(cluster.leaders).toHaveLength(1)
    for (const member of cluster.members.values()) expect(member.commands).toEqual(['a', 'b', 'c'])
  })
})
