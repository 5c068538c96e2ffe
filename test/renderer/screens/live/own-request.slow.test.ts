import { DOMWrapper, flushPromises, mount } from '@vue/test-utils'
import { expect, it } from 'vitest'
import type { App } from 'vue'
import { hexToBytes } from '#base/bytes/hex'
import type { TracingState } from '#database/tracing/tracing-views'
import LiveScreen from '#renderer/screens/live/LiveScreen.vue'
import { ReportedError } from '#renderer/services/connection/api-client'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { FakeApi } from '#test/renderer/support/fake-api'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import { toBase64 } from '#tools/stepping/common/composed-request'
import { table } from '../data/some-tables'

const encode = (text: string) => new TextEncoder().encode(text)
const tiles = [someTile(80_001, { keys: { from: '', to: 'g' } }), someTile(80_002, { keys: { from: 'g', to: '' } })]
const rows = new Map(Object.entries({ anna: '100', ben: '50', cleo: 'blue' }))

/** @param namespace `x` has transactions */
async function open(kind: string, namespace: 'r' | 'x', columns?: readonly object[]) {
  const keyOf = (name: string) => encode(`${namespace}\0\0\0\0\0\0\0\x01${name}`)
  const nameOf = (key: KeyInput) => (key.kind === 'row' ? key.values[0] : key.kind === 'table' && key.text) as string
  const api = new FakeApi()
  const borders = ['', 'g', '~'].map((name) => ({ bytes: keyOf(name) }))
  const segments = tiles.map((tile, at) => ({ ...tile, startKey: borders[at], endKey: borders[at + 1] }))
  const pairs = [...rows].reverse().map(([name, value]) => ({ key: { bytes: keyOf(name) }, value: encode(value) }))
  const answers = {
    'inspection.liveLog': () => ({ logId: 'log', after: 0, entries: [] }),
    'lessons.list': () => [],
    'keyspace.line': () => ({ segments }),
    'tables.detail': () => ({ table: { rowFormat: columns ? 'columns' : 'key-value' }, columns }),
    'keyspace.resolve': ({ key }: { key: KeyInput }) => ({
      bytes: key.kind === 'raw' ? hexToBytes(key.hex) : keyOf(nameOf(key)),
    }),
    'keyspace.value': ({ key }: { key: KeyInput }) => ({
      value: rows.has(nameOf(key)) ? encode(rows.get(nameOf(key))!) : undefined,
    }),
    'keyspace.page': () => ({ pairs }),
    'tables.tree': () => [{ schemaId: 2, name: 'DINGO', tables: [table(7, 'books')] }],
    'tables.createInSteps': () => ({ traceId: 'a1' }),
    'tables.dropPreview': () => ({ regionIds: [80_001], keyCount: 0, sizeBytes: 0 }),
    'tables.dropInSteps': () => ({ traceId: 'a1' }),
    'tracing.continueAll': () => undefined,
    'tracing.run': () => ({ traceId: 'a1' }),
    'tracing.transfer': () => ({ traceId: 'a1' }),
  }
  for (const [procedure, answer] of Object.entries(answers)) api.answers.set(procedure, answer)
  await api.router.push(`/live?own=${kind}`)
  const install = (app: App) => {
    api.plugin().install(app)
    app.runWithContext(() => {
      useSessionStore().receive(someSession())
      useOverviewStore().receive(someOverview(tiles))
    })
  }
  mount(LiveScreen, { global: { plugins: [{ install }] }, attachTo: document.body })
  await flushPromises()
  const dialog = () => new DOMWrapper(document.body).get('[role=dialog]')
  const fields = () => dialog().findAll<HTMLInputElement>('.fields :is(input, textarea)')
  return {
    api,
    keyOf,
    fields,
    text: () => dialog().text(),
    sent: (name = 'tracing.run') => api.calls.filter(({ procedure }) => procedure === name).map(({ input }) => input),
    type: async (...texts: readonly string[]) => {
      for (const [at, text] of texts.entries()) await fields()[at]!.setValue(text)
      await flushPromises()
    },
    submit: async () => {
      await dialog().get('form').trigger('submit')
      await flushPromises()
    },
  }
}

