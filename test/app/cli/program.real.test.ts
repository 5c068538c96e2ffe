import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { connectToCluster } from '#database/client/connect'
import { hostEnv } from '#database/cluster/host-env'
import { hasCapability, requireCapabilityOfAll } from '#test/support/capabilities'
import { startCluster, type ClusterProcess } from '#test/support/cluster-process'
import { runProgram, type Run } from './program'
import { CommandLine } from './support'

// Runs the built command against a real cluster; commands.slow.test.ts tests its output in detail.

let root: string
let cluster: ClusterProcess
const clusterArguments = () => ['--coordinators', '1', '--stores', '1', '--data-dir', join(root, 'cluster')]
beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'dingo-program-'))
  if (await hasCapability('rocksdb')) cluster = await startCluster([...clusterArguments(), '--base-port', '0'])
})
afterAll(async () => {
  if (await hasCapability('rocksdb')) await cluster.kill()
  await rm(root, { recursive: true, force: true })
})

const run = (...args: readonly string[]) =>
  runProgram([...args, '--coordinators', cluster.ready.coordinators.join(',')])
/** In this process, because a start of the program takes a second. For commands that need only the cluster. */
function runHere(...args: readonly string[]): Promise<Run> {
  const line = new CommandLine()
  line.clock = hostEnv().clock
  line.connect = (options) => connectToCluster(hostEnv(), options)
  return line.run(...args, '--coordinators', cluster.ready.coordinators.join(','))
}
/** In this process, with `--json`. */
const json = async (...args: readonly string[]) => {
  const { status, stdout, stderr } = await runHere(...args, '--json')
  expect({ status, stderr: status === 0 ? '' : stderr }).toEqual({ status: 0, stderr: '' })
  return JSON.parse(stdout) as Record<string, unknown>
}
const done = (stdout: string | RegExp): Run => ({
  status: 0,
  stdout: (typeof stdout === 'string' ? stdout : expect.stringMatching(stdout)) as string,
  stderr: '',
})

