import type { FileOpener } from '#app/session/file-opener'
import type { Sandbox } from '#app/session/open-sandbox'
import { openPreferences } from '#app/session/preferences'
import type { Session } from '#app/session/session'
import type { Env } from '#base/env'
import { simulatedEnv, type Simulation } from '#base/env/simulated'
import { createRawEngineRegistry, type RawEngineEntry } from '#database/cluster/engines/raw-engine-registry'
import type { LessonRunner } from '#tools/lessons/lesson-runner'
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
      shown: undefined,
      follow: () => () => undefined,
    }),
    connections: absentPart(),
    savedClusters: absentPart(),
    files: absentPart<FileOpener>({ last: undefined }),
    ownEngines: absentPart(),
    workbench: absentPart(),
    lab: absentPart(),
    callRecorder: absentPart(),
    lessons: absentPart<LessonRunner>({ progress: undefined, clusterChangedByUser: () => undefined }),
    close: () => Promise.resolve(),
  }
  return { sandbox, simulation, env }
}
