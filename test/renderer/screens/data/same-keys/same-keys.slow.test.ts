// The same keys give the same table, however slow the cluster is. A seed chooses what a user does on Data. That runs once on
// a cluster that answers before each next key, and once with late answers, elections, splits and refreshes, or with failed writes.

import { flushPromises } from '@vue/test-utils'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Random } from '#base/env/random'
import { SeededRandom } from '#base/env/seeded-random'
import { keyName } from '#renderer/parts/tables/key-ranges'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { discardQuestion } from '#renderer/ui/fields/unsaved-input'
import { ProgramProcess } from '#test/renderer/claims/live/program-process'
import { firstSeed, isThorough } from '#test/support/thorough'
import { DataPage } from './data-page'
import { pasteText, pressKey } from './keyboard'

const ROWS = 460
/** The first row of the second region. The user begins there, so most rows above are not listed. */
const MIDDLE = 230
const GESTURES = 16
const REFUSED_TEXT = 'twin'
const seeds = Array.from({ length: isThorough ? 40 : 4 }, (_, index) => firstSeed + index)

type Step = string | { readonly paste: string } | { readonly linkTo: string } | { readonly clickColumn: number }

/** Steps that leave the focus in the grid. `texts` occur in no other gesture. */
interface Gesture {
  readonly steps: readonly Step[]
  readonly texts?: readonly string[]
}

const rowName = (number: number) => `k${String(number).padStart(3, '0')}`
const pick = <Item>(random: Random, items: readonly Item[]) => items[random.integer(0, items.length - 1)] as Item

function planGestures(random: Random, hasColumns: boolean): Gesture[] {
  return Array.from({ length: GESTURES }, (_, number): Gesture => {
    const text = `${pick(random, ['v', 'e', 'n', '?'])}${number} it`
    const other = `w${number}.`
    const key = `${rowName(pick(random, [MIDDLE + 3, MIDDLE + 4, MIDDLE + 6, 150, 1, ROWS]))}-${number}`
    const fields = hasColumns ? [text, other] : [text]
    const typing = { steps: [...text.split(''), pick(random, ['Enter', 'ArrowDown', 'ArrowUp'])], texts: [text] }
    const adding = {
      steps: ['Ctrl+i', ...key.split(''), ...fields.flatMap((field) => ['Tab', ...field.split('')]), 'Enter'],
      texts: fields,
    }
    return pick(random, [
      typing,
      typing,
      typing,
      typing,
      adding,
      adding,
      { steps: ['Ctrl+e', ...other.split(''), 'Enter'], texts: [other] },
      { steps: [{ paste: other }], texts: [other] },
      { steps: Array.from({ length: random.integer(1, 3) }, () => pick(random, ['ArrowUp', 'ArrowDown', 'PageDown'])) },
      { steps: ['Ctrl+z', 'ArrowDown'] },
      { steps: ['Shift+ ', 'Delete', pick(random, ['ArrowDown', 'ArrowDown', 'Ctrl+z'])] },
      { steps: [{ linkTo: rowName(pick(random, [MIDDLE + 4, 149, 400])) }, 'ArrowDown'] },
      { steps: [{ clickColumn: hasColumns ? random.integer(2, 3) : 2 }] },
    ])
  })
}

/** Plans changes that meet in the same few cells. Some add a key that exists. */
function planCrowdedGestures(random: Random, hasColumns: boolean): Gesture[] {
  return Array.from({ length: GESTURES / 2 }, (_, number): Gesture => {
    const adding = (key: string, text: string) => ['Ctrl+i', ...key.split(''), 'Tab', ...text.split(''), 'Enter']
    const block = [{ clickColumn: 2 }, { paste: hasColumns ? `p${number}\tq${number}` : `p${number}` }]
    const typing = [
      { clickColumn: hasColumns ? random.integer(2, 3) : 2 },
      ...`t${number}`.split(''),
      'Enter',
      'ArrowUp',
    ]
    const steps = pick(random, [
      [...block, ...typing],
      [...typing, ...block],
      [...adding(`${rowName(MIDDLE + 2)}-${number}`, `a${number}`), ...pick(random, [block, typing])],
      adding(rowName(MIDDLE + random.integer(2, 3)), REFUSED_TEXT),
    ])
    return { steps }
  })
}

