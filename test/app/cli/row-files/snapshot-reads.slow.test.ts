import { beforeEach, describe, expect, it } from 'vitest'
import { keyAfter, noBytes } from '#base/bytes/bytes'
import { SeededRandom } from '#base/env'
import { simulatedEnv } from '#base/env/simulated'
import { ClusterClient } from '#database/client/cluster-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { StoreService } from '#proto/dingodb/store_pb'
import { sendToStore } from '#test/support/call-store'
import { stagedEngine } from '#test/support/staged-engine'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readPairs } from '#tools/inspection/keys/pair-page'
import type { Catalogue, CatalogueTable } from '#tools/inspection/tables/catalogue'
import { exportRows, type ExportPosition } from '#tools/row-files/export-rows'
import { SimulatedCluster } from '#tools/simulation/cluster/simulated-cluster'
import { CommandLine } from '../support'

const bytes = (text: string) => new TextEncoder().encode(text)
const textOf = (value: Uint8Array) => new TextDecoder().decode(value)
const READS = ['KvScanBeginV2', 'TxnScan', 'VectorScanQuery', 'VectorCount']

let cluster: TestCluster
let line: CommandLine
let names: Catalogue
let table: CatalogueTable
/** Runs after each answer, before the reading client gets it. */
let onAnswer: (method: string) => unknown
let beforeCall: () => unknown

function connect(readOnly = true): ClusterClient {
  const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => async (method, request, options) => {
    await beforeCall()
    const answer = await channel.unary(method, request, options)
    await onAnswer(method.name)
    return answer
  })
  return new ClusterClient({ ...cluster.env, channels, readOnly, coordinators: cluster.host.addresses().coordinators })
}

beforeEach(async () => {
  cluster = await TestCluster.start()
  line = new CommandLine()
  line.connect = ({ readOnly }) => connect(readOnly)
  onAnswer = () => undefined
  beforeCall = () => undefined
})

const run = (command: string) => cluster.run(line.run(...command.split(' ')))
const keyOf = (name: string) => cluster.client.tables.keys(table).encode(bytes(name))
const put = (name: string, value: string, ttlMs?: number) => cluster.client.kv.put(keyOf(name), bytes(value), { ttlMs })
const sleep = (ms: number) => cluster.client.clock.sleep(ms)

async function regionOf(name: string) {
  const [route] = await cluster.client.regions.scan({ start: keyOf(name), end: keyAfter(keyOf(name)) })
  return (await cluster.client.regions.get(route?.id ?? 0)).entry
}

/** Creates a table with the rows ada=1 and zoe=1 in two regions. */
async function createTable(options = ''): Promise<void> {
  expect(await run(`table create jobs --split-at m ${options}`.trim())).toMatchObject({ status: 0 })
  names = await cluster.run(new ClusterReader({ kind: 'local', client: cluster.client }).catalogue())
  table = names.tables.find(({ name }) => name === 'jobs') as CatalogueTable
  for (const name of ['ada', 'zoe']) await run(`put ${name} 1 --table jobs`)
}

/** Works like {@link createTable}, with ada only on S1, and zoe only on S2. */
async function createTableOnTwoStores(): Promise<void> {
  await createTable('--replicas 1')
  await run(`region move ${(await cluster.run(regionOf('zoe'))).id} --from S1 --to S2`)
}

function afterFirstRead(disturb: () => Promise<unknown>): void {
  onAnswer = (method) => {
    if (!READS.includes(method)) return undefined
    onAnswer = () => undefined
    return disturb()
  }
}

const rowsIn = (text: string) => [...text.matchAll(/^(\w+)[,\t](\d+)/gm)].map(([, key, value]) => `${key}=${value}`)

async function printedRows(command: string): Promise<string[]> {
  const { status, stdout, stderr } = await run(command)
  if (status !== 0) throw new Error(stderr)
  return rowsIn(stdout)
}

const streamingReaders = {
  'table export': () => printedRows('table export jobs --format csv'),
  scan: () => printedRows('scan --table jobs'),
  async 'saving in the window'() {
    let text = ''
    let next: ExportPosition | undefined
    do {
      const part = await cluster.run(exportRows(connect(), names, table, 'csv', next, ['expires_at']))
      text += part.text
      next = part.next
    } while (next !== undefined)
    return rowsIn(text)
  },
}

