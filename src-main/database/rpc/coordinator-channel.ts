import {
  isMessage,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { backOffMs } from '#base/back-off'
import type { Clock, Random } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort, isHostPort } from '#base/strings/host-port'
import { text } from '#locales/database/text'
import {
  CoordinatorService,
  GetCoordinatorMapResponseSchema,
  type GetCoordinatorMapResponse,
} from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { wasCutShort } from './attempt-time'
import { isOtherClusterError } from './cluster-identity'
import type { ElectionWatch } from './election-watch'
import { callCancelled, deadlineExceeded, methodName } from './errors/call-errors'
import { dingoErrorHints, errnoOf } from './errors/dingo-error'
import { responseError, type FallibleResponse } from './errors/response-error'
import { FirstContact } from './first-contact'
import { LeaderReports } from './leader-reports'
import { LeaderSearch, type VoterGroup } from './leader-search'
import type { CallOptions, RpcChannels } from './rpc-channel'

export interface CoordinatorChannelOptions {
  readonly channels: RpcChannels
  /** The `host:port` of at least one coordinator. Other nodes among them are skipped. */
  readonly addresses: readonly string[]
  readonly clock: Clock
  readonly random: Random
  /** The time limit for all attempts together. Default 10 s. */
  readonly timeoutMs?: number
  /** Receives the reports of elections. */
  readonly elections?: ElectionWatch
}

export interface CoordinatorCallOptions extends Pick<CallOptions, 'budget' | 'onLeftOut'> {
  /** The time limit for all attempts together. Default: that of the channel. */
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
  /** The id of the trace to which the call belongs; see trace-id.ts. */
  readonly traceId?: string | undefined
  /** Whether to repeat an attempt with an unknown outcome. Default true. */
  readonly idempotent?: boolean | undefined
  /** Whether the response can take long, like one with all regions. A single attempt then has the whole time. Default false. */
  readonly isLarge?: boolean | undefined
  /** Receives the growing parts of a large response while it is decoded; see `CallOptions.onSlice`. */
  readonly onSlice?: CallOptions['onSlice']
}

const ATTEMPTS_BEFORE_BACKOFF = 2
/** The smallest number of coordinators that can replace their leader. The user may have given fewer. */
const MIN_ELECTING_COORDINATORS = 3
const MIN_BACKOFF_MS = 50
const MAX_BACKOFF_MS = 500
/** The maximum number of announced coordinators to try. A cluster has only a few, but they can announce any number. */
export const MAX_COORDINATORS_ASKED = 16

/** Calls the leader of the coordinators. Follows redirects, and searches for the leader until the timeout. */
export class CoordinatorChannel {
  /** While this is set, it answers all calls in place of the coordinators. */
  substitute: Pick<CoordinatorChannel, 'call'> | undefined
  /** Whether time limits begin again during an election; see election-watch.ts. */
  waitsForElections = false
  readonly #elections: ElectionWatch | undefined
  readonly #channels: RpcChannels
  readonly #addresses: readonly string[]
  readonly #clock: Clock
  readonly #random: Random
  readonly #timeoutMs: number
  readonly #firstContact: FirstContact
  readonly #leaderSearch: LeaderSearch
  readonly #group: VoterGroup
  readonly #reports = new LeaderReports()
  #members: readonly string[] = []
  #leaderAddress: string | undefined
  /** The address that is assumed to lead until a call fails. It is the first one, which saves a short command the search. */
  #assumedLeader: string | undefined