let program: ProgramProcess
beforeAll(() => {
  program = new ProgramProcess()
  ;(window as unknown as { happyDOM: { setViewport(size: object): void } }).happyDOM.setViewport({ width: 1440 })
  // The test's DOM has no layout, and the grid draws only the rows to which it has scrolled.
  vi.spyOn(Element.prototype, 'scrollHeight', 'get').mockReturnValue(1e6)
  vi.spyOn(Element.prototype, 'scrollTo').mockImplementation(function (this: Element, options: unknown) {
    this.scrollTop = (options as ScrollToOptions).top ?? this.scrollTop
    queueMicrotask(() => this.dispatchEvent(new Event('scroll')))
  })
})
afterAll(async () => {
  vi.restoreAllMocks()
  await program.close()
})

const all = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)]
const unsavedText = () => all('.unsaved-change').reduce((joined, { textContent }) => `${joined}\n${textContent}`, '')

function click(element: HTMLElement | null | undefined): void {
  element?.closest<HTMLElement>('[tabindex]')?.focus()
  element?.click()
}

async function createTable(page: DataPage, hasColumns: boolean) {
  const { tables, keyspace, regions } = page.api
  const columns = ['id', 'a', 'b'].map((name) => ({ name, sqlType: 'VARCHAR' }))
  await page.run(tables.create.mutate({ name: 't', replicas: 3, ...(hasColumns && { columns, keyColumns: ['id'] }) }))
  await page.wait(4_000)
  const tableId = (await page.run(tables.jobs.query()))[0]?.tableId ?? 0
  const cellsOf = (number: number) => [rowName(number), 'old', ...(hasColumns ? ['old'] : [])]
  const rows = Array.from({ length: ROWS }, (_, number) => ({ line: number + 1, cells: cellsOf(number) }))
  await page.run(keyspace.importRows.mutate({ tableId, rows, importId: 'rows', replaces: false, isDry: false }))
  const segments = async () => (await keyspace.line.query({ tableId })).segments
  const regionId = (await page.run(segments()))[0]?.regionId ?? 0
  await page.run(regions.split.mutate({ regionId, key: rowName(MIDDLE) }))
  await page.wait(8_000)
  expect(await page.run(segments())).toHaveLength(2)

  async function read() {
    const everything = { from: noBytes, rangeStart: noBytes, rangeEnd: noBytes, limit: 1000 }
    const { pairs } = await page.run(keyspace.page.query(everything))
    const textOf = ({ row, value }: (typeof pairs)[number]) =>
      row ? JSON.stringify(row.cells.slice(1)) : new TextDecoder().decode(value)
    return new Map(pairs.map((pair) => [keyName(pair.key), { text: textOf(pair), hex: bytesToHex(pair.key.bytes) }]))
  }
  return { tableId, regionId, segments, read }
}

/** Returns a function that may start a fault. It never waits, so the user types through the fault. */
function faultsOf(page: DataPage, table: Awaited<ReturnType<typeof createTable>>, random: Random, log: string[]) {
  const { nodes, regions } = page.api
  let isStoreDown = false
  async function killLeader(): Promise<void> {
    if (isStoreDown) return
    isStoreDown = true
    const nodeId = (await table.segments()).at(-1)?.leaderStoreId
    if (nodeId !== undefined) {
      await nodes.kill.mutate({ nodeId })
      setTimeout(() => void nodes.start.mutate({ nodeId }).then(() => (isStoreDown = false)), 8_000)
    }
  }
  const split = () => regions.split.mutate({ regionId: table.regionId, key: rowName(MIDDLE + random.integer(1, 20)) })
  async function visitAnotherScreen(): Promise<void> {
    // A hidden screen loses the focus, which the user then has to give back.
    const focused = document.activeElement as HTMLElement
    for (const isShown of [false, true]) {
      page.isDataShown.value = isShown
      await flushPromises()
    }
    focused.focus()
  }
  const faults = {
    'kill the leader': () => void killLeader(),
    split: () => void split().catch(() => undefined),
    refresh: () => runCommand('data.reload'),
    'visit another screen': visitAnotherScreen,
  }
  return async () => {
    if (!random.chance(0.4)) return
    const [name, start] = pick(random, Object.entries(faults))
    log.push(`(${name})`)
    await start()
  }
}

