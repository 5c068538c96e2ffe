<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { namesCoordinators } from '#database/client/common/coordinator-outage'
import { describeError } from '#renderer/services/messages/describe-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import { formatExactAge } from '#renderer/ui/format'

/** A banner shown while a remote cluster's coordinators are missing. The screens show its stores, or their last data. */
const { t, locale } = useI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const reason = computed(() => {
  const error = session.remote?.error
  return error && describeError(t, error).why
})
const outage = computed(() => overview.overview?.outage)
const age = computed(() => formatExactAge(overview.ageMs, locale.value))
</script>

<template>
  <div v-if="session.remote?.state === 'reconnecting'" class="banner flex gap-4 spread rigid">
    <p role="alert"><strong>{{ t('remote.lost', { name: session.remote.name }) }}</strong> {{ reason }}</p>
    <span v-if="overview.overview" class="rigid numbers quiet">{{ t('remote.lostFor', { age }) }}</span>
  </div>
  <p v-else-if="session.remote?.state === 'stores-alone'" class="banner rigid" role="status">
    <strong>{{ t('conditions.storesAlone.title') }}</strong> {{ t('conditions.storesAlone.unknown') }}
    <template v-if="outage && !namesCoordinators(outage)">{{ t('conditions.storesAlone.connect') }}</template>
  </p>
</template>

<style scoped>
.banner {
  align-content: center;
  padding: var(--space-2) var(--space-6);
  border-bottom: 1px solid var(--color-line);
  background: var(--color-canvas);
}
</style>
