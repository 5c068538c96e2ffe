import type { Page } from 'playwright-core'
import { inOpenedPage } from './opened-page'

const ROWS = 1_000
const SCROLLS = 40
const ROUNDS = 3

/** Runs in the page: scrolls a screen at a time, waits until its rows are painted, and returns the mean time in ms. */
const scrollScript = `(async () => {
  const list = document.querySelector('.row-list')
  const painted = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))
  const startMs = performance.now()
  for (let scroll = 1; scroll <= ${SCROLLS}; scroll++) {
    list.scrollTop = 600 * scroll
    do await painted()
    while (list.querySelector('.rest'))
  }
  return (performance.now() - startMs) / ${SCROLLS}
})()`

/** Imports a table, and returns its address. */
async function importTable(page: Page, columnCount: number): Promise<string> {
  const lineOf = (row: number) =>
    Array.from({ length: columnCount }, (_, at) => (row === 0 ? `c${at}` : row + at)).join()
  const buffer = Buffer.from(Array.from({ length: ROWS + 1 }, (_, row) => lineOf(row)).join('\n'))
  await page.evaluate(`location.hash = '/data/new'`)
  await page.getByText('New table from a file').click()
  await page
    .locator('[role=dialog] input[type=file]')
    .setInputFiles({ name: `wide${columnCount}.csv`, mimeType: 'text/csv', buffer })
  await page.getByText('Create table and import').click()
  await page.locator('[role=status]').getByText('1,000 rows written').waitFor()
  return new URL(page.url()).hash.slice(1)
}

/** Compares the time of one scroll on the Data screen for 8 and 501 columns, with and without reading the rows. */
export const measureWideTable = () =>
  inOpenedPage(async ({ page }) => {
    page.setDefaultTimeout(180_000)
    const addresses = { 8: await importTable(page, 8), 501: await importTable(page, 501) }
    const scroll = async () => Math.round(await page.evaluate<number>(scrollScript))
    const report = []
    for (let round = 0; round < ROUNDS; round++)
      for (const [columns, address] of Object.entries(addresses)) {
        await page.evaluate(`location.hash = '${address}'`)
        await page.reload()
        await page.locator('.row-list .row').first().waitFor()
        report.push({ columns, newRowsMs: await scroll(), listedRowsMs: await scroll() })
      }
    return report
  })
