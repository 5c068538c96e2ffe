import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import type { RemoteOverview } from '../../../src-main/tools/inspection/health/remote-overview'
import { useApiClient } from '../../services/connection/api-client'
import { LatestRequest } from '../../services/connection/latest-request'
import { useSessionStore } from '../../services/stores/session-store'

/** The regions of the open cluster as squares. */
export const useRemoteOverviewStore = defineStore('remoteOverview', () => {
  const client = useApiClient()
  const session = useSessionStore()
  const regions = shallowRef<RemoteOverview>()
  const latestRequest = new LatestRequest()

  const load = () => latestRequest.load(client.inspection.remoteOverview.query(), (answer) => (regions.value = answer))

  function clear(): void {
    latestRequest.forget()
    regions.value = undefined
  }

  watch(() => session.generation, clear, { flush: 'sync' })
  return { regions, error: latestRequest.error, load }
})
