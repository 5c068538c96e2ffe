import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { toApiError, useApiClient } from '../connection/api-client'
import { useSessionStore } from './session-store'

export const nodeActions = ['start', 'stop', 'restart', 'kill', 'pause', 'resume'] as const
export type NodeAction = (typeof nodeActions)[number]
export type LinkAction = 'disconnectLink' | 'reconnectLink'
export type DelayAction = 'delayLink' | 'clearDelay'
/** The directions of a link that an action affects. `one-way` is from the first node to the second. */
export type LinkDirection = 'both' | 'one-way'

/** An action on a node or link that failed, with its error. */
export interface FailedAction {
  readonly action: NodeAction | LinkAction | DelayAction | 'reconnectAll' | 'addStore' | 'removeStore'
  /** The node, or both ends of the link; empty for `reconnectAll` and `addStore`. */
  readonly nodeIds: readonly number[]
  /** The delay, only for `delayLink`. */
  readonly delayMs?: number
  readonly error: SerializedSandboxError
}

/** Controls nodes and links. The session store has their states. */
export const useNodeControlStore = defineStore('nodeControl', () => {
  const client = useApiClient()
  const session = useSessionStore()
  /** The last action that failed. */
  const failedAction = shallowRef<FailedAction>()

  const isAddingStore = ref(false)
  const addedStoreId = ref<number>()
  /** The store to remove, until the user has confirmed or cancelled that. */
  const storeToRemove = ref<number>()

  /** Runs an action, and puts its error into `failedAction` instead of rejecting. */
  async function run(action: Omit<FailedAction, 'error'>, request: () => Promise<unknown>): Promise<void> {
    try {
      await request()
    } catch (thrown) {
      failedAction.value = { ...action, error: toApiError(thrown) }
    }
  }

  function runNodeAction(action: NodeAction, nodeId: number): Promise<void> {
    return run({ action, nodeIds: [nodeId] }, () => client.nodes[action].mutate({ nodeId }))
  }

  function runLinkAction(action: LinkAction, from: number, to: number, direction: LinkDirection): Promise<void> {
    return run({ action, nodeIds: [from, to] }, () => client.nodes[action].mutate({ from, to, direction }))
  }

  /** Delays the messages on a link. A `delayMs` of 0 removes the delay. */
  function setLinkDelay(delayMs: number, from: number, to: number, direction: LinkDirection): Promise<void> {
    const action = delayMs === 0 ? 'clearDelay' : 'delayLink'
    return run({ action, nodeIds: [from, to], delayMs }, () =>
      client.nodes.delayLink.mutate({ from, to, direction, delayMs }),
    )
  }

  function reconnectAll(): Promise<void> {
    return run({ action: 'reconnectAll', nodeIds: [] }, () => client.nodes.reconnectAll.mutate())
  }

  /** Adds a store, and resolves when it is running or has failed to start. */
  async function addStore(): Promise<void> {
    isAddingStore.value = true
    addedStoreId.value = undefined
    await run({ action: 'addStore', nodeIds: [] }, async () => {
      const { generation } = session
      const { nodeId } = await client.nodes.addStore.mutate()
      // In another cluster, Undo would remove a different store with this id.
      if (generation === session.generation) addedStoreId.value = nodeId
    })
    isAddingStore.value = false
  }

  /** Removes a store. With `force`, it does so even if regions lose a replica. */
  function removeStore(nodeId: number, force: boolean): Promise<void> {
    if (addedStoreId.value === nodeId) addedStoreId.value = undefined
    return run({ action: 'removeStore', nodeIds: [nodeId] }, () => client.nodes.removeStore.mutate({ nodeId, force }))
  }

  return {
    failedAction,
    runNodeAction,
    runLinkAction,
    setLinkDelay,
    reconnectAll,
    isAddingStore,
    addedStoreId,
    storeToRemove,
    addStore,
    removeStore,
  }
})
