<script setup lang="ts">
import { Trash2 } from '@lucide/vue'
import { computed, nextTick, useId, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import type { TableForm } from '../../../services/table-draft-store'
import { newBoundary } from '../../../services/table-draft-store'
import ActionButton from '../../../ui/ActionButton.vue'
import IconButton from '../../../ui/IconButton.vue'
import NumberField from '../../../ui/NumberField.vue'
import SegmentedControl from '../../../ui/SegmentedControl.vue'
import type { ProblemOf } from './draft-problems'

const { problemOf } = defineProps<{ problemOf: ProblemOf }>()
const form = defineModel<TableForm>({ required: true })

const { t } = useI18n()
const id = useId()
const list = useTemplateRef<HTMLElement>('list')
const options = computed(() =>
  (['hash', 'range'] as const).map((value) => ({ value, label: t(`newTable.form.partitioning.${value}`) })),
)
/** An empty field counts as 0, which the form's check reports. */
const count = computed({
  get: () => form.value.count,
  set: (next: number | undefined) => (form.value.count = next ?? 0),
})
const problemOfBoundary = (index: number) => problemOf(`partitions.boundaries.${index}`)

async function add(): Promise<void> {
  form.value.boundaries.push(newBoundary())
  await nextTick()
  list.value?.querySelector<HTMLInputElement>('li:last-child input')?.focus()
}
</script>

<template>
  <fieldset class="stack gap-2">
    <legend class="bold">{{ t('newTable.form.partitions') }}</legend>
    <SegmentedControl v-model="form.partitioning" :label="t('newTable.form.partitioning.label')" :options />
    <template v-if="form.partitioning === 'hash'">
      <p class="hint small quiet">{{ t('newTable.form.partitioning.hashHint') }}</p>
      <NumberField
        v-model="count"
        class="count"
        :label="t('newTable.form.partitionCount')"
        :error="problemOf('partitions')"
        :min="1"
        :max="1024"
      />
    </template>
    <template v-else>
      <p class="hint small quiet">{{ t('newTable.form.partitioning.rangeHint') }}</p>
      <ol ref="list" class="stack gap-1 full-width">
        <li v-for="(boundary, index) in form.boundaries" :key="boundary.rowId" class="stack gap-1">
          <input
            v-model="boundary.value"
            class="control mono"
            type="text"
            spellcheck="false"
            autocomplete="off"
            :aria-label="t('newTable.form.boundary', { number: index + 1 })"
            :aria-invalid="problemOfBoundary(index) ? true : undefined"
            :aria-describedby="problemOfBoundary(index) ? `${id}-${boundary.rowId}` : undefined"
          />
          <IconButton
            :label="t('newTable.form.removeBoundary', { number: index + 1 })"
            :icon="Trash2"
            @click="form.boundaries.splice(index, 1)"
          />
          <p v-if="problemOfBoundary(index)" :id="`${id}-${boundary.rowId}`" class="error small alarm">
            {{ problemOfBoundary(index) }}
          </p>
        </li>
      </ol>
      <p v-if="problemOf('partitions')" class="error small alarm">{{ problemOf('partitions') }}</p>
      <ActionButton quiet @click="add">{{ t('newTable.form.addBoundary') }}</ActionButton>
    </template>
  </fieldset>
</template>

<style scoped>
fieldset {
  justify-items: start;
}

legend {
  padding: 0 0 var(--space-1);
}

.count {
  width: 160px;
}

ol {
  max-width: 360px;
}

li {
  grid-template-columns: minmax(0, 1fr) 24px;
  align-items: center;
}

.hint {
  max-width: 72ch;
}

.error {
  grid-column: 1 / -1;
}
</style>
