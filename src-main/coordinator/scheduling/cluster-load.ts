import type { RegionInternal } from '../../rpc/generated/dingodb/coordinator_internal_pb'
import type { RegionCmd } from '../../rpc/generated/dingodb/coordinator_pb'
import { RegionCmdType } from '../../rpc/generated/dingodb/coordinator_pb'
import {
  RegionState,
  StorageEngine,
  StoreInState,
  StoreRegionState,
  StoreState,
} from '../../rpc/generated/dingodb/common_pb'
import { noBytes } from '../../shared/bytes'
import type { KeyRange } from '../../shared/model/key-range'
import type { ControlContext } from '../coordinator-node-options'
import type { RegionReports } from '../liveness/region-reports'
import type { Liveness } from '../liveness/liveness'
import type { MetaView } from '../meta/meta-table'
import { archivedJobs, decisions, jobs, regions, stores } from '../meta/meta-table'
import { commandsOf, isPending, remainingCommands } from '../model/jobs'
import { joiningStore } from '../model/plan-peer-change'
import { isOnline, onlineLeader, regionIdsOfCommand } from '../model/region-checks'
import type { ClusterLoad, Obstacle, RegionLoad } from './decision'

const { CMD_CREATE, CMD_SPLIT, CMD_MERGE, CMD_CHANGE_PEER, CMD_TRANSFER_LEADER, CMD_DELETE } = RegionCmdType

export interface LoadSources {
  readonly view: MetaView
  readonly context: Pick<ControlContext, 'wallTimeMs'>
  readonly reports: RegionReports
  readonly liveness: Liveness<number>
  /** Whether the coordinators have just refused to change a region. */
  readonly wasRefused: (regionId: number) => boolean
}

/** Whether all running stores have reported their regions since this coordinator leads. */
export function isLoadKnown({ view, reports }: Pick<LoadSources, 'view' | 'reports'>): boolean {
  const known = new Set(reports.storeIds)
  return view.list(stores).every(({ id, state }) => state !== StoreState.STORE_NORMAL || known.has(Number(id)))
}

/** Collects what the schedulers need to decide. */
export function clusterLoad(sources: LoadSources): ClusterLoad {
  const { view, context, liveness } = sources
  const known = new KnownChanges(view, context.wallTimeMs())
  const all = view.list(regions).map((region) => new Region(region, sources, known))
  const replicas = new Map<number, number>()
  const leaders = new Map<number, number>()
  const count = (counts: Map<number, number>, storeId: number) => counts.set(storeId, (counts.get(storeId) ?? 0) + 1)
  for (const { storeIds, leaderId } of all) {
    for (const storeId of storeIds) count(replicas, storeId)
    count(leaders, leaderId)
  }
  for (const job of view.list(jobs)) count(replicas, Number(joiningStore(job) ?? 0n))
  const gained = leadersGained(all, view)
  return {
    regions: all,
    stores: view.list(stores).map(({ id, state, inState }) => {
      const storeId = Number(id)
      return {
        id: storeId,
        isOnline: state === StoreState.STORE_NORMAL,
        silentMs: liveness.silentMs(storeId),
        isLeaving: inState === StoreInState.STORE_OUT,
        replicas: replicas.get(storeId) ?? 0,
        leaders: (leaders.get(storeId) ?? 0) + (gained.get(storeId) ?? 0),
      }
    }),
  }
}

/** By transfers that have not ended; less than 0 for stores that lose leaders. */
function leadersGained(all: readonly Region[], view: MetaView): ReadonlyMap<number, number> {
  const leaders = new Map(all.map(({ id, leaderId }) => [id, leaderId]))
  const gained = new Map<number, number>()
  const add = (storeId: number, count: number) => gained.set(storeId, (gained.get(storeId) ?? 0) + count)
  for (const { Request, regionId } of view.list(jobs).flatMap(commandsOf)) {
    if (Request.case !== 'transferLeaderRequest') continue
    add(leaders.get(Number(regionId)) ?? 0, -1)
    add(Number(Request.value.peer?.storeId ?? 0n), 1)
  }
  return gained
}

/** The open and earlier changes of all regions. */
class KnownChanges {
  readonly busy: ReadonlySet<bigint>
  readonly sinceMoveMs: ReadonlyMap<bigint, number>
  readonly sinceResizeMs: ReadonlyMap<bigint, number>
  /** Split by a scheduler. */
  readonly split: ReadonlySet<bigint>
  readonly splitKeys: ReadonlySet<string>

