import type { MessageRefusal } from '#database/raft/core/errors'
import type { Message } from '#database/raft/core/model/message'
import { RaftCore } from '#database/raft/core/raft-core'
import type { FaultMix } from '../group/fault-mix'
import { withLeases, type Mutant } from './mutant'

/** A quiescent follower believes that its leader is well. */
class MissesSilentLeader extends RaftCore {
  override skipTicks(ticks: number): void {
    super.skipTicks(ticks, () => 0)
  }
}

/** Members quiesce after any heartbeat, whether or not the follower has all entries. */
class QuiescesTooEarly extends RaftCore {
  #isQuiescent = false

  override get isQuiescent(): boolean {
    return this.#isQuiescent || super.isQuiescent
  }

  override wake(): void {
    this.#isQuiescent = false
    super.wake()
  }

  override receive(message: Message): MessageRefusal | undefined {
    const refusal = super.receive(message)
    this.#isQuiescent = message.type === (this.isLeader ? 'HeartbeatReply' : 'Heartbeat')
    return refusal
  }
}

/** A quiescent leader answers reads as if its lease had not ended. */
class TrustsOldLease extends RaftCore {
  override readOnLease(nowMs: number): number | undefined {
    return this.isQuiescent && this.isLeader ? this.commitIndex : super.readOnLease(nowMs)
  }
}

const withQuiescence = (mix: FaultMix, restMs = 200): FaultMix => ({
  ...mix,
  settings: { ...mix.settings, quiesceAfterHeartbeats: 1 },
  clients: { ...mix.clients, rest: { workMs: 100, restMs } },
})

export const quiescenceMutants: readonly Mutant[] = [
  {
    name: 'a follower stays quiescent although its leader is gone',
    caughtBy: ['liveness'],
    seams: () => ({ core: (config) => new MissesSilentLeader(config), mix: withQuiescence }),
  },
  {
    name: 'a leader quiesces although a follower lacks entries',
    caughtBy: ['liveness'],
    // A request would wake the leader, and bring the follower its entries.
    seams: () => ({ core: (config) => new QuiescesTooEarly(config), mix: (mix) => withQuiescence(mix, 5_000) }),
  },
  {
    name: 'a quiescent leader trusts its old lease',
    caughtBy: ['linearizability'],
    seams: () => ({
      core: (config) => new TrustsOldLease(config),
      mix: (mix) => withQuiescence(withLeases(mix)),
    }),
  },
]
