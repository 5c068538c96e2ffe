import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import type { LastHour } from '#tools/inspection/last-hour/common/last-hour'
import { useApiClient } from '../connection/api-client'
import { useApiQuery, useCustomQuery } from '../connection/queries'
import { useSessionStore } from './session-store'

/** The last hour of a remote or saved cluster, as the program has recorded it. */
export const useLastHourStore = defineStore('lastHour', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const { data: hour, load } = useApiQuery('inspection.lastHour', { isManual: true })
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

  function receive(newHour: LastHour | undefined): void {
    hour.value = newHour
  }

  function showPast(eventId: number): Promise<void> {
    pastInput.value = { eventId }
    return past.load()
  }

  function showNow(): void {
    pastInput.value = undefined
  }

  // This watcher is not synchronous, because the session updates its view only after its generation.
  watch(
    () => session.generation,
    () => {
      if (session.remote === undefined || session.labEvent !== undefined) return
      void load()
    },
    { immediate: true },
  )

  return { hour, pastCluster: past.data, receive, showPast, showNow }
})
