import { setMaxListeners } from 'node:events'
import { backOffMs } from '#base/back-off'
import { markCovered } from '#base/coverage-points'
import { SandboxError } from '#base/errors/sandbox-error'
import { Semaphore } from '#base/queues'
import { formatHostPort } from '#base/strings/host-port'
import { commandsOf } from '#database/model/job'
import { isPlaceholderRange, rangesOverlap } from '#database/model/key-range'
import { nodeOfMember } from '#database/model/member-id'
import { membersOf, type Peer } from '#database/model/peer'
import { ALL_TENANTS, peerOn, usesRaft, type Region, type RegionEntry } from '#database/model/region'
import type { RegionCommand } from '#database/model/region-command'
import { foundingMembers } from '#database/model/replica'
import {
  canElectWithoutOneVoter,
  electWithoutLostVoter,
  type SurvivingVoters,
  type VoterStatus,
} from '#database/raft/node/elect-without-lost-voter'
import { GROUP_START, type OutdatedMembers } from '#database/raft/node/node-recovery'
import { dingoError, errnoOf } from '#database/rpc/errors/dingo-error'
import { jobOf } from '#database/rpc/messages/job'
import { regionEntryOf } from '#database/rpc/messages/region'
import { fetchRaftPosition } from '#database/rpc/raft-position'
import type { RpcChannels } from '#database/rpc/rpc-channel'
import { text } from '#locales/database/text'
import { CoordinatorService } from '#proto/dingodb/coordinator_pb'
import { Errno } from '#proto/dingodb/error_pb'
import type { RegionController } from '../controller/region-controller'
import { decodeRecord, lostRegionsKey } from '../meta/meta-storage'
import { validLocation } from '../meta/store-meta-manager'
import type { StoreContext } from '../store-node-options'
import { isAssignedTo, isNewAndEmpty } from './restore-check'

/** The pause before the first retry. It doubles with each failure. */
const FIRST_RETRY_MS = 1_000
const MAX_RETRY_MS = 30_000
/** The pauses between two rounds of asking about the replicas of a restored folder. */
const FIRST_SETTLE_MS = 250
const MAX_SETTLE_MS = 4_000
const MAX_CONCURRENT_RESTORES = 16
const CALL_TIMEOUT_MS = 3_000
/** The marker that replaces the record of the lost replicas until the coordinators have listed them again. */
const SEARCH_AGAIN = new Uint8Array()

interface OpenCommand {
  readonly command: RegionCommand
  /** The next step of the command's job. */
  readonly nextStep: number
}

/** The incarnation of each lost replica, by region id. */
type LostRegions = ReadonlyMap<number, number>

/**
 * Recovers replicas whose data this store has lost. An empty replica must not simply rejoin its group, because it has
 * forgotten its votes and acknowledged entries (src-main/database/raft/node/node-recovery.ts). First, a majority of the others must
 * elect a leader without it; that leader then sends all data. With fewer than three replicas, the data is lost, which
 * is reported.
 *
 * This includes regions that the coordinators are still creating: the store may have created them before the loss.
 *
 * In a restored folder, all replicas count as lost. The old ones stay closed until they are discarded, or may continue.
 */
export class LostReplicas {
  readonly #context: StoreContext
  readonly #storeChannels: RpcChannels
  readonly #controller: RegionController
  readonly #onFailed: (regionId: number, error: SandboxError) => void
  readonly #stopController = new AbortController()
  /** The regions that have already been reported as unrecoverable. */
  readonly #unrecoverableIds = new Set<number>()
  /** The terms of regions that have not started yet. They remain valid while the replica does not take part. */
  readonly #lostBeforeTerms = new Map<number, number>()
  readonly #semaphore = new Semaphore(MAX_CONCURRENT_RESTORES)
  /** The lost replicas as recorded on disk. Undefined if the coordinators must be asked, as on a new disk. */
  #recordedLosses: LostRegions | undefined
  #lostRegions: Promise<LostRegions> = Promise.resolve(new Map<number, number>())
  #knownLosses: LostRegions | undefined
  #settleTask: Promise<void> | undefined
  #restoreTask: Promise<void> | undefined
  #isRestoring = false
  #needsAnotherRound = false

