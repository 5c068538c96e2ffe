import type { RemoteClusterView } from '#app/session/connections/connection'
import type { SessionView } from '#app/session/session-view'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'
import { closedSession } from './fake-api'

/** A cluster of DingoDB, which does not answer InspectionService. */
export function remoteSession(given: Partial<RemoteClusterView> = {}): SessionView {
  const remote: RemoteClusterView = {
    kind: given.lab ? 'lab' : given.folders ? 'folders' : given.savedAtMs === undefined ? 'remote' : 'saved',
    connectionId: 'c1',
    name: 'Production',
    colour: 'red',
    version: 'DingoDB 4.0.0',
    isReadOnly: true,
    timeZone: undefined,
    state: 'connected',
    error: undefined,
    ...given,
  }
  const capabilities = { ...capabilitiesOf(remote), write: !remote.isReadOnly, inspect: false }
  return { ...closedSession, phase: 'running', remote, capabilities }
}
