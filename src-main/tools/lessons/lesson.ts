import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { Epoch } from '#database/model/epoch'
import type { LabPosition } from '../lab/lab-view'
import type { LessonChapter } from './common/lesson-chapters'

export interface LessonText {
  readonly en: string
  readonly zh: string
}

/** The parts of a lesson, in their order. */
export const lessonParts = ['see', 'guess', 'do', 'keep'] as const
export type LessonPart = (typeof lessonParts)[number]

/**
 * The diagrams that a lesson can show. `stores` and `ranges` are on the Live screen, and `storage` is on the
 * tab Files of Stores.
 */
export const lessonPictures = ['stores', 'inside', 'ranges', 'storage', 'lab'] as const
export type LessonPicture = (typeof lessonPictures)[number]

/** The search for a row in the raw engine of a store. */
export interface LessonSearch {
  readonly storeId: number
  /** The row's key in hex; undefined until the lesson searches for it. */
  readonly key: string | undefined
}

/** A message from one store to another. */
export interface LessonMessage {
  readonly from: number
  readonly to: number
}

/** The facts about a lesson's clients that no node reports to the log of events. */
export interface LessonScene {
  /** The region's epoch as the user's client has cached it, or undefined after the client's first traced request. */
  readonly knownEpoch?: Epoch | undefined
  /** The region's epoch after a split. */
  readonly epoch?: Epoch
  /** The user's last request, if it read one replica directly. `value` is undefined if the row is missing. */
  readonly read?: { readonly storeId: number; readonly row: string; readonly value: string | undefined } | undefined
  /** Whether the lesson has stopped the program of the traced transfer. */
  readonly isProgramStopped?: boolean
  /** The transfer of a second program, which is not traced. */
  readonly transfer?: { readonly amount: number; readonly from: string; readonly to: string } | undefined
}

/** A lesson as the list of lessons shows it. */
export interface LessonSummary {
  /** The name of the lesson's file in resources/lessons, such as `one-write`. */
  readonly lessonId: string
  /** The lesson's number, from 1. Lessons are listed in this order. */
  readonly number: number
  readonly chapter: LessonChapter
  readonly title: LessonText
  /** The lesson's subject in one sentence. */
  readonly about: LessonText
  /** The time that a reader needs for the lesson. */
  readonly minutes: number
  /** The number of stores in the lesson's cluster, or 0 in the Lab. */
  readonly stores: number
  readonly picture: LessonPicture
  /** The id of the Lab example that the lesson uses, or undefined for a lesson on a cluster. */
  readonly lab: string | undefined
}

/** The multiple-choice question of a lesson. */
export interface LessonQuestion {
  readonly text: LessonText
  /** The possible answers, of which exactly one is right. */
  readonly answers: ReadonlyArray<{ readonly text: LessonText; readonly isRight: boolean }>
  /** The explanation of the right answer. */
  readonly because: LessonText
  /** The number of actions in `do` after which the cluster has shown the answer, from 1. */
  readonly verdictAfter: number
}

/** The state of the running lesson, as the screen shows it. */
export interface LessonProgress {
  readonly lessonId: string
  readonly number: number
  readonly title: LessonText
  /** The example run in which the lesson takes place; undefined on a cluster. */
  readonly lab: string | undefined
  readonly picture: LessonPicture
  readonly part: LessonPart
  /** The number of the current step, from 1. Each `lessons.next` begins the next one. */
  readonly step: number
  /** The position in the Lab's run; undefined on a cluster. */
  readonly position: LabPosition | undefined
  /** The text that the user reads now. */
  readonly say: LessonText
  /** The lesson's question, set only in the part `guess`. */
  readonly question: LessonQuestion | undefined
  /** The label of the button for the user's next action in the part `do`. Without it, the label is "Continue". */
  readonly action: LessonText | undefined
  /** The region to show; undefined until the lesson has chosen it. */
  readonly regionId: number | undefined
  /** A paused AppendEntries message that is not part of the traced request. */
  readonly message: LessonMessage | undefined
  /** The search that the picture `storage` shows; undefined until the lesson has chosen its table. */
  readonly search: LessonSearch | undefined
  /** For each row, the value that the lesson has written or read last. Set only on a cluster. */
  readonly values?: Readonly<Record<string, string>> | undefined
  /** The results of untraced statements, set only on a cluster. */
  readonly scene?: LessonScene | undefined
  /** The trace id of the last traced request. */
  readonly traceId: string | undefined
  /** The lesson's state. `waiting` awaits `lessons.next`. After `done` or `failed`, `lessons.stop` deletes its cluster. */
  readonly state: 'working' | 'waiting' | 'done' | 'failed'
  readonly error: SerializedSandboxError | undefined
}
