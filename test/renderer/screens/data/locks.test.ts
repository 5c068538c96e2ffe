import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { RemoteClusterView } from '#app/session/connections/connection'
import { bytesToHex } from '#base/bytes/hex'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, keyView, pair, segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { KeyVersionsView } from '#tools/inspection/keys/key-versions'
import type { LockHolder, TimedLocksView } from '#tools/inspection/transactions/locks'
import type { EndTransactionPlan } from '#tools/operations/end-transaction'
import { detail, table } from './some-tables'

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }

/** The key as in transactional data. */
function transactional<Key extends ReturnType<typeof keyView>>(key: Key): Key {
  const [namespace, ...parts] = key.parts
  return { ...key, parts: namespace === undefined ? [] : [{ ...namespace, text: 't' }, ...parts] }
}
const ada = transactional(keyView(keyBytes(100, 'ada')))
const noon = Date.UTC(2026, 11, 20, 12)

const holder = (change: Partial<LockHolder>): LockHolder => ({
  startTs: 5n,
  startedAtMs: noon,
  state: 'running',
  expiresAtMs: noon + 9000,
  primaryKey: ada,
  executorId: '60001',
  blockedReaderAtMs: noon + 5000,
  waiters: undefined,
  rows: [{ key: ada, regionId: 100, tableName: 't1', operation: 'put', value: undefined, expiresAtMs: noon + 9000 }],
  ...change,
})

let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper
let locks: TimedLocksView

beforeEach(() => {
  happyWindow.happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  const own = segment(100)
  keyspace.segments = [{ ...own, startKey: transactional(own.startKey) }, segment(200)]
  const row = pair(100, 'ada', 'first')
  keyspace.add({ ...row, key: ada })
  locks = { holders: [holder({})], hasMore: false, failures: [], pauseMs: 25 }
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'SHOP', tables: [table(1), table(2)] }])
  api.answers.set('tables.detail', ({ tableId }: { tableId: number }) => detail(tableId))
  api.answers.set('tables.completeness', () => ({ unreadableEntries: 0, sqlError: undefined }))
  api.answers.set('inspection.locks', () => locks)
})

const production = { connectionId: 'c1', name: 'Production' } as RemoteClusterView

async function open(address: string, remote: RemoteClusterView | null = production, inspect = false): Promise<void> {
  await api.router.push(address)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), control: false, write: true, inspect }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', ...(remote && { remote }), capabilities })
  await flushPromises()
}
const text = () => screen.get('.main').text()
const views = () => screen.findAll('header .segmented label').map((label) => label.text())

