import { Emitter } from '#base/emitter'
import type { Clock, Disk } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { SerialQueue } from '#base/queues'
import { joinDiskPath } from '#database/cluster/workspace/disk-path'
import { text } from '#locales/tools/lab-text'
import { LabLesson, type LessonLab } from './lab-lesson'
import {
  lessonParts,
  type LessonPart,
  type LessonProgress,
  type LessonQuestion,
  type LessonSummary,
  type LessonText,
} from './lesson'
import type { LessonEnvironment } from './lesson-environment'
import { lessonFailed, toLessonError } from './lesson-failure'
import { parseLesson, type Lesson, type LessonStatement } from './lesson-file'
import { LessonRun, type LessonRunParts } from './lesson-run'

export interface LessonRunnerParts {
  readonly disk: Pick<Disk, 'list' | 'readFile'>
  /** The folder of the lesson files, as a `Disk` path. */
  readonly directory: string
  readonly clock: Clock
  readonly lab: LessonLab
  /** Starts a temporary cluster with this number of stores, and connects a lesson to it. */
  open(stores: number): Promise<LessonRunParts & ClusterConnection>
}

interface ClusterConnection {
  /** Attaches as a debugger, so that breakpoints pause requests. Returns a function that detaches. */
  watch(): () => void
  /** Stops and deletes the cluster. */
  close(): Promise<void>
}

interface ActiveLesson {
  readonly lesson: Lesson
  readonly connection: ClusterConnection
  readonly environment: LessonEnvironment
  readonly stopController: AbortController
  progress: LessonProgress
  /** Ends the current wait for the user. */
  proceed: () => void
  /** The lesson is its cluster's debugger until it ends, so its pauses last while the page is away. */
  readonly detachDebugger: () => void
  /** A promise that resolves when the lesson has stopped performing steps. It never rejects. */
  completion: Promise<void>
}

const LESSON_EXTENSION = '.lesson'
/** The time limit for one statement, which ensures that a lesson always ends. */
const STATEMENT_TIMEOUT_MS = 60_000

/** Loads lessons, and runs one at a time, step by step, on a temporary cluster or in the Lab. */
export class LessonRunner {
  readonly #parts: LessonRunnerParts
  readonly #progressEmitter = new Emitter<void>()
  #activeLesson: ActiveLesson | undefined
  /** Starts and stops take turns, so that there is at most one temporary cluster. */
  readonly #queue = new SerialQueue()

  constructor(parts: LessonRunnerParts) {
    this.#parts = parts
  }

  get progress(): LessonProgress | undefined {
    return this.#activeLesson?.progress
  }

  /** Reports each change of progress, and undefined when the lesson ends. Returns a function that unsubscribes. */
  onProgress(listener: (progress: LessonProgress | undefined) => void): () => void {
    return this.#progressEmitter.event(() => listener(this.progress))
  }