/** Presses "Try again" on the unsaved changes in any order, until none offers it. */
async function tryAllAgain(page: DataPage, random: Random): Promise<void> {
  for (let attempts = 0; attempts < 200; attempts++) {
    const buttons = all('.unsaved-change button').filter(({ textContent }) => textContent.trim() === 'Try again')
    if (buttons.length === 0) return
    pick(random, buttons).click()
    await page.settle()
  }
}

/**
 * Plays gestures, and returns the table and the unsaved changes at the end. It stops early if Data has kept a typed text
 * because it could not know its row: a user would then look at the screen.
 * @param slowness chooses the delays and faults. Without it, the cluster answers before each next key.
 * @param failures chooses the writes that fail. The user tries them again at the end.
 */
async function play(gestures: readonly Gesture[], hasColumns: boolean, slowness?: Random, failures?: Random) {
  const page = new DataPage(program)
  const log: string[] = []
  try {
    await page.open()
    const table = await createTable(page, hasColumns)
    const firstRows = await table.read()
    const lateMs = (path: string) => (path === 'tables.detail' ? 5_000 : pick(slowness as Random, [0, 0, 100, 900]))
    if (slowness) page.delayMs = lateMs
    if (failures) page.timesOut = (path) => path === 'keyspace.compareAndSet' && failures.chance(0.5)
    await page.show(`/data/${table.tableId}`)
    await page.until(() => all('.row-list .key').length > 0)
    click(all('[role=toolbar] button').at(-1))
    const start = () => all('.row-list .key').find(({ textContent }) => textContent === rowName(MIDDLE + 2))
    await page.until(() => start() !== undefined)
    click(start()?.nextElementSibling as HTMLElement)
    await flushPromises()
    const mayStartFault = slowness && faultsOf(page, table, slowness, log)
    let played = 0
    const selectedHex = () => page.router.currentRoute.value.query['key']?.toString()
    const endHex = firstRows.get(rowName(ROWS - GESTURES))?.hex ?? ''
    let cursorHex = ''
    for (const { steps, texts = [] } of gestures) {
      await mayStartFault?.()
      log.push(
        steps.map((step) => (typeof step === 'string' && step.length === 1 ? step : JSON.stringify(step))).join(''),
      )
      for (const step of steps) {
        cursorHex = selectedHex() ?? cursorHex
        if (typeof step === 'string') pressKey(step)
        else if ('paste' in step) pasteText(step.paste)
        else if ('linkTo' in step) {
          // A question about unsaved input would never let this end.
          void page.router.replace({ query: { key: firstRows.get(step.linkTo)?.hex } })
          await page.wait(4_000)
        } else click(all(`.row-list [aria-selected=true] [aria-colindex="${step.clickColumn}"]`)[0])
        await (slowness ? flushPromises().then(() => page.wait(30)) : page.settle())
        // Below the last row, Down takes the nearest one.
        if (step === 'ArrowDown' && !slowness && cursorHex < endHex)
          expect((selectedHex() ?? '') > cursorHex, `Down moves down after:\n${log.join('\n')}`).toBe(true)
      }
      if (all('.unsaved-change textarea').length > 0) break
      played += 1
      expect(all('.row-list')[0]?.textContent, log.join('\n')).not.toContain(REFUSED_TEXT)
      if (slowness || texts.length === 0) continue
      const stored = [...(await table.read()).values()].map(({ text }) => text).join()
      for (const text of texts) expect(stored.includes(text), `${text} is stored after:\n${log.join('\n')}`).toBe(true)
    }
    page.delayMs = () => 0
    await page.wait(1_000)
    await page.settle()
    page.timesOut = () => false
    if (failures) await tryAllAgain(page, failures)
    const keptText = (all('.unsaved-change textarea')[0] as HTMLTextAreaElement | undefined)?.value
    return { rows: await table.read(), unsaved: unsavedText(), keptText, played, log }
  } finally {
    discardQuestion.value?.answer(true)
    page.close()
  }
}

