import { expect, it } from 'vitest'
import { english } from '#locales/tools/text'
import type { StoryRequest } from '#tools/lab/story/explain-wrong-response'
import { describeWriteOutcome } from '#tools/lab/story/write-outcome'

function request(kind: 'put' | 'get', value: string | null, askedAt: number): StoryRequest {
  return { client: 'client 1', kind, key: 'ada', value, askedAt, endedAt: askedAt + 5, outcome: 'done', step: 1 }
}
const first = request('put', '1', 10)
const twoWrites = [first, request('get', '1', 20), request('put', '2', 30), request('get', '2', 40)]
const outcomeOf = (requests: readonly StoryRequest[], forkEvent = 0, lost?: StoryRequest) =>
  english(describeWriteOutcome(requests, forkEvent, lost) ?? '')

it('speaks of the lost write, else of the write at the fork, else of the last one', () => {
  expect(outcomeOf(twoWrites, 30, first)).toBe('In this branch, the write ada = 1 is confirmed, and then lost.')
  expect(outcomeOf(twoWrites, 10)).toContain('ada = 1 is confirmed; a later read returns 1.')
  expect(outcomeOf(twoWrites)).toContain('ada = 2 is confirmed; a later read returns 2.')
})

it('does not call a read later if it began before the write was confirmed', () => {
  const read = request('get', null, 12)
  expect(outcomeOf([first, read])).toContain('is confirmed.')
  expect(outcomeOf([{ ...first, outcome: 'unknown' }, read])).toContain('never confirmed; a later read finds no such')
})

it('says nothing about the writes of the final check', () => {
  expect(outcomeOf([{ ...first, step: undefined }])).toBe('')
})

it('names a stale read, even if a later one is right', () => {
  const stale = { ...request('get', '0', 20), mark: 'wrong' } as const
  expect(outcomeOf([first, stale, request('get', '1', 30)])).toContain('a later read returns 0.')
})
