import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { plainOf } from '#database/rpc/messages/plain'
import { Errno } from '#proto/dingodb/error_pb'
import type { SplitKeyService } from '#proto/sandbox/scheduling_pb'
import { storageContext } from '../storage'
import type { StoreServiceContext } from './region-handler'

/** Creates the handler that finds the key at which a region can be split. */
export function createSplitKeyService({
  regions,
  storage,
  server,
}: Pick<StoreServiceContext, 'regions' | 'storage' | 'server'>): ServiceHandlers<typeof SplitKeyService> {
  return {
    async findSplitKey(request) {
      const { regionId, ...splitPosition } = plainOf(request)
      const region = regions.find(regionId)
      if (region?.leaderStoreId !== server.storeId) {
        throw dingoError(Errno.ERAFT_NOTLEADER, `This store does not lead region ${regionId}.`)
      }
      const reader = await storage.newReader(storageContext(region, 'local'))
      const key = await reader.findSplitKey(region.range, splitPosition)
      return key === undefined ? {} : { key }
    },
  }
}
