// One test for each statement of DingoDB's design document. docs/guide/01-the-whole-store.md lists them.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fromBinary } from '@bufbuild/protobuf'
import { afterEach, describe, expect, it } from 'vitest'
import { simulatedEnv } from '#base/env/simulated'
import { formatHostPort } from '#base/strings/host-port'
import type { OpenNode } from '#database/cluster/node/node-platform'
import { storeIdsOf } from '#database/model/region'
import type { StorageEngineName, TableDescription } from '#database/model/rows/table-description'
import { StoreNode } from '#database/store/store-node'
import type { StageName } from '#database/tracing/common/stages'
import type { StageEvent } from '#database/tracing/stage-event'
import type { ComposedRequest } from '#database/tracing/tracing-views'
import { StoreRegionState, type RegionDefinition } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { PushService } from '#proto/dingodb/push_pb'
import { RegionSchema } from '#proto/dingodb/store_internal_pb'
import { projectDirectory } from '#test/support/capabilities'
import { dropAndWait } from '#test/support/operated'
import { SteppedCluster } from '#test/support/stepped-cluster'
import { TestCluster } from '#test/support/test-cluster'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { getRequest, putRequest } from '#tools/stepping/common/composed-request'
import { createCommand, definition, rangeOf } from './support/region-messages'

const S1 = 20_001
const S2 = 20_002
const S3 = 20_003
const STORES = [S1, S2, S3]
const ENGINES: readonly StorageEngineName[] = ['raft', 'rocks', 'memory']

/** The nodes as the cluster itself has built them. The tests only look at them. */
const running = new Map<number, OpenNode>()
const simulated = await SimulatedCluster.open(simulatedEnv({ seed: 1 }), {
  topology: { coordinators: 1, stores: 3 },
  // It has a write-ahead log, as RocksDB has.
  engine: 'durable',
  hooks: (nodeId) => ({
    transport: (transport) => transport,
    group: (options) => options,
    opened: (node) => running.set(nodeId, node),
  }),
})
await simulated.run(simulated.host.start())
const cluster = new SteppedCluster(simulated)
const { client, host, controller } = cluster
/** Its nodes have the other raw engine of the simulation, which saves whole files. */
const other = await TestCluster.start({ coordinators: 1, stores: 1 })

afterEach(async () => {
  await cluster.run(controller.continueAll())
  for (const { nodeId, state } of host.nodes()) if (state !== 'running') await cluster.run(host.startNode(nodeId))
  await cluster.until(async () => (await client.inspection.jobs()).length === 0)
  await cluster.until(async () => (await client.inspection.stores()).every(({ state }) => state === 'STORE_NORMAL'))
})

const bytes = (text: string) => new TextEncoder().encode(text)
const textOf = (value: Uint8Array | undefined) => value && new TextDecoder().decode(value)
const addressOf = (storeId: number) => host.nodes().find(({ nodeId }) => nodeId === storeId)!.serverAddress
const inspect = (storeId: number) => client.inspection.node(addressOf(storeId))
const entryOf = async (regionId: number) => (await cluster.run(client.regions.get(regionId))).entry
const isInMap = async (regionId: number) => (await client.regions.list()).some(({ entry }) => entry.id === regionId)

function storeOf(storeId: number): StoreNode {
  const role = running.get(storeId)?.role
  if (role instanceof StoreNode) return role
  throw new Error(`Node ${storeId} is no store.`)
}

let tableCount = 0
const newName = () => `table${(tableCount += 1)}`

async function newTable(description: Omit<TableDescription, 'name'> = {}, on: TestCluster = cluster) {
  const { tables, kv } = on.client
  const table = await on.run(tables.create({ name: newName(), ...description }))
  const regionIds = (await on.run(tables.regions(table))).map(({ id }) => Number(id?.entityId))
  const regionId = regionIds[0]!
  const { entry, status } = await on.run(on.client.regions.get(regionId))
  const keyOf = (name: string) => tables.keys(table).encode(bytes(name))
  return {
    table,
    regionIds,
    regionId,
    storeIds: storeIdsOf(entry),
    leaderId: status.lastLeaderId!,
    keyOf,
    put: (name: string, value: string) => on.run(kv.put(keyOf(name), bytes(value))),
    get: async (name: string) => textOf(await on.run(kv.get(keyOf(name)))),
  }
}

