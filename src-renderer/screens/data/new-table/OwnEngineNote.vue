<script setup lang="ts">
// Says how the user's own Engine becomes a choice for new tables. The tour of the design document leads here.

import { Puzzle } from '@lucide/vue'
import { useI18n } from 'vue-i18n'
import { RouterLink } from 'vue-router'
import AdviceText from '#renderer/parts/notices/AdviceText.vue'

const { t } = useI18n()
</script>

<template>
  <div class="own-engine canvas column gap-2" data-place="own-engine">
    <strong class="row gap-2"><Puzzle :size="16" aria-hidden="true" />{{ t('tour.ownEngine.title') }}</strong>
    <p class="quiet">{{ t('tour.ownEngine.text') }}</p>
    <p><AdviceText text="dingo-sandbox engine new cached.ts --upper" /></p>
    <p><AdviceText text="dingo-sandbox --add-engine ./cached.ts" /></p>
    <RouterLink class="accent medium" to="/docs/use/write-an-engine.md">{{ t('tour.ownEngine.guide') }}</RouterLink>
  </div>
</template>

<style scoped>
.own-engine {
  grid-column: -2;
  margin: var(--space-3) 6px 0;
  padding: var(--space-3) var(--space-4);
  /* The form's buttons cover its bottom. */
  scroll-margin-bottom: 96px;
}
</style>
