import { readFileSync } from 'node:fs'
import type { Browser, BrowserContext, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, it, type TestContext } from 'vitest'
import { serveWebsite } from '#app/launcher/serve-website.mjs'
import { damageKeptData, dropFile, goToAddress, pretendLanguage } from './support/page-scripts.js'
import { launchChromium, websiteTabs } from './support/window-hosts'

let browser: Promise<Browser> | undefined
let server: Awaited<ReturnType<typeof serveWebsite>>
let tabs: BrowserContext | undefined

beforeAll(async () => {
  server = await serveWebsite()
})
afterEach(() => tabs?.close())
afterAll(async () => {
  await (await browser)?.close()
  await server.close()
})

/** An empty tab, in a browser that has never seen the website. */
async function newVisitor(context: TestContext): Promise<Page> {
  browser ??= launchChromium(context)
  tabs = await websiteTabs(await browser, { viewport: { width: 1180, height: 756 } })
  return await tabs.newPage()
}

async function visit(page: Page): Promise<Page> {
  await page.goto(server.address)
  await page.getByRole('heading', { name: 'Your cluster is running' }).waitFor()
  return page
}

async function addRow(page: Page, key: string): Promise<void> {
  await page.evaluate(goToAddress, '/data')
  await page.getByRole('button', { name: 'Add row' }).click()
  await page.getByRole('textbox', { name: 'Key', exact: true }).fill(key)
  const value = page.getByRole('textbox', { name: 'Value' })
  await value.fill('kept')
  await value.press('Control+Enter')
  // The list shows the row before it is saved.
  await page.getByRole('row', { name: key }).locator('.cell:not([aria-busy])', { hasText: 'kept' }).waitFor()
}

it('keeps rows, and says why a cluster is temporary: in a second tab, and until damaged data is deleted', async (context) => {
  const page = await visit(await newVisitor(context))
  await addRow(page, 'zoe')
  // This start saves everything from before against a power loss, so later damage is no interrupted write.
  await page.reload()
  await page.getByRole('main').getByText('zoe').first().waitFor()

  const second = await visit(await page.context().newPage())
  await second.getByText('Another tab uses the data that this browser keeps for the page.').waitFor()
  await second.close()

  // A file of the same site that is no program.
  await page.goto(new URL('icon.svg', page.url()).href)
  await expect
    .poll(() =>
      page.evaluate(damageKeptData).then(
        () => true,
        () => false,
      ),
    )
    .toBe(true)
  await page.goto(new URL('.', page.url()).href)
  await page.getByText('Your cluster cannot be read.').waitFor()
  await page.getByRole('button', { name: 'Delete the old data' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click()
  await page.getByText('The cluster runs in this browser tab').waitFor()
})

it('loads the page again if the browser has an old one, whose files are gone', async (context) => {
  const page = await newVisitor(context)
  let visits = 0
  page.on('request', (request) => {
    if (request.isNavigationRequest()) visits++
  })
  await page.route(/open-page/, (route) => (visits < 2 ? route.abort() : route.continue()))
  await visit(page)
  expect(visits).toBe(2)
})

it('stays in English if the browser cannot load the other texts', async (context) => {
  const page = await newVisitor(context)
  await page.route(/zh-cn/, (route) => route.abort())
  await page.addInitScript(pretendLanguage, 'zh-CN')
  await Promise.all([visit(page), page.getByText('Reload the page, but only when you are online.').waitFor()])
})

it('saves a cluster to a file, and shows one that is dropped on the page', async (context) => {
  const page = await visit(await newVisitor(context))
  await page.getByRole('button', { name: /^Cluster: / }).click()
  await page.getByRole('menuitem', { name: 'Save cluster to a file' }).click()
  const download = page.waitForEvent('download')
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click()
  const file = readFileSync(await (await download).path())
  await page.evaluate(dropFile, { name: 'theirs.dingo-cluster', base64: file.toString('base64') })
  await page.getByRole('button', { name: /^Cluster: .*saved/i }).waitFor()
  expect(await page.getByRole('main').innerText()).toContain('my-first-cluster')
  await page.evaluate(goToAddress, '/regions?view=table')
  await page
    .getByRole('row', { name: /people.* NORMAL/ })
    .first()
    .waitFor()
})
