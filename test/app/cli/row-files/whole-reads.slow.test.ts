import { setImmediate } from 'node:timers/promises'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { keyAfter, noBytes } from '#base/bytes/bytes'
import { ClusterClient } from '#database/client/cluster-client'
import { ClusterSnapshot } from '#database/client/cluster-snapshot'
import { InspectionClient } from '#database/client/inspection-client'
import { wrapChannels } from '#database/rpc/rpc-channel'
import { Op, StoreService } from '#proto/dingodb/store_pb'
import { callStore, lockForEver } from '#test/support/call-store'
import { dropAndWait } from '#test/support/operated'
import { TestCluster } from '#test/support/test-cluster'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { readPairs } from '#tools/inspection/keys/pair-page'
import type { Catalogue, CatalogueTable } from '#tools/inspection/tables/catalogue'
import { readTableDetail } from '#tools/inspection/tables/tables'
import { exportRows } from '#tools/row-files/export-rows'
import { CommandLine } from '../support'

const { txnBatchRollback, txnCommit, txnGc, txnPessimisticLock } = StoreService.method
const bytes = (text: string) => new TextEncoder().encode(text)
const textOf = (value: Uint8Array | undefined) => new TextDecoder().decode(value)
const incomplete = { code: 'CLIENT_INCOMPLETE_READ' }
const failure = (part: string) => ({ status: 1, stderr: expect.stringContaining(part) as string })

let cluster: TestCluster
let line: CommandLine
let names: Catalogue
let table: CatalogueTable
/** Two rows, in two partitions. */
let ada: Uint8Array
let zoe: Uint8Array
/** Gets each answer before the reading client does. */
let onAnswer: (method: string, answer: object) => unknown

function connect(readOnly = true): ClusterClient {
  const channels = wrapChannels(cluster.simulated.createChannels(), (channel) => async (method, request, options) => {
    const answer = await channel.unary(method, request, options)
    await onAnswer(method.name, answer)
    return answer
  })
  return new ClusterClient({ ...cluster.env, channels, readOnly, coordinators: cluster.host.addresses().coordinators })
}

beforeEach(async () => {
  cluster = await TestCluster.start()
  line = new CommandLine()
  line.connect = ({ readOnly }) => connect(readOnly)
  line.files.set('bank.csv', bytes('the good file'))
  onAnswer = () => undefined
})

const run = (command: string) => cluster.run(line.run(...command.split(' ')))

async function createBank(namespace: 'r' | 'x'): Promise<void> {
  const { client } = cluster
  const partitions = { boundaries: [bytes('m')] }
  const { tableId } = await cluster.run(client.tables.create({ name: 'bank', namespace, partitions }))
  names = await cluster.run(new ClusterReader({ kind: 'local', client }).catalogue())
  table = names.table(tableId) as CatalogueTable
  ada = client.tables.keys(table).encode(bytes('ada'))
  zoe = client.tables.keys(table).encode(bytes('zoe'))
  for (const name of ['ada', 'zoe']) await run(`put ${name} 100 --table bank`)
}

function afterFirstPage(disturb: () => Promise<unknown>): void {
  onAnswer = (method) => {
    if (!['TxnScan', 'KvScanBeginV2', 'VectorScanQuery'].includes(method)) return undefined
    onAnswer = () => undefined
    return disturb()
  }
}

async function dropRegionOf(key: Uint8Array): Promise<void> {
  const [region] = await cluster.client.regions.scan({ start: key, end: keyAfter(key) })
  await cluster.client.regions.drop(region?.id ?? 0)
  // Its stores delete it in this simulated time.
  await cluster.client.clock.sleep(2_000)
}

async function recreateRegionOf(key: Uint8Array): Promise<void> {
  const { regions } = cluster.client
  const [route] = await regions.scan({ start: key, end: keyAfter(key) })
  const { entry } = await regions.get(route?.id ?? 0)
  await dropRegionOf(key)
  await regions.create({ name: 'again', range: entry.range })
}

const transfer = () =>
  cluster.client.transactions.run(async (transaction) => {
    await transaction.put(ada, bytes('90'))
    await transaction.put(zoe, bytes('110'))
  })
const newTimestamp = async () => (await cluster.run(cluster.client.transactions.begin())).startTs

