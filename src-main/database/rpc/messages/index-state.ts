import type { IndexSummary } from '#database/model/index-summary'
import { RaftNodeState, type RegionMetrics } from '#proto/dingodb/common_pb'

/**
 * Summarizes the vector index in the report of a DingoDB node.
 *
 * A DingoDB store reports late: its status is empty until it has had an index, even if searches already work, and it
 * keeps the log ids of an index that it has dropped. It counts vectors every five minutes, also as a follower.
 */
export function reportedIndexOf(message: RegionMetrics): IndexSummary {
  const { vectorIndexStatus: status, vectorIndexMetrics: metrics, braftStatus } = message
  const isFollower = braftStatus !== undefined && braftStatus.raftState !== RaftNodeState.STATE_LEADER
  // A failure stays in the status when the store stops leading.
  if (isFollower && status?.isReady !== true) return { state: 'absent' }
  if (status?.isRebuildError === true) return { state: status.isReady ? 'rebuild-failed' : 'failed' }
  if (status?.isReady !== true) return { state: (status?.applyLogId ?? 0n) > 0n ? 'not-ready' : 'unreported' }
  // After a split, the old index also counts the vectors of the other region.
  if ((status.lastBuildEpochVersion || 1n) < (message.regionDefinition?.epoch?.version ?? 0n))
    return { state: 'rebuilding' }
  const count = Number(metrics === undefined ? 0n : metrics.currentCount - metrics.deletedCount)
  return { state: 'ready', count: count > 0 ? count : undefined }
}
