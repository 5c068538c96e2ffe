import { commandsOf } from '#database/model/job'
import { usesRaft, type RegionEntry } from '#database/model/region'
import { regionIdsOfCommand, type CommandType, type RegionCommand } from '#database/model/region-command'
import { EXAMPLE_TABLE_COMMENT } from '#database/model/scheduling'
import type { ControlContext } from '../coordinator-node-options'
import type { Liveness } from '../liveness/liveness'
import type { RegionReports } from '../liveness/region-reports'
import { archivedJobs, decisions, jobs, regions, stores, tables, type MetaView } from '../meta/meta-table'
import { isPending, remainingCommands } from '../model/jobs'
import { joiningStore } from '../model/plan-peer-change'
import { isOnline, onlineLeader } from '../model/region-checks'
import type { ClusterLoad, Obstacle, RegionLoad } from './decision'

export interface LoadSources {
  readonly view: MetaView
  readonly context: Pick<ControlContext, 'wallTimeMs'>
  readonly reports: RegionReports
  readonly liveness: Liveness
  /** Whether the coordinators have just refused to change a region. */
  readonly wasRefused: (regionId: number) => boolean
}

/** Whether all running stores have reported their regions since this coordinator became the leader. */
export function isLoadKnown({ view, reports }: Pick<LoadSources, 'view' | 'reports'>): boolean {
  const reportedStoreIds = new Set(reports.storeIds)
  return view.list(stores).every(({ id, state }) => state !== 'STORE_NORMAL' || reportedStoreIds.has(id))
}

/** Collects the load of all stores and regions, on which the schedulers base their decisions. */
export function clusterLoad(sources: LoadSources): ClusterLoad {
  const { view, context, liveness } = sources
  const changes = new KnownChanges(view, context.wallTimeMs())
  const regionLoads = view.list(regions).map((region) => new LazyRegionLoad(region, sources, changes))
  const replicaCounts = new Map<number, number>()
  const leaderCounts = new Map<number, number>()
  const count = (counts: Map<number, number>, storeId: number) => counts.set(storeId, (counts.get(storeId) ?? 0) + 1)
  for (const { region, leaderId } of regionLoads) {
    for (const { storeId } of region.peers) count(replicaCounts, storeId)
    count(leaderCounts, leaderId)
  }
  for (const job of view.list(jobs)) count(replicaCounts, joiningStore(job) ?? 0)
  const leaderGains = leadersGained(regionLoads, view)
  return {
    regions: regionLoads,
    stores: view.list(stores).map(({ id, state, inState }) => ({
      id,
      isOnline: state === 'STORE_NORMAL',
      silentMs: liveness.silentMs(id),
      isLeaving: inState === 'STORE_OUT',
      replicas: replicaCounts.get(id) ?? 0,
      leaders: (leaderCounts.get(id) ?? 0) + (leaderGains.get(id) ?? 0),
    })),
  }
}

/** Returns how many leaders each store gains when the open transfers end. A loss is negative. */
function leadersGained(regionLoads: readonly RegionLoad[], view: MetaView): ReadonlyMap<number, number> {
  const leaderIdsByRegion = new Map(regionLoads.map(({ region, leaderId }) => [region.id, leaderId]))
  const leaderGains = new Map<number, number>()
  const add = (storeId: number, count: number) => leaderGains.set(storeId, (leaderGains.get(storeId) ?? 0) + count)
  for (const command of view.list(jobs).flatMap(commandsOf)) {
    if (command.type !== 'CMD_TRANSFER_LEADER') continue
    add(leaderIdsByRegion.get(command.regionId) ?? 0, -1)
    add(command.peer.storeId, 1)
  }
  return leaderGains
}

/** The open and earlier changes of all regions. */
class KnownChanges {
  readonly busyRegionIds: ReadonlySet<number>
  readonly sinceMoveMs: ReadonlyMap<number, number>
  readonly sinceResizeMs: ReadonlyMap<number, number>
  /** The regions that a scheduler has split. */
  readonly splitRegionIds: ReadonlySet<number>
  readonly splitKeys: ReadonlySet<string>

