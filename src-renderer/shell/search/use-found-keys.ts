import { computed, type Ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useTablesStore } from '#renderer/services/stores/tables-store'
import { useTracingStore } from '#renderer/services/stores/tracing-store'
import { keyItem, type NavigationItem } from './navigation-items'
import { keySearches, parseHexKey } from './typed-keys'

interface FoundKeys {
  readonly keyItems: Readonly<Ref<readonly NavigationItem[]>>
  readonly isSearching: Readonly<Ref<boolean>>
  /** Whether some rows could not be read. */
  readonly hasFailed: Readonly<Ref<boolean>>
}

/** Searches the cluster for keys that start with the typed text, as the user types. */
export function useFoundKeys(query: () => string): FoundKeys {
  const { t } = useI18n()
  const client = useApiClient()
  const session = useSessionStore()
  const tables = useTablesStore()
  const tracing = useTracingStore()

  async function lookUpRawKey(hex: string): Promise<readonly NavigationItem[]> {
    const { key, value } = await client.keyspace.value.query({ key: { kind: 'raw', hex } })
    return [keyItem(key, t(value === undefined ? 'search.noSuchKey' : 'search.kind.key'))]
  }

  async function findKeys({ text, searches }: NonNullable<ReturnType<typeof searchInput>>) {
    const hex = parseHexKey(text)
    const requests = searches.map(async (search) =>
      (await client.keyspace.find.query(search)).map((key) => keyItem(key, t('search.kind.key'))),
    )
    // A failed request must not hide the other results.
    const results = await Promise.allSettled([...(hex === undefined ? [] : [lookUpRawKey(hex)]), ...requests])
    const keys = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []))
    return {
      items: [...new Map(keys.map((key) => [key.id, key])).values()],
      hasFailed: results.slice(-requests.length).some(({ status }) => status === 'rejected'),
    }
  }

  function searchInput() {
    const searches = session.isRunning ? keySearches(query(), tables.tables) : []
    return searches.length === 0 ? undefined : { text: query(), searches }
  }

  const { data: found, isLoading: isSearching } = useCustomQuery(['keyspace.find', 'keyspace.value'], findKeys, {
    input: searchInput,
    // Search again when time resumes: reads may hang while it is paused.
    reloadOn: () => tracing.state?.isFrozen === true,
    keepsData: (previous, next) => previous.text === next.text,
    staysFresh: true,
  })
  const hasFailed = computed(() => !isSearching.value && found.value?.hasFailed === true)
  return { keyItems: computed(() => found.value?.items ?? []), isSearching, hasFailed }
}