it('writes the typed row step by step, and says if its key is in another region', async () => {
  const { api, keyOf, fields, text, type, submit, sent } = await open('write', 'r')
  expect(document.activeElement).toBe(fields()[0]?.element)
  await type('eve')
  expect(text()).toContain('On the screen: users, keys before g.')
  await submit()
  expect([sent(), document.activeElement]).toEqual([[], fields()[1]?.element])
  expect(text()).toContain('Enter a value.')
  await type('zoe', 'teal')
  expect(text()).toContain('which Live will show: users, keys from g.')
  await submit()
  const kv = { key: toBase64(keyOf('zoe')), value: toBase64(encode('teal')) }
  expect(sent()).toMatchObject([{ operation: 'KvPut', json: JSON.stringify({ kv }, undefined, 2), step: 'each' }])
  expect(api.router.currentRoute.value.query).toEqual({ trace: 'a1' })
})

it.each([
  ['read', 'r', 'KvGet'],
  ['read', 'x', 'TxnGet'],
  ['delete', 'r', 'KvBatchDelete'],
  ['delete', 'x', 'Transaction'],
] as const)('sends a %s in the namespace %s as %s', async (kind, namespace, operation) => {
  const { type, submit, sent } = await open(kind, namespace)
  await type('anna')
  await submit()
  expect(sent()).toMatchObject([{ operation }])
})

it('creates a table step by step, under a name that is free', async () => {
  const { api, submit, sent } = await open('create', 'r')
  await new DOMWrapper(document.body).get('input[value=rocks]').setValue(true)
  await submit()
  expect(sent('tables.createInSteps')).toMatchObject([{ name: 'books2', engine: 'rocks' }])
  expect(api.router.currentRoute.value.query).toEqual({ trace: 'a1' })
})

it('deletes a table step by step only after the user has confirmed it', async () => {
  const { submit, sent } = await open('drop', 'r')
  await submit()
  const confirm = () =>
    [...document.querySelectorAll('button')].find((each) => each.textContent.includes('Delete step'))
  await expect.poll(() => confirm()?.disabled).toBe(false)
  expect(sent('tables.dropInSteps')).toEqual([])
  confirm()?.click()
  await expect.poll(() => sent('tables.dropInSteps')).toEqual([{ tableId: 7 }])
})

it('has no unsaved input after the user has chosen a table to delete', async () => {
  const { submit } = await open('drop', 'r')
  const mayClose = () => window.dispatchEvent(new Event('beforeunload', { cancelable: true }))
  await new DOMWrapper(document.body).get('[role=dialog] form').trigger('input')
  expect(mayClose()).toBe(false)
  await submit()
  await expect.poll(mayClose).toBe(true)
})

it('keeps the row for the next request, and leaves the focus where the user has moved it', async () => {
  const { api, fields, type, submit } = await open('write', 'r')
  await type('eve', 'teal')
  await submit()
  const answers: Array<(detail: object) => void> = []
  api.answers.set('tables.detail', () => new Promise((resolve) => answers.push(resolve)))
  await api.router.replace('/live?own=write')
  await flushPromises()
  expect(fields().map(({ element }) => element.value)).toEqual(['eve', 'teal'])
  fields()[1]?.element.focus()
  answers[0]?.({ table: { rowFormat: 'key-value' } })
  await flushPromises()
  expect(document.activeElement).toBe(fields()[1]?.element)
})

it('asks before the page closes with a request that was typed but not sent', async () => {
  const { type, submit } = await open('write', 'r')
  const mayClose = () => window.dispatchEvent(new Event('beforeunload', { cancelable: true }))
  expect(mayClose()).toBe(true)
  await type('eve', 'teal')
  expect(mayClose()).toBe(false)
  await submit()
  expect(mayClose()).toBe(true)
})

