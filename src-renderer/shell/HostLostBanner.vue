<script setup lang="ts">
// A banner that says why the page has no connection to the program, and offers to retry.

import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useConnectionStore } from '../services/connection/connection-store'
import { unreachableAdviceKey } from '../services/messages/describe-error'
import { useSessionStore } from '../services/stores/session-store'
import ActionButton from '../ui/ActionButton.vue'

const { t } = useI18n()
const connection = useConnectionStore()
const session = useSessionStore()
const hasTestEnded = computed(() => session.isOfTest && connection.state === 'stopped')

const message = computed(() => {
  if (hasTestEnded.value) return t('hostLost.testEnded')
  const adviceKey = unreachableAdviceKey()
  switch (connection.state) {
    case 'crowded':
      return t('hostLost.crowded')
    case 'lost':
      return `${t('hostLost.lost')} ${t(adviceKey)}`
    case 'stopped':
      return `${t('hostLost.stopped')} ${t(adviceKey)}`
    case 'denied':
      return `${t('error.accessDenied.why')} ${t('error.accessDenied.next')}`
    default:
      return undefined
  }
})
</script>

<template>
  <div v-if="message" class="banner row gap-4 spread alarm" role="alert">
    <span>{{ message }}</span>
    <ActionButton v-if="connection.state !== 'crowded' && !hasTestEnded" @click="connection.connect()">{{
      t('action.retry')
    }}</ActionButton>
  </div>
</template>

<style scoped>
.banner {
  grid-row: 2;
  padding: var(--space-2) var(--space-4);
  background: var(--color-alarm-surface);
  border-bottom: 1px solid var(--color-alarm-line);
}
</style>
