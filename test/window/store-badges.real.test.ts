import { expect, it } from 'vitest'
import { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'
import { apiOfPage } from './support/api-of-page'
import { temporaryDirectory } from './support/temporary-directory'
import { inChromium } from './support/window-hosts'

const overflowing = (badges: ReadonlyArray<{ scrollWidth: number; clientWidth: number }>) =>
  badges.filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth).length

it(
  'keeps the ids of DingoDB within their badges on Data, in a narrow window',
  { timeout: 120_000 },
  async (context) => {
    await inChromium.require(context)
    const cluster = await FakeDingoDB.open({ overGrpc: true })
    context.onTestFinished(() => cluster.close())
    const userData = temporaryDirectory()
    const program = await inChromium.start(context, userData.path, ['--no-cluster'])
    context.onTestFinished(async () => {
      await program.end()
      userData.remove()
    })
    const { page } = program
    const { connections } = apiOfPage(page)
    const coordinators = cluster.coordinators.map(({ address }) => address)
    const saved = await connections.save.mutate({ name: 'staging', colour: 'blue', coordinators, addressRules: [] })
    await connections.open.mutate({ connectionId: saved.connectionId })
    await page.getByRole('link', { name: 'Data', exact: true }).click()
    await page.getByText('ORDERS', { exact: true }).click()
    await page.getByRole('toolbar').getByText('h to p').waitFor()
    await page.setViewportSize({ width: 390, height: 800 })
    expect(await page.locator('.store-mark').evaluateAll(overflowing)).toBe(0)
  },
)
