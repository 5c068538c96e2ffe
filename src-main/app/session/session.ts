import { Emitter } from '#base/emitter'
import type { Clock, Disk, Random } from '#base/env'
import { assert } from '#base/errors/assert'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { ClusterClient } from '#database/client/cluster-client'
import type { ClusterControl } from '#database/cluster/cluster-control'
import type { ClusterEvent, LoggedEvent } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import type { PrintedLine } from '#database/cluster/engines/user-code'
import type { NodeIsolation } from '#database/cluster/node/containers/node-handle'
import { deleteWorkspace } from '#database/cluster/workspace/delete-workspace'
import { watchWorkspace } from '#database/cluster/workspace/workspace-watch'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { withScreenReads } from '#database/rpc/screen-reads'
import type { CausedEvent } from '#database/tracing/events/event-source'
import { text } from '#locales/app/text'
import { offersFolders } from '#tools/inspection/folder-source'
import type { ExternalCluster } from './connections/connection'
import { alreadyOpenError, notRunningError, sessionViewOf, type OpenCluster } from './open-cluster'
import { resolveWorkspaceDirectory, workspaceName, type RecentWorkspaces } from './recent-workspaces'
import type { RecentWorkspace, SessionView, SessionWarning, TrustedOpenRequest, WriteLoadView } from './session-view'

/** The open cluster of any kind, while it serves clients. */
export interface RunningCluster {
  readonly client: ClusterClient
}

/** A cluster whose nodes this program runs. */
export interface HostedCluster extends RunningCluster {
  readonly host: ClusterControl
  /** Creates channels for another client, which must close them. */
  readonly createChannels: () => RpcChannels
}

/** The dependencies of a session. Tests pass fakes. */
export interface SessionParts {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  /** The isolation of the nodes. By default, ClusterHost chooses. */
  readonly isolation?: NodeIsolation | undefined
  readonly recents: RecentWorkspaces
  openHost(options: Omit<ClusterOptions, 'env' | 'entries'>): Promise<ClusterHost>
  readonly createChannels: () => RpcChannels
  /** Creates the example table in the background. Called once for a new cluster, when it is running. */
  readonly createExampleTable: () => void
  /** A promise that delays the start of the nodes until more urgent work is done. */
  readonly startsAfter?: Promise<void> | undefined
  /** The folder for new workspaces, as an absolute path in the system's notation. */
  readonly workspacesDirectory: string
  /** The session of the lessons' temporary clusters. While it has a cluster, this session shows that cluster. */
  readonly lessonSession?: Session
}

const MAX_WARNINGS = 100
const MAX_PRINTED_LINES = 200
/** The time for which printed lines are collected, because an engine can print thousands in a second. */
const PRINT_DELAY_MS = 250

/** Opens and closes the program's one cluster, which is local, remote or saved. Late events of a closed cluster are ignored. */
export class Session {
  readonly #parts: SessionParts
  readonly #changes = new Emitter<void>()
  readonly #clusterEvents = new Emitter<CausedEvent<LoggedEvent>>()
  /** Fires for every event of the open cluster, until it closes. */
  readonly onClusterEvent = this.#clusterEvents.event
  #openCluster: OpenCluster | undefined
  /** The cluster that is shown in place of the open one, which keeps running. */
  #overlay: OpenCluster | undefined
  /** The error that ended the last cluster. There is none if the user closed it. */
  #lastError: SerializedSandboxError | undefined
  #failedDirectory: string | undefined
  /** Warnings from before a cluster was opened. They are shown with the next one. */
  #earlyWarnings: readonly SessionWarning[] = []
  #view: SessionView

