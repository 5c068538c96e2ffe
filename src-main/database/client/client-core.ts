import type { DescMessage, DescMethodUnary, MessageShape } from '@bufbuild/protobuf'
import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import type { Clock, Random } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { intersectRanges, rangeContains, type KeyRange } from '../model/key-range'
import type { CoordinatorChannel } from '../rpc/coordinator-channel'
import type { ElectionWatch } from '../rpc/election-watch'
import { LeaderSearch } from '../rpc/leader-search'
import { messageOf, type PlainFields } from '../rpc/messages/plain'
import type { CallOptions, RpcChannels } from '../rpc/rpc-channel'
import { SharedTimestampCalls } from '../rpc/shared-timestamp-calls'
import { RetryBackOff } from './calls/back-off'
import { Deadline, describeLastError, type OperationOptions } from './calls/deadline'
import { explainRefusal } from './calls/dingodb-refusals'
import { throttleChannels } from './calls/throttled-channels'
import { RegionCaller } from './regions/region-caller'
import type { RegionRoute } from './regions/region-route'
import { RegionRouter } from './regions/region-router'

export const DEFAULT_TIMEOUT_MS = 10_000
/** The time limit for reading all regions of a cluster, which can be a large response over a slow connection. */
const MAP_TIMEOUT_MS = 30_000
/**
 * The time to wait for a missing region. The coordinators can lack one briefly during a split, and while a new DingoDB
 * leader builds its index.
 */
const MISSING_REGION_WAIT_MS = 3_000

/** The options of a call that reads all regions of the cluster or of a store. */
export interface MapOptions extends OperationOptions, Pick<CallOptions, 'onLeftOut'> {
  readonly onSlice?: CallOptions['onSlice']
}

/** Options that say which parts of its range a scan may skip. */
export interface CoverageOptions {
  /**
   * Ranges that must have regions, such as the partitions of a table. If one has none, the scan fails with
   * CLIENT_INCOMPLETE_READ. Other keys without a region count as empty.
   */
  readonly required?: readonly KeyRange[] | undefined
  /**
   * A callback for each region of an index node or document node. If it is set, the scan skips these regions, which
   * have no key-value pairs.
   */
  readonly onIndexRegion?: ((route: RegionRoute) => void) | undefined
}

interface ClientCoreOptions {
  readonly clock: Clock
  readonly random: Random
  readonly channels: RpcChannels
  readonly coordinators: CoordinatorChannel
  readonly elections: ElectionWatch
  readonly timeoutMs: number | undefined
  readonly retryUnknown: boolean
  readonly safePoints: Map<number, bigint>
}

/** The state that all parts of a cluster client share: channels, the route cache, deadlines and coordinator calls. */
export class ClientCore {
  readonly clock: Clock
  readonly random: Random
  readonly channels: RpcChannels
  readonly coordinators: CoordinatorChannel
  readonly timestampCalls: SharedTimestampCalls
  readonly caller: RegionCaller
  /** The rate-limited caller, for reads that must not overload a remote cluster. */
  readonly throttledCaller: RegionCaller
  readonly learned: {
    /** The version of the scan protocol to use. It falls back to 1 once a store has refused version 2. */
    scanVersion: 1 | 2
    /** Whether a store has refused ReadPointService, which only this program's stores have. */
    lacksReadPoints?: boolean
    /** The last answer of `InspectionClient.isSandbox`, and its monotonic time. */
    program?: { readonly isSandbox: boolean; readonly askedAtMs: number }
  } = { scanVersion: 2 }
  /** The safe points that stores have named when they refused a read, by region id. The guard of requests reads them, too. */
  readonly safePoints: Map<number, bigint>
  /** The cached refusals of InspectionService, by address and method. DingoDB's own nodes never offer that service. */
  readonly unknownInspections = new Map<string, SandboxError>()
  readonly #router: RegionRouter
  readonly #elections: ElectionWatch
  readonly #timeoutMs: number
  readonly #mapTimeoutMs: number
  #isClosed = false

