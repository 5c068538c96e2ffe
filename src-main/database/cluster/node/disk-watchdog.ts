// Raft's heartbeats need no disk. So a leader whose disk hangs would lead forever without finishing a write, and a
// follower whose disk hangs would keep a leader in office that cannot commit (hashicorp/raft, issue 503).
//
// The watchdog keeps the age of each unfinished operation. If one is long overdue, the node hands over what it leads, and
// then takes no part in Raft until the operation ends. To the others it has crashed, and Raft knows how to handle that.
//
// Ages are counted in Raft's ticks, which stop while the process is paused or its machine sleeps. A breakpoint pauses a
// request between operations, never inside one.

import { markCovered } from '#base/coverage-points'
import type { WatchOperation } from '#base/env/watched-disk'
import type { NodeFault } from '#database/model/node-fault'
import { english, text } from '#locales/database/text'

/** The age at which an operation counts as slow. A write needs several, so requests may then time out. */
export const SLOW_MS = 2_000
/** The time for which a slow operation is still reported after its end. */
const SLOW_REPORT_MS = 30_000
/** The age at which an operation counts as hanging. */
export const HANG_MS = 8_000
/** The time for leadership transfers, before the node falls silent. They spare the others an election timeout. */
const HAND_OVER_MS = 1_000

interface Operation {
  readonly path: string
  readonly beganAtMs: number
}

/** Notices that a node's disk is slow or hangs. */
export class DiskWatchdog {
  readonly #onHang: () => void
  /** The unfinished operations, the oldest first. */
  readonly #operations = new Set<Operation>()
  #nowMs = 0
  /** The age of the oldest unfinished operation at the last tick. */
  #overdueMs = 0
  #lastSlow: (Operation & { readonly seenAtMs: number }) | undefined

  /** Creates a watchdog. It calls `onHang` each time the disk begins to count as hanging. */
  constructor(onHang: () => void) {
    this.#onHang = onHang
  }

  /** Watches an operation of the disk or the raw engine until it succeeds or fails. */
  readonly watch: WatchOperation = (path, result) => {
    const operation = { path, beganAtMs: this.#nowMs }
    const forget = () => this.#operations.delete(operation)
    this.#operations.add(operation)
    result.then(forget, forget)
    return result
  }

  /** Lets one of Raft's ticks pass. */
  tick(tickMs: number): void {
    const hasHung = this.hangs
    const [oldest] = this.#operations
    // The operation may have begun just before the first of its ticks, so this one does not count yet.
    this.#overdueMs = this.#nowMs - (oldest?.beganAtMs ?? this.#nowMs)
    if (oldest !== undefined && this.isOverdue) this.#lastSlow = { ...oldest, seenAtMs: this.#nowMs }
    this.#nowMs += tickMs
    if (hasHung || !this.hangs) return
    markCovered('a node gives way because its disk hangs')
    this.#onHang()
  }

  /** Whether an operation is slow or hangs right now. Another one would probably have to wait, too. */
  get isOverdue(): boolean {
    return this.#overdueMs >= SLOW_MS
  }

  get hangs(): boolean {
    return this.#overdueMs >= HANG_MS
  }

  /** Whether the node must neither send nor receive Raft messages. */
  get mustStaySilent(): boolean {
    return this.#overdueMs >= HANG_MS + HAND_OVER_MS
  }

  /** The fault of a disk that hangs or has recently been slow, with the path of the operation. */
  get fault(): NodeFault | undefined {
    const slow = this.#lastSlow
    if (slow === undefined || this.#nowMs - slow.seenAtMs > SLOW_REPORT_MS) return undefined
    const parameters = { path: slow.path, seconds: Math.floor((slow.seenAtMs - slow.beganAtMs) / 1000) }
    const reason = english(text(this.isOverdue ? 'dataErrors.diskWaits' : 'dataErrors.diskWaited', parameters))
    return { kind: this.hangs ? 'node-disk-hangs' : 'node-disk-slow', reason }
  }
}
