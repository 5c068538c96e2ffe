import { setImmediate } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { problemLines } from '#app/cli/mcp/doctor-tool'
import { simulatedEnv } from '#base/env/simulated'
import { ClusterClient } from '#database/client/cluster-client'
import type { OpenNode } from '#database/cluster/node/node-platform'
import type { NodeSettings } from '#database/cluster/node/node-settings'
import { encodeVersionKey } from '#database/engine/mvcc/version-codec'
import { RawWriteBatch, type RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import { ConsistencyService } from '#proto/sandbox/consistency_pb'
import { keyOf } from '#test/support/raft-region'
import { TestCluster } from '#test/support/test-cluster'
import { diagnoseCluster } from '#tools/inspection/diagnosis/diagnose'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { CommandLine } from '../support'

const S1 = 20_001
const S2 = 20_002
const S3 = 20_003
type Defect = (operation: RawWriteOperation) => RawWriteOperation | undefined

let cluster: TestCluster
let line: CommandLine
let regionId: number
const nodes = new Map<number, OpenNode>()

async function start(settings: Partial<NodeSettings> = {}): Promise<void> {
  const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), {
    topology: { coordinators: 1, stores: 3 },
    settings,
    engine: 'durable',
    hooks: (nodeId) => ({
      transport: (transport) => transport,
      group: (parts) => parts,
      opened: (node) => void nodes.set(nodeId, node),
    }),
  })
  await simulated.run(simulated.host.start())
  cluster = new TestCluster(simulated)
  line = new CommandLine()
  line.connect = ({ readOnly }) =>
    new ClusterClient({
      ...simulated.env,
      readOnly,
      channels: simulated.createChannels(),
      coordinators: simulated.host.addresses().coordinators,
    })
  regionId = await cluster.createRegion()
  await cluster.run(cluster.client.regions.transferLeadership(regionId, S1))
  for (const name of ['ada', 'bob', 'zoe']) await cluster.put(name, 'old')
  await pass(100)
}

const run = (...words: readonly string[]) => cluster.run(line.run(...words))
const compare = (...words: readonly string[]) => run('region', 'compare', '--rows', ...words)
const pass = (ms: number) => cluster.run(cluster.env.clock.sleep(ms))
const engineOf = (storeId: number) => nodes.get(storeId)!.rawEngine
const appliedIndex = () => nodes.get(S1)!.raftManager.find(regionId)!.applied.index
const isReported = async () => (await run('doctor')).stdout.includes('have different rows')
const lose: Defect = () => undefined

/** Gives the engine of S3 a defect in writing rows, until it has applied the work. */
async function withDefect(defect: Defect, work: () => Promise<unknown>): Promise<void> {
  const engine = engineOf(S3)
  const write = engine.write.bind(engine)
  engine.write = ({ operations }, options) => {
    const batch = new RawWriteBatch()
    for (const given of operations) {
      const operation = given.columnFamily === 'meta' ? given : defect(given)
      if (operation?.kind === 'put') batch.put(operation.key, operation.value, operation.columnFamily)
      if (operation?.kind === 'delete') batch.delete(operation.key, operation.columnFamily)
    }
    return write(batch, options)
  }
  await work()
  await pass(100)
  engine.write = write
}

/** Makes each read of a page on this store wait for the step. */
function beforePages(storeId: number, step: () => Promise<unknown>): void {
  const engine = engineOf(storeId)
  const take = engine.snapshot.bind(engine)
  engine.snapshot = () => {
    const snapshot = take()
    const iterate = snapshot.iterate.bind(snapshot)
    snapshot.iterate = (options) => {
      const iterator = iterate(options)
      const read = iterator[Symbol.asyncIterator].bind(iterator)
      iterator[Symbol.asyncIterator] = async function* () {
        await step()
        yield* { [Symbol.asyncIterator]: read }
      }
      return iterator
    }
    return snapshot
  }
}

describe('the result of a check', () => {
  it('cannot be forged or cut short by a client while the check runs', async () => {
    await start()
    const logIndex = BigInt(appliedIndex() + 1)
    const key = encodeVersionKey(keyOf('ada'), 1n)
    const replicas = [S1, S2, S3].map((id) => ({ storeId: BigInt(id), ...(id !== S3 && { version: { key } }) }))
    const checkId = { regionId: BigInt(regionId), logIndex }
    const forged = { ...checkId, result: { ...checkId, difference: { key, replicas } } }
    const channel = cluster.simulated.createChannels().to(cluster.host.addresses().stores[1]!)
    beforePages(S2, async () => {
      for (const leader of [S1, S2, S3, 7])
        await channel.unary(ConsistencyService.method.finishCheck, { ...forged, leaderStoreId: BigInt(leader) })
    })
    expect((await compare()).status).toBe(0)
    expect(await isReported()).toBe(false)
  })

  it('leads to the advice to replace a replica only if a second check agrees', async () => {
    await start()
    const key = encodeVersionKey(keyOf('ghost'), 1n)
    await cluster.run(engineOf(S3).write(new RawWriteBatch().put(key, key)))
    beforePages(S3, () => engineOf(S3).write(new RawWriteBatch().delete(key)))
    expect((await compare()).status).toBe(5)
    const { stdout } = await run('doctor')
    expect(stdout).toContain('A second check did not confirm')
    expect(stdout).not.toContain('region move')
    await withDefect(lose, () => cluster.put('bob', 'new'))
    await compare()
    expect((await run('doctor')).stdout).toContain('region move')
  })
})

