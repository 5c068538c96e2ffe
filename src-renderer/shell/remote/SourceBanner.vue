<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { namesCoordinators } from '#database/client/common/coordinator-outage'
import { useFolders } from '#renderer/services/folders'
import { describeError } from '#renderer/services/messages/describe-error'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { formatExactAge } from '#renderer/ui/format'

/** Says what the screens lack: the coordinators of a remote cluster, or all that folders cannot know. */
const { t, locale } = useI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const folders = useFolders()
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
  <div v-else-if="session.folders" class="banner row gap-4 spread rigid">
    <p class="small" role="status">{{ t('folders.limits') }}</p>
    <ActionButton class="rigid" @click="folders.close">{{ t('openFolders.close') }}</ActionButton>
  </div>
</template>

<style scoped>
.banner {
  align-content: center;
  padding: var(--space-2) var(--space-6);
  border-bottom: 1px solid var(--color-line);
  background: var(--color-canvas);
}
</style>
