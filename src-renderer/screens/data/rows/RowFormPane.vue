<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { isTransactionalKeyView, keyName } from '#renderer/parts/tables/key-ranges'
import { hasOnlyReadableCells } from '#renderer/parts/tables/row-store'
import { useRowsStore } from '#renderer/parts/tables/rows-store'
import type { PairView } from '#tools/inspection/keys/pair-page'
import type { TableDetail } from '#tools/inspection/tables/table-view-types'
import RowForm from './RowForm.vue'
import type { RowWrite } from './use-row-write'

/** The right column while the user adds a row, or edits `row`. `detail` is undefined in the list of all keys. */
const { detail, row } = defineProps<{
  detail: TableDetail | undefined
  row: PairView | undefined
  focusedColumn: number | undefined
  /** Resolves when the earlier changes are saved. */
  settled: () => Promise<unknown>
}>()
defineEmits<{ save: [edit: RowWrite, isWatched: boolean]; cancel: [] }>()

const { t } = useI18n()
const rowsStore = useRowsStore()
/** A row with unreadable parts is edited as bytes, or those parts would be lost. */
const table = computed(() => {
  if (row === undefined) return detail?.newRows?.rowTable
  return hasOnlyReadableCells(row.row)
    ? (rowsStore.tables.get(row.row?.tableId ?? 0) ?? detail?.newRows?.rowTable)
    : undefined
})
</script>

<template>
  <h2 class="headline one-line" :class="{ mono: row }">{{ row ? keyName(row.key) : t('data.addRow') }}</h2>
  <p v-if="!row && detail && !detail.newRows">{{ t('data.form.unknownPartitions') }}</p>
  <RowForm
    v-else
    :layout="detail?.newRows"
    :row
    :table
    :is-transactional="row ? isTransactionalKeyView(row.key) : detail?.isTransactional === true"
    :focused-column
    :settled
    @save="(edit, isWatched) => $emit('save', edit, isWatched)"
    @cancel="$emit('cancel')"
  />
</template>

<style scoped>
h2 {
  padding-bottom: 14px;
}
</style>
