import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'

const built = join(import.meta.dirname, '../../out/main')

it('saves compiled code once, and replaces a cache that is damaged', () => {
  const folder = mkdtempSync(join(tmpdir(), 'code-cache-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true })
  })
  cpSync(built, folder, { recursive: true, filter: (path) => path === built || path.endsWith('.cjs') })
  const run = () =>
    execFileSync(process.execPath, [join(folder, 'dingo-sandbox.cjs'), 'put', '--help'], {
      encoding: 'utf8',
      env: { ...process.env, NODE_PATH: join(built, '../../node_modules') },
    })
  const help = run()
  const cache = join(folder, 'code-cache')
  const [damaged = '', sound = ''] = readdirSync(cache, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.bin'))
    .map((name) => join(cache, name))
  const { mtimeMs } = statSync(sound)
  writeFileSync(damaged, 'x')
  expect(run()).toBe(help)
  expect(statSync(sound).mtimeMs).toBe(mtimeMs)
  expect(statSync(damaged).size).toBeGreaterThan(1)
})
