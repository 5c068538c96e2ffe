import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { h, KeepAlive, ref } from 'vue'
import { bytesToHex } from '#base/bytes/hex'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { allCommands } from '#renderer/services/commands/command-registry'
import { commandOfKey } from '#renderer/services/commands/keyboard'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { detail, table } from './some-tables'
import { vectorIndex, vectorRows } from './some-vectors'

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }
const place = ref<'data' | 'other screen' | 'other page of data'>('data')
let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper

beforeAll(() => import('#renderer/screens/data/vectors/VectorTable.vue'))

beforeEach(() => {
  happyWindow.happyDOM.setViewport({ width: 1440 })
  place.value = 'data'
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100)]
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [table(1)] }])
  api.answers.set('tables.detail', () => detail(1))
})

async function open(address: string): Promise<void> {
  await api.router.push(address)
  const kept = () => h(KeepAlive, [place.value === 'data' ? h(DataScreen) : h('p')])
  const page = () => (place.value === 'other page of data' ? h('p') : kept())
  screen = mount(page, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
}

async function visit(other: typeof place.value): Promise<void> {
  place.value = other
  await flushPromises()
  place.value = 'data'
  await flushPromises()
}

const keys = () => screen.findAll('.row-list .key').map((cell) => cell.text())

describe('Data, with a table on MemEngine', () => {
  beforeEach(() => {
    const inMemory = { ...table(1), engine: 'memory' }
    api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [inMemory] }])
    api.answers.set('tables.detail', () => ({ ...detail(1), table: inMemory }))
  })

  it('says why the table may be empty', async () => {
    await open('/data/1')
    expect(screen.text()).toContain('After each restart of its store, it is empty again.')
  })

  it('says that a row is only in memory, and does not offer to find it in the files', async () => {
    keyspace.add(pair(100, 'ada', 'one'))
    await open(`/data/1?key=${bytesToHex(keyBytes(100, 'ada'))}`)
    expect(screen.get('aside').text()).toContain('Only in memory, in MemEngine')
    expect(screen.get('aside').text()).not.toContain('Find it in the files')
  })
})

it.each([
  { width: 1440, chooser: 'nav a' },
  { width: 1000, chooser: '.title-row .menu-button' },
])('opens no form for letters that are typed on $chooser after choosing a table', async ({ width, chooser }) => {
  happyWindow.happyDOM.setViewport({ width })
  await open('/data/1')
  const target = screen.get(chooser).element
  const commandOf = (key: string, ctrlKey = false) => {
    const code = `Key${key.toUpperCase()}`
    const modifiers = { ctrlKey, altKey: false, metaKey: false, shiftKey: false }
    return commandOfKey({ key, code, ...modifiers, isComposing: false, target }, allCommands())?.id
  }
  expect([commandOf('n'), commandOf('e'), commandOf('i', true)]).toEqual([undefined, undefined, 'data.add'])
})

it('names the hash partitions among all keys as Regions does', async () => {
  keyspace.segments = [0, 1].map((hashPart) => ({ ...segment(100 + hashPart), keys: { hashPart, hashParts: 2 } }))
  keyspace.add(pair(100, 'ada', 'one'))
  await open('/data/all')
  expect(screen.findAll('.row-list .heading .keys').map((heading) => heading.text())).toEqual([
    't1, keys in hash part 1 of 2',
    't1, keys in hash part 2 of 2',
  ])
})

it('counts the rows of a long table instead of trusting the last report of its store', async () => {
  keyspace.segments = [{ ...segment(100), keyCount: 4 }]
  for (let at = 0; at < 600; at++) keyspace.add(pair(100, `key${at}`, 'one'))
  api.answers.set('keyspace.countRows', () => new Map([[100, 600]]))
  await open('/data/1')
  await expect.poll(() => screen.text()).toContain('600 rows')
  expect(screen.text()).not.toContain('about ')
})

it('shows the estimate of a long table if its store does not count the rows', async () => {
  keyspace.segments = [{ ...segment(100), keyCount: 700 }]
  for (let at = 0; at < 600; at++) keyspace.add(pair(100, `key${at}`, 'one'))
  api.answers.set('keyspace.countRows', () => new Map())
  await open('/data/1')
  await flushPromises()
  expect(screen.text()).toContain('about 700 rows')
})

it('does not offer to delete another table when the user goes back with the dialog open', async () => {
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [table(1), table(2)] }])
  api.answers.set('tables.dropPreview', () => ({ regionIds: [100], keyCount: 0, sizeBytes: 0 }))
  await open('/data/1')
  await screen
    .findAll('button')
    .find((button) => button.text() === 'Delete table …')
    ?.trigger('click')
  await flushPromises()
  expect(document.body.textContent).toContain('DINGO.t1')
  await api.router.push('/data/2')
  await flushPromises()
  expect(document.body.textContent).not.toContain('DINGO.t2')
})

describe('Data, when the user returns to it', () => {
  it('has made no calls while it was hidden, although the regions have changed', async () => {
    keyspace.add(pair(100, 'ada', 'one'))
    await open(`/data/1?key=${bytesToHex(keyBytes(100, 'ada'))}`)
    place.value = 'other screen'
    await flushPromises()
    api.calls.length = 0
    keyspace.segments = [{ ...segment(100), storeIds: [20002] }, segment(101)]
    await useKeyLineStore(api.pinia).load()
    await flushPromises()
    expect(api.calls.map(({ procedure }) => procedure)).toEqual(['keyspace.line'])
  })

  it('shows a row that was written meanwhile', async () => {
    await open('/data/1')
    expect(screen.text()).toContain('No rows yet')
    keyspace.add(pair(100, 'ada', 'one'))
    await visit('other screen')
    expect(keys()).toEqual(['ada'])
  })

  it.for(['other screen', 'other page of data'] as const)('shows the new value of the open row: %s', async (other) => {
    keyspace.add(pair(100, 'ada', 'earlier'))
    await open(`/data/1?key=${bytesToHex(keyBytes(100, 'ada'))}`)
    expect(screen.get('aside').text()).toContain('earlier')
    keyspace.add(pair(100, 'ada', 'rewritten'))
    await visit(other)
    expect(screen.get('aside').text()).toContain('rewritten')
  })

  it('shows a row that was written while another view of the table was open', async () => {
    await open('/data/1?view=structure')
    keyspace.add(pair(100, 'ada', 'one'))
    await api.router.push('/data/1')
    await flushPromises()
    expect(keys()).toEqual(['ada'])
  })

  it.for(['/data/1', '/data/1?view=search&vector=1,2,3'])(
    'shows a vector that was written meanwhile: %s',
    async (address) => {
      const colours = { ...table(1, 'colours'), rowFormat: 'vectors', vectorIndex }
      const [first, added] = vectorRows.map((row) => ({ ...row, distance: 1 }))
      let rows = [first]
      api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [colours] }])
      api.answers.set('tables.detail', () => ({ ...detail(1), table: colours }))
      api.answers.set('vectors.page', () => ({ rows, lacksScalars: false }))
      api.answers.set('vectors.search', () => ({ values: [1, 2, 3], rows, lacksScalars: false }))
      await open(address)
      await expect.poll(() => screen.text()).toContain(first?.scalars.name)
      rows = [first, added]
      await visit('other screen')
      expect(screen.text()).toContain(added?.scalars.name)
    },
  )
})
