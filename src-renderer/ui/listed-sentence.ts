/** A line of `SentenceList`, in the language of the page. */
export interface ListedSentence {
  readonly text: string
  /** Its moment, such as an event. */
  readonly position: number
  /** Sentences without one are set in grey. */
  readonly number?: number | undefined
  /** Set in red. */
  readonly isAlarm?: boolean
  /** Smaller, below the sentence. */
  readonly detail?: string | undefined
  /** The tooltip. */
  readonly hint?: string
}
