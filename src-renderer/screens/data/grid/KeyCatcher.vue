<script setup lang="ts">
import { promiseTimeout } from '@vueuse/core'
import { ref, useTemplateRef } from 'vue'

/**
 * The field that has the focus for the grid, because an input method starts only in a field. It is invisible until a
 * composition begins, and emits the finished text.
 */
const emit = defineEmits<{ typed: [text: string] }>()

const field = useTemplateRef<HTMLTextAreaElement>('field')
const isComposing = ref(false)

function handOver(): void {
  if (isComposing.value || !field.value?.value) return
  emit('typed', field.value.value)
  field.value.value = ''
}

async function onCompositionEnd(): Promise<void> {
  isComposing.value = false
  // One key can end a composition and begin the next, which a move of the focus would break off.
  await promiseTimeout(0)
  handOver()
}
</script>

<template>
  <textarea
    ref="field"
    class="key-catcher mono small"
    :class="{ composing: isComposing }"
    rows="1"
    tabindex="-1"
    spellcheck="false"
    data-shortcuts
    @compositionstart="isComposing = true"
    @compositionend="onCompositionEnd"
    @input="handOver"
  />
</template>

<style scoped>
textarea {
  position: absolute;
  z-index: 3;
  padding: 4px 8px;
  border: 2px solid var(--color-accent);
  background: var(--color-surface);
  color: var(--color-text);
  line-height: 19px;
  opacity: 0;
  outline: none;
  pointer-events: none;
  resize: none;
  field-sizing: content;
}

.composing {
  opacity: 1;
}
</style>
