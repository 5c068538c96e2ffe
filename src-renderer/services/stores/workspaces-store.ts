import { defineStore } from 'pinia'
import { shallowRef } from 'vue'
import type { OpenRequest } from '#app/session/session-view'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { mayDiscardAll } from '#renderer/ui/fields/unsaved-input'
import { toApiError, useApiClient } from '../connection/api-client'
import { useApiQuery } from '../connection/queries'

/** The recent workspaces, with actions to open and delete them. The session store has the open one. */
export const useWorkspacesStore = defineStore('workspaces', () => {
  const client = useApiClient()
  /** The recent workspaces, newest first, or undefined until they are loaded. */
  const {
    data: recent,
    error: listError,
    load,
  } = useApiQuery('session.recent', { isManual: true, outlastsCluster: true })
  /** The error of the last action. */
  const error = shallowRef<SerializedSandboxError>()
  /** The last action, until it has ended. */
  let pendingAction: { readonly name: string; readonly ended: Promise<boolean> } | undefined

  /**
   * Queues an action, as the server accepts one at a time. A repeat of the pending one (a double click) is merged.
   * @param work Returns false if the user cancels.
   */
  function enqueue(name: string, work: () => Promise<unknown>): Promise<boolean> {
    if (pendingAction?.name === name) return pendingAction.ended
    const thisAction = { name, ended: perform(pendingAction?.ended, work) }
    pendingAction = thisAction
    void thisAction.ended.then(() => {
      if (pendingAction === thisAction) pendingAction = undefined
    })
    return thisAction.ended
  }

  async function perform(previousAction: Promise<boolean> | undefined, work: () => Promise<unknown>): Promise<boolean> {
    await previousAction
    error.value = undefined
    try {
      return (await work()) !== false
    } catch (thrown) {
      error.value = toApiError(thrown)
      return false
    } finally {
      await load()
    }
  }

  /** Closes the current workspace and opens another. Returns whether that succeeded. New clusters get the table `people`. */
  function open(request: OpenRequest): Promise<boolean> {
    return enqueue(`open ${JSON.stringify(request)}`, async () => {
      if (!(await mayDiscardAll())) return false
      await client.session.close.mutate()
      const { where, topology, engine } = request
      await client.session.open.mutate({
        where,
        ...(topology === undefined ? {} : { topology }),
        ...(engine === undefined ? {} : { engine }),
        exampleTable: true,
      })
      return true
    })
  }

  function openFolder(directory: string): Promise<boolean> {
    return open({ where: { kind: 'directory', directory }, topology: undefined, engine: undefined })
  }

  /** Closes the cluster if it is open, and deletes its files. */
  function remove(directory: string): Promise<boolean> {
    return enqueue(`remove ${directory}`, async () => {
      const isOpen = recent.value?.some((each) => each.directory === directory && each.state === 'open') === true
      if (isOpen && !(await mayDiscardAll())) return false
      await client.session.remove.mutate({ directory })
      return true
    })
  }

  return { recent, listError, error, load, open, openFolder, remove }
})
