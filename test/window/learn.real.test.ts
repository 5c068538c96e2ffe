import { afterAll, expect, it, type TestContext } from 'vitest'
import { apiOfPage } from './support/api-of-page'
import { expectAccessible } from './support/page-checks'
import { goToAddress } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { until } from './support/until'
import { resizeWindow, startWindow, type WindowProgram } from './support/window-program'

const userData = temporaryDirectory()
let program: WindowProgram | undefined
afterAll(async () => {
  await program?.app.close()
  userData.remove()
})

async function smallWindowAt(context: TestContext, address: string) {
  program ??= await startWindow(context, userData.path, ['--base-port', '0'])
  await resizeWindow(program, { width: 1100, height: 700 })
  const { page } = program
  await page.evaluate(goToAddress, address)
  const api = apiOfPage(page)
  return {
    page,
    api,
    button: (name: string | RegExp) => page.getByRole('button', { name }),
    reaches: (number: number) => page.locator('[aria-busy=false]', { hasText: `Statement ${number} of` }).waitFor(),
    tableNames: async () => [...new Set((await api.inspection.overview.query()).tiles.map((tile) => tile.tableName))],
  }
}

it('names DingoDB on the first screen, has one main button, and finds the design document', async (context) => {
  const { page, button } = await smallWindowAt(context, '/learn')
  await button('Start: Inside a store').click({ trial: true })
  expect(await page.locator('main .primary').allInnerTexts()).toEqual(['Write a row, step by step'])
  await page.getByRole('heading', { name: /DingoDB/ }).waitFor()
  await button('Search').click()
  await page.getByRole('combobox').fill('design')
  await page.getByRole('option', { name: /design document/ }).click()
  await button('Code: statement 17').click()
  await page.locator('.code-lines [aria-current]', { hasText: 'settle(regionId' }).waitFor()
  await page.keyboard.press('Escape')
})

/** The text of the element that each statement points at. Statement 10 shows its code. */
const pointedTexts = [
  /RaftKvEngine.*RocksEngine.*MemEngine/s,
  /Storage/,
  /RaftKvEngine/,
  /RocksEngine/,
  /MemEngine/,
  /RawRocksEngine/,
  /before m.*from m/s,
  /RaftNodeManager/,
  /before g.*from m/s,
  /function decodeCommand/,
  /Write ada/,
  /Read ada/,
  /each store.*coordinators/s,
  /Create the Raft peer/,
  /range valid/,
  /Close the Raft node/,
  /of 3/,
  /^StoreServerMeta/,
  /^StoreRegionMeta/,
  /^META_REGION_\d+/,
  /Record epoch 1.*Record epoch 0/s,
  /StoreMetaManager/,
]

it('shows all 22 statements with Enter alone, and leaves neither a table nor a pause', async (context) => {
  const { page, api, button, reaches, tableNames } = await smallWindowAt(context, '/learn?view=design')
  await button('Start with the goal').click()
  for (const [index, hasText] of pointedTexts.entries()) {
    await reaches(index + 1)
    const pointed = page.locator('[data-pointed], .code-lines', { hasText })
    await until(`statement ${index + 1} is in view`, async () => {
      const { y = -1, height = 0 } = (await pointed.boundingBox()) ?? {}
      return y >= 0 && y + height <= ((await page.locator('.tour-bar').boundingBox())?.y ?? 0)
    })
    if (index === 0) await expectAccessible(page)
    await page.keyboard.press('Enter')
  }
  await page.getByText('22 of 22 seen').waitFor()
  expect(await page.getByRole('link', { name: 'Data' }).getAttribute('href')).toBe('#/data')
  await until('only the example table is left', async () => (await tableNames()).join() === 'people')
  expect((await api.tracing.state.query()).pauses).toEqual([])
})

it('cleans up after a user who reloads and then hurries through the flows', async (context) => {
  const { page, api, button, reaches, tableNames } = await smallWindowAt(context, '/learn?view=design')
  await button('Show me: statement 14').click()
  await reaches(14)
  await page.reload()
  await button('Next statement').click({ clickCount: 4 })
  await reaches(18)
  await until('only the example table is left', async () => (await tableNames()).join() === 'people')
  expect((await api.tracing.state.query()).pauses).toEqual([])
})