describe('the program dingo-sandbox as a client', () => {
  requireCapabilityOfAll('rocksdb')

  it('creates, lists, shows and drops tables with as many replicas as there are stores', async () => {
    const created = await run('table', 'create', 'people', '--partitions', '2')
    expect(created).toEqual({
      status: 0,
      stdout: expect.stringMatching(/^Created table DINGO\.people \(\d+\) with 2 regions\.\n$/) as string,
      stderr: expect.stringMatching(/^The cluster has 1 store, .*\n$/) as string,
    })
    expect(await json('table', 'create', 'things', '--replicas', '1')).toMatchObject({
      name: 'things',
      schema: 'DINGO',
      replicas: 1,
      partitions: [{ name: 'p0' }],
      regions: [{ state: 'NORMAL', leader: cluster.ready.stores[0] }],
    })
    expect(await runHere('table', 'list')).toEqual(done(/ DINGO +people +2 +1\n.* DINGO +things +1 +1\n$/))
    expect(await json('table', 'list')).toMatchObject({ tables: [{ name: 'people' }, { name: 'things' }] })
    expect(await runHere('table', 'show', 'people')).toEqual(
      done(/^DINGO\.people \(\d+\), 1 replica, partitioned by hash\n/),
    )
    expect(await json('table', 'show', 'people')).toMatchObject({ replicas: 1, partitionStrategy: 'hash' })
    expect(await runHere('table', 'drop', 'people')).toEqual(done('Dropped table people.\n'))
    expect(await json('table', 'drop', 'things')).toEqual({ table: 'things', dropped: true, confirmed: true })
    expect(await json('table', 'list')).toEqual({ tables: [] })
    expect((await runHere('table', 'show', 'people')).status).toBe(3)
    expect((await runHere('table', 'drop', 'people', '--json')).status).toBe(3)
  })

  it('creates, lists, shows and drops regions in a real cluster', async () => {
    const created = await run('region', 'create', 'mine', 'wregion-a', 'wregion-b')
    expect(created).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/^Created region \d+\.\n$/) as string,
    })
    const id = /\d+/.exec(created.stdout)?.[0] ?? ''
    const other = await json('region', 'create', 'other', 'wregion-b', 'wregion-c', '--replicas', '1')
    expect(other).toMatchObject({ name: 'other', replicas: 1, created: true })
    expect(await runHere('region', 'list')).toEqual(done(/ mine.* NORMAL .* S1 .* wregion-a +wregion-b\n/))
    const listed = (await json('region', 'list')) as { regions: Array<{ id: string }> }
    expect(listed.regions.map((region) => region.id)).toEqual(expect.arrayContaining([id, String(other['id'])]))
    expect(await runHere('region', 'show', id)).toEqual(
      done(/: NORMAL, epoch \d+-\d+\nfrom wregion-a up to wregion-b\n/),
    )
    expect(await json('region', 'show', id)).toMatchObject({ id, state: 'NORMAL', leaderStoreId: '20001' })
    expect(await runHere('region', 'drop', id)).toEqual(done(`Dropped region ${id}.\n`))
    expect(await json('region', 'drop', String(other['id']))).toEqual({
      id: other['id'],
      dropped: true,
      confirmed: true,
    })
    expect((await runHere('region', 'show', '987654321')).status).toBe(3)
  })

  it('puts, gets, deletes and scans text, hex, files and standard input', async () => {
    await json('table', 'create', 'kv', '--replicas', '1')
    const table = ['--table', 'kv']
    expect(await run('put', 'a', 'one', ...table)).toEqual(done(''))
    expect(await run('get', 'a', ...table)).toEqual(done('one\n'))
    expect(await runHere('put', '00ff', 'fffe', '--hex', ...table)).toEqual(done(''))
    expect(await runHere('get', '00ff', '--hex', ...table)).toEqual(done('fffe\n'))
    expect(await json('get', '00ff', '--hex', ...table)).toMatchObject({ found: true, value: { hex: 'fffe' } })
    expect(await runHere('put', 'empty', '', ...table)).toEqual(done(''))
    expect(await json('get', 'empty', ...table)).toMatchObject({ found: true, value: { hex: '', text: '' } })

    const input = join(root, 'in')
    const output = join(root, 'out')
    const bytes = Uint8Array.from({ length: 100_000 }, (_, index) => index % 251)
    await writeFile(input, bytes)
    expect(await run('put', 'file', '--value-file', input, ...table)).toEqual(done(''))
    expect(await run('get', 'file', '--output', output, ...table)).toEqual(done(''))
    // Windows has no file modes.
    if (process.platform !== 'win32') expect((await stat(output)).mode & 0o777).toBe(0o600)
    expect(new Uint8Array(await readFile(output))).toEqual(bytes)
    const connection = ['--coordinators', cluster.ready.coordinators.join(',')]
    expect(await runProgram(['put', 'piped', '-', ...table, ...connection], 'from outside')).toEqual(done(''))
    expect(await run('get', 'piped', '--output', '-', ...table)).toEqual(done('from outside'))
    expect(await json('put', 'b', 'two', ...table)).toMatchObject({ key: { text: 'b' }, written: true })

    expect(await run('scan', 'a', 'c', ...table)).toEqual(done('a\tone\nb\ttwo\n'))
    expect(await runHere('scan', '61', '63', '--hex', ...table)).toEqual(done('61\t6f6e65\n62\t74776f\n'))
    expect((await runHere('scan', '--prefix', 'b', '--json', ...table)).stdout).toBe(
      '{"key":{"hex":"62","text":"b"},"value":{"hex":"74776f","text":"two"}}\n',
    )
    expect(await json('scan', '--count', ...table)).toEqual({ count: 6 })
    expect(await runHere('scan', '--keys', '--limit', '2', ...table)).toEqual(done('\\x00ff\na\n'))

    expect(await runHere('delete', 'a', ...table)).toEqual(done(''))
    expect(await json('delete', 'b', ...table)).toMatchObject({ existed: true })
    expect(await json('delete', 'b', ...table)).toMatchObject({ existed: false })
    expect(await run('get', 'a', ...table)).toEqual({ status: 3, stdout: '', stderr: 'The key a has no value.\n' })
  })

  it('prints the status of a real cluster', async () => {
    expect(await run('status')).toEqual(
      done(
        /^COORDINATOR +SERVER\nC1 +\S+ +leader\n\nSTORE[^\n]*\nS1 +NORMAL .*\nRegions: .* degraded\nOnly "doctor" [^\n]*\n$/s,
      ),
    )
    expect(await json('status')).toMatchObject({
      coordinators: [{ address: cluster.ready.coordinators[0], leader: true }],
      stores: [{ id: '20001', state: 'NORMAL', server: cluster.ready.stores[0] }],
      regions: { withoutLeader: 0, degraded: 0 },
    })
  })

  it('exits with the documented status for each result', async () => {
    expect((await run('get', 'wnowhere')).status).toBe(3)
    expect(await run('gett', 'k')).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('Did you mean "get"?') as string,
    })
    const unreachable = await runProgram(['status', '--timeout', '300', '--coordinators', '127.0.0.1:1', '--json'])
    expect(unreachable).toMatchObject({ status: 1, stdout: '' })
    expect(JSON.parse(unreachable.stderr)).toMatchObject({ error: { code: 'COORDINATOR_NOT_REACHED' } })
  })

  it('adds a store to a running cluster, and removes it', async () => {
    expect(await run('store', 'add')).toEqual(done(/^Added S2 at 127\.0\.0\.1:\d+\.\n$/))
    expect(await json('status')).toMatchObject({ stores: [{}, { id: '20002', state: 'NORMAL' }] })
    expect(await run('store', 'remove', 'store-2')).toEqual(done('Removed S2.\n'))
    expect((await json('status'))['stores']).toHaveLength(1)
  })

  it('exits with 4 when a store accepts a write and never answers', async () => {
    await json('table', 'create', 'silent', '--replicas', '1')
    // The client writes only to a store that has said who it is, so the answers end with the write.
    const silent = createServer((socket) => {
      const store = connect(Number(cluster.ready.stores[0]?.split(':')[1]), '127.0.0.1')
      socket.on('data', (bytes) => bytes.includes('unanswered') && store.unpipe(socket))
      socket.on('error', () => undefined).on('close', () => store.destroy())
      socket.pipe(store).pipe(socket)
    })
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve))
    const address = silent.address()
    const port = typeof address === 'object' && address !== null ? address.port : 0
    const detour = ['--address', `${cluster.ready.stores[0] ?? ''}=127.0.0.1:${port}`]
    try {
      const outcome = await run('put', 'a', 'unanswered', '--table', 'silent', '--timeout', '1500', ...detour)
      expect(outcome).toMatchObject({ status: 4, stderr: expect.stringMatching(/^CLIENT_OUTCOME_UNKNOWN: /) as string })
    } finally {
      silent.close()
    }
  })
})

