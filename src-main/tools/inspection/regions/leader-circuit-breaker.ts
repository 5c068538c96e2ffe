import type { ErrorCode } from '#base/errors/error-codes'
import { SandboxError, type SerializedSandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/tools/text'

/** A region that could not be read. */
export interface RegionFailure {
  readonly regionId: number
  readonly error: SerializedSandboxError
}

/** The errors that concern only one region. Others, such as CANCELLED, would fail for every region. */
const REGION_ERROR_CODES: ReadonlySet<ErrorCode> = new Set([
  'CLIENT_NO_REGION',
  'CLIENT_TIMED_OUT',
  'CLIENT_TOO_LARGE',
  'DINGODB_ERROR',
  'NOT_SAVED',
  'RPC_DEADLINE_EXCEEDED',
  'RPC_FAILED',
  'RPC_UNAVAILABLE',
])

/** The id or address of the leading store; undefined for a region without a leader. */
type Leader = string | undefined

/** A circuit breaker for reading many regions, which skips leaders that have only ever timed out. */
export class LeaderCircuitBreaker {
  readonly #hasRespondedByLeader: Map<Leader, boolean>

  /** Creates a breaker that skips the `silentLeaders` from the start. */
  constructor(silentLeaders: readonly Leader[] = []) {
    this.#hasRespondedByLeader = new Map(silentLeaders.map((leader) => [leader, false]))
  }

  /**
   * Reads a region, or fails at once if its leader has timed out and never answered.
   * @returns the result, or the error if the region cannot be read
   * @throws errors that do not depend on the region
   */
  async read<Result>(regionId: number, leader: Leader, read: () => Promise<Result>): Promise<Result | SandboxError> {
    if (this.#hasRespondedByLeader.get(leader) === false) return skippedRegionError(regionId, leader)
    try {
      const result = await read()
      this.#hasRespondedByLeader.set(leader, true)
      return result
    } catch (thrown) {
      const error = SandboxError.from(thrown)
      if (!REGION_ERROR_CODES.has(error.code)) throw error
      const isSilent = error.code === 'CLIENT_TIMED_OUT' && this.#hasRespondedByLeader.get(leader) !== true
      this.#hasRespondedByLeader.set(leader, !isSilent)
      return error
    }
  }
}

function skippedRegionError(regionId: number, leader: Leader): SandboxError {
  const reason =
    leader === undefined
      ? text('regionErrors.unfinished', { progress: text('regionErrors.withoutLeader', { region: regionId }) })
      : text('regionErrors.storeSilent', { store: text.node(leader) })
  return new SandboxError('CLIENT_TIMED_OUT', reason)
}
