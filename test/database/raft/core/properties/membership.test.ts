import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { RaftError } from '../../../../../src-main/database/raft/core/errors'
import { Changer, checkMembership, restoreMembership } from '../../../../../src-main/database/raft/core/membership'
import type { ConfChange, ConfChangeSingle } from '../../../../../src-main/database/raft/core/model/conf-change'
import {
  confChangeEntryType,
  confChangeTransitions,
  confChangeTypes,
  decodeConfChange,
  encodeConfChange,
} from '../../../../../src-main/database/raft/core/model/conf-change'
import { NO_LIMIT } from '../../../../../src-main/database/raft/core/model/entry'
import {
  EMPTY_CONFIGURATION,
  isJoint,
  confStateOf,
} from '../../../../../src-main/database/raft/core/tracker/progress-tracker'
import type { Membership } from '../../../../../src-main/database/raft/core/tracker/progress-tracker'

const LIMITS = { maxInflightMessages: 10, maxInflightBytes: NO_LIMIT }
const FOUNDED: Membership = changerOf({ configuration: EMPTY_CONFIGURATION, progress: new Map() }).simple([
  { type: 'ConfChangeAddNode', nodeId: 1 },
])

const single: fc.Arbitrary<ConfChangeSingle> = fc.record({
  type: fc.constantFrom(...confChangeTypes),
  nodeId: fc.integer({ min: 0, max: 6 }),
})
const changes = fc.array(single, { maxLength: 6 })

function changerOf(membership: Membership): Changer {
  return new Changer(membership, 10, LIMITS)
}

/** A membership with roles but without replication progress. */
function shape({ configuration, progress }: Membership) {
  return { configuration, learners: [...progress].map(([id, { isLearner }]) => [id, isLearner]).sort() }
}

/** Applies changes one at a time; undefined if that would remove the last voter. */
function oneByOne(start: Membership, list: readonly ConfChangeSingle[]): Membership | undefined {
  try {
    return list.reduce((membership, change) => changerOf(membership).simple([change]), start)
  } catch (error) {
    if (error instanceof RaftError) return undefined
    throw error
  }
}

describe('membership changes', () => {
  it('a joint membership change has the same result as single changes', () => {
    fc.assert(
      fc.property(changes, changes, (before, list) => {
        const start = oneByOne(FOUNDED, before)
        const simple = start && oneByOne(start, list)
        fc.pre(start !== undefined && simple !== undefined)
        const joint = changerOf(start).enterJoint(false, list)
        expect(isJoint(joint.configuration)).toBe(true)
        expect(joint.configuration.voters.outgoing).toEqual(start.configuration.voters.incoming)
        expect(shape(changerOf(joint).leaveJoint())).toEqual(shape(simple))
      }),
      { numRuns: 2000 },
    )
  })

  it('a membership change never modifies the original membership, even if it is refused', () => {
    fc.assert(
      fc.property(changes, changes, fc.boolean(), (before, list, joint) => {
        const start = oneByOne(FOUNDED, before) ?? FOUNDED
        const members = shape(start)
        try {
          const changer = changerOf(start)
          checkMembership(joint ? changer.enterJoint(true, list) : changer.simple(list))
        } catch (error) {
          expect(error).toBeInstanceOf(RaftError)
        }
        expect(shape(start)).toEqual(members)
      }),
    )
  })

  it('majorities before and after a single membership change always overlap', () => {
    fc.assert(
      fc.property(changes, single, (before, change) => {
        const start = oneByOne(FOUNDED, before) ?? FOUNDED
        const after = oneByOne(start, [change])
        fc.pre(after !== undefined)
        const [old, young] = [start, after].map(({ configuration }) => configuration.voters.incoming)
        const all = new Set([...(old ?? []), ...(young ?? [])])
        const majority = (ids: readonly number[] = []) => Math.floor(ids.length / 2) + 1
        expect(majority(old) + majority(young)).toBeGreaterThan(all.size)
      }),
    )
  })

  it('a stored membership, joint or not, can be restored', () => {
    fc.assert(
      fc.property(changes, changes, fc.boolean(), (before, list, autoLeave) => {
        const start = oneByOne(FOUNDED, before) ?? FOUNDED
        fc.pre(oneByOne(start, list) !== undefined)
        const joint = changerOf(start).enterJoint(autoLeave, list)
        for (const membership of [start, joint]) {
          const restored = restoreMembership(confStateOf(membership.configuration), 10, LIMITS)
          expect(shape(restored)).toEqual(shape(membership))
        }
      }),
    )
  })

  it('a membership change keeps the progress of remaining members', () => {
    const start = oneByOne(FOUNDED, [{ type: 'ConfChangeAddNode', nodeId: 2 }])
    const progress = start?.progress.get(2)
    progress?.maybeUpdate(7)
    const demoted = start && changerOf(start).simple([{ type: 'ConfChangeAddLearnerNode', nodeId: 2 }])
    expect(demoted?.progress.get(2)).toMatchObject({ match: 7, isLearner: true })
    expect(progress).toMatchObject({ match: 7, isLearner: false })
  })
})

describe('encoded membership changes', () => {
  const context = fc.uint8Array({ maxLength: 20 })
  const nodeId = fc.oneof(fc.integer({ min: 0, max: 300 }), fc.maxSafeNat())
  const type = fc.constantFrom(...confChangeTypes)
  const change: fc.Arbitrary<ConfChange> = fc.oneof(
    fc.record({ version: fc.constant(1 as const), type, nodeId, context }),
    fc.record({
      version: fc.constant(2 as const),
      transition: fc.constantFrom(...confChangeTransitions),
      changes: fc.array(fc.record({ type, nodeId }), { maxLength: 5 }),
      context,
    }),
  )

  it('an encoded membership change can be decoded', () => {
    fc.assert(
      fc.property(change, (original) => {
        const data = encodeConfChange(original)
        expect(decodeConfChange({ type: confChangeEntryType(original), data })).toEqual(original)
      }),
      { numRuns: 1000 },
    )
  })

  it('truncated, extended or random bytes are not accepted as another membership change', () => {
    fc.assert(
      fc.property(
        change,
        fc.nat({ max: 40 }),
        fc.uint8Array({ minLength: 1, maxLength: 30 }),
        (original, cut, noise) => {
          const data = encodeConfChange(original)
          const decode = (bytes: Uint8Array) => () =>
            decodeConfChange({ type: confChangeEntryType(original), data: bytes })
          if (cut > 0 && cut < data.length) expect(decode(data.subarray(0, cut))).toThrowError(RaftError)
          if (data.length > 0) expect(decode(Uint8Array.of(...data, 0))).toThrowError(/length of its context/)
          try {
            encodeConfChange(decode(noise)())
          } catch (error) {
            expect(error).toBeInstanceOf(RaftError)
          }
        },
      ),
      { numRuns: 1000 },
    )
  })

  it('leaving a joint configuration needs no bytes, so that no limit can refuse it', () => {
    const leave = {
      version: 2,
      transition: 'ConfChangeTransitionAuto',
      changes: [],
      context: new Uint8Array(0),
    } as const
    expect(encodeConfChange(leave)).toHaveLength(0)
  })
})
