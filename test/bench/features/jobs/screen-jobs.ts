// Opening screens and stepping through a put, in Chromium.
import type { Page } from 'playwright-core'
import { screens } from '#test/window/support/all-screens'
import { launchChromiumForScript } from '#test/window/support/chromium'
import { goToAddress } from '../../../window/support/page-scripts.js'
import { timeSteps } from '../../window/steps'
import { poll, timed, type Job, type Sample } from '../job'
import type { Site } from '../site'

/** One view of each screen, and the views that read much from the cluster. */
const SCREENS = 'learn docs live overview data regions regions-log stores metrics workbench lab connect'.split(' ')

/** Signs a browser in. Its pages share the token. */
async function browserContext(site: Site) {
  const { host } = await site.cluster()
  const browser = await site.once('browser', launchChromiumForScript, (each) => each.close())
  return site.once('browser context', async () => {
    const context = await browser.newContext({ viewport: { width: 1440, height: 900 } })
    const page = await context.newPage()
    await page.goto(await host.nextAddress())
    await page.getByRole('navigation', { name: 'Screens' }).waitFor()
    await page.close()
    return context
  })
}

/** Playwright's own waits check too rarely to be timed. */
function untilShown(page: Page, ready: string): Promise<boolean> {
  const content = page.locator('main').locator(ready).first()
  const loading = page.locator('main .loading-note')
  return poll(`the page shows ${ready}`, async () => (await content.isVisible()) && (await loading.count()) === 0)
}

/** Loads a new page that shows About, so that no screen has its code or its data yet. */
async function inNewPage(site: Site, measure: (page: Page, loaded: Sample) => Promise<Sample>): Promise<Sample> {
  const page = await (await browserContext(site)).newPage()
  const { origin } = (await site.cluster()).host
  try {
    return await measure(page, await timed(() => page.goto(`${origin}/#/system`).then(() => untilShown(page, 'table'))))
  } finally {
    await page.close()
  }
}

function openingJob(name: string): Job {
  const { address, ready } = screens.find((screen) => screen.name === name)!
  return {
    name: `open ${name}`,
    ...(['learn', 'docs', 'workbench', 'lab', 'connect'].includes(name) && { inputs: ['small'] }),
    async screen(site) {
      const { table, tableId } = await site.table()
      const regionId = (await table.regions())[0]?.id ?? NaN
      const path = typeof address === 'string' ? address : await address({ tableId, regionId, keyHex: '' }, '')
      // Data shows the table with all rows, not the example table.
      const target = name === 'data' ? `${path}/${tableId}` : path
      const content = name === 'data' ? `text=${site.people[0]?.name}` : ready
      return inNewPage(site, (page) =>
        timed(() => page.evaluate(goToAddress, target).then(() => untilShown(page, content))),
      )
    },
  }
}

export const screenJobs: readonly Job[] = [
  { name: 'load the page', screen: (site) => inNewPage(site, (_page, loaded) => Promise.resolve(loaded)) },
  ...SCREENS.map(openingJob),
  {
    name: 'a step on Live',
    async screen(site) {
      await site.table()
      const { api } = await site.cluster()
      const tableId = await site.tableIdOf('people')
      const step = async (page: Page) => {
        const { count, medianMs } = await timeSteps(page, api, tableId).finally(() => api.tracing.continueAll.mutate())
        return count > 0 && { ms: medianMs }
      }
      return site.once('steps', () => inNewPage(site, (page) => poll('a put has had a step', () => step(page))))
    },
  },
]
