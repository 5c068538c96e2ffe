import { Emitter } from '#base/emitter'
import type { Clock, Random } from '#base/env'
import { ClusterClient } from '#database/client/cluster-client'
import type { ClusterControl } from '#database/cluster/cluster-control'
import type { LoggedEvent } from '#database/cluster/cluster-events'
import type { ProcessMetrics } from '#database/cluster/process-metrics'
import type { ByteStream } from '#database/rpc/byte-stream'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { withScreenReads } from '#database/rpc/screen-reads'
import type { CausedEvent } from '#database/tracing/events/event-source'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { keyViewOf } from '#tools/inspection/keys/key-view'
import type { LogRecorder } from '#tools/inspection/timeline/log-recorder'
import { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { steppedRegionIds } from '#tools/stepping/stepped-regions'
import { LiveLog } from './live-log'
import { MetricsRecorder } from './metrics-recorder'
import { EngineCalls } from './workbench/engine-calls'
import { WriteLoad } from './write-load'

/** What the nodes of every local cluster need from the machine. */
export interface LocalNodesOptions {
  readonly clock: Clock
  readonly random: Random
  /** Creates the channels for one client, which closes them. */
  readonly createChannels: () => RpcChannels
  /** Opens a stream to InspectionService.WatchEngineCalls of the node with this address. */
  readonly openEngineCalls: (address: string) => Promise<ByteStream>
  readonly hostMetrics: () => ProcessMetrics
}

/** What only a cluster that this program runs has: control of its nodes, the debugger, Live's log, metrics and a load. */
export class LocalNodes {
  readonly host: ClusterControl
  readonly reader: ClusterReader
  readonly stepping: ClusterStepping
  readonly liveLog: LiveLog
  readonly metrics: MetricsRecorder
  readonly writeLoad: WriteLoad
  readonly engineCalls: EngineCalls
  readonly #activity = new Emitter<void>()
  /** Fires when a node, a link, a disk or a leader has changed, and while a load runs. */
  readonly onActivity = this.#activity.event
  readonly #faults = new Emitter<void>()
  /** Fires when a node, a link or a disk has changed. */
  readonly onFault = this.#faults.event
  readonly #startEvents: ReadonlyArray<CausedEvent<LoggedEvent>>
  readonly #unsubscribers: Array<() => void>
  #isShown = false

  /**
   * Attaches to a host whose nodes have started.
   * @param startEvents what the host has logged so far
   */
  constructor(options: LocalNodesOptions, host: ClusterControl, startEvents: ReadonlyArray<CausedEvent<LoggedEvent>>) {
    const { clock, random, createChannels, hostMetrics } = options
    const { coordinators } = host.addresses()
    const { identity } = host
    const channels = withScreenReads(createChannels())
    const client = new ClusterClient({ clock, random, channels, coordinators, identity })
    const reader = new ClusterReader({ kind: 'local', client, steppedRegionIds: () => steppedRegionIds(controller) })
    this.host = host
    this.reader = reader
    this.#startEvents = startEvents
    this.stepping = new ClusterStepping({
      clock,
      random: random.fork('stepping'),
      nodes: host,
      coordinators,
      createChannels: () => identity.guard(createChannels()),
      describeKey: (key) => keyViewOf(key, reader.lastNames).text,
    })
    const { controller } = this.stepping
    const logId = random.uint32().toString(36)
    this.liveLog = new LiveLog({ clock, logId, host, controller, tables: reader.lastNames })
    this.metrics = new MetricsRecorder({ clock, client, host, hostMetrics })
    this.writeLoad = new WriteLoad({ reader, stepping: this.stepping, metrics: this.metrics })
    this.engineCalls = new EngineCalls({ reader, host, openStream: options.openEngineCalls })
    this.#unsubscribers = [
      host.subscribe(() => this.#activity.fire()),
      this.writeLoad.onChange(() => this.#activity.fire()),
      controller.onState(({ pauses }) => !this.#isShown && pauses.length > 0 && this.#resumeRequests()),
    ]
  }

  /** Passes each event of the nodes, from their start on, to the timeline and then to Live's log. */
  record(recorder: LogRecorder): void {
    const record = (event: CausedEvent<LoggedEvent>) => {
      this.liveLog.record(event, recorder.record(event))
      if (event.body.kind === 'leaders') this.#activity.fire()
      if (['node', 'links', 'disks'].includes(event.body.kind)) this.#faults.fire()
    }
    for (const event of this.#startEvents) record(event)
    this.#unsubscribers.push(this.host.log.onEvent(record))
  }

  /**
   * Marks the cluster as the one on the screens, until the returned function is called. A hidden cluster keeps its breakpoints,
   * but its requests do not wait for a user who cannot see them.
   */
  show(): () => void {
    this.#isShown = true
    return () => {
      this.#isShown = false
      this.#resumeRequests()
    }
  }

  /** Detaches from the nodes. It resumes the paused requests, which would keep the nodes from stopping. */
  close(): Promise<void> {
    for (const unsubscribe of this.#unsubscribers) unsubscribe()
    this.writeLoad.close()
    this.metrics.close()
    this.engineCalls.close()
    return this.stepping.close()
  }

  #resumeRequests(): void {
    // If this fails, the controller resumes everything a few seconds after its last debugger has left.
    this.stepping.controller.continueAll().catch(() => undefined)
  }
}
