import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import type { VectorRow } from '#database/model/vector-row'
import { useRowStore } from '#renderer/parts/tables/row-store'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { useVectorRowsStore } from '#renderer/screens/data/vectors/vector-rows-store'
import { runCommand } from '#renderer/services/commands/run-command'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { detail, table } from './some-tables'
import { vectorIndex, vectorRows } from './some-vectors'

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }
let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper

beforeAll(() =>
  Promise.all([
    import('#renderer/screens/data/vectors/VectorTable.vue'),
    import('#renderer/screens/data/vectors/VectorDetail.vue'),
  ]),
)

beforeEach(() => {
  happyWindow.happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100)]
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [table(1)] }])
  api.answers.set('tables.detail', () => detail(1))
})

async function open(address: string): Promise<void> {
  await api.router.push(address)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
  await vi.dynamicImportSettled()
  await flushPromises()
}

/** Begins a read, makes a change, and only then lets the read's response arrive. */
async function overtake(procedure: string, read: () => unknown, change: () => Promise<unknown>): Promise<void> {
  const release = api.delayNextResponse(procedure)
  void read()
  await flushPromises()
  await change()
  await flushPromises()
  release()
  await flushPromises()
}

describe('a late read of a row', () => {
  const ada = keyBytes(100, 'ada')
  const utf8 = (text: string) => new TextEncoder().encode(text)
  const select = (name: string) => () => api.router.push(`/data/1?key=${bytesToHex(keyBytes(100, name))}`)
  const keys = () => screen.findAll('.row-list .key').map((cell) => cell.text())
  const write = (value: string, expected?: string) =>
    useRowStore(api.pinia).replace(ada, expected === undefined ? undefined : utf8(expected), utf8(value))
  const seen = () => Promise.resolve(utf8('earlier'))

  beforeEach(async () => {
    keyspace.add(pair(100, 'ada', 'earlier'), pair(100, 'bob', 'other'))
    await open('/data/1')
  })

  it('does not bring back a row that was deleted right after a click', async () => {
    await overtake('keyspace.page', select('ada'), () => runCommand('data.delete'))
    expect(keyspace.at(ada)).toBeUndefined()
    expect(keys()).toEqual(['bob'])
  })

  it('does not bring back the value from before an edit', async () => {
    await overtake('keyspace.page', select('ada'), () => write('edited', 'earlier'))
    expect(screen.get('.row-list').text()).toContain('edited')
    expect(screen.text()).not.toContain('earlier')
  })

  it('does not take away a row that was inserted', async () => {
    await useRowStore(api.pinia).remove(ada, seen)
    await overtake('keyspace.page', select('ada'), () => write('inserted'))
    expect(keys()).toEqual(['ada', 'bob'])
  })

  it('does not bring back a row that was restored and deleted again', async () => {
    const rowStore = useRowStore(api.pinia)
    const { putBack } = await rowStore.remove(ada, seen)
    await overtake('keyspace.page', putBack, () => rowStore.remove(ada, seen))
    expect(keys()).toEqual(['bob'])
  })
})

describe('a late read of vectors', () => {
  let stored: readonly VectorRow[]
  const reload = () => runCommand('data.reload')

  beforeEach(async () => {
    const colours = { ...table(1, 'colours'), rowFormat: 'vectors', vectorIndex }
    stored = vectorRows
    api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [colours] }])
    api.answers.set('tables.detail', () => ({ ...detail(1), table: colours }))
    api.answers.set('vectors.page', () => ({ rows: stored, lacksScalars: false }))
    api.answers.set('vectors.row', ({ id }: VectorRow) => ({ row: stored.find((row) => row.id === id) }))
    api.answers.set('vectors.put', (row: VectorRow) => {
      stored = [{ ...row, values: Float32Array.from(row.values) }, ...stored.slice(1)]
    })
    api.answers.set('vectors.delete', () => {
      const [row, ...others] = stored
      stored = others
      return { row }
    })
    await open('/data/1?id=1')
  })

  it('does not bring back a row that was deleted', async () => {
    await overtake('vectors.page', reload, () => runCommand('data.delete'))
    expect(screen.text()).toContain('antiquewhite')
    expect(screen.text()).not.toContain('aliceblue')
  })

  it('does not bring back the open row from before an edit', async () => {
    const edited = { id: 1n, values: Float32Array.of(1, 2, 3), scalars: { name: 'edited' } }
    await overtake('vectors.row', reload, () =>
      useVectorRowsStore(api.pinia).put(1, edited, { row: edited, fingerprint: undefined }),
    )
    expect(screen.get('aside').text()).toContain('edited')
  })
})

it('does not list a deleted table again after a late read of the tables', async () => {
  await open('/data/1')
  const tables = useTablesStore(api.pinia)
  api.answers.set('tables.drop', () => {
    api.answers.set('tables.tree', () => [])
    return { jobId: 'j1', kind: 'drop', tableId: 1, state: 'done' }
  })
  await overtake('tables.tree', tables.load, () => tables.drop(1))
  expect(tables.tables).toEqual([])
})
