import { noBytes } from '#base/bytes/bytes'
import type { Clock } from '#base/env'
import { nodeOfMember } from '#database/model/member-id'
import type { MessageAction, MessageFate } from '#database/tracing/breakpoint'
import type { OperationName, StageName } from '#database/tracing/common/stages'
import { enterStage } from '#database/tracing/stage'
import { commandDatum, describeEntry, entryData, bytesDatum } from '#database/tracing/stage-data'
import type { StageDatum } from '#database/tracing/stage-event'
import {
  noProbe,
  type TraceProbe,
  type OpenStage,
  type RequestTrace,
  type StageDescription,
  type StageOutcome,
} from '#database/tracing/trace-probe'
import type { TracedEntry } from '#database/tracing/traced-entries'
import { text } from '#locales/database/text'
import type { Entry } from '../core/model/entry'
import type { Message } from '../core/model/message'
import type { NodeId } from '../core/model/node-id'
import type { SaveRequest } from '../core/model/storage'
import { recordBytes } from '../log/log-record'
import type { EntryLocation, LogReader } from '../log/raft-log-store'
import type { TracedEntryMark, RaftPeerMessage } from '../transport/peer-message'
import { OrderedLinks } from './ordered-links'
import type { RaftNodeListener } from './raft-node-event'

/** Reads the bytes of a log record, or returns undefined if it no longer exists. */
export type ReadRecord = (location: EntryLocation) => Promise<Uint8Array | undefined>

/** The traced entries of a batch, which enter each stage together. */
export interface EntriesTrace {
  enter(stage: StageName, describe: (entry: TracedEntry) => StageDescription): OpenEntryStages
}

/** The open stages of a batch, one for each traced entry. */
export interface OpenEntryStages {
  /**
   * The pause at a breakpoint, or undefined if there is none. It resolves to the strictest action: if one entry is
   * dropped, all are.
   */
  readonly resumed: Promise<MessageAction> | undefined
  leave(outcome?: (entry: TracedEntry) => StageOutcome | Promise<StageOutcome>): void
}

const fateByAction: Readonly<Record<MessageAction['kind'], MessageFate | undefined>> = {
  deliver: undefined,
  duplicate: 'duplicated',
  delay: 'delayed',
  drop: 'dropped',
}

export interface ReplicaProbeOptions {
  readonly regionId: number
  readonly log: LogReader
  /**
   * Receives the node's events. Owners track the leadership here, so an error stops the node. To only watch a node, use
   * `RaftNodeManager.onEvent`.
   */
  readonly onEvent?: RaftNodeListener | undefined
  /** Records and pauses the stages of traced requests. By default, nothing is traced. */
  readonly traceProbe?: TraceProbe | undefined
  readonly readRecord?: ReadRecord
}

/** The one object through which the parts of a Raft node report events and stages. A traced request can pause at a stage. */
export class ReplicaProbe {
  /** Reports an event to the node's owner. */
  readonly report: RaftNodeListener
  readonly #traceProbe: TraceProbe
  readonly #regionId: number
  readonly #nodeId: NodeId
  readonly #clock: Clock
  readonly #log: LogReader
  readonly #readRecord: ReadRecord | undefined
  /** The index up to which acknowledgements have already been traced. */
  #acknowledgedIndex = 0
  /** The traced entries whose commit was last announced to each node. */
  readonly #announcedEntries = new Map<NodeId, readonly TracedEntry[]>()
  #messageCount = 0
  readonly #links = new OrderedLinks()
  /** The commits that are paused, oldest first, by the commit index before them. */
  readonly #pausedCommits = new Map<number, Promise<void>>()
  /** For each follower whose news of a commit is paused, the commit index before it, and the end of the pause. */
  readonly #pausedAnnouncements = new Map<NodeId, readonly [commitIndex: number, resumed: Promise<unknown>]>()
  /** The followers whose last announcement the user has dropped. */
  readonly #uninformedIds = new Set<NodeId>()
  /** The saves that have not begun their sync, oldest first. All but the first wait for their function to be called. */
  readonly #waitingSaves = new Map<SaveRequest, (() => void) | undefined>()
  /** The trace of the membership change in flight, if any. */
  membershipTrace: RequestTrace | undefined

  constructor(nodeId: NodeId, clock: Clock, { regionId, log, onEvent, traceProbe, readRecord }: ReplicaProbeOptions) {
    this.report = onEvent ?? (() => undefined)
    this.#traceProbe = traceProbe ?? noProbe
    this.#clock = clock
    this.#log = log
    this.#regionId = regionId
    this.#nodeId = nodeId
    this.#readRecord = readRecord
  }

