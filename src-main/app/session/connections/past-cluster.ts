import type { PastSource } from '#tools/inspection/cluster-source'
import type { LastHour } from '#tools/inspection/timeline/common/last-hour'
import type { RemoteClusterView } from './connection'
import type { RemoteCluster } from './remote-cluster'

/** A cluster that this program does not run. */
export type ExternalCluster = RemoteCluster | PastCluster

/** A saved cluster, folders, or a moment of the Lab. It is read-only, and has no connection that could be lost. */
export interface PastCluster extends PastSource {
  readonly view: RemoteClusterView
  /** Whether its nodes answer InspectionService. */
  readonly answersInspection: boolean
  readonly lastHour?: LastHour | undefined
}

/** Gives a past cluster the name under which the screens show it. */
export function pastCluster(
  source: Omit<PastCluster, 'view' | 'answersInspection'>,
  names: Pick<RemoteClusterView, 'connectionId' | 'name' | 'folders' | 'lab'>,
): PastCluster {
  const { kind, version, savedAtMs } = source
  const colour = kind === 'lab' ? 'violet' : 'grey'
  const connection = { isReadOnly: true, timeZone: undefined, state: 'connected', error: undefined } as const
  const view = { kind, version, savedAtMs, colour, ...names, ...connection } as const
  return { ...source, view, answersInspection: kind !== 'saved' }
}
