import { computed, type ComputedRef } from 'vue'
import { text } from '#locales/tools/text'
import { useHostNowMs } from '#renderer/services/host-age'
import { useClusterI18n } from '#renderer/services/messages/cluster-i18n'
import { formatCount, formatPeriod } from '#renderer/ui/format'
import type { RegionLogs } from './use-region-logs'

/** Provides one sentence about the worst problem in a region's logs, or says that all are up to date. */
export function useVerdict(region: RegionLogs): ComputedRef<string> {
  const { t, locale } = useClusterI18n()
  const nowMs = useHostNowMs()

  function describeMissingLeader(): string {
    const ageMs = nowMs.value - (region.leaderSeenAtMs.value ?? nowMs.value)
    if (ageMs <= 0) return t('regions.verdict.noLeader')
    return t('regions.verdict.noLeaderFor', { age: formatPeriod(ageMs, locale.value) })
  }

  /** Formats a count as a word if it is small, and otherwise in digits. */
  function spellCount(count: number): string {
    return t('regions.numbers').split(' ')[count - 1] ?? formatCount(count, locale.value)
  }

  return computed(() => {
    const { replicas, leader, committedIndex, replacedIndexesOf, matchingIndexOf } = region.comparison.value
    if (replicas.some(({ role }) => role === 'stopped'))
      return t(`regions.verdict.${committedIndex === 0 ? 'noCommit' : 'stopped'}`, {
        index: formatCount(committedIndex, locale.value),
      })
    if (leader === undefined) return describeMissingLeader()
    for (const replica of replicas) {
      const count = replacedIndexesOf(replica).length
      if (count === 0) continue
      return t('regions.verdict.replaced', { store: text.node(replica.storeId), count: spellCount(count) }, count)
    }
    const silent = replicas.filter(({ silentSinceMs }) => silentSinceMs !== undefined)
    if (silent.length > 0) {
      return t('regions.verdict.silent', { stores: text.node(silent.map(({ storeId }) => storeId)) }, silent.length)
    }
    for (const replica of replicas) {
      const count = region.settledIndex.value - matchingIndexOf(replica)
      if (count > 0)
        return t('regions.verdict.behind', { store: text.node(replica.storeId), count: spellCount(count) }, count)
    }
    return t('regions.verdict.upToDate')
  })
}
