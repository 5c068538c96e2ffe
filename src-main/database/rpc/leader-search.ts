import type { DescMethod } from '@bufbuild/protobuf'
import type { Clock, Timer } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { LinkedAbortController } from '#base/linked-abort-controller'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { methodName, nodeUnavailable } from './errors/call-errors'
import { errnoOf } from './errors/dingo-error'

/** The duration of one round of polling the voters, and the time for which all calls share its result. */
const ROUND_MS = 1_000
/** A voter that is silent for longer is down, paused or partitioned. */
const VOTER_TIMEOUT_MS = 2_000
/** The initial back-off between two requests to one voter. It doubles while the group has no leader. */
const INITIAL_BACKOFF_MS = 20
const MAX_BACKOFF_MS = 350

/** A Raft group as its callers see it: a region, or the coordinators. */
export interface VoterGroup {
  readonly id: number
  /** The addresses of the voters, as `host:port`. */
  readonly voters: readonly string[]
  /**
   * Asks one voter, and returns the address of the leader.
   *
   * @throws SandboxError ERAFT_NOTLEADER, RPC_UNAVAILABLE or RPC_DEADLINE_EXCEEDED if asking again may help; any other error if not
   */
  ask(voter: string, timeoutMs: number): Promise<string>
  /** Called after each round without a leader, with the number of voters that have answered that they do not lead. */
  onNoLeader?(followerCount: number): void
}

/** The result of a search for a group's leader. */
export interface LeaderSearchResult {
  /** The leader's address as `host:port`, or undefined if no voter leads. */
  readonly leader?: string | undefined
  /** The error that best explains why no leader has been found so far. */
  readonly failure?: SandboxError | undefined
  /** Whether every voter has failed in a way that waiting does not change. */
  readonly isPermanentFailure?: boolean
}

/**
 * Finds the leader of a Raft group: it asks all voters at once, and all calls share the answer for a second. So a silent voter
 * delays no call, and an election costs the cluster the same for one waiting call as for thousands.
 */
export class LeaderSearch {
  readonly #clock: Clock
  /** The latest round of each group, by id, the oldest first. */
  readonly #roundsByGroupId = new Map<number, PollRound>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Waits until a voter leads, for a second at most. `waitMs` or the signal can end the wait earlier. Never rejects. */
  find(group: VoterGroup, waitMs = ROUND_MS, signal?: AbortSignal): Promise<LeaderSearchResult> {
    const lastRound = this.#roundsByGroupId.get(group.id)
    return (lastRound?.isCurrent === true ? lastRound : this.#startRound(group, lastRound)).waitForResult(
      waitMs,
      signal,
    )
  }

