import { describe, expect, it, onTestFinished } from 'vitest'
import { RemoteCluster } from '#app/session/connections/remote-cluster'
import { OpenCluster } from '#app/session/open-cluster'
import { SeededRandom } from '#base/env'
import type { SimulatedClock } from '#base/env/simulated'
import { ClusterClient } from '#database/client/cluster-client'
import { english } from '#locales/app/text'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { openLibraryClient } from '#tools/library-api/library-client'
import { findTable } from '#tools/operations/find-table'
import { importRows } from '#tools/operations/import-rows'
import { exportRows } from '#tools/row-files/export-rows'
import { findingsOf } from '../app/cli/doctor/follow-advice'
import { CommandLine } from '../app/cli/support'
import type { FakeDingoDB } from '../support/fake-dingodb/fake-dingodb'
import { beginOutage, jumpIntoOutage, outages, secondRounds, type Timeline } from '../support/fake-dingodb/outages'
import { TestCluster } from '../support/test-cluster'
import { clusterToChange } from './cluster-to-change'

const ROWS = 'key,value\na,1\nb,2\n'
const slowElections = Object.keys(secondRounds) as Array<keyof typeof secondRounds>

/** The store 20003 leads the table T and the SQL layer's table SHOP.ORDERS. */
async function clusterWithTable() {
  const opened = await clusterToChange('end', { stores: 3, withVectors: false })
  const { cluster, clock, run } = opened
  await run('table create T')
  await run('table import T -', { input: ROWS })
  for (const region of cluster.regions.values()) if (/_(T|ORDERS)_/.test(region.name)) region.leaderStoreId = 20_003
  await clock.advance(20_000)
  /** Runs a command, and begins the outage just before the command's first call for rows reaches the store. */
  async function runInto(outage: Timeline, ...args: Parameters<typeof run>) {
    const startMs = clock.monotonicMs()
    let hasBegun = false
    const open = cluster.channels.bind(cluster)
    cluster.channels = () => {
      const channels = open()
      const to: typeof channels.to = (address) => ({
        address,
        unary: async (method, ...rest) => {
          if (!hasBegun && method.parent.name === 'StoreService' && address === cluster.store(20_003).address) {
            hasBegun = true
            await beginOutage(cluster, outage)
          }
          return channels.to(address).unary(method, ...rest)
        },
      })
      return { to, close: () => channels.close() }
    }
    return { ...(await run(...args)), seconds: (clock.monotonicMs() - startMs) / 1_000 }
  }
  return { ...opened, runInto }
}

describe.each(slowElections)('during a slow election after %s', (name) => {
  const outage = secondRounds[name]
  const subject = name.startsWith('store') ? /Region \d+ has no leader that answers/ : /coordinators have no leader/

  it.each(['table export T', 'table export SHOP.ORDERS', 'scan --table SHOP.ORDERS --count'])(
    '"%s" waits, says so once, and has all rows',
    async (command) => {
      const { run, runInto } = await clusterWithTable()
      const expected = await run(`${command} --no-compare`)
      const { status, stdout, stderr } = await runInto(outage, `${command} --no-compare`)
      expect({ status, stdout }, stderr).toEqual({ status: 0, stdout: expected.stdout })
      expect(stderr).toMatch(subject)
      expect(stderr.match(/Waiting/g)).toHaveLength(1)
    },
  )

  // A client that has never reached the leader cannot tell its silence from a wrong address.
  if (name !== 'leading-coordinator-suspended')
    it('an import that begins then writes all rows', async () => {
      const { cluster, run } = await clusterWithTable()
      await beginOutage(cluster, outage)
      const { status, stderr } = await run('table import T - --replace', { input: 'key,value\na,3\nc,4\n' })
      expect(status, stderr).toBe(0)
      expect(stderr).toContain('Waiting')
      expect((await run('scan --table T')).stdout).toMatch(/a\t3\nb\t2\nc\t4/)
    })

  it('an import and an export in the window wait, and the window can say why', async () => {
    const { cluster, clock } = await clusterWithTable()
    const open = await clock.finish(openInWindow(cluster, clock))
    const transfer = async () => {
      const job = await open.forLongJob()
      const table = await findTable(job, 'T', undefined)
      await importRows(job.client, table, [{ line: 1, cells: ['c', '4'] }], { replaces: true, isDry: false })
      const options = { skipsComparison: true }
      return (await exportRows(job.client, await job.catalogue(), table, 'csv', undefined, [], options)).text
    }
    await clock.finish(transfer())
    await beginOutage(cluster, outage)
    const [first, reason, second] = await clock.finish(
      Promise.all([transfer(), clock.sleep(30_000).then(() => open.waitReason), clock.sleep(40_000).then(transfer)]),
    )
    expect(english(reason ?? '')).toMatch(subject)
    for (const file of [first, second]) expect(file).toMatch(/a,1\s+b,2\s+c,4/)
    await clock.advance(5_000)
    expect(open.waitReason).toBeUndefined()
  })
})

