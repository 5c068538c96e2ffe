import type { CDPSession, Page } from 'playwright-core'
import type { Finding } from './finding'
import type { PageHost } from './page-host'
import type { PageRequest } from './page/lockstep'
import type { Probe, Target } from './page/probe'
import type { Setup } from './run-plan'
import type { ServedProgram } from './served-program'

/** The maximum delay of the page's timers, in ms. */
const TURN_MS = 200
/** The time between two clicks of one action, in ms. */
const CLICK_MS = 150

/** The built page in Chromium, connected to a simulated program. Time passes only in the methods of this class. */
export class SimulatedWindow {
  /** The user's actions so far, in words. */
  readonly clicks: string[] = []
  readonly #program: ServedProgram
  readonly #page: Page
  readonly #session: CDPSession
  #requests: readonly PageRequest[] = []

  private constructor(program: ServedProgram, page: Page, session: CDPSession) {
    this.#program = program
    this.#page = page
    this.#session = session
  }

  /** Opens Live. */
  static async open(
    { context, origin }: PageHost,
    program: ServedProgram,
    setup: Pick<Setup, 'size'>,
    report: (finding: Finding) => void,
  ) {
    const page = await context.newPage()
    const complain = (text: string) => report({ rule: `The console says: ${text.split('\n')[0] ?? ''}`, detail: text })
    page.on('console', (message) => ['error', 'warning'].includes(message.type()) && complain(message.text()))
    page.on('pageerror', ({ stack, message }) => complain(stack ?? message))
    const session = await context.newCDPSession(page)
    await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'local_storage' })
    await page.setViewportSize(setup.size)
    await page.goto(`${origin}/index.html#/live`)
    const window = new SimulatedWindow(program, page, session)
    await window.wait(1_000)
    return window
  }

  async close(): Promise<void> {
    this.#program.disconnect()
    await this.#program.clock.settle()
    await this.#page.close()
  }

  /** Calls a function of the probe. Playwright's `evaluate` would take several times as long. */
  async probe<Name extends keyof Probe>(name: Name, ...parameters: Parameters<Probe[Name]>) {
    const expression = `Promise.resolve(probe.${name}(...${JSON.stringify(parameters)})).then(JSON.stringify)`
    const { result, exceptionDetails } = await this.#session.send('Runtime.evaluate', {
      expression,
      awaitPromise: true,
    })
    if (exceptionDetails)
      throw new Error(`The probe failed in ${name}: ${exceptionDetails.exception?.description ?? ''}`)
    return (result.value === undefined ? undefined : JSON.parse(result.value as string)) as Awaited<
      ReturnType<Probe[Name]>
    >
  }

  /** Lets time pass, but only until `isDone`. @returns `isDone()` */
  async wait(ms: number, isDone = () => false): Promise<boolean> {
    const { clock } = this.#program
    const endMs = clock.wallTimeMs() + ms
    this.#requests = [...this.#requests, ...(await this.probe('takeTurn', 0, []))]
    for (let nowMs = clock.wallTimeMs(); nowMs < endMs && !isDone(); nowMs = clock.wallTimeMs()) {
      await this.#program.lab.takeTurn()
      const parts = await this.#program.takeTurn(this.#requests, Math.min(TURN_MS, endMs - nowMs))
      this.#requests = await this.probe('takeTurn', clock.wallTimeMs() - nowMs, parts)
    }
    return isDone()
  }

  /** Clicks controls one after the other, until one is missing. @returns whether all were there */
  async click(...targets: readonly Target[]): Promise<boolean> {
    for (const target of targets) {
      const label = await this.probe('click', target)
      if (label === undefined) return false
      await this.#did(`click "${label || (target.selector ?? '')}"`)
    }
    return true
  }

  async fill(target: Target, value: string): Promise<boolean> {
    const isThere = await this.probe('fill', target, value)
    if (isThere) await this.#did(`enter "${value.slice(0, 30)}"`)
    return isThere
  }

  async press(key: string): Promise<void> {
    await this.#page.keyboard.press(key)
    await this.#did(`press ${key}`)
  }

  async goTo(address: string): Promise<void> {
    await this.probe('goTo', address)
    await this.#did(`go to ${address.replace(/trace=\w+&?/, '')}`)
  }

  async resize(size: Setup['size']): Promise<void> {
    await this.#page.setViewportSize(size)
    await this.#did(`resize to ${size.width} × ${size.height}`)
  }

  async reload(): Promise<void> {
    this.#program.disconnect()
    this.#requests = []
    await this.#page.reload()
    await this.#did('reload')
  }

  async screenshot(path: string): Promise<void> {
    await this.#page.evaluate(() => document.documentElement.classList.add('painted'))
    await this.#page.screenshot({ path })
    await this.#page.evaluate(() => document.documentElement.classList.remove('painted'))
  }

  async #did(click: string): Promise<void> {
    this.clicks.push(click)
    await this.wait(CLICK_MS)
  }
}
