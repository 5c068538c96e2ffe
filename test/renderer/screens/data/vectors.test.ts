import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { useVectorRowsStore } from '#renderer/screens/data/vectors/vector-rows-store'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import { pressKey } from './same-keys/keyboard'
import { detail, table } from './some-tables'
import { vectorIndex, vectorRows as rows } from './some-vectors'

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }

const colours: TableNode = { ...table(1, 'colours'), rowFormat: 'vectors', vectorIndex }
const found = {
  values: rows[0]?.values,
  like: rows[0],
  rows: [{ ...rows[1], distance: 1210.4 }],
  lacksScalars: false,
}

let api: FakeApi
let screen: VueWrapper
/** The inputs of the calls, by procedure. */
let asked: Record<string, unknown[]>

function answer(procedure: string, value: unknown): void {
  api.answers.set(procedure, (input: unknown) => ((asked[procedure] ??= []).push(input), value))
}

beforeAll(() =>
  Promise.all([
    import('#renderer/screens/data/vectors/VectorTable.vue'),
    import('#renderer/screens/data/vectors/VectorDetail.vue'),
  ]),
)

beforeEach(() => {
  happyWindow.happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  asked = {}
  new FakeKeyspace(api).segments = [{ ...segment(100), hasVectors: true, index: { state: 'not-ready' } }]
  answer('tables.tree', [{ schemaId: 2, name: 'DINGO', tables: [colours] }])
  answer('tables.detail', { ...detail(1), table: colours })
  answer('keyspace.prefixes', { prefixes: [] })
  answer('vectors.page', { rows, next: undefined, lacksScalars: false })
  answer('vectors.row', { row: rows[0] })
  answer('vectors.search', found)
  answer('vectors.put', {})
})

afterEach(() => {
  screen.unmount()
  vi.useRealTimers()
})

async function open(address: string, write = true): Promise<void> {
  await api.router.push(address)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), control: false, write, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
  await vi.dynamicImportSettled()
  await flushPromises()
}

async function press(label: string): Promise<void> {
  const button = screen.findAll('button').find((each) => each.text() === label)
  if (button === undefined) throw new Error(`There is no button "${label}".`)
  await button.trigger('click')
  await flushPromises()
}

async function submit(): Promise<void> {
  await screen.get('form').trigger('submit')
  await flushPromises()
}

const query = () => api.router.currentRoute.value.query

