import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { SandboxError } from '#base/errors/sandbox-error'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import NoticeCard from '#renderer/shell/NoticeCard.vue'
import { discardQuestion, mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import { copiedTexts } from '#test/renderer/support/copied-texts'
import { apiError, closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { column, detail, detailWithColumns, table } from './some-tables'

const columns = [column('id', 'BIGINT', 0), column('name', 'VARCHAR'), column('age', 'INTEGER')]

let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper
let keys: Uint8Array[]

beforeEach(() => {
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100), segment(200)]
  keyspace.tables.set(1, { tableId: 1, name: 't1', columns, schemaVersion: 1, timeZone: 'UTC', isSortedAsText: false })
  const typed = { ...table(1), rowFormat: 'columns' as const }
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [typed, table(2)] }])
  api.answers.set('tables.detail', ({ tableId }: { tableId: number }) =>
    tableId === 1 ? detailWithColumns(typed, columns) : detail(2),
  )
  keys = ['Ann', 'Ben', 'Cy'].map((name, at) => keyspace.addRow(1, BigInt(at + 1), name, 30))
  keyspace.add(pair(200, 'ada', 'x'))
  notice.value = undefined
})
afterEach(() => screen.unmount())

async function open(): Promise<void> {
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await goTo(1)
}

/** Opens a table, and moves to the last cell of its first row. */
async function goTo(table: number | 'all'): Promise<void> {
  await api.router.push(`/data/${table}`)
  await flushPromises()
  screen.get<HTMLElement>('.row-list').element.focus()
  await press('End')
}

async function press(...names: readonly string[]): Promise<void> {
  for (const name of names) {
    const init = { key: name.replace('Ctrl+', ''), ctrlKey: name.startsWith('Ctrl+'), bubbles: true, cancelable: true }
    const event = Object.defineProperty(new KeyboardEvent('keydown', init), 'isTrusted', { value: true })
    document.activeElement?.dispatchEvent(event)
    await flushPromises()
  }
}

async function paste(text: string): Promise<void> {
  document.activeElement?.dispatchEvent(Object.assign(new Event('paste'), { clipboardData: { getData: () => text } }))
  await flushPromises()
}

/** Makes a procedure wait, as it does while a region has no leader. The returned function lets it answer or fail. */
function delay(procedure: string) {
  const answer = api.answers.get(procedure) as (input: unknown) => unknown
  let resolve: (value?: unknown) => void, reject: (error: unknown) => void
  const promise = new Promise((...settlers) => ([resolve, reject] = settlers))
  api.answers.set(procedure, (input: unknown) => promise.then(() => answer(input)))
  return async (code?: 'CLIENT_TIMED_OUT' | 'CLIENT_NO_REGION') => {
    api.answers.set(procedure, answer)
    if (code === undefined) resolve()
    else reject(apiError(new SandboxError(code, 'No leader.').serialize()))
    await flushPromises()
  }
}

const stored = () => keys.map((key) => keyspace.at(key)?.row?.cells.slice(1).join(' '))
const storedPair = () => new TextDecoder().decode(keyspace.at(keyBytes(200, 'ada'))?.value)
const textsOf = (selector: string) => screen.findAll(selector).map((each) => each.text())
const field = () => screen.find<HTMLTextAreaElement>('.cell-editor textarea')
async function click(selector: string, text: string): Promise<void> {
  await screen
    .findAll(selector)
    .find((each) => each.text() === text)
    ?.trigger('click')
  await flushPromises()
}

it('shows a saved value although the user selects another row while it is read again', async () => {
  await open()
  const answerWrite = delay('keyspace.compareAndSet')
  await press('ArrowDown', 'ArrowDown', '7', 'Enter')
  const answerRead = delay('keyspace.page')
  await answerWrite()
  await press('ArrowUp')
  await answerRead()
  await expect.poll(() => textsOf('.cell[aria-busy=true]')).toEqual([])
  expect([stored(), textsOf('[role=gridcell]').at(-1)]).toEqual([['Ann 30', 'Ben 30', 'Cy 7'], '7'])
})

