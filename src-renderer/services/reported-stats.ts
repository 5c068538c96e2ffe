import { useI18n } from 'vue-i18n'
import { formatBytes, formatCount } from '../ui/format'

interface KeyCount {
  readonly keyCount: number | undefined
  readonly isTransactional: boolean
}

/** Returns formatters for the stats that stores report. DingoDB's are missing for minutes after a start. */
export function useReportedStats() {
  const { t, locale } = useI18n()
  const textOf = (value: number | undefined, format: typeof formatBytes) =>
    value === undefined ? t('reported.notYet') : format(value, locale.value)
  const formatEstimate = (count: number) => t('reported.about', { count: formatCount(count, locale.value) })
  return {
    bytes: (value: number | undefined) => textOf(value, formatBytes),
    keys: ({ keyCount, isTransactional }: KeyCount) =>
      keyCount === undefined && isTransactional ? t('reported.notCounted') : textOf(keyCount, formatEstimate),
  }
}
