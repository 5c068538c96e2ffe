import { SandboxError } from '#base/errors/sandbox-error'
import { formatLocation } from '#database/client/regions/region-route'
import { roleOfStore } from '#database/model/store'
import { DebugType } from '#proto/dingodb/debug_pb'
import { ignoreCallFailure } from '../coverage'
import { parseVersionTag } from '../nodes/node-versions'
import { heartbeatAgeMs } from '../nodes/read-stores'
import type { ServerAnswer, StoreServer } from './common/store-views'
import { contactSource, readRecordIds, type StoreSource } from './store-source'

/**
 * Reads a store's description of itself. If the store does not answer, the result has the error and what the maps say.
 * @throws SandboxError CANCELLED, CLIENT_CLOSED
 */
export async function readStoreServer(source: StoreSource): Promise<StoreServer> {
  const { reader, store, maps, hasCoordinators } = source
  const outcome = await askServer(source).then(
    (answer) => ({ answer }),
    (thrown: unknown) => {
      ignoreCallFailure(thrown)
      return { error: SandboxError.from(thrown).serialize() }
    },
  )
  return {
    takenAtMs: reader.nowMs,
    storeId: store.id,
    role: roleOfStore(store),
    serverAddress: formatLocation(store.serverLocation),
    raftAddress: formatLocation(store.raftLocation),
    hasCoordinators,
    heartbeatAgeMs: hasCoordinators ? heartbeatAgeMs(store, maps.takenAtMs) : undefined,
    folder: reader.folders?.folders.find(({ role, nodeId }) => role === 'store' && nodeId === store.id)?.path,
    ...outcome,
  }
}

async function askServer(source: StoreSource): Promise<ServerAnswer> {
  const { store, options } = source
  const node = await contactSource(source)
  const [{ ids, leaderIds }, tag, report] = await Promise.all([
    readRecordIds(node, options),
    node.versionTag(roleOfStore(store), options).catch(ignoreCallFailure),
    node.debug(DebugType.STORE_METRICS, [], options).catch(ignoreCallFailure),
  ])
  const metrics = report?.storeMetrics?.metrics?.storeOwnMetrics
  return {
    recordCount: ids.length,
    leaderCount: source.reader.folders ? undefined : leaderIds.length,
    version: tag ? (parseVersionTag(tag) ?? tag) : undefined,
    disk: capacityOf(metrics?.systemTotalCapacity, metrics?.systemFreeCapacity),
    memory: capacityOf(metrics?.systemTotalMemory, metrics?.systemAvailableMemory),
    // Only this figure is in KiB.
    peakMemoryBytes: Number(metrics?.processUsedMemory ?? 0n) * 1024 || undefined,
    readOnlyReason: metrics?.isReadyOnly === true ? metrics.readOnlyReason : undefined,
  }
}

/** A store reports zeros until it has measured its machine. */
const capacityOf = (total = 0n, free = 0n) =>
  total > 0n ? { totalBytes: Number(total), freeBytes: Number(free) } : undefined
