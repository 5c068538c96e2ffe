import { DOMWrapper, flushPromises, mount, type VueWrapper } from '@vue/test-utils'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { bytesToHex } from '#base/bytes/hex'
import { english } from '#locales/tools/text'
import DataScreen from '#renderer/screens/data/DataScreen.vue'
import { runCommand } from '#renderer/services/commands/run-command'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { copiedTexts } from '#test/renderer/support/copied-texts'
import { apiError, closedSession, FakeApi } from '#test/renderer/support/fake-api'
import { FakeKeyspace } from '#test/renderer/support/fake-keyspace'
import { pair, segment } from '#test/renderer/support/key-views'
import { savedFiles } from '#test/renderer/support/saved-files'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { column, detail, table } from './some-tables'

const columns = [column('id', 'BIGINT', 0), column('item', 'VARCHAR'), column('seen', 'TIMESTAMP')]

let api: FakeApi
let keyspace: FakeKeyspace
let screen: VueWrapper
let copied: readonly string[]
let saved: ReadonlyMap<string, Blob>

beforeEach(async () => {
  notice.value = undefined
  saved = savedFiles()
  copied = copiedTexts()
  api = new FakeApi()
  keyspace = new FakeKeyspace(api)
  keyspace.segments = [segment(100), segment(200)]
  keyspace.tables.set(1, { tableId: 1, name: 't1', columns, schemaVersion: 1, timeZone: 'UTC', isSortedAsText: false })
  const typed = { ...table(1), rowFormat: 'columns' as const }
  api.answers.set('tables.tree', () => [{ schemaId: 2, name: 'DINGO', tables: [typed, table(2)] }])
  api.answers.set('tables.detail', ({ tableId }: { tableId: number }) =>
    tableId === 1 ? { ...detail(1), table: typed, columns } : detail(2),
  )
  for (const id of [1n, 2n, 3n, 4n]) keyspace.addRow(1, id, id === 2n ? '' : null, id === 3n ? '2024-08-15' : null)
  keyspace.add(pair(200, 'ada', 'x'.repeat(3), 5))
  await open('/data/1')
})

afterEach(() => {
  screen.unmount()
  vi.restoreAllMocks()
})

async function open(address: string): Promise<void> {
  await api.router.push(address)
  screen = mount(DataScreen, { global: { plugins: [api.plugin()] }, attachTo: document.body })
  const capabilities = { ...capabilitiesOf({ kind: 'local' }), write: true, inspect: true }
  useSessionStore(api.pinia).receive({ ...closedSession, phase: 'running', capabilities })
  await flushPromises()
}

const list = () => screen.get('.row-list')
const rows = () => list().findAll('.row')
const selected = () => rows().flatMap((row, at) => (row.attributes('aria-selected') === 'true' ? [at + 1] : []))
async function press(key: string, modifiers: object = {}): Promise<void> {
  await list().trigger('keydown', { key, ...modifiers })
  await flushPromises()
}
async function click(row: number, modifiers: object = {}): Promise<void> {
  await rows()[row - 1]?.trigger('click', modifiers)
  await flushPromises()
}
async function run(command: string): Promise<void> {
  await runCommand(command)
  await flushPromises()
}

const dialog = () => document.querySelector('.dialog')
const button = (label: string) =>
  [...(dialog()?.querySelectorAll('button') ?? [])].find((each) => each.textContent?.trim() === label)
async function pressIn(label: string): Promise<void> {
  button(label)?.click()
  await flushPromises()
}

describe('selecting several rows', () => {
  it('extends the selection with Shift, from the open row in both directions', async () => {
    await click(2)
    expect(selected()).toEqual([2])
    await press('ArrowDown', { shiftKey: true })
    await press('ArrowDown', { shiftKey: true })
    expect(selected()).toEqual([2, 3, 4])
    await click(1, { shiftKey: true })
    expect(selected()).toEqual([1, 2])
    await press('ArrowDown')
    expect(selected()).toEqual([2])
  })

  it('adds and removes single rows with Ctrl, and selects all with Ctrl+A', async () => {
    await click(1)
    await click(3, { ctrlKey: true })
    await click(4, { ctrlKey: true })
    await click(1, { ctrlKey: true })
    expect(selected()).toEqual([3, 4])
    await press('a', { ctrlKey: true })
    expect(selected()).toEqual([1, 2, 3, 4])
    await click(2)
    expect(selected()).toEqual([2])
  })
})

