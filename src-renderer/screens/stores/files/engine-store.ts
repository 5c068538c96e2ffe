import { defineStore } from 'pinia'
import { computed, shallowReactive, shallowRef, watch } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { useSessionStore } from '#renderer/services/stores/session-store'
import type { EngineView, KeyLocation } from '#tools/inspection/engines/engine'
import type { KeyInput } from '#tools/inspection/keys/keyspace'

/** The last known state of a node's engine, and the error of the last attempt to read it. */
export interface NodeEngine {
  readonly view: EngineView | undefined
  readonly error: SerializedSandboxError | undefined
}

/** The latest lookup of a key in a node's engine. */
export interface KeyLookup {
  readonly nodeId: number
  /** The node's last response, which may be for an earlier key. */
  readonly location: KeyLocation | undefined
  readonly error: SerializedSandboxError | undefined
}

/** The state of the tab Files: each node's engine, the key lookup, and a running flush or compaction. */
export const useEngineStore = defineStore('engine', () => {
  const client = useApiClient()
  const session = useSessionStore()
  /** The last response of each node, which stays when the user looks at another one. */
  const viewsByNode = shallowReactive(new Map<number, EngineView>())
  const shownNode = shallowRef<{ readonly nodeId: number }>()
  const engine = useApiQuery('inspection.engine', {
    input: () => shownNode.value,
    isManual: true,
    onData: (view, { nodeId }) => viewsByNode.set(nodeId, view),
  })
  /** The flush or compaction that the user started. */
  const work = shallowRef<'flush' | 'compact'>()
  const searched = shallowRef<{ readonly nodeId: number; readonly key: KeyInput }>()
  const location = useApiQuery('inspection.locate', {
    input: () => searched.value,
    isManual: true,
    keepsData: (previous, next) => previous.nodeId === next.nodeId,
  })
  const lookup = computed<KeyLookup | undefined>(
    () =>
      searched.value && {
        nodeId: searched.value.nodeId,
        location: isKeyInvalid() ? undefined : location.data.value,
        error: location.error.value,
      },
  )
  const isKeyInvalid = () => location.error.value?.code === 'INVALID_ARGUMENT'

  const engineOf = (nodeId: number): NodeEngine => ({
    view: viewsByNode.get(nodeId),
    error: shownNode.value?.nodeId === nodeId ? engine.error.value : undefined,
  })

  /** Loads a node's engine, keeping the old data meanwhile. Concurrent calls share one request. */
  function load(nodeId: number): Promise<void> {
    shownNode.value = { nodeId }
    return engine.refresh()
  }

  async function run(kind: 'flush' | 'compact', request: () => Promise<unknown>): Promise<void> {
    if (work.value !== undefined) return
    work.value = kind
    try {
      await request()
    } finally {
      await engine.refresh()
      work.value = undefined
    }
  }

  /** Flushes the memtables of all column families to files. Throws if the API call fails. */
  const flush = (nodeId: number) => run('flush', () => client.inspection.flush.mutate({ nodeId }))

  /** Compacts a column family. Throws if the API call fails. */
  const compact = (nodeId: number, columnFamily: string) =>
    run('compact', () => client.inspection.compact.mutate({ nodeId, columnFamily }))

  /** Looks up a key in a node's engine. The response is ignored if a newer lookup has begun. */
  function locate(nodeId: number, key: KeyInput): Promise<void> {
    if (isKeyInvalid()) location.data.value = undefined
    searched.value = { nodeId, key }
    return location.load()
  }

  function forgetLookup(): void {
    searched.value = undefined
  }

  watch(
    () => session.generation,
    () => viewsByNode.clear(),
  )

  return { engineOf, work, lookup, load, flush, compact, locate, forgetLookup }
})
