import { computed, inject, ref } from 'vue'
import { useRoute, useRouter, type RouteLocationRaw } from 'vue-router'
import { bytesToHex, hexToBytes } from '#base/bytes/hex'
import { screenInViewKey } from '#renderer/services/screen-in-view'
import { parseIdParam } from '#renderer/services/url-params'

/** The Data screen's subject: a table's id, `all` for all keys in or outside tables, or `new` for the creation form. */
export type TableChoice = number | 'all' | 'new'

export type DataView = 'rows' | 'search' | 'structure' | 'locks'

/** The query parameters of the vector views. See vectors/vector-address.ts. */
type VectorParameter = 'id' | 'like' | 'vector' | 'count' | 'add'

type Query = Readonly<
  Partial<Record<'key' | 'view' | 'region' | 'job' | 'where' | VectorParameter, string | undefined>>
>

/** Returns the Data screen's selection, which is kept in the URL (`/data/60001?key=7200…`), and functions that change it. */
export function useDataRoute() {
  const route = useRoute()
  const router = useRouter()
  const isInView = inject(screenInViewKey, ref(true))
  const table = computed<TableChoice | undefined>(() => {
    const parameter = route.params['table']
    if (parameter === 'all' || parameter === 'new') return parameter
    return typeof parameter === 'string' && parameter !== '' ? Number(parameter) : undefined
  })
  const view = computed<DataView>(() => {
    const wanted = route.query['view']
    if (wanted === 'locks') return wanted
    return (wanted === 'structure' || wanted === 'search') && typeof table.value === 'number' ? wanted : 'rows'
  })
  const key = computed(() => (typeof route.query['key'] === 'string' ? hexToBytes(route.query['key']) : undefined))
  const keyHex = computed(() => key.value && bytesToHex(key.value))
  /** The region to which the list scrolls. */
  const regionId = computed(() => parseIdParam(route.query['region']))

  /** The conditions that the listed rows must meet, or an empty text. */
  const where = computed(() =>
    typeof table.value === 'number' && typeof route.query['where'] === 'string' ? route.query['where'] : '',
  )

  /** Navigates only while this screen is in view, because a write may finish after the user has left for another one. */
  async function navigate(method: 'push' | 'replace', to: RouteLocationRaw): Promise<void> {
    if (isInView.value) await router[method](to)
  }

  /** Opens a table, and drops the current selection. */
  const openTable = (nextTable: TableChoice | undefined, query: Query = {}, method: 'push' | 'replace' = 'push') =>
    navigate(method, { path: nextTable === undefined ? '/data' : `/data/${nextTable}`, query })

  /** Changes the selection within the table. */
  const updateQuery = (query: Query, method: 'push' | 'replace' = 'replace') =>
    navigate(method, { path: route.path, query: { ...route.query, ...query } })

  return { table, view, key, keyHex, regionId, where, openTable, updateQuery }
}
