import type { ConfState } from './conf-state'
import { NO_MEMBERS } from './conf-state'
import { NO_BYTES } from './entry'

/** The state of the state machine after applying everything up to an index, with the membership at that point. */
export interface Snapshot {
  readonly index: number
  readonly term: number
  readonly confState: ConfState
  /** The state, or a reference to it; the core does not read it. */
  readonly data: Uint8Array
}

export const EMPTY_SNAPSHOT: Snapshot = Object.freeze({ index: 0, term: 0, confState: NO_MEMBERS, data: NO_BYTES })

export function isEmptySnapshot(snapshot: Snapshot): boolean {
  return snapshot.index === 0
}
