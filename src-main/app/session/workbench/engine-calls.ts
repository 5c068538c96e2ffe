import { noBytes } from '#base/bytes/bytes'
import { Emitter } from '#base/emitter'
import { SerialQueue } from '#base/queues'
import type { ClusterControl } from '#database/cluster/cluster-control'
import type { ByteStream } from '#database/rpc/byte-stream'
import type { ClusterReader } from '#tools/inspection/cluster-reader'
import { engineCallView, decodeEngineCalls, type EngineCallView } from '#tools/inspection/engines/engine-call'
import { NO_TABLES } from '#tools/inspection/keys/key-view'
import { NodeWatch } from '../node-watch'

/** The maximum number of calls in one batch. More would pass too fast for a user to read. */
const MAX_CALLS_PER_BATCH = 200

/** A batch of the latest calls to a node's raw engine. */
export interface EngineCallBatch {
  readonly nodeId: number
  /** The calls, oldest first. A large batch includes only the last ones. */
  readonly calls: readonly EngineCallView[]
  /** The number of the last call, counted from 1 since the program began to watch the node. */
  readonly last: number
}

/** How long a stream outlives its last subscriber. Pages reconnect regularly, and must miss nothing meanwhile. */
const LINGER_MS = 10_000
const RETRY_MS = 1_000

export interface EngineCallsOptions {
  readonly reader: Pick<ClusterReader, 'clock' | 'catalogue'>
  readonly host: Pick<ClusterControl, 'nodes' | 'subscribe'>
  /** Opens a stream to InspectionService.WatchEngineCalls of the node with this address. */
  readonly openStream: (address: string) => Promise<ByteStream>
}

/** Reports the calls that nodes make to their raw engines. It watches a node only while a page subscribes to it. */
export class EngineCalls {
  readonly #batches = new Emitter<EngineCallBatch>()
  readonly onCalls = this.#batches.event
  readonly #options: EngineCallsOptions
  /** The number of pages that watch each node. */
  readonly #subscriberCounts = new Map<number, number>()
  readonly #watches = new Map<number, NodeWatch>()
  readonly #frameQueue = new SerialQueue()
  readonly #callCountsByNode = new Map<number, number>()
  #isClosed = false

  constructor(options: EngineCallsOptions) {
    this.#options = options
    options.host.subscribe(() => this.#reconcile())
  }

  /** Ends all streams. */
  close(): void {
    this.#isClosed = true
    this.#reconcile()
  }

  /** Watches a node for one page. Returns a function that unsubscribes, which must be called only once. */
  subscribe(nodeId: number): () => void {
    const count = (delta: 1 | -1) => {
      this.#subscriberCounts.set(nodeId, (this.#subscriberCounts.get(nodeId) ?? 0) + delta)
      if (this.#subscriberCounts.get(nodeId) === 0) this.#subscriberCounts.delete(nodeId)
      this.#reconcile()
    }
    count(1)
    return () => void this.#options.reader.clock.setTimer(LINGER_MS, () => count(-1))
  }

  /** Opens and closes streams, so that there is one from each running node that a page watches. */
  #reconcile(): void {
    const { host, openStream, reader } = this.#options
    const wantedNodes = host
      .nodes()
      .filter(({ nodeId, state }) => !this.#isClosed && state === 'running' && this.#subscriberCounts.has(nodeId))
    for (const [nodeId, watch] of this.#watches) {
      if (wantedNodes.some((node) => node.nodeId === nodeId)) continue
      this.#watches.delete(nodeId)
      watch.close()
    }
    for (const { nodeId, serverAddress } of wantedNodes.filter((node) => !this.#watches.has(node.nodeId))) {
      const watch = new NodeWatch(openStream(serverAddress), noBytes, {
        frame: (bytes) => void this.#frameQueue.run(() => this.#reportFrame(nodeId, bytes)),
        ended: () => {
          if (this.#watches.get(nodeId) !== watch) return
          this.#watches.delete(nodeId)
          reader.clock.setTimer(RETRY_MS, () => this.#reconcile())
        },
      })
      this.#watches.set(nodeId, watch)
    }
  }

  async #reportFrame(nodeId: number, bytes: Uint8Array): Promise<void> {
    const { calls, missed } = decodeEngineCalls(bytes)
    if (calls.length === 0) return
    const names = await this.#options.reader.catalogue().catch(() => NO_TABLES)
    const last = (this.#callCountsByNode.get(nodeId) ?? 0) + calls.length + missed
    this.#callCountsByNode.set(nodeId, last)
    this.#batches.fire({
      nodeId,
      calls: calls.slice(-MAX_CALLS_PER_BATCH).map((call) => engineCallView(call, names)),
      last,
    })
  }
}
