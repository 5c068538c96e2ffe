import { Budget, MEBIBYTE } from '#base/budget'
import { groupBy } from '#base/collections'
import { formatWallTime, isValidWallTime, parseWallTime } from '#database/model/keys/timestamp'
import { storeIdsOf } from '#database/model/region'
import type { RegionCommand } from '#database/model/region-command'
import { enumName } from '#database/rpc/messages/enums'
import { lenient } from '#database/rpc/messages/lenient'
import { regionCommandOf } from '#database/rpc/messages/region-command'
import type { TextValue } from '#locales/text'
import { text } from '#locales/tools/text'
import { RegionCmdType, type RegionCmd } from '#proto/dingodb/coordinator_pb'
import { DebugType } from '#proto/dingodb/debug_pb'
import type { RegionChangeRecord } from '#proto/dingodb/store_internal_pb'
import { keyViewOf } from '../keys/key-view'
import { contactSource, type StoreSource } from './store-source'

/** A command that a store has received, or a change that it has only applied from a region's log. */
export interface StoreCommand {
  /** The id in digits, because DingoDB uses times in ns for some. It is undefined for a change from the log. */
  readonly commandId: string | undefined
  /** The job of the coordinators, or 0 if there is none. */
  readonly jobId: number
  readonly regionId: number
  /** A `RegionCmdType`, such as `CMD_SPLIT`. */
  readonly type: string
  /** Whether it is part of a split or merge. A follower of DingoDB has only a `CMD_CREATE` for a split. */
  readonly changesRange: boolean
  readonly description: TextValue
  readonly status: 'pending' | 'done' | 'failed' | 'replicated'
  /** The store's reason for a failure. DingoDB saves none. */
  readonly error: string | undefined
  readonly createdAtMs: number | undefined
}

/** An event that a store has recorded for a job. */
export interface TimelineEvent {
  /** The time on the store's clock, such as `2026-12-31 16:43:56.007`. Its zone is unknown, so it is not a wall time. */
  readonly time: string
  /** The time since the first event, or undefined if a time cannot be parsed. */
  readonly afterMs: number | undefined
  readonly event: string
}

/** The newest commands of a store. */
export interface StoreCommands {
  readonly takenAtMs: number
  /** The number of commands and changes that the store remembers. */
  readonly count: number
  /** The number of those that pass the filter. */
  readonly matchCount: number
  /** The commands, the newest job first. */
  readonly commands: readonly StoreCommand[]
  /** The events of these commands' jobs by job id, oldest first. */
  readonly timelines: ReadonlyMap<number, readonly TimelineEvent[]>
}

const MAX_EVENTS_PER_JOB = 256
const lenientCommandOf = lenient(regionCommandOf)

/**
 * Reads a store's commands and change records. The store sends all of them, regardless of the limit.
 * @param query.text digits that the id of the region or of the job must contain
 * @throws SandboxError CLIENT_TOO_LARGE; the errors of `contactStore`
 */
export async function readStoreCommands(
  source: StoreSource,
  { text: digits = '', limit }: { readonly text?: string | undefined; readonly limit: number },
): Promise<StoreCommands> {
  const node = await contactSource(source)
  const options = { ...source.options, budget: new Budget('jobs', { bytes: 64 * MEBIBYTE }) }
  // In this order, a command that arrives between the calls is not taken for a change from the log.
  const { regionChangeRecord } = await node.debug(DebugType.STORE_REGION_CHANGE_RECORD, [], options)
  const { regionControlCommand } = await node.debug(DebugType.STORE_REGION_CONTROL_COMMAND, [], options)
  const received = regionControlCommand?.regionCmds ?? []
  const records = (regionChangeRecord?.records ?? []).filter(({ jobId }) => jobId > 0n)
  // Only the leader of a region gets the command to split or merge it.
  const ledJobIds = new Set(received.filter((each) => isSplitOrMerge(each.regionCmdType)).map(({ jobId }) => jobId))
  const replicated = records.filter(({ jobId, jobType }) => isSplitOrMerge(jobType) && !ledJobIds.has(jobId))
  const all = [...received.toSorted((left, right) => Number(right.id - left.id)), ...replicated]
  const matching = all
    .filter(({ regionId, jobId }) => String(regionId).includes(digits) || String(jobId).includes(digits))
    .sort((left, right) => Number(right.jobId - left.jobId))
  const commands = matching.slice(0, limit).map((each) => ('id' in each ? commandOf(each, source) : changeOf(each)))
  const recordsByJob = groupBy(records, ({ jobId }) => Number(jobId))
  const jobIds = [...new Set(commands.map(({ jobId }) => jobId))]
  const timelines = new Map(jobIds.map((jobId) => [jobId, timelineOf(recordsByJob.get(jobId) ?? [])]))
  return { takenAtMs: source.reader.nowMs, count: all.length, matchCount: matching.length, commands, timelines }
}