  /** Returns all lessons, ordered by their numbers. */
  async list(): Promise<readonly LessonSummary[]> {
    const entries = await this.#parts.disk.list(this.#parts.directory)
    const ids = entries.flatMap(({ name }) =>
      name.endsWith(LESSON_EXTENSION) ? [name.slice(0, -LESSON_EXTENSION.length)] : [],
    )
    const lessons = await Promise.all(ids.map((lessonId) => this.#readLesson(lessonId)))
    return lessons
      .map(({ question: _question, parts: _parts, ...summary }) => summary)
      .sort((left, right) => left.number - right.number)
  }

  /**
   * Starts a lesson after stopping the current one.
   * @throws SandboxError LESSON_NOT_FOUND, LESSON_SYNTAX, and the errors of starting a cluster
   */
  start(lessonId: string): Promise<void> {
    return this.#queue.run(() => this.#start(lessonId))
  }

  async #start(lessonId: string): Promise<void> {
    const lesson = await this.#readLesson(lessonId)
    await this.#stop()
    const stopController = new AbortController()
    const { connection, environment } = await this.#createEnvironment(lesson, stopController.signal)
    const activeLesson: ActiveLesson = {
      lesson,
      connection,
      environment,
      stopController,
      progress: initialProgressOf(lesson),
      proceed: () => undefined,
      detachDebugger: connection.watch(),
      completion: Promise.resolve(),
    }
    this.#activeLesson = activeLesson
    this.#progressEmitter.fire()
    activeLesson.completion = this.#performLesson(activeLesson)
  }

  async #createEnvironment(
    lesson: Lesson,
    signal: AbortSignal,
  ): Promise<Pick<ActiveLesson, 'connection' | 'environment'>> {
    if (lesson.lab !== undefined) {
      const connection = { watch: () => () => undefined, close: () => Promise.resolve() }
      return { connection, environment: new LabLesson(this.#parts.lab, lesson.lab, signal) }
    }
    const parts = await this.#parts.open(lesson.stores)
    const onTrace = () => {
      if (this.#activeLesson !== undefined) this.#updateProgress(this.#activeLesson, {})
    }
    return { connection: parts, environment: new LessonRun(lesson, parts, signal, onTrace) }
  }

  /** Advances a waiting lesson to its next step. @throws SandboxError LESSON_NOT_WAITING */
  next(): void {
    const activeLesson = this.#activeLesson
    if (activeLesson?.progress.state !== 'waiting') {
      throw new SandboxError('LESSON_NOT_WAITING', text('labErrors.notWaiting'), {
        advice: text('sessionErrors.adviceFor.LESSON_NOT_WAITING'),
      })
    }
    this.#updateProgress(activeLesson, { state: 'working', step: activeLesson.progress.step + 1 })
    activeLesson.proceed()
  }

  /** Ends the lesson at any point, and deletes its cluster. */
  stop(): Promise<void> {
    return this.#queue.run(() => this.#stop())
  }

  /** Ends the lesson whose cluster is closing, unless it has already ended. */
  async clusterClosing(): Promise<void> {
    if (this.#activeLesson !== undefined && this.#activeLesson.lesson.lab === undefined) await this.stop()
  }

  /**
   * Fails the lesson, because its texts describe only a cluster that the lesson alone has changed. The cluster stays, so
   * that the user sees the effect of the change.
   */
  clusterChangedByUser(): void {
    const activeLesson = this.#activeLesson
    if (activeLesson === undefined || activeLesson.lesson.lab !== undefined) return
    if (activeLesson.progress.state === 'done') return
    this.#fail(activeLesson, lessonFailed('changedByUser'))
    activeLesson.stopController.abort()
    activeLesson.proceed()
  }

  #fail(activeLesson: ActiveLesson, error: SandboxError): void {
    const failure = { state: 'failed', error: error.serialize() } as const
    this.#updateProgress(activeLesson, { ...failure, question: undefined, action: undefined })
  }

  async #stop(): Promise<void> {
    const activeLesson = this.#activeLesson
    if (activeLesson === undefined) return
    this.#activeLesson = undefined
    activeLesson.stopController.abort()
    activeLesson.proceed()
    this.#progressEmitter.fire()
    await Promise.all([activeLesson.environment.close?.(), activeLesson.connection.close()])
    // The Lab outlasts the lesson, so a late statement could change the next run.
    if (activeLesson.lesson.lab !== undefined) await activeLesson.completion
  }

  async #performLesson(activeLesson: ActiveLesson): Promise<void> {
    try {
      await activeLesson.environment.prepare()
      for (const part of lessonParts) await this.#performPart(activeLesson, part)
      await this.#endPauses(activeLesson)
      this.#updateProgress(activeLesson, { state: 'done' })
    } catch (thrown) {
      this.#fail(activeLesson, toLessonError(thrown))
      await this.#endPauses(activeLesson)
    } finally {
      activeLesson.detachDebugger()
    }
  }

  async #performPart(activeLesson: ActiveLesson, part: LessonPart): Promise<void> {
    const { lesson, environment } = activeLesson
    const { say, steps } = lesson.parts[part]
    const question = part === 'guess' ? fillQuestion(lesson.question, environment) : undefined
    this.#updateProgress(activeLesson, { part, say: environment.fillPlaceholders(say), question, action: undefined })
    for (const step of steps) {
      if (step.kind === 'statement') await this.#performStatement(activeLesson, step.statement)
      else if (step.kind === 'action') await this.#waitForUser(activeLesson, environment.fillPlaceholders(step.text))
      else this.#updateProgress(activeLesson, { say: environment.fillPlaceholders(step.text), action: undefined })
    }
    if (part !== 'keep') await this.#waitForUser(activeLesson, undefined)
  }

