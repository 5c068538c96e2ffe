import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { IndexService } from '#proto/dingodb/index_pb'
import type { StoreServiceContext } from '../service/region-handler'
import { helloHandlers } from '../service/store-service'
import { vectorReadHandlers } from './vector-reads'
import { vectorSearchHandlers } from './vector-search'
import { vectorWriteHandlers } from './vector-writes'

/** Creates the handlers of index.proto. Every store serves vectors here; DingoDB has separate index nodes. */
export function createIndexService(context: StoreServiceContext): ServiceHandlers<typeof IndexService> {
  const transactionMethods = Object.keys(IndexService.method).filter((name) => name.startsWith('txn'))
  return {
    ...Object.fromEntries(transactionMethods.map((name) => [name, refuseTransaction])),
    ...helloHandlers(context),
    ...vectorWriteHandlers(context),
    ...vectorReadHandlers(context),
    ...vectorSearchHandlers(context),
  }
}

function refuseTransaction(): never {
  throw dingoError(Errno.ENOT_SUPPORT, text('vectorTables.noTransactions'))
}
