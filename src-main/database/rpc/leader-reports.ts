import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { noCoordinatorLeader } from './errors/call-errors'

/** Coordinators are few, but can announce any number of addresses. */
const MAX_ADDRESSES = 64

type CoordinatorReport =
  | { readonly kind: 'answers' | 'away' | 'down' }
  /** `leader` is undefined if it knows none. */
  | { readonly kind: 'follows'; readonly leader: string | undefined }

/**
 * Tracks the last known state of each coordinator across all calls of a channel. The last error of a single call does
 * not show whether there is no leader, or one that this machine cannot reach.
 */
export class LeaderReports {
  readonly #reportsByAddress = new Map<string, CoordinatorReport>()
  #hasMetLeader = false

  /** Whether a coordinator has answered as leader, and has not failed since. */
  get hasLeader(): boolean {
    return [...this.#reportsByAddress.values()].some(({ kind }) => kind === 'answers')
  }

  /** Whether a follower answers, and nothing rules out an election among this number of coordinators. */
  mayElect(coordinatorCount: number): boolean {
    const reports = [...this.#reportsByAddress.values()]
    if (2 * reports.filter(({ kind }) => kind === 'down').length >= coordinatorCount) return false
    // If no leader has ever answered, the address of the one that is named more likely does not work from here.
    const isLost = (leader: string | undefined) =>
      this.#hasMetLeader || leader === undefined || this.#reportsByAddress.get(leader)?.kind === 'down'
    return reports.some((report) => report.kind === 'follows' && isLost(report.leader))
  }

  /** Records that a coordinator responded as leader, and drops the earlier reports, which are now stale. */
  recordLeader(address: string): void {
    this.#hasMetLeader = true
    this.#reportsByAddress.clear()
    this.#setReport(address, { kind: 'answers' })
  }

  /** Records that a coordinator is a follower, and which leader it knows, if any. */
  recordFollower(address: string, leader: string | undefined): void {
    this.#setReport(address, { kind: 'follows', leader })
  }

  /** Records that a coordinator is not running, although its machine can be reached. */
  recordDown(address: string): void {
    this.#setReport(address, { kind: 'down' })
  }

  /** Records that a coordinator cannot be reached from here, although it may be running. */
  recordUnreachable(address: string): void {
    this.#setReport(address, { kind: 'away' })
  }

  /** Records that a call timed out. The coordinator counts as unreachable only if nothing else is known about it. */
  recordTimeout(address: string): void {
    if (!this.#reportsByAddress.has(address)) this.recordUnreachable(address)
  }

  /**
   * Returns the most helpful error for a call that ran out of time: RPC_UNAVAILABLE if there is no leader or it cannot
   * be reached (`details.leader`), and otherwise `lastError`, the call's last error.
   */
  explain(method: string, lastError: SandboxError): SandboxError {
    const reportedLeaders = [...this.#reportsByAddress.values()].flatMap((report) =>
      report.kind === 'follows' ? [report.leader] : [],
    )
    const findLeaderInState = (kind: CoordinatorReport['kind']) =>
      reportedLeaders.find((leader) => leader !== undefined && this.#reportsByAddress.get(leader)?.kind === kind)
    // The leader is only slow, or no coordinator has said who leads.
    if (reportedLeaders.length === 0 || findLeaderInState('answers') !== undefined) return lastError
    const leader = findLeaderInState('away')
    if (leader === undefined) return noCoordinatorLeader(lastError)
    return new SandboxError('RPC_UNAVAILABLE', text('requestErrors.leaderNotReached', { address: leader }), {
      details: { leader, method, sent: false },
      cause: lastError,
    })
  }

  #setReport(address: string, report: CoordinatorReport): void {
    if (this.#reportsByAddress.size >= MAX_ADDRESSES) this.#reportsByAddress.clear()
    this.#reportsByAddress.set(address, report)
  }
}
