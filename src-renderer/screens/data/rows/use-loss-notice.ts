import { useI18n } from 'vue-i18n'
import type { RowValue } from '#database/model/rows/cells'
import { columnTypeOf, type RowColumn } from '#database/model/rows/row-columns'
import { translateText } from '#renderer/services/messages/translate-text'
import { notice } from '#renderer/services/notice'
import { LossyValueReporter } from '#tools/inspection/row-files/common/lossy-value-reporter'

/** Returns a function that shows a notice if a saved row has other values than were typed, such as rounded numbers. */
export function useLossNotice() {
  const { t } = useI18n()
  return (columns: readonly RowColumn[], typedRows: ReadonlyArray<ReadonlyArray<RowValue | undefined>>): void => {
    const notes: string[] = []
    const reporter = new LossyValueReporter((note) => notes.push(translateText(t, note)))
    const types = columns.map(columnTypeOf)
    for (const values of typedRows) reporter.checkRow({ columns, types }, values)
    if (notes.length === 0) return
    const text = notes.reduce((first, second) => t('sentences', { first, second }))
    notice.value = { kind: 'reason', isProblem: true, title: t('data.form.savedWithChanges'), text }
  }
}