  constructor(parts: SessionParts) {
    this.#parts = parts
    this.#view = sessionViewOf(this.#openCluster, this.#lastError)
    parts.lessonSession?.onChange(() => this.#publishView())
  }

  /** The hosts of the local clusters that serve clients, whether they are shown or not. */
  get runningHosts(): readonly ClusterControl[] {
    return [this.#openCluster, this.#lessonCluster].flatMap((cluster) =>
      cluster?.phase === 'running' ? (cluster.host ?? []) : [],
    )
  }

  get view(): SessionView {
    return this.#view
  }

  /** Describes the user's own cluster, even while {@link view} describes that of the Lab or of a lesson. */
  get ownView(): SessionView {
    return sessionViewOf(this.#openCluster, this.#lastError)
  }

  /** Calls back after every change of {@link view}. Returns a function that unsubscribes. */
  onChange(listener: (view: SessionView) => void): () => void {
    // Pass the current view: if a listener changes the session, later listeners must not get the older view last.
    return this.#changes.event(() => listener(this.#view))
  }

  /**
   * Returns the cluster that is shown, of any kind.
   * @throws SandboxError CLUSTER_NOT_RUNNING while no cluster serves clients.
   */
  running(): RunningCluster {
    const cluster = this.#shownCluster
    const client = cluster?.remote?.client ?? cluster?.client
    if (cluster?.phase === 'running' && client !== undefined) return { client }
    throw notRunningError(cluster)
  }

  /**
   * Returns the open cluster with its host, for actions that only the program that runs the nodes can take.
   * @throws SandboxError CLUSTER_NOT_RUNNING, CLUSTER_IS_REMOTE
   */
  hosted(): HostedCluster {
    const { client } = this.running()
    const { host, remote } = this.#shownCluster ?? {}
    if (host !== undefined)
      return { host, client, createChannels: () => host.identity.guard(this.#parts.createChannels()) }
    if (remote?.view.folders) throw new SandboxError('CLUSTER_IS_REMOTE', text('folders.needsCluster'))
    const textId = remote?.view.savedAtMs === undefined ? 'sessionErrors.isRemote' : 'sessionErrors.isSaved'
    throw new SandboxError('CLUSTER_IS_REMOTE', text(textId, { name: remote?.view.name ?? '' }))
  }

  /**
   * Returns the remote, saved or simulated cluster that is shown.
   * @throws SandboxError CLUSTER_NOT_RUNNING if there is none.
   */
  remote(): ExternalCluster {
    const remote = this.#shownCluster?.remote
    if (remote !== undefined) return remote
    throw new SandboxError('CLUSTER_NOT_RUNNING', text('sessionErrors.noRemote'))
  }

  /**
   * Opens a workspace and starts its cluster. Resolves when the folder is locked and the nodes are starting.
   * {@link view} reports the rest, including failures.
   * @throws SandboxError CLUSTER_ALREADY_OPEN while another is open; the errors of ClusterHost.open
   */
  async open(request: TrustedOpenRequest): Promise<void> {
    if (this.#overlay !== undefined) await this.closeOverlay()
    if (this.#openCluster === undefined && this.#lessonCluster !== undefined) await this.closeLesson()
    const existingCluster = this.#openCluster
    if (existingCluster !== undefined) throw alreadyOpenError(existingCluster)
    const { promise: opened, resolve: markOpened } = deferred()
    const cluster: OpenCluster = { phase: 'starting', warnings: this.#earlyWarnings, opened }
    this.#openCluster = cluster
    this.#earlyWarnings = []
    this.#lastError = undefined
    this.#publishView()
    try {
      const host = await this.#openHost(cluster, request)
      host.subscribe((event) => {
        this.#onEvent(cluster, event)
      })
      host.log.onEvent((event) => {
        if (cluster.ending === undefined) this.#clusterEvents.fire(event)
      })
      this.#followUserCode(cluster, host)
      // `#startNodes` reports failures through the view.
      cluster.started = this.#startNodes(cluster, host)
    } catch (thrown) {
      // If the cluster is already closing, `close` ends it.
      if (cluster.ending === undefined) this.#markClosed(SandboxError.from(thrown))
      throw thrown
    } finally {
      markOpened()
    }
    await this.#addToRecents(cluster)
  }

  /**
   * Closes the open cluster and shows `remote`, a connected or saved cluster, which the session then owns.
   * @throws SandboxError CLUSTER_ALREADY_OPEN if another cluster was opened meanwhile; errors of closing the open one
   */
  async show(remote: ExternalCluster): Promise<void> {
    try {
      await this.close()
      if (this.#openCluster !== undefined) throw alreadyOpenError(this.#openCluster)
    } catch (thrown) {
      await remote.close()
      throw thrown
    }
    this.#openCluster = { phase: 'running', remote, warnings: this.#earlyWarnings, opened: Promise.resolve() }
    this.#earlyWarnings = []
    this.#lastError = undefined
    remote.onChange(() => {
      if (this.#openCluster?.remote === remote) this.#publishView()
    })
    this.#publishView()
  }

  /** Shows `remote` until {@link closeOverlay} closes it. The open cluster keeps running meanwhile. */
  async showOverlay(remote: ExternalCluster): Promise<void> {
    const previousOverlay = this.#overlay
    this.#overlay = { phase: 'running', remote, warnings: [], opened: Promise.resolve() }
    this.#publishView()
    await previousOverlay?.remote?.close()
  }

  /** Shows the open cluster again. */
  async closeOverlay(): Promise<void> {
    const overlay = this.#overlay
    if (overlay === undefined) return
    this.#overlay = undefined
    this.#publishView()
    await overlay.remote?.close()
  }

  /**
   * Starts a temporary cluster, and shows it until {@link closeLesson}. The open cluster keeps running meanwhile.
   * @throws SandboxError CLUSTER_NOT_RUNNING while the open cluster starts or closes; the errors of starting a cluster
   */
  async openLesson(stores: number): Promise<void> {
    const { lessonSession } = this.#parts
    assert(lessonSession !== undefined, 'this session can show lessons')
    await this.closeOverlay()
    if ((this.#openCluster?.phase ?? 'running') !== 'running') throw notRunningError(this.#openCluster)
    const topology = { coordinators: 1, stores }
    // Free ports keep the user's clients away, even while a node of the user's cluster is down.
    await lessonSession.open({ where: { kind: 'ephemeral' }, topology, engine: undefined, basePort: 0 })
    await this.#lessonCluster?.started
    await this.closeOverlay()
    const { phase, error } = lessonSession.view
    if (error !== undefined) throw SandboxError.deserialize(error)
    if (phase !== 'running') throw new SandboxError('CANCELLED', text('sessionErrors.closedBeforeOpen'))
  }

  /** Stops and deletes the lesson's cluster, if there is one, and shows the open cluster again. */
  async closeLesson(): Promise<void> {
    await this.#parts.lessonSession?.close()
  }

  /** Stops the cluster gracefully, even while it is starting, and a lesson's cluster too. May be called twice. */
  async close(): Promise<void> {
    // Start closing synchronously if possible, so that other callers see the phase `closing`.
    if (this.#overlay !== undefined) await this.closeOverlay()
    const closings = [this.#closeOpenCluster(), this.closeLesson()]
    await Promise.allSettled(closings)
    await Promise.all(closings)
  }

  #closeOpenCluster(): Promise<void> {
    const cluster = this.#openCluster
    if (cluster !== undefined) return this.#closeOnce(cluster, undefined)
    if (this.#lastError !== undefined) {
      // Closing again dismisses the error of the last cluster.
      this.#lastError = undefined
      this.#publishView()
    }
    return Promise.resolve()
  }

  /** Returns the recently opened workspaces, newest first. */
  recent(): Promise<readonly RecentWorkspace[]> {
    return this.#parts.recents.list(this.#openCluster?.workspace?.directory)
  }

  /** Whether an absolute path leads to the folder of the open cluster. */
  async hasOpen(directory: string): Promise<boolean> {
    const openDirectory = this.#openCluster?.workspace?.directory
    return openDirectory !== undefined && this.#parts.recents.isSameFolder(openDirectory, directory)
  }

  /** Closes the cluster if it is open, and deletes it from disk. @throws the errors of deleteWorkspace */
  async remove(directory: string): Promise<void> {
    if (await this.hasOpen(directory)) await this.close()
    await deleteWorkspace(this.#parts.disk, directory)
    await this.forget(directory)
  }

  /** Removes a workspace from the list, but keeps its folder. */
  forget(directory: string): Promise<void> {
    return this.#parts.recents.forget(directory)
  }

  /** Adds a warning to the open cluster, or keeps it for the next cluster if none is open. */
  warn(error: SandboxError): void {
    const warning = error.serialize()
    if (this.#openCluster !== undefined) this.#addWarning(this.#openCluster, undefined, warning)
    else this.#earlyWarnings = this.#withWarning(this.#earlyWarnings, undefined, warning)
  }

  /** Publishes the state of the write load, or undefined when the load has ended. */
  showWriteLoad(load: WriteLoadView | undefined): void {
    const cluster = this.#lessonCluster ?? this.#openCluster
    if (cluster === undefined) return
    cluster.writeLoad = load
    this.#publishView()
  }

  /**
   * Opens the workspace and its host, and records them in `cluster`.
   * @throws the errors of ClusterHost.open, or CANCELLED if the cluster is closed meanwhile.
   */
  async #openHost(cluster: OpenCluster, request: TrustedOpenRequest): Promise<ClusterHost> {
    const { where, keepVersionsMs, exampleTable = false, ...options } = request
    const directory = await resolveWorkspaceDirectory(this.#parts.disk, this.#parts.workspacesDirectory, where)
    cluster.workspace = { directory, name: directory === undefined ? undefined : workspaceName(directory) }
    this.#publishView()
    this.#throwIfClosing(cluster)
    const settings = keepVersionsMs === undefined ? {} : { keepVersionsMs }
    const host = await this.#parts.openHost({
      directory,
      ...options,
      settings,
      schedulers: 'on',
      isolation: request.isolation ?? this.#parts.isolation,
    })
    // From here on, `#closeOnce` also closes the host.
    cluster.host = host
    cluster.needsExampleTable = exampleTable && host.isNew
    this.#throwIfClosing(cluster)
    if (directory !== undefined) cluster.stopWatching = this.#watchWorkspace(cluster, directory)
    this.#publishView()
    return host
  }

  #followUserCode(cluster: OpenCluster, { userCode }: ClusterHost): void {
    let lines: PrintedLine[] | undefined
    userCode.onEdit(() => this.#publishView())
    userCode.onOutput((line) => {
      if (lines === undefined) {
        this.#parts.clock.setTimer(PRINT_DELAY_MS, () => {
          cluster.engineOutput = [...(cluster.engineOutput ?? []), ...(lines ?? [])].slice(-MAX_PRINTED_LINES)
          lines = undefined
          this.#publishView()
        })
      }
      ;(lines ??= []).push(line)
    })
  }

  #watchWorkspace(cluster: OpenCluster, directory: string): () => void {
    return watchWorkspace(this.#parts, directory, (error) => {
      // An error from closing is ignored, because the view shows the original one.
      this.#closeOnce(cluster, error).catch(() => undefined)
    })
  }

  /** Starts the nodes of a cluster that was just opened. Never rejects. */
  async #startNodes(cluster: OpenCluster, host: ClusterHost): Promise<void> {
    try {
      await this.#parts.startsAfter
      if (cluster.ending !== undefined) return
      const { readyMs } = await host.start()
      if (cluster.ending !== undefined) return
      const { clock, random, createChannels } = this.#parts
      const { coordinators } = host.addresses()
      cluster.client = new ClusterClient({
        clock,
        random,
        channels: withScreenReads(createChannels()),
        coordinators,
        identity: host.identity,
      })
      cluster.readyMs = readyMs
      cluster.phase = 'running'
      this.#publishView()
      // The example table comes after the start, so that the window is ready sooner.
      if (cluster.needsExampleTable === true) this.#parts.createExampleTable()
    } catch (thrown) {
      if (cluster.ending !== undefined) return
      // An error from closing is ignored, because the view shows the original one.
      await this.#closeOnce(cluster, SandboxError.from(thrown)).catch(() => undefined)
    }
  }

  /** Closes a cluster, only once. `error` is the reason, or undefined if the user closes it. */
  #closeOnce(cluster: OpenCluster, error: SandboxError | undefined): Promise<void> {
    if (cluster.ending === undefined) {
      cluster.phase = 'closing'
      cluster.stopWatching?.()
      cluster.ending = this.#releaseResources(cluster, error)
      this.#lastError = error?.serialize()
      this.#publishView()
    }
    return cluster.ending
  }

  async #releaseResources(cluster: OpenCluster, error: SandboxError | undefined): Promise<void> {
    let failure = error
    try {
      await cluster.opened
      try {
        await cluster.client?.close()
      } finally {
        await cluster.host?.close()
        await cluster.remote?.close()
      }
    } catch (thrown) {
      failure ??= SandboxError.from(thrown)
      throw thrown
    } finally {
      this.#markClosed(failure)
    }
  }

  #markClosed(error: SandboxError | undefined): void {
    this.#failedDirectory = error && offersFolders(error) ? this.#openCluster?.workspace?.directory : undefined
    this.#openCluster = undefined
    this.#lastError = error?.serialize()
    this.#publishView()
  }

  #throwIfClosing(cluster: OpenCluster): void {
    if (cluster.ending !== undefined) {
      throw new SandboxError('CANCELLED', text('sessionErrors.closedBeforeOpen'))
    }
  }

  /** Adds the cluster to the recent ones. A failure is only a warning. */
  async #addToRecents({ workspace, host }: OpenCluster): Promise<void> {
    if (workspace?.directory === undefined || host === undefined) return
    try {
      await this.#parts.recents.remember(workspace.directory)
    } catch (thrown) {
      this.warn(SandboxError.from(thrown))
    }
  }

  #onEvent(cluster: OpenCluster, event: ClusterEvent): void {
    switch (event.kind) {
      case 'progress':
        cluster.progress = event.progress
        break
      case 'warning':
        this.#addWarning(cluster, event.nodeId, event.warning)
        return
      case 'node':
      case 'removed':
      case 'links':
      case 'disks':
    }
    this.#publishView()
  }

  #addWarning(cluster: OpenCluster, nodeId: number | undefined, warning: SerializedSandboxError): void {
    cluster.warnings = this.#withWarning(cluster.warnings, nodeId, warning)
    this.#publishView()
  }

