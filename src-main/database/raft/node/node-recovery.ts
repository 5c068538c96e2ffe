import { markCovered } from '#base/coverage-points'
import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import type { EntryId } from '../core/model/entry'
import { NO_MEMBERS, type Membership } from '../core/model/membership'
import type { MessageType } from '../core/model/message'
import type { RaftLogStore } from '../log/raft-log-store'
import type { SnapshotStore } from './snapshot/snapshot-store'
import type { AppliedState, StateMachine } from './state-machine'

/**
 * The fictitious entry after which the founders' logs start. Later members therefore always get a snapshot, which
 * includes the membership.
 */
export const GROUP_START: EntryId = { index: 1, term: 1 }

/** The stored state and the options from which a Raft node recovers. */
export interface RecoverySources {
  readonly regionId: number
  readonly log: RaftLogStore
  readonly snapshots: SnapshotStore
  readonly stateMachine: StateMachine<unknown>
  readonly initialMembers?: Membership | undefined
  readonly lostBeforeTerm?: number | undefined
}

/**
 * Makes log and state machine consistent after a restart, or creates the group on a new founding member.
 *
 * @throws SandboxError RAFT_SNAPSHOT_MISSING, RAFT_SNAPSHOT_DAMAGED, RAFT_STATE_AHEAD_OF_LOG, INVALID_ARGUMENT, and
 * errors of log, snapshots and state machine
 */
export async function recoverNode(sources: RecoverySources): Promise<AppliedState> {
  const { log, stateMachine, initialMembers, lostBeforeTerm = 0 } = sources
  if (log.hardState.term < lostBeforeTerm) {
    markCovered('a member that lost its disk begins in a later term')
    // Leaders from before the loss rely on forgotten acknowledgements. In a higher term this member ignores them.
    log.append({ hardState: { term: lostBeforeTerm, vote: 0, commit: log.hardState.commit } })
    await log.sync()
  }
  if (hasNeverRun(sources)) {
    if (initialMembers !== undefined) {
      log.append({ reset: GROUP_START, hardState: { term: GROUP_START.term, vote: 0, commit: GROUP_START.index } })
    }
    await log.sync()
    if (initialMembers === undefined) return { last: log.mark, membership: NO_MEMBERS }
  }
  const isUnused = stateMachine.applied.last.index === 0 && log.mark.index === GROUP_START.index
  // A member that joined later has no initial members. If it has a snapshot, it restores its state from that instead.
  if (isUnused && (initialMembers !== undefined || sources.snapshots.newest === undefined)) return founderState(sources)
  if (stateMachine.applied.last.index < log.mark.index) await restoreFromSnapshot(sources)
  checkAgainstLog(sources)
  return stateMachine.applied
}

/** Whether the log, the hard state and the state machine are all still empty. */
export function hasNeverRun({ log, stateMachine }: Pick<RecoverySources, 'log' | 'stateMachine'>): boolean {
  return log.lastIndex === 0 && log.hardState.term === 0 && stateMachine.applied.last.index === 0
}

/** Returns the initial state of a founding member, which has applied nothing and whose log still has all entries. */
function founderState({ regionId, initialMembers }: RecoverySources): AppliedState {
  if (initialMembers !== undefined) return { last: GROUP_START, membership: initialMembers }
  throw new SandboxError('INVALID_ARGUMENT', text('dataErrors.needsFounders', { region: regionId }), {
    details: { regionId },
  })
}

/**
 * Restores a state machine that is behind the start of the log, because a crash interrupted the installation of a
 * snapshot or it lost data.
 */
