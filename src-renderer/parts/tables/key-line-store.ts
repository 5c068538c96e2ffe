import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { compareBytes } from '#base/bytes/bytes'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { KeyLine, KeyLineOptions, KeySegment } from '#tools/inspection/keys/key-line'

/** The store of the regions in key order: all of them, or in a large cluster up to 500 of those that the screen shows. */
export const useKeyLineStore = defineStore('keyLine', () => {
  const session = useSessionStore()
  const overview = useOverviewStore()
  const selection = shallowRef<KeyLineOptions>({})
  const { data: line, ...query } = useApiQuery('keyspace.line', {
    input: () => selection.value,
    isManual: true,
    keepsData: true,
  })
  const hasAllRegions = computed(() => line.value?.tableId === undefined && isComplete(line.value))
  /** The regions. One whose leader or majority is down gets no leader, although the coordinators still name the last one. */
  const segments = computed<readonly KeySegment[]>(() =>
    (line.value?.segments ?? []).map((segment) => {
      const leaderStoreId = overview.leaderOf(segment)
      return leaderStoreId === segment.leaderStoreId ? segment : { ...segment, leaderStoreId }
    }),
  )
  const segmentsById = computed(() => new Map(segments.value.map((segment) => [segment.regionId, segment])))

  /** Loads a selection of regions, by default the same as last time. The old data stays while it loads. */
  async function load(newSelection = selection.value): Promise<void> {
    selection.value = newSelection
    await query.load()
  }

  /** Loads the regions of a table. For the table that is already open, it keeps the current position unless a region is given. */
  async function open(tableId: number | undefined, regionId: number | undefined): Promise<void> {
    await load(tableId === selection.value.tableId && regionId === undefined ? selection.value : { tableId, regionId })
  }

  /** Loads the regions from a key on, or from the start if `from` is undefined. It does nothing if all are loaded. */
  async function moveTo(from: Uint8Array | undefined): Promise<void> {
    if (isComplete(line.value) || isSameKey(from, selection.value.from)) return
    await load({ tableId: selection.value.tableId, from })
  }

  watch(
    () => session.generation,
    () => (selection.value = {}),
    { flush: 'sync' },
  )
  return { line, segments, segmentsById, hasAllRegions, error: query.error, load, open, moveTo }
})

const isComplete = (line: KeyLine | undefined) => line?.regionCount === line?.segments.length

const isSameKey = (one: Uint8Array | undefined, other: Uint8Array | undefined) =>
  one === other || (one !== undefined && other !== undefined && compareBytes(one, other) === 0)
