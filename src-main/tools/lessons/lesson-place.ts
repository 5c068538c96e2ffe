import type { LabPosition } from '../lab/lab-view'
import type { LessonMessage, LessonProgress, LessonSearch, LessonText } from './lesson'
import type { LessonStatement } from './lesson-file'

/** Where a lesson runs: the open cluster, or a run of the Lab. */
export interface LessonPlace {
  /** Undefined until the lesson has chosen it. */
  readonly regionId: number | undefined
  /** The last traced request. */
  readonly traceId: string | undefined
  readonly search: LessonSearch | undefined
  readonly message: LessonMessage | undefined
  readonly values?: LessonProgress['values']
  readonly scene?: LessonProgress['scene']
  /** The position in the run, only in the Lab. */
  readonly position: LabPosition | undefined
  /** @throws SandboxError LESSON_FAILED, CANCELLED, and errors of the place */
  prepare(): Promise<void>
  /** @throws SandboxError LESSON_FAILED, CANCELLED, and errors of the place */
  perform(statement: LessonStatement): Promise<void>
  /** Replaces placeholders such as `{leader}`. */
  fill(text: LessonText): LessonText
  /** Resumes everything that the lesson has paused. */
  resume(): Promise<void>
  /** Ends all pauses. What the lesson has broken stays as it is while the user reads the last part. */
  end(): Promise<void>
  /** Repairs what the lesson broke, and removes its rows. */
  leave(): Promise<void>
}
