import { expect, it } from 'vitest'
import { apiOfPage } from './support/api-of-page'
import { goToAddress } from './support/page-scripts.js'
import { peopleTable, valueOfRow } from './support/people-table'
import { asWebsiteOnMac } from './support/window-hosts'

it('leaves Option+Left to a text field on macOS, saves with Cmd+Enter, and goes back with Cmd+[', async (context) => {
  const program = await asWebsiteOnMac.start(context, '', [])
  context.onTestFinished(async () => void (await program.end()))
  const { page } = program
  const api = apiOfPage(page)
  const { tableId } = await peopleTable(api)
  await page.evaluate(goToAddress, '/system')
  await page.getByRole('heading', { name: 'About this program' }).waitFor()
  await page.keyboard.press('Meta+[')
  await page.getByRole('heading', { name: 'Learn', exact: true }).waitFor()

  await page.evaluate(goToAddress, '/data')
  await page.getByRole('button', { name: 'Add row' }).click()
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill('steve')
  await page.getByRole('textbox', { name: 'Value' }).fill('two words')
  // A real key would make a browser on another system go back by itself.
  const isLeftToField = await page.evaluate(
    "document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowLeft', altKey: true, bubbles: true, cancelable: true }))",
  )
  expect(isLeftToField).toBe(true)
  await page.keyboard.press('Meta+Enter')
  await expect.poll(() => valueOfRow(api, tableId, 'steve')).toBe('two words')
})
