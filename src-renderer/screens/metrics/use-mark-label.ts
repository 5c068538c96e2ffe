import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ListedEvent } from '#app/session/list-events'
import { nodeLabel } from '#renderer/services/messages/node-label'
import { useOverviewStore } from '#renderer/services/stores/overview-store'

/** Returns a function that names an event in a few words, such as "S1 killed" or "Split in people". */
export function useMarkLabel(): (event: ListedEvent) => string {
  const { t } = useI18n()
  const overview = useOverviewStore()
  const tableNames = computed(() => new Map(overview.overview?.tiles.map((tile) => [tile.regionId, tile.tableName])))

  return (event) => {
    // A leadership transfer lists the new leader last.
    const node = nodeLabel(event.nodeIds.at(-1) ?? 0, overview.overview) ?? ''
    const what = t(`metrics.mark.${kindOf(event)}`, { node })
    // The table's name helps the user judge whether the change explains the chart.
    const [table, ...otherTables] = new Set(event.regionIds.flatMap((regionId) => tableNames.value.get(regionId) ?? []))
    return table === undefined || otherTables.length > 0 ? what : t('metrics.mark.inTable', { what, table })
  }
}

function kindOf(event: ListedEvent) {
  if (event.source === 'history') return event.history.kind
  if (event.source === 'hour') return event.tone === 'alarm' ? 'failure' : event.hour.kind === 'gap' ? 'gap' : 'change'
  return event.change.state === 'failed' ? 'failed' : event.change.kind
}
