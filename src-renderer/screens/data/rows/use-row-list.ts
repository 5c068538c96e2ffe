import { watchDebounced } from '@vueuse/core'
import { computed, ref, watch, type ComputedRef, type Ref } from 'vue'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { prefixRange, type KeyBounds } from '#database/model/key-range'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { commonRanges, lowestStart, rangesInRegions } from '#renderer/parts/tables/key-ranges'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { pauseWhenHidden, useInView } from '#renderer/ui/in-view'
import type { KeySegment } from '#tools/inspection/keys/key-line'
import { useFilterScan, type FilterScan } from './use-filter-scan'

/** The filter of the list of rows. The rows themselves are in the rows store. */
export interface RowListFilter {
  /** The text in the filter. The list follows after 120 ms. */
  readonly prefix: Ref<string>
  /** The prefix of the rows that are in the list now. */
  readonly listedPrefix: ComputedRef<string>
  /** Whether the first rows are still missing, or the listed ones are for an earlier prefix. */
  readonly isAwaited: ComputedRef<boolean>
  /** Whether the prefix is invalid hex, or a value that the first key column cannot have. */
  readonly isWrong: ComputedRef<boolean>
  readonly error: ComputedRef<SerializedSandboxError | undefined>
  /** The reason why the conditions of the address do not suit the table. The list is then empty. */
  readonly whereError: ComputedRef<SerializedSandboxError | undefined>
  /** The scan for the rows that meet the conditions. */
  readonly scan: FilterScan
  /** Reads the list again. */
  readonly read: () => Promise<void>
  /** Works like {@link read}, but keeps the matches of a scan that the user has stopped, or that burdens a remote cluster. */
  readonly refresh: () => Promise<void>
  /** Sets the prefix. */
  readonly filter: (typedPrefix: string) => void
}

/**
 * Lists the rows whose keys begin with a prefix, which is text for a table and hex for the list of all keys. In a table
 * with columns, the first key column must equal the value or, if it is a text, begin with it. The rows must also meet the
 * conditions of `where`, unless that is empty.
 */
export function useRowList(
  table: () => number | 'all' | undefined,
  segments: () => readonly KeySegment[],
  where: () => string,
): RowListFilter {
  const client = useApiClient()
  const keyLineStore = useKeyLineStore()
  const rowsStore = useRowsStore()
  const isInView = useInView()
  const session = useSessionStore()
  const prefix = ref('')
  const scan = useFilterScan()
  /** Whether the next read starts the filter's scan from the beginning. */
  let restartsScan = false
  const listing = useCustomQuery(['keyspace.prefixes'], listRows, { input: table, isManual: true })
  const listedPrefix = computed(() => listing.data.value ?? '')
  /** The last filter text that the server has refused as a value of the first key column. */
  const refusedPrefix = ref<string>()
  const isHexInvalid = computed(() => table() === 'all' && hexToBytes(prefix.value) === undefined)
  const isWrong = computed(() => isHexInvalid.value || (prefix.value !== '' && refusedPrefix.value === prefix.value))
  /** A fingerprint of the regions' boundaries. Unlike the regions themselves, it does not change with a leader. */
  const boundariesKey = computed(() =>
    segments()
      .map(({ regionId, startKey, endKey }) => `${regionId} ${bytesToHex(startKey.bytes)} ${bytesToHex(endKey.bytes)}`)
      .join('|'),
  )

  async function rangesOf(tableChoice: number | 'all', typedPrefix: string): Promise<KeyBounds[]> {
    if (tableChoice === 'all') return [prefixRange(hexToBytes(typedPrefix) ?? new Uint8Array(0))]
    const { prefixes } = await client.keyspace.prefixes.query({ tableId: tableChoice, text: typedPrefix })
    return prefixes.map(prefixRange)
  }

  /** Fills the list, and returns the prefix that it then has. */
  async function listRows(tableChoice: number | 'all', signal: AbortSignal): Promise<string> {
    const typedPrefix = prefix.value
    try {
      const filter = tableChoice === 'all' || where() === '' ? undefined : { tableId: tableChoice, where: where() }
      let ranges = await rangesOf(tableChoice, typedPrefix)
      if (filter !== undefined) ranges = commonRanges(ranges, await client.keyspace.filterRanges.query(filter))
      signal.throwIfAborted()
      // The answer can take until a remote cluster is back. Data reads again when the user returns.
      if (!isInView.value) return listedPrefix.value
      await keyLineStore.moveTo(typedPrefix === '' && filter === undefined ? undefined : lowestStart(ranges))
      signal.throwIfAborted()
      if (filter === undefined) await rowsStore.open(rangesInRegions(segments(), ranges))
      else {
        if (restartsScan || typedPrefix !== listedPrefix.value) scan.restart()
        rowsStore.openFiltered(rangesInRegions(segments(), ranges), filter, !restartsScan)
      }
      restartsScan = false
      return typedPrefix
    } catch (thrown) {
      if (signal.aborted || toApiError(thrown).details['column'] === undefined) throw thrown
      refusedPrefix.value = typedPrefix
      return listedPrefix.value
    }
  }

  /** Reads the list for the present regions. A filter keeps its matches in those that are unchanged. */
  async function update(): Promise<void> {
    if (boundariesKey.value !== '' && !isHexInvalid.value) await listing.load()
  }

  function read(): Promise<void> {
    restartsScan = true
    return update()
  }

  const refresh = () => (scan.pause.value === undefined && session.remote === undefined ? read() : update())
  const whereError = computed(() =>
    listing.error.value?.details['field'] === 'where' ? listing.error.value : undefined,
  )
  const error = computed(() => (whereError.value === undefined ? listing.error.value : undefined))

  const isAwaited = computed(() =>
    rowsStore.regions.length === 0 && rowsStore.filter === undefined
      ? whereError.value === undefined
      : prefix.value !== listedPrefix.value && !isWrong.value,
  )

  watch(table, () => {
    rowsStore.clear()
    prefix.value = ''
  })
  // The rows of other conditions must not pass for matches, not even while these are checked.
  watch(where, () => {
    rowsStore.clear()
    restartsScan = true
  })
  pauseWhenHidden(watch([table, boundariesKey, where], update, { immediate: true }))
  // Reload when a region becomes readable again, as its rows may have changed. Also restart a read in flight, which a
  // store that has just stopped responding would delay.
  pauseWhenHidden(
    watch(
      () => segments().filter(({ regionId }) => !rowsStore.canRead(regionId)).length,
      (unreadableCount, previousCount) => (unreadableCount < previousCount || rowsStore.isLoading) && update(),
    ),
  )
  // A late answer can list a prefix that the user has taken back.
  watchDebounced([prefix, listedPrefix], ([typed, listed]) => typed !== listed && update(), { debounce: 120 })

  const filter = (typedPrefix: string) => void (prefix.value = typedPrefix)

  return { prefix, listedPrefix, isAwaited, isWrong, error, whereError, scan, read, refresh, filter }
}
