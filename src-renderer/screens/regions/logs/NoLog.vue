<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRouter } from 'vue-router'
import { useSessionStore } from '#renderer/services/stores/session-store'
import ActionButton from '#renderer/ui/ActionButton.vue'
import type { RegionDetail } from '#tools/inspection/regions/region-detail'
import FieldTable from '../FieldTable.vue'
import { useRaftStateRows } from './use-raft-state-rows'

/** The Log tab of a region without Raft, or of one whose stores do not expose their log entries. */
const { detail } = defineProps<{ detail: RegionDetail }>()

const { t } = useI18n()
const router = useRouter()
const session = useSessionStore()
const rows = useRaftStateRows(() => detail)
/** The store whose raw engine the Stores screen can show, if any. */
const storeId = computed(() => {
  const { leaderStoreId, storeIds, storeEngine } = detail.row
  const isHidden = session.remote !== undefined && !session.capabilities.inspect
  return isHidden || storeEngine === 'STORE_ENG_MEMORY' ? undefined : (leaderStoreId ?? storeIds[0])
})
</script>

<template>
  <div v-if="detail.row.hasRaft">
    <h2 class="headline">{{ t('regions.raft.title') }}</h2>
    <p class="quiet">{{ t('regions.raft.noEntries') }}</p>
    <FieldTable
      :label="t('regions.raft.title')"
      :rows
      :replicas="detail.replicas"
      :leader-store-id="detail.row.leaderStoreId"
    />
  </div>
  <div v-else>
    <h2 class="headline">{{ t('regions.withoutRaft.title') }}</h2>
    <p class="quiet">{{ t('regions.withoutRaft.text') }}</p>
    <ActionButton v-if="storeId !== undefined" @click="router.push(`/stores?store=${storeId}&view=files`)">
      {{ t('regions.withoutRaft.engine') }}
    </ActionButton>
  </div>
</template>

<style scoped>
p {
  margin: var(--space-1) 0 var(--space-4);
}
</style>
