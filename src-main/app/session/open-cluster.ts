import { Emitter } from '#base/emitter'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { text } from '#locales/app/text'
import type { Text } from '#locales/text'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'
import { RegionRowsReader } from '#tools/inspection/regions/region-rows'
import { OwnCalls } from '#tools/inspection/slow-requests/own-calls'
import { EventLister } from '#tools/inspection/timeline/event-lister'
import { LogRecorder } from '#tools/inspection/timeline/log-recorder'
import { PollRecorder } from '#tools/inspection/timeline/poll-recorder'
import { Timeline } from '#tools/inspection/timeline/timeline'
import type { TimelineFile } from '#tools/inspection/timeline/timeline-file'
import { ImportRecovery } from '#tools/operations/import-recovery'
import type { OperatedCluster } from '#tools/operations/operated-cluster'
import { ClusterHeat } from './cluster-heat'
import type { ExternalCluster } from './connections/past-cluster'
import type { RemoteCluster } from './connections/remote-cluster'
import type { LocalNodes } from './local-nodes'
import { OverviewPoller } from './overview-poller'
import { RegionChanges } from './region-changes'
import { TableJobs } from './table-jobs'
import { VectorTables } from './vector-tables'

const MAX_IMPORTS = 16

/** Where an {@link OpenCluster} comes from. It owns these, and closes them. */
export interface ClusterOrigin {
  /** The nodes, if this program runs them. */
  readonly local?: LocalNodes | undefined
  /** The file of their workspace that keeps the timeline. The session closes it before it unlocks the workspace. */
  readonly timelineFile?: TimelineFile | undefined
  /** The connection, file, folders or moment of the Lab, if it does not. */
  readonly external?: ExternalCluster | undefined
}

/**
 * One cluster of any kind, from the moment it serves clients until it closes, with all that the program knows about it. The
 * next cluster is another object, so code that holds this one never meets another cluster with the same ids after an `await`.
 */
export class OpenCluster implements OperatedCluster, ClusterOrigin {
  readonly reader: ClusterReader
  readonly local: LocalNodes | undefined
  readonly external: ExternalCluster | undefined
  readonly monitor: HealthMonitor
  readonly poller: OverviewPoller
  readonly timeline: Timeline
  /** The source of the timeline's events if the cluster is remote. */
  readonly polls: PollRecorder | undefined
  readonly events: EventLister
  readonly heat: ClusterHeat
  /** This program's calls to a DingoDB, whose stores keep no list of slow requests. */
  readonly ownCalls: OwnCalls | undefined
  readonly regionRows: RegionRowsReader
  readonly tableJobs: TableJobs
  readonly regionChanges: RegionChanges
  readonly vectorTables: VectorTables
  /** The states of recent imports, the last used one last. A closed window never ends its import. */
  readonly #imports = new Map<string, ImportRecovery>()
  #jobReader: ClusterReader | undefined
  readonly #closing = new AbortController()
  /** Aborts when the cluster begins to close. */
  readonly signal = this.#closing.signal

  constructor(reader: ClusterReader, { local, external, timelineFile }: ClusterOrigin = {}) {
    const { clock } = reader
    const connection = external?.kind === 'remote' ? external : undefined
    this.reader = reader
    this.local = local
    this.external = external
    this.timeline = new Timeline(this.signal, external?.kind === 'saved' ? external.lastHour : undefined)
    timelineFile?.attach(this.timeline)
    const polls = connection && new PollRecorder(this.timeline, reader)
    this.polls = polls
    this.monitor = new HealthMonitor(
      reader,
      this.signal,
      () => local?.stepping.controller.state.isFrozen === true,
      polls,
    )
    // The outage is recorded here, because the check that noticed it may reconnect at once.
    connection?.onChange(() => connection.connectionError && polls?.recordNoResponse())
    this.events = new EventLister(this.timeline, reader)
    this.heat = new ClusterHeat({ reader, metrics: local?.metrics, events: this.events, growth: polls?.growth })
    this.ownCalls = connection && new OwnCalls(reader.client)
    this.regionRows = new RegionRowsReader(clock)
    this.tableJobs = new TableJobs(clock)
    this.regionChanges = new RegionChanges(reader)
    this.vectorTables = new VectorTables(reader, this.writer)
    const activity = new Emitter<void>()
    this.tableJobs.onJob(() => activity.fire())
    local?.onActivity(() => activity.fire())
    this.poller = new OverviewPoller({
      reader,
      connection,
      connect: async () => (connection && polls?.recordCheck(() => connection.check())) ?? true,
      monitor: this.monitor,
      onActivity: activity.event,
    })
    local?.onFault(() => this.monitor.noteFault())
    local?.record(new LogRecorder(this.timeline))
  }

