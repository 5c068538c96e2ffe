import type { Env } from '#base/env'
import type { FreezableClock } from '#base/env/time/freezable-clock'
import { nodeNameOf } from '#database/model/node-number'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { EventSource } from '#database/tracing/events/event-source'
import { TraceAgent } from '#database/tracing/trace-agent'
import { reportLeaderChanges } from './leader-changes'
import type { NodeConfig } from './node-config'
import type { NodeCommand, NodeEvent, NodeReport } from './node-events'
import { ReplicaReporter } from './replica-reporter'
import { RowReporter } from './row-reporter'
import { TracingLock } from './step/tracing-lock'

/** The one way in which a node reports: its stages, pauses, replicas and leaders all become events of one source. */
export class NodeProbe {
  readonly events: EventSource<NodeEvent>
  /** Traces the node's requests, and pauses them. */
  readonly agent: TraceAgent
  /** Takes the commands of the host and of remote clients. */
  readonly lock: TracingLock
  readonly rows = new RowReporter((report) => this.events.report(report))
  readonly #clock: Env['clock']
  readonly #replicas: ReplicaReporter
  #isStopping = false

  /** `env` has a clock that keeps running while `nodeClock` is stopped for a pause. */
  constructor(
    { clock, random }: Env,
    nodeClock: FreezableClock,
    config: NodeConfig,
    reportToHost: (report: NodeReport) => void,
  ) {
    const { nodeId, name: nodeName, settings } = config
    const { incarnation = Math.floor(clock.wallTimeMs()), causes = [], regionIds = [], rows = [] } = config.events ?? {}
    const [key = 0] = causes
    this.#clock = clock
    this.events = new EventSource({
      nodeId,
      incarnation,
      key,
      clock,
      send: (events) => this.lock.report({ kind: 'events', key, events }),
    })
    this.agent = new TraceAgent({
      nodeId,
      nodeName,
      nameOf: nodeNameOf,
      clock,
      random,
      nodeClock,
      events: this.events,
      onPauses: (hasPauses) => this.lock.report({ kind: 'paused', hasPauses }),
    })
    this.lock = new TracingLock({ agent: this.agent, execute: (command) => this.#execute(command), reportToHost })
    this.#replicas = new ReplicaReporter(settings.raft.tickMs, (report) => this.events.report(report))
    this.#execute({ kind: 'watch', regionIds, rows })
    this.#execute({ kind: 'mark', causes })
  }

  /** Whether a user follows the node's work, so that all its messages must carry their causes. */
  readonly isWatched = (): boolean => this.#replicas.isWatching || this.agent.isOn || this.agent.isStepping

  /** Reports the events of the node's Raft groups. Call it before the first one opens. */
  follow(manager: RaftNodeManager, reportsAllReplicas = false): void {
    this.#replicas.follow(manager, reportsAllReplicas)
    manager.onEvent(({ regionId, event: { kind } }) => {
      if (kind === 'snapshot-installed' || kind === 'role-changed') this.rows.noteWrite(regionId)
    })
    reportLeaderChanges(manager, this.#clock, (changes) => this.events.reportNow({ kind: 'leaders', changes }))
  }

  /** Resumes all paused requests, and lets no command pause them again. */
  stopPausing(): void {
    this.#isStopping = true
    this.agent.detach()
  }

  #execute(command: NodeCommand): void {
    if (command.kind === 'watch') {
      this.#replicas.watch(command.regionIds)
      this.rows.watch(command.rows)
    } else if (command.kind === 'mark') {
      // Commands come only from the node's owner, so they need no key.
      this.events.observe([this.events.key, ...command.causes.slice(1)])
      this.events.reportNow({ kind: 'mark' })
    } else if (!this.#isStopping) this.agent.receive(command)
  }
}
