import { join } from 'node:path'
import { onListenerError } from '#base/emitter'
import type { Env } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { createRawEngineRegistry, type RawEngineRegistry } from '#database/cluster/engines/raw-engine-registry'
import type { UserEngine } from '#database/cluster/engines/user-engine'
import { joinDiskPath, toDiskPath } from '#database/cluster/workspace/disk-path'
import { nodeFolderSecrets } from '#database/cluster/workspace/node-folder-secrets'
import { remoteClusterTuning } from '#database/rpc/rpc-transport'
import { InspectionService } from '#proto/sandbox/inspection_pb'
import { ClusterReader } from '#tools/inspection/cluster-reader'
import { HealthMonitor } from '#tools/inspection/diagnosis/health-monitor'
import { keyViewOf, type TableNames } from '#tools/inspection/keys/key-view'
import type { HourRecorder } from '#tools/inspection/last-hour/hour-recorder'
import { RegionRowsReader } from '#tools/inspection/regions/region-rows'
import { LessonRunner } from '#tools/lessons/lesson-runner'
import { ClusterStepping } from '#tools/stepping/cluster-stepping'
import { chooseFirstSeed } from '#tools/workbench/first-seed'
import { ClusterHeat } from './cluster-heat'
import { ClusterHistory } from './cluster-history'
import { ClusterMetricsRecorder } from './cluster-metrics-recorder'
import { Connections } from './connections/connections'
import { SavedConnections } from './connections/saved-connections'
import { EventLister } from './event-lister'
import { chooseFallbackEngine } from './fallback-engine'
import { FileOpener } from './file-opener'
import { createChallengeJudge } from './lab/challenge-judge'
import { Lab } from './lab/lab'
import { LiveLog } from './live-log'
import type { Machine } from './machine'
import { OverviewPoller } from './overview-poller'
import { openPreferences, type PreferenceFile } from './preferences'
import { FileLog, logDefect, logSession, type ProgramLog } from './program-log'
import { RecentWorkspaces } from './recent-workspaces'
import { SavedClusters } from './saved-clusters'
import { ClusterKeyspaceViews } from './screens/cluster-keyspace-views'
import { ClusterRegionChanges } from './screens/cluster-region-changes'
import { ClusterScheduling } from './screens/cluster-scheduling'
import { ClusterTableViews } from './screens/cluster-table-views'
import { ClusterVectors } from './screens/cluster-vectors'
import { Session, type SessionParts } from './session'
import { SessionStepping } from './session-stepping'
import { keepUserTableNames, shownLogs, type ClusterLogs } from './shown-logs'
import { suspendLeaderBalancing } from './suspend-leader-balancing'
import { CallRecorder } from './workbench/call-recorder'
import { EngineCalls } from './workbench/engine-calls'
import { exampleEnginePath } from './workbench/example-copy'
import { TrustedCode } from './workbench/trusted-code'
import { Workbench } from './workbench/workbench'
import { WriteLoad } from './write-load'

export interface SandboxOptions {
  /** The folder for preferences, logs and new workspaces, as an absolute path in the system's notation. */
  readonly userDataDirectory: string
  /**
   * Asks whether a user's engine may run with the user's rights. Without this callback, only code that was
   * passed to {@link Workbench.chooseOwn} may run.
   */
  readonly askToRun?: ((code: UserEngine) => Promise<boolean>) | undefined
  /** A promise that delays the start of the nodes, so that the window opens first. It must not reject. */
  readonly startsAfter?: Promise<void> | undefined
}

/** The maximum size of a response in a watch stream. It has few items, but keys and values can be long. */
const MAX_WATCH_RESPONSE_BYTES = 128 * 1024 * 1024

