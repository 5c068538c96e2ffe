import { computed, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { MAX_KEY_LENGTH } from '#database/model/key-range'
import type { RowColumn } from '#database/model/rows/row-columns'
import { useStepRequests } from '#renderer/parts/requests/step-request'
import { newCellInput, valueOfInput, type CellInput, type ColumnError } from '#renderer/parts/tables/cell-input'
import { parseKey } from '#renderer/parts/tables/key-text'
import { rawKey } from '#renderer/parts/tables/row-store'
import { useLossNotice } from '#renderer/parts/tables/use-loss-notice'
import { toApiError, useApiClient } from '#renderer/services/connection/api-client'
import { useApiQuery } from '#renderer/services/connection/queries'
import { describeError } from '#renderer/services/messages/describe-error'
import { bytesOfInput, NO_INPUT, problemOfForm, type BytesInput } from '#renderer/ui/fields/typed-bytes'
import { formatCount } from '#renderer/ui/format'
import type { KeyInput } from '#tools/inspection/keys/keyspace'
import { regionOfKey, type RegionTable } from './use-region-table'

/** A function that sends a validated request and returns its trace id. */
export type RequestSender = () => Promise<string>

/** Manages the form fields for one row. They keep their text, so users can read or delete a row they wrote. */
export function useRowForm(table: () => RegionTable | undefined, kind: () => 'write' | 'read' | 'delete') {
  const { t, locale } = useI18n()
  const { keyspace } = useApiClient()
  const stepping = useStepRequests()
  const { reportRowLosses } = useLossNotice()
  const key = shallowRef<BytesInput>(NO_INPUT)
  const value = shallowRef<BytesInput>(NO_INPUT)
  const inputsByColumn = shallowRef<ReadonlyMap<string, CellInput>>(new Map())
  const columnError = shallowRef<{ readonly name: string | undefined; readonly reason: string }>()
  /** Whether the user has tried to submit. Errors are shown only after that. */
  const wasSubmitted = ref(false)

  watch(
    () => table() && (table()?.tableId ?? 'none'),
    (id) => {
      key.value = { form: id === 'none' ? 'hex' : 'text', text: '' }
      value.value = NO_INPUT
      inputsByColumn.value = new Map()
    },
    { immediate: true },
  )
  watch([kind, table], () => (wasSubmitted.value = false))
  watch([kind, inputsByColumn], () => (columnError.value = undefined))

  const keyColumns = computed(() =>
    table()
      ?.columns?.filter(({ keyPosition }) => keyPosition !== undefined)
      .sort((one, other) => (one.keyPosition ?? 0) - (other.keyPosition ?? 0)),
  )
  const columns = computed(() => (kind() === 'write' ? table()?.columns : keyColumns.value))
  const inputOf = (column: RowColumn) => inputsByColumn.value.get(column.name) ?? newCellInput(column)
  const valuesOf = (some: readonly RowColumn[]) => some.map((column) => valueOfInput(inputOf(column), column) ?? null)
  const cells = computed<readonly CellInput[]>({
    get: () => columns.value?.map(inputOf) ?? [],
    set: (inputs) => {
      const newInputs = columns.value?.map((column, at) => [column.name, inputs[at] ?? inputOf(column)] as const) ?? []
      inputsByColumn.value = new Map([...inputsByColumn.value, ...newInputs])
    },
  })
  const wrongColumn = computed<ColumnError | undefined>(
    () =>
      columnError.value && {
        column: columns.value?.findIndex(({ name }) => name === columnError.value?.name) ?? -1,
        reason: columnError.value.reason,
      },
  )

  const parsedKey = computed(() => parseKey(key.value, table()?.tableId))
  const keyInput = computed<KeyInput | undefined>(() => {
    const tableId = table()?.tableId
    if (tableId === undefined || keyColumns.value === undefined) return parsedKey.value.input
    return { kind: 'row', tableId, values: valuesOf(keyColumns.value) }
  })
  const keyError = computed(() => {
    const { problem } = parsedKey.value
    const most = formatCount(MAX_KEY_LENGTH, locale.value)
    return wasSubmitted.value && problem ? t(`data.form.keyProblem.${problem}`, { most }) : undefined
  })
  const valueProblem = computed(() => {
    const bytes = bytesOfInput(value.value)
    return bytes === undefined ? problemOfForm(value.value.form) : bytes.length === 0 ? 'empty' : undefined
  })
  const valueError = computed(() =>
    wasSubmitted.value && valueProblem.value ? t(`data.form.valueProblem.${valueProblem.value}`) : undefined,
  )

  // The error is not shown, because the key may be incomplete. Sending it reports what is wrong.
  const { data: resolvedKey } = useApiQuery('keyspace.resolve', {
    input: () => {
      const input = table() && keyInput.value
      return input === undefined || (input.kind === 'row' && input.values.includes(null)) ? undefined : { key: input }
    },
  })
  /** The region of the typed key. */
  const targetRegion = computed(() => {
    const known = table()
    return known && resolvedKey.value && regionOfKey(known, resolvedKey.value.bytes)
  })

  async function createSender({ tableId, columns: allColumns }: RegionTable): Promise<RequestSender | undefined> {
    const requestKind = kind()
    const input = keyInput.value
    if (input === undefined) return undefined
    if (requestKind !== 'write') {
      const { bytes } = await keyspace.resolve.query({ key: input })
      return () => (requestKind === 'read' ? stepping.get(bytes) : stepping.remove(bytes))
    }
    if (tableId !== undefined && allColumns !== undefined) {
      const values = valuesOf(allColumns)
      const row = await keyspace.encodeRow.query({ tableId, cells: values })
      return () => {
        reportRowLosses(allColumns, [values])
        return stepping.put(rawKey(row.key.bytes), row.value)
      }
    }
    const bytes = valueProblem.value === undefined ? bytesOfInput(value.value) : undefined
    return bytes && (() => stepping.put(input, bytes))
  }

  /** Validates the form and returns its sender, or undefined if a field is invalid. Throws other API errors. */
  async function check(regionTable: RegionTable): Promise<RequestSender | undefined> {
    wasSubmitted.value = true
    try {
      return await createSender(regionTable)
    } catch (thrown) {
      const failure = toApiError(thrown)
      const { column } = failure.details
      if (typeof column !== 'number') throw thrown
      columnError.value = { name: regionTable.columns?.[column]?.name, reason: describeError(t, failure).next }
      return undefined
    }
  }

  return { key, value, columns, cells, wrongColumn, keyError, valueError, targetRegion, check }
}
