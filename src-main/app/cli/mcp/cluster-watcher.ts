import { SandboxError } from '#base/errors/sandbox-error'
import { namesCoordinators } from '#database/client/common/coordinator-outage'
import type { NodeNames } from '#database/model/node-names'
import { EvidenceReader } from '#tools/inspection/diagnosis/evidence-reader'
import { explainOutage } from '#tools/inspection/nodes/explain-outage'
import type { LastHour } from '#tools/inspection/timeline/common/last-hour'
import { PollRecorder } from '#tools/inspection/timeline/poll-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'
import type { CommandCluster } from '../connection'

/** The window checks its connection as often. */
const PING_INTERVAL_MS = 5_000
const PING_TIMEOUT_MS = 3_000
/** The longest wait for a read while the coordinators are lost. It leaves time for a ping. */
const OUTAGE_WAIT_MS = 4_000

/**
 * Records the timeline of a command's cluster. It pings the coordinators apart from the reads, so that neither a read that
 * hangs nor a reconnect can hide their loss.
 */
export class ClusterWatcher {
  readonly #cluster: CommandCluster
  readonly #timeline: Timeline
  readonly #polls: PollRecorder
  readonly #evidence: EvidenceReader
  /** The ping and the read in flight. Callers join them, because a read can switch the client to the stores and back. */
  #ping: Promise<boolean> | undefined
  #read: Promise<unknown> | undefined
  #isReconnecting = false

  /** Pings until the signal aborts. */
  constructor(cluster: CommandCluster, signal: AbortSignal) {
    const { reader } = cluster
    this.#cluster = cluster
    this.#timeline = new Timeline(signal)
    this.#polls = new PollRecorder(this.#timeline, reader)
    this.#evidence = new EvidenceReader(reader, this.#polls)
    if (signal.aborted) return
    const timer = reader.clock.setRepeatingTimer(PING_INTERVAL_MS, () => {
      if (!this.#isReconnecting && reader.client.outage === undefined) void this.#joinPing()
    })
    signal.addEventListener('abort', () => timer.cancel(), { once: true })
  }

  get nodeNames(): NodeNames {
    return this.#cluster.reader.nodeNames
  }

  /**
   * Reads the cluster, and returns its last hour. If the coordinators are lost, it does not wait for the whole reconnect.
   * @throws the errors of {@link EvidenceReader.read}
   */
  async lastHour(): Promise<LastHour | undefined> {
    const read = (this.#read ??= this.#checkAndRead().finally(() => (this.#read = undefined)))
    await new Promise((resolve, reject) => {
      const timer = this.#cluster.reader.clock.setRepeatingTimer(OUTAGE_WAIT_MS, () => {
        const { events } = this.#timeline
        if (events.some(({ kind, period }) => kind === 'no-coordinator' && period?.isLasting)) resolve(undefined)
      })
      read.finally(() => timer.cancel()).then(resolve, reject)
    })
    return this.#timeline.lastHour()
  }

  async #checkAndRead(): Promise<void> {
    if (await this.#polls.recordCheck(() => this.#check())) await this.#evidence.read()
  }

  /** Returns whether the coordinators or else the stores answer. */
  async #check(): Promise<boolean> {
    const { outage } = this.#cluster.reader.client
    const awaitsCoordinators = outage !== undefined && namesCoordinators(outage)
    if (!awaitsCoordinators && (await this.#joinPing())) return true
    this.#isReconnecting = true
    try {
      return await this.#cluster.reconnect().then(
        () => this.#joinPing(),
        () => false,
      )
    } finally {
      this.#isReconnecting = false
    }
  }

  #joinPing(): Promise<boolean> {
    return (this.#ping ??= this.#pingAndRecord().finally(() => (this.#ping = undefined)))
  }

  /** Returns whether the coordinators answer. It records their loss at once, and then who is silent. Never rejects. */
  async #pingAndRecord(): Promise<boolean> {
    const { client } = this.#cluster.reader
    const { signal } = this.#timeline
    try {
      await client.inspection.coordinatorMap({ signal, timeoutMs: PING_TIMEOUT_MS })
      return true
    } catch (thrown) {
      this.#polls.recordNoResponse()
      const error = SandboxError.from(thrown)
      const explained = await explainOutage(client, error, client.knownCoordinators, signal).catch(() => error)
      if (explained !== error) this.#polls.recordNoResponse(explained)
      return false
    }
  }
}
