import { watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { notice } from '../services/notice'
import { useMetricsStore } from '../services/stores/metrics-store'
import { useOverviewStore } from '../services/stores/overview-store'
import { useSessionStore } from '../services/stores/session-store'
import { useTableJobsStore } from '../services/stores/table-jobs-store'
import { useTablesStore } from '../services/stores/tables-store'
import { useTracingStore } from '../services/stores/tracing-store'

/** Loads the shell's data for each new cluster. Events update it. */
export function followCluster(): void {
  const { t } = useI18n()
  const session = useSessionStore()
  const overview = useOverviewStore()
  const metrics = useMetricsStore()
  const tracing = useTracingStore()
  const jobs = useTableJobsStore()
  const tables = useTablesStore()

  watch(
    () => (session.view?.phase === 'running' ? session.generation : undefined),
    (generation) => {
      if (generation === undefined) return
      overview.clear()
      metrics.clear()
      tracing.clear()
      void overview.load()
      void tables.load()
      void tracing.load()
      // A failure can be ignored here: the lists of jobs load them again, and report the error.
      jobs.load().catch(() => undefined)
    },
    { immediate: true },
  )
  // The program has closed the folders by itself, and the screens now show another cluster.
  let noticedAtMs: number | undefined
  watch(
    () => session.folders,
    (_folders, earlierFolders) => {
      const { atMs, warning: error } = session.view?.warnings.at(-1) ?? {}
      if (earlierFolders === undefined || error?.code !== 'FOLDER_CHANGED' || atMs === noticedAtMs) return
      noticedAtMs = atMs
      notice.value = { kind: 'error', title: t('openFolders.title'), error }
    },
  )
  // Another program may have created or deleted a table.
  watch(
    () =>
      overview.overview &&
      [overview.overview.tableCount, ...new Set(overview.overview.tiles.map(({ tableId }) => tableId))].join(),
    (ids, earlierIds) => ids !== undefined && earlierIds !== undefined && void tables.load(),
  )
  watch(
    () => session.view?.phase,
    (phase) => {
      if (phase !== 'closed') return
      overview.clear()
      metrics.clear()
      tracing.clear()
      jobs.clear()
    },
  )
}