  constructor(options: ClientCoreOptions) {
    this.clock = options.clock
    this.random = options.random
    this.channels = options.channels
    this.coordinators = options.coordinators
    this.#elections = options.elections
    this.safePoints = options.safePoints
    this.timestampCalls = new SharedTimestampCalls(options.clock)
    this.#timeoutMs = options.timeoutMs ?? DEFAULT_TIMEOUT_MS
    this.#mapTimeoutMs = options.timeoutMs ?? MAP_TIMEOUT_MS
    this.#router = new RegionRouter(options.coordinators)
    const shared = { ...options, router: this.#router, leaders: new LeaderSearch(options.clock) }
    this.caller = new RegionCaller({ ...shared, isWatched: true })
    // Throttled calls wait in a queue, so a slow response says nothing about the leader.
    this.throttledCaller = new RegionCaller({
      ...shared,
      channels: throttleChannels(options.channels, options.clock),
      isWatched: false,
    })
  }

  /** Whether the stores answer in place of the coordinators. */
  get readsStoresAlone(): boolean {
    return this.coordinators.substitute !== undefined
  }

  /**
   * Starts the time limit of an operation.
   *
   * @throws SandboxError CLIENT_CLOSED; CLIENT_TOO_LARGE if the budget is used up; INVALID_ARGUMENT for an invalid `timeoutMs`
   */
  deadline(options: OperationOptions, defaultTimeoutMs = this.#timeoutMs): Deadline {
    if (this.#isClosed) throw new SandboxError('CLIENT_CLOSED', text('requestErrors.clientClosed'))
    options.budget?.check()
    const timeoutMs = options.timeoutMs ?? defaultTimeoutMs
    if (!(timeoutMs >= 0)) {
      throw new SandboxError('INVALID_ARGUMENT', text('nodeErrors.invalidTimeout', { timeoutMs }))
    }
    return new Deadline(
      this.clock,
      timeoutMs,
      options,
      this.coordinators.waitsForElections ? this.#elections : undefined,
    )
  }

  /** Returns the `host:port` of the store that has last answered for a key, if its route is cached. */
  lastLeaderOf(key: Uint8Array): string | undefined {
    return this.#router.cache.find(key)?.leader
  }

  /** Returns the route to the region that contains the key. It waits while a split or merge moves the key. */
  async routeOf(key: Uint8Array, deadline: Deadline): Promise<RegionRoute> {
    return this.#waitForRoute(key, deadline, () => this.#router.routeOf(key, deadline))
  }

  /**
   * Returns the first key of the range that is in any region. With `onIndexRegion`, only the regions of stores count.
   *
   * @throws SandboxError CLIENT_INCOMPLETE_READ if that would skip required keys
   */
  async firstCoveredKey(
    range: KeyRange,
    deadline: Deadline,
    { onIndexRegion, required = [] }: CoverageOptions = {},
  ): Promise<Uint8Array | undefined> {
    let giveUpAtMs: number | undefined
    const route = await this.#waitForRoute(range.start, deadline, async () => {
      const first = await this.#router.firstRouteIn(range, deadline)
      if (first === undefined || (first !== 'none' && rangeContains(first.range, range.start))) return first
      const skippedRange = { start: range.start, end: first === 'none' ? range.end : first.range.start }
      const [missingRange] = required.flatMap((requiredRange) => intersectRanges(requiredRange, skippedRange) ?? [])
      if (missingRange === undefined) return first
      const nowMs = this.clock.monotonicMs()
      giveUpAtMs ??= nowMs + Math.min(MISSING_REGION_WAIT_MS, deadline.remainingMs / 2)
      if (this.readsStoresAlone) throw notOnFoundStoresError(missingRange.start)
      if (nowMs >= giveUpAtMs) throw missingRegionError(missingRange.start)
      return undefined
    })
    if (route === 'none') return undefined
    const key = rangeContains(route.range, range.start) ? range.start : route.range.start
    if (key !== range.start && !rangeContains(range, key)) return undefined
    if (onIndexRegion === undefined || route.type === 'STORE_REGION') return key
    if ((await this.#router.roleOf(route, deadline)) === 'store') return key
    onIndexRegion(route)
    const remainingRange = { start: route.range.end, end: range.end }
    return compareBytes(key, remainingRange.start) < 0 && rangeContains(range, remainingRange.start)
      ? this.firstCoveredKey(remainingRange, deadline, { onIndexRegion, required })
      : undefined
  }

  /**
   * Calls the leading coordinator, with retries until the deadline. Ids in `request` are numbers, not bigints.
   * @throws SandboxError RPC_UNAVAILABLE, RPC_DEADLINE_EXCEEDED, CANCELLED, RPC_FAILED, CLIENT_READ_ONLY, DINGODB_ERROR
   */
  callCoordinator<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: PlainFields<MessageShape<Input>>,
    deadline: Deadline,
  ): Promise<MessageShape<Output>> {
    return this.coordinators.call(method, messageOf(method.input, request), deadline.callOptions())
  }

  /** Works like {@link callCoordinator}, for large responses with all regions of the cluster or of a store. */
  callForMap<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: PlainFields<MessageShape<Input>>,
    options: MapOptions,
  ): Promise<MessageShape<Output>> {
    const deadline = this.deadline(options, this.#mapTimeoutMs)
    const { onSlice, onLeftOut } = options
    return this.coordinators.call(method, messageOf(method.input, request), {
      ...deadline.callOptions(),
      isLarge: true,
      onSlice,
      onLeftOut,
    })
  }

  /**
   * Sends an idempotent change to the leading coordinator, with the retries of {@link callCoordinator}.
   * @throws SandboxError CLIENT_OUTCOME_UNKNOWN if the change may have been made
   */
  sendChange<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: PlainFields<MessageShape<Input>>,
    deadline: Deadline,
  ): Promise<MessageShape<Output>> {
    return this.#callWithUnknownOutcomeCheck(method, request, deadline, true)
  }

