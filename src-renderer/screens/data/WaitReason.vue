<script setup lang="ts">
import { useI18n } from 'vue-i18n'
import { useApiQuery } from '#renderer/services/connection/queries'
import { translateText } from '#renderer/services/messages/translate-text'
import { useSessionStore } from '#renderer/services/stores/session-store'

/** Says for which election a running export, import or filter waits. */
const POLL_INTERVAL_MS = 1_000

const { t } = useI18n()
const session = useSessionStore()
const { data: reason } = useApiQuery('keyspace.waitReason', {
  isEnabled: () => session.remote !== undefined,
  pollMs: () => POLL_INTERVAL_MS,
})
</script>

<template>
  <p v-if="reason" role="status">{{ translateText(t, reason) }}</p>
</template>
