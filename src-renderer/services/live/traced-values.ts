import type { StageDatum, StageEvent } from '#database/tracing/stage-event'
import type { TraceView } from '#database/tracing/tracing-views'

interface ReadResult {
  /**
   * The value read, or undefined if the trace has truncated it. It is empty for a missing row too, which the protocol
   * does not distinguish.
   */
  readonly value: string | undefined
  readonly bytes: number
}

/** Returns the value that a traced request has read, or undefined until the response arrives. */
export function readResultOf(stages: readonly StageEvent[]): ReadResult | undefined {
  return parseReadResult(stages.findLast(({ stage }) => stage === 'client.result')?.before[0])
}

/** Extracts the value from the traced response to a read. The values of a batch are joined with commas. */
export function parseReadResult(result: StageDatum | undefined): ReadResult | undefined {
  if (result === undefined) return undefined
  const { json, length: bytes } = result
  if (json === undefined) return { value: bytes === 0 ? '' : undefined, bytes }
  const { value, kvs = [] } = JSON.parse(json) as { value?: string; kvs?: ReadonlyArray<{ value?: string }> }
  return { value: value ?? kvs.map((pair) => pair.value ?? '').join(', '), bytes }
}

/** Whether an operation changes a row only if the row is absent, or has an expected value. */
export const isConditional = (operation: string | undefined): boolean =>
  /(?:PutIfAbsent|CompareAndSet)$/.test(operation ?? '')

/** Whether the response to a conditional write says that its condition was false for every row. */
export function hasWrittenNothing({ summary, stages }: Pick<TraceView, 'summary' | 'stages'>): boolean {
  if (!isConditional(summary.operation)) return false
  const result = stages.findLast(({ stage }) => stage === 'client.result')?.before[0]
  if (result?.json === undefined) return result?.length === 0
  const response = JSON.parse(result.json) as { key_state?: boolean; key_states?: readonly unknown[] }
  // A truncated list ends with a text.
  return (response.key_states ?? [response.key_state ?? false]).every((state) => state === false)
}

/** Whether a store has answered a conditional write with the error that its row does not exist. */
export const hasMissedRow = ({ summary, stages }: Pick<TraceView, 'summary' | 'stages'>): boolean =>
  isConditional(summary.operation) &&
  [summary, ...stages].some(({ error }) => error?.details['name'] === 'EKEY_NOT_FOUND')

interface RowRequest {
  readonly key?: string
  readonly kv?: { readonly key?: string; readonly value?: string }
  readonly mutations?: ReadonlyArray<{ readonly op?: string; readonly key?: string; readonly value?: string }>
}

function firstRequest(stages: readonly StageEvent[], ...stageNames: readonly string[]): RowRequest {
  const json = stages.find(({ stage }) => stageNames.includes(stage))?.before[0]?.json
  return json === undefined ? {} : (JSON.parse(json) as RowRequest)
}

/** Returns the value that a request writes to its first row, or undefined if it writes none. */
export function writtenValueOf(stages: readonly StageEvent[]): string | undefined {
  const { kv, mutations } = firstRequest(stages, 'client.kvPut', 'client.prewrite')
  return kv?.value ?? mutations?.[0]?.value
}

/** Returns the key of the first row that a request reads or writes, in the trace's notation. */
export function tracedKeyOf(stages: readonly StageEvent[]): string | undefined {
  const { key, kv, mutations } = firstRequest(
    stages,
    'client.kvPut',
    'client.prewrite',
    'client.kvGet',
    'client.txnGet',
  )
  return key ?? kv?.key ?? mutations?.[0]?.key
}

/** Returns the method that the client calls in a stage, such as `KvPut`. */
export const methodOf = ({ before, operation }: StageEvent): string | undefined =>
  /(\w+)Request$/.exec(before[0]?.type ?? '')?.[1] ?? operation

/** Whether the request does nothing but delete rows. */
export function isDeletion({ summary: { operation }, stages }: Pick<TraceView, 'summary' | 'stages'>): boolean {
  if (operation !== 'Transaction') return operation === 'KvBatchDelete' || operation === 'KvDeleteRange'
  return firstRequest(stages, 'client.prewrite').mutations?.every(({ op }) => op === 'Delete') === true
}