describe('commands for rows', () => {
  const ids = () => rows().map((row) => row.get('[role=gridcell]').text())
  const deletions = () => api.calls.filter(({ procedure }) => procedure === 'keyspace.delete')

  it('act on the row that is still marked after Ctrl+clicks', async () => {
    await click(1)
    await click(3, { ctrlKey: true })
    await click(1, { ctrlKey: true })
    expect(api.router.currentRoute.value.query['key']).toBe(bytesToHex(keyspace.addRow(1, 3n, null, null)))
    await run('data.delete')
    expect(ids()).toEqual(['1', '2', '4'])
    await click(1)
    await click(1, { ctrlKey: true })
    await run('data.delete')
    expect([selected(), ids()]).toEqual([[], ['1', '2', '4']])
  })

  it('delete several rows after a question, and undo one deletion after the other', async () => {
    await click(1)
    await run('data.delete')
    await press('a', { ctrlKey: true })
    expect(await runCommand('data.edit')).toBe(false)
    await run('data.delete')
    expect(dialog()?.textContent).toContain('Delete 3 rows?')
    expect(deletions()).toHaveLength(1)
    await pressIn('Delete 3 rows')
    expect(notice.value).toMatchObject({ kind: 'undo', title: 'Deleted 3 rows.' })
    await run('data.undo')
    expect(ids()).toEqual(['2', '3', '4'])
    expect(selected()).toEqual([1, 2, 3])
    await run('data.undo')
    expect(ids()).toEqual(['1', '2', '3', '4'])
    expect(await runCommand('data.undo')).toBe(false)
  })

  it('say how many rows were deleted before an error, and restore all that were not written since', async () => {
    const remove = api.answers.get('keyspace.delete')
    let calls = 0
    api.answers.set('keyspace.delete', (input: never) => {
      if (++calls > 2) throw apiError({ code: 'CLIENT_TIMED_OUT', message: 'No answer.', details: {} })
      return remove?.(input)
    })
    await press('a', { ctrlKey: true })
    await run('data.delete')
    await pressIn('Delete 4 rows')
    expect(notice.value).toMatchObject({ title: 'Deleted 2 of 4 rows.', error: undefined })
    expect([ids(), selected()]).toEqual([['3', '4'], []])
    expect(screen.get('.unsaved-change').text()).toContain('No answer.')
    keyspace.addRow(1, 2n, 'theirs', null)
    await run('data.undo')
    expect(ids()).toEqual(['1', '2', '3', '4'])
    expect(notice.value).toMatchObject({ text: 'Another client has written it since.' })
  })

  it('undo the deletion that is still in flight, not the one before it', async () => {
    await click(1)
    await run('data.delete')
    const remove = api.answers.get('keyspace.delete')
    let answer = (): void => undefined
    const answered = new Promise<void>((resolve) => (answer = resolve))
    api.answers.set('keyspace.delete', (input: never) => answered.then(() => remove?.(input)))
    await click(1)
    const commands = [run('data.delete'), run('data.undo')]
    await flushPromises()
    answer()
    await Promise.all(commands)
    expect(ids()).toEqual(['2', '3', '4'])
    expect(selected()).toEqual([1])
  })

  it('leave rows alone that a filter or another view hides', async () => {
    keyspace.add(pair(200, 'bob', 'b'), pair(200, 'cy', 'c'))
    await api.router.push('/data/2')
    await flushPromises()
    const filter = async (prefix: string, listed: readonly string[]) => {
      await screen.get('.filter input').setValue(prefix)
      await expect.poll(ids).toEqual(listed)
      await flushPromises()
    }
    await press('a', { ctrlKey: true })
    await filter('b', ['bob'])
    await run('data.delete')
    expect(notice.value).toMatchObject({ title: 'Deleted the row bob.' })
    await filter('', ['ada', 'cy'])
    await click(1)
    await filter('c', ['cy'])
    for (const id of ['data.delete', 'data.edit', 'data.copy.csv']) expect(await runCommand(id)).toBe(false)
    await click(1)
    await api.router.push({ query: { ...api.router.currentRoute.value.query, view: 'structure' } })
    await run('data.delete')
    expect(deletions()).toHaveLength(1)
  })

  it('are in a context menu, which keeps the selection only on a selected row', async () => {
    const menuOf = async (row: number) => {
      await rows()[row - 1]?.trigger('contextmenu')
      await flushPromises()
      return document.querySelector('[role=menu]')?.textContent
    }
    await click(1)
    await click(2, { shiftKey: true })
    expect(await menuOf(2)).toContain('Delete 2 rows')
    expect(await menuOf(4)).toContain('Delete row')
    expect(selected()).toEqual([4])
  })
})

