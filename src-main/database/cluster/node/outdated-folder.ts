// A node whose folder was restored from an older copy has forgotten votes and acknowledged entries. Together with a member that
// is merely behind, it could elect a leader that lacks committed writes. So its members stay closed until it has asked the
// other voters, for each Raft group:
//
// 1. If those that have forgotten nothing are a majority, the member REJOINS as after a lost disk.
// 2. If all of them answer, and none has committed an entry that this member lacks, it CONTINUES with its old data.
// 3. Otherwise it waits, and reports why.
//
// The node copies its files to `outdated-1` before it opens them. `outdated.json` lists the groups that still wait.

import * as z from 'zod/mini'
import { groupBy } from '#base/collections'
import { markCovered } from '#base/coverage-points'
import type { Disk } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import type { NodeFault } from '#database/model/node-fault'
import { quorumSize } from '#database/raft/core/model/membership'
import type { OutdatedMembers, OutdatedVerdict } from '#database/raft/node/node-recovery'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import { messageOf, plainOf } from '#database/rpc/messages/plain'
import { english, text } from '#locales/database/text'
import { ContactService } from '#proto/sandbox/contact_pb'
import { integer, nonEmptyString, parseJson } from '../validation'
import { joinDiskPath } from '../workspace/disk-path'
import type { DivergedReplicas } from './diverged-replicas'
import { describeGroups } from './known-faults'
import type { NodeConfig } from './node-config'
import type { NodeNetwork } from './node-network'
import { copyDataAside } from './set-data-aside'

/** The name of the file that keeps the members of a restored node from voting. */
export const OUTDATED_FILE_NAME = 'outdated.json'
const CALL_TIMEOUT_MS = 2_000

const regionIdsSchema = z.optional(z.array(integer(0)))
const recordSchema = z.object({
  copy: z.optional(nonEmptyString),
  waiting: regionIdsSchema,
  continued: regionIdsSchema,
})

interface OutdatedRecord {
  /** The name of the folder with the copy of the old files, once that is complete. */
  readonly copy?: string | undefined
  /** The regions whose members wait. Until the node has listed them, all do. */
  readonly waiting?: readonly number[] | undefined
  /** The regions that have continued with their old data. */
  readonly continued: readonly number[]
}

/** The reason why a member waits, and the ids of the nodes concerned. */
interface Obstacle {
  readonly kind: 'asking' | 'rejoining' | 'silent' | 'minority'
  readonly nodes: readonly number[]
}

/** Records durably that a closed node's folder is older than its last run. @throws SandboxError DISK_* */
export const markOutdated = (disk: Disk, directory: string): Promise<void> =>
  writeRecord(disk, directory, { continued: [] })

const writeRecord = (disk: Disk, directory: string, record: OutdatedRecord): Promise<void> =>
  disk.replaceFile(joinDiskPath(directory, OUTDATED_FILE_NAME), new TextEncoder().encode(`${JSON.stringify(record)}\n`))

/**
 * Reads the record of a restored folder, and copies the old files if that is not done yet. Call it before the engine opens.
 * @returns undefined if the folder was not restored, or nothing remains of that
 * @throws SandboxError WORKSPACE_DAMAGED, DISK_*
 */
export async function prepareOutdatedFolder(disk: Disk, directory: string): Promise<OutdatedRecord | undefined> {
  const path = joinDiskPath(directory, OUTDATED_FILE_NAME)
  const bytes = await disk.readFile(path).catch(ignoreNotFound)
  if (bytes === undefined) return undefined
  const { copy: earlierCopy, waiting, continued = [] } = parseJson(recordSchema, bytes, path, 'WORKSPACE_DAMAGED')
  const copy = earlierCopy ?? (await copyDataAside(disk, directory))
  const record = { copy, waiting, continued }
  if (earlierCopy === undefined) await writeRecord(disk, directory, record)
  if (record.waiting?.length !== 0 || (await disk.status(joinDiskPath(directory, copy))) !== undefined) return record
  await disk.remove(path)
  return undefined
}

/** Returns the last entry of a group that a node has, and the last one that it knows to be committed. The member may be closed. */
export async function storedPositionOf(raftManager: RaftNodeManager, regionId: number) {
  const replica = (await raftManager.storedReplicas()).find((each) => each.regionId === regionId)
  if (replica === undefined) return { lastIndex: 0, lastTerm: 0, commitIndex: 0, commitTerm: 0 }
  const { positions, hardState } = replica
  const { lastIndex } = positions
  const commitIndex = Math.max(hardState.commit, positions.mark.index)
  return { lastIndex, lastTerm: positions.term(lastIndex), commitIndex, commitTerm: positions.term(commitIndex) }
}

/** The parts of a node that the recovery from a restored folder needs. */
export interface OutdatedFolderParts {
  readonly disk: Disk
  readonly config: NodeConfig
  readonly network: NodeNetwork
  readonly raftManager: RaftNodeManager
  readonly diverged: DivergedReplicas
  readonly onWarning: (error: SandboxError) => void
}

