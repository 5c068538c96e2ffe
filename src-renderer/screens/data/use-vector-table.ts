import type { ComputedRef } from 'vue'
import { computed, defineAsyncComponent } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableNode } from '../../../src-main/inspection/table-answers'
import { useIndexWords } from '../../services/index-words'
import { formatCount } from '../../ui/format'
import type { Regions } from './use-regions'
import type { ShownVectors } from './vectors/vector-text'

/** Loaded with the first vector table. */
export const VectorTableViews = defineAsyncComponent(() => import('./vectors/VectorTable.vue'))

/** As {@link VectorTableViews}. */
export const VectorAside = defineAsyncComponent(() => import('./vectors/VectorDetail.vue'))

/** What the screen Data needs to know if the open table has vectors. */
export function useVectorTable(
  openId: ComputedRef<number | undefined>,
  node: ComputedRef<TableNode | undefined>,
  regions: Regions,
) {
  const { t, locale } = useI18n()
  const words = useIndexWords()
  const table = computed<ShownVectors | undefined>(() => {
    const { tableId = 0, name = '', vectorIndex: index } = node.value ?? {}
    return index && { tableId, name, index }
  })
  /** The regions may be known before the table. */
  const isExpected = computed(
    () =>
      table.value !== undefined || (openId.value !== undefined && regions.segments.value.some(({ index }) => index)),
  )
  /** Undefined until the indexes of all regions have been counted. */
  const count = computed(() => {
    const counts = regions.segments.value.map(({ index }) => index?.count ?? Number.NaN)
    const sum = counts.reduce((all, each) => all + each, 0)
    return counts.length === regions.regionCount.value && sum > 0 ? sum : undefined
  })
  /** Stores report their counts late. */
  const about = computed(() => {
    const regionCount = regions.regionCount.value
    if (regionCount === undefined) return ''
    const inRegions = t('data.regionCount', { count: formatCount(regionCount, locale.value) }, regionCount)
    if (count.value === undefined) return inRegions
    return t('data.summary', { rows: t('data.about', { count: words.vectors(count.value) }), regions: inRegions })
  })
  return { table, isExpected, about }
}
