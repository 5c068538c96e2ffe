import { callTRPCProcedure, getTRPCErrorFromUnknown } from '@trpc/server'
import { errorForPage } from '#app/api/error-shape'
import { EventHub } from '#app/api/events/event-hub'
import { publishSandbox } from '#app/api/events/publish-sandbox'
import { apiRouter } from '#app/api/router'
import type { ApiContext } from '#app/api/trpc'
import type { Machine } from '#app/session/machine'
import { openSandbox, type Sandbox } from '#app/session/open-sandbox'
import { simulatedEnv, type Simulation } from '#base/env/simulated'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { absentPart } from '#test/support/absent-part'
import { DelayedEvents } from '#test/support/delayed-events'
import { stagedEngine } from '#test/support/staged-engine'
import { SimulatedCluster, type SimulatedClusterOptions } from '#tools/simulation/cluster/simulated-cluster'
import { lessonFiles } from './lesson-files'
import { ProgramWatch } from './program-watch'
import type { TrueProgram } from './true-program'

/** A call of the page. `end` ends the subscription with this id. */
export interface PageCall {
  readonly id: number
  readonly type: 'query' | 'mutation' | 'subscription' | 'end'
  readonly path: string
  readonly input: unknown
}

/** The result of a call, or the next data of a subscription. */
export interface ProgramAnswer {
  readonly id: number
  readonly data?: unknown
  readonly error?: SerializedSandboxError
}

type Watch = Pick<ProgramWatch, 'truth' | 'settled'>

/** To the page. What happens meanwhile arrives together with the answer. */
const TRAVEL_MS = 5

/** The whole program behind the page, with its API, on a simulated cluster. Time passes only in {@link pass}. */
export class SimulatedProgram {
  readonly #simulation: Simulation
  readonly #watch: Watch
  readonly #context: ApiContext
  readonly #subscriptions = new Map<number, AbortController>()
  readonly #answers: ProgramAnswer[] = []

  private constructor(simulation: Simulation, watch: Watch, context: ApiContext) {
    this.#simulation = simulation
    this.#watch = watch
    this.#context = context
  }

  /** With a running cluster that has no table. */
  static async open(stores: number, hasAddedEngine = false): Promise<SimulatedProgram> {
    const {
      simulation,
      watch,
      sandbox,
      served: hub,
    } = await openSimulatedSandbox(
      stores,
      1,
      (opened) => {
        const events = new EventHub(opened.env)
        publishSandbox(opened, events)
        return events
      },
      undefined,
      hasAddedEngine,
    )
    const dialogs = { chooseDirectory: undefined, chooseEngine: undefined, openCode: undefined }
    return new SimulatedProgram(simulation, watch, { ...sandbox, ...dialogs, hub })
  }

  get truth(): TrueProgram {
    return this.#watch.truth
  }

