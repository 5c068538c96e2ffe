import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import NoticeCard from '#renderer/shell/NoticeCard.vue'
import { discardQuestion } from '#renderer/ui/fields/unsaved-input'
import { copiedTexts } from '#test/renderer/support/copied-texts'
import { closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { keyBytes, pair, segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { column, detail, detailWithColumns, table } from './some-tables'

const columns = [column('id', 'BIGINT', 0), column('item', 'VARCHAR'), column('weight', 'FLOAT')]
const definition = { tableId: 1, name: 't1', columns, schemaVersion: 1, timeZone: 'UTC', isSortedAsText: false }

let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper
let lamp: Uint8Array

beforeEach(() => {
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100), segment(200)]
  keyspace.tables.set(1, definition)
  const typed = { ...table(1), rowFormat: 'columns' as const }
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [typed, table(2)] }])
  api.answers.set('tables.detail', ({ tableId }: { tableId: number }) =>
    tableId === 1 ? detailWithColumns(typed, columns) : detail(2),
  )
  lamp = keyspace.addRow(1, 1n, 'lamp', 2)
})

afterEach(() => {
  screen.unmount()
  vi.restoreAllMocks()
})

/** Opens a table, and moves to the second cell of its first row. */
async function open(tableId = 1, write = true): Promise<void> {
  await api.router.push(`/data/${tableId}`)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
  screen.get<HTMLElement>('.row-list').element.focus()
  await press('ArrowRight')
}
async function press(key: string, init: KeyboardEventInit = {}): Promise<void> {
  document.activeElement?.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, ...init }))
  await flushPromises()
}
const field = () => screen.find<HTMLTextAreaElement>('.cell-editor textarea')
async function type(text: string): Promise<void> {
  await press('Enter')
  await field().setValue(text)
}
async function saveAnyway(): Promise<void> {
  await screen.get('.unsaved-change button').trigger('click')
  await flushPromises()
}
const stored = () => keyspace.at(lamp)?.row?.cells
const focusedCell = () => document.getElementById(document.activeElement?.getAttribute('aria-activedescendant') ?? '')

