/** A line of `SentenceList`, in the language of the page. */
export interface ListedSentence {
  readonly text: string
  /** The sentence's moment, such as an event. */
  readonly position: number
  /** Sentences without a number are grey. */
  readonly number?: number | undefined
  /** Shows the sentence in red. */
  readonly isAlarm?: boolean
  /** Highlights the step that causes the alarm. */
  readonly isCause?: boolean
  /** Sets the sentence in bold, because the alarm depends on it. */
  readonly isReason?: boolean
  /** Lines of code below the sentence. */
  readonly code?: ReadonlyArray<{ readonly number?: number | undefined; readonly text: string }> | undefined
  /** Smaller text below the sentence. */
  readonly detail?: string | undefined
  /** Data below the sentence, such as the fields of a message. */
  readonly data?: string | undefined
  /** The tooltip. */
  readonly hint?: string
}