async function readPage(): Promise<string[]> {
  const request = { from: noBytes, rangeStart: keyOf('a'), rangeEnd: keyOf('zz'), limit: 10 }
  const { pairs } = await cluster.run(readPairs(connect(), names, request))
  const keys = cluster.client.tables.keys(table)
  return pairs.map(({ key, value }) => `${textOf(keys.decode(key.bytes) ?? noBytes)}=${textOf(value)}`)
}

async function moveJob(): Promise<void> {
  await put('job', '1')
  await cluster.client.kv.delete(keyOf('zoe'))
}

const deleteSecondRegion = () => cluster.client.kv.deleteRange({ start: keyOf('n'), end: keyOf('zz') })

describe.each(Object.entries(streamingReaders))('%s, of a table without transactions', (_name, read) => {
  it.each(['raft', 'rocks', 'memory'])('has no write that began after its first row (engine %s)', async (engine) => {
    await createTable(`--engine ${engine}`)
    afterFirstRead(moveJob)
    expect(await read()).toEqual(['ada=1', 'zoe=1'])
  })

  it('has no later write of a new leader that had reserved timestamps', async () => {
    await createTable()
    const { id, peers } = await cluster.run(regionOf('zoe'))
    const leadInTurn = async () => {
      for (const { storeId } of peers) {
        await cluster.client.regions.transferLeadership(id, storeId)
        await put('zoe', '2')
      }
    }
    await cluster.run(leadInTurn().then(() => put('zoe', '1')))
    afterFirstRead(leadInTurn)
    expect(await read()).toEqual(['ada=1', 'zoe=1'])
  })

  it('keeps a row whose time to live is renewed meanwhile', async () => {
    await createTable()
    await cluster.run(put('zoe', '1', 3_000))
    afterFirstRead(async () => {
      await put('zoe', '2', 60_000)
      await sleep(4_000)
    })
    expect(await read()).toEqual(['ada=1', 'zoe=1'])
  })

  it('fails if a range is deleted meanwhile', async () => {
    await createTable()
    afterFirstRead(deleteSecondRegion)
    await expect(read()).rejects.toThrow(/deleted/)
  })

  it('fails if a region is dropped, created again, split and written meanwhile', async () => {
    await createTable()
    afterFirstRead(async () => {
      const { id, range } = await regionOf('zoe')
      await cluster.client.regions.drop(id)
      await sleep(2_000)
      await cluster.client.regions.create({ name: 'again', range })
      await put('nia', '1')
      await cluster.client.regions.split(keyOf('x'), { wait: true })
    })
    await expect(read()).rejects.toThrow(/deleted|dropped/)
  })

  it('succeeds if a store that was down at first returns', async () => {
    await createTableOnTwoStores()
    await cluster.run(cluster.host.killNode(20_002))
    afterFirstRead(() => cluster.host.startNode(20_002).then(() => sleep(3_000)))
    expect(await read()).toEqual(['ada=1', 'zoe=1'])
  })

  it('fails if a row moves after a store that was down at first has returned', async () => {
    await createTableOnTwoStores()
    await cluster.run(cluster.host.killNode(20_002))
    afterFirstRead(() => cluster.host.startNode(20_002).then(moveJob))
    await expect(read()).rejects.toThrow(/changed while/)
  })

  it("judges expiry by the clock of each row's store", async () => {
    await createTableOnTwoStores()
    await cluster.run(put('bob', '1', 2_000))
    cluster.simulated.machine(20_002).clock.setWallOffset(-60_000)
    await cluster.run(sleep(10_000))
    expect(await read()).toEqual(['ada=1', 'zoe=1'])
  })

  it('fails if MemEngine restarts meanwhile, and gets new rows', async () => {
    await createTable('--engine memory')
    afterFirstRead(async () => {
      await cluster.host.restartNode((await regionOf('zoe')).peers[0]!.storeId)
      await put('nia', '1')
    })
    await expect(read()).rejects.toThrow(/emptied/)
  })

  it('succeeds after a range deletion that ended before it', async () => {
    await createTable()
    await cluster.run(deleteSecondRegion())
    expect(await read()).toEqual(['ada=1'])
  })

  it('succeeds if garbage collection passes the last write of an idle region meanwhile', async () => {
    await createTable()
    await cluster.run(put('zoe', '1'))
    await cluster.run(sleep(9 * 60_000))
    afterFirstRead(() => sleep(3 * 60_000))
    expect(await read()).toEqual(['ada=1', 'zoe=1'])
  })
})

