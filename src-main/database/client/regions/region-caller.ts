import {
  create,
  type DescMessage,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf'
import { bytesToHex } from '#base/bytes/hex'
import { markCovered } from '#base/coverage-points'
import type { Random } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { neededAttemptMs, wasCutShort } from '#database/rpc/attempt-time'
import type { ElectionWatch } from '#database/rpc/election-watch'
import { dingoError, isNotServed } from '#database/rpc/errors/dingo-error'
import { responseError, throwIfError, type FallibleResponse } from '#database/rpc/errors/response-error'
import type { LeaderSearch, VoterGroup } from '#database/rpc/leader-search'
import { messageOf } from '#database/rpc/messages/plain'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import type { StageName } from '#database/tracing/common/stages'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { Errno, type Error as ErrorMessage } from '#proto/dingodb/error_pb'
import { NodeService } from '#proto/dingodb/node_pb'
import { StoreService, type ContextSchema } from '#proto/dingodb/store_pb'
import type { RoutedCall } from '../calls/call-observer'
import { describeLastError, type Deadline } from '../calls/deadline'
import { retryActionFor, retryBackOffMs } from '../calls/retry-policy'
import { addressOf, requestContextOf, type RegionRoute } from './region-route'
import type { RegionRouter } from './region-router'

/**
 * The effect of a call, which decides whether it is retried when its response is lost:
 * - `read`: always;
 * - `write`: only on request, because it may overwrite another client's write;
 * - `conditional`: never, because the result would differ;
 * - `idempotent`: always. If no response arrives at all, the outcome is unknown, as for a write.
 */
export type CallEffect = 'read' | 'write' | 'conditional' | 'idempotent'

/** A call to the leader of the region that contains `key`. */
export interface RegionCall<Input extends DescMessage, Output extends DescMessage> {
  readonly method: DescMethodUnary<Input, Output>
  /** Returns the equivalent method in the service that the region's nodes offer. The default is `method`. */
  methodIn?(route: RegionRoute): DescMethodUnary<Input, Output>
  readonly key: Uint8Array
  readonly effect: CallEffect
  /** The client's stage in traces. */
  readonly stage?: StageName | undefined
  /** The wall time at which the written values expire; see database/rpc/expiry.ts. */
  readonly expiresAtMs?: number | undefined
  /** Builds the request for each attempt. */
  request(context: MessageInitShape<typeof ContextSchema>, route: RegionRoute): MessageInitShape<Input>
}

/** A successful response, with the route and address that delivered it. */
export interface RegionResponse<Output extends DescMessage> {
  readonly response: MessageShape<Output>
  readonly route: RegionRoute
  readonly address: string
  /**
   * Whether an earlier attempt got no response and may have written. If the region has split since, that attempt may
   * have covered more keys than the last one.
   */
  readonly isRepeated: boolean
}

/** The number of redirects after which the client backs off, so that the nodes can agree on leader and epoch. */
const REDIRECTS_WITHOUT_PAUSE = 2
/** The gRPC statuses that can occur after the store has executed the call, for example if its response is damaged. */
const STATUSES_AFTER_CALL: ReadonlySet<unknown> = new Set(['INTERNAL', 'UNKNOWN', 'DATA_LOSS'])

/** Sends calls to regions: it finds the leader, follows the hints in errors, and retries until the deadline. */
export class RegionCaller {
  readonly #router: RegionRouter
  readonly #channels: RpcChannels
  readonly #random: Random
  readonly #retryUnknown: boolean
  readonly #leaderSearch: LeaderSearch
  readonly #elections: ElectionWatch
  readonly #watchesLeader: boolean

  constructor(options: {
    readonly router: RegionRouter
    readonly channels: RpcChannels
    readonly random: Random
    readonly retryUnknown: boolean
    readonly leaders: LeaderSearch
    readonly elections: ElectionWatch
    /** Whether a call that may be repeated stops waiting for its answer as soon as another voter leads. */
    readonly isWatched: boolean
  }) {
    this.#watchesLeader = options.isWatched
    this.#leaderSearch = options.leaders
    this.#elections = options.elections
    this.#router = options.router
    this.#channels = options.channels
    this.#random = options.random
    this.#retryUnknown = options.retryUnknown
  }

  /**
   * Sends a call to the leader of its key's region, and retries as far as the call's effect and the deadline allow.
   * @throws SandboxError CLIENT_OUTCOME_UNKNOWN (writes only), CLIENT_TIMED_OUT, CLIENT_NO_REGION, CLIENT_READ_ONLY,
   * CANCELLED, RPC_FAILED, DINGODB_ERROR; INVALID_ARGUMENT if the region's nodes do not serve the method
   */
  async call<Input extends DescMessage, Output extends DescMessage>(
    call: RegionCall<Input, Output>,
    deadline: Deadline,
  ): Promise<RegionResponse<Output>> {
    const retry = new RetryState(call, deadline, this.#random, this.#retryUnknown)
    const { method, stage } = call
    const { observer } = deadline
    let foundBy: RoutedCall['foundBy'] = 'cache'
    for (;;) {
      retry.checkCancelled()
      retry.checkDeadline()
      if (observer !== undefined && this.#router.cache.find(call.key) === undefined) foundBy = 'coordinators'
      const route = await retry.guard(() => this.#router.routeOf(call.key, deadline))
      if (route === undefined) {
        await retry.backOff()
        continue
      }
      if (route.type !== 'STORE_REGION') await retry.guard(() => this.#checkService(call, route, deadline))
      const address = route.leader
      if (address === undefined) {
        retry.noteNoLeader(deadline.remainingMs)
        observer?.seeksLeader?.(route)
        await this.#findLeader(route, retry, () => (foundBy = 'coordinators'))
        continue
      }
      const request = call.request(requestContextOf(route), route)
      if (observer !== undefined && stage !== undefined) {
        const sentCall = { method, stage, request: create(method.input, request) }
        const { failures, lastFailure } = retry
        await observer.routed({ ...sentCall, route, address, foundBy, attempt: failures + 1, lastFailure })
        foundBy = 'cache'
        retry.checkCancelled()
      }
      const remainingMsAtSend = deadline.remainingMs
      const response = await this.#sendOnce(call, request, retry, route, address) // @stage client.kvPut client.kvGet
      if (response === undefined) {
        retry.noteNoLeader(remainingMsAtSend)
        continue
      }
      const error = errorIn(response)
      if (error === undefined) {
        this.#router.cache.setLeader(route, address)
        return { response, route, address, isRepeated: retry.isOutcomeUnknown } // @stage client.result
      }
      retry.recordRefusal(error, remainingMsAtSend - deadline.remainingMs)
      retry.noteNoLeader(retryActionFor(error.errcode) === 'redirect' ? remainingMsAtSend : undefined)
      await this.#handleError(error, retry, route, address)
    }
  }

  /** Throws SandboxError INVALID_ARGUMENT for a StoreService call to index or document nodes, which lack that service. */
  async #checkService<Input extends DescMessage, Output extends DescMessage>(
    call: RegionCall<Input, Output>,
    route: RegionRoute,
    deadline: Deadline,
  ): Promise<void> {
    const method = call.methodIn?.(route) ?? call.method
    if (method.parent !== StoreService) return
    const role = await this.#router.roleOf(route, deadline)
    if (role === 'store') return
    const values = { region: String(route.id), method: method.name }
    throw new SandboxError('INVALID_ARGUMENT', text(`requestErrors.notOnStores.${role}`, values), {
      details: { regionId: route.id },
    })
  }

  /** Puts the leader into the cache, if one is found within a second. */
  async #findLeader(route: RegionRoute, retry: RetryState, onLookUp?: () => void): Promise<void> {
    const { remainingMs, signal } = retry.deadline
    const { leader, failure, isPermanentFailure } = await this.#leaderSearch.find(
      this.#voterGroupOf(route, onLookUp),
      remainingMs,
      signal,
    )
    if (leader !== undefined) {
      this.#router.cache.setLeader(route, leader)
      return
    }
    // In the last moments before the deadline, the followers' answers can arrive without the leader's.
    const isCutShort =
      remainingMs < neededAttemptMs(0) && retry.lastFailure !== undefined && isPermanentFailure !== true
    if (failure !== undefined && !isCutShort) retry.recordFailure(failure)
    if (isPermanentFailure !== true) return
    if (failure !== undefined && failure.code !== 'DINGODB_ERROR') throw retry.finalError(failure)
    // None of these stores has the region any longer.
    this.#router.cache.drop(route)
    await retry.backOff()
  }

  #voterGroupOf(route: RegionRoute, onLookUp?: () => void): VoterGroup {
    const { id, voters } = route
    const ask = async (voter: string, timeoutMs: number) => {
      const method = NodeService.method.getRaftStatus
      const request = messageOf(method.input, { regionIds: [id] })
      const response = await this.#channels.to(voter).unary(method, request, { timeoutMs })
      // A region with one replica may have no Raft group.
      if (voters.length === 1) return voter
      const { entries } = checkResponse(response)
      if (entries.some(({ raftStatus }) => raftStatus?.raftState === RaftNodeState.STATE_LEADER)) return voter
      throw dingoError(Errno.ERAFT_NOTLEADER, text('requestErrors.noRegionLeader', { region: String(id) }))
    }
    const onNoLeader = (followerCount: number) => {
      if (2 * followerCount > voters.length) this.#elections.report(id)
      onLookUp?.()
      void this.#router.refresh(route)
    }
    return { id, voters, ask, onNoLeader }
  }

  /** Sends one attempt. Returns the response, or undefined if another attempt is needed. */
  async #sendOnce<Input extends DescMessage, Output extends DescMessage>(
    call: RegionCall<Input, Output>,
    request: MessageInitShape<Input>,
    retry: RetryState,
    route: RegionRoute,
    address: string,
  ): Promise<MessageShape<Output> | undefined> {
    try {
      const options = retry.deadline.callOptions()
      const { leaderWaitMs } = retry
      const { expiresAtMs } = call
      const method = call.methodIn?.(route) ?? call.method
      const send = (signal = options.signal) =>
        this.#channels.to(address).unary(method, request, { ...options, signal, expiresAtMs, leaderWaitMs })
      if (!this.#watchesLeader || !retry.mayRepeat) return await send()
      return await this.#leaderSearch.callWhileLeader(
        this.#voterGroupOf(route),
        { address, method, signal: options.signal },
        send,
      )
    } catch (thrown) {
      // A missing method says nothing about the leader, and folders could not name it again.
      if (!isNotServed(thrown)) this.#replaceLeader(route, address, undefined)
      retry.recordNoResponse(thrown)
      const { waitsForElections, signal } = retry.deadline
      // No search may have run during the call, so only this one can show that the leader is lost.
      if (waitsForElections && SandboxError.is(thrown, 'RPC_DEADLINE_EXCEEDED')) {
        const { leader = address } = await this.#leaderSearch.find(this.#voterGroupOf(route), undefined, signal)
        if (leader !== address) this.#elections.report(route.id)
      }
      await retry.backOff()
      return undefined
    }
  }

  #replaceLeader(route: RegionRoute, oldLeader: string, hintedLeader: string | undefined): void {
    this.#leaderSearch.forget(route.id, oldLeader)
    this.#router.cache.setLeader(route, hintedLeader === oldLeader ? undefined : hintedLeader)
  }

  /** Prepares the next attempt after a store's error: updates the route cache and backs off, or throws if it is final. */
  async #handleError(error: ErrorMessage, retry: RetryState, route: RegionRoute, address: string): Promise<void> {
    const action = retryActionFor(error.errcode)
    switch (action) {
      case 'redirect': {
        const leader = addressOf(error.leaderLocation)
        this.#replaceLeader(route, address, leader)
        if (leader === undefined || leader === address || ++retry.redirects > REDIRECTS_WITHOUT_PAUSE) {
          await retry.backOff()
        }
        return
      }
      case 'replace': {
        markCovered('a region has changed since a client looked it up')
        const isHintApplied = this.#router.applyHint(route, error.storeRegionInfo)
        if (!isHintApplied) this.#router.cache.drop(route)
        if (!isHintApplied || ++retry.redirects > REDIRECTS_WITHOUT_PAUSE) await retry.backOff()
        return
      }
      case 'look-up':
        this.#router.cache.drop(route)
        await retry.backOff()
        return
      case 'moving':
        markCovered('a client meets a region that is being merged')
        this.#router.cache.vacate(route)
        await retry.backOff()
        return
      case 'wait':
        await retry.backOff()
        return
      case 'unknown':
        markCovered('a leader cannot say whether it has written')
        retry.markOutcomeUnknown()
        await retry.backOff()
        return
      case 'fail-here':
        this.#router.cache.drop(route)
        throw retry.finalError(retry.lastFailure)
      case 'fail':
        throw retry.finalError(retry.lastFailure)
    }
  }
}

