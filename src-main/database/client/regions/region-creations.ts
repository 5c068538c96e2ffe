import { backOffMs } from '#base/back-off'
import { maxOf } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Store } from '#database/model/store'
import { dingoError, errnoOf, fromErrorMessage } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { storeOf } from '#database/rpc/messages/store'
import { text } from '#locales/database/text'
import type { Text } from '#locales/text'
import { CoordinatorService, RegionCmdType, type Job } from '#proto/dingodb/coordinator_pb'
import { Errno, type Error as ErrorMessage } from '#proto/dingodb/error_pb'
import { PollBackOff } from '../calls/back-off'
import type { Deadline, OperationOptions } from '../calls/deadline'
import { DEFAULT_TIMEOUT_MS, type ClientCore } from '../client-core'

interface CreationRefusal {
  readonly regionId: number
  readonly storeId: number
  readonly tries: number
  readonly error: ErrorMessage
  /** Whether too many stores have refused for the region to ever get a leader. */
  readonly isFinal: boolean
}

/** The delay before the jobs are first checked for refusals. Most regions are ready by then. */
const FIRST_CHECK_AFTER_MS = 1_000
const MAX_CHECK_INTERVAL_MS = 5_000
const ARCHIVE_PAGE_SIZE = 1_000

/**
 * Finds out why new regions are not ready. Stores report refusals only in the coordinators' jobs, and these lists are
 * long, so it reads them with back-off.
 */
class CreationMonitor {
  readonly #core: ClientCore
  #nextCheckAtMs: number
  #checkCount = 0
  #lastRefusal: CreationRefusal | undefined
  #minLeaderlessCount = Infinity

  constructor(core: ClientCore) {
    this.#core = core
    this.#nextCheckAtMs = core.clock.monotonicMs() + FIRST_CHECK_AFTER_MS
  }

