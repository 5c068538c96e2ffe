import { markCovered } from '#base/coverage-points'
import type { Clock } from '#base/env'
import { assert } from '#base/errors/assert'
import type { SandboxError } from '#base/errors/sandbox-error'
import type { ProposalResult } from '#database/raft/node/outcome'
import type { RaftNode } from '#database/raft/node/raft-node'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { stage, stageOfEntry } from '#database/tracing/stage'
import type { RequestTrace } from '#database/tracing/trace-probe'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { ApplyResult } from '../apply/apply-commands'
import { encodeCommand } from '../command/encode-command'
import type { TimestampProvider } from '../engine'
import type { EngineContext } from '../engine-context'
import { requestCancelled, notLeader } from '../engine-errors'
import type { WriteDatum, WriteTimings, WriteResult } from '../write-data'
import { proposalError, toWriteResult, writeTimingsOf } from './proposal-outcome'
import type { RegionLeadership } from './region-leadership'
import type { RegionStateMachine } from './region-state-machine'

export interface WriteQueueOptions {
  readonly regionId: number
  readonly clock: Pick<Clock, 'monotonicMs'>
  /**
   * Returns the replica's Raft node.
   * @throws SandboxError DINGODB_ERROR if the node has stopped
   */
  readonly route: () => Pick<RaftNode<ApplyResult>, 'propose' | 'commitTimeOf'>
  readonly leadership: RegionLeadership
  readonly timestamps: Pick<TimestampProvider, 'next'>
  readonly machine: Pick<RegionStateMachine, 'maxAppliedTs'>
  readonly failure: () => SandboxError | undefined
  readonly leaderWaitMs: number
}

/** The permission to propose the next write, with the timestamp assigned to it. */
interface WritePermit {
  readonly ts: bigint
  /** The term in which the timestamp is above those of all earlier writes. */
  readonly term: number
  /** Lets the next write begin. */
  readonly release: () => void
}

interface WaitingWrite {
  readonly grant: (permit: WritePermit) => void
  readonly refuse: (reason: unknown) => void
}

/**
 * Proposes writes in timestamp order, because a later log entry must be a newer version. While one write waits, later
 * ones wait, too.
 */
export class WriteQueue {
  readonly #options: WriteQueueOptions
  #waitingWrites: WaitingWrite[] = []
  #isDraining = false
  #lastTs = 0n
  #createCloseError: (() => SandboxError) | undefined

  constructor(options: WriteQueueOptions) {
    this.#options = options
    const { regionId, leadership } = options
    // Refuse waiting writes as soon as leadership is lost: the write ahead of them may be paused at a breakpoint.
    leadership.onLost(() => {
      this.#refuseWaiting(notLeader(regionId, leadership.leader))
    })
  }

  /** Waits for its turn and its timestamp, encodes the write as a command, and proposes it. See `Engine.asyncWrite`. */
  async write({ epoch, trace, rpc }: EngineContext, datums: readonly WriteDatum[]): Promise<WriteResult> {
    const { regionId, failure } = this.#options
    let permit: WritePermit | undefined
    try {
      const command = await stage(trace, 'engine.asyncWrite', { regionId, datums }, async () => {
        if (this.#createCloseError !== undefined) throw this.#createCloseError()
        permit = await new Promise<WritePermit>((grant, refuse) => {
          this.#waitingWrites.push({ grant, refuse })
          if (!this.#isDraining) void this.#drain()
        })
        if (rpc?.aborted === true) throw requestCancelled(regionId)
        return encodeCommand({ regionId, epoch, ts: permit.ts, datums }) // @stage engine.asyncWrite
      })
      return await this.proposeCommand(
        trace,
        command,
        () => this.#checkAndRelease(permit),
        (outcome, timings) => toWriteResult(regionId, outcome, failure(), timings),
      )
    } finally {
      permit?.release()
    }
  }

  /** Releases a permit right before its write is proposed. It throws if another leader may have written newer versions meanwhile. */
  #checkAndRelease(permit: WritePermit | undefined): void {
    const { regionId, leadership } = this.#options
    if (!leadership.isReady || leadership.term !== permit?.term) {
      throw this.#createCloseError?.() ?? notLeader(regionId, leadership.leader)
    }
    permit.release()
  }

  /**
   * Proposes a command, waits for the outcome, and converts it with `toResponse`.
   * @param beforePropose runs after any pause at a breakpoint; it throws to refuse the command
   */
  async proposeCommand<Result>(
    trace: RequestTrace | undefined,
    command: Uint8Array,
    beforePropose: () => void,
    toResponse: (outcome: ProposalResult<ApplyResult>, timings: WriteTimings | undefined) => Result,
  ): Promise<Result> {
    const { regionId, clock, route } = this.#options
    let proposedAtMs = 0
    const node = await stage(trace, 'raftManager.route', { regionId }, route)
    const outcome = await stageOfEntry(trace, 'raftNode.propose', { regionId, command }, (onAppended) => {
      beforePropose()
      proposedAtMs = clock.monotonicMs()
      return node.propose(command, onAppended)
    }).catch((thrown: unknown) => {
      throw proposalError(regionId, thrown)
    })
    if (outcome.kind !== 'applied') return toResponse(outcome, undefined)
    const timings = writeTimingsOf(outcome, proposedAtMs, node)
    return stage(trace, 'closure.run', {}, () => toResponse(outcome, timings))
  }

  /** Refuses all waiting and future writes. Only the first call counts. */
  close(createError: () => SandboxError): void {
    this.#createCloseError ??= createError
    this.#refuseWaiting(this.#createCloseError())
  }

  /** Assigns timestamps to the waiting writes, and lets them propose one at a time. Never rejects. */
  async #drain(): Promise<void> {
    const { regionId, leadership, timestamps, leaderWaitMs, machine } = this.#options
    this.#isDraining = true
    for (let write = this.#waitingWrites[0]; write !== undefined; write = this.#waitingWrites[0]) {
      try {
        if (!leadership.isReady) {
          const waitResult = await leadership.untilReady(leaderWaitMs)
          if (waitResult === 'not-leader') throw notLeader(regionId, leadership.leader)
          if (waitResult === 'timeout') throw notReadyError(regionId)
        }
        const { term } = leadership
        const { maxAppliedTs } = machine
        const floor = maxAppliedTs > this.#lastTs ? maxAppliedTs : this.#lastTs
        const ts = await timestamps.next(floor)
        // If leadership changed during the wait, another leader may have written above this timestamp, so start over.
        if (!leadership.isReady || leadership.term !== term || this.#waitingWrites[0] !== write) {
          markCovered('the leader changes while a write waits for its timestamp')
          continue
        }
        assert(ts > floor, 'timestamps grow', { regionId, ts, floor })
        this.#lastTs = ts
        this.#waitingWrites.shift()
        await new Promise<void>((release) => {
          write.grant({ ts, term, release })
        })
      } catch (error) {
        // Refuse all waiting writes: they wait for the same thing, so their timeouts would add up.
        this.#refuseWaiting(error)
      }
    }
    this.#isDraining = false
  }

  #refuseWaiting(reason: unknown): void {
    const refusedWrites = this.#waitingWrites
    this.#waitingWrites = []
    for (const { refuse } of refusedWrites) refuse(reason)
  }
}

function notReadyError(regionId: number): SandboxError {
  return dingoError(Errno.ERAFT_NOTLEADER, text('storeErrors.applying', { region: regionId }), {
    advice: text('advice.soon'),
    details: { regionId },
  })
}