it.each(seeds)('gives the same table on a slow cluster, or shows the difference as unsaved: seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const hasColumns = seed % 2 === 0
  const firstAddition: Gesture = { steps: ['Ctrl+i', ...`${rowName(MIDDLE + 2)}+`.split(''), 'Tab', 'x', 'Enter'] }
  const gestures = [firstAddition, ...planGestures(random.fork('user'), hasColumns)]
  const slow = await play(gestures, hasColumns, random.fork('cluster'))
  const quick = await play(gestures.slice(0, slow.played), hasColumns)
  const differences = [...new Set([...quick.rows.keys(), ...slow.rows.keys()])]
    .map((key) => ({ key, quick: quick.rows.get(key)?.text, slow: slow.rows.get(key)?.text }))
    .filter((row) => row.quick !== row.slow && !slow.unsaved.includes(row.key))
  const story = slow.log.join('\n')
  expect(differences, story).toEqual([])
  if (slow.keptText !== undefined) expect(slow.keptText, story).toContain(gestures[slow.played]?.texts?.[0] ?? '')
})

it.each([
  { name: 'a deletion', steps: ['Shift+ ', 'Delete'], rowCount: ROWS - 1 },
  {
    name: 'a refused addition',
    steps: ['Ctrl+i', ...rowName(MIDDLE + 4).split(''), 'Tab', 'x', 'Enter'],
    rowCount: ROWS,
  },
])('keeps what is typed after $name, and writes it to no row', async ({ steps, rowCount }) => {
  const { rows, keptText } = await play([{ steps: [...steps, ...'new'.split(''), 'Tab', 'x', 'Enter'] }], false)
  expect([...rows.values()].map(({ text }) => text)).toEqual(Array.from({ length: rowCount }, () => 'old'))
  expect(keptText).toBe('new\tx\n')
})

const fewSeeds = seeds.slice(0, seeds.length / 2)

it.each(fewSeeds)('gives the same table after failed writes are tried again in any order: seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const hasColumns = seed % 2 === 0
  const gestures = planCrowdedGestures(random.fork('user'), hasColumns)
  const failing = await play(gestures, hasColumns, undefined, random.fork('cluster'))
  const quick = await play(gestures, hasColumns)
  expect(failing.rows, failing.log.join('\n')).toEqual(quick.rows)
})

/** A pause in which the user lets the cluster catch up. */
const PAUSE = 'pause'

/**
 * Opens Data, and presses keys at once, beginning in the field above the grid.
 * @param slowness whether the first reads are late, or the leaders are lost just before
 */
