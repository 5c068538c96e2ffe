import { computed, type ComputedRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRegionKeysText } from '#renderer/parts/regions/region-keys-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { formatCount, formatList } from '#renderer/ui/format'
import type { AffectedTable } from '#tools/inspection/diagnosis/affected-tables'

/** An affected table in the user's language. The screen and its report show the same. */
export interface ShownTable {
  readonly name: string
  readonly state: string
  /** The keys that the state is about, or an empty string. */
  readonly keys: string
  readonly isAlarming: boolean
}

const MAX_RANGES = 3

/** Provides the tables that the cluster's problems affect, the worst first. */
export function useAffectedTables(): ComputedRef<readonly ShownTable[]> {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  const keysText = useRegionKeysText()

  function listKeys({ keys, hasOtherKeys }: AffectedTable): string {
    if (keys === 'all') return t('regionKeys.sentence.all')
    const hashPartitions = keys.filter((each) => 'hashPart' in each)
    const ranges = keys.filter((each) => !('hashPart' in each))
    const keyTexts = ranges.slice(0, MAX_RANGES).map((range) => keysText(range, 'sentence'))
    if (hashPartitions[0] !== undefined) {
      const parts = hashPartitions.map(({ hashPart }) => hashPart + 1).sort((left, right) => left - right)
      const part = formatList(parts.map(String), locale.value, 'disjunction')
      keyTexts.unshift(t('regionKeys.sentence.hash', { part, parts: hashPartitions[0].hashParts }))
    }
    if (keyTexts.length > 0 && (hasOtherKeys || ranges.length > MAX_RANGES))
      keyTexts.push(t('overview.affected.others'))
    return formatList(keyTexts, locale.value)
  }

  return computed(() =>
    (overview.overview?.verdict.tables ?? []).map((table) => {
      // A verdict that is no longer renewed is no evidence that a table works.
      const state = overview.isVerdictOld && table.state === 'works' ? 'unknown' : table.state
      const isAlarming = state !== 'works' && state !== 'unknown'
      return { name: table.name, state: t(`overview.affected.state.${state}`), keys: listKeys(table), isAlarming }
    }),
  )
}

/** Provides a sentence on the tables that may be affected, but are not listed. It is empty if there are none. */
export function useUnlistedTablesNote(): ComputedRef<string> {
  const { t, locale } = useI18n()
  const overview = useOverviewStore()
  return computed(() => {
    const { verdict, affectedTableCount = 0 } = overview.overview ?? {}
    const count = affectedTableCount - (verdict?.tables.length ?? 0)
    if (count > 0) return t('overview.affected.tooMany', { count: formatCount(count, locale.value) }, count)
    return verdict?.mayLackTables ? t('overview.affected.mayLack') : ''
  })
}
