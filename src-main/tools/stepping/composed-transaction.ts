import { create } from '@bufbuild/protobuf'
import { areSameBytes } from '#base/bytes/bytes'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ClusterClient } from '#database/client/cluster-client'
import { parseRequest } from '#database/client/composed-call'
import type { Transaction } from '#database/client/transactions/transaction'
import { conflictError } from '#database/client/transactions/transaction-errors'
import type { ComposedRequest } from '#database/tracing/tracing-views'
import { text } from '#locales/tools/text'
import {
  Op,
  TxnCommitResponseSchema,
  TxnGetRequestSchema,
  TxnGetResponseSchema,
  TxnPrewriteRequestSchema,
  type Mutation,
} from '#proto/dingodb/store_pb'
import type { ComposedOperation } from './composed-operation'

/**
 * Parses `TxnGet` (its `key`) and `Transaction` (the `mutations` of a TxnPrewriteRequest). The client fills in the
 * other fields, and always uses two-phase commit so that users see both phases.
 * @returns undefined for other operations
 * @throws SandboxError INVALID_ARGUMENT
 */
export function parseComposedTransaction({
  operation,
  json,
  expected,
}: ComposedRequest): ComposedOperation | undefined {
  if (operation === 'TxnGet') {
    const { key } = parseRequest(TxnGetRequestSchema, json)
    return {
      firstKey: requireKey(key),
      responseSchema: TxnGetResponseSchema,
      run: async (client, observer) => {
        const value = await client.transactions.run((transaction) => transaction.get(key), { observer })
        return create(TxnGetResponseSchema, value && { value })
      },
    }
  }
  if (operation !== 'Transaction') return undefined
  const { mutations } = parseRequest(TxnPrewriteRequestSchema, json)
  for (const { key } of mutations) requireKey(key)
  const firstKey = requireKey(mutations[0]?.key)
  return {
    firstKey,
    responseSchema: TxnCommitResponseSchema,
    run: async (client, observer) => {
      const write = async (transaction: Transaction) => {
        // Each attempt compares again. A commit after this read conflicts with the attempt, which has already begun.
        if (expected !== undefined && !(await hasValue(client, firstKey, expected))) return false
        for (const mutation of mutations) await applyMutation(transaction, mutation)
        return true
      }
      const isWritten = await client.transactions.run(write, { observer, mayCommitEarly: false })
      if (!isWritten) throw conflictError(firstKey, text('requestErrors.keyChanged', { key: text.key(firstKey) }))
      return create(TxnCommitResponseSchema)
    },
  }
}

/** Compares a row in a transaction of its own, so that the user steps only through the write. */
async function hasValue(client: ClusterClient, key: Uint8Array, expected: Uint8Array): Promise<boolean> {
  const value = await client.transactions.run((transaction) => transaction.get(key))
  return value !== undefined && areSameBytes(value, expected)
}

function applyMutation(transaction: Transaction, { op, key, value }: Mutation): Promise<void> {
  switch (op) {
    case Op.Put:
      return transaction.put(key, value)
    case Op.PutIfAbsent:
      return transaction.insert(key, value)
    case Op.Delete:
      return transaction.delete(key)
    default:
      throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.notInTransactions', { operation: Op[op] }), {
        advice: text('advice.oneOf', { names: 'Put, PutIfAbsent, Delete' }),
        details: { field: 'json' },
      })
  }
}

function requireKey(key: Uint8Array | undefined): Uint8Array {
  if (key !== undefined && key.length > 0) return key
  throw new SandboxError('INVALID_ARGUMENT', text('requestErrors.needsKey'), { details: { field: 'json' } })
}
