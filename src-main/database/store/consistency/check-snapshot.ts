import { compareBytes, largerKey } from '#base/bytes/bytes'
import type { Clock, Timer } from '#base/env'
import { dataFamilies } from '#database/engine/data-families'
import { encodeRange } from '#database/engine/mvcc/version-codec'
import type { KeyRange } from '#database/model/key-range'
import type { Peer } from '#database/model/peer'
import type { Replica } from '#database/model/replica'
import type { RawEngine, RawSnapshot } from '#database/raw-engines/raw-engine'
import { readSnapshotPage, type SnapshotPage } from './snapshot-page'

/** The time without a read after which a snapshot is closed, because the leader may have died during the check. */
const MAX_IDLE_MS = 30_000

/** A replica as it was at the log entry of a consistency check. Later writes, splits and merges do not change it. */
export class CheckSnapshot {
  readonly logIndex: number
  readonly range: KeyRange
  readonly peers: readonly Peer[]
  readonly columnFamilies: readonly string[]
  readonly #snapshot: RawSnapshot
  readonly #setIdleTimer: () => Timer
  #idleTimer: Timer
  /** The leader requests a differing page again, and must get the same one even if the engine's snapshots are faulty. */
  #lastPage: { readonly columnFamily: string; readonly start: Uint8Array; readonly page: SnapshotPage } | undefined

  /** Takes the snapshot at once. The owner closes it, at the latest when `onIdle` is called. */
  constructor(rawEngine: RawEngine, region: Replica, logIndex: number, clock: Clock, onIdle: () => void) {
    this.logIndex = logIndex
    this.range = region.range
    this.peers = region.peers
    this.columnFamilies = dataFamilies(rawEngine)
    this.#snapshot = rawEngine.snapshot()
    this.#setIdleTimer = () => clock.setTimer(MAX_IDLE_MS, onIdle)
    this.#idleTimer = this.#setIdleTimer()
  }

  /** Reads the page that begins at a stored key, or the first page if the key is empty. @throws SandboxError ENGINE_* */
  async readPage(columnFamily: string, start: Uint8Array): Promise<SnapshotPage> {
    this.#idleTimer.cancel()
    this.#idleTimer = this.#setIdleTimer()
    if (this.#lastPage?.columnFamily === columnFamily && compareBytes(this.#lastPage.start, start) === 0)
      return this.#lastPage.page
    const regionRange = encodeRange(this.range)
    const page = await readSnapshotPage(this.#snapshot, columnFamily, {
      ...regionRange,
      start: largerKey(regionRange.start, start),
    })
    this.#lastPage = { columnFamily, start, page }
    return page
  }

  /** Releases the engine's snapshot in the background. */
  close(): void {
    this.#idleTimer.cancel()
    this.#snapshot.close().catch(() => {
      // The engine has reported the error to its node.
    })
  }
}