/** The failures of one call so far. They decide whether it may be repeated, and which error it ends with. */
class RetryState {
  readonly deadline: Deadline
  readonly mayRepeat: boolean
  lastFailure: unknown
  redirects = 0
  failures = 0
  isOutcomeUnknown = false
  readonly #methodName: string
  readonly #key: Uint8Array
  readonly #random: Random
  #backOffCount = 0
  /** The last failure of a call that had enough time. A timeout names it. */
  #reportableFailure: unknown
  /** How long the store took for its last refusal. It can wait before it refuses, for example for its vector index. */
  #refusalMs = 0
  readonly #isRead: boolean
  /** The deadline's remaining time when the call last began to look for a leader, until it reaches one. */
  #remainingMsWithoutLeader: number | undefined

  constructor(
    call: { readonly method: DescMethodUnary; readonly key: Uint8Array; readonly effect: CallEffect },
    deadline: Deadline,
    random: Random,
    retryUnknown: boolean,
  ) {
    this.deadline = deadline
    this.#isRead = call.effect === 'read'
    this.mayRepeat = this.#isRead || call.effect === 'idempotent' || (call.effect === 'write' && retryUnknown)
    this.#methodName = call.method.name
    this.#key = call.key
    this.#random = random
  }

  get #description(): Text {
    return text('requestErrors.forKey', { method: this.#methodName, key: text.key(this.#key) })
  }

  /** Notes the deadline's remaining time at a step that has not reached the leader. With undefined, a leader has answered. */
  noteNoLeader(remainingMs: number | undefined): void {
    this.#remainingMsWithoutLeader = remainingMs && (this.#remainingMsWithoutLeader ?? remainingMs)
  }

  /** The whole ms for which the call has been trying to reach a leader, or undefined if it has not. */
  get leaderWaitMs(): number | undefined {
    if (this.#remainingMsWithoutLeader === undefined) return undefined
    return Math.max(0, Math.floor(this.#remainingMsWithoutLeader - this.deadline.remainingMs)) || undefined
  }

  checkCancelled(): void {
    const { signal } = this.deadline
    if (signal?.aborted !== true) return
    throw this.finalError(
      new SandboxError('CANCELLED', text('requestErrors.wasCancelled', { what: this.#description }), {
        cause: signal.reason,
      }),
    )
  }

  /** Throws if the deadline has passed. Every attempt checks it, because a store can ask for retries forever. */
  checkDeadline(): void {
    if (this.deadline.remainingMs <= 0) throw this.finalError(this.#timeoutError(this.lastFailure))
  }

  recordFailure(failure: unknown): void {
    this.lastFailure = failure
    this.#reportableFailure = this.#failureToReport(failure)
  }

  recordRefusal(error: ErrorMessage, tookMs: number): void {
    this.failures++
    this.recordFailure(responseError({ error }))
    this.#refusalMs = tookMs
  }

  /**
   * Records an attempt that got no response.
   * @throws SandboxError if another attempt cannot help or could write twice.
   */
  recordNoResponse(thrown: unknown): void {
    this.failures++
    this.recordFailure(thrown)
    const failure = SandboxError.from(thrown)
    const mayHaveHappened = failure.code === 'RPC_DEADLINE_EXCEEDED' || failure.code === 'CANCELLED'
    if (mayHaveHappened || (failure.code === 'RPC_UNAVAILABLE' && failure.details.sent !== false)) {
      if (failure.code === 'CANCELLED') throw this.#isRead ? failure : this.#outcomeUnknownError(failure)
      this.markOutcomeUnknown()
    } else if (failure.code !== 'RPC_UNAVAILABLE') {
      this.isOutcomeUnknown ||= !this.#isRead && STATUSES_AFTER_CALL.has(failure.details.grpcCode)
      throw this.finalError(failure)
    }
  }

  /**
   * Records that a write may have taken effect.
   * @throws SandboxError CLIENT_OUTCOME_UNKNOWN unless the call may be repeated.
   */
  markOutcomeUnknown(): void {
    if (this.#isRead) return
    markCovered('a client does not learn whether it has written')
    this.isOutcomeUnknown = true
    if (this.mayRepeat) return
    const isCutShort = this.#reportableFailure !== this.lastFailure
    throw this.#outcomeUnknownError(isCutShort ? this.#timeoutError(this.lastFailure) : this.lastFailure)
  }

  async backOff(): Promise<void> {
    this.redirects = 0
    const pauseMs = retryBackOffMs(++this.#backOffCount, this.#random)
    if (pauseMs >= this.deadline.remainingMs) throw this.finalError(this.#timeoutError(this.#reportableFailure))
    await this.guard(() => this.deadline.sleep(pauseMs))
  }

  async guard<Result>(step: () => Promise<Result>): Promise<Result> {
    try {
      return await step()
    } catch (thrown) {
      // The deadline may pass while the coordinators are asked.
      const isPastDeadline = SandboxError.is(thrown, 'RPC_DEADLINE_EXCEEDED')
      throw this.finalError(isPastDeadline ? this.#timeoutError(thrown) : thrown)
    }
  }

  #timeoutError(failure: unknown): SandboxError {
    return this.deadline.timeoutError(this.#failureToReport(failure), this.#description)
  }

  /** Returns the failure to report. If the deadline cut the last call short, the previous failure explains more. */
  #failureToReport(failure: unknown): unknown {
    return wasCutShort(failure, this.#refusalMs) ? (this.#reportableFailure ?? failure) : failure
  }

  /** Returns the error that ends the call: the failure, or CLIENT_OUTCOME_UNKNOWN if an earlier attempt may have written. */
  finalError(failure: unknown): unknown {
    return this.isOutcomeUnknown ? this.#outcomeUnknownError(failure) : failure
  }

  #outcomeUnknownError(failure: unknown): SandboxError {
    return outcomeUnknown(this.#methodName, this.#key, failure)
  }
}

/** Creates the CLIENT_OUTCOME_UNKNOWN error for a call that failed after an attempt that may have written. */
export function outcomeUnknown(method: string, key: Uint8Array, failure: unknown): SandboxError {
  if (SandboxError.is(failure, 'CLIENT_OUTCOME_UNKNOWN')) return failure
  const what = text('requestErrors.forKey', { method, key: text.key(key) })
  const message = text('requestErrors.mayBeWritten', { what })
  return new SandboxError('CLIENT_OUTCOME_UNKNOWN', [message, ...describeLastError(failure)], {
    advice: text('advice.readKey'),
    details: { method, key: bytesToHex(key) },
    cause: failure,
  })
}

/** Returns the error in a response, or undefined if it has none or its errcode is OK. */
export function errorIn(response: object): ErrorMessage | undefined {
  const { error } = response as FallibleResponse
  return error === undefined || error.errcode === Errno.OK ? undefined : error
}

/**
 * Returns a successful response unchanged.
 * @throws SandboxError DINGODB_ERROR if the response contains an error.
 */
export function checkResponse<Response extends object>(response: Response): Response {
  throwIfError(response as FallibleResponse)
  return response
}
