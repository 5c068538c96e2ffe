import { beforeEach, describe, expect, it } from 'vitest'
import type { Entry } from '#database/raft/core/model/entry'
import { MemoryRaftLogStore } from '#test/database/raft/log/support/memory-raft-log-store'
import { CommittedForGood } from '#tools/simulation/checkers/committed-for-good'
import { CommittedOnQuorum } from '#tools/simulation/checkers/committed-on-quorum'
import { DurableRecovery } from '#tools/simulation/checkers/durable-recovery'
import { ElectionSafety } from '#tools/simulation/checkers/election-safety'
import type { GroupChecker } from '#tools/simulation/checkers/group-checker'
import { HonestAnswers } from '#tools/simulation/checkers/honest-answers'
import { LeaderCompleteness } from '#tools/simulation/checkers/leader-completeness'
import { LogMatching } from '#tools/simulation/checkers/log-matching'
import { MonotonePositions } from '#tools/simulation/checkers/monotone-positions'
import { StateMachineSafety } from '#tools/simulation/checkers/state-machine-safety'
import { GroupRecord } from '#tools/simulation/group-record'
import type { NodeRecord } from '#tools/simulation/node-record'

const entry = (index: number, term: number, text = `${index}/${term}`): Entry => ({
  index,
  term,
  type: 'command',
  data: new TextEncoder().encode(text),
})

