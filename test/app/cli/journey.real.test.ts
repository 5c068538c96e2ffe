// `.ci/wine` also runs this file with Windows' Node.
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { projectDirectory } from '#test/support/capabilities'
import { startCluster } from '#test/support/cluster-process'

let folder: string

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'journey 数据 '))
})
afterAll(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))

/** Runs the built command line, and returns its output. Rejects unless the exit status is 0. */
async function run(...args: readonly string[]): Promise<string> {
  const program = join(projectDirectory, 'out/main/dingo-sandbox.cjs')
  return (await promisify(execFile)(process.execPath, [program, ...args], { cwd: folder })).stdout
}

async function start() {
  const cluster = await startCluster(['--data-dir', join(folder, 'data'), '--base-port', '0'])
  onTestFinished(() => cluster.kill())
  expect(cluster.ready.nodes.filter(({ error }) => error !== null)).toEqual([])
  const options = ['--coordinators', cluster.ready.coordinators.join(','), '--timeout', '60000']
  return { ...cluster, run: (...args: readonly string[]) => run(...args, ...options) }
}

it('keeps a value when the cluster is killed, and imports a file after the restart', async () => {
  const first = await start()
  await first.run('table', 'create', 'notes')
  await first.run('put', 'greeting', '你好', '--table', 'notes')
  expect(await first.run('get', 'greeting', '--table', 'notes')).toBe('你好\n')
  await first.kill()

  const second = await start()
  expect(await second.run('get', 'greeting', '--table', 'notes')).toBe('你好\n')

  await writeFile(join(folder, 'people.csv'), 'id,name\r\n1,Ada\r\n2,Grace\r\n')
  await second.run('table', 'import', 'people', join(folder, 'people.csv'), '--create')
  expect(await second.run('get', '2', '--table', 'people')).toContain('Grace')
})

it('finds the defect of an engine that loses synced writes in a power loss', async () => {
  await run('engine', 'new', 'my-engine.mjs')
  const path = join(folder, 'my-engine.mjs')
  await writeFile(path, (await readFile(path, 'utf8')).replace('if (sync) await save(changed)', ''))

  await expect(run('engine', 'test', path, '--only', 'power-loss')).rejects.toMatchObject({
    code: 1,
    stdout: expect.stringContaining('engine-failures') as string,
  })
})
