/** Something that the window must not do. */
export interface Finding {
  /** Names the defect. It stays the same while a run is shrunk. */
  readonly rule: string
  readonly detail: string
}
