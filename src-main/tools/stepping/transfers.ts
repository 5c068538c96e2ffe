import { create } from '@bufbuild/protobuf'
import { SandboxError } from '#base/errors/sandbox-error'
import { textOfBytes } from '#base/strings/visible-text'
import type { ClusterClient } from '#database/client/cluster-client'
import type { TransactionOptions } from '#database/client/transactions/transaction'
import { USER_KEY_OFFSET } from '#database/model/keys/store-key'
import { text } from '#locales/tools/text'
import { TxnCommitResponseSchema } from '#proto/dingodb/store_pb'
import { parseAmount } from './common/amount'
import type { ComposedOperation } from './composed-operation'

/** The default options of a transfer. Locks expire soon, because lessons stop programs that have locked rows. */
const DEFAULT_OPTIONS: TransactionOptions = { lockLifeMs: 3_000, mayCommitEarly: false }

/** An amount that moves from one row to another, in one transaction. */
export interface Transfer {
  readonly amount: number
  readonly from: Uint8Array
  readonly to: Uint8Array
}

/**
 * Moves an amount between two rows in one transaction.
 * @throws SandboxError INVALID_ARGUMENT if a row is missing or holds no integer, and the errors of
 * `TransactionClient.run`
 */
export function transfer(
  client: ClusterClient,
  { amount, from, to }: Transfer,
  overrides: TransactionOptions = {},
): Promise<void> {
  return client.transactions.run(
    async (transaction) => {
      const fromBalance = requireAmount(from, await transaction.get(from))
      const toBalance = requireAmount(to, await transaction.get(to))
      await transaction.put(from, encodeAmount(fromBalance - amount))
      await transaction.put(to, encodeAmount(toBalance + amount))
    },
    { ...DEFAULT_OPTIONS, ...overrides },
  )
}

/** Wraps a transfer as an operation that can be traced. */
export const tracedTransfer = (request: Transfer): ComposedOperation => ({
  firstKey: request.from,
  responseSchema: TxnCommitResponseSchema,
  run: async (client, observer) => {
    await transfer(client, request, { observer })
    return create(TxnCommitResponseSchema)
  },
})

function requireAmount(key: Uint8Array, value: Uint8Array | undefined): number {
  const amount = parseAmount(value)
  if (amount !== undefined) return amount
  throw new SandboxError(
    'INVALID_ARGUMENT',
    text('requestErrors.noAmount', { key: text.key(textOfBytes(key.subarray(USER_KEY_OFFSET))) }),
  )
}

const encodeAmount = (amount: number): Uint8Array => new TextEncoder().encode(String(amount))
