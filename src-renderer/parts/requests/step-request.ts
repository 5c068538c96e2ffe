import { compareBytes } from '#base/bytes/bytes'
import { assert } from '#base/errors/assert'
import type { TableDescription } from '#database/model/rows/table-description'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useHostNowMs } from '#renderer/services/host-age'
import { useSteppingActions } from '#renderer/services/tracing-control'
import type { KeyInput, ExpiryOptions } from '#tools/inspection/keys/keyspace'
import type { TableJob } from '#tools/inspection/tables/tables'
import { deleteRequest, getRequest, putRequest, replaceRequest } from '#tools/stepping/common/composed-request'

/**
 * Returns functions that start traced requests, which pause at every stage. They resolve with the trace id as soon as the request starts, and throw
 * API errors.
 */
export function useStepRequests() {
  const { keyspace, tables, vectors } = useApiClient()
  const actions = useSteppingActions()
  const nowMs = useHostNowMs()

  async function put(input: KeyInput, value: Uint8Array, ifAbsent = false): Promise<string> {
    const { bytes: key } = await keyspace.resolve.query({ key: input })
    const { operation, json } = (ifAbsent ? replaceRequest : putRequest)({ key, value })
    return actions.run(operation, json, 'each')
  }

  /**
   * Starts a traced `keyspace.compareAndSet`, or returns undefined if the current value is not `expected`. The request
   * compares again, because the value may change during a pause.
   */
  async function replace(
    input: KeyInput,
    expected: Uint8Array | undefined,
    value: Uint8Array,
    { timeToLiveMs, expiresAtMs }: ExpiryOptions = {},
  ): Promise<string | undefined> {
    const { key, value: present } = await keyspace.value.query({ key: input })
    const isExpected =
      present === undefined || expected === undefined ? present === expected : compareBytes(present, expected) === 0
    if (!isExpected) return undefined
    const keepsExpiry = timeToLiveMs === undefined && expected !== undefined
    const expiryMs = expiresAtMs ?? (keepsExpiry ? await keyspace.expiry.query({ key: input }) : null) ?? undefined
    const remainingMs = expiryMs === undefined ? undefined : Math.max(1, Math.round(expiryMs - nowMs.value))
    const request = replaceRequest({ key: key.bytes, value, expected, timeToLiveMs: timeToLiveMs ?? remainingMs })
    return actions.run(request.operation, request.json, 'each', { expiresAtMs: expiryMs, expected: request.expected })
  }

  function get(key: Uint8Array): Promise<string> {
    const { operation, json } = getRequest(key)
    return actions.run(operation, json, 'each')
  }

  function remove(key: Uint8Array): Promise<string> {
    const { operation, json } = deleteRequest(key)
    return actions.run(operation, json, 'each')
  }

  /** Creates a table, and pauses at the first step. */
  const createTable = async (table: TableDescription): Promise<string> =>
    traceIdOf(await tables.createInSteps.mutate(table))

  /** Creates a vector table, and pauses at the first step. */
  const createVectorTable = async (table: Parameters<typeof vectors.create.mutate>[0]): Promise<string> =>
    traceIdOf(await vectors.createInSteps.mutate(table))

  /** Deletes a table or a vector table, and pauses at the first step. */
  const dropTable = async (tableId: number): Promise<string> => traceIdOf(await tables.dropInSteps.mutate({ tableId }))

  return { put, replace, get, remove, createTable, createVectorTable, dropTable }
}

/** Returns the trace id of a job that runs step by step. */
export function traceIdOf({ traceId }: TableJob): string {
  assert(traceId !== undefined, 'a job that runs step by step has a trace')
  return traceId
}
