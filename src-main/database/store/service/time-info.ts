import type { MessageInitShape } from '@bufbuild/protobuf'
import type { WriteTimings } from '#database/engine/write-data'
import type { TimeInfoSchema } from '#proto/dingodb/common_pb'

/** The times at which a request passed the steps of a service, on the monotonic clock. */
export interface ServiceTimings {
  readonly arrivedMs: number
  /** When the request left the queue. */
  readonly startedMs: number
  /** When the write began, or undefined for a read. */
  readonly writeStartedMs: number | undefined
  readonly endedMs: number
}

/**
 * Builds the field `time_info` of a response, with the meanings of DingoDB's common/tracker.h. Without a Raft log, the
 * whole write counts as store write time.
 */
export function timeInfoOf(
  { arrivedMs, startedMs, writeStartedMs, endedMs }: ServiceTimings,
  write: WriteTimings | undefined,
): MessageInitShape<typeof TimeInfoSchema> {
  const totalRpcTimeNs = toNanoseconds(endedMs - arrivedMs)
  if (writeStartedMs === undefined) {
    return { totalRpcTimeNs, serviceQueueWaitTimeNs: toNanoseconds(startedMs - arrivedMs) }
  }
  if (write === undefined) {
    return {
      totalRpcTimeNs,
      prepairCommitTimeNs: toNanoseconds(writeStartedMs - startedMs),
      storeWriteTimeNs: toNanoseconds(endedMs - writeStartedMs),
    }
  }
  const { proposedMs, applyBeganMs, storeWriteMs, appliedMs } = write
  const committedMs = write.committedMs ?? applyBeganMs
  return {
    totalRpcTimeNs,
    prepairCommitTimeNs: toNanoseconds(proposedMs - startedMs),
    raftCommitTimeNs: toNanoseconds(committedMs - proposedMs),
    raftQueueWaitTimeNs: toNanoseconds(applyBeganMs - committedMs),
    raftApplyTimeNs: toNanoseconds(appliedMs - applyBeganMs),
    storeWriteTimeNs: toNanoseconds(appliedMs - storeWriteMs),
  }
}

const toNanoseconds = (ms: number): bigint => (ms === 0 ? 0n : BigInt(Math.round(ms * 1e6)))
