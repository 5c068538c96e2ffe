import type { Clock, NodeSecrets, Random } from '#base/env'
import { ClusterIdentity } from '../rpc/cluster-identity'
import { ElectionWatch } from '../rpc/election-watch'
import { GrpcChannels } from '../rpc/grpc/grpc-channels'
import type { RpcChannels } from '../rpc/rpc-channel'
import { CheckedConnections, isChange, usesRows } from './checked-connections'
import { DEFAULT_TIMEOUT_MS } from './client-core'
import { ClusterClient, type ClusterClientOptions } from './cluster-client'
import { clusterReplacedError, fingerprintOf, isSameCluster } from './cluster-fingerprint'

/**
 * Opens a client over gRPC without TLS, as DingoDB uses it. The client stays with the cluster that answers first.
 * DingoDB executes a call for any cluster, so writes go only over {@link CheckedConnections}. So do reads of rows, unless the
 * answers themselves prove their cluster.
 *
 * @param wrap adds an interceptor to the client's calls
 * @throws SandboxError INVALID_ARGUMENT without a coordinator address
 */
export function connectToCluster(
  env: {
    readonly clock: Clock
    readonly random: Random
    readonly secrets?: Pick<NodeSecrets, 'find'> | undefined
  },
  options: Omit<ClusterClientOptions, 'channels' | 'clock' | 'random'>,
  wrap = (channels: RpcChannels): RpcChannels => channels,
): ClusterClient {
  const { clock, random } = env
  const { identity = new ClusterIdentity(), timeoutMs = DEFAULT_TIMEOUT_MS } = options
  // The check of a new connection needs the coordinators, so a job can meet their election there.
  const elections = new ElectionWatch(clock, identity)
  const openClient = (channels: RpcChannels) =>
    new ClusterClient({ ...options, identity, elections, clock, random, channels })
  const readStores = async (channels: RpcChannels) => {
    const reader = openClient(channels)
    reader.knownCoordinators = client.knownCoordinators
    const stores = await reader.inspection.stores({ signal: closed.signal })
    const fingerprint = fingerprintOf(stores)
    if (!isSameCluster(identity.fingerprint ?? [], fingerprint)) throw clusterReplacedError(options.coordinators)
    identity.fingerprint = fingerprint
    return stores
  }
  const closed = new AbortController()
  const shared = identity.guard(new GrpcChannels({ env }))
  const checked = new CheckedConnections({
    clock,
    timeoutMs: timeoutMs / 2,
    open: () => identity.guard(new GrpcChannels({ env, reconnects: false })),
    readStores: async (channels) => (identity.isUnique ? undefined : readStores(channels)),
  })
  let firstReading: Promise<unknown> | undefined
  const checkedChannels: RpcChannels = {
    to: (address) => ({
      address: shared.to(address).address,
      unary: async (method, request, callOptions) => {
        // While the stores are read alone, no coordinator can confirm them.
        const checksRows = !identity.isUnique && client.outage === undefined
        if (isChange(method, request) || (checksRows && usesRows(method)))
          return checked.call(
            { address, announced: callOptions?.announcedAddress ?? address },
            method,
            request,
            callOptions,
          )
        const response = await shared.to(address).unary(method, request, callOptions)
        // The first write can come much later. After a failure, the next answer or that write takes the fingerprint.
        if (!identity.isUnique && identity.fingerprint === undefined && client.outage === undefined)
          firstReading ??= readStores(shared).catch(() => (firstReading = undefined))
        return response
      },
    }),
    close: async () => {
      closed.abort()
      await Promise.all([shared.close(), checked.close()])
    },
  }
  const client: ClusterClient = openClient(wrap(checkedChannels))
  return client
}

/**
 * Opens a client for a cluster that may be a DingoDB. It refuses harmful reads even if it may change the cluster.
 * @throws as {@link connectToCluster}
 */
export function connectWithGuards(...[env, options]: Parameters<typeof connectToCluster>): ClusterClient {
  // Only a client that starts read-only has the guards.
  const client = connectToCluster(env, { ...options, readOnly: true })
  client.isReadOnly = options.readOnly === true
  return client
}
