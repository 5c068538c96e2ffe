import { shallowReactive, shallowRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { SandboxError } from '#base/errors/sandbox-error'
import type { ScalarCells, VectorRow } from '#database/model/vector-row'
import { text } from '#renderer/locales/text'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { notice } from '#renderer/services/notice'
import { useUnsavedInput } from '#renderer/ui/fields/unsaved-input'
import { parseScalarCells, reportLossyScalarCells } from '#tools/row-files/common/vector-json'
import { useVectorMessages } from './use-vector-messages'
import { useVectorRowsStore, withScalar, type VectorChange } from './vector-rows-store'
import { formatScalar, type VectorTableInfo } from './vector-text'

interface EditedScalar {
  readonly id: bigint
  readonly key: string
  /** The value that the user has seen. */
  readonly before: ScalarCells[string] | undefined
  text: string
}

/** Edits one scalar value in the list of a vector table. Its write is queued. */
export function useScalarEdit(table: () => VectorTableInfo) {
  const { t } = useI18n()
  const vectorRows = useVectorRowsStore()
  const messages = useVectorMessages()
  const { reportLosses } = useLossNotice()
  const cell = shallowRef<EditedScalar>()
  const isChanged = () => cell.value !== undefined && cell.value.text !== formatScalar(cell.value.before)
  const close = () => void (cell.value = undefined)
  useUnsavedInput(isChanged)

  function begin({ id, scalars }: VectorRow, key: string): void {
    const before = scalars?.[key]
    if (vectorRows.formMode !== undefined)
      notice.value = { kind: 'reason', title: t('data.grid.edit'), text: t('data.grid.formIsOpen') }
    else cell.value ??= shallowReactive({ id, key, before, text: formatScalar(before) })
  }

  /** Returns the value as a JSON object, as the form has it. A text stays a text, and other values are typed as JSON. */
  function jsonOf({ key, before, text: typed }: EditedScalar): string {
    const example = before ?? vectorRows.rows?.find(({ scalars }) => scalars?.[key] !== undefined)?.scalars?.[key]
    if (typeof (example ?? '') === 'string') return JSON.stringify({ [key]: typed })
    return typed.trim() === '' ? '{}' : `{${JSON.stringify(key)}:${typed}}`
  }

  async function write({ id, key, before }: EditedScalar, json: string, value: ScalarCells[string] | undefined) {
    const { tableId, index } = table()
    const changeTo = (newValue: typeof value): VectorChange => ({
      tableId,
      id,
      key,
      apply: (row) => row && withScalar(row, key, newValue),
      description: {
        title: () => t('data.grid.field', { column: key, key: String(id) }),
        values: () => formatScalar(newValue),
      },
    })
    const written = vectorRows.enqueue(changeTo(value), () => vectorRows.replaceScalar(tableId, id, key, before, value))
    vectorRows.undo = async () => {
      vectorRows.undo = undefined
      await vectorRows.enqueue(changeTo(before), async () => {
        const row = await written
        return row && vectorRows.replaceScalar(tableId, id, key, row.scalars?.[key], before)
      })
    }
    const row = await written
    if (row !== undefined) reportLosses((reporter) => reportLossyScalarCells(index, row, json, reporter))
  }

  /** Closes the editor, and queues the write of a changed cell. An invalid value keeps it open, and this returns false. */
  function save(): boolean {
    const edited = cell.value
    if (edited !== undefined && isChanged()) {
      const { key } = edited
      const json = jsonOf(edited)
      const cells = messages.tryParse(() => parseScalarCells(json)).value
      if (cells === undefined || Object.keys(cells).length > 1) {
        const error = new SandboxError('INVALID_ARGUMENT', text('data.grid.notScalar', { key })).serialize()
        notice.value = { kind: 'error', title: t('data.grid.edit'), error, isOutdated: () => cell.value !== edited }
        return false
      }
      void write(edited, json, cells[key])
    }
    close()
    return true
  }

  return { cell, begin, save, close }
}
