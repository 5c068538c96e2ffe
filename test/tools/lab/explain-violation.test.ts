import { expect, it } from 'vitest'
import { english, type TextValue } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { replica } from '#test/renderer/screens/lab/recorded-replica'
import type { RecordedReplica } from '#tools/lab/recording'
import { explainViolation, findWriteMissingOnLeader } from '#tools/lab/story/explain-violation'
import { explainWrongResponse, describeRequest, type Explanation } from '#tools/lab/story/explain-wrong-response'

const put = {
  client: 'client 1',
  kind: 'put',
  table: 'people',
  key: 'ada',
  value: 'x',
  askedAt: 10,
  endedAt: 12,
  outcome: 'done',
  storeId: 20_001,
  regionId: 1001,
  step: 1,
} as const
const noRow = { ...put, kind: 'get', value: null, askedAt: 38, endedAt: 40, mark: 'wrong', step: undefined } as const
const entries = [{ index: 3, term: 2, kind: 'put' as const, key: 'ada', value: 'x' }]
const replicas = [
  replica(10, { lastIndex: 3, savedIndex: 3, entries }),
  replica(20, { role: 'leader', lastIndex: 3, savedIndex: 3, committedIndex: 3, appliedIndex: 3, entries }),
  replica(30, { role: 'leader', lastIndex: 3, savedIndex: 2, committedIndex: 3, appliedIndex: 3, entries }),
  replica(25, { storeId: 20_002, lastIndex: 3, appliedIndex: 3, entries }),
]

const leadsWithout = text('violations.leadsWithout', {
  node: text.node(20_002),
  leads: 3,
  index: 3,
  term: 2,
  held: text('violations.nothing'),
})

function explained(said: TextValue, shown: readonly RecordedReplica[] = replicas, isTwice = false): readonly string[] {
  const violation = { event: 40, message: english(said), text: said, nodeId: 20_002, regionId: 1001 }
  return linesOf(explainViolation({ ...violation, check: 'leader-completeness' }, [put], shown, isTwice))
}

const linesOf = (found: Explanation | undefined) =>
  (found?.sentences ?? []).map((each) => `${each.event}: ${english(each.text)}`)

it('names a wrong answer that belongs to no action', () => {
  expect(english(describeRequest(noRow))).toBe('The final check reads people/ada. S1 finds no row.')
})

it('shows that a store answered before it had committed the write', () => {
  const late = replica(11, { role: 'leader', lastIndex: 3, committedIndex: 2, entries })
  const early = '12: S1 has not committed this write yet.'
  expect(linesOf(explainWrongResponse(noRow, [put, noRow], [replica(5), late]))).toContain(early)
  expect(
    linesOf(explainWrongResponse(noRow, [put, noRow], [replica(5), { ...late, committedIndex: 3 }])),
  ).not.toContain(early)
})

it.each([
  ['is a later row of a committed batch', { committedIndex: 3, entries: [{ ...entries[0]!, key: 'bob' }] }],
  ['went to another region', { regionId: 1002, committedIndex: 2, entries: [] }],
])('does not call a write uncommitted that %s', (_where, state) => {
  const states = [
    replica(5, { regionId: 'regionId' in state ? state.regionId : 1001 }),
    replica(11, { lastIndex: 3, ...state }),
  ]
  expect(linesOf(explainWrongResponse(noRow, [put, noRow], states))).toEqual(['40: This answer is wrong.'])
})

it('explains a value by the refused write that it comes from', () => {
  const missed = { ...put, mark: 'missed' } as const
  const refused = { ...put, kind: 'put-if', value: 'y', askedAt: 20, endedAt: 22, outcome: 'refused' } as const
  const wrong = { ...noRow, value: 'y' }
  const { requests, why } = explainWrongResponse(wrong, [missed, refused, wrong], [])
  expect(requests).toEqual([refused, wrong])
  expect(english(why)).toBe('S1 answers y for people/ada, although the write of y was refused.')
})

