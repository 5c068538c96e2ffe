import { fromBinary, toBinary } from '@bufbuild/protobuf'
import type { OpenNode } from '#database/cluster/node/node-platform'
import { MetaStateMachine, type MetaResult } from '#database/coordinator/meta/meta-state-machine'
import { jobs, regions, tables, timestampBounds } from '#database/coordinator/meta/meta-table'
import type { RaftNode } from '#database/raft/node/raft-node'
import type { OnAppended } from '#database/tracing/stage'
import { RegionState } from '#proto/dingodb/common_pb'
import { RegionInternalSchema } from '#proto/dingodb/coordinator_internal_pb'
import { JobSchema } from '#proto/dingodb/coordinator_pb'
import { MetaIncrementSchema, type MetaIncrement } from '#proto/sandbox/coordinator_meta_pb'
import { inCoordinator, inStore, replaceMethod, withStateMachines, type ClusterMutant } from './mutant'

type Propose = (data: Uint8Array, onAppended?: OnAppended) => ReturnType<RaftNode<unknown>['propose']>

/** Changes how the coordinator proposes increments. */
function withProposals({ raftManager }: OpenNode, replacement: (propose: Propose) => Propose): void {
  replaceMethod(raftManager, 'open', (open) => async (options) => {
    const node = await open(options)
    node.propose = replacement(node.propose.bind(node)) as typeof node.propose
    return node
  })
}

const writtenRegions = ({ changes }: MetaIncrement) =>
  changes.flatMap(({ table, change }) => {
    if (table !== regions.prefix || change.case !== 'put') return []
    return [{ change, region: fromBinary(RegionInternalSchema, change.value) }]
  })

const createdRegions = (increment: MetaIncrement) =>
  writtenRegions(increment).filter(({ region }) => region.epoch === 0n)

function withoutChild(increment: MetaIncrement): void {
  const child = writtenRegions(increment).find(
    ({ region: { state, definition } }) => state === RegionState.REGION_NEW && (definition?.epoch?.version ?? 0n) > 1n,
  )
  increment.changes = increment.changes.filter(({ change }) => change !== child?.change)
}

/** The second region of a table gets the range of the first. */
function withSharedRange(increment: MetaIncrement): void {
  const [first, second] = createdRegions(increment)
  const range = first?.region.definition?.range
  if (second?.region.definition === undefined || range === undefined) return
  second.region.definition.range = range
  second.change.value = toBinary(RegionInternalSchema, second.region)
}

function withoutSecondRegion(increment: MetaIncrement): void {
  const [, second] = createdRegions(increment)
  increment.changes = increment.changes.filter(({ change }) => change !== second?.change)
}

/** Only one store must have frozen the source. */
function withEarlyMerge({ changes }: MetaIncrement): void {
  for (const { table, change } of changes) {
    if (table !== jobs.prefix || change.case !== 'put') continue
    const job = fromBinary(JobSchema, change.value)
    const freezeChecks = job.name === 'MergeRegion' ? job.tasks[1] : undefined
    if (freezeChecks === undefined) continue
    freezeChecks.storeOperations = freezeChecks.storeOperations.slice(0, 1)
    change.value = toBinary(JobSchema, job)
  }
}

/** Incarnations are counted from there. */
function withoutIncarnations(increment: MetaIncrement): void {
  for (const { change, region } of writtenRegions(increment)) {
    change.value = toBinary(RegionInternalSchema, { ...region, epoch: -1n })
  }
}

const changingIncrements = (change: (increment: MetaIncrement) => void) =>
  inCoordinator((_coordinator, node) => {
    withProposals(node, (propose) => (data, onAppended) => {
      const increment = fromBinary(MetaIncrementSchema, data)
      change(increment)
      return propose(toBinary(MetaIncrementSchema, increment), onAppended)
    })
  })

const threeRegions = `
@0/3000ms  table t 2
@0/5000ms  split t/m
@0/8000ms  finish`