describe('region compare --rows', () => {
  it('finds equal replicas equal, and closes their snapshots', async () => {
    await start()
    expect(await compare()).toMatchObject({
      status: 0,
      stdout: 'All replicas have the same rows in 1 region (3 stored versions).\n',
    })
    for (const storeId of [S1, S2, S3])
      expect((await cluster.run(engineOf(storeId).properties())).openSnapshots).toBe(0)
    expect((await run('region', 'compare')).stdout).toContain('Rows were not compared')
    expect((await compare('999999')).status).toBe(3)
    expect(await compare('--table', 'none')).toMatchObject({
      status: 5,
      stdout: expect.stringContaining('No rows were compared'),
    })
  })

  it.each([S1, S3])('names the first lost write with the version of each replica if store %i leads', async (leader) => {
    await start()
    await withDefect(lose, async () => {
      await cluster.put('zoe', 'new')
      await cluster.put('bob', 'new')
    })
    await cluster.run(cluster.client.regions.transferLeadership(regionId, leader))
    const { status, stdout } = await compare(String(regionId))
    expect(status).toBe(5)
    expect(stdout).toMatch(
      /first key that differs is \S*ob, .*\n {2}S1 .* has “new”.\n {2}S2 .* has “new”.\n {2}S3 .* lacks this version.* “old”/,
    )
    expect(stdout.match(/engine calls S\d/g)).toEqual(['engine calls S3'])
    expect((await run('region', 'list')).stdout).toContain('rows-differ')
    expect((await run('region', 'show', String(regionId))).stdout).toMatch(/different rows\n.*first key that differs/s)
  })

  it('finds a changed byte in a long value on a later page', async () => {
    await start()
    const pairs = Array.from({ length: 5_000 }, (_, at) => ({ key: keyOf(`k${at}`), value: Uint8Array.of(1) }))
    await cluster.run(cluster.client.kv.batchPut(pairs))
    expect((await compare()).stdout).toContain('5,003 stored versions')
    const flip: Defect = (operation) =>
      operation.kind === 'put' ? { ...operation, value: operation.value.with(1_500, 0) } : operation
    await withDefect(flip, () => cluster.put('long', 'x'.repeat(2_000)))
    const { stdout } = await compare()
    expect(stdout).toMatch(/first key that differs is \S*ong,/)
    expect(new Set(stdout.match(/checksum \w+/g)).size).toBe(2)
  })

  it('blames the replica that keeps a deleted row at the end of the region', async () => {
    await start()
    await withDefect(lose, () => cluster.run(cluster.client.kv.deleteRange({ start: keyOf('z'), end: keyOf('zz') })))
    expect((await compare()).stdout).toMatch(/S2 .* lacks this version.\n {2}S3 .* has “old”.\n.*engine calls S3/)
  })

  it('names the columns of a lost commit', async () => {
    await start()
    await run('table', 'create', 'people', '--namespace', 'x', '--column', 'id:BIGINT', '--column', 'name:VARCHAR')
    const loseCommit: Defect = (operation) => (operation.columnFamily === 'write' ? undefined : operation)
    await withDefect(loseCommit, () => run('put', '--table', 'people', '{"id": 7, "name": "Ada"}'))
    expect((await compare('--table', 'people')).stdout).toMatch(
      /people\/7, .* write.\n.* has “7, Ada”[^]*--column-family write/i,
    )
  })

  it('finds a value under a wrong timestamp', async () => {
    await start()
    const shift: Defect = (operation) =>
      operation.kind === 'put' ? { ...operation, key: operation.key.with(-1, operation.key.at(-1)! ^ 1) } : operation
    await withDefect(shift, () => cluster.put('bob', 'new'))
    expect((await compare()).stdout).toContain('The rows differ in 1 region')
  })

  it('names the first key of all column families', async () => {
    await start()
    await withDefect(lose, () => cluster.put('bob', 'new'))
    const stray = new RawWriteBatch().put(encodeVersionKey(keyOf('zoe'), 1n), Uint8Array.of(1), 'write')
    await cluster.run(engineOf(S3).write(stray))
    expect((await compare()).stdout).toMatch(/first key that differs is \S*ob,/)
  })

  it('does not use the snapshot of an earlier check on a replica that lags', async () => {
    await start()
    let reads = 0
    beforePages(S3, () => (++reads === 1 ? Promise.reject(new Error('bad block')) : Promise.resolve()))
    expect((await compare()).stdout).toContain('bad block')
    await cluster.run(cluster.host.faults.slowDisk(S3, 400))
    await cluster.put('bob', 'new')
    expect((await compare()).status).toBe(0)
  })

  it('lets writes and a split continue while a replica reads its snapshot', async () => {
    await start()
    let changes: Promise<unknown> | undefined
    const change = async () => {
      await cluster.client.kv.put(keyOf('ada'), Uint8Array.of(1))
      await cluster.client.regions.split(keyOf('m'), { wait: true })
    }
    beforePages(S1, () => (changes ??= change()))
    expect(await compare()).toMatchObject({ status: 0, stdout: expect.stringContaining('(3 stored versions)') })
    expect((await compare()).stdout).toContain('2 regions (4 stored versions)')
  })

  it('raises no false alarm while values expire, garbage is collected and a replica lags', async () => {
    await start({ keepVersionsMs: 10_000 })
    cluster.simulated.machine(S2).clock.setWallOffset(3_000)
    await cluster.run(cluster.host.faults.slowDisk(S3, 400))
    for (let round = 0; round < 20; round += 1) {
      const writes = async () => {
        for (const name of 'abcdef') await cluster.client.kv.put(keyOf(name), Uint8Array.of(round), { ttlMs: 2_000 })
      }
      const [, result] = await cluster.run(Promise.all([writes(), cluster.client.regions.checkConsistency(keyOf('a'))]))
      expect([result.difference, result.skipped]).toEqual([undefined, []])
      await pass(1_000)
    }
    expect(nodes.get(S1)?.role.garbage?.stats.versions).toBeGreaterThan(0)
  })

  it('is incomplete if a replica is dead, far behind, or cannot read', async () => {
    await start()
    const expectIncomplete = async (reason: string) => {
      const { status, stdout } = await compare()
      expect(stdout).toContain(reason)
      expect(stdout).not.toContain('same rows')
      expect(status).toBe(5)
    }
    await cluster.run(cluster.host.faults.slowDisk(S3, 10_000))
    await expectIncomplete('S3 was not compared, because it is catching up')
    await cluster.run(cluster.host.killNode(S3))
    await expectIncomplete('S3 was not compared, because it does not answer')
    beforePages(S2, () => Promise.reject(new Error('bad block')))
    await expectIncomplete('bad block')
    await pass(31_000)
    expect((await cluster.run(engineOf(S2).properties())).openSnapshots).toBe(0)
  })
})

