import { META_FAMILY } from '#database/engine/apply/raft-record'
import type { StateMachineSnapshot } from '#database/raft/node/state-machine'
import { storedRangeOf } from '#database/store/meta/replica-record'
import { plantedBugs } from '#tools/simulation/cluster/planted-bugs'
import { engineOf, inStore, replaceMethod, withStateMachines, type ClusterMutant } from './mutant'

const keptValue = `
@0/3000ms  table t
@0/5000ms  insert t/a 1
@0/25000ms get t/a
@0/26000ms finish`

/** Defects in the data of regions. */
export const dataMutants: readonly ClusterMutant[] = [
  {
    name: 'a store applies each command twice',
    caughtBy: ['state-machine-safety', 'linearizability'],
    actions: keptValue,
    plant: plantedBugs['double-writes'].plant,
  },
  {
    name: 'a snapshot lacks the newest changes',
    caughtBy: ['same-state', 'linearizability', 'state-machine-safety'],
    actions: `
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5100ms  put t/b 2
@0/5500ms  snapshot store-1
@0/5500ms  snapshot store-2
@0/5500ms  snapshot store-3
@0/6000ms  lose-disk store-2
@0/6500ms  start store-2
@0/12000ms finish`,
    plant: inStore((_store, node) => {
      withStateMachines(node, (machine) => {
        let before: StateMachineSnapshot | undefined
        replaceMethod(machine, 'onApply', (apply) => async (batch) => {
          before = await createSnapshot()
          return apply(batch)
        })
        const createSnapshot = machine.createSnapshot.bind(machine)
        machine.createSnapshot = async () => ({ ...(before ?? (await createSnapshot())), applied: machine.applied })
      })
    }),
  },
  {
    name: 'a store that has data never starts',
    caughtBy: ['recovery'],
    actions: `
engine durable
@0/3000ms  table t
@0/5000ms  kill store-1
@0/6000ms  start store-1
@0/7000ms  finish`,
    plant: inStore((_store, { rawEngine }) => {
      const first = rawEngine.iterate({ columnFamily: META_FAMILY }).next()
      const beforeRead = async () => {
        if ((await first) !== undefined) await new Promise(() => undefined)
      }
      replaceMethod(rawEngine, 'iterate', (iterate) => (options) => {
        const found = iterate(options)
        replaceMethod(found, 'next', (next) => () => beforeRead().then(next))
        replaceMethod(found, 'nextPage', (nextPage) => () => beforeRead().then(nextPage))
        return found
      })
    }),
  },
  {
    name: 'a new leader does not know the timestamps of the last one',
    caughtBy: ['timestamps-grow'],
    actions: `
@0/3000ms  table t
@0/5000ms  transfer t/a to store-1
@0/5500ms  put t/a 1
@0/5600ms  transfer t/a to store-2
@0/6000ms  put t/a 2
@0/6100ms  transfer t/a to store-1
@0/6500ms  put t/a 3
@0/12000ms finish`,
    plant: (node) => {
      withStateMachines(node, (machine) => {
        if ('maxAppliedTs' in machine) Object.defineProperty(machine, 'maxAppliedTs', { value: 0n })
      })
    },
  },
  {
    name: 'a store cuts its log before its engine has flushed the data',
    caughtBy: ['recovery'],
    actions: `
engine durable
@0/3000ms  table t
${Array.from({ length: 30 }, (_, put) => `@0/${5_000 + put * 20}ms  put t/a ${put}`).join('\n')}
@0/6500ms  power-loss store-1 keeps none
@0/7000ms  start store-1
@0/12000ms finish`,
    plant: inStore((_store, { rawEngine }) => {
      replaceMethod(rawEngine, 'flush', () => () => Promise.resolve())
    }),
  },
  {
    name: 'the garbage collector removes the newest version of a key',
    caughtBy: ['linearizability', 'state-machine-safety'],
    actions: keptValue,
    plant: inStore((store, { rawEngine }) => {
      const engine = engineOf(store)
      replaceMethod(engine, 'collector', (collectorOf) => (regionId) => {
        const collector = collectorOf(regionId)
        if (collector === undefined) return undefined
        const collect = collector.collect.bind(collector)
        collector.collect = async (context, safePoint, pause) => {
          const range = storedRangeOf(store.regions.find(regionId)!)
          for await (const { key } of rawEngine.iterate({ range, limit: 1 })) {
            await engine.asyncWrite(context, { kind: 'delete-versions', safePoint, keys: [key], ranges: [] })
          }
          await collect(context, safePoint, pause)
        }
        return collector
      })
    }),
  },
]
