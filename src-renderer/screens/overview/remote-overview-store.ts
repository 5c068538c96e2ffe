import { defineStore } from 'pinia'
import { useApiQuery } from '#renderer/services/connection/queries'

/** The Pinia store of the region map on the Overview screen, which draws each region as a square. */
export const useRemoteOverviewStore = defineStore('remoteOverview', () => {
  const { data: regions, error, load } = useApiQuery('inspection.remoteOverview', { isManual: true })
  return { regions, error, load }
})
