import { beforeEach, expect, it } from 'vitest'
import type { TracingState } from '#database/tracing/tracing-views'
import { SimulatedProgram, type PageCall } from '#test/renderer/claims/live/simulated-program'
import type { ComparisonResult } from '#tools/inspection/comparison/read-comparison'
import type { JudgedOverview } from '#tools/inspection/diagnosis/health-monitor'
import type { LessonProgress } from '#tools/lessons/lesson'
import { getRequest, putRequest } from '#tools/stepping/common/composed-request'

/** This is longer than a new region may take to settle. A few such steps outlast a lock and a client's deadline. */
const READING_MS = 20_000
const storeIds = [20001, 20002, 20003, 20004]

let program: SimulatedProgram
let lastId = 0
let tableId: number

async function call<Result>(type: PageCall['type'], path: string, input?: unknown): Promise<Result> {
  const id = ++lastId
  for (let calls = [{ id, type, path, input }]; ; calls = []) {
    const answer = (await program.pass(calls, 1_000)).answers.find((each) => each.id === id)
    if (answer?.error !== undefined) throw new Error(`${path}: ${answer.error.message}`)
    if (answer !== undefined) return answer.data as Result
  }
}

async function pass(ms: number): Promise<void> {
  let { event } = await program.pass([], 1)
  for (const end = event + ms * 1000; event < end;) ({ event } = await program.pass([], Math.min(ms, 1_000)))
}

const mutate = (path: string, input?: unknown) => call<{ traceId: string }>('mutation', path, input)
const tracing = () => call<TracingState>('query', 'tracing.state')
const overview = () => call<JudgedOverview>('query', 'inspection.overview')
const rowKey = (text: string) => ({ kind: 'table', tableId, text })
const keyOf = async (row: string) =>
  (await call<{ bytes: Uint8Array }>('query', 'keyspace.resolve', { key: rowKey(row) })).bytes
const value = new TextEncoder().encode('100')
const firstTile = async () => (await overview()).tiles[0]!

async function problems() {
  const { tiles, verdict } = await overview()
  const findings = verdict.problems.map(({ kind }) => kind)
  return [...new Set([...tiles.flatMap(({ concerns }) => concerns), ...findings])]
}

const operations = {
  put: async () => mutate('tracing.run', { ...putRequest({ key: await keyOf('ada'), value }), step: 'each' }),
  get: async () => mutate('tracing.run', { ...getRequest(await keyOf('ada')), step: 'each' }),
  transfer: async () => mutate('tracing.transfer', { amount: 5, from: await keyOf('ada'), to: await keyOf('zoe') }),
  create: () => mutate('tables.createInSteps', { name: 'books', partitions: 2 }),
  drop: () => mutate('tables.dropInSteps', { tableId }),
  split: async () => mutate('regions.step', { kind: 'split', regionId: (await firstTile()).regionId, key: 'm' }),
  async merge() {
    await mutate('regions.split', { regionId: (await firstTile()).regionId, key: 'm' })
    await pass(11_000)
    const [regionId, targetId] = (await overview()).tiles.map((tile) => tile.regionId)
    return mutate('regions.step', { kind: 'merge', regionId, targetId })
  },
  async move() {
    const { regionId, leaderStoreId, storeIds: holders } = await firstTile()
    const to = storeIds.find((id) => !holders.includes(id))
    return mutate('regions.step', { kind: 'move', regionId, from: leaderStoreId, to })
  },
}
const names = Object.keys(operations) as Array<keyof typeof operations>

async function begin(name: keyof typeof operations): Promise<string> {
  await mutate('tables.create', { name: 'notes', ...(name === 'transfer' && { namespace: 'x' }) })
  await pass(11_000)
  tableId = (await firstTile()).tableId ?? 0
  for (const row of ['ada', 'zoe']) await mutate('keyspace.put', { key: rowKey(row), value })
  const { traceId } = await operations[name]()
  await pass(500)
  return traceId
}

beforeEach(async () => {
  program = await SimulatedProgram.open(storeIds.length)
  await program.pass([{ id: ++lastId, type: 'subscription', path: 'events.follow', input: { topics: ['tracing'] } }], 1)
})

it.each(names)('a stepped %s causes no problem, and looking at its rows changes nothing', async (name) => {
  const traceId = await begin(name)
  const summary = async () => (await tracing()).traces.find((each) => each.traceId === traceId)
  expect((await summary())?.state).toBe('held')
  const rangeStart = await keyOf('a')
  const page = { from: rangeStart, rangeStart, rangeEnd: await keyOf('zz'), limit: 10 }
  while (['held', 'running'].includes((await summary())?.state ?? '')) {
    const { pauses } = await tracing()
    if (pauses.length > 0) {
      const reads = [
        { id: ++lastId, type: 'query', path: 'keyspace.page', input: page },
        { id: ++lastId, type: 'query', path: 'keyspace.value', input: { key: rowKey('ada') } },
      ] as const
      await program.pass(reads, 1)
      await pass(READING_MS)
      expect.soft((await tracing()).pauses).toEqual(pauses)
    }
    expect.soft(await problems(), `at ${pauses[0]?.stage ?? 'no stage'}`).toEqual([])
    await mutate('tracing.advance', { traceId, keptIds: [] })
    await pass(200)
  }
  expect((await summary())?.state).toBe('done')
  expect(program.truth.calls.filter(({ method }) => /Rollback|Resolve/.test(method))).toEqual([])
  expect(await problems()).toEqual([])
})

