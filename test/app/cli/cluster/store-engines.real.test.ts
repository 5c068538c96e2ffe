import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { resolveStoreEngine } from '#app/cli/cluster/engine-option'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'
import { runProgram } from '../program'

// The tests share one cluster of the built program, and depend on their order.

let root: string
let cluster: ClusterProcess
const path = (name: string) => join(root, name)
const start = (...more: readonly string[]) =>
  startCluster([
    '--coordinators',
    '1',
    '--stores',
    '2',
    '--engine',
    'level',
    '--base-port',
    '0',
    '--data-dir',
    path('cluster'),
    ...more,
  ])
const run = (...args: readonly string[]) =>
  runProgram([...args, '--coordinators', cluster.ready.coordinators.join(',')])

const LOSSY = `import { appendFileSync } from 'node:fs'
import sound from './sound.mjs'
let writes = 0
export default {
  name: 'lossy',
  async open(options) {
    const engine = await sound.open(options)
    const write = engine.write.bind(engine)
    engine.write = (batch, how) => {
      if (++writes % Number(options.settings.every) !== 0) return write(batch, how)
      const row = batch.find(({ columnFamily }) => columnFamily === 'default')
      const { lost } = options.settings
      if (row && lost) appendFileSync(lost, writes + ' ' + Buffer.from(row.key).toString('hex') + ' ')
      return write([], how)
    }
    return engine
  },
}`

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'dingo-store-engines-'))
  await runProgram(['engine', 'new', path('sound.mjs')])
  await writeFile(path('lossy.mjs'), LOSSY)
  cluster = await start('--store-engine', 'memory')
})
afterAll(async () => {
  await cluster.kill()
  await rm(root, { recursive: true, force: true, maxRetries: 10 })
})

describe('a store on another engine', () => {
  it('is added to a running cluster, and "status" names the engines', async () => {
    const added = await run(
      'store',
      'add',
      '--engine',
      path('lossy.mjs'),
      '--set',
      'every=50',
      '--set',
      `lost=${path('lost')}`,
    )
    expect(added).toMatchObject({ status: 0, stdout: expect.stringContaining('region move REGION --to S3') })
    expect((await run('status')).stdout).toMatch(/S1 .* on LevelDB\nS2 .* on memory\nS3 .* on lossy\n/)
  })

  it('names the write that its engine has lost, and saves calls that lose it again', async () => {
    await run('table', 'create', 'demo')
    const lost = () =>
      readFile(path('lost'), 'utf8').then(
        (text) => text.trim().split(' '),
        () => [],
      )
    // A store that lags applies several rows in one write.
    while ((await lost()).length < 4)
      expect((await run('table', 'fill', 'demo', '--rows', '150')).stdout).toBe('Wrote 150 rows to demo.\n')
    const [, , write = '', key = ''] = await lost()
    const { stdout } = await run('engine', 'calls', 'S3', key, '--save', path('calls.ops'))
    expect(stdout).toMatch(new RegExp(`touched demo/fill-.* write ${write} +put default 0x${key} `, 's'))
    expect(stdout).not.toContain('missing')
    const replay = (...engine: readonly string[]) =>
      runProgram(['engine', 'replay', path('calls.ops'), '--engine', ...engine])
    expect(await replay(path('lossy.mjs'), '--set', 'every=50')).toMatchObject({
      status: 1,
      stdout: expect.stringContaining(`get default 0x${key}`),
    })
    expect(await replay(path('sound.mjs'))).toMatchObject({ status: 0 })
  })

  it('is the only kind of store that records without being asked', async () => {
    expect(await run('engine', 'calls', 'S1', '61')).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(/S1 has not recorded.*--record DIR/s),
    })
  })

  it('is not added if its engine does not load', async () => {
    await writeFile(path('broken.mjs'), 'throw new Error("not today")')
    const { status, stderr } = await run('store', 'add', '--engine', path('broken.mjs'))
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining('not today') })
    expect(await readdir(path('cluster'))).not.toContain('store-4')
  })

  it('runs in a child process after a restart that names its engine', async () => {
    await cluster.stop()
    cluster = await start('--store-engine', path('lossy.mjs'), '--remote-access', 'inspection')
    expect(cluster.ready.nodes.slice(1)).toMatchObject([
      { state: 'running', isolation: 'worker' },
      { state: 'running', isolation: 'worker', engine: 'memory' },
      { state: 'running', isolation: 'process', engine: 'lossy.mjs' },
    ])
  })

  it('is refused if other machines may have the secrets', async () => {
    expect((await run('store', 'add', '--engine', path('sound.mjs'))).stderr).toContain(
      '--remote-access does not accept',
    )
  })

  it('finds the files of its command from any working directory', async () => {
    expect(await resolveStoreEngine('exec:./engine package.json 1.5 .', [])).toMatchObject({
      command: [resolve('engine'), resolve('package.json'), '1.5', '.'],
    })
  })
})
