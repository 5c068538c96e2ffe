import { flushPromises, mount } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import InspectorPane from '#renderer/shell/inspector/InspectorPane.vue'
import type { JobDetail } from '#tools/inspection/regions/region-jobs'
import { someDetail } from '../screens/regions/some-detail'
import { someKey } from '../screens/regions/some-regions'
import { someOverview, someSession, someTile } from '../support/cluster-scene'
import { FakeApi, apiError } from '../support/fake-api'

const command = (storeId: number, status: string, error?: string) => ({
  commandId: storeId,
  type: 'CMD_CREATE',
  regionId: 80_001,
  storeId,
  status,
  error,
})
const underWay: JobDetail = {
  jobId: 12,
  name: 'CreateRegion',
  status: 'RUNNING',
  isFinished: false,
  createdAtMs: 1_795_385_000_000,
  updatedAtMs: 1_795_385_000_500,
  finishedAtMs: undefined,
  currentTask: 0,
  tasks: [{ commands: [command(20_001, 'STATUS_DONE'), command(20_002, 'STATUS_FAIL', 'no such engine')], checks: [] }],
  regionIds: [80_001],
  lastError: 'no such engine',
}

let door: FakeApi
beforeEach(() => {
  door = new FakeApi()
})

async function inspect(word: string) {
  await door.router.push(`/live?inspect=${word}`)
  const page = mount(InspectorPane, { global: { plugins: [door.plugin()] }, attachTo: document.body })
  useSessionStore().receive(someSession())
  useOverviewStore().receive(someOverview([someTile(80_001)]))
  await flushPromises()
  return page
}

describe('inspected job', () => {
  it('shows the progress and errors of a job until it ends', async () => {
    let job = underWay
    door.answers.set('inspection.job', () => job)
    const page = await inspect('job-12')
    const text = page.text()
    for (const word of ['CreateRegion', 'RUNNING', 'running', 'Task 1 of 1', 'no such engine']) {
      expect(text).toContain(word)
    }
    expect(page.findAll('tbody tr').map((row) => row.text())).toHaveLength(3)
    const links = page.findAll('.body a').map((link) => link.attributes('href'))
    expect(links.some((link) => link?.endsWith('/regions/80001'))).toBe(true)
    expect(links.some((link) => link?.includes('/stores?store=20002'))).toBe(true)

    job = { ...underWay, status: 'DONE', isFinished: true, finishedAtMs: 1_795_385_009_000, currentTask: undefined }
    useOverviewStore().receive({ ...someOverview([]), takenAtMs: 1_795_385_009_000 })
    await flushPromises()
    expect(page.text()).toContain('DONE')
    expect(page.text()).not.toContain('running')
    // Finished jobs do not change.
    const asked = door.calls.length
    useOverviewStore().receive({ ...someOverview([]), takenAtMs: 1_795_385_010_000 })
    await flushPromises()
    expect(door.calls).toHaveLength(asked)
    page.unmount()
  })

  it.each(['remote', 'local'])('cancels a job of a %s cluster that another program has begun', async (place) => {
    const cancelled: unknown[] = []
    door.answers.set('inspection.job', () => underWay)
    door.answers.set('regions.planCancel', () => ({ isUndone: false }))
    door.answers.set('regions.cancel', (input) => {
      cancelled.push(input)
      return { jobId: 12, isFinished: true }
    })
    const page = await inspect('job-12')
    const remote = {
      kind: 'remote',
      connectionId: 'c1',
      name: 'prod',
      colour: 'red',
      timeZone: undefined,
      version: undefined,
      isReadOnly: false,
      readsRequests: false,
      state: 'connected',
      error: undefined,
    } as const
    if (place === 'remote') useSessionStore().receive({ ...someSession(), remote })
    await flushPromises()
    await page
      .findAll('button')
      .find((button) => button.text() === 'Cancel the change')
      ?.trigger('click')
    await flushPromises()
    expect(cancelled).toEqual([{ jobId: 12, cleanUp: false }])
    page.unmount()
  })

  it('does not show a job of an earlier cluster', async () => {
    door.answers.set('inspection.job', () => underWay)
    const page = await inspect('job-12')
    door.answers.set('inspection.job', () => {
      throw apiError({ code: 'CLIENT_NOT_FOUND', message: 'The coordinators know no job 12.', details: {} })
    })
    useSessionStore().receive({ ...someSession(), readyMs: 5 })
    await flushPromises()
    expect(page.text()).toContain('no job 12')
    expect(page.text()).not.toContain('CreateRegion')
    page.unmount()
  })

  it('reports that a job does not exist', async () => {
    door.answers.set('inspection.job', () => {
      throw apiError({ code: 'CLIENT_NOT_FOUND', message: 'The coordinators know no job 99.', details: {} })
    })
    const page = await inspect('job-99')
    expect(page.get('article').text()).toContain('no job 99')
    page.unmount()
  })
})

it('names the bounds of an inspected region by its table', async () => {
  const detail = someDetail()
  const row = { ...detail.row, tableName: 'people', keys: { from: 'm', to: '' } }
  const bounds = { startKey: someKey('r/1002'), endKey: someKey('r/1003') }
  door.answers.set('inspection.regionDetail', () => ({ ...detail, ...bounds, row }))
  const page = await inspect('region-80001')
  expect(page.findAll('.key-text').map((key) => key.text())).toEqual(['people/m', 'people/+∞'])
  page.unmount()
})
