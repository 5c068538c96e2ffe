import { defineStore } from 'pinia'
import { shallowRef, watch } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { LatestRequest } from '#renderer/services/connection/latest-request'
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
  const enginesByNode = shallowRef<ReadonlyMap<number, NodeEngine>>(new Map())
  /** The flush or compaction that the user started. */
  const work = shallowRef<'flush' | 'compact'>()
  const lookup = shallowRef<KeyLookup>()
  const lookupRequest = new LatestRequest()
  const loadsInFlight = new Map<number, Promise<void>>()
  /** A counter that changes with the cluster, so that stale responses can be ignored. */
  let generation = 0

  /** Loads a node's engine, keeping the old data meanwhile. Concurrent calls share one request. */
  function load(nodeId: number): Promise<void> {
    const pendingLoad = loadsInFlight.get(nodeId) ?? fetchEngine(nodeId)
    loadsInFlight.set(nodeId, pendingLoad)
    return pendingLoad
  }

  async function fetchEngine(nodeId: number): Promise<void> {
    const generationBefore = generation
    let nodeEngine: NodeEngine
    try {
      nodeEngine = { view: await client.inspection.engine.query({ nodeId }), error: undefined }
    } catch (thrown) {
      nodeEngine = { view: enginesByNode.value.get(nodeId)?.view, error: toApiError(thrown) }
    }
    if (generationBefore !== generation) return
    loadsInFlight.delete(nodeId)
    enginesByNode.value = new Map(enginesByNode.value).set(nodeId, nodeEngine)
  }

  async function run(kind: 'flush' | 'compact', nodeId: number, request: () => Promise<unknown>): Promise<void> {
    if (work.value !== undefined) return
    work.value = kind
    try {
      await request()
    } finally {
      // A response that is already in flight would show the old files.
      await loadsInFlight.get(nodeId)
      await load(nodeId)
      work.value = undefined
    }
  }

  /** Flushes the memtables of all column families to files. Throws if the API call fails. */
  const flush = (nodeId: number) => run('flush', nodeId, () => client.inspection.flush.mutate({ nodeId }))

  /** Compacts a column family. Throws if the API call fails. */
  const compact = (nodeId: number, columnFamily: string) =>
    run('compact', nodeId, () => client.inspection.compact.mutate({ nodeId, columnFamily }))

  /** Looks up a key in a node's engine. The response is ignored if a newer lookup has begun. */
  async function locate(nodeId: number, key: KeyInput): Promise<void> {
    const isLatest = lookupRequest.begin()
    const known = lookup.value?.nodeId === nodeId ? lookup.value.location : undefined
    try {
      const location = await client.inspection.locate.query({ nodeId, key })
      if (isLatest()) lookup.value = { nodeId, location, error: undefined }
    } catch (thrown) {
      const error = toApiError(thrown)
      if (isLatest()) lookup.value = { nodeId, location: error.code === 'INVALID_ARGUMENT' ? undefined : known, error }
    }
  }

  function forgetLookup(): void {
    lookupRequest.reset()
    lookup.value = undefined
  }

  watch(
    () => session.generation,
    () => {
      generation += 1
      enginesByNode.value = new Map()
      loadsInFlight.clear()
      forgetLookup()
    },
  )

  return { enginesByNode, work, lookup, load, flush, compact, locate, forgetLookup }
})
