import { ClusterRole } from '#proto/dingodb/common_pb'
import type { FakeDingoDB } from './fake-dingodb'
import { VECTOR_REGION_ID, type FakeIndex } from './fake-indexes'
import type { FakeNode } from './fake-node'

// The times are those of real clusters: a report every 18 s, and a store offline after a minute. Elections follow
// election_timeout_s in dingo-store's conf/*.template.yaml, which is 15 for stores and 30 for coordinators. braft's followers forget
// their leader a second after that (FollowerLease::expired), but notice it only at the next tick of a timer with the same period
// (NodeImpl::handle_election_timeout). So stores took 16 to 26 s, and coordinators need 31 to 62 s. Restarted stores begin
// with a timeout of 3 to 8 s (RaftStoreEngine::Recover).

type Change = (cluster: FakeDingoDB) => Promise<void> | void

/** The changes of an outage, by the second at which they happen. After the last one, the cluster is healthy again. */
export type Timeline = Readonly<Record<number, Change>>

const duties = ['meta', 'kv', 'tso', 'autoIncrement'] as const

const storesOf = (cluster: FakeDingoDB, ...ids: number[]) => ids.map((id) => cluster.store(id))
const nodesOf = ({ stores }: FakeDingoDB, role: ClusterRole) => stores.filter((store) => store.role === role)

async function kill(cluster: FakeDingoDB, nodes: readonly FakeNode[]): Promise<void> {
  for (const node of nodes) {
    node.reachesPeers = false
    await cluster.stop(node)
  }
}

function suspend(cluster: FakeDingoDB, node: FakeNode): void {
  node.behaviour = 'silent'
  node.reachesPeers = false
  node.stoppedAtMs = cluster.nowMs()
}

/** Starts, resumes and reconnects all nodes. */
async function repairNodes(cluster: FakeDingoDB): Promise<void> {
  for (const node of cluster.nodes) {
    if (node.stoppedAtMs !== undefined && node.behaviour !== 'silent') await cluster.start(node)
    node.behaviour = 'normal'
    node.reachesPeers = true
    node.stoppedAtMs = undefined
  }
}

const votersOf = (cluster: FakeDingoDB, storeIds: readonly number[]) =>
  storeIds.filter((id) => cluster.store(id).reachesPeers)

/** The election timeout: replicas forget a leader that they do not hear, and a leader without a majority steps down. */
function loseLeaders(cluster: FakeDingoDB): void {
  for (const region of cluster.regions.values()) {
    const voters = votersOf(cluster, region.storeIds)
    if (region.leaderStoreId === 0) continue
    if (voters.includes(region.leaderStoreId) && voters.length > region.storeIds.length / 2) continue
    region.mappedLeaderStoreId ??= region.leaderStoreId
    region.reportedLeaderStoreId ??= region.leaderStoreId
    region.leaderStoreId = 0
  }
}

function electLeaders(cluster: FakeDingoDB): void {
  for (const region of cluster.regions.values()) {
    const voters = votersOf(cluster, region.storeIds)
    if (region.leaderStoreId === 0 && voters.length > region.storeIds.length / 2) region.leaderStoreId = voters[0] ?? 0
  }
}

/** The coordinators learn of new leaders. For a region without one, their map keeps the last. */
function sendReports(cluster: FakeDingoDB): void {
  for (const region of cluster.regions.values()) {
    region.reportedLeaderStoreId = undefined
    if (region.leaderStoreId !== 0) region.mappedLeaderStoreId = undefined
  }
}

/** @param index of the coordinator that gets the duties without a running leader; -1 for none */
function electCoordinator(cluster: FakeDingoDB, index: number): void {
  for (const duty of duties) {
    if (cluster.leaderOf(duty)?.reachesPeers !== true) cluster.leaders[duty] = index
  }
}

function giveAllDuties(cluster: FakeDingoDB, index: number): void {
  for (const duty of duties) cluster.leaders[duty] = index
}

/** Gives a leader to each group that has a majority, as enough time would. */
export function finishElections(cluster: FakeDingoDB): void {
  for (const change of [loseLeaders, electLeaders, sendReports]) change(cluster)
  const { coordinators } = cluster
  const voters = coordinators.filter(({ reachesPeers }) => reachesPeers)
  if (2 * voters.length > coordinators.length) electCoordinator(cluster, coordinators.indexOf(voters[0]!))
}

function changeIndex(cluster: FakeDingoDB, change: Partial<FakeIndex>): void {
  const { index } = cluster.region(VECTOR_REGION_ID)
  if (index === undefined) throw new Error('This outage needs a cluster with vectors.')
  Object.assign(index, change)
}

/** What follows the loss of one store of three. */
const failover: Timeline = { 16: loseLeaders, 26: electLeaders, 28: sendReports, 70: repairNodes }

/** What follows the loss of a majority of stores. */
const noMajority: Timeline = {
  16: loseLeaders,
  18: sendReports,
  70: repairNodes,
  79: electLeaders,
  81: sendReports,
}

