import { basename } from 'node:path'
import { storageEngineName, type ClusterClient } from '#database/client/cluster-client'
import { addressOf } from '#database/client/regions/region-route'
import { ENGINE_PROPERTY } from '#database/model/rows/table-description'

/** The part of a local cluster's host that runs the user's modules. */
export interface ModuleHost {
  readonly userCode: {
    /** The changed modules, and the nodes that run an older version of them. */
    readonly edit: { readonly paths: readonly string[]; readonly nodeIds: readonly number[] } | undefined
  }
  nodes(): ReadonlyArray<{ readonly nodeId: number; readonly serverAddress: string }>
  restartNode(nodeId: number): Promise<unknown>
}

/** The effects of a restart with the user's changed modules. */
export interface RestartPlan {
  /** The names of the changed modules, such as `cached.ts`. */
  readonly files: readonly string[]
  readonly nodeIds: readonly number[]
  /** The tables that these nodes keep only in memory, or undefined if the coordinators do not answer. */
  readonly emptiedTables: readonly string[] | undefined
}

/** Returns the restart that would let all nodes run the present code of their modules, or undefined if they do. */
export async function planRestartWithEdit(host: ModuleHost, client: ClusterClient): Promise<RestartPlan | undefined> {
  const { paths, nodeIds } = host.userCode.edit ?? {}
  if (paths === undefined || nodeIds === undefined) return undefined
  const addresses = host.nodes().flatMap((node) => (nodeIds.includes(node.nodeId) ? node.serverAddress : []))
  const findEmptied = async () => {
    const names: string[] = []
    const added = (await client.inspection.stores()).flatMap(({ addedEngines = [] }) => addedEngines)
    const inMemory = ['memory', ...added.flatMap(({ name, isInMemory }) => (isInMemory ? name : []))]
    for (const table of await client.tables.list()) {
      const { properties, storeEngine } = table.definition
      if (!inMemory.includes(properties[ENGINE_PROPERTY] ?? storageEngineName(storeEngine) ?? '')) continue
      const voters = (await client.tables.regions(table)).flatMap((region) => region.voters)
      if (voters.some((voter) => addresses.includes(addressOf(voter) ?? ''))) names.push(table.name)
    }
    return names
  }
  // The restart may be what the cluster needs, so the offer must not depend on the coordinators.
  const emptiedTables = await findEmptied().catch(() => undefined)
  return { files: paths.map((path) => basename(path)), nodeIds, emptiedTables }
}

/** Restarts the nodes that run an older version of a module. @throws the first error, after all nodes were tried */
export async function restartWithEdit(host: ModuleHost): Promise<void> {
  const outcomes = await Promise.allSettled((host.userCode.edit?.nodeIds ?? []).map((id) => host.restartNode(id)))
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason
}
