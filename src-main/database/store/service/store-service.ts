import { readModes } from '#database/engine/engine-context'
import type { ServiceHandlers } from '#database/rpc/call'
import { VERSION_TAG } from '#database/rpc/messages/node-identity'
import type { HelloRequest, StoreService } from '#proto/dingodb/store_pb'
import { readHandlers, writeHandlers } from './key-value-handlers'
import type { StoreServiceContext } from './region-handler'
import type { ServiceSettings } from './request-checks'
import { scanHandlers } from './scan-handlers'
import { transactionReadHandlers } from './transaction-reads'
import { transactionWriteHandlers } from './transaction-writes'

/**
 * Creates the handlers for raw pairs and transactions (store.proto), without backup and restore. Their checks have
 * DingoDB's order, codes and hints.
 */
export function createStoreService(context: StoreServiceContext): ServiceHandlers<typeof StoreService> {
  const { settings } = context
  return {
    ...readHandlers(context),
    ...writeHandlers(context),
    ...scanHandlers(context),
    ...transactionReadHandlers(context),
    ...transactionWriteHandlers(context),
    ...helloHandlers(context),

    /** Changes settings. Results have `is_already_set` on success, and `is_error_occurred` for a bad name or value. */
    controlConfig: ({ controlConfigVariable }) => ({
      controlConfigVariable: controlConfigVariable.map(({ name, value }) => {
        const isAlreadySet = setVariable(settings, name, value)
        return { name, value, isAlreadySet, isErrorOccurred: !isAlreadySet }
      }),
    }),
  }
}

/** Creates the handlers of Hello and GetMemoryInfo, which StoreService and IndexService share. */
export function helloHandlers({ regions, server, report }: StoreServiceContext) {
  return {
    /** Like DingoDB, returns either just the version, or also region counts and, on request, metrics. */
    hello({ isJustVersionInfo, getRegionMetrics }: Pick<HelloRequest, 'isJustVersionInfo' | 'getRegionMetrics'>) {
      const versionInfo = {}
      if (isJustVersionInfo) return { versionInfo: { gitTagName: VERSION_TAG } }
      const replicas = regions.list()
      const response = {
        versionInfo,
        regionCount: BigInt(replicas.length),
        regionLeaderCount: BigInt(replicas.filter((region) => region.leaderStoreId === server.storeId).length),
      }
      if (!getRegionMetrics) return response
      return { ...response, regionMetrics: replicas.flatMap((region) => report.regionMetrics(region.id) ?? []) }
    },

    getMemoryInfo: () => ({ versionInfo: {}, storeOwnMetrics: report.storeOwnMetrics() }),
  }
}

/** Changes one setting. Returns false if the variable is unknown or the value is invalid. */
function setVariable(settings: ServiceSettings, name: string, value: string): boolean {
  if (name === 'read_mode') {
    const mode = readModes.find((candidate) => candidate === value)
    settings.readMode = mode ?? settings.readMode
    return mode !== undefined
  }
  const count = Number(value)
  if (name !== 'max_pending_requests' || !Number.isSafeInteger(count) || count < 1) return false
  settings.maxPendingRequests = count
  return true
}