describe('the rows of a vector table', () => {
  it('are not read as keys and values, and lead to similar ones', async () => {
    await open('/data/1?id=1')
    expect(asked['keyspace.prefixes']).toBeUndefined()
    expect(screen.get('aside').text()).toContain('aliceblue')
    expect(screen.get('aside .values').text()).toBe('97.18, -1.35, -4.26')
    await press('Find similar')
    expect(query()).toMatchObject({ view: 'search', like: '1' })
    expect(asked['vectors.search']).toEqual([{ tableId: 1, like: { id: 1n }, count: 5 }])
    expect(screen.get('.similar tbody').text()).toMatch(/antiquewhite.*1,210/)
  })

  it('are added with the next id, after their numbers have been corrected', async () => {
    await open('/data/1')
    await press('Add row')
    await screen.get('form textarea').setValue('1 2')
    await submit()
    expect(screen.get('form').text()).toContain('has 3 numbers, not 2')
    await screen.get('form textarea').setValue('array([1., -2, 3e1], dtype=float32)')
    await submit()
    expect(asked['vectors.put']).toEqual([{ tableId: 1, id: 4n, values: [1, -2, 30], scalars: {}, replaces: false }])
    expect(query()).toEqual({ id: '4' })
  })

  it('are added one after the other while the first save waits', async () => {
    await open('/data/1')
    const deliver = api.delayNextResponse('vectors.put')
    for (const numbers of ['1 2 3', '4 5 6']) {
      await press('Add row')
      await screen.get('form textarea').setValue(numbers)
      await submit()
    }
    deliver()
    await flushPromises()
    expect(asked['vectors.put']).toMatchObject([
      { id: 4n, values: [1, 2, 3] },
      { id: 5n, values: [4, 5, 6] },
    ])
  })

  it('are written step by step, in the form that Live links to', async () => {
    answer('vectors.watchPut', { traceId: 'a1' })
    await open('/data/1?add')
    expect(query()).toEqual({})
    await screen.get('form textarea').setValue('1 2 3')
    const push = vi.spyOn(api.router, 'push')
    await press('Watch this write')
    expect(asked['vectors.watchPut']).toMatchObject([{ id: 4n, values: [1, 2, 3], replaces: false }])
    expect(push).toHaveBeenCalledWith({ name: 'live', query: { trace: 'a1' } })
  })

  it('are saved with a note if a number is rounded or a null is left out', async () => {
    await open('/data/1?add')
    const [numbers, others] = screen.findAll('form textarea')
    await numbers?.setValue('1 2 16777217')
    await others?.setValue('{"year": null}')
    await submit()
    expect(notice.value).toMatchObject({ text: expect.stringMatching(/becomes 16777216.*year/) as unknown })
  })

  it('are restored after a deletion', async () => {
    const tableData = { tableKey: Uint8Array.of(1), tableValue: Uint8Array.of(2) }
    const kept = { tableData, scalarTypes: { name: 'DATETIME' }, expiresAtMs: 5 }
    answer('vectors.delete', { row: { ...rows[0], ...kept } })
    await open('/data/1?id=1')
    expect([await runCommand('data.delete'), await runCommand('data.undo')]).toEqual([true, true])
    expect(asked['vectors.put']).toMatchObject([{ id: 1n, scalars: { name: 'aliceblue' }, ...kept, replaces: false }])
  })

  async function editCell(shown: string, typed: string): Promise<void> {
    const cell = screen.findAll('[role=gridcell] > *').find((each) => each.text() === shown)
    await cell?.trigger('dblclick')
    await screen.get('[role=gridcell] textarea').setValue(typed)
    await screen.get('[role=gridcell] textarea').trigger('keydown', { key: 'Enter' })
    await flushPromises()
  }

  it('are edited in a cell, which keeps the newer values of other columns, and can be undone', async () => {
    answer('vectors.page', { rows: [{ ...rows[0], scalars: { name: 'red', year: 1n } }] })
    await open('/data/1?id=1')
    const values = Float32Array.of(1, 2, 3)
    let stored = { id: 1n, values, scalars: { name: 'theirs', year: 1n } }
    api.answers.set('vectors.row', () => ({ row: stored }))
    api.answers.set(
      'vectors.put',
      (row: typeof stored) => void (stored = { ...row, values: Float32Array.from(row.values) }),
    )
    await editCell('1', '1843')
    expect(stored).toMatchObject({ values, scalars: { name: 'theirs', year: 1843n } })
    stored = { ...stored, scalars: { ...stored.scalars, name: 'newest' } }
    await runCommand('data.undo')
    expect(stored).toMatchObject({ values, scalars: { name: 'newest', year: 1n } })
  })

  it('show a typed value as pending, and let the user edit the next cell meanwhile', async () => {
    answer('vectors.page', { rows: [{ ...rows[0], scalars: { name: 'red', year: 1n } }] })
    await open('/data/1?id=1')
    api.answers.set('vectors.row', () => new Promise(() => undefined))
    await editCell('red', 'blue')
    await editCell('1', '1843')
    expect(screen.findAll('.scalar[aria-busy=true]').map((each) => each.text())).toEqual(['blue', '1843'])
  })

  it.each([
    ['changed', { ...rows[0], scalars: { name: 'theirs' } }],
    ['deleted', undefined],
  ])('keep a cell that another client has %s', async (_what, row) => {
    await open('/data/1?id=1')
    answer('vectors.row', { row })
    await editCell('aliceblue', 'mine')
    expect(asked['vectors.put']).toBeUndefined()
    expect(screen.get('.unsaved-change').text()).toMatch(/mine.*Another client has changed/s)
  })

  it.each([
    ['scalar values', { scalars: { name: 'theirs' } }],
    ['vector', { values: rows[1]?.values }],
  ])('keep the %s that another client has written since the form opened', async (_what, change) => {
    await open('/data/1?id=1')
    await runCommand('data.edit')
    await flushPromises()
    answer('vectors.row', { row: { ...rows[0], ...change } })
    await submit()
    expect(asked['vectors.put']).toBeUndefined()
    expect(screen.get('.unsaved-change').text()).toContain('Another client has changed')
  })

  it('can be saved twice in the form if the store converts a value', async () => {
    let stored = { ...rows[0], scalars: { price: 1.5 } }
    api.answers.set('vectors.row', () => ({ row: stored }))
    api.answers.set('vectors.put', ({ scalars }: typeof stored) => {
      stored = { ...stored, scalars: { price: Number(scalars.price) } }
    })
    await open('/data/1?id=1')
    for (const price of [5, 6]) {
      await runCommand('data.edit')
      await flushPromises()
      await screen.findAll('form textarea').at(-1)?.setValue(`{"price": ${price}}`)
      await submit()
      expect(stored.scalars).toEqual({ price })
    }
  })

  it('keep an empty name and their expiry time, without a warning', async () => {
    const kept = { scalars: { name: '', weight: NaN }, expiresAtMs: Date.UTC(2031, 5, 5) }
    answer('vectors.row', { row: { ...rows[0], ...kept }, isPartial: false })
    await open('/data/1?id=1')
    await runCommand('data.edit')
    await flushPromises()
    expect(screen.get('form').text()).toMatch(/Expires .*2031/)
    expect(screen.get('form').text()).not.toContain('ttl')
    await submit()
    expect(asked['vectors.put']).toMatchObject([{ ...kept, replaces: true }])
  })

  it('of DingoDB say what saving and undoing cannot keep', async () => {
    for (const procedure of ['vectors.row', 'vectors.delete']) answer(procedure, { row: rows[0], isPartial: true })
    await open('/data/1?id=1')
    await runCommand('data.edit')
    await flushPromises()
    expect(screen.get('form').text()).toMatch(/ttl.*table_data/)
    await press('Cancel')
    await runCommand('data.delete')
    expect(notice.value).toMatchObject({ kind: 'undo', text: expect.stringMatching(/ttl.*table_data/) })
  })

  it('can be imported, as an empty table says', async () => {
    answer('vectors.page', { rows: [], next: undefined, lacksScalars: false })
    await open('/data/1')
    expect(screen.text()).toContain('dingo-sandbox table import colours vectors.csv')
  })

  it('cannot be changed in a read-only cluster', async () => {
    await open('/data/1?id=1', false)
    expect(screen.text()).not.toContain('Add row')
    expect(await runCommand('data.delete')).toBe(false)
  })

  it('have scalar values that could end a node only after the user allows it, and cannot be changed until then', async () => {
    answer('vectors.page', { rows, next: undefined, lacksScalars: true })
    answer('vectors.allowScalars', undefined)
    await open('/data/1?id=1')
    expect(await runCommand('data.edit')).toBe(false)
    answer('vectors.page', { rows, next: undefined, lacksScalars: false })
    await press('This table has no such vectors: read them')
    expect(asked['vectors.allowScalars']).toEqual([{ tableId: 1 }])
    expect(screen.find('.unread').exists()).toBe(false)
  })
})