/** Returns the stages of a request, once `count` of them have the name `last`. */
async function traced(request: ComposedRequest, last: StageName, count = 1): Promise<readonly StageEvent[]> {
  const { traceId } = await cluster.run(cluster.stepping.run(request, { step: false }))
  await cluster.isOver(traceId)
  return (await cluster.traceWith(traceId, last, count)).stages
}

const createRequest = (table: object) => ({ operation: 'CreateTable', json: JSON.stringify(table) }) as const
const dropRequest = (name: string) => ({ operation: 'DropTable', json: JSON.stringify({ name }) }) as const
const stagesOn = (stages: readonly StageEvent[], storeId: number) =>
  stages.filter(({ nodeId }) => nodeId === storeId).map(({ stage }) => stage)

/** The keys that a store's raw engine has in one column family. */
async function rawKeys(storeId: number, columnFamily: string): Promise<string[]> {
  const keys: string[] = []
  for await (const { key } of running.get(storeId)!.rawEngine.iterate({ columnFamily })) keys.push(textOf(key)!)
  return keys
}

const hasRow = async (storeId: number, name: string) =>
  (await rawKeys(storeId, 'default')).some((key) => key.includes(name))

/** The record of a region, read from the raw engine of the store. */
async function savedRecord(storeId: number, regionId: number) {
  const { key, record } = await cluster.run(inspect(storeId).regionRecord(regionId))
  const message = fromBinary(RegionSchema, record)
  return { key, message, state: StoreRegionState[message.state], recordEpoch: message.sandbox?.recordEpoch }
}

/** Steps through a request, and calls `look` before each stage of a store. */
async function stepThrough(
  request: ComposedRequest,
  look: (stage: StageName, storeId: number, regionId: number) => Promise<void>,
): Promise<void> {
  const { traceId } = await cluster.run(cluster.stepping.run(request, { step: 'each' }))
  for (let pause; (pause = await cluster.nextStage(traceId)) !== undefined; await cluster.step(pause, 'over')) {
    if (STORES.includes(pause.nodeId)) await look(pause.stage, pause.nodeId, pause.regionId!)
  }
}

/** Steps through the life of a table with one replica, and returns what was saved before each stage that names a state. */
async function recordsInLifeOfTable() {
  const name = newName()
  const watched: readonly StageName[] = ['raft.createPeer', 'region.reportLeader', 'region.prepareDestroy']
  const records: Array<Awaited<ReturnType<typeof savedRecord>>> = []
  const look = async (stage: StageName, storeId: number, regionId: number) => {
    if (watched.includes(stage)) records.push(await savedRecord(storeId, regionId))
  }
  await stepThrough(createRequest({ name, replicas: 1 }), look)
  await stepThrough(dropRequest(name), look)
  return records
}