describe('editing a cell', () => {
  it('saves with Enter, cancels with Escape, and returns the focus to the cell', async () => {
    await open()
    for (const [text, key] of [
      ['desk', 'Enter'],
      ['chair', 'Escape'],
    ] as const) {
      await type(text)
      await press(key)
      expect([stored(), focusedCell()?.textContent]).toEqual([[1n, 'desk', 2], 'desk'])
    }
  })

  it.each(['7', '-', 'e'])('replaces the value when the user types %s', async (key) => {
    await open()
    await press(key)
    await press('Enter')
    await press(' ')
    expect(stored()).toEqual([1n, key, 2])
    expect(screen.get('aside h2').text()).toMatch(/^id = /)
  })

  it('moves down a row after Enter', async () => {
    keyspace.addRow(1, 2n, 'desk', 3)
    await open()
    for (const key of ['a', 'Enter']) await press(key)
    expect([stored()?.[1], focusedCell()?.textContent, field().exists()]).toEqual(['a', 'desk', false])
  })

  it('saves a typed value with an arrow, and moves that way', async () => {
    const desk = keyspace.addRow(1, 2n, 'desk', 3)
    await open()
    for (const key of ['a', 'ArrowDown', 'b', 'ArrowRight', '9', 'ArrowUp']) await press(key)
    expect([stored(), keyspace.at(desk)?.row?.cells]).toEqual([
      [1n, 'a', 2],
      [2n, 'b', 9],
    ])
  })

  it.each([
    ['ArrowLeft', 'one line'],
    ['ArrowDown', 'two\nlines'],
  ])('leaves %s to the caret after Enter, in %j', async (key, text) => {
    await open()
    await type(text)
    await press(key)
    expect([field().element.value, stored()?.[1]]).toEqual([text, 'lamp'])
  })

  it('is never open together with the form', async () => {
    await open()
    await type('desk')
    await runCommand('data.edit')
    await flushPromises()
    screen.get<HTMLElement>('.row-list').element.focus()
    await press('Enter')
    expect([stored()?.[1], field().exists(), screen.find('aside form').exists()]).toEqual(['desk', false, true])
  })

  it('is undone, unless the row has changed since', async () => {
    await open()
    for (const key of ['a', 'Enter', 'b', 'Enter']) await press(key)
    await runCommand('data.undo')
    expect(stored()).toEqual([1n, 'a', 2])
    keyspace.addRow(1, 1n, 'a', 9)
    await runCommand('data.undo')
    expect(stored()).toEqual([1n, 'a', 9])
    expect(notice.value).toMatchObject({ text: 'It has been changed or deleted since.' })
  })

  it('moves with Tab across rows, and writes no unchanged cell', async () => {
    keyspace.addRow(1, 2n, 'desk', 3)
    await open()
    await press('Enter')
    for (const [shiftKey, text] of [
      [false, '2'],
      [false, 'desk'],
      [true, '2'],
    ] as const) {
      await press('Tab', { shiftKey })
      expect([field().element.value, document.activeElement]).toEqual([text, field().element])
    }
    expect(api.calls.map(({ procedure }) => procedure)).not.toContain('keyspace.compareAndSet')
  })

  it('leaves Enter, Tab and Escape to an input method', async () => {
    await open()
    await type('deng')
    for (const key of ['Enter', 'Tab', 'Escape']) await press(key, { isComposing: true })
    expect([field().element.value, stored()?.[1]]).toEqual(['deng', 'lamp'])
  })

  it('lets the user go to another screen while it waits for a paused request', async () => {
    await open()
    api.answers.set('keyspace.compareAndSet', () => new Promise(() => undefined))
    await type('desk')
    await press('Enter')
    await api.router.push('/live')
    expect(api.router.currentRoute.value.path).toBe('/live')
  })

  it('keeps NULL and the empty text apart', async () => {
    await open()
    await type('')
    await press('Tab')
    await field().setValue('')
    await press('Tab', { shiftKey: true })
    expect(stored()).toEqual([1n, '', null])
    await screen.get('.cell-editor [aria-pressed]').trigger('click')
    await press('Enter')
    expect(stored()).toEqual([1n, null, null])
  })

  it.each([
    [true, 'identifies the row'],
    [false, 'read-only'],
  ])('says why it is refused (%#)', async (write, reason) => {
    await open(1, write)
    if (write) await press('ArrowLeft')
    await press('Enter')
    expect(field().exists()).toBe(false)
    expect(notice.value).toMatchObject({ text: expect.stringContaining(reason) as unknown })
  })

  it('keeps an invalid value, and asks before a click elsewhere discards it', async () => {
    await open()
    await press('ArrowRight')
    await type('heavy')
    field().element.blur()
    const navigation = api.router.push('/data/2')
    await flushPromises()
    discardQuestion.value?.answer(false)
    await navigation
    expect(field().element.value).toBe('heavy')
    expect(screen.get('.cell-editor [role=alert]').text()).toContain('number')
  })

  it('says that a number was rounded, as the form does', async () => {
    await open()
    await press('ArrowRight')
    await type('16777217')
    await press('Enter')
    expect(notice.value).toMatchObject({ text: expect.stringContaining('becomes 16777216') as unknown })
    await runCommand('data.edit')
    await flushPromises()
    await screen.get('.column-field input:not([disabled])').setValue('0.123456789')
    await screen.get('aside form').trigger('submit')
    await flushPromises()
    expect(notice.value).toMatchObject({ text: expect.stringContaining('0.123456789 becomes') as unknown })
  })

  it('says that a number is rounded in a write that the user steps through', async () => {
    api.answers.set('tracing.run', () => ({ traceId: 'a1' }))
    await open()
    await runCommand('data.edit')
    await flushPromises()
    await screen.get('.column-field input:not([disabled])').setValue('0.987654321')
    await screen.get('aside form details button').trigger('click')
    await flushPromises()
    expect(notice.value).toMatchObject({ text: expect.stringContaining('0.987654321 becomes') as unknown })
  })

  it('overwrites another client only on request, and keeps its other columns', async () => {
    await open()
    await type('mine')
    keyspace.addRow(1, 1n, 'theirs', 9)
    await press('Enter')
    await press('Enter')
    await press('Enter')
    expect(stored()).toEqual([1n, 'theirs', 9])
    expect(screen.get('.conflict').text()).toMatch(/theirs.*mine/)
    await saveAnyway()
    expect(stored()).toEqual([1n, 'mine', 9])
  })

  it('keeps the text if another client deletes the only row', async () => {
    await open()
    await type('mine')
    keyspace.remove(lamp)
    await press('Enter')
    expect(stored()).toBeUndefined()
    await saveAnyway()
    expect(stored()).toEqual([1n, 'mine', 2])
  })

  it('edits and copies the whole value of a pair that the list has shortened', async () => {
    const copied = copiedTexts()
    keyspace.add(pair(200, 'ada', 'xxx', 5))
    await open(2)
    await press('c', { ctrlKey: true })
    expect(copied).toEqual(['\\x7878780000'])
    await press('Enter')
    expect(field().element.value).toBe('7878780000')
    await field().setValue('ff')
    await press('Enter')
    expect(keyspace.at(keyBytes(200, 'ada'))?.value).toEqual(Uint8Array.of(255))
  })
})

