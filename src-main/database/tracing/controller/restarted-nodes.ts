import type { StageEvent } from '../stage-event'
import { RESUMED_TRACE_ID } from '../trace-probe'
import type { TraceStore } from './trace-store'

/** Lets a trace continue on a node that has restarted, and so has forgotten its trace ids and the numbers of its stages. */
export class RestartedNodes {
  readonly #store: TraceStore
  /** The highest sequence number of each node's stages so far. */
  readonly #highestSequences = new Map<number, number>()
  /** The highest sequence number of each node before its last start. */
  readonly #sequenceOffsets = new Map<number, number>()

  constructor(store: TraceStore) {
    this.#store = store
  }

  /** Records that a node has ended. Its next run numbers its stages from the beginning. */
  recordEnd(nodeId: number): void {
    this.#sequenceOffsets.set(nodeId, this.#highestSequences.get(nodeId) ?? 0)
  }

  /** Renumbers a stage to follow the node's earlier runs, and restores the trace id of a resumed command. */
  renumber(event: StageEvent): StageEvent {
    const { nodeId } = event
    const sequence = event.sequence + (this.#sequenceOffsets.get(nodeId) ?? 0)
    this.#highestSequences.set(nodeId, Math.max(sequence, this.#highestSequences.get(nodeId) ?? 0))
    const traceId = event.traceId === RESUMED_TRACE_ID ? this.#traceIdOf(event) : event.traceId
    return { ...event, sequence, traceId }
  }

  /** Finds the newest trace that has sent this command to the store, or in which the store has begun it. */
  #traceIdOf({ nodeId, regionId, operation }: StageEvent): string | undefined {
    const command = operation === 'CreateRegion' ? 'CMD_CREATE' : 'CMD_DELETE'
    const belongsToCommand = (stage: StageEvent) => {
      if (stage.stage !== 'coordinator.pushRegionCmd') {
        return stage.nodeId === nodeId && stage.regionId === regionId && stage.operation === operation
      }
      const { parameters } = stage.cause
      return stage.peerId === nodeId && parameters['regionId'] === regionId && parameters['command'] === command
    }
    return this.#store.traces.find(({ stages }) => [...stages.values()].some(belongsToCommand))?.traceId
  }
}
