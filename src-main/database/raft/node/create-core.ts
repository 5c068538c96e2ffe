import { markCovered } from '#base/coverage-points'
import { memberIdOf } from '#database/model/member-id'
import type { RareCaseEvent } from '../core/model/event'
import type { StoredLog } from '../core/model/storage'
import type { CoreOptions } from '../core/options'
import { RaftCore } from '../core/raft-core'
import type { NodeContext } from './raft-node-options'
import type { AppliedState } from './state-machine'

/** The coverage point for each rare case. They are marked here because the core imports nothing. */
const markRareCase: Readonly<Record<RareCaseEvent['name'], () => void>> = {
  'campaign-postponed': () => markCovered('a candidate waits for a change of members in its log'),
  'commit-learned-in-election': () => markCovered('a member learns in an election that an entry is committed'),
  'consistency-check-failed': () => markCovered('a leader searches for the last entry that a follower shares'),
  'joint-consensus-ending': () => markCovered('a group leaves the joint configuration of two changes'),
  'promise-kept': () => markCovered('a voter keeps its promise to the leader, and ignores a candidate'),
  'resumed-after-snapshot': () => markCovered('a member gets entries again after a snapshot'),
  'saved-in-later-term': () => markCovered('a write to the log ends in a later term'),
  'snapshot-needed': () => markCovered('a leader has cut the entries that a member needs'),
  'transfer-timed-out': () => markCovered('a transfer of the leadership takes too long'),
}

/**
 * Creates the Raft core of a node.
 * @throws RaftError if the settings are invalid, or the stored state is inconsistent
 */
export function createCore<Result>(
  context: NodeContext<Result>,
  storedLog: StoredLog,
  applied: AppliedState,
): RaftCore {
  const { regionId, transport, env, settings } = context
  const random = env.random.fork(`raft node ${transport.nodeId} of region ${regionId}`)
  const options: CoreOptions = {
    id: memberIdOf(transport.nodeId, context.incarnation ?? 0),
    settings: { ...settings, leaseMs: settings.readMode === 'lease' ? settings.leaseMs : 0 },
    storedLog,
    appliedIndex: applied.last.index,
    membership: applied.membership,
    randomBelow: (limit) => random.integer(0, limit - 1),
    onEvent: (event) => {
      if (event.kind === 'stepped-down' && event.reason === 'no-quorum') {
        markCovered('a leader steps down because no majority answers')
      }
      if (event.kind === 'rare-case') markRareCase[event.name]()
      else context.probe.report({ kind: 'raft', event, status: core.status() })
    },
  }
  const core = context.createCore?.(options) ?? new RaftCore(options)
  return core
}
