import { create, fromBinary, toBinary, type MessageInitShape } from '@bufbuild/protobuf'
import { compareBytes, noBytes } from '#base/bytes/bytes'
import type { Clock, Timer } from '#base/env'
import { SerialQueue } from '#base/queues'
import { nodeOfMember } from '#database/model/member-id'
import type { RaftStatus } from '#database/raft/core/model/status'
import type { ManagedNode, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { ByteStream } from '#database/rpc/byte-stream'
import {
  ReplicaStateSchema,
  WatchReplicaRequestSchema,
  WatchReplicaResponseSchema,
  type ReplicaMomentSchema,
} from '#proto/sandbox/inspection_pb'
import { entryMessage, readExistingEntries, type EntryMessage } from './raft-inspection'
import { replicaState, storeIdReplacer } from './replica-state'

/** The minimum interval between two state updates without an event. */
const STATE_INTERVAL_MS = 25
/** The number of log entries to show, enough that some still contain rows after a few elections. */
const MAX_SHOWN_ENTRIES = 16

/** A ReplicaMoment before the log's entries are added. */
interface Moment {
  readonly atMs: number
  readonly silentMs: number
  readonly event?: string
  readonly state: MessageInitShape<typeof ReplicaStateSchema>
}

type SendMoments = (moments: Array<MessageInitShape<typeof ReplicaMomentSchema>>) => void

export interface WatchedNode {
  /** A clock that keeps running while the node's clock is frozen, because users then step through requests. */
  readonly clock: Clock
  readonly raftManager: RaftNodeManager
  readonly tickMs: number
}

/** Streams a replica's state changes and events for InspectionService.WatchReplica, until the returned function is called. */
export function watchReplica(node: WatchedNode, request: Uint8Array, stream: Pick<ByteStream, 'write'>): () => void {
  const { regionId } = fromBinary(WatchReplicaRequestSchema, request)
  const watch = new ReplicaWatch(node, regionId, (moments) => {
    stream.write(toBinary(WatchReplicaResponseSchema, create(WatchReplicaResponseSchema, { moments })))
  })
  return () => {
    watch.end()
  }
}

class ReplicaWatch {
  readonly #node: WatchedNode
  readonly #regionId: number
  readonly #send: SendMoments
  readonly #unsubscribe: () => void
  readonly #sendQueue = new SerialQueue()
  #unsentMoments: Moment[] = []
  #timer: Timer | undefined
  #lastStateBytes: Uint8Array = noBytes
  #cachedEntries: EntryMessage[] = []

  constructor(node: WatchedNode, regionId: number, send: SendMoments) {
    this.#node = node
    this.#regionId = regionId
    this.#send = send
    this.#unsubscribe = node.raftManager.onEvent(({ regionId: changedRegionId, event }) => {
      if (changedRegionId !== regionId) return
      if (event.kind === 'raft')
        this.#sendEvent({ ...this.#momentOf(event.status), event: JSON.stringify(event.event, storeIdReplacer) })
      else if (this.#timer === undefined) this.#sendAfter(STATE_INTERVAL_MS)
    })
    this.#sendAfter(0)
  }

  end(): void {
    this.#timer?.cancel()
    this.#unsubscribe()
  }

  #sendEvent(moment: Moment): void {
    this.#unsentMoments.push(moment)
    this.#timer?.cancel()
    this.#sendAfter(0)
  }

  /** Schedules the next update. It needs a timer, because the log gets new entries only at the end of an event's turn. */
  #sendAfter(delayMs: number): void {
    this.#timer = this.#node.clock.setTimer(delayMs, () => {
      this.#timer = undefined
      void this.#sendQueue.run(() => this.#sendUpdates())
    })
  }

  async #sendUpdates(): Promise<void> {
    const replica = this.#node.raftManager.find(this.#regionId)
    if (replica === undefined) {
      this.#unsentMoments = []
      this.#lastStateBytes = noBytes
      this.#send([])
      return
    }
    // Reading the status can cause events, because the replica first processes overdue ticks.
    const currentMoment = this.#momentOf(replica.coreStatus())
    const updates = [...this.#unsentMoments, currentMoment].filter((moment) => this.#isUpdate(moment))
    this.#unsentMoments = []
    if (updates.length === 0) return
    // Reading fails if the replica closes its log meanwhile.
    this.#cachedEntries = await this.#readLastEntries(replica).catch(() => [])
    this.#send(
      updates.map((moment) => ({
        ...moment,
        // The log may have grown since an event.
        entries: this.#cachedEntries.filter(({ index = 0 }) => index <= (moment.state.lastIndex ?? 0)),
      })),
    )
  }

  #isUpdate({ event, state }: Moment): boolean {
    const bytes = toBinary(ReplicaStateSchema, create(ReplicaStateSchema, state))
    const hasChanged = compareBytes(bytes, this.#lastStateBytes) !== 0
    this.#lastStateBytes = bytes
    return hasChanged || event !== undefined
  }

  #momentOf(status: RaftStatus): Moment {
    const { clock, tickMs, raftManager } = this.#node
    const state = replicaState(status)
    return {
      atMs: clock.wallTimeMs(),
      silentMs: state.role === 'leader' ? 0 : Math.round(status.waitedTicks * tickMs),
      state: {
        ...state,
        votes: [...state.votes],
        followers: [...state.followers],
        heartbeats: raftManager.find(this.#regionId)?.heartbeats ?? 0,
        isQuiescent: status.isQuiescent,
        voterIds: status.membership.voters.map(nodeOfMember),
      },
    }
  }

  /** Returns the last entries of the log. It reads only new ones, one by one, because each can be large. */
  async #readLastEntries(replica: ManagedNode): Promise<EntryMessage[]> {
    const { log } = replica
    const { lastIndex, firstIndex } = log
    const entries: EntryMessage[] = []
    for (let index = Math.max(firstIndex, lastIndex - MAX_SHOWN_ENTRIES + 1); index <= lastIndex; index++) {
      const cachedEntry = this.#cachedEntries.find((entry) => entry.index === index)
      if (cachedEntry !== undefined && cachedEntry.term === log.term(index)) entries.push(cachedEntry)
      else {
        const [entry] = await readExistingEntries(replica, index, index + 1, 1)
        if (entry !== undefined) entries.push(entryMessage(replica, entry, 0))
      }
    }
    return entries
  }
}
