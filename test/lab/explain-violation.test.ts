import { expect, it } from 'vitest'
import type { RecordedReplica } from '../../src-main/lab/recording'
import { explainViolation } from '../../src-main/lab/story/explain-violation'
import { english, text } from '../../src-main/shared/words/text'
import type { TextValue } from '../../src-main/shared/words/text'
import { action } from '../../src-main/simulation/cluster/actions'
import { replica } from '../renderer/screens/lab/recorded-replica'

const put = action('put KEY VALUE', 'people/ada', '1')
const actions = [{ event: 10, step: 1, action: put, end: { event: 12, words: undefined, confirmedBy: 20_001 } }]
const entries = [{ index: 3, term: 2, kind: 'put' as const, key: 'ada', value: 'x' }]
const replicas = [
  replica(10, { lastIndex: 3, savedIndex: 3, entries }),
  replica(20, { role: 'leader', lastIndex: 3, savedIndex: 3, committedIndex: 3, appliedIndex: 3, entries }),
  replica(30, { role: 'leader', lastIndex: 3, savedIndex: 2, committedIndex: 3, appliedIndex: 3, entries }),
  replica(25, { storeId: 20_002, lastIndex: 3, appliedIndex: 3, entries }),
]

const noRow = text('violations.noOrder', { client: 'client 3', operation: 'get("people/ada") → nothing' })
const leadsWithout = text('violations.leadsWithout', {
  ...{ node: 20_002, leads: 3, index: 3, term: 2, held: text('violations.nothing') },
})

function explained(said: TextValue, shown: readonly RecordedReplica[] = replicas, isTwice = false): readonly string[] {
  const violation = { event: 40, check: '', message: english(said), text: said, nodeId: 20_002, regionId: 1001 }
  return explainViolation(violation, actions, shown, isTwice).map((each) => `${each.event}: ${english(each.text)}`)
}

it('names a wrong answer that belongs to no action', () => {
  expect(explained(noRow)).toEqual(['40: A client reads people/ada, and gets a wrong answer: there is no such row.'])
})

it('shows that a store answered before it had committed the write', () => {
  const late = replica(11, { role: 'leader', lastIndex: 3, committedIndex: 2, entries })
  const early = '12: S1 has not committed this write yet.'
  expect(explained(noRow, [replica(5), late])).toContain(early)
  expect(explained(noRow, [replica(5), { ...late, committedIndex: 3 }])).not.toContain(early)
})

it('shows when a client got the wrong answer, which the checks at the end noticed', () => {
  const message = text('violations.noOrderAt', {
    ...{ client: 'client 3', store: 'store 1', region: 80_001 },
    event: 12,
    operation: 'put("people/ada", "1") → done',
  })
  expect(explained(message)).toEqual(['12: The answer in step 1 is wrong.'])
})

it('lists the results of two stores for the same entry', () => {
  const [one, other] = [false, true].map((state) => `{"kind":"applied","ts":"5","keyStates":[${String(state)}]}`)
  const message = text('violations.otherResult', {
    ...{ node: 20_002, index: 3, term: 2, result: String(one), peer: 20_001, peerResult: String(other) },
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
  const failed = 'store-2 failed: The Raft core of region 1001 stopped: tocommit(3) is out of range [lastIndex(2)].'
  expect(explained(failed)).toEqual([
    ...loss,
    '40: S2 learns that entry 3 is committed, but does not have it, so it stops.',
  ])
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
