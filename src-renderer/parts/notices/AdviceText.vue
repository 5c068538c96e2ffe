<script setup lang="ts">
import { Check, Copy } from '@lucide/vue'
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import type { NodeNamer, TextValue } from '#locales/text'
import { translateWithCommands } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { copyText } from '#renderer/ui/copy-text'
import IconButton from '#renderer/ui/IconButton.vue'

/** Translates a text, and shows its commands as code, each with a copy button. A string has no commands. */
const { text, names } = defineProps<{
  text: TextValue
  /** The names of the nodes; by default those of the open cluster. */
  names?: NodeNamer | undefined
}>()

const { t } = useI18n()
const overview = useOverviewStore()
const copiedCommand = ref<string>()

/** The name of an option, whose dashes must not end a line. */
const OPTION = /((?<![\w-])--[a-z][\w-]+)/
const pieces = computed(() =>
  translateWithCommands(t, text, names ?? overview.names)
    .flatMap((piece, at) =>
      at % 2 === 1
        ? { kind: 'command', text: piece }
        : piece.split(OPTION).map((words, index) => ({ kind: index % 2 === 1 ? 'option' : 'words', text: words })),
    )
    .filter((piece) => piece.text !== ''),
)

/** Splits a command where its line may break: at spaces, but not between an option and its value. */
const splitForWrapping = (command: string): readonly string[] => command.match(/--\S+ (?!-)\S+|\S+/g) ?? []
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