  #withWarning(
    warnings: readonly SessionWarning[],
    nodeId: number | undefined,
    warning: SerializedSandboxError,
  ): readonly SessionWarning[] {
    return [...warnings.slice(1 - MAX_WARNINGS), { atMs: this.#parts.clock.wallTimeMs(), nodeId, warning }]
  }

  get #lessonCluster(): OpenCluster | undefined {
    const { lessonSession } = this.#parts
    return lessonSession && lessonSession.#openCluster
  }

  get #shownCluster(): OpenCluster | undefined {
    return this.#overlay ?? this.#lessonCluster ?? this.#openCluster
  }

  #publishView(): void {
    const isLesson = this.#lessonCluster !== undefined
    const hiddenWorkspace = this.#overlay && this.#openCluster?.workspace
    const failedDirectory = this.#lastError && this.#failedDirectory
    this.#view = {
      ...sessionViewOf(this.#shownCluster, this.#overlay ? undefined : this.#lastError),
      ...(isLesson && { isLesson }),
      ...(hiddenWorkspace && { hiddenWorkspace }),
      ...(failedDirectory !== undefined && { failedDirectory }),
    }
    this.#changes.fire()
  }
}

function deferred(): { readonly promise: Promise<void>; readonly resolve: () => void } {
  let settle: () => void = () => undefined
  const promise = new Promise<void>((resolvePromise) => (settle = resolvePromise))
  return { promise, resolve: settle }
}