  constructor(
    context: StoreContext,
    stores: RpcChannels,
    controller: RegionController,
    onFailed: (regionId: number, error: SandboxError) => void,
  ) {
    this.#onFailed = onFailed
    this.#context = context
    this.#storeChannels = stores
    this.#controller = controller
    // Each call in flight listens to this signal, so Node would warn of a leak.
    setMaxListeners(0, this.#stopController.signal)
  }

  /**
   * Reads which replicas were recorded as lost. Call it before the other methods, and before any replica starts.
   *
   * @throws SandboxError STORE_RECORD_DAMAGED, ENGINE_*
   */
  async load(): Promise<void> {
    const { meta, lostWrites, outdated } = this.#context
    const { storage } = meta
    const isNewlyOutdated = outdated !== undefined && outdated.waiting === undefined
    if (isNewlyOutdated) await this.#recordPendingCreations()
    if (lostWrites !== undefined || isNewlyOutdated) {
      await storage.write([{ key: lostRegionsKey, value: SEARCH_AGAIN }])
      await storage.makeDurable()
    }
    if (isNewlyOutdated) {
      const idsOf = (engine: Region['storeEngine']) =>
        meta.regions.all().flatMap(({ id, storeEngine }) => (storeEngine === engine ? id : []))
      await outdated.begin(idsOf('STORE_ENG_RAFT_STORE'), idsOf('STORE_ENG_MONO_STORE'))
    }
    const value = await storage.read(lostRegionsKey)
    if (value === undefined || value.length === SEARCH_AGAIN.length) return
    this.#recordedLosses = new Map(decodeRecord({ key: lostRegionsKey, value }, decodeLost))
  }

  /**
   * Gives a record to each replica whose creation is unfinished. Only its command was synced, so its log can already have
   * votes and rows, and it must wait like the others.
   */
  async #recordPendingCreations(): Promise<void> {
    for (const command of this.#controller.pending) {
      if (command.type !== 'CMD_CREATE') continue
      const { region, jobId, isJoining } = command
      await this.#context.meta.regions
        .add(region, { lastChangeJobId: jobId, incarnation: this.#incarnationOf(region), isJoining })
        .catch((thrown: unknown) => {
          // The record exists, or the command will fail for the same reason, and report that.
          if (errnoOf(thrown) === undefined) throw thrown
        })
    }
  }

  /** Starts the recovery in the background. Resolves when the lost replicas are known, or the store stops. */
  async start(): Promise<void> {
    this.#lostRegions =
      this.#recordedLosses === undefined ? this.#discoverLost() : Promise.resolve(this.#recordedLosses)
    this.#restoreTask = this.#restoreWithRetries()
    const { outdated } = this.#context
    this.#settleTask = outdated && this.#settleWithRetries(outdated)
    this.#knownLosses = await this.#lostRegions
  }

  /** Whether a replica waits, or is lost and not restored yet. It is undefined until the losses are known, and after {@link stop}. */
  hasForgotten(regionId: number): boolean | undefined {
    if (this.#knownLosses === undefined || this.#stopController.signal.aborted) return undefined
    return this.#waits(regionId) || (this.#knownLosses.has(regionId) && this.#context.meta.regions.isUnknown(regionId))
  }

  #waits(regionId: number): boolean {
    return this.#context.outdated?.waits(regionId) === true
  }

  /** Returns whether a replica was lost, once that is known. A later incarnation is a new member, and has lost nothing. */
  async has(regionId: number, incarnation: number): Promise<boolean> {
    const isLost = ((await this.#lostRegions).get(regionId) ?? -1) >= incarnation
    // Restore again, because the coordinators may not have listed this region the last time.
    if (isLost && !this.#isRestoring) this.#restoreTask = this.#restoreWithRetries()
    return isLost || this.#waits(regionId)
  }

  stop(): void {
    this.#stopController.abort()
  }

  /** Resolves when the background recovery has ended. */
  async idle(): Promise<void> {
    await this.#settleTask
    await this.#restoreTask
  }

  /** Asks the coordinators which replicas this store should have, and records them as lost. Later regions are new. */
  async #discoverLost(): Promise<LostRegions> {
    // The back-off stays short, because the store registers with the coordinators only after this.
    const losses = await this.#retry(FIRST_RETRY_MS, async () => {
      // Read the jobs first: one that ends meanwhile then shows in the list of regions.
      const commands = await this.#fetchOpenCommands()
      const regions = await this.#listRegions()
      const lostReplicas = [
        ...this.#movingReplicas(commands),
        ...this.#splitReplicas(commands, regions),
        ...this.#missingOf(regions).map((region) => [region.id, this.#incarnationOf(region)] as const),
      ]
      await this.#saveLostRegions(lostReplicas)
      // Sync before the store creates regions: after a crash, new regions must not be mistaken for lost ones.
      await this.#context.meta.storage.makeDurable()
      return lostReplicas
    })
    return new Map(losses)
  }

  /** Asks about the old replicas of a restored folder until none waits. It never rejects. */
  async #settleWithRetries(outdated: OutdatedMembers): Promise<void> {
    const { signal } = this.#stopController
    await this.#lostRegions
    await this.#retry(FIRST_RETRY_MS, async () => {
      for (let round = 0; outdated.waiting?.length !== 0; round += 1) {
        if (round > 0) await this.#context.env.clock.sleep(backOffMs(round, FIRST_SETTLE_MS, MAX_SETTLE_MS), signal)
        const listed = new Map((await this.#listRegions()).map((region) => [region.id, region]))
        await this.#runAll(outdated.waiting ?? [], (regionId) => this.#settle(outdated, regionId, listed.get(regionId)))
      }
    })
  }

  /** Discards an old replica or starts it, if the other voters allow a verdict. */
  async #settle(outdated: OutdatedMembers, regionId: number, listed: Region | undefined): Promise<void> {
    const { meta, storage, report } = this.#context
    const old = meta.find(regionId)
    const voters = old && membersOf(listed ?? old).voters.map(nodeOfMember)
    const verdict = voters === undefined ? 'rejoin' : await outdated.decide(regionId, voters)
    if (verdict === undefined) return
    await this.#controller.runBetweenCommands(regionId, async () => {
      if (verdict === 'rejoin') {
        await meta.regions.discard(regionId, async (replica) => {
          await storage.engineOf(replica).removeRegion(regionId)
          if (!isPlaceholderRange(replica.range)) await storage.engineOf(replica).deleteData(replica)
        })
        await meta.storage.makeDurable()
      }
      await outdated.release(regionId, verdict)
      const replica = meta.find(regionId)
      if (replica === undefined || !['NEW', 'NORMAL', 'MERGING'].includes(replica.state)) return
      await storage
        .engineOf(replica)
        .addRegion(replica, foundingMembers(replica))
        .catch((thrown: unknown) => this.#onFailed(regionId, SandboxError.from(thrown)))
      await meta.regions.finishCreation(regionId)
      report(regionId)
    })
    this.#restoreAgain()
  }

  /** Works on several regions at a time, and throws the first error when all have ended. */
  async #runAll<Item>(items: readonly Item[], work: (item: Item) => Promise<void>): Promise<void> {
    const outcomes = await Promise.allSettled(items.map((item) => this.#semaphore.run(() => work(item))))
    const rejection = outcomes.find((outcome) => outcome.status === 'rejected')
    if (rejection !== undefined) throw rejection.reason
  }

  #restoreAgain(): void {
    this.#needsAnotherRound = true
    if (!this.#isRestoring) this.#restoreTask = this.#restoreWithRetries()
  }

  async #restoreWithRetries(): Promise<void> {
    this.#isRestoring = true
    const lostRegions = await this.#lostRegions
    do {
      this.#needsAnotherRound = false
      if (lostRegions.size > 0) await this.#retry(MAX_RETRY_MS, () => this.#restoreAll(lostRegions))
    } while (this.#needsAnotherRound)
    this.#isRestoring = false
  }

  async #restoreAll(lostRegions: LostRegions): Promise<void> {
    const isLost = (region: Region) => (lostRegions.get(region.id) ?? -1) >= this.#incarnationOf(region)
    const commands = await this.#fetchOpenCommands()
    const regions = await this.#listRegions()
    const isBlocked = ({ id, range }: Region) =>
      this.#waits(id) || this.#context.meta.regions.regionsIn(range, id).some((other) => this.#waits(other.id))
    const missingRegions = this.#missingOf(regions).filter((region) => isLost(region) && !isBlocked(region))
    const regionsAwaitingMerge = missingRegions.filter((region) => isMergeTarget(region, commands, regions))
    if (regionsAwaitingMerge.length > 0) markCovered('a lost replica waits for a merge')
    const unsplit = missingRegions.filter((region) => this.#awaitsSplit(region, regions))
    const ready = missingRegions.filter((region) => !regionsAwaitingMerge.includes(region) && !unsplit.includes(region))
    await this.#runAll(ready, (region) => this.#restoreReplica(region))
    if (regionsAwaitingMerge[0] !== undefined) throw pendingMergeError(regionsAwaitingMerge[0].id)
    if (unsplit[0] !== undefined) throw pendingSplitError(unsplit[0].id)
    // Replicas that were not restored must still count as lost after a restart.
    await this.#saveLostRegions(
      [...lostRegions].filter(([regionId]) => this.#context.meta.find(regionId) === undefined || this.#waits(regionId)),
    )
  }

  /** Whether a replica here has lost the split that created the region, and will apply it again. */
  #awaitsSplit({ range, epoch }: Region, listedRegions: readonly RegionEntry[]): boolean {
    const { meta, storeId, lostWrites } = this.#context
    if (lostWrites === undefined) return false
    return meta
      .list()
      .filter((localReplica) => localReplica.epoch.version < epoch.version && rangesOverlap(localReplica.range, range))
      .some((here) => listedRegions.some((entry) => entry.id === here.id && isAssignedTo(entry, storeId)))
  }

  #saveLostRegions(regions: ReadonlyArray<readonly [regionId: number, incarnation: number]>): Promise<void> {
    const value = new TextEncoder().encode(JSON.stringify(regions))
    return this.#context.meta.storage.write([{ key: lostRegionsKey, value }])
  }

  /** Repeats work until it succeeds. Resolves to undefined if the store closes first, and never rejects. */
  async #retry<Result>(maxPauseMs: number, work: () => Promise<Result>): Promise<Result | undefined> {
    const { env, onWarning } = this.#context
    const { signal } = this.#stopController
    for (let attempt = 1; !signal.aborted; attempt += 1) {
      try {
        return await work()
      } catch (thrown) {
        // Warn only once per series of failures.
        if (attempt === 1 && !signal.aborted) onWarning(SandboxError.from(thrown))
      }
      await env.clock.sleep(backOffMs(attempt, FIRST_RETRY_MS, maxPauseMs), signal).catch(() => {
        // Closed; the loop ends by itself.
      })
    }
    return undefined
  }

  async #listRegions(): Promise<readonly RegionEntry[]> {
    const options = { timeoutMs: CALL_TIMEOUT_MS, signal: this.#stopController.signal }
    const { regionmap } = await this.#context.coordinators.call(
      CoordinatorService.method.getRegionMap,
      { tenantId: BigInt(ALL_TENANTS) },
      options,
    )
    return (regionmap?.regions ?? []).map(regionEntryOf)
  }

  /** Returns the regions that are assigned to this store, but still lack a replica here. */
  #missingOf(listedRegions: readonly RegionEntry[]): readonly RegionEntry[] {
    const { storeId, meta } = this.#context
    const { regions } = meta
    return listedRegions.filter((entry) => {
      const replica = regions.find(entry.id)
      const isHere =
        replica !== undefined &&
        !this.#waits(entry.id) &&
        !(replica.state === 'NEW' && replica.lostBeforeTerm !== undefined)
      // This includes merging regions, or the replica would be forgotten, or created as if it had never voted.
      return (
        isAssignedTo(entry, storeId) &&
        !isHere &&
        !regions.isDeleted(entry.id, this.#incarnationOf(entry)) &&
        !this.#unrecoverableIds.has(entry.id)
      )
    })
  }

  /** Returns the open commands of all stores, each with the next step of its job. */
  async #fetchOpenCommands(): Promise<readonly OpenCommand[]> {
    const options = { timeoutMs: CALL_TIMEOUT_MS, signal: this.#stopController.signal }
    const { jobList } = await this.#context.coordinators.call(CoordinatorService.method.getJobList, {}, options)
    return jobList.map(jobOf).flatMap((job) => commandsOf(job).map((command) => ({ command, nextStep: job.nextStep })))
  }

  /**
   * Returns this store's replicas that open jobs add to their groups or remove from them. Such a replica may have voted
   * before the coordinators listed it.
   */
  #movingReplicas(commands: readonly OpenCommand[]): ReadonlyArray<readonly [regionId: number, incarnation: number]> {
    const { storeId } = this.#context
    return commands.flatMap(({ command, nextStep }) => {
      if (command.storeId !== storeId) return []
      if (command.type === 'CMD_DELETE') return [[command.regionId, command.incarnation ?? 0] as const]
      // A group learns of a new replica only after the first two steps of the job.
      if (command.type !== 'CMD_CREATE' || nextStep < 2) return []
      return [[command.regionId, this.#incarnationOf(command.region)] as const]
    })
  }

  /**
   * Returns this store's replicas of new regions whose split the coordinators do not know to be complete. They have the
   * members of the old region.
   */
  #splitReplicas(
    commands: readonly OpenCommand[],
    regions: readonly RegionEntry[],
  ): ReadonlyArray<readonly [regionId: number, incarnation: number]> {
    const { storeId } = this.#context
    return commands.flatMap(({ command }) => {
      if (command.type !== 'CMD_SPLIT') return []
      const parent = regions.find(({ id }) => id === command.regionId)
      const ownPeer = parent && peerOn(parent, storeId)
      if (ownPeer === undefined) return []
      if (!regions.some(({ id }) => id === command.childId))
        markCovered('a store may have lost a replica of an unreported split')
      return [[command.childId, ownPeer.incarnation] as const]
    })
  }

  #incarnationOf(region: Region): number {
    return peerOn(region, this.#context.storeId)?.incarnation ?? 0
  }

  async #restoreReplica(region: RegionEntry): Promise<void> {
    const regionId = region.id
    if (this.#context.lostWrites !== undefined && (await this.#hasWholeLog(region))) {
      await this.#controller.runBetweenCommands(regionId, () => this.#startReplica(region, 0, 'keep-log'))
      return
    }
    const knownTerm = this.#context.meta.find(regionId)?.lostBeforeTerm ?? this.#lostBeforeTerms.get(regionId)
    const lostBeforeTerm = knownTerm ?? (await this.#determineLostBeforeTerm(region))
    if (lostBeforeTerm === undefined) return
    this.#lostBeforeTerms.set(regionId, lostBeforeTerm)
    await this.#controller.runBetweenCommands(regionId, () => this.#startReplica(region, lostBeforeTerm))
  }

  /**
   * Whether the Raft log still has all votes and entries of a region that never changed. The replica can then recover
   * without its peers.
   */
  async #hasWholeLog({ id, epoch }: Region): Promise<boolean> {
    const loggedReplica = (await this.#context.lostWrites?.loggedReplicas())?.find(({ regionId }) => regionId === id)
    if (loggedReplica === undefined || epoch.version !== 1 || epoch.confVersion !== 1) return false
    const { positions, hardState } = loggedReplica
    // With a later term, it may be a replica that was being restored, and must not vote yet.
    return positions.mark.index === GROUP_START.index && positions.term(positions.lastIndex) === hardState.term
  }

  /**
   * Determines a replica's `lostBeforeTerm`, usually by having the other voters elect a leader without it. If the
   * region cannot be recovered, reports that and returns undefined.
   */
  async #determineLostBeforeTerm(region: RegionEntry): Promise<number | undefined> {
    const { storeId, env, coordinators, onWarning } = this.#context
    const { signal } = this.#stopController
    // An in-memory region had no rows on the disk. It starts empty, as after any restart.
    if (region.storeEngine === 'STORE_ENG_MEMORY') return 0
    const regionId = region.id
    const voters = region.peers.filter(({ role }) => role === 'voter')
    const otherVoters = voters.filter((peer) => peer.storeId !== storeId)
    const isNew = isNewAndEmpty(region)
    if (isNew && (await this.#isGroupUnused(regionId, otherVoters))) {
      markCovered('a new group begins again after a store has lost its disk')
      // Without Raft, it may have had rows before its first report.
      if (!usesRaft(region)) this.#context.onReplicaLost?.(region)
      return 0
    }
    const isReplicated = region.storeEngine === 'STORE_ENG_RAFT_STORE'
    if (!isNew && !(isReplicated && canElectWithoutOneVoter(voters.length))) {
      this.#unrecoverableIds.add(regionId)
      onWarning(unrecoverableError(regionId))
      this.#context.onReplicaLost?.(region)
      return undefined
    }
    const group: SurvivingVoters = {
      name: text('dataErrors.region', { region: regionId }),
      voterCount: voters.length,
      statuses: async () => (await this.#fetchStatuses(regionId, otherVoters)).filter(({ lastIndex }) => lastIndex > 0),
      transferLeadership: async (to) => {
        const request = { regionId: BigInt(regionId), leaderStoreId: BigInt(to) }
        await coordinators.call(CoordinatorService.method.transferLeaderRegion, request, { signal })
      },
    }
    return electWithoutLostVoter(group, env.clock, signal)
  }

  /**
   * Whether all other replicas are empty and have never voted. None of them then relies on anything that this replica
   * has forgotten, so they can bootstrap the group together. Without this case, a new group whose majority lost their
   * disks would never start.
   */
  async #isGroupUnused(regionId: number, otherVoters: readonly Peer[]): Promise<boolean> {
    const statuses = await this.#fetchStatuses(regionId, otherVoters)
    const areUnused = statuses.every(
      ({ term, lastIndex }) => term <= GROUP_START.term && lastIndex <= GROUP_START.index,
    )
    return areUnused && statuses.length === otherVoters.length
  }

  /** Returns the Raft status of all peers that answer. Those without a replica have no entries. */
  async #fetchStatuses(regionId: number, peers: readonly Peer[]): Promise<readonly VoterStatus[]> {
    const options = { timeoutMs: CALL_TIMEOUT_MS, signal: this.#stopController.signal }
    const statuses = await Promise.all(
      peers.map(async ({ storeId, serverLocation }) => {
        if (validLocation(serverLocation) === undefined) return undefined
        const channel = this.#storeChannels.to(formatHostPort(serverLocation))
        const position = await fetchRaftPosition(channel, regionId, options)
        return position && { id: storeId, ...position }
      }),
    )
    return statuses.filter((status) => status !== undefined)
  }

  async #startReplica(region: Region, lostBeforeTerm: number, logMode?: 'keep-log'): Promise<void> {
    const regionId = region.id
    const { meta, storage, report } = this.#context
    const { regions } = meta
    const before = regions.find(regionId)
    // A command may have created it in the meantime.
    if (before !== undefined && before.lostBeforeTerm === undefined) return
    const engine = storage.engineOf(region)
    markCovered('a store restores a replica that was on its lost disk')
    // A log without its data is useless.
    if (before === undefined && logMode === undefined) await engine.removeRegion(regionId)
    const replica = before ?? (await regions.add(region, { lostBeforeTerm, incarnation: this.#incarnationOf(region) }))
    // Sync before the replica acknowledges anything: after a power loss, its data loss would not be detected again.
    await meta.storage.makeDurable()
    if (engine.status(regionId) === undefined) await engine.addRegion(replica, foundingMembers(replica))
    await regions.finishCreation(regionId)
    report(regionId)
  }
}

/**
 * Whether a neighbour is still to be merged into the region. A replica that is restored now could get the merge as a log
 * entry, but lacks the neighbour's keys. Later, a snapshot has them, and the replica refuses older ones by their epoch.
 */
const isMergeTarget = ({ id }: Region, commands: readonly OpenCommand[], regions: readonly RegionEntry[]): boolean =>
  commands.some(
    ({ command }) =>
      command.type === 'CMD_MERGE' &&
      command.targetId === id &&
      regions.some((region) => region.id === command.sourceId),
  )

function pendingMergeError(regionId: number): SandboxError {
  return dingoError(Errno.ERETRY_LATER, text('storeRequests.restoredAfterMerge', { regionId }), {
    details: { regionId },
  })
}

function pendingSplitError(regionId: number): SandboxError {
  return dingoError(Errno.ERETRY_LATER, text('storeRequests.restoredAfterSplit', { regionId }), {
    details: { regionId },
  })
}

const decodeLost = (bytes: Uint8Array) =>
  JSON.parse(new TextDecoder().decode(bytes)) as ReadonlyArray<readonly [regionId: number, incarnation: number]>

const unrecoverableError = (regionId: number): SandboxError =>
  new SandboxError('REPLICA_LOST', text('dataErrors.replicaLost', { region: regionId }), {
    advice: text('advice.restoreStore'),
    details: { regionId },
  })