it.each(names)('"Repair everything" during a stepped %s leads to a cluster that works', async (name) => {
  const traceId = await begin(name)
  for (let step = 0; step < 4; step++) await mutate('tracing.advance', { traceId, keptIds: [] })
  await mutate('nodes.kill', { nodeId: storeIds[0] })
  await mutate('nodes.pause', { nodeId: storeIds[1] })
  await mutate('nodes.repairAll')
  await pass(20_000)
  expect(await tracing()).toMatchObject({ isFrozen: false, pauses: [] })
  expect(await problems()).toEqual([])
})

it('still reports a replica that is down while its region is split', async () => {
  await begin('get')
  await mutate('tracing.continueAll')
  await mutate('nodes.kill', { nodeId: (await firstTile()).storeIds[0] })
  await pass(35_000)
  await operations.split()
  await pass(2_000)
  expect((await tracing()).isFrozen).toBe(true)
  expect(await problems()).toEqual(['degraded', 'store-offline'])
})

it.each(['create', 'drop', 'split', 'merge', 'move'] as const)(
  'Compare finds no problem in a stepped %s',
  async (name) => {
    const traceId = await begin(name)
    while ((await tracing()).traces.find((each) => each.traceId === traceId)?.state !== 'done') {
      const [pause] = (await tracing()).pauses
      if (pause !== undefined) {
        const { differences } = await call<ComparisonResult>('query', 'inspection.compare')
        expect
          .soft(
            differences.map(({ kind, regionId }) => [kind, regionId].join(' ')),
            `at ${pause.stage}`,
          )
          .toEqual([])
      }
      await mutate('tracing.advance', { traceId, keptIds: [] })
      await pass(200)
    }
  },
)

it('"Repair everything" finishes a request while a lesson waits on another screen than Live', async () => {
  await mutate('lessons.start', { lessonId: 'inside-the-engine' })
  await pass(11_000)
  await begin('put')
  expect((await tracing()).isFrozen).toBe(true)
  await mutate('nodes.kill', { nodeId: storeIds[0] })
  await mutate('nodes.repairAll')
  await pass(2_000)
  expect((await tracing()).isFrozen).toBe(false)
})

it.each([
  ['choose-a-leader', 'nodes.repairAll', undefined],
  ['one-write', 'nodes.kill', { nodeId: 20_002 }],
  ['one-write', 'tracing.continueAll', undefined],
  ['catch-up', 'nodes.disconnectLink', { from: 20_001, to: 20_002, direction: 'both' }],
])('the lesson %s ends, and says why, if the user calls %s on its cluster', async (lessonId, path, input) => {
  const progress = () => call<LessonProgress>('query', 'lessons.progress')
  await mutate('lessons.start', { lessonId })
  await pass(30_000)
  await mutate('tracing.setMode', { mode: (await tracing()).mode })
  expect((await progress()).state).toBe('waiting')
  await mutate(path, input)
  await pass(5_000)
  expect(await progress()).toMatchObject({
    state: 'failed',
    error: { message: expect.stringMatching(/You have changed/) as unknown },
  })
  expect((await tracing()).isFrozen).toBe(false)
})

it('still names the keys of a deleted table after rows were compared', async () => {
  const columns = [{ name: 'id', sqlType: 'BIGINT' }]
  await mutate('tables.create', { name: 'orders', columns, keyColumns: ['id'] })
  await pass(11_000)
  tableId = (await firstTile()).tableId ?? 0
  const { key } = await call<{ key: { bytes: Uint8Array } }>('query', 'keyspace.encodeRow', {
    tableId,
    cells: ['6025'],
  })
  const named = () => call('query', 'keyspace.rowText', { key: key.bytes, value, isCut: false })
  expect(await named()).toMatchObject({ key: '6025' })
  await mutate('tables.drop', { tableId })
  await mutate('tables.create', { name: 'notes' })
  await pass(11_000)
  await mutate('regions.compareRows', { regionId: (await firstTile()).regionId })
  expect(await named()).toMatchObject({ key: '6025' })
})

it.each([100, 500, 1_500])('reports no replica as down in a pause that begins %i ms after its repair', async (ms) => {
  await begin('get')
  await mutate('tracing.continueAll')
  await mutate('nodes.kill', { nodeId: (await firstTile()).storeIds[0] })
  await pass(15_000)
  expect(await problems()).toContain('degraded')
  await mutate('nodes.repairAll')
  await pass(ms)
  await operations.put()
  await pass(READING_MS)
  expect((await tracing()).isFrozen).toBe(true)
  expect(await problems()).toEqual([])
})