describe('the program dingo-sandbox cluster', () => {
  requireCapabilityOfAll('rocksdb')

  it('stops gracefully on SIGTERM, and keeps its data and ports for the next start', async () => {
    await runHere('table', 'create', 'kept')
    await runHere('put', 'a', 'one', '--table', 'kept')
    const { coordinators, stores } = cluster.ready
    expect(await cluster.stop()).toBe(0)
    cluster = await startCluster(clusterArguments())
    expect(cluster.ready).toMatchObject({ coordinators, stores })
    expect((await runHere('get', 'a', '--table', 'kept')).stdout).toBe('one\n')
  })

  it('keeps every acknowledged pair of an unreplicated table when it is killed', async () => {
    const connection = () => ['--coordinators', cluster.ready.coordinators.join(',')]
    expect(await runProgram(['table', 'create', 'ALONE', '--engine', 'mono', ...connection()])).toEqual({
      status: 0,
      stdout: expect.stringMatching(/^Created table DINGO\.ALONE \(\d+\) with 1 region\.\n$/) as string,
      stderr: '',
    })
    const values = ['one', 'two', 'three']
    for (const value of values) await runHere('put', value, value, '--table', 'ALONE')
    await cluster.kill()
    cluster = await startCluster(clusterArguments())
    for (const value of values) {
      expect(await runHere('get', value, '--table', 'ALONE')).toEqual(done(`${value}\n`))
    }
    const traced = await runProgram(['trace', 'put', 'four', 'four', '--table', 'ALONE', ...connection()])
    expect(traced).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/ rawEngine\.write .*one replica/) as string,
    })
    expect(traced.stdout).not.toMatch(/raftNode|raft\.send|log\.append/)
    expect(await runProgram(['table', 'drop', 'ALONE', ...connection()])).toEqual(done('Dropped table ALONE.\n'))
  })

  it('prints which node has failed to start, and continues without it', async () => {
    const directory = join(root, 'damaged')
    const args = ['--coordinators', '1', '--stores', '2', '--data-dir', directory, '--base-port', '0']
    const first = await startCluster(args)
    expect(await first.stop()).toBe(0)
    await rm(join(directory, 'store-2', 'data'), { recursive: true })
    await writeFile(join(directory, 'store-2', 'data'), 'no folder')
    const second = await startCluster(args)
    try {
      expect(second.ready.nodes).toMatchObject([
        { name: 'coordinator-1', state: 'running', error: null },
        { name: 'store-1', state: 'running', error: null },
        { name: 'store-2', state: 'failed', error: { code: expect.any(String) as string } },
      ])
    } finally {
      expect(await second.stop()).toBe(0)
    }
    expect(second.complaints()).toMatch(/^S2 failed: [A-Z_]+: .*\n.*The cluster works without S2\.\n/)
    expect(second.complaints()).not.toContain('[object Object]')
  })

  it('leaves nothing of an ephemeral cluster behind, even if it was killed', async () => {
    const temporary = await mkdtemp(join(root, 'tmp-'))
    const args = ['--coordinators', '1', '--stores', '1', '--ephemeral', '--base-port', '0']
    const environment = { TMPDIR: temporary, TEMP: temporary, TMP: temporary }
    const first = await startCluster(args, undefined, environment)
    expect(await readdir(temporary)).toHaveLength(1)
    await first.kill()
    expect(await readdir(temporary)).toHaveLength(1)
    const second = await startCluster(args, undefined, environment)
    expect(await readdir(temporary)).toHaveLength(1)
    expect(await second.stop()).toBe(0)
    expect(await readdir(temporary)).toEqual([])
  })
})