describe('rows as files', () => {
  it('copies the selected rows as CSV, and in other formats', async () => {
    await click(1)
    await click(3, { shiftKey: true })
    await run('data.copy.csv')
    expect(copied).toEqual(['id,item,seen\r\n1,,\r\n2,"",\r\n3,,2024-08-15 00:00:00+00:00\r\n'])
    expect(notice.value).toMatchObject({ title: 'Copy 3 rows as CSV', text: 'Copied' })
    await click(2)
    await run('data.copy.json')
    expect(copied[1]).toBe('{"id":"2","item":"","seen":null}\n')
  })

  it('reads long values completely, also of a table without columns', async () => {
    screen.unmount()
    await open('/data/2')
    await run('data.copy.json')
    expect(notice.value).toMatchObject({ text: 'Select a row first.' })
    await click(1)
    await run('data.copy.json')
    // The fake fills the rest of the value with zeros.
    expect(copied).toEqual(['{"key":"ada","value":{"hex":"7878780000"}}\n'])
  })

  it('keeps the expiry and control characters, or says that it cannot', async () => {
    screen.unmount()
    keyspace.add({ ...pair(200, 'bob', 'a bell\u0007'), expiresAtMs: 4e12 })
    await open('/data/2')
    await click(2)
    await run('data.copy.csv')
    expect(copied).toEqual(['key,value,_dingo_expires_at\r\nbob,a bell\\u0007,2096-10-02T07:06:40Z\r\n'])
    expect(notice.value).toMatchObject({ text: expect.stringMatching(/Control characters/) as string })
  })

  it('is offered in a menu, but not for the keys of the whole store', async () => {
    expect(screen.get('.files').attributes('aria-label')).toBe('Export and import rows')
    await api.router.push('/data/all')
    await flushPromises()
    expect(screen.find('.files').exists()).toBe(false)
  })
})

