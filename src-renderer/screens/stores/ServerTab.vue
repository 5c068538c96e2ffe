<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import EventList from '#renderer/parts/events/EventList.vue'
import type { EngineNode } from '#renderer/parts/nodes/engine-nodes'
import { useQueryChange } from '#renderer/services/change-query'
import { formatEntityParam } from '#renderer/services/entity'
import { useHeartbeatAge } from '#renderer/services/heartbeat-age'
import { translateText } from '#renderer/services/messages/translate-text'
import { useOverviewStore } from '#renderer/services/stores/overview-store'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import { describeRecords, serverFields } from '#tools/inspection/stores/common/store-views'
import TabHeading from './TabHeading.vue'
import { useStoreRead } from './use-store-read'

/** The tab Server: a store's addresses, version, disk, memory, last heartbeat and events. */
const { node } = defineProps<{ node: EngineNode }>()

const { t, locale } = useI18n()
const session = useSessionStore()
const overview = useOverviewStore()
const heartbeatAge = useHeartbeatAge()
// The tab's own data can be older than the overview, which all other screens show.
const formatAge = (ageMs: number) =>
  heartbeatAge(overview.heartbeatAgeOf(overview.storesById.get(node.nodeId)) ?? ageMs)
const changeQuery = useQueryChange<'inspect'>('stores')
const { view, error, load } = useStoreRead('inspection.storeServer', () => ({ storeId: node.nodeId }))
const fields = computed(() => view.value && serverFields(view.value, locale.value, formatAge))
const inspect = () => changeQuery({ inspect: formatEntityParam({ kind: 'store', storeId: node.nodeId }) })
</script>

<template>
  <div class="stack one-column gap-3">
    <TabHeading
      :node
      subject="StoreServerMeta"
      :headline="view?.answer && describeRecords(view.answer, node.label, locale)"
      :taken-at-ms="view?.takenAtMs"
      :error="error ?? view?.error"
      :refresh="load"
    />
    <dl v-if="fields" :class="{ quiet: error }">
      <div v-for="{ label, value, isAddress, isAlarm, usedShare } in fields" :key="label.id" class="stack gap-3">
        <dt class="quiet">{{ translateText(t, label) }}</dt>
        <dd class="row spread wrap gap-2 breaks copyable numbers" :class="{ mono: isAddress, alarm: isAlarm }">
          {{ translateText(t, value) }}
          <span v-if="usedShare !== undefined" class="at-end small quiet">{{
            t('stores.used', { share: Math.round(100 * usedShare) })
          }}</span>
          <span v-if="usedShare !== undefined" class="meter clipped"
            ><i class="as-block full-height" :style="{ width: `${100 * usedShare}%` }"
          /></span>
        </dd>
      </div>
    </dl>
    <ActionButton v-if="fields || error" class="self-start" @click="inspect">{{ t('stores.inspect') }}</ActionButton>
    <!-- A remote cluster would have to send all its jobs for this list. -->
    <section v-if="view && !session.remote" class="stack one-column gap-2">
      <h3 class="bold">{{ t('history.list.title') }}</h3>
      <EventList :node-id="node.nodeId" roomy />
    </section>
  </div>
</template>

<style scoped>
dl,
section {
  max-width: 720px;
}

section {
  padding-top: var(--space-4);
}

dl > div {
  grid-template-columns: minmax(0, 1fr) minmax(0, 2fr);
  align-items: center;
  min-height: 36px;
  padding: var(--space-1) 0;
  border-bottom: 1px solid var(--color-line);
}

.meter {
  width: 160px;
  height: 6px;
  border-radius: 3px;
  background: var(--color-hover);
}

.meter i {
  background: var(--color-line-strong);
}
</style>
