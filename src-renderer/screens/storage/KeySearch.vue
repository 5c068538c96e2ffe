<script setup lang="ts">
import { Search, X } from '@lucide/vue'
import { useTemplateRef } from 'vue'
import { useI18n } from 'vue-i18n'
import { provideCommands } from '../../services/commands/command-registry'
import { onEscape } from '../../ui/escape'
import IconButton from '../../ui/IconButton.vue'

const { text } = defineProps<{
  text: string
  placeholder: string
  /** The result in a few words, or what is missing. */
  note: string
}>()
const emit = defineEmits<{ type: [text: string] }>()

const { t } = useI18n()
const field = useTemplateRef<HTMLInputElement>('field')

function clear(): void {
  emit('type', '')
  field.value?.focus()
}

const clearByKey = onEscape(() => text !== '', clear)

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
    <Search :size="17" aria-hidden="true" />
    <input
      ref="field"
      class="mono full-height"
      type="text"
      spellcheck="false"
      autocomplete="off"
      :value="text"
      :aria-label="t('storage.findKey')"
      :placeholder
      @input="emit('type', ($event.target as HTMLInputElement).value)"
      @keydown.esc="clearByKey"
    />
    <span class="one-line small quiet" role="status" :title="note">{{ note }}</span>
    <IconButton v-if="text" :label="t('storage.clear')" :icon="X" :size="16" @click.stop="clear" />
  </div>
</template>

<style scoped>
.search {
  height: 48px;
  margin-bottom: 18px;
  padding: 0 12px 0 16px;
  border-radius: 13px;
  box-shadow: inset 0 0 0 1px var(--color-line-strong);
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
  font-size: 14.5px;
  font-weight: 600;
}

input::placeholder {
  color: var(--color-text-muted);
  font-family: var(--font-ui);
  font-weight: 400;
  opacity: 1;
}
</style>
