import { create, fromBinary, toBinary } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import type { Epoch } from '#database/model/epoch'
import { epochMessage } from '#database/rpc/messages/region'
import { text } from '#locales/database/text'
import { CmdType } from '#proto/dingodb/raft_pb'
import { TransactionCommandSchema, type TransactionCommand } from '#proto/sandbox/transaction_pb'
import type { TransactionRequest } from '../transactions/transaction-request'

/** A request of a transaction in the log. */
export interface LoggedTransaction {
  readonly request: TransactionRequest
  /** The timestamp at which the leader commits the transaction; 0 if the client does that. */
  readonly leaderTs: bigint
  /** The only term in which the entry takes effect, or 0 for any term. */
  readonly leaderTerm: number
}

/** Encodes a transaction request as the data of a log entry. */
export function encodeTransaction(
  regionId: number,
  epoch: Epoch,
  { request, leaderTs, leaderTerm }: LoggedTransaction,
): Uint8Array {
  // The request's context is dropped, because the command has its own epoch.
  const value = { ...request.value, context: undefined, requestInfo: undefined }
  const command = create(TransactionCommandSchema, {
    header: { regionId: BigInt(regionId), epoch: epochMessage(epoch) },
    request: {
      cmdType: CmdType.TXN,
      request: { case: request.case, value } as TransactionRequest,
      leaderTs,
      leaderTerm: BigInt(leaderTerm),
    },
  })
  return toBinary(TransactionCommandSchema, command)
}

/**
 * Decodes the transaction request in a log entry.
 * @throws SandboxError RAFT_STATE_MACHINE_FAILED if it is another command.
 */
export function decodeTransaction(bytes: Uint8Array): Pick<TransactionCommand, 'header'> & LoggedTransaction {
  const { header, request } = fromBinary(TransactionCommandSchema, bytes)
  if (request?.request.case === undefined) {
    throw new SandboxError('RAFT_STATE_MACHINE_FAILED', text('dataErrors.entryNewer', { what: 'transaction' }))
  }
  const { leaderTs, leaderTerm } = request
  return { ...(header && { header }), request: request.request, leaderTs, leaderTerm: Number(leaderTerm) }
}
