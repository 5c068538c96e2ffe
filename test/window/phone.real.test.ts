import type { Locator, Page } from 'playwright-core'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { screens, visitScreens } from './support/all-screens'
import { apiOfPage } from './support/api-of-page'
import { brokenRules, followConsole } from './support/page-checks'
import { horizontalOverflow, screenOverflow } from './support/page-scripts.js'
import { peopleTable, valueOfRow } from './support/people-table'
import { onPhone, type RunningProgram } from './support/window-hosts'

const PATIENCE_MS = 30_000

/** Each test continues where the previous one has ended. */
describe('the website on a phone', () => {
  let program: Promise<RunningProgram> | undefined
  let complaints: readonly string[] = []

  async function thePage(context: TestContext): Promise<Page> {
    await onPhone.require(context)
    program ??= onPhone.start(context, '', [])
    const { page } = await program
    return page
  }

  const tapButton = (within: Page | Locator, name: string | RegExp) => within.getByRole('button', { name }).tap()

  afterAll(async () => {
    await (await program)?.end()
  })

  it('a lesson is done by taps, beside its picture', async (context) => {
    const page = await thePage(context)
    page.setDefaultTimeout(PATIENCE_MS)
    complaints = followConsole(page)
    await peopleTable(apiOfPage(page))
    await tapButton(page, 'Start: One write, three copies')
    const lesson = page.getByRole('complementary', { name: 'Explanation' })
    for (const name of ['Continue', 'After two', /^Lose the message to S/, /^Let S\d send it again$/, 'Continue']) {
      await tapButton(lesson, name)
      for (const store of await page.locator('.stage article').all()) {
        const { y = 0, height = 0 } = (await store.boundingBox()) ?? {}
        expect(y + height / 2).toBeLessThan((await lesson.boundingBox())?.y ?? 0)
      }
    }
    await lesson.getByText('A write is done when two of three stores have it on disk.').waitFor()
    await tapButton(lesson, 'Close')
  })

  it('a value is written step by step', async (context) => {
    const page = await thePage(context)
    await tapButton(page, 'Screens')
    await page.getByRole('link', { name: 'Learn' }).tap()
    await tapButton(page, 'Screens')
    await page.getByRole('link', { name: 'Live' }).tap()
    // Until the lesson has deleted its cluster, Live does not show the user's table.
    await page.getByRole('main').getByText('people, keys before g').first().waitFor()
    await tapButton(page.getByRole('main'), 'Write a row, step by step')
    // The list keeps it, also if the headline is soon about something else.
    const isWritten = page.getByText(/^Written in/).first()
    const next = page.getByRole('button', { name: 'Next step', disabled: false })
    await next.tap()
    while ((await isWritten.count()) === 0) {
      await next.or(isWritten).first().waitFor({ state: 'attached' })
      if (await next.isVisible()) await next.tap()
    }
    const api = apiOfPage(page)
    expect(await valueOfRow(api, (await peopleTable(api)).tableId, 'ada')).toBe('blue')
  })

  it('no screen is wider than the phone', { timeout: 240_000 }, async (context) => {
    const page = await thePage(context)
    const problems: Record<string, readonly string[]> = {}
    const ofWebsite = screens.filter(({ name }) => name !== 'connect')
    await visitScreens(page, await peopleTable(apiOfPage(page)), ofWebsite, async (name) => {
      const wide = Math.max(await page.evaluate(horizontalOverflow), await page.evaluate(screenOverflow))
      const found = await brokenRules(page)
      if (wide > 0) found.push(`The screen is ${wide} px too wide.`)
      if (found.length > 0) problems[name] = found
    })
    expect(problems).toEqual({})
    expect(complaints).toEqual([])
  })
})
