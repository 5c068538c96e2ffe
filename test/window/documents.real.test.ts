import { readdirSync } from 'node:fs'
import { join, sep } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { onlyNightly } from '#test/support/thorough'
import { projectDirectory } from '../support/capabilities'
import { expectHelpOpensDocument } from './support/help'
import { expectAccessible, followConsole } from './support/page-checks'
import { goToAddress } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { asWebsite, electron, inChromium, type RunningProgram } from './support/window-hosts'

const addresses = readdirSync(join(projectDirectory, 'docs'), { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.md'))
  .map((name) => `/docs/${name.replaceAll(sep, '/')}`)

const heading = (page: Page, name: string) => page.getByRole('article').getByRole('heading', { name, exact: true })
const scrollTop = (page: Page) => page.evaluate<number>('document.querySelector(".document").parentElement.scrollTop')

/** Waits until a heading is right below the title row. */
const expectAtTop = (page: Page, name: string) =>
  expect.poll(async () => Math.abs(((await heading(page, name).boundingBox())?.y ?? 0) - 80)).toBeLessThan(40)

describe.each([electron, asWebsite, ...onlyNightly(inChromium)])('the documents ($name)', (host) => {
  const userData = temporaryDirectory()
  let program: RunningProgram | undefined

  async function pageAt(context: TestContext, address: string): Promise<Page> {
    await host.require(context)
    program ??= await host.start(context, userData.path, ['--coordinators', '1', '--base-port', '0'])
    const { page } = program
    await page.getByRole('heading', { level: 1 }).waitFor()
    await page.evaluate(goToAddress, address)
    return page
  }

  afterAll(async () => {
    await program?.end()
    userData.remove()
  })

  it('open from Help, and scroll with the keyboard', async (context) => {
    const page = await pageAt(context, '/learn')
    await expectHelpOpensDocument(page)
    await expectAccessible(page)
    await page.keyboard.press('PageDown')
    await expect.poll(() => scrollTop(page)).toBeGreaterThan(0)
  })

  it('show a linked section, even when its link is clicked again', async (context) => {
    const page = await pageAt(context, '/docs/reference/commands.md#shared-options')
    await expectAtTop(page, 'Shared options')
    await heading(page, 'engine test').scrollIntoViewIfNeeded()
    // In a small window, the list of sections is closed.
    const opener = page.getByRole('button', { name: 'On this page' })
    if (await opener.isVisible()) await opener.click()
    await page.getByRole('complementary').getByRole('link', { name: 'Shared options' }).click()
    await expectAtTop(page, 'Shared options')
  })

  it('show the linked section of a page that opens while another one is still scrolling', async (context) => {
    const section = '/docs/reference/commands.md#shared-options'
    const page = await pageAt(context, section)
    await expectAtTop(page, 'Shared options')
    await page.evaluate(goToAddress, '/docs/use/learn.md')
    await expectAtTop(page, 'Learn how a store works')
    await page.keyboard.press('PageDown')
    await expect.poll(() => scrollTop(page), { interval: 1 }).toBeGreaterThan(0)
    await page.evaluate(goToAddress, section)
    await expectAtTop(page, 'Shared options')
  })

  it('return to the place of the link with Back', async (context) => {
    const page = await pageAt(context, '/docs/README.md')
    const link = page.getByRole('link', { name: 'the measurements' })
    await link.hover()
    const before = await scrollTop(page)
    expect(before).toBeGreaterThan(0)
    await link.click()
    await heading(page, 'Measurements').waitFor()
    expect(await scrollTop(page)).toBe(0)
    await page.getByRole('button', { name: 'Back' }).click()
    await expect.poll(() => scrollTop(page)).toBe(before)
  })

  it('show the index instead of a page that does not exist', async (context) => {
    const page = await pageAt(context, '/docs/guide/04-raft.md')
    await page.getByRole('figure').first().waitFor()
    await page.evaluate(goToAddress, '/docs/missing.md')
    await expectAtTop(page, 'The manual')
  })

  it('all open without an error, and link only to pages and sections that exist', async (context) => {
    const page = await pageAt(context, '/system')
    const complaints = followConsole(page)
    const valuesOf = (selector: string, property: string) =>
      page.evaluate<string[]>(`[...document.querySelectorAll('.document ${selector}')].map((each) => each.${property})`)
    const targets = new Set(addresses)
    const links: string[] = []
    await page.locator('.document').waitFor({ state: 'detached' })
    for (const address of addresses) {
      const before = await valuesOf('[id]', 'id')
      await page.evaluate(goToAddress, address)
      await expect.poll(() => valuesOf('[id]', 'id'), { interval: 20 }).not.toEqual(before)
      for (const id of await valuesOf('[id]', 'id')) targets.add(address + id.replace('section-', '#'))
      links.push(...(await valuesOf('a:not([target])', 'hash.slice(1)')))
    }
    expect(links.length).toBeGreaterThan(addresses.length)
    expect(links.filter((link) => !targets.has(decodeURI(link)))).toEqual([])
    expect(complaints).toEqual([])
  })
})
