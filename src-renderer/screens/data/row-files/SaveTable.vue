<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { MEBIBYTE } from '#base/budget'
import { BYTE_ORDER_MARK } from '#base/strings/spreadsheet-text'
import { text } from '#renderer/locales/text'
import ErrorCard from '#renderer/parts/notices/ErrorCard.vue'
import CompareReplicasField from '#renderer/parts/tables/CompareReplicasField.vue'
import { useKeyLineStore } from '#renderer/parts/tables/key-line-store'
import { useApiClient } from '#renderer/services/connection/api-client'
import { useCustomQuery } from '#renderer/services/connection/queries'
import { notice } from '#renderer/services/notice'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CheckField from '#renderer/ui/fields/CheckField.vue'
import SegmentedControl from '#renderer/ui/fields/SegmentedControl.vue'
import { formatCount } from '#renderer/ui/format'
import { saveBlob } from '#renderer/ui/save-file'
import type { ReadCheck } from '#tools/inspection/comparison/check-read'
import type { TableNode } from '#tools/inspection/tables/table-view-types'
import type { ExtraColumn } from '#tools/row-files/common/extra-columns'
import { rowFileFormats, type RowFileFormat } from '#tools/row-files/common/file-table'
import type { ExportPosition } from '#tools/row-files/export-rows'
import { rowFileName, rowFileMimeTypes } from './row-serializer'
import RowProgressBar from './RowProgressBar.vue'
import TransferDialog from './TransferDialog.vue'
import { useExpiryNote } from './use-expiry-note'
import { useRowMeter } from './use-row-meter'

/** The dialog that exports all rows of a table to a file, or those that meet the conditions of `where`. */
const { table, where } = defineProps<{ table: TableNode; where?: string | undefined }>()
const emit = defineEmits<{ close: [] }>()

const { t, locale } = useI18n()
const client = useApiClient()
const session = useSessionStore()
const expiryNote = useExpiryNote()
const keyLineStore = useKeyLineStore()
const format = ref<RowFileFormat>('csv')
const isExact = ref(false)
const comparesReplicas = ref(true)
const formatOptions = computed(() => rowFileFormats.map((value) => ({ value, label: t(`data.files.format.${value}`) })))
/** The number of rows read so far, or undefined before the export begins. */
const rowCount = ref<number>()
const partQuery = useCustomQuery(['keyspace.exportRows'], exportPart, { isManual: true })
const { error } = partQuery
const isRunning = computed(() => rowCount.value !== undefined && error.value === undefined)
const estimatedRowCount = computed(() => (where ? undefined : keyLineStore.line?.keyCounts.get(table.tableId)))
const title = computed(() =>
  t(where ? 'data.files.saveMatchesTitle' : 'data.files.saveAllTitle', { table: table.name }),
)
const progress = useRowMeter(
  () => isRunning.value,
  () => ({ rows: rowCount.value ?? 0, done: rowCount.value ?? 0, total: estimatedRowCount.value }),
)
const rowsReadText = computed(() => {
  const count = rowCount.value ?? 0
  return t('data.files.read', { count: formatCount(count, locale.value) }, count)
})

/** The size limit of an export, because a store could send rows forever. The command line writes files of any size. */
const MAX_EXPORT_BYTES = 1024 * MEBIBYTE
const MAX_EXPORT_PAIRS = 20_000_000

/** The parts of the file so far. They are blobs, which the browser can move to disk, so the page does not hold the rows. */
let fileParts: Blob[] = []
let next: ExportPosition | undefined
let skipped = 0
let damaged = 0
let undecided = 0
let exportedBytes = 0
let canExpire = false
let extras: readonly ExtraColumn[] | undefined
let check: ReadCheck | undefined

const forgetPart = () => (partQuery.data.value = undefined)

function reset(): void {
  forgetPart()
  rowCount.value = undefined
  fileParts = []
  next = undefined
  skipped = 0
  damaged = 0
  undecided = 0
  exportedBytes = 0
  extras = undefined
}
watch([format, isExact], reset)

