import type { SessionView } from '#app/session/session-view'
import { capabilitiesOf } from '#tools/inspection/common/cluster-kind'

export const closedSession: SessionView = {
  phase: 'closed',
  remote: undefined,
  workspace: undefined,
  topology: undefined,
  engine: undefined,
  isolation: undefined,
  clusterId: undefined,
  progress: undefined,
  readyMs: undefined,
  nodes: [],
  cutLinks: [],
  delayedLinks: [],
  slowDisks: [],
  needsRepair: false,
  writeLoad: undefined,
  warnings: [],
  capabilities: { ...capabilitiesOf({ kind: 'local' }), control: false, write: false, inspect: false },
  error: undefined,
}
