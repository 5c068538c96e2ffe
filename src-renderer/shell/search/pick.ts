export interface PickItem {
  readonly id: string
  readonly label: string
  /** Shown after the label: a kind or place. */
  readonly detail?: string | undefined
  /** Further words that find it. They are not shown. */
  readonly keywords?: string | undefined
  /** The shortcut, as shown. */
  readonly keys?: string | undefined
  /** Why the item is disabled. */
  readonly disabledReason?: string | undefined
  readonly mono?: boolean
  /** The detail is a sentence, which is shown in full. */
  readonly isExplanation?: boolean
  /** The first choice only asks for a second one. */
  readonly isHarmful?: boolean
}
