import { noBytes } from '#base/bytes/bytes'
import { nodeOfMember } from '#database/model/member-id'
import type { Entry } from '#database/raft/core/model/entry'
import type { RaftEvent } from '#database/raft/core/model/event'
import { allMembers } from '#database/raft/core/model/membership'
import type { RaftStatus } from '#database/raft/core/model/status'
import type { SaveRequest } from '#database/raft/core/model/storage'
import type { RaftNodeEvent } from '#database/raft/node/raft-node-event'
import type { ManagedNode, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { describeEntry, describeLastEntries, type EntryMessage } from './inspection/raft-inspection'
import type { ReplicaReport, ReplicaState } from './node-events'

/** The number of log entries to show, enough that some still contain rows after a few elections. */
const MAX_SHOWN_ENTRIES = 16

interface WatchedReplica {
  readonly node: ManagedNode
  /** The events of the core in this round of the loop. Only the round's save request has the entries that they added. */
  readonly raftEvents: Array<Extract<RaftNodeEvent, { kind: 'raft' }>>
  entries: readonly EntryMessage[]
  /** Whether the earlier entries are still being read from the disk. Until then, only Raft events are reported. */
  isLoading: boolean
  reportedJson: string
}

/** Reports each change of the watched replicas of a node, before the messages that follow from it leave. */
export class ReplicaReporter {
  readonly #tickMs: number
  readonly #report: (report: ReplicaReport) => void
  readonly #replicas = new Map<number, WatchedReplica>()
  #manager: RaftNodeManager | undefined
  #regionIds: readonly number[] = []

  constructor(tickMs: number, report: (report: ReplicaReport) => void) {
    this.#tickMs = tickMs
    this.#report = report
  }

  get isWatching(): boolean {
    return this.#regionIds.length > 0
  }

  /**
   * Listens to the node's Raft groups. Call it before the first one opens.
   * @param reportsAll whether replicas that are not watched report, too. They omit the entries from before their start,
   * because reading the disk would change the course of a simulated run.
   */
  follow(manager: RaftNodeManager, reportsAll = false): void {
    this.#manager = manager
    manager.onEvent(({ regionId, event }) => {
      if (reportsAll || this.#regionIds.includes(regionId)) this.#onEvent(regionId, event)
      if (event.kind !== 'changed' || reportsAll) return
      // The regions share a log, so the sync of another one also saves an entry whose own sync is paused.
      for (const replica of this.#replicas.values())
        if (replica.node.regionId !== regionId && replica.node.waitingSaves.length > 0) this.#reportChanges(replica)
    })
  }

  /** Watches these regions from now on. Each new one begins with a report of its state. */
  watch(regionIds: readonly number[]): void {
    this.#regionIds = regionIds
    for (const regionId of this.#replicas.keys()) if (!regionIds.includes(regionId)) this.#replicas.delete(regionId)
    for (const regionId of regionIds) if (!this.#replicas.has(regionId)) void this.#begin(regionId)
  }

  #onEvent(regionId: number, event: RaftNodeEvent): void {
    const replica = this.#replicas.get(regionId)
    if (event.kind === 'opened') void this.#begin(regionId)
    else if (event.kind === 'closed') this.#replicas.delete(regionId)
    else if (event.kind === 'raft') replica?.raftEvents.push(event)
    else if (event.kind === 'changed' && replica !== undefined) {
      if (event.save !== undefined) replica.entries = entriesAfter(replica.entries, event.save)
      this.#reportChanges(replica)
    }
  }

  async #begin(regionId: number): Promise<void> {
    const node = this.#manager?.find(regionId)
    if (node === undefined) return
    const replica: WatchedReplica = { node, raftEvents: [], entries: [], isLoading: true, reportedJson: '' }
    this.#replicas.set(regionId, replica)
    // In the host's own thread, a watch can begin in a round of the loop whose entries have not reached the log yet.
    await Promise.resolve()
    replica.entries = node.waitingSaves.reduce(entriesAfter, [])
    // Reading fails if the replica closes its log meanwhile, or if its disk fails, which the node reports itself.
    const storedEntries = this.#regionIds.includes(regionId)
      ? await describeLastEntries(node, MAX_SHOWN_ENTRIES, shownEntry).catch(() => [])
      : []
    if (this.#replicas.get(regionId) !== replica) return
    const { firstIndex } = node.lastStatus.log
    const keptEntries = storedEntries.filter(({ index = 0 }) => index >= firstIndex)
    replica.entries = joinEntries(keptEntries, replica.entries)
    replica.isLoading = false
    replica.reportedJson = ''
    this.#reportChanges(replica)
  }

  #reportChanges(replica: WatchedReplica): void {
    for (const { status, event } of replica.raftEvents.splice(0))
      this.#reportState(replica, status, withStoreIds(event))
    if (!replica.isLoading) this.#reportState(replica, replica.node.lastStatus, undefined)
  }

  #reportState(replica: WatchedReplica, status: RaftStatus, event: RaftEvent | undefined): void {
    const { regionId, heartbeats } = replica.node
    const state = {
      ...replicaState(status),
      savedIndex: savedIndexOf(replica.node, status),
      heartbeats,
      isQuiescent: status.isQuiescent,
    }
    const json = JSON.stringify(state)
    if (event === undefined && json === replica.reportedJson) return
    replica.reportedJson = json
    const silentMs = state.role === 'leader' ? 0 : Math.round(status.waitedTicks * this.#tickMs)
    const entries = replica.entries.filter(({ index = 0 }) => index >= state.firstIndex && index <= state.lastIndex)
    this.#report({ kind: 'replica', regionId, event, silentMs, state, entries })
  }
}

/** Returns the last index on disk. The core learns of a save only after its own sync, which a breakpoint can pause. */
function savedIndexOf({ waitingSaves, log }: ManagedNode, status: RaftStatus): number {
  const { index = 0, term } = waitingSaves[0]?.entries.at(-1) ?? {}
  const isSaved = index >= log.firstIndex && index <= log.savedIndex && log.term(index) === term
  return isSaved ? Math.max(status.log.savedIndex, Math.min(index, status.log.lastIndex)) : status.log.savedIndex
}

/** Returns the last entries of a log after a save request. */
function entriesAfter(
  earlierEntries: readonly EntryMessage[],
  { snapshot, entries }: SaveRequest,
): readonly EntryMessage[] {
  return joinEntries(snapshot === undefined ? earlierEntries : [], entries.slice(-MAX_SHOWN_ENTRIES).map(shownEntry))
}

/** Appends entries, which replace those with the same or a higher index. */
function joinEntries(earlier: readonly EntryMessage[], later: readonly EntryMessage[]): readonly EntryMessage[] {
  const firstIndex = later[0]?.index ?? Infinity
  return [...earlier.filter(({ index = 0 }) => index < firstIndex), ...later].slice(-MAX_SHOWN_ENTRIES)
}

/** Describes an entry with copies of its bytes, because sending a slice to another thread would send its whole buffer. */
function shownEntry(entry: Entry): EntryMessage {
  const { key, value, ...fields } = describeEntry(entry, 0)
  return {
    ...fields,
    data: noBytes,
    ...(key && { key: new Uint8Array(key) }),
    ...(value && { value: new Uint8Array(value) }),
  } as EntryMessage
}

/** Converts a Raft status to the state that users see, with store ids instead of member ids. */
function replicaState(status: RaftStatus): ReplicaState {
  const { term, leader, vote, log, votes, followers, role, isLearner, membership } = status
  return {
    role: isLearner ? 'learner' : role,
    term,
    leaderId: nodeOfMember(leader),
    votedFor: nodeOfMember(vote),
    votes: votes.map(({ voter, isGranted }) => ({ storeId: nodeOfMember(voter), granted: isGranted })),
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    savedIndex: log.savedIndex,
    committedIndex: log.committedIndex,
    appliedIndex: log.appliedIndex,
    followers: followers.map(({ id, matchIndex }) => ({ storeId: nodeOfMember(id), savedIndex: matchIndex })),
    ...(membership.voters.length > 0 && {
      voterIds: membership.voters.map(nodeOfMember),
      memberIds: allMembers(membership).map(nodeOfMember),
    }),
  }
}

/** Turns the member ids in an event into store ids. */
function withStoreIds(event: RaftEvent): RaftEvent {
  if ('candidate' in event) return { ...event, candidate: nodeOfMember(event.candidate) }
  if ('voter' in event) return { ...event, voter: nodeOfMember(event.voter) }
  return 'leader' in event ? { ...event, leader: nodeOfMember(event.leader) } : event
}
