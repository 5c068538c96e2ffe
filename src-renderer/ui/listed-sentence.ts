/** A line of `SentenceList`, in the language of the page. */
export interface ListedSentence {
  readonly text: string
  /** Its moment, such as an event. */
  readonly position: number
  /** Sentences without a number are grey. */
  readonly number?: number | undefined
  /** Shows the sentence in red. */
  readonly isAlarm?: boolean
  /** Smaller text below the sentence. */
  readonly detail?: string | undefined
  /** The tooltip. */
  readonly hint?: string
}
