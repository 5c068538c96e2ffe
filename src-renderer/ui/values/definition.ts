export interface Definition {
  readonly term: string
  readonly value: string
  /** Monospaced, for versions and paths. */
  readonly exact?: boolean
}
