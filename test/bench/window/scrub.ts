import { formatRun } from '#tools/simulation/cluster/run-file'
import { simulateCluster } from '#tools/simulation/cluster/simulate-cluster'
import { goToAddress } from '../../window/support/page-scripts.js'
import { FRAME_MARK, frameWork, frameWorkCategories } from './frame-work'
import { inOpenedPage } from './opened-page'
import { followFrames, takeFrames } from './page-frames.js'
import { timesOf, type Times } from './times'

const EVENTS = 20_000
const STEPS = 400
/** For the recording, and for preparing replays. */
const SIMULATION_MS = 60_000

/**
 * Drags the cursor of the Lab through a recorded run with faults.
 *
 * @throws Error if Chromium is not installed
 */
export async function measureScrubbing(): Promise<Readonly<Record<string, Times>>> {
  const { run } = await simulateCluster('3', EVENTS)
  return inOpenedPage(async ({ page, api }) => {
    await api.lab.open.mutate({ text: formatRun(run) })
    await page.evaluate(goToAddress, '/lab')
    const bar = page.getByRole('slider')
    await bar.waitFor({ timeout: SIMULATION_MS })
    await page.getByRole('button', { name: 'Timeline' }).click()
    await page.waitForTimeout(SIMULATION_MS)
    const browser = page.context().browser()
    const place = await bar.boundingBox()
    if (browser === null || place === null) throw new Error('The time bar is not visible.')
    await page.mouse.move(place.x + 10, place.y + 20)
    await page.mouse.down()
    await browser.startTracing(page, { categories: frameWorkCategories })
    await page.evaluate(followFrames, FRAME_MARK)
    await page.mouse.move(place.x + place.width - 10, place.y + 20, { steps: STEPS })
    const framesMs = await page.evaluate(takeFrames)
    const work = frameWork(await browser.stopTracing())
    await page.mouse.up()
    return {
      'from frame to frame': timesOf(framesMs),
      'main thread per frame': timesOf(work.map(({ mainMs }) => mainMs)),
    }
  })
}
