import { decodeMessage } from '#database/rpc/messages/decode-message'
import { WatchEngineCallsResponseSchema, type EngineCall, type EngineCallKey } from '#proto/sandbox/inspection_pb'
import type { ClusterReader } from '../cluster-reader'
import { decodeStoredKey, keyViewOf, type TableNames } from '../keys/key-view'
import { inspectNode } from '../nodes/inspect-node'

/** A call of a store's raw engine. */
export interface EngineCallView {
  /** The wall time at which the call ended. */
  readonly atMs: number
  readonly tookUs: number
  readonly kind: EngineCallKind
  /** The first 20 of the `keyCount` keys and ranges that the call wrote or read. */
  readonly keys: readonly EngineCallKeyView[]
  readonly keyCount: number
  /** The total length of the values that the call wrote or read. */
  readonly valueBytes: number
  /** The result, or the message of the error; empty if the call returns nothing. */
  readonly answer: string
  readonly hasFailed: boolean
  /** The traced requests that needed the call. */
  readonly traceIds: readonly string[]
  /** The call in the format of docs/reference/file-formats.md, truncated if it is long. */
  readonly line: string
}

export type EngineCallKind = 'write' | 'get' | 'scan' | 'snapshot' | 'release' | 'flush' | 'compact'

/** One key or range that a call of a raw engine wrote or read. */
export interface EngineCallKeyView {
  readonly kind: 'put' | 'delete' | 'delete-range' | 'get' | 'scan'
  readonly columnFamily: string
  /** The key, such as `people/ada`. For a range, this is its start, or undefined if the start is open. */
  readonly key: string | undefined
  /** The end of a range, or undefined if it is open. */
  readonly end: string | undefined
  /** The length of the value, or undefined if there is none. */
  readonly valueBytes: number | undefined
}

const MAX_LINE_CHARACTERS = 2_000

/** Decodes a WatchEngineCallsResponse. */
export const decodeEngineCalls = (bytes: Uint8Array) => decodeMessage(WatchEngineCallsResponseSchema, bytes)

/** Converts a recorded call for display, with readable keys. */
export const engineCallView = (call: EngineCall, names: TableNames): EngineCallView => ({
  atMs: call.atMs,
  tookUs: call.tookUs,
  kind: call.kind as EngineCallKind,
  keys: call.keys.map((key) => keyView(key, names)),
  keyCount: call.keyCount,
  valueBytes: call.valueBytes,
  answer: call.answer,
  hasFailed: call.hasFailed,
  traceIds: call.traceIds,
  line: call.line.slice(0, MAX_LINE_CHARACTERS),
})

function keyView({ kind, columnFamily, key, end, valueBytes }: EngineCallKey, names: TableNames): EngineCallKeyView {
  // The keys of `meta` have no MVCC encoding.
  const formatKey = (bytes: Uint8Array | undefined) =>
    bytes && (columnFamily === 'meta' ? keyViewOf(bytes, names).text : textWithoutVersion(bytes, names))
  return {
    kind: kind as EngineCallKeyView['kind'],
    columnFamily,
    key: formatKey(key),
    end: formatKey(end),
    valueBytes,
  }
}

function textWithoutVersion(bytes: Uint8Array, names: TableNames): string {
  const { text, parts } = decodeStoredKey(bytes, names)
  const version = parts.find(({ kind }) => kind === 'timestamp')
  return version === undefined ? text : text.slice(0, -` @ ${version.text}`.length)
}

/**
 * Reads the engine calls of a traced request on one node, oldest first. Each node keeps the last 200 calls of traced requests.
 *
 * @throws SandboxError CLIENT_NOT_FOUND; the errors of the client
 */
export async function readTracedCalls(
  reader: ClusterReader,
  nodeId: number,
  traceId: string,
): Promise<readonly EngineCallView[]> {
  const { node, maps } = await inspectNode(reader, nodeId)
  return (await node.tracedCalls(traceId)).map((call) => engineCallView(call, maps.names))
}
