import type { LessonRunner } from '../../src-main/tools/lessons/lesson-runner'
import type { SessionStepping } from '../../src-main/app/session/session-stepping'
import type { ClusterMetricsRecorder } from '../../src-main/app/session/cluster-metrics-recorder'
import type { Session } from '../../src-main/app/session/session'
import type { FileOpener } from '../../src-main/app/session/file-opener'
import type { Env } from '../../src-main/base/env'
import type { Simulation } from '../../src-main/base/env/simulated'
import { simulatedEnv } from '../../src-main/base/env/simulated'
import { openPreferences } from '../../src-main/app/session/preferences'
import { createRawEngineRegistry } from '../../src-main/database/cluster/engines/raw-engine-registry'
import type { RawEngineEntry } from '../../src-main/database/cluster/engines/raw-engine-registry'
import type { Sandbox } from '../../src-main/app/session/open-sandbox'
import { absentPart } from './absent-part'
import { closedSession } from './closed-session'

/** On a simulated machine, whose clock only the test advances. */
export interface TestSandbox {
  readonly sandbox: Sandbox
  readonly simulation: Simulation
  readonly env: Env
}

const memoryOnly: readonly RawEngineEntry[] = [
  { name: 'memory', package: null, version: '1.2.3', load: () => Promise.resolve() },
]

export async function openTestSandbox(entries: readonly RawEngineEntry[] = memoryOnly): Promise<TestSandbox> {
  const simulation = simulatedEnv({ seed: 7 })
  const env = simulation.addNode('host').env
  await env.disk.makeDirectory('/home/settings')
  const sandbox: Sandbox = {
    env,
    host: 'headless',
    runtime: {
      versions: { electron: null, chromium: null, node: '20.0.0', v8: '11.0' },
      operatingSystem: 'linux',
      architecture: 'x64',
    },
    notKept: undefined,
    engines: createRawEngineRegistry(entries),
    preferences: await openPreferences(env.disk, '/home/settings/preferences.json'),
    log: { directory: '/home/settings/logs', write: () => undefined, close: () => Promise.resolve() },
    session: absentPart<Session>({
      view: { ...closedSession, workspace: { directory: '/home/workspace', name: 'workspace' } },
    }),
    connections: absentPart(),
    savedClusters: absentPart(),
    files: absentPart<FileOpener>({ last: undefined }),
    reader: absentPart(),
    overviews: absentPart(),
    regionRows: absentPart(),
    lastHour: absentPart(),
    regionChanges: absentPart(),
    scheduling: absentPart(),
    tables: absentPart(),
    vectors: absentPart(),
    keyspace: absentPart(),
    metrics: absentPart<ClusterMetricsRecorder>({ watch: () => () => undefined }),
    heat: absentPart(),
    history: absentPart(),
    liveRegions: absentPart(),
    keepLeaders: () => () => undefined,
    overviewWatch: absentPart(),
    stepping: absentPart<SessionStepping>({ watch: () => () => undefined }),
    writeLoad: absentPart(),
    ownEngines: absentPart(),
    workbench: absentPart(),
    ownRafts: absentPart(),
    raftBench: absentPart(),
    lab: absentPart(),
    engineCalls: absentPart(),
    callRecorder: absentPart(),
    lessons: absentPart<LessonRunner>({ progress: undefined }),
    close: () => Promise.resolve(),
  }
  return { sandbox, simulation, env }
}
