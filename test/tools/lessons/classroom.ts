import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { SeededRandom, type Disk } from '#base/env'
import { SimulatedDisk } from '#base/env/simulated'
import { openSimulatedSandbox } from '#test/renderer/claims/live/simulated-program'
import type { LessonProgress } from '#tools/lessons/lesson'
import { parseLesson } from '#tools/lessons/lesson-file'
import type { LessonRunnerParts } from '#tools/lessons/lesson-runner'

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

/** Contains these files only. */
export async function lessonDisk(
  sources: ReadonlyMap<string, string>,
  disk: Disk,
): Promise<Pick<LessonRunnerParts, 'disk' | 'directory'>> {
  await disk.makeDirectory('/lessons')
  for (const [name, source] of sources) await disk.replaceFile(`/lessons/${name}`, new TextEncoder().encode(source))
  return { disk, directory: '/lessons' }
}

type Program = Awaited<ReturnType<typeof openSimulatedSandbox<() => void>>>

/** The whole program on simulated clusters, while a page is open. */
export class Classroom {
  readonly sandbox: Program['sandbox']
  readonly runner: Program['sandbox']['lessons']
  readonly clock: Program['simulation']['clock']
  readonly userHost: Program['host']
  readonly closePage: () => void
  /** Everything that the runner has reported. */
  readonly told: Array<LessonProgress | undefined> = []

  private constructor({ sandbox, simulation, served, host }: Program) {
    this.userHost = host
    this.sandbox = sandbox
    this.runner = sandbox.lessons
    this.clock = simulation.clock
    this.closePage = served
    this.runner.onProgress((progress) => this.told.push(progress))
  }

  static async open(sources = lessonSources): Promise<Classroom> {
    const { disk } = await lessonDisk(sources, new SimulatedDisk({ random: new SeededRandom(1) }))
    return new Classroom(
      await openSimulatedSandbox(
        3,
        1,
        ({ session }) => session.follow(({ local }) => [local?.stepping.controller.watch()]),
        undefined,
        false,
        disk,
      ),
    )
  }

  /** The cluster that the page shows. */
  get shown() {
    const until = async (isSo: () => boolean) => {
      if (!(await this.clock.runUntil(isSo, { timeMs: 60_000 })))
        throw new Error('The cluster did not get there within a minute.')
    }
    const { host, reader, stepping, liveLog } = this.sandbox.session.requireShown().requireLocal()
    return { host, client: reader.client, liveLog, until, controller: stepping.controller }
  }

  run<Result>(work: Promise<Result>): Promise<Result> {
    return this.clock.finish(work)
  }

  start(lessonId: string): Promise<void> {
    return this.run(this.runner.start(lessonId))
  }

  stop(): Promise<void> {
    return this.run(this.runner.stop())
  }

  /** Until the lesson waits for the user or has ended. */
  async settle(): Promise<LessonProgress> {
    await this.shown.until(() => this.runner.progress?.state !== 'working')
    if (this.runner.progress === undefined) throw new Error('No lesson is active.')
    return this.runner.progress
  }

  /** Continues until the lesson has ended. @param pauseMs how long the user reads */
  async finish(pauseMs = 0): Promise<LessonProgress> {
    for (;;) {
      const progress = await this.settle()
      if (progress.state !== 'waiting') return progress
      if (pauseMs > 0) await this.clock.advance(pauseMs)
      this.runner.next()
    }
  }

  async tableNames(): Promise<readonly string[]> {
    return (await this.run(this.shown.client.tables.list())).map(({ name }) => name)
  }
}
