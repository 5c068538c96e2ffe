import { flushPromises } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { createApp, type App } from 'vue'
import { useExampleTable, useExampleRow } from '#renderer/parts/requests/example-row'
import { toApiError } from '#renderer/services/connection/api-client'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { someOverview, someSession, someTile } from '#test/renderer/support/cluster-scene'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { exampleTable } from '#tools/inspection/common/example-table'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import type { RegionTile } from '#tools/inspection/regions/region-row'
import type { TableJob } from '#tools/inspection/tables/tables'

let api: FakeApi
let app: App
let jobs: ReturnType<typeof useTableJobsStore>
let session: ReturnType<typeof useSessionStore>
beforeEach(() => {
  api = new FakeApi()
  app = createApp({ render: () => null }).use(api.plugin())
  jobs = app.runWithContext(useTableJobsStore)
  session = app.runWithContext(useSessionStore)
  session.receive(someSession())
  api.answers.set('tables.jobs', () => jobs.jobs)
})
const answerTables = (...tables: readonly object[]) =>
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'dingo', tables }])
const people = { tableId: 7, name: 'people', rowFormat: 'key-value', engine: 'raft', isExample: true }
const findTable = () => app.runWithContext(useExampleTable)()
const errorOf = (work: Promise<unknown>) => work.then(() => undefined, toApiError)

describe('the example table', () => {
  it('reports why the table was not created', async () => {
    const error = { code: 'CLIENT_TIMEOUT', message: 'No store answers.', details: {} }
    answerTables()
    api.answers.set('tables.create', () => ({ jobId: 'a' }))
    jobs.receive({ jobId: 'a', state: 'failed', error } as unknown as TableJob)
    expect(await errorOf(findTable())).toEqual(error)
  })

  it('waits for the example table of a new cluster instead of creating a second one', async () => {
    const job = { jobId: 'a', kind: 'create', table: 'people', startedAtMs: 1 } as unknown as TableJob
    // No event has reported it yet.
    api.answers.set('tables.jobs', () => [{ ...job, state: 'running' }])
    const found = findTable()
    await flushPromises()
    expect(api.calls).toMatchObject([{ procedure: 'tables.jobs' }])
    answerTables(people)
    jobs.receive({ ...job, state: 'done' })
    expect(await found).toBe(7)
  })

  it('finds the table although another screen loads the tables at the same time', async () => {
    const answers: Array<(schemas: object[]) => void> = []
    api.answers.set('tables.tree', () => new Promise((resolve) => answers.push(resolve)))
    const found = findTable()
    await flushPromises()
    void app.runWithContext(useTablesStore).load()
    await flushPromises()
    for (const answer of answers) {
      answer([{ schemaId: 2, name: 'dingo', tables: [people] }])
      await flushPromises()
    }
    expect(await found).toBe(7)
  })

  it('continues with the table if another page has just created it', async () => {
    answerTables()
    api.answers.set('tables.create', () => {
      answerTables(people)
      return { jobId: 'a' }
    })
    const error = { code: 'DINGODB_ERROR', message: 'The table exists.', details: {} }
    jobs.receive({ jobId: 'a', state: 'failed', error } as unknown as TableJob)
    expect(await findTable()).toBe(7)
  })

  it('does not take the table of another tenant for the example table', async () => {
    answerTables({ tableId: 5, name: 'people', schema: 'acme/DINGO', tenant: 'acme' }, { ...people, schema: 'shop' })
    expect(await findTable()).toBe(7)
  })

  it("creates the example table instead of writing to one of the user's", async () => {
    answerTables({ tableId: 5, name: 'orders' })
    api.answers.set('tables.create', () => ({ jobId: 'a' }))
    jobs.receive({ jobId: 'a', state: 'done', tableId: 7 } as unknown as TableJob)
    expect(await findTable()).toBe(7)
  })

  it("leaves the user's own table people alone", async () => {
    const own = { ...people, isExample: undefined }
    answerTables(own)
    api.answers.set('tables.create', ({ name }: { name: string }) => {
      answerTables(own, { ...people, tableId: 8, name })
      return { jobId: 'a' }
    })
    jobs.receive({ jobId: 'a', state: 'done', tableId: 8 } as unknown as TableJob)
    expect([await findTable(), await findTable()]).toEqual([8, 8])
    const creations = api.calls.filter(({ procedure }) => procedure === 'tables.create')
    expect(creations).toMatchObject([{ input: { name: 'people_2', comment: exampleTable.comment } }])
  })

  it.each([
    ['the cluster closes', closedSession],
    ['another cluster opens', { ...someSession(), clusterId: 2 }],
  ])('stops waiting for the new table if %s', async (_what, next) => {
    answerTables()
    api.answers.set('tables.create', () => ({ jobId: 'a' }))
    const failure = errorOf(findTable())
    await flushPromises()
    session.receive(next)
    expect(await failure).toMatchObject({ code: 'CLIENT_CLOSED' })
  })
})

