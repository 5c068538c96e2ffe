// Workspaces have the bytes in this file. If they change, add a step to workspace/formats.ts.

import { describe, expect, test } from 'vitest'
import { MetaStateMachine } from '#database/coordinator/meta/meta-state-machine'
import { EMPTY_RAFT_RECORD, encodeRaftRecord, readRaftRecord, raftRecordKey } from '#database/engine/apply/raft-record'
import {
  decodeMembershipChange,
  encodeMembershipChange,
  type MembershipChange,
} from '#database/raft/core/model/membership-change'
import { decodeSnapshotHeader, encodeSnapshotHeader } from '#database/raft/node/snapshot/snapshot-file'
import { RawMemEngine } from '#database/raw-engines/memory/raw-mem-engine'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'

const hexOf = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString('hex')
const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'))
const openEngine = () => RawMemEngine.open({ columnFamilies: ['meta'] })
const last = { index: 9, term: 2 }

describe.each([
  {
    name: 'a membership with a learner',
    membership: { voters: [1, 2, 3], oldVoters: [], learners: [5] },
    raftRecord: '080710021809c23e080a030102031a0105',
    coordinatorRecord: '0809100222080a030102031a0105',
    snapshotHeader:
      '44534e5064000000070000000000000009000000000000000200000000000000c800000000000000000000000000000003000000' +
      '0100000000000000020000000000000003000000000000000000000001000000050000000000000000000000ee63e31d',
  },
  {
    name: 'a joint membership with a demoted voter',
    membership: { voters: [1, 2, 4], oldVoters: [1, 2, 3], learners: [3, 5] },
    raftRecord: '080710021809c23e120a0301020412030102031a01052201032801',
    coordinatorRecord: '0809100222120a0301020412030102031a01052201032801',
    snapshotHeader:
      '44534e5084000000070000000000000009000000000000000200000000000000c800000000000000000000000100000003000000' +
      '01000000000000000200000000000000040000000000000003000000010000000000000002000000000000000300000000000000' +
      '010000000500000000000000010000000300000000000000be229e84',
  },
])('$name', ({ membership, raftRecord, coordinatorRecord, snapshotHeader }) => {
  const applied = { last, membership }

  test("keeps its bytes in a replica's Raft record", async () => {
    expect(hexOf(encodeRaftRecord(7, { ...EMPTY_RAFT_RECORD, applied }))).toBe(raftRecord)
    const engine = await openEngine()
    const batch = new RawWriteBatch()
    batch.put(raftRecordKey(7), bytesOf(raftRecord), 'meta')
    await engine.write(batch)
    expect((await readRaftRecord(engine, 7)).applied).toEqual(applied)
  })

  test("keeps its bytes in the coordinators' record", async () => {
    const engine = await openEngine()
    const clock = { atEndOfTurn: (callback: () => void) => void setImmediate(callback) }
    const machine = await MetaStateMachine.open(engine, clock)
    await machine.onApply({ entries: [{ ...last, type: 'command', data: new Uint8Array() }], membership })
    expect(hexOf(await engine.get(Buffer.from('APPLIED'), { columnFamily: 'meta' }))).toBe(coordinatorRecord)
    expect((await MetaStateMachine.open(engine, clock)).applied).toEqual(applied)
  })

  test('keeps its bytes in the header of a snapshot', () => {
    const header = { regionId: 7, ...applied, totalBytes: 200, contentChecksum: 0 }
    expect(hexOf(encodeSnapshotHeader(header))).toBe(snapshotHeader)
    expect(decodeSnapshotHeader(bytesOf(snapshotHeader), '/snapshot')).toEqual(header)
  })
})

test('a membership change keeps its bytes in the log', () => {
  const stored = '01000300a49c0103030102012a'
  const change: MembershipChange = {
    members: [
      { id: 20_004, becomes: 'voter' },
      { id: 3, becomes: 'learner' },
      { id: 2, becomes: 'removed' },
    ],
    context: Uint8Array.of(42),
  }
  expect(hexOf(encodeMembershipChange(change))).toBe(stored)
  expect(decodeMembershipChange(bytesOf(stored))).toEqual(change)
})
