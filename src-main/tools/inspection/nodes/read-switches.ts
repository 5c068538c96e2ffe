import type { ClusterClient, OperationOptions } from '#database/client/cluster-client'
import { isSandboxVersion, type RunningBackup } from '#database/client/inspection-client'
import { formatLocation } from '#database/client/regions/region-route'
import { switchFlags, type SwitchName } from '#database/model/switches'
import { isUnknownMethod } from '#database/rpc/errors/dingo-error'
import type { ClusterMaps } from '../cluster-reader'
import { failureCoverage, ignoreCallFailure, worstCoverage, type Coverage } from '../coverage'

const POLL_INTERVAL_MS = 30_000
/** The longer polling interval for DingoDB 4.0.0, which responds but logs an error for each setting. */
const SLOW_POLL_INTERVAL_MS = 600_000
const TIMEOUT_MS = 2_000
/** A backup's name comes from the cluster and can have any length. */
const MAX_NAME_LENGTH = 100

/** The running backup, if there is one. The state is `none` only if all coordinators have said so. */
export type BackupState = RunningBackup | 'none' | 'unknown'

/** Automatic work that is switched off on at least one node. */
export interface SwitchedOff {
  readonly name: SwitchName
  /** The affected nodes, as ids of stores or addresses of coordinators. */
  readonly nodes: readonly string[]
}

type NodeMaps = Pick<ClusterMaps, 'coordinators' | 'stores' | 'takenAtMs'>

interface NodeSwitches {
  /** The id of a store, or the address of a coordinator. */
  readonly node: string
  /** The switches that are off on the node, or undefined if it has not responded. */
  readonly off: readonly SwitchName[] | undefined
  readonly coverage: Coverage
}

/** Finds out which automatic work of a DingoDB cluster is switched off. Each node has its own settings. */
export class SwitchReader {
  #cachedOffSwitches: readonly SwitchedOff[] = []
  /** The wall time before which the cached result is used. */
  #nextReadAtMs = -Infinity
  /** The switches that each node last reported as off. */
  #offByNode: ReadonlyMap<string, readonly SwitchName[]> = new Map()
  #isBackupRunning = false
  #failedNodes: ReadonlySet<string> = new Set()
  #coverage: Coverage = 'skipped'

  /** The coverage of the last result of {@link read}. */
  get coverage(): Coverage {
    return this.#coverage
  }

