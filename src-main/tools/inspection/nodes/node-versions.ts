import type { ClusterClient } from '#database/client/cluster-client'
import { roleOfStore, type StoreRole } from '#database/model/store'
import { failureCoverage, worstCoverage, type Coverage } from '../coverage'
import type { ClusterOverview } from '../overview/overview'
import { fanOutTimeoutMs } from './node-reachability'

/** The version of each node that has reported one. */
export interface NodeVersions {
  /** The `host:port` of each node, and its product and version, such as `DingoDB 4.0.0`. */
  readonly nodes: ReadonlyArray<{ readonly address: string; readonly version: string }>
  readonly coverage: Coverage
}

const TIMEOUT_MS = 2_000

/**
 * Converts a version tag to a name such as `DingoDB 4.0.0`, or returns undefined for an unknown format. DingoDB's tags
 * look like `v4.0.0`, and this program's like `dingodb-store-sandbox-v0.1.0`.
 */
export function parseVersionTag(tag: string): string | undefined {
  const [, sandbox, version] = /^(dingodb-store-sandbox-)?v?(\d+\.\d+\S*)$/.exec(tag) ?? []
  if (version === undefined) return undefined
  return `${sandbox === undefined ? 'DingoDB' : 'DingoDB Store Sandbox'} ${version}`
}

/**
 * Asks the nodes that answer in an overview for their versions. Nodes that report no version are left out.
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readVersions(
  { inspection }: ClusterClient,
  overview: Pick<ClusterOverview, 'coordinators' | 'stores'>,
  signal?: AbortSignal,
): Promise<NodeVersions> {
  const coordinators = overview.coordinators.flatMap(({ answers, serverAddress }) => (answers ? serverAddress : []))
  const stores = overview.stores.filter(({ answers }) => answers)
  const options = { signal, timeoutMs: fanOutTimeoutMs(TIMEOUT_MS, stores.length) }
  const readVersion = async (address: string, role: 'coordinator' | StoreRole): Promise<NodeVersions> => {
    try {
      const version = parseVersionTag(await inspection.node(address).versionTag(role, options))
      return version === undefined
        ? { nodes: [], coverage: 'unsupported' }
        : { nodes: [{ address, version }], coverage: 'complete' }
    } catch (thrown) {
      return { nodes: [], coverage: failureCoverage(thrown) }
    }
  }
  const versions = await Promise.all([
    ...coordinators.map((address) => readVersion(address, 'coordinator')),
    ...stores.map((store) => readVersion(store.serverAddress, roleOfStore(store))),
  ])
  return {
    nodes: versions.flatMap(({ nodes }) => nodes),
    coverage: worstCoverage(versions.map(({ coverage }) => coverage)),
  }
}
