import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import type { TableDescription } from '#database/model/rows/table-description'
import { useTableDraftStore } from '#renderer/parts/requests/table-draft-store'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { someOverview } from '#test/renderer/support/cluster-scene'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { TableJob } from '#tools/inspection/tables/tables'
import { detail, table } from './some-tables'

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }
let api: FakeApi
let screen: VueWrapper

const job = (change: Partial<TableJob>): TableJob => ({
  jobId: 'j1',
  kind: 'create',
  schema: 'DINGO',
  table: 'orders',
  tableId: 7,
  state: 'running',
  startedAtMs: 1,
  elapsedMs: 100,
  regions: [{ regionId: 80001, partitionId: 1, state: 'REGION_NEW', leaderStoreId: undefined, storeIds: [] }],
  ready: 0,
  total: 3,
  error: undefined,
  ...change,
})

beforeEach(() => {
  happyWindow.happyDOM.setViewport({ width: 1440 })
  document.body.innerHTML = ''
  api = new FakeApi()
  new FakeKeyspace(api).segments = []
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [table(1, 'users'), table(2)] }])
  api.answers.set('tables.detail', ({ tableId }: { tableId: number }) => detail(tableId))
  api.answers.set('tables.preview', ({ name }: TableDescription) => ({
    problems: [],
    requestJson: name === '' ? undefined : `{"name":"${name}"}`,
    replicas: 3,
    regions: [],
  }))
  api.answers.set('tables.create', () => job({}))
  api.answers.set('tables.drop', () => job({ jobId: 'j2', kind: 'drop', table: 'users', tableId: 1 }))
})

async function open(address: string): Promise<void> {
  await api.router.push(address)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
}
const path = () => api.router.currentRoute.value.path
const called = (procedure: string) => api.calls.filter((call) => call.procedure === procedure).map(({ input }) => input)
const button = (text: string) =>
  [...document.querySelectorAll('button')].find((each) => each.textContent.trim() === text)
async function press(text: string): Promise<void> {
  button(text)?.click()
  await flushPromises()
}
async function openSqlForm(): Promise<void> {
  await open('/data/new')
  await screen.get('input[value=sql]').setValue(true)
}
async function splitAt(keys: string): Promise<void> {
  await screen.get('.keys input').setValue(keys)
  await screen.get('.keys input').trigger('blur')
  await flushPromises()
}
const regions = () => screen.findAll('form ol li').map((each) => each.text())
const usual = { name: 'orders', schema: 'DINGO', engine: 'raft', partitions: { boundaries: [] } }
const submit = async () => {
  await screen.get('form').trigger('submit')
  await flushPromises()
}

