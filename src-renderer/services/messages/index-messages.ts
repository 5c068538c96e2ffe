import { useI18n } from 'vue-i18n'
import { describeIndexSummary, vectorCountText, type IndexSummary } from '#database/model/index-summary'
import { formatCount } from '#renderer/ui/format'
import { translateText } from './translate-text'

/** Provides functions that describe vector indexes in the user's language. */
export function useIndexMessages() {
  const { t, locale } = useI18n()
  const formatNumber = (count: number) => formatCount(count, locale.value)
  /** Formats an index's state, such as `ready, 139 vectors`. */
  const formatState = (index: IndexSummary) => translateText(t, describeIndexSummary(index, formatNumber))
  /** Formats a count, such as `139 vectors`. */
  const formatVectorCount = (count: number) => translateText(t, vectorCountText(count, formatNumber))

  return { state: formatState, vectors: formatVectorCount }
}