describe('a command', () => {
  it.each(['table export T --timeout 4000', 'get a --table T'])(
    '"%s" does not wait for an election',
    async (command) => {
      const { runInto } = await clusterWithTable()
      const { status, seconds, stderr } = await runInto(secondRounds['store-killed'], command)
      expect(status).not.toBe(0)
      expect(seconds).toBeLessThan(command.includes('timeout') ? 6 : 12)
      expect(stderr).not.toMatch(/network|Waiting/)
    },
  )

  it('does not wait for an election that too few stores could win', async () => {
    const { runInto } = await clusterWithTable()
    const { status, seconds } = await runInto(outages['two-stores-killed'], 'table export T')
    expect(status).not.toBe(0)
    expect(seconds).toBeLessThan(15)
  })

  it('gives up on an election that does not end', async () => {
    const { runInto } = await clusterWithTable()
    const { status, seconds, stderr } = await runInto({ 0: secondRounds['store-killed'][0] }, 'table export T')
    expect(status).not.toBe(0)
    expect(seconds).toBeLessThan(120)
    expect(stderr).toMatch(/timed out after 1\d{5} ms/)
  })
})

it('lets a scan of the library wait for an election, but not a get', async () => {
  const { cluster, clock } = await clusterWithTable()
  const library = openLibraryClient({
    env: { clock, random: new SeededRandom(1) },
    transport: { createChannels: () => cluster.channels(), openStream: () => expect.unreachable() },
    coordinators: [],
    client: cluster.client(),
    remote: { version: undefined },
    waitsForElections: true,
  })
  const table = await clock.finish(library.table('T'))
  await beginOutage(cluster, secondRounds['store-killed'])
  await expect(clock.finish(table.get('a'))).rejects.toMatchObject({ code: 'CLIENT_TIMED_OUT' })
  const keys: string[] = []
  const scan = async () => {
    for await (const { key } of table.scan({ compareReplicas: false })) keys.push(String(key))
  }
  await clock.finish(scan())
  expect(keys).toEqual(['a', 'b'])
})

it('does not delay the failure of an export from one of our own clusters', async () => {
  const cluster = await TestCluster.start()
  const { host, env } = cluster
  const line = new CommandLine()
  const { coordinators } = host.addresses()
  line.connect = ({ readOnly }) =>
    new ClusterClient({ ...env, channels: cluster.simulated.createChannels(), readOnly, coordinators })
  await cluster.run(line.run('table', 'create', 'T'))
  const storeIds = (await cluster.run(cluster.client.inspection.stores())).map(({ id }) => id)
  for (const from of storeIds)
    for (const to of storeIds) if (from < to) await cluster.run(host.faults.disconnectLink(from, to))
  await cluster.run(env.clock.sleep(10_000))
  const startMs = env.clock.monotonicMs()
  expect((await cluster.run(line.run('table', 'export', 'T'))).stderr).toMatch(/^CLIENT_TIMED_OUT.*has no leader/s)
  expect(env.clock.monotonicMs() - startMs).toBeLessThan(15_000)
})

describe('doctor', () => {
  it.each([
    ['store-killed', 5],
    ['store-killed', 20],
    ['store-suspended', 20],
    ['leading-coordinator-killed', 5],
    ['leading-coordinator-killed', 35],
  ] as const)('advises waiting, and no look at the network, after %s at %i s', async (outage, second) => {
    const { cluster, run } = await clusterWithTable()
    await jumpIntoOutage(cluster, outage, second)
    const errors = (await findingsOf(run)).filter(({ severity }) => severity === 'error')
    const advice = errors.map((each) => each.advice).join(' ')
    expect(advice).toMatch(/election/)
    expect(advice).not.toMatch(/network|Raft address/)
    const actions = errors.flatMap(({ steps }) => steps.map(({ action }) => action))
    expect(actions).toContain('wait')
    expect(actions).not.toContain('repair-network')
  })
})

async function openInWindow(cluster: FakeDingoDB, clock: SimulatedClock): Promise<OpenCluster> {
  const remote = await RemoteCluster.connect(
    {
      clock: cluster.clock,
      random: new SeededRandom(1),
      disk: { status: () => Promise.resolve(undefined), readFile: () => Promise.resolve(new Uint8Array()) },
      access: undefined,
      createChannels: () => cluster.channels(),
    },
    {
      connectionId: 'c1',
      name: 'Production',
      colour: 'red',
      coordinators: cluster.coordinators.map(({ address }) => address),
      fingerprint: [],
      addressRules: [],
      sshHost: undefined,
      secretFile: undefined,
      timeoutMs: undefined,
      timeZone: undefined,
    },
  )
  remote.allowWriting('Production')
  const open = new OpenCluster(new ClusterReader(remote, cluster.clock), { external: remote })
  // The poller disconnects from coordinators without a leader, and then reads the stores alone.
  const stopPolling = open.poller.onOverview(() => undefined)
  onTestFinished(async () => {
    stopPolling()
    await clock.finish(open.close())
  })
  return open
}