describe('locks', () => {
  it('are offered only where the data is transactional', async () => {
    await open('/data/1')
    expect(views()).toEqual(['Rows', 'Structure', 'Locks'])
    await api.router.push('/data/2')
    await flushPromises()
    expect(views()).toEqual(['Rows', 'Structure'])
  })

  it('show who has locked which rows, since when, and whom that blocks', async () => {
    await open('/data/1?view=locks')
    expect(api.calls.find(({ procedure }) => procedure === 'inspection.locks')?.input).toMatchObject({ tableId: 1 })
    for (const part of ['1 transaction has locked 1 row', 'SQL executor 60001', 'had to wait began Dec 20, 2026']) {
      expect(text()).toContain(part)
    }
    expect(screen.get('article a').attributes('href')).toBe(`/data/1?key=${bytesToHex(ada.bytes)}`)
  })

  it('name the stores that did not answer, instead of claiming that there are no locks', async () => {
    const error = { code: 'RPC_UNAVAILABLE', message: 'No answer.', details: {} } as const
    locks = { ...locks, holders: [], failures: [100, 200].map((regionId) => ({ regionId, error })) }
    await open('/data/all?view=locks')
    expect(text()).toContain('Store 20001 could not be read. Locks in 2 regions are not shown.')
    expect(screen.find('.empty-state').exists()).toBe(false)
  })

  it('of all tables are one click away, and say when they expire', async () => {
    await open('/data/2')
    const button = screen.findAll('button').find((each) => each.text() === 'All locks')
    await button?.trigger('click')
    await flushPromises()
    expect(api.calls.findLast(({ procedure }) => procedure === 'inspection.locks')?.input).toEqual({ limit: 200 })
    expect(text()).toMatch(/The locks expire Dec 20, 2026, \d\d:00:09 .*, unless its client extends them\./)
  })

  it('show when they expired, even if the store with the first row does not answer', async () => {
    locks = { ...locks, holders: [holder({ state: 'unknown', expiresAtMs: undefined })] }
    await open('/data/all?view=locks')
    useOverviewStore(api.pinia).receive({
      takenAtMs: noon + 3_609_000,
      stores: [],
      concerns: {},
    } as unknown as JudgedOverview)
    await flushPromises()
    expect(text()).toMatch(/Since Dec 20, 2026, .* \(1 h 0 min ago\)/)
    expect(text()).toMatch(/The locks expired Dec 20, 2026, \d\d:00:09 .* \(1 h 0 min ago\), unless/)
  })

  it('may never expire', async () => {
    const rows = holder({}).rows.map((row) => ({ ...row, expiresAtMs: undefined }))
    locks = { ...locks, holders: [holder({ expiresAtMs: undefined, rows })] }
    await open('/data/all?view=locks')
    expect(text()).toContain('The locks never expire')
    expect(screen.findAll('article li')).toHaveLength(1)
  })

  it('are removed by ending their transaction, after the user has read what will happen', async () => {
    const plan: EndTransactionPlan = { startTs: 5n, effect: 'alive', rowCount: 3, hasMore: false }
    api.answers.set('inspection.planEnd', () => plan)
    api.answers.set('inspection.endTransaction', () => {
      locks = { ...locks, holders: [] }
      return false
    })
    await open('/data/all?view=locks')
    expect(screen.find('article footer').exists()).toBe(true)
    await screen.get('article footer button').trigger('click')
    await flushPromises()
    const dialog = document.querySelector('[role=dialog]')
    expect(dialog?.textContent).toContain('Transaction 5 still looks alive. Its writes in 3 rows will be undone.')
    const buttons = [...(dialog?.querySelectorAll('button') ?? [])]
    buttons.find((button) => button.textContent.trim() === 'End transaction')?.click()
    await flushPromises()
    const ended = api.calls.find(({ procedure }) => procedure === 'inspection.endTransaction')
    expect(ended?.input).toEqual({ key: { kind: 'raw', hex: bytesToHex(ada.bytes) }, startTs: 5n })
    expect(text()).toContain('No transaction has locked rows now.')
  })

  it('are not removed if another transaction than the listed one holds them now', async () => {
    api.answers.set('inspection.planEnd', (): EndTransactionPlan => ({
      startTs: 6n,
      effect: 'alive',
      rowCount: 1,
      hasMore: false,
    }))
    await open('/data/all?view=locks')
    await screen.get('article footer button').trigger('click')
    await flushPromises()
    expect(document.querySelector('[role=dialog]')).toBeNull()
  })

  it('cannot be removed while the cluster is read-only', async () => {
    await open('/data/all?view=locks')
    const { view, receive } = useSessionStore(api.pinia)
    if (view !== undefined) receive({ ...view, capabilities: { ...view.capabilities, write: false } })
    await flushPromises()
    expect(screen.find('article').exists()).toBe(true)
    expect(screen.find('article footer').exists()).toBe(false)
  })

  it('are marked in the list of rows', async () => {
    const row = pair(100, 'ben', 'second')
    keyspace.add({ ...row, key: transactional(row.key), isLocked: true })
    await open('/data/1')
    expect(screen.findAll('.row-list .row').map((each) => each.find('[role=img]').exists())).toEqual([false, true])
    await screen.findAll('.row-list .row')[1]?.trigger('click')
    await flushPromises()
    expect(screen.get('aside .quiet a').attributes('href')).toBe('/data/1?view=locks')
  })

  it('are read again on request', async () => {
    await open('/data/1?view=locks')
    locks = { ...locks, holders: [] }
    await screen.get('[aria-label=Refresh]').trigger('click')
    await flushPromises()
    expect(text()).toContain('No transaction has locked rows now.')
  })
})

