import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { defaultWorkspaceDirectory } from '#database/cluster/workspace/workspace'
import { apiOfPage } from './support/api-of-page'
import { temporaryDirectory } from './support/temporary-directory'
import { until } from './support/until'
import { startWindow } from './support/window-program'

it('refuses a workspace from before the first release, leaves it as it is, and offers a new cluster in another folder', async (context) => {
  const userData = temporaryDirectory()
  const older = defaultWorkspaceDirectory(userData.path)
  const record = JSON.stringify({ version: 5 })
  mkdirSync(older)
  writeFileSync(join(older, 'workspace.json'), record)
  const { app, page } = await startWindow(context, userData.path, ['--base-port', '0'])
  onTestFinished(async () => {
    await app.close()
    userData.remove()
  })

  await page.getByText('An older version of this program wrote the cluster').first().waitFor()
  await page.getByText('build commit 570e3fd5b').first().waitFor()
  await page.locator('.hero').getByRole('button', { name: 'New cluster' }).click()
  const dialog = page.getByRole('dialog', { name: 'New cluster' })
  await dialog.getByText('1 store', { exact: true }).click()
  await dialog.getByRole('button', { name: 'Create cluster' }).click()
  const readSession = () => apiOfPage(page).session.get.query()
  await until('the new cluster runs', async () => (await readSession()).phase === 'running')

  expect((await readSession()).workspace?.directory).not.toBe(older)
  expect([readdirSync(older), readFileSync(join(older, 'workspace.json'), 'utf8')]).toEqual([
    ['workspace.json'],
    record,
  ])
})