/** Outages of a cluster with three coordinators and three stores. Those of indexes need `withVectors`. */
export const outages = {
  'store-killed': { 0: (cluster) => kill(cluster, storesOf(cluster, 20_003)), ...failover },
  'store-suspended': {
    0: (cluster) => {
      suspend(cluster, cluster.store(20_003))
    },
    ...failover,
  },
  // The cluster itself is healthy, so the store keeps its leaders.
  'store-unreachable': { 0: (cluster) => void (cluster.store(20_003).behaviour = 'silent'), 30: repairNodes },
  'two-stores-killed': { 0: (cluster) => kill(cluster, storesOf(cluster, 20_002, 20_003)), ...noMajority },
  // All stores answer, and their heartbeats arrive.
  'raft-ports-cut': {
    0: (cluster) => {
      for (const store of nodesOf(cluster, ClusterRole.STORE)) store.reachesPeers = false
    },
    ...noMajority,
  },
  'index-nodes-restarted': {
    0: async (cluster) => {
      await kill(cluster, nodesOf(cluster, ClusterRole.INDEX))
      loseLeaders(cluster)
    },
    3: repairNodes,
    12: electLeaders,
    14: sendReports,
  },
  'index-empty': {
    0: (cluster) => {
      changeIndex(cluster, { stored: 303, indexed: 0, deleted: 0 })
    },
    20: (cluster) => {
      changeIndex(cluster, { indexed: 303 })
    },
  },
  'leading-coordinator-killed': {
    0: (cluster) => {
      giveAllDuties(cluster, 1)
      return kill(cluster, cluster.coordinators.slice(1, 2))
    },
    31: (cluster) => {
      electCoordinator(cluster, -1)
    },
    40: (cluster) => {
      electCoordinator(cluster, 0)
    },
    70: repairNodes,
  },
  // The survivor says that it leads until long after it has lost its majority.
  'two-coordinators-killed': {
    0: (cluster) => {
      giveAllDuties(cluster, 1)
      return kill(cluster, cluster.coordinators.toSpliced(1, 1))
    },
    60: (cluster) => {
      giveAllDuties(cluster, -1)
    },
    90: repairNodes,
    99: (cluster) => {
      giveAllDuties(cluster, 1)
    },
  },
  'all-coordinators-killed': {
    0: async (cluster) => {
      await kill(cluster, cluster.coordinators)
      giveAllDuties(cluster, -1)
    },
    15: repairNodes,
    24: (cluster) => {
      giveAllDuties(cluster, 1)
    },
  },
  'disk-nearly-full': {
    0: (cluster) => void (cluster.store(20_002).shortage = 'disk'),
    20: (cluster) => void (cluster.store(20_002).shortage = undefined),
  },
  'read-only-by-hand': {
    0: (cluster) => void (cluster.forcedReadOnly = 'maintenance'),
    20: (cluster) => void (cluster.forcedReadOnly = undefined),
  },
} satisfies Record<string, Timeline>

export type Outage = keyof typeof outages

/** The outage with its nodes repaired at an earlier second. The recovery takes as long as before. */
export function repairedAt(outage: Outage, repairSecond: number): Timeline {
  const changes = changesOf(outages[outage])
  const usualSecond = changes.find(({ change }) => change === repairNodes)?.second ?? repairSecond
  const timeline: Record<number, Change> = {}
  for (const { second, change } of changes) {
    if (second < repairSecond) timeline[second] = change
    else if (second >= usualSecond) timeline[second - usualSecond + repairSecond] = change
  }
  return timeline
}

/**
 * The slowest elections, in which the first round has split the votes. A candidate then waits for another election timeout
 * (NodeImpl::handle_vote_timeout). The lost node stays down.
 */
export const secondRounds = {
  'store-killed': { 0: outages['store-killed'][0], 16: loseLeaders, 49: electLeaders, 51: sendReports },
  'store-suspended': { 0: outages['store-suspended'][0], 16: loseLeaders, 49: electLeaders, 51: sendReports },
  'leading-coordinator-killed': {
    0: outages['leading-coordinator-killed'][0],
    31: outages['leading-coordinator-killed'][31],
    94: outages['leading-coordinator-killed'][40],
  },
  'leading-coordinator-suspended': {
    0: (cluster) => {
      giveAllDuties(cluster, 1)
      suspend(cluster, cluster.coordinators[1]!)
    },
    31: outages['leading-coordinator-killed'][31],
    94: outages['leading-coordinator-killed'][40],
  },
} satisfies Record<string, Timeline>

/** The changes of a timeline, the earliest first. */
export const changesOf = (timeline: Timeline) =>
  Object.entries(timeline).map(([second, change]) => ({ second: Number(second), change }))

/**
 * Begins an outage now. Its later changes happen as the cluster's clock advances, also in the middle of a command.
 *
 * @param untilSecond later changes are left out, so that the cluster stays as it is at this second
 */
export async function beginOutage(
  cluster: FakeDingoDB,
  outage: Outage | Timeline,
  untilSecond = Infinity,
): Promise<void> {
  for (const { second, change } of changesOf(typeof outage === 'string' ? outages[outage] : outage)) {
    if (second === 0) await change(cluster)
    else if (second <= untilSecond) void cluster.clock.sleep(second * 1_000).then(() => change(cluster))
  }
}

/** Puts the cluster at once into its state at this second of an outage, and leaves it so. It needs no simulated clock. */
export async function jumpIntoOutage(cluster: FakeDingoDB, outage: Outage, atSecond: number): Promise<void> {
  for (const { second, change } of changesOf(outages[outage])) {
    if (second <= atSecond) await change(cluster)
  }
  for (const node of cluster.nodes) {
    if (node.stoppedAtMs !== undefined) node.stoppedAtMs -= atSecond * 1_000
  }
}