/** All services of the program, which the API exposes to pages. */
export interface Sandbox extends ClusterLogs {
  readonly env: Env
  readonly host: Machine['host']
  readonly runtime: Machine['runtime']
  readonly notKept: Machine['notKept']
  readonly engines: RawEngineRegistry
  readonly preferences: PreferenceFile
  readonly log: ProgramLog
  /** The session, which opens and closes the cluster. The other services work with the one that is open. */
  readonly session: Session
  readonly reader: ClusterReader
  readonly overviews: HealthMonitor
  readonly regionRows: RegionRowsReader
  readonly lastHour: HourRecorder
  readonly regionChanges: ClusterRegionChanges
  readonly scheduling: ClusterScheduling
  readonly tables: ClusterTableViews
  readonly connections: Connections
  readonly savedClusters: SavedClusters
  readonly files: FileOpener
  readonly keyspace: ClusterKeyspaceViews
  readonly vectors: ClusterVectors
  readonly metrics: ClusterMetricsRecorder
  readonly heat: ClusterHeat
  readonly events: EventLister
  /** Suspends leader balancing, except in a remote cluster, until the returned function is called. */
  readonly keepLeaders: () => () => void
  readonly overviewWatch: OverviewPoller
  readonly stepping: SessionStepping
  readonly writeLoad: WriteLoad
  readonly lessons: LessonRunner
  readonly ownEngines: TrustedCode
  readonly workbench: Workbench
  readonly lab: Lab
  readonly engineCalls: EngineCalls
  readonly callRecorder: CallRecorder
  /** Closes every service, and then rejects with the first failure, if any. It may be called twice. */
  readonly close: () => Promise<void>
}

/**
 * Creates all services and connects them to each other. It opens no cluster yet.
 * @throws SandboxError DISK_IO
 */