  /**
   * Returns the switches that are off, and polls the nodes at most every 30 s. An unresponsive node keeps its last
   * state. The list is empty if the cluster's version does not report these settings.
   * @throws SandboxError CANCELLED, CLIENT_CLOSED
   */
  async read(client: ClusterClient, maps: NodeMaps, signal: AbortSignal | undefined): Promise<readonly SwitchedOff[]> {
    const options = { signal, timeoutMs: TIMEOUT_MS }
    if (maps.takenAtMs < this.#nextReadAtMs) {
      // Otherwise one failed call would leave the check incomplete for ten minutes.
      if (this.#failedNodes.size > 0)
        this.#record(await readOtherNodesSwitches(client, maps, options, this.#failedNodes), this.#offByNode)
      return this.#cachedOffSwitches
    }
    const { leaderAddress } = maps.coordinators
    const leaderResponse = await readLeaderSwitches(client, leaderAddress, options).catch(
      (thrown: unknown): undefined => {
        this.#coverage = failureCoverage(thrown)
      },
    )
    if (leaderResponse === undefined) return this.#cachedOffSwitches
    if (typeof leaderResponse === 'string') {
      this.#coverage = leaderResponse === 'has none' ? 'complete' : 'unsupported'
      this.#nextReadAtMs = Infinity
      return this.#cachedOffSwitches
    }
    this.#record(await readOtherNodesSwitches(client, maps, options), new Map([[leaderAddress, leaderResponse.off]]))
    this.#nextReadAtMs = maps.takenAtMs + (leaderResponse.isLogged ? SLOW_POLL_INTERVAL_MS : POLL_INTERVAL_MS)
    return this.#cachedOffSwitches
  }

  #record(responses: readonly NodeSwitches[], offByOtherNode: ReadonlyMap<string, readonly SwitchName[]>): void {
    const entries = responses.map(({ node, off }) => [node, off ?? this.#offByNode.get(node) ?? []] as const)
    this.#offByNode = new Map([...offByOtherNode, ...entries])
    this.#cachedOffSwitches = groupBySwitch(this.#offByNode)
    this.#coverage = worstCoverage(responses.map(({ coverage }) => coverage))
    this.#failedNodes = new Set(responses.flatMap(({ node, coverage }) => (typeof coverage === 'object' ? node : [])))
  }

  /** Invalidates the cache if a backup or restore has just ended, which switches the work on again. Returns whether it did. */
  invalidateIfBackupEnded(backup: BackupState): boolean {
    if (backup === 'unknown') return false
    const hasEnded = this.#isBackupRunning && backup === 'none'
    this.#isBackupRunning = backup !== 'none'
    if (hasEnded) this.#nextReadAtMs = -Infinity
    return hasEnded
  }
}

/**
 * Asks the leading coordinator for its switches. It goes first, because on a version that does not report them, the
 * other nodes would only log errors.
 */
async function readLeaderSwitches({ inspection }: ClusterClient, address: string, options: OperationOptions) {
  const leader = inspection.node(address)
  // This program's nodes have no such switches. The `schedulers` command shows their settings.
  if (isSandboxVersion(await leader.versionTag('coordinator', options))) return 'has none'
  try {
    return (await leader.switches('coordinator', options)) ?? 'cannot say'
  } catch (thrown) {
    if (isUnknownMethod(thrown)) return 'cannot say'
    throw thrown
  }
}

/** Asks the other coordinators and the running stores for their switches. Skips document nodes, which neither split nor merge. */
async function readOtherNodesSwitches(
  { inspection }: ClusterClient,
  maps: NodeMaps,
  options: OperationOptions,
  onlyNodes?: ReadonlySet<string>,
) {
  const readNodeSwitches = async (node: string, address: string, role: 'coordinator' | 'store' | 'index') => {
    if (onlyNodes?.has(node) === false) return []
    try {
      const response = await inspection.node(address).switches(role, options)
      return { node, off: response?.off, coverage: response === undefined ? 'unsupported' : 'complete' } as const
    } catch (thrown) {
      return { node, off: undefined, coverage: failureCoverage(thrown) }
    }
  }
  const { nodes, leaderAddress } = maps.coordinators
  const followers = nodes.filter(({ address }) => address !== leaderAddress)
  const stores = maps.stores.filter(({ state, type }) => state === 'STORE_NORMAL' && type !== 'NODE_TYPE_DOCUMENT')
  const responses = await Promise.all([
    ...followers.map(({ address }) => readNodeSwitches(address, address, 'coordinator')),
    ...stores.map(({ id, serverLocation, type }) =>
      readNodeSwitches(String(id), formatLocation(serverLocation), type === 'NODE_TYPE_INDEX' ? 'index' : 'store'),
    ),
  ])
  return responses.flat()
}

function groupBySwitch(offByNode: ReadonlyMap<string, readonly SwitchName[]>): SwitchedOff[] {
  return (Object.keys(switchFlags) as SwitchName[]).flatMap((name) => {
    const nodes = [...offByNode].filter(([, off]) => off.includes(name)).map(([node]) => node)
    return nodes.length === 0 ? [] : { name, nodes: nodes.sort() }
  })
}

/**
 * Asks every coordinator whether a backup or restore is running: only the one that DingoDB's tool has called knows it.
 *
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readBackupState(
  { inspection }: ClusterClient,
  { coordinators }: Pick<ClusterMaps, 'coordinators'>,
  signal: AbortSignal | undefined,
): Promise<BackupState> {
  const options = { signal, timeoutMs: TIMEOUT_MS }
  const responses = await Promise.all(
    coordinators.nodes.map(({ address }) => inspection.node(address).backupState(options).catch(ignoreCallFailure)),
  )
  const running = responses.find((response) => typeof response === 'object')
  if (running !== undefined) return { kind: running.kind, name: running.name.slice(0, MAX_NAME_LENGTH) }
  return responses.length > 0 && responses.every((response) => response === 'none') ? 'none' : 'unknown'
}
