import { isBuiltInEngine } from '#database/model/rows/table-description'
import { classOfEngine } from '#database/tracing/common/request-engine'
import type { StageEvent } from '#database/tracing/stage-event'

/** The class names of the components that are the same on every store. */
export const partNames = {
  service: 'StoreService',
  storage: 'Storage',
  ...classOfEngine,
  raftNodes: 'RaftNodeManager',
  ownRaw: 'RawMemEngine',
  controller: 'RegionController',
  meta: 'StoreMetaManager',
  serverMeta: 'StoreServerMeta',
  regionMeta: 'StoreRegionMeta',
} as const

/** A component drawn as a box inside or beside a store. `ownRaw` is MemEngine's private raw engine. */
export type StorePart = keyof typeof partNames | 'stateMachine' | 'raw' | 'client' | 'coordinators' | AddedPart
type AddedPart = `added:${string}`

/** Returns the box that `part` names in an address, or undefined if not every store has such a box. */
export const linkedPart = (name: unknown): StorePart | undefined =>
  [...Object.keys(partNames), 'stateMachine', 'raw'].find((part): part is StorePart => part === name)

/** Returns the box of an engine. That of an added one has a prefix, because its name may be that of another box. */
export const partOfEngine = (engine: string): StorePart => (isBuiltInEngine(engine) ? engine : `added:${engine}`)

/** Whether a box is that of an added Engine. */
export const isAddedPart = (part: StorePart): part is AddedPart => part.startsWith('added:')

/** Returns the name of the added Engine in a box. */
export const engineOfPart = (part: AddedPart): string => part.slice('added:'.length)

/** Returns the key of a box's texts, which all added Engines share. */
export const textKeyOf = (part: StorePart) => (isAddedPart(part) ? 'added' : part)

/** The box in which each stage happens. The first pattern that matches the stage's name wins. */
const partsOfStages: ReadonlyArray<readonly [RegExp, StorePart | 'engine']> = [
  [/^client\./, 'client'],
  [/^coordinator\./, 'coordinators'],
  [/^service\./, 'service'],
  [/^storage\./, 'storage'],
  [/^(engine|closure|index)\./, 'engine'],
  [/^rawEngine\./, 'raw'],
  [/^(stateMachine\.|snapshot\.|region\.(split|freeze|unfreeze|merge|peersChanged)$)/, 'stateMachine'],
  [/^region\.(saveMeta|update|report)/, 'regionMeta'],
  [/^region\./, 'controller'],
]

/** Returns the box in which a stage happens, given the engine of the stage's region. */
export function partOfStage({ stage }: Pick<StageEvent, 'stage'>, engine: string): StorePart {
  const [, part = 'raftNodes'] = partsOfStages.find(([pattern]) => pattern.test(stage)) ?? []
  if (part === 'engine' || (part === 'raftNodes' && engine !== 'raft')) return partOfEngine(engine)
  return part === 'raw' && engine === 'memory' ? 'ownRaw' : part
}

/** Returns the class name for a raw engine's reported name, or undefined for a user's own engine. */
export function rawEngineClass(name: string): string | undefined {
  return new Map([
    ['RocksDB', 'RawRocksEngine'],
    ['LevelDB', 'RawLevelEngine'],
    ['memory', 'RawMemEngine'],
  ]).get(name)
}
