import { gzipSync } from 'node:zlib'
import type { Locator, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { apiOfPage } from './support/api-of-page'
import { expectAccessible, followConsole } from './support/page-checks'
import { goToAddress } from './support/page-scripts.js'
import { peopleTable } from './support/people-table'
import { temporaryDirectory } from './support/temporary-directory'
import { resizeWindow, startWindow } from './support/window-program'

const CLUSTER = ['--base-port', '0', '--coordinators', '1', '--stores', '1']
const orders = `# Orders, by hand
id,name,price,seen,note
1,张三,12.50,2024-01-31T12:30:00.123Z,please leave the parcel at the door
2,李四,9.99
`

const overflowOf = (element: { scrollWidth: number; clientWidth: number }) => element.scrollWidth - element.clientWidth

async function tabTo(page: Page, target: Locator): Promise<void> {
  await target.waitFor()
  const focused = target.and(page.locator(':focus'))
  for (let presses = 0; presses < 80 && (await focused.count()) === 0; presses++) await page.keyboard.press('Tab')
  expect(await focused.count()).toBe(1)
}

async function press(page: Page, ...keys: readonly string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key)
}

async function importByKeyboard(page: Page): Promise<void> {
  const chooser = page.waitForEvent('filechooser')
  await press(page, 'ControlOrMeta+K')
  await page.locator('[role=dialog] input:focus').waitFor()
  await page.keyboard.type('New table from a file')
  await page.getByRole('option', { name: /^New table from a file/, selected: true }).waitFor()
  await press(page, 'Enter')
  await page.getByRole('dialog', { name: 'New table from a file' }).locator(':focus').waitFor()
  await tabTo(page, page.getByRole('button', { name: 'Choose a file' }))
  await press(page, 'Enter')
  await (await chooser).setFiles({ name: 'orders.csv.gz', mimeType: 'application/gzip', buffer: gzipSync(orders) })
  await page.getByText('Line 1 is skipped').waitFor()
  await tabTo(page, page.getByRole('button', { name: 'Create table and import' }))
  await press(page, 'Enter')
  await page.getByRole('status').getByText('2 rows written').waitFor()
  await page.locator('.row-list').getByText('张三').waitFor()
  await press(page, 'Escape')
}

