import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { en } from '#renderer/locales/metrics/en'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { isFailure, type TimelineEvent } from '#tools/inspection/timeline/common/timeline-event'

/** Returns a function that names an event in a few words, such as "S1 killed" or "Split in people". */
export function useMarkLabel(): (event: TimelineEvent) => string {
  const { t } = useI18n()
  const overview = useOverviewStore()
  const tableNames = computed(() => new Map(overview.overview?.tiles.map((tile) => [tile.regionId, tile.tableName])))

  return (event) => {
    const node = nodeLabel(event.nodeIds[0] ?? 0, overview.overview) ?? ''
    const what = t(`metrics.mark.${kindOf(event)}`, { node })
    // The table's name helps the user judge whether the change explains the chart.
    const [table, ...otherTables] = new Set(event.regionIds.flatMap((regionId) => tableNames.value.get(regionId) ?? []))
    return table === undefined || otherTables.length > 0 ? what : t('metrics.mark.inTable', { what, table })
  }
}

function kindOf(event: TimelineEvent): string {
  if (event.job?.state === 'failed') return 'failed'
  const kind = event.kind === 'coordinator-elected' && event.nodeIds.length > 0 ? 'led' : event.kind
  return kind in en.mark ? kind : isFailure(event) ? 'failure' : 'change'
}
