import { isChange } from '../../database/tracing/common/change-steps'
import { tableJobOf } from '../../database/tracing/common/table-job'
import type { TraceController } from '../../database/tracing/controller/trace-controller'

/** After a pause, new regions still elect their leaders, and the cached reports of the stores must expire. */
const SETTLING_MS = 6_000

/** Returns the ids of the regions whose creation, deletion or change is paused, or was paused a moment ago. */
export function steppedRegionIds(controller: Pick<TraceController, 'tracesPausedWithin'>): ReadonlySet<number> {
  const changes = controller.tracesPausedWithin(SETTLING_MS).filter(({ summary }) => isChange(summary.operation))
  const parts = changes.flatMap(({ summary, stages }) => [
    summary,
    ...stages,
    ...(tableJobOf(stages, [])?.regions ?? []),
  ])
  return new Set(parts.flatMap(({ regionId }) => regionId ?? []))
}
