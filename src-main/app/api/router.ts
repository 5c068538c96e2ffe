import { lessonsRouter, nodesRouter, sessionRouter, writeLoadRouter } from './procedures/cluster'
import { connectionsRouter } from './procedures/connections'
import { inspectionRouter } from './procedures/inspection'
import { labRouter } from './procedures/lab'
import { eventsRouter, filesRouter, preferencesRouter, systemRouter } from './procedures/program'
import { regionsRouter } from './procedures/regions'
import { savedClustersRouter } from './procedures/saved-clusters'
import { schedulingRouter } from './procedures/scheduling'
import { keyspaceRouter, tablesRouter } from './procedures/tables'
import { tracingRouter } from './procedures/tracing'
import { vectorsRouter } from './procedures/vectors'
import { workbenchRouter } from './procedures/workbench'
import { router } from './trpc'

/** All procedures of the API (docs/contributing/api.md). */
export const apiRouter = router({
  system: systemRouter,
  preferences: preferencesRouter,
  files: filesRouter,
  session: sessionRouter,
  connections: connectionsRouter,
  savedClusters: savedClustersRouter,
  nodes: nodesRouter,
  inspection: inspectionRouter,
  regions: regionsRouter,
  scheduling: schedulingRouter,
  tables: tablesRouter,
  keyspace: keyspaceRouter,
  vectors: vectorsRouter,
  tracing: tracingRouter,
  writeLoad: writeLoadRouter,
  lessons: lessonsRouter,
  workbench: workbenchRouter,
  lab: labRouter,
  events: eventsRouter,
})

/** The type from which the page's tRPC client infers all procedures. */
export type ApiRouter = typeof apiRouter
