import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, expect, it } from 'vitest'
import type { SessionView } from '#app/session/session-view'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { apiError, closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'
import { remoteSession } from '#test/renderer/support/remote-session'
import { savedFiles } from '#test/renderer/support/saved-files'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { parseConditions } from '#tools/inspection/filter/common/conditions'
import type { PairPageRequest, PairView } from '#tools/inspection/keys/pair-page'
import { detail, table } from './some-tables'

const localSession: SessionView = {
  ...closedSession,
  phase: 'running',
  capabilities: { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true },
}

let api: FakeApi
let screen: VueWrapper
/** The number of rows that the server says it has read for each page. */
let rowsPerPage: number
const pairs = [pair(100, 'ada', 'Ulm'), pair(100, 'bob', 'Bonn'), pair(101, 'eve', 'Ulm')]

beforeEach(() => {
  api = new FakeApi()
  const keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100), segment(101)]
  keyspace.add(...pairs)
  rowsPerPage = 1
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [table(1)] }])
  api.answers.set('tables.detail', () => detail(1))
  api.answers.set('keyspace.filterRanges', ({ where }: { where: string }) => {
    try {
      parseConditions(where)
    } catch (thrown) {
      throw apiError(SandboxError.from(thrown).serialize())
    }
    return [{ start: keyBytes(100, ''), end: keyBytes(102, '') }]
  })
  // Each page covers one row, and the filter is an equality of the value.
  api.answers.set('keyspace.filteredPage', (request: PairPageRequest & { where: string }) => {
    const page = api.answers.get('keyspace.page')!({ ...request, limit: 1 } as never) as { pairs: PairView[] }
    const matches = page.pairs.filter(
      ({ value }) => Buffer.from(value).toString() === parseConditions(request.where)[0]?.value,
    )
    return { ...page, pairs: matches, rowsRead: rowsPerPage, undecidedRows: 0 }
  })
})

afterEach(() => screen.unmount())

async function open(address: string, session = localSession): Promise<void> {
  await api.router.push(address)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  useSessionStore(api.pinia).receive(session)
  await flushPromises()
}

async function click(label: string): Promise<void> {
  const button = screen.findAll('button').find((each) => (each.attributes('aria-label') ?? each.text()) === label)
  await button!.trigger('click')
  await flushPromises()
}

const keys = () => screen.findAll('.row-list .row').map((row) => row.get('[role=gridcell]').text())
const status = () => screen.get('.filter-status [role=status]').text()

it('says for which election a running filter waits', async () => {
  api.answers.set('keyspace.waitReason', () => text('requestErrors.awaitsRegion', { region: '80001', seconds: 100 }))
  const deliver = api.delayNextResponse('keyspace.filteredPage')
  await open('/data/1?where=value = Ulm', remoteSession())
  expect(screen.get('.filter-status').text()).toContain('Region 80001 has no leader that answers. Waiting up to 100 s')
  deliver()
  await flushPromises()
  expect(screen.get('.filter-status').text()).not.toContain('Waiting')
})

it('filters by the column whose heading was clicked, and keeps the filter in the address', async () => {
  await open('/data/1')
  await click('Filter by value')
  await click('Remove the condition on value')
  await click('Filter by Value')
  const input = screen.get<HTMLInputElement>('.condition input')
  expect(document.activeElement).toBe(input.element)
  await input.setValue('Ulm')
  await input.trigger('keydown', { key: 'Enter' })
  await flushPromises()
  expect(api.router.currentRoute.value.query['where']).toBe('value = Ulm')
  expect([keys(), status()]).toEqual([['ada', 'eve'], 'Done: 2 matches, 3 rows read.'])
  await input.setValue('Rome')
  expect(status()).toBe('These conditions are not applied yet.')
  await click('Remove filter')
  expect([keys(), api.router.currentRoute.value.fullPath]).toEqual([['ada', 'bob', 'eve'], '/data/1'])
})

it('shows matches while it reads, and stops and continues', async () => {
  const deliver = api.delayNextResponse('keyspace.filteredPage')
  await open('/data/1?where=value=Ulm')
  expect(status()).toBe('0 matches so far, 0 rows read …')
  await click('Stop')
  deliver()
  await flushPromises()
  expect([keys(), status()]).toEqual([['ada'], 'Stopped: 1 match, 1 row read. More rows may match.'])
  // Nothing reads on, so the selection must not wait for more rows.
  await screen.get('[role=grid]').trigger('keydown', { key: 'a', ctrlKey: true })
  await flushPromises()
  expect([screen.findAll('.wait').length, screen.findAll('.row-list [aria-selected=true]').length > 0]).toEqual([
    0,
    true,
  ])
  await click('Continue')
  expect([keys(), status()]).toEqual([['ada', 'eve'], 'Done: 2 matches, 3 rows read.'])
})

