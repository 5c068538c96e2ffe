<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import type { TextValue } from '#locales/text'
import { translateText } from '#renderer/services/messages/translate-text'

/** Lists the notes on how a file is read, such as its skipped lines. */
defineProps<{ notes: readonly TextValue[] }>()

const { t } = useI18n()
</script>

<template>
  <ul v-if="notes.length > 0" class="small quiet">
    <li v-for="(note, at) in notes" :key="at">{{ translateText(t, note) }}</li>
  </ul>
</template>

<style scoped>
ul {
  padding: var(--space-2) var(--space-3) var(--space-2) 28px;
  border-radius: var(--radius-large);
  background: var(--color-canvas);
  list-style: disc;
}
</style>