  get client(): ClusterClient {
    return this.reader.client
  }

  /** The client for the user's own requests. In a local cluster, its clock stops while a request is paused. */
  get writer(): ClusterClient {
    return this.local?.stepping.client ?? this.client
  }

  readonly catalogue: ClusterReader['catalogue'] = (maxAgeMs) => this.reader.catalogue(maxAgeMs)
  readonly invalidateTables = (): void => {
    this.reader.invalidateTables()
    this.#jobReader?.invalidateTables()
  }

  /**
   * Returns the cluster for one request of an export, an import or a filter. In DingoDB, its calls wait for elections.
   * @throws SandboxError CANCELLED
   */
  async forLongJob(signal?: AbortSignal): Promise<OperatedCluster> {
    const { external, reader } = this
    const asUsual = { client: this.writer, catalogue: this.catalogue }
    if (external?.kind !== 'remote' || reader.capabilities.ownNodes) return asUsual
    await external.awaitElection(signal)
    if (external.view.state !== 'connected') return asUsual
    const { version, timeZone } = external
    return (this.#jobReader ??= new ClusterReader({
      kind: 'remote',
      client: external.openJobClient(),
      version,
      timeZone,
    }))
  }

  /** The sentence that says for which election the jobs wait, or undefined if they do not. */
  get waitReason(): Text | undefined {
    return this.client.elections.reason
  }

  /** Returns the state that all batches of one import share. */
  recoveryOf(importId: string): ImportRecovery {
    const recovery = this.#imports.get(importId) ?? new ImportRecovery()
    this.#imports.delete(importId)
    this.#imports.set(importId, recovery)
    for (const old of [...this.#imports.keys()].slice(0, -MAX_IMPORTS)) this.#imports.delete(old)
    return recovery
  }

  /** Returns the nodes, for what only the program that runs them can do. @throws SandboxError CLUSTER_IS_REMOTE */
  requireLocal(): LocalNodes {
    if (this.local !== undefined) return this.local
    const { kind, name = '' } = this.external?.view ?? {}
    if (kind === 'folders') throw new SandboxError('CLUSTER_IS_REMOTE', text('folders.needsCluster'))
    throw new SandboxError(
      'CLUSTER_IS_REMOTE',
      text(kind === 'remote' ? 'sessionErrors.isRemote' : 'sessionErrors.isSaved', { name }),
    )
  }

  /** Returns the connection to a remote cluster. @throws SandboxError CLIENT_READ_ONLY for a past one, else INVALID_ARGUMENT */
  requireConnection(): RemoteCluster {
    const { external } = this
    if (external === undefined) throw new SandboxError('INVALID_ARGUMENT', text('sessionErrors.noRemote'))
    if (external.kind === 'remote') return external
    const [reason, advice] = refusalsByKind[external.kind]
    throw new SandboxError('CLIENT_READ_ONLY', text(reason), { advice: text(advice) })
  }

  /** Ends all work on the cluster, resumes its paused requests, and closes its clients. Call it once. */
  async close(): Promise<void> {
    this.#closing.abort()
    await Promise.all([this.local?.close(), (this.external?.kind === 'remote' ? this.external : this.client).close()])
  }
}

/** Why a past cluster cannot be changed, and what to do instead. */
const refusalsByKind = {
  saved: ['sessionErrors.savedIsReadOnly', 'sessionErrors.adviceFor.NOT_SAVED'],
  folders: ['folders.readOnly', 'folders.needsCluster'],
  lab: ['sessionErrors.noPastChange', 'advice.changeInLab'],
} as const
