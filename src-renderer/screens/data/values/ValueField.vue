<script setup lang="ts">
// The input for a row's value, as text, as hex or from a file.

import { computed, ref, useId } from 'vue'
import { useI18n } from 'vue-i18n'
import FieldFrame from '#renderer/ui/fields/FieldFrame.vue'
import { formatBytes } from '#renderer/ui/format'
import { MAX_VALUE_BYTES, withFormat, type ValueForm, type ValueFormat } from './value-input'

const { error, hint } = defineProps<{
  error?: string | undefined
  hint?: string | undefined
}>()
const form = defineModel<ValueForm>({ required: true })

const { t, locale } = useI18n()
const id = useId()
const formats = ['text', 'hex', 'file'] as const
const format = computed({
  get: () => form.value.format,
  set: (next: ValueFormat) => (form.value = withFormat(form.value, next)),
})
const text = computed({
  get: () => form.value.text,
  set: (next) => (form.value = { ...form.value, text: next, filled: undefined }),
})
const noteId = computed(() => (error || hint ? `${id}-note` : undefined))
const isReadingFile = ref(false)
let latestPickId = 0

async function pick(event: Event): Promise<void> {
  const file = (event.target as HTMLInputElement).files?.[0]
  if (file === undefined) return
  latestPickId += 1
  const pickId = latestPickId
  isReadingFile.value = true
  // One byte too many is enough to refuse the file.
  const bytes = new Uint8Array(await file.slice(0, MAX_VALUE_BYTES + 1).arrayBuffer())
  // The user has chosen another file in the meantime.
  if (pickId !== latestPickId) return
  isReadingFile.value = false
  form.value = { ...form.value, file: { name: file.name, size: file.size, bytes } }
}
</script>

<template>
  <div class="relative">
    <FieldFrame :control-id="id" :label="t('data.value.label')" :error :hint>
      <template v-if="format === 'file'">
        <input :id type="file" :aria-invalid="error ? true : undefined" :aria-describedby="noteId" @change="pick" />
        <p v-if="isReadingFile" class="small quiet">{{ t('data.form.readingFile') }}</p>
        <p v-else-if="form.file" class="mono small quiet">
          {{ form.file.name }} · {{ formatBytes(form.file.size ?? form.file.bytes.length, locale) }}
        </p>
      </template>
      <textarea
        v-else
        :id
        v-model="text"
        class="control mono"
        rows="6"
        spellcheck="false"
        :aria-invalid="error ? true : undefined"
        :aria-describedby="noteId"
      />
    </FieldFrame>
    <select v-model="format" class="control small quiet" :aria-label="t('data.form.valueAs')">
      <option v-for="each in formats" :key="each" :value="each">{{ t(`data.form.format.${each}`) }}</option>
    </select>
  </div>
</template>

<style scoped>
/* In the line of the label. */
select.control {
  position: absolute;
  top: -5px;
  right: 0;
  width: auto;
  height: 24px;
  border-color: transparent;
  background: none;
}

textarea.control {
  height: auto;
  min-height: 80px;
  padding: var(--space-2);
  border-radius: var(--radius-large);
  line-height: 20px;
  resize: vertical;
}

input[type='file'] {
  max-width: 100%;
  color: var(--color-text);
  font: inherit;
}
</style>
