import { expect, it } from 'vitest'
import { apiOfPage } from './support/api-of-page'
import { expectAccessible, followConsole } from './support/page-checks'
import { goToAddress } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { inChromium } from './support/window-hosts'

const towns =
  'Towns;of;the;world;2024\ncountry;town;zip;founded;height\nCH;Zürich;08001;2012/01/31;408\nCH;Bern;3000;1191/05/01;NA\nPE;Cusco;08000;1534/03/23;3399\n'

it(
  'creates a table from a file, after the user has seen and changed its plan',
  { timeout: 120_000 },
  async (context) => {
    await inChromium.require(context)
    const userData = temporaryDirectory()
    context.onTestFinished(() => userData.remove())
    const program = await inChromium.start(context, userData.path, ['--coordinators', '1', '--base-port', '0'])
    context.onTestFinished(async () => void (await program.end()))
    const { page } = program
    page.setDefaultTimeout(30_000)
    const complaints = followConsole(page)
    await expect
      .poll(async () => (await apiOfPage(page).session.get.query()).phase, { timeout: 60_000 })
      .toBe('running')
    await page.evaluate(goToAddress, '/data/new')
    await page.getByRole('button', { name: 'New table from a file' }).click()
    const dialog = page.getByRole('dialog')
    const create = dialog.getByRole('button', { name: 'Create table and import' })
    const see = (words: string) => dialog.getByText(words).first().waitFor()

    const dataTransfer = await page.evaluateHandle(
      "{ const dragged = new DataTransfer(); dragged.items.add(new File(['a,b\\n1,2'], 'one.csv')); dragged }",
    )
    await dialog.getByRole('button', { name: 'Choose a file' }).dispatchEvent('drop', { dataTransfer })
    await see('1 row will be imported.')
    expect(await page.getByText('one.csv is neither').count()).toBe(0)

    const labels = Buffer.from('ham\tsee you\nspam\twin now\nham\tok then\n')
    await dialog
      .locator('input[type=file]')
      .setInputFiles({ name: 'labels.tsv', mimeType: 'text/plain', buffer: labels })
    await see('may be the header or a row')
    expect(await dialog.getByRole('radio', { name: 'Line 1' }).isChecked()).toBe(false)

    const strayQuotes = Buffer.from('id\titem\n1\t"big one\n2\tsmall\n3\t12"\n')
    await dialog
      .locator('input[type=file]')
      .setInputFiles({ name: 'items.tsv', mimeType: 'text/plain', buffer: strayQuotes })
    await see('Lines 2 to 4 may be one row or several')
    expect(await create.isDisabled()).toBe(true)
    await dialog.getByLabel('Quotes').selectOption('no')
    await see('3 rows will be imported.')
    await see('Line 1 is the header.')

    await dialog
      .locator('input[type=file]')
      .setInputFiles({ name: 'my towns.csv', mimeType: 'text/csv', buffer: Buffer.from(towns, 'latin1') })
    await see('Line 3: This row is not UTF-8 text.')
    expect(await create.isDisabled()).toBe(true)
    await dialog.getByLabel('Encoding').selectOption('Windows-1252')
    await dialog.getByLabel('Type of Towns').waitFor()
    await dialog.getByRole('radiogroup').getByRole('cell', { name: 'founded' }).click()
    await expect.poll(() => dialog.getByRole('radio', { name: 'Line 2' }).isChecked()).toBe(true)
    await see('would be INTEGER if NA meant NULL')
    await dialog.getByLabel('Word for NULL').fill('NA')
    await expect.poll(() => dialog.getByLabel('Type of height').inputValue(), { timeout: 30_000 }).toBe('INTEGER')
    expect(await dialog.getByLabel('_row is part of the key').isChecked()).toBe(true)

    await dialog.getByLabel('country is part of the key').check()
    await see('An earlier row of the file has the same key.')
    await expectAccessible(page)
    await dialog.getByLabel('town is part of the key').check()
    await see('3 rows will be imported.')
    const schemas = await apiOfPage(page).tables.tree.query()
    expect(schemas.flatMap(({ tables }) => tables.map(({ name }) => name))).not.toContain('MY_TOWNS')

    await create.click()
    // The note about the skipped line keeps the dialog open.
    await dialog.getByRole('status').getByText('3 rows written').waitFor()
    await see('Import rows into MY_TOWNS')
    await dialog.getByRole('button', { name: 'Close' }).last().click()
    await page.getByRole('row', { name: /Zürich.*08001.*2012-01-31.*408/ }).waitFor()
    await page.getByRole('row', { name: /Bern.*NULL/ }).waitFor()
    expect(complaints).toEqual([])
  },
)