it('does not ask before the page closes if the user has only chosen another kind of request', async () => {
  await open('write', 'r')
  await new DOMWrapper(document.body).get('input[value=read]').trigger('input')
  expect(window.dispatchEvent(new Event('beforeunload', { cancelable: true }))).toBe(true)
})

it('resumes a paused request before it sends another one', async () => {
  const { api, text, type, submit } = await open('read', 'r')
  const pause = { pauseId: 'p', stageId: '0.1', stage: 'client.kvPut', nodeId: 0 }
  useTracingStore().receive({ pauses: [pause], traces: [], breakpoints: [] } as unknown as TracingState)
  await type('anna')
  expect(text()).toContain('Another request is paused')
  await submit()
  const names = api.calls.map(({ procedure }) => procedure).filter((name) => /continueAll|run$/.test(name))
  expect(names).toEqual(['tracing.continueAll', 'tracing.run'])
})

it('has a field for each column, marks the wrong one, and needs only the key to read', async () => {
  const columns = [
    { name: 'age', sqlType: 'INTEGER', nullable: true },
    { name: 'name', sqlType: 'VARCHAR', nullable: false, keyPosition: 0 },
  ]
  const { api, keyOf, fields, type, submit, sent } = await open('write', 'r', columns)
  api.answers.set('keyspace.encodeRow', () => {
    throw new ReportedError({ code: 'INVALID_ARGUMENT', message: 'Not a number.', details: { column: 0 } })
  })
  await type('old', 'eve')
  await submit()
  expect(sent('keyspace.encodeRow')).toMatchObject([{ cells: ['old', 'eve'] }])
  expect(fields().map((each) => each.attributes('aria-invalid'))).toEqual(['true', undefined])
  await api.router.replace('/live?own=read')
  await flushPromises()
  expect(fields().map(({ element }) => element.value)).toEqual(['eve'])
  await submit()
  expect(sent()).toMatchObject([
    { operation: 'KvGet', json: expect.stringContaining(toBase64(keyOf('eve'))) as string },
  ])
})

it('suggests two rows with numbers for a transfer, and refuses rows and amounts that do not fit', async () => {
  const { keyOf, fields, text, type, submit, sent } = await open('transfer', 'x')
  expect(fields().map(({ element }) => element.value)).toEqual(['ben', 'anna', '10'])
  for (const [typed, reason] of [
    [['anna', 'anna', '5'], 'Enter two different rows'],
    [['anna', 'cleo', '5'], 'is not a whole number'],
    [['dora', 'ben', '5'], 'There is no such row'],
    [['anna', 'ben', '1.5'], 'Enter a whole number from 1'],
    [['anna', 'ben', '0'], 'Enter a whole number from 1'],
  ] as const) {
    await type(...typed)
    await submit()
    expect(text()).toContain(reason)
  }
  await type('anna', 'ben', '30')
  expect(text()).toMatch(/Now 100, afterwards 70.*Now 50, afterwards 80/)
  await submit()
  expect(sent('tracing.transfer')).toEqual([{ amount: 30, from: keyOf('anna'), to: keyOf('ben') }])
})

it('leads from a table without transactions to one in which a transfer works', async () => {
  const { api, text, submit } = await open('transfer', 'r')
  expect(text()).toContain('The table users does not support transactions.')
  const tables = ['bank', 'bank_2'].map((name, tableId) => ({ tableId, name }))
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'dingo', tables }])
  api.answers.set('tables.detail', ({ tableId }: { tableId: number }) => ({
    table: { rowFormat: 'key-value' },
    partitions: [{ regionId: 80_001 + tableId, isTransactional: tableId === 1 }],
  }))
  await submit()
  expect(api.router.currentRoute.value.query).toEqual({ own: 'transfer', region: '80002' })
})
