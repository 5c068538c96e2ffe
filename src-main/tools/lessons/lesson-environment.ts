import type { LabPosition } from '../lab/lab-view'
import type { LessonMessage, LessonProgress, LessonSearch, LessonText } from './lesson'
import type { LessonStatement } from './lesson-file'

/** The environment in which a lesson runs: a temporary cluster, or a run of the Lab. */
export interface LessonEnvironment {
  /** The lesson's region, or undefined until the lesson has chosen it. */
  readonly regionId: number | undefined
  /** The trace id of the last traced request. */
  readonly traceId: string | undefined
  readonly search: LessonSearch | undefined
  readonly message: LessonMessage | undefined
  readonly values?: LessonProgress['values']
  readonly scene?: LessonProgress['scene']
  /** The position in the run, only in the Lab. */
  readonly position: LabPosition | undefined
  /**
   * Sets up the table or run that the lesson needs.
   * @throws SandboxError LESSON_FAILED, CANCELLED, and the errors of the cluster or the Lab
   */
  prepare(): Promise<void>
  /**
   * Executes one statement of the lesson.
   * @throws SandboxError LESSON_FAILED, CANCELLED, and the errors of the cluster or the Lab
   */
  perform(statement: LessonStatement): Promise<void>
  /** Replaces placeholders such as `{leader}`. */
  fillPlaceholders(text: LessonText): LessonText
  /** Resumes everything that the lesson has paused. */
  resume?(): Promise<void>
  /** Closes the clients that the lesson has opened. */
  close?(): Promise<void>
}
