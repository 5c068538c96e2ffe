import { useI18n } from 'vue-i18n'
import type { IndexSummary } from '../../src-main/shared/index-summary'
import { indexSummaryText, vectorCountText } from '../../src-main/shared/index-summary'
import { formatCount } from '../ui/format'
import { textWords } from './text-words'

/** Words for vector indexes, in the language of the page. */
export function useIndexWords() {
  const { t, locale } = useI18n()
  const format = (count: number) => formatCount(count, locale.value)
  return {
    /** `ready, 139 vectors` */
    state: (index: IndexSummary) => textWords(t, indexSummaryText(index, format)),
    /** `139 vectors` */
    vectors: (count: number) => textWords(t, vectorCountText(count, format)),
  }
}