describe('while a write waits', () => {
  it('writes to the table in which the user typed, and does not hold up another table', async () => {
    await open()
    const answer = delay('keyspace.encodeRow')
    await press('1', 'Enter', '2', 'Enter')
    await goTo(2)
    await press('y', 'Enter')
    expect(storedPair()).toBe('y')
    await answer()
    expect([stored(), storedPair()]).toEqual([['Ann 1', 'Ben 2', 'Cy 30'], 'y'])
  })

  it('applies edits, pastes, Delete and undo of one row in their order, without a conflict between them', async () => {
    await open()
    const answer = delay('keyspace.compareAndSet')
    await press('1', 'ArrowLeft', 'Delete')
    await paste('Al')
    await press('B', 'ArrowRight', '7', 'Enter')
    void runCommand('data.undo')
    await press('ArrowUp', 'ArrowLeft', 'C', 'Enter')
    await answer()
    expect([stored()[0], textsOf('.unsaved-change')]).toEqual(['C 1', []])
  })

  it('edits and copies the pending text of a cell', async () => {
    const copied = copiedTexts()
    await open()
    delay('keyspace.compareAndSet')
    await press('1', 'Enter', 'ArrowUp', 'Ctrl+c', 'Enter')
    expect([copied, field().element.value]).toEqual([['1'], '1'])
  })

  it('asks before another cluster is opened, and names the table', async () => {
    await open()
    delay('keyspace.compareAndSet')
    await press('1', 'Enter')
    const mayDiscard = mayDiscardAll()
    expect(discardQuestion.value?.tables).toEqual(['t1'])
    discardQuestion.value?.answer(false)
    expect(await mayDiscard).toBe(false)
  })

  it('keeps a value that was not saved, leaves the open editor alone, and saves the value on request', async () => {
    await open()
    const answer = delay('keyspace.compareAndSet')
    await press('1', 'Enter', '2')
    await answer('CLIENT_TIMED_OUT')
    expect([textsOf('.cell[aria-invalid=true]'), document.activeElement]).toEqual([['1'], field().element])
    await press('Enter')
    expect(screen.get('.unsaved-change').text()).toMatch(/age of the row .*No leader/s)
    await click('.unsaved-change button', 'Try again')
    expect([stored(), textsOf('.unsaved-change')]).toEqual([['Ann 1', 'Ben 2', 'Cy 30'], []])
  })

  it('keeps a paste and a deletion that were not saved, and makes them on request', async () => {
    await open()
    const answers = [delay('keyspace.compareAndSet'), delay('keyspace.delete')]
    await paste('1\n2')
    await press('ArrowDown', 'ArrowDown')
    void runCommand('data.delete')
    await flushPromises()
    for (const answer of answers) await answer('CLIENT_TIMED_OUT')
    expect(textsOf('.unsaved-change')).toHaveLength(2)
    await click('.unsaved-change button', 'Try again')
    await click('.unsaved-change button', 'Try again')
    expect([stored(), textsOf('.unsaved-change')]).toEqual([['Ann 1', 'Ben 2', undefined], []])
  })

  it('names the unsaved changes in the language that is chosen later', async () => {
    await open()
    const answer = delay('keyspace.compareAndSet')
    await press('1', 'Enter')
    await answer('CLIENT_TIMED_OUT')
    screen.vm.$i18n.locale = 'zh-CN'
    await flushPromises()
    expect(screen.get('.unsaved-change strong').text()).toMatch(/行/)
  })

  it('brings a failed value back when the value that replaced it is undone', async () => {
    await open()
    const answer = delay('keyspace.compareAndSet')
    await press('1', 'Enter')
    await answer('CLIENT_TIMED_OUT')
    await press('ArrowUp', '2', 'Enter')
    expect(textsOf('.unsaved-change')).toEqual([])
    await runCommand('data.undo')
    await flushPromises()
    expect([stored()[0], textsOf('.unsaved-change code')]).toEqual(['Ann 30', ['= 1']])
  })

  it('undoes no earlier change in place of an edit that then fails', async () => {
    await open()
    await press('1', 'Enter')
    const answer = delay('keyspace.compareAndSet')
    await press('2', 'Enter')
    void runCommand('data.undo')
    await answer('CLIENT_TIMED_OUT')
    expect(stored()).toEqual(['Ann 1', 'Ben 30', 'Cy 30'])
  })
})

describe('undo', () => {
  it('changes only the open table', async () => {
    await open()
    await press('1', 'Enter')
    await goTo(2)
    await runCommand('data.undo')
    expect(stored()[0]).toBe('Ann 1')
    await press('y', 'Enter')
    await goTo(1)
    await runCommand('data.undo')
    expect([stored()[0], storedPair()]).toEqual(['Ann 30', 'y'])
  })

  it('names the table in a notice that outlasts it', async () => {
    await open()
    await paste('1\n2')
    await goTo(2)
    expect(notice.value?.title).toBe('t1: Changed 2 rows.')
  })

  it('is not blocked in the list of all keys by a row whose table is gone', async () => {
    keyspace.add(pair(200, 'bob', 'x'))
    for (const key of keys) keyspace.remove(key)
    keyspace.addRow(1, 9n, 'Di', 1)
    await open()
    await goTo('all')
    await press('ArrowDown', 'y', 'Enter', 'z', 'Enter')
    const answer = delay('keyspace.compareAndSet')
    void runCommand('data.undo')
    await flushPromises()
    await answer('CLIENT_NO_REGION')
    await runCommand('data.undo')
    expect(storedPair()).toBe('x')
  })
})

