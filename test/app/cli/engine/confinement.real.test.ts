import { existsSync } from 'node:fs'
import { copyFile, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { needs, projectDirectory } from '#test/support/capabilities'
import { wineCannot } from '#test/support/skip'
import { runProgram } from '../program'

const DELETE = "fs.rmSync('../outside.txt', { force: true })"
const REPLAY = 'engine replay case.ops --engine ./main.mjs'
const testOf = (run: string) => `engine test ./main.mjs --only ${run} --seed 1`

/** Creates `outside.txt`, and beside it the folder of an engine that runs `change` whenever it has opened. */
async function project(change: string, base = 'resources/engines/my-engine.mjs') {
  const root = await realpath(await mkdtemp(join(tmpdir(), 'confinement-')))
  onTestFinished(() => rm(root, { recursive: true, force: true }))
  const folder = join(root, 'engine')
  const outside = join(root, 'outside.txt')
  await mkdir(folder)
  await writeFile(outside, '')
  await copyFile(base, join(folder, 'base.mjs'))
  await writeFile(join(folder, 'case.ops'), '# dingo-sandbox operations 1\n# failed in 10 of 10 attempts\ncompact\n')
  await writeFile(
    join(folder, 'main.mjs'),
    `import fs from 'node:fs'
    import base from './base.mjs'
    export default { name: 'mine', async open(options) { const engine = await base.open(options); ${change}; return engine } }`,
  )
  const run = (line: string) => runProgram(line.split(' '), '', 'pipe', folder)
  return { root, folder, outside, run }
}

const stopsAt = (what: string) => ({ status: 3, stderr: expect.stringContaining(what) })

describe('an engine that deletes a file outside of its directory', () => {
  const inCompact = `engine.compact = async () => ${DELETE}`

  it.each([
    ['while its capabilities are observed', DELETE, testOf('differential')],
    ['in a run', inCompact, testOf('conformance')],
    ['in a replay', inCompact, REPLAY],
    ['while a list is shrunk', inCompact, 'engine shrink case.ops --engine ./main.mjs'],
    ['even if it catches the error', `try { ${DELETE} } catch {}`, REPLAY],
  ])('is stopped %s', async (_, change, command) => {
    const { outside, run } = await project(change)
    expect(await run(command)).toMatchObject(stopsAt(outside))
    expect(existsSync(outside)).toBe(true)
  })

  it.each(['../outside.txt', '..', 'all'])('may do so with --allow %s', async (allowed) => {
    const { outside, run } = await project(inCompact)
    expect(await run(`${REPLAY} --allow ${allowed}`)).toMatchObject({ status: 0 })
    expect(existsSync(outside)).toBe(false)
  })

  it('may not do so if only the beginning of its name is allowed', async () => {
    const { outside, run } = await project(inCompact)
    expect(await run(`${REPLAY} --allow ../outside`)).toMatchObject(stopsAt(outside))
  })
})

it('lets a package probe a path while it loads, and lets an engine use the network and node:sqlite', async () => {
  const { folder, run } = await project(`
    await import('prober')
    const server = (await import('node:net')).createServer()
    await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
    server.close()
    const sqlite = process.getBuiltinModule('node:sqlite')
    const url = (await import('node:url')).pathToFileURL(options.directory + '-sqlite')
    if (sqlite) {
      const create = (name, options = {}) => new sqlite.DatabaseSync(name, options).exec('CREATE TABLE IF NOT EXISTS t(a); INSERT INTO t VALUES (1)')
      create(url, { allowExtension: true })
      for (const name of ['', 'file::memory:', 'file:name?mode=memory', url + '?mode=rw&cache=private']) create(name)
      const { throws } = await import('node:assert')
      for (const query of ['?mode=ro', '?immutable=1']) throws(() => create(url + query), /readonly/)
      throws(() => create(url + '-missing?mode=rw'), /unable to open/)
    }`)
  await mkdir(join(folder, 'node_modules/prober'), { recursive: true })
  const probe = (code: string) => writeFile(join(folder, 'node_modules/prober/index.js'), code)
  await probe("try { require('node:fs').readdirSync('/opt/builds') } catch {}")
  expect(await run(REPLAY)).toMatchObject({ status: 0 })
  await probe("require('node:fs').readdirSync('/opt/builds')")
  expect(await run(REPLAY)).toMatchObject(stopsAt('--allow'))
})

describe('an engine under strace', await needs('strace'), () => {
  it.each([
    ['power-loss', 'UV_USE_IO_URING'],
    ['disk-faults', 'UV_THREADPOOL_SIZE'],
  ])('stays confined in %s', async (name, variableOfTracedProcess) => {
    const change = `if (process.env.${variableOfTracedProcess}) ${DELETE}`
    const { folder, outside, run } = await project(change, 'test/tools/workbench/recorded/level-binding.mjs')
    await symlink(join(projectDirectory, 'node_modules'), join(folder, 'node_modules'))
    expect(await run(testOf(name))).toMatchObject({
      ...stopsAt(outside),
      stdout: expect.stringContaining('it has native code'),
    })
    expect(existsSync(outside)).toBe(true)
  })
})

describe('a confined engine', () => {
  it('is stopped when it starts a process', async () => {
    const { run } = await project("(await import('node:child_process')).execSync('exit')")
    expect(await run(REPLAY)).toMatchObject(stopsAt('--allow all'))
  })

  it('is stopped when it imports TypeScript from outside of its project', async () => {
    const { root, folder, run } = await project('')
    await writeFile(join(root, 'other.ts'), '')
    await writeFile(join(folder, 'main.ts'), "import '../other.ts'")
    expect(await run('engine test ./main.ts')).toMatchObject(stopsAt(`access ${join(root, 'other.ts')}`))
  })

  it('loads through a link to its folder', wineCannot('create a junction'), async () => {
    const { root, folder, run } = await project('')
    await symlink(folder, join(root, 'link'), 'junction')
    expect(await run('engine replay case.ops --engine ../link/main.mjs')).toMatchObject({ status: 0 })
  })
})
