import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { LiveScreen } from '../window/support/live-screen'
import { temporaryDirectory } from '../window/support/temporary-directory'
import { Film } from './gif'

const STEP_MS = 600
const VOTE_MS = 800
const END_MS = 1500

/**
 * Regenerates resources/screenshots/live.gif: a row is written step by step, first inside its leader. Then the leader is
 * killed, and the others choose a new one. The page must show the screen Learn in English.
 */
export async function filmLive(page: Page): Promise<void> {
  const single = temporaryDirectory()
  const film = new Film(page, single.path)
  const live = new LiveScreen(page)
  try {
    await page.getByRole('button', { name: 'Write a row, step by step' }).click()
    await live.headlineSays(/looks up who leads/)
    await page.getByRole('radiogroup').getByText('Inside a store').click()
    await page.getByText('RawRocksEngine').waitFor()
    await live.stepUntil(/adds the write to its log/, () => film.take(STEP_MS))
    await film.take(END_MS)
    await page.getByRole('radiogroup').getByText('Cluster').click()
    await live.stepUntil(/^Written in/, () => film.take(STEP_MS))
    await film.take(END_MS)
    await live.killLeader()
    let now = 'Written in'
    while (!/^S\d leads term \d+/.test(now)) {
      await live.headline.filter({ hasNotText: now }).waitFor()
      now = await live.headline.innerText()
      await film.take(VOTE_MS)
    }
    await film.take(END_MS)
    const path = join(process.cwd(), 'resources/screenshots/live.gif')
    film.save(path)
    console.log(path)
  } finally {
    single.remove()
  }
}
