import type { Page } from 'playwright-core'
import { apiOfPage, type Api } from './api-of-page'
import { goToAddress } from './page-scripts.js'
import type { PeopleTable } from './people-table'
import { until } from './until'

export interface ShownScreen {
  readonly name: string
  /** @param id of the paused put's trace, or of the vector table */
  readonly address: string | ((table: PeopleTable, id: string) => string | Promise<string>)
  /** A selector that matches only when the content is loaded. */
  readonly ready: string
  readonly during?: 'a paused put' | 'a vector table' | 'a lesson'
}

const rows = '[role=grid] [role=row] >> nth=1'

/** Every screen and view. */
export const screens: readonly ShownScreen[] = [
  { name: 'learn', address: '/learn', ready: 'li h3' },
  { name: 'learn-design', address: '/learn?view=design', ready: 'li h4' },
  { name: 'docs', address: '/docs/guide/04-raft.md', ready: 'article figure' },
  { name: 'live', address: '/live', ready: 'article.raised li' },
  { name: 'overview', address: '/overview', ready: '.regions a, canvas' },
  { name: 'data', address: '/data', ready: rows },
  { name: 'data-row', address: ({ keyHex }) => `/data?key=${keyHex}`, ready: 'text=green' },
  { name: 'data-table', address: ({ tableId }) => `/data/${tableId}?view=structure`, ready: rows },
  { name: 'data-new-table', address: '/data/new', ready: 'form' },
  {
    name: 'regions',
    address: ({ regionId }) => `/regions/${regionId}`,
    ready: 'tbody td',
  },
  {
    name: 'regions-log',
    address: ({ regionId }) => `/regions/${regionId}?view=log`,
    ready: '[role=gridcell] > span:not(:empty)',
  },
  { name: 'regions-table', address: '/regions?view=table', ready: rows },
  { name: 'regions-compare', address: '/regions?view=compare', ready: '.empty-state, [role=grid]' },
  { name: 'regions-scheduling', address: '/regions?view=scheduling', ready: 'h2' },
  ...['fields', 'history'].map((view) => ({
    name: `regions-${view}`,
    address: ({ regionId }: PeopleTable) => `/regions/${regionId}?view=${view}`,
    ready: 'h2',
  })),
  { name: 'stores', address: '/stores', ready: rows },
  { name: 'stores-commands', address: '/stores?view=commands', ready: 'text=/Create a replica|创建副本/' },
  {
    name: 'stores-files',
    address: ({ keyHex }) => `/stores?store=20001&view=files&key=${keyHex}`,
    ready: '[role=search] [role=status]:not(:empty)',
  },
  { name: 'metrics', address: '/metrics', ready: 'canvas, .empty-state' },
  { name: 'metrics-all', address: '/metrics?view=all', ready: 'canvas' },
  { name: 'metrics-keys', address: '/metrics?view=keys', ready: '.busy-keys canvas' },
  { name: 'workbench', address: '/workbench', ready: 'section.choose, .workbench' },
  { name: 'lab', address: '/lab', ready: '[role=slider]' },
  { name: 'inside', address: '/live?view=inside', ready: 'text=/META_REGION_\\d/' },
  { name: 'stages', address: '/live?view=stages', ready: 'section.stages' },
  { name: 'connect', address: '/connect', ready: 'form' },
  { name: 'about', address: '/system', ready: 'table' },
  { name: 'inspector', address: ({ regionId }) => `/live?inspect=region-${regionId}`, ready: '.fields dd' },
  {
    name: 'live-paused',
    address: (_table, traceId) => `/live?trace=${traceId}`,
    ready: '[aria-current=step]',
    during: 'a paused put',
  },
  {
    name: 'stages-paused',
    address: (_table, traceId) => `/live?view=stages&trace=${traceId}`,
    ready: '[role=treeitem].paused',
    during: 'a paused put',
  },
  { name: 'data-vectors', address: (_table, id) => `/data/${id}?id=2`, ready: rows, during: 'a vector table' },
  {
    name: 'data-search',
    address: (_table, id) => `/data/${id}?view=search&like=lemon`,
    ready: 'table.similar',
    during: 'a vector table',
  },
  // In a narrow window, the lesson is in a closed drawer.
  {
    name: 'live-lesson',
    address: '/live',
    ready: '.answers button, header > [aria-expanded=false]',
    during: 'a lesson',
  },
]