  /** Works like {@link sendChange}, but does not repeat a call that may have taken effect. */
  sendChangeOnce<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: PlainFields<MessageShape<Input>>,
    deadline: Deadline,
  ): Promise<MessageShape<Output>> {
    return this.#callWithUnknownOutcomeCheck(method, request, deadline, false)
  }

  async #callWithUnknownOutcomeCheck<Input extends DescMessage, Output extends DescMessage>(
    method: DescMethodUnary<Input, Output>,
    request: PlainFields<MessageShape<Input>>,
    deadline: Deadline,
    idempotent: boolean,
  ): Promise<MessageShape<Output>> {
    try {
      return await this.coordinators.call(method, messageOf(method.input, request), {
        ...deadline.callOptions(),
        idempotent,
      })
    } catch (thrown) {
      const { code, details } = SandboxError.from(thrown)
      const isOutcomeUnknown =
        code === 'RPC_DEADLINE_EXCEEDED' || (code === 'RPC_UNAVAILABLE' && details.sent !== false)
      if (!isOutcomeUnknown && details.mayBeDone !== true) throw explainRefusal(thrown)
      const message = text('requestErrors.mayBeDone', { what: method.name })
      throw new SandboxError('CLIENT_OUTCOME_UNKNOWN', [message, ...describeLastError(thrown)], {
        advice: text('advice.checkCluster'),
        details: { method: method.name },
        cause: thrown,
      })
    }
  }

  forgetRoutes(): void {
    this.#router.cache.clear()
  }

  close(): void {
    this.#isClosed = true
  }

  async #waitForRoute<Result>(
    key: Uint8Array,
    deadline: Deadline,
    findRoute: () => Promise<Result | undefined>,
  ): Promise<Result> {
    const backOff = new RetryBackOff(deadline, this.random)
    for (;;) {
      const route = await findRoute()
      if (route !== undefined) return route
      await backOff.pause(() =>
        deadline.timeoutError(undefined, text('requestErrors.findingRegion', { key: text.key(key) })),
      )
    }
  }
}

/** Creates the error for a read of a range whose keys have no region from `key` on. */
export const missingRegionError = (key: Uint8Array): SandboxError =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text('requestErrors.missingRegion', { key: text.key(key) }), {
    details: { reason: 'missingRegion', key: bytesToHex(key) },
  })

/** Creates the error for a key without a known region while the coordinators cannot say whether it has one. */
export const notOnFoundStoresError = (key: Uint8Array): SandboxError =>
  new SandboxError('CLIENT_INCOMPLETE_READ', text('requestErrors.notOnFoundStores', { key: text.key(key) }), {
    advice: text('advice.giveMoreNodes'),
    details: { reason: 'notOnFoundStores', key: bytesToHex(key) },
  })

/** Throws SandboxError INVALID_ARGUMENT if the start of the range is empty or after its end. */
export function checkClientRange(range: KeyRange): void {
  if (range.start.length > 0 && compareBytes(range.start, range.end) <= 0) return
  throw new SandboxError(
    'INVALID_ARGUMENT',
    text('requestErrors.invalidRange', { start: text.key(range.start), end: text.key(range.end) }),
  )
}
