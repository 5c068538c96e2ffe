import { create } from '@bufbuild/protobuf'
import { getOrInsert } from '#base/collections'
import { SandboxError } from '#base/errors/sandbox-error'
import type { LoggedEvent } from '#database/cluster/cluster-events'
import { describeEntry, type EntryMessage } from '#database/cluster/node/inspection/raft-inspection'
import type { ReplicaReport, ReplicaState } from '#database/cluster/node/node-events'
import type { OpenNode } from '#database/cluster/node/node-platform'
import { META_REGION_ID } from '#database/coordinator/meta/meta-table'
import type { Message } from '#database/raft/core/model/message'
import type { NodeId } from '#database/raft/core/model/node-id'
import type { LogUpdate, RaftLogStore } from '#database/raft/log/raft-log-store'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { PeerMessage } from '#database/raft/transport/peer-message'
import { LogEntrySchema } from '#proto/sandbox/inspection_pb'
import { NO_TABLES } from '../inspection/keys/key-view'
import { rowText } from '../inspection/regions/live-region'
import { summarizeLogEntry, type LogEntrySummary } from '../inspection/regions/log-entry'
import { ApplicationCall } from '../simulation/application/call-records'
import type { Action } from '../simulation/cluster/actions'
import type { KeyValueResponse } from '../simulation/cluster/clients/key-value-workload'
import { messageKind } from '../simulation/cluster/message-kind'
import type { Replay } from '../simulation/cluster/replay'
import { RequestedRow } from '../simulation/cluster/requested-row'
import type { RunObserver } from '../simulation/cluster/run-observer'
import type { LabResponse, LabFailure } from './lab-view'
import type { RecordedCluster, RecordedMessage, RecordedReplica, RegionRecording } from './recording'
import { summarizeResponse } from './summarize-response'
import { tableNamesOf } from './table-names'

const MAX_SHOWN_ENTRIES = 8
const ROW_REQUESTS = /^(put|get|delete|insert) /

interface TrackedReplica {
  readonly regionId: number
  readonly storeId: NodeId
  /** The replica's last report, or undefined if the running store has no open replica. */
  report: ReplicaReport | undefined
  /** The last entries of the replica's log, including those that it reported before a restart or a compaction. */
  entries: readonly EntryMessage[]
  /** The replica's log, or undefined until the running store appends to it. Until then, every entry is on disk. */
  log: Pick<RaftLogStore, 'savedIndex'> | undefined
  /** The last recorded state, as JSON. */
  lastStateJson: string
  /** The provisional state recorded when the store restarted, or undefined once the replica is open. */
  restartRecord: RecordedReplica | undefined
}

/** The recording of one branch from its first event on. It grows while the branch is simulated. */
export interface RecordedPart {
  readonly firstEvent: number
  /** The time of each event, since the start of the run. */
  readonly timesMs: number[]
  readonly clusters: RecordedCluster[]
  readonly answers: Map<Action, LabResponse | LabFailure>
  readonly regions: Map<number, { readonly replicas: RecordedReplica[]; readonly messages: RecordedMessage[] }>
}

/**
 * Keeps the cluster's log of events by the events of the simulation, without affecting the run. It adds what that log
 * lacks: the true state of the disks, because planted bugs lie, and the messages and answers of untraced requests.
 */
