import { expect, it } from 'vitest'
import { ownNodeNames } from '#database/model/node-names'
import { english } from '#locales/text'
import { someElection, someFailure, someFault, someJob } from '#test/support/timeline-events'
import { eventText, eventTextWithDuration } from '#tools/inspection/timeline/common/event-text'
import {
  eventKinds,
  failureKinds,
  newEvent,
  type EventKind,
  type EventPeriod,
  type NewEvent,
} from '#tools/inspection/timeline/common/timeline-event'

const sentence = (event: NewEvent, shownRegionId?: number) => ownNodeNames.english(eventText(event, shownRegionId))

it.each<[Partial<EventPeriod>, string]>([
  [{ lastMs: 41_300, toMs: 52_100 }, 'about 40 s'],
  [{ lastMs: 1_150_000, toMs: 1_160_000 }, 'about 19 min'],
  [{ lastMs: 10_000, toMs: 18_200 }, 'at most 20 s'],
  [{ toMs: 300_000 }, '30 s to 5 min'],
  [{ afterMs: undefined }, 'at least 30 s'],
])('says how long %o took as exactly as it is known: %s', (period, took) => {
  expect(english(eventTextWithDuration(someFailure({}, period), 45_000))).toBe(`Store 20001 did not answer, ${took}`)
})

it.each<[Partial<EventPeriod>, string]>([
  [{}, 'at least 30 s, end not seen'],
  [{ lastMs: 10_000 }, 'end not seen'],
  [{ isLasting: true }, '30 s so far'],
  [{ afterMs: undefined, isLasting: true }, 'since before watching began'],
])('does not let %o look ended without proof: %s', (period, took) => {
  const event = someFailure({}, { ...period, toMs: undefined })
  expect(english(eventTextWithDuration(event, 45_000))).toBe(`Store 20001 does not answer, ${took}`)
})

it('words no failure that is over in the present tense', () => {
  const sentences = failureKinds.flatMap((kind) =>
    [[20_001], []].map((nodeIds) => sentence(someFailure({ kind, nodeIds }))),
  )
  expect(sentences.filter((each) => /\b(is|are|has|have|do|does|cannot)\b/.test(each))).toEqual([])
})

it('does not say "so far" of a failure that could not be checked for a while', () => {
  const event = someFailure({}, { toMs: undefined, isLasting: true })
  expect(english(eventTextWithDuration(event, 600_000))).toBe(
    'Store 20001 does not answer, at least 30 s, end not seen',
  )
})

it('has words for every kind of event, from every source', () => {
  const events = eventKinds.flatMap((kind) => [
    newEvent(kind, 0),
    someFault(kind, 0),
    someElection(kind, 0, 20_001, 7),
    someJob(kind, 0, {}, { state: 'running' }),
    someJob(kind, 0),
  ])
  expect(events.map((event) => sentence(event)).filter((each) => /timeline\.|\{/.test(each))).toEqual([])
})

it('names the node that was cut off, and the nodes that it cannot reach', () => {
  const ofLinks = (kind: EventKind, ...pairs: ReadonlyArray<readonly [number, number]>) => {
    const links = pairs.map(([from, to]) => ({ from: 20_000 + from, to: 20_000 + to, delayMs: 1_500, isCut: false }))
    return sentence(someFault(kind, 0, { links, nodeIds: [...new Set(links.flatMap(({ from, to }) => [from, to]))] }))
  }
  expect(ofLinks('links-cut', [3, 2], [2, 3], [3, 1])).toBe('You cut S3 off from S1 and S2')
  expect(ofLinks('links-cut', [3, 2], [1, 4])).toBe('You split the network')
  expect(ofLinks('links-repaired', [3, 1], [3, 2], [3, 4], [3, 5])).toBe('You reconnected S3 to the others')
  expect(ofLinks('links-slowed', [1, 2])).toBe('You delayed messages between S1 and S2 by 1.5 s')
})

it('says who did it', () => {
  expect(sentence(someFault('node-killed', 0))).toBe('You killed S1')
  expect(sentence(someFault('node-killed', 0, { by: 'cluster' }))).toBe('S1 was killed')
})

it('names the term of one region, and words several alike whether the log or a poll has found them', () => {
  expect(sentence(someElection('led', 0, 20_001, 2), 2)).toBe('S1 was elected leader of term 3')
  expect(sentence(someElection('led', 0, 20_001, 1, 2))).toBe('S1 became the leader of 2 regions')
  expect(sentence(someFailure({ kind: 'led', count: 2 }))).toBe('S1 became the leader of 2 regions')
})
