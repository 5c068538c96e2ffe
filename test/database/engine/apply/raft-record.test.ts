import { create, toBinary } from '@bufbuild/protobuf'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeRaftRecord } from '../../../../src-main/database/engine/apply/raft-record'
import { RaftMetaSchema } from '../../../../src-main/database/rpc/generated/sandbox/storage_pb'

test('a record is encoded as a RaftMeta message', () => {
  const number = fc.nat()
  const members = fc.array(fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), { maxLength: 3 })
  const ts = fc.oneof(fc.constant(0n), fc.bigInt({ min: 1n, max: 2n ** 63n - 1n }))
  const last = fc.record({ index: number, term: number })
  const confState = fc.record({
    voters: members,
    votersOutgoing: members,
    learners: members,
    learnersNext: members,
    autoLeave: fc.boolean(),
  })
  fc.assert(
    fc.property(number, last, confState, ts, ts, ts, (id, { index, term }, state, applied, ending, safePoint) => {
      const record = {
        applied: { last: { index, term }, confState: state },
        maxAppliedTs: applied,
        maxEndingTs: ending,
        safePoint,
      }
      const message = create(RaftMetaSchema, {
        regionId: BigInt(id),
        term: BigInt(term),
        appliedIndex: BigInt(index),
        membership: {
          voters: state.voters.map(BigInt),
          votersOutgoing: state.votersOutgoing.map(BigInt),
          learners: state.learners.map(BigInt),
          learnersNext: state.learnersNext.map(BigInt),
          autoLeave: state.autoLeave,
        },
        maxAppliedTs: applied,
        maxEndingTs: ending,
        safePoint,
      })
      expect(encodeRaftRecord(id, record)).toEqual(toBinary(RaftMetaSchema, message))
    }),
  )
})
