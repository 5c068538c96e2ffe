import { computed, watch, type ComputedRef } from 'vue'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import type { RegionRows } from '#renderer/parts/tables/region-rows'
import { MAX_ROWS_PER_REQUEST, useRowsStore } from '#renderer/parts/tables/rows-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { pauseWhenHidden } from '#renderer/ui/in-view'
import type { AwaitedGap, CursorGap } from '../grid/use-cell-cursor'
import { usePendingChanges } from '../pending-changes'
import type { ListLine } from './row-lines'

/** The number of lines below the cursor that are read before the user gets there. */
const LINES_AHEAD = 50

/** A gap of the list, in the region with the index `place`. */
export interface ListGap extends CursorGap {
  readonly place: number
  readonly isReadable: boolean
}

/**
 * Returns the gaps at which the cursor waits. Those of a file or a folder that cannot be read will never be filled, and
 * neither will those of a paused filter, whose status says that more rows may match.
 */
export function useListGaps(isPaused: () => boolean): ComputedRef<readonly ListGap[]> {
  const rowsStore = useRowsStore()
  const pending = usePendingChanges()
  const session = useSessionStore()
  function gapsOf({ regionId, gaps, error }: RegionRows, place: number): ListGap[] {
    const isReadable = error === undefined && rowsStore.canRead(regionId)
    if (isReadable ? isPaused() : !session.capabilities.live) return []
    const state = { place, isReadable, isPassable: !isReadable && !session.capabilities.write }
    return gaps.map(({ start, end }) => ({ start: bytesToHex(start), end: end && bytesToHex(end), ...state }))
  }
  return computed(() => pending.regions.flatMap(gapsOf))
}

interface ReadAheadOptions {
  readonly lines: () => readonly ListLine[]
  readonly gaps: () => readonly ListGap[]
  /** Returns the cursor's key in hex, and the index of its line or -1. */
  readonly cursor: () => { readonly id: string | undefined; readonly index: number }
  /** Returns the gap for which a move of the cursor waits. */
  readonly awaitedGap: () => AwaitedGap | undefined
  /** Returns the lines in view that may be replaced by their rows. */
  readonly linesInView: () => readonly ListLine[]
}

/** Reads the rows that the user needs next: first at the cursor, then those in view. A filter by value reads by itself. */
export function useReadAhead({ lines, gaps, cursor, awaitedGap, linesInView }: ReadAheadOptions): void {
  const rowsStore = useRowsStore()

  const nextRead = computed(() => {
    const readable = rowsStore.filter === undefined ? gaps().filter(({ isReadable }) => isReadable) : []
    const { id = '', index } = cursor()
    const around = readable.find(({ start, end }) => id !== '' && start <= id && (end === undefined || id < end))
    if (around !== undefined) return { place: around.place, from: id }
    const { start: awaitedStart, needs } = awaitedGap() ?? {}
    const awaited = readable.find(({ start }) => start === awaitedStart)
    if (awaited)
      return {
        place: awaited.place,
        from: awaited.start,
        lastBefore: needs === 'last' ? awaited.end : undefined,
        maxRows: needs === 'all' ? MAX_ROWS_PER_REQUEST : undefined,
      }
    const nearLines = [...(index < 0 ? [] : lines().slice(index, index + LINES_AHEAD)), ...linesInView()]
    const starts = nearLines.flatMap((line) => (line.kind === 'rest' ? bytesToHex(line.gap.start) : []))
    const near = starts.map((hex) => readable.find(({ start }) => start === hex)).find(Boolean)
    return near && { place: near.place, from: near.start }
  })
  pauseWhenHidden(
    watch(
      [nextRead, () => rowsStore.isLoading],
      ([read, isLoading]) => {
        if (read === undefined || isLoading) return
        const start = hexToBytes(read.from)
        const end = read.lastBefore === undefined ? undefined : hexToBytes(read.lastBefore)
        if (start && end) void rowsStore.readLast(read.place, { start, end })
        else void rowsStore.readMore(read.place, start, read.maxRows)
      },
      { immediate: true },
    ),
  )
}