  get isOn(): boolean {
    return this.#traceProbe.isOn
  }

  /** Whether a request may pause on this node or another one, which can freeze this node's clock. */
  get mayPause(): boolean {
    return this.isOn || this.#traceProbe.isStepping
  }

  /**
   * Traces an incoming message and delivers it. A breakpoint can delay, drop or repeat it, which Raft tolerates, so
   * `deliver` may run later, never or twice.
   */
  receive(from: NodeId, incoming: RaftPeerMessage, deliver: () => void): void {
    this.#links.enqueue(incoming.message, () => this.#deliverAfterPause(this.#enterReceive(from, incoming), deliver))
  }

  #enterReceive(from: NodeId, { message, traceMarks, messageId }: RaftPeerMessage): OpenStage | undefined {
    if (traceMarks === undefined) return this.#enterUntracedMessage('raft.receive', message, from)
    const entries = traceMarks.map((mark) => this.#toEntry(mark))
    this.#traceProbe.follow(entries)
    // A truncated log acknowledges the same indexes again.
    this.#acknowledgedIndex = Math.min(this.#acknowledgedIndex, (entries[0]?.index ?? 0) - 1)
    const describe = () => ({
      ...describeMessage(message, from, receiveCause(message, from)),
      ...(messageId !== undefined && { messageId }),
    })
    return this.#enterForEntries(entries, 'raft.receive', describe)
  }

  /** Works like {@link receive}, for outgoing messages. `send` gets the message with marks for its traced entries. */
  send(outgoing: RaftPeerMessage, send: (message: RaftPeerMessage) => void): void {
    const sendNow = (markedMessage: RaftPeerMessage) => send(this.#withoutPausedCommit(markedMessage, send))
    this.#links.enqueue(outgoing.message, () => this.#traceAndSend(outgoing, sendNow))
  }

  /**
   * Hides a commit from an outgoing message while that commit or its news is paused, and announces it afterwards.
   * Otherwise followers would apply the entry before that step.
   */
  #withoutPausedCommit(outgoing: RaftPeerMessage, send: (message: RaftPeerMessage) => void): RaftPeerMessage {
    const { message } = outgoing
    const [pausedCommit] = this.#pausedCommits
    const oldestPause = this.#pausedAnnouncements.get(message.to) ?? pausedCommit
    if (oldestPause === undefined || !('leaderCommit' in message)) return outgoing
    const [leaderCommit, resumed] = oldestPause
    if (message.leaderCommit <= leaderCommit) return outgoing
    if (message.type === 'AppendEntries') {
      const { index, term } = message.entries.at(-1) ?? { index: message.prevLogIndex, term: message.prevLogTerm }
      const commitNotice = { ...message, prevLogIndex: index, prevLogTerm: term, entries: [] }
      void resumed.then(() => this.send({ kind: 'raft', regionId: this.#regionId, message: commitNotice }, send))
    }
    return { ...outgoing, message: { ...message, leaderCommit } }
  }

  #traceAndSend(outgoing: RaftPeerMessage, send: (message: RaftPeerMessage) => void): Promise<void> | undefined {
    const { message } = outgoing
    const to = nodeOfMember(message.to)
    const tracedEntries = this.#tracedEntriesIn(message)
    if (tracedEntries.length === 0) {
      const stage = this.#enterAck(message, to) ?? this.#enterUntracedMessage('raft.send', message, to)
      const announcement = stage === undefined ? this.#enterAnnouncement(message, to) : undefined
      const delivered = this.#deliverAfterPause(stage ?? announcement, () => send(outgoing))
      if (announcement?.resumed === undefined) return delivered
      // Only the news waits. The entries of other clients pass without it, so that their writes do not hang.
      if (message.type === 'AppendEntries' && message.entries.length > 0) send(outgoing)
      return undefined
    }
    this.#messageCount += 1
    const messageId = `${this.#nodeId}-${this.#regionId}-${this.#messageCount}`
    const describe = () => ({ ...describeMessage(message, to, sendCause(message, to)), messageId })
    const markedMessage = { ...outgoing, traceMarks: tracedEntries.map(toMark), messageId }
    return this.#deliverAfterPause(this.#enterForEntries(tracedEntries, 'raft.send', describe), () =>
      send(markedMessage),
    )
  }

  /** Delivers a message at once or, after a pause at a breakpoint, as the user chose: delayed, dropped or duplicated. */
  #deliverAfterPause(stage: OpenStage | undefined, deliver: () => void): Promise<void> | undefined {
    // The stage ends first, so that it is among the causes of the message.
    if (stage?.resumed === undefined) {
      stage?.leave()
      deliver()
      return undefined
    }
    return stage.resumed.then((action) => {
      stage.leave(() => ({ fate: fateByAction[action.kind] }))
      if (action.kind === 'delay') this.#clock.setTimer(action.delayMs, deliver)
      else if (action.kind !== 'drop') deliver()
      if (action.kind === 'duplicate') deliver()
    })
  }

