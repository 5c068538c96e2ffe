import { useI18n } from 'vue-i18n'
import { formatBytes, formatCount } from '#renderer/ui/format'

const UNKNOWN = '–'

/** Returns formatters for an engine's sizes and counts, which show a dash for unknown values. */
export function useStatFormatters() {
  const { locale } = useI18n()
  return {
    bytes: (value: number | undefined) => (value === undefined ? UNKNOWN : formatBytes(value, locale.value)),
    count: (value: number | undefined) => (value === undefined ? UNKNOWN : formatCount(value, locale.value)),
  }
}
