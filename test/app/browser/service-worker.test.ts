import { readFile } from 'node:fs/promises'
import { runInNewContext } from 'node:vm'
import { transformWithOxc } from 'vite'
import { expect, it } from 'vitest'

const SOURCE = 'src-main/app/browser/service-worker.ts'
const FOLDER = 'https://example.org/sandbox/'
const BUILD = { version: 'one', entry: 'assets/index.js', files: ['index.html', 'assets/index.js', 'assets/data.js'] }

it('does not keep the page that a server sends instead of a script that it does not have yet', async () => {
  const kept = new Map<string, Response>()
  const caches = {
    open: () => Promise.resolve({ put: (address: string, response: Response) => void kept.set(address, response) }),
    match: (address: string) => Promise.resolve(kept.get(address)?.clone()),
  }
  const scripts = new Set([`${FOLDER}assets/index.js`])
  const answer = (text: string, type: string) => new Response(text, { headers: { 'content-type': type } })
  const fetch = (address: string) =>
    Promise.resolve(scripts.has(address) ? answer('script', 'text/javascript') : answer(BUILD.entry, 'text/html'))
  const self = {
    registration: { scope: FOLDER },
    skipWaiting: () => undefined,
    oninstall: undefined as ((event: { waitUntil(work: Promise<unknown>): void }) => void) | undefined,
  }
  const { code } = await transformWithOxc(await readFile(SOURCE, 'utf8'), SOURCE)
  runInNewContext(code, { self, caches, fetch, BUILD, URL, Response })
  const install = () => new Promise((waitUntil) => self.oninstall?.({ waitUntil }))

  await expect(install()).rejects.toThrow('does not have assets/data.js')
  scripts.add(`${FOLDER}assets/data.js`)
  await install()
  expect(await kept.get(`${FOLDER}assets/data.js`)?.text()).toBe('script')
})
