import { refThrottled } from '@vueuse/core'
import { defineStore } from 'pinia'
import { ref, shallowRef, watch } from 'vue'
import type { TopicData } from '#app/api/events/topics'
import { useApiClient } from '../connection/api-client'
import { useApiQuery, useCustomQuery } from '../connection/queries'
import { useSessionStore } from './session-store'

/** A lost store causes many elections within moments. */
const REVISION_INTERVAL_MS = 200

/** Follows the timeline of the shown cluster. The program keeps the events, and `useEvents` reads them. */
export const useTimelineStore = defineStore('timeline', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const { data: hour, load: loadHour } = useApiQuery('inspection.lastHour', { isManual: true })
  const changeCount = ref(0)
  /** A number that grows when the timeline changes, so that lists are read again. */
  const revision = refThrottled(changeCount, REVISION_INTERVAL_MS)
  const pastInput = shallowRef<{ readonly eventId: number }>()
  /** A snapshot of the cluster during the failure that the user has selected. */
  const past = useCustomQuery(
    ['inspection.pastCluster'],
    async (input: { readonly eventId: number }) => {
      const cluster = await client.inspection.pastCluster.query(input)
      return cluster && { ...cluster, ...input }
    },
    { input: () => pastInput.value, isManual: true, keepsData: true },
  )

  function receive({ lastHour }: TopicData['timeline']): void {
    hour.value = lastHour
    changeCount.value += 1
  }

  function loadRemoteHour(): void {
    if (session.isRunning && !session.capabilities.hosted) void loadHour()
  }

  /** Catches up after the page has missed changes. */
  function load(): void {
    changeCount.value += 1
    loadRemoteHour()
  }

  function showPast(eventId: number): Promise<void> {
    pastInput.value = { eventId }
    return past.load()
  }

  function showNow(): void {
    pastInput.value = undefined
  }

  // This watcher is not synchronous, because the session updates its view only after its generation.
  watch(() => session.generation, loadRemoteHour, { immediate: true })

  return { hour, revision, pastCluster: past.data, receive, load, showPast, showNow }
})