describe.each(Object.entries({ ...streamingReaders, 'a page of Data': readPage }))('%s', (_name, read) => {
  it('shows a state that the table had, if writes come before every call of the reader', async () => {
    await createTable()
    let count = 1
    let writing = Promise.resolve()
    beforeCall = () =>
      (writing = writing.then(async () => {
        count += 1
        for (const name of ['ada', 'zoe']) await put(name, String(count))
      }))
    const [ada = 0, zoe = 0] = (await read()).map((row) => Number(row.slice(4)))
    expect([0, 1], `ada=${ada} zoe=${zoe}`).toContain(ada - zoe)
  })
})

it('reads a page of Data again if a range is deleted meanwhile', async () => {
  await createTable()
  afterFirstRead(async () => {
    await put('ada', '2')
    await deleteSecondRegion()
  })
  expect(await readPage()).toEqual(['ada=2'])
})

it.each(['r', 'x'])('exports a table of the namespace %s while all disks are full', async (namespace) => {
  await createTable(`--namespace ${namespace}`)
  await cluster.run(sleep(60_000))
  for (const { nodeId } of cluster.host.nodes())
    cluster.simulated
      .machine(nodeId)
      .disk.faults.add({ operations: ['write'], fault: { kind: 'fail', code: 'DISK_FULL' } })
  expect(await streamingReaders['table export']()).toEqual(['ada=1', 'zoe=1'])
})

it('writes with reserved timestamps again after a scan', async () => {
  await createTable()
  onAnswer = () => put('ada', '1')
  await streamingReaders.scan()
  await cluster.run(put('ada', '2').then(() => cluster.host.killNode(22_001)))
  await expect(cluster.run(put('ada', '3'))).resolves.toBeGreaterThan(0n)
})

it('does not need a store again whose region it has read and checked', async () => {
  await createTableOnTwoStores()
  let scans = 0
  onAnswer = (method) => method === 'KvScanBeginV2' && ++scans === 2 && cluster.host.killNode(20_001)
  expect(await streamingReaders.scan()).toEqual(['ada=1', 'zoe=1'])
})

it('waits only briefly for a region that a scan with a limit does not reach', async () => {
  await createTableOnTwoStores()
  await cluster.run(cluster.host.killNode(20_002))
  const startedMs = cluster.client.clock.monotonicMs()
  expect(await printedRows('scan --table jobs --limit 1')).toEqual(['ada=1'])
  expect(cluster.client.clock.monotonicMs() - startedMs).toBeLessThan(2_000)
})

it('fails a scan with transactions if a region splits, and its new part is dropped and created again', async () => {
  await createTable('--namespace x')
  await run('put nia 1 --table jobs')
  afterFirstRead(async () => {
    await cluster.client.regions.split(keyOf('x'), { wait: true })
    const { id, range } = await regionOf('nia')
    await cluster.client.regions.drop(id)
    await sleep(2_000)
    await cluster.client.regions.create({ name: 'again', range })
  })
  await expect(streamingReaders.scan()).rejects.toThrow(/dropped/)
})

describe('an added Engine with its own format', () => {
  beforeEach(async () => {
    const topology = { coordinators: 1, stores: 3 }
    const path = '../../../tools/workbench/upper/own-format-engine.mjs'
    const { default: module } = (await import(path)) as { default: typeof stagedEngine.module }
    const engines = { added: [{ ...stagedEngine, module }] }
    cluster = new TestCluster(await SimulatedCluster.open(simulatedEnv({ seed: 1 }), { topology, engines }))
    await cluster.run(cluster.host.start())
    await createTable('--engine own-format')
  })

  it('fails a scan if a range is deleted meanwhile', async () => {
    afterFirstRead(deleteSecondRegion)
    await expect(streamingReaders.scan()).rejects.toThrow(/deleted/)
  })

  it('has the rows and the expiry of one moment', async () => {
    await cluster.run(put('zoe', '1', 3_000))
    afterFirstRead(() => moveJob().then(() => sleep(4_000)))
    expect(await streamingReaders.scan()).toEqual(['ada=1', 'zoe=1'])
  })
})

it('counts the rows of one moment', async () => {
  await createTable()
  afterFirstRead(moveJob)
  expect(await run('scan --table jobs --count')).toMatchObject({ status: 0, stdout: '2\n' })
})