/** Decides what becomes of the members in a restored folder, and reports their state. */
export class OutdatedFolder implements OutdatedMembers {
  readonly #parts: OutdatedFolderParts
  readonly #writeQueue = new SerialQueue()
  readonly #obstacles = new Map<number, Obstacle>()
  #record: OutdatedRecord
  #hasWarned = false

  constructor(parts: OutdatedFolderParts, record: OutdatedRecord) {
    this.#parts = parts
    this.#record = record
  }

  get waiting(): readonly number[] | undefined {
    return this.#record.waiting
  }

  waits(regionId: number): boolean {
    return this.waiting?.includes(regionId) ?? true
  }

  begin(waiting: readonly number[], continued: readonly number[] = []): Promise<void> {
    return this.#update(() => ({ waiting, continued }))
  }

  async decide(regionId: number, voters: readonly number[]): Promise<OutdatedVerdict | undefined> {
    const { config, raftManager, diverged, onWarning } = this.#parts
    // Such a replica does not vote anyway, and must keep its data.
    if (diverged.has(regionId)) return 'continue'
    const others = voters.filter((nodeId) => nodeId !== config.nodeId)
    const own = await storedPositionOf(raftManager, regionId)
    const states = (await Promise.all(others.map((nodeId) => this.#ask(nodeId, regionId)))).flat()
    if (states.filter(({ hasForgotten }) => !hasForgotten).length >= quorumSize(voters.length)) {
      markCovered('a member from a restored folder rejoins its group')
      this.#obstacles.set(regionId, { kind: 'rejoining', nodes: [] })
      return 'rejoin'
    }
    const silent = others.filter((nodeId) => !states.some((state) => state.nodeId === nodeId))
    if (silent.length > 0) {
      this.#obstacles.set(regionId, { kind: 'silent', nodes: silent })
      return undefined
    }
    const newer = states.filter(
      ({ commitIndex, commitTerm }) => commitIndex > own.lastIndex || commitTerm > own.lastTerm,
    )
    if (newer.length === 0) return 'continue'
    const obstacle = { kind: 'minority', nodes: newer.map(({ nodeId }) => nodeId) } as const
    // At the first attempt, other restored nodes may just not have decided yet.
    if (this.#obstacles.get(regionId)?.kind === 'minority' && !this.#hasWarned) {
      this.#hasWarned = true
      onWarning(
        new SandboxError('NODE_FOLDER_OUTDATED', describeObstacle(obstacle, [regionId]), {
          advice: text('conditions.node-outdated.advice'),
          details: { regionId },
        }),
      )
    }
    this.#obstacles.set(regionId, obstacle)
    return undefined
  }

  release(regionId: number, verdict: OutdatedVerdict): Promise<void> {
    return this.#update(({ waiting = [], continued }) => ({
      waiting: waiting.filter((id) => id !== regionId),
      continued: verdict === 'continue' ? [...continued, regionId] : continued,
    }))
  }

  /** Returns `node-outdated` while members wait, and then `node-was-outdated` until the user deletes the old files. It never rejects. */
  async fault(): Promise<NodeFault | undefined> {
    const { disk, config } = this.#parts
    const { copy = '', waiting = [], continued } = this.#record
    const directory = joinDiskPath(config.directory, copy)
    // If the disk does not answer, the folder counts as still there.
    if (waiting.length === 0 && (await disk.status(directory).catch(() => directory)) === undefined) return undefined
    const obstacleOf = (regionId = 0): Obstacle => this.#obstacles.get(regionId) ?? { kind: 'asking', nodes: [] }
    const sameObstacles = groupBy(waiting, (regionId) => JSON.stringify(obstacleOf(regionId)))
    const sentences = Array.from(sameObstacles.values(), (regionIds) =>
      describeObstacle(obstacleOf(regionIds[0]), regionIds),
    )
    if (continued.length > 0) sentences.push(text('dataErrors.outdated.kept', { groups: describeGroups(continued) }))
    sentences.push(text('dataErrors.oldFiles', { directory }))
    return { kind: waiting.length > 0 ? 'node-outdated' : 'node-was-outdated', reason: english(sentences) }
  }

  /** Returns the state of another node's member, or no element if that node does not answer. */
  async #ask(nodeId: number, regionId: number) {
    const { addresses, channels } = this.#parts.network
    const address = addresses.raftAddressOf(nodeId)
    if (address === undefined) return []
    const method = ContactService.method.getMemberState
    return channels
      .to(address)
      .unary(method, messageOf(method.input, { regionId }), { timeoutMs: CALL_TIMEOUT_MS })
      .then(
        (state) => (state.nodeId === nodeId ? [plainOf(state)] : []),
        // The node's fault names those that do not answer.
        () => [],
      )
  }

  #update(change: (record: OutdatedRecord) => OutdatedRecord): Promise<void> {
    return this.#writeQueue.run(async () => {
      const record = { ...this.#record, ...change(this.#record) }
      await writeRecord(this.#parts.disk, this.#parts.config.directory, record)
      this.#record = record
    })
  }
}

const describeObstacle = ({ kind, nodes }: Obstacle, regionIds: readonly number[]) =>
  text(`dataErrors.outdated.${kind}`, { groups: describeGroups(regionIds), nodes: text.node(nodes) })