describe('the first row', () => {
  const encode = (text: string) => new TextEncoder().encode(text)
  /** @param rows by key, as the second store has them @returns the written row */
  async function write(rows: Readonly<Record<string, string>>, shown?: RegionTile): Promise<unknown> {
    const textOf = (key: KeyInput) => (key.kind === 'table' ? String(key.text) : '')
    answerTables(people)
    api.answers.set('inspection.locate', ({ nodeId, key }: { nodeId: number; key: KeyInput }) => {
      if (nodeId === 20_001) throw new Error('The store is down.')
      const value = nodeId === 20_002 ? rows[textOf(key)] : undefined
      return { nodeId, places: [{ value: value === undefined ? undefined : encode(value) }] }
    })
    api.answers.set('keyspace.resolve', ({ key }: { key: KeyInput }) => ({ bytes: encode(textOf(key)) }))
    api.answers.set('tracing.run', () => ({ traceId: 't' }))
    const { writeToExampleTable, writeToRegion } = app.runWithContext(useExampleRow)
    expect(await (shown === undefined ? writeToExampleTable() : writeToRegion(shown))).toBe('t')
    const { input } = api.calls.find(({ procedure }) => procedure === 'tracing.run') ?? {}
    const { kv } = JSON.parse((input as { json: string }).json) as { kv: { key: string } }
    return atob(kv.key)
  }
  const own = 'blue'

  it.each([
    ['ada', 'if there is none', {}],
    ['ada', 'if it is unchanged', { ada: own }],
    ['ada-2', 'if the user has changed ada', { ada: 'red' }],
    ['ada-3', 'if the user has changed both others', { ada: '', 'ada-2': 'mine' }],
  ])('is %s %s', async (key, _when, rows) => {
    expect(await write(rows)).toBe(key)
  })

  it.each([
    [undefined, 'blue'],
    ['blue', 'blue #2'],
    ['blue #9', 'blue #10'],
  ])('replaces %s by %s, so that the stores show whether the write was lost', async (ada, expected) => {
    expect(await write(ada === undefined ? {} : { ada })).toBe('ada')
    const { input } = api.calls.find(({ procedure }) => procedure === 'tracing.run') ?? {}
    expect((input as { json: string }).json).toContain(`"${btoa(expected)}"`)
  })

  it.each([
    [1, 'KvPut'],
    [2, 'KvPutIfAbsent'],
    [3, 'KvPutIfAbsent'],
  ])('with %i of 3 stores down is a %s, so that it replaces no unseen row', async (downCount, operation) => {
    const nodes = someSession().nodes.map((node) =>
      node.role === 'store' && node.nodeId <= 20_000 + downCount ? { ...node, state: 'killed' as const } : node,
    )
    session.receive({ ...someSession(), nodes })
    app.runWithContext(useOverviewStore).receive(someOverview([someTile(5, { tableId: people.tableId })]))
    await write({})
    expect(api.calls.find(({ procedure }) => procedure === 'tracing.run')).toMatchObject({ input: { operation } })
  })

  it('goes to the example table if the screen still shows the deleted table of a lesson', async () => {
    expect(await write({}, someTile(5, { tableId: 9, tableName: 'lesson' }))).toBe('ada')
  })
})

describe('a row in a region', () => {
  const encode = (text: string) => new TextEncoder().encode(text)
  const bank = { tableId: 8, name: 'bank', rowFormat: 'key-value' }
  /** @param namespace `x` for transactions @returns the written key; undefined if nothing was written */
  async function write(namespace: string, from: string, to: string, taken?: string): Promise<string | undefined> {
    const prefix = `${namespace}\0\0\0\0\0\0\0\x01`
    const textOf = (key: KeyInput) => (key.kind === 'table' && key.tableId === bank.tableId ? String(key.text) : '')
    const valueOf = (key: KeyInput) => (textOf(key) === taken ? encode('100') : undefined)
    const segment = { regionId: 5, startKey: { bytes: encode(prefix + from) }, endKey: { bytes: encode(prefix + to) } }
    api.answers.set('keyspace.line', () => ({ segments: [segment] }))
    api.answers.set('keyspace.resolve', ({ key }: { key: KeyInput }) => ({ bytes: encode(prefix + textOf(key)) }))
    api.answers.set('keyspace.value', ({ key }: { key: KeyInput }) => ({ value: valueOf(key) }))
    api.answers.set('inspection.locate', ({ key }: { key: KeyInput }) => ({
      places: [{ value: namespace === 'r' ? valueOf(key) : undefined }],
    }))
    let written: string | undefined
    api.answers.set('tracing.run', ({ json }: { json: string }) => {
      written = atob(/"key": "(.*)"/.exec(json)?.[1] ?? '').slice(prefix.length)
      return { traceId: 't' }
    })
    const tile = someTile(5, { tableId: bank.tableId, tableName: bank.name, keys: { from, to } })
    await app.runWithContext(useExampleRow).writeToRegion(tile)
    return written
  }

  it.each([
    ['ada-sandbox', 'r', '', 'g', undefined],
    ['hedy-sandbox', 'r', 'g', 'm', undefined],
    ['tom-ada-sandbox', 'r', 'tom', 'u', undefined],
    ['ada-sandbox-2', 'r', 'ada', 'g', 'ada-sandbox'],
    ['ada-sandbox-2', 'x', 'ada', 'g', 'ada-sandbox'],
  ])('is %s in the namespace %s from "%s" to "%s", if the user has %s', async (key, namespace, from, to, taken) => {
    answerTables(people, bank)
    expect(await write(namespace, from, to, taken)).toBe(key)
  })

  it('has a plain name only in the example table', async () => {
    answerTables({ ...bank, isExample: true })
    expect(await write('r', 'g', 'm')).toBe('hedy')
  })

  it('is not written to a table with columns', async () => {
    answerTables({ ...bank, rowFormat: 'columns' })
    expect(await write('r', '', 'z')).toBeUndefined()
  })
})