describe('a known difference', () => {
  async function startWithDifference(settings?: Partial<NodeSettings>): Promise<void> {
    await start(settings)
    await withDefect(lose, () => cluster.put('bob', 'secret'))
    expect(await isReported()).toBe(false)
    await compare()
  }

  it('is an error in doctor after a restart, a check without its replica, and a split', async () => {
    await startWithDifference()
    for (const storeId of [S1, S2, S3]) await cluster.run(cluster.host.killNode(storeId))
    for (const storeId of [S1, S2]) await cluster.run(cluster.host.startNode(storeId))
    await cluster.put('zoe', 'new')
    expect((await compare()).stdout).toContain('S3 was not compared')
    expect(await isReported()).toBe(true)
    await cluster.run(cluster.host.startNode(S3))
    await pass(5_000)
    const childId = await cluster.run(cluster.client.regions.split(keyOf('m'), { wait: true }))
    const { status, stdout } = await run('doctor')
    expect(stdout).toContain(`Error: The replicas of region ${childId} have different rows.`)
    expect(stdout).toContain('has “secret”')
    expect(status).toBe(5)
  })

  it('ends when the replica is replaced, as doctor advises', async () => {
    await startWithDifference()
    expect((await run('region', 'move', String(regionId), '--from', 'S3')).status).toBe(0)
    expect((await run('region', 'move', String(regionId), '--to', 'S3')).status).toBe(0)
    // One more check confirms it, and no other follows.
    await pass(15_000)
    await cluster.put('zoe', 'new')
    const index = appliedIndex()
    await pass(15_000)
    expect(appliedIndex()).toBe(index)
    expect(await isReported()).toBe(false)
    expect((await compare()).status).toBe(0)
  })

  it('is found again if the replica has passed its rows on before it was removed', async () => {
    await startWithDifference()
    // The log of a new region lacks the earlier writes, so its new replicas copy the leader's rows.
    const childId = await cluster.run(cluster.client.regions.split(keyOf('m'), { wait: true }))
    await cluster.run(cluster.host.addStore())
    await cluster.run(cluster.client.regions.transferLeadership(childId, S3))
    expect((await run('region', 'move', String(childId), '--from', 'S3', '--to', 'S4')).status).toBe(0)
    await pass(15_000)
    expect((await run('doctor')).stdout).toMatch(/S4 .* lacks this version/)
  })

  it('outlasts the check of another region, and a merge', async () => {
    await startWithDifference()
    const childId = await cluster.run(cluster.client.regions.split(keyOf('m'), { wait: true }))
    expect((await compare(String(regionId))).status).toBe(0)
    await cluster.run(cluster.client.regions.merge(childId, regionId, { wait: true }))
    expect((await run('doctor')).stdout).toContain(`The replicas of region ${regionId} have different rows.`)
  })

  it('has a key and values for an assistant only with --rows', async () => {
    await startWithDifference()
    const { problems } = await cluster.run(diagnoseCluster(cluster.client))
    const told = (showsRows: boolean) => problems.flatMap((problem) => problemLines(problem, showsRows, {})).join('\n')
    expect(told(true)).toContain('secret')
    expect(told(false)).toContain('have different rows')
    expect(told(false)).not.toMatch(/secret|ob\b|6f62/)
  })

  it('ends when a later check finds equal rows', async () => {
    await startWithDifference()
    await cluster.run(cluster.client.kv.deleteRange({ start: keyOf('b'), end: keyOf('c') }))
    expect(await isReported()).toBe(true)
    expect((await compare()).status).toBe(0)
    expect(await isReported()).toBe(false)
  })

  it('is in a saved cluster without its key and values', async () => {
    await startWithDifference()
    const saving = line.run('snapshot', 'save', 'cluster.saved', '--hide-keys')
    // Compressing the file takes real time, which the simulation does not wait for.
    while ((await Promise.race([saving, setImmediate()])) === undefined) await pass(1)
    const { stdout } = await line.run('doctor', '--saved', 'cluster.saved')
    expect(stdout).toContain('The key that differs was not saved.')
    expect(stdout).not.toContain('secret')
  })
})

