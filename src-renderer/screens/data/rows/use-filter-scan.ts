import { computed, ref, watch, type ComputedRef } from 'vue'
import { isRead, type RegionRows } from '#renderer/parts/tables/region-rows'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useInView } from '#renderer/ui/in-view'
import { MAX_UNASKED_ROWS, REMOTE_ROWS_PER_REQUEST } from '#tools/inspection/filter/common/conditions'

/** The number of matches after which the scan pauses, because the list keeps all of them in memory. */
const MATCHES_PER_RUN = 10_000

/** The reason why a scan does not continue: the user has stopped it, or must agree to more matches or more rows. */
export type ScanPause = 'stopped' | 'manyMatches' | 'manyRows'

/** The progress of a filter over the list of rows. */
export interface FilterScan {
  readonly matches: ComputedRef<number>
  readonly rowsRead: ComputedRef<number>
  readonly undecidedRows: ComputedRef<number>
  /** Whether rows remain that can be read now. */
  readonly hasMore: ComputedRef<boolean>
  /** The number of regions whose remaining rows cannot be read now. */
  readonly unreadRegions: ComputedRef<number>
  /** It is undefined while the scan runs, and after its end. */
  readonly pause: ComputedRef<ScanPause | undefined>
  /** Whether the whole table may be read without a further question. */
  readonly mayReadAll: ComputedRef<boolean>
  readonly stop: () => void
  readonly resume: () => void
  /** Forgets what the user has decided, for a scan that begins again. */
  readonly restart: () => void
}

/** Keeps reading the list while it has a filter and is in view, until all regions are read or the scan pauses. */
export function useFilterScan(): FilterScan {
  const rowsStore = useRowsStore()
  const session = useSessionStore()
  const isInView = useInView()
  const isStopped = ref(false)
  const maxMatches = ref(MATCHES_PER_RUN)
  const allowsManyRows = ref(false)

  const regions = computed(() => (rowsStore.filter === undefined ? [] : rowsStore.regions))
  const sumOf = (count: (region: RegionRows) => number | undefined) =>
    computed(() => regions.value.reduce((sum, region) => sum + (count(region) ?? 0), 0))
  const matches = sumOf(({ rows }) => rows.length)
  const rowsRead = sumOf((region) => region.rowsRead)
  const isReadable = ({ regionId, error }: RegionRows) => error === undefined && rowsStore.canRead(regionId)
  const nextIndex = computed(() => regions.value.findIndex((region) => !isRead(region) && isReadable(region)))
  const hasMore = computed(() => nextIndex.value >= 0)
  const needsConsent = computed(
    () => session.remote !== undefined && session.capabilities.live && !allowsManyRows.value,
  )
  const pause = computed((): ScanPause | undefined => {
    if (!hasMore.value) return undefined
    if (needsConsent.value && rowsRead.value + REMOTE_ROWS_PER_REQUEST > MAX_UNASKED_ROWS) return 'manyRows'
    if (isStopped.value) return 'stopped'
    return matches.value >= maxMatches.value ? 'manyMatches' : undefined
  })

  watch([regions, nextIndex, pause, isInView, () => rowsStore.isLoading], () => {
    if (hasMore.value && pause.value === undefined && isInView.value && !rowsStore.isLoading)
      void rowsStore.readMore(nextIndex.value)
  })

  return {
    matches,
    rowsRead,
    undecidedRows: sumOf((region) => region.undecidedRows),
    hasMore,
    unreadRegions: sumOf((region) => Number(!isRead(region) && !isReadable(region))),
    pause,
    mayReadAll: computed(() => !needsConsent.value || regions.value.every(isRead)),
    stop: () => void (isStopped.value = true),
    resume() {
      allowsManyRows.value ||= pause.value === 'manyRows'
      isStopped.value = false
      maxMatches.value = matches.value + MATCHES_PER_RUN
    },
    restart() {
      isStopped.value = allowsManyRows.value = false
      maxMatches.value = MATCHES_PER_RUN
    },
  }
}