  /** Drops the cached leader if it has this address, so that the next search asks again. Call it after a failed call. */
  forget(groupId: number, address: string): void {
    if (this.#roundsByGroupId.get(groupId)?.leader === address) this.#roundsByGroupId.delete(groupId)
  }

  /**
   * Sends a call, and cancels it if another voter takes over, which it checks every second. A slow answer alone is no
   * reason to give up, because repeating the call would only add to the load.
   * @param send must end when its signal aborts
   * @throws the errors of `send`; SandboxError RPC_UNAVAILABLE if another voter leads
   */
  async callWhileLeader<Response>(
    group: VoterGroup,
    call: { readonly address: string; readonly method: DescMethod; readonly signal: AbortSignal | undefined },
    send: (signal: AbortSignal) => Promise<Response>,
  ): Promise<Response> {
    const { address, method, signal } = call
    const controller = new LinkedAbortController(signal)
    let leaderChangedError: SandboxError | undefined
    let hasCallEnded = false
    let timer: Timer | undefined
    const scheduleCheck = (delayMs: number) => {
      timer = this.#clock.setTimer(delayMs, () => void checkLeader())
    }
    const checkLeader = async () => {
      const nextCheckAtMs = this.#clock.monotonicMs() + ROUND_MS
      const { leader = address } = await this.find(group)
      if (hasCallEnded) return
      if (leader === address) {
        scheduleCheck(Math.max(0, nextCheckAtMs - this.#clock.monotonicMs()))
        return
      }
      leaderChangedError = nodeUnavailable(
        address,
        methodName(method),
        true,
        text('requestErrors.leadsNow', { leader }),
      )
      controller.abort()
    }
    scheduleCheck(ROUND_MS)
    try {
      return await send(controller.signal)
    } catch (thrown) {
      throw leaderChangedError ?? thrown
    } finally {
      hasCallEnded = true
      timer?.cancel()
      controller.unlink()
    }
  }

  /** Starts polling all voters of a group, and removes the rounds that can no longer get a response. */
  #startRound(group: VoterGroup, lastRound: PollRound | undefined): PollRound {
    const round = new PollRound(this.#clock, group, lastRound?.leader === undefined ? lastRound : undefined)
    this.#roundsByGroupId.delete(group.id)
    for (const [id, oldRound] of this.#roundsByGroupId) {
      if (oldRound.ageMs < VOTER_TIMEOUT_MS + ROUND_MS) break
      this.#roundsByGroupId.delete(id)
    }
    this.#roundsByGroupId.set(group.id, round)
    void Promise.all(group.voters.map((voter) => this.#pollVoter(group, voter, round))).then(() => {
      round.end({ isPermanentFailure: true })
    })
    return round
  }

  /** Asks one voter with exponential back-off, until the round ends or the voter fails permanently. */
  async #pollVoter(group: VoterGroup, voter: string, round: PollRound): Promise<void> {
    for (let backoffMs = round.initialBackoffMs; !round.isOver; backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)) {
      try {
        const leader = await group.ask(voter, VOTER_TIMEOUT_MS)
        // Over a slow link, the answer arrives during a later round.
        this.#roundsByGroupId.get(group.id)?.end({ leader })
        return
      } catch (thrown) {
        const failure = SandboxError.from(thrown)
        this.#roundsByGroupId.get(group.id)?.recordFailure(voter, failure)
        if (!isTemporary(failure)) return
      }
      await round.waitForResult(backoffMs)
    }
  }
}

const isNotLeaderError = (failure: SandboxError | undefined): boolean => errnoOf(failure) === Errno.ERAFT_NOTLEADER

const isTemporary = (failure: SandboxError): boolean =>
  isNotLeaderError(failure) || failure.code === 'RPC_UNAVAILABLE' || failure.code === 'RPC_DEADLINE_EXCEEDED'

/** One second of asking the voters of a group, and the calls that wait for its answer. */
class PollRound {
  /** The back-off before a voter is asked for the second time. */
  readonly initialBackoffMs: number
  readonly #clock: Clock
  readonly #startedAtMs: number
  readonly #timer: Timer
  readonly #followers = new Set<string>()
  readonly #waiters = new Set<() => void>()
  #failure: SandboxError | undefined
  #result: Omit<LeaderSearchResult, 'failure'> | undefined

  /** Starts a round. `leaderlessRound` is the previous round, if that found no leader. */
  constructor(clock: Clock, group: VoterGroup, leaderlessRound: PollRound | undefined) {
    this.initialBackoffMs = leaderlessRound === undefined ? INITIAL_BACKOFF_MS : MAX_BACKOFF_MS
    this.#clock = clock
    this.#startedAtMs = clock.monotonicMs()
    this.#timer = clock.setTimer(ROUND_MS, () => {
      this.end({})
      group.onNoLeader?.(this.#followers.size)
    })
  }

  get ageMs(): number {
    return this.#clock.monotonicMs() - this.#startedAtMs
  }

  get isOver(): boolean {
    return this.#result !== undefined
  }

  get leader(): string | undefined {
    return this.#result?.leader
  }

  /** Whether a new call can still use this round's result. */
  get isCurrent(): boolean {
    return !this.isOver || (this.leader !== undefined && this.ageMs < ROUND_MS)
  }

  /** Records a failure, but keeps a follower's answer, which says more about the group than an unreachable voter. */
  recordFailure(voter: string, failure: SandboxError): void {
    if (isNotLeaderError(failure)) this.#followers.add(voter)
    if (!isNotLeaderError(this.#failure)) this.#failure = failure
  }

  /** Ends the round and wakes the waiting calls. Only the first result counts. */
  end(result: Omit<LeaderSearchResult, 'failure'>): void {
    this.#result ??= result
    this.#timer.cancel()
    for (const wake of [...this.#waiters]) wake()
  }

  /** Waits until the round ends, `waitMs` has passed, or the signal aborts. */
  async waitForResult(waitMs: number, signal?: AbortSignal): Promise<LeaderSearchResult> {
    if (!this.isOver && signal?.aborted !== true) {
      await new Promise<void>((resolve) => {
        const wake = (): void => {
          timer.cancel()
          signal?.removeEventListener('abort', wake)
          this.#waiters.delete(wake)
          resolve()
        }
        const timer = this.#clock.setTimer(waitMs, wake)
        signal?.addEventListener('abort', wake, { once: true })
        this.#waiters.add(wake)
      })
    }
    return { ...this.#result, failure: this.#failure }
  }
}
