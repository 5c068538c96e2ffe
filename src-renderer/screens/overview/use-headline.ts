import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { ShownProblem } from '#renderer/parts/problems/shown-problems'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatCount, formatTime } from '#renderer/ui/format'
import type { RemoteOverview } from '#tools/inspection/overview/remote-overview'

const MAX_SENTENCES = 2

/** Provides a headline that sums up a cluster's health, starting with its first problem. */
export function useHealthHeadline(
  regions: () => RemoteOverview | undefined,
  problems: () => readonly ShownProblem[],
): ComputedRef<string> {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  const session = useSessionStore()

  function healthyText({ regionCount, replicas, degraded }: RemoteOverview): string {
    if (regionCount === 0) return t('overview.noRegions')
    const steppedRegionCount = overview.overview?.tiles.filter(({ isStepped }) => isStepped).length ?? 0
    if (steppedRegionCount > 0) return t('overview.stepped', { count: steppedRegionCount }, steppedRegionCount)
    const count = formatCount(regionCount, locale.value)
    if (overview.overview?.tiles.some(({ hasRaft }) => !hasRaft)) return t('overview.allServed', { count }, regionCount)
    if (degraded.count > 0 || replicas === undefined) return t('overview.allLed', { count }, regionCount)
    const replicasText = t(
      'overview.replicas',
      { count: t('regions.numbers').split(' ')[replicas - 1] ?? replicas },
      replicas,
    )
    return t('overview.healthy', { count, replicas: replicasText }, regionCount)
  }

  return computed(() => {
    const regionOverview = regions()
    const [firstProblem] = problems()
    // The coordinators notice a fault only after some seconds, so nothing is called healthy while there is one.
    const faults = problems().filter(({ isFault }) => isFault)
    // "S2 does not answer" would add nothing to "S2 was killed".
    const isExplained = ({ kind }: ShownProblem) => faults.length > 0 && kind?.startsWith('store-') === true
    const alarms = problems().filter((problem) => problem.tone === 'alarm' && !isExplained(problem))
    const causes = alarms.length > 0 ? faults.slice(0, 1) : faults
    const sentences = [...causes, ...alarms].slice(0, MAX_SENTENCES).map(({ title }) => title)
    // Folders say nothing about leaders, or about the other replicas.
    if (session.folders) return firstProblem === undefined ? '' : t('overview.sentence', { text: firstProblem.title })
    const stores = overview.overview?.stores ?? []
    if (session.remote && stores.length > 0 && stores.every(({ answers }) => !answers))
      sentences.push(t('overview.onlyCoordinators'))
    if (sentences.length === 0) {
      if (firstProblem !== undefined) sentences.push(firstProblem.title)
      if (regionOverview !== undefined) sentences.push(healthyText(regionOverview))
      // Mention a running first comparison of the replicas, which takes ten seconds if it finds a difference.
      const isOpen = firstProblem === undefined && session.remote && overview.overview?.comparisonId === undefined
      if (isOpen && (regionOverview?.regionCount ?? 0) > 0) sentences.push(t('overview.stillComparing'))
    }
    if (overview.isVerdictOld)
      sentences.unshift(t('overview.oldVerdict', { time: formatTime(overview.overview?.takenAtMs ?? 0, locale.value) }))
    return sentences
      .map((text) => t('overview.sentence', { text: text.replace(/[.。]$/, '') }))
      .join(locale.value.startsWith('zh') ? '' : ' ')
  })
}