async function restoreFromSnapshot({ regionId, log, snapshots, stateMachine }: RecoverySources): Promise<void> {
  const snapshot = snapshots.newest
  markCovered('a restart restores the data from a snapshot')
  if (snapshot === undefined && snapshots.damage !== undefined) throw snapshots.damage
  if (snapshot === undefined || snapshot.last.index < log.mark.index) {
    const gap = { mark: log.mark.index, applied: stateMachine.applied.last.index }
    throw new SandboxError('RAFT_SNAPSHOT_MISSING', text('dataErrors.snapshotMissing', { region: regionId, ...gap }), {
      advice: text('advice.rebuild'),
      details: { regionId, ...gap },
    })
  }
  const { last, membership } = snapshot
  if (!logContains(log, last)) {
    // The snapshot is newer than the log. Reset the log first: after a crash in between, the state is restored again.
    const { term, vote } = log.hardState
    const hardState = last.term > term ? { term: last.term, vote: 0 } : { term, vote }
    log.append({ reset: last, hardState: { ...hardState, commit: last.index } })
    await log.sync()
  }
  await stateMachine.restoreSnapshot({ last, membership }, snapshots.read(snapshot))
}

function checkAgainstLog({ regionId, log, stateMachine }: RecoverySources): void {
  const { last } = stateMachine.applied
  if (logContains(log, last)) return
  const { index, term } = last
  const { lastIndex } = log
  throw new SandboxError(
    'RAFT_STATE_AHEAD_OF_LOG',
    text('dataErrors.aheadOfLog', { region: regionId, index, term, last: lastIndex }),
    { advice: text('advice.rebuild'), details: { regionId, index, term, lastIndex } },
  )
}

function logContains(log: RaftLogStore, { index, term }: EntryId): boolean {
  return index >= log.mark.index && index <= log.lastIndex && log.term(index) === term
}

const ELECTION_MESSAGES: ReadonlySet<MessageType> = new Set<MessageType>(['RequestVote', 'PreVote', 'TimeoutNow'])

/**
 * Keeps a voter that lost its disk out of elections. It has forgotten its votes and acknowledgements, so it could help
 * elect a leader that lacks committed entries.
 *
 * It may vote again once its log has an entry of a leader elected without it: that leader has all committed entries.
 */
export class DataLossGuard {
  /** Whether the member's committed data differs from that of its group. It then takes no part in the group, so that the data survives. */
  hasDiverged = false
  readonly #log: Pick<RaftLogStore, 'term' | 'lastIndex'>
  #lostBeforeTerm: number | undefined

  /**
   * Creates the guard, which does nothing without `lostBeforeTerm`. The leaders of that and later terms were elected
   * after the loss, without this member.
   */
  constructor(log: Pick<RaftLogStore, 'term' | 'lastIndex'>, lostBeforeTerm: number | undefined) {
    this.#log = log
    this.#lostBeforeTerm = lostBeforeTerm
  }

  get isActive(): boolean {
    if (this.hasDiverged) return true
    if (this.#lostBeforeTerm === undefined) return false
    if (this.#log.term(this.#log.lastIndex) < this.#lostBeforeTerm) return true
    this.#lostBeforeTerm = undefined
    return false
  }

  /** Whether the member must drop a message of this type, because it may not take part in elections yet. */
  ignores(type: MessageType): boolean {
    if (this.hasDiverged) return true
    const isIgnored = this.#lostBeforeTerm !== undefined && ELECTION_MESSAGES.has(type) && this.isActive
    if (isIgnored) markCovered('a member that lost its disk ignores an election')
    return isIgnored
  }
}

/** A member from a restored folder either rejoins its group as after a lost disk, or continues with its old data. */
export type OutdatedVerdict = 'rejoin' | 'continue'

/**
 * The members of a node whose folder is older than its last run; see cluster/node/outdated-folder.ts. Their owner must not open
 * them while they wait. Methods that return a promise can throw the errors of the disk.
 */
export interface OutdatedMembers {
  /** The regions whose members wait, or undefined before {@link begin}. */
  readonly waiting: readonly number[] | undefined
  waits(regionId: number): boolean
  /** Lists the regions that wait, and those that continue at once because they have no Raft group. */
  begin(waiting: readonly number[], continued?: readonly number[]): Promise<void>
  /** Asks the nodes of a group's voters once. Returns undefined if the member must keep waiting. */
  decide(regionId: number, voters: readonly number[]): Promise<OutdatedVerdict | undefined>
  /** Ends a member's wait for good. One that rejoins must already be recorded as lost. */
  release(regionId: number, verdict: OutdatedVerdict): Promise<void>
}
