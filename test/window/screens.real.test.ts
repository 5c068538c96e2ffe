import type { Page } from 'playwright-core'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { onlyNightly } from '#test/support/thorough'
import { screens, visitScreens } from './support/all-screens'
import { apiOfPage } from './support/api-of-page'
import { brokenRules, choose, followConsole, unclickable } from './support/page-checks'
import { capitalisedTexts, goToAddress, horizontalOverflow, verticalOverflow } from './support/page-scripts.js'
import { peopleTable, type PeopleTable } from './support/people-table'
import { temporaryDirectory } from './support/temporary-directory'
import { asWebsite, windowOrBrowser, type RunningProgram } from './support/window-hosts'

const PATIENCE_MS = 30_000

/** Both themes and both languages, in a usual and in a small window. */
const appearances = [
  { theme: 'dark', language: 'en', width: 1440, height: 900 },
  { theme: 'light', language: 'zh-CN', width: 1000, height: 700 },
] as const

/** phone.real.test.ts visits all screens of the website. */
const differOnWebsite = [
  'learn',
  'regions-log',
  'stores',
  'stores-commands',
  'stores-files',
  'metrics',
  'workbench',
  'about',
  'inspector',
]

const hosts = [
  ...(await windowOrBrowser()).map((host) => ({ host, seen: appearances, visited: screens })),
  ...onlyNightly({
    host: asWebsite,
    seen: appearances.slice(0, 1),
    visited: screens.filter(({ name }) => differOnWebsite.includes(name)),
  }),
]

describe.each(hosts)('every screen ($host.name)', ({ host, seen, visited }) => {
  interface Prepared {
    readonly page: Page
    readonly table: PeopleTable
    readonly complaints: readonly string[]
  }
  const userData = temporaryDirectory()
  let program: RunningProgram | undefined
  let prepared: Promise<Prepared> | undefined

  async function prepare(context: TestContext): Promise<Prepared> {
    program = await host.start(context, userData.path, ['--coordinators', '1', '--base-port', '0'])
    const { page } = program
    page.setDefaultTimeout(PATIENCE_MS)
    const complaints = followConsole(page)
    const api = apiOfPage(page)
    const table = await peopleTable(api)
    // Otherwise it would depend on timing whether Stores shows a file.
    if (host !== asWebsite) await api.inspection.flush.mutate({ nodeId: 20001 })
    return { page, table, complaints }
  }

  async function thePage(context: TestContext): Promise<Prepared> {
    await host.require(context)
    const all = await (prepared ??= prepare(context))
    return all
  }

  afterAll(async () => {
    await program?.end()
    userData.remove()
  })

  it.for(seen)(
    'is accessible, can be clicked, and fits into the window: $theme, $language, $width × $height',
    { timeout: 240_000 },
    async ({ theme, language, ...size }, context) => {
      const { page, table } = await thePage(context)
      await program?.resize(size)
      await choose(page, theme, language)
      const problems: Record<string, readonly string[]> = {}
      await visitScreens(page, table, visited, async (name) => {
        const wide = await page.evaluate(horizontalOverflow)
        const high = await page.evaluate(verticalOverflow)
        const found = [...(await brokenRules(page)), ...(await unclickable(page))]
        if (wide > 0 || high > 0) found.push(`The window scrolls by ${wide} × ${high} px.`)
        // A Chinese sentence can begin with a key, and G is another key than g.
        if (language === 'zh-CN') found.push(...(await page.evaluate(capitalisedTexts)))
        if (found.length > 0) problems[name] = found
      })
      expect(problems).toEqual({})
    },
  )

  it('has accessible dialogs', async (context) => {
    const { page } = await thePage(context)
    await choose(page, 'light', 'en')
    const problems: Record<string, readonly string[]> = {}
    const newCluster = page.getByRole('main').getByRole('button', { name: 'New cluster' })
    for (const [name, open] of [
      ['search', () => page.keyboard.press('ControlOrMeta+K')],
      ['keys', () => page.keyboard.press('?')],
      ['settings', () => page.getByRole('button', { name: 'Settings' }).click()],
      ['new cluster', () => page.evaluate(goToAddress, '/learn').then(() => newCluster.click())],
    ] as const) {
      await page.locator('main').focus()
      await open()
      await page.getByRole('dialog').waitFor()
      const found = [...(await brokenRules(page)), ...(await unclickable(page))]
      if (found.length > 0) problems[name] = found
      await page.keyboard.press('Escape')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }
    expect(problems).toEqual({})
  })

  it('causes no errors in the console', async (context) => {
    const { complaints } = await thePage(context)
    expect(complaints).toEqual([])
  })
})
