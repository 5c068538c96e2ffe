import { refThrottled } from '@vueuse/core'
import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import type { HistoryEvent } from '#app/session/cluster-history'
import { useApiClient } from '../connection/api-client'
import { useSessionStore } from './session-store'

const MAX_EVENTS = 500
/** A lost store causes many elections within moments. */
const REVISION_INTERVAL_MS = 200

/** Actions of the user and events of the cluster, oldest first. */
export const useHistoryStore = defineStore('history', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const allEvents = shallowRef<readonly HistoryEvent[]>([])
  /** The events of the shown cluster. A remote one has none, even while the local cluster keeps running. */
  const events = computed(() => (session.remote === undefined ? allEvents.value : []))

  const changeCount = ref(0)
  watch(allEvents, () => (changeCount.value += 1), { flush: 'sync' })
  /** A number that grows when events arrive, so that lists are read again. */
  const revision = refThrottled(changeCount, REVISION_INTERVAL_MS)

  function receive(event: HistoryEvent): void {
    const isKnown = allEvents.value.some(({ id }) => id === event.id)
    allEvents.value = isKnown
      ? allEvents.value.map((each) => (each.id === event.id ? event : each))
      : [...allEvents.value.slice(1 - MAX_EVENTS), event]
  }

  async function load(): Promise<void> {
    try {
      allEvents.value = await client.inspection.history.query({})
    } catch {
      // The connection reports this error.
    }
  }

  /** Forgets all events. Called when the cluster closes. */
  function clear(): void {
    allEvents.value = []
  }

  // The user's cluster and each lesson's cluster have their own events.
  watch(
    () => session.isLesson && session.generation,
    () => {
      clear()
      void load()
    },
  )

  return { events, revision, receive, load, clear }
})
