import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { startHeadless } from './support/headless-program'
import { temporaryDirectory } from './support/temporary-directory'
import { launchChromium } from './support/window-hosts'

it('shows the file that the program was started with on a Chinese page, whose texts load later', async (context) => {
  const browser = await launchChromium(context)
  const folder = temporaryDirectory()
  const program = await startHeadless(folder.path, [join(process.cwd(), 'resources/lab/4-stale-read.lab')])
  onTestFinished(async () => {
    await browser.close()
    await program.stop()
    folder.remove()
  })
  const page = await browser.newPage({ locale: 'zh-CN' })
  await page.goto(await program.nextAddress())
  await page.waitForURL(/#\/lab/)
  expect(await page.locator('html').getAttribute('lang')).toBe('zh-CN')
}, 120_000)
