<script setup lang="ts">
// The Workbench's start page: explains what it tests, and offers an example or the user's own engine.

import { X } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import type { EngineChoice } from '#app/session/workbench/workbench-view'
import { text } from '#renderer/locales/text'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'
import { inBrowser, onWebsite } from '#renderer/services/commands/platform'
import ActionButton from '#renderer/ui/ActionButton.vue'

defineProps<{
  /** The engines that the user has named at the start, or allowed earlier. */
  ownEngines: readonly EngineChoice[]
}>()
const emit = defineEmits<{ chooseFile: []; choose: [engineId: string]; watch: [] }>()

const { t } = useI18n()
const isWindow = !inBrowser()
const abstractLevel = `import { SqliteLevel } from 'sqlite-level'
export default {
  name: 'sqlite',
  open: ({ directory }) => new SqliteLevel({ filename: directory + '/db' }),
}`
</script>

<template>
  <section class="choose stack">
    <header class="hero stack">
      <div class="stack gap-2">
        <h2>{{ t('workbench.choose.title') }}</h2>
        <p class="what">{{ t('workbench.choose.what') }}</p>
        <p>{{ t('workbench.choose.text') }}</p>
        <button class="watch" type="button" @click="emit('watch')">{{ t('workbench.calls.watch') }}</button>
      </div>
      <figure class="stack gap-2">
        <figcaption class="small quiet">{{ t('workbench.choose.sample') }}</figcaption>
        <ol class="stack gap-2">
          <li v-for="step in [1, 2, 3]" :key="step" class="row gap-3">{{ t(`workbench.choose.step.${step}`) }}</li>
        </ol>
        <strong class="row gap-3 alarm bold">
          <X class="rigid" :size="14" aria-hidden="true" />{{ t('workbench.choose.wrong') }}
        </strong>
      </figure>
    </header>
    <article class="column canvas gap-3">
      <h3>{{ t('workbench.choose.first') }}</h3>
      <p>{{ t(onWebsite() ? 'workbench.choose.inTab' : 'workbench.choose.examples') }}</p>
      <div class="flex gap-2 wrap">
        <ActionButton primary large @click="emit('choose', 'example')">{{ t('workbench.example') }}</ActionButton>
        <ActionButton v-if="!onWebsite()" large @click="emit('choose', 'level')">
          {{ t('workbench.tryLevel') }}
        </ActionButton>
      </div>
    </article>
    <article v-if="!onWebsite()" class="column canvas gap-3">
      <h3>{{ t('workbench.choose.own') }}</h3>
      <p>{{ t('workbench.choose.fits') }}</p>
      <div v-if="isWindow || ownEngines.length > 0" class="flex gap-2 wrap">
        <ActionButton
          v-for="{ engineId, title, location } in ownEngines"
          :key="engineId"
          large
          :title="location"
          @click="emit('choose', engineId)"
        >
          {{ t('workbench.choose.test', { name: title }) }}
        </ActionButton>
        <ActionButton v-if="isWindow" large @click="emit('chooseFile')">{{ t('workbench.chooseFile') }}</ActionButton>
      </div>
      <p v-if="!isWindow">
        {{ t('workbench.choose.inBrowser') }}<br />
        <AdviceText :text="text.command`dingo-sandbox --test-engine ./my-engine.ts`" />
      </p>
      <p class="small">{{ t('workbench.choose.rights') }}</p>
      <details class="small">
        <summary>{{ t('workbench.choose.level') }}</summary>
        <pre class="scroll copyable" tabindex="0">{{ abstractLevel }}</pre>
      </details>
    </article>
  </section>
</template>

<style scoped>
.choose,
.hero {
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--space-4);
}

.choose {
  max-width: 1040px;
  margin-inline: auto;
  padding: clamp(8px, 50vh - 320px, 200px) var(--space-6) var(--space-6);
}

.hero {
  grid-column: 1 / -1;
  align-items: center;
  margin-bottom: var(--space-6);
}

.hero > div {
  justify-items: start;
  padding-right: var(--space-6);
}

h2 {
  font-size: 28px;
  font-weight: 620;
  letter-spacing: -0.02em;
  line-height: 36px;
}

p {
  color: var(--color-text-muted);
}

.what {
  color: var(--color-text);
  font-size: var(--text-large);
  line-height: 22px;
}

.watch {
  min-height: 24px;
  color: var(--color-accent);
  text-align: start;
}

figure {
  margin: 0;
  padding: var(--space-4) var(--space-6);
  border: 1px solid var(--color-line);
  border-radius: var(--radius-panel);
}

li {
  counter-increment: step;
}

li::before {
  flex: none;
  width: 22px;
  border-radius: 50%;
  background: var(--color-canvas);
  color: var(--color-text-muted);
  content: counter(step);
  font-size: var(--text-small);
  line-height: 22px;
  text-align: center;
}

strong {
  margin-inline: -8px;
  padding: 8px 12px;
  border-radius: var(--radius-large);
  background: var(--color-alarm-surface);
}

article {
  padding: 20px var(--space-6);
}

article:only-of-type {
  grid-column: 1 / -1;
}

h3 {
  font-size: var(--text-large);
}

article :deep(.command) {
  margin-top: var(--space-2);
  background: var(--color-surface);
}

summary {
  width: fit-content;
  cursor: pointer;
}

pre {
  margin-top: var(--space-2);
  padding: var(--space-3);
  border-radius: var(--radius-large);
  background: var(--color-surface);
  font-family: var(--font-mono);
}

@media (max-width: 799px) {
  .choose,
  .hero {
    grid-template-columns: minmax(0, 1fr);
  }

  .choose {
    padding-top: var(--space-2);
  }
}
</style>
