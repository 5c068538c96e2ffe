import type { MessageInitShape } from '@bufbuild/protobuf'
import { noBytes } from '#base/bytes/bytes'
import type { Disk } from '#base/env'
import { SandboxError } from '#base/errors/sandbox-error'
import { decodeCommand, type CommandRequest } from '#database/engine/command/command-codec'
import { decodeValue } from '#database/engine/mvcc/version-codec'
import type { TransactionRequest } from '#database/engine/transactions/transaction-request'
import { MAX_LOGGED_VALUE_BYTES } from '#database/model/key-range'
import { nodeOfMember } from '#database/model/member-id'
import type { Entry } from '#database/raft/core/model/entry'
import { readRecordAt } from '#database/raft/log/log-inspection'
import type { EntryLocation } from '#database/raft/log/raft-log-store'
import type { ManagedNode, RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { Op } from '#proto/dingodb/store_pb'
import {
  EntryKind,
  type GetRaftStateResponseSchema,
  type LogEntrySchema,
  type ReadRaftLogEntryResponseSchema,
  type ReadRaftLogResponseSchema,
} from '#proto/sandbox/inspection_pb'

/** The most entries in a page of a log. */
export const MAX_PAGE_ENTRIES = 500
const MAX_PAGE_BYTES = 4 * 1024 * 1024
/** The length to which the data of each entry in a page is truncated. */
export const MAX_SHOWN_BYTES = 64 * 1024
const MAX_ENTRY_BYTES = 16 * 1024 * 1024
const MAX_RECORD_BYTES = 64 * 1024

type RaftState = MessageInitShape<typeof GetRaftStateResponseSchema>
export type EntryMessage = MessageInitShape<typeof LogEntrySchema>

export interface RaftInspectionOptions {
  readonly disk: Disk
  readonly raftManager: RaftNodeManager
  readonly regionsWithoutRaft: () => ReadonlySet<number>
}

/** Reads the Raft state and log of a node's replicas. It opens log files read-only, without disturbing the node. */
export class RaftInspection {
  readonly #disk: Disk
  readonly #manager: RaftNodeManager
  readonly #regionsWithoutRaft: () => ReadonlySet<number>

  constructor(node: RaftInspectionOptions) {
    this.#disk = node.disk
    this.#manager = node.raftManager
    this.#regionsWithoutRaft = node.regionsWithoutRaft
  }

  /**
   * Returns the Raft state of a replica, and the segments of its log.
   * @throws SandboxError DINGODB_ERROR with EREGION_NOT_FOUND or ENOT_SUPPORT (no Raft), DISK_*
   */
  async state(regionId: number): Promise<RaftState> {
    const node = this.#requireNode(regionId)
    return {
      ...stateOf(node),
      segments: node.log.segments().map(({ name, firstIndex, bytes }) => ({ name, firstIndex, bytes })),
    }
  }

  /**
   * Returns a page of log entries from `fromIndex` on, with the replica's state.
   * @throws as {@link state}, RAFT_LOG_*
   */
  async entries(
    regionId: number,
    fromIndex: number,
    limit: number,
  ): Promise<MessageInitShape<typeof ReadRaftLogResponseSchema>> {
    const node = this.#requireNode(regionId)
    const { log } = node
    const maxEntries = Math.min(Math.max(limit, 1), MAX_PAGE_ENTRIES)
    const entries: EntryMessage[] = []
    let bytes = 0
    for (let nextIndex = Math.max(fromIndex, log.firstIndex); entries.length < maxEntries && bytes < MAX_PAGE_BYTES;) {
      const endIndex = Math.min(nextIndex + maxEntries - entries.length, log.lastIndex + 1)
      if (nextIndex >= endIndex) break
      const batch = await readExistingEntries(node, nextIndex, endIndex, MAX_PAGE_BYTES - bytes)
      if (batch.length === 0) break
      for (const entry of batch) {
        entries.push(entryMessage(node, entry, MAX_SHOWN_BYTES))
        bytes += Math.min(entry.data.length, MAX_SHOWN_BYTES)
      }
      nextIndex += batch.length
    }
    return { entries, state: await this.state(regionId) }
  }

  /**
   * Returns one log entry, with the bytes of its record on disk.
   * @throws as {@link entries}, EILLEGAL_PARAMTETERS for a missing entry
   */
  async entry(regionId: number, index: number): Promise<MessageInitShape<typeof ReadRaftLogEntryResponseSchema>> {
    const node = this.#requireNode(regionId)
    const { firstIndex, lastIndex } = node.log
    const exists = index >= firstIndex && index <= lastIndex
    const [entry] = exists ? await readExistingEntries(node, index, index + 1, MAX_ENTRY_BYTES) : []
    if (entry === undefined) {
      throw dingoError(Errno.EILLEGAL_PARAMTETERS, text('nodeErrors.noEntry', { index, firstIndex, lastIndex }), {
        details: { firstIndex, lastIndex },
      })
    }
    const record = await this.#readRecord(node, index)
    return { entry: entryMessage(node, entry, MAX_ENTRY_BYTES), record: record ?? noBytes }
  }

  async #readRecord(node: ManagedNode, index: number): Promise<Uint8Array | undefined> {
    const directory = this.#manager.logDirectory
    const readRecord = async (): Promise<Uint8Array | undefined> => {
      const location = savedLocationOf(node, index)
      if (location === undefined) return undefined
      const record = await readRecordAt(this.#disk, directory, location)
      return record?.bytes.subarray(0, MAX_RECORD_BYTES)
    }
    try {
      return await readRecord()
    } catch (thrown) {
      // Meanwhile, the entry was copied to a newer segment, and its old one was removed.
      if (SandboxError.is(thrown, 'DISK_NOT_FOUND')) return await readRecord()
      throw thrown
    }
  }

  #requireNode(regionId: number): ManagedNode {
    const node = this.#manager.find(regionId)
    if (node !== undefined) return node
    if (this.#regionsWithoutRaft().has(regionId)) {
      throw dingoError(Errno.ENOT_SUPPORT, text('storeErrors.withoutRaft', { region: regionId }), {
        details: { regionId },
      })
    }
    throw dingoError(Errno.EREGION_NOT_FOUND, text('dataErrors.noReplica', { region: regionId }), {
      advice: text('advice.lookUp'),
      details: { regionId },
    })
  }
}

