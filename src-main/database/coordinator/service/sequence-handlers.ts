import { TIMESTAMP_EPOCH_MS } from '#database/model/keys/timestamp'
import type { ServiceHandlers } from '#database/rpc/call'
import { dingoError } from '#database/rpc/errors/dingo-error'
import { toNumber } from '#database/rpc/messages/int64'
import { messageOf } from '#database/rpc/messages/plain'
import { text } from '#locales/database/text'
import { Errno } from '#proto/dingodb/error_pb'
import { TsoOpType, TsoResponseSchema, type MetaService, type TsoRequest } from '#proto/dingodb/meta_pb'
import { autoIncrements } from '../meta/meta-table'
import {
  createAutoIncrement,
  generateAutoIncrement,
  requireAutoIncrement,
  updateAutoIncrement,
} from '../model/auto-increment'
import { unknownValue } from '../model/request-checks'
import { requireTableId } from './request-fields'
import type { GetServiceContext, CoordinatorServiceContext } from './service-context'

/** Creates the MetaService handlers for the TSO and for auto-increment columns. */
export function sequenceHandlers(service: GetServiceContext): ServiceHandlers<typeof MetaService> {
  return {
    async tsoService(request) {
      switch (request.opType) {
        case TsoOpType.OP_GEN_TSO:
          return generateTimestamps(service(), request)
        case TsoOpType.OP_QUERY_TSO_INFO:
          return tsoInfo(service())
        case TsoOpType.OP_NONE:
        case TsoOpType.OP_RESET_TSO:
        case TsoOpType.OP_UPDATE_TSO: {
          const message = text('coordinatorRequests.tsoOperation', { opType: TsoOpType[request.opType] })
          throw dingoError(Errno.ENOT_SUPPORT, message)
        }
        default:
          throw unknownValue(text('coordinatorRequests.nouns.tsoOperation'), request.opType)
      }
    },

    getTsoInfo: () => tsoInfo(service()),

    getAutoIncrement(request) {
      return service().control.read((state) => ({
        startId: requireAutoIncrement(state, requireTableId(request.tableId)),
      }))
    },

    getAutoIncrements() {
      return service().control.read((state) => ({
        tableIncrements: state.list(autoIncrements).map(({ id, value }) => ({ tableId: BigInt(id), startId: value })),
      }))
    },

    createAutoIncrement(request) {
      return service().control.run((draft) => {
        createAutoIncrement(draft, requireTableId(request.tableId), request.startId)
        return {}
      })
    },

    updateAutoIncrement(request) {
      return service().control.run((draft) => {
        updateAutoIncrement(draft, requireTableId(request.tableId), request.startId, request.force)
        return {}
      })
    },

    generateAutoIncrement(request) {
      return service().control.run((draft) => generateAutoIncrement(draft, requireTableId(request.tableId), request))
    },

    /** Deletes a table's counter. It succeeds even without one, as in DingoDB. */
    deleteAutoIncrement(request) {
      return service().control.run((draft) => {
        draft.delete(autoIncrements, requireTableId(request.tableId))
        return {}
      })
    },
  }
}

async function generateTimestamps({ oracle }: CoordinatorServiceContext, request: TsoRequest) {
  const count = toNumber(request.count, 'The number of timestamps')
  const startTimestamp = await oracle.generate(count)
  return messageOf(TsoResponseSchema, { opType: request.opType, startTimestamp, count })
}

async function tsoInfo({ oracle, control, context }: CoordinatorServiceContext) {
  await control.ready()
  // A deposed leader could name a timestamp below writes that are acknowledged.
  const { next, bound, term } = await control.read(() => oracle.announce())
  const nowMs = Math.floor(context.wallTimeMs()) - TIMESTAMP_EPOCH_MS
  const opType = TsoOpType.OP_QUERY_TSO_INFO
  return messageOf(TsoResponseSchema, {
    opType,
    startTimestamp: next,
    savePhysical: bound,
    systemTime: nowMs,
    sandbox: term,
  })
}
