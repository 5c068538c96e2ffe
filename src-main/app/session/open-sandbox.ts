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
import { LessonRunner } from '#tools/lessons/lesson-runner'
import { chooseFirstSeed } from '#tools/workbench/first-seed'
import { Connections } from './connections/connections'
import { SavedConnections } from './connections/saved-connections'
import { chooseFallbackEngine } from './fallback-engine'
import { FileOpener } from './file-opener'
import { createChallengeJudge } from './lab/challenge-judge'
import { Lab } from './lab/lab'
import type { Machine } from './machine'
import { openPreferences, type PreferenceFile } from './preferences'
import { FileLog, logDefect, logSession, type ProgramLog } from './program-log'
import { RecentWorkspaces } from './recent-workspaces'
import { SavedClusters } from './saved-clusters'
import { Session } from './session'
import { CallRecorder } from './workbench/call-recorder'
import { exampleEnginePath } from './workbench/example-copy'
import { TrustedCode } from './workbench/trusted-code'
import { Workbench } from './workbench/workbench'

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

/** The services that live as long as the program, which the API exposes to pages. */
export interface Sandbox {
  readonly env: Env
  readonly host: Machine['host']
  readonly runtime: Machine['runtime']
  readonly notKept: Machine['notKept']
  readonly engines: RawEngineRegistry
  readonly preferences: PreferenceFile
  readonly log: ProgramLog
  /** The session, which opens and closes clusters. All that belongs to one cluster is in its `OpenCluster`. */
  readonly session: Session
  readonly connections: Connections
  readonly savedClusters: SavedClusters
  readonly files: FileOpener
  readonly lessons: LessonRunner
  readonly ownEngines: TrustedCode
  readonly workbench: Workbench
  readonly lab: Lab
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
  const secrets = nodeFolderSecrets(env.disk, () => session.runningNodes)
  const engines = createRawEngineRegistry(machine.engines)
  const fallbackEngineParts = { disk: env.disk, engines, warn: (error: SandboxError) => session.warn(error) }
  const openEngineCalls = async (address: string) =>
    rpc.openStream(
      address,
      InspectionService.method.watchEngineCalls,
      MAX_WATCH_RESPONSE_BYTES,
      await secrets.find(address),
    )
  const session: Session = new Session({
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
    openEngineCalls,
    hostMetrics: machine.hostMetrics,
    workspacesDirectory: join(userDataDirectory, 'sandboxes'),
  })
  session.follow(({ local }) => [local?.show()])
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
    processors: machine.host === 'browser' ? 1 : machine.freeThreads,
    builtInEngines: machine.engines.map(({ name }) => name),
    isInTab: machine.host === 'browser',
    trustedEngines: ownEngines,
    // The website is a demonstration, which should show each visitor the same finding.
    firstSeed: () => (machine.host === 'browser' ? 1 : chooseFirstSeed(process.env, random)),
    readExample: (name) => resources.disk.readFile(joinDiskPath(resources.enginesDirectory, name)),
    userDataPath,
    remainsPath: joinDiskPath(userDataPath, 'last-power-loss'),
    exampleCopy: await exampleEnginePath(env.disk, joinDiskPath(userDataPath, 'engines'), machine.host === 'browser'),
    watchCode: machine.watchCode,
  })
  await workbench.restore()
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
  const { folderAccess } = machine
  const savedClusters = new SavedClusters({ clock, random: random.fork('saved-clusters'), session, folderAccess })
  const lessons: LessonRunner = new LessonRunner({
    clock,
    lab,
    disk: resources.disk,
    directory: resources.lessonsDirectory,
    open: async (stores) => {
      // The user could not stop the load during the lesson.
      session.own?.local?.writeLoad.stop()
      const cluster = await session.openLesson(stores)
      const { host, stepping, liveLog } = cluster.requireLocal()
      const stopLogging = lessons.onProgress((progress) => {
        // The lesson changes its tables with its own client, and the page must show them at once.
        if (progress?.regionId !== undefined) cluster.invalidateTables()
        liveLog.addLesson(progress)
      })
      cluster.signal.addEventListener('abort', () => {
        stopLogging()
        lessons.clusterClosing().catch(onError)
      })
      const client = stepping.openRetryingClient()
      return {
        clock,
        tracing: stepping.controller,
        client,
        openProgram: () => stepping.openRetryingClient(),
        host,
        watch: () => stepping.controller.watch(),
        close: () => client.close().finally(() => session.closeLesson()),
      }
    },
  })
  const preferences = await openPreferences(env.disk, joinDiskPath(userDataPath, 'preferences.json'))
  if (preferences.damage !== undefined) session.warn(preferences.damage)
  const onError = (thrown: unknown) => {
    session.warn(SandboxError.from(thrown))
  }
  const finish = (id: string) => void preferences.finishLesson(id).catch(onError)
  lessons.onProgress((progress) => {
    if (progress?.state === 'done') finish(progress.lessonId)
  })
  lab.onChange(createChallengeJudge({ act: (position, texts) => lab.act(position, texts), onSolved: finish, onError }))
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
    lessons,
    ownEngines,
    workbench,
    lab,
    callRecorder: new CallRecorder({ session, openStream: openEngineCalls, workbench }),
    async close(): Promise<void> {
      // Every step runs even if an earlier one fails: the cluster must stop and unlock its workspace.
      shutdown.abort()
      const closeSteps = [
        () => workbench.close(),
        () => lab.close(),
        () => session.end(),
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
