<script setup lang="ts">
import { computed, ref, useId, watch } from 'vue'
import FieldFrame from './FieldFrame.vue'

/** A labelled number field. Its value is undefined if it is empty, and NaN if the text is not a number. */
const { error, hint, min, max, step } = defineProps<{
  label: string
  error?: string | undefined
  hint?: string | undefined
  min?: number | undefined
  max?: number | undefined
  step?: number | undefined
  /** The unit shown after the number, such as `ms` or `KiB`. */
  unit?: string | undefined
  disabled?: boolean
}>()
const value = defineModel<number | undefined>({ required: true })

const id = useId()
const noteId = computed(() => (error || hint ? `${id}-note` : undefined))
const asText = (number: number | undefined) => (number === undefined || Number.isNaN(number) ? '' : String(number))
const text = ref(asText(value.value))
const parseNumber = (input: string) => (input.trim() === '' ? undefined : Number(input))

watch(value, (newValue) => {
  if (!Object.is(parseNumber(text.value), newValue)) text.value = asText(newValue)
})

function onInput(event: Event): void {
  text.value = (event.target as HTMLInputElement).value
  value.value = parseNumber(text.value)
}

function stepBy(direction: number): void {
  const currentValue = value.value === undefined || Number.isNaN(value.value) ? (min ?? 0) - direction : value.value
  const newValue = Math.min(max ?? Infinity, Math.max(min ?? -Infinity, currentValue + direction * (step ?? 1)))
  text.value = asText(newValue)
  value.value = newValue
}
</script>

<template>
  <FieldFrame :control-id="id" :label :error :hint>
    <div class="row gap-2">
      <input
        :id
        class="control mono"
        type="text"
        inputmode="decimal"
        role="spinbutton"
        autocomplete="off"
        :value="text"
        :disabled
        :aria-valuemin="min"
        :aria-valuemax="max"
        :aria-valuenow="value === undefined || Number.isNaN(value) ? undefined : value"
        :aria-invalid="error ? true : undefined"
        :aria-describedby="noteId"
        @input="onInput"
        @keydown.up.prevent="stepBy(1)"
        @keydown.down.prevent="stepBy(-1)"
      />
      <span v-if="unit" class="small quiet">{{ unit }}</span>
    </div>
  </FieldFrame>
</template>
