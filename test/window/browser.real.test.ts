import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Browser, BrowserContext, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it, type TestContext } from 'vitest'
import { apiOfPage } from './support/api-of-page'
import { startHeadless, type HeadlessProgram } from './support/headless-program'
import { choose, expectAccessible, expectPolicyEnforced, expectQuietConsole, expectShown } from './support/page-checks'
import { attackFromElsewhere, describeWorld, focusedText, storedNames } from './support/page-scripts.js'
import { temporaryDirectory } from './support/temporary-directory'
import { launchChromium } from './support/window-hosts'

let browser: Promise<Browser> | undefined
let userData: ReturnType<typeof temporaryDirectory>
let host: HeadlessProgram
let tabs: BrowserContext | undefined
let shared: Promise<Page> | undefined

async function newTabs(context: TestContext, look: BrowserContextOptions = {}): Promise<BrowserContext> {
  browser ??= launchChromium(context)
  return await (await browser).newContext({ locale: 'en-GB', viewport: { width: 1180, height: 756 }, ...look })
}

/** They are closed after the test. */
const openTabs = async (context: TestContext, look?: BrowserContextOptions) => (tabs = await newTabs(context, look))

/** Waits until the page receives events. */
async function signIn(within: BrowserContext): Promise<Page> {
  const page = await within.newPage()
  const events = page.waitForResponse((response) => response.url().includes('/api/events.follow'))
  await page.goto(await host.nextAddress())
  await events
  return page
}

const openPage = async (context: TestContext, look?: BrowserContextOptions) => signIn(await openTabs(context, look))

/** Stays open, for the tests that need no new browser and do not end the program. */
const thePage = (context: TestContext) => (shared ??= newTabs(context).then(signIn))

/** The first screen without a cluster, in English. */
const firstScreen = (page: Page) => page.getByRole('heading', { name: 'No cluster is open' })

/** Programs that may still run, with their folders. Only the tests that end a program have their own. */
const hosts: Array<readonly [HeadlessProgram, ReturnType<typeof temporaryDirectory>]> = []

async function startHost(more?: readonly string[]): Promise<void> {
  userData = temporaryDirectory()
  host = await startHeadless(userData.path, more)
  hosts.push([host, userData])
}

beforeAll(() => startHost())
afterEach(async () => {
  await tabs?.close()
  tabs = undefined
})
afterAll(async () => {
  await (await browser)?.close()
  for (const [program, directory] of hosts) {
    await program.stop()
    directory.remove()
  }
})

describe('the page in a browser', () => {
  it('opens the page at the printed address, and removes the code from it', async (context) => {
    const page = await thePage(context)
    await expect.poll(() => page.url()).toBe(`${host.origin}/#/learn`)
    expect(await page.evaluate(describeWorld)).toMatchObject({ cookie: '', fromPreload: [] })
    await firstScreen(page).waitFor()
  })

  it('opens the page in further tabs and after a reload without another code, and without errors in the console', async (context) => {
    const page = await thePage(context)
    await expectQuietConsole(page)
    await firstScreen(page).waitFor()
    const other = await page.context().newPage()
    await other.goto(host.origin)
    await firstScreen(other).waitFor()
    await other.close()
  })

  it('follows the theme and language of the system until the user chooses others, which all tabs apply', async (context) => {
    const other = await thePage(context)
    const page = await openPage(context, { locale: 'zh-CN', colorScheme: 'dark' })
    await apiOfPage(page).preferences.change.mutate({ theme: 'system', language: 'system' })
    await expectShown(page, { theme: 'dark', language: 'zh-CN' })
    await page.emulateMedia({ colorScheme: 'light' })
    await expectShown(page, { theme: 'light', language: 'zh-CN' })
    // A reload cancels requests in flight.
    const saved = page.waitForResponse(
      (response) =>
        response.url().includes('preferences.change') && response.request().postData()?.includes('dark') === true,
    )
    await choose(page, 'dark', 'en')
    await saved
    await page.reload()
    await page.getByRole('heading', { level: 1 }).waitFor()
    await expectShown(page, { theme: 'dark', language: 'en' })
    await choose(page, 'dark', 'zh-CN')
    await expectShown(other, { theme: 'dark', language: 'zh-CN' })
  })

  it('can be used by keyboard only', async (context) => {
    const page = await thePage(context)
    await choose(page, 'light', 'en')
    await page.keyboard.press('ControlOrMeta+K')
    await page.getByRole('dialog').locator(':focus').waitFor()
    await page.keyboard.type('about this program')
    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: 'Ready on this machine' }).waitFor()
    await page.locator('main').focus()
    const reached = new Set<string>()
    for (let step = 0; step < 6; step++) {
      await page.keyboard.press('Tab')
      reached.add(await page.evaluate(focusedText))
    }
    expect([...reached].some((name) => name.startsWith('Copy'))).toBe(true)
    await page.getByRole('button', { name: 'Settings' }).focus()
    await page.keyboard.press('Enter')
    await page.getByRole('radio', { name: 'Light' }).focus()
    await page.keyboard.press('ArrowRight')
    await expectShown(page, { theme: 'dark' })
    await page.keyboard.press('Escape')
  })

  it('enforces its content security policy in the browser', async (context) => {
    const page = await thePage(context)
    await expectPolicyEnforced(page)
  })
})

