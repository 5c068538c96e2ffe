import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { onlyNightly } from '#test/support/thorough'
import { apiOfPage } from './support/api-of-page'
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

async function openPlayer(context: TestContext, address: string, size = { width: 1100, height: 700 }) {
  program ??= await startWindow(context, userData.path, ['--base-port', '0'])
  await resizeWindow(program, size)
  const { page } = program
  await page.evaluate(goToAddress, address)
  const buttons = page.locator('.step-header .buttons button')
  const places = () => Promise.all([0, 1, 2].map((index) => buttons.nth(index).boundingBox()))
  const shownText = async () => (await page.locator('h2.headline, .lab .about, .lesson').allInnerTexts()).join()
  /** Clicks these buttons of the header, and checks that no button has moved once each click has had its effect. */
  async function press(...names: readonly string[]): Promise<void> {
    for (const name of names) {
      const button = buttons.filter({ hasText: name })
      await button.click({ trial: true })
      const placesBefore = await places()
      const textBefore = await shownText()
      await button.click()
      await until(`"${name}" has an effect`, async () => (await shownText()) !== textBefore)
      expect(await places(), `the buttons after "${name}"`).toEqual(placesBefore)
    }
  }
  return { page, press, button: (name: string) => page.getByRole('button', { name }) }
}

describe.each([{ width: 1100, height: 700 }, ...onlyNightly({ width: 1280, height: 800 })])(
  'in a window of $width by $height',
  (size) => {
    it('keeps the buttons of Live in place during and after a write', async (context) => {
      const { press, button } = await openPlayer(context, '/learn', size)
      await button('Start: Inside a store').waitFor()
      await button('Write a row, step by step').click()
      await press('Next step', 'Next step', 'Back', 'Back', 'Return to now', 'Finish')
      await button('Your own request').waitFor()
      await press('Back', 'Return to now')
    })

    it.for(['Inside a store', 'Confirmed too early'])(
      'keeps Back under the pointer in the lesson "%s"',
      async (title, context) => {
        const { page, press, button } = await openPlayer(context, '/learn', size)
        await button(`Start: ${title}`).click()
        await page.locator('.lesson .advance:enabled').waitFor()
        await press('Next step', 'Next step', 'Next step')
        await button('Next step').click({ trial: true })
        await press('Back', 'Back', 'Next step', 'Return to now')
        await button('End lesson').click()
        await page.locator('.lesson').waitFor({ state: 'detached' })
      },
    )

    it('keeps the buttons of the Lab in place', async (context) => {
      const { page, press, button } = await openPlayer(context, '/lab?example=6-missing-rows', size)
      await page.getByRole('heading', { name: 'A store that lacks rows asks for votes' }).waitFor()
      await press('Next step', 'Next step', 'Back', 'Back', 'Play')
      await button('Pause').click()
    })
  },
)

it('has the buttons in one place on Live, beside the code and in the Lab', async (context) => {
  const { page, button } = await openPlayer(context, '/learn', { width: 1280, height: 800 })
  await button('Write a row, step by step').click()
  await button('Finish').click({ trial: true })
  const place = await button('Next step').boundingBox()
  await page.getByRole('tab', { name: 'Code' }).click()
  await page.getByRole('button', { name: 'Show the whole function' }).waitFor()
  expect(await button('Next step').boundingBox()).toEqual(place)
  await page.getByRole('tab', { name: 'Why' }).click()
  await button('Finish').click()
  await button('Your own request').waitFor()
  await page.evaluate(goToAddress, '/lab?example=6-missing-rows')
  await page.locator('.lab .stage').waitFor()
  expect(await button('Next step').boundingBox()).toEqual(place)
})

it('keeps the toolbar in place during a transfer, and names both its rows on other screens', async (context) => {
  const { page, press, button } = await openPlayer(context, '/live', { width: 1280, height: 800 })
  await button('Your own request').click()
  await page.getByRole('dialog').getByText('Transfer', { exact: true }).click()
  await button('Use the example bank').click()
  await button('Transfer step by step').click()
  await page.locator('.call-progress').waitFor()
  const place = await page.locator('.tools[role]').boundingBox()
  while (!(await page.getByRole('heading', { name: /adds the write/ }).isVisible())) await press('Next step')
  expect(await page.locator('.tools[role]').boundingBox()).toEqual(place)
  await page.evaluate(goToAddress, '/overview')
  await page.locator('.pause-bar', { hasText: 'Transaction with anna and ben' }).waitFor()
  await button('Finish').click()
  await page.locator('.pause-bar').waitFor({ state: 'detached' })
})

it('lets the toolbar solve the challenge to save a write', async (context) => {
  const { page, button } = await openPlayer(context, '/lab?example=3-figure-8', { width: 1280, height: 800 })
  await page.locator('.you', { hasText: 'Paris' }).waitFor()
  await button('Repair everything').click()
  await page.getByText(/^Solved/).waitFor()
})

it('lets the menus of the stores solve the challenge to lose a write', async (context) => {
  const { page, press, button } = await openPlayer(context, '/lab?example=7-lose-a-write', { width: 1280, height: 800 })
  await button('A client writes Lovelace').click()
  while (!(await page.getByText('answer: written').isVisible())) await press('Next step')
  for (const store of ['S1', 'S3']) {
    await button(`Actions for ${store}`).click()
    await page.getByRole('menuitem', { name: 'Cut the power' }).click()
    await page.locator('article', { hasText: new RegExp(`${store}.*No power`) }).waitFor()
  }
  await page.getByText(/^Solved/).waitFor()
})

it('shows in the Lab how a row reaches the raw engine of a follower', async (context) => {
  const { page, press } = await openPlayer(context, '/lab?example=6-missing-rows')
  await page.getByRole('heading', { name: 'A store that lacks rows asks for votes' }).waitFor()
  const engine = page.locator('article', { hasText: 'S2' }).locator('.engine')
  while (!(await page.getByRole('heading', { name: 'S2 applied its log up to entry 3' }).isVisible())) {
    expect(await engine.innerText()).toContain('no row ada')
    await press('Next step')
  }
  expect(await engine.innerText()).toMatch(/ada = red\s+applied up to 3/)
  expect(await engine.getAttribute('data-marked')).toBe('true')
})

it.for([
  { address: '/lab?example=6-missing-rows', tool: 'Kill a store', item: 'S2', effect: '.branch-name' },
  { address: '/live', tool: 'Write load', item: '100 per second', effect: '.tools .rate' },
])('keeps the toolbar in place after $tool on $address', async ({ address, tool, item, effect }, context) => {
  const { page, button } = await openPlayer(context, address)
  await page.locator(address.startsWith('/lab') ? '.lab .stage' : '.live .stage').waitFor()
  await button(tool).click()
  const place = await page.locator('.tools[role]').boundingBox()
  await page.getByRole('menuitem', { name: item }).click()
  await page.locator(effect).waitFor()
  expect(await page.locator('.tools[role]').boundingBox()).toEqual(place)
})

it('opens a store of the simulated cluster from its badge, even if the open cluster has no such store', async (context) => {
  const { page } = await openPlayer(context, '/lab')
  const text = 'dingo-lab 1\nseed 1\ncluster 1+4\n@0/3000ms table t\n@0/5000ms move t/a to store-4'
  await apiOfPage(page).lab.open.mutate({ text })
  await page.getByRole('link', { name: 'S4' }).click()
  await page.getByRole('link', { name: 'Back to the Lab' }).waitFor()
  await page.getByText('Store S4').first().waitFor()
  expect(page.url()).toContain('/stores?store=20004')
})
