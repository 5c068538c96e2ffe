import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { App, Component } from 'vue'
import type { RecordedSearch, WatchedSource } from '#database/model/watched-search'
import ColoursLink from '#renderer/screens/data/watch/ColoursLink.vue'
import WatchScreen from '#renderer/screens/data/watch/WatchScreen.vue'
import { findCommand } from '#renderer/services/commands/command-registry'
import { useSessionStore } from '#renderer/services/stores/session-store'
import DropdownMenu from '#renderer/ui/overlays/DropdownMenu.vue'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { segment } from '#test/renderer/support/key-views'
import { COLOUR_INDEX } from '#tools/examples/common/colour-vector'
import { table } from '../some-tables'
import { colourSearch, randomSearch } from './some-searches'

interface Asked {
  readonly like: { readonly values: number[] }
  readonly count: number
  readonly efSearch?: number
}

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }
const onLeader: WatchedSource = { kind: 'leader', regionId: 100, storeId: 20_002, regions: [] }

let api: FakeApi
let screen: VueWrapper

function answerWith(record: (asked: Asked) => RecordedSearch, source = onLeader): void {
  api.answers.set('vectors.watch', (asked: Asked) => ({ ...record(asked), table: 'colours', source, tableAnswer: [] }))
}

beforeEach(() => {
  happyWindow.happyDOM.setViewport({ width: 1440 })
  api = new FakeApi()
  const colours = { ...table(1), name: 'colours', vectorIndex: COLOUR_INDEX }
  const others = { ...table(2), vectorIndex: COLOUR_INDEX }
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'SHOP', tables: [colours, others] }])
  answerWith(({ like, count, efSearch }) => colourSearch(like.values, count, efSearch))
})
afterEach(() => screen.unmount())

async function open(address: string, shown: Component = WatchScreen): Promise<void> {
  await api.router.push(address)
  const install = (app: App) => {
    api.plugin().install(app)
    app.runWithContext(() => useSessionStore(api.pinia).receive(api.session))
  }
  screen = mount(shown, { global: { plugins: [{ install }] }, attachTo: document.body })
  await flushPromises()
}

async function press(label: string): Promise<void> {
  const button = screen.findAll('button').find((each) => each.text().startsWith(label))
  await button?.trigger('click')
  await flushPromises()
}

const headline = () => screen.get('.headline').text()
const step = () => api.router.currentRoute.value.query['step']

describe('a link to a search of the colours', () => {
  it('creates them, and keeps the query and the step', async () => {
    api.answers.set('vectors.createColours', () => 1)
    await open('/data/colours/watch?colour=c0c020&step=3', ColoursLink)
    await expect.poll(() => api.router.currentRoute.value.fullPath).toBe('/data/1/watch?colour=c0c020&step=3')
  })
})

