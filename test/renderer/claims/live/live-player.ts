import type { Lesson } from '#tools/lessons/lesson-file'
import { labLessonClaims, LabStop } from './lab-lesson-claims'
import { LessonCheck } from './lesson-check'
import { lessonClaims } from './lesson-claims'
import { LiveCheck } from './live-claims'
import { LivePage } from './live-page'
import { LiveTruth } from './live-truth'
import { ProgramProcess } from './program-process'
import { playScene, takeLesson, type SceneName } from './scenes'

/**
 * Plays scenes and lessons, one at a time. Each returns the false sentences with the truth; an empty text if there are none.
 * The stores have `stagedEngine` if the name of the scene mentions "an added Engine".
 */
export class LivePlayer {
  /** The ids of the texts of Live that were checked, and the texts of lessons. */
  readonly met = new Set<string>()
  readonly #program = new ProgramProcess()

  scene(name: SceneName, stores: number): Promise<string> {
    return this.use(name, stores, (page) => playScene(name, page, stores))
  }

  /** For a scene that a test plays itself. */
  async use(name: string, stores: number, play: (page: LivePage) => Promise<void>): Promise<string> {
    const { check } = await this.#play(stores, name, play)
    return this.#report(check)
  }

  /** @param readingMs how long the user reads each text */
  async lesson(lesson: Lesson, readingMs: number): Promise<string> {
    const { check, truth, result } = await this.#play(lesson.stores, lesson.lessonId, (page) =>
      takeLesson(page, lesson, readingMs),
    )
    const texts = new LessonCheck()
    for (const { told, events } of result) {
      for (const event of events) {
        const then = new LiveTruth(truth, told.at(-1)?.regionId ?? 0, event)
        texts.check(lesson, lessonClaims[lesson.lessonId] ?? {}, told, then, `event ${event}`)
      }
    }
    return this.#report(check, texts)
  }

  /** Only its texts: the Lab's screen has a test of its own. */
  async labLesson(lesson: Lesson): Promise<string> {
    const taken = await this.#program.call('takeLabLesson', lesson.lessonId)
    const texts = new LessonCheck()
    for (const [number, stop] of taken.stops.entries()) {
      texts.check(
        lesson,
        labLessonClaims[lesson.lessonId] ?? {},
        [stop],
        new LabStop(taken, number),
        JSON.stringify(stop.position),
      )
    }
    return this.#report(texts)
  }

  /** The truth of the last scene. */
  truth() {
    return this.#program.call('truth')
  }

  close(): Promise<void> {
    return this.#program.close()
  }

  async #play<Result>(stores: number, name: string, use: (page: LivePage) => Promise<Result>) {
    const page = new LivePage(this.#program)
    try {
      await page.open(stores, name.includes('an added Engine'))
      const result = await use(page)
      const truth = await this.#program.call('truth')
      const check = new LiveCheck()
      check.check(page.screens, truth, `"${name}" with ${stores} stores`)
      return { check, truth, result }
    } finally {
      page.close()
    }
  }

  #report(...checks: ReadonlyArray<LiveCheck | LessonCheck>): string {
    for (const { met } of checks) for (const id of met) this.met.add(id)
    return checks.flatMap(({ falsehoods }) => [...falsehoods.values()]).join('\n\n')
  }
}
