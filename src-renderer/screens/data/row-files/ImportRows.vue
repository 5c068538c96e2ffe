<script setup lang="ts">
import { computed, onScopeDispose, ref, shallowRef, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { isVisibleColumn, rowFormatOf } from '#database/model/rows/row-columns'
import { TimeZone } from '#database/model/rows/time-zone'
import { text } from '#renderer/locales/text'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import { notice } from '#renderer/services/notice'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'
import { formatCount } from '#renderer/ui/format'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'
import { rowNumberColumn } from '#tools/row-files/common/column-names'
import type { DialectOverrides } from '#tools/row-files/common/dialect'
import { pairFormat } from '#tools/row-files/common/file-table'
import { previewOfCell } from '../values/value-preview'
import type { ApprovedFile } from './chosen-file'
import FileFields from './FileFields.vue'
import FileNotes from './FileNotes.vue'
import RefusalList from './RefusalList.vue'
import RowProgressBar from './RowProgressBar.vue'
import TransferDialog from './TransferDialog.vue'
import { useRowImport } from './use-row-import'

/** The dialog that imports rows from a file into a table, after a preview. */
const { detail, approved } = defineProps<{
  detail: TableDetail
  /** The file from which the table was created. Its import starts at once. */
  approved?: ApprovedFile | undefined
}>()
const emit = defineEmits<{ written: []; close: [] }>()

const { t, locale } = useI18n()
const file = shallowRef(approved?.file)
const dialect = shallowRef<DialectOverrides>(approved?.dialect ?? {})
const replacesExistingRows = ref(false)
const replacesWithShortRows = ref(false)
const firstLine = ref<number>()
const firstRowNumber = ref<number | undefined>(1)
const isValidStart = (start = 1) => Number.isSafeInteger(start) && start >= 1
const isFirstLineValid = computed(() => isValidStart(firstLine.value))
const { tableId, schema, name, rowFormat } = detail.table
/** The row format for parsing the file. UTC is a placeholder, because the server applies the table's time zone. */
const rows = rowFormat === 'columns' ? rowFormatOf(detail.columns, new TimeZone('UTC')) : pairFormat
const {
  isRowNumberTaken,
  state,
  preview,
  progress,
  notes,
  measuredProgress,
  unfinishedImport,
  error,
  chooseFile,
  write,
  stop,
} = useRowImport(tableId, {
  schema,
  name,
  rows,
})
const rowNumberError = computed(() => {
  if (!isValidStart(firstRowNumber.value)) return t('data.files.fromLineWrong')
  // Otherwise, only the end of a second, longer file would be written.
  const isAppending = !replacesExistingRows.value && (firstLine.value ?? 1) === 1
  return isAppending && isRowNumberTaken.value ? t('data.files.rowNumberTaken') : undefined
})
const title = computed(() => t('data.files.importTitle', { table: name }))
const isRunning = computed(() => state.value === 'writing' || state.value === 'stopping')

const columns = rows.columns.flatMap((column, index) =>
  isVisibleColumn(column) ? [{ index, label: column.name }] : [],
)
const columnNames = rows.columns.map((column) => column.name)
const countText = (count: number) => formatCount(count, locale.value)
const writtenRowsText = computed(() =>
  t('data.files.written', { count: countText(progress.value.accepted) }, progress.value.accepted),
)

/** The message that says at which line the import stopped, if it did not reach the end of the file. */
const stoppedMessage = computed(() => {
  if (unfinishedImport.value === undefined) return undefined
  const { end, doneLine, sentLine } = unfinishedImport.value
  const sentences = [t(end === 'failed' ? 'data.files.failed' : 'data.files.stopped')]
  if (doneLine > 0) sentences.push(t('data.files.doneUpTo', { line: doneLine }))
  if (sentLine > doneLine) {
    sentences.push(t('data.files.mayBeWritten', { first: doneLine + 1, last: sentLine }))
    if (!replacesExistingRows.value) sentences.push(t('data.files.refusedAgain'))
  }
  return sentences.reduce((first, second) => t('sentences', { first, second }))
})
/** An unknown outcome gets its own advice, because the usual advice, to read the key, suits only a single write. */
const shownError = computed(() =>
  error.value?.code === 'CLIENT_OUTCOME_UNKNOWN'
    ? { ...error.value, advice: text('advice.continueImport') }
    : error.value,
)

const plainResult = computed(() => {
  const hasRemarks = unfinishedImport.value !== undefined || progress.value.refusedCount > 0 || notes.value.length > 0
  return state.value === 'done' && !hasRemarks ? writtenRowsText.value : undefined
})

// Report the first rows early, or the table would look empty during an import in the background.
watch(
  () => isRunning.value && progress.value.accepted > 0,
  (hasRows) => hasRows && emit('written'),
)

watch(state, (now) => now === 'done' && emit('written'), { flush: 'sync' })

let isDisposed = false
onScopeDispose(() => (isDisposed = true))

watch([file, dialect, firstRowNumber], () => {
  if (file.value && isValidStart(firstRowNumber.value)) void chooseFile(file.value, dialect.value, firstRowNumber.value)
})
if (approved !== undefined) {
  void chooseFile(approved.file, approved.dialect)
  void startImport(1)
}

async function startImport(fromLine: number): Promise<void> {
  await write({ replaces: replacesExistingRows.value, replacesWithShortRows: replacesWithShortRows.value }, fromLine)
  if (isDisposed && stoppedMessage.value !== undefined)
    notice.value = { kind: 'reason', isProblem: true, title: title.value, text: stoppedMessage.value }
}
</script>

<template>
  <TransferDialog :title :is-running :plain-result wide @cancel="stop" @close="emit('close')">
    <template v-if="!isRunning && state !== 'done'" #form>
      <FileFields v-model:file="file" v-model:dialect="dialect" :column-names />
      <div class="choices flex wrap spread gap-3 items-start">
        <div class="stack gap-2">
          <CheckField
            v-model="replacesExistingRows"
            :label="t('data.files.replace')"
            :hint="detail.table.rowFormat === 'columns' ? t('data.files.replaceHint') : undefined"
          />
          <CheckField
            v-if="replacesExistingRows"
            v-model="replacesWithShortRows"
            :label="t('data.files.replaceWithShort')"
            :hint="t('data.files.replaceWithShortHint')"
          />
        </div>
        <NumberField
          v-if="rowNumberColumn(rows) >= 0"
          v-model="firstRowNumber"
          class="first-line"
          :label="t('data.files.firstRowNumber')"
          :hint="t('data.files.numbered')"
          :error="rowNumberError"
          :min="1"
        />
        <NumberField
          v-model="firstLine"
          class="first-line"
          :label="t('data.files.fromLine')"
          :hint="t('data.files.fromLineHint')"
          :error="isFirstLineValid ? undefined : t('data.files.fromLineWrong')"
          :min="1"
        />
      </div>
    </template>
    <template #status>
      <RowProgressBar v-if="state === 'writing'" :progress="measuredProgress" :rows="writtenRowsText" />
      <div v-else-if="state === 'stopping' || state === 'done'" role="status">
        <p>{{ writtenRowsText }}</p>
        <p v-if="state === 'stopping'" class="quiet">{{ t('data.files.stopping') }}</p>
        <p v-if="stoppedMessage" :class="{ alarm: error }">{{ stoppedMessage }}</p>
      </div>
      <p v-if="progress.refusedCount > 0" class="alarm">
        {{
          t(
            state === 'preview' ? 'data.files.wouldRefuse' : 'data.files.refused',
            { count: countText(progress.refusedCount) },
            progress.refusedCount,
          )
        }}
      </p>
    </template>
    <template #details>
      <RefusalList :refusals="progress.refused" />
      <FileNotes :notes />
      <ErrorCard v-if="shownError" :error="shownError" />
      <div v-if="preview.length > 0 && state === 'preview'" class="scroll" tabindex="0">
        <table class="small">
          <caption class="quiet">
            {{ t('data.files.preview') }}
          </caption>
          <thead>
            <tr>
              <th v-for="{ index, label } in columns" :key="index" scope="col">{{ label }}</th>
            </tr>
          </thead>
          <tbody>
            <tr v-for="row in preview" :key="row.line">
              <td v-for="{ index } in columns" :key="index" class="mono">
                {{ previewOfCell(row.cells?.[index] ?? null) }}
              </td>
            </tr>
          </tbody>
        </table>
      </div>
    </template>
    <template #footer>
      <ActionButton @click="emit('close')">{{ t(state === 'done' ? 'action.close' : 'action.cancel') }}</ActionButton>
      <ActionButton v-if="unfinishedImport" primary @click="startImport(unfinishedImport.doneLine + 1)">{{
        t('data.files.continueFrom', { line: unfinishedImport.doneLine + 1 })
      }}</ActionButton>
      <ActionButton
        v-else-if="state !== 'done'"
        primary
        :disabled="state !== 'preview' || !isFirstLineValid || rowNumberError !== undefined"
        @click="startImport(firstLine ?? 1)"
        >{{ t('data.files.importDo') }}</ActionButton
      >
    </template>
  </TransferDialog>
</template>

<style scoped>
caption {
  padding-bottom: var(--space-1);
  text-align: left;
}

th,
td {
  max-width: 260px;
  overflow: hidden;
  padding: 2px var(--space-4) 2px 0;
  text-align: left;
  text-overflow: ellipsis;
  white-space: pre;
}

.first-line {
  width: 280px;
}
</style>