describe('new key-value table', () => {
  it('needs only a name, shows its progress, and is opened when it is ready', async () => {
    await open('/data/new')
    await screen.get('form input[type=text]').setValue('orders')
    await splitAt('m g')
    expect(regions()).toEqual(['before g3 replicas', 'g to m3 replicas', 'from m3 replicas'])
    await submit()
    const boundaries = ['g', 'm'].map((key) => new TextEncoder().encode(key))
    expect(called('tables.create')).toEqual([{ ...usual, partitions: { boundaries } }])
    expect(screen.get('.main').text()).toContain('0 of 3 regions are ready')
    useTableJobsStore(api.pinia).receive(job({ state: 'done', ready: 3 }))
    await flushPromises()
    expect(path()).toBe('/data/7')
  })

  it('can be for transactions', async () => {
    await open('/data/new')
    await screen.get('form input[type=text]').setValue('orders')
    await screen.get('form input[type=checkbox]').setValue(true)
    await submit()
    expect(called('tables.create')).toEqual([{ ...usual, namespace: 'x' }])
  })

  it('can be spread by hash, with one replica in memory', async () => {
    await open('/data/new')
    await screen.get('form input[type=text]').setValue('orders')
    useTableDraftStore(api.pinia).form.replicas = 3
    await screen.get('input[value=hash]').setValue(true)
    await screen.get('input.count').setValue('2')
    await screen.get('input[value=memory]').setValue(true)
    expect(regions()).toEqual(['hash part 1 of 21 replica', 'hash part 2 of 21 replica'])
    await submit()
    expect(called('tables.create')).toEqual([{ ...usual, engine: 'memory', partitions: 2 }])
  })

  it('is created step by step on Live', async () => {
    api.answers.set('tables.createInSteps', () => job({ traceId: 'abc' }))
    await open('/data/new')
    await screen.get('form input[type=text]').setValue('orders')
    // Without the frame around it, Data stays in view and opens a table again.
    const visited: string[] = []
    api.router.afterEach(({ fullPath }) => void visited.push(fullPath))
    await press('Create step by step')
    expect(called('tables.createInSteps')).toEqual([usual])
    await expect.poll(() => visited.slice(0, 2)).toEqual(['/data/new?job=j1', '/live?trace=abc'])
  })

  it('shows its progress and then its rows, and not the form, to a user who returns from the steps', async () => {
    await open('/data/new?job=j1')
    useTableJobsStore(api.pinia).receive(job({}))
    await flushPromises()
    expect(screen.find('form').exists()).toBe(false)
    useTableJobsStore(api.pinia).receive(job({ state: 'done' }))
    await expect.poll(path).toBe('/data/7')
  })

  it('reports a missing name next to the field, but not before the user tries', async () => {
    await open('/data/new')
    expect(screen.text()).not.toContain('Enter a name.')
    await submit()
    expect(screen.text()).toContain('Enter a name.')
    expect(called('tables.create')).toEqual([])
  })

  it('offers the form again after a failure', async () => {
    await open('/data/new')
    await screen.get('form input[type=text]').setValue('orders')
    await submit()
    const error = { code: 'CLIENT_TIMED_OUT', message: 'No store answered.', details: {} } as const
    useTableJobsStore(api.pinia).receive(job({ state: 'failed', error }))
    await flushPromises()
    expect(screen.get('.main').text()).toContain('No store answered.')
    await press('Try again')
    expect((screen.get('form input[type=text]').element as HTMLInputElement).value).toBe('orders')
  })

  it('continues in the cluster if the user stops waiting', async () => {
    api.answers.set('tables.giveUp', () => undefined)
    await open('/data/new')
    await screen.get('form input[type=text]').setValue('orders')
    await submit()
    await press('Stop waiting')
    expect(called('tables.giveUp')).toEqual([{ jobId: 'j1' }])
  })
})

