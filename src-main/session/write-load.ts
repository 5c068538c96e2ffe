import { setMaxListeners } from 'node:events'
import type { ClusterClient } from '../client/cluster-client'
import type { TableKeys } from '../client/table-description'
import type { Clock, Timer } from '../env'
import { compareBytes, concatBytes, keyAfter, noBytes } from '../shared/bytes'
import { bytesToHex } from '../shared/hex'
import type { KeyRange } from '../shared/model/key-range'
import { SandboxError } from '../shared/sandbox-error'
import { STEADY_PER_SECOND } from '../shared/write-load'
import type { Session } from './session'
import type { LoadRate, WriteLoadView } from './session-view'

/** In flight, or one for each region if there are more regions. */
const WRITERS = 24
const KEYS_PER_REGION = 20
const PAUSE_AFTER_ERROR_MS = 250
const REPORT_INTERVAL_MS = 1_000
const LOOK_FOR_SPLITS_MS = 1_000
/** Removes the rows if the cluster closes first. */
const ROWS_EXPIRE_AFTER_MS = 60_000

export interface WriteLoadParts {
  readonly clock: Clock
  readonly session: Pick<Session, 'onChange' | 'showWriteLoad'>
  /** @throws SandboxError CLIENT_NOT_FOUND, CLUSTER_NOT_RUNNING */
  tableKeys(tableId: number): Promise<TableKeys>
  /** The clock stops with those of the nodes. The load closes the client. @throws SandboxError CLUSTER_NOT_RUNNING */
  openClient(): { readonly client: ClusterClient; readonly clock: Clock }
}

/** Writes to a table of the open cluster, so that the user can see what a disturbance costs. */
export class WriteLoad {
  readonly #parts: WriteLoadParts
  #run: LoadRun | undefined
  #timer: Timer | undefined

  constructor(parts: WriteLoadParts) {
    this.#parts = parts
    parts.session.onChange(({ phase }) => {
      if (phase !== 'running') this.#end()?.abandon()
    })
  }

  /** Replaces the current load. @throws SandboxError CLIENT_NOT_FOUND, CLUSTER_NOT_RUNNING */
  async start(tableId: number, rate: LoadRate): Promise<void> {
    const keys = await this.#parts.tableKeys(tableId)
    const { client, clock } = this.#parts.openClient()
    this.stop()
    const run = new LoadRun({ client, clock, keys, rate })
    this.#run = run
    const view = { tableId, tableName: keys.tableName, rate, startedAtMs: this.#parts.clock.wallTimeMs() }
    const show = () => {
      if (run.isTableGone) this.stop()
      else this.#parts.session.showWriteLoad({ ...view, ...run.counts })
    }
    this.#timer = this.#parts.clock.setRepeatingTimer(REPORT_INTERVAL_MS, show)
    show()
  }

  /** Removes the rows of the load in the background. */
  stop(): void {
    const run = this.#end()
    if (run === undefined) return
    this.#parts.session.showWriteLoad(undefined)
    void run.finish()
  }

  #end(): LoadRun | undefined {
    const run = this.#run
    this.#run = undefined
    this.#timer?.cancel()
    return run
  }
}

interface LoadRunParts {
  readonly client: ClusterClient
  readonly clock: Clock
  readonly keys: TableKeys
  readonly rate: LoadRate
}

/** Each region has its own writers, so that one without a leader does not hold up the others. */
class LoadRun {
  readonly #parts: LoadRunParts
  readonly #ending = new AbortController()
  readonly #writers = new Set<Promise<void>>()
  /** The first key of each region that it has written to, by its hex. */
  readonly #used = new Map<string, Uint8Array>()
  /** The current writers stop when this is replaced. */
  #starts: readonly Uint8Array[] = []
  #writes = 0
  #errors = 0
  isTableGone = false