  constructor(view: MetaView, nowMs: number) {
    // These commands do not make a region busy: an offline store may create or delete its replica much later.
    const isNonBlocking = (command: RegionCommand) =>
      command.type === 'CMD_DELETE' ||
      (command.type === 'CMD_CREATE' && !(isPending(command) && isOnline(view, command.storeId)))
    const openCommands = view.list(jobs).flatMap(remainingCommands)
    this.busyRegionIds = new Set(openCommands.filter((command) => !isNonBlocking(command)).flatMap(regionIdsOfCommand))
    const commands = [...view.list(archivedJobs), ...view.list(jobs)].flatMap(commandsOf)
    this.sinceMoveMs = commandAges(commands, ['CMD_CHANGE_PEER', 'CMD_TRANSFER_LEADER'], nowMs)
    this.sinceResizeMs = commandAges(commands, ['CMD_SPLIT', 'CMD_MERGE'], nowMs)
    const splits = view.list(decisions).filter(({ change }) => change === 'split')
    this.splitRegionIds = new Set(splits.flatMap(({ regionId, targetRegionId }) => [regionId, targetRegionId]))
    this.splitKeys = new Set(splits.map(({ splitKey }) => splitKey.join()))
  }
}

/** A {@link RegionLoad} that computes most values on demand, because an idle cluster may have ten thousand regions. */
class LazyRegionLoad implements RegionLoad {
  readonly region: RegionEntry
  readonly leaderId: number
  readonly #sources: LoadSources
  readonly #changes: KnownChanges

  constructor(region: RegionEntry, sources: LoadSources, changes: KnownChanges) {
    this.region = region
    this.leaderId = onlineLeader(sources.view, sources.reports, region.id)
    this.#sources = sources
    this.#changes = changes
  }

  get obstacle(): Obstacle | undefined {
    const { id, state } = this.region
    if (state !== 'REGION_NORMAL') return 'not-normal'
    if (!usesRaft(this.region)) return 'not-replicated'
    if (this.#changes.busyRegionIds.has(id)) return 'being-changed'
    if (this.leaderId === 0) return 'no-leader'
    return this.#sources.wasRefused(id) ? 'refused-recently' : undefined
  }

  get isHealthy(): boolean {
    const { view, reports } = this.#sources
    const { id, peers } = this.region
    return peers.every(({ storeId }) => isOnline(view, storeId) && reports.replicaOn(storeId, id)?.state === 'NORMAL')
  }

  get sinceMoveMs(): number {
    return this.#changes.sinceMoveMs.get(this.region.id) ?? Infinity
  }

  get sinceResizeMs(): number {
    return this.#changes.sinceResizeMs.get(this.region.id) ?? Infinity
  }

  get size(): RegionLoad['size'] {
    const stats = this.#sources.reports.leaderReport(this.region.id)?.stats
    if (stats?.epochVersion !== this.region.epoch.version) return undefined
    // Old versions do not count: they are removed soon, and a split needs several keys.
    return { bytes: stats.currentBytes, keys: stats.keyCount }
  }

  get isExample(): boolean {
    return this.#sources.view.get(tables, this.region.tableId)?.definition.comment === EXAMPLE_TABLE_COMMENT
  }

  get wasSplit(): boolean {
    return this.#changes.splitRegionIds.has(this.region.id)
  }

  get startsAtSplit(): boolean {
    return this.#changes.splitKeys.has(this.region.range.start.join())
  }
}

/** Returns for each region how long ago its last command of these types was planned, in ms. */
function commandAges(
  commands: readonly RegionCommand[],
  types: readonly CommandType[],
  nowMs: number,
): ReadonlyMap<number, number> {
  const ageMs = new Map<number, number>()
  for (const command of commands) {
    if (!types.includes(command.type)) continue
    // After the clock was set back, a command can be dated in the future. It must not count as recent all that time.
    const sinceMs = Math.abs(nowMs - command.createdAtMs)
    for (const id of regionIdsOfCommand(command)) ageMs.set(id, Math.min(sinceMs, ageMs.get(id) ?? Infinity))
  }
  return ageMs
}