/** Defects in the coordinators. */
export const coordinatorMutants: readonly ClusterMutant[] = [
  {
    name: 'the coordinators give two regions the same range',
    caughtBy: ['no-overlap'],
    actions: threeRegions,
    plant: changingIncrements(withSharedRange),
  },
  {
    name: 'the coordinators forget a region of a table',
    caughtBy: ['no-gap'],
    actions: threeRegions,
    plant: changingIncrements(withoutSecondRegion),
  },
  {
    name: 'the coordinators believe a split without its new region',
    caughtBy: ['no-gap'],
    actions: threeRegions,
    plant: changingIncrements(withoutChild),
  },
  {
    name: 'the coordinators merge a region before all its replicas are frozen',
    caughtBy: ['node-failed'],
    actions: `
@0/3000ms  table t
@0/5000ms  split t/m
@0/7500ms  transfer t/a to store-1
@0/7500ms  transfer t/z to store-2
@0/8500ms  delay store-1 to store-3 2000
@0/8600ms  merge t/a
@0/12000ms reconnect
@0/14000ms finish`,
    plant: changingIncrements(withEarlyMerge),
  },
  {
    name: 'a replica that returns to a store is the same member as before',
    caughtBy: ['durable-recovery'],
    actions: `
cluster 3+4
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5500ms  move t/a to store-4
@0/8500ms  move t/a to store-1
@0/11500ms move t/a to store-2
@0/14500ms move t/a to store-3
@0/18000ms finish`,
    plant: (node) => {
      changingIncrements(withoutIncarnations)(node)
      inStore(({ meta: { regions } }) => {
        replaceMethod(regions, 'checkAddable', (check) => (regionId, range) => {
          check(regionId, range, Infinity)
        })
      })(node)
    },
  },
  {
    name: 'the coordinators accept a change that is based on an old state',
    caughtBy: ['no-overlap', 'no-gap', 'recovery', 'epoch-grows', 'linearizability'],
    actions: `
@0/3000ms  table t
@0/5500ms  drop t
@0/15000ms finish`,
    plant: inCoordinator(({ options }, node) => {
      // Repeated changes are harmless as long as they are checked.
      withProposals(node, (propose) => (data, onAppended) => {
        const { changes } = fromBinary(MetaIncrementSchema, data)
        if (changes.some(({ table, change }) => table === tables.prefix && change.case === 'put')) {
          options.env.clock.setTimer(5_000, () => {
            propose(data).catch(() => undefined)
          })
        }
        return propose(data, onAppended)
      })
      withStateMachines(node, (machine) => {
        if (!(machine instanceof MetaStateMachine)) return
        replaceMethod(machine, 'onApply', (apply) => async ({ entries, membership }) => {
          const results: MetaResult[] = []
          for (const entry of entries) {
            const increment = fromBinary(MetaIncrementSchema, entry.data)
            increment.baseIndex = BigInt(machine.lastIncrementIndex)
            const data = entry.data.length === 0 ? entry.data : toBinary(MetaIncrementSchema, increment)
            results.push(...(await apply({ entries: [{ ...entry, data }], membership })))
          }
          return results
        })
      })
    }),
  },
  {
    name: 'a new leader of the coordinators allocates timestamps by its own clock',
    caughtBy: ['timestamps-grow'],
    actions: `
@0/3000ms  clock coordinator-1 ahead 9000
@0/3100ms  table t
@0/5000ms  put t/k 1
@0/6000ms  kill coordinator-1
@0/11500ms put t/k 2
@0/12000ms finish`,
    plant: inCoordinator((_coordinator, node) => {
      withStateMachines(node, (machine) => {
        if (!(machine instanceof MetaStateMachine)) return
        replaceMethod(
          machine.state,
          'get',
          (get) => (table, key) => (table.prefix === timestampBounds.prefix ? undefined : get(table, key)),
        )
      })
    }),
  },
  {
    name: 'a coordinator whose data was lost votes at once',
    caughtBy: ['durable-promises', 'leader-completeness', 'election-safety', 'node-failed'],
    actions: `
@0/3000ms  disconnect coordinator-3
@0/3100ms  table t 3
@0/6000ms  lose-disk coordinator-2
@0/6100ms  kill coordinator-1
@0/6200ms  reconnect
@0/6300ms  start coordinator-2
@0/12000ms finish`,
    plant: inCoordinator(({ options }) => {
      Object.assign(options, { hasLostData: false })
    }),
  },
]
