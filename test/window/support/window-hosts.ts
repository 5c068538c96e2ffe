import {
  chromium,
  type Browser,
  type BrowserContext,
  type BrowserContextOptions,
  type Page,
  type ViewportSize,
} from 'playwright-core'
import type { TestContext } from 'vitest'
import { serveWebsite } from '#app/launcher/serve-website.mjs'
import { hasCapability, requireCapability } from '#test/support/capabilities'
import { showOnFailure } from '#test/support/failure-evidence'
import { chromiumArgs } from './chromium'
import { startHeadless } from './headless-program'
import { resizeWindow, startWindow } from './window-program'

/** The program with one page, in a window or a browser. */
export interface RunningProgram {
  readonly page: Page
  resize(size: ViewportSize): Promise<void>
  /**
   * Kills the process of the page. Call it last, because the driver does not follow a page through its crash.
   * @param words expected on the page when it is back
   * @returns the text of the screen
   */
  crashPage(words: string): Promise<string>
  /** @returns the exit code */
  end(): Promise<number | null>
}

/** The desktop window, or a browser. */
export interface WindowHost {
  readonly name: 'Electron' | 'Chromium' | 'Website'
  /** Skips the test if this machine lacks something. */
  require(context: TestContext): Promise<void>
  /** Waits for the page. Call {@link require} first. */
  start(context: TestContext, userDataDirectory: string, more: readonly string[]): Promise<RunningProgram>
}

const size = { width: 1180, height: 756 }

export const electron: WindowHost = {
  name: 'Electron',
  async require(context) {
    await requireCapability(context, 'electron')
    await requireCapability(context, 'display')
  },
  async start(context, userDataDirectory, more) {
    const { app, page } = await startWindow(context, userDataDirectory, more)
    return {
      page,
      resize: (to) => resizeWindow({ app, page }, to),
      crashPage: (words) =>
        app.evaluate(({ BrowserWindow }, wanted) => {
          const contents = BrowserWindow.getAllWindows()[0]?.webContents
          const findWords = `new Promise((resolve) => {
            const look = () => {
              const text = document.querySelector('main')?.innerText ?? ''
              if (text.includes(${JSON.stringify(wanted)})) resolve(text)
              else setTimeout(look, 10)
            }
            look()
          })`
          return new Promise<string>((resolve) => {
            contents?.once('did-finish-load', () => void contents.executeJavaScript(findWords).then(resolve))
            contents?.forcefullyCrashRenderer()
          })
        }, words),
      async end() {
        const exit = new Promise<number | null>((resolve) => app.process().once('exit', (code) => resolve(code)))
        await app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.close())
        return await exit
      },
    }
  },
}

async function crashTab(tabs: BrowserContext, page: Page, words: string): Promise<string> {
  const address = page.url()
  // The navigation never ends, so wait for the crash.
  await Promise.all([page.waitForEvent('crash'), page.goto('chrome://crash').catch(() => undefined)])
  const reloaded = await tabs.newPage()
  await reloaded.goto(address)
  await reloaded.locator('main').getByText(words).first().waitFor()
  return await reloaded.locator('main').innerText()
}

export const inChromium: WindowHost = {
  name: 'Chromium',
  async require(context) {
    await requireCapability(context, 'chromium')
  },
  async start(context, userDataDirectory, more) {
    const browser = await launchChromium(context)
    const host = await startHeadless(userDataDirectory, more)
    const tabs = await browser.newContext({ locale: 'en-GB', viewport: size, colorScheme: 'light' })
    const page = await tabs.newPage()
    await page.goto(await host.nextAddress())
    await page.getByRole('heading', { level: 1 }).first().waitFor()
    return {
      page,
      resize: (to) => page.setViewportSize(to),
      crashPage: (words) => crashTab(tabs, page, words),
      async end() {
        await browser.close()
        return await host.stop()
      },
    }
  },
}

/** Returns the window. If this machine has none, its tests are listed as skipped, and a browser is returned as well. */
export async function windowOrBrowser(): Promise<readonly WindowHost[]> {
  const hasWindow = (await hasCapability('electron')) && (await hasCapability('display'))
  return hasWindow ? [electron] : [electron, inChromium]
}

/** Opens a browser context for the website, by default in English with the light theme. */
export function websiteTabs(browser: Browser, tab: BrowserContextOptions): Promise<BrowserContext> {
  return browser.newContext({ locale: 'en-GB', colorScheme: 'light', ...tab })
}

/** Without a program behind it: the cluster runs in the tab. */
const websiteWith = (tab: BrowserContextOptions): WindowHost => ({
  name: 'Website',
  async require(context) {
    await requireCapability(context, 'chromium')
  },
  async start(context) {
    const browser = await launchChromium(context)
    const server = await serveWebsite({ folder: '/docs/sandbox/' })
    const tabs = await websiteTabs(browser, tab)
    const page = await tabs.newPage()
    await page.goto(server.address)
    await page.getByRole('heading', { level: 1 }).first().waitFor()
    return {
      page,
      resize: (to) => page.setViewportSize(to),
      crashPage: (words) => crashTab(tabs, page, words),
      async end() {
        await browser.close()
        await server.close()
        return 0
      },
    }
  },
})

export const asWebsite = websiteWith({ viewport: size })

/** The page chooses its shortcuts by the user agent. */
export const asWebsiteOnMac = websiteWith({
  viewport: size,
  userAgent: 'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7)',
})

/** Use `tap` instead of `click`. */
export const onPhone = websiteWith({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true })

const unusedFeatures = [
  // Hidden pages that Chromium loads for each window, and a process that it keeps ready.
  ...['WebUIOmniboxPopup', 'WebUIOmniboxAimPopup', 'WebUIOmniboxFullPopup', 'PreloadTopChromeWebUI'],
  'SpareRendererForSitePerProcess',
  // From Playwright's list, which this one replaces.
  ...['AimEnabled', 'AvoidUnnecessaryBeforeUnloadCheckSync', 'DestroyProfileOnBrowserClose', 'HttpsUpgrades'],
  ...['LensOverlay', 'MediaRouter', 'NetworkTimeServiceQuerying', 'OptimizationHints', 'PaintHolding'],
  ...['AvoidCorsURLLoaderRestartOnRedirect', 'PreconnectToSearch', 'ThirdPartyStoragePartitioning'],
]

export async function launchChromium(context: TestContext): Promise<Browser> {
  const executablePath = await requireCapability(context, 'chromium')
  const args = [...chromiumArgs(), '--disable-gpu-rasterization', `--disable-features=${unusedFeatures.join(',')}`]
  const browser = await chromium.launch({ executablePath, args })
  showOnFailure(() => browser.contexts().flatMap((tabs) => tabs.pages()))
  return browser
}
