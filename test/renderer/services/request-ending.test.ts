import { expect, it } from 'vitest'
import { endingOf } from '#renderer/services/live/request-ending'
import { EMPTY_SCENE, type Scene } from '#renderer/services/live/scene'

const regionId = 1
const unanswered = {
  summary: { operation: 'KvPut', error: { code: 'CLIENT_OUTCOME_UNKNOWN' } },
  stages: [{ stage: 'client.kvPut' }, { stage: 'raft.send', entry: { regionId, index: 10, term: 2 } }],
} as unknown as Parameters<typeof endingOf>[0]

/** Returns a scene in which the winner of term 3 had this last entry, and has applied only one entry that it reports. */
function afterElection(lastIndex: number, applied: { index: number; term: number }): Scene {
  const candidate = { lastIndex, entries: [{ index: lastIndex, term: 2 }] }
  const replica = { regionId, appliedIndex: applied.index, entries: [applied] }
  const round = { term: 3, isWon: true, candidate }
  return { ...EMPTY_SCENE, replicas: new Map([[2, replica]]), rounds: new Map([[2, round]]) } as unknown as Scene
}

it.each([
  ['replaced', 9, { index: 500, term: 3 }],
  ['committed', 10, { index: 500, term: 3 }],
  ['committed', 12, { index: 500, term: 3 }],
  ['unknown', 9, { index: 9, term: 2 }],
])('a write at entry 10 is %s if the next leader had %i entries, and has applied %j', (ending, lastIndex, applied) => {
  expect(endingOf(unanswered, afterElection(lastIndex, applied))).toBe(ending)
})
