import { fromBinary } from '@bufbuild/protobuf'
import type { Clock } from '#base/env'
import type { Timer } from '#base/env/time/clock'
import type { OperationOptions } from '#database/client/calls/deadline'
import { isTransactionalKey } from '#database/model/keys/store-key'
import type { TraceController } from '#database/tracing/controller/trace-controller'
import type { TraceView, ComposedRequest } from '#database/tracing/tracing-views'
import { TxnGetResponseSchema, KvGetResponseSchema } from '#proto/dingodb/store_pb'
import { firstExistingKey } from '../inspection/keys/scan-pairs'
import { type PossibleKeys, storeKeysOf } from '../inspection/keys/typed-key'
import { checkExpiry } from '../operations/check-expiry'
import type { OperatedCluster } from '../operations/operated-cluster'
import { findKeyToChange, readRow } from '../operations/rows'
import type { RowPair } from '../row-files/row-files'
import { putRequest, getRequest } from './common/composed-request'

type SignalOption = Pick<OperationOptions, 'signal'>

/** A request for one row that can be traced, with the row's key in the store. */
export interface TracedRowRequest {
  readonly key: Uint8Array
  readonly request: ComposedRequest
}

/**
 * Returns the request that writes a row as `putRow` does.
 * @throws as {@link findKeyToChange}; SandboxError INVALID_ARGUMENT if the row cannot have this expiry
 */
export async function planTracedPut(
  cluster: OperatedCluster,
  row: PossibleKeys & RowPair,
  options: SignalOption = {},
): Promise<TracedRowRequest> {
  const client = cluster.client
  const { value, expiresAtMs } = row
  const key = await findKeyToChange(cluster, row, options)
  checkExpiry(client, { key, value, expiresAtMs })
  const timeToLiveMs = expiresAtMs && Math.ceil(expiresAtMs - client.clock.wallTimeMs())
  return { key, request: { ...putRequest({ key, value, timeToLiveMs }), expiresAtMs } }
}

/** Returns the request that reads a row. @throws the errors of a read */
export async function planTracedGet(
  cluster: OperatedCluster,
  row: PossibleKeys,
  options: SignalOption = {},
): Promise<TracedRowRequest> {
  const client = cluster.client
  const key = await firstExistingKey(client, await cluster.catalogue(), storeKeysOf(client, row), options)
  return { key, request: getRequest(key) }
}

/** Returns the value that a traced request has read. */
export async function tracedValue(
  cluster: OperatedCluster,
  storeKey: Uint8Array,
  { stages }: TraceView,
  signal?: AbortSignal,
): Promise<Uint8Array | undefined> {
  const response = stages.find(({ stage }) => stage === 'client.result')?.before[0]
  if (response !== undefined && response.bytes.length === response.length) {
    const schema = isTransactionalKey(storeKey) ? TxnGetResponseSchema : KvGetResponseSchema
    const { value } = fromBinary(schema, response.bytes)
    if (value.length > 0) return value
  }
  // Read the key again: the trace truncates long responses, and an empty one does not show whether there is a value.
  return (await readRow(cluster, { keys: [storeKey] }, { signal })).value
}

/** The time to wait for the followers' stages. They apply the entry later, or never if they are down. */
const FOLLOWER_TIMEOUT_MS = 1_000

/** Resolves when the operation has ended and its stages have arrived. */
export function waitForCompleteTrace(
  tracing: TraceController,
  traceId: string,
  { clock, signal }: { readonly clock: Pick<Clock, 'setTimer'> } & SignalOption,
): Promise<void> {
  return new Promise((resolve) => {
    let timer: Timer | undefined
    const finish = () => {
      timer?.cancel()
      unsubscribe()
      signal?.removeEventListener('abort', finish)
      resolve()
    }
    const check = () => {
      const { summary, stages } = tracing.trace(traceId)
      if (summary.state === 'running' || summary.state === 'held') return
      timer ??= clock.setTimer(FOLLOWER_TIMEOUT_MS, finish)
      const countStages = (stage: string) => stages.filter((event) => event.stage === stage).length
      // `log.record` comes later, when the record is durable.
      const isRecorded = countStages('log.record') === countStages('log.append')
      const isApplied = isRecorded && countStages('rawEngine.write') > countStages('raft.send')
      // An added Engine can answer without the raw engine.
      const isServed =
        countStages('rawEngine.get') > 0 || stages.some(({ cause }) => cause.id === 'causes.engine.added')
      const isAnswered = isServed && countStages('service.respond') > 0
      if (isApplied || isAnswered) finish()
    }
    const unsubscribe = tracing.onState(check)
    signal?.addEventListener('abort', finish)
    check()
  })
}