describe('the layers of a store', () => {
  it('statement 1: the same client calls work with each engine on each raw engine', async () => {
    for (const on of [cluster, other]) {
      for (const engine of ENGINES) {
        const { put, get } = await newTable({ engine }, on)
        await put('ada', engine)
        expect(await get('ada')).toBe(engine)
      }
    }
  })

  it('statement 2: Storage passes each write to the engine of its region, which writes to a raw engine', async () => {
    const chosen: unknown[] = []
    for (const engine of ENGINES) {
      const { keyOf, leaderId } = await newTable({ engine })
      const stages = await traced(putRequest({ key: keyOf('ada'), value: bytes('blue') }), 'service.respond')
      const layers: readonly StageName[] = ['storage.kvPut', 'engine.asyncWrite', 'rawEngine.write']
      expect(stagesOn(stages, leaderId).filter((stage) => layers.includes(stage))).toEqual(layers)
      chosen.push(stages.find(({ stage }) => stage === 'storage.kvPut')?.cause.parameters['engine'])
    }
    expect(new Set(chosen).size).toBe(ENGINES.length)
  })

  it('statement 3: RaftKvEngine replicates a row to all stores, and serves it after the leader is killed', async () => {
    const { put, get, leaderId } = await newTable({ engine: 'raft' })
    await put('third', 'blue')
    for (const storeId of STORES) await cluster.until(() => hasRow(storeId, 'third'))
    await cluster.run(host.killNode(leaderId))
    expect(await get('third')).toBe('blue')
  })

  it('statement 4: RocksEngine has one replica without Raft, and keeps its rows over a restart', async () => {
    const { put, get, regionId, storeIds, leaderId } = await newTable({ engine: 'rocks' })
    await put('fourth', 'blue')
    expect(storeIds).toEqual([leaderId])
    for (const storeId of STORES) expect(await hasRow(storeId, 'fourth')).toBe(storeId === leaderId)
    await expect(cluster.run(inspect(leaderId).raftState(regionId))).rejects.toThrow(/without Raft/)
    await cluster.run(host.restartNode(leaderId))
    expect(await get('fourth')).toBe('blue')
  })

  it('statement 5: MemEngine keeps its rows only in memory, so a restart leaves an empty region', async () => {
    const { put, get, regionId, leaderId } = await newTable({ engine: 'memory' })
    await put('fifth', 'blue')
    expect(await get('fifth')).toBe('blue')
    expect(await hasRow(leaderId, 'fifth')).toBe(false)
    await cluster.run(host.restartNode(leaderId))
    expect(await get('fifth')).toBeUndefined()
    expect((await savedRecord(leaderId, regionId)).state).toBe('NORMAL')
  })

  it('statement 6: another raw engine can replace the raw engine, and the store keeps its rows on it', async () => {
    const { put, get } = await newTable({ engine: 'rocks' }, other)
    await put('sixth', 'blue')
    await other.run(other.host.restartNode(S1))
    expect(await get('sixth')).toBe('blue')
  })
})

describe('regions', () => {
  it('statement 7: a region splits, merges and moves while it serves writes', async () => {
    const { keyOf, get, regionId, storeIds } = await newTable({ replicas: 1 })
    const written: string[] = []
    async function whileWriting<Result>(change: Promise<Result>): Promise<Result> {
      const state = { isOver: false }
      const write = async () => {
        while (!state.isOver) {
          const name = `${written.length % 2 === 0 ? 'a' : 'z'}${written.length}`
          await client.kv.put(keyOf(name), bytes(name))
          written.push(name)
          await cluster.env.clock.sleep(50)
        }
      }
      const [result] = await cluster.run(Promise.all([change.finally(() => (state.isOver = true)), write()]))
      return result
    }
    const childId = await whileWriting(client.regions.split(keyOf('m'), { wait: true }))
    expect(await cluster.run(isInMap(childId))).toBe(true)
    await whileWriting(client.regions.merge(childId, regionId, { wait: true }))
    const target = STORES.filter((storeId) => !storeIds.includes(storeId)).slice(0, 1)
    await whileWriting(client.regions.setStores(regionId, target, { wait: true }))
    expect(storeIdsOf(await entryOf(regionId))).toEqual(target)
    expect(written.length).toBeGreaterThanOrEqual(3)
    for (const name of written) expect(await get(name)).toBe(name)
  })

  it('statement 8: each region has its own Raft group with its own leader and log', async () => {
    const { put, regionIds } = await newTable({ partitions: { boundaries: [bytes('m')] } })
    const states = () =>
      Promise.all(
        regionIds.map(async (regionId) => {
          const { status } = await client.regions.get(regionId)
          return inspect(status.lastLeaderId!).raftState(regionId)
        }),
      )
    const before = await cluster.run(states())
    await put('ada', 'blue')
    await put('alan', 'green')
    const after = await cluster.run(states())
    expect(after.map(({ lastIndex }, place) => lastIndex - before[place]!.lastIndex)).toEqual([2, 0])
    expect(new Set(after.map(({ leaderId }) => leaderId)).size).toBe(2)
  })

  it('statement 9: all regions of a store have their rows in one raw engine', async () => {
    const first = await newTable({ partitions: { boundaries: [bytes('m')] } })
    const second = await newTable({ engine: 'rocks' })
    await first.put('a-nine', '1')
    await first.put('z-nine', '2')
    await second.put('r-nine', '3')
    for (const name of ['a-nine', 'z-nine', 'r-nine']) await cluster.until(() => hasRow(second.leaderId, name))
  })

  it('statement 10: keys and values are any bytes, and the log and the raw engine get them without another encoding', async () => {
    const { table, regionId, leaderId } = await newTable()
    const everyByte = Uint8Array.from({ length: 256 }, (_, byte) => byte)
    const key = client.tables.keys(table).encode(everyByte)
    const value = Uint8Array.from({ length: 64 * 256 }, (_, place) => place % 256)
    await cluster.run(client.kv.put(key, value))
    expect(Uint8Array.from((await cluster.run(client.kv.get(key)))!)).toEqual(value)
    const { lastIndex } = await cluster.run(inspect(leaderId).raftState(regionId))
    const { record } = await cluster.run(inspect(leaderId).raftLogEntry(regionId, lastIndex))
    const { places } = await cluster.run(inspect(leaderId).locateKey(key))
    expect(Buffer.from(record).includes(Buffer.from(everyByte))).toBe(true)
    expect(record.length).toBeLessThan(value.length + 1_024)
    expect(places[0]?.valueBytes).toBe(value.length)
  })
})

