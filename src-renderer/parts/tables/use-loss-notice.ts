import { useI18n } from 'vue-i18n'
import type { RowValue } from '#database/model/rows/cells'
import { columnTypeOf, type RowColumn } from '#database/model/rows/row-columns'
import { translateText } from '#renderer/services/messages/translate-text'
import { notice } from '#renderer/services/notice'
import { LossyValueReporter } from '#tools/row-files/common/lossy-value-reporter'

/** Returns functions that show a notice if a write has other values than were typed, such as rounded numbers. */
export function useLossNotice() {
  const { t } = useI18n()

  function reportLosses(check: (reporter: LossyValueReporter) => void): void {
    const notes: string[] = []
    check(new LossyValueReporter((note) => notes.push(translateText(t, note))))
    if (notes.length === 0) return
    const text = notes.reduce((first, second) => t('sentences', { first, second }))
    notice.value = { kind: 'reason', isProblem: true, title: t('data.form.notAsTyped'), text }
  }

  function reportRowLosses(
    columns: readonly RowColumn[],
    rows: ReadonlyArray<ReadonlyArray<RowValue | undefined>>,
  ): void {
    const format = { columns, types: columns.map(columnTypeOf) }
    reportLosses((reporter) => rows.forEach((values) => reporter.checkRow(format, values)))
  }

  return { reportLosses, reportRowLosses }
}
