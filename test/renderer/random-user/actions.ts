import { visitLab } from './lab-visit'
// The random user's actions. An action whose control is not on the screen does nothing, so any subset of a plan is valid.
import { visitAllScreens, visitRemoteCluster } from './screen-visits'
import type { UserRun } from './user-run'
import { fieldsOfRow, keyFieldCount, ROW_NUMBERS } from './user-table'

/** A look must change nothing in the cluster. After a fault, the window may report problems. */
export type ActionKind = 'request' | 'step' | 'end' | 'fault' | 'look'

interface Action {
  readonly kind: ActionKind
  /** How often it is drawn, relative to the others. */
  readonly weight: number
  readonly perform: (run: UserRun, choice: number) => Promise<unknown>
}

const action = (kind: ActionKind, weight: number, perform: Action['perform']): Action => ({ kind, weight, perform })
const pick = <Item>(items: readonly Item[], choice: number) => items[choice % items.length] as Item

const TEXT_FIELDS = ':is(input[type=text], textarea)'
const SUBMIT = { selector: '[type=submit]' }
const screens = ['learn', 'overview', 'data', 'regions', 'stores', 'metrics']

async function openScreen({ window }: UserRun, name: string): Promise<void> {
  if (!(await window.probe('address')).startsWith(`/${name}`))
    await window.click({ selector: `nav a[href^="#/${name}"]` })
}

/** Most actions on Live begin by going there. */
const onLive =
  (perform: Action['perform']): Action['perform'] =>
  async (run, choice) => {
    await openScreen(run, 'live')
    await perform(run, choice)
  }

/** Opens the form for a request by its address, because no button leads there during a pause. */
async function openRequestForm(run: UserRun, kind: string): Promise<void> {
  await openScreen(run, 'live')
  const query = new URLSearchParams((await run.window.probe('address')).split('?')[1])
  query.set('own', kind)
  await run.window.goTo(`/live?${query.toString()}`)
}

async function fillRow({ window, setup }: UserRun, choice: number, fieldCount = Infinity): Promise<void> {
  if (setup.rows === 'binary') await window.fill({ selector: 'form .bytes select' }, 'hex')
  const fields = fieldsOfRow(setup.rows, choice % ROW_NUMBERS, window.clicks.length)
  for (const [at, text] of fields.slice(0, fieldCount).entries()) {
    await window.fill({ selector: `form:not([role=search]) ${TEXT_FIELDS}`, choice: at }, text)
  }
}

const request = (kind: string) => async (run: UserRun, choice: number) => {
  await openRequestForm(run, kind)
  await fillRow(run, choice, kind === 'write' ? Infinity : keyFieldCount(run.setup.rows))
  await run.window.click(SUBMIT)
}

async function openRegion(run: UserRun, choice: number, view = ''): Promise<void> {
  if (run.regionIds.length > 0) await run.window.goTo(`/regions/${pick(run.regionIds, choice)}${view}`)
}

/** Three of four changes go step by step. */
const change = (item: string) => async (run: UserRun, choice: number) => {
  await openRegion(run, Math.floor(choice / 4))
  await run.window.click(
    { text: 'regions.change.menu.label' },
    { text: `regions.change.menu.${item}`, choice },
    choice % 4 === 0 ? { selector: 'footer button:last-child' } : { text: 'regions.change.byStep' },
  )
}

async function search({ window }: UserRun, text: string): Promise<void> {
  await window.click({ selector: 'button.search' })
  await window.fill({ selector: '[role=combobox]' }, text)
}

/** Runs a command from Search, which works on every screen. A harmful one asks again. */
async function command(run: UserRun, typed: string, text: string): Promise<void> {
  await search(run, typed)
  await run.window.click({ selector: '[role=option]', text }, { selector: '[role=option]', text })
}

/** Clicks Next step. It waits a few seconds for a request that is held up, as by an election. */
async function step(run: UserRun, count: number): Promise<void> {
  const next = { text: 'live.next' }
  for (let left = count; left > 0; left--) {
    for (let seconds = 0; seconds < 6 && run.hasOpenRequest && !(await run.window.probe('has', next)); seconds++) {
      await run.window.wait(1_000)
    }
    if (!(await run.window.click(next))) return
    await run.look()
  }
}

const storeName = ({ setup }: UserRun, choice: number) => `S${(choice % setup.stores) + 1}`

