export interface MenuItem {
  readonly id: string
  readonly label: string
  readonly run: () => void
  /** A second line that explains it. */
  readonly note?: string | undefined
  /** Marks an item that deletes or breaks something. */
  readonly danger?: boolean
  /** Why the item is disabled. */
  readonly disabledReason?: string | undefined
  /** The shortcut, as shown. */
  readonly keys?: string | undefined
  /** Draws a separator above it. */
  readonly separated?: boolean
}
