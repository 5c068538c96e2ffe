import { expect, it, vi } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { PeerChange } from '#database/engine/raft-kv/peer-change'
import { SimulatedTime } from '../support/simulated-time'

it('proposes a change of members again if Raft has refused it', async () => {
  const clock = new SimulatedClock()
  const membership = { voters: [1], oldVoters: [], learners: [] as number[] }
  const proposeMembershipChange = vi
    .fn()
    .mockResolvedValueOnce({ kind: 'refused', code: 'TRANSFER_IN_PROGRESS' })
    .mockImplementationOnce(async () => {
      membership.learners.push(2)
      return { kind: 'applied' }
    })
  const node = {
    id: 1,
    isReady: true,
    regionId: 7,
    membership,
    proposeMembershipChange,
    traceMembership: vi.fn(),
    coreStatus: vi.fn(),
    transferLeadership: vi.fn(),
  }
  const replica = {
    regionId: 7,
    node,
    notLeaderError: vi.fn(),
    failure: undefined,
    lastChangeJobId: 5,
    hasRecordedMembers: true,
  }
  const change = new PeerChange(replica, clock, { voters: [1], learners: [2] }, { jobId: 5, mayContinue: () => true })
  await new SimulatedTime(clock).settle(change.run())
  expect(membership.learners).toEqual([2])
})
