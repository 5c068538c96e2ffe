import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { SourceExcerpt } from '#base/user-source'
import type { Text } from '#locales/text'
import type { MessageFate } from './breakpoint'
import type { OperationName, StageName } from './common/stages'

/** Identifies a log entry, to match stages of different nodes. */
export interface EntryIdentity {
  readonly regionId: number
  readonly term: number
  readonly index: number
}

/**
 * The input or output of a stage. `type` is a protobuf name (`dingodb.pb.store.KvPutRequest`) or one of `bytes`, `key`,
 * `raft-message`, `raft-entry`, `log-record`, `write-batch`, `text`. The types `checks`, `storage-request`,
 * `write-data`, `write-result` and `meta` have only JSON.
 */
export interface StageDatum {
  readonly name: string
  readonly type: string
  /** The raw data, truncated to {@link MAX_DATUM_BYTES}. `length` is its full size. */
  readonly bytes: Uint8Array
  readonly length: number
  /** The data as JSON. It is undefined for protobuf messages, which the page decodes from `bytes`. */
  readonly json: string | undefined
}

/** The maximum number of raw bytes that a datum keeps. */
export const MAX_DATUM_BYTES = 64 * 1024

/** The record of one stage of a traced operation on one node, comparable to a span in OpenTelemetry. */
export interface StageEvent {
  /** The number of the stage, which increases on each node; see `stageId`. */
  readonly sequence: number
  /** The Lamport timestamp of the stage's beginning, which is higher than those of its causes on all nodes. */
  readonly logicalTime: number
  /** The node on which the stage ran, or 0 for the client. */
  readonly nodeId: number
  readonly stage: StageName
  /** The trace that the stage belongs to. It is undefined for untraced messages. */
  readonly traceId: string | undefined
  readonly operation: OperationName | undefined
  readonly regionId: number | undefined
  readonly entry: EntryIdentity | undefined
  /** The beginning of the request's first key. Only the stage `service.validate` has it. */
  readonly key?: Uint8Array | undefined
  /** The node at the other end of a message. */
  readonly peerId: number | undefined
  /** The id that matches `raft.send` to `raft.receive`, and a response to its request. */
  readonly messageId: string | undefined
  /** The fate of a paused message that was not simply delivered. */
  readonly fate: MessageFate | undefined
  /** The wall time at which the stage began, with fractions of a millisecond. */
  readonly startedAtMs: number
  readonly endedAtMs: number
  /** How long the stage was paused. */
  readonly heldMs: number
  readonly before: readonly StageDatum[]
  readonly after: readonly StageDatum[]
  /** Why the stage happened: a text of `locales/database/causes`. */
  readonly cause: Text
  /** The author's code, for a stage in an added Engine. The page has the code of all other stages. */
  readonly source?: SourceExcerpt | undefined
  readonly error: SerializedSandboxError | undefined
}
