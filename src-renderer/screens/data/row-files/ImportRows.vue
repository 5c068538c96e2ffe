<script setup lang="ts">
import { computed, ref, useId, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableDetail } from '../../../../src-main/inspection/table-answers'
import { BATCHES_IN_FLIGHT } from '../../../../src-main/shared/row-files/feed-batches'
import { pairFormat } from '../../../../src-main/shared/row-files/file-table'
import { BATCH_ROWS } from '../../../../src-main/shared/row-files/row-batches'
import { isShown, rowFormatOf } from '../../../../src-main/shared/rows/row-columns'
import { TimeZone } from '../../../../src-main/shared/rows/time-zone'
import ErrorCard from '../../../services/ErrorCard.vue'
import { errorWords } from '../../../services/error-words'
import { notice } from '../../../services/notice'
import ActionButton from '../../../ui/ActionButton.vue'
import CheckField from '../../../ui/CheckField.vue'
import { formatCount } from '../../../ui/format'
import ModalDialog from '../../../ui/ModalDialog.vue'
import { previewOfCell } from '../value-preview'
import type { RefusedLine } from './use-row-import'
import { useRowImport } from './use-row-import'

/** Reads rows from a file into a table, after a preview. Closing the dialog ends it. */
const { detail } = defineProps<{ detail: TableDetail }>()
const open = defineModel<boolean>('open', { required: true })
const emit = defineEmits<{ written: [] }>()

const { t, locale } = useI18n()
const id = useId()
const replaces = ref(false)
/** The server knows the time zone of the table. */
const table = computed(() => {
  const { schema, name, rowFormat } = detail.table
  return { schema, name, rows: rowFormat === 'columns' ? rowFormatOf(detail.columns, new TimeZone('UTC')) : pairFormat }
})
const { state, preview, progress, share, error, choose, write, close } = useRowImport(
  () => detail.table.tableId,
  () => table.value,
)
watch(open, (isOpen) => {
  if (isOpen) return
  if (state.value === 'writing') {
    const { accepted } = progress.value
    const text = t(
      'data.files.stopped',
      { count: counted(accepted), most: counted(BATCHES_IN_FLIGHT * BATCH_ROWS) },
      accepted,
    )
    notice.value = { kind: 'reason', title: t('data.files.importTitle', { table: detail.table.name }), text }
  }
  close()
})

const columns = computed(() =>
  table.value.rows.columns.flatMap((column, index) => (isShown(column) ? [{ index, name: column.name }] : [])),
)
const counted = (count: number) => formatCount(count, locale.value)
const summary = computed(() => {
  const { accepted } = progress.value
  if (state.value !== 'writing' && state.value !== 'done') return undefined
  return t('data.files.written', { count: counted(accepted) }, accepted)
})

/** Otherwise, browsers ignore the same file when it is chosen again, such as after a correction. */
function forgetChoice({ target }: Event): void {
  ;(target as HTMLInputElement).value = ''
}

function pick(event: Event): void {
  const [file] = (event.target as HTMLInputElement).files ?? []
  if (file !== undefined) void choose(file)
}

function reasonOf({ error: refusal }: RefusedLine): string {
  const { why, next } = errorWords(t, refusal)
  return refusal.advice === undefined ? why : t('sentences', { first: why, second: next })
}

async function start(): Promise<void> {
  await write(replaces.value)
  emit('written')
}
</script>

<template>
  <ModalDialog v-model:open="open" :title="t('data.files.importTitle', { table: detail.table.name })" wide>
    <div class="stack gap-3">
      <template v-if="state !== 'writing' && state !== 'done'">
        <label class="stack gap-2" :for="id">
          <span>{{ t('data.files.choose') }}</span>
          <input :id type="file" accept=".csv,.json,.jsonl,.ndjson" @click="forgetChoice" @change="pick" />
        </label>
        <CheckField
          v-model="replaces"
          :label="t('data.files.replace')"
          :hint="detail.table.rowFormat === 'columns' ? t('data.files.replaceHint') : undefined"
        />
      </template>
      <div v-if="preview.length > 0 && state === 'preview'" class="scroll" tabindex="0">
        <table class="small">
          <caption class="quiet">
            {{ t('data.files.preview') }}
          </caption>
          <thead>
            <tr>
              <th v-for="{ index, name } in columns" :key="index" scope="col">{{ name }}</th>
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
      <p v-if="summary" class="row gap-3" role="status">
        <progress v-if="state === 'writing'" :max="1" :value="share" aria-hidden="true" />{{ summary }}
      </p>
      <template v-if="progress.refusedCount > 0">
        <p class="alarm">
          {{
            t(
              state === 'preview' ? 'data.files.wouldRefuse' : 'data.files.refused',
              { count: counted(progress.refusedCount) },
              progress.refusedCount,
            )
          }}
        </p>
        <ul class="refused small scroll" tabindex="0" :aria-label="t('data.files.refusedList')">
          <li v-for="row in progress.refused" :key="row.line">
            <span class="quiet">{{ t('data.files.line', { line: row.line }) }}</span> {{ reasonOf(row) }}
          </li>
        </ul>
      </template>
      <ErrorCard v-if="error" :error />
    </div>
    <template #footer>
      <ActionButton @click="open = false">{{ t(state === 'done' ? 'action.close' : 'action.cancel') }}</ActionButton>
      <ActionButton v-if="state !== 'done'" primary :disabled="state !== 'preview'" @click="start">{{
        t('data.files.importDo')
      }}</ActionButton>
    </template>
  </ModalDialog>
</template>

<style scoped>
table {
  border-collapse: collapse;
}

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

.refused {
  max-height: 200px;
}

input[type='file'] {
  max-width: 100%;
  color: var(--color-text);
  font: inherit;
}
</style>
