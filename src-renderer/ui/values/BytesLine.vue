<script setup lang="ts">
import { computed, useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { switchForm, typeableText, type BytesForm, type BytesInput } from '../fields/typed-bytes'

/** A one-line input for bytes. It always shows the selected format, because `0x42` could be text or hex. */
defineProps<{
  /** The label for screen readers, if no visible label names {@link lineId}. */
  label: string
  lineId?: string | undefined
  /** The id of the element with the hint or error message. */
  noteId?: string | undefined
  isWrong?: boolean
  required?: boolean
}>()
const input = defineModel<BytesInput>({ required: true })

const { t } = useI18n()
const line = useTemplateRef<HTMLInputElement>('line')
const text = computed({
  get: () => input.value.text,
  set: (newText) => (input.value = { form: input.value.form, text: newText }),
})
const form = computed({
  get: () => input.value.form,
  set: (newForm: BytesForm) => (input.value = switchForm(input.value, newForm)),
})
const isOnlyHex = computed(() => input.value.filled !== undefined && typeableText(input.value.filled) === undefined)

defineExpose({ focus: () => line.value?.focus() })
</script>

<template>
  <div class="bytes stack gap-1">
    <!-- It comes first, so that Tab leads from the text to the next field. -->
    <select v-model="form" data-format class="control" :aria-label="t('ui.bytesForm.label')">
      <option value="text" :disabled="isOnlyHex">{{ t('ui.bytesForm.text') }}</option>
      <option value="hex">{{ t('ui.bytesForm.hex') }}</option>
    </select>
    <input
      :id="lineId"
      ref="line"
      v-model="text"
      class="control mono"
      type="text"
      spellcheck="false"
      autocomplete="off"
      autocapitalize="off"
      :aria-label="lineId === undefined ? label : undefined"
      :aria-required="required || undefined"
      :aria-invalid="isWrong || undefined"
      :aria-describedby="noteId"
    />
  </div>
</template>

<style scoped>
.bytes {
  grid-template-columns: auto minmax(0, 1fr);
}

select.control {
  padding: 0 var(--space-1);
}
</style>
