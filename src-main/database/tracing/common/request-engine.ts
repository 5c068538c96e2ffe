import { isBuiltInEngine } from '#database/model/rows/table-description'
import type { StepStage } from './change-steps'

const requestEngines = ['raft', 'rocks', 'memory'] as const
export type RequestEngine = (typeof requestEngines)[number]

/** The class name of each kind of engine, by which the stages of Storage refer to it. */
export const classOfEngine: Readonly<Record<RequestEngine, string>> = {
  raft: 'RaftKvEngine',
  rocks: 'RocksEngine',
  memory: 'MemEngine',
}

/** Returns the name under which users see an engine: the class of a built-in one, or the name that an added one gives itself. */
export const engineTitle = (name: string): string => (isBuiltInEngine(name) ? classOfEngine[name] : name)

/**
 * Returns the engine that the stages of a request name. It is undefined until Storage has the request, and for
 * transactions without Raft, which have no stage there.
 */
export function engineOfRequest(stages: readonly StepStage[]): RequestEngine | undefined {
  const storageStage = stages.findLast(({ stage }) => stage === 'storage.kvPut' || stage === 'storage.kvGet')
  const named = requestEngines.find((engine) => classOfEngine[engine] === storageStage?.cause?.parameters['engine'])
  return named ?? (stages.some(({ stage }) => stage === 'raftManager.route') ? 'raft' : undefined)
}

/** The way a region stores its rows: with Raft on several stores or on one, in RocksEngine, or in MemEngine. */
export type StorageMode = 'replicated' | 'one-log' | 'rocks' | 'memory'

/** The part of a region's tile that names its engine. */
export interface EngineOfRegion {
  readonly hasRaft: boolean
  readonly isInMemory?: boolean
  readonly storeIds: readonly number[]
}

/**
 * Returns how the region of a request stores its rows. `region` decides until the stages name the engine; with neither,
 * the result is `replicated`.
 */
export function storageModeOf(stages: readonly StepStage[], region: EngineOfRegion | undefined): StorageMode {
  const engine = engineOfRequest(stages)
  if (engine === 'rocks' || engine === 'memory') return engine
  if (region?.hasRaft === false) return region.isInMemory === true ? 'memory' : 'rocks'
  const hasOtherReplicas = region?.storeIds.length !== 1 || stages.some(({ stage }) => stage === 'raft.send')
  return hasOtherReplicas ? 'replicated' : 'one-log'
}