async function paste(text: string, html = ''): Promise<void> {
  const getData = (format: string) => (format === 'text/html' ? html : text)
  const event = Object.assign(new Event('paste'), { clipboardData: { getData } })
  document.activeElement?.dispatchEvent(event)
  await flushPromises()
}

describe('Delete', () => {
  it('clears the selected cell, which can be undone', async () => {
    await open()
    await press('Delete')
    expect(stored()).toEqual([1n, null, 2])
    await runCommand('data.undo')
    expect(stored()).toEqual([1n, 'lamp', 2])
  })

  it('deletes a row only if all its columns are selected', async () => {
    await open()
    await press('ArrowLeft')
    await press('Delete')
    expect([stored()?.[0], notice.value]).toMatchObject([1n, { text: expect.stringContaining('NULL') as unknown }])
    await press(' ', { shiftKey: true })
    await press('Delete')
    expect(stored()).toBeUndefined()
  })
})

it('cuts a cell, and only copies one that cannot be NULL', async () => {
  const copied = copiedTexts()
  await open()
  await press('x', { ctrlKey: true })
  await press('ArrowLeft')
  await press('x', { ctrlKey: true })
  expect([copied, stored()]).toEqual([
    ['lamp', '1'],
    [1n, null, 2],
  ])
})

describe('pasting', () => {
  let desk: Uint8Array
  const both = () => [stored(), keyspace.at(desk)?.row?.cells].map((cells) => cells?.slice(1)).flat()
  beforeEach(async () => {
    desk = keyspace.addRow(1, 2n, 'desk', 3)
    await open()
  })

  it('writes a block from the selected cell on, and undoes it as one change', async () => {
    await paste('"a\n""b"""\t5\r\nc\t\r\n')
    expect(both()).toEqual(['a\n"b"', 5, 'c', null])
    expect(focusedCell()?.textContent).toBe('a\\n"b"')
    await runCommand('data.undo')
    expect(both()).toEqual(['lamp', 2, 'desk', 3])
  })

  it.each([
    ['a\t5\nb\t6\n', '', ['a', 5, 'b', 6]],
    ['a\nb\n', '<table><tr><td>a<tr><td>b</table>', ['a', 2, 'b', 3]],
  ])('spreads the block %j over the cells, although the editor is open', async (text, html, values) => {
    await press('Enter')
    await paste(text, html)
    expect([both(), field().exists()]).toEqual([values, false])
  })

  it('spreads a column that the grid has copied, although the editor is open', async () => {
    const copied = copiedTexts()
    await press('ArrowRight')
    await press('ArrowDown', { shiftKey: true })
    await press('c', { ctrlKey: true })
    for (const key of ['ArrowUp', 'ArrowLeft', 'Enter']) await press(key)
    await paste(copied[0] ?? '')
    expect(both()).toEqual(['2', 2, '3', 3])
  })

  it.each([
    ['lines of a text', 'one\ntwo', ['Enter']],
    ['indented JSON', '[\n\t1]', ['Enter']],
    ['a block after F2', 'a\t5', ['Enter', 'F2']],
  ])('leaves %s to the open editor', async (_name, text, keys) => {
    for (const key of keys) await press(key)
    await paste(text)
    expect([both(), field().exists()]).toEqual([['lamp', 2, 'desk', 3], true])
  })

  it('writes one value into all selected cells', async () => {
    await press('ArrowDown', { shiftKey: true })
    await paste('"big" one')
    expect(both()).toEqual(['"big" one', 2, '"big" one', 3])
  })

  it('pastes after the save of an edited cell', async () => {
    await type('typed')
    await press('Enter')
    await paste('b')
    await expect.poll(both, { timeout: 5_000 }).toEqual(['typed', 2, 'b', 3])
  })

  it('keeps a NULL at the end of a copied column', async () => {
    const copied = copiedTexts()
    await press('ArrowDown')
    await press('Delete')
    await press('ArrowUp', { shiftKey: true })
    await press('c', { ctrlKey: true })
    await paste('other')
    await paste(copied[0] ?? '')
    expect(both()).toEqual(['lamp', 2, null, 3])
  })

  it('writes nothing if a value is invalid, or the block does not fit', async () => {
    for (const text of ['a\t1\nb\theavy', 'a\nb\nc', 'a\t1\t2']) {
      notice.value = undefined
      await paste(text)
      expect([both(), notice.value === undefined], text).toEqual([['lamp', 2, 'desk', 3], false])
    }
  })

  it('takes back its error once a later change has succeeded', async () => {
    const card = mount(NoticeCard, { global: { plugins: [api.plugin()] } })
    await paste('a\theavy')
    expect(card.text()).toContain('was not changed')
    for (const key of ['a', 'Enter']) await press(key)
    expect(card.text()).not.toContain('was not changed')
    card.unmount()
  })

  it('asks first if the rows would lose their time to live', async () => {
    keyspace.expiries.set(bytesToHex(lamp), undefined)
    for (const [answer, item] of [
      ['Discard', 'lamp'],
      ['Save mine', 'a'],
    ]) {
      await paste('a')
      expect(screen.get('.unsaved-change').text()).toContain('never expire')
      const buttons = [...document.querySelectorAll<HTMLElement>('.unsaved-change button')]
      buttons.find((button) => button.textContent.trim() === answer)?.click()
      await flushPromises()
      expect(stored()?.[1]).toBe(item)
      screen.get<HTMLElement>('.row-list').element.focus()
    }
  })

  it.each([
    ['5" pipe\r\n6" pipe\r\n', '6" pipe'],
    ['5" pipe\n"a\r\nb"', 'a\r\nb'],
  ])('finds the end of each row in %j, although a value has a quote', async (copied, second) => {
    await paste(copied)
    expect(both()).toEqual(['5" pipe', 2, second, 3])
  })

  it('keeps a row that another client has changed, and says so', async () => {
    keyspace.addRow(1, 2n, 'theirs', 3)
    await paste('a\nb')
    expect(both()).toEqual(['a', 2, 'theirs', 3])
    expect(notice.value).toMatchObject({ title: 'Changed 1 of 2 rows.', error: undefined })
    expect(screen.get('.unsaved-change').text()).toMatch(/= b.*Save mine.*Another client has changed/s)
    await screen.get('.unsaved-change button').trigger('click')
    await flushPromises()
    expect(both()).toEqual(['a', 2, 'b', 3])
  })
})

