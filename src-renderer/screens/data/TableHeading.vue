<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import SegmentedControl from '../../ui/fields/SegmentedControl.vue'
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
  <header class="title">
    <!-- Beside the name, because the right edge moves with the right column. -->
    <div class="row wrap">
      <h2 class="headline one-line">{{ name }}</h2>
      <SegmentedControl v-if="views.length > 1" v-model="view" :label="t('data.view.label')" :options="views" />
    </div>
    <p class="quiet" :title="isEstimate ? t('data.aboutHint') : undefined" aria-live="polite">{{ about }}</p>
  </header>
</template>

<style scoped>
.row {
  gap: var(--space-1) var(--space-5);
  min-height: 32px;
}

p {
  min-height: 20px;
}
</style>
