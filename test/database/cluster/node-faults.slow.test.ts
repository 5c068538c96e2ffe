import { expect, onTestFinished, test, vi } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { SandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import type { OpenNode } from '#database/cluster/node/node-platform'
import { MemoryDriver } from '#database/raw-engines/memory/memory-driver'
import { fromRocksError } from '#database/raw-engines/native-errors'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { CommandLine } from '#test/app/cli/support'
import { QuickOverviews } from '#test/support/quick-overviews'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'

const STORE = 20_001
const MISMATCH = 'block checksum mismatch in 000017.sst'
const anyKey = Uint8Array.of(1)

const reads = {
  get: (engine: RawEngine) => engine.getMany([anyKey]),
  scan: (engine: RawEngine) => engine.iterate().nextPage(),
  snapshot: (engine: RawEngine) => engine.snapshot().iterate().next(),
  compaction: (engine: RawEngine) => engine.compact(),
}

async function setUp(topology: ClusterTopology = { coordinators: 1, stores: 3 }) {
  const opened = new Map<number, OpenNode>()
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), {
    topology,
    engine: 'durable',
    hooks: (nodeId) => ({
      transport: (transport) => transport,
      group: (options) => options,
      opened: (parts) => opened.set(nodeId, parts),
    }),
  })
  await simulated.run(simulated.host.start())
  const cluster = new TestCluster(simulated)
  await cluster.createRegion()
  await cluster.put('a', '1')
  const line = new CommandLine()
  const { coordinators } = simulated.host.addresses()
  line.connect = () => new ClusterClient({ ...simulated.env, channels: simulated.createChannels(), coordinators })
  onTestFinished(() => void vi.restoreAllMocks())

  const partsOf = (nodeId: number): OpenNode => {
    const parts = opened.get(nodeId)
    if (parts === undefined) throw new Error(`Node ${nodeId} has not started.`)
    return parts
  }
  /** One call of the node's engine fails as RocksDB's does. */
  const failOnce = async (nodeId: number, reason = MISMATCH, read: keyof typeof reads = 'get') => {
    const fail = () => Promise.reject(fromRocksError(new Error(reason), 'readKey', '/data'))
    const cursor = { readPage: fail, seek: () => undefined, close: () => Promise.resolve() }
    vi.spyOn(MemoryDriver.prototype, 'getMany').mockImplementation(fail)
    vi.spyOn(MemoryDriver.prototype, 'compact').mockImplementation(fail)
    vi.spyOn(MemoryDriver.prototype, 'openCursor').mockReturnValue(cursor)
    const failed = reads[read](partsOf(nodeId).rawEngine)
    vi.restoreAllMocks()
    await expect(failed).rejects.toThrow(reason)
  }
  /** The same for `status`, `doctor` and the overview of a remote cluster. */
  const diagnosis = async () => {
    const problemsOf = async (command: string) => {
      const { stdout } = await cluster.run(line.run(command, '--json'))
      const { findings } = JSON.parse(stdout) as { findings: ReadonlyArray<{ problem: string }> }
      return findings.map(({ problem }) => problem).filter((problem) => problem.startsWith('node-'))
    }
    const reader = new ClusterReader({ kind: 'remote', client: cluster.client }, cluster.env.clock)
    const { verdict } = await cluster.run(new QuickOverviews(reader).read())
    const kinds = verdict.problems.map(({ kind }) => kind).filter((kind) => kind.startsWith('node-'))
    expect([await problemsOf('status'), await problemsOf('doctor')]).toEqual([kinds, kinds])
    return kinds
  }
  const wait = (ms: number) => cluster.run(cluster.env.clock.sleep(ms))
  const leads = (nodeId: number) => [...partsOf(nodeId).raftManager.nodes].some(({ isLeader }) => isLeader)
  const stores = cluster.host.nodes().flatMap(({ role, nodeId }) => (role === 'store' ? nodeId : []))
  const hasSetAside = (nodeId: number) =>
    [...simulated.machine(nodeId).disk.visibleFiles().keys()].some((path) => path.includes('/damaged-1/'))
  return { cluster, line, stores, partsOf, failOnce, diagnosis, wait, leads, hasSetAside }
}

test.each([
  ['leader', 'get'],
  ['leader', 'scan'],
  ['follower', 'snapshot'],
  ['follower', 'compaction'],
] as const)('a %s that finds damage in a %s copies its data from the others, and says so', async (role, read) => {
  const { cluster, stores, failOnce, diagnosis, wait, leads, hasSetAside } = await setUp()
  const damaged = stores.find((store) => leads(store) === (role === 'leader')) ?? 0
  await failOnce(damaged, MISMATCH, read)
  await wait(15_000)
  expect(stores.filter(hasSetAside)).toEqual([damaged])
  expect(await diagnosis()).toEqual(['node-restored'])
  // The others have no majority without it.
  await cluster.run(cluster.host.killNode(stores.find((store) => store !== damaged) ?? 0))
  await cluster.put('b', '2')
  expect([await cluster.get('a'), await cluster.get('b')]).toEqual(['1', '2'])
})

test('the warning about a restored store ends when its old files are gone', async () => {
  const { cluster, failOnce, diagnosis, wait } = await setUp()
  await failOnce(STORE)
  await wait(15_000)
  const { disk } = cluster.simulated.machine(STORE)
  await cluster.run(disk.rename('/cluster/store-1/damaged-1', '/cluster/elsewhere'))
  expect(await diagnosis()).toEqual([])
})

