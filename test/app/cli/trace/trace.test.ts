import { beforeEach, describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { putStages } from '#database/tracing/common/stages'
import { newBreakpoint } from '#test/database/tracing/tracing-harness'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { openRemoteStepping } from '#tools/stepping/remote-stepping'
import { CommandLine } from '../support'

const cluster = await SteppedCluster.withRegion()
const { env, simulated } = cluster
let line: CommandLine

beforeEach(() => {
  line = new CommandLine()
  line.clock = env.clock
  line.environment['DINGO_SANDBOX_COORDINATORS'] = cluster.host.addresses().coordinators.join()
  line.connect = (options) => new ClusterClient({ ...env, ...options, channels: simulated.createChannels() })
  line.openStepping = (options) => openRemoteStepping(env, simulated.network.transport('command line'), options)
})

const run = (...args: readonly string[]) => cluster.run(line.run(...args))

interface Traced {
  readonly state: string
  readonly key: string
  readonly regionId: string
  readonly stages: ReadonlyArray<{ readonly node: string; readonly stage: string; readonly before: unknown[] }>
}

describe('command trace put', () => {
  it('writes a value, and prints its stages on all nodes as a tree with durations', async () => {
    const { status, stdout, stderr } = await run('trace', 'put', 'r-test--cli', 'hello')
    expect([status, stderr]).toEqual([0, ''])
    expect(await cluster.get('cli')).toBe('hello')
    const lines = stdout.split('\n')
    expect(lines[0]).toMatch(/^KvPut of r-test--cli in region \d+: done after [\d.]+ ms$/)
    expect(lines[2]).toMatch(/^ *AT MS +TOOK MS +STAGE +WHY/)
    expect(lines[3]).toMatch(/^ *[\d.]+ +[\d.]+ +\* +client client\.kvPut +The coordinators answered/)
    for (const stage of putStages) expect(stdout).toContain(` ${stage} `)
    // The tree has the leader below the client, and followers and parts of stages below the leader.
    expect(stdout).toMatch(/\* {4}S\d service\.validate/)
    expect(stdout).toMatch(/ {5}S\d raft\.receive/)
    expect(stdout).toMatch(/ {7}S\d log\.record/)
  })

  it('breaks its lines between words in a terminal, and keeps the reasons in their column', async () => {
    line.columns = 90
    const lines = (await run('trace', 'put', 'r-test--narrow', 'hello')).stdout.trimEnd().split('\n')
    expect(lines.filter(({ length }) => length > 90)).toEqual([])
    const column = lines[2]?.indexOf('WHY') ?? 0
    const continued = lines.slice(3, -2).filter((each) => !/^ *\d+\.\d\d +\d+\.\d\d /.test(each))
    expect(new Set(continued.map((each) => each.search(/\S/)))).toEqual(new Set([column]))
  })

  it('puts each reason below its stage in a narrow terminal, names the store, and explains the star', async () => {
    line.columns = 70
    const { stdout } = await run('trace', 'put', 'r-test--narrower', 'hello')
    const lines = stdout.trimEnd().split('\n')
    expect(lines.filter(({ length }) => length > 70)).toEqual([])
    const heading = lines.findIndex((each) => each.includes('STAGE'))
    const reasons = lines.slice(heading + 1, -2).filter((each) => !/^ *\d+\.\d\d +\d+\.\d\d /.test(each))
    expect(Math.min(...reasons.map((each) => each.search(/\S/)))).toBeGreaterThan(lines[heading]!.indexOf('STAGE'))
    expect(stdout).toMatch(/asks\s+S\d\./)
    expect(lines.at(-1)).toBe('* The answer waited for this stage (the critical path).')
  })

  it('leaves JSON and values on one line in a terminal', async () => {
    line.columns = 40
    const value = 'many words '.repeat(9).trim()
    const { stdout } = await run('trace', 'put', 'r-test--long', value, '--json')
    expect(stdout.trimEnd()).not.toContain('\n')
    expect((await run('get', 'r-test--long')).stdout).toBe(`${value}\n`)
    expect((await run('scan', '--prefix', 'r-test--long')).stdout).toContain(value)
  })

  it('prints all data of each stage as JSON', async () => {
    const traced = (await cluster.run(line.json('trace', 'put', 'r-test--json', 'hello'))) as Traced
    expect(traced).toMatchObject({ state: 'done', key: 'r-test--json', regionId: String(cluster.regionId) })
    expect(traced.stages.filter(({ stage }) => stage === 'rawEngine.write')).toHaveLength(3)
    const [first] = traced.stages
    expect(first).toMatchObject({
      node: 'client',
      stage: 'client.kvPut',
      before: [{ type: 'dingodb.pb.store.KvPutRequest', content: { kv: { key: 'r-test--json', value: 'hello' } } }],
    })
  })

  it('steps through the stages with keys, and prints the data of each', async () => {
    line.keys = 'ooooo\nc'
    const { status, stderr, stdout } = await run('trace', 'put', 'r-test--steps', 'hello', '--step')
    expect(status).toBe(0)
    const stops = [...stderr.matchAll(/── (\S+) on (\S+)/g)].map(([, stage]) => stage)
    expect(stops.slice(0, 6)).toEqual(putStages.slice(0, 6))
    expect(stderr).toContain('takes request (dingodb.pb.store.KvPutRequest')
    expect(stderr).toContain('"key": "r-test--steps"')
    expect(stderr).not.toContain('$typeName')
    expect(stdout).toMatch(/done after [\d.]+ ms, not counting pauses\n/)
  })

  it.each([
    ['q', 'when the user quits'],
    ['', 'when there are no more keys'],
  ])('resumes the operation with the keys "%s" %s', async (keys) => {
    line.keys = keys
    const { status } = await run('trace', 'put', `r-test--let-go-${keys}`, 'hello', '--step')
    expect(status).toBe(0)
    expect(await cluster.get(`let-go-${keys}`)).toBe('hello')
  })

  it('refuses to trace while the program that runs the nodes pauses requests itself', async () => {
    const { breakpointId } = await cluster.controller.addBreakpoint(newBreakpoint({ stage: 'storage.kvPut' }))
    const refused = await run('trace', 'put', 'r-test--refused', 'hello')
    expect([refused.status, refused.stderr]).toEqual([1, expect.stringMatching(/^TRACING_BUSY: /)])
    expect(await cluster.get('refused')).toBeUndefined()
    await cluster.controller.removeBreakpoint(breakpointId)
  })

  it.each([
    [['trace', 'put', 'a'], 'VALUE is missing'],
    [['trace', 'put', 'a', 'b', '--step', '--json'], '--step cannot be combined with --json'],
    [['trace'], '"trace" needs another word'],
  ])('rejects the invalid command line %j', async (args, sentence) => {
    const { status, stderr } = await run(...args)
    expect([status, stderr]).toEqual([2, expect.stringContaining(sentence)])
  })
})

describe('command trace get', () => {
  it('reads a value, and prints the stages of the read', async () => {
    await cluster.put('read', 'hello')
    const { status, stdout } = await run('trace', 'get', 'r-test--read')
    expect(status).toBe(0)
    expect(stdout).toMatch(/^KvGet of r-test--read [^\n]*\nThe value is hello\n\n/)
    for (const stage of ['client.kvGet', 'engine.newReader', 'rawEngine.get', 'client.result']) {
      expect(stdout).toContain(` ${stage} `)
    }
    expect(stdout).toMatch(/Inside memory on S\d\nThis get was a point read.*\nNothing is known of what memory did/)
  })

  it('prints a read value as JSON, even if it is empty or longer than a trace keeps', async () => {
    for (const value of ['hello', '', 'long '.repeat(20_000)]) {
      await cluster.put('read', value)
      expect(await cluster.run(line.json('trace', 'get', 'r-test--read'))).toMatchObject({
        found: true,
        value: { text: value },
      })
    }
  })

  it('finds a plain key in a table with columns, as get does', async () => {
    const created = await run('table', 'create', 'names', '--column', 'name:VARCHAR', '--replicas', '1', '--json')
    const { partitions } = JSON.parse(created.stdout) as { partitions: Array<{ range: { start: { hex: string } } }> }
    const key = `${partitions[0]?.range.start.hex ?? ''}${Buffer.from('ada').toString('hex')}`
    expect(await run('put', key, '6869', '--hex')).toMatchObject({ status: 0, stderr: '' })
    const { status, stdout } = await run('trace', 'get', 'ada', '--table', 'names')
    expect([status, stdout]).toEqual([0, expect.stringContaining('\nThe value is hi\n')])
  })

  it('prints the key and the row of a table with columns', async () => {
    await run('table', 'create', 'cities', '--column', 'id:BIGINT', '--column', 'name:VARCHAR', '--replicas', '1')
    expect(await run('put', '{"id":7,"name":"Ulm"}', '--table', 'cities')).toMatchObject({ status: 0 })
    const { stdout } = await run('trace', 'get', '7', '--table', 'cities')
    expect(stdout).toMatch(/^\w+ of 7 in [^\n]*\nThe row is id = 7, name = Ulm\n/)
  })

  it('exits with 3 when the traced key has no value', async () => {
    const { status, stdout } = await run('trace', 'get', 'r-test--absent')
    expect([status, stdout]).toEqual([3, expect.stringContaining('\nThe key r-test--absent has no value.\n')])
    const missing = await run('trace', 'get', 'r-test--absent', '--json')
    const { found, value } = JSON.parse(missing.stdout) as { found: boolean; value: unknown }
    expect([missing.status, found, value]).toEqual([3, false, null])
  })

  it('prints the reason when a traced read fails', async () => {
    const { status, stdout } = await run('trace', 'get', 'x-nowhere')
    expect([status, stdout]).toEqual([1, expect.stringContaining('failed')])
    expect(stdout).toContain('CLIENT_NO_REGION')
  })
})

describe('commands trace create and trace drop', () => {
  const stagesOn = ({ stages }: Traced, node: string) =>
    stages.filter((each) => each.node === node).map(({ stage }) => stage)

  it('creates a table with the options of table create, and prints the seven steps of each store', async () => {
    const { status, stdout, stderr } = await run('trace', 'create', 'books', '--split-at', 'h', '--split-at', 'p')
    expect([status, stderr]).toEqual([0, ''])
    expect(stdout).toMatch(/^CreateTable of books: done after/)
    expect(stdout).toMatch(/C1 coordinator\.planRegions/)
    expect(stdout.match(/ {5}S2 region\.saveMeta/g)).toHaveLength(3)
    expect((await run('table', 'show', 'books')).status).toBe(0)
  })

  it('drops a table, and prints the stages of each store', async () => {
    await run('table', 'create', 'gone')
    const traced = (await cluster.run(line.json('trace', 'drop', 'gone'))) as Traced
    expect(traced).toMatchObject({ state: 'done', key: 'gone' })
    expect(stagesOn(traced, 'store-3')).toContain('region.reportDeleted')
    expect((await run('trace', 'drop', 'gone')).status).toBe(3)
  })

  it('steps through the creation and deletion of a vector table', async () => {
    for (const words of ['create points --vector 2 --replicas 1', 'drop points']) {
      line.keys = 'o'.repeat(40)
      const { status, stderr } = await run('trace', ...words.split(' '), '--step')
      expect(status).toBe(0)
      expect(stderr).toMatch(/── coordinator\.commitMeta on[^]*── region\.validate(?:Create|Destroy) on S\d/)
    }
  })

  it('ends with status 4 if too few stores have deleted the table', async () => {
    await run('table', 'create', 'stuck')
    for (const storeId of [20_002, 20_003]) await cluster.run(cluster.host.killNode(storeId))
    const { status, stdout } = await run('trace', 'drop', 'stuck', '--timeout', '3000')
    for (const storeId of [20_002, 20_003]) await cluster.run(cluster.host.startNode(storeId))
    expect([status, stdout]).toEqual([4, expect.stringContaining('1 of 3 stores has finished; 2 are needed')])
  })
})
