import { idOf } from '../truth'
import { EXPLAINS, type LessonClaims } from './lesson-check'
import { areSame, type LiveTruth } from './live-truth'

const enginesOn = (truth: LiveTruth, store: unknown) => Object.values(truth.regions(store)).map(({ engine }) => engine)
const isOn = (truth: LiveTruth, engine: string) => truth.regions(truth.stores[0])[truth.regionId]?.engine === engine
const isOnlyOn = (truth: LiveTruth, store: unknown) => areSame(truth.stores, [idOf(store)]) && !truth.replica(store)
const writesDirectly = (truth: LiveTruth) =>
  truth.stores.length === 1 && isOnlyOn(truth, truth.stores[0]) && truth.isPausedAt('rawEngine.write', truth.stores[0])
const hasRead = (truth: LiveTruth, value: string) => truth.isDone && (truth.calls.at(-1)?.end?.value ?? '') === value

/** For the lesson "Three engines". */
export const engineLessonClaims: LessonClaims<LiveTruth> = {
  '{leader} has three engines': ({ leader }, truth) =>
    areSame(enginesOn(truth, leader), ['STORE_ENG_RAFT_STORE', 'STORE_ENG_MONO_STORE', 'STORE_ENG_MEMORY']),
  'RaftKvEngine has put your row': ({ leader }, truth) =>
    isOn(truth, 'STORE_ENG_RAFT_STORE') &&
    truth.holders('ada').length >= 2 &&
    truth.isPausedAt('rawEngine.write', leader) &&
    truth.row('ada', leader).value === undefined,
  'RocksEngine has no Raft log': (_named, truth) => isOn(truth, 'STORE_ENG_MONO_STORE') && writesDirectly(truth),
  'MemEngine also writes directly': (_named, truth) => isOn(truth, 'STORE_ENG_MEMORY') && writesDirectly(truth),
  'All three tables have your row': ({ leader }, truth) =>
    truth.isDone && truth.will((then) => !then.isRunning(leader)),
  'The store saves the metadata': EXPLAINS,
  'Restart the store, and then': EXPLAINS,
  'Restart {leader}': ({ leader }, truth) => isOnlyOn(truth, leader),
  'MemEngine finds no row': ({ leader }, truth) =>
    isOn(truth, 'STORE_ENG_MEMORY') && isOnlyOn(truth, leader) && hasRead(truth, ''),
  'RocksEngine finds your row': ({ leader }, truth) =>
    isOn(truth, 'STORE_ENG_MONO_STORE') && isOnlyOn(truth, leader) && hasRead(truth, 'hello'),
  'RaftKvEngine has your row on three': ({ leader }, truth) =>
    truth.leads(leader) &&
    isOn(truth, 'STORE_ENG_RAFT_STORE') &&
    truth.holders('ada').length === 3 &&
    hasRead(truth, 'hello'),
  'MemEngine loses its rows': EXPLAINS,
}
