<script setup lang="ts">
// The form fields of a new vector table: dimension and distance metric.

import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { MAX_VECTOR_DIMENSION } from '#database/model/vector-index'
import { useTableDraftStore } from '#renderer/parts/requests/table-draft-store'
import ChoiceCards from '#renderer/ui/fields/ChoiceCards.vue'
import NumberField from '#renderer/ui/fields/NumberField.vue'

const { t } = useI18n()
const draftStore = useTableDraftStore()
const metricChoices = computed(() =>
  (['l2', 'inner-product', 'cosine'] as const).map((value) => ({
    value,
    name: t(`vectorData.metric.${value}.name`),
    text: t(`vectorData.metric.${value}.text`),
  })),
)
const dimensionError = computed(() => {
  if (draftStore.hasValidDimension) return undefined
  return t('vectorData.dimensionRange', { most: MAX_VECTOR_DIMENSION })
})
</script>

<template>
  <div class="vector-fields stack gap-4">
    <NumberField
      v-model="draftStore.form.dimension"
      :label="t('vectorData.dimension')"
      :hint="t('vectorData.dimensionHint')"
      :error="dimensionError"
      :min="1"
      :max="MAX_VECTOR_DIMENSION"
    />
    <ChoiceCards v-model="draftStore.form.metric" :label="t('vectorData.distance')" :choices="metricChoices" />
  </div>
</template>

<style scoped>
.vector-fields {
  container: form / inline-size;
}
</style>