describe('a table with more rows than are listed', () => {
  beforeEach(async () => {
    keys = Array.from({ length: 400 }, (_, at) => keyspace.addRow(1, BigInt(at + 1), 'N', 0))
    await open()
  })

  it('takes a paste of 150 values', async () => {
    await paste(Array.from({ length: 150 }, (_, at) => at + 1).join('\n'))
    await expect.poll(() => stored().slice(148, 151), { timeout: 5_000 }).toEqual(['N 149', 'N 150', 'N 0'])
  })

  it('has no empty space below its rows', () => {
    const regionPx = 40
    const rowPx = 31
    expect(screen.get<HTMLElement>('.lines').element.style.height).toBe(`${regionPx + 101 * rowPx}px`)
  })

  it('keeps what is typed while the next row is being read as unsaved', async () => {
    delay('keyspace.page')
    await api.router.replace({ query: { key: bytesToHex(keys[99] as Uint8Array) } })
    await flushPromises()
    await press('1', 'Enter', '2', 'Enter', '3', 'Delete')
    expect([field().exists(), stored()[99]]).toEqual([false, 'N 1'])
    expect(screen.get<HTMLTextAreaElement>('.unsaved-change textarea').element.value).toBe('2\n3')
  })
})

it('does not say that nothing was written after a paste has changed some rows', async () => {
  await open()
  const card = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
  keyspace.addRow(1, 2n, 'theirs', 30)
  await paste('1\n2\n3')
  const text = card.text() + screen.text()
  card.unmount()
  expect(text).toContain('Changed 2 of 3 rows')
  expect(text).not.toContain('Nothing was written')
})

describe('after writes without an answer', () => {
  const unchanged = ['Ann 30', 'Ben 30', 'Cy 30']

  /** Lets the next calls end in these ways. Later ones succeed. */
  function endCalls(procedure: string, ...ends: Array<'answered' | 'applied' | 'lost' | 'refused'>): void {
    const answer = api.answers.get(procedure) as (input: unknown) => unknown
    api.answers.set(procedure, (input: unknown) => {
      const end = ends.shift() ?? 'answered'
      if (end === 'answered') return answer(input)
      if (end === 'applied') answer(input)
      const code = end === 'refused' ? 'CLIENT_TIMED_OUT' : 'CLIENT_OUTCOME_UNKNOWN'
      throw apiError(new SandboxError(code, 'No answer.').serialize())
    })
  }
  async function undo(): Promise<void> {
    await runCommand('data.undo')
    await flushPromises()
  }

  it('says which rows of a paste may have been changed, and undoes them, too', async () => {
    await open()
    endCalls('keyspace.compareAndSet', 'answered', 'applied', 'lost')
    await paste('1\n2\n3')
    expect(textsOf('.unsaved-change strong')).toEqual(['2 rows may have been changed'])
    expect(notice.value?.title).toBe('Changed at least 1 of 3 rows.')
    await undo()
    expect([stored(), notice.value?.title]).toEqual([unchanged, 'Restored 3 rows.'])
  })

  it('completes a paste without a conflict when it is tried again, and can undo both attempts', async () => {
    await open()
    endCalls('keyspace.compareAndSet', 'answered', 'refused', 'applied')
    await paste('1\n2\n3')
    expect(textsOf('.unsaved-change strong')[0]).toMatch(
      /^The row .+ may have been changed\. The row .+ was not changed\.$/s,
    )
    await click('.unsaved-change button', 'Try again')
    expect([stored(), textsOf('.unsaved-change')]).toEqual([['Ann 1', 'Ben 2', 'Cy 3'], []])
    await undo()
    await undo()
    expect(stored()).toEqual(unchanged)
  })

  it('shows the stored value when an edit is discarded, and undoes it', async () => {
    await open()
    endCalls('keyspace.compareAndSet', 'applied')
    await press('7', 'Enter')
    await click('.unsaved-change button', 'Discard')
    expect(textsOf('[role=gridcell]')).toContain('7')
    await undo()
    expect(stored()).toEqual(unchanged)
  })

  it('says that a row may have been deleted, and restores it', async () => {
    await open()
    endCalls('keyspace.delete', 'applied')
    await runCommand('data.delete')
    await flushPromises()
    expect(textsOf('.unsaved-change strong')[0]).toContain('may have been deleted')
    await undo()
    expect(stored()).toEqual(unchanged)
  })

  it('leaves no notice that would cover the buttons of the unsaved change', async () => {
    await open()
    const card = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
    endCalls('keyspace.compareAndSet', 'answered', 'applied')
    const answer = delay('keyspace.compareAndSet')
    await paste('1\n2')
    await goTo(2)
    await answer()
    const textElsewhere = card.text()
    await goTo(1)
    const text = card.text()
    card.unmount()
    expect(textElsewhere).toContain('may have been changed')
    expect(text).toMatch(/^Changed at least 1 of 2 rows\.\s*Undo$/)
  })
})

it('returns the focus to the editor after "Keep editing"', async () => {
  await open()
  await press('x')
  screen.get<HTMLElement>('.row-list').element.focus()
  await click('[role=gridcell]', 'Ben')
  discardQuestion.value?.answer(false)
  await expect.poll(() => document.activeElement, { timeout: 5_000 }).toBe(field().element)
})