describe('transactions that wait', () => {
  beforeEach(() => vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] }))
  afterEach(() => vi.useRealTimers())

  const waiter = { startTs: 7n, key: ada, waitingMs: 3200, isDeadlock: false }
  async function passSecond(): Promise<void> {
    vi.advanceTimersByTime(1000)
    await flushPromises()
  }

  it('appear and disappear while the list is open, read less often if that takes long', async () => {
    await open('/data/1?view=locks', null, true)
    expect(text()).not.toContain('has waited')
    locks = { ...locks, holders: [holder({ waiters: [waiter] })] }
    await passSecond()
    expect(text()).toContain(`Transaction 7 has waited 3.2 s for ${ada.text}.`)
    expect(text()).not.toContain('Deadlock')
    locks = { ...locks, holders: [], pauseMs: 2_000 }
    await passSecond()
    expect(text()).toContain('No transaction has locked rows now.')
    locks = { ...locks, holders: [holder({})] }
    await passSecond()
    expect(text()).toContain('No transaction has locked rows now.')
    await passSecond()
    expect(text()).toContain('1 transaction has locked 1 row')
  })

  it('are marked if they wait for each other', async () => {
    const inDeadlock = (startTs: bigint) => ({ ...waiter, startTs, isDeadlock: true })
    locks = {
      ...locks,
      holders: [
        holder({ startTs: 5n, waiters: [inDeadlock(7n), { ...waiter, startTs: 9n }] }),
        holder({ startTs: 7n, waiters: [inDeadlock(5n)] }),
        holder({ startTs: 9n, waiters: [] }),
      ],
    }
    await open('/data/1?view=locks', null, true)
    const badges = screen.findAll('article header .badge').map((badge) => badge.text())
    expect(badges).toEqual(['Deadlock', 'Deadlock', 'Waiting'])
    expect(text()).toContain('ends when one of the clients reaches its time limit')
  })

  it('are unknown in a cluster of DingoDB, which is not asked again and again', async () => {
    await open('/data/1?view=locks')
    const reads = () => api.calls.filter(({ procedure }) => procedure === 'inspection.locks').length
    const before = reads()
    await passSecond()
    expect(reads()).toBe(before)
    expect(text()).not.toContain('has waited')
  })
})

describe('versions of a key', () => {
  const calls = () => api.calls.filter(({ procedure }) => procedure === 'inspection.keyVersions')
  const shown = () => screen.findAll('aside section ol')[0]?.findAll('li')

  beforeEach(() => {
    const version = { startTs: 3n, startedAtMs: noon, commitTs: 4n, committedAtMs: noon + 1000, storedIn: 'write' }
    const versions = [
      { ...version, operation: 'delete', value: undefined },
      { ...version, startTs: 1n, operation: 'put', value: new TextEncoder().encode('older') },
    ] as KeyVersionsView['versions']
    api.answers.set('inspection.keyVersions', (): KeyVersionsView => ({ key: ada, lock: undefined, versions }))
  })

  it('are read from other clusters only when the user asks for them', async () => {
    await open(`/data/1?key=${bytesToHex(ada.bytes)}`)
    expect(calls()).toEqual([])
    const show = screen.findAll('aside button').find((button) => button.text() === 'Show versions')
    await show?.trigger('click')
    await flushPromises()
    expect(calls()).toHaveLength(1)
    expect(shown()?.map((each) => each.text())).toEqual([
      expect.stringMatching(/^Deleted Dec 20, 2026/),
      expect.stringMatching(/^Written Dec 20, 2026.*older/),
    ])
  })

  it("are shown at once in the user's own cluster", async () => {
    await open(`/data/1?key=${bytesToHex(ada.bytes)}`, null)
    expect(shown()).toHaveLength(2)
  })
})

it('names the store that does not answer, in place of its rows', async () => {
  await open('/data/2')
  useOverviewStore(api.pinia).receive({
    stores: [{ storeId: 20001, name: '20001', answers: false }],
    hasOwnNodes: false,
    concerns: {},
  } as JudgedOverview)
  await api.router.push('/data/1')
  await flushPromises()
  expect(screen.get('.row-list').text()).toContain('Store 20001 does not answer.')
  expect(screen.text()).not.toContain('No rows')
})

it('says that the list of SQL tables is not complete', async () => {
  api.answers.set('tables.completeness', () => ({ unreadableEntries: 2, sqlError: undefined }))
  await open('/data/1')
  expect(screen.get('.incomplete').text()).toContain('2 entries of the list of SQL tables could not be read')
})
