<script setup lang="ts">
// Introduces the tour of the design document, with the user's progress. The slot has its button.

import { BookOpenText } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { designStatements } from '#app/browser/common/design-statements'
import { useTourStore } from '#renderer/services/stores/tour-store'

const { t } = useI18n()
const tour = useTourStore()
const count = designStatements.length
</script>

<template>
  <div class="tour-card row wrap gap-4">
    <BookOpenText class="accent rigid" :size="28" :stroke-width="1.5" aria-hidden="true" />
    <div class="words shrinkable">
      <h2 class="heavy text-large">{{ t('tour.title') }}</h2>
      <p class="quiet">{{ t('tour.about', { count }) }}</p>
    </div>
    <span v-if="tour.seenNumbers.length > 0" class="quiet numbers">
      {{ t('tour.seenOf', { seen: tour.seenNumbers.length, count }) }}
    </span>
    <slot />
  </div>
</template>

<style scoped>
.tour-card {
  padding: var(--space-4) var(--space-6);
  border: 1px solid var(--color-line);
  border-radius: 16px;
}

.words {
  flex: 1 1 220px;
}
</style>