async function playFromStart(
  keys: readonly string[],
  hasColumns: boolean,
  slowness?: 'late reads' | 'election',
  pauseMs = 20_000,
) {
  const page = new DataPage(program)
  try {
    await page.open()
    const table = await createTable(page, hasColumns)
    if (slowness === 'late reads') page.delayMs = (path) => (/^tables\.|page|lastRows/.test(path) ? 2_000 : 0)
    const nodeId = (await page.run(table.segments()))[0]?.leaderStoreId ?? 0
    if (slowness === 'election') await page.run(page.api.nodes.kill.mutate({ nodeId }))
    await page.show(`/data/${table.tableId}`)
    all('.filter input')[0]?.focus()
    /** Every value that a cell has had after a write, as `key column value`. */
    const cellValues = new Set<string>()
    let hasWritten = false
    if (!slowness) page.delayMs = (path) => ((hasWritten ||= /compareAndSet|delete|restore/.test(path)), 0)
    async function noteCells() {
      const rows = await table.read()
      for (const [key, { text }] of rows)
        for (const [column, value] of text.split(',').entries()) cellValues.add(`${key} ${column} ${value}`)
      for (let number = 0; number < ROWS; number++)
        if (!rows.has(rowName(number))) cellValues.add(`${rowName(number)} deleted`)
      hasWritten = false
      return rows
    }
    for (const key of keys) {
      if (key.includes('\n')) pasteText(key)
      else if (key !== PAUSE) pressKey(key)
      await flushPromises()
      discardQuestion.value?.answer(true)
      await page.wait(key === PAUSE && slowness ? pauseMs : slowness ? 30 : 150)
      if (!slowness) await page.settle()
      if (hasWritten) await noteCells()
    }
    const screenText = document.body.textContent
    page.delayMs = () => 0
    await page.wait(slowness ? 10_000 : 0)
    await page.settle()
    const changed = [...(await noteCells())].filter(([, { text }]) => !/^(?:old|\["old","old"\])$/.test(text))
    const keptText = (all('.unsaved-change textarea')[0] as HTMLTextAreaElement | undefined)?.value
    return { changed: changed.map(([key, { text }]) => `${key} ${text}`), keptText, screenText, cellValues }
  } finally {
    discardQuestion.value?.answer(true)
    page.close()
  }
}

const typeNew = [...'new'.split(''), 'Enter']
const toValue = ['ArrowDown', 'ArrowDown', 'ArrowRight']

it.each([
  { name: 'in the first row', keys: [...toValue, ...typeNew], stored: 'k000 new' },
  { name: 'in the last row', keys: ['ArrowDown', 'Ctrl+End', ...typeNew], stored: 'k459 new' },
  { name: 'in a new row', keys: ['Ctrl+i', 'a', 'Tab', ...typeNew], stored: 'a new' },
  { name: 'after a search', keys: [PAUSE, 'k', '3', ...toValue, ...typeNew], stored: 'k300 new' },
])('stores what is typed $name before that is listed, or shows it as unsaved', async ({ keys, stored }) => {
  expect((await playFromStart(keys, false)).changed).toEqual([stored])
  for (const slowness of ['late reads', 'election'] as const) {
    const { changed, keptText } = await playFromStart(keys, false, slowness)
    if (keptText === undefined) expect(changed, slowness).toEqual([stored])
    else expect([changed, keptText], slowness).toEqual([[], expect.stringContaining('new\n')])
  }
})

/** Plans keys of all kinds around moves to rows that are not listed. No two typed values are the same. */
function planAnyKeys(random: Random): string[] {
  let number = 0
  const value = () => ['v', ...String((number += 1)).split('')]
  const anyKeys = () =>
    pick(random, [
      () => [pick(random, ['ArrowUp', 'ArrowDown', 'ArrowLeft', 'ArrowRight', 'PageUp', 'PageDown', 'Home', 'End'])],
      () => [pick(random, ['Ctrl+End', 'Ctrl+Home', 'Shift+ArrowUp', 'Ctrl+Shift+ArrowDown', 'Ctrl+a', 'Shift+ '])],
      () => [pick(random, ['Enter', 'Tab', 'Shift+Tab', 'F2', 'Delete', 'Ctrl+i', 'Ctrl+e', 'e'])],
      () => ['Escape', ...pick(random, [[], [], ['Ctrl+Home', 'End'], ['Ctrl+End']])],
      () => [pick(random, ['Ctrl+z', PAUSE])],
      () => [...value(), ...pick(random, [[], ['Enter'], ['ArrowUp'], ['Tab'], ['Escape']])],
    ])()
  const some = (max: number) => Array.from({ length: random.integer(1, max) }, anyKeys).flat()
  const round = () => [
    ...pick(random, [['Ctrl+End'], ['Ctrl+ArrowDown'], ['Ctrl+End', 'PageUp']]),
    ...some(3),
    ...pick(random, [[], ['Escape'], [PAUSE]]),
    ...pick(random, [() => [], anyKeys])(),
    ...value(),
    'Enter',
  ]
  const firstEdit = [...toValue, 'ArrowDown', 'End', ...value(), 'Enter', ...pick(random, [[], ['ArrowUp']])]
  const undonePaste = ['p\nq\nr', 'PageDown', 'Ctrl+End', 'Ctrl+z', ...value(), 'Enter']
  return [PAUSE, ...firstEdit, ...(random.chance(0.5) ? undonePaste : round()), ...round()]
}

