import { bytesToHex } from '#base/bytes/hex'
import type { Random } from '#base/env/random'
import type { Clock, Timer } from '#base/env/time/clock'
import type { EngineScan } from '#database/engine/engine-reader'
import type { ExpiringPair } from '#database/model/expiring-pair'
import type { Replica } from '#database/model/replica'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { Errno } from '#proto/dingodb/error_pb'
import { COUNTED_ROWS_PER_RESPONSE } from './counted-rows'

/** The default limits of scans. They are DingoDB's, except for `maxSessions`. */
const defaultLimits = {
  maxRowsPerFetch: 1000,
  /** The approximate size at which a fetch ends. */
  maxBytesPerFetch: 4 * 1024 * 1024,
  /** The maximum number of open scans, each of which keeps a snapshot open. */
  maxSessions: 1000,
}
export type ScanLimits = Readonly<typeof defaultLimits>

const IDLE_TIMEOUT_MS = 300_000
const SWEEP_PERIOD_MS = 30_000
/** The idle time after which a scan may be evicted to make room, so that crashed clients do not block others. */
const EVICTABLE_AFTER_MS = 30_000

/** The id of a scan. In V1, the server chooses bytes; in V2, the client chooses a number that is unique within the store. */
export type ScanId = Uint8Array | bigint

const SERVER_ID_BYTES = 16
const UNKNOWN_SCAN_REASON = text('storeRequests.unknownScan')

/** A store's open scans. One ends when it is released or idle too long, or its region is removed, split or merged. */
export class ScanSessions {
  readonly limits: ScanLimits
  readonly #clock: Clock
  readonly #random: Random
  readonly #sessions = new Map<string, ScanSession>()
  #sweepTimer: Timer | undefined
  #isClosed = false

  constructor(options: {
    readonly clock: Clock
    /** The source of V1 scan ids. They are random, so that an id from before a restart matches no other scan. */
    readonly random: Random
    readonly limits?: Partial<ScanLimits>
  }) {
    this.#clock = options.clock
    this.#random = options.random
    this.limits = { ...defaultLimits, ...options.limits }
  }

  /** The number of open sessions, including those whose scan has finished. */
  get count(): number {
    return this.#sessions.size
  }

  /** Generates a random id for a V1 scan. */
  makeId(): Uint8Array {
    return this.#random.bytes(SERVER_ID_BYTES)
  }

  /**
   * Registers a scan. The caller must then {@link ScanSession.attach} the engine's scan, or {@link discard} the
   * session.
   *
   * @throws SandboxError DINGODB_ERROR EREQUEST_FULL, or EILLEGAL_PARAMTETERS if the id is in use
   */
  open(id: ScanId, options: Omit<ScanSessionOptions, 'limits'>): ScanSession {
    const key = sessionKeyOf(id)
    if (this.#sessions.has(key)) {
      throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('storeRequests.scanExists', { id: formatScanId(id) }))
    }
    if (this.#isClosed || !this.#tryMakeRoom()) {
      throw dingoError(Errno.EREQUEST_FULL, text('storeRequests.tooManyScans', { scans: this.#sessions.size }))
    }
    const session = new ScanSession({ ...options, limits: this.limits })
    session.lastUsedMs = this.#clock.monotonicMs()
    this.#sessions.set(key, session)
    this.#sweepTimer ??= this.#clock.setRepeatingTimer(SWEEP_PERIOD_MS, () => {
      this.#removeIdleSessions(IDLE_TIMEOUT_MS)
    })
    return session
  }

  /**
   * Returns an open scan. If the region was split or merged, it releases the scan and throws, because the rows may now
   * belong to another region.
   * @throws SandboxError DINGODB_ERROR ESCAN_NOTFOUND; EINTERNAL if the scan was already released
   */
  find({ id: regionId, epoch }: Pick<Replica, 'id' | 'epoch'>, id: ScanId): ScanSession {
    const session = this.#requireSession(regionId, id)
    if (session.version !== epoch.version) {
      this.discard(id, session)
      throw scanNotFoundError(regionId, id, text('storeRequests.changedDuringScan'))
    }
    session.lastUsedMs = this.#clock.monotonicMs()
    return session
  }

