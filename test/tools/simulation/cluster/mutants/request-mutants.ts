import type { Replica } from '#database/model/replica'
import { errnoOf } from '#database/rpc/errors/dingo-error'
import { epochMessage } from '#database/rpc/messages/region'
import { Errno } from '#proto/dingodb/error_pb'
import { plantedBugs } from '#tools/simulation/cluster/planted-bugs'
import { inStore, replaceMethod, type ClusterMutant } from './mutant'
import { changingEpochs, withHandlers } from './with-handlers'

/** A sleeping group does not answer a write while the clock of the run is stopped. */
const acceptedByMistake = ['misrouted-request', 'no-exception']

const oneTable = `
@0/3000ms  table t
@0/5000ms  finish`

const movedReplica = `
@0/3000ms  table t
@0/4000ms  add-store
@0/6000ms  move t/k to store-4
@0/12000ms finish`

/** Clients 1 and 3 do not notice that another store leads, and ask the old leader when it resumes. */
const readsFromOldLeader = `
@0/3000ms  table t
@0/5000ms  put t/k old
@0/5100ms  get t/k
@0/5200ms  get t/k
@0/5300ms  get t/k
@0/6000ms  pause leader of t/k
@0/6100ms  get t/k
@0/11000ms get t/k
@0/11001ms get t/k
@0/11002ms put t/k new
@0/11501ms get t/k
@0/11502ms get t/k
@0/12000ms resume store-1
@0/12000ms resume store-2
@0/12000ms resume store-3
@0/13000ms finish`

/** The old leader pauses when it has sent a write. No other client reads. */
const onlyEagerReads = `
@0/2000ms  eager-client
@0/3000ms  table t
@0/5000ms  put t/k old
@0/6000ms  pause leader of t/k after entries for 6000
@0/6000ms  put t/k lost
@0/13000ms finish`

/**
 * The leader applies the split 3 s later than the others, so the new region soon has a leader and new values elsewhere.
 *
 * @param readMs must choose client 3, which has written the old value and knows nothing of the split
 */
const splitOnSlowLeader = (readMs: number) => `
@0/3000ms  table t
@0/5000ms  put t/a old
@0/5100ms  transfer t/a to store-1
@0/6500ms  slow-apply store-1 3000
@0/6600ms  split t/m
@0/8602ms  put t/a new
@0/${readMs}ms get t/a
@0/14000ms finish`

const putAndDelete = `
@0/3000ms  table t
@0/5000ms  put t/k 1
@0/5500ms  slow-apply leader of t/k 500
@0/6000ms  put t/k 2
@0/6100ms  get t/k
@0/7000ms  delete t/k
@0/9000ms  finish`

/** Defects in how stores answer requests. */
export const requestMutants: readonly ClusterMutant[] = [
  {
    name: 'a store does not check the epoch of requests',
    caughtBy: acceptedByMistake,
    actions: oneTable,
    plant: changingEpochs((_asked, own) => own),
  },
  {
    name: 'a store accepts requests with an epoch that it has not reached',
    caughtBy: acceptedByMistake,
    actions: oneTable,
    plant: changingEpochs((asked, own) => (asked.version > own.version ? own : asked)),
  },
  {
    name: 'a store refuses clients that do not know the members of its region',
    caughtBy: ['misrouted-request'],
    actions: movedReplica,
    plant: changingEpochs((asked, { confVersion }) => ({
      ...asked,
      version: asked.confVersion === confVersion ? asked.version : 0n,
    })),
  },
  {
    name: 'a store answers requests for keys of other regions',
    caughtBy: ['misrouted-request'],
    actions: oneTable,
    plant: inStore((store) => {
      withHandlers(store, (handler) => async (request, call) => {
        try {
          return await handler(request, call)
        } catch (thrown) {
          if (errnoOf(thrown) === Errno.EKEY_OUT_OF_RANGE) return {}
          throw thrown
        }
      })
    }),
  },
  {
    name: 'a store throws an unexpected error when a key is deleted',
    caughtBy: ['no-exception'],
    actions: putAndDelete,
    plant: inStore(({ storage }) => {
      replaceMethod(storage, 'write', (write) => (context, datum) => {
        if (datum.kind === 'delete-batch') throw new TypeError('The key is undefined.')
        return write(context, datum)
      })
    }),
  },
  {
    name: 'a store answers reads without a lease or a quorum',
    caughtBy: ['linearizability'],
    actions: readsFromOldLeader,
    plant: inStore(({ storage }) => {
      replaceMethod(storage, 'newReader', (newReader) => (context) => newReader({ ...context, readMode: 'leader' }))
    }),
  },
  {
    name: 'a store does not notice that a region was split while a read waited',
    caughtBy: ['linearizability'],
    actions: splitOnSlowLeader(9_302),
    plant: inStore((store) => {
      const { storage, regions } = store
      replaceMethod(storage, 'newReader', () => (context) => storage.engineOf(context.region).newReader(context))
      withHandlers(store, (handler) => (request, call) => {
        const { context } = request
        if (context?.regionEpoch === undefined) return handler(request, call)
        const { regionEpoch: asked } = context
        let checks = 0
        const changing = {
          ...context,
          get regionEpoch() {
            const replica = regions.find(Number(context.regionId))
            return checks++ === 0 || replica === undefined ? asked : { ...asked, ...epochMessage(replica.epoch) }
          },
        }
        return handler({ ...request, context: changing }, call)
      })
    }),
  },
  {
    name: 'requests see a split later than it counts as applied',
    caughtBy: ['linearizability'],
    actions: splitOnSlowLeader(10_202),
    plant: inStore(({ meta, options }) => {
      const before = new Map<number, Replica>()
      replaceMethod(meta.regions, 'update', (update) => async (updates, write) => {
        for (const region of meta.regions.all()) before.set(region.id, { ...region })
        await update(updates, write)
        options.env.clock.setTimer(2_000, () => {
          before.clear()
        })
      })
      replaceMethod(meta, 'find', (find) => (regionId) => before.get(regionId) ?? find(regionId))
    }),
  },
  {
    name: 'a store relies on its lease for too long',
    caughtBy: ['linearizability'],
    actions: readsFromOldLeader,
    plant: plantedBugs['long-leases'].plant,
  },
  {
    name: 'an old leader still answers the eager client',
    caughtBy: ['linearizability'],
    actions: onlyEagerReads,
    plant: plantedBugs['long-leases'].plant,
  },
  {
    name: 'a store acknowledges writes before they are applied',
    caughtBy: ['linearizability', 'repeatable-reads', 'timestamps-grow'],
    actions: putAndDelete,
    plant: plantedBugs['early-results'].plant,
  },
]