  /** Returns the traced entries that a message carries or represents. */
  #tracedEntriesIn(message: Message): readonly TracedEntry[] {
    const { type, term } = message
    const regionId = this.#regionId
    if (type === 'AppendEntries' && message.entries.length > 0) {
      const { prevLogIndex, entries, to } = message
      const unapplied = this.#traceProbe.entries(regionId, prevLogIndex + 1, prevLogIndex + entries.length)
      if (unapplied.length > 0 || !this.#traceProbe.isStepping) return unapplied
      // A follower notices a lost entry only at the next message. In a stepped write, the leader has applied it by then.
      const announced = this.#announcedEntries.get(nodeOfMember(to)) ?? []
      return announced.filter((entry) => entries[entry.index - prevLogIndex - 1]?.term === entry.term)
    }
    if (type === 'TimeoutNow') {
      // A transfer of leadership ends with the first entry of the next term.
      return this.#traceProbe.entries(regionId, 0, Infinity).filter((entry) => entry.term === term + 1)
    }
    if (type !== 'InstallSnapshot' || this.membershipTrace === undefined) return []
    const { snapshot } = message
    // A snapshot is traced through its last entry.
    this.membershipTrace.linkEntry({ regionId, index: snapshot.index, term: snapshot.term })
    return this.#traceProbe.entries(regionId, snapshot.index, snapshot.index)
  }

  /** Enters the stage `raft.ack` if the message is the first to acknowledge a traced entry. */
  #enterAck(message: Message, to: NodeId): OpenStage | undefined {
    const index = message.type === 'AppendEntriesReply' && message.success ? message.matchIndex : 0
    if (index <= this.#acknowledgedIndex) return undefined
    const acknowledged = this.#entriesWithin(this.#acknowledgedIndex + 1, index)
    this.#acknowledgedIndex = index
    return acknowledged?.enter('raft.ack', () =>
      describeMessage(message, to, text('causes.raft.ack', { to: text.node(to), index })),
    )
  }

  /** Enters the stage `raft.announceCommit` if the message is the first that brings a follower the commit of a traced entry. */
  #enterAnnouncement(message: Message, to: NodeId): OpenStage | undefined {
    if (!this.mayPause || !('leaderCommit' in message) || this.#pausedAnnouncements.has(message.to)) return undefined
    const [beforePausedCommit = Infinity] = this.#pausedCommits.keys()
    const isAppend = message.type === 'AppendEntries'
    const index = Math.min(message.leaderCommit, isAppend ? message.prevLogIndex : Infinity, beforePausedCommit)
    const announced = this.#announcedEntries.get(to) ?? []
    const announcedIndex = announced.at(-1)?.index ?? 0
    // The next message repeats lost news. That is usually a heartbeat.
    const isRepeated = index >= announcedIndex && this.#uninformedIds.delete(to) && this.#traceProbe.isStepping
    if (!isRepeated && !(isAppend && this.isOn)) return undefined
    const entries = isRepeated ? announced : this.#traceProbe.entries(this.#regionId, announcedIndex + 1, index)
    if (entries[0] === undefined) return undefined
    this.#announcedEntries.set(to, entries)
    const describe = () =>
      describeMessage(message, to, text('causes.raft.announceCommit', { to: text.node(to), index }))
    const stage = this.#enterForEntries(entries, 'raft.announceCommit', describe)
    if (stage.resumed !== undefined) this.#pausedAnnouncements.set(message.to, [entries[0].index - 1, stage.resumed])
    void stage.resumed?.then(({ kind }) => {
      this.#pausedAnnouncements.delete(message.to)
      if (kind === 'drop') this.#uninformedIds.add(to)
    })
    return stage
  }

