import { describe, expect, it } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { nodeUnavailable } from '#database/rpc/errors/call-errors'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

const WRITES = new Set(['KvBatchPut', 'KvBatchPutIfAbsent', 'TxnPrewrite', 'VectorAdd'])

/** Runs in place of a write, whose answer is then lost. */
type Fault = (send: () => Promise<unknown>, storeId: number) => Promise<unknown>

const kinds = {
  plain: { options: [], head: 'key,value', batch: 1_000 },
  columns: { options: ['--column', 'id:INT', '--column', 'value:INT'], head: 'id,value', batch: 1_000 },
  transactional: { options: ['--namespace', 'x'], head: 'key,value', batch: 1_000 },
  vector: { options: ['--vector', '1'], head: 'id,0', batch: 64 },
} as const

async function importing(kind: keyof typeof kinds, ...more: readonly string[]) {
  const { options, head, batch } = kinds[kind]
  const cluster = await TestCluster.start()
  const { host, env } = cluster
  const line = new CommandLine()
  /** One for each of the next writes. */
  const faults: Array<Fault | undefined> = []
  line.connect = () => {
    const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => async (method, request, given) => {
      const send = () => channel.unary(method, request, given)
      const fault = WRITES.has(method.name) ? faults.shift() : undefined
      if (fault === undefined) return send()
      await fault(send, host.nodes().find(({ serverAddress }) => serverAddress === channel.address)?.nodeId ?? 0)
      throw nodeUnavailable(channel.address, method.name, true, 'the connection broke')
    })
    return new ClusterClient({ ...env, channels, coordinators: host.addresses().coordinators })
  }
  const run = (...words: readonly string[]) => cluster.run(line.run(...words))
  expect(await run('table', 'create', 't', ...options, ...more)).toMatchObject({ status: 0 })
  const write = (rows: readonly string[], ...words: readonly string[]) => {
    line.files.set('rows.csv', Buffer.from([head, ...rows, ''].join('\n')))
    return run('table', 'import', 't', 'rows.csv', ...words)
  }
  const get = async (key: string) => (await run('get', key, '--table', 't')).stdout
  const kill: Fault = (send, storeId) => send().then(() => host.killNode(storeId))
  const restart: Fault = (_send, storeId) => host.killNode(storeId).then(() => host.startNode(storeId))
  const stores = host.nodes().filter(({ role }) => role === 'store')
  const killAll: Fault = (send) => send().then(() => Promise.all(stores.map(({ nodeId }) => host.killNode(nodeId))))
  const startAll = () => Promise.all(stores.map(({ nodeId }) => host.startNode(nodeId)))
  // The second batch repeats a key, and so waits for the first one.
  const twoBatches = ['1,55', ...Array.from({ length: batch - 1 }, () => '2,66'), '2,77', '3,88']
  return { cluster, line, faults, write, get, kill, restart, killAll, startAll, twoBatches }
}

describe.each(['plain', 'columns', 'transactional', 'vector'] as const)('an import into a table (%s)', (kind) => {
  it('refuses only the rows that existed before, even equal ones, if the leader is killed', async () => {
    const { faults, write, get, kill } = await importing(kind)
    await write(['1,55', '2,66'])
    faults.push(kill)
    const { stdout } = await write(['1,55', '2,77', '3,88', '3,88', '4,99'])
    expect(stdout).toBe('Wrote 2 rows to t, 3 rows refused.\n')
    expect(await get('2')).toContain('66')
    expect(await get('4')).toContain('99')
  })

  it('keeps the last row of a key with --replace if the leader is killed', async () => {
    const { faults, write, get, kill, twoBatches } = await importing(kind)
    faults.push(kill)
    const { stdout } = await write(twoBatches, '--replace', '--json')
    expect(JSON.parse(stdout)).toEqual({ written: twoBatches.length, refused: 0 })
    expect(await get('2')).toContain('77')
  })

  it('counts its own rows after an outage that is longer than the time limit of a call', async () => {
    const { cluster, faults, write, killAll, startAll } = await importing(kind)
    faults.push(killAll)
    cluster.env.clock.setTimer(12_000, () => void startAll())
    expect(await write(['1,55', '2,66'])).toMatchObject({ status: 0, stdout: 'Wrote 2 rows to t.\n' })
  })

  it('ends with status 4 and says how to continue if the stores stay down', async () => {
    const { faults, write, killAll } = await importing(kind)
    faults.push(killAll)
    const { status, stderr } = await write(['1,55', '2,66'])
    expect(stderr).toMatch(/gave up after \d+ s.*lines 1 to 3 may have been written.*--from-line 1/s)
    expect(status).toBe(4)
  })
})

it.each(['plain', 'vector'] as const)('stops before a row that a late request could overwrite (%s)', async (kind) => {
  const { faults, write, twoBatches } = await importing(kind)
  faults.push(() => Promise.resolve())
  expect(await write(['1,55'], '--replace')).toMatchObject({ status: 0 })
  faults.push(() => Promise.resolve())
  const { status, stderr } = await write(twoBatches, '--replace')
  expect(stderr).toContain('may still arrive')
  expect(status).toBe(4)
})

it('refuses a row that another client has written between two attempts', async () => {
  const { line, faults, write } = await importing('plain')
  faults.push(() => line.run('put', '1', 'other', '--table', 't'))
  expect((await write(['1,55', '2,66'])).stdout).toBe('Wrote 1 row to t, 1 row refused.\n')
})

it('makes no further attempt after Ctrl+C', async () => {
  const { line, faults, write, get } = await importing('plain')
  faults.push(
    () => Promise.resolve(line.interrupt.abort()),
    () => get('1'),
  )
  expect((await write(['1,55'])).status).toBe(4)
  expect(faults).toHaveLength(1)
})

describe.each(['plain', 'transactional'] as const)('an import into a table without replication (%s)', (kind) => {
  it.each([[[]], [['--replace']]])('fails if a restart has lost its earlier rows %j', async (words) => {
    const { faults, write, restart, twoBatches } = await importing(kind, '--engine', 'memory')
    faults.push(undefined, restart)
    const { status, stderr } = await write(twoBatches, ...words)
    expect(stderr).toMatch(/CLIENT_ROWS_LOST.*--from-line 1$/s)
    expect(stderr).not.toContain('Every row')
    expect(status).toBe(1)
  })

  it('does not report rows as written if they were in the memory of a killed store', async () => {
    const { faults, write, kill, twoBatches } = await importing(kind, '--engine', 'memory')
    faults.push(undefined, kill)
    expect((await write(twoBatches)).stderr).toMatch(/CLIENT_ROWS_LOST.*MemEngine.*--from-line 1$/s)
  })

  it('continues after a restart that has kept its rows', async () => {
    const { faults, write, restart, twoBatches } = await importing(kind, '--engine', 'rocks')
    faults.push(undefined, restart)
    expect(await write([...twoBatches, '1,99'], '--replace')).toMatchObject({ status: 0, stderr: '' })
  })
})
