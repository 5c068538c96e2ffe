import type { Locator } from 'playwright-core'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { MINIMUM_SIZE } from '#app/electron/window-state'
import { choose, unclickable } from './support/page-checks'
import { goToAddress } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { resizeWindow, startWindow, type WindowProgram } from './support/window-program'

const userData = temporaryDirectory()
let program: Promise<WindowProgram> | undefined

/** Returns the window of this file, with a new page at the address. */
async function windowAt(context: TestContext, address: string): Promise<WindowProgram> {
  const window = await (program ??= startWindow(context, userData.path))
  await window.page.evaluate(goToAddress, address)
  await window.page.reload()
  await window.page.getByRole('heading', { level: 1 }).waitFor()
  return window
}

afterAll(async () => {
  // The test that started it has reported a failed start.
  await program?.then(
    ({ app }) => app.close(),
    () => undefined,
  )
  userData.remove()
})

describe('the window without a title bar', () => {
  it('moves by its title, except while a click there has to close a menu', async (context) => {
    const { page } = await windowAt(context, '/learn')
    expect(await unclickable(page, 'h1')).toEqual(['"Learn" overlaps a drag region.'])
    await page.getByRole('button', { name: 'Settings' }).click()
    await page.getByRole('dialog').waitFor()
    expect(await unclickable(page, 'h1, .side-bar')).toEqual([])
  })

  it.for([MINIMUM_SIZE, { width: 1200, height: 800 }])(
    'lets the pointer reach all of its menus and dialogs at $width × $height',
    async (size, context) => {
      const window = await windowAt(context, '/learn')
      const { page } = window
      await resizeWindow(window, size)
      const overlay = page.locator('[role=menu], [role=dialog]')
      for (const name of [/^Cluster/, /^Settings/, /^Search/, /^Help/, /^New cluster/]) {
        await page.getByRole('button', { name }).first().click()
        await overlay.waitFor()
        expect(await unclickable(page, '[role=menu], [role=dialog]'), name.source).toEqual([])
        await page.keyboard.press('Escape')
        await overlay.waitFor({ state: 'detached' })
      }
    },
  )
})

describe('a right click in the window', () => {
  /** Returns the enabled items of the menu, which is not shown: tests cannot close a native menu. */
  async function menuOf({ app }: WindowProgram, target: Locator): Promise<readonly string[]> {
    const labels = await app.evaluateHandle(({ Menu }) => {
      const shown: string[] = []
      Menu.prototype.popup = function () {
        for (const { label, enabled } of this.items) if (enabled && label !== '') shown.push(label)
      }
      return shown
    })
    await target.click({ button: 'right', position: { x: 20, y: 10 } })
    await expect.poll(() => labels.jsonValue()).not.toEqual([])
    return labels.jsonValue()
  }

  it('offers to edit the text of a field', async (context) => {
    const window = await windowAt(context, '/learn')
    await window.page.getByRole('button', { name: 'Search' }).click()
    const field = window.page.getByRole('combobox')
    await field.fill('people')
    await field.selectText()
    expect(await menuOf(window, field)).toEqual(expect.arrayContaining(['Cut', 'Copy']))
  })

  it('offers only to copy other selected text, in the language of the page', async (context) => {
    const window = await windowAt(context, '/system')
    await choose(window.page, 'light', 'zh-CN')
    const heading = window.page.locator('main h2').first()
    await heading.selectText()
    expect(await menuOf(window, heading)).toEqual(['复制'])
    await choose(window.page, 'light', 'en')
  })
})

it("has no border of the panel under the window's buttons", async (context) => {
  const { page } = await windowAt(context, '/learn')
  if (process.platform === 'darwin') return
  const { x = 0, y, width = 0 } = (await page.locator('.app > .panel').boundingBox()) ?? {}
  expect({ top: y, right: x + width }).toEqual({ top: 0, right: await page.evaluate('innerWidth') })
})

// This test comes last, because the page cannot reach the program afterwards.
it("keeps a banner's button clear of the window's buttons", async (context) => {
  const { app, page } = await windowAt(context, '/learn')
  await app.context().addInitScript("window.fetch = () => Promise.reject(new TypeError('Failed to fetch'))")
  await page.reload()
  await page.locator('.banner').getByRole('button').waitFor()
  expect(await unclickable(page)).toEqual([])
})