describe('the way of a request', () => {
  it('statement 11: a KvPut passes the service, Storage, the engine, Raft, the state machine and the raw engine', async () => {
    const { keyOf, leaderId } = await newTable()
    const stages = await traced(putRequest({ key: keyOf('ada'), value: bytes('blue') }), 'rawEngine.write', 3)
    const way: readonly StageName[] = [
      'service.validate',
      'storage.kvPut',
      'engine.asyncWrite',
      'raftNode.propose',
      'raftNode.commit',
      'stateMachine.onApply',
      'rawEngine.write',
      'service.respond',
    ]
    expect(stagesOn(stages, leaderId).filter((stage) => way.includes(stage))).toEqual(way)
  })

  it('statement 12: a KvGet passes the service, Storage, the reader of the engine and the raw engine', async () => {
    const { put, keyOf, leaderId } = await newTable()
    await put('ada', 'blue')
    const stages = await traced(getRequest(keyOf('ada')), 'service.respond')
    expect(stagesOn(stages, leaderId)).toEqual([
      'service.validate',
      'storage.kvGet',
      'engine.newReader',
      'rawEngine.get',
      'service.respond',
    ])
  })
})

describe('creating and deleting a region', () => {
  it('statement 13: the coordinator keeps the state of the region, and each store that of its peer', async () => {
    const name = newName()
    const states: string[] = []
    const look = async (stage: StageName, storeId: number, regionId: number) => {
      if (stage !== 'region.reportLeader' && stage !== 'region.validateDestroy') return
      states.push(`${(await entryOf(regionId)).state} ${(await savedRecord(storeId, regionId)).state}`)
    }
    await stepThrough(createRequest({ name, replicas: 1 }), look)
    await stepThrough(dropRequest(name), look)
    expect(states).toEqual(['REGION_NEW NORMAL', 'REGION_DELETING NORMAL'])
  })

  it('statement 14: each store creates a region in seven steps, and the leader reports to the coordinator', async () => {
    const stages = await traced(createRequest({ name: newName() }), 'region.reportLeader', 3)
    for (const storeId of STORES) {
      expect(stagesOn(stages, storeId)).toEqual([
        'region.validateCreate',
        'region.saveMeta',
        'raft.createPeer',
        'raft.initPeer',
        'raftManager.add',
        'region.updateState',
        'region.reportLeader',
      ])
    }
    const { regionId } = stages.find(({ nodeId }) => nodeId === S1)!
    const { entry, status } = await cluster.run(client.regions.get(regionId!))
    expect(entry.state).toBe('REGION_NORMAL')
    expect((await cluster.run(inspect(status.lastLeaderId!).raftState(entry.id))).leaderId).toBe(status.lastLeaderId)
  })

  it('statement 15: a store refuses a region that it has, one with an invalid range, and one without it as a peer', async () => {
    const refusalOf = async (region: RegionDefinition) => {
      const storeOperation = { regionCmds: [createCommand(Number(region.id), region)] }
      // Far from the ids of the coordinator's commands.
      storeOperation.regionCmds[0]!.id += 1_000_000n
      const answer = cluster.channels.to(addressOf(S1)).unary(PushService.method.pushStoreOperation, { storeOperation })
      return (await cluster.run(answer)).regionCmdResults[0]?.error
    }
    const { regionId } = await newTable()
    await cluster.until(() => storeOf(S1).meta.find(regionId)?.state === 'NORMAL')
    const backwards = definition(900_001)
    Object.assign(backwards.range!, { startKey: rangeOf(2).startKey, endKey: rangeOf(1).startKey })
    expect(await refusalOf(definition(regionId))).toMatchObject({ errcode: Errno.EREGION_EXIST })
    expect(await refusalOf(backwards)).toMatchObject({ errcode: Errno.ERANGE_INVALID })
    expect((await refusalOf(definition(900_002, { peers: [S2, S3] })))?.errmsg).toMatch(/store 20001 as a peer/)
    const [first] = await recordsInLifeOfTable()
    expect(first).toMatchObject({ state: 'NEW', recordEpoch: 0 })
  })

  it('statement 16: each store deletes a region in seven steps', async () => {
    const { table, regionId, put } = await newTable()
    await put('sixteen', 'blue')
    const stages = await traced(dropRequest(table.name), 'region.reportDeleted', 3)
    for (const storeId of STORES) {
      expect(stagesOn(stages, storeId)).toEqual([
        'region.validateDestroy',
        'region.updateMeta',
        'region.prepareDestroy',
        'raftManager.remove',
        'raft.closePeer',
        'region.updateMeta',
        'region.reportDeleted',
      ])
      expect(await rawKeys(storeId, 'meta')).not.toContain(`META_REGION_${regionId}`)
      expect(await hasRow(storeId, 'sixteen')).toBe(false)
    }
  })

  it('statement 17: a table counts as deleted only when more than half of its stores have reported', async () => {
    const { table, regionId } = await newTable()
    await cluster.run(host.killNode(S2))
    await cluster.run(host.killNode(S3))
    const dropping = dropAndWait(client, table, 3_000)
    await expect(cluster.run(dropping)).rejects.toThrow('1 of 3 stores has finished; 2 are needed')
    expect((await entryOf(regionId)).state).toBe('REGION_DELETING')
    await cluster.run(host.startNode(S2))
    await cluster.run(client.regions.awaitDeletion('table', [regionId]))
    expect(await cluster.run(isInMap(regionId))).toBe(false)
  })
})

