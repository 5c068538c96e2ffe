import { SandboxError } from '#base/errors/sandbox-error'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { decodeMessage } from '#database/rpc/messages/decode-message'
import { enumName } from '#database/rpc/messages/enums'
import { text } from '#locales/tools/text'
import { Errno } from '#proto/dingodb/error_pb'
import { CmdType, RaftCmdRequestSchema, type Request } from '#proto/dingodb/raft_pb'
import { EntryKind, type LogEntry } from '#proto/sandbox/inspection_pb'
import type { ClusterReader } from '../cluster-reader'
import { decodeStoredKey, type TableNames } from '../keys/key-view'
import { inspectNode } from '../nodes/inspect-node'
import { displayJson } from '../plain-message'
import { summarizeLogEntry, type LogEntrySummary } from './log-entry'

/** Consecutive entries of one replica's Raft log, and the state of the whole log. */
export interface RaftLogPage {
  readonly storeId: number
  /** The oldest entry that is still in the log. */
  readonly firstIndex: number
  readonly lastIndex: number
  /** The index of the last entry that is on the replica's disk. */
  readonly savedIndex: number
  readonly committedIndex: number
  readonly appliedIndex: number
  readonly entries: RaftLogEntryView[]
}

/** A log entry in a list. `segment`, `offset` and `recordBytes` are undefined while it is only in memory. */
export interface RaftLogEntryView extends LogEntrySummary {
  /** The commands, each with its `CmdType` and a summary. Raft's own entries and truncated ones have none. */
  readonly commands: Array<{ readonly type: string; readonly summary: string }>
  /** The length of the entry's data before any truncation. */
  readonly dataBytes: number
  /** The name of the segment file that holds the entry. */
  readonly segment: string | undefined
  /** The entry's position in its segment file, in bytes. */
  readonly offset: number | undefined
  /** The entry's size on disk. */
  readonly recordBytes: number | undefined
}

/** A log entry with its bytes. */
export interface RaftLogEntryDetail extends RaftLogEntryView {
  /** The entry's `RaftCmdRequest` as protobuf JSON; undefined if it has none that can be read. */
  readonly json: string | undefined
  /** The first 64 KiB of the entry's data. */
  readonly data: Uint8Array
  /** The first 64 KiB of the record on disk, with header and padding; undefined while it is only in memory. */
  readonly record: Uint8Array | undefined
}

/** The length to which an entry's data and record are truncated. */
const MAX_DATA_BYTES = 64 * 1024

/** Reads at most `limit` entries (1 to 500) from an index on. @throws SandboxError CLIENT_NOT_FOUND, DINGODB_ERROR, RPC_* */
export async function readLogPage(
  reader: ClusterReader,
  request: { readonly regionId: number; readonly storeId: number; readonly fromIndex: number; readonly limit: number },
): Promise<RaftLogPage> {
  const { regionId, storeId, fromIndex, limit } = request
  const { node, maps } = await inspectNode(reader, storeId)
  const { entries, state } = await mapNotFoundError(regionId, node.raftLog(regionId, { fromIndex, limit }))
  return {
    storeId,
    firstIndex: state?.firstIndex ?? 0,
    lastIndex: state?.lastIndex ?? 0,
    savedIndex: state?.savedIndex ?? 0,
    committedIndex: state?.committedIndex ?? 0,
    appliedIndex: state?.appliedIndex ?? 0,
    entries: entries.map((entry) => entryView(entry, maps.names)),
  }
}

/** Reads one entry of a replica's Raft log. @throws SandboxError CLIENT_NOT_FOUND, DINGODB_ERROR, RPC_* */
export async function readLogEntry(
  reader: ClusterReader,
  { regionId, storeId, index }: { readonly regionId: number; readonly storeId: number; readonly index: number },
): Promise<RaftLogEntryDetail> {
  const { node, maps } = await inspectNode(reader, storeId)
  const { entry, record } = await mapNotFoundError(regionId, node.raftLogEntry(regionId, index))
  if (entry === undefined) throw notFoundError(regionId)
  return {
    ...entryView(entry, maps.names),
    json: isWholeCommand(entry) ? decodeCommands(entry.data, maps.names, { withJson: true }).json : undefined,
    data: entry.data.subarray(0, MAX_DATA_BYTES),
    record: record.length > 0 ? record.subarray(0, MAX_DATA_BYTES) : undefined,
  }
}

function entryView(entry: LogEntry, tableNames: TableNames): RaftLogEntryView {
  const isStored = entry.segment !== undefined
  return {
    ...summarizeLogEntry(entry, tableNames),
    commands: isWholeCommand(entry) ? decodeCommands(entry.data, tableNames).commands : [],
    dataBytes: entry.dataBytes,
    segment: entry.segment,
    offset: isStored ? entry.offset : undefined,
    recordBytes: isStored ? entry.recordBytes : undefined,
  }
}

