import { compareBytes } from '#base/bytes/bytes'
import { bytesToHex } from '#base/bytes/hex'
import { getOrInsert, groupBy, maxOf } from '#base/collections'
import { archivedJobs, counterOf, jobs, META_REGION_ID, regions, tables } from '#database/coordinator/meta/meta-table'
import { formatEpoch, type Epoch } from '#database/model/epoch'
import type { Job } from '#database/model/job'
import { isPlaceholderRange } from '#database/model/key-range'
import { nodeOfMember } from '#database/model/member-id'
import { memberIdOfPeer } from '#database/model/peer'
import { peerOn, type RegionEntry } from '#database/model/region'
import type { Replica } from '#database/model/replica'
import { StoreNode } from '#database/store/store-node'
import type { Text } from '#locales/text'
import { text } from '#locales/tools/lab-text'
import { IdEpochType } from '#proto/dingodb/coordinator_pb'
import { isReplicated } from '../simulated-engines'
import type { ClusterMonitor } from './cluster-monitor'

/** The interval of the checks on stores. Reading all their metadata at each event would dominate the run time. */
const EVENTS_BETWEEN_STORE_CHECKS = 50

/** The fields whose change triggers a check. A store replaces their values, so comparing identity is enough. */
const CHECKED_FIELDS = ['epoch', 'range', 'peers', 'frozen', 'isJoining'] as const

/** Checks the invariants above Raft: region coverage, epochs, and agreement between coordinators and stores. */
export class MetadataChecks {
  readonly #monitor: ClusterMonitor
  /** The newest epoch seen, by holder (the coordinators or a replica) and region. */
  readonly #lastEpochs = new Map<string, Epoch>()
  /** The range and peers of the first replica seen in each epoch, as text, by region and epoch. */
  readonly #definitionByEpoch = new Map<string, string>()
  /** A copy of each replica as it was last checked. */
  readonly #lastCheckedCopies = new WeakMap<Replica, Replica>()
  #checkedIndex = 0
  #safePoint = 0n
  #eventsUntilStoreCheck = EVENTS_BETWEEN_STORE_CHECKS

  constructor(monitor: ClusterMonitor) {
    this.#monitor = monitor
    monitor.onNodeEnded = (nodeId) => {
      this.#forgetEpochsOf(nodeId)
    }
  }

  /** The greatest GC safe point so far. Stores may have removed versions that were superseded up to it. */
  get safePoint(): bigint {
    return this.#safePoint
  }

  /** Counts the finished jobs by outcome, such as `SplitRegion` for a success, or `cancelled SplitRegion`. */
  endedJobs(): Readonly<Record<string, number>> {
    const jobs = this.#monitor.metadata?.state.list(archivedJobs) ?? []
    const outcomes = groupBy(jobs, ({ name, status }) => (status === 'DONE' ? name : `${status.toLowerCase()} ${name}`))
    return Object.fromEntries([...outcomes].map(([outcome, outcomeJobs]) => [outcome, outcomeJobs.length]))
  }

