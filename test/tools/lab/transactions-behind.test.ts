import { expect, it } from 'vitest'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { involvedTransactions } from '#tools/lab/story/explain-violation'
import type { StoryRequest } from '#tools/lab/story/explain-wrong-response'

const common = { client: 'client 1', key: 'a, b', askedAt: 0 }
const requests: readonly StoryRequest[] = [
  { ...common, step: 1, kind: 'append', value: 'v1', startTs: '100' },
  { ...common, step: 2, kind: 'append', value: 'v2', startTs: '200' },
  { ...common, step: 3, kind: 'put', value: 'v2' },
  { ...common, step: 4, kind: 'read', value: null, startTs: '300' },
  { ...common, step: 5, kind: 'read', value: null, startTs: '400' },
]

it.each<[Text, number[]]>([
  [text('violations.lostWrite', { value: 'v1', keys: 'l/a' }), [1]],
  [text('violations.staleRead', { start: '300', value: 'v2', key: 'l/a' }), [2, 4]],
  [text('violations.readLess', { start: '400', other: '300', key: 'l/a', count: 1, before: 2 }), [4, 5]],
  [text('violations.commitsBack', { value: 'v2', other: 'v1', key: 'l/a', commit: '250', before: '260' }), [1, 2]],
  [text('violations.lastingLocks', { seconds: 60 }), []],
])('finds the transactions that a check names, case %#', (said, steps) => {
  expect(involvedTransactions({ text: said }, requests).map(({ step }) => step)).toEqual(steps)
})
