import { flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { beforeEach, describe, expect, it } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { apiError, closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { segment } from '#test/renderer/support/key-views'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { column, detailWithColumns, table } from './some-tables'

const happyWindow = window as unknown as { happyDOM: { setViewport(size: { width: number }): void } }

const columns = [column('item', 'VARCHAR(40)'), column('id', 'BIGINT', 0), column('paid', 'BOOLEAN')]

let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper
let source: 'coordinator' | 'sql'

beforeEach(() => {
  happyWindow.happyDOM.setViewport({ width: 1440 })
  source = 'coordinator'
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100)]
  keyspace.tables.set(1, { tableId: 1, name: 't1', columns, schemaVersion: 1, timeZone: 'UTC', isSortedAsText: false })
  const typed = () => ({ ...table(1), rowFormat: 'columns' as const, source })
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [typed()] }])
  api.answers.set('tables.detail', () => detailWithColumns(typed(), columns))
})

async function open(address: string): Promise<void> {
  await api.router.push(address)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
}
const address = (key: Uint8Array) => `/data/1?key=${bytesToHex(key)}`
const rows = () =>
  screen.findAll('.row-list .row').map((row) => row.findAll('[role=gridcell]').map((cell) => cell.text()))
const aside = () => screen.get('aside')
const field = (label: string) =>
  aside()
    .findAll('.column-field')
    .find((each) => each.get('label').text().startsWith(label))
const input = (label: string) => field(label)?.find('input, textarea, select')
async function run(command: string): Promise<void> {
  await runCommand(command)
  await flushPromises()
}
async function submit(): Promise<void> {
  await aside().get('form').trigger('submit')
  await flushPromises()
}

describe('rows of a table with columns', () => {
  it('are a table with names and types, the key first', async () => {
    keyspace.addRow(1, 'a lamp', 7n, true)
    keyspace.addRow(1, null, 8n, null)
    await open('/data/1')
    const headings = screen.findAll('[role=columnheader]').map((heading) => heading.text())
    expect(headings).toEqual(['idBIGINT', 'itemVARCHAR(40)', 'paidBOOLEAN'])
    expect(rows()).toEqual([
      ['7', 'a lamp', 'true'],
      ['8', 'NULL', 'NULL'],
    ])
  })

  it('are described by their columns while the table is empty', async () => {
    // A page names only the tables of its rows.
    keyspace.tables.clear()
    await open('/data/1')
    expect(screen.text()).toMatch(/Columns: item, id,? and paid\./)
  })

  it('have the whole width until one is selected', async () => {
    const hex = keyspace.addRow(1, 'a lamp', 7n, null)
    await open('/data/1')
    expect(screen.find('aside').exists()).toBe(false)
    await api.router.push(address(hex))
    await flushPromises()
    expect(aside().text()).toContain('a lamp')
  })

  it('show each column by name, and their bytes on request', async () => {
    await open(address(keyspace.addRow(1, 'a lamp', 7n, null)))
    expect(
      aside()
        .findAll('dl > div')
        .map((each) => each.text()),
    ).toEqual(['itemVARCHAR(40)a lamp', 'idBIGINT7', 'paidBOOLEANNULL'])
    await aside().get('input[value=bytes]').setValue(true)
    expect(aside().get('.hex-view').text()).toContain('a lamp')
  })

  it('say so if DingoDB sorts their numbers as text', async () => {
    const prices = { tableId: 1, name: 't1', columns: [column('price', 'DECIMAL(10,2)', 0)], schemaVersion: 1 }
    keyspace.tables.set(1, { ...prices, timeZone: 'UTC', isSortedAsText: true })
    keyspace.addRow(1, '10')
    await open('/data/1')
    expect(screen.text()).toContain('DingoDB sorts price as text: 10.00 comes before 5.00.')
  })

  it('stand beside pairs without columns', async () => {
    keyspace.addRow(1, 'a lamp', 7n, null)
    const pair = keyspace.at(keyspace.addRow(1, 'x', 9n, null))
    if (pair) keyspace.add({ ...pair, row: undefined, value: new TextEncoder().encode('note') })
    await open('/data/1')
    expect(rows()[1]).toEqual([expect.stringContaining('note')])
  })

  it('are filtered by the first key column, which marks an impossible value', async () => {
    keyspace.addRow(1, 'a lamp', 7n, null)
    await open('/data/1')
    const filter = screen.get('.filter input')
    expect(filter.attributes('placeholder')).toBe('Find by key column id: the exact value')
    api.answers.set('keyspace.prefixes', () => {
      throw apiError({ code: 'INVALID_ARGUMENT', message: 'Needs a number.', details: { column: 1, name: 'id' } })
    })
    await filter.setValue('seven')
    await expect.poll(() => filter.attributes('aria-invalid')).toBe('true')
    expect(screen.get('[role=alert]').text()).toMatch(/^Only id can be searched\. Enter a whole number/)
    expect(screen.find('.error-card').exists()).toBe(false)
    expect(rows()).toHaveLength(1)
  })
})