describe('a region whose check takes minutes', () => {
  /** Each row fills a page, which takes 9 s to read. S3 loses the last row. */
  async function writeSlowPages(): Promise<void> {
    for (let row = 10; row < 25; row++) await cluster.put(`row${row}`, 'v'.repeat(512 * 1024))
    beforePages(S3, () => cluster.env.clock.sleep(9_000))
    await withDefect(lose, () => cluster.put('zoe', 'new'))
  }

  it('is compared to its end by the command', async () => {
    await start()
    await writeSlowPages()
    expect((await compare()).stdout).toContain('the replicas have different rows')
  })

  it('is compared to its end by the regular checks', async () => {
    await start({ consistencyCheckMs: 1_000 })
    await writeSlowPages()
    await pass(800_000)
    expect(await isReported()).toBe(true)
  })
})

describe('regular checks', () => {
  it('find a lost write by themselves, and leave a region alone while it does not change', async () => {
    await start({ consistencyCheckMs: 1_000 })
    await pass(5_000)
    const index = appliedIndex()
    await pass(20_000)
    expect(appliedIndex()).toBe(index)
    await withDefect(lose, () => cluster.put('bob', 'new'))
    await pass(2_000)
    expect(await isReported()).toBe(true)
  })

  it('try again if the replica could not be compared', async () => {
    await start({ consistencyCheckMs: 1_000 })
    let canRead = false
    beforePages(S3, () => (canRead ? Promise.resolve() : Promise.reject(new Error('bad block'))))
    await withDefect(lose, () => cluster.put('bob', 'new'))
    await pass(5_000)
    canRead = true
    await pass(5_000)
    expect(await isReported()).toBe(true)
  })

  it('find rows that an engine has lost in a restart', async () => {
    await start({ consistencyCheckMs: 1_000 })
    await pass(5_000)
    await cluster.run(engineOf(S3).write(new RawWriteBatch().deleteRange({})))
    await cluster.run(cluster.host.killNode(S3))
    await cluster.run(cluster.host.startNode(S3))
    await pass(10_000)
    expect(await isReported()).toBe(true)
  })
})

it('causes no warning about listeners when one store leads the checks of many regions at once', async () => {
  await start()
  const { regions } = cluster.client
  const starts = [...'bcdefghijklm'].map(keyOf)
  for (const key of starts)
    await cluster.run(regions.split(key, { wait: true }).then((id) => regions.transferLeadership(id, S1)))
  const warn = vi.spyOn(process, 'emitWarning')
  onTestFinished(() => warn.mockRestore())
  const results = await cluster.run(Promise.all(starts.map((key) => regions.checkConsistency(key))))
  expect(results.map(({ comparedStoreIds }) => comparedStoreIds.length)).toEqual(starts.map(() => 3))
  expect(warn.mock.calls.map(String)).toEqual([])
})