  /** Enters a stage for a message without traced entries, if a debugger wants to see its type. */
  #enterUntracedMessage(stage: 'raft.send' | 'raft.receive', message: Message, peer: NodeId): OpenStage | undefined {
    const { type } = message
    if (!this.#traceProbe.isOn || !this.#traceProbe.wantsMessage(type)) return undefined
    const describe = () => describeMessage(message, peer, text('causes.raft.message', { type, peer: text.node(peer) }))
    return this.#traceProbe.enterMessage(this.#regionId, stage, describe)
  }

  /** Returns the trace of some consecutive entries, or undefined if none of them is traced. */
  entriesOf(entries: readonly Entry[]): EntriesTrace | undefined {
    const firstIndex = entries[0]?.index
    return firstIndex === undefined ? undefined : this.#entriesWithin(firstIndex, firstIndex + entries.length - 1)
  }

  /** Returns the trace of the entries from `firstIndex` through `lastIndex`, or undefined if none of them is traced. */
  #entriesWithin(firstIndex: number, lastIndex: number): EntriesTrace | undefined {
    if (!this.#traceProbe.isOn) return undefined
    const tracedEntries = this.#traceProbe.entries(this.#regionId, firstIndex, lastIndex)
    if (tracedEntries.length === 0) return undefined
    return { enter: (stage, describe) => this.#enterForEntries(tracedEntries, stage, describe) }
  }

  /** Notes new entries of the log, which may replace traced ones. */
  traceAppend(entries: readonly Entry[]): void {
    if (this.isOn) for (const { index, term } of entries) this.#traceProbe.appended(this.#regionId, index, term)
    // The core adds the entry that leaves a joint configuration by itself. It belongs to the change of members.
    const trace = this.membershipTrace
    if (trace === undefined) return
    for (const { type, term, index, data } of entries) {
      if (type !== 'membership' || data.length > 0) continue
      trace.linkEntry({ regionId: this.#regionId, term, index })
      const leaveStage = trace.enter('raft.leaveJoint', () => ({
        before: entryData(entries, index),
        cause: text('causes.raft.leaveJoint'),
      }))
      void Promise.resolve(leaveStage.resumed).then(() => {
        leaveStage.leave()
      })
    }
  }

  /**
   * Appends and syncs as stages of the request's traced entries, and resolves after the sync. Both begin at once, unless a
   * breakpoint pauses this save or an earlier one. It never rejects: an error stops the node.
   */
  async save(
    request: SaveRequest,
    node: { readonly isRunning: boolean; fail(thrown: unknown): void },
    steps: { append(): void; sync(): Promise<void> | undefined },
  ): Promise<void> {
    const { entries } = request
    if (this.#waitingSaves.size === 0) this.#waitingSaves.set(request, undefined)
    else await new Promise<void>((resume) => this.#waitingSaves.set(request, resume))
    if (!node.isRunning) return
    let appendStage, recordStage, syncStage
    try {
      const trace = this.entriesOf(entries)
      appendStage = trace && enterStage(trace, 'log.append', { entries })
      if (appendStage?.resumed !== undefined) await appendStage.resumed
      recordStage = trace && enterStage(trace, 'log.record', { entries, recordBytes })
      if (recordStage?.resumed !== undefined) await recordStage.resumed
      if (node.isRunning) steps.append()
      appendStage?.leave()
      if (!node.isRunning) return
      syncStage = trace && enterStage(trace, 'log.sync', {})
      if (syncStage?.resumed !== undefined) await syncStage.resumed
      if (!node.isRunning) return
      // The next save does not wait for this sync, so that it can share it.
      this.#waitingSaves.delete(request)
      this.#waitingSaves.values().next().value?.()
      await steps.sync()
      syncStage?.leave()
      // Only a saved record can be read.
      recordStage?.leave(async ({ index }) => ({ after: await this.#recordData(index) }))
    } catch (error) {
      for (const stage of [syncStage, recordStage, appendStage]) stage?.leave(() => ({ error }))
      node.fail(error)
    }
  }

  /** The saves that a breakpoint keeps from the log, oldest first. */
  get waitingSaves(): readonly SaveRequest[] {
    return [...this.#waitingSaves.keys()]
  }

  /** Traces the commit of the entries from `firstIndex` through `lastIndex`. Returns a promise if a breakpoint pauses it. */
  traceCommit(firstIndex: number, lastIndex: number, ownTerm: number): Promise<void> | undefined {
    const commitStage = this.#entriesWithin(firstIndex, lastIndex)?.enter('raftNode.commit', ({ index, term }) => ({
      before: [],
      cause:
        term === ownTerm
          ? text('causes.raft.commit', { index, term })
          : text('causes.raft.commitEarlier', { index, term, ownIndex: lastIndex, ownTerm }),
    }))
    if (commitStage?.resumed === undefined) {
      commitStage?.leave()
      return undefined
    }
    const resumed = commitStage.resumed.then(() => {
      this.#pausedCommits.delete(firstIndex - 1)
      commitStage.leave()
    })
    this.#pausedCommits.set(firstIndex - 1, resumed)
    return resumed
  }

  /** Returns an entry's log record as trace data, or an empty list if the record is not durable. */
  async #recordData(index: number): Promise<readonly StageDatum[]> {
    const log = this.#log
    const isDurable = index >= log.firstIndex && index <= log.savedIndex
    const location = isDurable ? log.place(index) : undefined
    const bytes = location === undefined ? undefined : await this.#readRecord?.(location)
    return location === undefined || bytes === undefined ? [] : [recordDatum(location, bytes)]
  }

  /** Ends the tracing of this group, and drops the messages that wait for a paused one. */
  end(): void {
    this.#links.clear()
    this.#traceProbe.endRegion(this.#regionId)
  }

  applied(index: number): void {
    this.#traceProbe.applied(this.#regionId, index)
  }

  #enterForEntries(
    traced: readonly TracedEntry[],
    stage: StageName,
    describe: (entry: TracedEntry) => StageDescription,
  ): OpenEntryStages {
    const stages = traced.map((entry) => this.#traceProbe.enterEntry(entry, stage, () => describe(entry)))
    return {
      resumed: strictestAction(stages),
      leave: (outcome) => {
        for (const [position, entry] of traced.entries()) stages[position]?.leave(outcome && (() => outcome(entry)))
      },
    }
  }

  #toEntry({ index, term, traceId, operation, key }: TracedEntryMark): TracedEntry {
    return { regionId: this.#regionId, index, term, traceId, operation: operation as OperationName, key }
  }
}

function toMark({ index, term, traceId, operation, key }: TracedEntry): TracedEntryMark {
  return { index, term, traceId, operation, key }
}

const severity: Readonly<Record<MessageAction['kind'], number>> = { deliver: 0, duplicate: 1, delay: 2, drop: 3 }

function strictestAction(stages: readonly OpenStage[]): Promise<MessageAction> | undefined {
  const pauses = stages.flatMap(({ resumed }) => (resumed === undefined ? [] : [resumed]))
  if (pauses.length === 0) return undefined
  return Promise.all(pauses).then((actions) =>
    actions.reduce((worst, action) => (severity[action.kind] > severity[worst.kind] ? action : worst)),
  )
}

function describeMessage(message: Message, peerId: NodeId, cause: StageDescription['cause']): StageDescription {
  return { before: messageData(message), cause, peerId, messageType: message.type }
}

function sendCause({ type }: Message, to: NodeId) {
  if (type === 'TimeoutNow') return text('causes.raft.askToLead', { to: text.node(to) })
  return type === 'InstallSnapshot'
    ? text('causes.raft.sendSnapshot', { to: text.node(to) })
    : text('causes.raft.send', { to: text.node(to) })
}

function receiveCause(message: Message, from: NodeId) {
  if (message.type === 'TimeoutNow') return text('causes.raft.campaign', { from: text.node(from) })
  return message.type === 'AppendEntries'
    ? text('causes.raft.receive', { term: message.prevLogTerm, index: message.prevLogIndex })
    : text('causes.raft.receiveSnapshot', { from: text.node(from) })
}

function recordDatum(location: EntryLocation, bytes: Uint8Array): StageDatum {
  return { ...bytesDatum('record', 'log-record', bytes), json: JSON.stringify(location) }
}

function messageData(message: Message): readonly StageDatum[] {
  const entries = message.type === 'AppendEntries' ? message.entries : []
  const json = JSON.stringify(withoutData(message))
  return [
    { name: message.type, type: 'raft-message', bytes: noBytes, length: 0, json },
    ...entries.slice(0, 1).map(({ data }) => commandDatum(data)),
  ]
}

function withoutData(message: Message): object {
  if (message.type === 'AppendEntries') return { ...message, entries: message.entries.map(describeEntry) }
  if (message.type !== 'InstallSnapshot') return message
  const { index, term, membership } = message.snapshot
  return { ...message, snapshot: { index, term, membership } }
}