export class RunRecorder implements RunObserver {
  /** Called when an action ends, even while nothing is recorded. */
  onPerformed: RunObserver['performed'] | undefined
  #replay: Replay | undefined
  #part: RecordedPart | undefined
  readonly #managers = new Map<NodeId, RaftNodeManager>()
  readonly #trackedReplicas = new Map<string, TrackedReplica>()
  readonly #changedReplicas = new Set<TrackedReplica>()
  /** Replicas with entries that are not on disk. They do not always report when their disk catches up. */
  readonly #unsyncedReplicas = new Set<TrackedReplica>()
  /** The number of power losses of each node before it started. */
  readonly #crashCountsAtStart = new Map<NodeId, number>()
  /** The reports of the current event. They wait for its end, because a replica reports entries before its log has them. */
  readonly #newReports: Array<readonly [TrackedReplica, ReplicaReport]> = []
  /** The nodes that have ended during the current event. */
  readonly #endedNodeIds = new Set<NodeId>()
  #isClusterChanged = true
  /** Messages in flight by sender, receiver and region, oldest first. */
  readonly #messagesInFlight = new Map<string, RecordedMessage[]>()
  readonly #entrySummaries = new WeakMap<EntryMessage, LogEntrySummary>()
  readonly #row = new RequestedRow((storeId, regionId) => {
    const track = this.#trackedReplicas.get(`${storeId} ${regionId}`)
    if (track?.report !== undefined) this.#changedReplicas.add(track)
  })

  /** Reads the log of a cluster that has just started, and has no regions yet. */
  follow(replay: Replay): void {
    this.#replay = replay
    replay.workload.application.onKey = (key) => this.#row.watch(key)
    replay.cluster.host.log.onEvent(({ id, body }) => this.#read(id.nodeId, body))
    replay.cluster.host.subscribe((event) => {
      this.#isClusterChanged = true
      if (event.kind === 'node' && event.node.state === 'stopping') this.#row.closing(event.node.nodeId)
    })
  }

  /**
   * Records from the current event on, beginning with the state of all replicas.
   *
   * @param parentRegions the regions at this event of the parent branch. Their messages may now arrive at other events
   */
  begin(replay: Replay, parentRegions: readonly RegionRecording[] = []): RecordedPart {
    const part = { firstEvent: replay.event, timesMs: [], clusters: [], answers: new Map(), regions: new Map() }
    this.#part = part
    this.#messagesInFlight.clear()
    for (const { regionId, replicas, messages } of parentRegions) {
      // Copy the parent's records of replicas that cannot report: their store is down, or they were just deleted.
      const isUnavailable = ({ storeId, isGone, at }: RecordedReplica) =>
        isGone ? at === replay.event : !this.#managers.has(storeId)
      for (const replica of replicas.filter(isUnavailable)) {
        getOrAddRegion(part, regionId).replicas.push({ ...replica, at: replay.event, event: undefined })
      }
      for (const message of messages) this.#recordSent({ ...message, arrivedAt: undefined }, regionId, part)
    }
    this.#isClusterChanged = true
    for (const trackedReplica of this.#trackedReplicas.values()) {
      trackedReplica.lastStateJson = ''
      trackedReplica.restartRecord = undefined
      this.#changedReplicas.add(trackedReplica)
    }
    this.settled()
    return part
  }

  end(): void {
    this.#part = undefined
  }

  opened(nodeId: NodeId, node: OpenNode): void {
    const { raftManager } = node
    this.#recordReplicas()
    this.#row.opened(nodeId, node)
    this.#managers.set(nodeId, raftManager)
    this.#crashCountsAtStart.set(nodeId, this.#crashCountOf(nodeId))
    for (const track of this.#trackedReplicas.values()) if (track.storeId === nodeId) this.#recordRestart(track)
    raftManager.onEvent(({ regionId, event }) => {
      if (event.kind === 'closed') this.#changedReplicas.add(this.#getOrAddReplica(nodeId, regionId))
    })
  }

  ended(nodeId: NodeId): void {
    this.#managers.delete(nodeId)
    this.#row.closing(nodeId)
    this.#endedNodeIds.add(nodeId)
  }

  diskLost(nodeId: NodeId): void {
    this.#recordReplicas()
    for (const track of this.#trackedReplicas.values()) if (track.storeId === nodeId) this.#recordRemoval(track)
  }

  appended(nodeId: NodeId, regionId: number, _update: LogUpdate, log: Pick<RaftLogStore, 'savedIndex'>): void {
    if (regionId !== META_REGION_ID) this.#getOrAddReplica(nodeId, regionId).log = log
  }

  sent(from: NodeId, to: NodeId, peerMessage: PeerMessage): void {
    if (this.#part === undefined || peerMessage.kind !== 'raft' || peerMessage.regionId === META_REGION_ID) return
    const message = toRecordedMessage(from, to, peerMessage.message, this.#event)
    if (message === undefined) return
    const firstEntry = peerMessage.message.type === 'AppendEntries' ? peerMessage.message.entries[0] : undefined
    this.#recordSent(
      { ...message, entry: firstEntry && this.#summarizeEntry(describeEntry(firstEntry, 0)) },
      peerMessage.regionId,
      this.#part,
    )
  }

  received(from: NodeId, to: NodeId, peerMessage: PeerMessage): void {
    if (this.#part === undefined || peerMessage.kind !== 'raft') return
    const linkMessages = this.#messagesInFlight.get(linkKey(from, to, peerMessage.regionId))
    const arrived = linkMessages && toRecordedMessage(from, to, peerMessage.message, 0)
    if (arrived === undefined) return
    const matchIndex = linkMessages?.findLastIndex((sent) =>
      (['kind', 'index', 'lastIndex', 'term', 'isRefusal'] as const).every((field) => sent[field] === arrived[field]),
    )
    const [message] = matchIndex === undefined || matchIndex < 0 ? [] : (linkMessages?.splice(matchIndex, 1) ?? [])
    if (message !== undefined) message.arrivedAt = this.#event
  }

  /** Notes an action that is about to be performed. */
  starting({ form, values: [path = ''] }: Action): void {
    if (ROW_REQUESTS.test(form) || form.startsWith('batch '))
      this.#row.watch(this.#activeReplay.workload.encodePath(path))
  }

  performed(action: Action, response: unknown): void {
    this.onPerformed?.(action, response)
    if (this.#part === undefined) return
    if (action.form.startsWith('disk ')) this.#isClusterChanged = true
    const error = response instanceof ApplicationCall ? response.error : response
    if (SandboxError.is(error)) {
      this.#part.answers.set(action, { event: this.#event, error: error.serialize() })
      return
    }
    const summary = summarizeResponse(action, response)
    const emptyFields = { value: undefined, isRefused: false, storeId: undefined }
    if (summary !== undefined) this.#part.answers.set(action, { event: this.#event, ...emptyFields, summary })
    if (response === undefined || !ROW_REQUESTS.test(action.form)) return
    const { output, from } = response as KeyValueResponse
    const store = this.#activeReplay.cluster.host.nodes().find(({ serverAddress }) => serverAddress === from)
    const value = typeof output === 'string' ? output : undefined
    this.#part.answers.set(action, {
      event: this.#event,
      value,
      isRefused: output === false,
      storeId: store?.nodeId,
    })
  }

  /** Returns the store that leads a region now, or 0 if none does. */
  leaderOf(regionId: number): number {
    const leaders = [...this.#managers.values()]
      .flatMap((manager) => manager.find(regionId)?.lastStatus ?? [])
      .filter(({ role }) => role === 'leader')
    // An old leader may not know yet that it was replaced.
    return leaders.toSorted((one, other) => other.term - one.term)[0]?.id ?? 0
  }

  /** Records the replicas and the cluster state that have changed during the current event. */
  settled(): void {
    this.#recordReplicas()
    const part = this.#part
    if (part === undefined) return
    const { event, atMs } = this.#activeReplay
    part.timesMs[event - part.firstEvent] = atMs
    // A disk that fails a number of times recovers without an action.
    const brokenDisks = part.clusters.at(-1)?.brokenDisks ?? []
    if (brokenDisks.some(({ nodeId, fault }) => this.#diskFaultsOf(nodeId).firstKind !== fault))
      this.#isClusterChanged = true
    if (this.#isClusterChanged) part.clusters.push(this.#captureCluster())
  }

  #read(nodeId: NodeId, body: LoggedEvent): void {
    if (body.kind !== 'replica' || body.regionId === META_REGION_ID) return
    const track = this.#getOrAddReplica(nodeId, body.regionId)
    this.#newReports.push([track, body])
    if (body.state.appliedIndex !== track.report?.state.appliedIndex) void this.#row.read(nodeId)
  }

  #recordReplicas(): void {
    for (const [track, report] of this.#newReports.splice(0)) {
      const firstNewIndex = report.entries[0]?.index ?? report.state.lastIndex + 1
      const earlierEntries = report.event?.kind === 'snapshot-installed' ? [] : track.entries
      const keptEntries = earlierEntries.filter(({ index = 0 }) => index < firstNewIndex)
      track.entries = [...keptEntries, ...report.entries].slice(-MAX_SHOWN_ENTRIES)
      track.report = report
      this.#changedReplicas.add(track)
      if (report.event !== undefined) this.#recordState(track, report.event)
    }
    for (const track of this.#unsyncedReplicas) this.#changedReplicas.add(track)
    this.#unsyncedReplicas.clear()
    for (const track of this.#changedReplicas) {
      const manager = this.#managers.get(track.storeId)
      const isClosed = manager !== undefined && manager.find(track.regionId) === undefined
      if (isClosed && !this.#isStopping(track.storeId)) this.#recordRemoval(track)
      else this.#recordState(track, undefined)
    }
    this.#changedReplicas.clear()
    for (const nodeId of this.#endedNodeIds)
      for (const track of this.#trackedReplicas.values()) if (track.storeId === nodeId) this.#recordStop(track)
    this.#endedNodeIds.clear()
  }

  get #activeReplay(): Replay {
    if (this.#replay === undefined) throw new RangeError('The recording has not begun.')
    return this.#replay
  }

  get #event(): number {
    return this.#activeReplay.event
  }

  #isStopping(nodeId: NodeId): boolean {
    return this.#activeReplay.cluster.host.nodes().find((node) => node.nodeId === nodeId)?.state === 'stopping'
  }

  #crashCountOf(nodeId: NodeId): number {
    return this.#replay?.cluster.machine(nodeId).disk.crashCount ?? 0
  }

  #recordSent(message: RecordedMessage, regionId: number, part: RecordedPart): void {
    getOrAddRegion(part, regionId).messages.push(message)
    const link = linkKey(message.from, message.to, regionId)
    getOrInsert(this.#messagesInFlight, link, () => []).push(message)
  }

  #getOrAddReplica(storeId: NodeId, regionId: number): TrackedReplica {
    const replicaKey = `${storeId} ${regionId}`
    return getOrInsert(this.#trackedReplicas, replicaKey, () => ({
      regionId,
      storeId,
      entries: [],
      log: undefined,
      report: undefined,
      lastStateJson: '',
      restartRecord: undefined,
    }))
  }

  /** Records a replica's state if it has changed or has a Raft event. It takes `savedIndex` from the real log. */
  #recordState(track: TrackedReplica, event: ReplicaReport['event']): void {
    const { regionId, storeId, report } = track
    if (this.#part === undefined || report === undefined) return
    const claimed = withoutHeartbeats(report.state)
    const savedIndex = Math.min(claimed.lastIndex, track.log?.savedIndex ?? claimed.savedIndex)
    const claimedIndex = savedIndex < claimed.savedIndex ? claimed.savedIndex : undefined
    if (savedIndex < claimed.lastIndex) this.#unsyncedReplicas.add(track)
    const rawRow = this.#row.on(storeId, regionId)
    const row = rawRow && rowText(rawRow.key, { value: rawRow.value, isLocked: false }, NO_TABLES)
    const state = { ...claimed, savedIndex, claimedIndex, row }
    const stateJson = JSON.stringify([state, track.entries.at(-1)?.term])
    if (event === undefined && stateJson === track.lastStateJson) return
    track.lastStateJson = stateJson
    const { replicas } = getOrAddRegion(this.#part, regionId)
    const record: RecordedReplica = {
      ...state,
      regionId,
      storeId,
      at: this.#event,
      atMs: this.#activeReplay.atMs,
      event,
      silentMs: 0,
      entries: track.entries.map((entry) => this.#summarizeEntry(entry)),
      isGone: false,
    }
    const { restartRecord } = track
    track.restartRecord = undefined
    if (restartRecord === undefined || event !== undefined) replicas.push(record)
    if (restartRecord === undefined) return
    // Backdate the state, which the disk has had since the restart. An event, such as a vote, happens only now.
    replicas[replicas.indexOf(restartRecord)] = {
      ...record,
      event: undefined,
      at: restartRecord.at,
      atMs: restartRecord.atMs,
    }
  }

  /** Records a replica's restart, which only the data on disk survives. The replica opens some events later. */
  #recordRestart(trackedReplica: TrackedReplica): void {
    trackedReplica.log = undefined
    trackedReplica.restartRecord = this.#recordAmendedState(trackedReplica, ({ role }) => ({
      role: role === 'learner' ? role : 'follower',
      leaderId: 0,
      votes: [],
      followers: [],
      row: undefined,
      atMs: this.#activeReplay.atMs,
    }))
  }

  /** Records that a replica's store has stopped. A power loss drops the entries only claimed to be on disk. */
  #recordStop(trackedReplica: TrackedReplica): void {
    const { storeId } = trackedReplica
    const hasLostPower = this.#crashCountOf(storeId) > (this.#crashCountsAtStart.get(storeId) ?? 0)
    trackedReplica.report = undefined
    trackedReplica.lastStateJson = ''
    if (!hasLostPower) return
    this.#recordAmendedState(trackedReplica, ({ claimedIndex }) =>
      claimedIndex === undefined ? undefined : { claimedIndex: undefined },
    )
  }

  #recordRemoval(trackedReplica: TrackedReplica): void {
    trackedReplica.report = undefined
    trackedReplica.entries = []
    trackedReplica.log = undefined
    trackedReplica.lastStateJson = ''
    this.#recordAmendedState(trackedReplica, () => ({ isGone: true }))
  }

  /** Records the last state again with a change, unless that is undefined or the replica is gone. */
  #recordAmendedState(
    { regionId, storeId }: TrackedReplica,
    changeOf: (lastRecord: RecordedReplica) => Partial<RecordedReplica> | undefined,
  ): RecordedReplica | undefined {
    const replicas = this.#part?.regions.get(regionId)?.replicas ?? []
    const lastRecord = replicas.findLast((replica) => replica.storeId === storeId)
    const change = lastRecord?.isGone === false ? changeOf(lastRecord) : undefined
    if (lastRecord === undefined || change === undefined) return undefined
    const newRecord = { ...lastRecord, at: this.#event, event: undefined, ...change }
    replicas.push(newRecord)
    return newRecord
  }

  #captureCluster(): RecordedCluster {
    this.#isClusterChanged = false
    const { host } = this.#activeReplay.cluster
    const { cutLinks, delayedLinks } = host.faults
    const disks = host
      .nodes()
      // The others have no machine yet.
      .filter(({ nodeId }) => this.#crashCountsAtStart.has(nodeId))
      .map(({ nodeId }) => ({ nodeId, faults: this.#diskFaultsOf(nodeId) }))
    return {
      at: this.#event,
      nodes: host.nodes().map(({ nodeId, name, state }) => ({ nodeId, name, state })),
      cutLinks: [...cutLinks],
      delayedLinks: [...delayedLinks],
      slowDisks: disks.flatMap(({ nodeId, faults: { delayMs } }) => (delayMs > 0 ? { nodeId, delayMs } : [])),
      brokenDisks: disks.flatMap(({ nodeId, faults: { firstKind: fault } }) =>
        fault === 'hang' || fault === 'fail' ? { nodeId, fault } : [],
      ),
    }
  }

  #diskFaultsOf(nodeId: NodeId) {
    return this.#activeReplay.cluster.machine(nodeId).disk.faults
  }

  #summarizeEntry(entry: EntryMessage): LogEntrySummary {
    return getOrInsert(this.#entrySummaries, entry, () =>
      summarizeLogEntry(create(LogEntrySchema, entry), tableNamesOf(this.#activeReplay)),
    )
  }
}

/** A record for each heartbeat would only make recordings larger. */
const withoutHeartbeats = ({ heartbeats: _count, isQuiescent: _isIdle, ...state }: ReplicaState) => state

function getOrAddRegion({ regions }: RecordedPart, regionId: number) {
  return getOrInsert(regions, regionId, () => ({ replicas: [], messages: [] }))
}

const linkKey = (from: NodeId, to: NodeId, regionId: number): string => `${from} ${to} ${regionId}`

/** Converts a Raft message for the recording. Returns undefined for heartbeats and other unrecorded kinds. */
function toRecordedMessage(from: NodeId, to: NodeId, message: Message, sentAt: number): RecordedMessage | undefined {
  const kind = messageKind(message)
  if (kind === undefined) return undefined
  const defaults = { kind, from, to, index: 0, lastIndex: undefined, term: message.term, isRefusal: false }
  return { ...defaults, ...detailsOf(message), sentAt, arrivedAt: undefined }
}

function detailsOf(message: Message): Partial<RecordedMessage> {
  switch (message.type) {
    case 'AppendEntries': {
      const { prevLogIndex, entries } = message
      return { index: prevLogIndex + 1, lastIndex: entries.length > 1 ? prevLogIndex + entries.length : undefined }
    }
    case 'AppendEntriesReply':
      return message.success ? { index: message.matchIndex } : { index: message.prevLogIndex, isRefusal: true }
    case 'RequestVote':
      return { index: message.lastLogIndex }
    case 'RequestVoteReply':
      return { isRefusal: !message.voteGranted }
    // A pre-vote is shown with the term that it is about.
    case 'PreVote':
      return { index: message.lastLogIndex, term: message.term + 1 }
    case 'PreVoteReply':
      return message.voteGranted ? { term: message.term + 1 } : { isRefusal: true }
    default:
      return {}
  }
}
