<script setup lang="ts">
// A banner that says that a test waits in `cluster.watch({ wait: true })`, and lets it continue.

import { useI18n } from 'vue-i18n'
import { runAction } from '../services/commands/run-command'
import { useApiClient } from '../services/connection/api-client'
import ActionButton from '../ui/ActionButton.vue'

const { t } = useI18n()
const client = useApiClient()
const continueTest = () => runAction(t('testBanner.continue'), () => client.session.continueTest.mutate())
</script>

<template>
  <div class="banner row gap-4 spread" role="status">
    <span>{{ t('testBanner.waiting') }}</span>
    <ActionButton class="rigid" primary @click="continueTest">{{ t('testBanner.continue') }}</ActionButton>
  </div>
</template>

<style scoped>
.banner {
  padding: var(--space-2) var(--space-4);
  border-bottom: 1px solid var(--color-line);
  background: var(--color-hover);
}
</style>