it.each(seeds)('writes no value to a cell that does not get it on a quick cluster: seed %i', async (seed) => {
  const keys = planAnyKeys(new SeededRandom(seed))
  const quick = await playFromStart(keys, seed % 2 === 0)
  const slow = await playFromStart(keys, seed % 2 === 0, 'late reads', 7_000)
  const wrongValues = [...slow.cellValues].filter((cell) => !quick.cellValues.has(cell) && !cell.includes('old'))
  expect(wrongValues, keys.join()).toEqual([])
})

it('does not undo an added row if typing has been kept after it', async () => {
  const adding = ['Ctrl+i', 'z', 'Tab', 'a', 'Enter']
  const keys = [PAUSE, ...toValue, 'Ctrl+End', 'x', ...adding, ...typeNew, 'Escape', 'Ctrl+Home', 'Ctrl+z']
  expect((await playFromStart(keys, false, 'late reads')).changed).toEqual(['z a'])
})

it('keeps the values apart that are typed without a row, until Escape and Ctrl+Home select one', async () => {
  const astray = ['Ctrl+End', 'F2', 'Escape', 'a', 'Escape', 'b', 'ArrowUp', 'c', 'ArrowLeft', 'd', 'Enter']
  const keys = [PAUSE, ...toValue, ...astray, 'Escape', 'Ctrl+Home', 'End', ...typeNew]
  const { changed, keptText } = await playFromStart(keys, false, 'late reads')
  expect([changed, keptText]).toEqual([['k000 new'], 'a\nb\nc\td\n'])
})

it.each(seeds)('reaches the same cell with keys that are pressed before the rows are listed: seed %i', async (seed) => {
  const random = new SeededRandom(seed)
  const moves = ['ArrowDown', 'ArrowUp', 'PageDown', 'PageUp', 'Shift+ArrowUp', 'Ctrl+End', 'Ctrl+End', 'Ctrl+Home']
  const planned = Array.from({ length: 5 }, () => pick(random, moves))
  const keys = ['ArrowDown', ...planned, 'End', ...(seed % 2 === 0 ? ['ArrowLeft'] : []), PAUSE, ...typeNew]
  const quick = await playFromStart(keys, true)
  const slow = await playFromStart(keys, true, pick(random, ['late reads', 'late reads', 'election'] as const))
  expect(quick.changed, keys.join()).toHaveLength(1)
  expect(slow.changed, keys.join()).toEqual(quick.changed)
})

const addSevens = ['s', '7', PAUSE, 'Tab', ...'seven'.split(''), 'Enter', PAUSE]

it.each([
  { moves: ['ArrowDown', 'Ctrl+End'], inForm: addSevens },
  { moves: ['k', '3', 'ArrowDown', 'ArrowDown'], inForm: addSevens },
  { moves: ['ArrowDown', 'Ctrl+End'], inForm: ['Escape', PAUSE] },
  { moves: ['ArrowDown', 'ArrowDown', 'Ctrl+a'], inForm: ['Escape', PAUSE, 'ArrowDown', 'End'] },
])(
  'keeps the form open when the rows arrive for which $moves wait, and then takes $inForm',
  async ({ moves, inForm }) => {
    const keys = [PAUSE, ...moves, 'Ctrl+i', PAUSE, ...inForm, ...typeNew]
    const quick = await playFromStart(keys, false)
    const slow = await playFromStart(keys, false, 'late reads')
    expect([slow.changed, slow.keptText]).toEqual([quick.changed, quick.keptText])
    expect([...quick.changed, quick.keptText].join()).toContain('new')
  },
)

