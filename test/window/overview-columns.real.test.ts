import { expect, it } from 'vitest'
import { goToAddress } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { inChromium } from './support/window-hosts'

it('keeps the last columns of the stores in view beside "Needs attention"', { timeout: 120_000 }, async (context) => {
  await inChromium.require(context)
  const userData = temporaryDirectory()
  const program = await inChromium.start(context, userData.path, ['--base-port', '0', '--coordinators', '1'])
  context.onTestFinished(async () => {
    await program.end()
    userData.remove()
  })
  const { page } = program
  await page.evaluate(goToAddress, '/overview')
  await page.getByRole('button', { name: 'Needs attention' }).click()
  const hiddenWidth = ({ scrollWidth, clientWidth }: { scrollWidth: number; clientWidth: number }) =>
    scrollWidth - clientWidth
  expect(await page.locator('main .nodes').evaluate(hiddenWidth)).toBe(0)
})
