import { SandboxError } from '#base/errors/sandbox-error'
import { text } from '#locales/database/text'
import { topologyNodes, type ClusterTopology } from '../cluster-topology'
import { isSameRawEngine, type RawEngineSpec } from './user-engine'

/** A store whose raw engine differs from the cluster's. */
export interface StoreEngineChoice {
  readonly storeId: number
  readonly engine: RawEngineSpec
}

/** Returns the choice to record for a store, or none if `engine` is the cluster's own, with the same settings. */
export function storeEngineChoice(
  storeId: number,
  engine: RawEngineSpec | undefined,
  clusterEngine: RawEngineSpec,
): readonly StoreEngineChoice[] {
  if (engine === undefined) return []
  return isSameRawEngine(engine, clusterEngine) && settingsKeyOf(engine) === settingsKeyOf(clusterEngine)
    ? []
    : [{ storeId, engine }]
}

const settingsKeyOf = (engine: RawEngineSpec): string =>
  JSON.stringify(typeof engine === 'string' ? [] : Object.entries(engine.settings ?? {}).sort())

/**
 * Assigns the engines, in order, to the last stores of a new cluster.
 * @throws SandboxError INVALID_ARGUMENT if there are more engines than stores
 */
export function assignStoreEngines(
  topology: ClusterTopology,
  engines: readonly RawEngineSpec[],
  clusterEngine: RawEngineSpec,
): readonly StoreEngineChoice[] {
  const firstStoreIndex = topology.stores - engines.length
  if (firstStoreIndex < 0)
    throw new SandboxError('INVALID_ARGUMENT', text('clusterErrors.tooManyEngines', { count: engines.length }))
  return topologyNodes(topology).flatMap(({ role, nodeId, index }) =>
    role === 'store' ? storeEngineChoice(nodeId, engines[index - firstStoreIndex], clusterEngine) : [],
  )
}
