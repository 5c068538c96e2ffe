import { describe, expect, it, onTestFinished } from 'vitest'
import { ClusterClient } from '#database/client/cluster-client'
import { lockForEver } from '#test/support/call-store'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { untilDone } from '#test/support/sleep-driven-clock'
import { TestCluster } from '#test/support/test-cluster'
import { CommandLine } from '../support'

async function setUp() {
  const cluster = await FakeDingoDB.open()
  cluster.nowMs = () => 1_797_722_745_000
  onTestFinished(() => cluster.close())
  const line = new CommandLine()
  line.connect = () => cluster.client()
  return { cluster, line }
}

it('lists locks with their transactions', async () => {
  const { line } = await setUp()
  const { status, stdout, stderr } = await line.run('lock', 'list', '--table', 'accounts')
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' })
  const rows = stdout.trimEnd().split('\n')
  expect(rows).toHaveLength(5)
  expect(rows[1]).toMatch(
    /^ACCOUNTS .* lock .*57649314918825984 +57649293504282624 .*2026-\d\d-\d\d .* \d+[smhd] +expired /,
  )
  const json = JSON.parse((await line.run('lock', 'list', '--region', '1072', '--json')).stdout) as unknown
  expect(json).toMatchObject({
    hasMore: false,
    transactions: [
      { waiters: null, state: 'ended', locks: [{ table: 'ACCOUNTS', regionId: 1072, operation: 'put' }] },
      { state: 'running', locks: [{ key: { hex: '74000000000000046f8000006700000001' } }] },
    ],
  })
})

it('names regions whose locks could not be read, and fails', async () => {
  const { cluster, line } = await setUp()
  cluster.region(1071).leaderStoreId = 0
  const { status, stdout, stderr } = await line.run('lock', 'list', '--table', 'ACCOUNTS')
  expect(status).toBe(1)
  expect(stdout).toContain('ACCOUNTS')
  expect(stderr).toContain('Region 1071 has no leader')
  expect((await line.run('lock', 'list', '--table', 'NONE')).status).toBe(3)
  const silent = await line.run('lock', 'list', '--region', '1071')
  expect(silent.stdout).toBe('No locks were found in the regions that were read.\n')
})

it('prints one line for a store that does not answer, also if it leads several regions', async () => {
  const { cluster, line } = await setUp()
  await cluster.stop(cluster.store(20_003))
  const { stderr } = await untilDone(cluster.clock, line.run('lock', 'list'))
  expect(stderr).toMatch(
    /^Store 20003 could not be read, so the locks of \d+ regions are missing\. --json lists them\.$/,
  )
})

async function setUpOwn() {
  const cluster = await TestCluster.start()
  const connect = () =>
    new ClusterClient({
      ...cluster.env,
      channels: cluster.simulated.createChannels(),
      coordinators: cluster.host.addresses().coordinators,
    })
  const line = new CommandLine()
  line.connect = connect
  await cluster.run(line.run('table', 'create', 'accounts', '--namespace', 'x'))
  return { cluster, line, connect }
}

it('knows that the lock of a dead client has expired, although the cluster has been idle since', async () => {
  const { cluster, line, connect } = await setUpOwn()
  const client = connect()
  const [table] = await cluster.run(client.tables.list())
  const transaction = await cluster.run(client.transactions.begin({ isPessimistic: true }))
  await cluster.run(transaction.lock(client.tables.keys(table!).encode(Buffer.from('Ben'))))
  await client.close()
  expect((await cluster.run(line.run('lock', 'list'))).stdout).toContain('running')
  await cluster.run(cluster.env.clock.sleep(30_000))
  expect((await cluster.run(line.run('lock', 'list'))).stdout).toContain('expired')
})

it('lists the transactions that wait for others, and deadlocks', async () => {
  const { cluster, line } = await setUpOwn()
  // Each locks its own row first, and then needs that of the other.
  const scripts = Object.entries({ Anna: 'Ben', Ben: 'Anna' }).map(([own, other]) => {
    line.files.set(own, Buffer.from(`begin pessimistic\nput ${own} 1\nlock ${other}`))
    return line.run('txn', own, '--table', 'accounts')
  })
  let text = ''
  await cluster.until(async () => (text = (await line.run('lock', 'list')).stdout).includes('deadlock'))
  expect(text).toMatch(
    /\n\n +TRANSACTION +WAITS FOR +KEY +TIME +STATE\n(\d+) +(\d+) +\w+ +0s +deadlock\n\2 +\1 +\w+ +0s +deadlock\n$/,
  )
  const { stdout } = await cluster.run(line.run('lock', 'list', '--json'))
  expect(JSON.parse(stdout)).toMatchObject({ transactions: Array(2).fill({ waiters: [{ isDeadlock: true }] }) })
  const doctor = await cluster.run(line.run('doctor'))
  expect(doctor.status).toBe(5)
  expect(doctor.stdout).toContain('2 transactions are in a deadlock')
  expect(doctor.stdout).toMatch(
    /transaction (\d+) waits for (\d+), which has locked .*\n.*transaction \2 waits for \1, /,
  )
  await cluster.run(Promise.all(scripts))
})

describe('a lock that never expires', () => {
  async function setUpLock() {
    const { cluster, line } = await setUpOwn()
    const [table] = await cluster.run(cluster.client.tables.list())
    const keys = cluster.client.tables.keys(table!)
    const rows = ['Anna', 'Ben'].map((name) => keys.encode(Buffer.from(name)))
    const startTs = String(await lockForEver(cluster, rows))
    const run = (...args: readonly string[]) => cluster.run(line.run(...args))
    return { cluster, line, run, startTs }
  }

  it('is listed, and found by "doctor" after ten minutes', async () => {
    const { cluster, run, startTs } = await setUpLock()
    expect((await run('lock', 'list')).stdout).toMatch(/Anna .* running +never\n/)
    expect((await run('doctor')).stdout).toContain('No problems')
    await cluster.run(cluster.env.clock.sleep(11 * 60_000))
    const { status, stdout } = await run('doctor')
    expect(status).toBe(5)
    expect(stdout).toContain('1 transaction has locked rows for more than 10 minutes')
    expect(stdout).toMatch(new RegExp(`accounts/Anna, by transaction ${startTs} since `))
    const [, ...command] = /"dingo-sandbox lock (resolve) (--hex) (\w+)"/.exec(stdout) ?? []
    expect((await run('lock', ...command, '--yes')).status).toBe(0)
    expect((await run('doctor')).stdout).toContain('No problems')
  })

  it('is removed by "lock resolve", which first says what will happen, and asks', async () => {
    const { line, run, startTs } = await setUpLock()
    const resolve = ['lock', 'resolve', 'Ben', '--table', 'accounts']
    const refused = await run(...resolve)
    expect(refused.status).toBe(1)
    expect(refused.stderr).toContain(`Transaction ${startTs} still looks alive. Its writes in 2 rows will be undone.`)
    expect((await run('lock', 'list')).stdout).toContain('Ben')
    line.standardInput = Buffer.from('yes\n')
    expect(await run(...resolve)).toMatchObject({
      status: 0,
      stdout: `Transaction ${startTs} is rolled back. Its locks are removed.\n`,
    })
    expect((await run('lock', 'list')).stdout).toBe('There are no locks.\n')
    expect(await run(...resolve)).toMatchObject({ status: 3, stderr: expect.stringContaining('has locked') as string })
  })
})
