import type { ClusterHost } from './cluster-host'

/** The part of {@link ClusterHost} that controls a running cluster. */
export type ClusterControl = Pick<
  ClusterHost,
  | 'nodes'
  | 'addresses'
  | 'identity'
  | 'subscribe'
  | 'startNode'
  | 'stopNode'
  | 'killNode'
  | 'restartNode'
  | 'pauseNode'
  | 'resumeNode'
  | 'nodeStatus'
  | 'faults'
  | 'userCode'
  | 'needsRepair'
  | 'repairAll'
  | 'addStore'
  | 'removeStore'
  | 'followTraces'
  | 'log'
  | 'watchRegions'
>
