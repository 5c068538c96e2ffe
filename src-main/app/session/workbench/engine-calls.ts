import { noBytes } from '#base/bytes/bytes'
import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import { SerialQueue } from '#base/queues'
import type { ByteStream } from '#database/rpc/byte-stream'
import { engineCallView, decodeEngineCalls, type EngineCallView } from '#tools/inspection/engines/engine-call'
import { NO_TABLES, type TableNames } from '#tools/inspection/keys/key-view'
import { NodeWatch } from '../node-watch'
import type { Session } from '../session'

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

export interface EngineCallsParts {
  readonly clock: Clock
  readonly session: Pick<Session, 'view' | 'onChange'>
  /** Opens a stream to InspectionService.WatchEngineCalls of the node with this address. */
  readonly openStream: (address: string) => Promise<ByteStream>
  readonly tableNames: () => Promise<TableNames>
}

/** Reports the calls that nodes make to their raw engines. It watches a node only while a page subscribes to it. */
export class EngineCalls {
  readonly #batches = new Emitter<EngineCallBatch>()
  readonly onCalls = this.#batches.event
  readonly #parts: EngineCallsParts
  /** The number of pages that watch each node. */
  readonly #subscriberCounts = new Map<number, number>()
  readonly #watches = new Map<number, NodeWatch>()
  readonly #frameQueue = new SerialQueue()
  readonly #callCountsByNode = new Map<number, number>()

  constructor(parts: EngineCallsParts) {
    this.#parts = parts
    parts.session.onChange(() => this.#reconcile())
  }

  /** Watches a node for one page. Returns a function that unsubscribes, which must be called only once. */
  subscribe(nodeId: number): () => void {
    const count = (delta: 1 | -1) => {
      this.#subscriberCounts.set(nodeId, (this.#subscriberCounts.get(nodeId) ?? 0) + delta)
      if (this.#subscriberCounts.get(nodeId) === 0) this.#subscriberCounts.delete(nodeId)
      this.#reconcile()
    }
    count(1)
    return () => void this.#parts.clock.setTimer(LINGER_MS, () => count(-1))
  }

  /** Opens and closes streams, so that there is one from each running node that a page watches. */
  #reconcile(): void {
    const { session, openStream, clock } = this.#parts
    const { phase, nodes } = session.view
    const wantedNodes = nodes.filter(
      ({ nodeId, state }) => phase === 'running' && state === 'running' && this.#subscriberCounts.has(nodeId),
    )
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
          clock.setTimer(RETRY_MS, () => this.#reconcile())
        },
      })
      this.#watches.set(nodeId, watch)
    }
  }

  async #reportFrame(nodeId: number, bytes: Uint8Array): Promise<void> {
    const { calls, missed } = decodeEngineCalls(bytes)
    if (calls.length === 0) return
    const names = await this.#parts.tableNames().catch(() => NO_TABLES)
    const last = (this.#callCountsByNode.get(nodeId) ?? 0) + calls.length + missed
    this.#callCountsByNode.set(nodeId, last)
    this.#batches.fire({
      nodeId,
      calls: calls.slice(-MAX_CALLS_PER_BATCH).map((call) => engineCallView(call, names)),
      last,
    })
  }
}
