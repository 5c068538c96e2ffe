import { useI18n } from 'vue-i18n'
import { useHostNowMs } from '#renderer/services/host-age'
import { formatCount, formatExactAge } from '#renderer/ui/format'
import type { ReplicaWithLog } from './compare-logs'
import type { RegionLogs } from './use-region-logs'

/** Provides the two captions beside each log: the replica's role, and its position. */
export function useLogCaptions({ comparison }: RegionLogs) {
  const { t, locale } = useI18n()
  const nowMs = useHostNowMs()
  const formatNumber = (value: number) => formatCount(value, locale.value)

  function roleOf(replica: ReplicaWithLog): string {
    if (replica.silentSinceMs !== undefined) return t('regions.replica.silent')
    // This replica does not know yet that another store leads.
    if (replica.role === 'leader' && replica !== comparison.value.leader) return t('regions.replica.oldLeader')
    return t(`regions.replica.${replica.role}`)
  }

  /** Describes a replica's position, or the age of its data. */
  function noteOf(replica: ReplicaWithLog): string {
    const { leader, matchingIndexOf } = comparison.value
    if (replica.silentSinceMs === 0) return t('regions.replica.noData')
    if (replica.silentSinceMs !== undefined) {
      const ageMs = Math.max(1_000, Math.round((nowMs.value - replica.silentSinceMs) / 1_000) * 1_000)
      return t('regions.replica.age', { age: formatExactAge(ageMs, locale.value) })
    }
    const entriesBehind = leader === undefined ? 0 : leader.lastIndex - matchingIndexOf(replica)
    if (entriesBehind > 0) return t('regions.replica.behind', { count: formatNumber(entriesBehind) })
    return t('regions.replica.last', { index: formatNumber(replica.lastIndex) })
  }

  return { roleOf, noteOf }
}
