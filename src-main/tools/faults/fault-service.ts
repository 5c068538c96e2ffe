// Lets other programs of the same account cause faults in a local cluster. Any node may be down, so the program that
// runs them listens on a port of its own. For each coordinator, it writes that port and its secret to a private file,
// which a caller finds by the coordinator's address.

import { type Env, parseSecrets } from '#base/env'
import { ignoreNotFound } from '#base/env/disk-error'
import { type SerializedSandboxError, SandboxError } from '#base/errors/sandbox-error'
import { SerialQueue } from '#base/queues'
import { jsonText } from '#base/strings/exact-json'
import { MAX_LINK_DELAY_MS } from '#database/cluster/cluster-faults'
import type { ClusterHost } from '#database/cluster/cluster-host'
import { joinDiskPath } from '#database/cluster/workspace/disk-path'
import { parseNodeName } from '#database/model/node-number'
import { GrpcChannels } from '#database/rpc/grpc/grpc-channels'
import { ServiceRegistry } from '#database/rpc/service-registry'
import { text } from '#locales/tools/text'
import { FaultService } from '#proto/sandbox/fault_pb'
import { type Statement, parseStatement, LEADER_OF, formatStatement } from '../simulation/common/statements'

type Values = readonly number[]

/** The faults, in the words of the Lab's files. Each gets the ids of its nodes, and then its number. */
const faults = {
  'kill NODE': (host, [node = 0]) => host.killNode(node),
  'stop NODE': (host, [node = 0]) => host.stopNode(node),
  'start NODE': (host, [node = 0]) => host.startNode(node),
  'restart NODE': (host, [node = 0]) => host.restartNode(node),
  'pause NODE': (host, [node = 0]) => host.pauseNode(node),
  'resume NODE': (host, [node = 0]) => host.resumeNode(node),
  'disconnect NODE': (host, [node = 0]) => host.isolateNode(node),
  'disconnect NODE from NODE': (host, [from = 0, to = 0]) => host.faults.disconnectLink(from, to),
  'disconnect NODE to NODE': (host, [from = 0, to = 0]) => host.faults.disconnectLink(from, to, 'one-way'),
  'delay NODE to NODE MS': (host, [from = 0, to = 0, ms = 0]) => host.faults.delayLink(from, to, ms, 'one-way'),
  reconnect: (host) => host.faults.reconnectAll(),
  'disk NODE slow MS': (host, [node = 0, ms = 0]) => host.faults.slowDisk(node, ms),
  'disk NODE sound': (host, [node = 0]) => host.faults.slowDisk(node, 0),
  repair: (host) => host.repairAll(),
} as const satisfies Record<string, (host: ClusterHost, values: Values) => Promise<void>>

export type FaultStatement = Statement<keyof typeof faults>

/**
 * Parses a fault. A NODE can also be `leader of TABLE/KEY`, which the caller must replace before it sends the fault.
 * @throws SandboxError INVALID_ARGUMENT
 */
export const parseFault = (line: string): FaultStatement =>
  parseStatement(
    Object.keys(faults) as Array<keyof typeof faults>,
    {
      NODE: {
        possible: 'S1, C1, leader of TABLE/KEY',
        isValid: (value) => parseNodeName(value) !== undefined || (value.startsWith(LEADER_OF) && value.includes('/')),
      },
      MS: { possible: `0 … ${MAX_LINK_DELAY_MS}`, isValid: (value) => /^\d{1,9}$/.test(value) },
    },
    line,
  )

/** Starting a node can take as long as starting a cluster. */
const FAULT_TIMEOUT_MS = 120_000

const fileOf = (directory: string, coordinator: string): string =>
  joinDiskPath(directory, `faults-${encodeURIComponent(coordinator.replace(/^localhost:/, '127.0.0.1:'))}`)