test('a damaged store that the majority needs gives up its leadership, and keeps its files until the third is back', async () => {
  const { cluster, stores, failOnce, diagnosis, wait, leads, hasSetAside } = await setUp()
  const leader = stores.find(leads) ?? 0
  const away = stores.find((store) => store !== leader) ?? 0
  await cluster.run(cluster.host.killNode(away))
  await failOnce(leader)
  await wait(15_000)
  expect([leads(leader), hasSetAside(leader), await cluster.get('a')]).toEqual([false, false, '1'])
  expect(await diagnosis()).toEqual(['node-damaged'])
  await cluster.run(cluster.host.startNode(away))
  await cluster.until(() => hasSetAside(leader))
})

test('two stores that find damage at the same time are restored without losing a write', async () => {
  const { cluster, failOnce, wait, hasSetAside } = await setUp()
  await failOnce(STORE)
  await failOnce(STORE + 1)
  await wait(120_000)
  expect([hasSetAside(STORE), hasSetAside(STORE + 1), await cluster.get('a')]).toEqual([true, true, '1'])
})

test('a damaged store with the only copy keeps serving, and doctor names the error', async () => {
  const { cluster, line, failOnce, wait, hasSetAside } = await setUp({ coordinators: 1, stores: 1 })
  await failOnce(STORE)
  await wait(30_000)
  expect([hasSetAside(STORE), await cluster.get('a')]).toEqual([false, '1'])
  const { status, stdout } = await cluster.run(line.run('doctor'))
  expect(status).toBe(5)
  expect(stdout).toMatch(/^Error: S1 has damaged files\. .*block checksum mismatch in 000017\.sst/)
})

/** Regions of other tenants are in a region map only on request. */
async function createTenantRegion({ simulated }: TestCluster, storeIds: readonly number[]): Promise<number> {
  const { regionId } = await simulated
    .createChannels()
    .to(simulated.host.addresses().coordinators[0] ?? '')
    .unary(CoordinatorService.method.createRegion, {
      regionName: 'of a tenant',
      tenantId: 7n,
      range: {
        startKey: Uint8Array.of(0x77, 0, 0, 0, 0, 0, 0, 0, 9),
        endKey: Uint8Array.of(0x77, 0, 0, 0, 0, 0, 0, 0, 10),
      },
      replicaNum: BigInt(storeIds.length),
      storeIds: storeIds.map(BigInt),
    })
  return Number(regionId)
}

test("a damaged store keeps its files if it has the only copy of another tenant's region", async () => {
  const { cluster, failOnce, wait, hasSetAside } = await setUp()
  expect(await cluster.run(createTenantRegion(cluster, [STORE]))).toBeGreaterThan(0)
  await wait(15_000)
  await failOnce(STORE)
  await wait(30_000)
  expect(hasSetAside(STORE)).toBe(false)
})

test("a damaged store gets its replica of another tenant's region back", async () => {
  const { cluster, stores, partsOf, failOnce, wait, hasSetAside } = await setUp()
  await cluster.run(createTenantRegion(cluster, stores))
  await wait(15_000)
  await failOnce(STORE)
  await wait(30_000)
  expect([hasSetAside(STORE), [...partsOf(STORE).raftManager.nodes].length]).toEqual([true, 2])
})

test('a damaged coordinator gives up its leadership, and is named', async () => {
  const { cluster, failOnce, diagnosis, wait, leads } = await setUp({ coordinators: 3, stores: 1 })
  const leader = cluster.host.nodes().find(({ role, nodeId }) => role === 'coordinator' && leads(nodeId))?.nodeId ?? 0
  await failOnce(leader)
  await wait(5_000)
  expect([leads(leader), await diagnosis()]).toEqual([false, ['node-damaged']])
})

test('doctor does not blame the disk for an internal error', async () => {
  const { cluster, line, partsOf, diagnosis, wait } = await setUp({ coordinators: 1, stores: 1 })
  vi.spyOn(partsOf(STORE).rawEngine, 'approximateSize').mockRejectedValue(new TypeError('x is undefined'))
  await cluster.put('b', '2')
  await wait(61_000)
  const { stdout } = await cluster.run(line.run('doctor'))
  expect(stdout).toContain('x is undefined')
  expect(stdout).not.toContain('disk')
  expect(await diagnosis()).toEqual(['node-internal-error'])
})

test('other errors of the engine are reported for five minutes, and move no files', async () => {
  const { failOnce, diagnosis, wait, hasSetAside } = await setUp({ coordinators: 1, stores: 1 })
  await failOnce(STORE, 'While pread: Input/output error')
  expect(await diagnosis()).toEqual(['node-errors'])
  await wait(300_000)
  expect([await diagnosis(), hasSetAside(STORE)]).toEqual([[], false])
})

test.each([
  ['RAFT_STATE_MACHINE_FAILED', 'node-failed'],
  ['RAFT_LOG_DAMAGED', 'node-restored'],
] as const)('a replica that stops with %s is reported as %s', async (code, kind) => {
  const { partsOf, diagnosis, wait } = await setUp()
  for (const node of [...partsOf(STORE).raftManager.nodes]) node.fail(new SandboxError(code, 'It is broken.'))
  await wait(20_000)
  expect(await diagnosis()).toEqual([kind])
})
