import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { describeOutage, type CoordinatorOutage } from '#database/client/common/coordinator-outage'
import { addressOf } from '#database/client/regions/region-route'
import { isOtherClusterError, NO_CLUSTER } from '#database/rpc/cluster-identity'
import { MAX_COORDINATORS_ASKED } from '#database/rpc/coordinator-channel'
import { text } from '#locales/tools/text'
import { RaftNodeState } from '#proto/dingodb/common_pb'
import { ignoreCallFailure } from '../coverage'
import { COORDINATOR_GROUP_ID, showsLostData } from '../overview/read-voters'

const TIMEOUT_MS = 2_000

/**
 * Explains a failed call by probing each coordinator directly. If none leads, returns an error that says which ones
 * respond, and that `outageOf` understands. Otherwise returns the error unchanged.
 * @param members the `host:port` of all coordinators, if an earlier call has returned them
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function explainOutage(
  client: ClusterClient,
  error: SandboxError,
  members: readonly string[] = [],
  signal?: AbortSignal,
): Promise<SandboxError> {
  const { code, details } = error
  const isUnanswered = code === 'RPC_UNAVAILABLE' || code === 'RPC_DEADLINE_EXCEEDED'
  // If the error names a leader, there is no outage: only this machine may be unable to reach it.
  if (!isUnanswered || details['leader'] !== undefined) return error
  const outage = await findOutage(client, members, signal)
  if (outage === undefined) return error
  const { title, effect, advice } = describeOutage(outage)
  const errorText = [text('overview.sentence', { text: title }), ...effect]
  return new SandboxError('RPC_UNAVAILABLE', errorText, { advice, details: { outage }, cause: error })
}

async function findOutage(
  client: ClusterClient,
  members: readonly string[],
  signal: AbortSignal | undefined,
): Promise<CoordinatorOutage | undefined> {
  const probeAll = (addresses: readonly string[]) =>
    Promise.all(addresses.slice(0, MAX_COORDINATORS_ASKED).map((address) => probeCoordinator(client, address, signal)))
  const configuredProbes = await probeAll(client.coordinators)
  const memberAddresses = configuredProbes.find((probe) => probe.members.length > 0)?.members ?? members
  const otherProbes = await probeAll(memberAddresses.filter((address) => !client.coordinators.includes(address)))
  const allProbes = [...configuredProbes, ...otherProbes]
  if (allProbes.some(({ leads }) => leads)) return undefined
  const memberProbes = allProbes.filter(({ address }) => memberAddresses.includes(address))
  const answering = (probes: typeof allProbes) => probes.filter(({ answers }) => answers).map(({ address }) => address)
  // The configured addresses may be aliases of the announced ones, which this machine may be unable to reach.
  const knowsAll = memberAddresses.length > 0 && answering(memberProbes).length >= answering(configuredProbes).length
  const reportedProbes = knowsAll ? memberProbes : configuredProbes
  const hanging = reportedProbes.flatMap(({ hangs, address }) => (hangs ? address : [])).sort()
  const notVoting = reportedProbes.flatMap(({ address, faults }) =>
    faults.flatMap(({ kind, reason }) =>
      kind === 'node-outdated' || kind === 'node-diverged' ? { address, kind, reason } : [],
    ),
  )
  const foreign = reportedProbes.flatMap(({ isForeign, address }) => (isForeign ? address : [])).sort()
  const empty = reportedProbes.flatMap(({ isEmpty, address }) => (isEmpty ? address : [])).sort()
  return {
    kind: 'coordinator-outage',
    answering: answering(reportedProbes).sort(),
    silent: reportedProbes.flatMap(({ answers, address }) => (answers ? [] : address)).sort(),
    ...(hanging.length > 0 && { hanging }),
    ...(foreign.length > 0 && { foreign }),
    ...(notVoting.length > 0 && { notVoting }),
    ...(empty.length > 0 && { empty }),
    ...(client.identity.tag === NO_CLUSTER && { electsSlowly: true }),
    knowsAll,
  }
}

async function probeCoordinator({ inspection }: ClusterClient, address: string, signal: AbortSignal | undefined) {
  const node = inspection.node(address)
  const options = { signal, timeoutMs: TIMEOUT_MS }
  const nodeInfo = node.nodeInfo(options)
  const [map, leaderMap, identity, failure, isEmpty = false] = await Promise.all([
    node.coordinatorMap(false, options).catch(ignoreCallFailure),
    node.coordinatorMap(true, options).catch(ignoreCallFailure),
    nodeInfo.catch(ignoreCallFailure),
    nodeInfo.then(
      () => undefined,
      (thrown: unknown) => thrown,
    ),
    node.raftStatus([COORDINATOR_GROUP_ID], options).then(
      ([entry]) => entry?.raftStatus?.raftState === RaftNodeState.STATE_UNINITIALIZED,
      (thrown: unknown) => showsLostData(thrown) || ignoreCallFailure(thrown),
    ),
  ])
  const members = (map?.coordinatorLocations ?? []).flatMap((location) => addressOf(location) ?? [])
  // A coordinator that has lost its data has no map until it has rejoined.
  const answers = map !== undefined || identity?.role === 'COORDINATOR' || SandboxError.is(failure, 'DINGODB_ERROR')
  const hangs =
    identity?.role === 'COORDINATOR' && identity.faults?.some(({ kind }) => kind === 'node-disk-hangs') === true
  // A sole coordinator keeps leading although its disk hangs.
  return {
    address,
    answers,
    leads: leaderMap !== undefined && !hangs,
    hangs,
    isForeign: isOtherClusterError(failure),
    isEmpty,
    members,
    faults: identity?.role === 'COORDINATOR' ? (identity.faults ?? []) : [],
  }
}