async function pressKeys(...keys: string[]): Promise<void> {
  for (const key of keys) {
    pressKey(key)
    await flushPromises()
  }
}

describe('the selection in a vector table', () => {
  const grid = () => screen.get<HTMLElement>('[role=grid]').element

  /** Lists the first two rows, and returns a function that delivers the third. */
  async function openFirstPage(): Promise<() => Promise<unknown>> {
    let deliver: (page: unknown) => void
    const lastPage = new Promise((resolve) => (deliver = resolve))
    api.answers.set('vectors.page', ({ from }: { from?: bigint }) =>
      from === undefined ? { rows: rows.slice(0, 2), next: 3n } : lastPage,
    )
    await open('/data/1?id=1')
    grid().focus()
    return () => (deliver({ rows: rows.slice(2) }), flushPromises())
  }

  it('moves on from where a deleted row was', async () => {
    answer('vectors.delete', { row: rows[1] })
    await open('/data/1?id=2')
    await runCommand('data.delete')
    await flushPromises()
    await pressKeys('ArrowUp')
    expect(query()).toEqual({ id: '1' })
  })

  it('has the focus again after a form is cancelled', async () => {
    await open('/data/1?id=1')
    await runCommand('data.edit')
    await flushPromises()
    await pressKeys('Escape')
    expect(document.activeElement).toBe(grid())
  })

  it.each([
    { keys: ['ArrowDown', 'ArrowDown'], id: '3' },
    { keys: ['Ctrl+End', 'ArrowUp'], id: '2' },
    { keys: ['End', 'Escape'], id: '3' },
    { keys: ['End', 'x', 'Escape', 'Ctrl+Home', 'ArrowDown'], id: '2' },
  ])('waits for the next page after $keys', async ({ keys, id }) => {
    const deliver = await openFirstPage()
    await pressKeys(...keys)
    await deliver()
    expect(query()).toEqual({ id })
  })

  it('does not undo an earlier change past kept typing', async () => {
    await openFirstPage()
    const undo = (useVectorRowsStore(api.pinia).undo = vi.fn(() => Promise.resolve()))
    await pressKeys('End', 'F2', 'x')
    await runCommand('data.undo')
    expect(undo).not.toHaveBeenCalled()
  })

  it('says how to continue only while it keeps the keys', async () => {
    await openFirstPage()
    await pressKeys('End', 'x')
    const advice = screen.get('.unsaved-change .alarm')
    expect([advice.text(), advice.isVisible()]).toEqual([expect.stringContaining('To continue'), true])
    await pressKeys('Escape', 'Ctrl+Home')
    expect(advice.isVisible()).toBe(false)
  })

  it('keeps what is typed while it waits, and changes no row', async () => {
    const deliver = await openFirstPage()
    await pressKeys('End', 'Ctrl+e', 'n', 'e')
    await deliver()
    await pressKeys('w', 'Escape', 'F2', 'x', 'Enter')
    expect(screen.get<HTMLTextAreaElement>('.unsaved-change textarea').element.value).toBe('new\nx\n')
    expect(asked['vectors.put']).toBeUndefined()
  })
})

