import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { ref } from 'vue'
import { bytesToHex } from '#base/bytes/hex'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { screenInViewKey } from '#renderer/services/screen-in-view'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { discardQuestion } from '#renderer/ui/fields/unsaved-input'
import { someOverview } from '#test/renderer/support/cluster-scene'
import { closedSession, apiError, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { TableJob } from '#tools/inspection/tables/tables'
import { detail, table } from './some-tables'

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }

let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper

beforeEach(() => {
  // In narrow windows, the right column is a closed drawer.
  happyWindow.happyDOM.setViewport({ width: 1440 })
  notice.value = undefined
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [
    { ...segment(100), keys: { from: '', to: 'm' } },
    { ...segment(101), keys: { from: 'm', to: '' } },
    segment(200),
  ]
  keyspace.add(pair(100, 'ada', '{"born":1815}'), pair(101, 'tony', 'text'), pair(200, 'zoe', 'other'))
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [table(1), table(2)] }])
  api.answers.set('tables.detail', ({ tableId }: { tableId: number }) => detail(tableId))
})

async function open(address: string, write = true, isInFront = true): Promise<void> {
  await api.router.push(address)
  const provide = { [screenInViewKey as symbol]: ref(isInFront) }
  screen = mount(DataScreen, { global: { plugins: [api.plugin()], provide }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
}
const address = () => api.router.currentRoute.value.fullPath
const hexOf = (partition: number, key: string) => bytesToHex(keyBytes(partition, key))
const keys = () => screen.findAll('.row-list .key').map((cell) => cell.text())
const aside = () => screen.get('aside')
const button = (text: string) => screen.findAll('button').find((each) => each.text() === text)
async function press(text: string): Promise<void> {
  await button(text)?.trigger('click')
  await flushPromises()
}
async function filter(prefix: string, count: number): Promise<void> {
  await screen.get('.filter input').setValue(prefix)
  await expect.poll(() => keys()).toHaveLength(count)
}
const valueAt = (partition: number, key: string) =>
  new TextDecoder().decode(keyspace.at(keyBytes(partition, key))?.value)

/** Whether to discard typed text. */
async function answer(isDiscarded: boolean): Promise<void> {
  await expect.poll(() => discardQuestion.value !== undefined).toBe(true)
  discardQuestion.value?.answer(isDiscarded)
  await flushPromises()
}

describe('data screen', () => {
  it('opens the first table, with its rows grouped by region', async () => {
    await open('/data')
    expect(address()).toBe('/data/1')
    expect(keys()).toEqual(['ada', 'tony'])
    expect(screen.findAll('.row-list .region').map((region) => region.text())).toEqual([
      expect.stringMatching(/Region 100.*keys before m.*1 row$/),
      expect.stringMatching(/Region 101.*keys from m.*1 row$/),
    ])
  })

  it('names no leader for a region without Raft', async () => {
    keyspace.segments = [{ ...segment(100), hasRaft: false, storeIds: [20_001] }]
    await open(`/data/1?key=${hexOf(100, 'ada')}`)
    expect(aside().get('.stores').text()).toContain('has the only copy')
    expect(screen.get('.bar button').attributes('title')).toContain('has the only copy')
  })

  it('opens a table that could not be deleted', async () => {
    await open('/learn')
    useTableJobsStore(api.pinia).receive({ jobId: 'j1', kind: 'drop', tableId: 1, state: 'failed' } as TableJob)
    await api.router.push('/data')
    await flushPromises()
    expect(address()).toBe('/data/1')
  })

  it('changes the address only while it is in front', async () => {
    const select = () => screen.get('.row-list').trigger('keydown', { key: 'ArrowDown' }).then(flushPromises)
    await open('/data/1', true, false)
    await select()
    expect(address()).toBe('/data/1')
    screen.unmount()
    await open('/data/1')
    await select()
    expect(address()).toContain('/data/1?key=')
  })

  it('shows counted rows in all places if they are all read, and no estimates', async () => {
    await open('/data/1')
    expect(screen.get('.title').text()).toContain('2 rows in 2 regions')
    expect(screen.get('nav [aria-current]').text()).toBe('t12')
    expect(screen.findAll('nav a')[1]?.text()).toBe('t2about 1')
  })

  it('lists a part of the regions of a large cluster, and finds keys in the others', async () => {
    keyspace.mostSegments = 1
    await open('/data/1')
    expect(keys()).toEqual(['ada'])
    expect(screen.get('.title').text()).toContain('2 regions. The list has 1 of them: filter to see others.')
    api.answers.set('keyspace.prefixes', () => ({ tableName: 't1', prefixes: [keyBytes(101, 'tony')] }))
    await screen.get('.filter input').setValue('tony')
    await expect.poll(() => keys()).toEqual(['tony'])
    api.answers.set('keyspace.prefixes', () => ({ tableName: 't2', prefixes: [keyBytes(200, '')] }))
    await api.router.push('/data/2')
    await expect.poll(() => keys()).toEqual(['zoe'])
    expect(screen.get('.title').text()).toContain('1 row in 1 region')
  })

  it('says that no keys match, and shows all again', async () => {
    await open('/data/1')
    await filter('ad', 1)
    expect(screen.get('.title').text()).toContain('1 row with keys that start with ad')
    await filter('nosuch', 0)
    expect(screen.text()).toContain('No keys start with nosuch')
    await press('Show all rows')
    await expect.poll(() => keys()).toHaveLength(2)
  })

  it('does not call rows out of date that it never had', async () => {
    keyspace.segments = [{ ...segment(100), leaderStoreId: undefined }, segment(101)]
    await open('/data/1')
    expect(screen.get('.row-list .region.stale').text()).toContain('No leader')
    expect(screen.text()).not.toContain('out of date')
  })

  it('keeps the rows of a region that has lost its leader, and says that they may be out of date', async () => {
    await open('/data/1')
    keyspace.segments = [{ ...segment(100), leaderStoreId: undefined }, segment(101)]
    await useKeyLineStore(api.pinia).load()
    await flushPromises()
    expect(keys()).toEqual(['ada', 'tony'])
    expect(screen.get('.row-list .region.stale').text()).toContain('No leader. Rows may be out of date.')
    expect(screen.findAll('.row.stale .key').map((cell) => cell.text())).toEqual(['ada'])
  })

  it('does not call the region of an index node empty', async () => {
    keyspace.segments = [segment(100), { ...segment(300), storeIds: [20003] }]
    await open('/data/all')
    const overview = someOverview([])
    const stores = overview.stores.map((store) => ({ ...store, storeId: 20003, type: 'NODE_TYPE_INDEX' }))
    useOverviewStore(api.pinia).receive({ ...overview, stores })
    await flushPromises()
    expect(screen.findAll('.row-list .region .count').map((count) => count.text())).toEqual([
      '1 row',
      'vectors, not listed here',
    ])
  })

  it('finds the table of a key in the URL', async () => {
    await open(`/data?key=${hexOf(200, 'zoe')}`)
    expect(address()).toBe(`/data/2?key=${hexOf(200, 'zoe')}`)
    expect(aside().text()).toContain('other')
  })

  it('shows the keys of the whole store, and filters them in hex', async () => {
    await open('/data/all')
    expect(keys()).toEqual(['t1/ada', 't1/tony', 't2/zoe'])
    await filter(hexOf(200, ''), 1)
    await screen.get('.filter input').setValue('7')
    expect(screen.get('.filter input').attributes('aria-invalid')).toBe('true')
  })

  it('selects rows with the arrow keys', async () => {
    await open('/data/1')
    const list = screen.get('.row-list')
    await list.trigger('keydown', { key: 'ArrowDown' })
    await flushPromises()
    expect(address()).toBe(`/data/1?key=${hexOf(100, 'ada')}`)
    // Skips the next region's heading.
    await list.trigger('keydown', { key: 'ArrowDown' })
    await flushPromises()
    expect(address()).toBe(`/data/1?key=${hexOf(101, 'tony')}`)
    expect(aside().text()).toContain('t1, keys from m')
  })

  it('selects the first and the last row with the page keys, although headings surround them', async () => {
    // The last region has no rows.
    keyspace.segments = [segment(100), segment(101), segment(102)]
    keyspace.add(pair(100, 'bob', '1'))
    await open(`/data/1?key=${hexOf(100, 'bob')}`)
    for (const [key, selected] of [
      ['PageDown', hexOf(101, 'tony')],
      ['PageUp', hexOf(100, 'ada')],
    ] as const) {
      await screen.get('.row-list').trigger('keydown', { key })
      await flushPromises()
      expect(address()).toBe(`/data/1?key=${selected}`)
    }
  })

  it('shows why rows cannot be read, and reads them on request', async () => {
    const answer = api.answers.get('keyspace.page')
    api.answers.set('keyspace.page', () => {
      throw apiError({ code: 'CLIENT_TIMED_OUT', message: 'No answer.', details: {} })
    })
    await open('/data/1')
    expect(screen.get('.row-list').text()).toContain('These rows could not be read: No answer.')
    if (answer) api.answers.set('keyspace.page', answer)
    await press('Try again')
    expect(keys()).toEqual(['ada'])
  })

  it('explains that a table is missing', async () => {
    api.answers.set('tables.detail', () => {
      throw apiError({ code: 'CLIENT_NOT_FOUND', message: 'No table.', details: {} })
    })
    await open('/data/9')
    expect(screen.get('.empty-state').text()).toContain('There is no table 9')
  })

  it('has no commands that write while the cluster is read-only', async () => {
    await open(`/data/1?key=${hexOf(100, 'ada')}`, false)
    expect(aside().text()).toContain('1815')
    for (const text of ['Add row', 'New table', 'Watch a write']) expect(button(text)).toBeUndefined()
    expect(screen.find('[aria-label="Delete row"]').exists()).toBe(false)
  })
})

describe('changing rows', () => {
  const field = (selector: string) => aside().get(`form ${selector}`)
  async function submit(): Promise<void> {
    await aside().get('form').trigger('submit')
    await flushPromises()
  }

  it('adds a row, and selects it', async () => {
    await open('/data/1')
    await runCommand('data.add')
    await flushPromises()
    await submit()
    expect(aside().text()).toContain('Enter a key.')
    await field('input').setValue('carl')
    await submit()
    expect(aside().text()).toContain('Enter a value.')
    expect(keys()).toEqual(['ada', 'tony'])
    await field('textarea').setValue('first')
    await submit()
    expect(valueAt(100, 'carl')).toBe('first')
    expect(keys()).toEqual(['ada', 'carl', 'tony'])
    expect(address()).toBe(`/data/1?key=${hexOf(100, 'carl')}`)
    expect(aside().find('form').exists()).toBe(false)
  })

  it('does not replace an existing row by accident', async () => {
    await open('/data/1')
    await runCommand('data.add')
    await flushPromises()
    await field('input').setValue('ada')
    await field('textarea').setValue('new')
    await submit()
    expect(screen.get('.conflict').text()).toMatch(/^A row with this key exists already\..*\{"born":1815\}.*new$/)
    expect(valueAt(100, 'ada')).toBe('{"born":1815}')
    await press('Replace it')
    expect(valueAt(100, 'ada')).toBe('new')
  })

  it('edits the value in place, starting with the current one', async () => {
    await open(`/data/1?key=${hexOf(100, 'ada')}`)
    await runCommand('data.edit')
    await flushPromises()
    expect((field('textarea').element as HTMLTextAreaElement).value).toBe('{"born":1815}')
    await field('textarea').setValue('{"born":1816')
    expect(aside().text()).toContain('The old value is valid JSON, this one is not.')
    await field('textarea').setValue('{"born":1816}')
    await submit()
    expect(valueAt(100, 'ada')).toBe('{"born":1816}')
    expect(aside().text()).toContain('1816')
  })

  it('never writes the text for one row to another', async () => {
    await open(`/data/1?key=${hexOf(100, 'ada')}`)
    await runCommand('data.edit')
    await flushPromises()
    await field('textarea').setValue('meant for ada')
    await screen.findAll('.row-list .row')[1]?.trigger('click')
    await answer(true)
    expect(aside().find('form').exists()).toBe(false)
    await runCommand('data.edit')
    await flushPromises()
    expect((field('textarea').element as HTMLTextAreaElement).value).toBe('text')
  })

  it('never adds a row to another table than the one it was typed for', async () => {
    await open('/data/1')
    await runCommand('data.add')
    await flushPromises()
    await field('input').setValue('carl')
    void api.router.push('/data/2')
    await answer(true)
    expect(aside().find('form').exists()).toBe(false)
  })

  async function edit(key: string): Promise<void> {
    await open(`/data/1?key=${hexOf(100, key)}`)
    await runCommand('data.edit')
    await flushPromises()
  }

  it('replaces no value that another client has written since the row was opened, unless the user has seen it', async () => {
    await edit('ada')
    await field('textarea').setValue('mine')
    keyspace.add(pair(100, 'ada', 'theirs'))
    await submit()
    expect(screen.get('.conflict').text()).toMatch(/^Another client has changed this row.*theirs.*mine$/)
    expect(valueAt(100, 'ada')).toBe('theirs')
    keyspace.add(pair(100, 'ada', 'theirs again'))
    await press('Save mine')
    expect(screen.get('.conflict').text()).toContain('theirs again')
    await press('Save mine')
    expect(valueAt(100, 'ada')).toBe('mine')
  })

  it.each<[string, () => unknown]>([
    ['Escape', () => field('textarea').trigger('keydown', { key: 'Escape' })],
    ['a click on another row', () => screen.findAll('.row-list .row')[1]?.trigger('click')],
    ['another table', () => void api.router.push('/data/2')],
    ['the command for a new row', () => void runCommand('data.add')],
  ])('asks before %s discards a typed value', async (_, leave) => {
    await edit('ada')
    await leave()
    await flushPromises()
    expect(discardQuestion.value).toBeUndefined()
    await edit('ada')
    await field('textarea').setValue('typed')
    await leave()
    await answer(false)
    expect((field('textarea').element as HTMLTextAreaElement).value).toBe('typed')
    await leave()
    await answer(true)
    expect(
      aside()
        .findAll('textarea')
        .map(({ element }) => element.value),
    ).not.toContain('typed')
  })

  it('does not ask after typing was undone, or the row was saved', async () => {
    await edit('ada')
    await field('textarea').setValue('typed')
    await field('textarea').setValue('{"born":1815}')
    await field('textarea').trigger('keydown', { key: 'Escape' })
    await flushPromises()
    expect(aside().find('form').exists()).toBe(false)
    await runCommand('data.add')
    await flushPromises()
    await field('input').setValue('carl')
    await field('textarea').setValue('first')
    await submit()
    expect(address()).toBe(`/data/1?key=${hexOf(100, 'carl')}`)
    expect(discardQuestion.value).toBeUndefined()
  })

  it('can keep the value of the other client instead', async () => {
    await edit('ada')
    await field('textarea').setValue('mine')
    keyspace.add(pair(100, 'ada', 'theirs'))
    await submit()
    await press('Discard')
    expect(screen.get('.row-list').text()).toContain('theirs')
    expect(screen.find('.conflict').exists()).toBe(false)
  })

  it('keeps the typed value of a row that was deleted meanwhile, and adds it again on request', async () => {
    await edit('ada')
    await field('textarea').setValue('mine')
    keyspace.remove(keyBytes(100, 'ada'))
    await submit()
    expect(screen.get('.conflict').text()).toContain('has been deleted')
    expect(keyspace.at(keyBytes(100, 'ada'))).toBeUndefined()
    await press('Add it again')
    expect(valueAt(100, 'ada')).toBe('mine')
  })

  it('keeps the time at which the row expires, unless the user enters another', async () => {
    const expiresAtMs = 1_800_000_000_000
    keyspace.expiries.set(hexOf(100, 'ada'), expiresAtMs)
    await edit('ada')
    expect(aside().get('details').text()).toContain('Empty: the row still expires')
    const timeToLive = () =>
      api.calls.findLast(({ procedure }) => procedure === 'keyspace.compareAndSet')?.input as { timeToLiveMs: unknown }
    await submit()
    expect(timeToLive().timeToLiveMs).toBeUndefined()
    await runCommand('data.edit')
    await flushPromises()
    await field('details input[type=checkbox]').setValue(true)
    await submit()
    expect(timeToLive().timeToLiveMs).toBeNull()
  })

  it('says that saving ends the time to live if the cluster does not report it', async () => {
    keyspace.expiries.set(hexOf(100, 'ada'), undefined)
    await edit('ada')
    expect(aside().text()).toContain('This cluster does not report whether the row expires.')
  })

  it('loads a shortened value to edit it, but not a large one', async () => {
    keyspace.add(pair(100, 'long', 'beginning', 5000), pair(100, 'large', 'beginning', 64 * 1024 + 1))
    await open(`/data/1?key=${hexOf(100, 'long')}`)
    await runCommand('data.edit')
    await flushPromises()
    expect((field('textarea').element as HTMLTextAreaElement).value).toHaveLength(10_000)
    await api.router.push(`/data/1?key=${hexOf(100, 'large')}`)
    await flushPromises()
    await runCommand('data.edit')
    await flushPromises()
    expect(aside().text()).toContain('too much to edit here')
    await submit()
    expect(keyspace.at(keyBytes(100, 'large'))?.valueBytes).toBe(64 * 1024 + 1)
  })

  it('asks before it replaces a long value with what was typed while that was read', async () => {
    keyspace.add(pair(100, 'long', 'beginning', 5000))
    await open(`/data/1?key=${hexOf(100, 'long')}`)
    const deliver = api.delayNextResponse('keyspace.value')
    await runCommand('data.edit')
    await flushPromises()
    await field('textarea').setValue('appended')
    deliver()
    await flushPromises()
    await submit()
    expect(screen.get('.conflict').text()).toContain('You typed before the whole value was read')
    expect(valueAt(100, 'long')).toBe('beginning')
    await press('Save mine')
    expect(valueAt(100, 'long')).toBe('appended')
  })

  it('protects a change of a value that is too large to edit', async () => {
    keyspace.add(pair(100, 'large', 'beginning', 64 * 1024 + 1))
    await open(`/data/1?key=${hexOf(100, 'large')}`)
    await runCommand('data.edit')
    await flushPromises()
    await field('select').setValue('text')
    await field('textarea').setValue('mine')
    keyspace.add(pair(100, 'large', 'theirs'))
    await submit()
    expect(valueAt(100, 'large')).toBe('theirs')
  })

  it('deletes a row at once, and can undo it', async () => {
    await open(`/data/1?key=${hexOf(100, 'ada')}`)
    await runCommand('data.delete')
    await flushPromises()
    expect(keys()).toEqual(['tony'])
    expect(address()).toBe('/data/1')
    expect(notice.value).toMatchObject({ kind: 'undo', title: 'Deleted the row ada.' })
    if (notice.value?.kind === 'undo') notice.value.undo()
    await flushPromises()
    expect(keys()).toEqual(['ada', 'tony'])
    expect(address()).toBe(`/data/1?key=${hexOf(100, 'ada')}`)
  })

  it('undoes a deletion on DingoDB with a copy of the value, and says that it will not expire', async () => {
    await open(`/data/1?key=${hexOf(100, 'ada')}`)
    keyspace.returnsCopies = true
    api.answers.delete('keyspace.restore')
    await runCommand('data.delete')
    await flushPromises()
    expect(notice.value).toMatchObject({ text: expect.stringContaining('cannot restore a time to live') })
    expect(keys()).toEqual(['tony'])
    await runCommand('data.undo')
    await flushPromises()
    expect(valueAt(100, 'ada')).toBe('{"born":1815}')
  })

  it('does not select a restored row in another table', async () => {
    await open(`/data/1?key=${hexOf(100, 'ada')}`)
    await runCommand('data.delete')
    await flushPromises()
    await api.router.push('/data/2')
    await flushPromises()
    if (notice.value?.kind === 'undo') notice.value.undo()
    await flushPromises()
    expect(valueAt(100, 'ada')).toBe('{"born":1815}')
    expect(address()).toBe('/data/2')
  })

  it.each([
    ['Watch a read', 'KvGet', {}],
    ['Watch a write', 'KvCompareAndSet', { expiresAtMs: 1_800_000_000_000 }],
  ])('%s runs %s paused at its first stage, and opens Live', async (label, operation, expiry) => {
    api.answers.set('tracing.run', () => ({ traceId: 'x1' }))
    keyspace.expiries.set(hexOf(100, 'ada'), 1_800_000_000_000)
    await open(`/data/1?key=${hexOf(100, 'ada')}`)
    const visited: string[] = []
    api.router.afterEach(({ fullPath }) => void visited.push(fullPath))
    await press(label)
    const run = api.calls.find(({ procedure }) => procedure === 'tracing.run')
    expect(run?.input).toMatchObject({ operation, step: 'each', ...expiry })
    expect(visited[0]).toBe('/live?trace=x1')
  })
})
