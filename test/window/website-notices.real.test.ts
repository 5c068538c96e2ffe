import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, type TestContext } from 'vitest'
import { serveWebsite } from '#app/launcher/serve-website.mjs'
import { launchChromium } from './support/window-hosts'

async function openTab(context: TestContext) {
  const browser = await launchChromium(context)
  context.onTestFinished(() => browser.close())
  const website = await serveWebsite({ folder: '/docs/sandbox/' })
  context.onTestFinished(() => website.close())
  return { page: await browser.newPage({ locale: 'en' }), address: String(website.address) }
}

it('shows only a link in a frame of another site, and starts no cluster there', async (context) => {
  const { page, address } = await openTab(context)
  const site = createServer((_request, response) =>
    response.writeHead(200, { 'content-type': 'text/html' }).end(`<iframe src="${address}#/lab"></iframe>`),
  )
  context.onTestFinished(() => void site.close())
  await once(site.listen(0, '127.0.0.1'), 'listening')
  await page.goto(`http://localhost:${(site.address() as AddressInfo).port}/`, { waitUntil: 'networkidle' })
  const frame = page.frameLocator('iframe')
  await frame.getByRole('heading', { name: 'This page does not run in a frame' }).waitFor()
  expect(await frame.getByRole('link').getAttribute('href')).toBe(`${address}#/lab`)
  expect([await frame.locator('#app').innerHTML(), page.workers()]).toEqual(['', []])
})

it('says that a policy blocks workers', async (context) => {
  const { page, address } = await openTab(context)
  const headers = { 'content-type': 'text/html', 'content-security-policy': "worker-src 'none'" }
  await page.route(address, (route) => route.fulfill({ path: 'out/renderer/index.html', headers }))
  await page.goto(address)
  await page.getByRole('heading', { name: 'Web workers are blocked here' }).waitFor()
})