it('pastes text or copied bytes into the value of a pair, which Delete does not clear', async () => {
  keyspace.add(pair(200, 'ada', 'x'))
  await open(2)
  const value = () => [...(keyspace.at(keyBytes(200, 'ada'))?.value ?? [])]
  await paste('ab')
  await press('Delete')
  expect(value()).toEqual([97, 98])
  await paste('\\x00ff')
  expect(value()).toEqual([0, 255])
  // The bytes 41 and 42 would be copied as AB.
  await paste('\\x4142')
  expect(String.fromCharCode(...value())).toBe('\\x4142')
})

it.each([
  ['xxx', 5, 'mine'],
  ['xyz', 5, 'xyz'],
  ['xxx', 6, 'xxx'],
  ['xxxZZ', 5, 'xxxZZ'],
])('pastes into a shortened value only if it is still the listed one (now %s, %i bytes)', async (start, size, end) => {
  keyspace.add(pair(200, 'ada', 'xxx', 5))
  await open(2)
  keyspace.add(pair(200, 'ada', start, size))
  await paste('mine')
  expect(new TextDecoder().decode(keyspace.at(keyBytes(200, 'ada'))?.value)).toBe(end)
})

it('takes what the user types while a shortened value is read, and waits with the caret', async () => {
  keyspace.add(pair(200, 'ada', 'xxx', 5))
  await open(2)
  api.answers.set('keyspace.value', () => new Promise(() => undefined))
  await press('Enter')
  const isReadOnly = [field().element.readOnly]
  await press('End')
  expect([...isReadOnly, field().element.readOnly]).toEqual([false, true])
})

