import { timestamp } from '@vueuse/core'
import { computed, shallowRef, watch } from 'vue'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import { dialectFromFileName } from '#tools/row-files/common/detect-dialect'
import type { DialectOverrides } from '#tools/row-files/common/dialect'
import type { PeekableFile } from '#tools/row-files/common/file-text'
import { inferColumns, type InferredColumns } from '#tools/row-files/common/infer-columns'
import { RefusedRowGroups, type RowRefusal } from '#tools/row-files/common/refused-row-groups'
import { planTable, dryRunPlan, type PlanOverrides, type DryRunResult } from '#tools/row-files/common/table-plan'
import { toPeekableFile, fileError } from './chosen-file'

/** Returns a name for the table of a file. DingoDB's Java client finds only names in capitals. */
export const tableNameOfFile = ({ name }: File): string =>
  (name.replace(/\.\w+(?:\.gz)?$/i, '').match(/[\p{L}\p{N}]+/gu) ?? ['table']).join('_').toUpperCase().slice(0, 64)

/** Plans a table for a file, and checks the plan against all rows. Each edit cancels the work on the previous plan. */
export function useTablePlan() {
  const file = shallowRef<File>()
  const dialect = shallowRef<DialectOverrides>({})
  const planOverrides = shallowRef<PlanOverrides>({})
  const inferredColumns = shallowRef<InferredColumns>()
  /** The result of checking all rows against the current plan, once that is done. */
  const dryRun = shallowRef<DryRunResult & { readonly refusals: readonly RowRefusal[] }>()
  const examples = shallowRef<DryRunResult['examples']>(new Map())
  const error = shallowRef<SerializedSandboxError>()
  const plan = computed(() => inferredColumns.value && planTable(inferredColumns.value, planOverrides.value))
  /** The file and the dialect from which the columns were inferred. */
  let inferredFrom: readonly [File, DialectOverrides] | undefined

  async function inferIfChanged(source: File, peekableFile: PeekableFile, signal: AbortSignal): Promise<void> {
    const dialectOverrides = dialect.value
    if (inferredFrom?.[0] === source && inferredFrom[1] === dialectOverrides) return
    const newColumns = await inferColumns(peekableFile, { ...dialectFromFileName(source.name), ...dialectOverrides })
    signal.throwIfAborted()
    const namesOf = (columns: InferredColumns | undefined) => JSON.stringify(columns?.columns.map(({ name }) => name))
    if (newColumns.isPairs || namesOf(newColumns) !== namesOf(inferredColumns.value)) planOverrides.value = {}
    inferredFrom = [source, dialectOverrides]
    inferredColumns.value = newColumns
  }

  async function inferAndDryRun(source: File, signal: AbortSignal): Promise<void> {
    const peekableFile = toPeekableFile(source, signal)
    await inferIfChanged(source, peekableFile, signal)
    if (plan.value === undefined) return
    const refusals = new RefusedRowGroups()
    const dryRunResult = await dryRunPlan(peekableFile, plan.value, {
      name: tableNameOfFile(source),
      replaces: false,
      isTransactional: false,
      nowMs: timestamp(),
      onRefused: (row) => refusals.add(row.line, row.error.serialize()),
    })
    signal.throwIfAborted()
    dryRun.value = { ...dryRunResult, refusals: refusals.list }
    examples.value = dryRunResult.examples
    error.value = dryRunResult.objection?.serialize()
  }

  watch(file, () => (inferredColumns.value = undefined), { flush: 'sync' })
  watch([file, dialect, planOverrides], ([source], _before, onCleanup) => {
    if (source === undefined) return
    const controller = new AbortController()
    onCleanup(() => controller.abort())
    dryRun.value = undefined
    error.value = undefined
    inferAndDryRun(source, controller.signal).catch((thrown: unknown) => {
      // An abort is no error: a later change has replaced this work.
      if (!controller.signal.aborted) error.value = fileError(thrown)
    })
  })

  const isFileColumn = (column: string) =>
    inferredColumns.value?.isPairs === false && inferredColumns.value.columns.some(({ name }) => name === column)

  function setType(name: string, sqlType: string): void {
    const otherColumns = planOverrides.value.columns?.filter((column) => column.name !== name) ?? []
    planOverrides.value = { ...planOverrides.value, columns: [...otherColumns, { name, sqlType }] }
  }

  /** Adds a column to the key or removes it. A table without key columns gets a row number as its key. */
  function toggleKey(name: string): void {
    const keyColumns = plan.value?.keyColumns.filter(isFileColumn) ?? []
    planOverrides.value = {
      ...planOverrides.value,
      keyColumns: keyColumns.includes(name) ? keyColumns.filter((column) => column !== name) : [...keyColumns, name],
    }
  }

  return { file, dialect, plan, dryRun, examples, error, isFileColumn, setType, toggleKey }
}