describe('all rows of a table', () => {
  it('are saved part by part, with a row count, and continue after an error', async () => {
    let isBroken = true
    api.answers.set('keyspace.exportRows', ({ from, format }: { from?: Uint8Array; format: string }) => {
      if (from === undefined)
        return { text: `head of ${format}\n`, rows: 1_200, skipped: 0, damaged: 0, next: Uint8Array.of(1) }
      if (isBroken) throw apiError({ code: 'CLIENT_TIMED_OUT', message: 'No answer.', details: {} })
      return { text: 'rest\n', rows: 2, skipped: 0, damaged: 0, next: undefined }
    })
    await run('data.saveAll')
    await pressIn('Save')
    expect(dialog()?.textContent).toContain('1,200 rows read')
    expect(dialog()?.textContent).toContain('CLIENT_TIMED_OUT')
    expect(saved.size).toBe(0)
    isBroken = false
    await pressIn('Try again')
    expect(await saved.get('t1.csv')?.text()).toBe('\ufeffhead of csv\nrest\n')
    expect(saved.get('t1.csv')?.type).toBe('text/csv;charset=utf-8')
    expect(dialog()).toBeNull()
  })

  it('begin with a byte order mark for Excel, unless the texts are to be exact', async () => {
    api.answers.set('keyspace.exportRows', ({ isExact }: { isExact: boolean }) => {
      return { text: isExact ? '=' : "'=", rows: 1, skipped: 0, damaged: 0 }
    })
    const savedHex = async () => bytesToHex(new Uint8Array((await saved.get('t1.csv')?.arrayBuffer()) ?? []))
    await run('data.saveAll')
    await pressIn('Save')
    expect(await savedHex()).toBe('efbbbf273d')
    await run('data.saveAll')
    await new DOMWrapper(dialog()).get('input[type=checkbox]').setValue(true)
    await pressIn('Save')
    expect(await savedHex()).toBe('3d')
  })

  it('are saved with a warning if not all replicas of DingoDB were compared', async () => {
    const check = { outcome: 'incomplete', notes: [{ id: 'rowComparison.read.regionsChanged', parameters: {} }] }
    api.answers.set('keyspace.exportRows', () => ({ text: 'rows', rows: 1, skipped: 0, damaged: 0, check }))
    await run('data.saveAll')
    await pressIn('Save')
    expect(await saved.get('t1.csv')?.text()).toBe('\ufeffrows')
    expect(notice.value?.kind === 'reason' && english(notice.value.text)).toContain('Rows may be missing')
  })

  it('are read again from the start if the rest no longer fits the first parts', async () => {
    let attempts = 0
    api.answers.set('keyspace.exportRows', ({ from }: { from?: object }) => {
      if (from !== undefined) throw apiError({ code: 'CLIENT_INCOMPLETE_READ', message: 'Collected.', details: {} })
      const next = ++attempts === 1 ? { key: Uint8Array.of(1), timestamp: 5n } : undefined
      return { text: `attempt ${attempts}`, rows: 1, skipped: 0, damaged: 0, next }
    })
    await run('data.saveAll')
    await pressIn('Save')
    expect(saved.size).toBe(0)
    await pressIn('Try again')
    expect(await saved.get('t1.csv')?.text()).toBe('\ufeffattempt 2')
  })

  it('are reported as incomplete if the table lacks a region', async () => {
    screen.unmount()
    api.answers.set('tables.detail', () => ({ ...detail(2), lacksRegions: true }))
    await open('/data/2')
    expect(screen.get('[role=alert]').text()).toContain('rows may be missing')
  })

  it('are read again if a later part needs another column', async () => {
    api.answers.set('keyspace.exportRows', ({ from, extras }: { from?: unknown; extras?: string[] }) => {
      const part = { text: `${String(extras)}\n`, rows: 1, skipped: 0, damaged: 0 }
      if (from === undefined) return { ...part, next: { key: Uint8Array.of(1) } }
      return extras === undefined ? { ...part, restartWith: ['expires_at'] } : part
    })
    await run('data.saveAll')
    await pressIn('Save')
    expect(await saved.get('t1.csv')?.text()).toBe('\ufeffexpires_at\nexpires_at\n')
  })

  it('are saved with a notice if the file does not have all values', async () => {
    api.answers.set('keyspace.exportRows', ({ from }: { from?: Uint8Array }) => {
      const next = from === undefined ? Uint8Array.of(1) : undefined
      return { text: 'a\n', rows: 1, skipped: 1, damaged: from === undefined ? 0 : 1, next }
    })
    await run('data.saveAll')
    await pressIn('Save')
    expect(saved.size).toBe(1)
    expect(notice.value).toEqual({
      kind: 'reason',
      isProblem: true,
      title: 'Save all rows of t1',
      text: [
        '2 pairs that are not rows were skipped.',
        '1 row has values that cannot be decoded. The file contains their bytes.',
      ],
    })
  })

  it('are no longer read after the screen is gone', async () => {
    api.answers.set('keyspace.exportRows', async () => {
      await Promise.resolve()
      screen.unmount()
      return {
        text: 'a\n',
        rows: 1,
        skipped: 0,
        damaged: 0,
        next: api.calls.length < 100 ? Uint8Array.of(1) : undefined,
      }
    })
    await run('data.saveAll')
    await pressIn('Save')
    expect(api.calls.filter(({ procedure }) => procedure === 'keyspace.exportRows')).toHaveLength(1)
    expect(saved.size).toBe(0)
    await open('/data/1')
  })

  it('are no longer read after the dialog was closed', async () => {
    api.answers.set('keyspace.exportRows', () => {
      void pressIn('Cancel')
      return { text: 'a\n', rows: 1, skipped: 0, damaged: 0, next: Uint8Array.of(1) }
    })
    await run('data.saveAll')
    await pressIn('Save')
    expect(api.calls.filter(({ procedure }) => procedure === 'keyspace.exportRows')).toHaveLength(1)
    expect(saved.size).toBe(0)
  })
})