describe('access from a browser', () => {
  it('refuses a browser without the token, and one with a used address', async (context) => {
    const page = await thePage(context)
    const address = await host.nextAddress()
    await page.goto(address)
    await choose(page, 'light', 'en')

    const stranger = await (await openTabs(context)).newPage()
    for (const used of [address, host.origin]) {
      await stranger.goto(used)
      await stranger.getByRole('alert').getByText('Open the address that the program printed last').waitFor()
    }
    await expectAccessible(stranger)

    // This tab follows by itself when another one signs in.
    const other = await stranger.context().newPage()
    await other.goto(await host.nextAddress())
    await firstScreen(stranger).waitFor()
  })

  it('sends nothing to other servers on this machine', async (context) => {
    const page = await thePage(context)
    const received: IncomingHttpHeaders[] = []
    const server = createServer(({ headers }, response) => {
      received.push(headers)
      response.writeHead(200, { 'content-type': 'text/html' }).end('<!doctype html><title>other server</title>')
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const other = await page.context().newPage()
    await other.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`)
    expect(await other.evaluate(storedNames)).toEqual([])
    expect(received.length).toBeGreaterThan(0)
    for (const headers of received) {
      expect(headers.cookie).toBeUndefined()
      expect(headers.authorization).toBeUndefined()
    }
    await other.close()
    server.close()
  })

  it('refuses a page of another site, even in the browser that has the token', async (context) => {
    const page = await thePage(context)
    await apiOfPage(page).preferences.change.mutate({ theme: 'light', language: 'en' })
    const site = createServer((_request, response) => {
      response.writeHead(200, { 'content-type': 'text/html' }).end('<!doctype html><title>other site</title>')
    }).listen(0, '127.0.0.1')
    await once(site, 'listening')
    const attacker = await page.context().newPage()
    await attacker.goto(`http://localhost:${(site.address() as AddressInfo).port}/`)
    const body = JSON.stringify('[{"theme":1},"dark"]')
    const outcome = await attacker.evaluate(attackFromElsewhere, { origin: host.origin, body })
    expect(outcome).toMatchObject({ read: 'refused', post: 'refused', framed: false })
    expect((await apiOfPage(page).system.info.query()).preferences.theme).toBe('light')
    await attacker.close()
    site.close()
  })
})

describe('the end of the program', () => {
  it('shows the end of the program in its pages, exits with 0, and continues after a restart on the same port', async (context) => {
    await (await shared)?.close()
    const page = await openPage(context)
    expect(await host.stop()).toBe(0)
    await page.getByRole('alert').getByText('The program has stopped').waitFor()
    await expectAccessible(page)

    await startHost(['--no-cluster', '--port', new URL(host.origin).port])
    await page.getByRole('alert').getByText('Open the address that the program printed last').waitFor()
    const other = await page.context().newPage()
    await other.goto(await host.nextAddress())
    await page.getByRole('alert').waitFor({ state: 'detached' })
  })

  it('keeps the data of its pages and offers to reconnect when the program is killed', async (context) => {
    await startHost()
    const page = await openPage(context)
    // The events can begin before the code of the first screen has loaded.
    await page.getByRole('heading', { level: 1 }).waitFor()
    host.process.kill('SIGKILL')
    const alert = page.getByRole('alert')
    await alert.getByText('no longer answers').waitFor()
    expect(await page.getByRole('heading', { level: 1 }).isVisible()).toBe(true)
    await alert.getByRole('button', { name: 'Try again' }).click()
    await alert.getByText('no longer answers').waitFor()
  })

  it('refuses a workspace that another program has open', async () => {
    const smallCluster = ['--coordinators', '1', '--stores', '1', '--base-port', '0']
    await startHost(smallCluster)
    await expect(startHeadless(userData.path, smallCluster)).rejects.toThrow('ended with 1')
  })
})
