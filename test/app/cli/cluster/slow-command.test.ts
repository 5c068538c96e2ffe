import { create } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { ClusterClient } from '#database/client/cluster-client'
import { readVerifiedPage } from '#database/client/verified-page'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { timestampAt } from '#database/model/keys/timestamp'
import { TimeInfoSchema } from '#proto/dingodb/common_pb'
import { FakeDingoDB } from '#test/support/fake-dingodb/fake-dingodb'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { OwnCalls, phasesOf } from '#tools/inspection/slow-requests/own-calls'
import { connectAssistant } from '../mcp/mcp-session'
import { CommandLine } from '../support'

await import('#app/cli/cluster/slow-command')

describe('command slow, on a cluster of this program', () => {
  async function start() {
    const cluster = await TestCluster.start()
    const { env, simulated, host } = cluster
    const line = new CommandLine()
    line.clock = env.clock
    line.environment['DINGO_SANDBOX_COORDINATORS'] = host.addresses().coordinators.join()
    line.connect = (options) => new ClusterClient({ ...env, ...options, channels: simulated.createChannels() })
    const run = (words: string) => cluster.run(line.run(...words.split(' ')))
    await run('table create people')
    await run('put bob Paris --table people')
    const stores = host.nodes().filter(({ role }) => role === 'store')
    for (const { nodeId } of stores) await cluster.run(host.faults.slowDisk(nodeId, 400))
    await run('put ada London --table people')
    return { cluster, line, run }
  }

  it('lists the slowest request first, with its table, key and waits', async () => {
    const { run } = await start()
    const { status, stdout, stderr } = await run('slow --limit 1')
    expect(status).toBe(0)
    expect(stdout).toMatch(/\d\d:\d\d:\d\d +4\d\d ms +log sync 4\d\d ms +KvPut +people +ada +S\d +\S+ +ok\n$/)
    expect(stderr).toMatch(/^\d quicker requests? left out/)
    const { requests } = JSON.parse((await run('slow --json')).stdout) as { requests: object[] }
    expect(requests[0]).toMatchObject({
      method: 'KvPut',
      table: 'people',
      key: 'ada',
      waitsMs: { log: expect.closeTo(400, -2) as number },
    })
  })

  it('names the id of a vector, and leaves out quick scans for locks', async () => {
    const { run } = await start()
    await run('table create points --vector 2')
    await run('put {"id":7,"vector":[1,2]} --table points')
    await run('table create accounts --namespace x')
    await run('lock list')
    const { requests } = JSON.parse((await run('slow --json')).stdout) as { requests: Array<{ method: string }> }
    expect(requests.find(({ method }) => method === 'VectorAdd')).toMatchObject({ table: 'points', key: '7' })
    expect(requests.map(({ method }) => method)).not.toContain('TxnScanLock')
  })

  it('fails if a store cannot be asked, and does not say that all was well', async () => {
    const { cluster, run } = await start()
    await cluster.run(cluster.host.killNode(20_002))
    const { status, stdout, stderr } = await run('slow --failed')
    expect([status, stdout]).toEqual([
      1,
      'No failed requests of this period were found, but 1 store could not be read.\n',
    ])
    expect(stderr).toMatch(/^The requests of S2 are missing: /)
  })

  it.each([
    [[], 'KEY'],
    [['--rows'], '«ada»'],
  ])('shows an assistant started with %j the key as %s', async (args, key) => {
    const { cluster, line } = await start()
    const { ask } = await connectAssistant(line, ...args)
    expect(await cluster.run(ask('slow_requests'))).toMatch(
      new RegExp(`log sync 4\\d\\d ms \\| «KvPut» \\| «people» \\| ${key} \\| S`),
    )
  })
})

describe('command slow, on a DingoDB', () => {
  async function start() {
    const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5, 3) })
    const cluster = await FakeDingoDB.open({ clock, moment: 'end' })
    onTestFinished(() => cluster.close())
    const line = new CommandLine()
    line.environment['DINGO_SANDBOX_COORDINATORS'] = cluster.coordinators.map(({ address }) => address).join()
    line.connect = (options) => cluster.client(options)
    return { cluster, clock, run: (...args: readonly string[]) => clock.finish(line.run('slow', ...args)) }
  }

  it('shows the phases of its own reads, and says that 4.0.0 does not report its garbage collection', async () => {
    const { cluster, run } = await start()
    const slowStore = cluster.stores[1]!
    slowStore.delayMs = 250
    const { status, stdout } = await run()
    expect(status).toBe(0)
    expect(stdout).toContain('DingoDB keeps no list of slow requests')
    expect(stdout.split('\n')[2]).toMatch(new RegExp(`25\\d ms +rest in the store 250 ms .* ${slowStore.id} +ok`))
    expect(stdout).toContain('This version of DingoDB does not report how far garbage collection has got.')
  })

  it('says how far each store has got with garbage collection, by its most backward region', async () => {
    const { cluster, run } = await start()
    const [first, second] = cluster.stores
    const regionAt = (regionId: bigint, hour: number) => ({
      regionId,
      lastHistory: { safePointTs: timestampAt(Date.UTC(2027, 0, 5, hour)) },
    })
    first!.gcMetrics = {
      runCount: 12n,
      lastEndTimeMs: BigInt(Date.UTC(2027, 0, 5, 2, 59)),
      totalIterCount: 5_000n,
      totalDeleteCount: 1_200n,
      regionHistories: [regionAt(1n, 2), regionAt(2n, 1)],
    }
    second!.gcMetrics = {}
    expect((await run()).stdout.split('\n').slice(-4, -1)).toEqual([
      '  20001: 12 runs, the last at 2027-01-05 02:59:00; 1,200 of 5,000 scanned records deleted; 2 regions collected up to 2027-01-05 01:00:00',
      '  20002: no run has finished',
      '  20003: not reported by its version',
    ])
  })

  it('does not list its probe for read points, which DingoDB does not have', async () => {
    const { cluster, clock } = await start()
    const client = cluster.client()
    const ownCalls = new OwnCalls(client)
    const methods: string[] = []
    client.onCall(({ method }) => methods.push(method.name))
    const { maps } = await clock.finish(new ClusterReader({ kind: 'remote', client }, clock).mapsOrLast())
    const { range } = maps.regions.find(({ entry }) => !isTransactionalKey(entry.range.start))!.entry
    await clock.finish(readVerifiedPage(client, (snapshot) => snapshot.scanRaw(range, { limit: 1 }).next()))
    expect(methods).toContain('GetReadPoint')
    expect(ownCalls.list(maps.stores).map(({ method }) => method)).not.toContain('GetReadPoint')
  })

  it('divides a put by the times that DingoDB 4.0.0 has reported for one', () => {
    const timeInfo = create(TimeInfoSchema, {
      totalRpcTimeNs: 7_947_342n,
      serviceQueueWaitTimeNs: 49_817n,
      prepairCommitTimeNs: 6_170_362n,
      raftCommitTimeNs: 1_315_547n,
      raftQueueWaitTimeNs: 26_729n,
      raftApplyTimeNs: 98_926n,
    })
    expect(
      phasesOf(timeInfo, 10)
        .map(({ kind, ms }) => `${kind} ${ms.toFixed(2)}`)
        .join(', '),
    ).toBe('queue 0.05, prepare 6.17, commit 1.32, applyQueue 0.03, apply 0.10, store 0.29, network 2.05')
    expect(phasesOf(create(TimeInfoSchema), 10)).toEqual([])
  })
})
