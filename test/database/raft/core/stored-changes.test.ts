import { describe, expect, it } from 'vitest'
import { NO_BYTES } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import {
  decodeMembershipChange,
  encodeMembershipChange,
  membershipAfter,
  type MembershipChange,
} from '#database/raft/core/model/membership-change'
import { changeOf, votersOf } from './support/examples'

const fromHex = (hex: string) => Uint8Array.from(Buffer.from(hex.replaceAll(' ', ''), 'hex'))

describe('the stored bytes of a membership change', () => {
  // Workspaces have these bytes in their logs. If they change, add a step to workspace/formats.ts.
  it.each<[string, MembershipChange]>([
    ['01 00 01 03 04 00', changeOf({ 4: 'learner' })],
    ['01 00 01 00 80 01 00', changeOf({ 128: 'voter' })],
    ['01 00 01 00 e9 07 00', changeOf({ 1001: 'voter' })],
    ['01 00 01 00 ff ff ff ff ff ff ff 0f 00', changeOf({ [Number.MAX_SAFE_INTEGER]: 'voter' })],
    ['01 00 01 01 03 02 aa bb', changeOf({ 3: 'removed' }, fromHex('aa bb'))],
    [
      '01 00 02 00 04 01 03 00',
      {
        members: [
          { id: 4, becomes: 'voter' },
          { id: 3, becomes: 'removed' },
        ],
        context: NO_BYTES,
      },
    ],
    ['01 00 00 01 aa', changeOf({}, fromHex('aa'))],
  ])('stay %s', (hex, change) => {
    expect(encodeMembershipChange(change)).toEqual(fromHex(hex))
    expect(decodeMembershipChange(fromHex(hex))).toEqual(change)
  })

  it('begin joint consensus if they name two members, and end it if they are empty', () => {
    const replay = (before: Membership, hex: string) => membershipAfter(before, decodeMembershipChange(fromHex(hex))!)!
    const joint = replay(votersOf([1, 2, 3], { learners: [4] }), '01 00 02 00 04 03 03 00')
    expect(joint).toEqual({ voters: [1, 2, 4], oldVoters: [1, 2, 3], learners: [3] })
    expect(replay(joint, '')).toEqual({ ...joint, oldVoters: [] })
    expect(replay(votersOf([1]), '01 00 02 03 04 03 05 00').oldVoters).toEqual([1])
  })

  // Nodes with the previous core wrote these entries. The context is the id of a job, and a new member's id has its incarnation.
  const added = 2 * 2 ** 32 + 20_005
  it.each<[string, Membership, ReadonlyArray<readonly [string, Membership]>]>([
    [
      'one of three replicas',
      votersOf([20_001, 20_002, 20_003]),
      [
        ['01000103a59c8180200431303034', votersOf([20_001, 20_002, 20_003], { learners: [added] })],
        [
          '01000200a59c81802001a39c010431303034',
          { voters: [20_001, 20_002, added], oldVoters: [20_001, 20_002, 20_003], learners: [] },
        ],
        ['', votersOf([20_001, 20_002, added])],
        ['01000100a19c0100', votersOf([20_001, 20_002, added])],
      ],
    ],
    [
      'the only replica',
      votersOf([20_004]),
      [
        ['01000103a59c8180200431303037', votersOf([20_004], { learners: [added] })],
        ['01000100a59c8180200431303037', votersOf([20_004, added])],
        ['01000101a49c010431303037', votersOf([added])],
        ['01000100a59c81802000', votersOf([added])],
      ],
    ],
  ])('lead to the same members as in the previous core when %s moves', (_name, first, steps) => {
    let membership = first
    for (const [hex, expected] of steps) {
      membership = membershipAfter(membership, decodeMembershipChange(fromHex(hex))!)!
      expect(membership).toEqual(expected)
    }
  })

  it.each([
    ['another version', '02 00 01 03 04 00'],
    ['another reserved number', '01 01 01 03 04 00'],
    ['the unused code', '01 00 01 02 04 00'],
    ['an unknown code', '01 00 01 04 04 00'],
    ['the id 0', '01 00 01 00 00 00'],
    ['the id 2^53', '01 00 01 00 80 80 80 80 80 80 80 10 00'],
    ['billions of missing members', '01 00 ff ff ff ff 0f'],
  ])('are refused with %s', (_name, hex) => {
    expect(decodeMembershipChange(fromHex(hex))).toBeUndefined()
  })
})
