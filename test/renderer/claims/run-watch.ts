import { create } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterNodeState } from '#database/cluster/cluster-events'
import { describeEntry } from '#database/cluster/node/inspection/raft-inspection'
import type { OpenNode } from '#database/cluster/node/node-platform'
import { nodeOfMember } from '#database/model/member-id'
import type { Entry } from '#database/raft/core/model/entry'
import type { Message } from '#database/raft/core/model/message'
import type { LogUpdate } from '#database/raft/log/raft-log-store'
import type { ManagedNode, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { PeerMessage } from '#database/raft/transport/peer-message'
import { LogEntrySchema } from '#proto/sandbox/inspection_pb'
import { NO_TABLES, type TableNames } from '#tools/inspection/keys/key-view'
import { summarizeLogEntry, type LogEntrySummary } from '#tools/inspection/regions/log-entry'
import type { Action } from '#tools/simulation/cluster/actions'
import type { KeyValueResponse } from '#tools/simulation/cluster/clients/key-value-workload'
import type { Replay } from '#tools/simulation/cluster/replay'
import type { RunObserver } from '#tools/simulation/cluster/run-observer'
import { formatStatement } from '#tools/simulation/common/statements'
import { valueAt, type History, type RaftMessage, type TrueAction, type TrueReplica, type TrueRun } from './true-run'

const shortOf = (entry: Entry, tables: TableNames): LogEntrySummary =>
  summarizeLogEntry(create(LogEntrySchema, describeEntry(entry, 0)), tables)

/**
 * Finds out what really happens in a run. Unlike the Lab's recorder, it waits for no reports of changes: it looks at all nodes after
 * every event.
 */
export class RunWatch implements RunObserver {
  /** The tables that name the rows. */
  tables = NO_TABLES
  readonly #run: TrueRun = { nodes: new Map(), replicas: new Map(), links: [], appends: [], messages: [], actions: [] }
  readonly #actions = new Map<Action, TrueAction>()
  readonly #managers = new Map<number, RaftNodeManager>()
  /** The logs of each store, by region. They still finish their syncs while the store stops, when it lists no replicas. */
  readonly #logs = new Map<number, Map<number, ManagedNode['log']>>()
  readonly #lives = new Map<number, { readonly life: number; readonly crashes: number }>()
  #replay: Pick<Replay, 'cluster' | 'event'> | undefined

  /** @returns the truth, which grows with each call of {@link settled} */
  follow(source: Pick<Replay, 'cluster' | 'event'>): TrueRun {
    this.#replay = source
    return this.#run
  }

  /** Call it right before the action is performed. */
  began(action: Action): void {
    const known = { at: this.#event, text: formatStatement(action) }
    this.#actions.set(action, known)
    this.#run.actions.push(known)
  }

  opened(nodeId: number, { raftManager }: OpenNode): void {
    this.#managers.set(nodeId, raftManager)
    this.#logs.set(nodeId, new Map())
    const crashes = this.#replay?.cluster.machine(nodeId).disk.crashCount ?? 0
    this.#lives.set(nodeId, { life: (this.#lives.get(nodeId)?.life ?? 0) + 1, crashes })
    const deleting = new Set<number>()
    const remove = raftManager.remove.bind(raftManager)
    raftManager.remove = (regionId, options) => {
      if (options.deleteFiles) deleting.add(regionId)
      return remove(regionId, options)
    }
    raftManager.onEvent(({ regionId, event }) => {
      if (this.#managers.get(nodeId) !== raftManager) return
      if (event.kind === 'closed' && deleting.delete(regionId)) this.#change(nodeId, regionId, { isBeingDeleted: true })
      if (event.kind === 'removed' && this.#stateOf(nodeId) !== 'stopping')
        this.#change(nodeId, regionId, { isDeleted: true })
    })
  }

  ended(nodeId: number): void {
    // A power cut can come in the middle of an event.
    if (this.#replay !== undefined) this.#noteReplicas(nodeId)
    this.#managers.delete(nodeId)
  }

  diskLost(nodeId: number): void {
    for (const regionId of this.#run.replicas.keys()) this.#change(nodeId, regionId, { isDeleted: true })
  }

  appended(storeId: number, regionId: number, { entries = [] }: LogUpdate): void {
    this.#run.appends.push({
      at: this.#event,
      storeId,
      regionId,
      entries: entries.map((entry) => shortOf(entry, this.tables)),
    })
  }

  sent(from: number, to: number, message: PeerMessage): void {
    if (message.kind !== 'raft') return
    const { regionId } = message
    const raft = factsOf(message.message, this.tables)
    this.#run.messages.push({ regionId, from, to, raft, sentAt: this.#event, arrivedAt: Infinity })
  }

  received(from: number, to: number, message: PeerMessage): void {
    if (message.kind !== 'raft') return
    const { type, term, index, isRefusal, entries } = factsOf(message.message, this.tables)
    const sent = this.#run.messages.findLast(
      ({ raft, ...each }) =>
        each.arrivedAt === Infinity &&
        [each.from === from, each.to === to, each.regionId === message.regionId].every(Boolean) &&
        [raft.type === type, raft.term === term, raft.index === index, raft.isRefusal === isRefusal].every(Boolean) &&
        raft.entries.length === entries.length,
    )
    if (sent !== undefined) sent.arrivedAt = this.#event
  }

  performed(action: Action, answer: unknown): void {
    const known = this.#actions.get(action)
    if (known === undefined) return
    const { output, from } = (answer ?? {}) as Partial<KeyValueResponse>
    const store = this.#replay?.cluster.host.nodes().find(({ serverAddress }) => serverAddress === from)
    const at = this.#event
    known.end = SandboxError.is(answer) ? { at, error: answer.code } : { at, output, storeId: store?.nodeId ?? 0 }
  }

  settled(): void {
    if (this.#replay === undefined) return
    const { cluster, event } = this.#replay
    const { cutLinks, delayedLinks } = cluster.host.faults
    note(this.#run.links, event, { cut: [...cutLinks], slow: [...delayedLinks] })
    for (const { nodeId, name, state } of cluster.host.nodes()) {
      const { life = 0, crashes = 0 } = this.#lives.get(nodeId) ?? {}
      if (!name.startsWith('store-')) continue
      // A store that is being added has no machine yet.
      const disk = life === 0 ? undefined : cluster.simulation.node(name).disk
      const hasLostPower = (disk?.crashCount ?? 0) > crashes
      const diskDelayMs = disk?.faults.delayMs ?? 0
      const diskFault = disk?.faults.firstKind
      const history = historyIn(this.#run.nodes, nodeId)
      const last = history.at(-1)?.value
      const isSame =
        last?.state === state &&
        last.life === life &&
        last.hasLostPower === hasLostPower &&
        last.diskDelayMs === diskDelayMs &&
        last.diskFault === diskFault
      if (!isSame) history.push({ at: event, value: { state, life, hasLostPower, diskDelayMs, diskFault } })
      this.#noteReplicas(nodeId)
      if (state !== 'stopping' && last?.state !== 'stopping') continue
      for (const [regionId, log] of this.#logs.get(nodeId) ?? [])
        this.#change(nodeId, regionId, { durable: log.savedIndex })
    }
  }

  #noteReplicas(nodeId: number): void {
    if (!this.#run.nodes.has(nodeId)) return
    for (const node of this.#managers.get(nodeId)?.nodes ?? []) {
      this.#logs.get(nodeId)?.set(node.regionId, node.log)
      const stores = this.#run.replicas.get(node.regionId) ?? new Map<number, History<TrueReplica>>()
      this.#run.replicas.set(node.regionId, stores)
      const history = historyIn(stores, nodeId)
      const now = replicaOf(node, this.#lives.get(nodeId)?.life ?? 0)
      if (!isSameReplica(now, history.at(-1)?.value)) history.push({ at: this.#event, value: now })
    }
  }

  get #event(): number {
    return this.#replay?.event ?? 0
  }

  #stateOf(nodeId: number): ClusterNodeState | undefined {
    return this.#replay?.cluster.host.nodes().find((node) => node.nodeId === nodeId)?.state
  }

  #change(storeId: number, regionId: number, change: Partial<TrueReplica>): void {
    const history = this.#run.replicas.get(regionId)?.get(storeId)
    const last = valueAt(history, Infinity)
    if (history !== undefined && last !== undefined) note(history, this.#event, { ...last, ...change })
  }
}

function factsOf(message: Message, tables: TableNames): RaftMessage {
  const { type, term } = message
  const plain = { type, term, senderTerm: term, index: 0, lastLogTerm: 0, isRefusal: false, entries: [] }
  switch (message.type) {
    case 'AppendEntries':
      return { ...plain, index: message.prevLogIndex, entries: message.entries.map((entry) => shortOf(entry, tables)) }
    case 'AppendEntriesReply':
      return {
        ...plain,
        index: message.success ? message.matchIndex : message.prevLogIndex,
        isRefusal: !message.success,
      }
    case 'RequestVote':
      return { ...plain, index: message.lastLogIndex, lastLogTerm: message.lastLogTerm }
    case 'PreVote':
      return { ...plain, term: term + 1, index: message.lastLogIndex, lastLogTerm: message.lastLogTerm }
    case 'RequestVoteReply':
      return { ...plain, isRefusal: !message.voteGranted }
    case 'PreVoteReply':
      return message.voteGranted ? { ...plain, term: term + 1 } : { ...plain, isRefusal: true }
    default:
      return plain
  }
}

function note<Value>(history: History<Value>, at: number, value: Value): void {
  if (JSON.stringify(value) !== JSON.stringify(history.at(-1)?.value)) history.push({ at, value })
}

/** It runs for each replica at each event, where JSON would take a tenth of the whole time. */
const isSameReplica = (one: TrueReplica, other: TrueReplica | undefined): boolean =>
  other !== undefined &&
  one.role === other.role &&
  one.isLearner === other.isLearner &&
  one.term === other.term &&
  one.votedFor === other.votedFor &&
  one.first === other.first &&
  one.last === other.last &&
  one.durable === other.durable &&
  one.committed === other.committed &&
  one.applied === other.applied &&
  one.life === other.life &&
  one.isDeleted === other.isDeleted &&
  one.voters.length === other.voters.length &&
  one.voters.every((voter, place) => voter === other.voters[place])

function historyIn<Value>(histories: Map<number, History<Value>>, id: number): History<Value> {
  const history = histories.get(id) ?? []
  histories.set(id, history)
  return history
}

function replicaOf({ lastStatus, log: stored }: ManagedNode, life: number): TrueReplica {
  const { id, role, isLearner, term, vote, log, membership } = lastStatus
  return {
    storeId: nodeOfMember(id),
    role,
    isLearner,
    term,
    votedFor: nodeOfMember(vote),
    life,
    isDeleted: false,
    voters: [...membership.voters].map(nodeOfMember),
    first: log.firstIndex,
    last: log.lastIndex,
    committed: log.committedIndex,
    applied: log.appliedIndex,
    durable: stored.savedIndex,
  }
}
