<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useQueryChange } from '#renderer/services/change-query'
import { formatEntityParam } from '#renderer/services/entity'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { serverFields, type StoreServer } from '#tools/inspection/stores/common/store-views'

/** The short header of a store: its addresses, version, disk, memory and last heartbeat. */
const { server } = defineProps<{ server: StoreServer }>()

const { t, locale } = useI18n()
const overview = useOverviewStore()
const heartbeatAge = useHeartbeatAge()
// The tab's own data can be older than the overview, which all other screens show.
const formatAge = (ageMs: number) =>
  heartbeatAge(overview.heartbeatAgeOf(overview.storesById.get(server.storeId)) ?? ageMs)
const changeQuery = useQueryChange<'inspect'>('stores')
const fields = computed(() => serverFields(server, locale.value, formatAge))
const inspect = () => changeQuery({ inspect: formatEntityParam({ kind: 'store', storeId: server.storeId }) })
</script>

<template>
  <div class="facts canvas flex wrap small rigid">
    <dl>
      <div v-for="{ label, value, isAddress, isAlarm } in fields" :key="label.id">
        <dt class="quiet">{{ translateText(t, label) }}</dt>
        <dd class="breaks copyable numbers" :class="{ mono: isAddress, alarm: isAlarm }">
          {{ translateText(t, value) }}
        </dd>
      </div>
    </dl>
    <button class="text-button" type="button" @click="inspect">{{ t('stores.inspect') }}</button>
  </div>
</template>

<style scoped>
.facts {
  align-items: flex-end;
  gap: var(--space-2) var(--space-6);
  padding: var(--space-3) var(--space-4);
}

dl {
  display: contents;
}
</style>
