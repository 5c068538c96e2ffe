import { isBuiltInEngine, storageEngineNames, type StorageEngineName } from '#database/model/rows/table-description'
import type { StepStage } from './change-steps'
import { CUSTOM_STAGE } from './stages'

/** The class name of each kind of engine, by which the stages of Storage refer to it. */
export const classOfEngine: Readonly<Record<StorageEngineName, string>> = {
  raft: 'RaftKvEngine',
  rocks: 'RocksEngine',
  memory: 'MemEngine',
}

/** Returns the name under which users see an engine: the class of a built-in one, or the name that an added one gives itself. */
export const engineTitle = (name: string): string => (isBuiltInEngine(name) ? classOfEngine[name] : name)

const stagesNamingEngine: ReadonlySet<string> = new Set(['storage.kvPut', 'storage.kvGet', CUSTOM_STAGE])

/**
 * Returns the name of the engine that has a request. It is undefined until Storage has the request, and for
 * transactions without Raft, which have no stage there.
 */
export function engineOfRequest(stages: readonly StepStage[]): string | undefined {
  const title = stages.findLast(({ stage }) => stagesNamingEngine.has(stage))?.cause?.parameters['engine']
  if (typeof title === 'string') return storageEngineNames.find((name) => classOfEngine[name] === title) ?? title
  return stages.some(({ stage }) => stage === 'raftManager.route') ? 'raft' : undefined
}

/** The way a region stores its rows: with Raft on several stores or on one, in RocksEngine, MemEngine, or an added Engine without Raft. */
export type StorageMode = 'replicated' | 'one-log' | 'rocks' | 'memory' | 'added'

/** Whether a region has one replica and no log. */
export const isWithoutRaft = (storageMode: StorageMode | undefined): boolean =>
  storageMode === 'rocks' || storageMode === 'memory' || storageMode === 'added'

/** The part of a region's tile that names its engine. */
export interface EngineOfRegion {
  readonly hasRaft: boolean
  readonly isInMemory?: boolean
  readonly addedEngine?: string | undefined
  readonly storeIds: readonly number[]
}

/** Whether a request has entered an added Engine without the stage that the store marks for an Engine with one replica. */
function isInReplicatedEngine(stages: readonly StepStage[]): boolean {
  if (stages.some(({ stage }) => stage === 'raftManager.route')) return true
  const first = stages.find(({ stage }) => stage.startsWith('engine.'))
  if (first === undefined || !stages.some(({ stage }) => stage.startsWith('storage.kv'))) return false
  return first.stage === CUSTOM_STAGE || first.cause?.parameters['engine'] === undefined
}

/**
 * Returns how the region of a request stores its rows. `region` decides until the stages name the engine; with neither,
 * the result is `replicated`.
 */
export function storageModeOf(stages: readonly StepStage[], region: EngineOfRegion | undefined): StorageMode {
  const engine = engineOfRequest(stages)
  if (engine === 'rocks' || engine === 'memory') return engine
  const isAdded = engine === undefined ? region?.addedEngine !== undefined : engine !== 'raft'
  if (isAdded && !(region?.hasRaft ?? isInReplicatedEngine(stages))) return 'added'
  if (region?.hasRaft === false) return region.isInMemory === true ? 'memory' : 'rocks'
  const hasOtherReplicas = region?.storeIds.length !== 1 || stages.some(({ stage }) => stage === 'raft.send')
  return hasOtherReplicas ? 'replicated' : 'one-log'
}