async function saveInWindow(betweenParts?: () => Promise<unknown>): Promise<string> {
  const client = connect()
  const first = await cluster.run(exportRows(client, names, table, 'csv', undefined))
  await betweenParts?.()
  return first.text + (await cluster.run(exportRows(client, names, table, 'csv', first.next))).text
}

const readPage = () =>
  cluster.run(readPairs(connect(), names, { from: noBytes, rangeStart: ada, rangeEnd: keyAfter(zoe), limit: 10 }))
const valuesIn = (text: string) => [...text.matchAll(/^(?:ada|zoe)[,\t](\w+)/gm)].map(([, value]) => value)

async function printedValues(command: string) {
  const { status, stdout, stderr } = await run(command)
  expect(status, stderr).toBe(0)
  return valuesIn(stdout)
}

const readers = {
  'table export': () => printedValues('table export bank'),
  scan: () => printedValues('scan --table bank'),
  'saving in the window': async () => valuesIn(await saveInWindow()),
  'a page of Data': async () => (await readPage()).pairs.map(({ value }) => textOf(value)),
  'snapshot save': async () => {
    const saving = line.run('snapshot', 'save', 'saved', '--keys', '10')
    // Compression runs outside the simulation.
    while ((await Promise.race([saving, setImmediate()])) === undefined)
      await cluster.run(cluster.client.clock.sleep(1))
    return valuesIn((await line.run('table', 'export', 'bank', '--saved', 'saved')).stdout)
  },
}

describe.each(['r', 'x'] as const)('a range without a region (namespace %s)', (namespace) => {
  beforeEach(() => createBank(namespace))

  it.each(['table export bank --output bank.csv', 'scan --table bank --count', 'scan r y'])(
    'fails "%s" if the table is dropped meanwhile',
    async (command) => {
      afterFirstPage(() => dropAndWait(cluster.client, table))
      expect(await run(command)).toMatchObject(failure('no region'))
      expect(textOf(line.files.get('bank.csv'))).toBe('the good file')
    },
  )

  it('fails every read of a table that has lost a region, and scan prints the rest', async () => {
    const { client } = cluster
    const readDetail = () =>
      cluster.run(readTableDetail(client, table, names, new ClusterReader({ kind: 'local', client })))
    expect((await readDetail()).lacksRegions).toBe(false)
    await cluster.run(dropRegionOf(ada))
    expect((await readDetail()).lacksRegions).toBe(true)
    expect(await run('table export bank')).toMatchObject(failure('no region'))
    expect(await run('scan --table bank')).toMatchObject({ ...failure('no region'), stdout: 'zoe\t100\n' })
    expect((await run('get ada --table bank')).stderr).toMatch(/no region/i)
    await expect(saveInWindow()).rejects.toMatchObject(incomplete)
    await expect(readPage()).rejects.toMatchObject(incomplete)
    line.standardInput = bytes('begin\nscan\n')
    if (namespace === 'x') expect(await run('txn --table bank')).toMatchObject(failure('no region'))
  })

  it('fails an export if a region is dropped and created again meanwhile', async () => {
    afterFirstPage(() => recreateRegionOf(zoe))
    expect(await run('table export bank --format json --output bank.csv')).toMatchObject(failure('was dropped'))
    expect(textOf(line.files.get('bank.csv'))).toBe('the good file')
    await expect(saveInWindow(() => cluster.run(recreateRegionOf(zoe)))).rejects.toMatchObject(incomplete)
  })

  it.each(['table export bank --format json', 'scan --table bank'])(
    'fails "%s" if the new region also splits',
    async (command) => {
      afterFirstPage(() => recreateRegionOf(zoe).then(() => cluster.client.regions.split(zoe, { wait: true })))
      expect(await run(command)).toMatchObject(failure('was dropped'))
    },
  )

  it('does not fail an export if regions split or merge meanwhile', async () => {
    const { regions } = cluster.client
    const regionIds = async () =>
      (await regions.scan({ start: zoe.subarray(0, -3), end: keyAfter(zoe) })).map(({ id }) => id)
    const split = () => regions.split(zoe, { wait: true })
    expect(valuesIn(await saveInWindow(() => cluster.run(split())))).toEqual(['100', '100'])
    const [child = 0, parent = 0] = await cluster.run(regionIds())
    const merge = () => regions.merge(parent, child, { wait: true })
    expect(valuesIn(await saveInWindow(() => cluster.run(merge())))).toEqual(['100', '100'])
  })

  it("fails the client's scan if its region disappears", async () => {
    await run('put ben 100 --table bank')
    const source = namespace === 'r' ? cluster.client.kv : cluster.client.transactionalReads
    const rows = source.scan({ start: ada, end: zoe }, { pageSize: 1 })
    await cluster.run(rows.next())
    await cluster.run(dropRegionOf(ada))
    await expect(cluster.run(rows.next())).rejects.toMatchObject(incomplete)
  })

  it('is read once a new leader of the coordinators has found its region', async () => {
    const { clock } = cluster.client
    const untilMs = clock.monotonicMs() + 1_000
    onAnswer = (method, answer) =>
      method === 'ScanRegions' && clock.monotonicMs() < untilMs && Object.assign(answer, { regions: [] })
    expect(await readers['table export']()).toEqual(['100', '100'])
  })
})

