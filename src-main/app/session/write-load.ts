import { setMaxListeners } from 'node:events'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { Emitter } from '#base/emitter'
import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import type { TableKeys } from '#database/client/table-description'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import type { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { STEADY_WRITES_PER_SECOND, type LoadPattern } from './common/write-load'
import { LoadKeys, type KeyGenerator } from './load-keys'
import type { MetricsRecorder } from './metrics-recorder'
import type { LoadRate, WriteLoadView } from './session-view'

/** The number of writes in flight. If there are more regions than that, each region gets one. */
const WRITER_COUNT = 24
/** The number of writers of the even load beside a hot key or range. That load stays light even at the maximum rate. */
const BACKGROUND_WRITERS = 8
const BACKGROUND_PER_SECOND = 20
const PAUSE_AFTER_ERROR_MS = 250
const REPORT_INTERVAL_MS = 1_000
const REGION_POLL_INTERVAL_MS = 1_000
/** The time to live of the load's rows, which removes them if the cluster closes before the load can. */
const ROW_TTL_MS = 60_000

export interface WriteLoadOptions {
  readonly reader: ClusterReader
  readonly stepping: Pick<ClusterStepping, 'openRetryingClient' | 'nodeClock'>
  readonly metrics: Pick<MetricsRecorder, 'watch'>
}

/** Generates writes to a table of a local cluster, so that the user can see what a fault costs. */
export class WriteLoad {
  readonly #options: WriteLoadOptions
  readonly #changes = new Emitter<void>()
  /** Fires when {@link view} has changed, which it does every second while a load runs. */
  readonly onChange = this.#changes.event
  #view: WriteLoadView | undefined
  #current: { readonly run: LoadRun; readonly reportTimer: Timer; readonly stopSampling: () => void } | undefined
  #isClosed = false

  constructor(options: WriteLoadOptions) {
    this.#options = options
  }

  /** The state of the load, or undefined if none runs. */
  get view(): WriteLoadView | undefined {
    return this.#view
  }

  /**
   * Starts a load on a table, replacing the current one. Without `pattern`, it writes to the start of each region, and
   * does not read.
   * @throws SandboxError CLIENT_NOT_FOUND
   */
  async start(tableId: number, rate: LoadRate, pattern?: LoadPattern): Promise<void> {
    const { reader, stepping, metrics } = this.#options
    const keys = reader.client.tables.keys(await reader.freshTable(tableId))
    if (this.#isClosed) return
    this.stop()
    const run = new LoadRun({ client: stepping.openRetryingClient(), clock: stepping.nodeClock, keys, rate, pattern })
    const view = { tableId, tableName: keys.tableName, rate, pattern, startedAtMs: reader.clock.wallTimeMs() }
    const report = () => (run.isTableGone ? this.stop() : this.#show({ ...view, ...run.counts }))
    const reportTimer = reader.clock.setRepeatingTimer(REPORT_INTERVAL_MS, report)
    this.#current = { run, reportTimer, stopSampling: metrics.watch() }
    report()
  }

  /** Stops the load, and removes its rows in the background. */
  stop(): void {
    const run = this.#detachRun()
    if (run === undefined) return
    this.#show(undefined)
    void run.finish()
  }

  /** Ends the load at once, because its cluster is closing. Its rows expire. */
  close(): void {
    this.#isClosed = true
    this.#detachRun()?.abandon()
  }

  #show(view: WriteLoadView | undefined): void {
    this.#view = view
    this.#changes.fire()
  }

  #detachRun(): LoadRun | undefined {
    const current = this.#current
    this.#current = undefined
    current?.reportTimer.cancel()
    current?.stopSampling()
    return current?.run
  }
}

interface LoadRunOptions {
  readonly client: ClusterClient
  readonly clock: Clock
  readonly keys: TableKeys
  readonly rate: LoadRate
  readonly pattern: LoadPattern | undefined
}

/** One running load. Each region has its own writers, so that one without a leader does not block the others. */
class LoadRun {
  readonly #options: LoadRunOptions
  readonly #stopController = new AbortController()
  readonly #writers = new Set<Promise<void>>()
  readonly #keys: LoadKeys
  /** The start keys of the regions. The current writers stop when this array is replaced. */
  #regionStartKeys: readonly Uint8Array[] = []
  #writeCount = 0
  #errorCount = 0
  isTableGone = false

  constructor(options: LoadRunOptions) {
    this.#options = options
    this.#keys = new LoadKeys(options.keys)
    // Each writer adds a listener, so turn off Node's warning about a leak.
    setMaxListeners(0, this.#stopController.signal)
    this.#redistributeWriters(startsOfPartitions(options.keys))
    void this.#pollRegions()
  }

  get counts(): Pick<WriteLoadView, 'writes' | 'errors'> {
    return { writes: this.#writeCount, errors: this.#errorCount }
  }

  /** Stops the writers and deletes their rows. It never rejects: rows that cannot be deleted expire. */
  async finish(): Promise<void> {
    const { client } = this.#options
    this.#stopController.abort()
    await Promise.all(this.#writers)
    await Promise.allSettled(this.#keys.usedRanges.map((range) => client.kv.deleteRange(range)))
    await client.close()
  }

  /** Ends the load at once, because its cluster is closing. */
  abandon(): void {
    this.#stopController.abort()
    void this.#options.client.close()
  }

  /** Polls the regions until the load ends, and redistributes the writers after a split or merge. It never rejects. */
  async #pollRegions(): Promise<void> {
    const { client, clock, keys } = this.#options
    const { signal } = this.#stopController
    for (;;) {
      // If the coordinators do not answer, keep the current writers.
      const regionStartKeys = await startsOfRegions(client, keys).catch(() => this.#regionStartKeys)
      if (signal.aborted) return
      if (regionStartKeys.map(bytesToHex).join() !== this.#regionStartKeys.map(bytesToHex).join())
        this.#redistributeWriters(regionStartKeys)
      await clock.sleep(REGION_POLL_INTERVAL_MS, signal).catch(() => undefined)
    }
  }

  #redistributeWriters(regionStartKeys: readonly Uint8Array[]): void {
    const { pattern, rate } = this.#options
    const keys = this.#keys
    this.#regionStartKeys = regionStartKeys
    const totalPerSecond = rate === 'maximum' ? Infinity : STEADY_WRITES_PER_SECOND
    if (pattern === undefined) {
      const targets = regionStartKeys.map((start) => keys.atStart(start))
      this.#addWriters(targets, WRITER_COUNT, totalPerSecond)
    } else if (pattern === 'even') this.#addWriters(keys.spread(regionStartKeys), WRITER_COUNT, totalPerSecond)
    else if (pattern === 'append') this.#addWriters([keys.hot(pattern)], WRITER_COUNT, totalPerSecond)
    else {
      this.#addWriters(keys.spread(regionStartKeys), BACKGROUND_WRITERS, BACKGROUND_PER_SECOND)
      this.#addWriters([keys.hot(pattern)], WRITER_COUNT - BACKGROUND_WRITERS, totalPerSecond - BACKGROUND_PER_SECOND)
    }
  }

  /** Starts writers that together make `perSecond` writes. Each target gets the same number of them, and at least one. */
  #addWriters(targets: readonly KeyGenerator[], maxWriters: number, perSecond: number): void {
    const writersPerTarget = Math.max(1, Math.floor(maxWriters / targets.length))
    const writerCount = writersPerTarget * targets.length
    const intervalMs = (writerCount * 1_000) / perSecond
    for (let first = 0; first < writersPerTarget; first++) {
      for (const [index, keyOf] of targets.entries()) {
        const writer = first * targets.length + index
        const writing = this.#runWriter(keyOf, first, writersPerTarget, intervalMs, (writer / writerCount) * intervalMs)
        this.#writers.add(writing)
        void writing.then(() => this.#writers.delete(writing))
      }
    }
  }

  /** Runs one writer until the load ends or its regions change. It never rejects. */
  async #runWriter(
    keyOf: KeyGenerator,
    firstKeyNumber: number,
    stride: number,
    intervalMs: number,
    initialDelayMs: number,
  ): Promise<void> {
    const { client, clock, pattern } = this.#options
    const { signal } = this.#stopController
    const regionStartKeys = this.#regionStartKeys
    let dueAtMs = clock.monotonicMs() + initialDelayMs
    for (let keyNumber = firstKeyNumber; ; keyNumber += stride) {
      await clock.sleep(Math.max(0, dueAtMs - clock.monotonicMs()), signal).catch(() => undefined)
      if (signal.aborted || regionStartKeys !== this.#regionStartKeys) return
      // Late writes are skipped, so that they do not pile up.
      dueAtMs = Math.max(dueAtMs + intervalMs, clock.monotonicMs())
      const value = new TextEncoder().encode(JSON.stringify({ write: this.#writeCount }))
      const key = keyOf(keyNumber)
      try {
        await client.kv.put(key, value, { ttlMs: ROW_TTL_MS })
        this.#writeCount += 1
        if (pattern !== undefined) await client.kv.get(key)
      } catch (thrown) {
        this.#errorCount += 1
        this.isTableGone ||= SandboxError.is(thrown, 'CLIENT_NO_REGION')
        dueAtMs += PAUSE_AFTER_ERROR_MS
      }
    }
  }
}

/**
 * Returns the start keys of a table's regions: those of its partitions, and the keys at which they were split.
 * @throws the errors of the client
 */
async function startsOfRegions(client: ClusterClient, keys: TableKeys): Promise<readonly Uint8Array[]> {
  const partitions = keys.ranges(noBytes, undefined).sort((one, other) => compareBytes(one.start, other.start))
  const regions = await client.regions.scan({
    start: partitions[0]?.start ?? noBytes,
    end: partitions.at(-1)?.end ?? noBytes,
  })
  const splitKeys = regions.flatMap(({ range }) => (keys.decode(range.start)?.length ? [range.start] : []))
  return [...startsOfPartitions(keys), ...splitKeys]
}

function startsOfPartitions(keys: TableKeys): readonly Uint8Array[] {
  const { layout } = keys
  if (layout.strategy !== 'range') return keys.encodePrefix(noBytes)
  return [noBytes, ...layout.boundaries].map((start) => keys.encode(start))
}
