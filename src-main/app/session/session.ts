import { Emitter } from '#base/emitter'
import type { Disk } from '#base/env'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import type { ClusterEvent, ClusterNodeInfo, LoggedEvent } from '#database/cluster/cluster-events'
import type { ClusterHost } from '#database/cluster/cluster-host'
import type { ClusterOptions } from '#database/cluster/cluster-options'
import { timelinePathOf } from '#database/cluster/cluster-record'
import type { PrintedLine } from '#database/cluster/engines/user-code'
import type { NodeIsolation } from '#database/cluster/node/containers/node-handle'
import { deleteWorkspace } from '#database/cluster/workspace/delete-workspace'
import { watchWorkspace } from '#database/cluster/workspace/workspace-watch'
import type { CausedEvent } from '#database/tracing/events/event-source'
import { text } from '#locales/app/text'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { offersFolders } from '#tools/inspection/folder-source'
import { TimelineFile } from '#tools/inspection/timeline/timeline-file'
import type { ExternalCluster, PastCluster } from './connections/past-cluster'
import { LocalNodes, type LocalNodesOptions } from './local-nodes'
import { OpenCluster } from './open-cluster'
import { resolveWorkspaceDirectory, workspaceName, type RecentWorkspaces } from './recent-workspaces'
import { alreadyOpenError, notRunningError, sessionViewOf, type SessionEntry } from './session-entry'
import type { RecentWorkspace, SessionView, SessionWarning, TrustedOpenRequest } from './session-view'
import { createExampleTable, dropTourTables } from './start-table-job'

/** The dependencies of a session. Tests pass fakes. */
export interface SessionOptions extends LocalNodesOptions {
  readonly disk: Disk
  /** The isolation of the nodes. By default, ClusterHost chooses. */
  readonly isolation?: NodeIsolation | undefined
  readonly recents: RecentWorkspaces
  openHost(options: Omit<ClusterOptions, 'env' | 'entries'>): Promise<ClusterHost>
  /** A promise that delays the start of the nodes until more urgent work is done. */
  readonly startsAfter?: Promise<void> | undefined
  /** The folder for new workspaces, as an absolute path in the system's notation. */
  readonly workspacesDirectory: string
}

const MAX_WARNINGS = 100
const MAX_PRINTED_LINES = 200
/** The time for which printed lines are collected, because an engine can print thousands in a second. */
const PRINT_DELAY_MS = 250

/**
 * Opens and closes clusters, and decides which one the screens show: an overlay, else a lesson's cluster, else the user's own.
 * Those behind it keep running.
 */
export class Session {
  readonly #options: SessionOptions
  readonly #changes = new Emitter<void>()
  /** The user's own cluster, which is local, remote or saved. */
  #own: SessionEntry | undefined
  /** The temporary cluster of a lesson. */
  #lesson: SessionEntry | undefined
  /** A moment of the Lab, or folders. */
  #overlay: SessionEntry | undefined
  /** The error that ended the user's last cluster. There is none if the user closed it. */
  #lastError: SerializedSandboxError | undefined
  #failedDirectory: string | undefined
  /** Warnings from before a cluster was opened. They are shown with the next one. */
  #earlyWarnings: readonly SessionWarning[] = []
  /** The test that owns the cluster, with the functions that end its waits for the user. */
  #test: { readonly waits: Array<() => void> } | undefined
  #view = sessionViewOf(undefined, undefined)

  constructor(options: SessionOptions) {
    this.#options = options
  }

