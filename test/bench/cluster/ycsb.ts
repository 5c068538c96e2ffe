// The core workloads of YCSB (Cooper et al., "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010), for any store
// of keys and values. A row is one value of 1,000 bytes, and an update replaces all of it.
import { randomBytes } from 'node:crypto'

/** The share of reads in each workload. The rest are updates. */
export const READ_SHARES = { A: 0.5, B: 0.95, C: 1 } as const
export const DISTRIBUTIONS = ['uniform', 'zipfian'] as const

/** Ten fields of 100 bytes. */
const VALUE_BYTES = 1_000
const ZIPFIAN_CONSTANT = 0.99
/** The length of the row's number and the write's number, with which a value begins. */
const STAMP_BYTES = 8
const LOAD_BATCH_ROWS = 15
const LOAD_BATCHES_IN_FLIGHT = 64
/** The rest of each value is a slice of these bytes, so values cannot be compressed. */
const FILLER = randomBytes(64 * 1024 * 1024)

export interface Row {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

/** The calls that the workloads need. Each rejects if the server reports an error. */
export interface KeyValueServer {
  get(key: Uint8Array): Promise<Uint8Array | undefined>
  put(row: Row): Promise<void>
  putMany(rows: readonly Row[]): Promise<void>
}

export interface Workload {
  readonly name: keyof typeof READ_SHARES
  readonly distribution: (typeof DISTRIBUTIONS)[number]
  readonly inFlight: number
}

/** The rows of one server. Remembers its writes, so that it can check every read. */
export class YcsbTable {
  readonly #server: KeyValueServer
  readonly #rowCount: number
  readonly #keepsRows: boolean
  readonly #zipfianRank: () => number
  /** For each row, the latest write that has been acknowledged. Writes are numbered as they begin; the load is 0. */
  readonly #acknowledgedWrites: Uint32Array
  /** For each write, the number of the last one that had begun when it was acknowledged; Infinity until then. */
  readonly #lastOverlappingWrites = [0]

  /** @param keepsRows false for a server that stores nothing, whose reads cannot be checked */
  constructor(server: KeyValueServer, rowCount: number, keepsRows: boolean) {
    this.#server = server
    this.#rowCount = rowCount
    this.#keepsRows = keepsRows
    this.#zipfianRank = zipfianRanks(rowCount)
    this.#acknowledgedWrites = new Uint32Array(rowCount)
  }

  /** Writes all rows. Their keys are hashes, so they arrive in random order. */
  async load(): Promise<void> {
    let loaded = this.#keepsRows ? 0 : this.#rowCount
    const lane = async () => {
      while (loaded < this.#rowCount) {
        const first = loaded
        loaded = Math.min(this.#rowCount, first + LOAD_BATCH_ROWS)
        await this.#server.putMany(Array.from({ length: loaded - first }, (_, at) => rowOf(first + at, 0)))
      }
    }
    await Promise.all(Array.from({ length: LOAD_BATCHES_IN_FLIGHT }, lane))
  }

  /** Runs a workload, and returns the time of each call in ms. Rejects at the first error or wrong answer. */
  async run({ name, distribution, inFlight }: Workload, durationMs: number): Promise<number[]> {
    const latenciesMs: number[] = []
    const endMs = performance.now() + durationMs
    const lane = async () => {
      for (let beganMs = performance.now(); beganMs < endMs; beganMs = performance.now()) {
        // The popular rows have the lowest numbers, which the hashed keys scatter over the table.
        const number = distribution === 'zipfian' ? this.#zipfianRank() : Math.floor(Math.random() * this.#rowCount)
        await (Math.random() < READ_SHARES[name] ? this.#read(number) : this.#update(number))
        latenciesMs.push(performance.now() - beganMs)
      }
    }
    await Promise.all(Array.from({ length: inFlight }, lane))
    return latenciesMs
  }

  async #update(number: number): Promise<void> {
    const write = this.#lastOverlappingWrites.push(Infinity) - 1
    await this.#server.put(rowOf(number, write))
    this.#lastOverlappingWrites[write] = this.#lastOverlappingWrites.length - 1
    this.#acknowledgedWrites[number] = Math.max(write, this.#acknowledgedWrites[number] ?? 0)
  }

  /** A read must return the bytes of a write to its row, and no acknowledged write may have begun after that one ended. */
  async #read(number: number): Promise<void> {
    const acknowledged = this.#acknowledgedWrites[number] ?? 0
    const found = await this.#server.get(keyOf(number))
    if (!this.#keepsRows) return
    if (found?.length !== VALUE_BYTES) throw new Error(`Row ${number} is missing or cut.`)
    const write = new DataView(found.buffer, found.byteOffset).getUint32(4)
    const lastOverlapping = this.#lastOverlappingWrites[write]
    if (lastOverlapping === undefined || !valueOf(number, write).equals(found))
      throw new Error(`Row ${number} has a value that was never written to it.`)
    if (lastOverlapping < acknowledged)
      throw new Error(`Row ${number} has the value of write ${write}, which write ${acknowledged} has replaced.`)
  }
}

const rowOf = (number: number, write: number): Row => ({ key: keyOf(number), value: valueOf(number, write) })

/** Multiplying by an odd number modulo 2^32 gives each row its own key. */
const scatter = (number: number): number => Math.imul(number, 0x9e3779b1) >>> 0

const keyOf = (number: number): Uint8Array => Buffer.from(`user${String(scatter(number)).padStart(19, '0')}`)

function valueOf(number: number, write: number): Buffer {
  const value = Buffer.allocUnsafe(VALUE_BYTES)
  value.writeUInt32BE(number, 0)
  value.writeUInt32BE(write, 4)
  const start = scatter(scatter(number) + write) % (FILLER.length - VALUE_BYTES)
  FILLER.copy(value, STAMP_BYTES, start, start + VALUE_BYTES - STAMP_BYTES)
  return value
}

/** Returns a generator of ranks in `[0, count)`, where rank r has the weight 1 / (r + 1)^0.99. */
function zipfianRanks(count: number): () => number {
  const cumulativeWeights = new Float64Array(count)
  let total = 0
  for (let rank = 0; rank < count; rank += 1) cumulativeWeights[rank] = total += (rank + 1) ** -ZIPFIAN_CONSTANT
  return () => {
    const drawn = Math.random() * total
    let low = 0
    for (let high = count - 1; low < high;) {
      const middle = (low + high) >>> 1
      if ((cumulativeWeights[middle] ?? total) < drawn) low = middle + 1
      else high = middle
    }
    return low
  }
}