describe('the metadata of a store', () => {
  it('statement 18: StoreServerMeta is not saved, and comes from the configuration at each start', async () => {
    const before = storeOf(S2).meta.server
    await cluster.run(host.restartNode(S2))
    const { server } = storeOf(S2).meta
    expect(server).not.toBe(before)
    expect([server.storeId, formatHostPort(server.identity.serverLocation)]).toEqual([S2, addressOf(S2)])
    expect(await cluster.run(inspect(S2).nodeInfo())).toMatchObject({ id: S2, role: 'STORE' })
    const aboutRegions = /^(?:META_(?:REGION|RAFT|CHANGE|DELETED)_\d|META_LOST|CONTROL_CMD_)/
    expect((await rawKeys(S2, 'meta')).filter((key) => !aboutRegions.test(key))).toEqual([])
  })

  it('statement 19: StoreRegionMeta has all regions of the store, and reports them again and again', async () => {
    const { regionId } = await newTable()
    const inMap = (await cluster.run(client.regions.list())).filter(({ entry }) => storeIdsOf(entry).includes(S1))
    const ids = inMap.map(({ entry }) => entry.id).sort((one, another) => one - another)
    const reportedIds = async () => {
      const [report] = await client.inspection.storeMetrics(S1)
      return Object.keys(report?.regionMetricsMap ?? {}).map(Number)
    }
    await cluster.until(() =>
      storeOf(S1)
        .meta.regions.list()
        .some(({ id }) => id === regionId),
    )
    expect(
      storeOf(S1)
        .meta.regions.list()
        .map(({ id }) => id),
    ).toEqual(ids)
    // The coordinator keeps reports only in memory, so after its restart it must get them again.
    await cluster.run(host.restartNode(host.nodes().find(({ role }) => role === 'coordinator')!.nodeId))
    await cluster.until(async () => (await reportedIds()).length === ids.length)
    expect(await cluster.run(reportedIds())).toEqual(ids)
  })

  it('statement 20: the latest version is saved under META_REGION_{id}, at once at each change of state', async () => {
    const records = await recordsInLifeOfTable()
    expect(records.map(({ state }) => state)).toEqual(['NEW', 'NORMAL', 'DELETING'])
    for (const { key, message } of records) expect(key).toBe(`META_REGION_${message.id}`)
    const { regionId, leaderId } = await newTable()
    const name = `META_REGION_${regionId}`
    expect((await rawKeys(leaderId, 'meta')).filter((key) => key.startsWith(name))).toEqual([name])
  })

  it('statement 21: the record epoch grows with each change of state, and survives a power loss', async () => {
    expect((await recordsInLifeOfTable()).map(({ recordEpoch }) => recordEpoch)).toEqual([0, 1, 2])
    const { put, regionId, leaderId } = await newTable({ replicas: 1 })
    await put('ada', 'blue')
    await cluster.run(simulated.losePower(leaderId))
    await cluster.run(host.startNode(leaderId))
    expect(await savedRecord(leaderId, regionId)).toMatchObject({ state: 'NORMAL', recordEpoch: 1 })
  })

  it('statement 22: StoreMetaManager holds StoreServerMeta and StoreRegionMeta, from which the store answers', async () => {
    const { regionId, leaderId } = await newTable()
    const { meta } = storeOf(leaderId)
    const classes = [meta, meta.server, meta.regions].map((part) => part.constructor.name)
    expect(classes).toEqual(['StoreMetaManager', 'StoreServerMeta', 'StoreRegionMeta'])
    expect((await cluster.run(inspect(leaderId).nodeInfo()))?.id).toBe(meta.server.storeId)
    const [answer] = await cluster.run(inspect(leaderId).regionInfo([regionId]))
    expect(answer?.definition?.name).toBe(meta.regions.find(regionId)?.name)
  })
})

describe.each(['01-the-whole-store.md', '01-the-whole-store.zh-CN.md'])('docs/guide/%s', (chapter) => {
  it('has a row for each of the 22 statements, and its links lead to the code', async () => {
    const docs = join(projectDirectory, 'docs/guide')
    const page = await readFile(join(docs, chapter), 'utf8')
    const rows = [...page.matchAll(/^\| (\d+) +\|(.*)$/gm)]
    expect(rows.map(([, number]) => Number(number))).toEqual(Array.from({ length: 22 }, (_, place) => place + 1))
    for (const [, , row = ''] of rows) {
      const links = [...row.matchAll(/\[`(\w+)`\]\((\.\.\/\.\.\/src-main\/[^)]+)\)/g)]
      expect(links).not.toEqual([])
      for (const [, name = '', file = ''] of links) expect(await readFile(join(docs, file), 'utf8')).toContain(name)
    }
  })
})