describe.each(Object.entries(readers))('%s, of a table with transactions', (_name, read) => {
  beforeEach(() => createBank('x'))

  it('omits a transaction that commits meanwhile', async () => {
    afterFirstPage(transfer)
    expect(await read()).toEqual(['100', '100'])
  })

  it('includes all of a committed transaction whose rows are still locked', async () => {
    const startTs = await lockForEver(cluster, [ada, zoe])
    await callStore(cluster, txnCommit, ada, { startTs, commitTs: await newTimestamp(), keys: [ada] })
    expect(await read()).toEqual(['new', 'new'])
  })
})

it('exports whole transactions if the clock of the coordinator is set back meanwhile', async () => {
  await createBank('x')
  await cluster.run(cluster.client.clock.sleep(5_000))
  const saved = await saveInWindow(() => {
    cluster.simulated.machine(22_001).clock.setWallOffset(-2_000)
    return cluster.run(transfer())
  })
  expect(valuesIn(saved)).toEqual(['100', '100'])
})

it('replaces no file by the sample of a saved cluster', async () => {
  await createBank('x')
  for (let row = 0; row < 11; row += 1) await run(`put ben${row} 1 --table bank`)
  await readers['snapshot save']()
  expect((await line.run('table', 'export', 'bank', '--saved', 'saved', '--output', 'bank.csv')).status).not.toBe(0)
  expect(textOf(line.files.get('bank.csv'))).toBe('the good file')
})

describe('a locked row', () => {
  beforeEach(() => createBank('x'))

  it.each([
    ['a long value', Op.Put, ['v'.repeat(5_000)]],
    ['a deletion', Op.Delete, []],
  ])('shows %s whose primary key is committed', async (_name, op, values) => {
    const startTs = await lockForEver(cluster, [ada])
    const mutations = [{ op, key: zoe, value: bytes(values.join('')) }]
    await lockForEver(cluster, [zoe], { startTs, primaryLock: ada, mutations })
    await callStore(cluster, txnCommit, ada, { startTs, commitTs: await newTimestamp(), keys: [ada] })
    expect(await readers['table export']()).toEqual(['new', ...values])
    expect((await run('get zoe --table bank')).stdout.trim()).toBe(values.join(''))
  })

  it('is committed once an asynchronous commit has locked all its rows', async () => {
    const startTs = await lockForEver(cluster, [ada], { useAsyncCommit: true, secondaries: [zoe] })
    expect(await readers.scan()).toEqual(['100', '100'])
    await lockForEver(cluster, [zoe], { useAsyncCommit: true, secondaries: [zoe], startTs, primaryLock: ada })
    expect(await readers['table export']()).toEqual(['new', 'new'])
  })

  it('keeps its value after a rollback of the primary key, and under a pessimistic lock', async () => {
    await callStore(cluster, txnBatchRollback, ada, { startTs: await lockForEver(cluster, [ada, zoe]), keys: [ada] })
    const startTs = await newTimestamp()
    const lock = { primaryLock: ada, startTs, forUpdateTs: startTs, lockTtl: 2n ** 62n }
    await callStore(cluster, txnPessimisticLock, ada, { ...lock, mutations: [{ op: Op.Lock, key: ada }] })
    expect(await readers['table export']()).toEqual(['100', '100'])
  })

  it('fails an export while it is undecided, and other reads show the committed value', async () => {
    await lockForEver(cluster, [ada, zoe])
    expect(await run('table export bank --output bank.csv')).toMatchObject(failure('is locked'))
    expect(textOf(line.files.get('bank.csv'))).toBe('the good file')
    await expect(saveInWindow()).rejects.toMatchObject(incomplete)
    expect(await readers.scan()).toEqual(['100', '100'])
    expect(await readers['a page of Data']()).toEqual(['100', '100'])
  })

  it('fails a read that has left it out, if it then commits before the timestamp of the read', async () => {
    const commit = { startTs: await lockForEver(cluster, [ada, zoe]), commitTs: await newTimestamp() }
    const snapshot = connect().open(ClusterSnapshot, 'list', { ranges: [] })
    await cluster.run(snapshot.scanRows({ start: ada, end: keyAfter(zoe) }, {}).next())
    await callStore(cluster, txnCommit, ada, { ...commit, keys: [ada] })
    await expect(cluster.run(snapshot.verify())).rejects.toMatchObject(incomplete)
  })
})

