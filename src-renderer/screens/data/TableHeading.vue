<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import SegmentedControl from '../../ui/SegmentedControl.vue'
import type { DataView } from './data-address'

/** The name and size of the open table, and the choice of its views. */
defineProps<{
  name: string
  about: string
  /** Whether the number of rows in `about` is not exact. */
  isEstimate: boolean
  views: ReadonlyArray<{ readonly value: DataView; readonly label: string }>
}>()
const view = defineModel<DataView>({ required: true })

const { t } = useI18n()
</script>

<template>
  <header class="flex gap-4">
    <div class="title grow">
      <h2 class="headline one-line">{{ name }}</h2>
      <p class="quiet" :title="isEstimate ? t('data.aboutHint') : undefined" aria-live="polite">{{ about }}</p>
    </div>
    <SegmentedControl v-if="views.length > 1" v-model="view" :label="t('data.view.label')" :options="views" />
  </header>
</template>

<style scoped>
header {
  align-items: flex-end;
}

p {
  min-height: 20px;
}

/* The list is named by its table already. */
header :deep(.segmented .label) {
  position: absolute;
  clip-path: inset(50%);
}
</style>