function stateOf(node: ManagedNode) {
  const { raftState, term, leaderPeerId, firstIndex, lastIndex, savedIndex, committedIndex, appliedIndex } =
    node.status()
  return {
    raftState,
    term,
    votedFor: nodeOfMember(node.coreStatus().vote),
    leaderId: nodeOfMember(leaderPeerId),
    firstIndex,
    lastIndex,
    savedIndex,
    committedIndex,
    appliedIndex,
  } satisfies RaftState
}

/** Describes the last `count` entries of a Raft log. It reads them one by one, because each can be large. */
export async function describeLastEntries<Description>(
  node: ManagedNode,
  count: number,
  describe: (entry: Entry) => Description,
): Promise<Description[]> {
  const { firstIndex, lastIndex } = node.log
  const descriptions: Description[] = []
  for (let index = Math.max(firstIndex, lastIndex - count + 1); index <= lastIndex; index++) {
    const [entry] = await readExistingEntries(node, index, index + 1, 1)
    if (entry !== undefined) descriptions.push(describe(entry))
  }
  return descriptions
}

/** Reads a half-open range of log entries. Returns none if they have been compacted or truncated meanwhile. */
async function readExistingEntries(
  { log }: ManagedNode,
  startIndex: number,
  endIndex: number,
  maxBytes: number,
): Promise<readonly Entry[]> {
  try {
    return await log.readEntries(startIndex, endIndex, maxBytes)
  } catch (thrown) {
    if (SandboxError.is(thrown, 'RAFT_LOG_COMPACTED') || SandboxError.is(thrown, 'RAFT_LOG_OUT_OF_RANGE')) return []
    throw thrown
  }
}

function savedLocationOf({ log }: ManagedNode, index: number): EntryLocation | undefined {
  return index >= log.firstIndex && index <= log.savedIndex ? log.place(index) : undefined
}

/** Describes an entry, and its place on disk if it is saved. */
export function entryMessage(node: ManagedNode, entry: Entry, maxBytes: number): EntryMessage {
  const location = savedLocationOf(node, entry.index)
  return {
    ...describeEntry(entry, maxBytes),
    ...(location && { segment: location.segment, offset: location.offset, recordBytes: location.length }),
  }
}

/** Converts a log entry to its message, with a summary of its command and at most `maxBytes` of its data. */
export function describeEntry({ index, term, type, data }: Entry, maxBytes: number): EntryMessage {
  const kind = type !== 'command' ? EntryKind.CONF_CHANGE : data.length === 0 ? EntryKind.EMPTY : EntryKind.NORMAL
  return {
    index,
    term,
    kind,
    dataBytes: data.length,
    data: data.subarray(0, maxBytes),
    ...(kind === EntryKind.NORMAL && effectOf(data)),
  }
}

type Effect = Pick<EntryMessage, 'key' | 'value' | 'isDeletion' | 'effect' | 'rowCount'>

function effectOf(data: Uint8Array): Effect {
  try {
    const { requests, change, transaction, isConsistencyCheck } = decodeCommand(data)
    if (isConsistencyCheck) return { effect: 'consistency-check' }
    if (change !== undefined) return { effect: change.kind }
    if (transaction !== undefined) {
      const { request } = transaction
      // A prewrite with one-phase commit is shown as a plain write.
      const isWrite = request.case === 'prewrite' && request.value.tryOnePc
      return { ...(!isWrite && { effect: request.case }), ...firstRowOf(request) }
    }
    const [first] = requests
    if (first === undefined) return {}
    if (first.kind === 'delete-versions') return { effect: first.kind }
    return firstPairOf(first)
  } catch {
    // A coordinator's commands do not decode as those of a store.
    return {}
  }
}

function firstPairOf({ kind, entries, keys: [key] }: CommandRequest): Effect {
  const [entry] = entries
  if (entry === undefined) return key === undefined ? { effect: kind } : { key, isDeletion: true }
  const value = kind === 'put' ? decodeValue(entry.value).value : entry.value
  return { key: entry.key, value: value.subarray(0, MAX_LOGGED_VALUE_BYTES), rowCount: entries.length }
}

function firstRowOf({ case: kind, value: request }: TransactionRequest): Effect {
  if (kind !== 'prewrite') return 'keys' in request && request.keys[0] !== undefined ? { key: request.keys[0] } : {}
  const [mutation] = request.mutations
  if (mutation === undefined) return {}
  const { op, key, value } = mutation
  if (op === Op.Delete) return { key, isDeletion: true }
  return { key, value: value.subarray(0, MAX_LOGGED_VALUE_BYTES), rowCount: request.mutations.length }
}
