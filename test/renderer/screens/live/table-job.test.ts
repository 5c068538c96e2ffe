import { mount } from '@vue/test-utils'
import { describe, expect, it } from 'vitest'
import { defineComponent, h } from 'vue'
import {
  createChecks,
  type StepProgress,
  type TableJobRegion,
  type TableJobReplica,
  type TableJobView,
} from '#database/tracing/common/table-job'
import { createReplicaSteps, dropReplicaSteps } from '#database/tracing/common/table-steps'
import TableJobPicture from '#renderer/screens/live/table-job/TableJobPicture.vue'
import { useJobView } from '#renderer/screens/live/table-job/use-job-view'
import { FakeApi } from '#test/renderer/support/fake-api'

const storeIds = [20_001, 20_002, 20_003]

/** @param step the present one, from 1; 0 before the first, and 8 after the last */
function replica(kind: TableJobView['kind'], storeId: number, step: number): TableJobReplica {
  const progressOf = (number: number): StepProgress => (number < step ? 'done' : number === step ? 'now' : 'ahead')
  const kinds = kind === 'create' ? createReplicaSteps : dropReplicaSteps
  return {
    storeId,
    command: step === 0 ? 'sent' : 'received',
    steps: kinds.map((each, place) => ({ kind: each, progress: progressOf(place + 1) })),
    checks: kind === 'create' ? createChecks.map((each) => ({ kind: each, progress: progressOf(1) })) : [],
    state: { before: undefined, after: undefined },
    recordEpoch: { before: undefined, after: undefined },
    isSaved: false,
  }
}

const region = (replicas: readonly TableJobReplica[], more: Partial<TableJobRegion> = {}): TableJobRegion => ({
  regionId: 1004,
  keys: { from: '', to: 'm' },
  storeEngine: 'STORE_ENG_RAFT_STORE',
  state: { before: 'REGION_NEW', after: 'REGION_NEW' },
  leaderStoreId: undefined,
  deletedOn: [],
  neededReports: 2,
  isDone: false,
  replicas,
  ...more,
})

function draw(kind: TableJobView['kind'], ...regions: readonly TableJobRegion[]) {
  const job: TableJobView = { kind, table: 'books', client: 'waiting', coordinatorId: 1, nodeId: undefined, regions }
  const page = defineComponent(() => {
    const view = useJobView()(job, regions[0])
    return () => h(TableJobPicture, { view, usualStores: [], isOver: false })
  })
  return mount(page, { global: { plugins: [new FakeApi().plugin()] } }).getComponent(TableJobPicture)
}

describe('the picture of a table that is created or deleted', () => {
  it('shows the three checks only on the store that is at its first step (statement 15)', () => {
    const picture = draw('create', region(storeIds.map((id, place) => replica('create', id, place))))
    const cards = picture.findAll('article').map((card) => card.text())
    expect(cards.map((text) => text.includes('Is its key range valid?'))).toEqual([false, true, false])
  })

  it('ticks the last step of a creation only on the leader (statement 14)', () => {
    const finished = storeIds.map((id) => replica('create', id, 8))
    const lastSteps = (more: Partial<TableJobRegion>) =>
      draw('create', region(finished, more))
        .findAll('article ol > li:last-child button')
        .map((line) => line.attributes('title')?.split(':')[0])
    expect(lastSteps({})).toEqual(storeIds.map(() => 'Waiting for the vote'))
    expect(lastSteps({ leaderStoreId: 20_002 })).toEqual(['Not needed here', 'Done', 'Not needed here'])
  })

  it.each([0, 1, 2])('counts %i reports of a deletion (statement 17)', (count) => {
    const replicas = storeIds.map((id) => replica('drop', id, 0))
    const picture = draw('drop', region(replicas, { deletedOn: storeIds.slice(0, count) }))
    expect(picture.text()).toContain(`Deleted on ${count} of 3 stores; needs 2`)
  })

  it('has a mark for each of several regions, which shows its progress and selects it', async () => {
    const at = (step: number) => storeIds.map((id) => replica('create', id, step))
    const picture = draw('create', region(at(1)), region(at(8), { regionId: 1005, keys: { from: 'm', to: '' } }))
    const other = picture.get('[aria-pressed=false]')
    expect(other.attributes('title')).toMatch(/^Region 1005, .* 3 of 3$/)
    await other.trigger('click')
    expect(picture.emitted('choose')).toEqual([[1005]])
  })
})