describe('new SQL table', () => {
  it('offers the types that fit a search, and asks for the digits of a DECIMAL', async () => {
    await openSqlForm()
    const type = screen.get('input[aria-label="Type of column 2"]')
    const offered = () => [...document.querySelectorAll('[role=option]')].map((each) => each.textContent)
    const written = () => useTableDraftStore(api.pinia).description.columns?.[1]?.sqlType
    await type.setValue('dec')
    await expect.poll(offered).toEqual(['DECIMAL', 'DECIMAL ARRAY'])
    await type.setValue('DECIMAL ARRAY')
    await screen.get('input[aria-label^="Scale of column 2"]').setValue('4')
    expect(written()).toBe('DECIMAL(10,4) ARRAY')
    await type.setValue('MONEY')
    expect(written()).toBe('MONEY')
    expect(screen.text()).toContain('A column cannot have the type MONEY.')
  })

  it('warns about types that break the SQL layer', async () => {
    await openSqlForm()
    const type = screen.get('form li input[role=combobox]')
    await type.setValue('INTEGER')
    expect(screen.text()).not.toContain("DingoDB's SQL layer cannot load its tables")
    await type.setValue('SmallInt')
    expect(screen.text()).toContain("DingoDB's SQL layer cannot load its tables")
  })

  it('plans the replicas of rows on stores, and those of vectors on index nodes', async () => {
    await openSqlForm()
    const overview = someOverview([])
    const stores = overview.stores.map((store, at) => (at === 0 ? { ...store, type: 'NODE_TYPE_INDEX' } : store))
    useOverviewStore(api.pinia).receive({ ...overview, stores })
    await flushPromises()
    expect(regions()).toEqual([expect.stringContaining('2 replicas')])
    useTableDraftStore(api.pinia).form.kind = 'vectors'
    await flushPromises()
    expect(regions()).toEqual([expect.stringContaining('1 replica')])
  })

  it('explains each engine that the cluster serves', async () => {
    await openSqlForm()
    const engines = () => screen.findAll('.engines label').map((each) => each.text())
    expect(engines()).toEqual([
      '3 replicasReplicated by Raft. Keeps working when one store fails.RaftKvEngine',
      'One replica on diskNo Raft log. Unavailable while its store is down.RocksEngine',
      'One replica in memoryIts rows are lost when its store restarts.MemEngine',
    ])
    useTableDraftStore(api.pinia).form.replicas = 2
    const capabilities = { ...capabilitiesOf({ kind: 'remote' }), write: true, inspect: false }
    useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', engine: 'memory', capabilities })
    await flushPromises()
    expect(engines()).toEqual([
      expect.stringContaining('Unavailable while one of its stores is down.'),
      expect.stringContaining('lost when it is killed'),
    ])
    expect(button('Create step by step')).toBeUndefined()
  })

  it('does not promise a disk if one store keeps its data in memory', async () => {
    await open('/data/new')
    const nodes = [undefined, 'memory'].map((engine, at) => ({ nodeId: 20_001 + at, role: 'store', engine }) as never)
    const session = useSessionStore(api.pinia)
    session.receive({ ...closedSession, ...session.view, engine: 'rocksdb', nodes })
    await flushPromises()
    expect(screen.get('form').text()).toMatch(/lost when it is killed.*different raw engines: RocksDB and /s)
    // The section is a grid of a label and its content.
    expect(screen.get('[data-place=engines]').element.children).toHaveLength(2)
  })

  it('reports invalid split keys and replicas next to their fields, and opens More for that', async () => {
    await openSqlForm()
    await splitAt('ten')
    useTableDraftStore(api.pinia).form.replicas = 10
    await flushPromises()
    const wrongs = [...document.querySelectorAll('form [aria-invalid=true]')].map((field) => {
      const ids = (field.getAttribute('aria-describedby') ?? '').split(' ')
      return ids.map((id) => document.getElementById(id)?.textContent ?? '').join(' ')
    })
    expect(wrongs).toEqual([
      expect.stringContaining('“ten” does not fit the column id'),
      expect.stringContaining('Enter a whole number from 1 to 9'),
    ])
    expect(screen.get('details').attributes('open')).toBeDefined()
  })

  it('is not created without a split key that the user has mistyped', async () => {
    await openSqlForm()
    await screen.get('form input[type=text]').setValue('orders')
    await splitAt('ten')
    await submit()
    expect(called('tables.create')).toEqual([])
  })

  it('keeps its content while another screen is open, and resets after the table is created', async () => {
    await openSqlForm()
    const name = () => screen.get('form input[type=text]')
    await name().setValue('orders')
    await api.router.push('/data/1')
    await flushPromises()
    await api.router.push('/data/new')
    await flushPromises()
    expect((name().element as HTMLInputElement).value).toBe('orders')
    await screen.get('form').trigger('submit')
    await flushPromises()
    expect(called('tables.create')).toMatchObject([{ name: 'orders', keyColumns: ['id'] }])
    expect(useTableDraftStore(api.pinia).form.name).toBe('')
  })

  it('moves columns by keyboard, together with the focus', async () => {
    await openSqlForm()
    const names = () => screen.findAll<HTMLInputElement>('input.name').map(({ element }) => element.value)
    expect(names()).toEqual(['id', 'name'])
    await screen.findAll('input.name')[0]?.trigger('keydown', { key: 'ArrowDown', altKey: true })
    await flushPromises()
    expect(names()).toEqual(['name', 'id'])
    expect((document.activeElement as HTMLInputElement).value).toBe('id')
  })

  it('ignores an answer about older input', async () => {
    await open('/data/1')
    const draft = useTableDraftStore(api.pinia)
    const release: Array<() => void> = []
    api.answers.set('tables.preview', async ({ name }: TableDescription) => {
      if (name === 'old') await new Promise<void>((resolve) => release.push(resolve))
      return { problems: [], requestJson: name, replicas: 3, regions: [] }
    })
    draft.form.name = 'old'
    const slow = draft.check()
    draft.form.name = 'new'
    await draft.check()
    await expect.poll(() => release).toHaveLength(1)
    release[0]?.()
    await slow
    expect(draft.preview?.requestJson).toBe('new')
  })

  it('does not overwrite a newer event with the answer of a creation', async () => {
    await open('/data/1')
    const draft = useTableDraftStore(api.pinia)
    const jobs = useTableJobsStore(api.pinia)
    api.answers.set('tables.create', () => {
      jobs.receive(job({ state: 'done', ready: 3 }))
      return job({})
    })
    await draft.create()
    expect(jobs.jobsById.get('j1')?.state).toBe('done')
  })
})

