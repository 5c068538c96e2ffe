import type { ColumnFamilyView } from '#tools/inspection/engines/engine'

/** The three amplifications of a column family, with the figures behind them. Each is undefined if it cannot be measured. */
export interface Amplifications {
  /** The bytes of all files written since the store started, for each byte flushed: "W-Amp" in RocksDB's statistics. */
  readonly write: { readonly factor: number; readonly writtenBytes: number; readonly flushedBytes: number } | undefined
  /** The sorted runs that a seek must look into. */
  readonly read:
    | { readonly factor: number; readonly memtables: number; readonly firstLevelFiles: number; readonly levels: number }
    | undefined
  /**
   * The bytes in files for each byte that the engine estimates to be live. RocksDB takes a file that overlaps a deeper one for
   * overwrites, so the factor is too high after many new keys in an old range.
   */
  readonly space: { readonly factor: number; readonly storedBytes: number; readonly liveBytes: number } | undefined
}

/** @param reportsFiles whether the engine describes its files, so that an empty list means that it has none */
export function amplificationsOf(family: ColumnFamilyView, reportsFiles: boolean): Amplifications {
  const { flushedBytes = 0, compactedBytes = 0, storedBytes = 0, liveBytes = 0, sortedRuns } = family
  const writtenBytes = flushedBytes + compactedBytes
  const { activeBytes, immutableCount = 0 } = family.memtable
  const memtables = Number(activeBytes !== undefined) + immutableCount
  const { firstLevelFiles, levels } = sortedRuns
  return {
    write: flushedBytes > 0 ? { factor: writtenBytes / flushedBytes, writtenBytes, flushedBytes } : undefined,
    read: reportsFiles
      ? { factor: memtables + firstLevelFiles + levels, memtables, firstLevelFiles, levels }
      : undefined,
    space: liveBytes > 0 && storedBytes > 0 ? { factor: storedBytes / liveBytes, storedBytes, liveBytes } : undefined,
  }
}
