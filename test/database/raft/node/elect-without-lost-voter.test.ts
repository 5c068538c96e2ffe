import { expect, test } from 'vitest'
import type { NodeId } from '#database/raft/core/model/node-id'
import { electWithoutLostVoter, type SurvivingVoters } from '#database/raft/node/elect-without-lost-voter'
import { TestGroup, type TestMember } from './support/test-group'

const { signal } = new AbortController()

/** The actual leader among several members that believe to lead. */
function leaderAmong(members: readonly TestMember[]): TestMember | undefined {
  return members.filter(({ node }) => node.isLeader).sort((one, other) => other.node.term - one.node.term)[0]
}

/** A running group of five, as seen by a member that reaches only these others. */
function othersIn(group: TestGroup, ids: readonly NodeId[]): SurvivingVoters {
  const others = () => group.running.filter(({ id }) => ids.includes(id))
  return {
    name: 'the group',
    voterCount: 5,
    statuses: () =>
      Promise.resolve(
        others().map(({ id, node }) => {
          const { term, raftState, lastIndex, committedIndex } = node.status()
          return { id, term, isLeader: raftState === 'STATE_LEADER', lastIndex, committedIndex }
        }),
      ),
    transferLeadership: async (to) => {
      await leaderAmong(others())?.node.transferLeadership(to)
    },
  }
}

test('a late vote from before a disk loss elects no leader that lacks entries committed since', async () => {
  let whenLeading = (_id: NodeId): void => undefined
  const group = await TestGroup.start([1, 2, 3, 4, 5], {
    // No member campaigns by itself.
    settings: { electionTicks: 300, checkQuorum: false, preVote: false },
    onEvent: (event, id) => {
      if (event.kind === 'role-changed' && event.role === 'leader') whenLeading(id)
    },
  })
  const ids = [1, 2, 3, 4, 5] as const
  const [first, next, voter, rival, lost] = ids
  group.member(first).node.campaign()
  await group.put('a', '1')
  await group.converge()

  // One voter campaigns for a much later term. Only one other receives that: it votes, loses its disk, and its vote
  // arrives late.
  group.network.partition([rival], [first, next])
  group.network.setLink(rival, voter, { minDelayMs: 3_000, maxDelayMs: 3_000 })
  group.network.setLink(lost, rival, { minDelayMs: 3_000, maxDelayMs: 3_000 })
  for (let times = 0; times < 5; times += 1) {
    group.member(rival).node.campaign()
    await group.clock.advance(10)
  }
  expect(group.member(lost).node.term).toBe(group.member(rival).node.term)
  group.kill(lost)

  // The voter that is to vote for the rival does not receive the new leader's entries.
  whenLeading = (id) => {
    if (id === next) group.network.setLink(next, voter, { isCut: true })
  }
  const goBack = (...others: readonly NodeId[]) =>
    group.wait(electWithoutLostVoter(othersIn(group, others), group.clock, signal))
  const term = await goBack(first, next, voter).catch(() => {
    group.network.reconnectAll()
    return goBack(first, next, voter, rival)
  })
  await group.restartBlank(lost, term)
  const leader = leaderAmong(group.running)
  if (leader === undefined) throw new Error('No leader was elected.')
  expect(await group.execute(leader, { kind: 'put', key: 'a', value: '2' })).toMatchObject({ kind: 'applied' })
  await group.clock.advance(5_000)
  expect(leaderAmong(group.running)?.state.pairs.get('a')).toBe('2')

  group.network.reconnectAll()
  expect(Object.fromEntries(await group.converge())).toEqual({ a: '2' })
})