describe('a search', () => {
  it('has results that the arrow keys reach, and deletes no row of the list', async () => {
    answer('vectors.search', { ...found, rows: rows.map((row) => ({ ...row, distance: 1 })) })
    await open('/data/1?view=search&like=1&id=1')
    screen.get<HTMLElement>('.similar button').element.focus()
    await pressKeys('ArrowDown')
    expect(document.activeElement?.textContent).toBe('antiquewhite')
    expect(await runCommand('data.delete')).toBe(false)
  })

  it('says what is wrong with the numbers of a link, and follows the address', async () => {
    await open('/data/1?view=search&vector=1,x,3&count=7')
    expect(screen.get('[role=search]').text()).toContain('"x" is not a number')
    expect(asked['vectors.search']).toBeUndefined()
    await screen.get('textarea').setValue('[1, 2,\n 3]')
    await press('Search')
    expect(query()).toEqual({ view: 'search', vector: '[1,2,3]', count: '7' })
    expect(asked['vectors.search']).toEqual([{ tableId: 1, like: { values: [1, 2, 3] }, count: 7 }])
  })

  it('hides the results of the query before a wrong one', async () => {
    await open('/data/1?view=search&vector=1,2,3')
    await screen.get('textarea').setValue('1 2')
    await press('Search')
    expect(screen.text()).not.toMatch(/antiquewhite/)
    await screen.get('textarea').setValue('1 2 3')
    await press('Search')
    expect(screen.text()).toContain('antiquewhite')
  })

  it('says that zeros have no direction, and has no column for names that no row has', async () => {
    const cosine = { ...colours, name: 'docs', vectorIndex: { ...vectorIndex, metric: 'cosine' } }
    answer('tables.tree', [{ schemaId: 2, name: 'DINGO', tables: [cosine] }])
    answer('tables.detail', { ...detail(1), table: cosine })
    const values = new Float32Array(3)
    answer('vectors.search', { values, rows: [{ id: 77n, values, distance: 1 }] })
    await open('/data/1?view=search&vector=0,0,0')
    expect(screen.text()).toContain('has no direction')
    expect(screen.get('.similar').text()).not.toMatch(/Name|77.*77/)
  })

  it('says why it waits, and is repeated', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'], shouldAdvanceTime: true })
    answer('vectors.search', { waitsFor: 'index' })
    await open('/data/1?view=search&like=aliceblue')
    expect(screen.get('.waiting').text()).toMatch(/The index is not ready.*not ready: searches fail/)
    answer('vectors.search', found)
    await vi.advanceTimersByTimeAsync(1_000)
    await flushPromises()
    expect(screen.get('header h3').text()).toBe('Nearest to aliceblue')
  })
})

describe('a new table', () => {
  beforeEach(() => answer('tables.preview', { problems: [], requestJson: '{}', replicas: 3, regions: [] }))

  it('can have vectors of a valid dimension', async () => {
    answer('vectors.create', {
      jobId: '1',
      kind: 'create',
      table: 'texts',
      state: 'running',
      elapsedMs: 0,
      ready: 0,
      total: 1,
      regions: [],
    })
    await open('/data/new')
    await screen.get('[value=vectors]').setValue()
    await screen.get('[aria-required]').setValue('texts')
    await screen.get('[value=cosine]').setValue()
    await screen.get('.keys input').setValue('500')
    await screen.get('.keys input').trigger('blur')
    for (const dimension of ['0', '768']) {
      await screen.get('[role=spinbutton]').setValue(dimension)
      await submit()
    }
    expect(asked['vectors.create']).toEqual([
      { name: 'texts', schema: 'DINGO', boundaries: [500n], dimension: 768, metric: 'cosine' },
    ])
  })
})
