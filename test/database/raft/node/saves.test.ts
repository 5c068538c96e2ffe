import { expect, test, vi } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import type { SaveRequest } from '#database/raft/core/model/storage'
import type { RaftLogStore } from '#database/raft/log/raft-log-store'
import { ReplicaProbe } from '#database/raft/node/replica-probe'
import { noProbe } from '#database/tracing/trace-probe'
import { MemoryRaftLogStore } from '../log/support/memory-raft-log-store'
import { TestGroup, type TestMember } from './support/test-group'

/** Makes the syncs of a member end only when the test calls the returned functions. */
function pauseSyncs({ node }: TestMember): Array<() => void> {
  const syncs: Array<() => void> = []
  const log = node.log as RaftLogStore
  const sync = log.sync.bind(log)
  log.sync = () => sync().then(() => new Promise<void>((end) => syncs.push(end)))
  return syncs
}

const savedIndexOf = ({ node }: TestMember) => node.lastStatus.log.savedIndex

async function settledGroup() {
  const group = await TestGroup.start([1, 2, 3])
  await group.put('a', '0')
  await group.converge()
  return { group, follower: (await group.followers())[0]! }
}

/** Returns a learner whose log is reset for a snapshot, but not synced yet. */
async function learnerBeforeInstalling() {
  const { group } = await settledGroup()
  const learner = await group.join(4)
  const syncs = pauseSyncs(learner)
  const restore = vi.spyOn(learner.state, 'restoreSnapshot')
  const change = { members: [{ id: 4, becomes: 'learner' }], context: new Uint8Array() } as const
  await group.wait((await group.leader()).node.proposeMembershipChange(change))
  await group.until(() => {
    if (learner.node.log.lastIndex === 0) syncs.shift()?.()
    return learner.node.log.lastIndex > 0 && syncs.length > 0
  }, 'the log is reset')
  return { group, learner, syncs, restore }
}

test('a follower writes a new commit index without a sync', async () => {
  const { group, follower } = await settledGroup()
  const log = follower.node.log as RaftLogStore
  const sync = vi.spyOn(log, 'sync')
  await group.put('a', '1')
  await group.converge()
  expect(log.hardState.commit).toBe(log.lastIndex)
  expect(sync).toHaveBeenCalledOnce()
})

test('a save counts only after all earlier ones are durable', async () => {
  const { group, follower } = await settledGroup()
  const before = savedIndexOf(follower)
  const syncs = pauseSyncs(follower)
  await group.put('a', '1')
  await group.put('a', '2')
  await group.until(() => syncs.length === 2, 'both syncs are running')
  syncs[1]!()
  await group.clock.settle()
  expect(savedIndexOf(follower)).toBe(before)
  syncs[0]!()
  await group.clock.settle()
  expect(savedIndexOf(follower)).toBe(before + 2)
})

test('a snapshot is installed after the sync of the log, and counts as saved only then', async () => {
  const { group, learner, syncs, restore } = await learnerBeforeInstalling()
  let endRestore: (() => void) | undefined
  restore.mockImplementation(() => new Promise((end) => (endRestore = end)))
  expect(restore).not.toHaveBeenCalled()
  syncs[0]!()
  await group.until(() => endRestore !== undefined, 'the restore has begun')
  expect(savedIndexOf(learner)).toBe(0)
  endRestore!()
  await group.clock.settle()
  expect(savedIndexOf(learner)).toBe(learner.node.log.lastIndex)
})

test('a node that has stopped installs no snapshot', async () => {
  const { group, learner, syncs, restore } = await learnerBeforeInstalling()
  const stopped = learner.node.stop()
  syncs[0]!()
  await group.wait(stopped)
  expect(restore).not.toHaveBeenCalled()
  expect(savedIndexOf(learner)).toBe(0)
})

test('the sync of a traced entry begins at once, like any other, if no breakpoint pauses it', () => {
  const traced = { regionId: 7, index: 1, term: 1, traceId: 'a', operation: 'KvPut', key: undefined } as const
  const traceProbe = { ...noProbe, isOn: true, entries: () => [traced] }
  const probe = new ReplicaProbe(1, new SimulatedClock(), { regionId: 7, log: new MemoryRaftLogStore(), traceProbe })
  const entries = [{ index: 1, term: 1, type: 'command', data: new Uint8Array() }] as const
  const request: SaveRequest = { hardState: undefined, snapshot: undefined, entries, needsSync: true }
  const sync = vi.fn()
  void probe.save(request, { isRunning: true, fail: vi.fn() }, { append: vi.fn(), sync })
  expect(sync).toHaveBeenCalledOnce()
})
