// Usage: npm run bench -- batches [options]
// Writes new keys to a region with three replicas, 1,000 in a call and 4 calls in flight, and compares that with the raw engine.
//
//   --rows N          for each kind of call (default: 300000)
//   --random          keys in random order instead of ascending
//   --isolation KIND  where nodes run: inline, worker or process (default: worker)

import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import {
  create,
  fromBinary,
  toBinary,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { Client, credentials } from '@grpc/grpc-js'
import type { KeyValue } from '#base/bytes/bytes'
import { RealDisk } from '#base/env/real'
import type { ClusterClient } from '#database/client/cluster-client'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { RawRocksEngine } from '#database/raw-engines/rocks/raw-rocks-engine'
import { IsolationLevel, Op, StoreService } from '#proto/dingodb/store_pb'
import { cpuMs, startDingo, targetOf, type RegionTarget } from '../cluster/dingo'

const BATCH_ROWS = 1_000
const IN_FLIGHT = 4
const REPLICAS = 3
const VALUE_BYTES = 100
/** The servers compile their code during these. */
const WARM_UP_ROWS = 30_000
const LOCK_MS = 60_000

type Write = (rows: readonly KeyValue[]) => Promise<void>

export async function main(args: readonly string[]): Promise<number> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rows: { type: 'string', default: '300000' },
      random: { type: 'boolean', default: false },
      isolation: { type: 'string', default: 'worker' },
    },
  })
  const rows = Number(values.rows)
  const directory = await mkdtemp(join(tmpdir(), 'bench-batches-'))
  const dingo = await startDingo(join(directory, 'dingo'), ['--isolation', values.isolation, '--base-port', '0'])
  try {
    const rawRate = await rawEngineRate(join(directory, 'raw'), rows, values.random)
    const table: Record<string, object> = { 'raw engine': { 'rows a second': Math.round(rawRate) } }
    for (const [position, [name, namespace, writeTo]] of kinds.entries()) {
      const region = await BenchRegion.create(dingo.client, Buffer.from(`${namespace}batches${position}`))
      const feed = feeder(region.prefix, values.random, writeTo(region))
      await feed(WARM_UP_ROWS)
      const cpuBeforeMs = await cpuMs(dingo.process.pid)
      const rate = await feed(rows)
      table[name] = {
        'rows a second': Math.round(rate),
        'percent of raw engine / 3': Math.round((100 * rate * REPLICAS) / rawRate),
        'CPU µs of the cluster a row': Math.round((1000 * ((await cpuMs(dingo.process.pid)) - cpuBeforeMs)) / rows),
      }
      region.close()
    }
    console.table(table)
    return 0
  } finally {
    await dingo.stop()
    await rm(directory, { recursive: true, force: true })
  }
}

const { kvBatchPut, kvBatchPutIfAbsent, txnPrewrite, txnCommit } = StoreService.method

const kinds: ReadonlyArray<readonly [name: string, namespace: string, writeTo: (region: BenchRegion) => Write]> = [
  ['KvBatchPut', 'w', (region) => (rows) => put(region, rows)],
  ['KvBatchPutIfAbsent', 'w', (region) => (rows) => putIfAbsent(region, rows)],
  ['transaction in one phase', 'x', (region) => (rows) => insert(region, rows, true)],
  ['transaction in two phases', 'x', (region) => (rows) => insert(region, rows, false)],
]

async function put(region: BenchRegion, rows: readonly KeyValue[]): Promise<void> {
  const { ts } = await region.call(kvBatchPut, { context: region.context, kvs: [...rows] })
  if (ts === 0n) throw new Error('KvBatchPut has failed.')
}

async function putIfAbsent(region: BenchRegion, rows: readonly KeyValue[]): Promise<void> {
  const { keyStates } = await region.call(kvBatchPutIfAbsent, { context: region.context, kvs: [...rows] })
  if (keyStates.filter(Boolean).length !== rows.length) throw new Error('KvBatchPutIfAbsent has refused rows.')
}