  /**
   * Ends a scan. As in DingoDB (scan/scan.cc), one with `disable_auto_release` keeps its id until it times out.
   * @throws SandboxError DINGODB_ERROR ESCAN_NOTFOUND; EINTERNAL if the scan was already released, which frees its id
   */
  release(regionId: number, id: ScanId): void {
    const session = this.#requireSession(regionId, id)
    if (session.autoRelease) return this.discard(id, session)
    session.isReleased = true
    session.lastUsedMs = this.#clock.monotonicMs()
    closeInBackground(session)
  }

  /** Closes a session and frees its id. Has no effect if the scan has already ended. */
  discard(id: ScanId, session: ScanSession): void {
    const key = sessionKeyOf(id)
    if (this.#sessions.get(key) === session) this.#removeSession(key, session)
  }

  releaseRegion(regionId: number): void {
    for (const [key, session] of this.#sessions) if (session.regionId === regionId) this.#removeSession(key, session)
  }

  /** Ends all sessions, and resolves when the engine's scans are closed. */
  async close(): Promise<void> {
    this.#isClosed = true
    const sessions = [...this.#sessions.values()]
    for (const [key, session] of this.#sessions) this.#removeSession(key, session)
    await Promise.all(sessions.map((session) => session.close()))
  }

  #requireSession(regionId: number, id: ScanId): ScanSession {
    const session = this.#sessions.get(sessionKeyOf(id))
    if (session?.regionId !== regionId) throw scanNotFoundError(regionId, id, UNKNOWN_SCAN_REASON)
    if (!session.isReleased) return session
    this.discard(id, session)
    throw dingoError(Errno.EINTERNAL, text('storeRequests.scanReleased', { id: formatScanId(id) }))
  }

  /** Returns whether another session fits. At the limit, it first evicts released and finished scans, then idle ones. */
  #tryMakeRoom(): boolean {
    if (this.#sessions.size < this.limits.maxSessions) return true
    for (const [key, session] of this.#sessions) {
      if (session.isReleased || (session.isFinished && session.autoRelease)) this.#removeSession(key, session)
    }
    if (this.#sessions.size >= this.limits.maxSessions) this.#removeIdleSessions(EVICTABLE_AFTER_MS)
    return this.#sessions.size < this.limits.maxSessions
  }

  #removeIdleSessions(idleMs: number): void {
    const cutoffMs = this.#clock.monotonicMs() - idleMs
    for (const [key, session] of this.#sessions) {
      if (!session.isBusy && session.lastUsedMs <= cutoffMs) this.#removeSession(key, session)
    }
  }

  #removeSession(key: string, session: ScanSession): void {
    this.#sessions.delete(key)
    closeInBackground(session)
    if (this.#sessions.size > 0) return
    this.#sweepTimer?.cancel()
    this.#sweepTimer = undefined
  }
}

function closeInBackground(session: ScanSession): void {
  session.close().catch(() => {
    // The engine releases its iterators when it closes.
  })
}

function sessionKeyOf(id: ScanId): string {
  return `${typeof id}/${formatScanId(id)}`
}

function formatScanId(id: ScanId): string {
  return typeof id === 'bigint' ? String(id) : bytesToHex(id)
}

function scanNotFoundError(regionId: number, id: ScanId, reason: Text): Error {
  return dingoError(Errno.ESCAN_NOTFOUND, text('storeRequests.noScan', { regionId, id: formatScanId(id), reason }), {
    details: { regionId },
  })
}

export interface ScanSessionOptions {
  readonly regionId: number
  /** The version in the region's epoch when the scan began. */
  readonly version: number
  /** Whether the server may release the finished scan. */
  readonly autoRelease: boolean
  /** Whether the client only counts the rows, so that its pages can be longer. */
  readonly onlyCounts?: boolean
  readonly limits: { readonly maxRowsPerFetch: number; readonly maxBytesPerFetch: number }
}

export interface ScanPage {
  readonly kvs: readonly ExpiringPair[]
  /** Whether the page is full. As in DingoDB, the next one may still be empty. */
  readonly hasMore: boolean
}

const noRows: readonly ExpiringPair[] = []

/** A client's scan. After the last row, it signals the end by returning empty pages until it is released. */
export class ScanSession {
  readonly regionId: number
  readonly version: number
  readonly autoRelease: boolean
  readonly onlyCounts: boolean
  /** The time of the last use on the monotonic clock, which {@link ScanSessions} sets. */
  lastUsedMs = 0
  /** Whether the client has released the scan, so that it only occupies its id. */
  isReleased = false
  readonly #limits: ScanSessionOptions['limits']
  #engineScan: EngineScan | undefined
  #isFinished = false
  #isFetching = false
  #isClosed = false
  #closePromise: Promise<void> | undefined

  constructor(options: ScanSessionOptions) {
    this.regionId = options.regionId
    this.version = options.version
    this.autoRelease = options.autoRelease
    this.onlyCounts = options.onlyCounts ?? false
    this.#limits = options.limits
  }

  get isFinished(): boolean {
    return this.#isFinished
  }

  get isBusy(): boolean {
    return this.#isFetching
  }

  /** Gives the session the engine's scan to read from, or undefined for an empty range. */
  async attach(scan: EngineScan | undefined): Promise<void> {
    if (scan === undefined) this.#isFinished = true
    else if (this.#isClosed) await scan.close()
    else this.#engineScan = scan
  }

  /**
   * Reads the next page. It has at most `maxRows` rows, unless the scan only counts.
   * @throws SandboxError DINGODB_ERROR EREQUEST_FULL during another fetch, ESCAN_NOTFOUND if the scan was released
   */
  async fetch(maxRows: number): Promise<ScanPage> {
    if (this.#isFetching) {
      throw dingoError(Errno.EREQUEST_FULL, text('storeRequests.scanBusy', { regionId: this.regionId }))
    }
    this.#isFetching = true
    try {
      if (this.onlyCounts) return await this.#readPage(COUNTED_ROWS_PER_RESPONSE)
      return await this.#readPage(Math.min(maxRows, this.#limits.maxRowsPerFetch))
    } catch (thrown) {
      // Continuing could skip rows that were read but not returned.
      this.#isClosed = true
      throw thrown
    } finally {
      this.#isFetching = false
      if (this.#isClosed || this.#isFinished) await this.#closeEngineScan()
    }
  }

  /** Closes the engine's scan. If a fetch is in flight, that fetch closes it when it ends. */
  async close(): Promise<void> {
    this.#isClosed = true
    if (!this.#isFetching) await this.#closeEngineScan()
  }

  async #readPage(maxRows: number): Promise<ScanPage> {
    this.#checkOpen()
    const scan = this.#engineScan
    if (scan === undefined || maxRows === 0) return { kvs: noRows, hasMore: !this.#isFinished }
    const { maxBytesPerFetch } = this.#limits
    const kvs = await scan.next(maxRows, maxBytesPerFetch)
    const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0)
    this.#isFinished = kvs.length < maxRows && bytes < maxBytesPerFetch
    this.#checkOpen()
    return { kvs, hasMore: !this.#isFinished }
  }

  #checkOpen(): void {
    if (!this.#isClosed) return
    throw dingoError(Errno.ESCAN_NOTFOUND, text('storeRequests.scanEnded', { regionId: this.regionId }))
  }

  #closeEngineScan(): Promise<void> {
    const scan = this.#engineScan
    this.#engineScan = undefined
    if (scan !== undefined) this.#closePromise = scan.close()
    return this.#closePromise ?? Promise.resolve()
  }
}
