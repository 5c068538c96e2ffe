/** Command, change of one member, and change that may be joint. */
export const entryTypes = ['EntryNormal', 'EntryConfChange', 'EntryConfChangeV2'] as const
export type EntryType = (typeof entryTypes)[number]

/** A log entry. Immutable: the same object can be in the log, in messages and in a Ready. */
export interface Entry {
  /** The term of the leader that appended it; 0 in a proposal. */
  readonly term: number
  /** Position in the log, from 1; 0 in a proposal. */
  readonly index: number
  readonly type: EntryType
  /** Empty for the first entry of a new leader. Must not change after it was passed in. */
  readonly data: Uint8Array
}

/** Identifies an entry: two logs with the same (term, index) have the same entries up to it. */
export interface EntryId {
  readonly term: number
  readonly index: number
}

export const NO_BYTES = new Uint8Array(0)

export const NO_ENTRIES: readonly Entry[] = Object.freeze([])

export const NO_LIMIT = Number.POSITIVE_INFINITY

/** Bytes of an entry besides its data when stored or sent: term, index, type, lengths and checksums. */
const ENTRY_OVERHEAD_BYTES = 32

export function entriesSize(entries: readonly Entry[]): number {
  let bytes = 0
  for (const entry of entries) bytes += entry.data.length + ENTRY_OVERHEAD_BYTES
  return bytes
}

/** The bytes that proposers put into entries. Entries without data count nothing, so that they are never refused. */
export function payloadSize(entries: readonly Entry[]): number {
  let bytes = 0
  for (const entry of entries) bytes += entry.data.length
  return bytes
}

/** How many of `entries[from..to)` fit into `maxBytes`; at least one, so that a large entry makes progress. */
export function countWithinSize(entries: readonly Entry[], from: number, to: number, maxBytes: number): number {
  if (maxBytes === NO_LIMIT) return to - from
  let bytes = 0
  for (let position = from; position < to; position += 1) {
    bytes += (entries[position]?.data.length ?? 0) + ENTRY_OVERHEAD_BYTES
    if (bytes > maxBytes && position > from) return position - from
  }
  return to - from
}
