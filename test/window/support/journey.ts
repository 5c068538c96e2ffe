import type { Page } from 'playwright-core'
import { afterAll, expect, it, type TestContext } from 'vitest'
import { apiOfPage } from './api-of-page'
import { LiveScreen } from './live-screen'
import { followConsole } from './page-checks'
import { peopleTable } from './people-table'
import { temporaryDirectory } from './temporary-directory'
import type { RunningProgram, WindowHost } from './window-hosts'

/** Generous, because other tests may load the machine. */
const PATIENCE_MS = 30_000

/** For tests that continue a journey. */
export interface Journey {
  /** The first call starts the program. */
  thePage(context: TestContext): Promise<Page>
  theLiveScreen(context: TestContext): Promise<LiveScreen>
  /** See {@link RunningProgram.crashPage}. */
  crashPage(words: string): Promise<string | undefined>
  /** @returns the exit code; undefined if the program does not run */
  end(): Promise<number | null | undefined>
  /** Errors in the console of the page. */
  complaints(): readonly string[]
}

/** Adds a test of the first start. Each further test continues where the previous one has ended. */
export function beginJourney(host: WindowHost): Journey {
  const userData = temporaryDirectory()
  let program: RunningProgram | undefined
  let complaints: readonly string[] = []

  async function thePage(context: TestContext): Promise<Page> {
    await host.require(context)
    if (program === undefined) {
      program = await host.start(context, userData.path, ['--base-port', '0'])
      complaints = followConsole(program.page)
    }
    const { page } = program
    page.setDefaultTimeout(PATIENCE_MS)
    return page
  }
  const theLiveScreen = async (context: TestContext) => new LiveScreen(await thePage(context))
  const end = () => {
    const ended = program?.end()
    program = undefined
    return Promise.resolve(ended)
  }

  afterAll(async () => {
    await end()
    userData.remove()
  })

  it('starts a cluster with a table by itself', async (context) => {
    const page = await thePage(context)
    await page.getByRole('heading', { name: 'Your cluster is running' }).waitFor()
    await peopleTable(apiOfPage(page))
    await page.getByText('All stores running').waitFor()
  })

  return {
    thePage,
    theLiveScreen,
    crashPage: (words) => Promise.resolve(program?.crashPage(words)),
    end,
    complaints: () => complaints,
  }
}

/** Adds tests of what a new user does first: write a row step by step, kill the leader, repair. */
export function takeFirstSteps({ thePage, theLiveScreen }: Journey): void {
  it('writes a row step by step, from the search for the leader to the answer', async (context) => {
    const live = await theLiveScreen(context)
    await live.page.getByRole('button', { name: 'Write a row, step by step' }).click()
    await live.headlineSays(/looks up who leads/)
    await live.page.getByText('Time is paused on all nodes').waitFor()
    const headlines = await live.stepUntil(/^Written in/)
    expect(headlines.join('\n')).toMatch(
      /checks the region[^]*adds the write to its log[^]*sends the entry to S\d and S\d[^]*confirms[^]*commits[^]*You get your answer/,
    )
    await live.page.getByText('Time is paused on all nodes').waitFor({ state: 'detached' })
  })

  it('shows the row on three stores', async (context) => {
    const { page } = await theLiveScreen(context)
    await expect.poll(() => page.getByRole('listitem', { name: /ada = blue, committed$/ }).count()).toBe(3)
  })

  it('shows the stages of the write, and the key in its bytes', async (context) => {
    const page = await thePage(context)
    await page.getByText('Stages', { exact: true }).click()
    await page
      .getByRole('treeitem', { name: /Checks the request/ })
      .first()
      .click()
    await page.getByRole('tab', { name: 'Data' }).click()
    const variables = page.getByRole('region', { name: 'Data of the stage' })
    await variables.getByText('contains the key').first().waitFor()
    await page.getByRole('tab', { name: 'Code' }).click()
    await page.locator('.code-panel [aria-current] code').waitFor()
    const column = page.getByRole('complementary', { name: 'Explanation' })
    const [whole, code] = await Promise.all([column.boundingBox(), column.locator('.code-panel').boundingBox()])
    expect(code?.height).toBeGreaterThan((whole?.height ?? Infinity) / 2)
    await page.getByRole('tab', { name: 'Why' }).click()
    await page.getByRole('treeitem', { selected: true }).click()
    await page.getByText('Cluster', { exact: true }).first().click()
  })

  it('kills the leader, and shows the next one', async (context) => {
    const live = await theLiveScreen(context)
    const killed = await live.killLeader()
    await live.page.getByRole('article').filter({ hasText: 'Killed' }).getByText(killed, { exact: true }).waitFor()
    await live.headlineSays(/^S\d leads/)
    expect(await live.headline.innerText()).not.toContain(`${killed} leads`)
  })

  it('shows the votes of that election again', async (context) => {
    const live = await theLiveScreen(context)
    const earlierHeadline = async () => {
      await live.page.getByRole('button', { name: 'Back', exact: true }).click()
      return await live.headline.innerText()
    }
    await expect.poll(earlierHeadline, { timeout: PATIENCE_MS }).toMatch(/^S\d votes for S\d/)
    await live.page.getByRole('button', { name: 'Return to now' }).click()
  })

  it('repairs everything', async (context) => {
    const live = await theLiveScreen(context)
    await live.page.getByRole('button', { name: 'Repair everything' }).click()
    await live.headlineSays(/^S\d leads\. All stores are up to date\.$/)
  })
}