it('keeps the focus at its status if it ends while Stop has the focus', async () => {
  const deliver = api.delayNextResponse('keyspace.filteredPage')
  await open('/data/1?where=value=Ulm')
  screen.get<HTMLElement>('.filter-status button').element.focus()
  deliver()
  await flushPromises()
  expect([status(), document.activeElement]).toEqual([
    expect.stringMatching(/^Done/),
    screen.get('.filter-status').element,
  ])
})

it('asks before it reads more than a million rows of a remote cluster', async () => {
  rowsPerPage = 499_500
  await open('/data/1?where=value=Ulm', remoteSession())
  expect(status()).toBe('1 match so far, 999,000 rows read. Read more than a million rows of this remote cluster?')
  await click('Continue')
  expect(status()).toMatch(/^Done: 2 matches/)
})

it('calls the result incomplete if a region cannot be read, and reads it on later', async () => {
  const answer = api.answers.get('keyspace.filteredPage')!
  api.answers.set('keyspace.filteredPage', (request: PairPageRequest) => {
    if (Buffer.compare(request.from, keyBytes(101, '')) < 0) return answer(request as never)
    throw apiError(new SandboxError('CLIENT_TIMED_OUT', 'No answer.').serialize())
  })
  await open('/data/1?where=value=Ulm')
  expect(status()).toBe('Incomplete: 1 match, 2 rows read. 1 region could not be read.')
  api.answers.set('keyspace.filteredPage', answer)
  const rowsStore = useRowsStore(api.pinia)
  rowsStore.openFiltered(rowsStore.regions, rowsStore.filter!, true)
  await flushPromises()
  expect(status()).toBe('Done: 2 matches, 3 rows read.')
})

it('calls the result incomplete if a store has returned fewer rows than it has reported', async () => {
  const answer = api.answers.get('keyspace.filteredPage')!
  const check = { outcome: 'incomplete', notes: [] }
  api.answers.set('keyspace.filteredPage', (request: never) => ({ ...(answer(request) as object), check }))
  await open('/data/1?where=value=Ulm', remoteSession())
  expect(status()).toBe('Incomplete: 2 matches, 3 rows read.')
})

it("calls the result incomplete for a store's folder, whose table may have partitions elsewhere", async () => {
  await open('/data/1?where=value=Ulm', remoteSession({ folders: ['s'] }))
  const overview = useOverviewStore(api.pinia)
  const folders = [{ path: 's', role: 'store', nodeId: 1 }]
  overview.receive({ stores: [], tiles: [], concerns: {}, verdict: { problems: [] }, folders } as never)
  await flushPromises()
  expect(status()).toMatch(/^Incomplete: 2 matches, 3 rows read. Other stores may have further partitions/)
})

it('saves the matching rows, or all rows, whichever was chosen', async () => {
  const saved = savedFiles()
  api.answers.set('keyspace.exportRows', ({ where = 'all' }: { where?: string }) => {
    return { text: where, rows: 1, skipped: 0, damaged: 0 }
  })
  await open('/data/1?where=value=Ulm')
  const save = async (command: string) => {
    await runCommand(command)
    await flushPromises()
    const buttons = [...document.querySelectorAll<HTMLElement>('.dialog button')]
    buttons.find((each) => each.textContent.trim() === 'Save')!.click()
    await flushPromises()
    return saved.get('t1.csv')?.text()
  }
  expect([await save('data.saveMatches'), await save('data.saveAll')]).toEqual(['\ufeffvalue=Ulm', '\ufeffall'])
})

it('lists an opened or changed row only if it matches', async () => {
  await open('/data/1?where=value=Ulm')
  useRowsStore(api.pinia).upsertRow(pairs[1]!)
  await flushPromises()
  expect(keys()).toEqual(['ada', 'eve'])
})

it('keeps a row that no longer matches after an edit, so that the next edit does not go to a hidden row', async () => {
  await open('/data/1?where=value=Ulm')
  api.answers.set('keyspace.filteredPage', () => ({ pairs: [], tables: [], rowsRead: 1, undecidedRows: 0 }))
  useRowsStore(api.pinia).upsertRow(pair(100, 'ada', 'Bonn'))
  await flushPromises()
  expect(keys()).toEqual(['ada', 'eve'])
})

it('shows no rows, but the reason, for a filter that is not valid', async () => {
  await open('/data/1')
  await api.router.push('/data/1?where=value')
  await flushPromises()
  expect([keys(), screen.get('.conditions [role=alert]').text()]).toEqual([
    [],
    expect.stringContaining('no operator in "value"'),
  ])
})