/** The mutants show that the checkers notice defects; these tests show how each checker judges a single wrong step. */
describe('checkers', () => {
  let group: GroupRecord
  beforeEach(() => {
    group = new GroupRecord({ index: 0, term: 0 })
  })

  /** A running node of a group of three, whose log contains durable entries of the given terms. */
  const nodeWith = async (id: number, terms: readonly number[]): Promise<NodeRecord> => {
    const node = group.node(id)
    const log = new MemoryRaftLogStore()
    if (terms.length > 0) {
      log.append({
        hardState: { term: Math.max(...terms), vote: 0, commit: 0 },
        entries: terms.map((term, position) => entry(position + 1, term)),
      })
    }
    await log.sync()
    node.log = log
    node.isRunning = true
    node.membership = { voters: [1, 2, 3], oldVoters: [], learners: [] }
    return node
  }
  const leads = (node: NodeRecord, term: number): void => {
    node.role = 'leader'
    node.lastLedTerm = term
  }
  const found = (checker: GroupChecker): boolean => group.violation?.check === checker.name

  it('ElectionSafety accepts a leader of several terms and refuses a second leader of one term', async () => {
    const one = await nodeWith(1, [])
    const two = await nodeWith(2, [])
    const checker = new ElectionSafety(group)
    checker.roleChanges(one, 'leader', 4)
    checker.roleChanges(one, 'leader', 4)
    checker.roleChanges(two, 'leader', 5)
    expect(found(checker)).toBe(false)
    checker.roleChanges(two, 'leader', 4)
    expect(found(checker)).toBe(true)
  })

  it('LogMatching also compares the term before an entry', async () => {
    const one = await nodeWith(1, [1, 3])
    const two = await nodeWith(2, [2, 3])
    const checker = new LogMatching(group)
    checker.nodeRecovers(one)
    checker.logAppended(two, { entries: [entry(2, 3)] })
    expect(found(checker)).toBe(true)
  })

  it('CommittedOnQuorum requires a quorum that would survive a power loss', async () => {
    const one = await nodeWith(1, [1, 1])
    await nodeWith(2, [1])
    await nodeWith(3, [])
    leads(one, 1)
    const checker = new CommittedOnQuorum(group)
    checker.commits(one, 1)
    expect(group.history.lastIndex).toBe(1)
    checker.commits(one, 2)
    expect(found(checker)).toBe(true)
  })

  it('CommittedOnQuorum requires both halves of a joint membership', async () => {
    const one = await nodeWith(1, [1])
    await nodeWith(2, [1])
    await nodeWith(3, [])
    leads(one, 1)
    one.membership = { ...one.membership, voters: [1, 2], oldVoters: [1, 3] }
    const checker = new CommittedOnQuorum(group)
    checker.commits(one, 1)
    expect(found(checker)).toBe(true)
    expect(group.violation?.message).toContain('The voters are nodes 1, 2, and 3.')
  })

  it('CommittedOnQuorum requires an entry of the term that the node leads', async () => {
    const one = await nodeWith(1, [1])
    await nodeWith(2, [1])
    leads(one, 2)
    const checker = new CommittedOnQuorum(group)
    checker.commits(one, 1)
    expect(found(checker)).toBe(true)
  })

  it('CommittedForGood notices a different committed entry and a replaced one', async () => {
    const one = await nodeWith(1, [1, 1])
    const two = await nodeWith(2, [1, 2])
    group.history.append([entry(1, 1), entry(2, 1)])
    const checker = new CommittedForGood(group)
    checker.commits(one, 2)
    expect(found(checker)).toBe(false)
    checker.commits(two, 2)
    expect(found(checker)).toBe(true)

    group = new GroupRecord({ index: 0, term: 0 })
    const three = await nodeWith(3, [1, 1])
    three.commit = 2
    const other = new CommittedForGood(group)
    other.logAppends(three, { entries: [entry(2, 3)] })
    expect(found(other)).toBe(true)
  })

  it('LeaderCompleteness also checks leaders that were elected before the commit was known', async () => {
    const one = await nodeWith(1, [1])
    const two = await nodeWith(2, [2])
    leads(two, 2)
    const checker = new LeaderCompleteness(group)
    checker.roleChanges(two, 'leader', 2)
    expect(found(checker)).toBe(false)
    group.history.append([entry(1, 1)])
    checker.commits(one)
    expect(found(checker)).toBe(true)
  })

  it('LeaderCompleteness accepts that late votes elect a leader of an earlier term', async () => {
    const late = await nodeWith(2, [2])
    const checker = new LeaderCompleteness(group)
    group.history.append([entry(1, 3)])
    checker.roleChanges(late, 'leader', 2)
    expect(found(checker)).toBe(false)
  })

  it('DurableRecovery requires all durable entries that no unsynced change touched', async () => {
    const node = await nodeWith(1, [1, 1, 1])
    const checker = new DurableRecovery(group)
    checker.nodeRecovers(node)
    node.durableLastIndex = 3
    node.unsyncedFrom = 3
    await nodeWith(1, [1, 1])
    checker.nodeRecovers(node)
    expect(found(checker)).toBe(false)
    node.durableLastIndex = 2
    node.unsyncedFrom = Number.POSITIVE_INFINITY
    await nodeWith(1, [1])
    checker.nodeRecovers(node)
    expect(found(checker)).toBe(true)
  })

  it('DurableRecovery requires the durable vote', async () => {
    const node = await nodeWith(1, [2])
    node.durableHardState = { term: 2, vote: 3, commit: 0 }
    const checker = new DurableRecovery(group)
    checker.nodeRecovers(node)
    expect(found(checker)).toBe(true)
    expect(group.violation?.message).toContain('(term 2, vote 0, commit index 0), but (term 2, vote 3, commit index 0)')
  })

  it('DurableRecovery accepts that a member begins again that had not taken part', async () => {
    const node = await nodeWith(1, [])
    const checker = new DurableRecovery(group)
    const { term, index } = group.history.start
    node.durableHardState = { term, vote: 0, commit: index }
    checker.nodeRecovers(node)
    expect(found(checker)).toBe(false)
    node.durableHardState = { term: term + 1, vote: 0, commit: index }
    checker.nodeRecovers(node)
    expect(found(checker)).toBe(true)
  })

  it('MonotonePositions refuses to apply an entry that is not committed', async () => {
    const node = await nodeWith(1, [1, 1])
    node.commit = 1
    const checker = new MonotonePositions(group)
    checker.applies(node, [entry(1, 1)])
    expect(found(checker)).toBe(false)
    checker.applies(node, [entry(2, 1)])
    expect(found(checker)).toBe(true)
  })

  it('StateMachineSafety requires the committed entries, in order and with the same results', async () => {
    const steps: ReadonlyArray<readonly [Entry, string]> = [
      [entry(2, 1), 'result'],
      [entry(1, 1, 'other'), 'result'],
      [entry(1, 1), 'other result'],
    ]
    for (const [wrong, result] of steps) {
      group = new GroupRecord({ index: 0, term: 0 })
      const one = await nodeWith(1, [1])
      const two = await nodeWith(2, [1])
      group.history.append([entry(1, 1), entry(2, 1)])
      const checker = new StateMachineSafety(group, String)
      checker.applies(one, [entry(1, 1)], ['result'])
      expect(found(checker)).toBe(false)
      checker.applies(two, [wrong], [result])
      expect(found(checker), wrong.data.toString()).toBe(true)
    }
  })

  it('HonestAnswers requires that a command is committed, applied on the node and acknowledged only once', async () => {
    const answer = { index: 1, term: 1, command: entry(1, 1).data, result: null }
    const wrongs = [{ ...answer, term: 2 }, { ...answer, index: 2 }, { ...answer, command: entry(2, 1).data }, answer]
    for (const wrong of wrongs) {
      group = new GroupRecord({ index: 0, term: 0 })
      const node = await nodeWith(1, [1])
      group.history.append([entry(1, 1)])
      node.applied = 1
      const checker = new HonestAnswers(group)
      checker.answered(node, answer)
      expect(found(checker)).toBe(false)
      checker.answered(node, wrong)
      expect(found(checker)).toBe(true)
    }
    group = new GroupRecord({ index: 0, term: 0 })
    const behind = await nodeWith(1, [1])
    group.history.append([entry(1, 1)])
    const checker = new HonestAnswers(group)
    checker.answered(behind, answer)
    expect(found(checker)).toBe(true)
  })
})