  /** Begins the calls, and lets time pass until there is something for the page, or for `maxMs`. */
  async pass(calls: readonly PageCall[], maxMs: number) {
    const { clock } = this.#simulation
    for (const call of calls) void this.#answer(call)
    const after = (isDone: () => boolean) => () => {
      this.#watch.settled()
      return isDone()
    }
    const hasAnswers = await clock.runUntil(
      after(() => this.#answers.length > 0),
      { timeMs: maxMs },
    )
    if (hasAnswers)
      await clock.runUntil(
        after(() => false),
        { timeMs: TRAVEL_MS },
      )
    return { event: clock.nowUs, answers: this.#answers.splice(0) }
  }

  async #answer({ id, type, path, input }: PageCall): Promise<void> {
    if (type === 'end') return this.#subscriptions.get(id)?.abort()
    if (type === 'mutation') this.truth.commands.push({ at: this.#simulation.clock.nowUs, path, input })
    const ending = new AbortController()
    if (type === 'subscription') this.#subscriptions.set(id, ending)
    try {
      const data: unknown = await callTRPCProcedure({
        router: apiRouter,
        ctx: this.#context,
        path,
        type,
        signal: ending.signal,
        batchIndex: 0,
        getRawInput: () => Promise.resolve(input),
      })
      if (type !== 'subscription') this.#answers.push({ id, data })
      else {
        for await (const [cursor, batch] of data as AsyncIterable<readonly [string, unknown]>) {
          this.#answers.push({ id, data: { id: cursor, data: batch } })
        }
      }
    } catch (thrown) {
      this.#answers.push({
        id,
        error: errorForPage(getTRPCErrorFromUnknown(thrown), path, this.#context.session.shown?.reader.lastNames),
      })
    }
  }
}

/**
 * Opens the program on a running simulated cluster that has no table, and watches what really happens in it.
 * During a lesson, `watch.truth` is about the lesson's cluster.
 *
 * @param serve is called before the cluster opens, so that it misses no event
 * @param ownParts returns parts of the machine in place of the usual ones
 */
export async function openSimulatedSandbox<Served>(
  stores: number,
  seed: number,
  serve: (sandbox: Sandbox) => Served,
  ownParts: (machine: Machine) => Partial<Machine> = () => ({}),
  hasAddedEngine = false,
  resourceDisk = lessonFiles,
) {
  const simulation = simulatedEnv({ seed })
  const { clock } = simulation
  const engines = { added: hasAddedEngine ? [stagedEngine] : [] }
  const user = await clock.finish(createWatched(simulation, { topology: { coordinators: 1, stores }, engines }))
  const { cluster, delays } = user
  let lesson = user
  const shown = (): Watched => (sandbox.session.view.isLesson ? lesson : user)
  const openHost: Machine['openHost'] = async ({ directory, topology, schedulers }) => {
    if (directory !== undefined) return cluster.host
    // Events count from a wall time in whole milliseconds, and the truth compares them in microseconds.
    await clock.sleep(1 - (clock.nowUs % 1000) / 1000)
    lesson = await createWatched(simulatedEnv({ seed: `${seed} ${clock.nowUs}`, clock }), { topology, schedulers })
    // The click that starts the lesson comes before its cluster exists.
    const start = user.watch.truth.commands.findLast(({ path }) => path === 'lessons.start')
    if (start !== undefined) lesson.watch.truth.commands.push(start)
    lesson.delays.delayMs = delays.delayMs
    return lesson.cluster.host
  }
  const machine = { ...machineOf(cluster, shown, resourceDisk), openHost, startLabThread: () => absentPart<never>() }
  const opening = openSandbox({ ...machine, ...ownParts(machine) }, { userDataDirectory: '/home' })
  const sandbox: Sandbox = await cluster.run(opening)
  const served = serve(sandbox)
  const where = { kind: 'directory', directory: '/cluster' } as const
  await cluster.run(sandbox.session.open({ where, topology: undefined, engine: 'memory' }))
  await clock.runUntil(() => sandbox.session.view.phase === 'running')
  let followedLesson = lesson
  sandbox.session.onChange(({ phase, isLesson }) => {
    shown().watch.look()
    if (!isLesson || phase !== 'running' || followedLesson === lesson) return
    followedLesson = lesson
    lesson.watch.nameRowsBy(sandbox.session.requireShown().reader.lastNames)
    lesson.watch.followRequests(sandbox.session.requireShown().requireLocal().stepping.controller)
  })
  cluster.host.subscribe(() => void (sandbox.session.view.remote && user.watch.look()))
  user.watch.nameRowsBy(sandbox.session.requireShown().reader.lastNames)
  user.watch.followRequests(sandbox.session.requireShown().requireLocal().stepping.controller)
  const watch: Watch = {
    get truth() {
      return shown().watch.truth
    },
    settled() {
      user.watch.settled()
      if (shown() !== user) lesson.watch.settled()
    },
  }
  return { simulation, watch, sandbox, served, delays, host: cluster.host }
}

type Watched = Awaited<ReturnType<typeof createWatched>>

async function createWatched(simulation: Simulation, options: SimulatedClusterOptions) {
  const watch = new ProgramWatch(simulation, () => cluster)
  const cluster: SimulatedCluster = await SimulatedCluster.create(simulation, {
    ...options,
    hooks: (nodeId, isCurrent) => watch.hooks(nodeId, isCurrent),
    onEnd: (nodeId) => watch.ended(nodeId),
  })
  const delays = new DelayedEvents(cluster.host, cluster.env.clock)
  watch.truth.delays = delays.spans
  return { cluster, watch, delays }
}

function machineOf(
  cluster: SimulatedCluster,
  shown: () => Watched,
  disk: Machine['resources']['disk'],
): Omit<Machine, 'openHost' | 'startLabThread'> {
  const versions = { electron: null, chromium: null, node: '20.0.0', v8: '11.0' }
  return {
    host: 'headless',
    processId: 1,
    env: cluster.env,
    freeThreads: 1,
    runtime: { versions, operatingSystem: 'linux', architecture: 'x64' },
    rpc: {
      createChannels: () => shown().watch.channels(shown().cluster.createChannels()),
      openStream: (...given) =>
        shown()
          .cluster.network.transport('host')
          .openStream(...given),
    },
    engines: [{ name: 'memory', package: null, version: '1.0.0', load: () => Promise.resolve() }],
    hostMetrics: () => ({ residentBytes: 0, heapUsedBytes: 0, cpuMs: 0 }),
    createEngineRunner: () => absentPart(),
    watchCode: () => () => undefined,
    resources: {
      disk,
      lessonsDirectory: '/lessons',
      runsDirectory: '/lab',
      enginesDirectory: '',
    },
  }
}