/** Returns whether an entry is a command that can be decoded. In a list, the store truncates long data. */
const isWholeCommand = ({ kind, data, dataBytes }: LogEntry): boolean =>
  kind === EntryKind.NORMAL && data.length === dataBytes

async function mapNotFoundError<Result>(regionId: number, response: Promise<Result>): Promise<Result> {
  try {
    return await response
  } catch (thrown) {
    const errno = errnoOf(thrown)
    if (errno === Errno.EREGION_NOT_FOUND || errno === Errno.EILLEGAL_PARAMTETERS) throw notFoundError(regionId, thrown)
    throw thrown
  }
}

function notFoundError(regionId: number, cause?: unknown): SandboxError {
  const errorText =
    cause === undefined ? text('regionErrors.noEntry', { region: regionId }) : SandboxError.from(cause).fullText
  return new SandboxError('CLIENT_NOT_FOUND', errorText, { details: { regionId }, cause })
}

/** Summarizes each command of an entry, such as `data: users/user-42 +2`, or says why decoding failed. */
export function decodeCommands(data: Uint8Array, tableNames: TableNames, { withJson = false } = {}) {
  try {
    const request = decodeMessage(RaftCmdRequestSchema, data)
    const commands = request.requests.map((command) => ({
      type: enumName(CmdType, command.cmdType),
      summary: summarizeCommand(command, tableNames),
    }))
    const formatKey = (key: Uint8Array) => decodeStoredKey(key, tableNames).text
    return { commands, json: withJson ? displayJson(RaftCmdRequestSchema, request, formatKey) : undefined }
  } catch (thrown) {
    const summary = `not readable as a command: ${SandboxError.from(thrown).message}`
    return { commands: [{ type: enumName(CmdType, CmdType.NONE), summary }], json: undefined }
  }
}

function summarizeCommand({ cmdBody, ttl }: Request, tableNames: TableNames): string {
  // Commands have keys in their stored form.
  const formatKey = (key: Uint8Array | undefined) => (key === undefined ? '' : decodeStoredKey(key, tableNames).text)
  const expirySuffix = ttl > 0n ? ', with expiry' : ''
  switch (cmdBody.case) {
    case 'put':
    case 'putIfAbsent':
    case 'compareAndSet': {
      const { cfName, kvs } = cmdBody.value
      return `${cfName}: ${formatFirstAndCount(kvs.length, formatKey(kvs[0]?.key))}${expirySuffix}`
    }
    case 'deleteBatch': {
      const { cfName, keys } = cmdBody.value
      return `${cfName}: ${formatFirstAndCount(keys.length, formatKey(keys[0]))}`
    }
    case 'deleteRange': {
      const { cfName, ranges } = cmdBody.value
      const [firstRange] = ranges
      return `${cfName}: ${formatFirstAndCount(ranges.length, `${formatKey(firstRange?.startKey)} … ${formatKey(firstRange?.endKey)}`)}`
    }
    case 'txnRaftReq': {
      const { cmdBody: changes } = cmdBody.value
      if (changes.case !== 'multiCfPutAndDelete') return ''
      const describe = (cfName: Uint8Array, action: string, count: number, firstKey: Uint8Array | undefined) =>
        count === 0
          ? []
          : `${new TextDecoder().decode(cfName)}: ${action} ${formatFirstAndCount(count, formatKey(firstKey))}`
      const { deleteRangesWithCf, deletesWithCf } = changes.value
      // DingoDB applies the ranges first. Each ends after the oldest version of its key, so its end says nothing new.
      return [
        ...deleteRangesWithCf.flatMap(({ cfName, ranges }) =>
          describe(cfName, 'delete from', ranges.length, ranges[0]?.startKey),
        ),
        ...deletesWithCf.flatMap(({ cfName, keys }) => describe(cfName, 'delete', keys.length, keys[0])),
      ].join(', ')
    }
    case 'split':
      return `${cmdBody.value.fromRegionId} → ${cmdBody.value.toRegionId} at ${formatKey(cmdBody.value.splitKey)}`
    case 'prepareMerge':
    case 'rollbackMerge':
      return `→ ${cmdBody.value.targetRegionId}`
    case 'commitMerge':
      return `${cmdBody.value.sourceRegionId} →`
    default:
      return ''
  }
}

/** Names the first item and counts the others, such as `users/user-42 +2`. */
const formatFirstAndCount = (count: number, first: string): string => (count <= 1 ? first : `${first} +${count - 1}`)
