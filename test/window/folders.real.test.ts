import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { runProgram } from '#test/app/cli/program'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { dingoFolders, writeFiles } from '#test/tools/folders/support'
import { apiOfPage } from './support/api-of-page'
import { expectAccessible } from './support/page-checks'
import { temporaryDirectory } from './support/temporary-directory'
import { until } from './support/until'
import { windowOrBrowser } from './support/window-hosts'

describe.each(await windowOrBrowser())('$name', (host) => {
  it('opens the folder of a killed store, then that of a damaged one of DingoDB, and then a running DingoDB', async (context) => {
    await host.require(context)
    const userData = temporaryDirectory()
    await writeFiles(userData.path, await dingoFolders('store-damaged'))
    const program = await host.start(context, userData.path, ['--base-port', '0', '--coordinators', '1'])
    onTestFinished(async () => {
      await program.end()
      userData.remove()
    })
    const { page } = program
    const api = apiOfPage(page)
    const go = (address: string) => page.evaluate(`location.hash = '${address}'`)
    const click = (name: string) => page.getByRole('button', { name, exact: true }).click()
    const see = (text: string | RegExp) => page.getByText(text).first().waitFor()
    await until('the cluster runs', async () => (await api.session.get.query()).phase === 'running')

    const coordinator = (await api.session.get.query()).nodes.find(({ role }) => role === 'coordinator')!
    const run = (command: string) => runProgram([...command.split(' '), '--coordinators', coordinator.serverAddress])
    await until('S2 has a replica of the example table', async () =>
      (await run('store show S2')).stdout.includes('NORMAL'),
    )
    await api.nodes.kill.mutate({ nodeId: 20_002 })
    await go('/stores?store=20002')
    await click('Open its folder')
    await see(/The folder of S2 has (?:a record|records) of/)
    await click('Close the folders')
    await see('2 of 3 stores running')

    await go('/connect')
    await click('Open a folder …')
    const field = page.getByRole('dialog').getByRole('textbox').first()
    await field.fill(userData.path)
    await field.press('Enter')
    await see('is not the folder of a store')
    await field.fill(join(userData.path, 'store-damaged'))
    await field.press('Enter')
    await see(/Missing in region 80022.*000026\.sst/)
    // Nothing may be said about nodes that were not asked.
    expect(await page.getByRole('main').innerText()).not.toMatch(/leader|Running|answer/)
    await expectAccessible(page)

    await go('/regions/80018?view=log')
    await see('The log is committed at least up to entry 1,052')
    await go('/data')
    await page.getByRole('link', { name: /^DM/ }).click()
    await see('Some rows are missing here.')

    // every-screen.real.test.ts reads the other views, but without the built program and without gRPC.
    const dingoDB = await FakeDingoDB.open({ overGrpc: true })
    onTestFinished(() => dingoDB.close())
    const coordinators = dingoDB.coordinators.map(({ address }) => address)
    const saved = await api.connections.save.mutate({ name: 'staging', colour: 'blue', coordinators, addressRules: [] })
    await api.connections.open.mutate({ connectionId: saved.connectionId })
    await see('Remote, read-only')
    const tables = (await api.tables.tree.query()).flatMap((schema) => schema.tables)
    await go(`/data/${tables.find(({ name }) => name === 'ORDERS')?.tableId}`)
    await page.getByRole('toolbar').getByText('h to p').waitFor()
  })
})
