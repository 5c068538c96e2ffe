import { computed, type WritableComputedRef } from 'vue'
import { useRoute, type LocationQuery, type RouteLocationRaw } from 'vue-router'
import { useQueryChange } from '#renderer/services/change-query'

/** The tabs of the Stores screen, in the order shown. */
export const storeTabs = ['regions', 'commands', 'files'] as const
export type StoreTab = (typeof storeTabs)[number]

/** Returns the tab that an address asks for. The properties of the raw engine are a view of Files. */
export const storeTabOf = ({ view }: LocationQuery): StoreTab =>
  view === 'properties' ? 'files' : (storeTabs.find((tab) => tab === view) ?? 'regions')

/** Returns the address of the same view on another node. It keeps the searches, so that stores can be compared. */
export const sameViewOn = (store: number | undefined, query: LocationQuery): RouteLocationRaw => ({
  name: 'stores',
  query: { ...query, store, file: undefined, command: undefined },
})

/** Returns the digits by which Regions and Commands are filtered, which the address keeps as `text`. */
export function useIdFilter(): WritableComputedRef<string> {
  const route = useRoute()
  const changeQuery = useQueryChange<'text'>('stores')
  return computed({
    get: () => String(route.query['text'] ?? ''),
    set: (text) => void changeQuery({ text: text || undefined }, 'replace'),
  })
}
