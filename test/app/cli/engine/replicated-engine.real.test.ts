import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { startCluster } from '#test/support/cluster-process'
import { editedTemplate, KEEPS_CACHE_OF_OLD_TERM, type Edits } from '#test/tools/workbench/upper/planted-engines'
import { runProgram } from '../program'

// The tests share one folder, and depend on their order.

const TIMEOUT_MS = 240_000
let root: string
const local = (line: string) => runProgram(line.split(' '), '', 'pipe', root)

const writeEngine = (file: string, edits: Edits) =>
  writeFile(join(root, file), editedTemplate([["'my-replicated-engine'", "'shared'"], ...edits], 'typedReplicated'))

async function lineOf(file: string, code: string): Promise<string> {
  const lines = (await readFile(join(root, file), 'utf8')).split('\n')
  return `${file}:${lines.findIndex((line) => line.includes(code)) + 1}`
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'dingo-replicated-'))
  expect(await local('engine new shared.ts --upper --replicated')).toMatchObject({ status: 0 })
})
afterAll(() => rm(root, { recursive: true, force: true, maxRetries: 10 }))

it('refuses --replicated without --upper, and options that a replicated Engine cannot use', async () => {
  expect(await local('engine new raw.ts --replicated')).toMatchObject({ status: 2 })
  const refusal = { status: 2, stderr: expect.stringContaining('has one test') }
  expect(await local('engine test shared.ts --only volume')).toMatchObject(refusal)
})

it(
  "finds the stale read of a cache that outlives its leader's term, and shows the author's stages",
  async () => {
    await writeEngine('stale.ts', KEEPS_CACHE_OF_OLD_TERM)
    const { status, stdout } = await local('engine test stale.ts --first-seed 4')
    const stages = `leader.prove (${await lineOf('stale.ts', 'leader.prove')}), cache.lookup (${await lineOf('stale.ts', 'cache.lookup')}).`
    const [file] = await readdir(join(root, 'engine-failures'))
    expect([status, stdout]).toEqual([1, expect.stringContaining('Seed 4 fails the check linearizability')])
    expect(stdout).toContain(`the request passed through ${stages}`)
    expect(stdout).toContain(`lab open engine-failures/${file} --add-engine stale.ts`)

    const replayed = await local(`lab run engine-failures/${file} --add-engine stale.ts`)
    expect(replayed.stdout).not.toContain('Warning')
    expect(replayed).toMatchObject({ status: 1, stderr: expect.stringContaining(stages) })
  },
  TIMEOUT_MS,
)

it(
  'replays a saved failure first, and passes it and further seeds with the unchanged template',
  async () => {
    const again = await local('engine test stale.ts --json')
    const result: unknown = JSON.parse(again.stdout.trimEnd().split('\n').at(-1)!)
    expect(result).toMatchObject({ verdict: 'failed', file: expect.stringMatching(/\.lab$/) })
    expect(result).not.toHaveProperty('seed')

    const fixed = await local('engine test shared.ts --first-seed 1 --time 1')
    expect(fixed).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/saved +engine-failures[^]*No defect was found/),
    })
  },
  TIMEOUT_MS,
)

it('gives a table three replicas in a real cluster, and reads it after a split', async () => {
  const options = ['--coordinators', '1', '--base-port', '0', '--ephemeral', '--add-engine', join(root, 'shared.ts')]
  const cluster = await startCluster(options)
  onTestFinished(() => cluster.kill())
  const run = (line: string) => local(`${line} --coordinators ${cluster.ready.coordinators.join(',')}`)
  expect(await run('table create demo --engine shared --replicas 3')).toMatchObject({ status: 0 })
  expect(await run('put ada hello --table demo')).toMatchObject({ status: 0 })
  expect(await run('region split bob --table demo')).toMatchObject({ status: 0 })
  const { stdout } = await run('trace get ada --table demo')
  expect(stdout).toContain(`cache.lookup (${await lineOf('shared.ts', 'cache.lookup')})`)
  expect(stdout).toContain('hello')
})
