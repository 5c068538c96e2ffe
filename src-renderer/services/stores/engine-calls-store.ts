import { defineStore } from 'pinia'
import { ref, shallowRef } from 'vue'
import type { RecordingView } from '#app/session/workbench/call-recorder'
import type { EngineCallBatch } from '#app/session/workbench/engine-calls'
import type { EngineCallView } from '#tools/inspection/engines/engine-call'
import { useApiClient } from '../connection/api-client'
import { useApiQuery } from '../connection/queries'

const MAX_CALLS = 1_000

export interface NumberedCall extends EngineCallView {
  /** The call's sequence number on its node. */
  readonly number: number
}

/** The calls of one node to its raw engine. */
export const useEngineCallsStore = defineStore('engineCalls', () => {
  const client = useApiClient()
  /** The watched node. The connection subscribes to the topic `engineCalls` only while this is set. */
  const nodeId = ref<number>()
  /** The latest calls, newest first. */
  const calls = shallowRef<readonly NumberedCall[]>([])
  /** The number of calls since the page began to watch, including those that are not in `calls`. */
  const count = ref(0)
  // The error of this query is not shown, because the connection reports it.
  const { data: recording, load: loadRecording } = useApiQuery('workbench.recording', {
    isManual: true,
    outlastsCluster: true,
  })
  let numberBefore: number | undefined

  /** Watches a node, or stops if it is undefined. The last calls stay until another node is watched. */
  function watch(newNodeId: number | undefined): void {
    if (newNodeId !== undefined && newNodeId !== lastWatchedNodeId) {
      lastWatchedNodeId = newNodeId
      calls.value = []
      count.value = 0
      numberBefore = undefined
    }
    nodeId.value = newNodeId
  }
  let lastWatchedNodeId: number | undefined

  function receive(update: EngineCallBatch): void {
    if (update.nodeId !== nodeId.value) return
    // The numbering starts over after the program restarts.
    if (numberBefore === undefined || update.last <= numberBefore) numberBefore = update.last - update.calls.length
    count.value = update.last - numberBefore
    const firstNumber = update.last - update.calls.length + 1
    const newCalls = update.calls.map((call, index) => ({ ...call, number: firstNumber + index })).reverse()
    calls.value = [...newCalls, ...calls.value].slice(0, MAX_CALLS)
  }

  /** Loads a node's engine calls for one traced request, newest first. Throws if the API call fails. */
  async function callsOfRequest(id: number, traceId: string): Promise<readonly NumberedCall[]> {
    const tracedCalls = await client.inspection.tracedCalls.query({ nodeId: id, traceId })
    return tracedCalls.map((call, index) => ({ ...call, number: index + 1 })).reverse()
  }

  return {
    callsOfRequest,
    nodeId,
    calls,
    count,
    recording,
    watch,
    receive,
    loadRecording,
    receiveRecording: (newRecording: RecordingView) => (recording.value = newRecording),
    /** Starts recording a node's calls. Like the actions below, it throws if the API call fails. */
    record: (id: number) => client.workbench.recordCalls.mutate({ nodeId: id }),
    stopRecording: () => client.workbench.stopRecording.mutate(),
    recordingFile: () => client.workbench.recordingFile.query(),
    replayRecording: () => client.workbench.replayRecording.mutate(),
  }
})
