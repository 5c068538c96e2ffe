import type { FrozenRegion as FrozenRegionMessage } from '../rpc/generated/sandbox/replica_report_pb'
import type { FrozenRegion } from './region-change'

export const frozenMessage = ({ logIndex, maxAppliedTs, maxEndingTs, safePoint }: FrozenRegion) => ({
  logIndex: BigInt(logIndex),
  maxAppliedTs,
  maxEndingTs,
  safePoint,
})

export const frozenOf = ({ logIndex, maxAppliedTs, maxEndingTs, safePoint }: FrozenRegionMessage): FrozenRegion => ({
  logIndex: Number(logIndex),
  maxAppliedTs,
  maxEndingTs,
  safePoint,
})
