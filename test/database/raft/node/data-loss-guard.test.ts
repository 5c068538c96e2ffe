import { expect, test } from 'vitest'
import type { NodeId } from '#database/raft/core/model/node-id'
import { TICK_MS, TestGroup, encodeCommand } from './support/test-group'

/** A group of three in which one member lacks what the other two have committed. */
async function groupWithLaggard() {
  const group = await TestGroup.start([1, 2, 3])
  await group.put('a', '1')
  await group.converge()
  const leader = await group.leader()
  const [lost, laggard] = await group.followers()
  if (lost === undefined || laggard === undefined) throw new Error('A leader of three has two followers.')
  group.kill(laggard.id)
  await group.put('a', '2')
  return { group, leader, lost, laggard }
}

test('a member that lost its disk does not help to elect a leader that lacks committed entries', async () => {
  const { group, leader, lost, laggard } = await groupWithLaggard()
  const { term } = leader.node
  group.kill(lost.id)
  group.kill(leader.id)
  await group.restart(laggard.id)
  const blank = await group.restartBlank(lost.id, term + 1)
  blank.node.campaign()
  // Enough time for many elections: the two others would be a majority.
  await group.clock.advance(20_000)
  expect(group.running.map(({ node }) => node.leader)).toEqual([0, 0])

  // The member with the entries is needed, and restores them.
  await group.restart(leader.id)
  expect(Object.fromEntries(await group.converge())).toEqual({ a: '2' })
})

test('a member that lost its disk recovers from a new leader and then votes again', async () => {
  const group = await TestGroup.start([1, 2, 3])
  for (let index = 0; index < 20; index += 1) await group.put(`key${index}`, 'v')
  const before = await group.leader()
  const [lost, other] = await group.followers()
  if (lost === undefined || other === undefined) throw new Error('A leader of three has two followers.')
  const { term } = before.node
  group.kill(lost.id)
  await group.wait(before.node.transferLeadership(other.id))
  await group.put('after', 'the loss')
  await group.restartBlank(lost.id, term + 1)
  expect((await group.converge()).size).toBe(21)

  // The others are no majority without it.
  const { id } = await group.leader()
  group.kill(id)
  await group.put('with', 'it')
  // Its log shows that it may vote, so lostBeforeTerm has no further effect.
  group.kill(lost.id)
  await group.restart(id)
  await group.restart(lost.id)
  expect((await group.converge()).get('with')).toBe('it')
})

test('a member that lost its disk ignores messages sent to it before the loss', async () => {
  const group = await TestGroup.start([1, 2, 3])
  await group.put('a', '1')
  await group.converge()
  const old = await group.leader()
  const [lost, next] = await group.followers()
  if (lost === undefined || next === undefined) throw new Error('A leader of three has two followers.')
  // This heartbeat refers to entries that the member loses before it arrives.
  group.network.setLink(old.id, lost.id, { minDelayMs: 3_000, maxDelayMs: 3_000 })
  await group.clock.advance(2 * TICK_MS)
  group.kill(lost.id)
  const { term } = old.node
  await group.wait(old.node.transferLeadership(next.id))
  group.network.setLink(next.id, lost.id, { isCut: true })
  const blank = await group.restartBlank(lost.id, term + 1)
  await group.clock.advance(5_000)
  expect(blank.failures).toEqual([])

  group.network.reconnectAll()
  expect(Object.fromEntries(await group.converge())).toEqual({ a: '1' })
})

test('members that lose their disks one after the other commit nothing for an outdated leader', async () => {
  const group = await TestGroup.start([1, 2, 3, 4, 5], { settings: { checkQuorum: false, preVote: false } })
  await group.put('a', '1')
  await group.converge()
  const [old, first, second, ...others] = (await group.followers()).map(({ id }) => id)
  others.push((await group.leader()).id)
  const [next, after] = others
  if (old === undefined || first === undefined || second === undefined || next === undefined || after === undefined) {
    throw new Error('A leader of five has four followers.')
  }
  const cutOff = (from: NodeId, ...ids: readonly NodeId[]): void => {
    group.network.partition([from], ids)
  }
  // The new leader never heard from the second member, which is down.
  group.kill(second)
  await group.wait((await group.leader()).node.transferLeadership(old))
  await group.put('a', '2')

  // The leader and one of five members have the entry. Then they are disconnected, and that member loses its disk.
  cutOff(old, ...others)
  const proposal = group.member(old).node.propose(encodeCommand({ kind: 'put', key: 'a', value: 'left behind' }))
  await group.clock.advance(2 * TICK_MS)
  cutOff(old, first, second)
  group.kill(first)
  await group.restart(second)
  group.member(next).node.campaign()
  await group.until(() => group.member(next).node.isLeader, 'another one leads')
  await group.restartBlank(first, group.member(next).node.term)
  const hasCaughtUp = (id: NodeId) => group.member(id).node.applied.term === group.member(next).node.term
  await group.until(() => hasCaughtUp(first), 'the first one has caught up')

  // Now a second member loses its disk. After its restart it first hears from the old leader.
  group.kill(second)
  await group.wait(group.member(next).node.transferLeadership(after))
  const { term } = group.member(after).node
  cutOff(second, first, ...others)
  await group.restartBlank(second, term)
  group.network.setLink(old, second, { isCut: false })
  group.network.setLink(second, old, { isCut: false })
  await group.clock.advance(10_000)

  group.network.reconnectAll()
  expect(await group.wait(proposal)).not.toMatchObject({ kind: 'applied' })
  expect(Object.fromEntries(await group.converge())).toEqual({ a: '2' })
})

test('a member that has a log, but may not vote yet, does not report itself as a follower', async () => {
  const { group, leader, lost } = await groupWithLaggard()
  const { term } = leader.node
  group.kill(leader.id)
  group.kill(lost.id)
  group.simulation.node(String(lost.id)).start()
  expect((await group.open(lost.id, term + 1)).node.status().raftState).toBe('STATE_UNINITIALIZED')
})