it("keeps the tour's table if the user has written to it", async (context) => {
  const { page, api, button, reaches } = await smallWindowAt(context, '/learn?view=design')
  await button('Show me: statement 14').click()
  await reaches(14)
  await button('Finish').click()
  await page.getByRole('heading', { name: /^Created tour/ }).waitFor()
  const tableId = Math.max(...(await api.tables.jobs.query()).map((job) => job.tableId ?? 0))
  const key = { kind: 'table', tableId, text: 'mine' } as const
  await api.keyspace.put.mutate({ key, value: Uint8Array.of(7) })
  await button('Previous statement').click()
  await reaches(13)
  expect((await api.keyspace.value.query({ key })).value?.[0]).toBe(7)
})

it('takes lesson 3 with the keyboard alone, and shows all its stores in a small window', async (context) => {
  const { page, api, button } = await smallWindowAt(context, '/learn')
  await button('Start: A table is born').click()
  const focused = page.locator('.lesson button:focus:enabled')
  let cardCount = 0
  for (let presses = 0; (await focused.innerText()) !== 'Next lesson'; presses++) {
    const { step, question } = (await api.lessons.progress.query()) ?? {}
    for (const card of await page.locator('.table-job article').all()) {
      const { y = 0, height = 0 } = (await card.boundingBox()) ?? {}
      expect(y + height, `the bottom of a store in step ${step}`).toBeLessThanOrEqual(700)
      cardCount += 1
    }
    await page.keyboard.press(question === undefined && presses % 3 < 2 ? 'F10' : 'Enter')
    await until('the lesson advances', async () => {
      const progress = await api.lessons.progress.query()
      return progress?.state === 'done' || (progress?.step !== step && progress?.state === 'waiting')
    })
  }
  expect(cardCount).toBeGreaterThan(0)
})

it("shows the user's cluster again when the user leaves a lesson for the tour", async (context) => {
  const { page, button, reaches, tableNames } = await smallWindowAt(context, '/learn')
  // The lesson of the test before ends now, and the button is disabled while its cluster closes.
  await page.getByRole('heading', { name: 'Your cluster is running' }).waitFor()
  await button(/^Cluster: Lesson cluster/).waitFor({ state: 'hidden' })
  await button('Start: Inside a store').click()
  await button('Continue to Storage').waitFor()
  await button(/^Cluster: Lesson cluster/).waitFor()
  await page.locator('[data-part][aria-current=step]', { hasText: 'StoreService' }).waitFor()
  expect(await tableNames()).toEqual(['lesson'])
  await page.evaluate(goToAddress, '/learn?view=design')
  await button('Show me: statement 9').click()
  await reaches(9)
  await page.locator('[data-pointed]', { hasText: 'before g' }).waitFor()
  expect(await tableNames()).not.toContain('lesson')
})

it('refuses a change that was meant for a lesson which has ended meanwhile', async (context) => {
  const { page, api, button } = await smallWindowAt(context, '/learn')
  await button('Start: One write, three copies').click()
  await page.locator('.lesson .advance:enabled').waitFor()
  // The page's call waits on its way, while another client ends the lesson.
  await page.evaluate(`{
    const send = fetch
    fetch = async (address, init) => {
      if (String(address).includes('nodes.kill')) await new Promise((resolve) => (window.sendKill = resolve))
      const response = await send(address, init)
      if (String(address).includes('nodes.kill')) window.killAnswer = await response.clone().text()
      return response
    }
  }`)
  await button('Kill a store').click()
  await page.getByRole('menuitem', { name: /S2/ }).click()
  await until('the call waits', () => page.evaluate<boolean>(`'sendKill' in window`))
  await api.lessons.stop.mutate()
  await until('the lesson has ended', async () => (await api.session.get.query()).isLesson === undefined)
  await page.evaluate('sendKill()')
  await until('the call has its answer', () => page.evaluate<boolean>(`'killAnswer' in window`))
  expect((await api.session.get.query()).nodes.filter(({ state }) => state !== 'running')).toEqual([])
  expect(await page.evaluate('killAnswer')).toContain('is no longer open')
})
