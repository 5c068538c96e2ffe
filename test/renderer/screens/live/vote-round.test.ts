import { expect, it } from 'vitest'
import { EMPTY_SCENE, sceneAfter } from '#renderer/services/live/scene'
import type { ReplicaEvent, ReplicaMoment } from '#tools/inspection/regions/live-region'

const S2 = 20_002
const S3 = 20_003
const S4 = 20_004
const asks = (term: number, isPreVote = false): ReplicaEvent => ({ kind: 'votes-requested', term, isPreVote })
const grants = (candidate: number, isPreVote = false): ReplicaEvent => ({
  kind: 'vote-granted',
  candidate,
  term: 3,
  isPreVote,
})
const refuses = (candidate: number): ReplicaEvent => ({
  kind: 'vote-refused',
  candidate,
  term: 3,
  isPreVote: false,
  reason: 'log-behind',
})

/** @param events with the store and the end of its log */
function roundsOf(events: ReadonlyArray<readonly [storeId: number, lastIndex: number, event: ReplicaEvent]>) {
  let scene = EMPTY_SCENE
  return events.map(([storeId, lastIndex, event]) => {
    const replica = { storeId, lastIndex, event, entries: [] } as unknown as ReplicaMoment
    scene = sceneAfter(scene, { kind: 'raft', replica, atMs: 1 })
    return scene.vote
  })
}

const election = roundsOf([
  [S2, 6, { kind: 'election-timeout' }],
  [S2, 6, asks(3, true)],
  [S3, 6, grants(S2, true)],
  [S2, 6, asks(3)],
  [S3, 5, grants(S2)],
  [S4, 7, refuses(S2)],
  [S2, 6, { kind: 'elected' }],
  [S3, 6, { kind: 'election-timeout' }],
])
const answersAt = (id: number, rounds = election) => {
  const round = rounds[id]
  return round && [...round.ballots].map(([storeId, { isGranted, reason }]) => `${storeId} ${isGranted} ${reason}`)
}

it('has the answers that have come until the shown moment', () => {
  const own = `${S2} true own`
  expect(answersAt(3)).toEqual([own])
  expect(answersAt(4)).toEqual([own, `${S3} true older`])
  const all = [own, `${S3} true older`, `${S4} false log-behind`]
  expect([answersAt(5), answersAt(6)]).toEqual([all, all])
})

it('separates a vote from the question before it, and from the next one', () => {
  expect(election[2]).toMatchObject({ isPreVote: true, term: 3 })
  expect(answersAt(2)).toEqual([`${S2} true own`, `${S3} true equal`])
  expect([answersAt(0), answersAt(7)]).toEqual([undefined, undefined])
})

it('keeps a separate tally for each of two candidates that campaign at once', () => {
  const rounds = roundsOf([
    [S2, 6, asks(3)],
    [S3, 5, asks(3)],
    [S4, 6, grants(S2)],
    [S4, 6, refuses(S3)],
    [S2, 6, { kind: 'elected' }],
  ])
  expect(answersAt(3, rounds)).toEqual([`${S3} true own`, `${S4} false log-behind`])
  expect(answersAt(4, rounds)).toEqual([`${S2} true own`, `${S4} true equal`])
})

it('does not count a late answer to the pre-vote as a vote', () => {
  const rounds = roundsOf([
    [S2, 6, asks(3, true)],
    [S2, 6, asks(3)],
    [S3, 6, grants(S2, true)],
    [S4, 6, grants(S2)],
  ])
  expect(answersAt(3, rounds)).toEqual([`${S2} true own`, `${S4} true equal`])
})