it.each(['scan --table points --count', 'scan --table points --keys --json', 'table export points'])(
  '"%s" has the vectors of one moment',
  async (command) => {
    const { vectors, regions } = cluster.client
    await run('table create points --vector 2')
    const points = await cluster.run(vectors.table('points'))
    const rowOf = (id: bigint) => ({ id, values: Float32Array.of(1, 1) })
    await cluster.run(vectors.put(points, [1n, 900n].map(rowOf)))
    expect(await run('region split 500 --table points')).toMatchObject({ status: 0 })
    expect(await cluster.run(regions.scan(points.partitions[0]!.range))).toHaveLength(2)
    afterFirstRead(async () => {
      await vectors.put(points, [rowOf(2n)])
      await vectors.delete(points, [900n])
    })
    expect((await run(command)).stdout).toMatch(/^2\n$|"id":"?1\b.*\n.*"id":"?900\b.*\n$/)
  },
)

it('keeps a vector that another client adds while an import checks its ids', async () => {
  const { vectors } = cluster.client
  await run('table create points --vector 2')
  const points = await cluster.run(vectors.table('points'))
  line.files.set('points.jsonl', bytes('{"id":"1","vector":[1,1]}\n{"id":"2","vector":[2,2]}\n'))
  onAnswer = (method) => {
    if (method !== 'VectorBatchQuery') return undefined
    onAnswer = () => undefined
    return vectors.put(points, [{ id: 2n, values: Float32Array.of(7, 7) }])
  }
  const { status, stdout, stderr } = await run('table import points points.jsonl')
  const rows = await cluster.run(vectors.get(points, [1n, 2n]))
  expect(rows.map((row) => row?.values[0])).toEqual([1, 7])
  expect(stdout + stderr).toMatch(/line 2/i)
  expect(status).not.toBe(0)
})

it.each(['r', 'x'])(
  'fails a read exactly if a range is deleted before its rows, however regions split and merge (namespace %s)',
  async (namespace) => {
    await createTable(`--namespace ${namespace} --replicas 1`)
    const { regions, kv } = cluster.client
    const random = new SeededRandom(namespace)
    const deleteRow = (name: string) => {
      const start = keyOf(name)
      const end = keyAfter(start)
      if (namespace === 'r') return kv.deleteRange({ start, end })
      return sendToStore(cluster, StoreService.method.txnDeleteRange, start, { startKey: start, endKey: end })
    }
    const splitOrMerge = async () => {
      const left = await regionOf('nia')
      const right = await regionOf('zoe')
      if (left.id === right.id) await regions.split(keyOf('x'), { wait: true })
      else await regions.merge(left.id, right.id, { wait: true })
    }
    for (let round = 0; round < 24; round += 1) {
      // This deletion precedes the read, and gives the regions different histories.
      await cluster.run(deleteRow(random.pick(['nia', 'zoe'])))
      for (const name of ['nia', 'zoe']) await run(`put ${name} 1 --table jobs`)
      const deleted = random.pick(['nia', 'zoe', undefined])
      const changes = Array.from({ length: random.integer(1, 2) }, () => splitOrMerge)
      if (deleted) changes.splice(random.integer(0, changes.length), 0, () => deleteRow(deleted))
      afterFirstRead(async () => {
        for (const change of changes) await change()
      })
      const outcome = await streamingReaders['table export']().catch((error) => error.message)
      expect(outcome, `round ${round}`).toEqual(
        deleted ? expect.stringMatching(/deleted/) : ['ada=1', 'nia=1', 'zoe=1'],
      )
    }
  },
)

describe('a table with transactions, while a coordinator whose clock is behind takes over', () => {
  async function takeOver(): Promise<void> {
    await cluster.host.killNode(22_001)
    await cluster.host.startNode(22_001)
    cluster.simulated.machine(22_001).clock.setWallOffset(-40_000)
  }

  beforeEach(async () => {
    await createTable('--namespace x')
    await cluster.run(sleep(50_000))
  })

  it.each(Object.entries(streamingReaders))('fails %s if a transaction commits meanwhile', async (_name, read) => {
    afterFirstRead(async () => {
      await takeOver()
      await cluster.client.transactions.run(async (transaction) => {
        for (const name of ['ada', 'zoe']) await transaction.put(keyOf(name), bytes('2'))
      })
    })
    await expect(read()).rejects.toThrow(/new leader/)
  })

  it('is read if nothing is written', async () => {
    afterFirstRead(takeOver)
    expect(await streamingReaders.scan()).toEqual(['ada=1', 'zoe=1'])
  })
})