describe('Watch it search', () => {
  it('opens the step of the address, and goes through the steps without searching again', async () => {
    await open('/data/1/watch?colour=5aaa46&step=3')
    expect(headline()).toBe('khaki is nearer, so the search continues there')
    expect(screen.text()).toContain('Compares 4 neighbours of burlywood. khaki is nearer: 1,973 instead of 2,967')
    await press('Back')
    expect([headline(), step()]).toEqual(['No neighbour is nearer, so it goes down a level', '2'])
    await findCommand('tracing.over')?.run()
    await flushPromises()
    expect(step()).toBe('3')
    await press('Finish')
    expect(headline()).toMatch(/^Found 5 colours after comparing \d\d of 139$/)
    expect(api.calls.filter(({ procedure }) => procedure === 'vectors.watch')).toHaveLength(1)
  })

  it('shows a search that misses a colour, and finds it when it is wider', async () => {
    await open('/data/1/watch?colour=5aaa46')
    await press('Compare with all 139')
    expect(headline()).toBe('Comparing with all finds nothing nearer')
    await press('See a search that misses a colour')
    expect(headline()).toBe('The search missed yellowgreen')
    expect(screen.get('svg[role=img]').text()).toContain('yellowgreen: missed')
    expect(screen.text()).toContain('finds 4 of 5')
    await screen.get('input[type=range]').setValue(1)
    await flushPromises()
    expect([headline(), step()]).toEqual(['Comparing with all finds nothing nearer', 'all'])
    expect(screen.text()).toContain('This example has another colour')
    await press('Change the search')
    await expect.poll(() => api.router.currentRoute.value.query).toEqual({ colour: '5aaa46', view: 'search' })
  })

  it('offers no other width in a cluster of the Lab, which would ignore it', async () => {
    api.session = { ...closedSession, remote: { lab: { branch: 'main', event: 7 } } as never }
    await open('/data/2/watch?vector=1,2,3&step=all')
    expect(screen.text()).toContain('finds 5 of 5')
    expect(screen.find('input[type=range]').exists()).toBe(false)
  })

  it('sets apart the vectors that are not on the level of the step', async () => {
    await open('/data/1/watch?colour=5aaa46&step=3')
    expect(screen.findAll('svg g.below')).toHaveLength(139 - 35)
    expect(screen.text()).toContain('104 only on lower levels')
  })

  it('says that the index of a remote cluster cannot be watched', async () => {
    answerWith(({ like }) => colourSearch(like.values), { kind: 'copy', clusterMissed: [] })
    await open('/data/1/watch')
    expect(screen.text()).toContain('The index of a remote cluster cannot be watched')
    expect(screen.text()).not.toContain('Kill')
  })

  it('says that it compares with all of one region', async () => {
    const regions = [100, 200].map((regionId) => ({ regionId, storeId: 20_002, inAnswer: 2 }))
    answerWith(({ like }) => colourSearch(like.values), { kind: 'leader', regionId: 100, storeId: 20_002, regions })
    await open('/data/1/watch?step=all')
    expect(headline()).toBe('Comparing with all in this region finds nothing nearer')
    expect(screen.text()).toContain('The nearest in this region')
  })

  it.each([
    [[20_001, 20_002, 20_003], true],
    [[20_001, 20_002], false],
  ])('offers to kill one of the stores %j only if a majority remains', async (storeIds, isOffered) => {
    new FakeKeyspace(api).segments = [{ ...segment(100), tableId: 1, storeIds, leaderStoreId: 20_002 }]
    const capabilities = { control: true, pause: true, write: true, inspect: true }
    api.session = { ...closedSession, phase: 'running', capabilities }
    await open('/data/1/watch')
    expect(screen.text().includes('which has this index')).toBe(isOffered)
  })

  it('does not run a suggestion that has moved under a double click', async () => {
    await open('/data/1/watch')
    await press('Compare with all 139')
    const miss = screen.findAll('aside li button').find((each) => each.text().startsWith('See a search'))
    miss?.element.dispatchEvent(new MouseEvent('click', { detail: 2 }))
    await flushPromises()
    expect([miss?.exists(), headline()]).toEqual([true, 'Comparing with all finds nothing nearer'])
  })

  it('draws and names the row that it searches for only once', async () => {
    const search = randomSearch(8, { metric: 'inner-product', dimension: 3 })
    const id = search.answer[0]?.id
    answerWith(() => ({ ...search, like: { id } }))
    await open('/data/2/watch?like=1&step=all')
    expect(screen.findAll('svg text').filter((each) => each.text() === `#${id}`)).toHaveLength(1)
    expect(screen.findAll('svg .dot')).toHaveLength(7)
  })

  it('counts the row that it searches for among all, although the exact search skips it', async () => {
    const search = randomSearch(8, { metric: 'l2', dimension: 3, hnsw: { nlinks: 4, efConstruction: 8 } })
    answerWith(() => ({ ...search, exact: { ...search.exact, distanceCount: 7 }, like: { id: search.answer[0]?.id } }))
    await open('/data/2/watch?like=1')
    await press('Compare with all 8')
    expect(screen.findAll('.width dd.quiet').map((each) => each.text().split(' ')[0])).toEqual(['8', '8'])
  })

  it('ends the arrows to the row that it searches for outside the mark of the query', async () => {
    const search = colourSearch([63, -43, 43])
    answerWith(() => ({ ...search, like: { id: search.answer[0]?.id } }))
    await open('/data/2/watch?like=1&step=all')
    const centre = screen.get('svg .ring').attributes()
    const gaps = screen.findAll('svg .arrow').map((arrow) => {
      const [x = 0, y = 0] = (arrow.attributes('d')?.split('L')[1] ?? '').split(' ').map(Number)
      return Math.hypot(x - Number(centre['cx']), y - Number(centre['cy']))
    })
    expect(Math.min(...gaps)).toBeGreaterThan(Number(screen.get('svg .query').attributes('r')) + 2)
  })

  it('watches another region of the table from its first step', async () => {
    const regions = [100, 200].map((regionId) => ({ regionId, storeId: 20_002, inAnswer: regionId === 100 ? 5 : 0 }))
    answerWith(({ like }) => colourSearch(like.values), { kind: 'leader', regionId: 100, storeId: 20_002, regions })
    await open('/data/1/watch?step=4')
    expect(screen.text()).toContain('Each of 2 regions searches its own index')
    screen.getComponent(DropdownMenu).props('items')[1]?.run()
    await flushPromises()
    expect(api.calls.findLast(({ procedure }) => procedure === 'vectors.watch')?.input).toMatchObject({ regionId: 200 })
    expect(step()).toBeUndefined()
  })

  it.each([
    [20, 'A flat index compares every vector'],
    [0, 'The table has no vectors to compare with'],
  ])('explains a flat index with %d vectors', async (count, expected) => {
    answerWith(() => randomSearch(count, { metric: 'l2', dimension: 3 }))
    await open('/data/2/watch?vector=1,2,3')
    expect(screen.text()).toContain(expected)
  })

  it('does not show the record of another query while it waits', async () => {
    await open('/data/1/watch?colour=5aaa46')
    api.answers.set('vectors.watch', () => new Promise(() => undefined))
    await api.router.push('/data/1/watch?colour=5aaa46&ef=20')
    await flushPromises()
    expect(headline()).toContain('The search starts')
    await api.router.push('/data/2/watch?vector=1,2,3')
    await flushPromises()
    expect(screen.text()).toContain('Recording the search')
  })

  it('asks nothing if the address has no valid query', async () => {
    await open('/data/2/watch?vector=1,2')
    expect(screen.text()).toContain('This link does not describe a search.')
    expect(api.calls.map(({ procedure }) => procedure)).not.toContain('vectors.watch')
  })
})