it('leaves the editor open if the whole value turns out to need the form', async () => {
  keyspace.add(pair(200, 'ada', 'xxx', 5))
  await open(2)
  api.answers.set('keyspace.value', () => ({ value: new Uint8Array(65 * 1024) }))
  await press('F2')
  expect([screen.find('form').exists(), document.activeElement]).toEqual([false, field().element])
  expect(screen.get('.cell-editor').text()).toContain('Press Ctrl+E')
})

it('shows both versions if the user types over a shortened value that another client has changed', async () => {
  keyspace.add(pair(200, 'ada', 'xxx', 5))
  await open(2)
  keyspace.add(pair(200, 'ada', 'xxxZZ'))
  const value = () => new TextDecoder().decode(keyspace.at(keyBytes(200, 'ada'))?.value)
  await press('a')
  await field().setValue('ab')
  await press('Enter')
  expect(value()).toBe('xxxZZ')
  expect(screen.findAll('.conflict code').map((each) => each.text())).toEqual(['xxxZZ', 'ab'])
  await saveAnyway()
  expect(value()).toBe('ab')
})

const compareAndSets = () =>
  api.calls.filter(({ procedure }) => procedure === 'keyspace.compareAndSet').map(({ input }) => input)

it.each([
  ['none', null, [{ timeToLiveMs: null }], /^Restored/],
  ['a later one', 4e12, [{ expiresAtMs: 4e12 }], /^Restored/],
  ['one that has run out', 0, [], /The row .* was not restored.* would have expired/],
  ['an unknown one', undefined, [{}], /^Restored.* cannot restore a time to live/],
])('undoes a new time to live if the row had %s', async (_what, expiresAtMs, undoWrites, message) => {
  if (expiresAtMs !== null) keyspace.expiries.set(bytesToHex(lamp), expiresAtMs)
  await open()
  await runCommand('data.edit')
  await flushPromises()
  const seconds = screen.get('form [role=spinbutton]')
  await seconds.setValue('60')
  await seconds.trigger('blur')
  await seconds.trigger('submit')
  await flushPromises()
  await runCommand('data.undo')
  expect(compareAndSets()).toMatchObject([{ timeToLiveMs: 60_000 }, ...undoWrites])
  const { title, text } = notice.value as { title: string; text: string }
  expect(`${title} ${text}`).toMatch(message)
})

it('restores the time to live of a row that a new one has replaced', async () => {
  keyspace.add(pair(200, 'ada', 'old'))
  keyspace.expiries.set(bytesToHex(keyBytes(200, 'ada')), 4e12)
  await open(2)
  await runCommand('data.add')
  await flushPromises()
  await screen.get('form :focus').setValue('ada')
  await screen.get('form textarea').setValue('new')
  await screen.get('form textarea').trigger('submit')
  await flushPromises()
  await screen.get('.unsaved-change button').trigger('click')
  await flushPromises()
  await runCommand('data.undo')
  expect(compareAndSets().slice(1)).toMatchObject([{ timeToLiveMs: null }, { expiresAtMs: 4e12 }])
})

it('leaves Down to the caret after F2', async () => {
  await open()
  await type('half edited')
  await press('F2')
  await press('ArrowDown')
  expect([stored()?.[1], field().exists()]).toEqual(['lamp', true])
})

it('undoes an edit in the form before an earlier edit of a cell', async () => {
  await open()
  await paste('first')
  await runCommand('data.edit')
  await flushPromises()
  await screen.get('form :focus').setValue('second')
  await screen.get('form :focus').trigger('submit')
  await flushPromises()
  expect(stored()?.[1]).toBe('second')
  await runCommand('data.undo')
  expect(stored()?.[1]).toBe('first')
})

