import type { Page } from 'playwright-core'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { formatRun } from '#tools/simulation/cluster/run-file'
import { simulateCluster } from '#tools/simulation/cluster/simulate-cluster'
import { isThorough } from '../support/thorough'
import { lessons } from '../tools/lessons/classroom'
import { apiOfPage } from './support/api-of-page'
import { followConsole } from './support/page-checks'
import { goToAddress } from './support/page-scripts.js'
import { peopleTable } from './support/people-table'
import { until } from './support/until'
import { asWebsite, type RunningProgram } from './support/window-hosts'

/** Of a lesson, because the machine may be busy. */
const PATIENCE_MS = 60_000

/** Those on Stores need RocksDB. */
const offered = lessons.filter(({ picture }) => picture !== 'storage').map(({ lessonId }) => lessonId)
/**
 * Lessons that follow each other. These use what differs on the website: cut links, a fourth store, a second client and the Lab's
 * worker. The website's journey kills a store.
 */
const courses = isThorough
  ? [offered]
  : [['catch-up'], ['split-a-region', 'move-a-replica', 'all-or-nothing', 'two-transfers'], ['confirmed-too-early']]

describe('the website', () => {
  let program: RunningProgram | undefined
  let complaints: readonly string[] = []

  async function thePage(context: TestContext): Promise<Page> {
    await asWebsite.require(context)
    if (program === undefined) {
      program = await asWebsite.start(context, '', [])
      complaints = followConsole(program.page)
    }
    const { page } = program
    page.setDefaultTimeout(PATIENCE_MS)
    return page
  }

  afterAll(async () => {
    await program?.end()
  })

  it('leads through its lessons by pressing what they offer', { timeout: 400_000 }, async (context) => {
    const page = await thePage(context)
    const api = apiOfPage(page)
    await peopleTable(api)
    const listed = await api.lessons.list.query()
    expect(listed.map(({ lessonId }) => lessonId)).toEqual(offered)
    const finished = async () => (await api.system.info.query()).preferences.finishedLessons
    const onward = page.locator('.lesson :is(.answers button, footer button:last-child):enabled').first()
    for (const course of courses) {
      const title = listed.find(({ lessonId }) => lessonId === course[0])?.title.en ?? ''
      await api.lessons.stop.mutate()
      await page.evaluate(goToAddress, '/learn')
      await page.getByRole('button', { name: `Start: ${title}` }).click()
      while (!(await finished()).includes(course.at(-1) ?? '')) {
        await onward.waitFor()
        const { lessonId, error, state } = (await api.lessons.progress.query()) ?? {}
        expect(error, lessonId).toBeUndefined()
        if (lessonId === course.at(-1) && state === 'done') continue
        // Otherwise, it would wait for this button when another one is offered.
        await onward.click({ force: true })
      }
    }
    expect(await finished()).toEqual(courses.flat())
    expect(complaints).toEqual([])
  })

  it('simulates the same runs in the Lab as Node', async (context) => {
    const { lab } = apiOfPage(await thePage(context))
    for (const seed of ['1', '2', '3']) {
      const text = formatRun((await simulateCluster(seed, 1_000)).run)
      // The browser adds its own hashes.
      await lab.open.mutate({ text: text.replace(/ +#[0-9a-f]{16}$/gm, '') })
      await until('the run is recorded', async () => (await lab.get.query()).run?.branches[0]?.state === 'done')
      expect(await lab.text.query()).toBe(text)
    }
  })

  it('shows the same run and event of the Lab to a stranger who gets its address', async (context) => {
    const page = await thePage(context)
    await page.evaluate(goToAddress, '/lab?example=2-split-vote&event=700')
    await page.waitForURL(/run=.*&event=700&see=/)
    const stranger = await page.context().browser()!.newPage({ locale: 'en-GB' })
    // As if another version had counted the events.
    await stranger.goto(page.url().replace('event=700', 'event=650'))
    await stranger.waitForURL(page.url(), { timeout: PATIENCE_MS })
    const header = (tab: Page) => tab.locator('.lab > header').innerText()
    expect(await header(stranger)).toBe(await header(page))
    await stranger.close()
  })
})
