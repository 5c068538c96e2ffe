import axe from 'axe-core'
import type { ConsoleMessage, Page } from 'playwright-core'
import { expect } from 'vitest'
import { accessibilityViolations, hasAxe, hiddenFromPointer, probePolicy } from './page-scripts.js'

/** Rules of WCAG 2.2 AA that the page violates, with the elements. */
export async function brokenRules(page: Page): Promise<string[]> {
  // The debugger is not bound by the content security policy. Once per document.
  if (!(await page.evaluate(hasAxe))) await page.evaluate(axe.source)
  const tags = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice']
  return await page.evaluate(accessibilityViolations, tags)
}

/** Fails if the page violates an automatically testable rule of WCAG 2.2 AA. */
export async function expectAccessible(page: Page): Promise<void> {
  expect(await brokenRules(page)).toEqual([])
}

/** Describes the controls, or the elements of the selector, that a real pointer cannot click everywhere. */
export function unclickable(page: Page, selector?: string): Promise<string[]> {
  return page.evaluate(hiddenFromPointer, selector)
}

/** Collects console errors, warnings and uncaught errors. */
export function followConsole(page: Page): readonly string[] {
  const complaints: string[] = []
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type()))
      complaints.push(`${message.type()}: ${message.text()} (${message.location().url})`)
  })
  page.on('pageerror', (error) => complaints.push(`uncaught: ${error.message}`))
  return complaints
}

/** Fails if anything worked that the content security policy forbids, or was blocked by something else. */
export async function expectPolicyEnforced(page: Page): Promise<void> {
  const { violations, ...outcome } = await page.evaluate(probePolicy)
  expect(outcome).toEqual({
    evaluated: false,
    ranInlineScript: false,
    ranInlineHandler: false,
    madeMarkup: false,
    appliedInlineStyle: false,
    reachedOthers: false,
  })
  expect(violations).toEqual(expect.arrayContaining(['connect-src', 'style-src-elem', 'require-trusted-types-for']))
}

export type ThemeName = 'light' | 'dark'
export type LanguageName = 'en' | 'zh-CN'

const themeNames = { en: { light: 'Light', dark: 'Dark' }, 'zh-CN': { light: '浅色', dark: '深色' } } as const

/** Uses the settings menu, and waits for the change. */
export async function choose(page: Page, theme: ThemeName, language: LanguageName): Promise<void> {
  await page.getByRole('button', { name: /^(Settings|设置)$/ }).click()
  const settings = page.getByRole('dialog', { name: /^(Settings|设置)$/ })
  await settings.getByText(language === 'en' ? 'English' : '中文', { exact: true }).click()
  await expectShown(page, { language })
  await settings.getByText(themeNames[language][theme], { exact: true }).click()
  await expectShown(page, { theme })
  await page.keyboard.press('Escape')
  await settings.waitFor({ state: 'detached' })
}

/** Waits until the page has this theme or language. */
export async function expectShown(
  page: Page,
  { theme, language }: { readonly theme?: ThemeName; readonly language?: LanguageName },
): Promise<void> {
  const withTheme = theme === undefined ? '' : `[data-theme="${theme}"]`
  const withLanguage = language === undefined ? '' : `[lang="${language}"]`
  await page.locator(`html${withTheme}${withLanguage}`).waitFor({ state: 'attached' })
}

/** Reloads the page, and fails if the console has errors or warnings. */
export async function expectQuietConsole(page: Page): Promise<void> {
  const complaints: string[] = []
  const listen = (message: ConsoleMessage) =>
    complaints.push(`${message.type()}: ${message.text()} (${message.location().url})`)
  page.on('console', listen)
  await page.reload()
  await page.getByRole('heading', { level: 1 }).waitFor()
  page.off('console', listen)
  expect(complaints).toEqual([])
}