/**
 * Serves the faults of a cluster until it closes, and resolves when callers can find it. Never rejects: a cluster works
 * without this, and callers then get an error that says what is missing.
 *
 * @param directory the private folder of the account's secrets, as a Disk path
 * @param onFault called before each fault
 */
export function serveFaults(host: ClusterHost, env: Env, directory: string, onFault?: () => void): Promise<void> {
  const secret = env.secrets?.create()
  if (secret === undefined) return Promise.resolve()
  const registry = new ServiceRegistry()
  registry.add(FaultService, {
    async injectFault({ coordinatorAddress, statement }) {
      try {
        // The file may be left from a killed program, whose port this one has got.
        if (!host.addresses().coordinators.some((own) => fileOf('', own) === fileOf('', coordinatorAddress)))
          throw noLocalCluster([coordinatorAddress])
        const { form, values } = parseFault(statement)
        onFault?.()
        await faults[form](
          host,
          values.map((value) => (/^\d+$/.test(value) ? Number(value) : (parseNodeName(value) ?? 0))),
        )
        return {}
      } catch (thrown) {
        return { errorJson: jsonText(SandboxError.from(thrown).serialize()) }
      }
    },
  })
  const starting = import('#database/rpc/grpc/grpc-server').then(({ GrpcServer }) =>
    GrpcServer.start({ registry, port: 0, env, secret }),
  )
  const steps = new SerialQueue()
  const published = new Set<string>()
  const publish = () =>
    steps
      .run(async () => {
        const { address } = await starting
        for (const coordinator of host.addresses().coordinators) {
          if (!published.has(coordinator)) await secret.publish(address, fileOf(directory, coordinator))
          published.add(coordinator)
        }
      })
      .catch(() => undefined)
  // A port that was taken during the start gives a coordinator another address.
  const unsubscribe = host.subscribe(({ kind }) => kind === 'progress' && void publish())
  host.onClose(() => {
    unsubscribe()
    return steps.run(async () => {
      await (await starting.catch(() => undefined))?.closeNow()
      await secret.withdraw()
    })
  })
  return publish()
}

/**
 * Causes a fault in the local cluster that has one of these coordinators, and resolves when it has taken effect.
 *
 * @param directory as in {@link serveFaults}
 * @throws SandboxError CLUSTER_IS_REMOTE for any other cluster; the errors of the fault, such as NODE_NOT_FOUND
 */
export async function injectFault(
  env: Pick<Env, 'clock' | 'disk'>,
  directory: string,
  coordinators: readonly string[],
  fault: FaultStatement,
  signal?: AbortSignal,
): Promise<void> {
  for (const coordinatorAddress of coordinators) {
    const bytes = await env.disk.readFile(fileOf(directory, coordinatorAddress)).catch(ignoreNotFound)
    const [address, secret] = [...(parseSecrets(new TextDecoder().decode(bytes)) ?? [])][0] ?? []
    if (address === undefined) continue
    const channels = new GrpcChannels({ env: { clock: env.clock, secrets: { find: async () => secret } } })
    try {
      const request = { coordinatorAddress, statement: formatStatement(fault) }
      const options = { signal, timeoutMs: FAULT_TIMEOUT_MS }
      const { errorJson } = await channels.to(address).unary(FaultService.method.injectFault, request, options)
      if (errorJson === '') return
      throw SandboxError.deserialize(JSON.parse(errorJson) as SerializedSandboxError)
    } catch (thrown) {
      // A killed program has left its file.
      if (!SandboxError.is(thrown, 'RPC_UNAVAILABLE') && !SandboxError.is(thrown, 'RPC_UNAUTHENTICATED')) throw thrown
    } finally {
      await channels.close()
    }
  }
  throw noLocalCluster(coordinators)
}

const noLocalCluster = (coordinators: readonly string[]): SandboxError =>
  new SandboxError('CLUSTER_IS_REMOTE', text('operations.noLocalCluster', { addresses: coordinators.join(', ') }), {
    advice: text('operations.localClustersOnly'),
  })