it(
  'imports a file and changes three cells by keyboard, follows the pointer, and keeps widths after a restart',
  { timeout: 180_000 },
  async (context) => {
    const userData = temporaryDirectory()
    let program = await startWindow(context, userData.path, CLUSTER)
    context.onTestFinished(async () => {
      await program.app.close()
      userData.remove()
    })
    const { page } = program
    const complaints = followConsole(page)
    const cell = (name: string) => program.page.getByRole('gridcell', { name })
    const widthOf = async (name: string) => (await cell(name).boundingBox())?.width ?? 0
    await resizeWindow(program, { width: 1300, height: 700 })
    await peopleTable(apiOfPage(page))
    await page.evaluate(goToAddress, '/data')
    await cell('alan').first().waitFor()
    await expect.poll(() => page.locator('.row-list').evaluate(overflowOf)).toBe(0)

    await importByKeyboard(page)
    await page.locator('.key-catcher:focus').waitFor()
    // Like a fast typist, this never waits for a cell to be saved.
    await press(page, 'ArrowRight', 'Enter', ...'Ann', 'Tab', ...'7.25', 'Enter')
    await press(page, 'ArrowLeft', ...'Ben', 'Enter')
    await page.getByRole('row', { name: /Ben.*9\.99.*NULL/ }).waitFor()
    await page.getByRole('row', { name: /Ann.*7\.25/ }).waitFor()
    await page.locator('.key-catcher:focus').waitFor()

    expect(await widthOf('Ann')).toBeLessThan(90)
    expect(await cell(':00.123').evaluate(overflowOf)).toBe(0)
    await cell('Ann').dragTo(cell('9.99'))
    await page.getByText('2 rows selected').waitFor()
    await press(page, 'ControlOrMeta+c')
    await expect
      .poll(() => program.app.evaluate(({ clipboard }) => clipboard.readText()))
      .toMatch(/^Ann\t7.25\r?\nBen\t9.99$/)

    await cell('Ann').click()
    await program.app.evaluate(({ clipboard }) => clipboard.writeText('Al\t7.25\r\nBo\t9.99\r\n'))
    await press(page, 'ControlOrMeta+v')
    await page.getByRole('row', { name: /Bo 9\.99/ }).waitFor()
    await press(page, 'ControlOrMeta+z')
    await page.getByText('Restored 2 rows.').waitFor()

    // An open editor takes a copied cell without its quotes, but keeps the quotes of other text.
    await cell('Ann').dblclick()
    const editor = page.locator('.cell-editor textarea:focus')
    for (const [copied, value] of [
      ['"a\tb"', 'a\tb'],
      ['"c"', 'a\tb"c"'],
      ['d\r\n', 'a\tb"c"d'],
    ] as const) {
      await editor.waitFor()
      await program.app.evaluate(({ clipboard }, text) => clipboard.writeText(text), copied)
      await press(page, 'ControlOrMeta+v')
      await expect.poll(() => editor.inputValue()).toBe(value)
    }
    // Up moves the caret in a value that wraps.
    await editor.fill('wraps '.repeat(40))
    await press(page, 'ArrowUp')
    await press(page, 'X')
    expect(await editor.inputValue()).toMatch(/X.*wraps/)
    await press(page, 'Escape')
    // Down leaves a value that fits.
    await press(page, 'Enter')
    await editor.waitFor()
    await press(page, 'ArrowDown')
    await page.getByRole('heading', { name: 'id = 2' }).waitFor()

    await cell('Ben').click()
    await page.getByRole('heading', { name: 'id = 2' }).waitFor()
    const inputMethod = await page.context().newCDPSession(page)
    // On macOS, the first key of a composition has its letter, which is also the shortcut for a new row.
    await inputMethod.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', key: 'n', windowsVirtualKeyCode: 229 })
    await inputMethod.send('Input.imeSetComposition', { text: 'ni', selectionStart: 2, selectionEnd: 2 })
    await inputMethod.send('Input.insertText', { text: '倪' })
    await page.locator('.cell-editor textarea:focus').waitFor()
    await press(page, 'Enter')
    await page.getByRole('row', { name: /^2 倪 9\.99/ }).waitFor()

    // The slow disk makes the keys after Tab arrive while the first cell is saved.
    await apiOfPage(page).nodes.slowDisk.mutate({ nodeId: 20_001, delayMs: 300 })
    await cell('7.25').dblclick()
    await page.locator('.cell-editor textarea:focus').waitFor()
    await press(page, '8', 'Shift+Tab', 'End', 'a', 'b', 'ArrowLeft', 'Delete', 'Enter')
    await page.getByRole('row', { name: /Anna 8\.00/ }).waitFor()
    await apiOfPage(page).nodes.repairAll.mutate()

    // A click during a slow save must not redirect the values that were typed before it.
    await apiOfPage(page).nodes.slowDisk.mutate({ nodeId: 20_001, delayMs: 300 })
    await cell('8.00').click()
    await press(page, '5', 'Enter', '6', 'Enter')
    await cell('Anna').click()
    await page.locator('.cell[aria-busy]').first().waitFor({ state: 'detached' })
    await page.getByRole('row', { name: /Anna 5\.00/ }).waitFor()
    await page.getByRole('row', { name: /倪 6\.00/ }).waitFor()
    await apiOfPage(page).nodes.repairAll.mutate()

    // The details open over this cell between the two clicks.
    await page.getByRole('complementary', { name: 'Row details' }).getByRole('button', { name: 'Close' }).click()
    await cell('parcel').dblclick()
    await page.getByRole('textbox', { name: 'note of the row 1' }).fill('已送达')
    await expectAccessible(page)
    await page.getByRole('gridcell', { name: '2', exact: true }).click()
    await cell('已送达').waitFor()

    const fittedPx = await widthOf('Ann')
    await cell('Ann').click()
    await page.getByRole('columnheader', { name: 'name' }).locator('.edge').dragTo(cell('6.00'))
    const chosenPx = await widthOf('Ann')
    expect(chosenPx).toBeGreaterThan(fittedPx + 20)
    await expect.poll(async () => (await apiOfPage(page).system.info.query()).preferences.columnWidths).toHaveLength(1)
    expect(complaints).toEqual([])
    const address = new URL(page.url()).hash.slice(1)
    await program.app.close()
    program = await startWindow(context, userData.path, CLUSTER)
    await program.page.evaluate(goToAddress, address)
    expect(await widthOf('Ann')).toBe(chosenPx)
    await program.page.getByRole('columnheader', { name: 'name' }).locator('.edge').dblclick()
    expect(await widthOf('Ann')).toBe(fittedPx)
  },
)
