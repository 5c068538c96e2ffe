<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { TableRegions } from '#renderer/parts/tables/use-regions'
import LoadingNote from '#renderer/ui/LoadingNote.vue'
import type { RowChange } from './row-changes'
import RowForm from './RowForm.vue'

/** The right column while the user adds a row. `tableId` is undefined in the list of all keys. */
defineProps<{ tableId: number | undefined; regions: TableRegions; hasColumns: boolean; isTransactional: boolean }>()
defineEmits<{ edited: [change: RowChange]; saved: [keyHex: string]; cancel: [] }>()

const { t } = useI18n()
</script>

<template>
  <h2 class="headline one-line">{{ t('data.addRow') }}</h2>
  <LoadingNote v-if="hasColumns && !regions.detail.value" :text="t('data.loading')" />
  <RowForm
    v-else
    :table-id
    :columns="hasColumns ? regions.detail.value?.columns : undefined"
    :is-transactional
    @edited="$emit('edited', $event)"
    @saved="$emit('saved', $event)"
    @cancel="$emit('cancel')"
  />
</template>

<style scoped>
h2 {
  padding-bottom: 14px;
}
</style>
