import { computed, ref, shallowRef } from 'vue'
import { useRoute } from 'vue-router'
import { useQueryChange } from '#renderer/services/change-query'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery, useCustomQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { HeatMap, HeatSpotQuery } from '#tools/inspection/heat-map/common/heat-map'
import { heatScaleTop } from './heat-scale'
import {
  heatZoomFields,
  heatZoomOf,
  isHeatZoomed,
  parseSpot,
  formatSpot,
  type HeatField,
  type HeatZoom,
} from './heat-view'

/** The number of rows requested. It ignores the window size, so that a link shows the same rows everywhere. */
const ROWS = 120
const COLUMNS = 120

/** Loads the heat map and the selected spot that the URL names, and keeps them current while they are visible. */
export function useHeatMap(periodMs: () => number) {
  const route = useRoute()
  const client = useApiClient()
  const session = useSessionStore()
  const change = useQueryChange<HeatField>('metrics')
  /** The zoom at which `map` was loaded. It lags behind the URL until the response arrives. */
  const shownZoom = shallowRef<HeatZoom>({})
  const scaleTop = ref(1)

  const zoom = computed(() => heatZoomOf(route.query))
  const selectedSpot = computed(() => parseSpot(route.query['spot']))
  const measure = computed({
    get: () => (route.query['measure'] === 'reads' ? ('reads' as const) : ('writes' as const)),
    set: (nextMeasure) => void change({ measure: nextMeasure === 'reads' ? nextMeasure : undefined }, 'replace'),
  })
  const mapQuery = computed(() => {
    const { keys, spanMs = periodMs(), untilMs } = zoom.value
    return { measure: measure.value, keys, spanMs, untilMs, rows: ROWS, columns: COLUMNS }
  })

  const pollMs = () => (session.remote === undefined ? 1_000 : 3_000)
  const {
    data: map,
    error,
    load: loadMap,
  } = useApiQuery('inspection.heatMap', {
    input: () => mapQuery.value,
    keepsData: true,
    pollMs: () => (zoom.value.untilMs === undefined ? pollMs() : undefined),
    onData: showMap,
  })
  /** The loaded spot with its query, which also lags behind the URL. Its load cannot change, but its keys can move. */
  const { data: spot, error: spotError } = useCustomQuery(
    ['inspection.heatSpot'],
    async (query) => ({ query, stats: await client.inspection.heatSpot.query(query) }),
    { input: () => selectedSpot.value, keepsData: true, pollMs },
  )

  function showMap(newMap: HeatMap): void {
    scaleTop.value = heatScaleTop(newMap, map.value && scaleTop.value)
    shownZoom.value = zoom.value
  }

  const isZoomed = computed(() => isHeatZoomed(zoom.value))
  return {
    map,
    scaleTop,
    error,
    loadMap,
    measure,
    zoom,
    shownZoom,
    isZoomed,
    selectedSpot,
    spot,
    spotError,
    /** Changes the zoom. Only the first step adds to the browser history, so that "Back" returns to the whole map. */
    zoomTo: (nextZoom: HeatZoom) => void change(heatZoomFields(nextZoom), isZoomed.value ? 'replace' : 'push'),
    select: (nextSpot: HeatSpotQuery | undefined) => void change({ spot: nextSpot && formatSpot(nextSpot) }, 'replace'),
  }
}