export async function openSandbox(machine: Machine, options: SandboxOptions): Promise<Sandbox> {
  const { env, rpc, resources } = machine
  const { userDataDirectory, askToRun } = options
  const userDataPath = toDiskPath(userDataDirectory)
  await env.disk.makeDirectory(userDataPath)
  await env.disk.makePrivate(userDataPath)
  const log: ProgramLog = new FileLog({
    clock: env.clock,
    disk: env.disk,
    directory: join(userDataDirectory, 'logs'),
    processId: machine.processId,
    onFailure: (error) => {
      session.warn(error)
    },
  })
  const { clock, random } = env
  const secrets = nodeFolderSecrets(env.disk, () => session.runningHosts.flatMap((host) => host.nodes()))
  const engines = createRawEngineRegistry(machine.engines)
  const fallbackEngineParts = { disk: env.disk, engines, warn: (error: SandboxError) => session.warn(error) }
  const sessionParts: SessionParts = {
    clock,
    random,
    disk: env.disk,
    startsAfter: options.startsAfter,
    recents: new RecentWorkspaces(
      env.disk,
      joinDiskPath(userDataPath, 'recent-workspaces.json'),
      (damage) => {
        log.write('warning', 'recent-workspaces.damaged', { error: damage.serialize() })
        session.warn(damage)
      },
      machine.realPath,
    ),
    openHost: async (clusterOptions) =>
      machine.openHost({
        ...clusterOptions,
        engine: clusterOptions.engine ?? (await chooseFallbackEngine(fallbackEngineParts, clusterOptions.directory)),
        allowsEngine: (engine) => workbench.allows(engine),
      }),
    createChannels: () => rpc.createChannels({ env: { clock, secrets } }),
    createExampleTable: () => {
      tables.createExample()
    },
    workspacesDirectory: join(userDataDirectory, 'sandboxes'),
  }
  const lessonSession = new Session({
    ...sessionParts,
    // In a lesson, no region may split, move or change its leader by itself.
    openHost: (clusterOptions) => sessionParts.openHost({ ...clusterOptions, schedulers: 'off' }),
  })
  const session: Session = new Session({ ...sessionParts, lessonSession })
  const sweep = machine.sweepTemporaryClusters?.().catch((thrown: unknown) => session.warn(SandboxError.from(thrown)))
  logSession(session, log)
  const shutdown = new AbortController()
  const ownEngines = await TrustedCode.open({
    disk: env.disk,
    path: joinDiskPath(userDataPath, 'engines.json'),
    askPermission: askToRun,
  })
  const workbench: Workbench = new Workbench({
    clock,
    disk: env.disk,
    runner: machine.createEngineRunner(shutdown.signal),
    builtInEngines: machine.engines.map(({ name }) => name),
    isInTab: machine.host === 'browser',
    trustedEngines: ownEngines,
    // The website is a demonstration, which should show each visitor the same finding.
    firstSeed: () => (machine.host === 'browser' ? 1 : chooseFirstSeed(process.env, random)),
    readExample: (name) => resources.disk.readFile(joinDiskPath(resources.enginesDirectory, name)),
    remainsPath: joinDiskPath(userDataPath, 'last-power-loss'),
    exampleCopy: await exampleEnginePath(env.disk, joinDiskPath(userDataPath, 'engines'), machine.host === 'browser'),
    watchCode: machine.watchCode,
  })
  const lab = new Lab({
    clock,
    disk: env.disk,
    random: random.fork('lab'),
    session,
    resources,
    startThread: machine.startLabThread,
    threads: machine.freeThreads,
    lastRunPath: joinDiskPath(userDataPath, 'last-run.lab'),
  })
  await lab.restore()
  const shown = {
    get kind() {
      return session.view.remote?.kind ?? 'local'
    },
    get client() {
      return session.running().client
    },
    get version() {
      return session.view.remote?.version
    },
    get timeZone() {
      return session.view.remote?.timeZone
    },
    get savedAtMs() {
      return session.view.remote?.savedAtMs ?? clock.wallTimeMs()
    },
    get connectionError() {
      return session.view.remote?.error
    },
    steppedRegionIds: () => stepping.steppedRegionIds(),
  }
  const reader: ClusterReader = new ClusterReader(shown as ClusterReader['source'], clock)
  const overviews: HealthMonitor = new HealthMonitor(reader, () => stepping.isFrozen)
  const { lastHour } = overviews
  const regionRows = new RegionRowsReader(clock)
  const savedClusters = new SavedClusters({
    clock,
    random: random.fork('saved-clusters'),
    session,
    lastHour,
    folderAccess: machine.folderAccess,
  })
  session.onChange(({ phase, remote }) => {
    // The outage is recorded here, because the check that noticed it may reconnect at once.
    if (phase === 'running' && remote?.error !== undefined) lastHour.recordNoResponse()
  })
  const tables: ClusterTableViews = new ClusterTableViews(
    reader,
    () => stepping.running().client,
    () => (session.view.remote === undefined ? stepping.running() : undefined),
  )
  const userTables = keepUserTableNames(session, reader)
  session.onChange(({ phase }) => {
    if (phase !== 'closed') return
    // Drop the caches, which can be as large as the cluster's metadata.
    for (const service of [reader, overviews, regionRows, tables]) service.clearCache()
  })
  const metrics = new ClusterMetricsRecorder({ clock, session, hostMetrics: machine.hostMetrics })
  const recordLogs = (source: Session, name: string, tableNames: TableNames) => {
    const history = new ClusterHistory(source)
    const parts = { clock, random: random.fork(name), session: source, history, tables: tableNames }
    return { history, liveLog: new LiveLog(parts) }
  }
  const userLogs = recordLogs(session, 'live', userTables)
  const lessonLogs = recordLogs(lessonSession, 'lesson', reader.lastNames)
  const logs = shownLogs(session, userLogs, lessonLogs)
  const heat = new ClusterHeat({ reader, metrics, lastHour })
  const stepping = new SessionStepping({
    session,
    startTracing: ({ host, createChannels }) => {
      const cluster = new ClusterStepping({
        clock,
        random: random.fork('stepping'),
        nodes: host,
        coordinators: host.addresses().coordinators,
        createChannels,
        describeKey: (key) => keyViewOf(key, reader.lastNames).text,
      })
      const { liveLog } = session.view.isLesson ? lessonLogs : userLogs
      liveLog.follow({ host, controller: cluster.controller })
      return cluster
    },
  })
  const writeLoad = new WriteLoad({
    clock,
    session,
    tableKeys: async (tableId) => session.running().client.tables.keys(await reader.freshTable(tableId)),
    openClient: () => {
      const cluster = stepping.running()
      return { client: cluster.openRetryingClient(), clock: cluster.nodeClock }
    },
  })
  const lessons = new LessonRunner({
    clock,
    lab,
    disk: resources.disk,
    directory: resources.lessonsDirectory,
    open: async (stores) => {
      // The load belongs to the cluster that is shown, and the user could not stop it during the lesson.
      writeLoad.stop()
      await session.openLesson(stores)
      const cluster = stepping.running()
      const client = cluster.openRetryingClient()
      return {
        clock,
        tracing: cluster.controller,
        client,
        openProgram: () => cluster.openRetryingClient(),
        host: lessonSession.hosted().host,
        watch: () => cluster.controller.watch(),
        close: () => client.close().finally(() => session.closeLesson()),
      }
    },
  })
  const openCalls = async (address: string) =>
    rpc.openStream(
      address,
      InspectionService.method.watchEngineCalls,
      MAX_WATCH_RESPONSE_BYTES,
      await secrets.find(address),
    )
  const preferences = await openPreferences(env.disk, joinDiskPath(userDataPath, 'preferences.json'))
  if (preferences.damage !== undefined) session.warn(preferences.damage)
  const onError = (thrown: unknown) => {
    session.warn(SandboxError.from(thrown))
  }
  const finish = (id: string) => void preferences.finishLesson(id).catch(onError)
  lessons.onProgress((progress) => {
    // The lesson changes its tables with its own client, and the page must show them at once.
    if (progress?.regionId !== undefined) reader.invalidateTables()
    lessonLogs.liveLog.addLesson(progress)
    if (progress?.state === 'done') finish(progress.lessonId)
  })
  lab.onChange(createChallengeJudge({ act: (position, texts) => lab.act(position, texts), onSolved: finish, onError }))
  lessonSession.onChange(({ phase }) => {
    if (phase === 'closing') lessons.clusterClosing().catch(onError)
  })
  const writer = () => (session.view.remote === undefined ? stepping.running().client : session.running().client)
  const stopLogging = onListenerError((thrown) => logDefect(log, thrown, 'listener'))
  return {
    env,
    host: machine.host,
    runtime: machine.runtime,
    notKept: machine.notKept,
    engines,
    preferences,
    log,
    session,
    reader,
    overviews,
    regionRows,
    lastHour,
    regionChanges: new ClusterRegionChanges(reader),
    scheduling: new ClusterScheduling(reader),
    tables,
    connections: new Connections({
      clock,
      random,
      disk: env.disk,
      access: env.remoteAccess,
      createChannels: ({ reconnects, secrets: remoteSecrets } = {}) =>
        rpc.createChannels({ env: { clock, secrets: remoteSecrets }, reconnects, ...remoteClusterTuning }),
      saved: new SavedConnections({
        disk: env.disk,
        random: random.fork('connections'),
        path: joinDiskPath(userDataPath, 'connections.json'),
        onDamage: (damage) => {
          session.warn(damage)
        },
      }),
      session,
    }),
    savedClusters,
    files: new FileOpener({ disk: env.disk, session, savedClusters, lab, workbench }),
    keyspace: new ClusterKeyspaceViews(reader, writer),
    vectors: new ClusterVectors(reader, writer),
    metrics,
    heat,
    ...logs,
    events: new EventLister({ session, reader, history: logs.history, lastHour, changes: heat.changes }),
    keepLeaders: () =>
      suspendLeaderBalancing(clock, () => {
        const { phase, remote } = session.view
        return phase === 'running' && remote === undefined ? session.running().client.scheduling : undefined
      }),
    overviewWatch: new OverviewPoller({
      clock,
      session,
      connect: () =>
        session.view.remote === undefined
          ? Promise.resolve(true)
          : lastHour.recordCheck(() => session.remote().check()),
      monitor: overviews,
      onTableJob: (listener) => tables.onJob(listener),
      onLeaderChange: (listener) => {
        const unsubscribers = [session, lessonSession].map((source) =>
          source.onClusterEvent(({ body }) => body.kind === 'leaders' && listener()),
        )
        return () => {
          for (const unsubscribe of unsubscribers) unsubscribe()
        }
      },
    }),
    stepping,
    writeLoad,
    lessons,
    ownEngines,
    workbench,
    lab,
    engineCalls: new EngineCalls({ clock, session, openStream: openCalls, tableNames: () => reader.catalogue() }),
    callRecorder: new CallRecorder({ session, openStream: openCalls, workbench }),
    async close(): Promise<void> {
      metrics.close()
      // Every step runs even if an earlier one fails: the cluster must stop and unlock its workspace.
      shutdown.abort()
      const closeSteps = [
        () => workbench.close(),
        () => lab.close(),
        () => stepping.close(),
        () => session.close(),
        async () => sweep,
        () => preferences.settled(),
        () => log.close(),
      ]
      let firstFailure: unknown
      for (const closeStep of closeSteps) await closeStep().catch((thrown: unknown) => (firstFailure ??= thrown))
      stopLogging()
      if (firstFailure !== undefined) throw firstFailure
    },
  }
}
