import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { chromium, type Page } from 'playwright-core'
import { afterAll, describe, expect, it, type TestContext } from 'vitest'
import { buildInstallers } from '../../installer/build-installers.mjs'
import { requireCapability } from '../support/capabilities'
import { apiOfPage } from '../window/support/api-of-page'
import { chromiumArgs } from '../window/support/chromium'
import { expectHelpOpensDocument } from '../window/support/help'
import { peopleTable, putRow, valueOfRow } from '../window/support/people-table'
import { temporaryDirectory } from '../window/support/temporary-directory'

/** Outside of the checkout, where the program cannot find packages that it lacks. */
const outside = temporaryDirectory()
let program: ChildProcess | undefined
let started: Promise<Page> | undefined

/** Builds and starts it once for all tests. */
async function thePage(context: TestContext): Promise<Page> {
  await requireCapability(context, 'electron')
  await requireCapability(context, 'display')
  return (started ??= build().then(start))
}

/** @returns the path of the executable */
async function build(): Promise<string> {
  // On all systems, the installed program has spaces in its path.
  const output = join(outside.path, 'my programs')
  expect(await buildInstallers(['--dir', `--config.directories.output=${output}`])).toBe(0)
  const folder = readdirSync(output).find((name) => /unpacked$|^mac/.test(name)) ?? ''
  const executable = {
    darwin: 'DingoDB Store Sandbox.app/Contents/MacOS/DingoDB Store Sandbox',
    win32: 'DingoDB Store Sandbox.exe',
  }[process.platform as string]
  return join(output, folder, executable ?? 'dingodb-store-sandbox')
}

/** Through the debugger of its page: the fuses forbid one for the main process, which Playwright's `_electron` needs. */
async function start(executable: string): Promise<Page> {
  const options = [
    `--user-data-dir=${join(outside.path, 'data')}`,
    '--lang=en-US',
    '--base-port=0',
    '--remote-debugging-port=0',
  ]
  const child = spawn(executable, [...chromiumArgs(), ...options], {
    cwd: outside.path,
    env: { ...process.env, LANG: 'en_US.UTF-8', LANGUAGE: 'en_US', NODE_PATH: undefined },
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  program = child
  let address: string | undefined
  const said: string[] = []
  for await (const line of createInterface(child.stderr)) {
    said.push(line)
    address = /DevTools listening on (\S+)/.exec(line)?.[1]
    if (address !== undefined) break
  }
  if (address === undefined) throw new Error(`The program has ended: ${said.join('\n')}`)
  child.stderr.resume()
  // The debugger listens before the window has a page, and Playwright may hang if it attaches that early.
  const targets = `http://${new URL(address).host}/json/list`
  await expect.poll(async () => (await fetch(targets)).text(), { timeout: 60_000 }).toMatch(/"url": "[^"]*#\//)
  const browser = await chromium.connectOverCDP(address, { noDefaults: true })
  const [window] = browser.contexts()
  const page = window?.pages()[0] ?? (await window?.waitForEvent('page'))
  if (page === undefined) throw new Error('The program has opened no window.')
  await page.getByRole('heading', { level: 1 }).waitFor()
  return page
}

afterAll(async () => {
  if (program?.exitCode === null) {
    program.kill()
    await once(program, 'exit')
  }
  // On Windows, Electron's other processes may use its files a little longer.
  await rm(outside.path, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 })
})

describe('the program of an installer', () => {
  // The first test also downloads electron-builder and packs the program.
  it('writes a row to a cluster on RocksDB', { timeout: 400_000 }, async (context) => {
    const api = apiOfPage(await thePage(context))
    const { tableId } = await peopleTable(api)
    await putRow(api, tableId, 'ada', 'Ada Lovelace')
    expect(await valueOfRow(api, tableId, 'ada')).toBe('Ada Lovelace')
    expect((await api.session.get.query()).engine).toBe('rocksdb')
  })

  it('has the lessons, and simulates an example of the Lab', async (context) => {
    const api = apiOfPage(await thePage(context))
    expect((await api.lessons.list.query()).length).toBeGreaterThan(10)
    const [example] = await api.lab.examples.query()
    await api.lab.openExample.mutate({ exampleId: example?.exampleId ?? '' })
    await expect.poll(async () => (await api.lab.get.query()).run?.branches[0]?.state).toBe('done')
  })

  it('opens a document from Help', async (context) => {
    await expectHelpOpensDocument(await thePage(context))
  })

  it('runs a raw engine, and nodes that use it, in processes of their own', async (context) => {
    const api = apiOfPage(await thePage(context))
    await api.workbench.choose.mutate({ engineId: 'example' })
    await expect.poll(async () => (await api.workbench.get.query()).observed?.name).toBe('my-engine')
    await api.workbench.startCluster.mutate({ engineId: 'example', on: 'all-nodes' })
    await expect.poll(async () => (await api.session.get.query()).phase).toBe('running')
    expect((await api.session.get.query()).isolation).toBe('process')
  })
})