it.each([
  { keys: ['Ctrl+a'], count: ROWS },
  { keys: ['ArrowDown', 'ArrowDown', 'Ctrl+Shift+End'], count: ROWS - 1 },
])('selects rows that are not listed yet with $keys, and deletes none before that', async ({ keys, count }) => {
  const waited = await playFromStart(['ArrowDown', ...keys, PAUSE, 'Delete'], false, 'late reads')
  expect(waited.screenText).toContain(`Delete ${count} rows?`)
  const hasty = await playFromStart([PAUSE, 'ArrowDown', ...keys, 'Ctrl+c', 'Delete'], false, 'late reads')
  expect(hasty.screenText).not.toMatch(/Delete \d+ rows/)
  expect([hasty.keptText, notice.value?.title]).toEqual(['', expect.stringContaining('Copy')])
})

/** Edits and deletes rows of a table whose vectors are longer than the list shows, and returns its rows at the end. */
async function playOnVectors(user: Random, slowness?: Random) {
  const page = new DataPage(program)
  try {
    await page.open()
    const { vectors, tables } = page.api
    await page.run(vectors.create.mutate({ name: 'v', dimension: 12, metric: 'l2' }))
    await page.wait(6_000)
    const tableId = (await page.run(tables.jobs.query()))[0]?.tableId ?? 0
    const ids = [1n, 2n, 3n, 5n, 8n]
    const values = Array.from({ length: 12 }, (_, index) => index)
    for (const id of ids)
      await page.run(vectors.put.mutate({ tableId, id, values, scalars: { name: 'old' }, replaces: false }))
    if (slowness) page.delayMs = () => pick(slowness, [100, 900, 900])
    await page.show(`/data/${tableId}`)
    await page.until(() => all('.scalar').length > 0)
    async function press(keys: readonly string[]): Promise<void> {
      for (const key of keys) {
        pressKey(key)
        await (slowness ? flushPromises().then(() => page.wait(30)) : page.settle())
      }
    }
    // Two runs that share a fault agree, so the test also works out where each text belongs.
    const names = ids.map(() => 'old')
    const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: 9, PageUp: -9, End: 9, Home: -9 }
    let place = 0
    for (let number = 0; number < GESTURES / 2; number++) {
      if (number === 0 || user.chance(0.2)) click(all('.scalar')[(place = user.integer(0, ids.length - 2))])
      await flushPromises()
      for (const [key, step] of [pick(user, Object.entries(steps)), ['ArrowDown', 1] as const].slice(
        user.integer(0, 1),
      )) {
        await press([key])
        place = Math.max(0, Math.min(ids.length - 1, place + step))
        expect(all('[aria-selected=true] [role=gridcell]')[0]?.textContent.trim(), key).toBe(String(ids[place]))
      }
      if (user.chance(0.3)) await press(['Delete', 'Ctrl+z'])
      else {
        await press(['Ctrl+e', ...`hot ${number}`.split(''), 'Enter'])
        names[place] += `hot ${number}`
      }
    }
    await page.settle()
    const rows = await page.run(Promise.all(ids.map(async (id) => (await vectors.row.query({ tableId, id })).row)))
    expect(rows.map((row) => row?.scalars?.['name'])).toEqual(names)
    return { rows, unsaved: unsavedText() }
  } finally {
    discardQuestion.value?.answer(true)
    page.close()
  }
}

it.each(fewSeeds)('gives the same vector table on a slow cluster: seed %i', async (seed) => {
  await import('#renderer/screens/data/vectors/VectorTable.vue')
  await import('#renderer/screens/data/vectors/VectorDetail.vue')
  const slow = await playOnVectors(new SeededRandom(seed), new SeededRandom(seed).fork('cluster'))
  const quick = await playOnVectors(new SeededRandom(seed))
  expect(quick.rows.map((row) => row?.scalars?.['name']).join()).toContain('hot')
  expect(slow).toEqual(quick)
})