/** Creates a vector table with the colours of some fruit, and returns its id. */
async function createFruit(api: ReturnType<typeof apiOfPage>): Promise<number> {
  const { jobId } = await api.vectors.create.mutate({ name: 'fruit', dimension: 3, metric: 'l2' })
  await untilJobIsDone(api, jobId)
  const tables = (await api.tables.tree.query()).flatMap((schema) => schema.tables)
  const tableId = tables.find(({ name }) => name === 'fruit')?.tableId ?? 0
  const fruit = { lemon: [1, 0.9, 0.1], orange: [1, 0.6, 0], cherry: [0.8, 0, 0.1], plum: [0.3, 0.1, 0.6] }
  for (const [position, [name, values]] of Object.entries(fruit).entries())
    await api.vectors.put.mutate({ tableId, id: BigInt(position + 1), values, scalars: { name }, replaces: false })
  return tableId
}

const untilJobIsDone = (api: ReturnType<typeof apiOfPage>, jobId: string) =>
  until(`job ${jobId} is done`, async () =>
    (await api.tables.jobs.query()).some((job) => job.jobId === jobId && job.state === 'done'),
  )

/** Shows one screen after the other. @param look is called when the content is loaded */
export async function visitScreens(
  page: Page,
  table: PeopleTable,
  wanted: readonly ShownScreen[],
  look: (name: string) => Promise<void>,
): Promise<void> {
  const api = apiOfPage(page)
  const visitAll = async (during: ShownScreen['during'], id = '') => {
    for (const { name, address, ready } of wanted.filter((screen) => screen.during === during)) {
      await visit(page, typeof address === 'string' ? address : await address(table, id), ready)
      await look(name)
    }
  }
  const isWanted = (during: ShownScreen['during']) => wanted.some((screen) => screen.during === during)
  await visitAll(undefined)
  if (isWanted('a paused put')) {
    await visitAll('a paused put', await pausePut(api, table))
    await api.tracing.continueAll.mutate()
  }
  if (isWanted('a vector table')) {
    const tableId = await createFruit(api)
    await visitAll('a vector table', String(tableId))
    // It would be the first table of Data.
    const { jobId } = await api.tables.drop.mutate({ tableId })
    await untilJobIsDone(api, jobId)
  }
  if (isWanted('a lesson')) {
    await startLesson(api, 'one-write', 1)
    await visitAll('a lesson')
    await api.lessons.stop.mutate()
  }
}

/** Waits until the content is loaded. */
export async function visit(page: Page, address: string, ready: string): Promise<void> {
  await page.evaluate(goToAddress, address)
  await page.locator(':is(main, aside)').locator(ready).first().waitFor()
  // Shown while data is loading.
  await page.locator('main .loading-note').first().waitFor({ state: 'detached' })
}

/** Pauses a put of `people/ada` when a follower is about to save it. A page must be open. @returns the trace id */
export async function pausePut(api: Api, { tableId }: PeopleTable): Promise<string> {
  const { bytes } = await api.keyspace.resolve.query({ key: { kind: 'table', tableId, text: 'ada' } })
  const value = 'blue'
  const kv = { key: Buffer.from(bytes).toString('base64'), value: Buffer.from(value).toString('base64') }
  const { traceId } = await api.tracing.run.mutate({
    operation: 'KvPut',
    json: JSON.stringify({ kv }),
    step: 'each',
  })
  await until('the put is paused', async () => (await api.tracing.state.query()).pauses.length > 0)
  const STEPS_TO_FOLLOWER = 5
  for (let step = 0; step < STEPS_TO_FOLLOWER; step++) await api.tracing.advance.mutate({ traceId, keptIds: [] })
  return traceId
}

/** Starts a lesson, and continues it this many times. */
async function startLesson(api: Api, lessonId: string, clicks: number): Promise<void> {
  const waits = () => until('the lesson waits', async () => (await api.lessons.progress.query())?.state === 'waiting')
  await api.lessons.start.mutate({ lessonId })
  await waits()
  for (let click = 0; click < clicks; click++) {
    await api.lessons.next.mutate()
    await waits()
  }
}
