import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ClusterClient } from '#database/client/cluster-client'
import type { ClusterTopology } from '#database/cluster/cluster-topology'
import type { KeyRange } from '#database/model/key-range'
import { isTransactionalKey } from '#database/model/keys/store-key'
import { SteppedCluster } from '#test/support/stepped-cluster'
import type { LessonProgress } from '#tools/lessons/lesson'
import { parseLesson } from '#tools/lessons/lesson-file'
import { LessonRunner, type LessonRunnerParts } from '#tools/lessons/lesson-runner'
import { LabInProcess } from './lab-in-process'

export const lessonsDirectory = join(import.meta.dirname, '..', '..', '..', 'resources', 'lessons')
const names = (await readdir(lessonsDirectory)).filter((name) => name.endsWith('.lesson'))

/** By file name. */
export const lessonSources: ReadonlyMap<string, string> = new Map(
  await Promise.all(names.map(async (name) => [name, await readFile(join(lessonsDirectory, name), 'utf8')] as const)),
)

/** By number. */
export const lessons = [...lessonSources]
  .map(([name, source]) => parseLesson(name.replace('.lesson', ''), source))
  .sort((one, other) => one.number - other.number)

/** The ids of those that need neither the Lab nor RocksDB. */
export const simulated = lessons
  .filter(({ picture }) => picture !== 'lab' && picture !== 'storage')
  .map(({ lessonId }) => lessonId)

/** {@link Classroom.state} without rows of the user. */
export const sound = {
  down: [],
  cutLinks: [],
  isFrozen: false,
  paused: [],
  breakpoints: [],
  rows: [],
}

/** Contains these files only. */
export async function lessonDisk(
  sources: ReadonlyMap<string, string>,
  disk: SteppedCluster['env']['disk'],
): Promise<Pick<LessonRunnerParts, 'disk' | 'directory'>> {
  await disk.makeDirectory('/lessons')
  for (const [name, source] of sources) await disk.replaceFile(`/lessons/${name}`, new TextEncoder().encode(source))
  return { disk, directory: '/lessons' }
}

async function countRows(client: ClusterClient, range: KeyRange): Promise<number> {
  const keys = new Set<Uint8Array>()
  for await (const { key } of (await client.transactions.begin()).scan(range)) keys.add(key)
  return keys.size
}

/** Lessons on a simulated cluster that a page looks at. */
export class Classroom {
  readonly cluster: SteppedCluster
  readonly runner: LessonRunner
  /** Everything that the runner has reported. */
  readonly told: Array<LessonProgress | undefined> = []

  private constructor(cluster: SteppedCluster, files: Pick<LessonRunnerParts, 'disk' | 'directory'>) {
    this.cluster = cluster
    const { client, host, controller, env, stepping } = cluster
    const openProgram = () => stepping.openRetryingClient()
    const watch = () => controller.watch()
    const close = () => Promise.resolve()
    const open = () => ({ clock: env.clock, client, openProgram, host, tracing: controller, watch, close })
    this.runner = new LessonRunner({ ...files, clock: env.clock, lab: new LabInProcess(), open })
    this.runner.onProgress((progress) => this.told.push(progress))
  }

  static async open(topology?: ClusterTopology, sources = lessonSources): Promise<Classroom> {
    const cluster = await SteppedCluster.start(topology)
    return new Classroom(cluster, await cluster.run(lessonDisk(sources, cluster.env.disk)))
  }

  start(lessonId: string): Promise<void> {
    return this.cluster.run(this.runner.start(lessonId))
  }

  stop(): Promise<void> {
    return this.cluster.run(this.runner.stop())
  }

  /** Until the lesson waits for the user or has ended. */
  async settle(): Promise<LessonProgress> {
    await this.cluster.until(() => this.runner.progress?.state !== 'working')
    if (this.runner.progress === undefined) throw new Error('No lesson is active.')
    return this.runner.progress
  }

  /** Continues until the lesson has ended. @param pauseMs how long the user reads */
  async finish(pauseMs = 0): Promise<LessonProgress> {
    for (;;) {
      const progress = await this.settle()
      if (progress.state !== 'waiting') return progress
      if (pauseMs > 0) await this.cluster.run(this.cluster.env.clock.sleep(pauseMs))
      this.runner.next()
    }
  }

  async tableNames(): Promise<readonly string[]> {
    return (await this.cluster.run(this.cluster.client.tables.list())).map(({ name }) => name)
  }

  /** Whether the schedulers change nothing. */
  async isResting(): Promise<boolean> {
    return (await this.cluster.run(this.cluster.client.scheduling.read())).isResting
  }

  /** Of the cluster, for comparison with the state before a lesson. */
  async state() {
    const { host, controller, client } = this.cluster
    const tables = await this.cluster.run(client.tables.list())
    const rows = tables.flatMap((table) =>
      client.tables
        .keys(table)
        .ranges(new Uint8Array(), undefined)
        .map((range) => (isTransactionalKey(range.start) ? countRows(client, range) : client.kv.count(range))),
    )
    return {
      down: host.nodes().filter(({ state }) => state !== 'running'),
      cutLinks: host.faults.cutLinks,
      isFrozen: controller.state.isFrozen,
      paused: controller.state.pauses,
      breakpoints: controller.state.breakpoints,
      rows: await this.cluster.run(Promise.all(rows)),
    }
  }
}