  /** Checks the metadata, and reports violations. Call it after each event. */
  check(): void {
    const { metadata } = this.#monitor
    if (metadata !== undefined && metadata.lastIncrementIndex > this.#checkedIndex) {
      this.#checkedIndex = metadata.lastIncrementIndex
      const safePoint = counterOf(metadata.state, IdEpochType.ID_GC_SAFE_POINT)
      if (safePoint > this.#safePoint) this.#safePoint = safePoint
      this.#checkCoverage(metadata.state.list(regions))
      for (const region of metadata.state.list(regions)) this.#checkEpoch('coordinators', region)
    }
    this.#eventsUntilStoreCheck -= 1
    if (this.#eventsUntilStoreCheck > 0) return
    this.#eventsUntilStoreCheck = EVENTS_BETWEEN_STORE_CHECKS
    for (const [nodeId, { role }] of this.#monitor.nodes) {
      if (!(role instanceof StoreNode)) continue
      for (const region of role.regions.list()) {
        // A closed replica from a restored folder may be replaced by one that starts from nothing.
        if (role.options.outdated?.waits(region.id) === true) continue
        const lastCopy = this.#lastCheckedCopies.get(region)
        if (CHECKED_FIELDS.every((field) => region[field] === lastCopy?.[field])) continue
        this.#lastCheckedCopies.set(region, { ...region })
        // A replica that returns to a store is a new incarnation, whose epochs are tracked afresh.
        const holder = `store ${nodeId} incarnation ${region.incarnation}`
        const previousEpoch = this.#lastEpochs.get(epochKey(holder, region.id))
        this.#checkEpoch(holder, region, region.isJoining)
        this.#checkDefinition(nodeId, region)
        if (previousEpoch !== undefined && previousEpoch.version < region.epoch.version)
          this.#monitor.onRegionChange?.(region.id, nodeId)
      }
    }
  }

  /** Forgets a stopped store's epochs: a power loss undoes what is not durable, and the log then redoes it. */
  #forgetEpochsOf(nodeId: number): void {
    for (const key of [...this.#lastEpochs.keys()]) {
      if (key.startsWith(`store ${nodeId} `)) this.#lastEpochs.delete(key)
    }
  }

  /** Describes an open job, or a disagreement between coordinators and stores. Returns undefined once they have converged. */
  findDisagreement(): Text | undefined {
    const state = this.#monitor.metadata?.state
    if (state === undefined) return text('violations.noCoordinator')
    const [job] = state.list(jobs)
    if (job !== undefined) return text('violations.openJob', { job: describeJob(job) })
    const expectedRegions = new Map(state.list(regions).map((region) => [region.id, region]))
    for (const [nodeId, { role }] of this.#monitor.nodes) {
      if (!(role instanceof StoreNode)) continue
      const storeReplicas = new Map(role.regions.list().map((region) => [region.id, region]))
      for (const [regionId, region] of expectedRegions) {
        const shouldHaveReplica = peerOn(region, nodeId) !== undefined
        const replica = storeReplicas.get(regionId)
        const textParameters = { region: regionId, node: text.node(nodeId) }
        if (shouldHaveReplica !== (replica !== undefined))
          return text(shouldHaveReplica ? 'violations.missing' : 'violations.surplus', textParameters)
        if (replica === undefined) continue
        if (region.state !== 'REGION_NORMAL') return text('violations.notNormal', { region: regionId })
        if (replica.state !== 'NORMAL') return text('violations.inState', { ...textParameters, state: replica.state })
        if (describeRegion(replica) !== describeRegion(region)) {
          return text('violations.otherDefinition', {
            ...textParameters,
            definition: describeRegion(replica),
            known: describeRegion(region),
          })
        }
      }
      for (const regionId of storeReplicas.keys())
        if (!expectedRegions.has(regionId))
          return text('violations.dropped', { region: regionId, node: text.node(nodeId) })
    }
    const coordinators = [...this.#monitor.nodes].flatMap(([nodeId, { role }]) =>
      role instanceof StoreNode ? [] : [nodeId],
    )
    const members = new Map([[META_REGION_ID, coordinators]])
    for (const [regionId, region] of expectedRegions)
      if (isReplicated(region)) members.set(regionId, region.peers.map(memberIdOfPeer))
      else if (this.#monitor.leaderOf(regionId) === undefined)
        return text('violations.noLeader', { name: text('violations.region', { region: regionId }) })
    const busyNodeId = this.#monitor.findBusyEngine()
    if (busyNodeId !== undefined) return text('violations.busyDisk', { node: text.node(busyNodeId) })
    return [...members].map(([regionId, nodeIds]) => this.#findLag(regionId, nodeIds)).find(Boolean)
  }

  /** Describes why a group has not converged. Returns undefined if one member leads, and all have applied the same entries. */
  #findLag(regionId: number, nodeIds: readonly number[]): Text | undefined {
    const isMetadata = regionId === META_REGION_ID
    const textParameters = {
      region: regionId,
      name: isMetadata ? text('violations.metadata') : text('violations.region', { region: regionId }),
    }
    const group = this.#monitor.groups.get(regionId)?.group
    const missing = nodeIds.find((id) => group?.has(id) !== true || !group.node(id).isRunning)
    if (missing !== undefined)
      return text('violations.notRunning', { ...textParameters, node: text.node(nodeOfMember(missing)) })
    if (this.#monitor.leaderOf(regionId) === undefined) return text('violations.noLeader', textParameters)
    const members = nodeIds.flatMap((id) => group?.node(id) ?? [])
    const last = maxOf(
      members.map(({ applied }) => applied),
      0,
    )
    const late = members.find(({ applied }) => applied < last)
    if (late === undefined) return undefined
    return text('violations.lagging', {
      ...textParameters,
      node: text.node(nodeOfMember(late.id)),
      index: late.applied,
      last,
    })
  }

  /** Checks that each table's regions cover the ranges of its partitions, without a gap or an overlap. */
  #checkCoverage(regionEntries: readonly RegionEntry[]): void {
    const sortedRegions = regionEntries.toSorted((left, right) => compareBytes(left.range.start, right.range.start))
    for (const [index, { id, range }] of sortedRegions.entries()) {
      const nextRegion = sortedRegions[index + 1]
      if (nextRegion === undefined || compareBytes(range.end, nextRegion.range.start) <= 0) continue
      this.#monitor.report(
        'no-overlap',
        text('violations.overlap', {
          region: String(id),
          other: String(nextRegion.id),
          key: bytesToHex(nextRegion.range.start),
        }),
      )
    }
    for (const { id, definition } of this.#monitor.metadata?.state.list(tables) ?? []) {
      for (const { range } of definition.tablePartition?.partitions ?? []) {
        if (range === undefined) continue
        let covered = range.startKey
        for (const region of sortedRegions)
          if (region.tableId === id && compareBytes(region.range.start, covered) === 0) covered = region.range.end
        if (compareBytes(covered, range.endKey) < 0)
          this.#monitor.report('no-gap', text('violations.gap', { table: String(id), key: bytesToHex(covered) }))
      }
    }
  }

  /**
   * Checks that a region's epoch never decreases.
   * @param isJoining whether the replica waits for a snapshot, whose membership may be older than the coordinators'
   */
  #checkEpoch(place: string, region: Pick<RegionEntry, 'id' | 'epoch'>, isJoining = false): void {
    const epoch = isJoining ? { ...region.epoch, confVersion: 0 } : region.epoch
    const key = epochKey(place, region.id)
    const before = this.#lastEpochs.get(key)
    if (before !== undefined && (epoch.confVersion < before.confVersion || epoch.version < before.version)) {
      const epochs = { before: formatEpoch(before), epoch: formatEpoch(epoch) }
      const message = text('violations.epochFell', { region: String(region.id), ...epochs, place })
      this.#monitor.report('epoch-grows', message, 0, region.id)
    }
    this.#lastEpochs.set(key, epoch)
  }

  /** Checks that replicas in the same epoch agree. Skips regions that wait for a snapshot or were merged. */
  #checkDefinition(nodeId: number, replica: Replica): void {
    const { id, range, epoch, frozen } = replica
    if (isPlaceholderRange(range) || replica.isJoining) return
    const content = `${describeRegion(replica)}${frozen === undefined ? '' : ', frozen'}`
    const key = `${id} ${formatEpoch(epoch)}`
    const known = getOrInsert(this.#definitionByEpoch, key, () => content)
    if (known === content) return
    const message = text('violations.sameEpoch', { region: id, known, node: text.node(nodeId), content })
    this.#monitor.report('same-epoch', message, nodeId, id)
  }
}

function describeJob({ id, name, nextStep, steps }: Job): string {
  const reason =
    steps
      .flat()
      .flatMap(({ errors }) => errors)
      .at(-1)?.message ?? 'it waits'
  return `${id} ${name}, step ${nextStep} of ${steps.length} (${reason})`
}

const epochKey = (holder: string, regionId: number): string => `${holder} region ${regionId}`

function describeRegion({ epoch, range, peers }: Pick<RegionEntry, 'epoch' | 'range' | 'peers'>): string {
  const stores = peers.map((peer) => String(memberIdOfPeer(peer))).sort()
  return `${formatEpoch(epoch)} from ${bytesToHex(range.start)} to ${bytesToHex(range.end)} on ${stores.join(', ')}`
}