export const actions = {
  write: action('request', 7, request('write')),
  read: action('request', 2, request('read')),
  delete: action('request', 1, request('delete')),
  split: action('request', 3, change('split')),
  merge: action('request', 2, change('merge.*')),
  move: action('request', 2, change('(move|lead)')),
  create: action('request', 1, async (run, choice) => {
    await openRequestForm(run, 'create')
    await run.window.fill({ selector: TEXT_FIELDS }, `table_${choice}`)
    await run.window.click(SUBMIT)
  }),
  drop: action('request', 2, async (run, choice) => {
    await openRequestForm(run, 'drop')
    if (!(await run.window.click(SUBMIT))) return
    const [name = ''] =
      /orders|table_\d+/.exec((await run.window.probe('click', { selector: '.drop label' })) ?? '') ?? []
    await run.window.fill({ selector: `.drop ${TEXT_FIELDS}` }, name)
    await run.window.click({ text: choice % 4 === 0 ? 'data.deleteTable.do' : 'data.deleteTable.inSteps' })
  }),
  addRow: action('request', 2, async (run, choice) => {
    await run.window.goTo(`/data/${run.tableId}`)
    if (!(await run.window.click({ text: 'data.addRow' }))) return
    await fillRow(run, choice)
    if (await run.window.probe('has', { selector: `form ${TEXT_FIELDS}:focus` })) await run.window.press('Enter')
    await run.look()
    await run.window.click({ text: 'action.cancel' })
  }),

  step: action(
    'step',
    8,
    onLive(async (run, choice) => {
      await step(run, (choice % 7) + 2)
    }),
  ),
  stepKey: action('step', 1, ({ window }) => window.press('F10')),
  stepToEnd: action(
    'end',
    6,
    onLive((run) => step(run, 40)),
  ),
  finish: action('end', 3, (run) => run.finish()),
  repair: action('end', 1, async (run) => {
    await command(run, await run.window.probe('translate', 'live.tool.repairAll'), 'live.tool.repairAll')
    await run.closeDialogs()
    await run.expectWorkingCluster()
  }),

  kill: action('fault', 4, (run, choice) =>
    command(run, storeName(run, choice), '(live.tool.killOne|cluster.command.killLeading)'),
  ),
  killLeader: action(
    'fault',
    7,
    onLive(({ window }) => window.click({ text: 'live.tool.kill' }, { text: 'live.tool.killLeader' })),
  ),
  start: action('fault', 2, (run, choice) => command(run, storeName(run, choice), 'inspector.nodeAction.(re)?start')),
  isolate: action('fault', 1, (run, choice) => command(run, storeName(run, choice), 'live.tool.isolateOne')),
  suggestion: action(
    'fault',
    2,
    onLive(({ window }, choice) => window.click({ text: '(live|jobPicture).suggest.*', choice })),
  ),

  back: action(
    'look',
    4,
    onLive(async (run, choice) => {
      for (let left = choice % 4; left >= 0 && (await run.window.click({ text: 'live.back' })); left--) await run.look()
      if (choice % 3 > 0) await run.window.click({ text: 'live.toNow' })
    }),
  ),
  view: action(
    'look',
    4,
    onLive(({ window }, choice) =>
      window.click({ text: `live.view.${pick(['cluster', 'cluster', 'inside', 'stages'], choice)}` }),
    ),
  ),
  tab: action('look', 2, ({ window }, choice) => window.click({ selector: '[role=tab]', choice })),
  screen: action('look', 6, (run, choice) => openScreen(run, pick(screens, choice))),
  live: action('look', 2, (run) => openScreen(run, 'live')),
  table: action('look', 5, ({ window, tableId }) => window.goTo(`/data/${tableId}`)),
  region: action('look', 2, (run, choice) => openRegion(run, choice, pick(['', '?view=log', '?view=history'], choice))),
  panel: action('look', 1, async (run) => {
    await run.window.click({ selector: '.side-bar .state' })
    await run.look()
    await run.window.click({ selector: '.side-bar .state' })
  }),
  search: action('look', 2, async (run, choice) => {
    await search(run, fieldsOfRow(run.setup.rows, choice % ROW_NUMBERS, 0)[0] ?? '')
    await run.look()
  }),
  reload: action('look', 2, ({ window }) => window.reload()),
  wait: action('look', 3, async ({ window }, choice) => {
    const seconds = pick([2, 2, 5, 20], choice)
    window.clicks.push(`wait ${seconds} s`)
    await window.wait(seconds * 1000)
  }),

  // `drawPlan` adds these at the end of some plans.
  allScreens: action('fault', 0, visitAllScreens),
  remote: action('fault', 0, visitRemoteCluster),
  lab: action('step', 0, visitLab),
  lesson: action('fault', 0, (run, choice) => run.lessons.visit(run, choice)),
}

export type ActionName = keyof typeof actions