  /**
   * Returns the reason why one of these regions has no leader, if one is known.
   * @throws SandboxError DINGODB_ERROR with the store's errno if a region can never get a leader.
   */
  async findObstacle(regionIds: readonly number[], options: OperationOptions = {}): Promise<SandboxError | undefined> {
    const { clock } = this.#core
    // Progress postpones the check: errors are then unlikely, and the jobs of a large table take megabytes.
    if (regionIds.length < this.#minLeaderlessCount && this.#minLeaderlessCount < Infinity) {
      this.#nextCheckAtMs =
        clock.monotonicMs() + backOffMs(this.#checkCount + 1, FIRST_CHECK_AFTER_MS, MAX_CHECK_INTERVAL_MS)
    }
    this.#minLeaderlessCount = Math.min(this.#minLeaderlessCount, regionIds.length)
    if (clock.monotonicMs() >= this.#nextCheckAtMs) {
      const refusals = await findRefusals(this.#core, new Set(regionIds), this.#core.deadline(options))
      this.#nextCheckAtMs =
        clock.monotonicMs() + backOffMs(this.#checkCount + 1, FIRST_CHECK_AFTER_MS, MAX_CHECK_INTERVAL_MS)
      this.#checkCount += 1
      const finalRefusal = refusals.find(({ isFinal }) => isFinal)
      if (finalRefusal !== undefined) throw refusalError(finalRefusal)
      this.#lastRefusal = refusals[0]
    }
    return this.#lastRefusal === undefined || !regionIds.includes(this.#lastRefusal.regionId)
      ? undefined
      : refusalError(this.#lastRefusal)
  }
}

/** Finds the stores' refusals to create these regions, the final refusals first. */
async function findRefusals(
  core: ClientCore,
  regionIds: ReadonlySet<number>,
  deadline: Deadline,
): Promise<CreationRefusal[]> {
  const refusalsByReplica = new Map<string, CreationRefusal>()
  for (let archiveStartId = 0n; ;) {
    const request = { includeArchive: true, archiveStartId, archiveLimit: ARCHIVE_PAGE_SIZE }
    const { jobList } = await core.callCoordinator(CoordinatorService.method.getJobList, request, deadline)
    for (const refusal of jobList.flatMap((job) => refusalsIn(job, regionIds))) {
      refusalsByReplica.set(`${refusal.regionId} ${refusal.storeId}`, refusal)
    }
    const endedIds = jobList.filter(hasEnded).map(({ id }) => id)
    const lastId = endedIds.reduce((last, id) => (id > last ? id : last), -1n)
    // Coordinators without paging return the same jobs again.
    if (endedIds.length < ARCHIVE_PAGE_SIZE || lastId < archiveStartId) break
    archiveStartId = lastId + 1n
  }
  return [...refusalsByReplica.values()].sort((left, right) => Number(right.isFinal) - Number(left.isFinal))
}

function refusalsIn(job: Job, regionIds: ReadonlySet<number>): CreationRefusal[] {
  const creations = job.tasks
    .flatMap(({ storeOperations }) => storeOperations)
    .flatMap((operation) => operation.regionCmds.map((command) => ({ operation, command })))
    .filter(({ command }) => command.regionCmdType === RegionCmdType.CMD_CREATE)
    .filter(({ command }) => regionIds.has(Number(command.regionId)))
  const refusedCreations = creations.flatMap(({ operation, command }) => {
    const error = operation.errors.at(-1) ?? command.error
    if (operation.isSuccess || error === undefined || error.errcode === Errno.OK) return []
    return [{ operation, command, error }]
  })
  const isGivenUp = hasEnded(job)
  const majority = Math.floor(creations.length / 2) + 1
  const isFinal = isGivenUp && creations.length - refusedCreations.length < majority
  return refusedCreations.map(({ operation, command, error }) => ({
    regionId: toNumber(command.regionId, 'The id of a region'),
    storeId: toNumber(operation.storeId, 'The id of a store'),
    tries: operation.retryCount,
    error,
    isFinal,
  }))
}

/** The callbacks with which {@link awaitLeaders} waits for new regions. */
export interface LeaderWait {
  /** Reads the regions. Returns the ids of those without a leader, or undefined when the wait is over. */
  readonly poll: () => Promise<readonly number[] | undefined>
  /** Describes the progress of the creation, as the beginning of a sentence: "Region 7 has no leader". */
  readonly progress: () => Text
  /**
   * Receives the current obstacle, if any, after each poll. With this callback, the wait continues while the
   * coordinators do not respond; without it, their error ends the wait.
   */
  readonly onObstacle?: ((obstacle: SandboxError | undefined) => void) | undefined
}

/** Codes of errors after which coordinators may answer again soon, for instance after an election. */
export const TRANSIENT_ERROR_CODES: ReadonlySet<string> = new Set([
  'RPC_UNAVAILABLE',
  'RPC_DEADLINE_EXCEEDED',
  'CLIENT_TIMED_OUT',
])

/**
 * Waits until new regions have leaders.
 * @throws SandboxError CLIENT_TIMED_OUT or CANCELLED with `isUnderWay` in its details, because the cluster continues
 * the creation; DINGODB_ERROR if a region can never have a leader; the errors of `findObstacle`
 */
export async function awaitLeaders(
  core: ClientCore,
  deadline: Deadline,
  { poll, progress, onObstacle }: LeaderWait,
): Promise<void> {
  const backOff = new PollBackOff(deadline, text('requestErrors.waitingForLeaders'))
  const monitor = new CreationMonitor(core)
  const maxCallMs = onObstacle === undefined ? Infinity : DEFAULT_TIMEOUT_MS
  try {
    for (;;) {
      let obstacle: SandboxError | undefined
      try {
        const leaderlessIds = await poll()
        if (leaderlessIds === undefined) return
        obstacle = await monitor.findObstacle(leaderlessIds, deadline.callOptions(maxCallMs))
      } catch (thrown) {
        obstacle = SandboxError.from(thrown)
        if (onObstacle === undefined || !TRANSIENT_ERROR_CODES.has(obstacle.code)) throw thrown
      }
      onObstacle?.(obstacle)
      await backOff.pause(obstacle)
    }
  } catch (thrown) {
    throw waitError(thrown, deadline, progress())
  }
}

/** Adds the progress of the creation to the error of a wait that timed out or was cancelled. */
function waitError(thrown: unknown, deadline: Deadline, progress: Text): unknown {
  const { timeoutMs } = deadline
  if (deadline.signal?.aborted === true) {
    if (!SandboxError.is(thrown, 'CANCELLED')) return thrown
    const message = text('regionErrors.unfinished', { progress })
    return new SandboxError('CANCELLED', [message, text('regionErrors.continues')], {
      details: { timeoutMs, isUnderWay: true },
      cause: thrown,
    })
  }
  const hasTimedOut = deadline.remainingMs === 0 || SandboxError.is(thrown, 'CLIENT_TIMED_OUT')
  if (!hasTimedOut || errnoOf(thrown) !== undefined) return thrown
  const errorText = [
    text('regionErrors.unfinishedAfter', { progress, time: timeoutMs }),
    text('regionErrors.continues'),
    ...(thrown instanceof Error && thrown.cause instanceof Error ? [SandboxError.from(thrown.cause).fullText] : []),
  ]
  return new SandboxError('CLIENT_TIMED_OUT', errorText, { details: { timeoutMs, isUnderWay: true }, cause: thrown })
}

const hasEnded = ({ finishTime }: Job): boolean => finishTime !== ''

function refusalError({ regionId, storeId, tries, error, isFinal }: CreationRefusal): SandboxError {
  const reason = text('regionErrors.refusedCreation', {
    store: text.node(storeId),
    times: text('regionErrors.times', { count: Math.max(1, tries) }),
    errno: Errno[error.errcode] ?? error.errcode,
    reason: fromErrorMessage(error).fullText,
  })
  return dingoError(
    error.errcode,
    text(isFinal ? 'regionErrors.notCreated' : 'regionErrors.notReady', { region: regionId, reason }),
    { advice: isFinal ? text('advice.createAgain') : undefined, details: { regionId, storeId, tries } },
  )
}

/** The time since the last store registered after which no more stores are expected. */
const SETTLED_AFTER_MS = 3_000
const MAX_STORE_WAIT_MS = 5_000

/**
 * Waits for `count` stores in a cluster that is just starting, because a region created earlier would have too few
 * replicas. If it has to wait, it calls `onWait` once.
 * @throws SandboxError CLIENT_TIMED_OUT, CANCELLED
 */
export async function awaitStores(
  core: ClientCore,
  count: number,
  deadline: Deadline,
  onWait?: () => void,
): Promise<void> {
  const backOff = new PollBackOff(deadline, text('requestErrors.waitingForStores'))
  let isWaiting = false
  let hasTimedOut = false
  const timer = deadline.setTimer(MAX_STORE_WAIT_MS, () => {
    hasTimedOut = true
  })
  try {
    for (;;) {
      const { storemap } = await core.callCoordinator(CoordinatorService.method.getStoreMap, { epoch: 0n }, deadline)
      const stores = (storemap?.stores ?? []).map(storeOf).filter(({ type }) => type === 'NODE_TYPE_STORE')
      if (hasTimedOut || stores.filter(takesReplicas).length >= count || !mayMoreRegister(stores)) return
      if (!isWaiting) onWait?.()
      isWaiting = true
      await backOff.pause()
    }
  } finally {
    timer.cancel()
  }
}

const takesReplicas = ({ state, inState }: Store): boolean => state === 'STORE_NORMAL' && inState === 'STORE_IN'

/** Whether more stores may still register. It compares only timestamps from the coordinators' clock. */
function mayMoreRegister(stores: readonly Store[]): boolean {
  const newestCreatedAtMs = maxOf(stores.map(({ createdAtMs }) => createdAtMs))
  const latestSeenAtMs = maxOf(stores.map(({ lastSeenAtMs }) => lastSeenAtMs))
  return stores.length === 0 || (newestCreatedAtMs > 0 && latestSeenAtMs - newestCreatedAtMs < SETTLED_AFTER_MS)
}
