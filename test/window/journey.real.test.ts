import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { isThorough } from '../support/thorough'
import { apiOfPage } from './support/api-of-page'
import { beginJourney, takeFirstSteps } from './support/journey'
import { peopleTable, putRow, valueOfRow } from './support/people-table'
import { inChromium } from './support/window-hosts'

/** Each test continues where the previous one has ended. */
describe('a first-time user in a browser', () => {
  const journey = beginJourney(inChromium)
  // The window and the website take them, and one-moment.real.test.ts steps and kills stores in a browser.
  if (isThorough) takeFirstSteps(journey)
  const { thePage, theLiveScreen } = journey
  const openScreen = (page: Page, name: string) =>
    page.getByRole('navigation', { name: 'Screens' }).getByRole('link', { name, exact: true }).click()

  async function startLesson(page: Page, title: string): Promise<void> {
    await openScreen(page, 'Learn')
    await page.getByRole('button', { name: `Start: ${title}` }).click()
  }

  it('completes the lesson about three copies', async (context) => {
    const live = await theLiveScreen(context)
    await startLesson(live.page, 'One write, three copies')
    await live.press('Continue')
    await live.answer('After two')
    await live.press(/^Lose the message to S\d$/)
    await live.press(/^Let S\d send it again$/)
    await live.press('Continue')
    await live.aside.getByText('A write is done when two of three stores have it on disk.').waitFor()
    await live.press('Close')
  })

  it('completes the lesson about leaders', async (context) => {
    const live = await theLiveScreen(context)
    await startLesson(live.page, 'Choose a leader')
    await live.press('Continue')
    await live.answer('Yes, two of three can decide')
    await live.press('Let time continue')
    await live.press(/^Restart S\d$/)
    await live.press(/^Kill the new leader, S\d$/)
    await live.press('Continue')
    await live.aside.getByText('A leader needs votes from more than half of all stores').waitFor()
    await live.press('Close')
    await openScreen(live.page, 'Learn')
    await live.page.getByText('2 of 20 done').waitFor()
    const isLesson = async () => (await apiOfPage(live.page).session.get.query()).isLesson
    await expect.poll(isLesson, { timeout: 30_000 }).toBeUndefined()
  })

  it('creates another cluster, and opens the first one again with its data', async (context) => {
    const page = await thePage(context)
    const api = apiOfPage(page)
    const clusters = page.getByRole('button', { name: /^Cluster: / })
    const first = (await api.session.get.query()).workspace?.name ?? ''
    const { tableId } = await peopleTable(api)
    await putRow(api, tableId, 'ada', 'kept')
    await clusters.click()
    await page.getByRole('menuitem', { name: 'New cluster' }).click()
    const dialog = page.getByRole('dialog', { name: 'New cluster' })
    await dialog.getByText('1 store', { exact: true }).click()
    await dialog.getByRole('button', { name: 'Create cluster' }).click()
    await page.getByText('One store keeps your rows.').waitFor()
    await clusters.click()
    await page.getByRole('menuitem', { name: first, exact: true }).click()
    await page.getByText('Three stores keep three copies of every row.').waitFor()
    await page.getByRole('heading', { name: 'Your cluster is running' }).waitFor()
    expect(await valueOfRow(api, tableId, 'ada')).toBe('kept')
    expect(journey.complaints()).toEqual([])
  })

  it('keeps the cluster when the page crashes, and stops it at the end', async (context) => {
    await thePage(context)
    expect(await journey.crashPage('Your cluster is running')).toContain('Short lessons')
    expect(await journey.end()).toBe(0)
  })
})