  constructor(view: MetaView, now: number) {
    // An offline store may create or delete its replica much later.
    const isWaiting = (command: RegionCmd) =>
      command.regionCmdType === CMD_DELETE ||
      (command.regionCmdType === CMD_CREATE && !(isPending(command) && isOnline(view, command)))
    const remaining = view.list(jobs).flatMap(remainingCommands)
    this.busy = new Set(remaining.filter((command) => !isWaiting(command)).flatMap(regionIdsOfCommand))
    const commands = [...view.list(archivedJobs), ...view.list(jobs)].flatMap(commandsOf)
    this.sinceMoveMs = ages(commands, [CMD_CHANGE_PEER, CMD_TRANSFER_LEADER], now)
    this.sinceResizeMs = ages(commands, [CMD_SPLIT, CMD_MERGE], now)
    const splits = view.list(decisions).filter(({ change }) => change === 'split')
    this.split = new Set(splits.flatMap(({ regionId, targetRegionId }) => [regionId, targetRegionId]))
    this.splitKeys = new Set(splits.map(({ splitKey }) => splitKey.join()))
  }
}

/** Most is computed when it is needed: a cluster may have ten thousand regions, and nothing to do. */
class Region implements RegionLoad {
  readonly id: number
  readonly storeIds: readonly number[]
  readonly leaderId: number
  readonly #region: RegionInternal
  readonly #sources: LoadSources
  readonly #known: KnownChanges

  constructor(region: RegionInternal, sources: LoadSources, known: KnownChanges) {
    this.id = Number(region.id)
    this.storeIds = (region.definition?.peers ?? []).map(({ storeId }) => Number(storeId))
    this.leaderId = onlineLeader(sources.view, sources.reports, this.id)
    this.#region = region
    this.#sources = sources
    this.#known = known
  }

  get obstacle(): Obstacle | undefined {
    const { id, state, definition } = this.#region
    if (state !== RegionState.REGION_NORMAL) return 'not-normal'
    if (definition?.storeEngine === StorageEngine.STORE_ENG_MONO_STORE) return 'not-replicated'
    if (this.#known.busy.has(id)) return 'being-changed'
    if (this.leaderId === 0) return 'no-leader'
    return this.#sources.wasRefused(this.id) ? 'refused-recently' : undefined
  }

  get isHealthy(): boolean {
    const { view, reports } = this.#sources
    return this.storeIds.every(
      (storeId) =>
        isOnline(view, { storeId: BigInt(storeId) }) &&
        reports.replicaOn(storeId, this.id)?.storeRegionState === StoreRegionState.NORMAL,
    )
  }

  get sinceMoveMs(): number {
    return this.#known.sinceMoveMs.get(this.#region.id) ?? Infinity
  }

  get sinceResizeMs(): number {
    return this.#known.sinceResizeMs.get(this.#region.id) ?? Infinity
  }

  get size(): RegionLoad['size'] {
    const metrics = this.#sources.reports.leaderMetrics(this.id)
    if (metrics?.lastUpdateMetricsVersion !== this.#region.definition?.epoch?.version) return undefined
    // Old versions do not count: they are removed soon, and a split needs several keys.
    const bytes = Number(metrics?.sandbox?.currentSize ?? metrics?.regionSize)
    return metrics && { bytes, keys: Number(metrics.rowCount) }
  }

  get range(): KeyRange {
    const { startKey = noBytes, endKey = noBytes } = this.#region.definition?.range ?? {}
    return { start: startKey, end: endKey }
  }

  get part(): string {
    const { regionType, definition } = this.#region
    const { tableId, indexId, partId, storeEngine, rawEngine } = definition ?? {}
    return [regionType, tableId, indexId, partId, storeEngine, rawEngine].join()
  }

  get wasSplit(): boolean {
    return this.#known.split.has(this.#region.id)
  }

  get startsAtSplit(): boolean {
    return this.#known.splitKeys.has(this.range.start.join())
  }
}

/** How long ago the last of these commands was planned, by region. */
function ages(
  commands: readonly RegionCmd[],
  types: readonly RegionCmdType[],
  now: number,
): ReadonlyMap<bigint, number> {
  const ageMs = new Map<bigint, number>()
  for (const command of commands) {
    if (!types.includes(command.regionCmdType)) continue
    // If the clock was set back, the command is from the future, but not new.
    const sinceMs = Math.abs(now - Number(command.createTimestamp))
    for (const id of regionIdsOfCommand(command)) ageMs.set(id, Math.min(sinceMs, ageMs.get(id) ?? Infinity))
  }
  return ageMs
}
