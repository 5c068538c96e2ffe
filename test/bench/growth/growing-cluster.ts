import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { KeyValue } from '#base/bytes/bytes'
import { realEnv } from '#base/env/real'
import type { TableKeys } from '#database/client/cluster-client'
import { connectToCluster } from '#database/client/connect'
import { prefixRange, type KeyRange } from '#database/model/key-range'
import { schedulerSwitches } from '#database/model/scheduling'
import { startDingo, type DingoCluster } from '../cluster/dingo'

/** Long enough that slow work gives a figure instead of an error. */
export const PATIENT = { timeoutMs: 600_000 }

const BATCH_ROWS = 1_000
const BATCHES_IN_FLIGHT = 4
const VALUE_BYTES = 100
const VALUES = randomBytes(1024 * 1024)
const COUNTS_FILE = 'bench-growth.json'

/** The rows of a table, which have about 120 bytes. The keys of a batch follow each other, and the batches are scattered. */
export class Rows {
  readonly #keys: TableKeys
  /** The number of rows that were handed out. */
  count: number

  constructor(keys: TableKeys, count: number) {
    this.#keys = keys
    this.count = count
  }

  get range(): KeyRange {
    const { start, end } = prefixRange(this.#keys.encode(Buffer.from('row-')))
    return { start: start as Uint8Array, end: end as Uint8Array }
  }

  /** Returns a row with a key that was not used before. */
  next(): KeyValue {
    const start = (this.count * 7_919) % (VALUES.length - VALUE_BYTES)
    return { key: this.#keyOf(this.count++), value: VALUES.subarray(start, start + VALUE_BYTES) }
  }

  /** Returns a row with a new key at a random place. It is not counted. */
  between(): KeyValue {
    return { key: Buffer.concat([this.anyKey(), randomBytes(6)]), value: VALUES.subarray(0, VALUE_BYTES) }
  }

  /** Returns the key of a random row. */
  anyKey(): Uint8Array {
    return this.#keyOf(Math.floor(Math.random() * this.count))
  }

  #keyOf(number: number): Uint8Array {
    // The factor is odd, so no two batches have the same place.
    const place = (Math.imul(Math.floor(number / BATCH_ROWS), 0x9e3779b1) >>> 0).toString(16).padStart(8, '0')
    return this.#keys.encode(Buffer.from(`row-${place}-${String(number % BATCH_ROWS).padStart(3, '0')}`))
  }
}

/** A cluster in its own process, with a table of plain rows and a table for transactions. */
export class GrowingCluster {
  readonly plain: Rows
  readonly transactional: Rows
  readonly #start: () => Promise<DingoCluster>
  readonly #directory: string
  #running: DingoCluster
  #earlierPeakMiB = 0

  private constructor(
    restart: () => Promise<DingoCluster>,
    directory: string,
    running: DingoCluster,
    plain: Rows,
    transactional: Rows,
  ) {
    this.#start = restart
    this.#directory = directory
    this.#running = running
    this.plain = plain
    this.transactional = transactional
  }

  /** Continues with the rows of an earlier run, if the folder has any. */
  static async open(directory: string, schedulers: string): Promise<GrowingCluster> {
    const countsFile = join(directory, COUNTS_FILE)
    const counts = existsSync(countsFile) ? (JSON.parse(await readFile(countsFile, 'utf8')) as readonly number[]) : []
    const running = await start(directory, schedulers)
    const { tables } = running.client
    const rowsOf = async (name: string, namespace: 'r' | 'x', count = 0) => {
      const table = (await tables.findInDefaultSchema(name)) ?? (await tables.create({ name, namespace }))
      return new Rows(tables.keys(table), count)
    }
    try {
      const plain = await rowsOf('PLAIN', 'r', counts[0])
      return new GrowingCluster(
        () => start(directory, schedulers),
        directory,
        running,
        plain,
        await rowsOf('TRANSACTIONAL', 'x', counts[1]),
      )
    } catch (thrown) {
      await running.stop()
      throw thrown
    }
  }

  /** A restart replaces it. */
  get client() {
    return this.#running.client
  }

  get pid(): number {
    return this.#running.process.pid
  }

  /** Adds plain rows with KvBatchPut until there are `size`. */
  async fill(size: number): Promise<void> {
    // A repeated put of the same row does no harm.
    const client = connectToCluster(realEnv(), { coordinators: this.client.coordinators, retryUnknown: true })
    const put = async (batch: readonly KeyValue[]) => {
      assert.deepEqual(await client.kv.batchPut(batch, PATIENT), [])
    }
    await inBatches(this.plain, size, put).finally(() => client.close())
  }

  /** Adds rows in transactions until their table has `size`. */
  fillTransactional(size: number): Promise<void> {
    return inBatches(this.transactional, size, async (batch) => {
      const transaction = await this.client.transactions.begin(PATIENT)
      for (const { key, value } of batch) await transaction.put(key, value)
      await transaction.commit()
    })
  }

  /** Ends the process, and starts it again. `kill` gives it no time to close its files. */
  async restart(how: 'stop' | 'kill'): Promise<void> {
    this.#earlierPeakMiB = await this.peakMiB()
    await this.client.close()
    await this.#running.process[how]()
    this.#running = await this.#start()
  }

  /** The most resident memory since {@link forgetEarlierPeaks}, or since the start of the process that ran then. */
  async peakMiB(): Promise<number> {
    const status = await readFile(`/proc/${this.pid}/status`, 'utf8')
    return Math.max(this.#earlierPeakMiB, Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1024)
  }

  forgetEarlierPeaks(): void {
    this.#earlierPeakMiB = 0
  }

  async stop(): Promise<void> {
    await this.#running.stop()
    await writeFile(join(this.#directory, COUNTS_FILE), JSON.stringify([this.plain.count, this.transactional.count]))
  }
}

/** Starts the cluster. Each start switches the schedulers off, so their mode is set afterwards. */
async function start(directory: string, schedulers: string): Promise<DingoCluster> {
  const running = await startDingo(join(directory, 'cluster'), ['--base-port', '0'])
  try {
    const modes = Object.fromEntries(Object.values(schedulerSwitches).map((name) => [name, schedulers]))
    await running.client.scheduling.configure(modes)
    return running
  } catch (thrown) {
    await running.stop()
    throw thrown
  }
}

async function inBatches(rows: Rows, size: number, write: (batch: readonly KeyValue[]) => Promise<void>) {
  const writeAll = async () => {
    while (rows.count < size) {
      await write(Array.from({ length: Math.min(BATCH_ROWS, size - rows.count) }, () => rows.next()))
    }
  }
  await Promise.all(Array.from({ length: BATCHES_IN_FLIGHT }, writeAll))
}
