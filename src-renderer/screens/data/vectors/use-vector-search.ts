import { computed } from 'vue'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { SearchSubject } from '#tools/inspection/vectors/vector-view-types'
import { parsePastedVector, parseVectorId } from '#tools/row-files/common/parse-vectors'
import type { VectorQueryInput } from './vector-address'
import type { VectorTableInfo } from './vector-text'

const RETRY_DELAY_MS = 1_000

/**
 * Parses the query that the user has typed. For a row, digits mean its id, and any other text its name.
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseSearchSubject(table: VectorTableInfo, { by, text }: VectorQueryInput): SearchSubject {
  if (by === 'row') return /^\d+$/.test(text) ? { id: parseVectorId(text) } : { name: text }
  return { values: [...parsePastedVector(table, text)] }
}

/**
 * Searches whenever the query changes, and returns the result, or what the search waits for. It retries while a region
 * is not ready and the screen is visible.
 */
export function useVectorSearch(tableId: number, getSubject: () => SearchSubject | undefined, count: () => number) {
  const session = useSessionStore()
  const {
    data: response,
    error,
    isLoading,
    load: run,
  } = useApiQuery('vectors.search', {
    input: () => {
      const subject = getSubject()
      return (
        subject && { tableId, like: 'values' in subject ? { values: [...subject.values] } : subject, count: count() }
      )
    },
    keepsData: true,
    pollMs: (shown, failure) =>
      shown?.waitsFor === undefined || failure !== undefined || !session.capabilities.live ? undefined : RETRY_DELAY_MS,
  })
  const waitsFor = computed(() => (error.value ? undefined : response.value?.waitsFor))
  const result = computed(() => (error.value || response.value?.waitsFor !== undefined ? undefined : response.value))

  return { result, waitsFor, error, isLoading, run }
}
