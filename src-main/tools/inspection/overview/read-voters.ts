import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient, NodeInspection, OperationOptions } from '#database/client/cluster-client'
import { formatLocation } from '#database/client/regions/region-route'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { enumName } from '#database/rpc/messages/enums'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { Errno } from '#proto/dingodb/error_pb'
import { ignoreCallFailure } from '../coverage'
import type { ClusterFacts } from '../regions/region-facts'
import { voterStateOf, type RescueCommands, type Voter, type VoterState } from './common/voters'

const TIMEOUT_MS = 800

/** The id of the coordinators' Raft group. DingoDB's coordinators report the group only if asked for this id. */
export const COORDINATOR_GROUP_ID = 0

/** A region without a leader, and the state of each of its voters. */
export interface LeaderlessRegion {
  readonly regionId: number
  readonly voters: readonly Voter[]
  /** The way out, if the region is one of this program, and the data of its majority is lost. */
  readonly rescue?: RescueCommands | undefined
}

/**
 * Asks the replicas of the first region without a leader whether they can vote. An answer of their store does not show that.
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readLeaderlessRegion(
  { inspection }: ClusterClient,
  { facts, maps }: ClusterFacts,
  answeringIds: ReadonlySet<number>,
  signal: AbortSignal | undefined,
): Promise<LeaderlessRegion | undefined> {
  const region = facts.find(({ concerns }) => concerns.includes('no-leader'))?.entry
  if (region === undefined) return undefined
  const voterIds = new Set(region.peers.flatMap(({ role, storeId }) => (role === 'voter' ? storeId : [])))
  const voters = Array.from(voterIds, async (storeId): Promise<Voter> => {
    if (!answeringIds.has(storeId)) return { storeId, state: 'silent' }
    const node = inspection.node(formatLocation(maps.stores.find(({ id }) => id === storeId)?.serverLocation))
    return { storeId, state: await readVoterState(node, region.id, { signal, timeoutMs: TIMEOUT_MS }) }
  })
  return { regionId: region.id, voters: await Promise.all(voters) }
}

async function readVoterState(node: NodeInspection, regionId: number, options: OperationOptions): Promise<VoterState> {
  try {
    // DingoDB's Raft status has the same error for a missing replica and a stopped one.
    await node.regionInfo([regionId], options)
    const status = (await node.raftStatus([regionId], options))[0]?.raftStatus
    return voterStateOf(status && enumName(RaftNodeState, status.raftState))
  } catch (thrown) {
    ignoreCallFailure(thrown)
    if (errnoOf(thrown) === Errno.EREGION_NOT_FOUND) return 'empty'
    return errnoOf(thrown) === Errno.ERAFT_NOT_FOUND ? 'stopped' : 'unknown'
  }
}

/** Whether one of our coordinators has no Raft node because it has lost its data. Only DingoDB's errors have `errmsg`. */
export const showsLostData = (thrown: unknown): boolean =>
  errnoOf(thrown) === Errno.ERAFT_NOT_FOUND && SandboxError.from(thrown).details['errmsg'] === undefined
