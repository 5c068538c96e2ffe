import { backOffMs } from '#base/back-off'
import { markCovered } from '#base/coverage-points'
import { SandboxError } from '#base/errors/sandbox-error'
import { formatHostPort } from '#base/strings/host-port'
import {
  canElectWithoutOneVoter,
  electWithoutLostVoter,
  type SurvivingVoters,
  type VoterStatus,
} from '#database/raft/node/elect-without-lost-voter'
import type { OutdatedMembers } from '#database/raft/node/node-recovery'
import { RawWriteBatch } from '#database/raw-engines/raw-write-batch'
import { throwIfError } from '#database/rpc/errors/response-error'
import { fetchRaftPosition } from '#database/rpc/raft-position'
import { text } from '#locales/database/text'
import { CoordinatorService, RaftControlOp } from '#proto/dingodb/coordinator_pb'
import type { CoordinatorNodeOptions } from '../coordinator-node-options'
import { META_REGION_ID } from '../meta/meta-table'

/** The column family of the recorded term. It is not `meta`, which a snapshot replaces as a whole. */
const TERM_FAMILY = 'default'
const TERM_KEY = new TextEncoder().encode('LOST_BEFORE_TERM')
const CALL_TIMEOUT_MS = 2_000
const FIRST_PAUSE_MS = 100
const MAX_PAUSE_MS = 5_000

/**
 * Recovers a coordinator that lost its data. It must not bootstrap the group again, because it may have acknowledged
 * entries that the others need. It rejoins after they have elected a leader without it
 * (src-main/database/raft/node/elect-without-lost-voter.ts).
 */
export class LostMember {
  readonly #options: CoordinatorNodeOptions
  readonly #closeController = new AbortController()

  constructor(options: CoordinatorNodeOptions) {
    this.#options = options
  }

  /**
   * Returns the term recorded after a data loss, 0 if the recovery has not elected a leader yet, or undefined without a
   * loss.
   * @throws SandboxError ENGINE_*
   */
  async readTerm(): Promise<number | undefined> {
    const value = await this.#options.rawEngine.get(TERM_KEY, { columnFamily: TERM_FAMILY })
    return value === undefined ? undefined : Number(new TextDecoder().decode(value))
  }

  /**
   * Records the loss durably, or the next start would mistake the new files for the original data.
   * @throws SandboxError REPLICA_LOST if the other coordinators are not a majority, so the metadata is lost too;
   * ENGINE_*
   */
  async recordLoss(): Promise<void> {
    const { coordinators } = this.#options
    if (canElectWithoutOneVoter(coordinators.length)) {
      await this.#writeTerm(0)
      return
    }
    throw new SandboxError('REPLICA_LOST', text('dataErrors.coordinatorLost'), {
      advice: text('advice.restoreOrNew'),
      details: { coordinators: coordinators.length },
    })
  }

  /**
   * Makes the others elect a leader, then records and returns the term. It retries until it succeeds, or returns
   * undefined once closed.
   * @throws SandboxError ENGINE_*
   */
  async electWithout(): Promise<number | undefined> {
    const { coordinators, onWarning } = this.#options
    const { clock } = this.#options.env
    const { signal } = this.#closeController
    const group: SurvivingVoters = {
      name: text('dataErrors.metadata'),
      voterCount: coordinators.length,
      statuses: () => this.#fetchVoterStatuses(),
      transferLeadership: (targetId) => this.#transferLeadership(targetId),
    }
    for (let attempt = 1; !signal.aborted; attempt += 1) {
      const pauseMs = backOffMs(attempt, FIRST_PAUSE_MS, MAX_PAUSE_MS)
      let term: number
      try {
        term = await electWithoutLostVoter(group, clock, signal)
      } catch (thrown) {
        // The other coordinators may still be starting. Warn only once, just before the back-off reaches its maximum.
        if (pauseMs * 2 > MAX_PAUSE_MS && pauseMs < MAX_PAUSE_MS) onWarning(SandboxError.from(thrown))
        await clock.sleep(pauseMs, signal).catch(() => {
          // Closed: the loop condition ends it.
        })
        continue
      }
      markCovered('a coordinator returns after it has lost its disk')
      await this.#writeTerm(term)
      return term
    }
    return undefined
  }

  /**
   * Waits until a coordinator from a restored folder may join, or until {@link close}. It keeps its old log, which the leader continues.
   * @returns as {@link readTerm}
   * @throws SandboxError ENGINE_*, DISK_*
   */
  async settleOutdated(outdated: OutdatedMembers): Promise<number | undefined> {
    const { coordinators, env } = this.#options
    const { signal } = this.#closeController
    const voters = coordinators.map(({ id }) => id)
    for (let attempt = 1; !signal.aborted; attempt += 1) {
      const verdict = await outdated.decide(META_REGION_ID, voters)
      if (verdict === 'continue' || (verdict === 'rejoin' && (await this.electWithout()) !== undefined)) {
        await outdated.release(META_REGION_ID, verdict)
        return this.readTerm()
      }
      await env.clock.sleep(backOffMs(attempt, FIRST_PAUSE_MS, MAX_PAUSE_MS), signal).catch(() => {
        // Closed: the loop condition ends it.
      })
    }
    return undefined
  }

  /** Stops retrying. Can be called twice. */
  close(): void {
    this.#closeController.abort()
  }

  async #writeTerm(term: number): Promise<void> {
    const value = new TextEncoder().encode(String(term))
    await this.#options.rawEngine.write(new RawWriteBatch().put(TERM_KEY, value, TERM_FAMILY))
    // Without the flush, a power loss could make this member bootstrap the group again.
    await this.#options.rawEngine.flush()
  }

  async #fetchVoterStatuses(): Promise<readonly VoterStatus[]> {
    const { coordinatorId, coordinators, channels } = this.#options
    const otherCoordinators = coordinators.filter(({ id }) => id !== coordinatorId)
    const options = { timeoutMs: CALL_TIMEOUT_MS, signal: this.#closeController.signal }
    const statuses = await Promise.all(
      otherCoordinators.map(async ({ id, serverLocation }) => {
        const position = await fetchRaftPosition(channels.to(formatHostPort(serverLocation)), undefined, options)
        return position && { id, ...position }
      }),
    )
    return statuses.filter((status) => status !== undefined)
  }

  async #transferLeadership(targetId: number): Promise<void> {
    const { coordinators, channels } = this.#options
    const leader = (await this.#fetchVoterStatuses()).find(({ isLeader }) => isLeader)
    const leaderMember = coordinators.find(({ id }) => id === leader?.id)
    const targetMember = coordinators.find(({ id }) => id === targetId)
    // The others have no leader, and will elect one anyway.
    if (leaderMember === undefined || targetMember === undefined) return
    const request = { opType: RaftControlOp.TransferLeader, newLeader: formatHostPort(targetMember.raftLocation) }
    const options = { timeoutMs: CALL_TIMEOUT_MS, signal: this.#closeController.signal }
    const channel = channels.to(formatHostPort(leaderMember.serverLocation))
    throwIfError(await channel.unary(CoordinatorService.method.raftControl, request, options))
  }
}
