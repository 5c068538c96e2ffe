<script setup lang="ts" generic="Value extends string | number">
import { ChevronDown } from '@lucide/vue'
import { computed, useId } from 'vue'
import FieldFrame from './FieldFrame.vue'

/** A labelled dropdown. It uses a native `select`, which screen readers handle best. */
const { error, hint } = defineProps<{
  label: string
  options: ReadonlyArray<{ readonly value: Value; readonly label: string; readonly disabled?: boolean }>
  error?: string | undefined
  hint?: string | undefined
  disabled?: boolean
}>()
const selectedValue = defineModel<Value | undefined>({ required: true })

const id = useId()
const noteId = computed(() => (error || hint ? `${id}-note` : undefined))
</script>

<template>
  <FieldFrame :control-id="id" :label :error :hint>
    <div class="flex relative shrinkable">
      <select
        :id
        v-model="selectedValue"
        class="control"
        :disabled
        :aria-invalid="error ? true : undefined"
        :aria-describedby="noteId"
      >
        <option v-for="option in options" :key="option.value" :value="option.value" :disabled="option.disabled">
          {{ option.label }}
        </option>
      </select>
      <ChevronDown class="arrow quiet" :size="14" aria-hidden="true" />
    </div>
  </FieldFrame>
</template>

<style scoped>
select.control {
  padding-right: 24px;
  appearance: none;
  text-overflow: ellipsis;
}

.arrow {
  position: absolute;
  top: calc(50% - 7px);
  right: 7px;
  pointer-events: none;
}
</style>