describe('deleting a table', () => {
  const preview = (keyCount: number | undefined) => () => ({
    table: table(1, 'users'),
    regionIds: [1, 2, 3],
    sizeBytes: 2048,
    keyCount,
  })
  const deleteButton = () => button('Delete table')

  it('shows what will be deleted, asks for the name of a table with rows, and opens another table', async () => {
    api.answers.set('tables.dropPreview', preview(5))
    await open('/data/1')
    await press('Delete table …')
    expect(document.body.textContent).toContain('2.00 KiB')
    expect(deleteButton()?.disabled).toBe(true)
    const input = document.querySelector<HTMLInputElement>('.drop input')
    expect(document.activeElement).toBe(input)
    if (input) input.value = 't1'
    input?.dispatchEvent(new Event('input'))
    await flushPromises()
    await press('Delete table')
    expect(called('tables.drop')).toEqual([{ tableId: 1 }])
    expect(path()).toBe('/data/2')
  })

  it('shows how many stores have finished, until the table counts as deleted', async () => {
    const dropping = { jobId: 'j2', kind: 'drop', table: 'users', tableId: 1 } as const
    const dialog = () => document.querySelector('[role=dialog]')?.textContent
    api.answers.set('tables.dropPreview', preview(0))
    await open('/data/1?view=structure')
    await press('Delete table …')
    await press('Delete table')
    const deletion = { finishedStoreIds: [20_001], storeIds: [20_001, 20_002, 20_003], needed: 2 }
    useTableJobsStore().receive(job({ ...dropping, deletion }))
    await flushPromises()
    expect(dialog()).toContain('Deleted on 1 of 3 stores; needs 2')
    useTableJobsStore().receive(job({ ...dropping, state: 'done' }))
    await flushPromises()
    expect(dialog()).toBeUndefined()
  })

  it('opens Live with the trace when the user deletes step by step', async () => {
    api.answers.set('tables.dropPreview', preview(0))
    api.answers.set('tables.dropInSteps', () => job({ kind: 'drop', traceId: 'abc' }))
    await open('/data/1?view=structure')
    await press('Delete table …')
    const push = vi.spyOn(api.router, 'push')
    await press('Delete step by step')
    expect(called('tables.dropInSteps')).toEqual([{ tableId: 1 }])
    expect(push).toHaveBeenCalledWith({ name: 'live', query: { trace: 'abc' } })
  })

  it('asks for no name if there are no rows, and for one if their number is unknown', async () => {
    api.answers.set('tables.dropPreview', preview(0))
    await open('/data/1?view=structure')
    await press('Delete table …')
    expect(deleteButton()?.disabled).toBe(false)
    screen.unmount()
    document.body.innerHTML = ''
    api.answers.set('tables.dropPreview', preview(undefined))
    await open('/data/1?view=structure')
    await press('Delete table …')
    expect(deleteButton()?.disabled).toBe(true)
  })
})