describe('importing rows', () => {
  async function choose(name: string, content: string): Promise<void> {
    await run('data.import')
    const input = dialog()?.querySelector<HTMLInputElement>('input[type=file]')
    if (!input) throw new Error('The dialog has no field for a file.')
    Object.defineProperty(input, 'files', { value: [new File([content], name)], configurable: true })
    input.dispatchEvent(new Event('change'))
    await expect.poll(() => dialog()?.querySelector('table, .error-card') ?? undefined).toBeDefined()
  }
  const imports = () =>
    api.calls.flatMap(({ procedure, input }) => (procedure === 'keyspace.importRows' ? [input] : []))

  beforeEach(() => {
    api.answers.set('keyspace.importRows', ({ rows }: { rows: ReadonlyArray<{ line: number; cells: unknown[] }> }) =>
      rows.flatMap(({ line, cells }) =>
        cells[0] === 'x'
          ? [{ line, error: { code: 'INVALID_ARGUMENT', message: 'The id is not valid.', details: {} } }]
          : [],
      ),
    )
  })

  it('appends to a table with row numbers only from a free number', async () => {
    screen.unmount()
    const numbered = [column('_row', 'BIGINT', 0), ...columns.slice(1)]
    api.answers.set('tables.detail', () => ({
      ...detail(1),
      table: { ...table(1), rowFormat: 'columns' },
      columns: numbered,
    }))
    await open('/data/1')
    await choose('rows.csv', 'item\nlamp\n')
    expect(button('Import')?.disabled).toBe(true)
    await new DOMWrapper(dialog()?.querySelector('[aria-invalid]')).setValue('5')
    await expect.poll(() => button('Import')?.disabled).toBe(false)
    await pressIn('Import')
    await expect.poll(() => imports().at(-1)).toMatchObject({ isDry: false, rows: [{ cells: [5n, 'lamp', null] }] })
  })

  it('shows the first rows and what is wrong with them, before it writes any', async () => {
    await choose('rows.csv', 'ID,item\n7,\nx,lamp\n8,"",9\n')
    const cells = [...(dialog()?.querySelectorAll('td.mono') ?? [])].map((cell) => cell.textContent?.trim())
    expect(cells).toEqual(['7', 'NULL', 'NULL', 'x', 'lamp', 'NULL'])
    expect(dialog()?.textContent).toContain('2 rows at the beginning of the file cannot be written:')
    expect(dialog()?.textContent).toMatch(
      /Line 3:\s*The id is not valid\..*Line 4:\s*This row has 3 values instead of 2\./s,
    )
    expect(imports()).toMatchObject([{ tableId: 1, isDry: true }])

    expect(dialog()?.textContent).toContain('Columns that are missing in the file become NULL.')
    await pressIn('Import')
    await expect.poll(() => dialog()?.textContent).toContain('1 row written')
    expect(dialog()?.textContent).toContain('2 rows were not written.')
    expect(imports()[1]).toMatchObject({
      isDry: false,
      replaces: false,
      rows: [{ line: 2, cells: ['7', null, null] }, { line: 3 }],
    })
  })

  it.each([false, true])(
    'warns of a cut-off file, and says whether its short row may replace another: %s',
    async (isAllowed) => {
      await choose('rows.csv', 'ID,item\n7,lamp\n8')
      expect(dialog()?.textContent).toContain('line 3, does not end with a line break')
      const checkBox = (name: string) =>
        new DOMWrapper(
          [...(dialog()?.querySelectorAll('label') ?? [])].find(({ textContent }) => textContent?.includes(name))
            ?.control,
        )
      await checkBox('Replace rows').setValue(true)
      await checkBox('Let short rows').setValue(isAllowed)
      await pressIn('Import')
      await expect
        .poll(() => imports()[1])
        .toMatchObject({ replaces: true, replacesWithShortRows: isAllowed, rows: [{ line: 2 }, { isShort: true }] })
    },
  )

  it('shows no note of a file that the user has replaced while it was being read', async () => {
    await run('data.import')
    const input = dialog()?.querySelector('input[type=file]') as HTMLInputElement
    const slow = new File(['{"id": 1, "item": 5}'], 'slow.jsonl')
    let finish = (): void => undefined
    const bytes = await slow.arrayBuffer()
    const read = new Promise<ArrayBuffer>((resolve) => (finish = () => resolve(bytes)))
    vi.spyOn(slow, 'slice').mockReturnValue({ arrayBuffer: () => read } as Blob)
    for (const file of [slow, new File(['{"id": 1, "item": "lamp"}'], 'other.jsonl')]) {
      Object.defineProperty(input, 'files', { value: [file], configurable: true })
      input.dispatchEvent(new Event('change'))
      await flushPromises()
    }
    await expect.poll(() => dialog()?.textContent).toContain('lamp')
    finish()
    await flushPromises()
    expect(dialog()?.textContent).not.toContain('holds text')
  })

  it('sends a long file in batches, and closes its dialog if there is nothing to note', async () => {
    await choose('rows.jsonl', Array.from({ length: 5_050 }, (_, id) => `{"id": ${id}}\n`).join(''))
    await pressIn('Import')
    await expect.poll(dialog).toBeNull()
    expect(notice.value).toMatchObject({ text: '5,050 rows written' })
    expect(
      imports()
        .slice(1)
        .map((input) => (input as { rows: unknown[] }).rows.length),
    ).toEqual([1_000, 1_000, 1_000, 1_000, 1_000, 50])
  })

  /** Starts to import 7,050 rows. Only the first batch is answered. @returns answers the others, and all later ones */
  async function startLongImport(): Promise<() => void> {
    await choose('rows.jsonl', Array.from({ length: 7_050 }, (_, id) => `{"id": ${id}}\n`).join(''))
    let answer = (): void => undefined
    const answered = new Promise<void>((resolve) => (answer = resolve))
    api.answers.set('keyspace.importRows', () => (imports().length === 2 ? [] : answered.then(() => [])))
    await pressIn('Import')
    await expect.poll(() => imports().length).toBe(6)
    return answer
  }
  const sentLines = () =>
    imports()
      .slice(1)
      .flatMap((input) => (input as { rows: Array<{ line: number }> }).rows.map(({ line }) => line))

  it('waits for the batches in flight after Cancel, names the last written line, and continues there', async () => {
    const answer = await startLongImport()
    expect(dialog()?.querySelector('progress')?.getAttribute('aria-label')).toBe('1,000 rows written')
    await pressIn('Cancel')
    expect(dialog()?.textContent).toContain('Waiting for the rows that are being written')
    answer()
    await expect
      .poll(() => dialog()?.textContent)
      .toContain('The import was cancelled. Every row up to line 5000 is written')
    expect(imports()).toHaveLength(6)
    await pressIn('Continue from line 5001')
    await expect.poll(() => notice.value).toMatchObject({ text: '7,050 rows written' })
    expect(sentLines()).toEqual(Array.from({ length: 7_050 }, (_, index) => index + 1))
  })

  it('continues in the background while another table is open, and shows the result in a card', async () => {
    const card = () => document.querySelector('section[aria-label="Import rows into t1"]')
    const answer = await startLongImport()
    await pressIn('Continue in background')
    await api.router.push('/data/2')
    await flushPromises()
    expect(dialog()).toBeNull()
    expect(card()?.textContent).toContain('1,000 rows written')
    answer()
    await expect.poll(() => card()?.querySelector('[role=status]')?.textContent).toBe('7,050 rows written')
    expect(imports()).toMatchObject(imports().map(() => ({ tableId: 1 })))
  })

  it('starts at a given line, and names the lines that may have been written after a failure', async () => {
    await choose('rows.csv', 'id\n1\n2\n3\n')
    const field = dialog()?.querySelector<HTMLInputElement>('.first-line input')
    if (field) field.value = '3'
    field?.dispatchEvent(new Event('input'))
    api.answers.set('keyspace.importRows', () => {
      throw apiError({ code: 'CLIENT_OUTCOME_UNKNOWN', message: 'No answer.', details: {} })
    })
    await pressIn('Import')
    await expect.poll(() => dialog()?.textContent).toContain('Some rows in lines 3 to 4 may have been written.')
    expect(dialog()?.textContent).toContain('Continue the import when the cluster works again.')
    expect(sentLines()).toEqual([3, 4])
    expect(button('Continue from line 3')).toBeDefined()
  })

  it('stops when the screen is gone, because another cluster may be open then', async () => {
    await choose('rows.jsonl', Array.from({ length: 5_050 }, (_, id) => `{"id": ${id}}\n`).join(''))
    api.answers.set('keyspace.importRows', () => {
      screen.unmount()
      return []
    })
    await pressIn('Import')
    await new Promise((resolve) => setTimeout(resolve, 50))
    expect(imports()).toHaveLength(2)
    await open('/data/1')
  })

  it('reads a file again that was corrected after the preview', async () => {
    await choose('rows.csv', 'id\nx\n')
    const input = dialog()?.querySelector<HTMLInputElement>('input[type=file]')
    const cleared = vi.fn()
    if (input) Object.defineProperty(input, 'value', { set: cleared, get: () => 'rows.csv' })
    input?.click()
    // Otherwise, browsers do not report that the same file was chosen.
    expect(cleared).toHaveBeenCalledWith('')
  })

  it('explains a file whose columns are unknown', async () => {
    await choose('rows.csv', '7,lamp\n')
    expect(dialog()?.textContent).toContain('DINGO.t1 has no column 7.')
    expect(button('Import')?.disabled).toBe(true)
  })
})
