import { appendFile, copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { getRequest } from '#tools/stepping/common/composed-request'
import { apiOfPage } from './support/api-of-page'
import { LiveScreen } from './support/live-screen'
import { temporaryDirectory } from './support/temporary-directory'
import { startWindow } from './support/window-program'

it("creates a table on an added Engine, and steps through a get to the author's line", async (context) => {
  const userData = temporaryDirectory()
  const module = join(projectDirectory, 'resources', 'engines', 'my-upper-engine.ts')
  const cluster = ['--base-port', '0', '--coordinators', '1', '--stores', '1']
  const { app, page } = await startWindow(context, userData.path, [...cluster, '--add-engine', module])
  onTestFinished(async () => {
    await app.close()
    userData.remove()
  })
  const api = apiOfPage(page)

  await page.evaluate(`location.hash = '/data/new'`)
  await page.getByText('my-upper-engine').click()
  await page.getByRole('textbox', { name: 'Name' }).fill('demo')
  await page.locator('form summary').click()
  await page.getByText('For transactions').click()
  await page.getByText('The Engine my-upper-engine has no transactions').waitFor()
  await page.getByText('For transactions').click()
  await page.getByRole('button', { name: 'Create table' }).click()
  await page.waitForURL(/data\/\d+$/)

  const tableId = Number(page.url().split('/').at(-1))
  const { bytes } = await api.keyspace.resolve.query({ key: { kind: 'table', tableId, text: 'ada' } })
  const { operation, json } = getRequest(bytes)
  const { traceId } = await api.tracing.run.mutate({ operation, json, step: 'each' })
  await page.evaluate(`location.hash = '/live?trace=${traceId}'`)
  const live = new LiveScreen(page)
  await live.headlineSays(/^KvGet/)
  await live.stepUntil(/^S1 runs cache.lookup in the Engine my-upper-engine$/)
  await live.press(/Always pause here/)
  await live.aside.getByRole('button', { pressed: true }).waitFor()
  await page.getByRole('tab', { name: 'Code' }).click()
  expect(await page.locator('.code-lines [aria-current]').innerText()).toContain("stage(context, 'cache.lookup'")
  await page.getByRole('button', { name: 'Open in editor' }).waitFor()
  await expect(api.workbench.openCode.mutate({ engineId: '/etc/passwd', line: 1 })).rejects.toThrow('/etc/passwd')
})

it('offers to restart the stores with an edited Engine, and shows what it prints', async (context) => {
  const userData = temporaryDirectory()
  const module = join(userData.path, 'cached.mjs')
  await copyFile(join(projectDirectory, 'resources', 'engines', 'my-upper-engine.mjs'), module)
  const cluster = ['--base-port', '0', '--coordinators', '1', '--stores', '1']
  const { app, page } = await startWindow(context, userData.path, [...cluster, '--add-engine', module])
  onTestFinished(async () => {
    await app.close()
    userData.remove()
  })
  await page.evaluate(`location.hash = '/overview'`)
  await page.getByText('Needs attention').waitFor()
  await apiOfPage(page).tables.create.mutate({ name: 'scratch', engine: 'memory' })

  await appendFile(module, "console.log('the new code')\n")
  const banner = page.getByRole('status').filter({ hasText: 'cached.mjs has changed' })
  await banner.filter({ hasText: 'in memory: scratch' }).getByRole('button', { name: 'Restart' }).click()
  await banner.waitFor({ state: 'hidden' })
  await page.keyboard.press('Control+j')
  await page.getByRole('tab', { name: 'Output' }).click()
  await page.getByRole('log').getByText('the new code').waitFor()
})

it('creates a table with replicas on a replicated Engine, and says that the Workbench cannot test it', async (context) => {
  const userData = temporaryDirectory()
  const module = join(projectDirectory, 'resources', 'engines', 'my-replicated-engine.ts')
  const cluster = ['--base-port', '0', '--coordinators', '1', '--stores', '2']
  const { app, page } = await startWindow(context, userData.path, [...cluster, '--add-engine', module])
  onTestFinished(async () => {
    await app.close()
    userData.remove()
  })
  const api = apiOfPage(page)

  await page.evaluate(`location.hash = '/data/new'`)
  await page.getByText('my-replicated-engine').click()
  await page.getByRole('textbox', { name: 'Name' }).fill('demo')
  await page.locator('form summary').click()
  await page.getByLabel('Replicas', { exact: true }).fill('2')
  await page.getByRole('button', { name: 'Create table' }).click()
  await page.waitForURL(/data\/\d+$/)

  const tableId = Number(page.url().split('/').at(-1))
  const { bytes } = await api.keyspace.resolve.query({ key: { kind: 'table', tableId, text: 'ada' } })
  const { operation, json } = getRequest(bytes)
  const { traceId } = await api.tracing.run.mutate({ operation, json, step: 'each' })
  await page.evaluate(`location.hash = '/live?trace=${traceId}'`)
  const live = new LiveScreen(page)
  await live.headlineSays(/^KvGet/)
  await live.stepUntil(/^S\d runs leader.prove in the Engine my-replicated-engine$/)
  await live.stepUntil(/^S\d runs cache.lookup in the Engine my-replicated-engine$/)

  await page.evaluate(`location.hash = '/workbench'`)
  await page.getByRole('button', { name: /Test my-replicated-engine/ }).click()
  await page
    .getByText(/Nothing was tested.*engine test .*my-replicated-engine\.ts/)
    .first()
    .waitFor()
  await page.getByText('my-replicated-engine was not tested').waitFor()
})
