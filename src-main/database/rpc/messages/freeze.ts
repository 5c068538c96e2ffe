import type { Freeze } from '#database/model/replica'
import type { FrozenRegion } from '#proto/sandbox/replica_report_pb'

/** Reads the state in which a region was frozen for a merge from its protobuf message. */
export const freezeOf = ({ logIndex, maxAppliedTs, maxEndingTs, safePoint, historyStartTs }: FrozenRegion): Freeze => ({
  logIndex: Number(logIndex),
  maxAppliedTs,
  maxEndingTs,
  safePoint,
  historyStartTs,
})

/** Converts the state in which a region was frozen for a merge to its protobuf message. */
export const freezeMessage = ({
  logIndex,
  maxAppliedTs,
  maxEndingTs,
  safePoint,
  historyStartTs,
}: Freeze): FrozenRegion => ({
  $typeName: 'dingodb.sandbox.replica.FrozenRegion',
  logIndex: BigInt(logIndex),
  maxAppliedTs,
  maxEndingTs,
  safePoint,
  historyStartTs,
})
