export interface MenuItem {
  readonly id: string
  readonly label: string
  readonly run: () => void
  /** A second line that explains it. */
  readonly note?: string | undefined
  /** Deletes or breaks something. */
  readonly danger?: boolean
  /** Why it is disabled. */
  readonly disabledReason?: string | undefined
  /** The shortcut, as shown. */
  readonly keys?: string | undefined
  /** Draws a separator above it. */
  readonly separated?: boolean
}
