import { MetaStateMachine } from '#database/coordinator/meta/meta-state-machine'
import { timestampBounds } from '#database/coordinator/meta/meta-table'
import type { TransactionRequestOf } from '#database/engine/transactions/transaction-request'
import { timestampAt } from '#database/model/keys/timestamp'
import { plantedBugs } from '#tools/simulation/cluster/planted-bugs'
import { engineOf, inCoordinator, inStore, replaceMethod, withStateMachines, type ClusterMutant } from './mutant'
import { withHandlers } from './with-handlers'

// These runs have no final check, and no client gets a wrong answer in most of them: only the check of the promise can fail.

const cutLog = (engine: string) => `
cluster 1+1
engine ${engine}
@0/3000ms  table t
${Array.from({ length: 8 }, (_, put) => `@0/${5_000 + put * 20}ms  put t/a ${put}`).join('\n')}
@0/5500ms  snapshot store-1
@0/6000ms  get t/a`

const requestsDuringChanges = `
cluster 1+3
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5000ms  put t/z 1
@0/5100ms  split t/m
@0/8000ms  transfer t/a to store-1
@0/8000ms  transfer t/z to store-1
@0/9000ms  disconnect store-3
@0/9000ms  get t/a
@0/9100ms  merge t/a
@0/13000ms reconnect`

const slowLeader = `
cluster 1+3
@0/3000ms  table t
@0/5000ms  slow-apply leader of t/a 500
@0/5000ms  put t/a 1
@0/5300ms  get t/a
@0/6000ms  pause leader of t/a
@0/12000ms reconnect`

/** Store 2 campaigns all the time, and store 3 restarts again and again while store 1 holds a lease. */
const restartingVoter = `
cluster 1+3
@0/3000ms  table t
@0/5000ms  put t/a 1
@0/5200ms  transfer t/a to store-1
@0/6000ms  disconnect store-2 from store-1
${Array.from({ length: 12 }, (_, round) => {
  const at = (ms: number) => `@0/${7_000 + round * 2_000 + ms}ms`
  return `${at(0)} get t/a
${at(100)} disconnect store-3 from store-1
${at(110)} kill store-3
${at(120)} start store-3
${at(1_000)} reconnect
${at(1_000)} disconnect store-2 from store-1`
}).join('\n')}`

const twoCommits = `
cluster 1+1
@0/2000ms  transactional-table lists 2
@0/5500ms  append 1 to lists/a and lists/z as optimistic
@0/6000ms  append 2 to lists/a and lists/z as optimistic
@0/12000ms reconnect`

const forgottenLocks = `
cluster 1+1
@0/2000ms  transactional-table lists
@0/5000ms  append 1 to lists/b and lists/c as optimistic
@0/5500ms  suspend-client for 60000 before commit
@0/5500ms  append 2 to lists/a and lists/z as optimistic
@0/12000ms append 3 to lists/b and lists/c as optimistic
@0/40000ms reconnect`

const WAIT_MS = 2_000

/** Defects that the checks of promises notice before they do harm. */
export const invariantMutants: readonly ClusterMutant[] = [
  {
    name: 'a store cuts its log without a flush',
    caughtBy: ['durable-cuts'],
    actions: cutLog('durable'),
    plant: inStore((_store, { rawEngine }) => {
      replaceMethod(rawEngine, 'flush', () => () => Promise.resolve())
    }),
  },
  {
    name: 'a store cuts its log before the name of its snapshot is durable',
    caughtBy: ['durable-cuts'],
    actions: cutLog('memory'),
    plant: inStore(({ options: { env } }) => {
      replaceMethod(
        env.disk,
        'syncDirectory',
        (sync) => (path) => (/snapshot\/\d+$/.test(path) ? Promise.resolve() : sync(path)),
      )
    }),
  },
  {
    name: 'a write that has waited takes the newest epoch of its region',
    caughtBy: ['writes-in-range'],
    actions: requestsDuringChanges,
    plant: inStore(({ storage, options: { env } }) => {
      replaceMethod(storage, 'write', (write) => async (context, datum) => {
        await env.clock.sleep(WAIT_MS)
        return write({ ...context, epoch: context.region.epoch }, datum)
      })
    }),
  },
  {
    name: 'a read that has waited takes the newest epoch of its region',
    caughtBy: ['frozen-regions'],
    actions: requestsDuringChanges,
    plant: inStore(({ storage, options: { env } }) => {
      replaceMethod(storage, 'newReader', (newReader) => async (context) => {
        await env.clock.sleep(WAIT_MS)
        return newReader({ ...context, epoch: context.region.epoch })
      })
    }),
  },
  {
    name: 'the lease of a leader lasts longer than an election',
    caughtBy: ['one-lease'],
    actions: slowLeader,
    plant: plantedBugs['long-leases'].plant,
  },
  {
    name: 'a restarted voter forgets its promise to the leader',
    caughtBy: ['one-lease'],
    actions: restartingVoter,
    plant: inStore((_store, { raftManager }) => {
      replaceMethod(
        raftManager,
        'open',
        (open) => (options) => open({ ...options, settings: { ...options.settings, mayOweLease: false } }),
      )
    }),
  },
  {
    name: 'a leader reads before it has applied what is committed',
    caughtBy: ['current-reads'],
    actions: slowLeader,
    plant: inStore((_store, { raftManager }) => {
      replaceMethod(raftManager, 'open', (open) => async (options) => {
        const node = await open(options)
        node.readBarrier = () => Promise.resolve({ kind: 'readable', index: node.applied.index, proof: 'lease' })
        return node
      })
    }),
  },
  {
    name: 'the coordinators do not keep the limit of their timestamps',
    caughtBy: ['reserved-timestamps'],
    actions: twoCommits,
    plant: inCoordinator((_coordinator, node) => {
      withStateMachines(node, (machine) => {
        if (!(machine instanceof MetaStateMachine)) return
        replaceMethod(machine.state, 'put', (put) => (prefix, key, row) => {
          if (prefix !== timestampBounds.prefix) put(prefix, key, row)
        })
      })
    }),
  },
  {
    name: 'a store chooses its own safe point',
    caughtBy: ['safe-points'],
    actions: twoCommits,
    plant: inStore((store) => {
      replaceMethod(engineOf(store), 'collector', (collectorOf) => (regionId) => {
        const collector = collectorOf(regionId)
        if (collector === undefined) return undefined
        const now = () => timestampAt(store.options.env.clock.wallTimeMs())
        replaceMethod(collector, 'collect', (collect) => (context, _safePoint, pause) => collect(context, now(), pause))
        return collector
      })
    }),
  },
  {
    name: 'the search for old locks finds none',
    caughtBy: ['safe-points'],
    actions: forgottenLocks,
    plant: inStore((store) => {
      withHandlers(store, (handler) => async (request, call) => {
        const response = await handler(request, call)
        return request.$typeName.endsWith('.TxnScanLockRequest') ? { ...response, locks: [] } : response
      })
    }),
  },
  {
    name: 'each region commits a transaction at a time of its own',
    caughtBy: ['one-outcome'],
    actions: twoCommits,
    plant: inStore((store) => {
      replaceMethod(engineOf(store), 'transact', (transact) => (context, request) => {
        if (request.case !== 'commit') return transact(context, request)
        const { value } = request as TransactionRequestOf<'commit'>
        const commitTs = value.commitTs + BigInt(context.regionId)
        return transact(context, { case: 'commit', value: { ...value, commitTs } }) as never
      })
    }),
  },
]
