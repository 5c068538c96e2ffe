import { fromBinary } from '@bufbuild/protobuf'
import { describe, expect, it, onTestFinished } from 'vitest'
import { SimulatedClock } from '#base/env/simulated'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { DebugResponseSchema } from '#proto/dingodb/debug_pb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readStoreRecords } from '#tools/inspection/stores/store-records'
import { readStoreServer } from '#tools/inspection/stores/store-server'
import { storeSource } from '#tools/inspection/stores/store-source'
import { CommandLine } from '../app/cli/support'
import { FakeDingoDB, type FakeDingoDBOptions } from '../support/fake-dingodb/fake-dingodb'
import { useInlineGzip } from '../support/inline-gzip'
import { readCalls } from './recorded-cluster'

const SPLIT_KEY = '72000000000000ea66800009c400000001'

/** Opens a fake whose first two stores remember the commands of real ones: the leader of a split, and a follower. */
async function open(options: FakeDingoDBOptions = {}) {
  useInlineGzip()
  const clock = new SimulatedClock({ epochMs: Date.UTC(2027, 0, 5) })
  const cluster = await FakeDingoDB.open({ clock, ...options })
  onTestFinished(() => cluster.close())
  for (const { node, method, response } of readCalls('stores-alone')) {
    if (method !== 'Debug' || !['store-1', 'store-2'].includes(node)) continue
    const store = cluster.store(node === 'store-1' ? 20_001 : 20_002)
    const answer = fromBinary(DebugResponseSchema, Buffer.from(response ?? '', 'base64'))
    store.commands = answer.regionControlCommand?.regionCmds ?? store.commands
    store.changeRecords = answer.regionChangeRecord?.records ?? store.changeRecords
  }
  const line = new CommandLine(clock)
  line.connect = ({ readOnly }) => cluster.client({ readOnly })
  const run = (words: string) => clock.finish(line.run(...words.split(' ')))
  return { clock, cluster, store: cluster.store(20_001), run }
}

describe('store show on DingoDB', () => {
  it('prints the server, the commands, and the timeline of a split on its leader and on a follower', async () => {
    const { run } = await open()
    const { stdout } = await run('store show 20001')
    expect(stdout).toMatch(/Version +DingoDB 4\.0\.0\nDisk of the machine +373 GiB free of 931 GiB/)
    expect(stdout).toMatch(/1004 .* 80003 +Split off 80004 at .* done/)
    expect(stdout).toContain("Timeline of job 1004. It began at 2026-12-31 16:43:53.275 on the store's clock.")
    expect(stdout).toContain('3,035  Appling SplitRequest')
    expect((await run('store show 20002')).stdout).toMatch(/for the split of 80003.*Applied SplitRequest/s)
  })

  it('prints records without a Raft node, and those that the coordinators lack, also from a file', async () => {
    const { cluster, store, run } = await open()
    store.differences.set(1001, 'removed')
    store.stoppedRegionIds.add(1002)
    store.differences.set(1002, {})
    Object.assign(cluster.region(1002), { storeIds: [20_002, 20_003], leaderStoreId: 20_002 })
    await run('snapshot save a')
    for (const command of ['store show 20001', 'store show 20001 --saved a']) {
      const { stdout } = await run(command)
      expect(stdout).toMatch(/Version +DingoDB 4\.0\.0\nDisk of the machine +373/)
      expect(stdout).toContain('The coordinators lack 1 of them')
      expect(stdout).toMatch(/1001 .* DELETING .* no Raft node/)
      expect(stdout).toMatch(/1002 .* ORPHAN .* no Raft node +\d+ +1 +\d+ +no such replica +NEW\n/)
      expect(stdout.match(/no Raft node/g)).toHaveLength(2)
      expect(stdout).toContain('Split off 80004')
    }
  })

  it('saves no keys in the texts of change records', async () => {
    const { store, run } = await open()
    const [event] = store.changeRecords.flatMap(({ timeline }) => timeline)
    Object.assign(event ?? {}, { event: 'CMD_SPLIT failed: The key SECRET is outside the region.' })
    expect((await run('store show 20001')).stdout).toContain(SPLIT_KEY)
    await run('snapshot save a')
    expect((await run('store show 20001 --saved a')).stdout).toContain('epoch(1-1) split_key(…) strategy')
    await run('snapshot save b --hide-keys')
    const { stdout } = await run('store show 20001 --saved b --json')
    expect(stdout).toContain('Applied SplitRequest')
    expect(stdout).not.toMatch(new RegExp(`SECRET|${SPLIT_KEY}`))
  })

  it('prints index nodes and document nodes', async () => {
    const { cluster, run } = await open({ withVectors: true, withDocuments: true })
    const headings = new Set<string | undefined>()
    for (const { id } of cluster.stores) {
      const { stdout } = await run(`store show ${id}`)
      expect(stdout).toContain('DingoDB 4.0.0')
      headings.add(stdout.split(` ${id}`)[0])
    }
    expect([...headings]).toEqual(['Store', 'Index node', 'Document node'])
  })

  it('fails for a dead store after printing its last heartbeat, and for an unknown one', async () => {
    const { cluster, store, run } = await open()
    await cluster.stop(store)
    const { status, stdout, stderr } = await run('store show 20001')
    expect(status).not.toBe(0)
    expect(stdout).toMatch(/^(?!.*unknown).*Last heartbeat +\d+ s ago\n$/s)
    expect(stderr).toContain('RPC_UNAVAILABLE')
    expect((await run('store show 7')).stderr).toContain('no store 7')
  })
})

it('concludes nothing about the coordinators from maps that the stores have given', async () => {
  const { clock, cluster } = await open()
  const client = cluster.client()
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  const outage = { kind: 'coordinator-outage', answering: [], silent: [], knowsAll: false } as const
  const maps = { ...(await clock.finish(reader.maps())), regions: [], outage }
  for (const coordinator of cluster.coordinators) await cluster.stop(coordinator)
  const source = storeSource(reader, { maps }, 20_001)
  expect(await clock.finish(readStoreServer(source))).toMatchObject({
    heartbeatAgeMs: undefined,
    answer: { version: 'DingoDB 4.0.0' },
  })
  expect(await clock.finish(readStoreRecords(source, { offset: 0, limit: 1 }))).toMatchObject({
    unlistedCount: undefined,
    records: [{ state: 'NORMAL', listing: 'unknown' }],
  })
})

it('asks a store only for the records of one page', async () => {
  const { clock, cluster } = await open()
  const askedIds: unknown[] = []
  const client = cluster.client().observed((channels) =>
    wrapChannels(channels, (channel) => (method, request, options) => {
      if ('regionIds' in request) askedIds.push(request.regionIds)
      return channel.unary(method, request, options)
    }),
  )
  const reader = new ClusterReader({ kind: 'local', client }, clock)
  const source = storeSource(reader, { maps: await clock.finish(reader.maps()) }, 20_001)
  askedIds.length = 0
  await clock.finish(readStoreRecords(source, { offset: 1, limit: 2 }))
  expect(askedIds).toEqual([[], [1002n, 1003n], [1002n, 1003n]])
})
