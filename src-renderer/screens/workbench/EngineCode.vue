<script setup lang="ts">
import { ArrowUpRight } from '@lucide/vue'
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { CalledSource } from '#app/session/workbench/engine-source'
import type { EngineChoice } from '#app/session/workbench/workbench-view'
import type { TextValue } from '#locales/text'
import { inBrowser, onWebsite } from '#renderer/services/commands/platform'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CopyButton from '#renderer/ui/CopyButton.vue'
import type { CodePlace } from '#tools/workbench/common/never-ran'
import CodePlaces from './CodePlaces.vue'
import FileCard from './FileCard.vue'
import { useEngineMessages } from './use-engine-messages'

/** Shows an excerpt of the user's engine, marking the line that a step called, and the places that deserve a look. */
const { engine, source } = defineProps<{
  engine: Pick<EngineChoice, 'title' | 'location' | 'isModule'>
  /** The position of the shown step, from 0. */
  step: number
  source: CalledSource | undefined
  /** The lines that never ran or that are suspect, after a sentence that says which. */
  listed: { readonly sentence: TextValue; readonly places: readonly CodePlace[] } | undefined
}>()
const emit = defineEmits<{ open: [line: number] }>()

const { t } = useI18n()
const engineText = useEngineMessages()
const canOpen = computed(() => engine.isModule && (onWebsite() || !inBrowser()))
const sourceLocation = computed(() => [engine.location, source?.line].filter((part) => part !== undefined).join(':'))
</script>

<template>
  <section class="column gap-2 items-start">
    <p v-if="source" class="quiet">{{ t('workbench.code.called', { step: step + 1 }) }}</p>
    <p v-if="listed && !source" class="quiet">{{ engineText(listed.sentence) }}</p>
    <FileCard
      v-if="source || !listed?.places.length"
      :name="engine.title"
      :note="source ? t('workbench.code.line', { line: source.line }) : ''"
      :title="sourceLocation"
    >
      <ol v-if="source" class="mono copyable" :class="{ wrong: source.hasThrown }">
        <li
          v-for="(line, index) in source.lines"
          :key="index"
          class="flex"
          :class="{ called: source.first + index === source.line }"
        >
          <span class="quiet rigid">{{ `${source.first + index} ` }}</span><span class="line">{{ line }}</span>
        </li>
      </ol>
    </FileCard>
    <p v-if="listed && source" class="quiet mt-2">{{ engineText(listed.sentence) }}</p>
    <CodePlaces
      v-if="listed"
      :places="listed.places"
      :opened-file="canOpen ? engine.title : undefined"
      @open="emit('open', $event)"
    />
    <ActionButton v-if="canOpen" @click="emit('open', source?.line ?? 1)">
      {{ t('workbench.code.open') }}<ArrowUpRight :size="14" aria-hidden="true" />
    </ActionButton>
    <CopyButton
      v-else
      :text="sourceLocation"
      :label="t(engine.isModule ? 'workbench.code.copyPath' : 'action.copyCommand')"
      :done-label="t('action.copied')"
    />
  </section>
</template>

<style scoped>
article {
  width: 100%;
}

ol {
  margin: 0 -15px;
  font-size: max(11.5px, var(--text-least));
  white-space: pre;
}

li {
  padding: 0 15px 0 12px;
  border-left: 3px solid transparent;
  white-space: pre;
}

.line {
  min-width: 0;
  padding-left: 4ch;
  overflow-wrap: anywhere;
  text-indent: -4ch;
  white-space: pre-wrap;
}

.called {
  background: var(--color-hover);
}

.wrong .called {
  border-color: var(--color-alarm);
  background: var(--color-alarm-surface);
}
</style>