it.each([
  ['deletes a new row', undefined, 'Deleted the row'],
  ['keeps a new row that has changed since', 'theirs', /^The row .* was not deleted/],
])('%s when its addition is undone, and keeps the edit before it', async (_what, theirs, title) => {
  await open()
  await paste('first')
  await runCommand('data.add')
  await flushPromises()
  await screen.get('form :focus').setValue('2')
  await screen.get('form :focus').trigger('submit')
  await flushPromises()
  const added = hexToBytes(String(api.router.currentRoute.value.query['key'])) ?? lamp
  if (theirs !== undefined) keyspace.addRow(1, 2n, theirs, 3)
  await runCommand('data.undo')
  expect([stored()?.[1], keyspace.at(added)?.row?.cells[1]]).toEqual(['first', theirs])
  expect(notice.value?.title).toMatch(title)
})

it("moves the focus to the cell's field in the form of its row, and back", async () => {
  await open()
  await press('ArrowRight')
  await runCommand('data.edit')
  await flushPromises()
  expect(document.activeElement).toHaveProperty('value', '2')
  await press('Escape')
  expect(focusedCell()?.textContent).toBe('2')
})

it('copies the selected cells with the quotes that a spreadsheet needs', async () => {
  const copied = copiedTexts()
  for (const [at, item] of ['a\tb', 'a\n"b"', '"a"', '{"a":1}'].entries())
    keyspace.addRow(1, BigInt(at + 2), item, null)
  await open()
  await press('End', { shiftKey: true, ctrlKey: true })
  await press('c', { ctrlKey: true })
  expect(copied).toEqual(['lamp\t2\n"a\tb"\t\n"a\n""b"""\t\n"""a"""\t\n{"a":1}\t'])
})

it('copies a text that looks like a formula with an apostrophe, and pastes it back without', async () => {
  const copied = copiedTexts()
  const formula = keyspace.addRow(1, 2n, '=1+1', -5)
  await open()
  await press('ArrowDown')
  await press('End', { shiftKey: true })
  await press('c', { ctrlKey: true })
  expect(copied).toEqual(["'=1+1\t-5"])
  await paste("''=2\t-6")
  expect(keyspace.at(formula)?.row?.cells).toEqual([2n, "'=2", -6])
})

it('stays in the row with Home and End, and goes to a corner with Ctrl', async () => {
  keyspace.addRow(1, 2n, 'desk', 3)
  await open()
  const reached = []
  for (const [key, ctrlKey] of [
    ['End', false],
    ['End', true],
    ['Home', false],
    ['Home', true],
  ] as const) {
    await press(key, { ctrlKey })
    reached.push(focusedCell()?.textContent.trim())
  }
  expect(reached).toEqual(['2', '3', '2', '1'])
})

it('draws only the columns near the view, and reaches the last of 501', async () => {
  const more = Array.from({ length: 498 }, (_, at) => column(`c${at}`, 'INTEGER'))
  keyspace.tables.set(1, { ...definition, columns: [...columns, ...more] })
  keyspace.addRow(1, 1n, 'lamp', 2, ...more.keys())
  await open()
  await press('ArrowRight', { ctrlKey: true })
  expect(focusedCell()?.textContent).toBe('497')
  expect(screen.findAll('[role=gridcell]').length).toBeLessThan(40)
})

it('starts a new row in its key, which the value follows directly', async () => {
  keyspace.add(pair(200, 'ada', 'x'))
  await open(2)
  await runCommand('data.add')
  await flushPromises()
  const controls = [...document.querySelectorAll('aside :is(input, select, textarea)')]
  expect(controls[controls.findIndex((control) => control === document.activeElement) + 1]?.tagName).toBe('TEXTAREA')
})

it.each([true, false])('suggests a double click only if the rows can be changed: %s', async (write) => {
  // The hint is in the right column, which a narrow window hides. Other test files share this window.
  const { happyDOM } = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }
  const width = window.innerWidth
  happyDOM.setViewport({ width: 1440 })
  onTestFinished(() => happyDOM.setViewport({ width }))
  keyspace.add(pair(200, 'ada', 'one'))
  await open(2, write)
  await api.router.push('/data/2')
  await flushPromises()
  expect(screen.get('aside .hint').text().includes('Double-click')).toBe(write)
})