async function insert(region: BenchRegion, rows: readonly KeyValue[], tryOnePc: boolean): Promise<void> {
  const { context } = region
  const keys = rows.map(({ key }) => key)
  const startTs = await region.timestamp()
  const { error, txnResult, keysAlreadyExist, onePcCommitTs } = await region.call(txnPrewrite, {
    context,
    mutations: rows.map(({ key, value }) => ({ op: Op.PutIfAbsent, key, value })),
    primaryLock: keys[0] as Uint8Array,
    startTs,
    lockTtl: BigInt(Date.now() + LOCK_MS),
    txnSize: BigInt(rows.length),
    tryOnePc,
  })
  if (txnResult.length + keysAlreadyExist.length > 0 || (error?.errcode ?? 0) !== 0) {
    throw new Error(`The prewrite has failed. ${error?.errmsg ?? ''}`)
  }
  if (onePcCommitTs > 0n) return
  const { commitTs } = await region.call(txnCommit, { context, startTs, commitTs: await region.timestamp(), keys })
  if (commitTs === 0n) throw new Error('The commit has failed.')
}

/** @returns a function that writes a number of further rows, and resolves to the rows a second */
function feeder(prefix: Uint8Array, isRandom: boolean, write: Write): (rows: number) => Promise<number> {
  let written = 0
  const nextBatch = (): KeyValue[] => {
    const bytes = randomBytes(BATCH_ROWS * VALUE_BYTES)
    return Array.from({ length: BATCH_ROWS }, (_, row) => {
      written += 1
      // An odd factor gives each number another one.
      const number = isRandom ? Math.imul(written, 0x9e3779b1) >>> 0 : written
      const key = Buffer.concat([prefix, Buffer.from(String(number).padStart(16, '0'))])
      return { key, value: bytes.subarray(row * VALUE_BYTES, (row + 1) * VALUE_BYTES) }
    })
  }
  return async (rows) => {
    const end = written + rows
    const begunMs = performance.now()
    const lane = async () => {
      while (written < end) await write(nextBatch())
    }
    await Promise.all(Array.from({ length: IN_FLIGHT }, lane))
    return (1000 * rows) / (performance.now() - begunMs)
  }
}

async function rawEngineRate(directory: string, rows: number, isRandom: boolean): Promise<number> {
  const engine = await RawRocksEngine.open({ directory, disk: new RealDisk() })
  try {
    const feed = feeder(Buffer.from('wbatches0'), isRandom, async (entries) => {
      const batch = new RawWriteBatch()
      for (const { key, value } of entries) batch.put(key, value)
      await engine.write(batch)
    })
    await feed(WARM_UP_ROWS)
    return await feed(rows)
  } finally {
    await engine.close()
  }
}

/** Calls the leader of a new region directly, so that the program's client is not measured. */
class BenchRegion {
  readonly prefix: Uint8Array
  readonly context
  readonly #cluster: ClusterClient
  readonly #leader: Client

  private constructor(cluster: ClusterClient, { address, regionId, epoch, prefix }: RegionTarget) {
    this.prefix = prefix
    this.context = { regionId, regionEpoch: epoch, isolationLevel: IsolationLevel.SnapshotIsolation }
    this.#cluster = cluster
    this.#leader = new Client(address, credentials.createInsecure())
  }

  static async create(cluster: ClusterClient, prefix: Buffer): Promise<BenchRegion> {
    const range = { start: prefix, end: Buffer.concat([prefix, Buffer.of(0xff)]) }
    const regionId = await cluster.regions.create({ name: prefix.toString(), range, replicas: REPLICAS })
    return new BenchRegion(cluster, await targetOf(cluster, regionId))
  }

  async timestamp(): Promise<bigint> {
    return (await this.#cluster.transactions.begin()).startTs
  }

  call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
  ): Promise<MessageShape<Output>> {
    return new Promise((resolve, reject) => {
      this.#leader.makeUnaryRequest(
        `/${method.parent.typeName}/${method.name}`,
        () => Buffer.from(toBinary(method.input, create(method.input, request))),
        (bytes) => fromBinary(method.output, bytes),
        undefined,
        (error, response) => {
          if (response === undefined) reject(error ?? new Error(`${method.name} has no answer.`))
          else resolve(response)
        },
      )
    })
  }

  close(): void {
    this.#leader.close()
  }
}