/** Reads the next part. The signal cancels the request, which may be counting all replicas. */
function exportPart(_none: undefined, signal: AbortSignal) {
  const input = {
    tableId: table.tableId,
    format: format.value,
    isExact: isExact.value,
    where,
    from: next,
    extras,
    skipsComparison: !comparesReplicas.value,
  }
  return client.keyspace.exportRows.query(input, { signal })
}

/** Reads all rows and saves the file. After an error, it resumes with the part that could not be read. */
async function save(): Promise<void> {
  // Start over, because the remaining rows can no longer be read at the timestamp of the earlier parts.
  if (error.value?.code === 'CLIENT_INCOMPLETE_READ') reset()
  rowCount.value ??= 0
  forgetPart()
  do {
    await partQuery.load()
    const part = partQuery.data.value
    // The request has failed or was cancelled, or the dialog has closed.
    if (part === undefined) return
    forgetPart()
    if (part.restartWith !== undefined) {
      reset()
      extras = part.restartWith
      return save()
    }
    const blob = new Blob([part.text])
    fileParts.push(blob)
    exportedBytes += blob.size
    rowCount.value += part.rows
    skipped += part.skipped
    damaged += part.damaged
    undecided += part.undecided
    ;({ next, canExpire, check } = part)
  } while (next !== undefined && exportedBytes < MAX_EXPORT_BYTES && rowCount.value + skipped < MAX_EXPORT_PAIRS)
  const start = format.value === 'json' || isExact.value ? '' : BYTE_ORDER_MARK
  saveBlob(
    rowFileName(next === undefined ? table.name : `${table.name}-partial`, format.value),
    new Blob([start, ...fileParts], { type: `${rowFileMimeTypes[format.value]};charset=utf-8` }),
  )
  const saved = t('data.files.savedRows', { count: formatCount(rowCount.value, locale.value) }, rowCount.value)
  const problems = [
    ...(check?.outcome === 'incomplete' ? [saved] : []),
    ...(check?.notes ?? []),
    ...(next === undefined ? [] : [text('data.files.tooLarge', { count: formatCount(rowCount.value, locale.value) })]),
    ...(skipped > 0 ? [t('data.files.skipped', { count: formatCount(skipped, locale.value) }, skipped)] : []),
    ...(damaged > 0 ? [t('data.files.damaged', { count: formatCount(damaged, locale.value) }, damaged)] : []),
    ...(undecided > 0 ? [text('filter.undecided', { count: undecided })] : []),
    ...expiryNote(canExpire),
  ]
  if (problems.length > 0) {
    notice.value = {
      kind: 'reason',
      isProblem: true,
      title: title.value,
      text: problems,
    }
  }
  emit('close')
}

function cancel(): void {
  reset()
  emit('close')
}
</script>

<template>
  <TransferDialog :title :is-running @cancel="cancel" @close="cancel">
    <template v-if="!isRunning" #form>
      <div><SegmentedControl v-model="format" :label="t('data.files.formatLabel')" :options="formatOptions" /></div>
      <CheckField
        v-if="format !== 'json'"
        v-model="isExact"
        :label="t('data.files.exact')"
        :hint="t('data.files.exactSaveHint')"
      />
      <CompareReplicasField v-model="comparesReplicas" />
    </template>
    <template #status>
      <RowProgressBar v-if="isRunning" :progress :rows="rowsReadText" />
      <p v-else-if="error" class="alarm" role="status">{{ t('data.files.failedAfter', { rows: rowsReadText }) }}</p>
      <p v-else class="quiet">{{ t(session.folders ? 'openFolders.exportHint' : 'data.files.saveAllHint') }}</p>
    </template>
    <template #details>
      <ErrorCard v-if="error" :error :retry="save" />
    </template>
    <template #footer>
      <ActionButton @click="cancel">{{ t('action.cancel') }}</ActionButton>
      <ActionButton primary :disabled="error !== undefined" @click="save">{{ t('data.files.saveDo') }}</ActionButton>
    </template>
  </TransferDialog>
</template>