describe('garbage collection during an export', () => {
  beforeEach(() => createBank('x'))

  function actAsDingoDb(safePoint: bigint): void {
    const spy = vi.spyOn(InspectionClient.prototype, 'isSandbox').mockResolvedValue(false)
    onTestFinished(() => spy.mockRestore())
    onAnswer = (method, answer) => method === 'GetGCSafePoint' && Object.assign(answer, { safePoint })
  }

  it('fails it if a store has removed its versions', async () => {
    cluster.stopChecks()
    const saving = saveInWindow(async () => {
      await cluster.run(transfer())
      await cluster.run(cluster.client.clock.sleep(11_000))
      await callStore(cluster, txnGc, zoe, { safePointTs: await newTimestamp() })
    })
    await expect(saving).rejects.toMatchObject(incomplete)
  })

  it("fails it if DingoDB's safe point has passed its timestamp", async () => {
    await expect(saveInWindow(async () => actAsDingoDb(await newTimestamp()))).rejects.toMatchObject(incomplete)
  })

  it('fails it on DingoDB if a row has only newer versions (D13)', async () => {
    actAsDingoDb(1n)
    expect(valuesIn(await saveInWindow(() => cluster.run(transfer())))).toEqual(['100', '100'])
    await expect(saveInWindow(() => run('put zed 1 --table bank'))).rejects.toMatchObject(incomplete)
  })
})

describe('an export without transactions', () => {
  it('fails if its vector table is dropped', async () => {
    const { vectors } = cluster.client
    await run('table create points --vector 2')
    const points = await cluster.run(vectors.table('points'))
    const rows = Array.from({ length: 1_025 }, (_, at) => ({ id: BigInt(at + 1), values: Float32Array.of(at, 1) }))
    await cluster.run(vectors.put(points, rows))
    afterFirstPage(() => dropAndWait(cluster.client, points))
    expect(await run('table export points')).toMatchObject(failure('no region'))
  })
})

it('fails a scan without a table if the coordinators cannot find a region of their map', async () => {
  await cluster.run(
    cluster.client.regions.create({ name: 'own', range: { start: bytes('waccountA'), end: bytes('waccountZ') } }),
  )
  onAnswer = (method, answer) => method === 'ScanRegions' && Object.assign(answer, { regions: [] })
  expect(await run('scan w x')).toMatchObject(failure('no region'))
})

describe('a name in another case', () => {
  it('is refused by reads, and replaces no file', async () => {
    await createBank('r')
    for (const command of ['scan --table BANK', 'get ada --table BANK', 'table export BANK', 'lock list --table BANK'])
      expect(await run(command)).toMatchObject({ status: 3, stderr: expect.stringContaining('Did you mean bank?') })
    expect((await run('table export BANK --output bank.csv')).stderr).toContain('Did you mean bank?')
    expect(textOf(line.files.get('bank.csv'))).toBe('the good file')
  })
})