const isSplitOrMerge = (type: RegionCmdType): boolean =>
  type === RegionCmdType.CMD_SPLIT || type === RegionCmdType.CMD_MERGE

function commandOf(message: RegionCmd, source: StoreSource): StoreCommand {
  const command = lenientCommandOf(message)
  const { jobId, regionId, type, status, error, createdAtMs } = command
  const parentId = message.Request.case === 'createRequest' ? message.Request.value.splitFromRegionId : 0n
  return {
    commandId: String(message.id),
    jobId,
    regionId,
    type,
    changesRange: parentId > 0n || isSplitOrMerge(message.regionCmdType),
    description:
      parentId > 0n ? text('storeView.command.prepare', { parent: String(parentId) }) : describe(command, source),
    status: status === 'STATUS_DONE' ? 'done' : status === 'STATUS_FAIL' ? 'failed' : 'pending',
    error: error?.message || undefined,
    createdAtMs: createdAtMs > 0 && isValidWallTime(createdAtMs) ? createdAtMs : undefined,
  }
}

const changeOf = ({ jobId, regionId, jobType }: RegionChangeRecord): StoreCommand => ({
  commandId: undefined,
  jobId: Number(jobId),
  regionId: Number(regionId),
  type: enumName(RegionCmdType, jobType),
  changesRange: true,
  description: text(`storeView.command.${jobType === RegionCmdType.CMD_SPLIT ? 'applySplit' : 'applyMerge'}`),
  status: 'replicated',
  error: undefined,
  createdAtMs: undefined,
})

function describe(command: RegionCommand, { reader, maps }: StoreSource): TextValue {
  const { short } = reader.nodeNames
  switch (command.type) {
    case 'CMD_CREATE':
      return text('storeView.command.create')
    case 'CMD_DELETE':
      return text('storeView.command.delete')
    case 'CMD_PURGE':
      return text('storeView.command.purge')
    case 'CMD_SPLIT': {
      const child = String(command.childId)
      // A saved cluster lacks the key.
      if (command.key.length === 0) return text('storeView.command.split', { child })
      return text('storeView.command.splitAt', { child, key: keyViewOf(command.key, maps.names).text })
    }
    case 'CMD_MERGE': {
      const regions = { source: String(command.sourceId), target: String(command.targetId) }
      if (command.phase === 'ROLLBACK') return text('storeView.command.undoMerge', regions)
      // DingoDB merges with one command, which has no phase.
      const isFreeze = command.phase === 'FREEZE' && reader.capabilities.ownNodes
      return text(isFreeze ? 'storeView.command.freeze' : 'storeView.command.merge', regions)
    }
    case 'CMD_CHANGE_PEER':
      return text('storeView.command.changePeers', { stores: storeIdsOf(command.region).map(short).sort().join(', ') })
    case 'CMD_TRANSFER_LEADER':
      return text('storeView.command.transfer', { store: short(command.peer.storeId) })
    default:
      return command.type
  }
}

function timelineOf(records: readonly RegionChangeRecord[]): readonly TimelineEvent[] {
  const events = records
    // DingoDB keeps a job's first event outside its timeline.
    .flatMap(({ beginTime, jobContent, timeline }) => [{ time: beginTime, event: jobContent }, ...timeline])
    .slice(-MAX_EVENTS_PER_JOB)
    .map(({ time, event }) => ({ time, event, clockMs: parseWallTime(time) }))
    .sort((left, right) => (left.clockMs ?? 0) - (right.clockMs ?? 0))
  const firstMs = events[0]?.clockMs
  return events.map(({ time, event, clockMs }) => ({
    // This pads the milliseconds: DingoDB writes 7 ms as `.7`.
    time: clockMs === undefined ? time : formatWallTime(clockMs),
    afterMs: clockMs === undefined || firstMs === undefined ? undefined : clockMs - firstMs,
    event,
  }))
}
