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
/** A window in which the Lab's right column is always open. */
const WIDE = { width: 1440, height: 900 }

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

  /** Waits until the screen has the text, and requires that it shows no error. */
  async function expectShown(page: Page, text: string | RegExp): Promise<void> {
    const shown = async () => (await page.getByRole('main').innerText()).replaceAll(/\s+/g, ' ')
    await expect.poll(shown, { timeout: PATIENCE_MS, message: page.url() }).toMatch(text)
    expect(await page.locator('.error-card, .failure[role=alert]').allInnerTexts(), page.url()).toEqual([])
  }

  it('shows a row or a figure in the views that phone.real.test.ts does not visit', async (context) => {
    const page = await thePage(context)
    const { regionId } = await peopleTable(apiOfPage(page))
    for (const [address, text] of [
      [`/data/all?region=${regionId}`, /people\/alan .* \d+ B\b/],
      [`/regions/${regionId}?view=record`, /state: NORMAL .*epoch: \d-\d/],
      [`/regions/${regionId}?view=positions`, /Applied \d/],
      ['/regions?view=history', /\d\d:\d\d.* (?:elected|created)/],
      ['/stores?store=20001&view=properties', /On disk \d/],
      ['/metrics?view=slow', /\d\d:\d\d:\d\d [\d.]+ ms/],
      ['/workbench?view=calls&node=20001', /S1 is not calling its raw engine|\d+ calls?/],
    ] as const) {
      await page.evaluate(goToAddress, address)
      await expectShown(page, text)
    }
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
    await page.setViewportSize(WIDE)
    await page.evaluate(goToAddress, '/lab?example=2-split-vote&event=700')
    await page.waitForURL(/run=.*&event=700&see=/)
    const stranger = await page.context().browser()!.newPage({ locale: 'en-GB', viewport: WIDE })
    // As if another version had counted the events.
    await stranger.goto(page.url().replace('event=700', 'event=650'))
    await stranger.waitForURL(page.url(), { timeout: PATIENCE_MS })
    const header = (tab: Page) => tab.locator('.lab > header').innerText()
    expect(await header(stranger)).toBe(await header(page))
    await stranger.close()
  })

  it('shows the rows, regions and stores of a run when the user looks inside', async (context) => {
    const page = await thePage(context)
    await page.setViewportSize(WIDE)
    const { lab, lessons: lessonCalls } = apiOfPage(page)
    // A lesson takes the place of the Lab's tools.
    await lessonCalls.stop.mutate()
    const actions = ['@0/3000ms table plants', '@0/6000ms put plants/rose red', '@0/9000ms get plants/rose']
    await lab.open.mutate({ text: ['dingo-lab 1', 'seed 1', 'cluster 1+3', ...actions].join('\n') })
    await until('the run is recorded', async () => (await lab.get.query()).run?.branches[0]?.state === 'done')
    await page.evaluate(goToAddress, '/lab')
    await page.getByRole('slider').press('End')
    await page.getByRole('button', { name: 'Look inside' }).click()
    await page.getByRole('menuitem', { name: 'Data' }).click()
    await expectShown(page, /plants.* rose red/)
    await page.evaluate(goToAddress, '/regions')
    await expectShown(page, /plants.* Epoch \d+-\d+/)
    await page.evaluate(goToAddress, '/stores')
    await expectShown(page, /plants.* NORMAL/)
  })
})
