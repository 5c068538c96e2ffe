import { SeededRandom } from '#base/env/seeded-random'
import type { LessonProgress } from '#tools/lessons/lesson'
import type { Lesson } from '#tools/lessons/lesson-file'
import { labLessonClaims, LabStop } from '../claims/live/lab-lesson-claims'
import { LessonCheck } from '../claims/live/lesson-check'
import { lessonClaims } from '../claims/live/lesson-claims'
import { lessons } from '../claims/live/lesson-files'
import { LiveTruth } from '../claims/live/live-truth'
import type { LivePlace } from '../claims/live/read-screen'
import type { TrueProgram } from '../claims/live/true-program'
import type { Finding } from './finding'
import type { ServedProgram } from './served-program'
import type { UserRun } from './user-run'

/** The lessons about files need RocksDB. */
const possibleLessons = lessons.filter(({ picture }) => picture !== 'storage')
/** A lesson must offer its next button within this time, in ms. */
const PATIENCE_MS = 90_000
const POLL_MS = 400
const NEXT_BUTTONS = '.lesson :is(footer, .answers) > button'

/** A lesson that waits for the user, and the event at which the user reads it. */
interface Stop {
  readonly progress: LessonProgress
  readonly event: number
}

/** Takes lessons by their buttons, and checks their texts. */
export class LessonVisits {
  /** The lesson and the user's answer, which the claims of the lesson's panel need. */
  place: LivePlace = {}
  readonly #check = new LessonCheck()
  readonly met = this.#check.met
  readonly #program: ServedProgram
  readonly #report: (finding: Finding) => void

  constructor(program: ServedProgram, report: (finding: Finding) => void) {
    this.#program = program
    this.#report = report
  }

  /** Starts a lesson on Learn, continues, answers its question, and leaves. One user in three leaves early. */
  async visit(run: UserRun, choice: number): Promise<void> {
    const { window } = run
    const random = new SeededRandom(choice)
    const lesson = possibleLessons[choice % possibleLessons.length]!
    const maxStops = random.chance(1 / 3) ? random.integer(1, 5) : Infinity
    const isRight = random.chance(0.5)
    this.place = { lesson: lesson.number, isRight }
    await window.goTo('/learn')
    await window.click({ selector: '.chapter li', choice: lessons.indexOf(lesson) })
    const stops: Stop[] = []
    while (stops.length < maxStops) {
      const progress = await this.#nextStop(run, lesson)
      if (progress === undefined) break
      await run.look()
      // The next click has its first effects at the present time.
      stops.push({ progress, event: this.#program.clock.nowUs - 1 })
      if (progress.state === 'done') break
      const answer = progress.question?.answers.findIndex((each) => each.isRight === isRight) ?? 0
      await window.click({ selector: NEXT_BUTTONS, choice: answer })
    }
    // Many texts say what the lesson will do next, so they are true only if it continues.
    if (stops.at(-1)?.progress.state === 'done') this.#checkTexts(lesson, stops, this.#program.truth)
    await window.click({ selector: '.lesson > header button', text: 'live.lesson.(end|close)' })
    const { lessons: runner, session } = this.#program.sandbox
    if (!(await window.wait(PATIENCE_MS, () => runner.progress === undefined && !session.view.isLesson)))
      this.#report({ rule: 'A lesson does not end', detail: lesson.lessonId })
  }

  /** Waits for the lesson's next button. Reports a lesson that fails or hangs, and then returns undefined. */
  async #nextStop({ window }: UserRun, { lessonId }: Lesson): Promise<LessonProgress | undefined> {
    const runner = this.#program.sandbox.lessons
    for (let waitedMs = 0; waitedMs < PATIENCE_MS; waitedMs += POLL_MS) {
      await window.wait(POLL_MS)
      const { progress } = runner
      if (progress?.state === 'failed') break
      if (progress && progress.state !== 'working' && (await window.probe('has', { selector: NEXT_BUTTONS })))
        return progress
    }
    this.#report({ rule: `A lesson does not continue: ${lessonId}`, detail: JSON.stringify(runner.progress ?? null) })
    return undefined
  }

  #checkTexts(lesson: Lesson, stops: readonly Stop[], program: TrueProgram): void {
    const { lessonId, picture } = lesson
    for (const [number, { progress, event }] of stops.entries()) {
      if (picture === 'lab') {
        this.#check.check(lesson, labLessonClaims[lessonId] ?? {}, [progress], this.#labStop(stops, number), 'the Lab')
      } else {
        const truth = new LiveTruth(program, progress.regionId ?? 0, event)
        this.#check.check(lesson, lessonClaims[lessonId] ?? {}, [progress], truth, `event ${event}`)
      }
    }
    for (const [text, detail] of this.#check.falsehoods)
      this.#report({ rule: `A lesson is wrong: ${text.slice(0, 60)}`, detail })
  }

  #labStop(stops: readonly Stop[], number: number): LabStop {
    const truths = new Map(this.#program.lab.truth.branches.map(({ name, run }) => [name, run]))
    const [regionId = 0] = truths.get('main')?.replicas.keys() ?? []
    return new LabStop({ stops: stops.map(({ progress }) => progress), regionId, truths }, number)
  }
}
