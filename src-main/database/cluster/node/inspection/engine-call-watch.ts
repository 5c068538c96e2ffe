import { create, toBinary, type MessageInitShape } from '@bufbuild/protobuf'
import type { Clock, Timer } from '#base/env'
import { CallFormatter } from '#database/raw-engines/calls/call-formatter'
import type { EngineOperation } from '#database/raw-engines/operations/operation'
import type { EngineCall, RawEngine } from '#database/raw-engines/raw-engine'
import type { RawWriteOperation } from '#database/raw-engines/raw-write-batch'
import type { ByteStream } from '#database/rpc/byte-stream'
import {
  WatchEngineCallsResponseSchema,
  type EngineCallKeySchema,
  type EngineCallSchema,
} from '#proto/sandbox/inspection_pb'

const SEND_INTERVAL_MS = 100
/** The maximum number of calls that are buffered while the client does not read. */
const MAX_BUFFERED_CALLS = 10_000
const MAX_KEYS_PER_CALL = 20

export type CallMessage = MessageInitShape<typeof EngineCallSchema>
type KeyMessage = MessageInitShape<typeof EngineCallKeySchema>

export interface WatchedEngineParts {
  /** A clock that keeps running while the node's clock is frozen, because users then step through requests. */
  readonly clock: Clock
  /** The node's own clock, which times the calls, so that a pause of the node does not count. */
  readonly nodeClock: Pick<Clock, 'monotonicMs'>
  readonly engine: RawEngine
  readonly nodeName: string
}

/** Streams a node's engine calls for InspectionService.WatchEngineCalls, until the returned function is called. */
export function watchEngineCalls(parts: WatchedEngineParts, stream: Pick<ByteStream, 'write'>): () => void {
  const { clock, nodeClock, engine, nodeName } = parts
  const formatter = new CallFormatter({ clock: nodeClock, engine, nodeName, hidesValues: false })
  let calls: CallMessage[] = []
  let missed = 0
  let timer: Timer | undefined
  let isStreamFull = false
  const send = (head = '') => {
    timer = undefined
    const response = create(WatchEngineCallsResponseSchema, { head, calls, missed })
    calls = []
    missed = 0
    isStreamFull = !stream.write(toBinary(WatchEngineCallsResponseSchema, response), () => {
      isStreamFull = false
      sendSoon()
    })
  }
  const sendSoon = () => {
    if (!isStreamFull && calls.length > 0) timer ??= clock.setTimer(SEND_INTERVAL_MS, send)
  }
  send(formatter.head)
  const unsubscribe = engine.calls.onCall((call) => {
    if (calls.length < MAX_BUFFERED_CALLS) calls.push(callMessage(call, formatter, clock.wallTimeMs()))
    else missed += 1
    sendSoon()
  })
  return () => {
    unsubscribe()
    timer?.cancel()
  }
}

/** Converts an engine call to its protocol message, with its first keys and the sizes of their values. */
export function callMessage(call: EngineCall, formatter: CallFormatter, nowMs: number): CallMessage {
  const { operation, beganMs, endedMs, result, traceIds = [] } = call
  const keys = keysOf(call)
  return {
    atMs: nowMs,
    tookUs: Math.round((endedMs - beganMs) * 1000),
    line: formatter.formatCall(call),
    kind: operation.kind,
    keys: keys.slice(0, MAX_KEYS_PER_CALL),
    keyCount: keys.length,
    answer: formatter.formatResult(result),
    hasFailed: result instanceof Error,
    valueBytes: keys.reduce((sum, { valueBytes = 0 }) => sum + valueBytes, 0),
    traceIds: [...traceIds],
  }
}

function keysOf({ operation, result }: EngineCall): readonly KeyMessage[] {
  if (operation.kind === 'write') return operation.changes.map(changeMessage)
  if (operation.kind === 'scan') return [rangeMessage(operation)]
  if (operation.kind !== 'get') return []
  const { columnFamily, keys } = operation
  const values = Array.isArray(result) ? (result as ReadonlyArray<Uint8Array | undefined>) : []
  return keys.map((key, index) => ({ kind: 'get', columnFamily, key, ...sizeOf(values[index]) }))
}

function changeMessage(change: RawWriteOperation): KeyMessage {
  if (change.kind === 'delete-range') return rangeMessage(change)
  const { kind, columnFamily, key } = change
  return { kind, columnFamily, key, ...(change.kind === 'put' && sizeOf(change.value)) }
}

function rangeMessage(
  operation: Extract<EngineOperation, { kind: 'scan' }> | Extract<RawWriteOperation, { kind: 'delete-range' }>,
): KeyMessage {
  const { kind, columnFamily, range } = operation
  const { start, end } = range
  return { kind, columnFamily, ...(start && { key: start }), ...(end && { end }) }
}

const sizeOf = (value: Uint8Array | undefined) => (value === undefined ? {} : { valueBytes: value.length })
