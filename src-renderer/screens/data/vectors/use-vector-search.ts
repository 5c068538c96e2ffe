import { useTimeoutFn } from '@vueuse/core'
import { computed, onScopeDispose, shallowRef, watch } from 'vue'
import { useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { useInView } from '#renderer/ui/in-view'
import { parsePastedVector, parseVectorId } from '#tools/inspection/row-files/common/parse-vectors'
import type { SearchSubject, SimilarVectors, WaitingForRegion } from '#tools/inspection/vectors/vector-view-types'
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
  const client = useApiClient()
  const session = useSessionStore()
  const isInView = useInView()
  const request = new LatestRequest()
  /** The latest response, which stays until the next one arrives. */
  const response = shallowRef<SimilarVectors | WaitingForRegion>()
  const waitsFor = computed(() => (request.error.value ? undefined : response.value?.waitsFor))
  const result = computed(() =>
    request.error.value || response.value?.waitsFor !== undefined ? undefined : response.value,
  )
  const retryTimer = useTimeoutFn(() => void run(), RETRY_DELAY_MS, { immediate: false })

  async function run(): Promise<void> {
    retryTimer.stop()
    const subject = getSubject()
    if (subject === undefined) {
      request.reset()
      response.value = undefined
      return
    }
    const input = { tableId, like: 'values' in subject ? { values: [...subject.values] } : subject, count: count() }
    await request.load(client.vectors.search.query(input), (newResponse) => {
      response.value = newResponse
      if (newResponse.waitsFor !== undefined && isInView.value && !session.neverChanges) retryTimer.start()
    })
  }

  watch([() => Object.entries(getSubject() ?? {}).join(), count], run, { immediate: true })
  onScopeDispose(() => request.reset())

  return { result, waitsFor, error: request.error, isLoading: request.isLoading, run }
}
