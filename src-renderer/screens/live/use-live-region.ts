import { computed, ref, shallowRef, watch, type ComputedRef } from 'vue'
import { useRoute } from 'vue-router'
import { useRegionNames } from '#renderer/parts/regions/use-region-names'
import { useLiveStore } from '#renderer/services/live/live-store'
import { membersIn } from '#renderer/services/live/scene'
import { useLessonStore } from '#renderer/services/stores/lesson-store'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useTableJobsStore } from '#renderer/services/stores/table-jobs-store'
import { parseIdParam } from '#renderer/services/url-params'
import type { RegionTile } from '#tools/inspection/regions/region-row'

/** The table whose first region the Live screen shows by default. */
const EXAMPLE_TABLE = 'people'
/** The menu is limited, but the Regions screen lists all regions. */
const MAX_MENU_REGIONS = 100

/** The region that the Live screen shows. */
export interface LiveRegion {
  readonly regionId: ComputedRef<number | undefined>
  readonly urlRegionId: ComputedRef<number | undefined>
  /** The region that was merged or deleted, if the shown one replaces it. */
  readonly goneRegionId: ComputedRef<number | undefined>
  /** The region's entry in the overview, or undefined while it has none. */
  readonly tile: ComputedRef<RegionTile | undefined>
  readonly tableId: ComputedRef<number | undefined>
  /** The stores that have a replica at the shown moment, in ascending order. */
  readonly storeIds: ComputedRef<number[]>
  readonly hasRaft: ComputedRef<boolean>
  readonly name: ComputedRef<string>
  /** The regions for the menu, at most 100. */
  readonly choices: ComputedRef<Array<{ readonly regionId: number; readonly name: string }>>
  /** Whether the cluster is known to have no regions. */
  readonly isEmpty: ComputedRef<boolean>
}

/**
 * Selects the region of the lesson or request, else the one in the URL, else the first one.
 *
 * @param mayBeAbsent whether the request creates or deletes its region, which then stays selected while it does not exist
 */
export function useLiveRegion(
  preferredRegionId: () => number | undefined,
  mayBeAbsent: () => boolean = () => false,
): LiveRegion {
  const route = useRoute()
  const overview = useOverviewStore()
  const lesson = useLessonStore()
  const live = useLiveStore()
  const jobs = useTableJobsStore()

  const isDropped = ({ state, tableId }: RegionTile) =>
    state === 'REGION_DELETING' || jobs.drops.some((job) => job.tableId === tableId)
  // Hide the regions of a dropped table, which the overview lists until most of their stores have reported.
  const tiles = computed(() => (overview.overview?.tiles ?? []).filter((each) => mayBeAbsent() || !isDropped(each)))
  const tileOf = (id: number | undefined) => tiles.value.find((candidate) => candidate.regionId === id)
  // Other screens also use the `region` parameter, so it counts only on the Live screen.
  const urlRegionId = computed(() => (route.name === 'live' ? parseIdParam(route.query['region']) : undefined))
  // The selection stays after the lesson or request ends, so that the diagram does not switch regions.
  const wanted = ref<number>()
  watch(
    () => preferredRegionId() ?? urlRegionId.value,
    (id) => (wanted.value = id ?? wanted.value),
    { immediate: true, flush: 'sync' },
  )
  /** The region as it was last seen. */
  const seen = shallowRef<RegionTile>()
  /** The id of a region that is known to be gone, rather than merely newer than the last overview. */
  const missingRegionId = ref<number>()
  watch(
    [wanted, () => tileOf(wanted.value)],
    async ([id, currentTile]) => {
      if (currentTile !== undefined) seen.value = currentTile
      if (id === undefined || currentTile !== undefined) return
      if (seen.value?.regionId !== id) await overview.load()
      if (id === wanted.value && tileOf(id) === undefined) missingRegionId.value = id
    },
    { immediate: true },
  )
  const isMissing = computed(
    () =>
      !mayBeAbsent() &&
      wanted.value !== undefined &&
      wanted.value === missingRegionId.value &&
      tileOf(wanted.value) === undefined,
  )
  const regionId = computed(() => {
    // Keep a region that the overview does not list yet, or a lesson's text would appear beside another region.
    if (wanted.value !== undefined && !isMissing.value) return wanted.value
    const successor = seen.value?.regionId === wanted.value ? successorOf(seen.value, tiles.value) : undefined
    return (successor ?? tiles.value.find(({ tableName }) => tableName === EXAMPLE_TABLE) ?? tiles.value[0])?.regionId
  })

  const goneRegionId = computed(() => {
    // The overview of a large cluster has only the first regions.
    const hasAll = overview.overview !== undefined && overview.overview.regionCount === overview.overview.tiles.length
    return isMissing.value && hasAll && wanted.value !== lesson.onLive?.regionId ? wanted.value : undefined
  })
  const tile = computed(() => tileOf(regionId.value))
  const { titleOf } = useRegionNames()
  const choices = computed(() =>
    tiles.value.slice(0, MAX_MENU_REGIONS).map((each) => ({ regionId: each.regionId, name: titleOf(each) })),
  )

  return {
    regionId,
    urlRegionId,
    goneRegionId,
    tile,
    tableId: computed(() => tile.value?.tableId),
    storeIds: computed((last) => {
      const known = tile.value && ((live.shown && membersIn(live.shown)) ?? tile.value.storeIds)
      const storeIds = [...new Set(known)].sort((one, other) => one - other)
      return last?.join() === storeIds.join() ? last : storeIds
    }),
    hasRaft: computed(() => tile.value?.hasRaft !== false),
    name: computed(() => (tile.value === undefined ? '' : titleOf(tile.value))),
    choices,
    isEmpty: computed(() => overview.overview !== undefined && tiles.value.length === 0),
  }
}

/** Returns the region that took over the keys of a merged one, or else another region of its table. */
function successorOf(goneTile: RegionTile | undefined, tiles: readonly RegionTile[]): RegionTile | undefined {
  if (goneTile === undefined) return undefined
  const tableTiles = tiles.filter(({ tableId }) => tableId === goneTile.tableId)
  const range = goneTile.keys !== undefined && 'from' in goneTile.keys ? goneTile.keys : undefined
  const sharesBound = ({ keys }: RegionTile) =>
    keys !== undefined && 'from' in keys && (keys.from === range?.from || keys.to === range?.to)
  return tableTiles.find(sharesBound) ?? tableTiles[0]
}
