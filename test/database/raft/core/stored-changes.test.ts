import { describe, expect, it } from 'vitest'
import { NO_BYTES } from '../../../../src-main/database/raft/core/model/entry'
import type { MembershipChange } from '../../../../src-main/database/raft/core/model/membership-change'
import {
  decodeMembershipChange,
  encodeMembershipChange,
  membershipAfter,
} from '../../../../src-main/database/raft/core/model/membership-change'
import type { Membership } from '../../../../src-main/database/raft/core/model/membership'
import { changeOf, votersOf } from './support/examples'

const fromHex = (hex: string) => Uint8Array.from(Buffer.from(hex.replaceAll(' ', ''), 'hex'))

describe('the stored bytes of a membership change', () => {
  // Existing workspaces have these bytes in their logs.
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
