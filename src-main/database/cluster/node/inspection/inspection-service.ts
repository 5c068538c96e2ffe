import { noBytes } from '#base/bytes/bytes'
import { omitUndefined } from '#base/collections'
import type { Clock, Disk } from '#base/env'
import { decodeLock, lockKey, transactionFamilies } from '#database/engine/transactions/transaction-records'
import type { RaftNodeManager } from '#database/raft/node/raft-node-manager'
import type { CallLog } from '#database/raw-engines/calls/call-log'
import type { RawEngine } from '#database/raw-engines/raw-engine'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError, toErrorMessage } from '#database/rpc/errors/dingo-error'
import { checkNonNegativeInteger } from '#database/rpc/messages/int64'
import type { GarbageCollector } from '#database/store/garbage-collector'
import type { SlowRequests } from '#database/store/inspection/slow-requests'
import { storeMetaKey, metaColumnFamily, metaKeyText } from '#database/store/meta/meta-storage'
import type { LockWait, LockWaits } from '#database/store/service/lock-waits'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import type { InspectionService } from '#proto/sandbox/inspection_pb'
import type { EngineJobReporter } from '../engine-job-reporter'
import { inspectEngine } from './engine-inspection'
import { inspectRanges } from './held-ranges'
import { locateKey } from './key-location'
import type { NodeMetrics } from './node-metrics'
import { RaftInspection } from './raft-inspection'
import { countReplicaRows, inspectStore, type InspectedStore } from './store-inspection'
import type { TracedCalls } from './traced-calls'
import type { TracedLookups } from './traced-lookups'

const CALL_FILE_CHUNK_BYTES = 512 * 1024

/** The parts of a node that InspectionService reads. */
export interface InspectedNode {
  readonly disk: Disk
  readonly clock: Pick<Clock, 'wallTimeMs'>
  /** A clock that keeps running while a debugger has paused the node's own. */
  readonly runningClock: Clock
  readonly raftManager: RaftNodeManager
  readonly regionsWithoutRaft: () => ReadonlySet<number>
  readonly rawEngine: RawEngine
  /** Returns the raw engine that stores a key, which differs from `rawEngine` for the rows of MemEngine. */
  readonly rawEngineOfKey: (key: Uint8Array) => RawEngine
  readonly tracedCalls: TracedCalls
  readonly tracedLookups: TracedLookups
  readonly engineJobs: EngineJobReporter
  /** The recording of the raw engine's calls, or undefined if they are not recorded. */
  readonly callLog: CallLog | undefined
  readonly metrics: NodeMetrics
  /** The MVCC garbage collector, or undefined in a coordinator. */
  readonly garbage: Pick<GarbageCollector, 'stats'> | undefined
  /** The transactions that wait for locks, or undefined in a coordinator. */
  readonly lockWaits: Pick<LockWaits, 'list'> | undefined
  /** The slowest and the failed requests, or undefined in a coordinator. */
  readonly slowRequests: Pick<SlowRequests, 'list'> | undefined
  /** The parts of the store, or undefined in a coordinator. */
  readonly store: InspectedStore | undefined
}

/** Creates the gRPC handlers of InspectionService, which shows a node's Raft state, engine and metrics. */
export function inspectionHandlers(node: InspectedNode): ServiceHandlers<typeof InspectionService> {
  const { rawEngine, rawEngineOfKey, metrics } = node
  const raft = new RaftInspection(node)
  return {
    getRaftState: ({ regionId }) => raft.state(regionId),

    readRaftLog: ({ regionId, fromIndex, limit }) =>
      raft.entries(regionId, checkNonNegativeInteger(fromIndex, 'from_index'), limit),

    readRaftLogEntry: ({ regionId, index }) => raft.entry(regionId, checkNonNegativeInteger(index, 'index')),

    async getRegionRecord({ regionId }) {
      const key = storeMetaKey('region', checkNonNegativeInteger(regionId, 'region_id'))
      const record = await rawEngine.get(key, { columnFamily: metaColumnFamily })
      if (record !== undefined) return { key: metaKeyText(key), record }
      throw dingoError(Errno.EREGION_NOT_FOUND, text('nodeErrors.noRecord', { key: metaKeyText(key) }))
    },

    getStoreContents: (request) => inspectStore(requireStore(node), node, request),

    getHeldRanges: (request) => inspectRanges(requireStore(node), node.raftManager, request, node.clock.wallTimeMs()),

    countRows: async (request) => ({ rows: node.store && (await countReplicaRows(node.store, request)) }),

    getEngine: () => inspectEngine(rawEngine, node.runningClock, node.garbage?.stats),

    async flush() {
      await node.engineJobs.forUser(() => rawEngine.flush())
      return {}
    },

    async compact({ columnFamily }) {
      const { columnFamilies } = rawEngine
      if (columnFamily !== '' && !columnFamilies.includes(columnFamily)) {
        const message = text('nodeErrors.noColumnFamily', { columnFamily, columnFamilies: columnFamilies.join(', ') })
        throw dingoError(Errno.EILLEGAL_PARAMTETERS, message)
      }
      for (const family of columnFamily === '' ? columnFamilies : [columnFamily]) {
        await node.engineJobs.forUser(() => rawEngine.compact({ columnFamily: family }))
      }
      return {}
    },

    async locateKey({ key }) {
      return { places: await locateKey(rawEngineOfKey(key), key, node.runningClock) }
    },

    getTracedCalls: ({ traceId }) => ({ calls: node.tracedCalls.forTrace(traceId) }),

    getReadPath: ({ traceId }) => node.tracedLookups.explain(traceId),

    async listCallFiles() {
      return { files: [...((await node.callLog?.files()) ?? [])], columnFamilies: [...rawEngine.columnFamilies] }
    },

    async readCallFile({ number, offset }) {
      const piece = node.callLog?.read(
        checkNonNegativeInteger(number, 'number'),
        checkNonNegativeInteger(offset, 'offset'),
        CALL_FILE_CHUNK_BYTES,
      )
      return { piece: (await piece) ?? noBytes }
    },

    async getLockWaits() {
      const waits = await Promise.all(
        (node.lockWaits?.list() ?? []).map((wait) => activeLockWait(rawEngineOfKey(wait.key), wait)),
      )
      return { waits: waits.flatMap((wait) => wait ?? []) }
    },

    getSlowRequests: () => ({
      requests: (node.slowRequests?.list() ?? []).map(({ error, waits, ...request }) => ({
        ...omitUndefined(request),
        waitsMs: waits,
        failure: error && toErrorMessage(error),
      })),
    }),

    getMetrics: ({ takesKeyLoads }) => metrics.read(takesKeyLoads),
  }
}

function requireStore({ store }: InspectedNode): InspectedStore {
  if (store !== undefined) return store
  throw dingoError(Errno.ENOT_SUPPORT, text('nodeErrors.notStore'))
}

/** Returns a lock wait as a message, or undefined if the lock is gone, which its client will notice at its next retry. */
async function activeLockWait(rawEngine: RawEngine, { waitingMs, ...wait }: LockWait) {
  const lockBytes = await rawEngine.get(lockKey(wait.key), { columnFamily: transactionFamilies.lock })
  if (lockBytes === undefined || decodeLock(lockBytes).lockTs !== wait.lockTs) return undefined
  return { ...wait, waitingMs: Math.round(waitingMs) }
}
