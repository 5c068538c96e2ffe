import { noBytes } from '#base/bytes/bytes'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { MAX_LOGGED_VALUE_BYTES } from '#database/model/key-range'
import type { StoreNode } from '#database/store/store-node'
import type { RowReport, WatchedRow } from './node-events'

/** A coordinator has no rows to read. */
type RowSource = Partial<Pick<StoreNode, 'readRow'>>

interface Watch extends WatchedRow {
  isReading: boolean
  isOutdated: boolean
  reported?: string | undefined
}

/** Reports the rows of the user's requests as the raw engine of this store has them, whenever they change. */
export class RowReporter {
  readonly #report: (report: RowReport) => void
  #store: RowSource | undefined
  #watches: readonly Watch[] = []

  constructor(report: (report: RowReport) => void) {
    this.#report = report
  }

  /** Begins to read from a node that has started. */
  follow(store: RowSource): void {
    this.#store = store
    this.watch(this.#watches)
  }

  /** Watches these rows from now on, and reports each at once. */
  watch(rows: readonly WatchedRow[]): void {
    this.#watches = rows.map(({ regionId, key }) => ({ regionId, key, isReading: false, isOutdated: true }))
    for (const watch of this.#watches) void this.#read(watch)
  }

  /** Reads the watched row of a region again, because the store has applied a write. */
  noteWrite(regionId: number): void {
    for (const watch of this.#watches) {
      if (watch.regionId !== regionId) continue
      watch.isOutdated = true
      if (!watch.isReading) void this.#read(watch)
    }
  }

  async #read(watch: Watch): Promise<void> {
    const { regionId, key } = watch
    watch.isReading = true
    while (watch.isOutdated) {
      watch.isOutdated = false
      // A replica that is closing or receiving a snapshot cannot be read. The row is then reported as unknown.
      const stored = await this.#store?.readRow?.(regionId, hexToBytes(key) ?? noBytes).catch(() => undefined)
      if (!this.#watches.includes(watch)) return
      const value = stored?.value && new Uint8Array(stored.value.subarray(0, MAX_LOGGED_VALUE_BYTES))
      const summary = stored && `${stored.isLocked} ${value && bytesToHex(value)}`
      if (summary !== watch.reported) this.#report({ kind: 'row', regionId, key, row: stored && { ...stored, value } })
      watch.reported = summary
    }
    watch.isReading = false
  }
}
