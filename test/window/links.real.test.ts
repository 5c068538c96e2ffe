import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { addressOfRun } from '#tools/lab/common/links'
import { projectDirectory } from '../support/capabilities'
import { goToAddress } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { inChromium } from './support/window-hosts'

it(
  'opens a run at the event of a link, on the command line, in the address and in Search',
  { timeout: 120_000 },
  async (context) => {
    await inChromium.require(context)
    const text = await readFile(join(projectDirectory, 'resources', 'lab', '2-split-vote.lab'), 'utf8')
    const addressOf = (event: number) => addressOfRun({ text, position: { branch: 'main', event } })
    const userData = temporaryDirectory()
    context.onTestFinished(userData.remove)
    const { page, end } = await inChromium.start(context, userData.path, [`#${await addressOf(300)}`])
    const expectEvent = (event: number) => page.locator(`[role=slider][aria-valuenow="${event}"]`).waitFor()
    await expectEvent(300)

    await page.evaluate(goToAddress, await addressOf(310))
    await expectEvent(310)

    await page.evaluate(goToAddress, '/learn')
    await page.keyboard.press('ControlOrMeta+K')
    await page.keyboard.insertText(`https://example.com/#${await addressOf(320)}`)
    await page.keyboard.press('Enter')
    await expectEvent(320)

    const site = new URL(page.url()).origin
    await page.goto('about:blank')
    await page.goto(`${site}/#${await addressOf(330)}`)
    await expectEvent(330)
    await page.waitForURL(/#\/lab\?run=[\w-]+&event=330&see=/)
    expect(await end()).toBe(0)
  },
)