  async #performStatement(activeLesson: ActiveLesson, statement: LessonStatement): Promise<void> {
    throwIfStopped(activeLesson)
    const timeoutController = new LinkedAbortController(activeLesson.stopController.signal)
    const timeout = this.#parts.clock.sleep(STATEMENT_TIMEOUT_MS, timeoutController.signal).then(() => {
      throw lessonFailed('notAnswered')
    })
    try {
      await Promise.race([activeLesson.environment.perform(statement), timeout])
    } finally {
      timeoutController.abort()
    }
  }

  /** Waits until the user continues. */
  async #waitForUser(activeLesson: ActiveLesson, action: LessonText | undefined): Promise<void> {
    throwIfStopped(activeLesson)
    await new Promise<void>((resolve) => {
      activeLesson.proceed = resolve
      this.#updateProgress(activeLesson, { action, state: 'waiting' })
    })
    throwIfStopped(activeLesson)
  }

  /** Resumes what the lesson has paused. It ignores errors, because the user can see any pause that remains. */
  async #endPauses(activeLesson: ActiveLesson): Promise<void> {
    if (this.#activeLesson === activeLesson) await activeLesson.environment.resume?.().catch(() => undefined)
  }

  #updateProgress(active: ActiveLesson, fields: Partial<LessonProgress>): void {
    if (this.#activeLesson !== active || active.progress.state === 'failed') return
    const { regionId, traceId, search, message, position, values, scene } = active.environment
    active.progress = { ...active.progress, regionId, traceId, search, message, position, values, scene, ...fields }
    this.#progressEmitter.fire()
  }

  async #readLesson(lessonId: string): Promise<Lesson> {
    // The pattern prevents path traversal out of the lessons folder.
    if (!/^[a-z0-9-]+$/.test(lessonId)) throw lessonNotFoundError(lessonId)
    const path = joinDiskPath(this.#parts.directory, `${lessonId}${LESSON_EXTENSION}`)
    const bytes = await this.#parts.disk.readFile(path).catch(ignoreNotFound)
    if (bytes === undefined) throw lessonNotFoundError(lessonId)
    return parseLesson(lessonId, new TextDecoder().decode(bytes))
  }
}

function throwIfStopped({ stopController }: ActiveLesson): void {
  if (stopController.signal.aborted) throw new SandboxError('CANCELLED', text('labErrors.lessonStopped'))
}

const lessonNotFoundError = (lessonId: string) =>
  new SandboxError('LESSON_NOT_FOUND', text('labErrors.noLesson', { lesson: lessonId }), { details: { lessonId } })

const fillQuestion = (
  { text, answers, because, verdictAfter }: LessonQuestion,
  environment: LessonEnvironment,
): LessonQuestion => ({
  text: environment.fillPlaceholders(text),
  answers: answers.map((answer) => ({ ...answer, text: environment.fillPlaceholders(answer.text) })),
  because: environment.fillPlaceholders(because),
  verdictAfter,
})

const initialProgressOf = ({ lessonId, number, title, about, lab, picture }: Lesson): LessonProgress => ({
  lessonId,
  number,
  title,
  lab,
  picture,
  part: 'see',
  step: 1,
  say: about,
  question: undefined,
  action: undefined,
  position: undefined,
  regionId: undefined,
  search: undefined,
  message: undefined,
  traceId: undefined,
  state: 'working',
  error: undefined,
})
