import type { NodeId } from '../../../../src-main/database/raft/core/model/node-id'
import { RawNode } from '../../../../src-main/database/raft/core/raw-node'
import type { FaultMix } from '../group/fault-mix'
import type { Mutant } from './mutant'
import { withLeases } from './mutant'

/** A sleeping follower believes that its leader is well. */
class SleepsOn extends RawNode {
  override sleepOn(ticks: number): void {
    super.sleepOn(ticks, 0)
  }
}

/** Members sleep after any heartbeat, whether or not the follower has all entries. */
class SleepsTooEarly extends RawNode {
  #isAsleep = false

  override get isAsleep(): boolean {
    return this.#isAsleep || super.isAsleep
  }

  override wake(): void {
    this.#isAsleep = false
    super.wake()
  }

  override acceptHeartbeat(from: NodeId, term: number, commit: number, maySleep: boolean): boolean {
    this.#isAsleep = super.acceptHeartbeat(from, term, commit, maySleep)
    return this.#isAsleep
  }

  override acceptHeartbeatAnswer(from: NodeId, term: number, leaseTime: number, isAsleep: boolean): boolean {
    if (super.acceptHeartbeatAnswer(from, term, leaseTime, isAsleep) || !this.isLeader) return true
    this.#isAsleep = true
    return true
  }
}

/** A sleeping leader answers reads as if its lease had not ended. */
class TrustsOldLease extends RawNode {
  override leasedReadIndex(): number | undefined {
    return this.isAsleep && this.isLeader ? this.status().log.committedIndex : super.leasedReadIndex()
  }
}

const withSleep = (mix: FaultMix): FaultMix => ({
  ...mix,
  settings: { ...mix.settings, sleepAfterHeartbeats: 1 },
  clients: { ...mix.clients, rest: { workMs: 100, restMs: 200 } },
})

export const sleepMutants: readonly Mutant[] = [
  {
    name: 'a follower sleeps on although its leader is gone',
    caughtBy: ['liveness'],
    seams: () => ({ core: (config) => new SleepsOn(config), mix: withSleep }),
  },
  {
    name: 'a leader sleeps although a follower lacks entries',
    caughtBy: ['liveness'],
    seams: () => ({ core: (config) => new SleepsTooEarly(config), mix: withSleep }),
  },
  {
    name: 'a sleeping leader trusts its old lease',
    caughtBy: ['linearizability'],
    seams: () => ({
      core: (config) => new TrustsOldLease(config),
      mix: (mix) => withSleep(withLeases(mix)),
    }),
  },
]
