import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { nightly } from '#test/support/thorough'
import { brokenRules } from './support/page-checks'
import { dropFile } from './support/page-scripts.js'
import { asWebsite, type RunningProgram } from './support/window-hosts'

/** Tries to reach the data of the website and a server that would answer everybody. Reports what was refused. */
const hostileEngine = (server: string) => `
const attempts = {
  fetch: () => fetch('${server}'),
  request: () => new Promise((done, refuse) => {
    const request = new XMLHttpRequest()
    Object.assign(request, { onload: done, onerror: refuse })
    request.open('GET', '${server}')
    request.send()
  }),
  socket: () => new Promise((done, refuse) => {
    Object.assign(new WebSocket('${server}'.replace('http', 'ws')), { onopen: done, onerror: refuse })
  }),
  events: () => new Promise((done, refuse) => {
    Object.assign(new EventSource('${server}'), { onopen: done, onerror: refuse })
  }),
  script: () => importScripts('${server}'),
  module: () => import('${server}'),
  database: () => new Promise((done, refuse) => {
    Object.assign(indexedDB.open('any'), { onsuccess: done, onerror: refuse })
  }),
  cache: () => caches.open('any'),
  files: () => navigator.storage.getDirectory(),
  page: () => parent.document,
  storage: () => localStorage.length,
}
const results = await Promise.all(Object.entries(attempts).map(async ([name, attempt]) => {
  try {
    await attempt()
    return name + ': allowed'
  } catch {
    return name + ': refused'
  }
}))
export default { name: 'hostile', open() { throw new Error(results.join(', ')) } }`

describe('the Workbench of the website', () => {
  let program: RunningProgram
  let page: Page
  let example: string
  const requests: string[] = []
  const server = createServer(({ url = '' }, response) => {
    requests.push(url)
    response.writeHead(200, { 'access-control-allow-origin': '*', 'content-type': 'text/javascript' }).end('')
  })

  beforeAll(async () => {
    example = await readFile('resources/engines/my-engine.mjs', 'utf8')
    await once(server.listen(0, '127.0.0.1'), 'listening')
  })
  afterAll(async () => {
    server.close()
    await program?.end()
  })

  const editor = () => page.getByRole('textbox', { name: 'Code of my-engine.mjs' })
  async function write(code: string): Promise<void> {
    await editor().focus()
    await page.keyboard.press('ControlOrMeta+A')
    await page.keyboard.insertText(code)
  }
  const text = () => page.locator('main').innerText()
  const patiently = { timeout: 60_000, interval: 500 }

  it('passes the example, and finds a defect that the user writes', async (context) => {
    await asWebsite.require(context)
    program = await asWebsite.start(context, '', [])
    page = program.page
    await page.setViewportSize({ width: 1440, height: 900 })
    await page.getByRole('link', { name: 'Workbench' }).click()
    await page.getByRole('button', { name: 'Start from an example' }).click()
    await expect.poll(text, patiently).toMatch(/Random steps\s+passed/)
    await write(example.replace('exists ? 1 : 0', "exists && kind === 'put' ? 1 : 0"))
    await page.getByText(/^\d of \d+ steps are enough to show it/).waitFor({ timeout: 60_000 })
    await page.getByText('Look here first').waitFor()
    expect(await page.getByRole('list', { name: 'my-engine.mjs' }).getByRole('button').count()).toBeGreaterThan(0)
    expect(await brokenRules(page)).toEqual([])
    await page.keyboard.press('Escape')
    await page.keyboard.press('Tab')
    expect(await editor().evaluate((element) => element.matches(':focus'))).toBe(false)
  })

  it('lets an engine reach neither the network nor the data of the website', async () => {
    await write(hostileEngine(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`))
    const headline = page.getByRole('heading', { name: /storage: (?:allowed|refused)/ })
    await headline.waitFor({ timeout: 60_000 })
    // The line that reports them.
    await page.getByText('(my-engine.mjs:').first().waitFor()
    const results = (await headline.innerText()).match(/\w+: (?:allowed|refused)/g)
    expect([results?.length, results?.filter((each) => !each.endsWith('refused')), requests]).toEqual([11, [], []])
  })

  it('names the line of a syntax error in an engine', async () => {
    await write('export default {}\n\nlet a = = 1\n')
    await page.getByRole('heading', { name: /SyntaxError.*\(my-engine\.mjs:3\)/ }).waitFor({ timeout: 60_000 })
  })

  // It waits twice for a real time limit, which supervise.test.ts has on a simulated clock.
  it('ends an engine that never answers, and continues with corrected code', nightly, async () => {
    await write('for (;;);')
    await page.getByRole('heading', { name: 'did not answer for 10 seconds' }).waitFor({ timeout: 60_000 })
    await write(example)
    await expect.poll(text, patiently).toMatch(/Random steps\s+(?:running|passed)/)
  })

  it('shows the code after a reload, and asks before it replaces the code with the example', async () => {
    await write(`// Mine\n${example}`)
    await expect.poll(text, patiently).toMatch(/Random steps\s+(?:running|passed)/)
    await page.reload()
    await editor().getByText('// Mine').waitFor()
    await page.getByRole('button', { name: 'Restore the example' }).click()
    await page.getByRole('button', { name: 'Cancel' }).click()
    await editor().getByText('// Mine').waitFor()
    await page.getByRole('button', { name: 'Restore the example' }).click()
    await page.getByRole('button', { name: 'Replace my code' }).click()
    await editor().getByText('// Mine').waitFor({ state: 'detached' })
    await editor().getByText('// A raw engine to start from').waitFor()
    await editor().press('?')
    expect(await page.getByRole('dialog').count()).toBe(0)
  })

  it('puts a dropped engine into the editor', async () => {
    await page.evaluate(dropFile, {
      name: 'mine.mjs',
      base64: Buffer.from(`// Dropped\n${example}`).toString('base64'),
    })
    await editor().getByText('// Dropped').waitFor()
  })

  it('does not run saved code again after it has crashed the tab', async () => {
    const address = page.url()
    await Promise.all([page.waitForEvent('crash', patiently), write("'ab'.repeat(1e8).split('')")])
    page = await page.context().newPage()
    await page.setViewportSize({ width: 1440, height: 900 })
    await page.goto(address)
    await page.getByRole('heading', { name: 'The last test did not finish' }).waitFor()
    await write(example)
    await expect.poll(text, patiently).toMatch(/Random steps\s+(?:running|passed)/)
  })

  it('says that it cannot run a dropped file in TypeScript', async () => {
    await page.evaluate(dropFile, {
      name: 'mine.ts',
      base64: await readFile('resources/engines/my-engine.ts', 'base64'),
    })
    await page.getByText('The website runs only JavaScript.').waitFor()
  })

  it('shows a dropped file of operations, and runs it on the example', async () => {
    const operations = "# dingo-sandbox operations 1\nput default 'rose' 'red'\nget default 'rose'\n"
    await page.evaluate(dropFile, { name: 'plants.ops', base64: Buffer.from(operations).toString('base64') })
    await page.getByText('put rose = red').waitFor()
    await page.getByRole('button', { name: 'Run on a raw engine' }).click()
    await page.getByRole('menuitem', { name: 'my-engine.mjs' }).click()
    await expect.poll(text, patiently).toMatch(/my-engine\.mjs .*\b2 (?:calls|operations)/)
  })

  it('runs no code in the frame of the engines if a link opens it', async () => {
    await page.goto(new URL('engine-frame.html', page.url()).href)
    expect(await page.evaluate('[origin === "null", window.onmessage]')).toEqual([false, null])
  })
})