describe('changing rows with columns', () => {
  it('adds a row from one field for each column', async () => {
    keyspace.addRow(1, 'a lamp', 7n, null)
    await open('/data/1')
    await run('data.add')
    await input('id')?.setValue('9')
    await input('item')?.setValue('a chair')
    await input('paid')?.setValue('true')
    await submit()
    expect(rows()[1]).toEqual(['9', 'a chair', 'true'])
    expect(aside().find('form').exists()).toBe(false)
  })

  it('saves a row with Enter in a text, but not with Shift+Enter or while an input method composes', async () => {
    await open('/data/1')
    await run('data.add')
    await input('id')?.setValue('9')
    await input('item')?.setValue('a chair')
    for (const how of [{ shiftKey: true }, { isComposing: true }, {}]) {
      expect(rows()).toEqual([])
      await input('item')?.trigger('keydown', { key: 'Enter', ...how })
      await flushPromises()
    }
    expect(rows()[0]).toContain('a chair')
  })

  it('explains a wrong value at its field', async () => {
    await open('/data/1')
    await run('data.add')
    await submit()
    expect(field('id')?.text()).toContain('Enter a value. This column cannot be null.')
    await input('id')?.setValue('nine')
    expect(field('id')?.text()).not.toContain('Enter')
    await submit()
    expect(field('id')?.text()).toContain('Enter a whole number of at most 64 bits.')
  })

  it('keeps the NULL button out of the way of Tab, and has a shortcut for it', async () => {
    await open('/data/1')
    await run('data.add')
    expect(field('item')?.get('button').attributes('tabindex')).toBe('-1')
    await input('item')?.trigger('keydown', { key: 'L', code: 'KeyL', ctrlKey: true, shiftKey: true })
    expect(field('item')?.get('button').attributes('aria-pressed')).toBe('false')
  })

  it('distinguishes an empty text from null', async () => {
    await open('/data/1')
    await run('data.add')
    await input('id')?.setValue('1')
    expect(input('item')?.attributes('placeholder')).toBe('NULL')
    await field('item')?.get('button').trigger('click')
    await submit()
    await run('data.add')
    await input('id')?.setValue('2')
    await submit()
    expect(rows().map(([, item]) => item)).toEqual(['', 'NULL'])
  })

  it('shows all lines of a text with mixed line breaks, and keeps the breaks that are not edited', async () => {
    const key = keyspace.addRow(1, 'a\r\nb\nc\rd\r\ne', 7n, false)
    await open(address(key))
    await run('data.edit')
    expect(input('item')?.element).toMatchObject({ value: 'a\nb\nc\nd\ne' })
    expect(input('item')?.attributes('rows')).toBe('5')
    for (const typed of ['A\nb\nc\nd\ne!', 'A\nb\nnew\nc\nd\ne!', 'A\nb\nnew\nc\nde!'])
      await input('item')?.setValue(typed)
    await submit()
    expect(keyspace.at(key)?.row?.cells[0]).toBe('A\r\nb\nnew\nc\rde!')
  })

  it('explains below its field that a very long text is kept', async () => {
    await open(address(keyspace.addRow(1, 'x'.repeat(70_000), 7n, false)))
    await run('data.edit')
    expect(field('item')?.get('.hint').text()).toContain('too long to edit here')
  })

  it('edits a row without changing its key', async () => {
    const key = keyspace.addRow(1, 'a\r\nlamp', 7n, false)
    await open(address(key))
    await run('data.edit')
    expect(input('id')?.attributes('disabled')).toBeDefined()
    await input('paid')?.setValue('true')
    await submit()
    // A text field would change the line break.
    expect(keyspace.at(key)?.row?.cells).toEqual(['a\r\nlamp', 7n, true])
    await run('data.edit')
    await input('item')?.setValue('a\nlamp!')
    await submit()
    expect(keyspace.at(key)?.row?.cells[0]).toBe('a\r\nlamp!')
  })

  it('sends only the columns that were really changed', async () => {
    await open(address(keyspace.addRow(1, 'a lamp', 7n, false)))
    await run('data.edit')
    await input('item')?.setValue('a chair')
    await input('item')?.setValue('a lamp')
    await input('paid')?.setValue('true')
    await submit()
    const encoded = api.calls.findLast(({ procedure }) => procedure === 'keyspace.encodeRow')
    expect(encoded?.input).toMatchObject({ cells: [undefined, undefined, 'true'] })
  })

  it('shows what another client has changed, and keeps it in the columns that the user has not', async () => {
    const key = keyspace.addRow(1, 'a lamp', 7n, false)
    await open(address(key))
    await run('data.edit')
    await input('item')?.setValue('a chair')
    keyspace.addRow(1, 'a lamp', 7n, true)
    await submit()
    expect(screen.get('.unsaved-change').text()).toMatch(/a chair.*paid\s*Stored\s*true$/s)
    await screen.get('.unsaved-change button').trigger('click')
    await flushPromises()
    expect(keyspace.at(key)?.row?.cells).toEqual(['a chair', 7n, true])
  })

  it('offers both times if the clocks repeated a local time', async () => {
    const times = [column('id', 'BIGINT', 0), column('item', 'TIMESTAMP')]
    const { newRows, ...typedDetail } = detailWithColumns({ ...table(1), rowFormat: 'columns' }, times)
    const rowTable = { ...newRows?.rowTable, timeZone: 'America/New_York' }
    api.answers.set('tables.detail', () => ({ ...typedDetail, newRows: { ...newRows, rowTable } }))
    await open('/data/1')
    await run('data.add')
    await input('id')?.setValue('1')
    await input('item')?.setValue('2024-11-03 01:30')
    await submit()
    expect(field('item')?.text()).toMatch(/2024-11-03 01:30\S*-04:00\n2024-11-03 01:30\S*-05:00/)
  })

  it('is impossible in tables of the SQL layer, which the screen explains', async () => {
    source = 'sql'
    await open(address(keyspace.addRow(1, 'a lamp', 7n, null)))
    expect(screen.text()).toContain("DingoDB's SQL layer manages this table. Change it with SQL.")
    expect(screen.findAll('button').map((each) => each.text())).not.toContain('Add row')
    expect(aside().find('[aria-label="Edit row"], [aria-label="Delete row"]').exists()).toBe(false)
  })
})
