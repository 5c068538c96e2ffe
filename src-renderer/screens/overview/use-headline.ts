import { computed } from 'vue'
import type { ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { RemoteOverview } from '../../../src-main/inspection/remote-overview'
import type { ClusterProblem } from '../../services/problem-words'
import { useComparisonStore } from '../../services/comparison-store'
import { useOverviewStore } from '../../services/overview-store'
import { formatCount } from '../../ui/format'

const MOST_SENTENCES = 2

/** Sums up whether a cluster is healthy. It begins with the first problem of the verdict. */
export function useHealthHeadline(
  regions: () => RemoteOverview | undefined,
  problems: () => readonly ClusterProblem[],
): ComputedRef<string> {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  const comparison = useComparisonStore()

  function healthy({ regionCount, replicas, degraded }: RemoteOverview): string {
    if (regionCount === 0) return t('overview.noRegions')
    const count = formatCount(regionCount, locale.value)
    if (degraded.count > 0 || replicas === undefined) return t('overview.allLed', { count }, regionCount)
    const replicasText = t(
      'overview.replicas',
      { count: t('regions.numbers').split(' ')[replicas - 1] ?? replicas },
      replicas,
    )
    return t('overview.healthy', { count, replicas: replicasText }, regionCount)
  }

  return computed(() => {
    const known = regions()
    if (known === undefined) return ''
    const alarms = problems().filter(({ tone }) => tone === 'alarm')
    const sentences = alarms.slice(0, MOST_SENTENCES).map(({ title }) => title)
    const stores = overview.overview?.stores ?? []
    if (stores.length > 0 && stores.every(({ answers }) => !answers)) sentences.push(t('overview.onlyCoordinators'))
    if (sentences.length === 0) {
      const [note] = problems()
      if (note !== undefined) sentences.push(note.title)
      sentences.push(healthy(known))
      // The first comparison takes ten seconds if it finds something.
      const isOpen = note === undefined && comparison.isRunning && comparison.comparison === undefined
      if (isOpen && known.regionCount > 0) sentences.push(t('overview.stillComparing'))
    }
    return sentences.map((text) => t('overview.sentence', { text })).join(locale.value.startsWith('zh') ? '' : ' ')
  })
}
