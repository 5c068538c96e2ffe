// The requests to a Raft node that have no entry in its log: transfers of leadership, and reads.

import type { WaitKind } from '#database/tracing/common/waits'
import type { WaitTimer } from '#database/tracing/wait-timer'
import type { NodeId } from '../core/model/node-id'
import type { RaftCore } from '../core/raft-core'
import type { PendingRead } from '../core/roles/leader'
import { refused, type Readable, type ReadResult, type Refused, type TransferResult } from './outcome'

interface PendingTransfer {
  readonly target: NodeId
  readonly resolve: (result: TransferResult) => void
  ticksLeft: number
}

/** Answers requests to transfer leadership. The core reports no result, so it is derived from who leads next. */
export class LeadershipTransfer {
  #pendingTransfer: PendingTransfer | undefined

  get isPending(): boolean {
    return this.#pendingTransfer !== undefined
  }

  /** Waits for `target` to become the leader. An earlier pending transfer fails. */
  begin(target: NodeId, timeoutTicks: number, leader: NodeId): Promise<TransferResult> {
    this.#pendingTransfer?.resolve(refused('TRANSFER_FAILED', leader))
    return new Promise((resolve) => {
      // Wait one tick longer than the core, whose last message may still be in flight.
      this.#pendingTransfer = { target, resolve, ticksLeft: timeoutTicks + 1 }
    })
  }

  /** Ends the pending transfer when a leader is known, unless it is still the old one. */
  onLeaderKnown(leader: NodeId, self: NodeId): void {
    const transfer = this.#pendingTransfer
    if (transfer === undefined || leader === 0 || (leader === self && transfer.target !== self)) return
    this.#pendingTransfer = undefined
    transfer.resolve(leader === transfer.target ? { kind: 'transferred', leader } : refused('TRANSFER_FAILED', leader))
  }

  /** Counts one tick, and fails the pending transfer when its time is up. */
  tick(leader: NodeId): void {
    const transfer = this.#pendingTransfer
    if (transfer === undefined) return
    transfer.ticksLeft -= 1
    if (transfer.ticksLeft > 0) return
    this.#pendingTransfer = undefined
    transfer.resolve(refused('TRANSFER_FAILED', leader))
  }

  end(refusal: Refused): void {
    this.#pendingTransfer?.resolve(refusal)
    this.#pendingTransfer = undefined
  }
}

type ResolveRead = (result: ReadResult) => void

interface UnconfirmedRead {
  readonly resolve: ResolveRead
  readonly timer: WaitTimer | undefined
}

/** Returns what delays a committed entry on the leader: it applies only what it has saved itself. */
export const waitForEntry = (core: RaftCore, index: number): WaitKind => (core.savedIndex < index ? 'log' : 'engine')

interface ConfirmedReads {
  readonly index: number
  readonly proof: Readable['proof']
  readonly resolvers: readonly ResolveRead[]
}

/**
 * The linearizable reads that wait, first for a quorum to confirm the leader (ReadIndex), then for the state machine. A
 * round of heartbeats confirms only the reads that arrived before it.
 */
export class ReadBarriers {
  #waitingReads: UnconfirmedRead[] = []
  #currentRound: { readonly read: PendingRead; readonly reads: readonly UnconfirmedRead[] } | undefined
  /** The confirmed reads, in ascending order of their indexes. */
  #confirmedReads: ConfirmedReads[] = []

  get wantsRound(): boolean {
    return this.#waitingReads.length > 0 && this.#currentRound === undefined
  }

  /** Queues a read for the next round of heartbeats. */
  add(timer?: WaitTimer): Promise<ReadResult> {
    return new Promise((resolve) => {
      this.#waitingReads.push({ resolve, timer })
    })
  }

  /** Queues a read that the lease has confirmed, until `index` is applied. */
  addLeased(index: number): Promise<ReadResult> {
    return new Promise((resolve) => {
      this.#insert({ index, proof: 'lease', resolvers: [resolve] })
    })
  }

  /** Attaches all waiting reads to the round that the core has just begun. */
  beginRound(read: PendingRead): void {
    this.#currentRound = { read, reads: this.#waitingReads }
    this.#waitingReads = []
  }

  /** Ends the round if a majority has confirmed it. */
  releaseConfirmed(core: RaftCore, appliedIndex: number): void {
    if (this.#currentRound === undefined || !core.isConfirmed(this.#currentRound.read)) return
    const { read, reads } = this.#currentRound
    if (read.readIndex > appliedIndex) for (const { timer } of reads) timer?.begin(waitForEntry(core, read.readIndex))
    this.#insert({ index: read.readIndex, proof: 'quorum', resolvers: reads.map(({ resolve }) => resolve) })
    this.#currentRound = undefined
    this.appliedTo(appliedIndex)
  }

  /** Inserts confirmed reads in index order. A slow round may confirm a lower index than leases did meanwhile. */
  #insert(reads: ConfirmedReads): void {
    let position = this.#confirmedReads.length
    while (position > 0 && (this.#confirmedReads[position - 1]?.index ?? 0) > reads.index) position -= 1
    this.#confirmedReads.splice(position, 0, reads)
  }

  /** Releases the confirmed reads whose index is now applied. */
  appliedTo(appliedIndex: number): void {
    let reads = this.#confirmedReads[0]
    while (reads !== undefined && reads.index <= appliedIndex) {
      this.#confirmedReads.shift()
      for (const resolve of reads.resolvers) resolve({ kind: 'readable', index: reads.index, proof: reads.proof })
      reads = this.#confirmedReads[0]
    }
  }

  /** Refuses the unconfirmed reads. Confirmed ones stay, because their entries are committed and will be applied. */
  leadershipLost(refusal: Refused): void {
    const reads = [...(this.#currentRound?.reads ?? []), ...this.#waitingReads]
    this.#currentRound = undefined
    this.#waitingReads = []
    for (const { resolve } of reads) resolve(refusal)
  }

  /** Refuses all reads, because the node is stopping. */
  end(refusal: Refused): void {
    this.leadershipLost(refusal)
    const confirmedReads = this.#confirmedReads
    this.#confirmedReads = []
    for (const { resolvers } of confirmedReads) for (const resolve of resolvers) resolve(refusal)
  }
}
