import { useI18n } from 'vue-i18n'
import { formatCount } from '#renderer/ui/format'
import type { LogEntrySummary } from '#tools/inspection/regions/log-entry'

const kindsWithRow: ReadonlySet<LogEntrySummary['kind']> = new Set<LogEntrySummary['kind']>([
  'put',
  'delete',
  'prewrite',
])

/** Whether an entry changes a row. The others are internal. */
export const hasRow = ({ kind, key }: LogEntrySummary): boolean => key !== undefined && kindsWithRow.has(kind)

/** Provides the labels and descriptions of log entries that all screens share. */
export function useEntryMessages() {
  const { t, locale } = useI18n()

  /** Names an entry's kind, such as `lock` or `split`. */
  const kindName = ({ kind }: LogEntrySummary) => t(`logEntry.word.${kind}`)

  /** Returns an entry's label: `ada = blue`, `ada` for a deletion, `1,000 rows`, or the kind of an internal entry. */
  function label(entry: LogEntrySummary): string {
    const { key = '', value, rowCount } = entry
    if (!hasRow(entry)) return kindName(entry)
    if (rowCount !== undefined) return t('logEntry.rows', { count: formatCount(rowCount, locale.value) })
    return value === undefined ? key : t('logEntry.row', { key, value })
  }

  /** Describes an entry, such as `Entry 5: term 2 begins`. */
  function describeEntry(entry: LogEntrySummary): string {
    const { kind, index, term, key = '' } = entry
    return t(`logEntry.about.${kind}`, { index, term, key, row: label(entry) })
  }

  return { kindName, label, describeEntry }
}
