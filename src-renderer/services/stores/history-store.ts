import { refThrottled } from '@vueuse/core'
import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import type { HistoryEvent } from '#app/session/cluster-history'
import { useApiQuery } from '../connection/queries'
import { useSessionStore } from './session-store'

const MAX_EVENTS = 500
/** A lost store causes many elections within moments. */
const REVISION_INTERVAL_MS = 200

/** Actions of the user and events of the cluster, oldest first. */
export const useHistoryStore = defineStore('history', () => {
  const session = useSessionStore()
  // The error of this query is not shown, because the connection reports it.
  const history = useApiQuery('inspection.history', { input: () => ({}), isManual: true, outlastsCluster: true })
  const allEvents = history.data
  clear()
  /** The events of the shown cluster. A remote one has none, even while the local cluster keeps running. */
  const events = computed(() => (session.remote === undefined ? (allEvents.value ?? []) : []))

  const changeCount = ref(0)
  watch(allEvents, () => (changeCount.value += 1), { flush: 'sync' })
  /** A number that grows when events arrive, so that lists are read again. */
  const revision = refThrottled(changeCount, REVISION_INTERVAL_MS)

  function receive(event: HistoryEvent): void {
    history.patch((known) =>
      known.some(({ id }) => id === event.id)
        ? known.map((each) => (each.id === event.id ? event : each))
        : [...known.slice(1 - MAX_EVENTS), event],
    )
  }

  /** Forgets all events. Called when the cluster closes. */
  function clear(): void {
    allEvents.value = []
  }

  // Each cluster has its own events.
  watch(
    () => session.generation,
    () => {
      clear()
      void history.load()
    },
    { flush: 'sync' },
  )

  return { events, revision, receive, load: history.load, clear }
})