  /** The nodes of the local clusters that serve clients, whether they are shown or not. */
  get runningNodes(): readonly ClusterNodeInfo[] {
    return [this.#own, this.#lesson].flatMap((entry) => (entry?.phase === 'running' && entry.host?.nodes()) || [])
  }

  get view(): SessionView {
    return this.#view
  }

  /** Describes the user's own cluster, even while {@link view} describes that of the Lab or of a lesson. */
  get ownView(): SessionView {
    return sessionViewOf(this.#own, this.#lastError)
  }

  /** The user's own cluster, once it serves clients, even while another is shown. */
  get own(): OpenCluster | undefined {
    return this.#own?.cluster
  }

  /** The cluster on the screens, while it serves clients. */
  get shown(): OpenCluster | undefined {
    return this.#shownEntry?.phase === 'running' ? this.#shownEntry.cluster : undefined
  }

  /** Returns {@link shown}. @throws SandboxError CLUSTER_NOT_RUNNING, which says what the cluster is doing instead */
  requireShown(): OpenCluster {
    if (this.shown === undefined) throw notRunningError(this.#shownEntry)
    return this.shown
  }

  /** Calls back after every change of {@link view}. Returns a function that unsubscribes. */
  onChange(listener: (view: SessionView) => void): () => void {
    // Pass the current view: if a listener changes the session, later listeners must not get the older view last.
    return this.#changes.event(() => listener(this.#view))
  }

  /**
   * Calls `start` with each cluster that is shown, from now on, and the functions that it returns when that cluster no longer
   * is. Returns a function that ends both.
   */
  follow(start: (cluster: OpenCluster) => ReadonlyArray<(() => void) | undefined>): () => void {
    let followed: OpenCluster | undefined
    let stops: ReturnType<typeof start> = []
    const turnTo = (cluster: OpenCluster | undefined) => {
      if (cluster === followed) return
      followed = cluster
      for (const stop of stops) stop?.()
      stops = cluster === undefined ? [] : start(cluster)
    }
    turnTo(this.shown)
    const unsubscribe = this.onChange(() => turnTo(this.shown))
    return () => {
      unsubscribe()
      turnTo(undefined)
    }
  }

  /**
   * Opens a workspace and starts its cluster. Resolves when the folder is locked and the nodes are starting.
   * {@link view} reports the rest, including failures.
   * @throws SandboxError CLUSTER_ALREADY_OPEN while another is open; the errors of ClusterHost.open
   */
  async open(request: TrustedOpenRequest): Promise<void> {
    this.#refuseInTest()
    if (this.#overlay !== undefined) await this.closeOverlay()
    if (this.#own === undefined && this.#lesson !== undefined) await this.closeLesson()
    if (this.#own !== undefined) throw alreadyOpenError(this.#own)
    const entry: SessionEntry = { phase: 'starting', warnings: [] }
    this.#setOwn(entry)
    await this.#start(entry, request)
    await this.#addToRecents(entry)
  }

  /**
   * Shows the running cluster of a test as the user's own, in a session that has none. From then on, `open`, `show`, `close`
   * and `remove` throw CLUSTER_OF_TEST. The session never stops these nodes.
   * @param directory the host's folder, as an absolute path in the system's notation
   * @param events the faults, elections and progress that the host has logged since its start
   */
  borrow(host: ClusterHost, directory: string, events: ReadonlyArray<CausedEvent<LoggedEvent>>): void {
    const workspace = { directory, name: undefined }
    const entry: SessionEntry = { phase: 'starting', warnings: [], host, workspace, isBorrowed: true }
    this.#test = { waits: [] }
    this.#setOwn(entry)
    this.#followHost(entry, host)
    this.#markRunning(entry, host, events)
  }

  /** Lets the test of {@link borrow} wait until {@link continueTest} or {@link end}. */
  waitForUser(): Promise<void> {
    return new Promise((resolve) => {
      if (this.#test === undefined) return resolve()
      this.#test.waits.push(resolve)
      this.#publishView()
    })
  }

  /** Ends the waits of {@link waitForUser}, if there are any. */
  continueTest(): void {
    for (const resolve of this.#test?.waits.splice(0) ?? []) resolve()
    this.#publishView()
  }

  /** Works like {@link close} at the end of the program, but also releases a test's cluster. */
  end(): Promise<void> {
    if (this.#test !== undefined) this.continueTest()
    this.#test = undefined
    return this.close()
  }

  /**
   * Closes the user's cluster, and shows a connected or saved cluster, which the session then owns.
   * @throws SandboxError CLUSTER_ALREADY_OPEN if another cluster was opened meanwhile; errors of closing the open one
   */
  async show(external: ExternalCluster): Promise<void> {
    const entry = this.#entryOf(external)
    try {
      await this.close()
      if (this.#own !== undefined) throw alreadyOpenError(this.#own)
    } catch (thrown) {
      await entry.cluster?.close()
      throw thrown
    }
    this.#setOwn(entry)
    if (external.kind === 'remote') external.onChange(() => this.#own === entry && this.#publishView())
    this.#publishView()
  }

  /** Shows a past cluster until {@link closeOverlay} closes it, or a file in its folders changes. */
  showOverlay(past: PastCluster): Promise<void> {
    const entry = this.#entryOf(past)
    const changed = past.client.folders?.changed
    changed?.addEventListener('abort', () => {
      if (this.#overlay !== entry) return
      const error = SandboxError.from(changed.reason)
      if (this.#own === undefined) this.#lastError = error.serialize()
      else this.warn(error)
      void this.#replaceOverlay(undefined)
    })
    return this.#replaceOverlay(entry)
  }

  /** Shows the cluster behind the overlay again. */
  async closeOverlay(): Promise<void> {
    if (this.#overlay !== undefined) await this.#replaceOverlay(undefined)
  }

  /**
   * Starts a temporary cluster, and shows it until {@link closeLesson}.
   * @throws SandboxError CLUSTER_NOT_RUNNING while the user's cluster starts or closes; the errors of starting a cluster
   */
  async openLesson(stores: number): Promise<OpenCluster> {
    await this.closeOverlay()
    if ((this.#own?.phase ?? 'running') !== 'running') throw notRunningError(this.#own)
    if (this.#lesson !== undefined) throw alreadyOpenError(this.#lesson)
    const entry: SessionEntry = { phase: 'starting', warnings: [] }
    this.#lesson = entry
    const topology = { coordinators: 1, stores }
    // Free ports keep the user's clients away, even while a node of the user's cluster is down.
    await this.#start(entry, { where: { kind: 'ephemeral' }, topology, engine: undefined, basePort: 0 })
    await entry.started
    await this.closeOverlay()
    if (entry.phase === 'running' && entry.cluster !== undefined) return entry.cluster
    throw entry.error ?? closedBeforeOpenError()
  }

  /** Stops and deletes the lesson's cluster, if there is one. */
  async closeLesson(): Promise<void> {
    if (this.#lesson !== undefined) await this.#closeOnce(this.#lesson, undefined)
  }

  /** Stops all clusters gracefully, even while they are starting. May be called twice. */
  async close(): Promise<void> {
    this.#refuseInTest()
    // Start closing synchronously if possible, so that other callers see the phase `closing`.
    if (this.#overlay !== undefined) await this.closeOverlay()
    if (this.#own === undefined && this.#lastError !== undefined) {
      // Closing again dismisses the error of the last cluster.
      this.#lastError = undefined
      this.#publishView()
    }
    const closings = [this.#own, this.#lesson].map(async (entry) => entry && this.#closeOnce(entry, undefined))
    await Promise.allSettled(closings)
    await Promise.all(closings)
  }

  /** Returns the recently opened workspaces, newest first. */
  recent(): Promise<readonly RecentWorkspace[]> {
    return this.#options.recents.list(this.#own?.workspace?.directory)
  }

  /** Whether an absolute path leads to the folder of the open cluster. */
  async hasOpen(directory: string): Promise<boolean> {
    const openDirectory = this.#own?.workspace?.directory
    return openDirectory !== undefined && this.#options.recents.isSameFolder(openDirectory, directory)
  }

  /** Closes the cluster if it is open, and deletes it from disk. @throws the errors of deleteWorkspace */
  async remove(directory: string): Promise<void> {
    this.#refuseInTest()
    if (await this.hasOpen(directory)) await this.close()
    await deleteWorkspace(this.#options.disk, directory)
    await this.forget(directory)
  }

  /** Removes a workspace from the list, but keeps its folder. */
  forget(directory: string): Promise<void> {
    return this.#options.recents.forget(directory)
  }

  /** Adds a warning to the open cluster, or keeps it for the next cluster if none is open. */
  warn(error: SandboxError): void {
    const warning = error.serialize()
    if (this.#own !== undefined) this.#addWarning(this.#own, undefined, warning)
    else this.#earlyWarnings = this.#withWarning(this.#earlyWarnings, undefined, warning)
  }

  #refuseInTest(): void {
    if (this.#test === undefined) return
    throw new SandboxError('CLUSTER_OF_TEST', text('sessionErrors.ofTest'), {
      advice: text('sessionErrors.adviceFor.CLUSTER_OF_TEST'),
    })
  }

  #setOwn(entry: SessionEntry): void {
    entry.warnings = this.#earlyWarnings
    this.#own = entry
    this.#earlyWarnings = []
    this.#lastError = undefined
  }

  #entryOf(external: ExternalCluster): SessionEntry {
    const cluster = new OpenCluster(new ClusterReader(external, this.#options.clock), { external })
    return { phase: 'running', cluster, warnings: [] }
  }

  async #replaceOverlay(entry: SessionEntry | undefined): Promise<void> {
    const previous = this.#overlay
    this.#overlay = entry
    this.#publishView()
    await previous?.cluster?.close()
  }

  /** Opens the workspace of an entry, and begins to start its nodes. @throws as {@link Session.open} */
  async #start(entry: SessionEntry, { exampleTable, ...request }: TrustedOpenRequest): Promise<void> {
    const opening = this.#openHost(entry, request)
    entry.opened = opening.catch(() => undefined)
    this.#publishView()
    try {
      const host = await opening
      this.#followHost(entry, host)
      // `#startNodes` reports failures through the view.
      entry.started = this.#startNodes(entry, host, exampleTable === true && host.isNew)
    } catch (thrown) {
      // If the cluster is already closing, `close` ends it.
      if (entry.ending === undefined) this.#markClosed(entry, SandboxError.from(thrown))
      throw thrown
    }
  }

  /**
   * Opens the workspace and its host, and records them in the entry.
   * @throws the errors of ClusterHost.open, or CANCELLED if the cluster is closed meanwhile.
   */
  async #openHost(entry: SessionEntry, request: Omit<TrustedOpenRequest, 'exampleTable'>): Promise<ClusterHost> {
    const { where, keepVersionsMs, ...options } = request
    const directory = await resolveWorkspaceDirectory(this.#options.disk, this.#options.workspacesDirectory, where)
    entry.workspace = { directory, name: directory === undefined ? undefined : workspaceName(directory) }
    this.#publishView()
    if (entry.ending !== undefined) throw closedBeforeOpenError()
    const settings = keepVersionsMs === undefined ? {} : { keepVersionsMs }
    const host = await this.#options.openHost({
      directory,
      ...options,
      settings,
      // In a lesson, no region may split, move or change its leader by itself.
      schedulers: entry === this.#lesson ? 'off' : 'on',
      isolation: request.isolation ?? this.#options.isolation,
    })
    // From here on, `#closeOnce` also closes the host.
    entry.host = host
    if (entry.ending !== undefined) throw closedBeforeOpenError()
    // An error from closing is ignored, because the view shows the original one.
    const onGone = (error: SandboxError) => void this.#closeOnce(entry, error).catch(() => undefined)
    if (directory !== undefined) entry.stopWatching = watchWorkspace(this.#options, directory, onGone)
    this.#publishView()
    return host
  }

  #followHost(entry: SessionEntry, host: ClusterHost): void {
    const { userCode } = host
    host.subscribe((event) => this.#onEvent(entry, event))
    let lines: PrintedLine[] | undefined
    userCode.onEdit(() => this.#publishView())
    userCode.onOutput((line) => {
      if (lines === undefined) {
        this.#options.clock.setTimer(PRINT_DELAY_MS, () => {
          entry.engineOutput = [...(entry.engineOutput ?? []), ...(lines ?? [])].slice(-MAX_PRINTED_LINES)
          lines = undefined
          this.#publishView()
        })
      }
      ;(lines ??= []).push(line)
    })
  }

  /** Starts the nodes of a workspace that was just opened, and then creates its {@link OpenCluster}. Never rejects. */
  async #startNodes(entry: SessionEntry, host: ClusterHost, needsExampleTable: boolean): Promise<void> {
    const startEvents: Array<CausedEvent<LoggedEvent>> = []
    const stopCollecting = host.log.onEvent((event) => startEvents.push(event))
    try {
      await this.#options.startsAfter
      const directory = entry.workspace?.directory
      const warn = (error: SandboxError) => this.warn(error)
      const timelineFile =
        directory === undefined
          ? undefined
          : await TimelineFile.open({ ...this.#options, path: timelinePathOf(directory, host.clusterId), warn })
      if (entry.ending !== undefined) return
      const { readyMs } = await host.start()
      if (entry.ending !== undefined) return
      Object.assign(entry, { timelineFile, readyMs } satisfies Partial<SessionEntry>)
      const cluster = this.#markRunning(entry, host, startEvents)
      // The example table comes after the start, so that the window is ready sooner.
      if (needsExampleTable) createExampleTable(cluster)
      // The user may have quit during the tour. After a failure, such as a store that is down, the next start tries again.
      if (!host.isNew) dropTourTables(cluster).catch(() => undefined)
    } catch (thrown) {
      if (entry.ending !== undefined) return
      // An error from closing is ignored, because the view shows the original one.
      await this.#closeOnce(entry, SandboxError.from(thrown)).catch(() => undefined)
    } finally {
      stopCollecting()
    }
  }

  #markRunning(entry: SessionEntry, host: ClusterHost, events: ReadonlyArray<CausedEvent<LoggedEvent>>): OpenCluster {
    const local = new LocalNodes(this.#options, host, events)
    const cluster = new OpenCluster(local.reader, { local, timelineFile: entry.timelineFile })
    local.writeLoad.onChange(() => this.#publishView())
    Object.assign(entry, { phase: 'running', cluster } satisfies Partial<SessionEntry>)
    this.#publishView()
    return cluster
  }

  /** Closes a cluster, only once. `error` is the reason, or undefined if the user closes it. */
  #closeOnce(entry: SessionEntry, error: SandboxError | undefined): Promise<void> {
    if (entry.ending === undefined) {
      entry.phase = 'closing'
      entry.stopWatching?.()
      entry.ending = this.#releaseResources(entry, error)
      if (entry === this.#own) this.#lastError = error?.serialize()
      this.#publishView()
    }
    return entry.ending
  }

  async #releaseResources(entry: SessionEntry, error: SandboxError | undefined): Promise<void> {
    let failure = error
    try {
      await entry.opened
      // The nodes must stop even if the cluster cannot resume one that does not answer.
      const closeHost = async () => {
        await entry.timelineFile?.close()
        if (entry.isBorrowed !== true) await entry.host?.close()
      }
      const closings = [entry.cluster?.close() ?? Promise.resolve(), closeHost()]
      await Promise.allSettled(closings)
      await Promise.all(closings)
    } catch (thrown) {
      failure ??= SandboxError.from(thrown)
      throw thrown
    } finally {
      this.#markClosed(entry, failure)
    }
  }

  #markClosed(entry: SessionEntry, error: SandboxError | undefined): void {
    entry.error = error
    if (entry === this.#lesson) this.#lesson = undefined
    else {
      this.#failedDirectory = error && offersFolders(error) ? entry.workspace?.directory : undefined
      this.#own = undefined
      this.#lastError = error?.serialize()
    }
    this.#publishView()
  }

  /** Adds the cluster to the recent ones. A failure is only a warning. */
  async #addToRecents({ workspace, host }: SessionEntry): Promise<void> {
    if (workspace?.directory === undefined || host === undefined) return
    try {
      await this.#options.recents.remember(workspace.directory)
    } catch (thrown) {
      this.warn(SandboxError.from(thrown))
    }
  }

  #onEvent(entry: SessionEntry, event: ClusterEvent): void {
    switch (event.kind) {
      case 'progress':
        entry.progress = event.progress
        break
      case 'warning':
        this.#addWarning(entry, event.nodeId, event.warning)
        return
      case 'node':
      case 'removed':
      case 'links':
      case 'disks':
    }
    this.#publishView()
  }

  #addWarning(entry: SessionEntry, nodeId: number | undefined, warning: SerializedSandboxError): void {
    entry.warnings = this.#withWarning(entry.warnings, nodeId, warning)
    this.#publishView()
  }

  #withWarning(
    warnings: readonly SessionWarning[],
    nodeId: number | undefined,
    warning: SerializedSandboxError,
  ): readonly SessionWarning[] {
    return [...warnings.slice(1 - MAX_WARNINGS), { atMs: this.#options.clock.wallTimeMs(), nodeId, warning }]
  }

  get #shownEntry(): SessionEntry | undefined {
    return this.#overlay ?? this.#lesson ?? this.#own
  }

  #publishView(): void {
    const isLesson = this.#lesson !== undefined
    const hiddenWorkspace = this.#overlay && this.#own?.workspace
    const failedDirectory = this.#lastError && this.#failedDirectory
    this.#view = {
      ...sessionViewOf(this.#shownEntry, this.#overlay ? undefined : this.#lastError),
      ...(isLesson && { isLesson }),
      ...(this.#test && { test: { isWaiting: this.#test.waits.length > 0 } }),
      ...(hiddenWorkspace && { hiddenWorkspace }),
      ...(failedDirectory !== undefined && { failedDirectory }),
    }
    this.#changes.fire()
  }
}

const closedBeforeOpenError = (): SandboxError => new SandboxError('CANCELLED', text('sessionErrors.closedBeforeOpen'))
