import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import type { ConnectionSettings, SavedConnection } from '#app/session/connections/connection'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import { toApiError, useApiClient } from '../connection/api-client'
import { useApiQuery } from '../connection/queries'

/** Saved connections to remote clusters. The session store has the open one. */
export const useRemoteConnectionsStore = defineStore('remoteConnections', () => {
  const client = useApiClient()
  /** The saved connections, most recently used first. They are only an offer, so an error in loading them is not shown. */
  const { data: savedConnections, load } = useApiQuery('connections.list', { isManual: true, outlastsCluster: true })
  /** The error of the last attempt to open a cluster. */
  const error = shallowRef<SerializedSandboxError>()
  const openingId = ref<string>()

  /** Saves a connection, as a new one if `connectionId` is undefined. Throws if the API call fails. */
  async function save(settings: ConnectionSettings, connectionId: string | undefined): Promise<SavedConnection> {
    const connection = await client.connections.save.mutate({ ...settings, connectionId })
    await load()
    return connection
  }

  /** Deletes a saved connection. Throws if the API call fails. */
  async function remove(connectionId: string): Promise<void> {
    await client.connections.remove.mutate({ connectionId })
    await load()
  }

  /**
   * Opens a remote cluster in place of the current one. Returns whether it opened; a failure goes to `error`.
   * @param accept Whether to accept a different cluster than this connection reached last time.
   */
  async function open(connectionId: string, accept = false): Promise<boolean> {
    if (openingId.value !== undefined || !(await mayDiscardAll())) return false
    openingId.value = connectionId
    error.value = undefined
    try {
      await client.connections.open.mutate({ connectionId, accept })
      return true
    } catch (thrown) {
      error.value = toApiError(thrown)
      return false
    } finally {
      openingId.value = undefined
      await load()
    }
  }

  /** Enables writes to the remote cluster, whose `name` the user has typed to confirm. Throws API errors. */
  const allowWriting = (name: string): Promise<void> => client.connections.allowWriting.mutate({ name })

  /** Makes the remote cluster read-only again. Throws if the API call fails. */
  const makeReadOnly = (): Promise<void> => client.connections.readOnly.mutate()

  return { savedConnections, error, openingId, load, save, remove, open, allowWriting, makeReadOnly }
})
