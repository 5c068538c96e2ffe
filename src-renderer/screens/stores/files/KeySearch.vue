<script setup lang="ts">
// The search field for finding a key in a node's engine.

import { Search, X } from '@lucide/vue'
import { useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { provideCommands } from '#renderer/services/commands/command-registry'
import IconButton from '#renderer/ui/IconButton.vue'
import { createEscapeHandler } from '#renderer/ui/overlays/escape'

const { text } = defineProps<{
  text: string
  placeholder: string
  /** A short text with the result, or a hint about incomplete input. */
  note: string
}>()
const emit = defineEmits<{ type: [text: string] }>()

const { t } = useI18n()
const field = useTemplateRef<HTMLInputElement>('field')

function clear(): void {
  emit('type', '')
  field.value?.focus()
}

const clearOnEscape = createEscapeHandler(() => text !== '', clear)

provideCommands([
  {
    id: 'go.find',
    title: () => t('storage.findKey'),
    group: 'go',
    keys: ['Mod+F'],
    run: () => field.value?.select(),
  },
])
</script>

<template>
  <div class="search row gap-3 rigid" role="search" @click="field?.focus()">
    <Search class="quiet" :size="15" aria-hidden="true" />
    <input
      ref="field"
      class="full-height"
      type="text"
      spellcheck="false"
      autocomplete="off"
      :value="text"
      :aria-label="t('storage.findKey')"
      :placeholder
      @input="emit('type', ($event.target as HTMLInputElement).value)"
      @keydown.esc="clearOnEscape"
    />
    <span class="one-line small quiet" role="status" :title="note">{{ note }}</span>
    <IconButton v-if="text" :label="t('storage.clear')" :icon="X" :size="16" @click.stop="clear" />
  </div>
</template>

<style scoped>
.search {
  height: 38px;
  margin: var(--space-2) 0 var(--space-4);
  padding: 0 6px 0 var(--space-3);
  border-radius: 10px;
  box-shadow: inset 0 0 0 1px color-mix(in srgb, var(--color-line-strong) 45%, transparent);
}

.search:focus-within {
  box-shadow: inset 0 0 0 2px var(--color-accent);
}

input {
  flex: 1;
  min-width: 80px;
  padding: 0;
  border: 0;
  outline: none;
  background: none;
  color: var(--color-text);
  font: inherit;
  font-weight: 550;
}

input::placeholder {
  color: var(--color-text-muted);
  font-weight: 400;
  opacity: 1;
}
</style>
