<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import type { SerializedSandboxError } from '#base/errors/sandbox-error'
import type { NodeNames } from '#database/model/node-names'
import type { TextValue } from '#locales/text'
import { explainError, type ErrorDescription } from '#renderer/services/messages/describe-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import CopyButton from '#renderer/ui/CopyButton.vue'
import { errorAsText } from '#renderer/ui/error-text'
import AdviceText from './AdviceText.vue'
import ErrorDocument from './ErrorDocument.vue'

/** A card that explains an error: what failed, where, why, and what to do next. The slot takes buttons for the next step. */
const { error, description, names } = defineProps<{
  error: SerializedSandboxError
  /** The explanation to show instead of the one for the error's code. */
  description?: ErrorDescription<TextValue> | undefined
  /** The names of the nodes; by default those of the open cluster. */
  names?: NodeNames | undefined
  /** The action of the "Retry" button. Without it, the card has no such button. */
  retry?: (() => unknown) | undefined
}>()

const { t } = useI18n()
const overview = useOverviewStore()
const shown = computed(() => description ?? explainError(t, error, names ?? overview.names))
</script>

<template>
  <article class="error-card">
    <header class="row gap-2 wrap">
      <strong class="alarm">{{ shown.what }}</strong>
      <code class="small quiet">{{ error.code }}</code>
      <CopyButton :text="errorAsText(error)" :label="t('error.copyDetails')" :done-label="t('action.copied')" />
    </header>
    <dl>
      <div v-for="part in ['where', 'why', 'next'] as const" :key="part" class="stack gap-3">
        <dt class="quiet">{{ t(`error.${part}`) }}</dt>
        <dd class="breaks copyable">
          <AdviceText :text="shown[part]" :names />
          <ErrorDocument v-if="part === 'next'" :error />
        </dd>
      </div>
    </dl>
    <footer v-if="retry || $slots['default']" class="flex gap-2 pt-2">
      <ActionButton v-if="retry" @click="retry?.()">{{ t('action.retry') }}</ActionButton>
      <slot />
    </footer>
  </article>
</template>

<style scoped>
.error-card {
  padding: var(--space-2) var(--space-2) var(--space-3) var(--space-4);
  border: 1px solid var(--color-alarm-line);
  border-radius: var(--radius);
  background: var(--color-alarm-surface);
}

header {
  min-height: 28px;
}

header > :last-child {
  margin-left: auto;
}

dl div {
  grid-template-columns: 72px minmax(0, 1fr);
  padding: 2px 0;
}

dd {
  max-width: 88ch;
}
</style>
