import { expect, it } from 'vitest'
import { english } from '#locales/tools/text'
import type { ActionJournal } from '#tools/lab/story/action-journal'
import type { StoryRequest } from '#tools/lab/story/explain-wrong-response'
import { tellStory } from '#tools/lab/story/tell-story'
import { parseRun } from '#tools/simulation/cluster/run-file'
import { EXTRA_CLIENT } from '#tools/simulation/common/rules'

const row = { client: EXTRA_CLIENT, table: 't', key: 'a', outcome: 'done', storeId: 20_001 } as const
const missed = { ...row, kind: 'put', value: 'e1', askedAt: 10, endedAt: 12, mark: 'missed' } as const
const wrong = { ...row, kind: 'get', value: 'v', askedAt: 20, endedAt: 30, mark: 'wrong', stages: ['cache'] } as const

function storyOf(requests: readonly StoryRequest[], actions = ''): readonly string[] {
  const journal: Partial<ActionJournal> = {
    requestsOf: () => requests,
    outcomeOf: () => ({ event: 0, clause: undefined }),
    leadersAt: () => ({ named: new Map(), only: 0 }),
    regionAt: () => undefined,
    responseTo: () => undefined,
  }
  return tellStory({
    ...parseRun(`dingo-lab 1\nseed 1\n${actions}`),
    journal: journal as ActionJournal,
    violation: { check: 'linearizability', event: 99, message: '', text: '', nodeId: 20_001, regionId: 1001 },
    firstEvent: 0,
    clusters: [],
    regions: [],
  }).map(({ text }) => english(text))
}

const judged = [
  'The extra client reads t/a. S1 answers v.',
  'On S1, the request passed through cache.',
  'This answer is wrong.',
]

it('explains a wrong answer right after its request, although a write overlaps it', () => {
  const overlapping = { ...row, kind: 'put', value: 'e2', askedAt: 20, endedAt: 40 } as const
  expect(storyOf([missed, wrong, overlapping]).slice(1, -1)).toEqual([
    ...judged,
    'The extra client writes e2 to t/a. S1 confirms.',
  ])
})

it('explains a wrong answer before an action of the same event', () => {
  expect(storyOf([missed, wrong], '@30 kill store-2').slice(1, -1)).toEqual([...judged, 'S2 is killed.'])
})
