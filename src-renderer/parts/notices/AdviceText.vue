<script setup lang="ts">
import { Check, Copy } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { commandPieces, splitForWrapping, useProgramCommand } from '#renderer/ui/command-pieces'
import { copyText } from '#renderer/ui/copy-text'
import IconButton from '#renderer/ui/IconButton.vue'

/** Shows a text with its shell commands as code, each with a copy button. */
const { text } = defineProps<{ text: string }>()

const { t } = useI18n()
const copiedCommand = ref<string>()
const withProgram = useProgramCommand()
const pieces = computed(() => commandPieces(text).map((piece) => ({ ...piece, text: withProgram(piece.text) })))
</script>

<template>
  <template v-for="(piece, pieceIndex) in pieces" :key="pieceIndex">
    <span v-if="piece.kind === 'command'" class="command inline-row gap-1 framed">
      <code class="shrinkable copyable small"
        ><template v-for="(word, wordIndex) in splitForWrapping(piece.text)" :key="wordIndex"
          >{{ wordIndex > 0 ? ' ' : '' }}<span class="word breaks">{{ word }}</span></template
        ></code
      >
      <IconButton
        :label="copiedCommand === piece.text ? t('action.copied') : t('action.copyCommand')"
        :icon="copiedCommand === piece.text ? Check : Copy"
        :size="13"
        @click="copiedCommand = copyText(piece.text) ? piece.text : undefined"
        @blur="copiedCommand = undefined"
      />
    </span>
    <code v-else-if="piece.kind === 'option'" class="nowrap small">{{ piece.text }}</code>
    <span v-else class="words">{{ piece.text }}</span>
  </template>
</template>

<style scoped>
.command {
  /* The full stop after it stays in its line. */
  max-width: calc(100% - 1em);
  margin: 2px 0;
  padding: 1px 2px 1px var(--space-2);
  background: var(--color-canvas);
  color: var(--color-text);
  font-weight: 400;
  text-align: start;
}

.words {
  white-space: pre-line;
}

/* Breaks only if it is longer than a whole line. */
.word {
  display: inline-block;
  max-width: 100%;
}
</style>
