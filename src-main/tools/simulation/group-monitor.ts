import type { Entry, EntryId } from '#database/raft/core/model/entry'
import type { Membership } from '#database/raft/core/model/membership'
import type { Message } from '#database/raft/core/model/message'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { Role } from '#database/raft/core/model/status'
import type { LogUpdate, RaftLogStore } from '#database/raft/log/raft-log-store'
import type { RaftNodeEvent } from '#database/raft/node/raft-node-event'
import type { AppliedState } from '#database/raft/node/state-machine'
import type { AcknowledgedCommand, GroupChecker } from './checkers/group-checker'
import { createGroupCheckers } from './checkers/group-checkers'
import { GroupRecord } from './group-record'
import type { NodeRecord } from './node-record'
import { ObservedLog } from './observed-log'
import type { RunTrace } from './run-trace'
import type { Violation } from './violation'

/** The checkers' callbacks by event, so that an event calls only the checkers that need it. */
type Listeners = { readonly [Kind in keyof GroupChecker]-?: ReadonlyArray<NonNullable<GroupChecker[Kind]>> }

export interface GroupMonitorOptions {
  readonly start: EntryId
  readonly ignoredChecks?: readonly string[] | undefined
  /** Creates checkers in addition to those that every Raft group has. */
  readonly checkers?: (group: GroupRecord) => readonly GroupChecker[]
  /** Formats an apply result. It must return the same text only for equal results. */
  readonly describeResult: (result: unknown) => string
  readonly trace: Pick<RunTrace, 'event'>
  readonly onViolation?: (violation: Violation) => void
}

/** Observes the logs, messages and nodes of one Raft group. For each event, it calls the checkers and then updates the record. */
export class GroupMonitor {
  readonly group: GroupRecord
  readonly #trace: Pick<RunTrace, 'event'>
  readonly #listeners: Listeners

  constructor(options: GroupMonitorOptions) {
    this.group = new GroupRecord(options.start, options.onViolation, options.ignoredChecks)
    this.#trace = options.trace
    const checkers = createGroupCheckers(this.group, options.describeResult)
    this.#listeners = listenersOf([...checkers, ...(options.checkers?.(this.group) ?? [])])
  }

  get violation(): Violation | undefined {
    return this.group.violation
  }

