import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { goToAddress } from './page-scripts.js'

/** Opens the document about Learn from Help, and fails unless it appears with its picture. */
export async function expectHelpOpensDocument(page: Page): Promise<void> {
  await page.evaluate(goToAddress, '/learn')
  await page.getByRole('heading', { name: 'Learn', level: 1 }).waitFor()
  await page.keyboard.press('?')
  await page.getByRole('link', { name: 'About this screen' }).click()
  await page.getByRole('img', { name: 'A lesson has paused a write' }).waitFor()
  await page.evaluate('document.querySelector(".document img").decode()')
  expect(await page.getByRole('dialog').count()).toBe(0)
}