  /**
   * Creates a channel without connecting yet.
   * @throws SandboxError INVALID_ARGUMENT without an address
   */
  constructor(options: CoordinatorChannelOptions) {
    if (options.addresses.length === 0) {
      throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.noCoordinatorAddress'))
    }
    this.#channels = options.channels
    this.#addresses = options.addresses
    this.#clock = options.clock
    this.#random = options.random
    this.#timeoutMs = options.timeoutMs ?? 10_000
    this.#firstContact = new FirstContact(options.addresses)
    this.#leaderSearch = new LeaderSearch(options.clock)
    this.#elections = options.elections
    this.#group = {
      id: 0,
      voters: options.addresses,
      ask: (voter, timeoutMs) => this.#askOrFallBack(voter, timeoutMs),
      onNoLeader: () => this.#reportElection(),
    }
    this.#assumedLeader = options.addresses[0]
  }

  get isConnected(): boolean {
    return this.#firstContact.hasContact
  }

  /**
   * The announced `host:port` of all coordinators; empty until an answer to GetCoordinatorMap has listed them. The channel asks them
   * when a given address does not answer.
   */
  get members(): readonly string[] {
    return this.#members
  }

  set members(addresses: readonly string[]) {
    this.#members = addresses.slice(0, MAX_COORDINATORS_ASKED)
  }

  get leaderAddress(): string | undefined {
    return this.#leaderAddress
  }

  /**
   * Calls the coordinators' leader. If an attempt may have taken effect before the timeout, the error has
   * `details.mayBeDone`.
   * @throws SandboxError DINGODB_ERROR with hints; after the timeout the last error, or RPC_DEADLINE_EXCEEDED;
   * RPC_UNAVAILABLE if no coordinator was ever reached, if none leads, or if the leader cannot be reached (`details.leader`);
   * CANCELLED; RPC_FAILED
   */
  async call<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CoordinatorCallOptions = {},
  ): Promise<MessageShape<Output>> {
    const { timeoutMs = this.#timeoutMs, signal, traceId, idempotent = true, isLarge = false } = options
    const { onSlice, budget, onLeftOut } = options
    const startMs = this.#clock.monotonicMs()
    const elections = this.waitsForElections ? this.#elections : undefined
    const deadlineMs = () => (elections?.countFrom(startMs) ?? startMs) + timeoutMs
    // Leadership is not rechecked during a traced call, which may be paused for long, or during a large one, whose
    // response would delay the check.
    const untimed = traceId !== undefined
    const isWatched = idempotent && !isLarge && !untimed
    let address = this.#leaderAddress ?? this.#addresses[0] ?? ''
    let failureCount = 0
    let failure: SandboxError | undefined
    let refusalMs = 0
    let mayBeDone = false
    for (;;) {
      if (signal?.aborted === true) throw callCancelled(address, methodName(method))
      if (this.substitute !== undefined && !mayBeDone) return this.substitute.call(method, request)
      const remainingMs = Math.ceil(deadlineMs() - this.#clock.monotonicMs())
      if (remainingMs <= 0) {
        const lastError = failure ?? deadlineExceeded(address, methodName(method), timeoutMs)
        throw this.#timeoutError(methodName(method), lastError, mayBeDone)
      }
      // A large call gets the whole timeout, so it goes only to a confirmed leader.
      const leader = this.#leaderAddress ?? (isLarge ? undefined : this.#assumedLeader)
      if (leader === undefined) {
        const searchResult = await this.#leaderSearch.find(this.#group, remainingMs, signal)
        if (searchResult.isPermanentFailure === true && searchResult.failure !== undefined) {
          throw mayBeDone ? withUnknownOutcome(searchResult.failure) : searchResult.failure
        }
        this.#leaderAddress ??= searchResult.leader
        // The failures of other coordinators do not matter if the leader is only slow.
        if (!this.#reports.hasLeader && !isUnimplemented(searchResult.failure)) failure ??= searchResult.failure
        continue
      }
      address = leader
      const callOptions = { timeoutMs: remainingMs, untimed, traceId, onSlice, budget, onLeftOut }
      const sentAtMs = this.#clock.monotonicMs()
      const send = (attemptSignal = signal) =>
        this.#send(leader, method, request, { ...callOptions, signal: attemptSignal })
      try {
        const response = await (isWatched
          ? this.#leaderSearch.callWhileLeader(this.#group, { address, method, signal }, send)
          : send())
        this.#leaderAddress ??= address
        return response
      } catch (thrown) {
        if (failure !== undefined && this.#firstContact.hasContact && wasCutShort(thrown, refusalMs)) {
          throw this.#timeoutError(methodName(method), failure, true)
        }
        failure = SandboxError.from(thrown)
        if (errnoOf(failure) !== undefined) refusalMs = this.#clock.monotonicMs() - sentAtMs
        const isOutcomeUnknown = mayHaveTakenEffect(failure)
        // The first address may be that of a store.
        const mayBeOtherNode = isUnimplemented(failure) && address !== this.#leaderAddress && this.#addresses.length > 1
        if (mayBeOtherNode) failure = undefined
        else if (isOutcomeUnknown ? !idempotent : !isRetryable(failure)) throw failure
        mayBeDone ||= isOutcomeUnknown
      }
      this.#assumedLeader = undefined
      this.#leaderSearch.forget(this.#group.id, address)
      if (this.#leaderAddress === address) this.#leaderAddress = undefined
      const hintedLeader = leaderHintOf(failure)
      if (hintedLeader !== undefined && hintedLeader !== address) this.#leaderAddress = hintedLeader
      // Back off, because coordinators can keep redirecting to each other, or to a leader that is gone.
      if (++failureCount > ATTEMPTS_BEFORE_BACKOFF) {
        // DingoDB elects the leader of its timestamps separately, so a search can find a leader that refuses this call.
        if (errnoOf(failure) === Errno.ERAFT_NOTLEADER) this.#reportElection()
        await this.#backOff(failureCount, deadlineMs(), signal)
      }
      // No search has run during a large call, so only this one can show that its leader is lost.
      if (elections !== undefined && isLarge && failure?.code === 'RPC_DEADLINE_EXCEEDED') {
        const { leader: nextLeader = address } = await this.#leaderSearch.find(this.#group, undefined, signal)
        if (nextLeader !== address) elections.report()
      }
    }
  }

  #reportElection(): void {
    const count = Math.max(this.#members.length, this.#addresses.length, MIN_ELECTING_COORDINATORS)
    if (this.#reports.mayElect(count)) this.#elections?.report()
  }

  #timeoutError(method: string, lastError: SandboxError, mayBeDone: boolean): SandboxError {
    if (!this.#firstContact.hasContact) return this.#firstContact.unreachableError(method, lastError)
    const explainedError = this.#reports.explain(method, lastError)
    return mayBeDone ? withUnknownOutcome(explainedError) : explainedError
  }

  /**
   * Calls one coordinator once, and notes what that shows about it, for the error after a timeout.
   *
   * @throws SandboxError DINGODB_ERROR if the response contains an error; the errors of {@link RpcChannel.unary}
   */
  async #send<Input extends DescMessage, Output extends DescMessage>(
    address: string,
    method: DescMethodUnary<Input, Output>,
    request: MessageInitShape<Input>,
    options: CallOptions,
  ): Promise<MessageShape<Output>> {
    let response: MessageShape<Output>
    try {
      response = await this.#channels.to(address).unary(method, request, options)
    } catch (thrown) {
      this.#reportFailure(address, SandboxError.from(thrown))
      throw thrown
    }
    this.#firstContact.recordResponse()
    const error = responseError(response as FallibleResponse)
    if (errnoOf(error) === Errno.ERAFT_NOTLEADER) this.#reports.recordFollower(address, leaderHintOf(error))
    else this.#reports.recordLeader(address)
    if (error !== undefined) throw error
    if (isMessage(response, GetCoordinatorMapResponseSchema)) this.#learnMembers(address, response)
    return response
  }

  #learnMembers(address: string, { coordinatorLocations }: GetCoordinatorMapResponse): void {
    // Through a forwarded port, the announced addresses may be those of another cluster on this machine.
    const isDirect = coordinatorLocations.some(({ port }) => address.endsWith(`:${port}`))
    if (isDirect) this.members = coordinatorLocations.map(formatHostPort).filter(isHostPort)
  }

  /**
   * Asks one coordinator for the leader, and the announced members if it does not answer. They come second, because
   * they can be aliases of the given addresses, and may not work from here.
   */
  async #askOrFallBack(address: string, timeoutMs: number): Promise<string> {
    try {
      return await this.#askForLeader(address, timeoutMs)
    } catch (thrown) {
      const otherMembers = this.#members.filter((member) => !this.#addresses.includes(member))
      if (otherMembers.length === 0 || errnoOf(thrown) !== undefined) throw thrown
      return Promise.any(otherMembers.map((member) => this.#askForLeader(member, timeoutMs))).catch(() => {
        throw thrown
      })
    }
  }

  /**
   * Asks a coordinator for the leader, with a request that only the leader answers. A follower names the leader, which
   * the user may not have listed.
   */
  async #askForLeader(address: string, timeoutMs: number): Promise<string> {
    const { getCoordinatorMap } = CoordinatorService.method
    try {
      const coordinatorMap = await this.#send(address, getCoordinatorMap, { getCoordinatorMap: true }, { timeoutMs })
      // Keep the current address if it is the leader's announced one, or one of DingoDB's separate leaders, such as
      // that of the TSO. Otherwise slow calls to it would be abandoned.
      const inUse = this.#leaderAddress
      const isAlsoLeading = inUse !== undefined && inUse !== address && leadersIn(coordinatorMap).includes(inUse)
      return isAlsoLeading && (await this.#isReachable(inUse, timeoutMs)) ? inUse : address
    } catch (thrown) {
      const failure = SandboxError.from(thrown)
      if (failure.code === 'RPC_DEADLINE_EXCEEDED') this.#reports.recordUnreachable(address)
      const hintedLeader = leaderHintOf(failure)
      if (hintedLeader === undefined || this.#addresses.includes(hintedLeader) || !this.#addresses.includes(address))
        throw failure
      return this.#askForLeader(hintedLeader, timeoutMs)
    }
  }

  /** An announced address may be unreachable from here. Followers answer this request, too. */
  async #isReachable(address: string, timeoutMs: number): Promise<boolean> {
    try {
      await this.#channels.to(address).unary(CoordinatorService.method.getCoordinatorMap, {}, { timeoutMs })
      return true
    } catch {
      // The reason does not matter, because the caller has another address.
      return false
    }
  }

  #reportFailure(address: string, error: SandboxError): void {
    const { code, details } = error
    if (code !== 'RPC_UNAVAILABLE' && code !== 'RPC_DEADLINE_EXCEEDED') return
    this.#firstContact.recordFailure(address, error)
    const isGone = (details['failure'] ?? 'refused') === 'refused' || isOtherClusterError(error)
    if (code === 'RPC_DEADLINE_EXCEEDED') this.#reports.recordTimeout(address)
    // An announced address can lead to another machine from here; one that the user gave does not.
    else if (isGone && this.#addresses.includes(address)) {
      this.#reports.recordDown(address)
    } else this.#reports.recordUnreachable(address)
  }

  async #backOff(failureCount: number, deadlineMs: number, signal?: AbortSignal): Promise<void> {
    const pauseMs = backOffMs(failureCount - ATTEMPTS_BEFORE_BACKOFF, MIN_BACKOFF_MS, MAX_BACKOFF_MS, this.#random)
    const remainingMs = Math.max(0, deadlineMs - this.#clock.monotonicMs())
    if (signal?.aborted !== true) await this.#clock.sleep(Math.min(pauseMs, remainingMs), signal)
  }
}

/** Returns the announced addresses of the leaders of DingoDB's four groups of coordinators. */
const leadersIn = (map: GetCoordinatorMapResponse): readonly string[] =>
  [map.leaderLocation, map.kvLeaderLocation, map.tsoLeaderLocation, map.autoIncrementLeaderLocation]
    .filter((location) => location !== undefined)
    .map(formatHostPort)

function leaderHintOf(error: SandboxError | undefined): string | undefined {
  const { leaderLocation } = dingoErrorHints(error)
  const { host, port } = leaderLocation ?? {}
  if (host === undefined || host === '' || port === undefined || port <= 0) return undefined
  return formatHostPort({ host, port })
}

function withUnknownOutcome(lastError: SandboxError): SandboxError {
  const { code, text: localizedText, message, advice, details } = lastError
  return new SandboxError(code, localizedText ?? message, {
    advice,
    message,
    details: { ...details, mayBeDone: true },
    cause: lastError,
  })
}

/**
 * Whether the outcome of a failed call is unknown. ERAFT_COMMITLOG means that the leader stepped down before it knew
 * whether the change was committed.
 */
const mayHaveTakenEffect = (error: SandboxError): boolean =>
  error.code === 'RPC_DEADLINE_EXCEEDED' ||
  (error.code === 'RPC_UNAVAILABLE' && error.details['sent'] !== false) ||
  errnoOf(error) === Errno.ERAFT_COMMITLOG

const isRetryable = (error: SandboxError): boolean =>
  error.code === 'RPC_UNAVAILABLE' || errnoOf(error) === Errno.ERAFT_NOTLEADER

const isUnimplemented = (error: SandboxError | undefined): boolean => error?.details['grpcCode'] === 'UNIMPLEMENTED'