  /** Checks the log that a node has recovered, and returns an observed wrapper to pass to the node. */
  watchLog(nodeId: NodeId, log: RaftLogStore): RaftLogStore {
    const node = this.group.node(nodeId)
    node.log = log
    for (const listener of this.#listeners.nodeRecovers) listener(node)
    node.durableHardState = log.hardState
    node.durableLastIndex = log.lastIndex
    node.unsyncedFrom = Number.POSITIVE_INFINITY
    node.commit = log.hardState.commit
    const unsyncedChanges = new UnsyncedChanges(node)
    // A node that is killed runs until the end of that event, and may append to a log that it has lost.
    const isLost = () => node.log !== log
    return new ObservedLog(log, {
      beforeAppend: (update) => {
        if (isLost()) return
        for (const listener of this.#listeners.logAppends) listener(node, update)
        unsyncedChanges.touch(update.reset?.index ?? update.entries?.[0]?.index)
      },
      afterAppend: (update) => {
        if (isLost()) return
        for (const listener of this.#listeners.logAppended) listener(node, update)
        this.#traceAppend(node, update)
        if (log.hardState.commit > node.commit) this.#onCommitted(node, log.hardState.commit)
      },
      beforeSync: () => unsyncedChanges.beginSync(),
    })
  }

  nodeEnded(nodeId: NodeId): void {
    this.group.node(nodeId).isRunning = false
    this.#trace.event('ended', nodeId, 0)
  }

  /** Notes that a node has lost its disk. The node must be stopped. */
  diskLost(nodeId: NodeId): void {
    const node = this.group.node(nodeId)
    for (const listener of this.#listeners.diskLost) listener(node)
    node.recordDiskLoss()
    this.#trace.event('disk-lost', nodeId, 0)
  }

  /** Called for each message that leaves a node. */
  messageSent(from: NodeId, to: NodeId, message: Message): void {
    const node = this.group.node(from)
    for (const listener of this.#listeners.messageSent) listener(node, to, message)
  }

  /** Checks a command that a node has acknowledged to a client. */
  answered(nodeId: NodeId, command: AcknowledgedCommand): void {
    const node = this.group.node(nodeId)
    for (const listener of this.#listeners.answered) listener(node, command)
  }

  /** Records and checks an event of a running node. */
  nodeReported(nodeId: NodeId, event: RaftNodeEvent): void {
    const node = this.group.node(nodeId)
    if (event.kind === 'started') this.#onNodeStarted(node, event.applied)
    else if (event.kind === 'role-changed') this.#onRoleChanged(node, event.role, event.term)
    else if (event.kind === 'membership-changed') this.#onMembershipChanged(node, event.membership)
    else if (event.kind === 'applied') this.#onApplied(node, event.entries, event.results)
    else if (event.kind === 'snapshot-installed') this.#onSnapshotInstalled(node, event.last)
  }

  #onNodeStarted(node: NodeRecord, appliedState: AppliedState): void {
    node.isRunning = true
    node.role = 'follower'
    node.applied = appliedState.last.index
    node.commit = Math.max(node.commit, appliedState.last.index)
    node.membership = appliedState.membership
    this.#trace.event('started', node.id, appliedState.last.index)
  }

  #onRoleChanged(node: NodeRecord, role: Role, term: number): void {
    for (const listener of this.#listeners.roleChanges) listener(node, role, term)
    node.role = role
    node.term = Math.max(node.term, term)
    if (role === 'leader') node.lastLedTerm = term
    this.#trace.event(role, node.id, term)
  }

  #onMembershipChanged(node: NodeRecord, membership: Membership): void {
    for (const listener of this.#listeners.membershipChanges) listener(node, membership)
    node.membership = membership
    this.#trace.event('membership', node.id, membership.voters.length)
  }

  #onCommitted(node: NodeRecord, index: number): void {
    for (const listener of this.#listeners.commits) listener(node, index)
    node.commit = index
    this.#trace.event('committed', node.id, index)
  }

  #onApplied(node: NodeRecord, entries: readonly Entry[], results: readonly unknown[]): void {
    for (const listener of this.#listeners.applies) listener(node, entries, results)
    node.applied = entries.at(-1)?.index ?? node.applied
    this.#trace.event('applied', node.id, node.applied)
  }

  #onSnapshotInstalled(node: NodeRecord, { index, term }: EntryId): void {
    for (const listener of this.#listeners.snapshotInstalled) listener(node, index, term)
    node.applied = index
    node.commit = Math.max(node.commit, index)
    this.#trace.event('installed', node.id, index)
  }

  #traceAppend(node: NodeRecord, { hardState, reset, entries }: LogUpdate): void {
    this.#trace.event('appended', node.id, entries?.at(-1)?.index ?? reset?.index ?? 0, hardState?.term)
  }
}

/** The changes of a log since the start of the last completed sync. */
class UnsyncedChanges {
  readonly #node: NodeRecord
  #sequence = 0
  /** The first index that each change has touched, oldest change first. */
  #changes: Array<{ readonly sequence: number; readonly from: number }> = []

  constructor(node: NodeRecord) {
    this.#node = node
  }

  touch(from: number | undefined): void {
    if (from === undefined) return
    this.#sequence += 1
    this.#changes.push({ sequence: this.#sequence, from })
    this.#node.unsyncedFrom = Math.min(this.#node.unsyncedFrom, from)
  }

  /** Returns a function to call when the sync completes, which marks the changes made until now as durable. */
  beginSync(): () => void {
    const node = this.#node
    const sequence = this.#sequence
    const { log } = node
    const hardState = log?.hardState
    return () => {
      // The node has restarted since this sync began, so the record describes another log.
      if (log === undefined || node.log !== log) return
      if (hardState !== undefined && hardState.term >= node.durableHardState.term) node.durableHardState = hardState
      this.#changes = this.#changes.filter((change) => change.sequence > sequence)
      node.unsyncedFrom = this.#changes.reduce((lowest, { from }) => Math.min(lowest, from), Number.POSITIVE_INFINITY)
      node.durableLastIndex = log.savedIndex
    }
  }
}

function listenersOf(checkers: readonly GroupChecker[]): Listeners {
  const listenersFor = <Kind extends keyof GroupChecker>(kind: Kind): Array<NonNullable<GroupChecker[Kind]>> =>
    checkers.flatMap((checker) => {
      const listener = checker[kind]
      return listener === undefined ? [] : [listener]
    })
  return {
    name: listenersFor('name'),
    nodeRecovers: listenersFor('nodeRecovers'),
    diskLost: listenersFor('diskLost'),
    logAppends: listenersFor('logAppends'),
    logAppended: listenersFor('logAppended'),
    messageSent: listenersFor('messageSent'),
    roleChanges: listenersFor('roleChanges'),
    membershipChanges: listenersFor('membershipChanges'),
    commits: listenersFor('commits'),
    applies: listenersFor('applies'),
    snapshotInstalled: listenersFor('snapshotInstalled'),
    answered: listenersFor('answered'),
  }
}
