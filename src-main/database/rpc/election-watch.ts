// DingoDB's elections outlast the time limit of an operation. So the searches for a leader report each second in which an
// election may be running, and the time limits of a long job, such as an export, begin again at the last of these reports.
//
// braft's follower campaigns at the first tick of its timer at which it has not heard its leader for the election timeout,
// which is after two timeouts at the latest. A split vote adds a third, and each is up to two seconds longer than configured.
// DingoDB ships `election_timeout_s` 15 for stores, 20 for index nodes and 30 for coordinators (conf/*.template.yaml).

import { Emitter } from '#base/emitter'
import type { Clock } from '#base/env'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { NO_CLUSTER, type ClusterIdentity } from './cluster-identity'

/** The time within which DingoDB's coordinators elect a leader in two rounds. Its other nodes are faster. */
export const MAX_ELECTION_MS = 100_000
/** A report after this pause is about another election. It is longer than a call can wait for a silent node by default. */
const NEW_ELECTION_AFTER_MS = 15_000
/** The time for which a report is current. A search reports once a second. */
const CURRENT_MS = 3_000

/** Tracks the elections that the clients of one DingoDB cluster meet. */
export class ElectionWatch {
  readonly #elections = new Emitter<Text>()
  /** Fires with {@link reason} at the first report of an election, once for regions and once for the coordinators. */
  readonly onElection = this.#elections.event
  readonly #clock: Clock
  readonly #identity: ClusterIdentity
  readonly #announcedKinds = new Set<Text['id']>()
  #beganAtMs = -Infinity
  #reportedAtMs = -Infinity
  #reason: Text | undefined

  constructor(clock: Clock, identity: ClusterIdentity) {
    this.#clock = clock
    this.#identity = identity
  }

  /** The sentence that says which leader is missing, or undefined if none is. */
  get reason(): Text | undefined {
    return this.#clock.monotonicMs() - this.#reportedAtMs < CURRENT_MS ? this.#reason : undefined
  }

  /** Reports that a region has no leader, but enough voters to elect one. Without an id, it is about the coordinators. */
  report(regionId?: number): void {
    // Our own nodes name their cluster. They elect within an operation's time limit, so a longer wait would only hide a failure.
    if (this.#identity.tag !== NO_CLUSTER) return
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#reportedAtMs > NEW_ELECTION_AFTER_MS) {
      this.#beganAtMs = nowMs
      this.#announcedKinds.clear()
    }
    this.#reportedAtMs = nowMs
    const seconds = MAX_ELECTION_MS / 1_000
    const reason =
      regionId === undefined
        ? text('requestErrors.awaitsCoordinators', { seconds })
        : text('requestErrors.awaitsRegion', { region: String(regionId), seconds })
    this.#reason = reason
    if (this.#announcedKinds.has(reason.id)) return
    this.#announcedKinds.add(reason.id)
    this.#elections.fire(reason)
  }

  /** Returns the monotonic time from which a long job counts a time limit that it has started at `startMs`. */
  countFrom(startMs: number): number {
    return Math.max(startMs, Math.min(this.#reportedAtMs, this.#beganAtMs + MAX_ELECTION_MS))
  }
}