  constructor(parts: LoadRunParts) {
    this.#parts = parts
    // One listener per writer is not a leak.
    setMaxListeners(0, this.#ending.signal)
    this.#spreadOver(startsOfPartitions(parts.keys))
    void this.#followRegions()
  }

  get counts(): Pick<WriteLoadView, 'writes' | 'errors'> {
    return { writes: this.#writes, errors: this.#errors }
  }

  /** Never rejects: rows that cannot be removed expire. */
  async finish(): Promise<void> {
    const { client } = this.#parts
    this.#ending.abort()
    await Promise.all(this.#writers)
    await Promise.allSettled([...this.#used.values()].map((start) => client.kv.deleteRange(rangeOfLoad(start))))
    await client.close()
  }

  /** Ends the load at once, because its cluster is closing. */
  abandon(): void {
    this.#ending.abort()
    void this.#parts.client.close()
  }

  /** Follows splits and merges until the load ends. Never rejects. */
  async #followRegions(): Promise<void> {
    const { client, clock, keys } = this.#parts
    const { signal } = this.#ending
    for (;;) {
      // Without the coordinators, the writers stay as they are.
      const starts = await startsOfRegions(client, keys).catch(() => this.#starts)
      if (signal.aborted) return
      if (starts.map(bytesToHex).join() !== this.#starts.map(bytesToHex).join()) this.#spreadOver(starts)
      await clock.sleep(LOOK_FOR_SPLITS_MS, signal).catch(() => undefined)
    }
  }

  /** Replaces the writers by new ones, spread over the regions that begin at the keys in `starts`. */
  #spreadOver(starts: readonly Uint8Array[]): void {
    this.#starts = starts
    for (const start of starts) this.#used.set(bytesToHex(start), start)
    const perRegion = Math.max(1, Math.floor(WRITERS / starts.length))
    const writers = perRegion * starts.length
    const intervalMs = this.#parts.rate === 'maximum' ? 0 : (writers * 1_000) / STEADY_PER_SECOND
    for (let writer = 0; writer < writers; writer++) {
      const start = starts[writer % starts.length] ?? noBytes
      const first = Math.floor(writer / starts.length)
      const writing = this.#write(start, first, perRegion, intervalMs, (writer / writers) * intervalMs)
      this.#writers.add(writing)
      void writing.then(() => this.#writers.delete(writing))
    }
  }

  /** The loop of one writer. Never rejects. */
  async #write(start: Uint8Array, first: number, step: number, intervalMs: number, delayMs: number): Promise<void> {
    const { client, clock } = this.#parts
    const { signal } = this.#ending
    const starts = this.#starts
    let dueMs = clock.monotonicMs() + delayMs
    for (let number = first; ; number += step) {
      await clock.sleep(Math.max(0, dueMs - clock.monotonicMs()), signal).catch(() => undefined)
      if (signal.aborted || starts !== this.#starts) return
      // Late writes are skipped, so that they do not pile up.
      dueMs = Math.max(dueMs + intervalMs, clock.monotonicMs())
      const value = new TextEncoder().encode(JSON.stringify({ write: this.#writes }))
      const key = loadKey(start, 1 + (number % KEYS_PER_REGION))
      try {
        await client.kv.put(key, value, { ttlMs: ROWS_EXPIRE_AFTER_MS })
        this.#writes += 1
      } catch (thrown) {
        this.#errors += 1
        this.isTableGone ||= SandboxError.is(thrown, 'CLIENT_NO_REGION')
        dueMs += PAUSE_AFTER_ERROR_MS
      }
    }
  }
}

const loadKey = (start: Uint8Array, number: number): Uint8Array =>
  concatBytes(start, new TextEncoder().encode(`!load-${String(number).padStart(2, '0')}`))

const rangeOfLoad = (start: Uint8Array): KeyRange => ({
  start: loadKey(start, 1),
  end: keyAfter(loadKey(start, KEYS_PER_REGION)),
})

/** A partition that was split has several regions. @throws the errors of the client */
async function startsOfRegions(client: ClusterClient, keys: TableKeys): Promise<readonly Uint8Array[]> {
  const partitions = keys.ranges(noBytes, undefined).sort((one, other) => compareBytes(one.start, other.start))
  const regions = await client.regions.scan({
    start: partitions[0]?.start ?? noBytes,
    end: partitions.at(-1)?.end ?? noBytes,
  })
  const splits = regions.flatMap(({ range }) => (keys.decode(range.start)?.length ? [range.start] : []))
  return [...startsOfPartitions(keys), ...splits]
}

function startsOfPartitions(keys: TableKeys): readonly Uint8Array[] {
  const { layout } = keys
  if (layout.strategy !== 'range') return keys.encodePrefix(noBytes)
  return [noBytes, ...layout.boundaries].map((start) => keys.encode(start))
}
