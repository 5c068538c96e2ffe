import { mount } from '@vue/test-utils'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { computed, nextTick } from 'vue'
import TransactionPicture from '#renderer/screens/live/TransactionPicture.vue'
import { useTransaction } from '#renderer/screens/live/use-transaction'
import { useLiveStore } from '#renderer/services/live/live-store'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { someOverview, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import { FakeLiveLog, pausedAt } from '#test/renderer/support/fake-live-log'
import type { LessonProgress } from '#tools/lessons/lesson'

const REGION = 80_001
const LEADER = 20_001

/** A request of the client and the answer of the store. */
function call(operation: string, request: object, answer: object = {}) {
  const place = { operation, regionId: REGION, before: [], after: [] }
  const asked = [{ json: JSON.stringify({ start_ts: '1', ...request }) }]
  const first = { TxnGet: 'client.txnGet', TxnPrewrite: 'client.prewrite' }[operation] ?? 'client.commitPrimary'
  return [
    { ...place, stage: first, nodeId: 0, before: asked },
    { ...place, stage: 'service.validate', nodeId: LEADER, before: asked },
    { ...place, stage: 'service.respond', nodeId: LEADER, after: [{ json: JSON.stringify(answer) }] },
  ]
}
const reads = [...call('TxnGet', { key: 'anna' }, { value: '100' }), ...call('TxnGet', { key: 'ben' }, { value: '50' })]
const mutations = [
  { op: 'Put', key: 'anna', value: '70' },
  { op: 'Put', key: 'ben', value: '80' },
]
const locks = call('TxnPrewrite', { mutations, primary_lock: 'anna' })
const commitOf = (key: string) => call('TxnCommit', { keys: [key], commit_ts: '42' })

let api: FakeApi
let log: FakeLiveLog
let transaction: ReturnType<typeof useTransaction>
beforeEach(() => {
  vi.useFakeTimers()
  api = new FakeApi()
  log = new FakeLiveLog(api)
  const setup = () => {
    transaction = useTransaction({ storeIds: computed(() => [LEADER]) })
    return () => null
  }
  mount({ setup }, { global: { plugins: [api.plugin()] } })
  useOverviewStore().receive(someOverview([someTile(REGION)]))
})
afterEach(() => {
  vi.useRealTimers()
})

let number = 0
async function show(stages: readonly object[], operation = 'Transaction') {
  number += 1
  const traceId = `a${number}`
  useLiveStore().look({ regionId: REGION, traceId })
  log.request({ traceId, operation }, [...stages, pausedAt('raftManager.route')])
  await nextTick()
  const { title, cards = [], columns = [] } = transaction.value ?? {}
  const now = columns.find(({ isNow }) => isNow)
  return {
    title,
    cards: cards.map(({ key, state, about }) => [key, state, about].join(', ')),
    others: now && [now.title, ...now.values, now.sum].join(' '),
  }
}

it('does not name a change while a transfer only reads', async () => {
  expect((await show(reads.slice(0, 3))).title).toBe('Transaction with anna')
})

it('points at the row of the current call, and adds no sum before it knows two values', async () => {
  const called = () => transaction.value?.cards.map(({ isCalled }) => isCalled)
  expect([(await show(reads.slice(0, 3))).others?.trim(), called()]).toEqual(['Before 100', [true]])
  expect([(await show(reads.slice(0, 5))).others?.trim(), called()]).toEqual(['Before 100 ?', [false, true]])
})

it('says which row decides, and what others read until then', async () => {
  expect(await show([...reads, ...locks])).toEqual({
    title: 'Transfer 30 from anna to ben',
    cards: [
      'anna, locked, This row decides for the whole transaction.',
      'ben, locked, The lock says: look at the row anna.',
    ],
    others: 'Rows locked 100 50 150',
  })
  // The lock of ben leads others to the new value.
  const half = await show([...reads, ...locks, ...commitOf('anna')])
  expect(half.others).toBe('anna committed 70 80 150')
  expect(half.cards[1]).toBe('ben, locked, The lock says: look at the row anna.')
  const all = await show([...reads, ...locks, ...commitOf('anna'), ...commitOf('ben')])
  expect(all.others).toBe('All committed 70 80 150')
})

it.each([
  ['no value while the rows are only locked', [], []],
  ['both old values once the primary row is committed', commitOf('anna'), ['100', '50']],
  ['the new values after a rollback', call('TxnBatchRollback', { keys: ['anna', 'ben'] }), ['70', '80']],
])('strikes out %s', async (_name, stages, struckValues) => {
  await show([...reads, ...locks, ...stages])
  const props = { ...transaction.value!, state: '' }
  const picture = mount(TransactionPicture, { props, global: { plugins: [api.plugin()] } })
  expect(picture.findAll('del').map((value) => value.text())).toEqual(struckValues)
})

it('says that another client has removed the lock that a committed transaction has left', async () => {
  const traceId = 'stopped'
  const entry = { regionId: REGION, index: 2, term: 1 }
  const stages = [...reads, ...locks, ...commitOf('anna').map((stage) => ({ ...stage, entry }))]
  useLiveStore().look({ regionId: REGION, traceId })
  log.request({ traceId, operation: 'Transaction', state: 'done', durationMs: 1 }, stages)
  const entries = [{ index: 3, term: 1, kind: 'resolveLock', key: 'ben' }]
  log.replica({ storeId: LEADER, role: 'leader', term: 1, votes: [], lastIndex: 3, committedIndex: 3, entries })
  await nextTick()
  expect(transaction.value?.cards.map(({ about }) => about.replace(/^Committed at .*?\. /, ''))).toEqual([
    'The lock is gone.',
    'Another client has removed the lock.',
  ])
})

/** @param value as log entries have it */
function commitOther(value: string): void {
  const entry = (index: number, kind: string, written?: string) => ({
    index,
    term: 1,
    kind,
    key: 'anna',
    value: written,
  })
  const entries = [entry(1, 'prewrite', value), entry(2, 'commit')]
  log.replica({ storeId: LEADER, role: 'leader', term: 1, votes: [], lastIndex: 2, committedIndex: 2, entries })
}

it('shows what another client has written since the transaction has read the row', async () => {
  commitOther('40')
  const { cards, others } = await show(reads)
  expect(cards[0]).toBe('anna, open, Another client has written 40 in the meantime.')
  // The other client has moved 60 to a row that the picture does not have.
  expect(others?.trim()).toBe('Before 40 50')
})

it('adds the other rows of a lesson, so that the sum stays the same', async () => {
  commitOther('40')
  const lesson = { values: { anna: '40', ben: '50', cleo: '60' } } as unknown as LessonProgress
  useLessonStore().receive(lesson)
  log.add({ kind: 'lesson', lesson })
  expect((await show(reads)).others).toBe('Before 40 50 60 150')
  expect(transaction.value?.keys).toEqual(['anna', 'ben', 'cleo'])
})

it('learns from the log that the second program of a lesson has committed', async () => {
  const lesson = { scene: { transfer: { amount: 60, from: 'anna', to: 'cleo' } } } as LessonProgress
  log.add({ kind: 'lesson', lesson })
  await show(reads)
  expect(transaction.value?.second?.state).toBe('has not committed')
  commitOther('40')
  await show(reads)
  expect(transaction.value?.second?.state).toBe('has committed')
})

it('does not take a long value for another one, because log entries have only its beginning', async () => {
  const value = 'long '.repeat(20)
  const readLong = [...call('TxnGet', { key: 'anna' }, { value }), ...call('TxnGet', { key: 'ben' }, { value })]
  commitOther(`${value.slice(0, 48)}…`)
  expect((await show(readLong)).cards[0]).not.toContain('Another client')
  commitOther(`other ${value.slice(0, 42)}…`)
  expect((await show(readLong)).cards[0]).toContain('Another client')
})

it('leaves other requests, and transactions of a single row, to the picture of the stores', async () => {
  const single = call('TxnPrewrite', { mutations: mutations.slice(0, 1), primary_lock: 'anna' })
  expect((await show(single)).title).toBeUndefined()
  expect((await show(reads, 'TxnGet')).title).toBeUndefined()
})
