import type { Locator, Page } from 'playwright-core'

/** Uses the screen Live like a user. */
export class LiveScreen {
  readonly page: Page
  /** One sentence that says what is happening. */
  readonly headline: Locator
  /** A lesson, or the explanation of a step. */
  readonly aside: Locator

  constructor(page: Page) {
    this.page = page
    const screen = page.getByRole('region', { name: 'Live', exact: true })
    this.headline = screen.locator('h2').first()
    this.aside = screen.getByRole('complementary', { name: 'Explanation' })
  }

  async headlineSays(words: RegExp): Promise<void> {
    await this.headline.filter({ hasText: words }).waitFor()
  }

  /**
   * Presses the key for "Next step" until the headline matches.
   * @param look is called before each step
   * @returns all headlines
   */
  async stepUntil(last: RegExp, look?: () => Promise<void>): Promise<readonly string[]> {
    const isReady = this.page.getByRole('button', { name: 'Next step', disabled: false })
    const isOver = this.headline.filter({ hasText: last })
    const headlines: string[] = []
    for (;;) {
      await isReady.or(isOver).first().waitFor()
      const now = await this.headline.innerText()
      headlines.push(now)
      if (last.test(now)) return headlines
      await look?.()
      await this.page.keyboard.press('F10')
      await this.headline.filter({ hasNotText: now }).waitFor()
    }
  }

  /** Presses a button of the right column when it is enabled. @returns its text */
  async press(name: string | RegExp): Promise<string> {
    const button = this.aside.getByRole('button', { name })
    const text = await button.innerText()
    await button.click()
    return text
  }

  /** Kills the leader with the tools of the picture. @returns its name */
  async killLeader(): Promise<string> {
    await this.page.getByRole('button', { name: 'Kill a store' }).click()
    const item = this.page.getByRole('menuitem', { name: /^Kill S\d, the leader$/ })
    const [name = ''] = /S\d/.exec(await item.innerText()) ?? []
    await item.click()
    return name
  }

  async answer(text: string): Promise<void> {
    await this.aside.getByRole('button', { name: text }).click()
  }
}
