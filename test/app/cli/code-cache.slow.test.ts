import { execFileSync } from 'node:child_process'
import { chownSync, cpSync, existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'

const built = join(import.meta.dirname, '../../../out/main')

/** A copy of the built program without a cache. */
function install() {
  const folder = mkdtempSync(join(tmpdir(), 'code-cache-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true })
  })
  cpSync(built, folder, { recursive: true, filter: (path) => path === built || path.endsWith('.cjs') })
  const run = (nodeArgs: readonly string[] = [], args = ['put', '--help']) =>
    execFileSync(process.execPath, [...nodeArgs, join(folder, 'dingo-sandbox.cjs'), ...args], {
      encoding: 'utf8',
      stdio: 'pipe',
      env: { ...process.env, NODE_PATH: join(built, '../../node_modules') },
    })
  return { folder, cache: join(folder, 'code-cache'), run }
}

const pathsIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name))

it('saves compiled code once, and replaces a cache that is damaged', () => {
  const { cache, run } = install()
  const help = run()
  const [sound = '', short = '', ...torn] = pathsIn(cache).filter((path) => path.endsWith('.bin'))
  const { mtimeMs } = statSync(sound)
  writeFileSync(short, 'x')
  // As after a power loss: the length is right, but the later blocks were never written.
  for (const path of torn) writeFileSync(path, readFileSync(path).fill(0, Math.floor(statSync(path).size / 2)))
  expect(run()).toBe(help)
  expect(statSync(sound).mtimeMs).toBe(mtimeMs)
  expect(statSync(short).size).toBeGreaterThan(1)
})

it('adds the functions of each kind of command to the chunks that an earlier one has saved', () => {
  const { cache, run } = install()
  run()
  const paths = pathsIn(cache).filter((path) => path.endsWith('.bin'))
  const bytes = () => paths.reduce((sum, path) => sum + statSync(path).size, 0)
  const before = bytes()
  expect(() => run([], ['get', 'ada', '--coordinators', '127.0.0.1:1'])).toThrow('127.0.0.1:1')
  expect(bytes()).toBeGreaterThan(before + 50_000)
})

it('saves nothing if the same chunks are loaded in another order, as in a shell', () => {
  const { folder, cache, run } = install()
  const first = join(folder, 'first-12345678.cjs')
  const second = join(folder, 'second-12345678.cjs')
  for (const path of [first, second]) writeFileSync(path, '')
  const runAndLoad = (...paths: string[]) => {
    const preload = join(folder, 'load.js')
    writeFileSync(preload, `process.once('exit', () => ${JSON.stringify(paths)}.forEach((path) => require(path)))`)
    run(['--require', preload])
    return pathsIn(cache).map((path) => [path, statSync(path).mtimeMs])
  }
  const saved = runAndLoad(first, second)
  expect(runAndLoad(second, first)).toEqual(saved)
})

it('runs a chunk that was edited without a change of its length', () => {
  const { folder, run } = install()
  expect(run()).toContain('the table of the keys')
  for (const path of pathsIn(folder).filter((each) => each.endsWith('.cjs'))) {
    writeFileSync(path, readFileSync(path, 'utf8').replaceAll('the table of the keys', 'THE TABLE OF THE KEYS'))
  }
  expect(run()).toContain('THE TABLE OF THE KEYS')
})

it.skipIf(process.platform === 'win32')('lets no other account change the cache, even with an open umask', () => {
  const { folder, cache, run } = install()
  const preload = join(folder, 'umask.js')
  writeFileSync(preload, 'process.umask(0)')
  run(['--require', preload])
  expect([cache, ...pathsIn(cache)].filter((path) => (statSync(path).mode & 0o022) !== 0)).toEqual([])
})

it.runIf(process.getuid?.() === 0)('leaves no files of root in the program of another account', () => {
  const { folder, cache, run } = install()
  chownSync(folder, 1234, 1234)
  run()
  expect(existsSync(cache)).toBe(false)
})