it('shows when a client got the wrong answer, which the checks at the end noticed', () => {
  expect(linesOf(explainWrongResponse(put, [put], []))).toEqual(['12: The answer in step 1 is wrong.'])
})

it('names the read that has seen an unconfirmed write, if a later read returns the older value', () => {
  const missed = { ...put, mark: 'missed' } as const
  const unconfirmed = { ...put, value: 'y', askedAt: 20, outcome: 'unknown' } as const
  const read = { ...put, kind: 'get', value: 'y', askedAt: 25, endedAt: 26 } as const
  const wrong = { ...noRow, value: 'x' }
  const otherTable = { ...unconfirmed, table: 'pets' }
  const { requests, why } = explainWrongResponse(wrong, [missed, unconfirmed, otherTable, read, { ...read }, wrong], [])
  expect(requests).toEqual([missed, unconfirmed, read, wrong])
  expect(english(why)).toBe('S1 answers x for people/ada, which does not fit the other requests for this row.')
})

it('lists the results of two stores for the same entry', () => {
  const [one, other] = [false, true].map((state) => `{"kind":"applied","ts":"5","keyStates":[${state}]}`)
  const message = text('violations.otherResult', {
    node: text.node(20_002),
    index: 3,
    term: 2,
    result: String(one),
    peer: text.node(20_001),
    peerResult: String(other),
  })
  expect(explained(message)).toEqual([
    '20: S1 applies entry 3 (write ada): done.',
    '25: S2 applies entry 3 (write ada): no effect, because the row is not as expected.',
  ])
  expect(explained(message, replicas, true)).toContain(
    '20: S1 applies entry 3 twice. Second result of entry 3 (write ada): done.',
  )
})

const loss = [
  '20: S1 commits entry 3 (write ada): most stores report it saved.',
  '30: Entry 3 is not on the disk of S1.',
]

it('shows where a committed entry was lost', () => {
  expect(explained(leadsWithout)).toEqual([...loss, '40: S2 leads without entry 3.'])
  const failed =
    'store-2 failed: The Raft core of region 1001 stopped: This member once had entry 3, but its log now ends at 2.'
  expect(explained(failed)).toEqual([
    ...loss,
    '40: S2 learns that entry 3 is committed, but does not have it, so it stops.',
  ])
})

it('calls a write lost only if it was confirmed, and the leader has none of its entries', () => {
  const violation = { nodeId: 20_002, regionId: 1001 }
  const write = { ...put, regionId: 1001 }
  const lacking = [...replicas, replica(40, { storeId: 20_002, role: 'leader', lastIndex: 2 })]
  expect(findWriteMissingOnLeader(violation, [write], lacking)).toBe(write)
  expect(findWriteMissingOnLeader(violation, [write], replicas)).toBeUndefined()
  const others = [
    { ...write, outcome: 'unknown' },
    { ...write, value: 'y' },
    { ...write, regionId: 1002 },
  ] as const
  expect(findWriteMissingOnLeader(violation, others, lacking)).toBeUndefined()
  const firstTry = replica(5, { committedIndex: 2, entries: [{ ...entries[0]!, index: 2 }] })
  expect(findWriteMissingOnLeader(violation, [write], [firstTry, ...lacking])).toBeUndefined()
})

it('does not mistake a replaced entry of another term for the lost one', () => {
  const other = [{ index: 3, term: 1, kind: 'put' as const, key: 'bob', value: 'x' }]
  const replaced = [
    replica(10, { storeId: 20_002, lastIndex: 3, savedIndex: 3, entries: other }),
    replica(22, { storeId: 20_002, lastIndex: 2, savedIndex: 2 }),
  ]
  expect(explained(leadsWithout, [...replaced, ...replicas])).toEqual([...loss, '40: S2 leads without entry 3.'])
})

it('lists nothing that it does not know', () => {
  expect(explained('The cluster did not recover.')).toEqual([])
  expect(explained(leadsWithout, [])).toEqual(['40: S2 leads without entry 3.'])
})
