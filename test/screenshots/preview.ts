import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { LiveScreen } from '../window/support/live-screen'

/**
 * Renews the picture that chats show for links to the website. The page must show the screen Learn in English.
 *
 * @param imageMagick its command
 */
export async function takePreview(page: Page, imageMagick: string): Promise<void> {
  const live = new LiveScreen(page)
  // Live needs more height than the picture has.
  await page.setViewportSize({ width: 1440, height: 756 })
  await page.getByRole('button', { name: 'Write a row, step by step' }).click()
  await live.headlineSays(/looks up who leads/)
  await live.stepUntil(/sends the entry/)
  await page.mouse.move(0, 0)
  const path = join(process.cwd(), 'resources/screenshots/preview.png')
  const input = await page.screenshot({ animations: 'disabled' })
  execFileSync(imageMagick, ['png:-', '-resize', '1200x630', '+dither', '-colors', '255', '-strip', `png8:${path}`], {
    input,
  })
  console.log(path)
}
