/** A line of `SentenceList`, in the language of the page. */
export interface ListedSentence {
  readonly text: string
  /** The cursor position that the sentence describes, such as an event's number. */
  readonly position: number
  /** The label before the sentence, such as “Step 5”. Sentences without one are grey. */
  readonly number?: string | undefined
  /** Whether the sentence reports a failure, and is shown in red. */
  readonly isAlarm?: boolean
  /** Whether the sentence is bold, because the failure depends on it. */
  readonly isReason?: boolean
  /** Smaller text below the sentence. */
  readonly detail?: string | undefined
  /** The tooltip. */
  readonly hint?: string
}
